"""Measures how 1,000 enrolled nodes return to a gateway with a CPU limit: restarts.py NAME DIR CHECKOUT [BASELINE]

NAME is restarts or outages. scripts/bench starts this program in a private network namespace, where each node has its
own loopback address. The gateways have one core, and the nodes have the others. Each checkout is measured with its own
clients. The output of all processes is kept in a new directory in DIR.
"""

import collections
import signal
import statistics
import sys
import tempfile
import time
from pathlib import Path

from deployment import NODES, PERIOD, Deployment, configure_network

PAIRS = 3
UTILIZATION = 0.6
"""The fraction of its CPU limit that the gateway needs while all nodes are connected and nothing fails."""
LOOSER = 1.6
# All times are in seconds. The settling time is long enough for each node to check for updates once.
SETTLING_TIME, STEADY_TIME, LONG_OUTAGE, TIMEOUT = 45, 20, 600, 300

JAVA = [("java", range(NODES))]
# The Python nodes are split into processes of 50, because hundreds of threads in one interpreter would starve each
# other. They would also starve Java nodes on the same core, so this mix has none.
MIXED = [*(("python", range(first, first + 50)) for first in range(0, 200, 50)), ("legacy", range(200, 400))]

Result = collections.namedtuple("Result", "seconds cpu_seconds mebibytes")


def accepted_connections():
    """Returns the network namespace's counter tcpPassiveOpens (RFC 4022)."""
    return int(Path("/proc/net/snmp").read_text().rpartition("Tcp:")[2].split()[5])


class Run:
    """A running deployment, whose nodes have all registered."""

    def __init__(self, deployment, fleets):
        self._deployment = deployment
        self._size = sum(len(numbers) for _, numbers in fleets)
        self._gateways = deployment.start_gateways()
        self._fleets = [deployment.start_fleet(kind, numbers) for kind, numbers in fleets]
        if self._await_nodes(time.monotonic_ns()):
            raise RuntimeError(f"some nodes did not start; see {deployment.directory}")

    def choose_limit(self):
        """Measures the steady state, and returns a CPU limit for the whole fleet, as a fraction of a core."""
        time.sleep(SETTLING_TIME)
        before = self._cpu_seconds()
        time.sleep(STEADY_TIME)
        steady = (self._cpu_seconds() - before) / STEADY_TIME
        print(f"{self._deployment.directory.name}: {self._size} nodes use {steady:.1%} of a core", flush=True)
        return steady / UTILIZATION

    def restart(self, limit, outage=0):
        """Kills the gateway, and starts it again. The CPU limit and the measurement begin when it is ready."""
        certificates = self._deployment.certificates()
        self._gateways.pop().stop()
        time.sleep(outage + 1)  # The nodes may still be reading the last replies.
        since, accepted = time.monotonic_ns(), accepted_connections()
        self._gateways.append(self._deployment.start_gateway())
        self._gateways[-1].limit_cpu(limit)
        title = f"outage of {outage} s" if outage else "restart"
        return self._measure(f"{title} at {limit:.0%} of a core", since, accepted, certificates)

    def fail_over(self, limit):
        """Kills the first gateway, which owns the namespaces. The other gateways share the CPU limit."""
        certificates, accepted = self._deployment.certificates(), accepted_connections()
        self._gateways.pop(0).stop()
        share = limit / len(self._gateways)
        for gateway in self._gateways:
            gateway.limit_cpu(share)
            time.sleep(PERIOD / len(self._gateways))  # The gateways share a core, so they must run at different times.
        time.sleep(1)  # The nodes may still be reading the last replies.
        return self._measure(f"failover at {share:.0%} of a core each", time.monotonic_ns(), accepted, certificates)

    def _measure(self, title, since, accepted, certificates):
        start, cpu = time.monotonic(), self._cpu_seconds()
        missing = self._await_nodes(since)
        mebibytes = sum(gateway.resident_mebibytes() for gateway in self._gateways)
        result = Result(time.monotonic() - start, self._cpu_seconds() - cpu, mebibytes)
        connections = (accepted_connections() - accepted) / self._size
        time.sleep(SETTLING_TIME)  # Late renewals count too, and missed checks must not carry over to the next restart.
        expired = sum(fleet.count(since)[1] for fleet in self._fleets)
        renewed = len(self._deployment.certificates() - certificates)
        print(
            f"{self._deployment.directory.name}, {title}: {result.seconds:.1f} s, {result.cpu_seconds:.1f} s of CPU,"
            f" {mebibytes:.0f} MiB, {connections:.1f} connections per node;"
            f" {renewed} nodes renewed, {expired} expired, {missing} not back",
            flush=True,
        )
        if (missing or expired) and self._deployment.directory.name != "baseline":
            raise RuntimeError(f"live nodes were lost; see {self._deployment.directory}")
        return result

    def _await_nodes(self, since):
        """Waits for the nodes to reconnect, and returns how many have not done so by the timeout."""
        deadline = time.monotonic() + TIMEOUT
        while True:
            missing = self._size - sum(fleet.count(since)[0] for fleet in self._fleets)
            if not missing or time.monotonic() > deadline:
                return missing
            time.sleep(0.25)

    def _cpu_seconds(self):
        return sum(gateway.cpu_seconds() for gateway in self._gateways)


def restarts(directory, checkouts):
    """Compares the builds under one CPU limit. The baseline runs first, because the limit is derived from its usage."""
    builds = list(zip(("gateway", "baseline"), checkouts))
    limits, results = [], collections.defaultdict(list)
    for pair in range(PAIRS):
        builds.reverse()
        for name, checkout in builds:
            with Deployment(checkout, directory / name) as deployment:
                run = Run(deployment, JAVA)
                if pair == 0:
                    tight = min(1, run.choose_limit())
                    limits = limits or sorted({1, min(1, LOOSER * tight), tight}, reverse=True)
                for limit in limits:
                    results[name, limit].append(run.restart(limit))
    if len(builds) > 1:
        for limit in limits:
            pairs = list(zip(results["gateway", limit], results["baseline", limit]))
            seconds = summarize([ours.seconds / theirs.seconds for ours, theirs in pairs])
            cpu = summarize([ours.cpu_seconds / theirs.cpu_seconds for ours, theirs in pairs])
            memory = summarize([ours.mebibytes / theirs.mebibytes for ours, theirs in pairs])
            print(f"gateway / baseline at {limit:.0%} of a core: time {seconds}, CPU {cpu}, resident memory {memory}")


def summarize(ratios):
    return f"{statistics.median(ratios):.2f} ({min(ratios):.2f}–{max(ratios):.2f})"


def outages(directory, checkouts):
    with Deployment(checkouts[0], directory / "java-nodes") as deployment:
        run = Run(deployment, JAVA)
        run.restart(run.choose_limit(), LONG_OUTAGE)
    with Deployment(checkouts[0], directory / "mixed-nodes") as deployment:
        run = Run(deployment, MIXED)
        run.restart(run.choose_limit())
    with Deployment(checkouts[0], directory / "three-gateways", gateways=3) as deployment:
        run = Run(deployment, JAVA)
        run.fail_over(run.choose_limit())


def main(name, parent, *checkouts):
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    configure_network()
    directory = Path(tempfile.mkdtemp(prefix=f"{name}-", dir=parent))
    print(f"\n==> {name} (logs: {directory})", flush=True)
    {"restarts": restarts, "outages": outages}[name](directory, [Path(checkout).resolve() for checkout in checkouts])


if __name__ == "__main__":
    main(*sys.argv[1:])
