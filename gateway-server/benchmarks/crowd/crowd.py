"""Measures one cluster of real members, all of which watch it.

In "crowd", Java members join one Python member at 20 per second, and then each publishes an update at the same rate. A
short third phase measures how long updates and leader changes take to reach the last Java member at that rate.
In "leaders", the leader of a small and otherwise idle cluster changes many times.

scripts/bench starts this program in a private network namespace. The gateway has one core, and the members share
another. Each checkout is measured with its own clients.
"""

import collections
import contextlib
import json
import statistics
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "restarts"))

from comparison import MEMBER_CORES, alternate, main
from deployment import Deployment, Process

HERE = Path(__file__).resolve().parent
# Real members have a CPU each, but these share one. Turn off the optimizing compiler, which would compete with them.
JAVA_OPTIONS = ["-Xmx6g", "-Xmn1g", "-Xss256k", "-XX:TieredStopAtLevel=1"]
LEADER_CHANGES_PER_ROUND = 40
LEADER_CHANGE_PERIOD = 0.1
"""The pause in seconds between two leader changes of the same cluster."""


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
    alternate(directory, builds, results, pairs, run_crowd, namespaces=1, nodes_each=members + 1)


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


if __name__ == "__main__":
    main(__doc__, crowd, leaders)
