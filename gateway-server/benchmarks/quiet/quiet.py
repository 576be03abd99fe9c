"""Measures real Java members that have joined clusters of 20, and then only stay registered and watch.

scripts/bench starts this program in a private network namespace. The gateway has default settings and one core, and the
members share another. Each checkout is measured with its own clients.
"""

import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "restarts"))

from comparison import MEMBER_CORES, alternate, main
from deployment import Process

HERE = Path(__file__).resolve().parent
JAVA_OPTIONS = ["-Xmx4g", "-Xmn512m", "-Xss256k", "-XX:TieredStopAtLevel=1"]
CLUSTER_SIZE = 20
WARM_UP_SECONDS = 180
RUN_SECONDS = 60


def run_quiet(deployment):
    gateway = deployment.start_gateway()
    command = ["java", *JAVA_OPTIONS, "-cp", deployment.client_jar, HERE / "Quiet.java", *deployment.nodes]
    members = deployment.start(Process, "java", command, MEMBER_CORES)
    members.read_line()
    time.sleep(WARM_UP_SECONDS)
    disturbances = members.request("count")
    gateway_before, members_before = gateway.cpu_seconds(), members.cpu_seconds()
    time.sleep(RUN_SECONDS)
    gateway_share = (gateway.cpu_seconds() - gateway_before) / RUN_SECONDS
    members_share = (members.cpu_seconds() - members_before) / RUN_SECONDS
    if members.request("count") != disturbances:
        raise RuntimeError(f"members have lost their gateway or their leases; see {deployment.directory}")
    figures = {
        "gateway CPU (% of a core)": 100 * gateway_share,
        "resident memory (MiB)": gateway.resident_mebibytes(),
        "members' CPU (% of a core)": 100 * members_share,
    }
    yield "quiet", figures


def quiet(directory, builds, results, members=2000, pairs=3):
    sizes = {"namespaces": max(1, members // CLUSTER_SIZE), "nodes_each": CLUSTER_SIZE}
    alternate(directory, builds, results, pairs, run_quiet, **sizes)


if __name__ == "__main__":
    main(__doc__, quiet)
