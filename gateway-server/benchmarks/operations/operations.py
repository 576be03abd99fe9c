"""Measures the list, status and bulk operations through the console, the API, the CLI and both clients.

The gateway has as many namespaces as the first of them has nodes: 100, and then 1,000. The other namespaces are empty.
Each figure is the CPU time of the gateway and of the CLI or the client together. Reads are averaged over a few
repetitions after one warm-up. The console's figures leave out the browser.

scripts/bench starts this program in a private network namespace. The gateway has one core, and its callers another.
"""

import functools
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "restarts"))

from comparison import MEMBER_CORES, Builds, Phase, Results, alternate, main
from deployment import Deployment, Process

HERE = Path(__file__).resolve().parent
BUSY = "tenant-0"
REPETITIONS = 5
MAX_SELECTION = 100
PAGES = ["/", "/namespaces", f"/namespaces/{BUSY}", "/events", "/search?q=1"]
LISTS = ["/namespaces", "/incidents", "/audit", "/security"]
LISTS += [f"/namespaces/{BUSY}/{path}" for path in ("status", "nodes", "nodes.csv", "targets", "join-tokens")]
COMMANDS = ["status", f"status {BUSY}", "namespace list", "namespace list --json", f"node list {BUSY}"]
COMMANDS += [f"node list {BUSY} --json"]
CALLS = ["nodes", "stats", "leader", "watch"]


class Meter:
    """Measures CPU time in milliseconds. The members' heartbeats add to the gateway's share."""

    def __init__(self, deployment: Deployment, gateway: Process) -> None:
        self._deployment = deployment
        self._gateway = gateway

    def once(self, action: Callable[[], object], *callers: Process) -> float:
        def total() -> float:
            processes = sum(process.cpu_seconds() for process in (self._gateway, *callers))
            return processes + self._deployment.cli_cpu_seconds

        before = total()
        action()
        return 1000 * (total() - before)

    def repeated(self, action: Callable[[], object], *callers: Process) -> float:
        action()
        return sum(self.once(action, *callers) for _ in range(REPETITIONS)) / REPETITIONS


def run_operations(deployment: Deployment) -> Iterator[Phase]:
    size = len(deployment.nodes)
    gateway = deployment.start_gateway()
    meter, console = Meter(deployment, gateway), deployment.console()
    console.choose_password(deployment.directory / "data-0")

    file = deployment.directory / "namespaces.yaml"
    file.write_text("namespaces:\n" + "".join(f"  tenant-{number}: {{managed: true}}\n" for number in range(size)))
    deployment.fill_class_cache()
    apply = functools.partial(deployment.rollcall, "namespace", "apply", "--file", file)
    yield f"{size}, CLI", {"apply, new (ms)": meter.once(apply), "apply, unchanged (ms)": meter.once(apply)}

    java = ["java", "-XX:TieredStopAtLevel=1", "-cp", deployment.client_jar]
    members = [*java, "-Xss256k", HERE.parent / "quiet/Quiet.java", *deployment.nodes]
    deployment.start(Process, "members", members, MEMBER_CORES).read_line()
    time.sleep(5)  # The members are still receiving each other's registrations.

    for interface, action, arguments in (
        ("console", console.page, PAGES),
        ("API", console.api, LISTS),
        ("CLI", lambda command: deployment.rollcall(*command.split()), COMMANDS),
    ):
        yield f"{size}, {interface}", {f"{it} (ms)": meter.repeated(functools.partial(action, it)) for it in arguments}
    for name, command in (("Java", [*java, HERE / "Calls.java"]), ("Python", [sys.executable, HERE / "calls.py"])):
        client = deployment.start(Process, name, [*command, deployment.nodes[0]], MEMBER_CORES)
        figures = {f"{it} (ms)": meter.repeated(functools.partial(client.request, it), client) for it in CALLS}
        yield f"{size}, {name}", figures

    ids = range(1, min(size, MAX_SELECTION) + 1)
    for action in ("evict", "revoke"):
        command = functools.partial(deployment.rollcall, "node", action, BUSY, *ids, "--yes")
        yield f"{size}, CLI", {f"node {action}, {len(ids)} nodes (ms)": meter.once(command)}


def operations(directory: Path, builds: Builds, results: Results, members: int = 0, pairs: int = 3) -> None:
    for size in [members] if members else [100, 1000]:
        alternate(directory / str(size), builds, results, pairs, run_operations, namespaces=1, nodes_each=size)


if __name__ == "__main__":
    main(__doc__, operations)
