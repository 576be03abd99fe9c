"""Test fixtures: shared gateway processes, and a TCP relay that tests place between a client and a gateway."""

import atexit
import base64
import contextlib
import functools
import hashlib
import http.client
import json
import logging
import os
import re
import secrets
import selectors
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path
from typing import Callable, List, Optional, Set, Tuple
from unittest import mock

from rollcall import GatewayClient, NodeSession
from rollcall._internal.connection.calls import GET_STATS
from rollcall._internal.session.late_report import LateReport
from rollcall.legacy import _sigterm
from rollcall.v1 import gateway_pb2 as pb

ROOT = Path(__file__).resolve().parents[3]
GATEWAY = ROOT / "gateway-server" / "app"
TIMEOUT = 90.0
"""How long a test waits for an expected event, in seconds. The value is large because it only has to detect a hang."""
LONG = os.environ.get("ROLLCALL_ALL") == "true"
"""True under scripts/test --all, which also runs the long tests and enforces time limits."""
LONG_LEASES = ("--heartbeat-interval", "1s", "--node-timeout", "1h", "--suspect-after", "1h", "--stream-grace", "1h")
"""Gateway options under which a node is never suspected and never expires, however slowly the tests run."""
SHORT_LEASES = ("--heartbeat-interval", "200ms", "--node-timeout", "2s")
"""Gateway options under which leases expire quickly. On a slow machine, even a healthy node may expire."""
_OUTPUT = "gateway-output"
_PERMANENT = (_OUTPUT, _sigterm.THREAD_NAME)
"""The threads that may outlast a test."""
_ADMIN_TOKEN = f"rollcall_{secrets.token_urlsafe(32)}"


def _ignore_developer_settings() -> None:
    """Keeps the developer's credentials and JVM options from the tests, and from the programs that they start."""
    for name in set(os.environ) - {"ROLLCALL_ALL", "ROLLCALL_SKIP_BUILD"}:
        if re.fullmatch("ROLLCALL_.*|JAVA_OPTS|JAVA_TOOL_OPTIONS|(JDK)?_JAVA_OPTIONS", name):
            del os.environ[name]


_ignore_developer_settings()


def long_form(test):
    """Marks a test that runs only under scripts/test --all. Other runs omit the test without reporting a skip."""
    return test if LONG else None


def e2e(test):
    """Moves a test or a class that is slow, or needs another program, from the default run to the part e2e."""
    test.tier = "e2e"
    return test


def within(seconds: float) -> float:
    """Returns a test's time limit: ``seconds`` under scripts/test --all, and the long TIMEOUT otherwise."""
    return seconds if LONG else TIMEOUT


def needs(packages: str, *parts: str):
    """Returns a decorator that skips a test if a required program or file is missing.

    Each of ``parts`` is a program name or an absolute file path. ``packages`` names the Debian packages to install.
    """
    missing = [part for part in parts if not (shutil.which(part) or os.path.isabs(part) and os.path.exists(part))]
    reason = f"{missing[0]} is missing (on Debian or Ubuntu: apt-get install {packages})" if missing else ""
    return unittest.skipIf(missing, reason)


def interruptible(*command: str) -> List[str]:
    """Returns a command line that runs the command with default signal handlers, so that a test can interrupt it.

    Tests ignore SIGINT in a shell's background job, and SIGHUP under nohup. Their child processes inherit that.
    """
    program = "import os, signal, sys; signal.signal(signal.SIGINT, signal.SIG_DFL); "
    program += "signal.signal(signal.SIGHUP, signal.SIG_DFL); os.execvp(sys.argv[1], sys.argv[1:])"
    return [sys.executable, "-c", program, *command]


def unchecked_text(test):
    """Makes the client send any text in a test, so that the gateway refuses it, as one of another version could."""
    return mock.patch("rollcall._internal.base.description.UNPRINTABLE", re.compile("(?!)"))(test)


def cases(section):
    """Runs the decorated test once for each row of a section of client-cases.txt.

    The row's cells are the arguments, and "-" becomes None.
    """
    text = (ROOT / "gateway-client" / "client-cases.txt").read_text()
    lines = text.split(f"\n[{section}]\n")[1].split("\n\n")[0].splitlines()
    rows = [[cell.strip() for cell in line.split("|")] for line in lines if not line.startswith("#")]

    def decorate(test):
        @functools.wraps(test)
        def run(self):
            for row in rows:
                with self.subTest(row), contextlib.ExitStack() as self.resources:
                    test(self, *(None if cell == "-" else cell for cell in row))

        return run

    return decorate


def eventually(condition: Callable[[], object], description: str, seconds: float = TIMEOUT) -> None:
    """Waits until the condition is true, and fails the test if that takes longer than the given time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out after {seconds:g} s waiting for: {description}")
        time.sleep(0.02)


def reserve_ports(count: int = 1) -> int:
    """Returns the first of up to 99 consecutive free ports, which no other test receives until this process exits.

    The ports are below the ephemeral range, so the kernel does not assign them while their server is down. As in
    TestPorts.java, a process owns a block of 100 ports while it listens on the first of them.
    """
    for block in range(11_000, 23_700, 100):
        with contextlib.suppress(OSError):
            atexit.register(socket.create_server(("127.0.0.1", block)).close)
            for port in range(block + 1, block + 1 + count):
                socket.create_server(("127.0.0.1", port)).close()
            return block + 1
    raise AssertionError("all blocks of test ports are taken")


def code_blocks(page: Path, heading: str) -> List[str]:
    """Returns the contents of the code blocks under a heading."""
    section = re.split(r"^## ", page.read_text(), flags=re.MULTILINE)
    (text,) = (part for part in section if part.startswith(f"{heading}\n"))
    return re.findall(r"^```\w*\n(.*?)^```$", text, flags=re.MULTILINE | re.DOTALL)


def cluster_health(client: GatewayClient) -> str:
    return client._calls.call(GET_STATS, pb.GetStatsRequest(with_cluster=True)).cluster.health


def late_reports() -> List[LateReport]:
    return [thread for thread in threading.enumerate() if isinstance(thread, LateReport)]


def stop_late_reports() -> None:
    """Ends the only threads that outlast their client on purpose, so that they do not reach into the next test."""
    for report in late_reports():
        report.cancel()
        report.join()


def await_heartbeats(session: NodeSession, count: int) -> None:
    """Waits until the gateway has acknowledged the given number of additional heartbeats."""
    for _ in range(count):
        eventually(lambda before=session._last_response_at: session._last_response_at != before, "a heartbeat")


class DevCerts:
    """Development certificates for nodes 1 to 3 of each namespace. They are deleted when the process exits."""

    def __init__(self, *namespaces: str) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="rollcall-python"))
        atexit.register(shutil.rmtree, self.directory)
        self.certs = self.directory / "certs"
        self._issue(self.certs, *namespaces)
        self._master_key = self.directory / "master.key"
        self.replace_master_key()

    def replace_master_key(self) -> None:
        """Writes a new master key. Never do that to shared files, whose gateway would load it at its next restart."""
        self._master_key.touch(0o600)
        self._master_key.write_bytes(base64.b64encode(secrets.token_bytes(32)))

    @staticmethod
    def _issue(certs: Path, *namespaces: str) -> None:
        """Runs the tests' variant of dev-certs, which needs much less time for a namespace per test."""
        built = ROOT / "certs-dev" / "target"
        assert (built / "rollcall-certs-dev-tests.jar").exists(), "run scripts/test --build-only first"
        command = ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", f"{built}/*:{built}/lib/*"]
        command += ["io.rollcall.devcerts.QuickDevDirectory", str(certs), *(f"{name}:0-3" for name in namespaces)]
        subprocess.run(command, check=True)

    def reissue(self, node_id: int, namespace: str) -> Path:
        """Returns a directory with a new key, certificate and token for a node, from the same issuers."""
        # In the shared directory, dev-certs would first verify the credentials of every other test.
        certs = Path(tempfile.mkdtemp(dir=self.directory))
        shutil.copytree(self.certs / ".issuer" / namespace, certs / ".issuer" / namespace)
        self._issue(certs, namespace)
        return certs / namespace / f"node-{node_id}"

    def node(self, node_id: int, namespace: str = "alpha") -> Path:
        return self.certs / namespace / f"node-{node_id}"

    def enrollment_options(self) -> Tuple[str, ...]:
        """Returns the options that enable enrollment and :meth:`Gateway.administer`."""
        return (
            *("--master-key-file", str(self._master_key), "--tls-ca", str(self.certs / "gateway" / "ca.pem")),
            *("--public-addresses", "localhost", "--enroll-port", "0"),
            *("--admin-token-sha256", hashlib.sha256(_ADMIN_TOKEN.encode()).hexdigest()),
        )

    def copy_of_node(self, node_id: int, name: str, namespace: str = "alpha") -> Path:
        """Copies a node's credentials and the gateway's CA certificate into a directory that a test may modify."""
        copy = self.directory / name
        shutil.copytree(self.node(node_id, namespace), copy)
        shutil.copy(self.certs / "gateway" / "ca.pem", copy / "ca.pem")
        return copy


@functools.lru_cache(maxsize=None)
def untrusted_files() -> DevCerts:
    """Returns certificates from CAs that no test gateway trusts.

    The certificates are for three namespaces: t0, alpha and beta. The test gateways serve t0, but trust a different CA
    for that namespace. The gateways do not serve alpha or beta.
    """
    return DevCerts("t0", "alpha", "beta")


@functools.lru_cache(maxsize=None)
def _class_archive() -> List[str]:
    """Returns the JVM options that make a gateway start faster by using a class data sharing (CDS) archive.

    Creating the archive takes time, which pays off only in the long tests. The other tests use it if it exists.
    """
    script = 'source "$1"; gateway_class_archive' + (" create" if LONG else "")
    command = ["bash", "-c", script, "bash", str(ROOT / "scripts" / "lib.sh")]
    archive = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    return [f"-XX:SharedArchiveFile={archive}", "-Xlog:cds=off"] if archive else []


class Gateway:
    """A gateway process with its own data directory. Its output goes to the logger "gateway"."""

    def __init__(self, files: DevCerts, *options: str) -> None:
        self._ca = files.certs / "gateway" / "ca.pem"
        self._arguments = [
            *("--config", str(files.certs / "gateway.yaml")),
            *("--data-dir", tempfile.mkdtemp(dir=files.directory)),
            *("--console-port", "0"),
            *options,
        ]
        self.port = reserve_ports()
        self.start()

    def start(self) -> None:
        """Starts the process. A restart after kill() reuses the port and the data directory."""
        self._output: List[str] = []
        self.process = subprocess.Popen(
            self._command("serve", "--port", str(self.port)),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        self._ready: Optional[re.Match] = None
        self._reader = threading.Thread(target=self._read, name=_OUTPUT, daemon=True)
        self._reader.start()
        try:
            eventually(lambda: self._ready or self.process.poll() is not None, "the gateway is ready")
            if self._ready is None:
                raise AssertionError("the gateway exited: " + "\n".join(self._output[-5:]))
        except AssertionError:
            self.kill()
            raise
        self.console_port = int(self._ready["console"])
        self.enroll_port = int(self._ready["enroll"] or 0)

    def _command(self, *command: str) -> List[str]:
        return [
            "java",
            "-Xmx512m",  # The memory budget needs a share for the namespace of every long test.
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            f"@{GATEWAY}/jvm.options",
            *_class_archive(),
            "-cp",
            f"{GATEWAY}/target/rollcall-gateway-server.jar:{GATEWAY}/target/lib/*",
            "io.rollcall.server.app.command.Main",
            *command,
            *self._arguments,
        ]

    def run(self, *command: str) -> None:
        """Runs another command of the gateway's program, such as ``backup``, with this gateway's options."""
        subprocess.run(self._command(*command), check=True, stdout=subprocess.DEVNULL, timeout=TIMEOUT)

    def change_option(self, name: str, value: str) -> None:
        """Changes the value of an option for the next start()."""
        self._arguments[self._arguments.index(name) + 1] = value

    @property
    def target(self) -> str:
        return f"localhost:{self.port}"

    def _read(self) -> None:
        assert self.process.stdout is not None
        with self.process.stdout as lines:
            for line in lines:
                self._output.append(line.rstrip())
                logging.getLogger("gateway").info(line.rstrip())
                self._ready = self._ready or re.match(
                    r"Gateway ready: nodes \S+:\d+, console \S+:(?P<console>\d+)"
                    r"(.*, enrollment \S+:(?P<enroll>\d+))?",
                    line,
                )

    def administer(self, path: str, method: str = "POST", **fields: object) -> dict:
        """Sends the fields to a path below /api/v1/namespaces, and returns the response."""
        context = ssl.create_default_context(cafile=self._ca)
        headers = {"Authorization": f"Bearer {_ADMIN_TOKEN}", "Content-Type": "application/json"}
        with contextlib.closing(http.client.HTTPSConnection("localhost", self.console_port, context=context)) as api:
            api.request(method, f"/api/v1/namespaces{path}", json.dumps(fields), headers)
            response = api.getresponse()
            content = response.read()
        assert response.status < 300, (response.status, content)
        return json.loads(content or "{}")

    def reload(self) -> None:
        """Makes the gateway reload its configuration and credential files. Does not wait for the reload."""
        os.kill(self.process.pid, signal.SIGHUP)

    def suspend(self) -> None:
        """Suspends the process, to simulate a long pause."""
        os.kill(self.process.pid, signal.SIGSTOP)

    def resume(self) -> None:
        os.kill(self.process.pid, signal.SIGCONT)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()
        self._reader.join()


class Relay:
    """Forwards TCP connections to another local port. A test can cut the connections to simulate an outage."""

    def __init__(self, to_port: int) -> None:
        self._to_port = to_port
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        self.accepted = 0
        self.on_data: Callable[[bytes], None] = lambda content: None
        self._lock = threading.Lock()
        self._open: Set[socket.socket] = set()
        self._forgotten: Set[socket.socket] = set()
        self._is_open = True
        self._threads = [threading.Thread(target=self._accept, daemon=True)]
        self._threads[0].start()

    @property
    def target(self) -> str:
        return f"localhost:{self.port}"

    @property
    def connections(self) -> int:
        with self._lock:
            return len(self._open)

    @property
    def is_used(self) -> bool:
        return self.connections > 0

    def _accept(self) -> None:
        while True:
            try:
                incoming, _ = self._listener.accept()
            except OSError:
                return
            self.accepted += 1
            forwarder = threading.Thread(target=self._forward, args=(incoming,), daemon=True)
            self._threads.append(forwarder)
            forwarder.start()

    def _forward(self, incoming: socket.socket) -> None:
        with incoming, contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self._to_port)) as outgoing:
            with self._lock:
                if not self._is_open or outgoing.getpeername()[1] != self._to_port:
                    return
                self._open.add(incoming)
            try:
                self._copy(incoming, outgoing)
            finally:
                with self._lock:
                    self._open.discard(incoming)

    def _copy(self, first: socket.socket, second: socket.socket) -> None:
        with selectors.DefaultSelector() as ready:
            ready.register(first, selectors.EVENT_READ, second)
            ready.register(second, selectors.EVENT_READ, first)
            while True:
                for key, _ in ready.select():
                    content = key.fileobj.recv(65536)  # type: ignore[union-attr]
                    if not content:
                        return
                    self.on_data(content)
                    if first not in self._forgotten:
                        key.data.sendall(content)

    def forget(self) -> None:
        """Drops all further data of the open connections, like a NAT that has lost its table. New connections work."""
        with self._lock:
            self._forgotten = set(self._open)

    def cut(self) -> None:
        """Closes all connections, and rejects new ones until restore() is called."""
        with self._lock:
            self._is_open = False
            for connection in self._open:
                with contextlib.suppress(OSError):
                    connection.shutdown(socket.SHUT_RDWR)

    def restore(self) -> None:
        self._is_open = True

    def switch_to(self, gateway: Gateway) -> None:
        """Cuts all connections, and forwards new ones to a different gateway.

        To a client, the switch looks as if the gateway at the relay's address had lost its store.
        """
        self.cut()
        self._to_port = gateway.port
        self.restore()

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)  # This unblocks accept().
        self._listener.close()
        self.cut()
        for thread in self._threads:
            thread.join()


@functools.lru_cache(maxsize=None)
def shared_files() -> Tuple[DevCerts, List[str]]:
    """Returns the certificates that all test gateways share, and a list that holds one unused namespace per test."""

    def count(case: type) -> int:
        return len(unittest.defaultTestLoader.getTestCaseNames(case)) + sum(map(count, case.__subclasses__()))

    namespaces = [f"t{i}" for i in range(count(GatewayCase))]
    return DevCerts(*namespaces), namespaces


@functools.lru_cache(maxsize=None)
def _shared_gateway(options: Tuple[str, ...]) -> Gateway:
    files = shared_files()[0]
    gateway = Gateway(files, *options, *(files.enrollment_options() if options == LONG_LEASES else ()))
    atexit.register(gateway.kill)
    return gateway


def _time_out(*_: object) -> None:
    raise AssertionError("the test timed out")


class GatewayCase(unittest.TestCase):
    """Base class for tests that need a gateway. Each test gets its own namespace, so that tests can share gateways."""

    OPTIONS: Tuple[str, ...] = LONG_LEASES

    def setUp(self) -> None:
        self.files, unused = shared_files()
        self.namespace = unused.pop()
        signal.signal(signal.SIGALRM, _time_out)
        signal.alarm(int(5 * TIMEOUT))
        self.addCleanup(signal.alarm, 0)
        # Cleanups run in reverse order, so this check runs after the test's clients have been closed.
        self.addCleanup(self._assert_no_leaked_threads, set(threading.enumerate()))
        self.addCleanup(stop_late_reports)
        if not LONG:
            # On a busy machine, a heartbeat can take longer than its default of one second, and the last call of a
            # node that stops can take longer than its three seconds.
            for name in (
                "_internal.session.session_loop._MIN_CALL_TIMEOUT",
                "_internal.session.session_loop._LEAVE_TIMEOUT",
                "legacy._client._SHUTDOWN_TIMEOUT",
            ):
                patch = mock.patch(f"rollcall.{name}", TIMEOUT)
                patch.start()
                self.addCleanup(patch.stop)

    def _assert_no_leaked_threads(self, before: Set[threading.Thread]) -> None:
        def leaked_threads() -> List[str]:
            return [thread.name for thread in set(threading.enumerate()) - before if thread.name not in _PERMANENT]

        client_threads = [name for name in leaked_threads() if name.startswith("rollcall")]
        self.assertEqual([], client_threads, "threads left after close()")
        eventually(lambda: not leaked_threads(), "grpcio's threads have terminated")

    def shared(self, options: Optional[Tuple[str, ...]] = None) -> Gateway:
        """Returns the gateway that is shared by all tests with these options. A test must leave the gateway running."""
        return _shared_gateway(options or self.OPTIONS)

    @contextlib.contextmanager
    def killed(self, gateway: Gateway):
        """Kills the gateway for the duration of a ``with`` block, and restarts the gateway afterwards."""
        gateway.kill()
        try:
            yield
        finally:
            gateway.start()

    def start(self, *options: str) -> Gateway:
        """Starts a gateway for this test only."""
        gateway = Gateway(self.files, *options)
        self.addCleanup(gateway.kill)
        return gateway

    def use_when_empty(self) -> None:
        """Changes the policy of this test's namespace, and waits until ``self.gateway`` has applied it."""
        config, section = self.files.certs / "gateway.yaml", f"  {self.namespace}:\n"
        config.write_text(config.read_text().replace(section, f"{section}    bootstrap-policy: when-empty\n"))
        self.gateway.reload()
        calls = self.operator(self.gateway)._calls
        eventually(lambda: calls.call(GET_STATS, pb.GetStatsRequest()).bootstrap_policy == "when-empty", "the reload")

    def relay(self, gateway: Gateway) -> Relay:
        relay = Relay(gateway.port)
        self.addCleanup(relay.close)
        return relay

    def node(self, node_id: int) -> Path:
        """Returns the credentials directory of one of this test's nodes, which are numbered 0 to 3."""
        return self.files.node(node_id, self.namespace)

    def client(self, node_id: int, *targets: str) -> GatewayClient:
        return self.client_of(self.node(node_id), *targets)

    def operator(self, gateway: Gateway) -> GatewayClient:
        return self.client_of(self.files.certs / self.namespace / "operator-admin", gateway.target)

    def client_of(self, credentials: Path, *targets: str) -> GatewayClient:
        client = GatewayClient(targets, credentials, timeout=TIMEOUT)
        self.addCleanup(client.close)
        return client
