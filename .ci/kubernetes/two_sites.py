"""Follows the page on sites with two shards. Namespaces stand in for the sites, and the names of services for public DNS."""
import re
import textwrap

from administrator import DATA, ONE_NODE, Administrator, printed
from control_plane import ROOT, wait_for
from ledger import Ledger, assert_backlog_has
from node import Node

PAGE = ROOT / "docs/operate/kubernetes-sites.md"
DOMAINS = {"east": "default.svc.cluster.local", "west": "west.svc.cluster.local"}
URL = f"failover:(tls://larchmq-0.{DOMAINS['east']},tls://larchmq-0.{DOMAINS['west']})?trust=ca.crt"
ZONES = {"enabled": "true", "pods.larchmq-1": "dc2", "pods.larchmq-2": "dc3"}  # the other pods have the label
PODS_PER_SITE = 4


def commands(heading: str) -> str:
    return re.sub(r"'(maintenance=\[.*?])'", r"'\1,shards.b.\1'", printed(heading, PAGE))


def write_values(admin: Administrator) -> None:
    east = textwrap.dedent(PAGE.read_text().split("`east.yaml`:")[1].split("```")[1].removeprefix("yaml"))
    west = re.sub("east|west", lambda site: "west" if site[0] == "east" else "east", east)
    for name, values in ("east", east), ("west", west):
        (admin.directory / f"{name}.yaml").write_text(re.sub(r"(east|west)\.example\.com", lambda site: DOMAINS[site[1]], values))


def install_east(admin: Administrator) -> None:
    names = ",".join(f"*.{domain}" for domain in DOMAINS.values())
    zones = ",".join(f"zones.{key}={value}" for key, value in ZONES.items()) + r",podLabels.topology\.kubernetes\.io/zone=dc1"
    install = f"helm install {ONE_NODE} --set 'shards.b.replicas=1,shards.b.bootstrap=true,{zones}'"
    admin.run("kubectl label --overwrite node node topology.kubernetes.io/zone=dc1")
    admin.run(printed("Install").replace("IMAGE", admin.image).replace("--name '", f"--name '{names},").replace("helm install", install), admin.password)
    admin.await_ready(PODS_PER_SITE)
    admin.follow("Add users", answer=admin.password)
    admin.run(f"""
        helm upgrade larchmq deploy/helm/larchmq --reuse-values --set shards.b.bootstrap=false
        kubectl exec larchmq-0 -- larchmq placement set 'orders.>' --shards main,b --by key {DATA}
        kubectl exec larchmq-0 -- larchmq cluster status {DATA} | grep '1 in dc1, 1 in dc2, 1 in dc3'
        kubectl create namespace west
        kubectl label namespace west pod-security.kubernetes.io/enforce=restricted
        kubectl config set-context east --cluster test --user test --namespace default
        kubectl config set-context west --cluster test --user test --namespace west
        kubectl get secret larchmq-tls larchmq-users -o yaml | sed 's/namespace: default/namespace: west/' | kubectl create -f -""")
    admin.start_client_pod()


def await_standby(admin: Administrator, site: str) -> None:
    status = f"kubectl --context west exec larchmq-0 -- larchmq site status {DATA}"
    wait_for(f"the standby {site}", lambda: f"the standby '{site}' is ready" in admin.output(status), pause_seconds=5)


def containers(admin: Administrator, site: str, field: str) -> list[str]:
    return admin.output(f"kubectl --context {site} get pod -l app.kubernetes.io/instance=larchmq"
                        f" -o jsonpath='{{.items[*].status.containerStatuses[0].{field}}}'").split()


def lose_east(admin: Administrator, node: Node) -> None:
    """The killed containers restart in maintenance mode."""
    admin.run(commands("Stop the old site").split("kubectl")[0])
    for container in containers(admin, "east", "containerID"):
        node.kill(container)
    wait_for("an unready standby", lambda: containers(admin, "west", "ready") == ["false"] * PODS_PER_SITE, pause_seconds=2)


def return_east(admin: Administrator) -> None:
    admin.run(re.sub(r"\[.*?]", "[]", commands("Stop the old site")))
    wait_for("the fenced brokers to exit", lambda: sum(count != "0" for count in containers(admin, "east", "restartCount")) == PODS_PER_SITE,
             pause_seconds=2)
    admin.run("kubectl logs --previous larchmq-0 | grep -i promot")


def drill(admin: Administrator, node: Node) -> None:
    install_east(admin)
    write_values(admin)
    load = Ledger(admin, "load")
    load.await_progress()
    with load.step("add a standby site"):
        admin.run(commands("Add a standby site"))
        await_standby(admin, "west")
    with load.step("switch to west"):
        admin.follow("Switch over", PAGE)
        await_standby(admin, "east")
    with load.step("switch to east"):
        admin.run(commands("Switch over").replace("west", "east"))
        await_standby(admin, "west")
    load.stop()
    await_standby(admin, "west")
    standby_containers = containers(admin, "west", "containerID")
    lose_east(admin, node)
    admin.run(commands("Promote the standby"))
    assert_backlog_has(admin, load.confirmed(), URL)
    load = Ledger(admin, "load", URL)
    with load.step("fence the old site"):
        return_east(admin)
    with load.step("bring the old site back"):
        admin.run(commands("Stop the old site") + commands("Bring the old site back"))
        await_standby(admin, "east")
    load.stop()
    assert containers(admin, "west", "containerID") == standby_containers, "the surviving brokers must keep running"
    admin.run("helm --kube-context west uninstall larchmq; kubectl delete namespace west")
