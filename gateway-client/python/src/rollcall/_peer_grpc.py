"""Adds what grpcio lacks for TLS between nodes: a channel that reloads, and a check of the caller's SPIFFE ID."""

import functools
import ssl
import threading
import weakref
from typing import Any, Callable, Dict, Optional

import grpc

from ._credentials import TlsMaterial
from ._peer_files import PeerFiles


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

        # Declare each request as a stream, because grpcio would await and deserialize a unary one before the check.
        is_stream = handler.response_streaming
        create = grpc.stream_stream_rpc_method_handler if is_stream else grpc.stream_unary_rpc_method_handler
        return create(checked, handler.request_deserializer, handler.response_serializer)


class PeerChannel(grpc.Channel):
    """Starts each call on a channel that has the current credentials. Thread-safe.

    A replaced channel is only dropped, and grpcio closes it when its last call releases it. Closing it explicitly could
    deadlock, because the last call completes on the thread for which ``close`` waits.
    """

    def __init__(self, files: PeerFiles, target: str, options: Dict[str, object]) -> None:
        self._files, self._target, self._options = files, target, list(options.items())
        self._lock = threading.RLock()  # The finalizer of a channel_ready_future may unsubscribe at any time.
        self._channel: Any = None
        self._material: Optional[TlsMaterial] = None
        self._open: weakref.WeakSet[grpc.Channel] = weakref.WeakSet()
        self._subscribers: Dict[Callable[[Any], None], bool] = {}
        self._is_closed = False

    def _current(self) -> grpc.Channel:
        with self._lock:
            if self._is_closed:
                raise ValueError("the channel is closed")
            new, previous = self._files.current().material, self._channel
            if new is not self._material:
                credentials = grpc.ssl_channel_credentials(new.ca_certificates, new.key, new.certificate)
                self._channel, self._material = grpc.secure_channel(self._target, credentials, self._options), new
                self._open.add(self._channel)
                for callback, try_to_connect in self._subscribers.items():
                    previous.unsubscribe(callback)
                    self._channel.subscribe(callback, try_to_connect)
            return self._channel

    def _on_completion(self, channel: grpc.Channel, call: Optional[grpc.Call]) -> None:
        # grpcio 1.51 can take minutes to reconnect a failed channel, so the next call creates a new one.
        if call is not None and call.code() == grpc.StatusCode.UNAVAILABLE:
            with self._lock:
                if channel is self._channel:
                    self._material = None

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
        try:
            result = getattr(self._bind(channel), style)(*args, **kwargs)
        except grpc.RpcError as e:
            self._owner._on_completion(channel, e)
            raise
        if self._returns_stream or style == "future":
            call = weakref.ref(result)  # A strong reference would keep grpcio from canceling an abandoned call.
            if not result.add_callback(lambda: self._owner._on_completion(channel, call())):
                self._owner._on_completion(channel, result)
        return result

    __call__ = functools.partialmethod(_invoke, "__call__")
    with_call = functools.partialmethod(_invoke, "with_call")
    future = functools.partialmethod(_invoke, "future")
