"""Measures a small gateway after the working day of a lab, which is compressed into a few minutes.

For each of 90 experiments, an administrator creates a namespace and a join token, ten Python nodes enroll, join and
leave, and the administrator reads five pages and five lists. The administrator signs in 30 times.

scripts/bench starts this program in a private network namespace. The gateway has default settings and all cores,
because the JVM selects another garbage collector on a single core.
"""

import os
import sys
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "restarts"))

from comparison import Builds, Phase, Results, alternate, main
from deployment import Deployment, Process

HERE = Path(__file__).resolve().parent
ALL_CORES = sorted(os.sched_getaffinity(0))
EXPERIMENTS = 90
EXPERIMENTS_PER_SIGN_IN = 3
REST_SECONDS = 70


def run_day(deployment: Deployment, members: int) -> Iterator[Phase]:
    gateway = deployment.start_gateway(cores=ALL_CORES)
    yield "start", {"resident memory (MiB)": gateway.resident_mebibytes()}
    console = deployment.console()
    console.choose_password(deployment.directory / "data-0")
    command = [sys.executable, HERE / "experiment.py", deployment.directory / "nodes", members]
    nodes = deployment.start(Process, "nodes", command, ALL_CORES)
    for number in range(1, EXPERIMENTS + 1):
        name = f"experiment-{number}"
        console.api("/namespaces", {"name": name, "document": {"bootstrap-policy": "when-empty"}})
        nodes.request(console.join_token(name, max_uses=members, ephemeral=True))
        if number % EXPERIMENTS_PER_SIGN_IN == 0:
            console.sign_in()
        for path in ("/", "/namespaces", f"/namespaces/{name}", "/events", "/search"):
            console.page(path)
        for path in ("/namespaces", f"/namespaces/{name}/status", f"/namespaces/{name}/nodes", "/incidents", "/audit"):
            console.api(path)
        nodes.request("leave")
    time.sleep(REST_SECONDS)
    yield "evening", {"resident memory (MiB)": gateway.resident_mebibytes(), "gateway CPU (s)": gateway.cpu_seconds()}


def day(directory: Path, builds: Builds, results: Results, members: int = 10, pairs: int = 3) -> None:
    alternate(directory, builds, results, pairs, lambda deployment: run_day(deployment, members), namespaces=0)


if __name__ == "__main__":
    main(__doc__, day)
