"""Measures how long clusters wait after kill -9 with default settings: recovery.py DIR CHECKOUT [BASELINE]

scripts/bench starts this program with a Python that has torch and the client's dependencies. Each checkout must have
been built, and is measured with its own gateway, command-line client and Python client. The scenarios mostly wait, so
four run at a time, in one namespace each. The output of all processes is kept in a new directory in DIR.
"""

import contextlib
import functools
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
TIMEOUT = 600
"""The longest wait for an event, in seconds. It is twice the gateway-wide node timeout."""

stopping = threading.Event()


class NoEventError(Exception):
    """A process has exited or timed out before it printed an expected line."""


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


class Process:
    def __init__(self, command, environment, log):
        self._log = log
        with open(log, "wb") as output:
            self._process = subprocess.Popen(list(map(str, command)), env=environment, stdout=output, stderr=output)

    def await_line(self, pattern, accept=lambda match: True):
        deadline = time.monotonic() + TIMEOUT
        while time.monotonic() < deadline and not stopping.wait(0.2):
            for match in re.finditer(pattern, self._log.read_text(errors="replace"), re.MULTILINE):
                if accept(match):
                    return match
            if self._process.poll() is not None:
                raise NoEventError(f"a process exited with {self._process.returncode}; see {self._log}")
        raise NoEventError(f"no line matches {pattern}; see {self._log}")

    def await_event(self, event, since=0.0):
        """Returns the seconds from the monotonic time ``since`` until the next such event."""
        return float(self.await_line(rf"^(\d+\.\d+) {event}", lambda match: float(match[1]) > since)[1]) - since

    def kill(self):
        """Kills the process, and returns the monotonic time at which the signal was sent."""
        killed_at = time.monotonic()
        self._process.kill()
        self._process.wait()
        return killed_at


class Deployment(contextlib.ExitStack):
    """Runs the programs of one checkout, and kills them at the end of a ``with`` block."""

    def __init__(self, checkout, directory):
        super().__init__()
        self.directory = directory
        self._scripts = checkout / "scripts"
        self._admin = directory / "config" / "admin.json"
        self._environment = {
            **os.environ,
            "ROLLCALL_SKIP_BUILD": "true",
            "PYTHONPATH": f"{checkout}/gateway-client/python/src:{directory}",
            "PYTHONDONTWRITEBYTECODE": "1",
            "OMP_NUM_THREADS": "1",
            "GLOO_SOCKET_IFNAME": "lo",
        }
        # The client is not installed, so declare the entry point through which torchrun finds the backend.
        package = directory / "rollcall_client-0.dist-info"
        package.mkdir()
        (package / "entry_points.txt").write_text("[torchrun.handlers]\nrollcall = rollcall.torchrun:handler_creator\n")

    def start_gateway(self):
        """Starts a gateway with default settings. Only its addresses differ, so that it can run beside another one."""
        program, config, console_port = self._scripts / "rollcall-gateway", self._admin.parent, free_port()
        self._run(program, "init", "--dns-name", "localhost", "--dir", config, "--data-dir", self.directory / "data")
        self._admin.write_text(self._admin.read_text().replace(":8443", f":{console_port}"))
        ports = ("--port", free_port(), "--console-port", console_port, "--enroll-port", free_port())
        gateway = self.start("gateway", program, "serve", f"--config={config}/gateway.yaml", "--host=localhost", *ports)
        gateway.await_line("^Gateway ready")

    def create_namespace(self, name, size, *options):
        """Returns the credential directories of ``size`` enrolled nodes."""
        program = self._scripts / "rollcall"
        self._run(program, "namespace", "create", name, "--admin", self._admin, *options)
        token = self._run(program, "join-token", "create", name, "--admin", self._admin, "--uses", size)
        nodes = [self.directory / f"{name}-{number}" for number in range(1, size + 1)]
        for node in nodes:
            self._run(sys.executable, HERE / "node.py", "enroll", node, stdin=token)
        return nodes

    def start_node(self, role, credentials, *arguments):
        return self.start(credentials.name, sys.executable, HERE / "node.py", role, credentials, *arguments)

    def start(self, name, *command):
        process = Process(command, self._environment, self.directory / f"{name}.{time.monotonic_ns()}.log")
        self.callback(process.kill)
        return process

    def _run(self, *command, stdin=""):
        arguments = list(map(str, command))
        result = subprocess.run(arguments, env=self._environment, input=stdin, capture_output=True, text=True)
        if result.returncode:
            raise RuntimeError(f"{' '.join(arguments)} exited with {result.returncode}: {result.stderr}")
        return result.stdout


# Each scenario starts its processes, and returns a function that kills some and returns the seconds until recovery.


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


def lost_agent(backend, hosts_store, deployment):
    name = f"{backend}-{'host' if hosts_store else 'other'}"
    if backend == "c10d":
        # All agents share this machine, so the endpoint alone does not determine which one hosts the store.
        endpoint = f"--rdzv-endpoint=localhost:{free_port()}"
        options = [(endpoint, f"--rdzv-conf=is_host={number == 0}") for number in range(3)]
    else:
        options = [(f"--rdzv-conf=credentials={node}",) for node in deployment.create_namespace(name, 3)]
    torchrun = (
        *(sys.executable, "-m", "torch.distributed.run", "--nnodes=2:3", "--max-restarts=10", "--local-addr=127.0.0.1"),
        *(f"--rdzv-backend={backend}", f"--rdzv-id={name}", f"--log-dir={deployment.directory / name}"),
    )
    agents = [deployment.start(name, *torchrun, *own, HERE / "worker.py") for own in options]
    ranks = {agent: agent.await_line(r"world of 3 as rank (\d)")[1] for agent in agents}
    if backend == "rollcall":
        agents.sort(key=ranks.get)

    def recover():
        killed_at = agents.pop(0 if hosts_store else -1).kill()
        return max(agent.await_event("training in a world of 2", killed_at) for agent in agents)

    return recover


CLIENT_SCENARIOS = {
    "The bootstrap node, before it is ready": lost_bootstrap_node,
    "All members of an in-memory cluster, and one never returns": lost_cluster,
    "A node that has just registered, until it is suspected": functools.partial(lost_new_node, "registered"),
    "A node that has just updated its metadata, until it is suspected": functools.partial(lost_new_node, "updated"),
}
TORCH_SCENARIOS = {
    "A torchrun agent": functools.partial(lost_agent, "rollcall", False),
    "A torchrun agent, with c10d": functools.partial(lost_agent, "c10d", False),
    "The torchrun agent that hosts the store": functools.partial(lost_agent, "rollcall", True),
    "The torchrun agent that hosts the store, with c10d": functools.partial(lost_agent, "c10d", True),
}


def outcome(scenario, recover):
    """Runs a scenario's failure, and returns the seconds until recovery, or None if the cluster did not recover."""
    try:
        return recover()
    except NoEventError as e:
        print(f"{scenario}: {e}", file=sys.stderr)
        return None


def measure(checkout, parent):
    directory = Path(tempfile.mkdtemp(prefix="recovery-", dir=parent))
    print(f"Measuring {checkout} (logs: {directory})", flush=True)
    with Deployment(checkout, directory) as deployment:
        deployment.start_gateway()
        # Run the torchrun scenarios separately, because their restarting workers would delay the other scenarios.
        return run_together(CLIENT_SCENARIOS, deployment) + run_together(TORCH_SCENARIOS, deployment)


def run_together(scenarios, deployment):
    # Start all processes first, so that their startup does not compete with a measurement for the CPU.
    recoveries = [prepare(deployment) for prepare in scenarios.values()]
    load = os.getloadavg()[0]
    with ThreadPoolExecutor(len(scenarios)) as pool:
        seconds = list(pool.map(outcome, scenarios, recoveries))
    print(f"Load average: {load:.1f} at the kill, {os.getloadavg()[0]:.1f} at the end", flush=True)
    return seconds


def print_table(current, baseline=None):
    def cell(seconds):
        return "no recovery" if seconds is None else f"{seconds:.1f}"

    print("\n| After kill -9 of | Wait, s |" + (" Baseline, s | Ratio |" if baseline else ""))
    print("|---|--:|" + ("--:|--:|" if baseline else ""))
    for row, scenario in enumerate([*CLIENT_SCENARIOS, *TORCH_SCENARIOS]):
        cells = [scenario, cell(current[row])]
        if baseline:
            ratio = f"{current[row] / baseline[row]:.2f}" if current[row] and baseline[row] else ""
            cells += [cell(baseline[row]), ratio]
        print(f"| {' | '.join(cells)} |")


def stop(number, _):
    stopping.set()
    sys.exit(128 + number)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, stop)
    signal.signal(signal.SIGTERM, stop)
    parent, *checkouts = (Path(argument).resolve() for argument in sys.argv[1:])
    print_table(*(measure(checkout, parent) for checkout in checkouts))
