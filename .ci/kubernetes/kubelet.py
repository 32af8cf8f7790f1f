"""Stands in for the scheduler and the kubelet in one namespace."""
import urllib.error

from control_plane import ControlPlane

LONG_AGO, FAR_AHEAD = "2020-01-01T00:00:00Z", "2100-01-01T00:00:00Z"


def image(pod: dict) -> str:
    return pod["spec"]["containers"][0]["image"]


def shard(name: str) -> str:
    return name.rpartition("-")[0]


class Kubelet:
    """Models the brokers: one is ready while it and a majority run.

    No broker starts from the image "crashing". Pods change only in `sync`.
    """

    def __init__(self, plane: ControlPlane, namespace: str):
        self.plane, self.api = plane, f"/api/v1/namespaces/{namespace}"
        self.sets = f"/apis/apps/v1/namespaces/{namespace}/statefulsets"
        self.failing = set()  # names of the pods whose broker does not run
        self.failing_images = set()  # pairs of a pod's name and an image with which it does not run
        self.recently_ready = set()  # names of the pods for which minReadySeconds does not pass
        self.slow_to_stop = set()  # names of the pods that stay ready while they terminate
        self.brokers, self.ready = {}, set()
        self.stopped = []
        self.unsafe_stops = []  # ready pods that were deleted while another one of their shard was not ready

    def sync(self) -> None:
        pods = self.plane.call("GET", f"{self.api}/pods")["items"]
        sizes = {each["metadata"]["name"]: each["spec"]["replicas"] for each in self.plane.call("GET", self.sets)["items"]}
        self.brokers = {pod["metadata"]["name"]: pod for pod in pods}
        for pod in pods:
            name = pod["metadata"]["name"]
            try:
                if "deletionTimestamp" in pod["metadata"]:
                    self.stop(name, pod, sizes.get(shard(name), 0))
                elif "nodeName" not in pod["spec"]:
                    self.plane.call("POST", f"{self.api}/pods/{name}/binding", {"metadata": {"name": name}, "target": {"name": "node"}})
                else:
                    self.probe(name, pod, sizes.get(shard(name), 0))
            except urllib.error.HTTPError as error:
                if error.code not in (404, 409):  # the pod was deleted since it was listed
                    raise

    def stop(self, name: str, pod: dict, replicas: int) -> None:
        if name in self.ready and any(f"{shard(name)}-{ordinal}" not in self.ready for ordinal in range(replicas)):
            self.unsafe_stops.append(name)
        self.ready.discard(name)
        if name in self.slow_to_stop:
            return
        self.stopped.append(name)
        self.plane.call("DELETE", f"{self.api}/pods/{name}", {"gracePeriodSeconds": 0})

    def probe(self, name: str, pod: dict, replicas: int) -> None:
        running = [other for other, each in self.brokers.items()
                   if shard(other) == shard(name) and other not in self.failing and (other, image(each)) not in self.failing_images
                   and image(each) != "crashing" and "deletionTimestamp" not in each["metadata"]]
        is_ready = name in running and len(running) > replicas // 2
        since = FAR_AHEAD if name in self.recently_ready else LONG_AGO
        self.report(pod, {"phase": "Running", "conditions": [
            {"type": kind, "status": str(status), "lastProbeTime": None, "lastTransitionTime": since}
            for kind, status in [("Initialized", True), ("Ready", is_ready), ("PodScheduled", True)]]})
        (self.ready.add if is_ready else self.ready.discard)(name)

    def report(self, pod: dict, status: dict) -> None:
        if any(pod["status"].get(field) != value for field, value in status.items()):
            self.plane.call("PATCH", f"{self.api}/pods/{pod['metadata']['name']}/status", {"status": status})
