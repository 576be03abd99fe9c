"""Starts and stops the processes of the recovery benchmark."""

import contextlib
import os
import re
import socket
import subprocess
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
TIMEOUT = 120
"""The longest wait for an event, in seconds."""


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
        self.pid = self._process.pid

    def await_line(self, pattern, accept=lambda match: True):
        deadline = time.monotonic() + TIMEOUT
        while time.monotonic() < deadline:
            for match in re.finditer(pattern, self._log.read_text(errors="replace"), re.MULTILINE):
                if accept(match):
                    return match
            if self._process.poll() is not None:
                raise NoEventError(f"a process exited with {self._process.returncode}; see {self._log}")
            time.sleep(0.2)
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
            "TORCH_ELASTIC_WORKER_IDENTICAL": "1",
            # Without this, c10d's restarted workers find the addresses of the old ones (torch 2.13).
            "TORCH_DISABLE_SHARE_RDZV_TCP_STORE": "1",
        }
        # The client is not installed, so declare the entry point through which torchrun finds the backend.
        package = directory / "rollcall_client-0.dist-info"
        package.mkdir()
        (package / "entry_points.txt").write_text("[torchrun.handlers]\nrollcall = rollcall.torchrun:handler_creator\n")

    def _start_gateway(self):
        """Starts a gateway with default settings. Only its addresses differ, so that it can run beside another one."""
        program, config, console_port = self._scripts / "rollcall-gateway", self._admin.parent, free_port()
        self._run(program, "init", "--dns-name", "localhost", "--dir", config, "--data-dir", self.directory / "data")
        self._admin.write_text(self._admin.read_text().replace(":8443", f":{console_port}"))
        ports = ("--port", free_port(), "--console-port", console_port, "--enroll-port", free_port())
        gateway = self.start("gateway", program, "serve", f"--config={config}/gateway.yaml", "--host=localhost", *ports)
        gateway.await_line("^Gateway ready")

    def create_namespace(self, name, size, *options):
        """Starts the gateway, and returns the credential directories of ``size`` enrolled nodes. Call this once."""
        self._start_gateway()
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
