"""Runs a real gateway for an application's tests.

::

    with Gateway() as gateway, GatewayClient(gateway.target, gateway.credentials(1)) as client:
        assert client.join("127.0.0.1", 5000).wait_for_start().is_bootstrap
"""

import atexit
import contextlib
import functools
import json
import os
import re
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path
from typing import Callable, Dict, List, Mapping, Optional, Sequence, Union

from rollcall._internal.base import arguments
from rollcall._internal.base.hosts import join_address
from rollcall._internal.connection import proxy

from ._issuer import Issuer

__all__ = ["Gateway"]

_PROGRAM = "rollcall-gateway"
_READY = re.compile(r"^Gateway ready: nodes \S+:(\d+),", re.MULTILINE)
_START_TIMEOUT = 120.0
_POLL_INTERVAL = 0.02
_QUOTED_LINES = 20

_running: Dict[str, "Gateway"] = {}
"""The gateways of this process by address. Legacy clients obtain their credentials from them."""


class Gateway:
    """Runs the program ``rollcall-gateway`` from PATH in a temporary directory. Never use it in production.

    Each start begins with one empty namespace, ``test``. Port 0 selects a free port, which the attribute ``port`` then
    holds. ``settings`` are keys of the gateway's configuration file, such as ``{"node-timeout": "90s"}``. The gateway's
    certificate is valid for ``host``, loopback, this machine's host name and any further ``names``.

    The credentials and their CA are stored in ``directory``, and are valid for a year. By default, all gateways of this
    process share one directory that is deleted at exit. In both cases, the credentials outlast the gateway, so a client
    can reconnect when another gateway starts at the same address.

    A ``with`` block calls :meth:`start` and :meth:`stop`. Only :meth:`credentials` is thread-safe.
    """

    def __init__(
        self,
        *,
        host: str = "localhost",
        port: int = 0,
        directory: Union[str, Path, None] = None,
        names: Sequence[str] = (),
        settings: Optional[Mapping[str, object]] = None,
    ) -> None:
        if isinstance(names, str):
            raise arguments.wrong_type("names", names, "a list of str")
        self.host = arguments.text("host", host).strip("[]")
        self.port = arguments.integer("port", port, 0, 65535)
        self._names = sorted({self.host, "localhost", "127.0.0.1", "::1", socket.gethostname(), *names})
        self._settings = dict(settings or {})
        path = _shared_directory() if directory is None else arguments.path("directory", directory)
        self._issuer = Issuer(path.absolute())
        self._cleanup: Optional[contextlib.ExitStack] = None
        self._exited = threading.Event()
        self._exited.set()

    @property
    def target(self) -> str:
        """The address for clients on this machine, as ``host:port``."""
        return join_address("localhost" if self.host in ("0.0.0.0", "::") else self.host, self.port)

    def credentials(self, node_id: int) -> Path:
        """Returns a node's credentials directory, ``node-ID``, which the first call creates."""
        return self._issuer.client(f"node/{arguments.node_id('node_id', node_id)}")

    def start(self) -> None:
        """Starts the gateway, and waits until it is serving.

        Raises RuntimeError, with the gateway's output, if the gateway fails to start.
        """
        if self._cleanup is not None:
            raise RuntimeError("the gateway has already been started")
        program = shutil.which(_PROGRAM)
        if program is None:
            raise RuntimeError(f"{_PROGRAM} is not in PATH; install Rollcall, or add a release's bin directory to PATH")
        with contextlib.ExitStack() as cleanup:
            work = Path(tempfile.mkdtemp(prefix="rollcall-gateway-"))
            cleanup.callback(shutil.rmtree, work)
            log = work / "gateway.log"
            process = _spawn([program, "serve", "--config", str(self._write_configuration(work))], log, cleanup)
            # Start a shell that terminates the gateway if this Python process is killed. The shell waits in "read"
            # until its standard input closes, which happens when this process dies.
            _spawn(["/bin/sh", "-c", f"read line; kill {process.pid}"], log, cleanup)
            self.port = _await_port(process, log)
            self._exited = _exit_event(process)
            for target in (join_address(name, self.port) for name in self._names):
                _running[target] = self
                proxy.direct_targets.add(target)
                cleanup.callback(functools.partial(_running.pop, target, None))
                cleanup.callback(proxy.direct_targets.discard, target)
            cleanup.callback(atexit.unregister, _at_exit(self.stop))
            self._cleanup = cleanup.pop_all()

    def _write_configuration(self, work: Path) -> Path:
        settings = {
            **self._issuer.gateway_settings(work / "tls", self._names),
            "host": self.host,
            "port": self.port,
            "console-port": 0,
            "store": "memory",
            "data-dir": "data",
            **self._settings,
        }
        path = work / "gateway.yaml"
        path.write_text(json.dumps(settings))  # JSON is valid YAML.
        return path

    def stop(self) -> None:
        """Kills the gateway and deletes its data. Does nothing if the gateway is not running."""
        cleanup, self._cleanup = self._cleanup, None
        if cleanup is not None:
            cleanup.close()

    def __enter__(self) -> "Gateway":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()


def _credentials_at(target: str, node_id: Optional[int]) -> Optional[Path]:
    """Returns a node's credentials for the test gateway at ``target``, or an operator's if ``node_id`` is None.

    Returns None if this process runs no test gateway at that address.
    """
    gateway = _running.get(target)
    if gateway is None:
        return None
    return gateway._issuer.client("operator/test") if node_id is None else gateway.credentials(node_id)


def _spawn(command: List[str], log: Path, cleanup: contextlib.ExitStack) -> "subprocess.Popen[bytes]":
    with log.open("ab") as output:
        process = cleanup.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=output))
    cleanup.callback(process.kill)
    return process


def _exit_event(process: "subprocess.Popen[bytes]") -> threading.Event:
    """Returns an event that is set when the process exits.

    ``Popen.wait`` runs on a separate thread, because it holds a lock that ``stop`` also needs. If it ran on the main
    thread, a signal handler that calls ``stop`` would deadlock.
    """
    exited = threading.Event()

    def wait() -> None:
        process.wait()
        exited.set()

    threading.Thread(target=wait, name="rollcall-gateway-exit", daemon=True).start()
    return exited


def _await_port(process: "subprocess.Popen[bytes]", log: Path) -> int:
    deadline = time.monotonic() + _START_TIMEOUT
    while True:
        status, output = process.poll(), log.read_text(errors="replace")
        if status is not None or time.monotonic() > deadline:
            problem = f"was not ready within {_START_TIMEOUT:g} s" if status is None else f"exited with status {status}"
            raise RuntimeError("\n".join([f"{_PROGRAM} {problem}:", *output.splitlines()[-_QUOTED_LINES:]]))
        if ready := _READY.search(output):
            return int(ready[1])
        time.sleep(_POLL_INTERVAL)


@functools.lru_cache(maxsize=None)
def _shared_directory() -> Path:
    directory = Path(tempfile.mkdtemp(prefix="rollcall-credentials-"))
    _at_exit(lambda: shutil.rmtree(directory))
    return directory


def _at_exit(action: Callable[[], None]) -> Callable[[], None]:
    """Registers ``action`` to run when this process exits, but not when a forked child exits.

    Returns the handler that was registered with ``atexit``.
    """
    owner = os.getpid()
    return atexit.register(lambda: action() if os.getpid() == owner else None)
