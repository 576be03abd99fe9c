"""Mutual TLS between the nodes of a namespace: :class:`PeerTls`."""

import functools
import ssl
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from typing import Any, Dict, FrozenSet, Optional, Sequence, Tuple
from urllib.parse import quote

import grpc

from ._internal.base import arguments
from ._internal.base.hosts import canonical
from ._internal.credentials.certificate import Certificate, parse
from ._internal.credentials.credentials import SPIFFE_ID
from ._internal.credentials.peer_files import PeerFiles
from ._internal.credentials.peer_grpc import (
    PeerChannel,
    PeerInterceptor,
    channel_options,
    server_credentials,
    server_options,
)
from ._internal.credentials.peer_ssl import PeerContext

_parse = functools.lru_cache(maxsize=256)(parse)  # A gRPC server checks the certificate in every call.


class PeerTls:
    """Secures connections between nodes. Obtain it from :meth:`GatewayClient.peer_tls`. Immutable and thread-safe.

    A server accepts only the nodes of this namespace and trust domain. A client accepts only the node whose id you
    pass. The servers, channels and contexts that this object creates reload the credential files after a renewal or a
    CA rotation, and never contact the gateway. If the new files are invalid or have another identity, the previous ones
    stay in use. They refuse the revoked and replaced keys of a managed namespace, whose list the open client keeps in
    the credentials directory.
    """

    def __init__(self, files: PeerFiles, allowed: FrozenSet[str] = frozenset()) -> None:
        self._files = files
        self._allowed = allowed
        self._prefix = files.identity.uri.rsplit("/", 2)[0] + "/"

    def allowing(self, *identities: str) -> "PeerTls":
        """Returns a copy whose servers also accept these identities of the namespace, such as ``reader/prometheus``."""
        for identity in identities:
            if not SPIFFE_ID.fullmatch(self._prefix + arguments.text("identity", identity)):
                raise ValueError(f"identity: '{identity}' (expected: reader/NAME or operator/NAME)")
        return PeerTls(self._files, self._allowed | {self._prefix + identity for identity in identities})

    def grpc_server(
        self, address: str, thread_pool: ThreadPoolExecutor, *, interceptors: Sequence[Any] = (), **arguments: Any
    ) -> Tuple[grpc.Server, int]:
        """Returns a server that is bound to ``host:port`` but not started, and its port. Port 0 selects a free one.

        The other arguments are those of ``grpc.server``. A call by another identity fails with PERMISSION_DENIED before
        its request is deserialized. Raises RuntimeError if binding fails, and ValueError unless this client is a node.

        The server accepts a keepalive ping every 5 s, and cancels the calls of a peer that has been silent for 50 s.

        The caller's identity is checked in the method handler, after your interceptors' ``intercept_service`` has run.
        The namespace's readers and operators pass the TLS handshake, so your interceptors also see their calls.
        """
        self._require_node()
        arguments["options"] = server_options(arguments.get("options") or ())
        server = grpc.server(thread_pool, interceptors=[PeerInterceptor(self.node_id), *interceptors], **arguments)
        return server, server.add_secure_port(address, server_credentials(self._files))

    def grpc_channel(self, node_id: int, address: str, *, options: Sequence[Tuple[str, object]] = ()) -> grpc.Channel:
        """Returns a gRPC channel to the node ``node_id`` at ``address``, which has the form ``host:port``.

        The caller must close the channel. ``options`` are grpcio's channel options.

        Calls fail with UNAVAILABLE if the server is not that node, or if that node is revoked. After UNAVAILABLE, the
        next call connects without a backoff. Give a timeout to every call that uses ``wait_for_ready``. A call keeps
        the credentials with which it started, so it could otherwise keep trying after they have expired.

        The channel reconnects if all of its calls have missed their deadlines for 5 s, or for 20 s if it has never
        received a reply. During a call, it also sends a ping every 10 s. If a ping is not answered within 20 s, the
        call fails with UNAVAILABLE. To survive longer outages, raise ``grpc.keepalive_timeout_ms`` on both sides. A
        server that is not from :meth:`grpc_server` must permit the pings, or it aborts long calls with
        ``too_many_pings``. In Java, call ``permitKeepAliveTime(5, SECONDS)``.

        The channel ignores the proxy variables, and connects directly unless ``options`` has ``grpc.http_proxy``.

        grpcio cannot check a server's SPIFFE ID, so the channel checks the DNS name
        ``node-ID.NAMESPACE.rollcall.internal``. Your own CA must put that name into that node's certificate only.
        """
        expected = arguments.node_id("node_id", node_id)
        target = canonical(arguments.text("address", address), default_port=0)
        settings: Dict[str, object] = {
            "grpc.max_reconnect_backoff_ms": 1000,
            # Ignore https_proxy and similar variables. They name the proxy for the gateway, which usually refuses
            # connections to the ports of peers.
            "grpc.enable_http_proxy": int("grpc.http_proxy" in dict(options)),
            **channel_options(options),
            "grpc.use_local_subchannel_pool": 1,  # A new channel must not inherit the backoff of a failed one.
        }
        return PeerChannel(self._files, expected, f"dns:///{quote(target, ':[]')}", settings)

    def server_context(self) -> ssl.SSLContext:
        """Returns a server-side TLS 1.3 context, for accepted sockets or for asyncio.

        Raises ValueError unless this client is a node.

        The context's ``wrap_socket`` needs a connected, blocking socket. It always performs the handshake before it
        returns, and raises OSError if it refuses the peer. The handshake is limited by the socket's timeout, or to 10 s
        if the socket has none.

        Changes to the context's settings have no effect, except for ``set_alpn_protocols``. That method may have to
        read the credential files again, and raises CredentialsError if they are unusable.
        """
        self._require_node()
        return PeerContext(ssl.PROTOCOL_TLS_SERVER, self._files, self.node_id)

    def client_context(self, node_id: int) -> ssl.SSLContext:
        """Like :meth:`server_context`, but connects to the given node. ``server_hostname`` is ignored."""
        expected = arguments.node_id("node_id", node_id)

        def check(peer: Any) -> None:
            if self.node_id(peer) != expected:
                raise _refusal(f"the peer is {_certificate_of(peer).uris[0]} (expected: node {expected})")

        return PeerContext(ssl.PROTOCOL_TLS_CLIENT, self._files, check)

    def node_id(self, peer: Any) -> Optional[int]:
        """Returns the peer's node id, or None for a reader or operator that :meth:`allowing` has added.

        ``peer`` is a ``grpc.ServicerContext``, ``ssl.SSLSocket`` or ``ssl.SSLObject``. It must come from a server or
        context that this object created, because this method does not verify the certificate chain again. Raises
        ``ssl.SSLCertVerificationError`` if the peer is neither a node of this namespace nor an allowed identity, or if
        its key was revoked or replaced.
        """
        certificate = _certificate_of(peer)
        uris = certificate.uris
        match = SPIFFE_ID.fullmatch(uris[0]) if len(uris) == 1 and uris[0].startswith(self._prefix) else None
        if match is None or not (match["node"] or uris[0] in self._allowed):
            raise _refusal(f"the peer is {' and '.join(uris) or 'unnamed'} (expected: {self._prefix}node/ID)")
        if self._files.revocations.has_key_of(certificate):
            raise _refusal(f"{uris[0]} has presented a key that was revoked or replaced")
        return int(match["node"]) if match["node"] else None

    def _require_node(self) -> None:
        if self._files.identity.node_id is None:
            raise ValueError(f"{self._files.identity.uri} is not a node; serving requires a node certificate")


def _certificate_of(peer: Any) -> Certificate:
    try:
        if isinstance(peer, (ssl.SSLSocket, ssl.SSLObject)):
            return _parse(peer.getpeercert(binary_form=True))
        properties = peer.auth_context()
        certificate = _parse(ssl.PEM_cert_to_DER_cert(properties["x509_pem_cert"][0].decode()))
    except (KeyError, ValueError) as e:
        raise _refusal("the peer has not presented a well-formed certificate") from e
    # A resumed session skips the validation of the certificate, and a grpcio server always offers resumption, so check
    # the expiry here.
    if properties.get("ssl_session_reused") != [b"false"] and datetime.now(timezone.utc) > certificate.not_after:
        raise _refusal("the peer has resumed a TLS session whose certificate has expired")
    return certificate


def _refusal(message: str) -> ssl.SSLCertVerificationError:
    return ssl.SSLCertVerificationError(ssl.SSL_ERROR_SSL, message)
