"""Maven Central's requirements, and a client of its Portal Publisher API."""
import base64
import json
import sys
import time
import uuid
from contextlib import contextmanager
from http.client import HTTPException
from pathlib import Path
from typing import Iterator
from urllib.error import HTTPError
from urllib.request import Request, urlopen
from xml.etree import ElementTree

from context import VERSION, ReleaseError, parameter

REQUIRED_ELEMENTS = ["name", "description", "url", "licenses/license/name", "licenses/license/url", "developers/developer/name",
                     "developers/developer/email", "scm/url", "scm/connection", "scm/developerConnection"]
POM_NAMESPACE = {"": "http://maven.apache.org/POM/4.0.0"}
WAIT_SECONDS = 30 * 60


class TransientError(ReleaseError):
    """A request failed, but may succeed if it is repeated."""


def check_requirements(repository: Path) -> None:
    """Checks the metadata and the files of each component. Signatures and checksums are added later."""
    poms = sorted(repository.rglob("*.pom"))
    problems = [] if poms else [f"{repository} has no artifacts"]
    for pom in poms:
        model = ElementTree.parse(pom)
        problems += [f"{pom.name} lacks {path}" for path in REQUIRED_ELEMENTS if not model.findtext(path, "", POM_NAMESPACE).strip()]
        packaging = model.findtext("packaging", "jar", POM_NAMESPACE)
        if packaging != "pom":
            files = [pom.with_name(pom.stem + suffix) for suffix in (f".{packaging}", "-sources.jar", "-javadoc.jar")]
            problems += [f"{file.name} is missing" for file in files if not file.exists()]
    if problems:
        raise ReleaseError("\n  ".join(["Maven Central would reject the artifacts:", *problems]))


@contextmanager
def publishing(bundle: Path) -> Iterator[None]:
    """Has a bundle validated before the block, and publishes it afterwards. If either fails, the deployment is dropped."""
    deployment = _upload(bundle)
    print("Uploaded the Maven artifacts as deployment", deployment, flush=True)
    try:
        _await_state(deployment, "VALIDATED")
        yield
    except BaseException:
        try:
            _request("DELETE", f"deployment/{deployment}")
        except ReleaseError as failure:
            print(f"{failure}\nDrop deployment {deployment} in the Central Portal.", file=sys.stderr)
        raise
    _request("POST", f"deployment/{deployment}")
    _await_state(deployment, "PUBLISHING", "PUBLISHED")


def _upload(bundle: Path) -> str:
    boundary = uuid.uuid4().hex
    header = (f'--{boundary}\r\nContent-Disposition: form-data; name="bundle"; filename="{bundle.name}"\r\n'
              "Content-Type: application/octet-stream\r\n\r\n")
    body = header.encode() + bundle.read_bytes() + f"\r\n--{boundary}--\r\n".encode()
    return _request("POST", f"upload?name=larchmq-{VERSION}&publishingType=USER_MANAGED", body, f"multipart/form-data; boundary={boundary}")


def _await_state(deployment: str, *expected: str) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while True:
        try:
            status = json.loads(_request("POST", f"status?id={deployment}"))
            state = status["deploymentState"]
        except (TransientError, ValueError, KeyError) as failure:
            print(f"Cannot read the status of deployment {deployment}: {failure}", file=sys.stderr)
            state = "in an unknown state"
        if state in expected:
            return
        if state == "FAILED":
            raise ReleaseError(f"Maven Central rejected the artifacts: {json.dumps(status.get('errors'), indent=2)}")
        if time.monotonic() > deadline:
            raise ReleaseError(f"Deployment {deployment} is still {state} after {WAIT_SECONDS} s. Check it in the Central Portal.")
        time.sleep(5)


def _request(method: str, path: str, body: bytes | None = None, content_type: str | None = None) -> str:
    url = f"{parameter('CENTRAL_URL')}/api/v1/publisher/{path}"
    token = base64.b64encode(f"{parameter('CENTRAL_USERNAME')}:{parameter('CENTRAL_PASSWORD')}".encode()).decode()
    request = Request(url, body, {"Content-Type": content_type} if content_type else {}, method=method)
    request.add_unredirected_header("Authorization", f"Bearer {token}")
    try:
        with urlopen(request, timeout=300) as response:
            return response.read().decode().strip()
    except HTTPError as error:
        detail = "Check CENTRAL_USERNAME and CENTRAL_PASSWORD." if error.code == 401 else error.read(4096).decode(errors="replace")
        kind = TransientError if error.code >= 500 or error.code in (404, 408, 429) else ReleaseError
        raise kind(f"{method} {url} failed with status {error.code}. {detail}") from None
    except (OSError, HTTPException) as error:
        raise TransientError(f"{method} {url} failed: {error}") from None
