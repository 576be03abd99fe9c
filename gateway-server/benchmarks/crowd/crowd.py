"""Measures one cluster of real members, all of which watch it.

In "crowd", Java members join one Python member at 20 per second, and then each publishes an update at the same rate. A
short third phase measures how long updates and leader changes take to reach the last Java member at that rate.
In "leaders", the leader of a small and otherwise idle cluster changes many times.

scripts/bench starts this program in a private network namespace. The gateway has one core, and the members share
another. Each checkout is measured with its own clients.
"""

import argparse
import collections
import contextlib
import json
import shutil
import signal
import statistics
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "restarts"))

from deployment import CLIENT_CORES, Deployment, Process, configure_network
from restarts import summarize

HERE = Path(__file__).resolve().parent
MEMBER_CORES = CLIENT_CORES[:1]
# Real members have a CPU each, but these share one. Turn off the optimizing compiler, which would compete with them.
JAVA_OPTIONS = ["-Xmx6g", "-Xmn1g", "-Xss256k", "-XX:TieredStopAtLevel=1"]
LEADER_CHANGES_PER_ROUND = 40
LEADER_CHANGE_PERIOD = 0.1
"""The pause in seconds between two leader changes of the same cluster."""


class Results:
    """The figures of each build, in the order of the runs."""

    def __init__(self):
        self._values = collections.defaultdict(lambda: collections.defaultdict(list))

    def add(self, build, phase, figures):
        for metric, value in figures.items():
            self._values[f"{phase}: {metric}"][build].append(value)
        text = "; ".join(f"{metric} {value:.2f}" for metric, value in figures.items())
        print(f"{build}, {phase}: {text}", flush=True)

    def print_summary(self):
        print("\nMedians and ranges")
        for metric, builds in self._values.items():
            cells = [f"{build} {summarize(values)}" for build, values in builds.items()]
            if "baseline" in builds:
                ratios = [ours / theirs for ours, theirs in zip(builds["gateway"], builds["baseline"])]
                cells.append(f"gateway / baseline {summarize(ratios)}")
            print(f"  {metric:36}", *(f"{cell:34}" for cell in cells))


def start_members(deployment, name, command):
    process = deployment.start(Process, name, command, MEMBER_CORES)
    process.read_line()
    return process


def start_java_members(deployment, nodes):
    command = ["java", *JAVA_OPTIONS, "-cp", deployment.client_jar, HERE / "Crowd.java", *nodes]
    return start_members(deployment, "java", command)


def describe_delays(delays):
    return {"median (ms)": statistics.median(delays), "maximum (ms)": max(delays)}


def run_crowd(deployment):
    """Yields the name and the figures of each phase."""
    gateway = deployment.start_gateway()
    python_node, *java_nodes = deployment.nodes
    python = start_members(deployment, "python", [sys.executable, HERE / "member.py", python_node, len(java_nodes)])
    java = start_java_members(deployment, java_nodes)
    clocks = {
        "time (s)": time.monotonic,
        "gateway CPU (s)": gateway.cpu_seconds,
        "Java members' CPU (s)": java.cpu_seconds,
        "Python member's CPU (s)": python.cpu_seconds,
    }
    for phase, command in (("forming", "form"), ("updating", "update")):
        before = {metric: clock() for metric, clock in clocks.items()}
        java.request(command)
        python.request(command)
        yield phase, {metric: clock() - before[metric] for metric, clock in clocks.items()}
    updates, leader_changes = json.loads(java.request("time-busy-cluster"))
    yield "update delay", describe_delays(updates)
    yield "leader delay", describe_delays(leader_changes)


def crowd(directory, builds, results, members=1000, pairs=3):
    """Enrolls once per build, and starts each run from a copy of the enrolled state."""
    for pair in range(pairs):
        for name, checkout in builds:
            home, enrolled = directory / name, directory / f"{name}-enrolled"
            with Deployment(checkout, home, namespaces=1, nodes_each=members + 1) as deployment:
                if pair == 0:
                    (gateway,) = deployment.start_gateways()
                    gateway.terminate()
                    gateway.wait()
                    home.rename(enrolled)
                shutil.copytree(enrolled, home, symlinks=True)
                for phase, figures in run_crowd(deployment):
                    results.add(name, phase, figures)
            home.rename(directory / f"{name}-run-{pair + 1}")
        builds.reverse()


def time_leader_changes(clusters):
    """Changes the leaders of the clusters in turn, and returns the delays of each cluster."""
    delays = collections.defaultdict(list)
    for _ in range(LEADER_CHANGES_PER_ROUND):
        for name, java in clusters.items():
            time.sleep(LEADER_CHANGE_PERIOD / len(clusters))
            delays[name] += json.loads(java.request("time-leader-change"))
    return delays


def leaders(directory, builds, results, members=5, pairs=8):
    """Measures leader changes. The builds run at the same time, so that background noise affects them equally."""
    with contextlib.ExitStack() as stack:
        clusters = {}
        for number, (name, checkout) in enumerate(builds):
            deployment = Deployment(checkout, directory / name, namespaces=1, nodes_each=members, first_gateway=number)
            # In a long run, the default quota would delay the reports.
            stack.enter_context(deployment).start_gateways("--quota-node-write-rate=100")
            clusters[name] = start_java_members(deployment, deployment.nodes)
            clusters[name].request("form")
        time_leader_changes(clusters)  # The first round only warms up the JVMs.
        for _ in range(pairs):
            for name, delays in time_leader_changes(clusters).items():
                results.add(name, "leader delay", describe_delays(delays))


def positive(text):
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def main():
    benchmarks = {"crowd": crowd, "leaders": leaders}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("name", choices=benchmarks)
    parser.add_argument("directory", type=Path, help="the logs are kept in a new directory here")
    parser.add_argument("checkout", type=Path, help="a checkout whose release scripts/bench has installed")
    parser.add_argument("baseline", type=Path, nargs="?", help="another such checkout")
    parser.add_argument("--members", type=positive, help="Java members (default: 1000 in crowd, 5 in leaders)")
    parser.add_argument("--pairs", type=positive, help="measurements per build (default: 3 in crowd, 8 in leaders)")
    arguments = parser.parse_args()
    if not MEMBER_CORES:
        parser.error("this benchmark needs two cores")
    checkouts = {"gateway": arguments.checkout, "baseline": arguments.baseline}
    builds = [(name, checkout.resolve()) for name, checkout in checkouts.items() if checkout]
    sizes = {name: size for name, size in (("members", arguments.members), ("pairs", arguments.pairs)) if size}

    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    configure_network()
    directory = Path(tempfile.mkdtemp(prefix=f"{arguments.name}-", dir=arguments.directory.resolve()))
    print(f"\n==> {arguments.name} (logs: {directory})", flush=True)
    results = Results()
    benchmarks[arguments.name](directory, builds, results, **sizes)
    results.print_summary()


if __name__ == "__main__":
    main()
