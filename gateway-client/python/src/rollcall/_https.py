"""Makes an HTTPS request that is bounded in time and size, and that another thread can cancel.

urllib is unsuitable, because it would send a join token's secret through a proxy or after a redirect. The timeout of
http.client applies to each read, so a slow server could prolong a request indefinitely. Only its parser is used.
"""

import contextlib
import errno
import http.client
import io
import os
import selectors
import socket
import ssl
import threading
import time
from typing import Any, Callable, Optional, Tuple, TypeVar, cast

from ._hosts import address

_MAX_RESPONSE_BYTES = 1 << 18
_CANCELLATION_POLL_INTERVAL = 0.1

T = TypeVar("T")


class Deadline:
    """A limit on blocking operations, which expires after a timeout or when the event ``canceled`` is set."""

    def __init__(self, timeout: float, canceled: threading.Event) -> None:
        self._expires_at = time.monotonic() + timeout
        self._canceled = canceled

    def share(self, count: int) -> "Deadline":
        """Returns the deadline for the first of ``count`` attempts that divide the remaining time."""
        return Deadline((self._expires_at - time.monotonic()) / count, self._canceled)

    def run(self, operation: Callable[[], T]) -> T:
        """Repeats a socket operation for as long as it times out. Raises socket.timeout when the deadline expires."""
        while time.monotonic() < self._expires_at and not self._canceled.is_set():
            with contextlib.suppress(socket.timeout):
                return operation()
        raise socket.timeout("timed out")


def request(
    target: str, context: ssl.SSLContext, path: str, body: Optional[bytes], deadline: Deadline
) -> Tuple[int, bytes]:
    """Sends a GET, or a POST if there is a body. Returns the response's status and body.

    Raises OSError, which includes ssl.SSLError, or http.client.HTTPException.
    """
    head = f"{'GET' if body is None else 'POST'} {path} HTTP/1.1\r\nHost: {target}\r\nConnection: close\r\n"
    if body is not None:
        head += f"Content-Type: application/jose\r\nContent-Length: {len(body)}\r\n"
    unsent = f"{head}\r\n".encode("ascii") + (body or b"")
    host, port = address(target)
    with _connect(host, port, deadline) as connection:
        with context.wrap_socket(connection, server_hostname=host, do_handshake_on_connect=False) as tls:
            deadline.run(tls.do_handshake)
            while unsent:
                unsent = unsent[deadline.run(lambda: tls.send(unsent)) :]
            with http.client.HTTPResponse(cast(socket.socket, _BoundedReader(tls, deadline))) as response:
                response.begin()
                content = response.read(_MAX_RESPONSE_BYTES)
                if response.length:
                    raise ConnectionError("the response is incomplete")
                return response.status, content


def _connect(host: str, port: int, deadline: Deadline) -> socket.socket:
    """Connects to the first of the host's IP addresses that responds within its share of the deadline."""
    try:
        entries = list(socket.getaddrinfo(host, port, type=socket.SOCK_STREAM))
    except UnicodeError as e:
        raise socket.gaierror("the host name is malformed") from e
    while True:
        share = deadline.share(len(entries))
        family, *_, ip = entries.pop(0)
        try:
            return _connect_to_ip(family, ip, share)
        except OSError:
            if not entries:
                raise


def _connect_to_ip(family: int, ip: Any, deadline: Deadline) -> socket.socket:
    def await_result() -> int:
        if not selector.select(_CANCELLATION_POLL_INTERVAL):
            raise socket.timeout()
        return connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)

    connection = socket.socket(family)
    try:
        connection.setblocking(False)
        error = connection.connect_ex(ip)
        if error == errno.EINPROGRESS:
            with selectors.DefaultSelector() as selector:
                selector.register(connection, selectors.EVENT_WRITE)
                error = deadline.run(await_result)
        if error:
            raise OSError(error, os.strerror(error))
    except BaseException:
        connection.close()
        raise
    connection.settimeout(_CANCELLATION_POLL_INTERVAL)
    return connection


class _BoundedReader(io.RawIOBase):
    """Replaces the socket of an HTTPResponse, and enforces the deadline and the size limit."""

    def __init__(self, tls: ssl.SSLSocket, deadline: Deadline) -> None:
        self._tls = tls
        self._deadline = deadline
        self._received = 0

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        count = self._deadline.run(lambda: self._tls.recv_into(buffer))
        self._received += count
        if self._received > _MAX_RESPONSE_BYTES:
            raise http.client.HTTPException(f"the response is larger than {_MAX_RESPONSE_BYTES} bytes")
        return count
