"""Adds what the module ``ssl`` lacks for TLS between nodes: reloading, and a check of the peer's SPIFFE ID."""

import socket
import ssl
from typing import Any, Callable, Iterable, Optional

from .peer_files import PeerFiles

_HANDSHAKE_TIMEOUT = 10.0


class PeerContext(ssl.SSLContext):
    """An SSLContext that uses the latest ``files`` for each connection, and checks the peer.

    ``check`` receives the connection after the handshake, and raises to refuse the peer.

    The overridden methods delegate to contexts from ``files``. This object itself has no certificate and trusts no CA,
    so a library that bypasses those methods fails to connect instead of skipping the check.
    """

    def __init__(self, protocol: int, files: PeerFiles, check: Callable[[Any], object]) -> None:
        self._is_server = protocol == ssl.PROTOCOL_TLS_SERVER
        self._all_files = self._files = files
        self._check = check

    def set_alpn_protocols(self, alpn_protocols: Iterable[str]) -> None:
        self._files = self._all_files.with_alpn(tuple(alpn_protocols))

    def _current(self) -> ssl.SSLContext:
        snapshot = self._files.current()
        return snapshot.server if self._is_server else snapshot.client

    def wrap_socket(self, sock: socket.socket, *_: Any, **options: Any) -> ssl.SSLSocket:
        try:
            sock.getpeername()
        except OSError as e:
            raise OSError(
                "the socket is not connected; a server must wrap each accepted socket on that connection's thread,"
                " so that a stalled handshake does not block the others"
            ) from e
        timeout = sock.gettimeout()
        sock.settimeout(_HANDSHAKE_TIMEOUT if timeout is None else timeout)
        connection = self._current().wrap_socket(sock, self._is_server, True, options.get("suppress_ragged_eofs", True))
        try:
            self._check(connection)
        except BaseException:
            connection.close()
            raise
        connection.settimeout(timeout)
        return connection

    def wrap_bio(self, incoming: ssl.MemoryBIO, outgoing: ssl.MemoryBIO, *_: Any, **__: Any) -> ssl.SSLObject:
        context = self._current()
        context.sslobject_class = _CheckedObject
        connection = context.wrap_bio(incoming, outgoing, self._is_server)
        assert isinstance(connection, _CheckedObject)
        connection.pending_check = self._check
        return connection


class _CheckedObject(ssl.SSLObject):
    """An SSLObject that checks the peer's identity after the handshake, before any data is read or written.

    If the caller skips ``do_handshake``, OpenSSL performs the handshake within ``read`` or ``write``, which would
    bypass the check. Both methods therefore call ``do_handshake`` first.
    """

    pending_check: Optional[Callable[[Any], object]]

    def do_handshake(self) -> None:
        if self.pending_check is not None:
            super().do_handshake()
            self.pending_check(self)
            self.pending_check = None

    def read(self, *args: Any, **kwargs: Any) -> bytes:
        self.do_handshake()
        return super().read(*args, **kwargs)

    def write(self, data: Any) -> int:
        self.do_handshake()
        return super().write(data)
