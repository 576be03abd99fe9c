"""Looks up the IP addresses of a gateway's host name.

gRPC skips an address that refuses connections, but waits for an address that does not respond. After a timeout, the
client therefore tries the addresses of a host name individually.
"""

import logging
import socket
import threading
from typing import List, NamedTuple, Optional

_log = logging.getLogger("rollcall")
_CLOSE_TIMEOUT = 1.0


class Endpoint(NamedTuple):
    """An address to connect to. ``address`` is either the configured ``target`` or one of its host's IP addresses."""

    target: str
    address: str

    @property
    def is_resolved(self) -> bool:
        return self.address != self.target

    def __str__(self) -> str:
        return f"{self.target} ({self.address.rpartition(':')[0]})" if self.is_resolved else self.target


def resolve(host: str, port: int) -> List[str]:
    """Returns the host's IP addresses as ``ip:port``. Blocks without a deadline."""
    try:
        ips = [str(entry[4][0]) for entry in socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)]
    except (OSError, UnicodeError):
        return []  # gRPC resolves the name too, and the call reports any failure.
    return [f"[{ip}]:{port}" if ":" in ip else f"{ip}:{port}" for ip in dict.fromkeys(ips)]


class HostAddresses:
    """The IP addresses of one target. Lookups run in the background, because they have no deadline. Thread-safe."""

    def __init__(self, target: str, host: str, port: int) -> None:
        self._target, self._host, self._port = target, host, port
        self._addresses: List[str] = []
        self._first_lookup = threading.Event()
        self._lock = threading.Lock()
        self._thread: Optional[threading.Thread] = None

    def refresh(self) -> None:
        """Starts a lookup, unless a lookup is in progress."""
        with self._lock:
            if self._thread is not None and self._thread.is_alive():
                return
            thread = threading.Thread(target=self._look_up, name="rollcall-lookup", daemon=True)
            try:
                thread.start()
                self._thread = thread
            except RuntimeError as e:  # No thread can be started, for example because the interpreter is exiting.
                _log.debug("Cannot look up %s; calls still use the host name: %s", self._host, e)
                self._first_lookup.set()

    def _look_up(self) -> None:
        self._addresses = resolve(self._host, self._port)
        self._first_lookup.set()

    def await_first_lookup(self, timeout: float) -> None:
        """Waits for the first lookup. If the wait times out, later calls do not wait again."""
        if not self._first_lookup.wait(timeout):
            self._first_lookup.set()

    def alternatives(self) -> List[Endpoint]:
        """Returns the addresses from the latest lookup if there are several, and otherwise an empty list."""
        latest = self._addresses
        return [Endpoint(self._target, address) for address in latest] if len(latest) > 1 else []

    def close(self) -> None:
        """Waits briefly for a lookup in progress, which cannot be canceled."""
        if self._thread is not None:
            self._thread.join(_CLOSE_TIMEOUT)
