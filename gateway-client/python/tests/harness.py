"""Gateway processes that the tests share, and a relay that stands for another address of a gateway."""

import atexit
import contextlib
import functools
import logging
import os
import re
import selectors
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path
from typing import Callable, List, Optional, Set, Tuple
from unittest import mock

from rollcall import GatewayClient, NodeSession

ROOT = Path(__file__).resolve().parents[3]
GATEWAY = ROOT / "gateway-server" / "core"
TIMEOUT = 90.0
"""How many seconds a test waits for something that must happen. It only detects a hang, and is never a speed limit."""
LONG = os.environ.get("ROLLCALL_ALL") == "true"
"""Whether scripts/test --all runs the long forms."""
LONG_LEASES = ("--heartbeat-interval", "1s", "--node-timeout", "1h", "--suspect-after", "1h", "--stream-grace", "1h")
"""Options of a gateway whose nodes are neither suspected nor expired, however slowly the tests run."""
SHORT_LEASES = ("--heartbeat-interval", "200ms", "--node-timeout", "2s")
"""Options of a gateway whose nodes may expire at any time on a slow machine."""
_OUTPUT = "gateway-output"


def long_form(test):
    """Marks a test that exists only under scripts/test --all. Otherwise it is not even reported as skipped."""
    return test if LONG else None


def within(seconds: float) -> float:
    """Returns a bound on real time under scripts/test --all, and otherwise TIMEOUT."""
    return seconds if LONG else TIMEOUT


def needs(packages: str, *parts: str):
    """Skips a test if one of the programs or absolute paths is missing."""
    missing = [part for part in parts if not (shutil.which(part) or os.path.isabs(part) and os.path.exists(part))]
    reason = f"{missing[0]} is missing (on Debian or Ubuntu: apt-get install {packages})" if missing else ""
    return unittest.skipIf(missing, reason)


def interruptible():
    """What a shell starts in the background ignores SIGINT, and so would all below it."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)


def eventually(condition: Callable[[], object], what: str, seconds: float = TIMEOUT) -> None:
    """Waits until the condition holds; fails the test if it does not in time."""
    ends = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > ends:
            raise AssertionError(f"not within {seconds:g} s: {what}")
        time.sleep(0.02)


def await_heartbeats(session: NodeSession, count: int) -> None:
    """Waits until the gateway has acknowledged that many more heartbeats."""
    for _ in range(count):
        eventually(lambda before=session.heard_at: session.heard_at != before, "a heartbeat")


class Files:
    """Development certificates for nodes 1 to 3 of each namespace. They are deleted when the process exits."""

    def __init__(self, *namespaces: str) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="rollcall-python"))
        atexit.register(shutil.rmtree, self.directory)
        self.certs = self.directory / "certs"
        self.issue(*namespaces)

    def issue(self, *namespaces: str) -> None:
        """Creates the files that are missing in these namespaces."""
        options = [f"--namespace={name}:1-3" for name in namespaces]
        command = [str(ROOT / "scripts" / "dev-certs"), str(self.certs), *options]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)

    def node(self, number: int, namespace: str = "alpha") -> Path:
        return self.certs / namespace / f"node-{number}"

    def copy_of_node(self, number: int, name: str, namespace: str = "alpha") -> Path:
        """Returns a copy of a node's directory, with the gateway's CA in it, to change."""
        copy = self.directory / name
        shutil.copytree(self.node(number, namespace), copy)
        shutil.copy(self.certs / "gateway" / "ca.pem", copy / "ca.pem")
        return copy


@functools.lru_cache(maxsize=None)
def foreign_files() -> Files:
    """Returns certificates that no gateway trusts. Gateways serve a namespace t0, but neither alpha nor beta."""
    return Files("t0", "alpha", "beta")


@functools.lru_cache(maxsize=None)
def _class_archive() -> List[str]:
    """Returns the JVM options for the class-data archive that shortens a gateway's start. scripts/lib.sh creates it."""
    script = 'source "$1"; archive_gateway_classes >&2; use_class_archive "$GATEWAY"; '
    script += 'printf "%s\\n" "${CLASS_ARCHIVE[@]}"'
    command = ["bash", "-c", script, "bash", str(ROOT / "scripts" / "lib.sh")]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()


class Gateway:
    """A gateway process with its own data directory. Its output goes to the logger "gateway"."""

    def __init__(self, files: Files, *options: str) -> None:
        self._arguments = [
            *("--config", str(files.certs / "gateway.yaml")),
            *("--data-dir", tempfile.mkdtemp(dir=files.directory)),
            *("--console-port", "0"),
            *options,
        ]
        self.port = 0
        self.start()

    def start(self) -> None:
        """Starts the process. After kill(), it has the same port and data as before."""
        self._output: List[str] = []
        self.process = subprocess.Popen(
            [
                "java",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                f"@{GATEWAY}/jvm.options",
                *_class_archive(),
                "-cp",
                f"{GATEWAY}/target/rollcall-gateway-server.jar:{GATEWAY}/target/lib/*",
                "io.rollcall.server.Main",
                *("--port", str(self.port)),
                *self._arguments,
            ],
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
                raise AssertionError("the gateway ended: " + "\n".join(self._output[-5:]))
        except AssertionError:
            self.kill()
            raise
        self.port = int(self._ready["port"])
        self.console_port = int(self._ready["console"])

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
                    r"Gateway ready: nodes \S+:(?P<port>\d+), console \S+:(?P<console>\d+)", line
                )

    def reload(self) -> None:
        """Makes the gateway read its files again. Does not wait for that."""
        os.kill(self.process.pid, signal.SIGHUP)

    def stop(self) -> None:
        """Halts the process, as a long pause would."""
        os.kill(self.process.pid, signal.SIGSTOP)

    def go_on(self) -> None:
        os.kill(self.process.pid, signal.SIGCONT)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()
        self._reader.join()


class Relay:
    """Passes TCP connections on to another port of this machine, until it is told to cut them."""

    def __init__(self, to_port: int) -> None:
        self._to_port = to_port
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port = self._listener.getsockname()[1]
        self.accepted = 0
        self._lock = threading.Lock()
        self._open: Set[socket.socket] = set()
        self._is_open = True
        self._threads = [threading.Thread(target=self._accept, daemon=True)]
        self._threads[0].start()

    @property
    def target(self) -> str:
        return f"localhost:{self.port}"

    @property
    def is_used(self) -> bool:
        with self._lock:
            return bool(self._open)

    def _accept(self) -> None:
        while True:
            try:
                incoming, _ = self._listener.accept()
            except OSError:
                return
            self.accepted += 1
            passing = threading.Thread(target=self._pass_on, args=(incoming,), daemon=True)
            self._threads.append(passing)
            passing.start()

    def _pass_on(self, incoming: socket.socket) -> None:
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

    @staticmethod
    def _copy(one: socket.socket, other: socket.socket) -> None:
        with selectors.DefaultSelector() as ready:
            ready.register(one, selectors.EVENT_READ, other)
            ready.register(other, selectors.EVENT_READ, one)
            while True:
                for key, _ in ready.select():
                    content = key.fileobj.recv(65536)  # type: ignore[union-attr]
                    if not content:
                        return
                    key.data.sendall(content)

    def cut(self) -> None:
        """Ends all connections, and those that come."""
        with self._lock:
            self._is_open = False
            for one in self._open:
                with contextlib.suppress(OSError):
                    one.shutdown(socket.SHUT_RDWR)

    def mend(self) -> None:
        self._is_open = True

    def switch_to(self, gateway: Gateway) -> None:
        """Cuts all connections, and forwards new ones to another gateway, as if the first had lost its store."""
        self.cut()
        self._to_port = gateway.port
        self.mend()

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self._listener.shutdown(socket.SHUT_RDWR)  # which ends accept()
        self._listener.close()
        self.cut()
        for thread in self._threads:
            thread.join()


@functools.lru_cache(maxsize=None)
def _shared_files() -> Tuple[Files, List[str]]:
    """Returns the certificates of all gateways, and the unused namespaces: one for each test that has been loaded."""

    def count(case: type) -> int:
        return len(unittest.defaultTestLoader.getTestCaseNames(case)) + sum(map(count, case.__subclasses__()))

    namespaces = [f"t{i}" for i in range(count(GatewayCase))]
    return Files(*namespaces), namespaces


@functools.lru_cache(maxsize=None)
def _shared_gateway(options: Tuple[str, ...]) -> Gateway:
    gateway = Gateway(_shared_files()[0], *options)
    atexit.register(gateway.kill)
    return gateway


def _time_out(*_: object) -> None:
    raise AssertionError("the test hangs")


class GatewayCase(unittest.TestCase):
    """Each test has its own namespace, so that all tests can share a gateway."""

    OPTIONS: Tuple[str, ...] = LONG_LEASES

    def setUp(self) -> None:
        self.files, unused = _shared_files()
        self.namespace = unused.pop()
        signal.signal(signal.SIGALRM, _time_out)
        signal.alarm(int(5 * TIMEOUT))
        self.addCleanup(signal.alarm, 0)
        self.addCleanup(self._no_thread_is_left, set(threading.enumerate()))  # early, so that it runs late
        if not LONG:
            # A heartbeat would otherwise time out after a second, which a stalled machine can cause at any time.
            patch = mock.patch("rollcall._session._SHORTEST_DEADLINE", TIMEOUT)
            patch.start()
            self.addCleanup(patch.stop)

    def _no_thread_is_left(self, before: Set[threading.Thread]) -> None:
        def left() -> List[str]:
            return [one.name for one in set(threading.enumerate()) - before if one.name != _OUTPUT]

        self.assertEqual([], [name for name in left() if name.startswith("rollcall")], "after close()")
        eventually(lambda: not left(), "grpcio's own threads end, too")

    def shared(self, options: Optional[Tuple[str, ...]] = None) -> Gateway:
        """Returns the gateway of all tests that use these options. A test must leave it running."""
        return _shared_gateway(options or self.OPTIONS)

    @contextlib.contextmanager
    def killed(self, gateway: Gateway):
        """Kills the gateway, and starts it again after the block."""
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

    def relay(self, gateway: Gateway) -> Relay:
        relay = Relay(gateway.port)
        self.addCleanup(relay.close)
        return relay

    def node(self, number: int) -> Path:
        """The credentials of one of this test's nodes, 1 to 3."""
        return self.files.node(number, self.namespace)

    def client(self, number: int, *targets: str) -> GatewayClient:
        return self.client_of(self.node(number), *targets)

    def operator(self, gateway: Gateway) -> GatewayClient:
        return self.client_of(self.files.certs / self.namespace / "operator-admin", gateway.target)

    def client_of(self, credentials: Path, *targets: str) -> GatewayClient:
        client = GatewayClient(targets, credentials, timeout=TIMEOUT)
        self.addCleanup(client.close)
        return client
