"""Makes gRPC calls to the gateway. A unary call has a deadline, and fails over if an address is unreachable."""

import contextlib
import logging
import queue
import threading
import time
from typing import Any, Callable, Iterator, List, NamedTuple, Optional, Protocol, Set, Tuple

import grpc

from rollcall._internal.base.errors import GatewayError, combine_failures
from rollcall._internal.base.hosts import Endpoint
from rollcall._internal.base.model import Revision
from rollcall.v1 import gateway_pb2 as pb

from .connections import Connection, Connections
from .diagnosis import diagnose
from .freshness import GatewayState, ReadPosition

_log = logging.getLogger("rollcall")
_SERVICE = "/rollcall.v1.GatewayService/"
_HEALTH_CHECK_TIMEOUT = 2.0
_MAX_MISSED_DEADLINES = 2
# The longest time, in seconds, for which a new connection is kept although all its calls time out. Its TLS handshake
# may just be waiting at a busy gateway. But TCP may also not have connected at all, and gRPC does not reveal which is
# the case. After this time, TCP resends its connection request so rarely that a new connection is faster.
_HANDSHAKE_TIMEOUT = 15.0
# If a connection attempt takes at least this many seconds and then fails, the gateway is probably overloaded, so the
# failure is treated like a timeout.
_SLOW_HANDSHAKE = 6.0
# If the gateway refuses a stream's credentials, the client waits this many seconds for their renewal before it reports
# an outage.
_STREAM_RENEWAL_TIMEOUT = 3.0
_REFUSED_CREDENTIALS = ("UNAUTHENTICATED", "UNAVAILABLE")  # A refused TLS handshake is a permanent UNAVAILABLE.
# A call divides its remaining time among the addresses that it has not tried yet. The time is divided into at most this
# many parts, so that each attempt gets a useful amount even if there are many addresses.
MAX_SHARES = 3


class Method:
    """Describes a method of the gateway's gRPC service."""

    def __init__(self, name: str, reply: Any, needs_token: bool = True) -> None:
        self.path = _SERVICE + name
        self.reply = reply
        self.needs_token = needs_token


REGISTER_NODE = Method("RegisterNode", pb.RegisterNodeResponse)
GET_NODES = Method("GetNodes", pb.GetNodesResponse)
GET_LEADER = Method("GetLeader", pb.GetLeaderResponse)
UPDATE_LEADER = Method("UpdateLeader", pb.UpdateLeaderResponse)
HEARTBEAT = Method("Heartbeat", pb.HeartbeatResponse)
HEALTH_CHECK = Method("HealthCheck", pb.HealthCheckResponse, needs_token=False)
REMOVE_NODE = Method("RemoveNode", pb.RemoveNodeResponse)
GET_STATS = Method("GetStats", pb.GetStatsResponse)
KEEP_ALIVE = Method("KeepAlive", pb.HeartbeatResponse)
WATCH_NODES = Method("WatchNodes", pb.WatchNodesResponse)
RESET_BOOTSTRAP = Method("ResetBootstrap", pb.ResetBootstrapResponse)
REPORT_READY = Method("ReportReady", pb.ReportReadyResponse)
REQUEST_EPOCH = Method("RequestEpoch", pb.RequestEpochResponse)
REPORT_EXIT = Method("ReportExit", pb.ReportExitResponse)


ReplyObserver = Callable[[Revision, Any], None]
"""Receives the namespace revision that a reply carries, and the reply itself."""


class DueCheck(NamedTuple):
    """A check for changed addresses, CAs and revocations that a heartbeat can carry, so that it needs no extra call.

    ``version`` is the heartbeat's ``enrollment_version``. ``on_answer`` receives the acknowledgment, and does not
    block. If it is never called, the check remains due.
    """

    version: str
    revocations_sha256: bytes
    on_answer: Callable[[pb.HeartbeatResponse], None]


class Attempts:
    """The attempts of one unary call, each at a different address."""

    def __init__(self, method: Method, request: Any) -> None:
        self.in_flight = 0
        self._method = method
        self._request = request
        self._completed: "queue.SimpleQueue[Tuple[Connection, Any]]" = queue.SimpleQueue()
        self._cleanup = contextlib.ExitStack()

    def start(self, connection: Connection, timeout: float) -> None:
        connection.begin_call()
        self._cleanup.enter_context(connection)
        metadata = connection.prepare_call(self._method.needs_token)

        def send() -> None:
            future = _unary(connection, self._method).future(self._request, timeout=timeout, metadata=metadata)
            self._cleanup.callback(future.cancel)
            future.add_done_callback(lambda done: self._completed.put((connection, done)))

        _run_off_main_thread(send)
        self.in_flight += 1

    def await_next(self, limit: Optional[float]) -> Tuple[Connection, Any]:
        """Waits until one of the attempts completes, and returns it.

        ``limit`` is a ``time.monotonic`` value at which queue.Empty is raised, or None to wait without a limit.
        """
        attempt = self._completed.get(timeout=None if limit is None else max(0.0, limit - time.monotonic()))
        self.in_flight -= 1
        return attempt

    def close(self) -> None:
        """Cancels the attempts in flight, and releases the connections."""
        self._cleanup.close()


class CredentialRenewal(Protocol):
    """What calls need from the renewal of enrolled credentials. See ``enrollment.renewal.Renewal``."""

    def await_valid_credentials(self, timeout: float) -> None: ...

    def record_refusal(self) -> None: ...

    def await_renewal_after(self, refusal: GatewayError, timeout: float) -> GatewayError: ...

    def reopen(self, connections: Connections) -> "CredentialRenewal": ...

    def close(self) -> None: ...


class Calls:
    """Makes gRPC calls to the gateway, using the channels that :class:`Connections` manages. Thread-safe."""

    def __init__(self, connections: Connections, timeout: float, renewal: Optional[CredentialRenewal] = None) -> None:
        self.connections = connections
        self._renewal = renewal
        self.timeout = timeout
        self.position = ReadPosition()
        self.check_due_within: Callable[[float], Optional[DueCheck]] = lambda seconds: None
        """Returns the next update check if it falls due within the given seconds. Never raises."""
        self._failing_since: Optional[float] = None
        self._lock = threading.Lock()
        self._observers: List[ReplyObserver] = []
        connections.set_health_check(self._is_healthy)

    @contextlib.contextmanager
    def reopened(self) -> Iterator["Calls"]:
        """Yields calls with their own connections and renewal, which outlast the client. Raises CredentialsError."""
        with contextlib.ExitStack() as cleanup:
            connections = cleanup.enter_context(contextlib.closing(self.connections.reopen()))
            renewal = None
            if self._renewal is not None:
                renewal = cleanup.enter_context(contextlib.closing(self._renewal.reopen(connections)))
            yield Calls(connections, self.timeout, renewal)

    def add_observer(self, observer: ReplyObserver) -> None:
        """Registers a callback that is invoked for every reply, on the thread that received the reply."""
        with self._lock:
            self._observers.append(observer)

    def remove_observer(self, observer: ReplyObserver) -> None:
        with self._lock:
            self._observers.remove(observer)

    def connection(self, timeout: float) -> Connection:
        """Returns the connection for the next call, like :meth:`Connections.preferred`.

        If enrolled credentials have expired, this method first waits up to ``timeout`` seconds for their renewal.
        """
        if self._renewal is not None:
            self.connections.require_own_process()
            self._renewal.await_valid_credentials(timeout)
        return self.connections.preferred()

    def call(self, method: Method, request: Any, timeout: Optional[float] = None) -> Any:
        """Makes a unary call and returns the reply. Raises GatewayError.

        Tries each address until one responds, so the request must be safe to repeat. If an address has not responded
        within its share of the timeout, the next address is tried too. The earlier attempt keeps running, because its
        gateway may only be slow.
        """
        return self.exchange(method, request, time.monotonic() + (self.timeout if timeout is None else timeout))[1]

    def exchange(self, method: Method, request: Any, deadline: float) -> Tuple[Connection, Any]:
        """Like :meth:`call`, but takes a ``time.monotonic`` deadline and also returns the connection that responded."""
        tried: Set[Endpoint] = set()
        failures: List[GatewayError] = []
        discounted: List[GatewayError] = []  # The failures on connections that the client itself had closed.
        current: Optional[Connection] = None  # The latest attempt's connection, until it fails or exceeds its share.
        share_end = deadline
        with contextlib.closing(Attempts(method, request)) as attempts:
            while True:
                if current is None:
                    is_first = not (attempts.in_flight or failures or discounted)
                    with self.connection(deadline - time.monotonic()) as connection:
                        if connection.endpoint not in tried and (is_first or time.monotonic() < deadline):
                            attempts.start(connection, max(0.001, deadline - time.monotonic()))
                            current = connection
                            share_end = self.share(deadline, connection, tried) + time.monotonic()
                            tried.add(connection.endpoint)
                        elif not attempts.in_flight:
                            raise combine_failures(failures or discounted)
                try:
                    connection, future = attempts.await_next(None if current is None else share_end)
                except queue.Empty:
                    assert current is not None
                    self.record_missed_deadline(current)
                    current = None
                    continue
                error = future.exception()
                if error is None:
                    self.record_reply(connection, future.result())
                    return connection, future.result()
                if connection is current:
                    current = None
                    was_retired = connection.is_retired
                    failure = self.record_failure(connection, error, deadline - time.monotonic())
                    if was_retired or self._has_renewed_since(connection):
                        tried.discard(connection.endpoint)
                else:  # This attempt was recorded when it exceeded its share.
                    failure = _explain(connection, error)
                failure.__cause__ = error
                if failure.code not in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
                    raise failure
                (failures if connection.endpoint in tried else discounted).append(failure)

    def call_without_threads(self, method: Method, request: Any, timeout: float) -> Any:
        """Makes a single attempt on the calling thread. Raises grpc.RpcError.

        Unlike :meth:`call`, this works in an atexit handler, where Python 3.12 cannot start threads.
        """
        with self.connections.preferred() as connection:
            metadata = connection.prepare_call(method.needs_token)
            return _unary(connection, method)(request, timeout=timeout, metadata=metadata)

    def share(self, deadline: float, connection: Connection, tried: Set[Endpoint]) -> float:
        """Returns the seconds to wait before trying the next address. ``deadline`` is a ``time.monotonic`` value."""
        untried = self.connections.count_untried(connection, tried, (deadline - time.monotonic()) / MAX_SHARES)
        return max(0.001, (deadline - time.monotonic()) / min(untried, MAX_SHARES))

    def _is_healthy(self, connection: Connection) -> bool:
        connection.begin_call()
        try:
            with connection:
                reply = _unary(connection, HEALTH_CHECK)(pb.HealthCheckRequest(), timeout=_HEALTH_CHECK_TIMEOUT)
        except (grpc.RpcError, ValueError):
            return False
        return GatewayState.of(reply).is_current

    def keep_alive(self, connection: Connection, requests: Iterator[pb.HeartbeatRequest]) -> Any:
        """Opens a heartbeat stream; see :class:`~rollcall._internal.session.heartbeats.HeartbeatStream`."""
        stub = connection.channel.stream_stream(
            KEEP_ALIVE.path, pb.HeartbeatRequest.SerializeToString, KEEP_ALIVE.reply.FromString
        )
        return stub(requests, metadata=connection.prepare_call(True))

    def watch(self, connection: Connection, request: pb.WatchNodesRequest) -> Any:
        """Opens a watch stream."""
        stub = connection.channel.unary_stream(
            WATCH_NODES.path, pb.WatchNodesRequest.SerializeToString, WATCH_NODES.reply.FromString
        )
        return stub(request, metadata=connection.prepare_call(True))

    def record_reply(self, connection: Connection, reply: Any) -> None:
        """Marks the connection as working, and passes the reply's namespace revision to the observers."""
        if not connection.has_responded or connection.missed_deadlines:
            connection.has_responded = True
            self.connections.discard_unanswered()
        connection.missed_deadlines = 0
        self._failing_since = None
        self.connections.move_watches_to(connection)
        revision = Revision._of(reply)
        previous = self.position.advance(revision)
        with self._lock:
            observers = list(self._observers)
        if previous and previous.registry_id and revision.registry_id not in ("", previous.registry_id):
            _log.warning(
                "Gateway %s serves registry %s, but earlier responses came from registry %s. Either the registry was"
                " replaced, or the configured targets do not all serve the same registry",
                connection.target,
                revision.registry_id,
                previous.registry_id,
            )
        for observer in observers:
            observer(revision, reply)

    def record_failure(
        self, connection: Connection, error: grpc.RpcError, timeout: float = _STREAM_RENEWAL_TIMEOUT
    ) -> GatewayError:
        """Records a failed call or stream, fails over if necessary, and returns an error that explains the cause.

        If the gateway has refused enrolled credentials, waits up to ``timeout`` seconds for their renewal.
        """
        failure = _explain(connection, error)
        if connection.is_retired:  # The client itself closed this connection, so there is no reason to fail over.
            return GatewayError(
                str(failure), "UNAVAILABLE", reason=failure.reason, retry_after=failure.retry_after, is_transient=True
            )
        connection.has_responded |= failure.reason is not None
        if not connection.has_responded:
            self._record_outage()
        needs_renewal = failure.code == "UNAUTHENTICATED"
        if _is_slow_handshake(connection, error):  # A diagnosis would add another handshake to the gateway's load.
            self.connections.fail_over_from(connection, is_dead=True, try_each_address=True)
        elif failure.code == "DEADLINE_EXCEEDED":
            self.record_missed_deadline(connection)
        elif failure.reason == "GATEWAY_BEHIND":
            # The gateway's state is too old. Close the connection, because a load balancer or a host name with several
            # addresses may lead to another gateway.
            self.connections.fail_over_from(connection, is_dead=True, try_each_address=True)
        elif failure.code == "UNAVAILABLE":
            is_transport_failure = failure.reason is None
            self.connections.fail_over_from(connection, is_dead=is_transport_failure)
            if is_transport_failure and not connection.has_responded:
                fault = diagnose(
                    connection.endpoint, self.connections.credentials._resolved(), self.connections.server_name
                )
                if fault is not None:
                    needs_renewal = fault.needs_renewal
                    failure = GatewayError(
                        fault.text,
                        failure.code,
                        reason=fault.reason,
                        retry_after=failure.retry_after,
                        is_transient=fault.is_transient,
                    )
        if self._renewal is not None and failure._needs_intervention and failure.code in _REFUSED_CREDENTIALS:
            self._renewal.record_refusal()
            if needs_renewal:
                failure = self._renewal.await_renewal_after(failure, timeout)
                if self._has_renewed_since(connection):
                    return GatewayError(f"{failure}; retrying with the renewed credentials", "UNAVAILABLE")
        return failure

    def _has_renewed_since(self, connection: Connection) -> bool:
        return self._renewal is not None and self.connections.has_renewed_since(connection)

    def record_missed_deadline(self, connection: Connection) -> None:
        """Records a timeout and fails over to the next address.

        After repeated timeouts, the connection is also discarded as dead. A host that has crashed sends no TCP reset,
        so timeouts may be the only sign that the connection is broken.
        """
        connection.missed_deadlines += 1
        # A connection that has never responded may still be in its handshake, so keep it for a third of the time that
        # the outage has lasted so far. Early in an outage, that time is short, so the client soon reconnects, and a
        # load balancer can route it away from a frozen gateway. If the outage continues, as when all gateways are
        # overloaded, each handshake gets more time.
        grace_period = min(_HANDSHAKE_TIMEOUT, self._record_outage() / 3)
        is_new = not connection.has_responded and connection.age < grace_period
        is_dead = connection.missed_deadlines >= _MAX_MISSED_DEADLINES and not is_new
        self.connections.fail_over_from(connection, is_dead, try_each_address=True)

    def _record_outage(self) -> float:
        """Records the start of an outage unless one is in progress, and returns the seconds since it began."""
        since = self._failing_since = self._failing_since or time.monotonic()
        return time.monotonic() - since


def _is_slow_handshake(connection: Connection, error: grpc.RpcError) -> bool:
    is_transport_failure = error.code() == grpc.StatusCode.UNAVAILABLE and not error.trailing_metadata()
    return is_transport_failure and not connection.has_responded and connection.age >= _SLOW_HANDSHAKE


def _explain(connection: Connection, error: grpc.RpcError) -> GatewayError:
    failure = connection.failure(error)
    is_timeout = failure.code == "DEADLINE_EXCEEDED" or _is_slow_handshake(connection, error)
    if not is_timeout or connection.has_responded:
        return failure
    return GatewayError(
        f"gateway {connection.target} did not respond in time (DEADLINE_EXCEEDED): check that a gateway runs at this"
        " address, that it is not overloaded, and that no firewall is dropping the traffic",
        "DEADLINE_EXCEEDED",
    )


def _run_off_main_thread(action: Callable[[], None]) -> None:
    """Runs an action on a thread other than the main one, waits for it, and raises its error.

    Calls to the gateway are started this way. With grpcio 1.51, if they were started on the main thread, closing their
    channel could hang while the program was exiting.
    """
    if threading.current_thread() is not threading.main_thread():
        action()
        return
    outcome: "queue.SimpleQueue[Optional[BaseException]]" = queue.SimpleQueue()

    def run() -> None:
        try:
            action()
            outcome.put(None)
        except BaseException as e:
            outcome.put(e)

    thread = threading.Thread(target=run, name="rollcall-call", daemon=True)
    try:
        thread.start()
    except RuntimeError:  # Python 3.12 starts no threads in atexit handlers, where a node may still deregister.
        action()
        return
    error = outcome.get()
    thread.join()
    if error is not None:
        raise error


def _unary(connection: Connection, method: Method) -> Any:
    return connection.channel.unary_unary(
        method.path, lambda message: message.SerializeToString(), method.reply.FromString
    )
