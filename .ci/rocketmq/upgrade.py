#!/usr/bin/python3 -B
"""Runs push and orderly groups of both remoting clients across a rolling upgrade and `larchmq cluster upgrade`.

Usage: upgrade.py DISTRIBUTION, the directory of release 0.3 or later. .ci/soak.d/compatibility builds one and calls this.
"""
import os
import re
import sys
from pathlib import Path

from clients import HERE, SOURCES, build, compile_java
from harness import HOME, assert_no_internal_errors, start, wait_for, workspace
from suite import VERSIONS, Cluster, client_command

MEMBERS = 4


class Load:
    """A process of UpgradeLoad.java."""

    def __init__(self, version: str, name_servers: str):
        module = HERE / version
        compile_java(module / "target/dependency", module / "target/classes", SOURCES / "UpgradeLoad.java")
        self.log = Path(f"{version}.log")
        with self.log.open("w") as log:
            self.process = start(*client_command(version, "UpgradeLoad"), version, stdout=log, stderr=log,
                                 env=os.environ | {"NAMESRV_ADDR": name_servers})

    def report(self) -> str:
        return re.sub("progress .*\n", "", self.log.read_text())

    def progress(self) -> list:
        """Returns the rounds that both groups have processed, and how many members have worked since the upgrade."""
        assert self.process.poll() is None, self.report()
        return [int(number) for number in [(0, 0), *re.findall(r"progress (\d+) (\d+)\n", self.log.read_text())][-1]]


def await_traffic(loads: list, rounds: int, step: str) -> None:
    for load, goal in [(load, load.progress()[0] + rounds) for load in loads]:
        while (reached := load.progress()[0]) < goal:
            wait_for(f"traffic in {load.log} {step}", lambda: load.progress()[0] > reached)
    print("Both groups work", step, flush=True)


def main(old: Path) -> None:
    with workspace(build):
        cluster = Cluster(home=old)
        # On a slow machine, the pending retries would otherwise be dead-lettered before the upgrade is over.
        cluster.brokers[0].administer("destination", "set", "topic://>", "redelivery.maxDeliveries", "1000")
        loads = [Load(version, ";".join(broker.address for broker in cluster.brokers)) for version in VERSIONS]
        await_traffic(loads, 50, "on the old release")
        Path("upgrading").touch()
        for index in reversed(range(len(cluster.brokers))):
            cluster.restart(index, HOME)
            await_traffic(loads, 20, f"after the restart of broker {index}")
        print(cluster.brokers[0].administer("cluster", "upgrade"), end="")
        Path("upgraded").touch()
        await_traffic(loads, 40, "after the cluster upgrade")
        wait_for("every member to work", lambda: all(load.progress()[1] == MEMBERS for load in loads))
        cluster.restart(cluster.await_leader(), HOME)
        await_traffic(loads, 20, "under the next leader")
        Path("stop").touch()
        for load in loads:
            assert load.process.wait() == 0, load.report()
            print(load.report().splitlines()[-1])
        assert_no_internal_errors()


main(Path(sys.argv[1]).resolve() if sys.argv[1:] else sys.exit(__doc__))
