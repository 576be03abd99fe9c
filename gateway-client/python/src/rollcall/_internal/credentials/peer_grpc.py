"""Adds what grpcio lacks for TLS between nodes: a channel that reloads, and a check of the caller's SPIFFE ID."""

import functools
import math
import ssl
import threading
import time
import weakref
from typing import Any, Callable, Dict, List, Optional, Sequence, Tuple

import grpc

from rollcall._internal.base.keepalive import keepalive_options

from .credentials import TlsMaterial, node_dns_name
from .peer_files import PeerFiles

# All times are in seconds. The ping timeout is long for two reasons. A ping can be queued behind a large message. Also,
# grpcio closes a connection, even one with calls in progress, if a network outage lasts as long as the ping timeout.
_PING_TIMEOUT = 20
_CHANNEL_PING_INTERVAL = 10
_SERVER_PING_INTERVAL = 30
_MAX_SILENCE = 5.0
_CONNECT_TIMEOUT = 20.0  # This is gRPC's own limit for a connection attempt.


def channel_options(overrides: Sequence[Tuple[str, object]]) -> Dict[str, object]:
    return keepalive_options(_CHANNEL_PING_INTERVAL, _PING_TIMEOUT, overrides)


def server_options(overrides: Sequence[Tuple[str, object]]) -> List[Tuple[str, object]]:
    options: Dict[str, object] = {
        # Permit the keepalive pings of other nodes' channels. By default, a server disconnects a client that pings more
        # often than every five minutes while no data is being sent.
        "grpc.http2.min_ping_interval_without_data_ms": _CHANNEL_PING_INTERVAL * 1000 // 2,
        # Pings on an idle connection keep a NAT from forgetting it, and release the socket if the peer is gone.
        "grpc.keepalive_permit_without_calls": 1,
        **keepalive_options(_SERVER_PING_INTERVAL, _PING_TIMEOUT, overrides),
    }
    return list(options.items())


def server_credentials(files: PeerFiles) -> grpc.ServerCredentials:
    installed: Optional[TlsMaterial] = None

    def fetch_if_changed() -> Optional[grpc.ServerCertificateConfiguration]:
        nonlocal installed
        new = files.current().material
        if new is installed:
            return None
        installed = new
        return grpc.ssl_server_certificate_configuration([(new.key, new.certificate)], new.ca_certificates)

    return grpc.dynamic_ssl_server_credentials(fetch_if_changed(), fetch_if_changed, require_client_authentication=True)


class PeerInterceptor(grpc.ServerInterceptor):
    """Refuses a call if ``check`` raises for the call's context."""

    def __init__(self, check: Callable[[grpc.ServicerContext], object]) -> None:
        self._check = check

    def intercept_service(self, continuation: Callable[[Any], Any], details: Any) -> Optional[grpc.RpcMethodHandler]:
        handler = continuation(details)
        if handler is None:
            return None
        behavior = handler.unary_unary or handler.unary_stream or handler.stream_unary or handler.stream_stream

        @functools.wraps(behavior)  # grpcio reads options from the function's attributes.
        def checked(requests: Any, context: grpc.ServicerContext, *rest: Any) -> Any:
            try:
                self._check(context)
            except ssl.SSLCertVerificationError as e:
                context.abort(grpc.StatusCode.PERMISSION_DENIED, str(e))
            request = requests if handler.request_streaming else next(requests, None)
            if request is None:
                context.abort(grpc.StatusCode.UNIMPLEMENTED, "the method requires exactly one request message")
            return behavior(request, context, *rest)

        # Register every method as if its requests were streamed, so that the caller is checked before any message is
        # read. For a unary request, grpcio would receive and deserialize the message first, even from an unauthorized
        # caller.
        is_stream = handler.response_streaming
        create = grpc.stream_stream_rpc_method_handler if is_stream else grpc.stream_unary_rpc_method_handler
        return create(checked, handler.request_deserializer, handler.response_serializer)


class FailureDetector:
    """Decides from the outcomes of a channel's calls when to replace the channel. Not thread-safe.

    If a NAT device has dropped its entry for the connection, the only symptom is that calls miss their deadlines. A
    single missed deadline does not justify a new channel, though, because the peer may just be slow. Reconnecting after
    each slow call would burden that peer with a handshake per call, and would abort every handshake that takes longer
    than a call's deadline.
    """

    def __init__(self) -> None:
        self._responded_at: Optional[float] = None
        self._silent_since = math.inf

    def is_dead_after(self, code: grpc.StatusCode, started_at: float, now: float) -> bool:
        """Records a completed call. The times are ``time.monotonic`` values."""
        if code == grpc.StatusCode.UNAVAILABLE:
            return True  # grpcio 1.51 can take minutes to reconnect a failed channel.
        if code == grpc.StatusCode.DEADLINE_EXCEEDED:
            self._silent_since = min(self._silent_since, started_at)
            if self._responded_at is None:
                return now - self._silent_since >= _CONNECT_TIMEOUT
            return now - max(self._silent_since, self._responded_at) >= _MAX_SILENCE
        if code != grpc.StatusCode.CANCELLED:
            self._responded_at, self._silent_since = now, math.inf
        return False


class PeerChannel(grpc.Channel):
    """A channel that starts each call on an underlying grpcio channel with the current credentials.

    Thread-safe. When this class replaces the underlying channel, it does not close the old one; grpcio does so once no
    call refers to it anymore. Closing it from the completion callback of its last call could deadlock, because
    ``close`` waits for the thread that runs that callback.
    """

    def __init__(self, files: PeerFiles, node_id: int, target: str, options: Dict[str, object]) -> None:
        self._files, self._node_id, self._target, self._options = files, node_id, target, options
        self._is_revoked = False
        self._lock = threading.RLock()  # The finalizer of a channel_ready_future may unsubscribe at any time.
        self._channel: Any = None
        self._material: Optional[TlsMaterial] = None
        self._detector = FailureDetector()
        self._open: weakref.WeakSet[grpc.Channel] = weakref.WeakSet()
        self._subscribers: Dict[Callable[[Any], None], bool] = {}
        self._is_closed = False

    def _current(self) -> grpc.Channel:
        with self._lock:
            if self._is_closed:
                raise ValueError("the channel is closed")
            new, previous = self._files.current().material, self._channel
            is_revoked = self._files.revocations.has_node(self._node_id)
            if new is not self._material or is_revoked != self._is_revoked:
                self._channel, self._material, self._is_revoked = self._connect(new, is_revoked), new, is_revoked
                self._detector = FailureDetector()
                self._open.add(self._channel)
                for callback, try_to_connect in self._subscribers.items():
                    previous.unsubscribe(callback)
                    self._channel.subscribe(callback, try_to_connect)
            return self._channel

    def _connect(self, material: TlsMaterial, is_revoked: bool) -> grpc.Channel:
        # grpcio can check neither a server's SPIFFE ID nor its key, but only a DNS name. For a revoked node, require a
        # name that no certificate has, so that every kind of call fails as it does for any other refused server.
        name = node_dns_name(self._files.identity.namespace, self._node_id)
        options = dict(self._options)
        options["grpc.ssl_target_name_override"] = f"revoked-{name}" if is_revoked else name
        credentials = grpc.ssl_channel_credentials(material.ca_certificates, material.key, material.certificate)
        return grpc.secure_channel(self._target, credentials, list(options.items()))

    def _on_completion(self, channel: grpc.Channel, started_at: float, code: grpc.StatusCode) -> None:
        with self._lock:
            if channel is self._channel and self._detector.is_dead_after(code, started_at, time.monotonic()):
                self._material = None  # The next call creates a new channel.

    def _method(self, kind: str, *args: Any, **kwargs: Any) -> "_Method":
        return _Method(self, lambda channel: getattr(channel, kind)(*args, **kwargs), kind.endswith("stream"))

    unary_unary = functools.partialmethod(_method, "unary_unary")
    unary_stream = functools.partialmethod(_method, "unary_stream")
    stream_unary = functools.partialmethod(_method, "stream_unary")
    stream_stream = functools.partialmethod(_method, "stream_stream")

    def subscribe(self, callback: Callable[[Any], None], try_to_connect: bool = False) -> None:
        self._current()
        with self._lock:
            self._subscribers[callback] = try_to_connect
            self._channel.subscribe(callback, try_to_connect)

    def unsubscribe(self, callback: Callable[[Any], None]) -> None:
        with self._lock:
            if callback in self._subscribers:
                del self._subscribers[callback]
                self._channel.unsubscribe(callback)

    def close(self) -> None:
        with self._lock:
            self._is_closed = True
        for channel in list(self._open):
            channel.close()

    def __enter__(self) -> "PeerChannel":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class _Method:
    """A stub's method, which selects the channel again for each call."""

    def __init__(self, owner: PeerChannel, bind: Callable[[grpc.Channel], Any], returns_stream: bool) -> None:
        self._owner, self._bind, self._returns_stream = owner, bind, returns_stream

    def _invoke(self, style: str, *args: Any, **kwargs: Any) -> Any:
        channel = self._owner._current()
        record = functools.partial(self._owner._on_completion, channel, time.monotonic())
        try:
            result = getattr(self._bind(channel), style)(*args, **kwargs)
        except grpc.RpcError as e:
            record(e.code())
            raise
        if self._returns_stream or style == "future":
            call = weakref.ref(result)  # A strong reference would keep grpcio from canceling an abandoned call.

            def on_done() -> None:
                if (completed := call()) is not None:
                    record(completed.code())

            if not result.add_callback(on_done):
                on_done()
        else:
            record(grpc.StatusCode.OK)
        return result

    __call__ = functools.partialmethod(_invoke, "__call__")
    with_call = functools.partialmethod(_invoke, "with_call")
    future = functools.partialmethod(_invoke, "future")
