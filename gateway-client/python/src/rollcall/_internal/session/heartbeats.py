"""Sends a session's heartbeats on a stream, or as unary calls if streams are unsupported or keep breaking."""

import logging
import queue
import threading
from typing import Any, Callable, Iterator, Optional, Union

import grpc

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.connection.calls import HEARTBEAT, Calls
from rollcall._internal.connection.connections import Connection
from rollcall._internal.credentials.credentials import Validity
from rollcall.v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")

# After falling back to unary calls, the client sends this many unary heartbeats and then tries a stream again, because
# the proxy that broke the streams may have been reconfigured.
_UNARY_CALLS_BEFORE_STREAM_RETRY = 20
# The client falls back to unary calls after this many consecutive streams have failed. A stream counts as failed if it
# breaks before it has delivered two responses.
_MAX_FAILED_STREAMS = 3


class HeartbeatStream:
    """A heartbeat stream with at most one heartbeat in flight. A stream that has failed cannot be reused.

    Only one thread may send. A reader thread receives the responses, and calls ``on_broken`` if the stream fails while
    no heartbeat is in flight.
    """

    def __init__(self, calls: Calls, connection: Connection, on_broken: Callable[["HeartbeatStream"], None]) -> None:
        self.response_count = 0
        self.failure: Optional[GatewayError] = None
        self.is_canceled = False
        """True if the client ended the stream by replacing its connection, as after renewing credentials."""
        self._calls = calls
        self._connection = connection
        self._on_broken = on_broken
        self._is_closed = False
        self._lock = threading.Lock()
        self._pending: Optional["queue.SimpleQueue[Union[pb.HeartbeatResponse, GatewayError]]"] = None
        self._requests: "queue.SimpleQueue[Optional[pb.HeartbeatRequest]]" = queue.SimpleQueue()
        self._call: Any = calls.keep_alive(connection, self._request_iterator())
        self._reader = threading.Thread(target=self._read, name="rollcall-keep-alive", daemon=True)
        self._reader.start()

    def _request_iterator(self) -> Iterator[pb.HeartbeatRequest]:
        while True:
            request = self._requests.get()
            if request is None:
                return
            yield request

    def is_open_on(self, connection: Connection) -> bool:
        return self._connection is connection and self.failure is None and not self._is_closed

    def send(self, request: pb.HeartbeatRequest, timeout: float) -> pb.HeartbeatResponse:
        """Sends a heartbeat and waits up to ``timeout`` seconds for the response. Raises GatewayError."""
        result_queue: "queue.SimpleQueue[Union[pb.HeartbeatResponse, GatewayError]]" = queue.SimpleQueue()
        with self._lock:
            if self.failure is not None:
                raise self.failure
            self._pending = result_queue
        self._requests.put(request)
        try:
            result = result_queue.get(timeout=timeout)
        except queue.Empty:
            raise GatewayError(
                f"gateway {self._connection.target}: no response to a heartbeat within {timeout:g} s",
                "DEADLINE_EXCEEDED",
            ) from None
        if isinstance(result, GatewayError):
            raise result
        return result

    def _read(self) -> None:
        self._connection.track_stream(self._call)
        try:
            for response in self._call:
                self.response_count += 1
                # The gateway closes the stream after any response other than an acknowledgment.
                self._is_closed |= response.status != "acknowledged"
                self._calls.record_reply(self._connection, response)
                self._complete_pending(response)
            error = GatewayError(f"gateway {self._connection.target} closed the stream", "UNAVAILABLE")
        except grpc.RpcError as e:
            self.is_canceled = self._connection.is_retired
            error = self._connection.failure(e) if self._is_closed else self._calls.record_failure(self._connection, e)
        finally:
            self._connection.untrack_stream(self._call)
            self._requests.put(None)
        with self._lock:
            self.failure = error
        if not self._complete_pending(error) and not self._is_closed:
            self._on_broken(self)

    def _complete_pending(self, result: Union[pb.HeartbeatResponse, GatewayError]) -> bool:
        with self._lock:
            pending, self._pending = self._pending, None
        if pending is not None:
            pending.put(result)
        return pending is not None

    def close(self) -> None:
        """Closes the stream without calling ``on_broken``."""
        self._is_closed = True
        self._requests.put(None)
        self._call.cancel()
        if self._reader is not threading.current_thread():
            self._reader.join()


class HeartbeatSender:
    """Sends the heartbeats of one session. Only one thread may send at a time, but any thread may call close()."""

    def __init__(self, calls: Calls, on_broken: Callable[[GatewayError], None]) -> None:
        self._calls = calls
        self._on_broken = on_broken
        self._stream: Optional[HeartbeatStream] = None
        self._failed_streams = 0
        self._unary_calls_left = 0
        self._is_stopped = False
        self._previous_token: Optional[Validity] = None

    def send(self, request: pb.HeartbeatRequest, timeout: float) -> pb.HeartbeatResponse:
        """Sends a heartbeat and returns the response. Raises GatewayError if the heartbeat is refused or times out."""
        if self._unary_calls_left > 0:
            self._unary_calls_left -= 1
            return self._call(request, timeout)
        self._present_token_if_needed(request, timeout)
        try:
            return self._send_on_stream(request, timeout)
        except GatewayError as e:
            if e.code == "DEADLINE_EXCEEDED" or e.retry_after is not None or self._is_stopped:
                # Do not resend the heartbeat as a unary call. If the heartbeat timed out or the gateway requested a
                # retry delay, the unary call would fail too.
                raise
            failure = e
        reply = self._call(request, timeout)
        self._record_failed_stream(is_unsupported=failure.code == "UNIMPLEMENTED")
        return reply

    def _present_token_if_needed(self, request: pb.HeartbeatRequest, timeout: float) -> None:
        """Sends an additional unary heartbeat if the token has changed or expires soon.

        A stream sends its token only when it opens. Without this call, the gateway would not see a renewed token, and
        could not tell whether the node's token is really about to expire.
        """
        token = self._calls.connections.token.validity()
        presented = self._previous_token
        has_changed = token != presented
        self._previous_token = token
        if self._stream is not None and (has_changed or (token is not None and token.expires_soon())):
            try:
                self._call(pb.HeartbeatRequest(node_id=request.node_id, incarnation=request.incarnation), timeout)
            except (GatewayError, CredentialsError) as e:
                # A refusal of this extra heartbeat is not fatal, because the stream works for as long as the token with
                # which it was opened is valid.
                if isinstance(e, GatewayError) and e.code == "RESOURCE_EXHAUSTED":
                    self._previous_token = presented  # The next heartbeat presents the token again.
                elif isinstance(e, GatewayError) and e.code != "UNAUTHENTICATED":
                    raise
                elif has_changed:
                    _log.warning("The new token cannot be used: %s", e)

    def _call(self, request: pb.HeartbeatRequest, timeout: float) -> pb.HeartbeatResponse:
        reply: pb.HeartbeatResponse = self._calls.call(HEARTBEAT, request, timeout)
        return reply

    def _send_on_stream(self, request: pb.HeartbeatRequest, timeout: float) -> pb.HeartbeatResponse:
        # Get the current connection for each heartbeat, because the connection is replaced when the certificate
        # changes or the client fails over.
        with self._calls.connection(timeout) as connection:
            stream = self._stream  # Another thread may close the sender, which clears the field.
            if stream is None or not stream.is_open_on(connection):
                self.close()
                stream = self._stream = HeartbeatStream(self._calls, connection, self._on_stream_broken)
            try:
                reply = stream.send(request, timeout)
            except GatewayError as e:
                self.close()
                if e.code == "DEADLINE_EXCEEDED":
                    self._calls.record_missed_deadline(connection)
                raise
        if stream.response_count > 1:
            self._failed_streams = 0
        return reply

    def _on_stream_broken(self, stream: HeartbeatStream) -> None:
        if stream is self._stream and stream.failure is not None:
            if stream.response_count < 2 and stream.failure.retry_after is None and not stream.is_canceled:
                self._record_failed_stream(is_unsupported=False)
            self._on_broken(stream.failure)

    def _record_failed_stream(self, is_unsupported: bool) -> None:
        self._failed_streams += 1
        if is_unsupported or self._failed_streams >= _MAX_FAILED_STREAMS:
            self._failed_streams = 0
            self._unary_calls_left = _UNARY_CALLS_BEFORE_STREAM_RETRY
            _log.info("Falling back to unary heartbeats because streams are unsupported or keep breaking")

    def stop(self) -> None:
        """Closes the stream when the session ends. A heartbeat in flight then fails, and does not delay the exit."""
        self._is_stopped = True
        self.close()

    def close(self) -> None:
        """Closes the current stream, if there is one."""
        stream, self._stream = self._stream, None
        if stream is not None:
            stream.close()
