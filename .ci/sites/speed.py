"""Measures one shard with a standby at a round trip of 50 ms. It only prints the figures, and needs an idle machine.

MEASURE_SECONDS (8) is the length of a measurement, and MEASURE_ROUNDS (3) the number of repetitions.
"""
import json
import os
import statistics
import subprocess
import time
from collections import defaultdict
from pathlib import Path

from deployment import OTHER_SITE, Node, TwoSites, await_leader, now_millis, say
from harness import HOME, start
from load import Load, failover_url

SECONDS = int(os.getenv("MEASURE_SECONDS", "8"))
ROUNDS = int(os.getenv("MEASURE_ROUNDS", "3"))
JIT_SECONDS = 60  # until then, the compilers of the brokers and the client take much of the CPU time
LATENCY = ["--rate=500"]
THROUGHPUT = ["--producers=2", "--window=1000"]
PROBES = [f"probes/{group}" for group in range(20)]  # one send every 10 ms


def start_perf(sites: TwoSites, options: list[str], seconds: int = SECONDS, warm_up_seconds: int = 2) -> subprocess.Popen:
    with open("perf.log", "w") as log:
        return start(HOME / "bin/larchmq", "perf", f"--url={failover_url(sites.select('east'))}", f"--warm-up={warm_up_seconds}s",
                     f"--duration={seconds}s", "--json=perf.jsonl", *options, stdout=log, stderr=log)


def result_of(perf: subprocess.Popen) -> dict:
    assert perf.wait(180 + 3 * SECONDS) == 0, Path("perf.log").read_text()
    return json.loads(Path("perf.jsonl").read_text().splitlines()[-1])


def spread(values: list[float], unit: str) -> str:
    return f"median {statistics.median(values):,.0f} {unit} ({min(values):,.0f} to {max(values):,.0f}, n={len(values)})"


def measure_latency(sites: TwoSites, standby: str) -> None:
    os.sync()  # or the sends would wait behind the writes of the previous load
    results = [result_of(start_perf(sites, LATENCY))["sendMicros"] for _ in range(ROUNDS)]
    figures = (f"{name} {spread([result[name] for result in results], 'µs')}" for name in ("p50", "p99"))
    say(f"Blocking sends of 1 KiB at 500/s, {standby}: {'; '.join(figures)}")


def measure_full_rate(sites: TwoSites, standby: str) -> float:
    rate = result_of(start_perf(sites, THROUGHPUT, warm_up_seconds=JIT_SECONDS))["sentPerSecond"]
    say(f"Full rate, {standby}: {rate:,.0f} messages/s of 1 KiB")
    return rate


def measure_delay(sites: TwoSites, rate: float) -> None:
    """The delay is the time until a standby replica's log reaches an offset that the leader had committed."""
    address = await_leader("a leader", sites.select("east")).leader["broker"]
    leader = next(node for node in sites.nodes if node.address == address)
    perf = start_perf(sites, [*THROUGHPUT, f"--rate={rate:.0f}"], 3 * SECONDS)
    pending: dict[Node, dict[int, int]] = defaultdict(dict)
    delays, ages = [], []
    while perf.poll() is None or any(pending.values()):
        status = leader.status()
        ages.append(now_millis() - status.recovery_point_millis("west"))
        for node in sites.select("west"):
            pending[node].setdefault(int(status.cluster["committed"]), now_millis())
            end = int(node.status().cluster["logEnd"])
            delays += [now_millis() - pending[node].pop(offset) for offset in list(pending[node]) if offset <= end]
        time.sleep(0.05)
    say(f"At {result_of(perf)['sentPerSecond']:,.0f} messages/s, sampled every 50 ms: delay of each standby replica "
        f"{spread(delays, 'ms')}; age of the recovery point {spread(ages, 'ms')}")


def confirmation_times(load: Load, since_millis: int) -> list[int]:
    return sorted(millis for name in PROBES for millis in load.ledger.streams[name].confirmed.values() if millis >= since_millis)


def measure_switchovers(sites: TwoSites, load: Load) -> None:
    load.start_java(sites.nodes, f"send={','.join(PROBES)}")
    pauses = []
    for source in ["east", "west"] * ROUNDS:
        since = now_millis()
        load.await_confirmations(3, PROBES)
        sites.first(source).administer("site", "switch", OTHER_SITE[source])
        sites.await_settled(OTHER_SITE[source])
        load.await_confirmations(1, PROBES)
        times = confirmation_times(load, since)
        pauses.append(max(later - earlier for earlier, later in zip(times, times[1:])))
    load.stop()
    say(f"Longest pause of sends in a switchover: {spread(pauses, 'ms')}")


def measure_promotion(sites: TwoSites, load: Load) -> None:
    sites.network.isolate("east")
    for node in sites.select("east"):
        node.kill()
    since = now_millis()
    sites.first("west").administer("site", "promote", "west", "--accept-loss")
    command_millis = now_millis() - since
    load.start_java(sites.nodes, f"send={','.join(PROBES)}", first_number=1_000_000)
    load.await_confirmations(1, PROBES)
    say(f"Promotion: the command takes {command_millis:,} ms, and a client that then starts with the addresses of both sites "
        f"has its first confirmation {confirmation_times(load, since)[0] - since:,} ms after the loss")


def main() -> None:
    sites = TwoSites(["main"], 50, jvm="-Xmx1g")
    sites.start_east()
    full_rate = measure_full_rate(sites, "no standby")
    result_of(start_perf(sites, []))  # warms blocking sends up
    measure_latency(sites, "no standby")
    sites.start_standby("west")
    sites.await_settled("east")
    result_of(start_perf(sites, [], warm_up_seconds=20))  # warms the standby up
    measure_latency(sites, "standby in sync")
    sites.network.throttle(4)
    measure_latency(sites, "standby behind a link of 4 Mbit/s")
    sites.network.throttle(None)
    sites.network.cut("east", "west")
    measure_latency(sites, "standby unreachable")
    sites.network.heal()
    sites.await_settled("east")
    # These loads come after the latencies, because the shared disk is slow for a while afterwards.
    rate_with_standby = measure_full_rate(sites, "with a standby on the same CPUs")
    for rate in rate_with_standby, full_rate:
        sites.await_settled("east")
        measure_delay(sites, rate / 2)
    sites.await_settled("east")
    load = Load()
    measure_switchovers(sites, load)
    measure_promotion(sites, load)
