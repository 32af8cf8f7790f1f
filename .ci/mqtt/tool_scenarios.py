"""The scenarios of mosquitto_pub, mosquitto_sub and mosquitto_rr."""
import itertools
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

from packets import V5
from raw_client import Client
from runner import ADDRESS as PORT, TIMEOUT_SECONDS, differs, expect, main, scenario

VERSIONS = "31", "311", "5"


def tool(command: str, warning: str = "", **options) -> str:
    result = subprocess.run(f"mosquitto_{command} -h 127.0.0.1 -p {PORT}".split(), capture_output=True, text=True,
                            timeout=TIMEOUT_SECONDS, **options)
    expect((result.returncode, result.stderr.partition("\n")[0]), (0, warning))
    return result.stdout


@scenario(*VERSIONS)
def publish_and_exit(name, version):
    subscriber = Client(V5).subscribe(name)
    tool(f"pub -V {version} -t {name} -m tea")
    expect(subscriber.take(1), [b"tea"])


@scenario(*itertools.product(VERSIONS, (1, 2)))
def persistent_session(name, version, qos):
    common = f"-V {version} -q {qos} -t {name}"
    tool(f"sub {common} -c -i {name} -E")
    tool(f"pub {common} -m tea --repeat 10")
    expect(tool(f"sub {common} -c -i {name} -C 10"), "tea\n" * 10)


@scenario(*itertools.product(VERSIONS, (1, 2)))
def retained_message(name, version, qos):
    tool(f"pub -V {version} -q {qos} -t {name}/a -r -s", input="tea")
    expect(tool(f"sub -V {version} -q 2 -t {name}/+ -C 1 -F %t,%q,%r,%p"), f"{name}/a,{qos},1,tea\n")
    tool(f"pub -V {version} -q {qos} -t {name}/a -r -n")
    expect(Client(V5).subscribe(f"{name}/#").rest(name), [])


@scenario()
def refused_publication(name):
    warning = differs("A topic of more than 1,024 bytes", mosquitto="", larchmq="Warning: Publish 1 failed: Topic Name invalid.")
    tool(f"pub -V 5 -q 1 -t {name.ljust(1025, 'x')} -m tea", warning)


@scenario()
def properties(name):
    tool(f"pub -V 5 -q 1 -t {name} -r -m tea -D publish user-property unit cups -D publish content-type text/plain")
    message = json.loads(tool(f"sub -V 5 -t {name} -C 1 -F %j -D subscribe subscription-identifier 7"))
    expect(message["properties"], {"user-properties": {"unit": "cups"}, "content-type": "text/plain", "subscription-identifier": 7})


@scenario(*VERSIONS)
def request_and_response(name, version):
    responder = Client(V5).subscribe(name)
    with ThreadPoolExecutor() as threads:
        response = threads.submit(tool, f"rr -V {version} -t {name} -e {name}/reply -m tea")
        request = responder.receive()
        responder.publish(request.properties["response_topic"] if version == "5" else f"{name}/reply", request.payload.upper())
        expect(response.result(), "TEA\n")


main()
