"""Stands in for the scheduler and the kubelet in one namespace."""
import os
import shutil
import signal
import subprocess
import urllib.error
from contextlib import suppress

from control_plane import ControlPlane

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
LONG_AGO, FAR_AHEAD = "2020-01-01T00:00:00Z", "2100-01-01T00:00:00Z"


def image(pod: dict) -> str:
    return pod["spec"]["containers"][0]["image"]


def shard(name: str) -> str:
    return name.rpartition("-")[0]


class Kubelet:
    """Runs the commands of Jobs with their service accounts. Brokers are modelled: one is ready while it and a majority run.

    Nothing starts from the image "missing", and no broker from the image "crashing". Pods change only in `sync`.
    """

    def __init__(self, plane: ControlPlane, namespace: str):
        self.plane, self.api = plane, f"/api/v1/namespaces/{namespace}"
        self.sets = f"/apis/apps/v1/namespaces/{namespace}/statefulsets"
        self.failing = set()  # names of the pods whose broker does not run
        self.recently_ready = set()  # names of the pods for which minReadySeconds does not pass
        self.on_stop = lambda name: None
        self.brokers, self.ready = {}, set()
        self.stopped = []
        self.unsafe_stops = []  # ready pods that were deleted while another one of their shard was not ready
        self.jobs = {}
        self.log = plane.work / f"{namespace}-job.log"
        self.log.touch()

    def sync(self) -> None:
        pods = self.plane.call("GET", f"{self.api}/pods")["items"]
        sizes = {each["metadata"]["name"]: each["spec"]["replicas"] for each in self.plane.call("GET", self.sets)["items"]}
        self.brokers = {pod["metadata"]["name"]: pod for pod in pods if "job-name" not in pod["metadata"]["labels"]}
        for pod in pods:
            name = pod["metadata"]["name"]
            try:
                if "deletionTimestamp" in pod["metadata"]:
                    self.stop(name, pod, sizes.get(shard(name), 0))
                elif "nodeName" not in pod["spec"]:
                    self.plane.call("POST", f"{self.api}/pods/{name}/binding", {"metadata": {"name": name}, "target": {"name": "node"}})
                elif name in self.brokers:
                    self.probe(name, pod, sizes.get(shard(name), 0))
                elif image(pod) != "missing":
                    self.run_job(name, pod)
            except urllib.error.HTTPError as error:
                if error.code not in (404, 409):  # the pod was deleted since it was listed
                    raise

    def stop(self, name: str, pod: dict, replicas: int) -> None:
        if name in self.brokers:
            if name in self.ready and any(f"{shard(name)}-{ordinal}" not in self.ready for ordinal in range(replicas)):
                self.unsafe_stops.append(name)
            self.ready.discard(name)
            self.stopped.append(name)
            self.on_stop(name)
        self.kill_job(name)
        self.plane.call("DELETE", f"{self.api}/pods/{name}", {"gracePeriodSeconds": 0})

    def probe(self, name: str, pod: dict, replicas: int) -> None:
        running = [other for other, each in self.brokers.items()
                   if shard(other) == shard(name) and other not in self.failing
                   and image(each) not in ("missing", "crashing") and "deletionTimestamp" not in each["metadata"]]
        is_ready = name in running and len(running) > replicas // 2
        since = FAR_AHEAD if name in self.recently_ready else LONG_AGO
        self.report(pod, {"phase": "Running", "conditions": [
            {"type": kind, "status": str(status), "lastProbeTime": None, "lastTransitionTime": since}
            for kind, status in [("Initialized", True), ("Ready", is_ready), ("PodScheduled", True)]]})
        (self.ready.add if is_ready else self.ready.discard)(name)

    def run_job(self, name: str, pod: dict) -> None:
        if name not in self.jobs:
            account = self.plane.work / pod["metadata"]["uid"]
            token = self.plane.call("POST", f"{self.api}/serviceaccounts/{pod['spec']['serviceAccountName']}/token", {"spec": {}})
            account.mkdir()
            (account / "token").write_text(token["status"]["token"])
            (account / "namespace").write_text(pod["metadata"]["namespace"])
            shutil.copy(self.plane.certificate, account)
            container = pod["spec"]["containers"][0]
            assert ACCOUNT in [mount["mountPath"] for mount in container["volumeMounts"]]
            command = [word.replace(ACCOUNT, str(account)).replace("$$", "$") for word in container["command"] + container["args"]]
            variables = {"PATH": os.defpath, "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(self.plane.port)}
            self.log.unlink()
            with self.log.open("w") as log:
                self.jobs[name] = subprocess.Popen(command, env=variables, stdout=log, stderr=log, start_new_session=True)
        self.report(pod, {"phase": {None: "Running", 0: "Succeeded"}.get(self.jobs[name].poll(), "Failed")})

    def report(self, pod: dict, status: dict) -> None:
        if any(pod["status"].get(field) != value for field, value in status.items()):
            self.plane.call("PATCH", f"{self.api}/pods/{pod['metadata']['name']}/status", {"status": status})

    def kill_job(self, name: str) -> None:
        if name in self.jobs and self.jobs[name].poll() is None:
            with suppress(ProcessLookupError):
                os.killpg(self.jobs[name].pid, signal.SIGKILL)
            self.jobs[name].wait()

    def close(self) -> None:
        for name in self.jobs:
            self.kill_job(name)
