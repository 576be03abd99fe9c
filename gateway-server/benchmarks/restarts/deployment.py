"""The gateways and the nodes of one build, for the benchmarks that are written in Python."""

import contextlib
import os
import resource
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

from console import Console

HERE = Path(__file__).resolve().parent
NAMESPACES, NODES_EACH = 50, 20  # More nodes can saturate their own core, which would delay their handshakes.
NODES = NAMESPACES * NODES_EACH
GATEWAY_CORE, *CLIENT_CORES = sorted(os.sched_getaffinity(0))
PERIOD = 0.1
"""The period of a CPU limit in seconds, as in Linux's CFS bandwidth control."""


def node_port(gateway):
    """Returns a gateway's node port, which is the default one for gateway 0. Its enrollment and peer ports follow."""
    return 8090 + 10 * gateway


def configure_network():
    """Sets up routing so that a node that connects to 127.1.x.y also has that source address.

    This changes the routing tables, so it must run in a private network namespace.
    """
    commands = [
        "link set lo up",
        "route add local 127.1.0.0/16 dev lo",
        # A client also tries to renew its certificate at the 127.1.x.y addresses to which it connects. The gateway's
        # server certificate does not name those addresses, so block these attempts.
        "rule add pref 2 lookup local",
        "rule del pref 0",
        f"rule add pref 1 to 127.1.0.0/16 dport {node_port(0) + 1} prohibit",
    ]
    subprocess.run(["ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


class Process(subprocess.Popen):
    """A process on the given cores, which is killed at the end of a ``with`` block."""

    def __init__(self, command, cores, log, environment):
        self._log = log
        self._throttle = None
        self._is_stopping = False
        arguments = ["taskset", "-c", ",".join(map(str, cores)), *map(str, command)]
        with open(log, "ab") as errors:
            pipe = subprocess.PIPE
            super().__init__(arguments, env=environment, stdin=pipe, stdout=pipe, stderr=errors, text=True)

    def read_line(self):
        line = self.stdout.readline()
        if not line:
            raise RuntimeError(f"a process exited with {self.wait()}; see {self._log}")
        return line

    def request(self, line):
        """Sends a line to the process, and returns its reply."""
        print(line, file=self.stdin, flush=True)
        return self.read_line()

    def cpu_seconds(self):
        return time.clock_gettime(~self.pid << 3 | 2)  # The clock ID that clock_getcpuclockid(3) would return.

    def resident_mebibytes(self):
        pages = int(Path(f"/proc/{self.pid}/statm").read_text().split()[1])
        return pages * os.sysconf("SC_PAGE_SIZE") / 2**20

    def limit_cpu(self, share):
        """Limits the process's CPU time, by pausing it whenever it has used its allowance for the current period.

        Unlike a control group, this needs no privileges.
        """

        def throttle():
            os.sched_setaffinity(0, [GATEWAY_CORE])  # On the nodes' busy cores, this thread would wake up late.
            while not self._is_stopping:
                start, before = time.monotonic(), self.cpu_seconds()
                self.send_signal(signal.SIGCONT)
                time.sleep(share * PERIOD)
                self.send_signal(signal.SIGSTOP)
                time.sleep(max(0, start + (self.cpu_seconds() - before) / share - time.monotonic()))

        if share < 1:
            self._throttle = threading.Thread(target=throttle, daemon=True)
            self._throttle.start()

    def stop(self):
        self._is_stopping = True
        if self._throttle:
            self._throttle.join()
        self.kill()
        self.wait()

    def __exit__(self, *_):
        self.stop()


class Fleet(Process):
    """Runs the nodes in a file, each of whose lines consists of comma-separated targets and a directory."""

    def count(self, since):
        """Returns how many nodes are back, and how many have expired, since a time of ``time.monotonic_ns``.

        A node is back if it has had a heartbeat acknowledged, and if its watch, if any, is connected.
        """
        return tuple(map(int, self.request(since).split()))


class Deployment(contextlib.ExitStack):
    """An installation with default settings. Its processes end with a ``with`` block, and its files remain."""

    def __init__(self, checkout, directory, gateways=1, namespaces=NAMESPACES, nodes_each=NODES_EACH, first_gateway=0):
        """A gateway's number determines its ports, so concurrent deployments must differ in ``first_gateway``."""
        super().__init__()
        self.directory = directory
        self._release = checkout / "target/bench-release"
        self.client_jar = self._release / "lib/rollcall.jar"
        self._config = directory / "config"
        self._gateways = range(first_gateway, first_gateway + gateways)
        self._namespaces, self._nodes_each = namespaces, nodes_each
        self.nodes = [directory / f"nodes/{number}" for number in range(namespaces * nodes_each)]
        self._environment = {
            "PATH": os.environ["PATH"],
            "PYTHONPATH": f"{checkout}/gateway-client/python/src",
            "PYTHONDONTWRITEBYTECODE": "1",
            "JAVA_OPTS": os.environ.get("JAVA_OPTS", ""),
        }
        self.cli_cpu_seconds = 0.0

    def start_gateways(self, *options):
        """Starts the gateways without a CPU limit. The first call installs the gateways and enrolls the nodes."""
        is_new = not self.directory.exists()
        if is_new:
            (self.directory / "nodes").mkdir(parents=True)
            paths = ("--dir", self._config, "--data-dir", self.directory / f"data-{self._gateways[0]}")
            self._run(self._release / "bin/rollcall-gateway", "init", "--dns-name", "localhost", *paths)
        if len(self._gateways) > 1:
            self._start_etcd()
        gateways = [self.start_gateway(number, options) for number in self._gateways]
        if is_new:
            self._enroll()
        return gateways

    def start_gateway(self, number=0, options=(), cores=(GATEWAY_CORE,)):
        """Starts the gateway with the given number, and returns when it is ready."""
        port = node_port(number)
        command = [self._release / "bin/rollcall-gateway", "serve", f"--config={self._config}/gateway.yaml"]
        command += ["--host=0.0.0.0", f"--port={port}", f"--enroll-port={port + 1}", f"--console-port={8443 + number}"]
        command += [f"--data-dir={self.directory}/data-{number}", *options]
        if len(self._gateways) > 1:
            addresses = ",".join(f"localhost:{node_port(other)}" for other in self._gateways)
            command += ["--store=etcd", "--etcd-endpoints=localhost:2379", f"--etcd-ca={self._config}/etcd.pem"]
            command += [f"--peer-port={port + 2}", "--advertise-host=localhost", f"--public-addresses={addresses}"]
            command += [f"--enroll-addresses=localhost:{node_port(0) + 1}"]
        gateway = self.start(Process, f"gateway-{number}", command, cores)
        while not gateway.read_line().startswith("Gateway ready"):
            pass
        return gateway

    def _start_etcd(self):
        url, certificate, key = "https://127.0.0.1:2379", self._config / "etcd.pem", self._config / "etcd-key.pem"
        self._run(
            *("openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"),
            *("-subj", "/CN=etcd", "-addext", "subjectAltName=DNS:localhost", "-out", certificate, "-keyout", key),
        )
        command = ["etcd", f"--data-dir={self.directory}/etcd", f"--listen-client-urls={url}"]
        command += [f"--advertise-client-urls={url}", "--enable-grpc-gateway=false"]
        command += [f"--cert-file={certificate}", f"--key-file={key}"]
        self.start(Process, "etcd", command, [GATEWAY_CORE])

    def _enroll(self):
        console, tokens = self.console(), []
        for number in range(self._namespaces):
            name = f"tenant-{number}"
            console.api("/namespaces", {"name": name})
            token = console.join_token(name, node_ids=f"1-{self._nodes_each}", max_uses=self._nodes_each)
            tokens += [token] * self._nodes_each
        file = self.directory / "enroll.txt"
        file.write_text("".join(f"{token} {node}\n" for token, node in zip(tokens, self.nodes)))
        self._run(sys.executable, HERE / "fleet.py", "enroll", file)

    def console(self) -> Console:
        return Console(self._config, 8443 + self._gateways[0])

    def rollcall(self, *arguments: object) -> None:
        """Runs a command as the administrator, and adds its CPU time to ``cli_cpu_seconds``."""
        variables = [f"ROLLCALL_ADMIN={self._config}/admin.json", f"XDG_CACHE_HOME={self.directory}"]
        cores = ",".join(map(str, CLIENT_CORES))
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        self._run("taskset", "-c", cores, "env", *variables, self._release / "bin/rollcall", *arguments)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        self.cli_cpu_seconds += after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime

    def fill_class_cache(self) -> None:
        """Runs a first command, and waits for the class-data archive that the CLI then creates in the background."""
        self.rollcall("namespace", "list")
        while list(self.directory.glob("rollcall/*/list")):
            time.sleep(0.1)

    def start_fleet(self, kind, numbers):
        """Starts the nodes with the given numbers. ``kind`` is java, python or legacy."""
        file = self.directory / f"{kind}-{numbers[0]}.txt"
        file.write_text("".join(f"{self._targets(number)} {self.nodes[number]}\n" for number in numbers))
        if kind == "java":
            # Real nodes have a CPU each, but these share one. Turn off the optimizing compiler, which would compete
            # with them.
            options = ["-XX:TieredStopAtLevel=1", "-Xms4g", "-XX:+UseTransparentHugePages"]
            options += ["-cp", self.client_jar]
            command = ["java", *options, HERE / "Fleet.java", file]
        else:
            command = [sys.executable, HERE / "fleet.py", kind, file]
        return self.start(Fleet, kind, command, CLIENT_CORES)

    def _targets(self, node):
        return ",".join(f"127.1.{node // 250}.{node % 250 + 1}:{node_port(number)}" for number in self._gateways)

    def certificates(self):
        return {(node / "cert.pem").read_bytes() for node in self.nodes}

    def start(self, kind, name, command, cores):
        """Starts a process of the class ``kind``, which logs to a file with the given name."""
        return self.enter_context(kind(command, cores, self.directory / f"{name}.log", self._environment))

    def _run(self, *command):
        result = subprocess.run(list(map(str, command)), env=self._environment, capture_output=True, text=True)
        if result.returncode:
            raise RuntimeError(f"a command exited with {result.returncode}: {result.stderr}")
