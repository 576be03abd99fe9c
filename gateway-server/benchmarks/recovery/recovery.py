"""Measures how long clusters wait after a failure, with default settings: recovery.py DIR CHECKOUT [BASELINE]

scripts/bench starts this program with a Python that has torch and the client's dependencies. Each checkout must have
been built, and is measured with its own gateway, command-line client and Python client. One scenario runs at a time,
and the checkouts alternate. The output of all processes is kept in new directories in DIR.
"""

import functools
import os
import signal
import statistics
import sys
import tempfile
import time
from pathlib import Path

from deployment import HERE, TIMEOUT, Deployment, NoEventError, free_port

RUNS = 3

# Each scenario starts its processes, and returns a function that causes the fault, and returns the seconds until
# recovery.


def lost_bootstrap_node(deployment):
    first, second = deployment.create_namespace("bootstrap", 2)
    holder = deployment.start_node("bootstrap", first)
    holder.await_event("bootstrapping")
    waiting = deployment.start_node("join", second, 0)
    waiting.await_event("joining")
    return lambda: waiting.await_event("ready", since=holder.kill())


def lost_cluster(deployment):
    nodes = deployment.create_namespace("memory", 3, "--bootstrap-policy", "when-empty")
    ports = {node: free_port() for node in nodes}
    members = [deployment.start_node("join", node, ports[node]) for node in nodes]
    for member in members:
        member.await_event("ready")

    def recover():
        killed_at = min(member.kill() for member in members)
        restarted = [deployment.start_node("join", node, ports[node]) for node in nodes[:2]]
        return max(member.await_event("ready", killed_at) for member in restarted)

    return recover


def lost_new_node(last_event, deployment):
    first, second = deployment.create_namespace(last_event, 2)
    watcher = deployment.start_node("watch", first)
    watcher.await_event("snapshot")

    def detect():
        node = deployment.start_node("register", second, last_event)
        node.await_event(last_event)
        time.sleep(0.5)
        return watcher.await_event("suspected", since=node.kill())

    return detect


def rollcall_agents(deployment):
    """Returns the options of each of three agents."""
    nodes = deployment.create_namespace("training", 3)
    return [("--rdzv-backend=rollcall", f"--rdzv-conf=credentials={node}") for node in nodes]


def c10d_agents(settings, _deployment):
    # All agents share this machine, so the endpoint alone does not determine which one hosts the store.
    shared = ("--rdzv-backend=c10d", f"--rdzv-endpoint=localhost:{free_port()}")
    return [(*shared, f"--rdzv-conf=is_host={number == 0}{settings}") for number in range(3)]


def failed_agent(agents_of, fault, hosts_store, deployment):
    torchrun = (sys.executable, "-m", "torch.distributed.run", "--nnodes=2:3", "--max-restarts=10", "--rdzv-id=job")
    torchrun += ("--local-addr=127.0.0.1", f"--log-dir={deployment.directory / 'agents'}")
    agents = [deployment.start("agent", *torchrun, *own, HERE / "worker.py") for own in agents_of(deployment)]
    workers = {agent: agent.await_line(r"world of 3 as rank (?P<rank>\d) with PID (?P<pid>\d+)") for agent in agents}
    if agents_of is rollcall_agents:
        agents.sort(key=lambda agent: workers[agent]["rank"])
    victim = agents.pop(0 if hosts_store else -1)
    worker = int(workers[victim]["pid"])
    if fault == FREEZE:
        deployment.callback(os.kill, worker, signal.SIGKILL)  # A frozen worker does not notice that its agent is gone.
    time.sleep(3)

    def recover():
        began = time.monotonic()
        for pid, number in zip((victim.pid, worker), fault):
            if number:
                os.kill(pid, number)
        return max(agent.await_event("training", began) for agent in agents)

    return recover


CLIENT_SCENARIOS = {
    "The bootstrap node, before it is ready": lost_bootstrap_node,
    "All members of an in-memory cluster, and one never returns": lost_cluster,
    "A node that has just registered, until it is suspected": functools.partial(lost_new_node, "registered"),
    "A node that has just updated its metadata, until it is suspected": functools.partial(lost_new_node, "updated"),
}
# Each fault is a signal for the agent and a signal for its worker.
KILL, STOP = (signal.SIGKILL, signal.SIGKILL), (signal.SIGTERM, None)
FREEZE, EXCEPTION = (signal.SIGSTOP, signal.SIGSTOP), (None, signal.SIGUSR1)
TORCH_SCENARIOS = {
    "Killed": (KILL, False),
    "Killed, and it hosts the store": (KILL, True),
    "Stopped with SIGTERM": (STOP, False),
    "Stopped with SIGTERM, and it hosts the store": (STOP, True),
    "Frozen": (FREEZE, False),
    "Frozen, and it hosts the store": (FREEZE, True),
    "Alive, but its worker raises an exception": (EXCEPTION, False),
}
C10D_SETTINGS = {"c10d, s": "", "c10d with last_call_timeout=1, s": ",last_call_timeout=1"}


def measure(scenario, checkout, parent):
    """Returns the seconds until recovery, or None if the cluster did not recover."""
    with Deployment(checkout, Path(tempfile.mkdtemp(prefix="recovery-", dir=parent))) as deployment:
        recover = scenario(deployment)
        try:
            return recover()
        except NoEventError as e:
            print(e, file=sys.stderr)
            return None


def compare(scenario, checkouts, parent):
    """Returns the table's cells for the median of each checkout, and for the ratio of each pair."""
    runs = [[measure(scenario, checkout, parent) for checkout in checkouts] for _ in range(RUNS)]
    cells = [cell(None if None in times else statistics.median(times)) for times in zip(*runs)]
    if len(checkouts) == 2:
        cells.append(", ".join(f"{current / baseline:.2f}" for current, baseline in runs if current and baseline))
    return cells


def cell(seconds):
    return f"none in {TIMEOUT}" if seconds is None else f"{seconds:.1f}"


def print_row(*cells):
    print(f"| {' | '.join(cells)} |", flush=True)


def print_header(subject, *columns):
    print()
    print_row(subject, *columns)
    print("|---|" + "--:|" * len(columns))


def main(parent, *checkouts):
    columns = ["Wait, s", *(["Baseline, s", "Ratios"] if len(checkouts) == 2 else [])]
    print(f"Medians of {RUNS} runs, and one run for c10d (logs: {parent})")
    print_header("One of three torchrun agents is", *columns, *C10D_SETTINGS)
    for name, arguments in TORCH_SCENARIOS.items():
        cells = compare(functools.partial(failed_agent, rollcall_agents, *arguments), checkouts, parent)
        for settings in C10D_SETTINGS.values():
            scenario = functools.partial(failed_agent, functools.partial(c10d_agents, settings), *arguments)
            cells.append(cell(measure(scenario, checkouts[0], parent)))
        print_row(name, *cells)
    print_header("After kill -9 of", *columns)
    for name, scenario in CLIENT_SCENARIOS.items():
        print_row(name, *compare(scenario, checkouts, parent))


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    main(*(Path(argument).resolve() for argument in sys.argv[1:]))
