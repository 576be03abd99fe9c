"""Opens connections and makes HTTPS requests that are bounded in time and size, and that another thread can cancel.

urllib is unsuitable, because it follows redirects, and its proxy rules differ from gRPC's. The connections of
http.client are unsuitable too: their timeout applies to each read, so a slow server could prolong a request
indefinitely. This module therefore uses http.client only to parse responses.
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
from concurrent import futures
from typing import Any, Callable, List, Optional, Tuple, TypeVar, cast

from rollcall._internal.base.hosts import address

from .proxy import Proxy, proxy_for

_MAX_RESPONSE_BYTES = 1 << 18
_CANCELLATION_POLL_INTERVAL = 0.1

T = TypeVar("T")


class Deadline:
    """A limit on blocking operations, which expires after a timeout or when the event ``canceled`` is set."""

    def __init__(self, timeout: float, canceled: threading.Event) -> None:
        self._expires_at = time.monotonic() + timeout
        self._canceled = canceled

    def share(self, count: int) -> "Deadline":
        """Divides the remaining time equally among ``count`` attempts, and returns the deadline for the first one."""
        return Deadline((self._expires_at - time.monotonic()) / count, self._canceled)

    def run(self, operation: Callable[[], T]) -> T:
        """Calls a socket or future operation again each time that its own short timeout expires.

        Returns the operation's result. Raises socket.timeout when this deadline expires.
        """
        while time.monotonic() < self._expires_at and not self._canceled.is_set():
            with contextlib.suppress(socket.timeout, futures.TimeoutError):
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
    with connect(target, proxy_for(target), deadline) as connection:
        with context.wrap_socket(connection, server_hostname=address(target)[0], do_handshake_on_connect=False) as tls:
            deadline.run(tls.do_handshake)
            _send(tls, f"{head}\r\n".encode("ascii") + (body or b""), deadline)
            with http.client.HTTPResponse(cast(socket.socket, _BoundedReader(tls, deadline))) as response:
                response.begin()
                content = response.read(_MAX_RESPONSE_BYTES)
                if response.length:
                    raise ConnectionError("the response is incomplete")
                return response.status, content


def connect(target: str, proxy: Optional[Proxy], deadline: Deadline) -> socket.socket:
    """Returns a socket that is connected to ``host:port``. Raises OSError.

    The socket has a very short timeout, so wrap each operation on it in :meth:`Deadline.run`, which retries until the
    deadline. With a proxy, the connection is a tunnel (RFC 9110 §9.3.6), so TLS still ends at the gateway (E3).
    """
    if proxy is None:
        return _connect(target, deadline)
    head = f"CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n"
    if proxy.authorization:
        head += f"Proxy-Authorization: {proxy.authorization}\r\n"
    with contextlib.ExitStack() as on_failure:
        try:
            connection = on_failure.enter_context(_connect(proxy.address, deadline))
            _send(connection, f"{head}\r\n".encode(), deadline)
            with http.client.HTTPResponse(cast(socket.socket, _BoundedReader(connection, deadline))) as response:
                response.begin()
        except OSError as e:
            raise OSError(f"the connection to {proxy} failed: {e.strerror or e}") from e
        except http.client.HTTPException:  # The exception would quote the response.
            raise OSError(f"{proxy} did not respond with HTTP") from None
        if response.status // 100 != 2:
            raise _refusal(proxy, response.status)
        on_failure.pop_all()
    return connection


def _refusal(proxy: Proxy, status: int) -> OSError:
    problem = f"{proxy} responded with HTTP status {status}"
    if status in (401, 407):
        return OSError(f"{problem}; check the user and password in that variable")
    if status in (403, 405):
        return OSError(f"{problem}; allow this port at the proxy, or add the host to no_proxy")
    return OSError(problem)


def _send(connection: socket.socket, unsent: bytes, deadline: Deadline) -> None:
    while unsent:
        unsent = unsent[deadline.run(lambda: connection.send(unsent)) :]


def look_up(target: str, deadline: Deadline) -> List[Any]:
    """Calls getaddrinfo on a daemon thread, because it has no timeout and cannot be canceled. Raises OSError."""
    result: "futures.Future[List[Any]]" = futures.Future()

    def run() -> None:
        try:
            result.set_result(list(socket.getaddrinfo(*address(target), type=socket.SOCK_STREAM)))
        except UnicodeError:
            result.set_exception(socket.gaierror("the host name is malformed"))
        except OSError as e:
            result.set_exception(e)

    try:
        threading.Thread(target=run, name="getaddrinfo", daemon=True).start()
    except RuntimeError as e:  # For example, the interpreter is exiting.
        raise OSError(str(e)) from e
    return deadline.run(lambda: result.result(_CANCELLATION_POLL_INTERVAL))


def _connect(target: str, deadline: Deadline) -> socket.socket:
    """Connects to the first of the host's IP addresses that responds within its share of the deadline."""
    entries = look_up(target, deadline)
    failure: Optional[OSError] = None
    while True:
        share = deadline.share(len(entries))
        family, *_, ip = entries.pop(0)
        try:
            return _connect_to_ip(family, ip, share)
        except OSError as e:
            # Keep the earlier error if this one only means that the machine has no IPv6. Such a machine tries the IPv6
            # addresses last, so their errors would hide the actual cause.
            if failure is None or e.errno not in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT, errno.ENETUNREACH):
                failure = e
            if not entries:
                raise failure from None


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

    def __init__(self, connection: socket.socket, deadline: Deadline) -> None:
        self._connection = connection
        self._deadline = deadline
        self._received = 0

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        count = self._deadline.run(lambda: self._connection.recv_into(buffer))
        self._received += count
        if self._received > _MAX_RESPONSE_BYTES:
            raise http.client.HTTPException(f"the response is larger than {_MAX_RESPONSE_BYTES} bytes")
        return count
