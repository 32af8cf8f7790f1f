"""Local replacements for the services of a release. They keep what they receive in the current directory."""
import base64
import email
import json
import os
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from zipfile import ZipFile

from harness import PASSWORD, run, start, wait_for

USER = "rehearsal"
TOKEN = base64.b64encode(f"{USER}:{PASSWORD}".encode()).decode()
CENTRAL_PORT, REGISTRY_PORT = 8443, 5000  # in a private network namespace


def trust_new_certificate() -> None:
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=rehearsal", "-addext", "subjectAltName=IP:127.0.0.1",
        "-keyout", "key.pem", "-out", "certificate.pem")
    os.environ["SSL_CERT_FILE"] = os.path.abspath("certificate.pem")


class Central(HTTPServer):
    """The four calls of the Portal Publisher API that a release makes. Like the original, it rejects a published version."""

    def __init__(self):
        super().__init__(("127.0.0.1", CENTRAL_PORT), _CentralHandler)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("certificate.pem", "key.pem")
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.states: list[str] = []  # indexed by deployment ID
        self.status_faults = [(502, ""), (429, ""), (200, "<html>Maintenance</html>")]  # the first replies to status requests
        threading.Thread(target=self.serve_forever, daemon=True).start()


class _CentralHandler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        call, states = self.path.removeprefix("/api/v1/publisher/"), self.server.states
        if self.headers["Authorization"] != f"Bearer {TOKEN}":
            self.reply(401)
        elif call.startswith("upload?") and "publishingType=USER_MANAGED" in call:
            [part] = email.message_from_bytes(f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode() + body).get_payload()
            assert part.get_param("name", header="Content-Disposition") == "bundle" and part.get_filename()
            Path(f"deployment-{len(states)}.zip").write_bytes(part.get_payload(decode=True))
            states.append("VALIDATING")
            self.reply(201, str(len(states) - 1))
        elif call.startswith("status?id=") and self.server.status_faults:
            self.reply(*self.server.status_faults.pop())
        elif call.startswith("status?id="):
            deployment = int(call.removeprefix("status?id="))
            state = states[deployment]
            if state == "VALIDATING":
                states[deployment] = "FAILED" if "PUBLISHED" in states else "VALIDATED"
            self.reply(200, json.dumps({"deploymentState": state, "errors": {"larchmq": ["already exists"]} if state == "FAILED" else {}}))
        else:
            deployment = int(call.removeprefix("deployment/"))
            if self.command == "POST":
                assert states[deployment] == "VALIDATED"
                ZipFile(f"deployment-{deployment}.zip").extractall("central")
            states[deployment] = "PUBLISHED" if self.command == "POST" else "DROPPED"
            self.reply(204)

    do_DELETE = do_POST

    def reply(self, status: int, text: str = "") -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_) -> None:
        pass


def start_registry(program: Path) -> None:
    """Starts a real OCI registry, with TLS and a login."""
    bcrypt = run("perl", "-e", "print crypt(<STDIN>, '$2b$04$' . 'O' x 22)", input=PASSWORD)
    Path("htpasswd").write_text(f"{USER}:{bcrypt}\n")
    Path("registry.yaml").write_text(json.dumps({
        "version": "0.1",
        "storage": {"filesystem": {"rootdirectory": os.path.abspath("registry")}},
        "auth": {"htpasswd": {"realm": USER, "path": "htpasswd"}},
        "http": {"addr": f"127.0.0.1:{REGISTRY_PORT}", "tls": {"certificate": "certificate.pem", "key": "key.pem"}}}))
    log = Path("registry.log")
    start(program, "serve", "registry.yaml", stdout=log.open("w"), stderr=subprocess.STDOUT, env={})
    wait_for("the registry", lambda: "listening on" in log.read_text())


def replace_github_cli() -> None:
    """Puts a gh on the PATH that copies a release's files to github/, and marks a published release with the file github/public."""
    program = Path("bin/gh").resolve()
    program.parent.mkdir()
    program.write_text("""#!/bin/sh -e
        case $2 in
            view) test -d github ;;
            create) mkdir github ;;
        esac
        for argument; do
            if [ -f "$argument" ]; then cp "$argument" github/; fi
            if [ "$argument" = --draft=false ]; then touch github/public; fi
        done
        """)
    program.chmod(0o755)
    os.environ["PATH"] = f"{program.parent}:{os.environ['PATH']}"


def record_advisory(library: str, fixed_version: str) -> None:
    """Gives osv-scanner an offline database whose only entry is the fictitious advisory REHEARSAL-1."""
    os.environ["OSV_SCANNER_LOCAL_DB_CACHE_DIRECTORY"] = os.path.abspath("advisories")
    database = Path("advisories/osv-scanner/Maven/all.zip")
    database.parent.mkdir(parents=True, exist_ok=True)
    affected = {"package": {"ecosystem": "Maven", "name": library},
                "ranges": [{"type": "ECOSYSTEM", "events": [{"introduced": "0"}, {"fixed": fixed_version}]}]}
    with ZipFile(database, "w") as advisories:
        advisories.writestr("REHEARSAL-1.json", json.dumps({"id": "REHEARSAL-1", "modified": "2026-01-01T00:00:00Z", "affected": [affected]}))
