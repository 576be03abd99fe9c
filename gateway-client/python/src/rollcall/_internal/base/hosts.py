"""Parses a gateway's address, and looks up the IP addresses of its host name.

If a host name has several IP addresses, gRPC skips one that refuses connections, but keeps waiting for one that does
not respond. After a timeout, the client therefore connects to each IP address itself, and needs to know them.
"""

import logging
import re
import socket
import threading
from typing import List, NamedTuple, Optional, Tuple

_log = logging.getLogger("rollcall")
_CLOSE_TIMEOUT = 1.0
_NODE_PORT = 8090
_ADDRESS = r"[A-Za-z0-9_.:%\[\]-]+"  # An address can become part of an HTTP header.
_LOOPBACK = r"(?i)127(\.\d+){3}|::1|(.*\.)?localhost(\.localdomain)?\.?"  # RFC 6761 §6.3 reserves the names.


class Endpoint(NamedTuple):
    """An address to connect to. ``address`` is either the configured ``target`` or one of its host's IP addresses."""

    target: str
    address: str

    @property
    def is_resolved(self) -> bool:
        return self.address != self.target

    def __str__(self) -> str:
        return f"{self.target} ({self.address.rpartition(':')[0]})" if self.is_resolved else self.target


def address(text: str, default_port: int = _NODE_PORT) -> Tuple[str, int]:
    """Parses ``host``, ``host:port`` or ``[::1]:port`` into host and port. Raises ValueError for malformed text."""
    host, port = text, str(default_port)
    if text.startswith("["):
        host, _, rest = text[1:].partition("]")
        if rest:
            port = rest[1:] if rest.startswith(":") else ""
    elif text.count(":") == 1:
        host, _, port = text.partition(":")
    if not host or not port.isascii() or not port.isdigit() or not 0 < int(port) < 65536:
        raise ValueError(f"target: '{text}' (expected: host:port, with an IPv6 address in brackets)")
    return host, int(port)


def canonical(text: str, default_port: int = _NODE_PORT) -> str:
    """Normalizes an address to ``host:port``, with an IPv6 address in brackets. Raises ValueError if malformed."""
    return join_address(*address(text, default_port))


def is_loopback(target: str) -> bool:
    """Returns whether ``host:port`` means the local machine. Resolves no name."""
    return re.fullmatch(_LOOPBACK, address(target)[0]) is not None


def join_address(host: str, port: int) -> str:
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def address_list(texts: object, default_port: int = _NODE_PORT) -> Tuple[str, ...]:
    """Normalizes a list from a join token or from JSON. Raises ValueError if it is empty or malformed."""
    if not (isinstance(texts, list) and texts and all(re.fullmatch(_ADDRESS, str(text)) for text in texts)):
        raise ValueError("a list of addresses is empty or malformed")
    return tuple(canonical(str(text), default_port) for text in texts)


def resolve(host: str, port: int) -> List[str]:
    """Returns the host's IP addresses as ``ip:port``. Blocks without a deadline."""
    try:
        ips = [str(entry[4][0]) for entry in socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)]
    except (OSError, UnicodeError):
        return []  # gRPC resolves the name too, and the call reports any failure.
    return [join_address(ip, port) for ip in dict.fromkeys(ips)]


class HostAddresses:
    """The IP addresses of one target. Lookups run in the background, because they have no deadline. Thread-safe."""

    def __init__(self, target: str, is_proxied: bool) -> None:
        self._target, self._is_proxied = target, is_proxied
        self._host, self._port = address(target)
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
        if not self._is_proxied:  # A proxy resolves the name itself, and may permit only that name.
            self._addresses = resolve(self._host, self._port)
        self._first_lookup.set()

    def await_first_lookup(self, timeout: float) -> None:
        """Waits for the first DNS lookup. Once a wait has timed out, later calls return immediately."""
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
