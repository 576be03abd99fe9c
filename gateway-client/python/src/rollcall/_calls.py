"""Makes gRPC calls to the gateway. A unary call has a deadline, and fails over if an address is unreachable."""

import logging
import threading
import time
from typing import Any, Callable, Iterator, List, Optional, Set

import grpc

from ._connections import Connection, Connections, address
from ._diagnosis import diagnose
from ._errors import GatewayError
from ._hosts import Endpoint
from ._model import Revision
from .v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")
_SERVICE = "/rollcall.v1.GatewayService/"
_HEALTH_CHECK_TIMEOUT = 2.0
_MAX_MISSED_DEADLINES = 2
# An attempt gets at least a third of the remaining time, so that many addresses do not make every attempt short.
_MAX_SHARES = 3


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


class Calls:
    """Makes gRPC calls to the gateway, using the channels that :class:`Connections` manages. Thread-safe."""

    def __init__(self, connections: Connections, timeout: float) -> None:
        self.connections = connections
        self.timeout = timeout
        self._lock = threading.Lock()
        self._registry_id = ""
        self._observers: List[Callable[[Revision], None]] = []
        connections.set_health_check(self._is_healthy)

    def add_observer(self, observer: Callable[[Revision], None]) -> None:
        """Registers a callback that is invoked for every reply, with the namespace revision that the reply carries.

        The callback runs on the thread that received the reply.
        """
        with self._lock:
            self._observers.append(observer)

    def remove_observer(self, observer: Callable[[Revision], None]) -> None:
        with self._lock:
            self._observers.remove(observer)

    def call(self, method: Method, request: Any, timeout: Optional[float] = None) -> Any:
        """Makes a unary call and returns the reply. Raises GatewayError.

        Tries each address until one responds, and divides the remaining time among the untried addresses. The request
        must therefore be safe to repeat.
        """
        deadline = time.monotonic() + (self.timeout if timeout is None else timeout)
        tried: Set[Endpoint] = set()
        failures: List[GatewayError] = []
        while True:
            with self.connections.preferred() as connection:
                if connection.endpoint in tried:
                    raise _combine_failures(failures)
                try:
                    reply = _unary(connection, method)(
                        request,
                        timeout=self.share(deadline, connection, tried),
                        metadata=connection.metadata(method.needs_token),
                    )
                except grpc.RpcError as e:
                    was_retired = connection.is_retired
                    failure = self.record_failure(connection, e)
                    if failure.code not in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
                        raise failure from e
                    failure.__cause__ = e
                    if not was_retired:  # If the client itself closed the connection, the address has not failed.
                        tried.add(connection.endpoint)
                        failures.append(failure)
                    if time.monotonic() >= deadline:
                        raise _combine_failures(failures or [failure]) from e
                else:
                    self.record_reply(connection, reply)
                    return reply

    def share(self, deadline: float, connection: Connection, tried: Set[Endpoint]) -> float:
        """Returns the seconds that an attempt on the connection may use. ``deadline`` is a ``time.monotonic`` value."""
        untried = self.connections.count_untried(connection, tried, (deadline - time.monotonic()) / _MAX_SHARES)
        return max(0.001, (deadline - time.monotonic()) / min(untried, _MAX_SHARES))

    def _is_healthy(self, connection: Connection) -> bool:
        connection.begin_call()
        try:
            with connection:
                _unary(connection, HEALTH_CHECK)(pb.HealthCheckRequest(), timeout=_HEALTH_CHECK_TIMEOUT)
        except (grpc.RpcError, ValueError):
            return False
        return True

    def keep_alive(self, connection: Connection, requests: Iterator[pb.HeartbeatRequest]) -> Any:
        """Opens a heartbeat stream; see :class:`~rollcall._heartbeats.HeartbeatStream`."""
        stub = connection.channel.stream_stream(
            KEEP_ALIVE.path, pb.HeartbeatRequest.SerializeToString, KEEP_ALIVE.reply.FromString
        )
        return stub(requests, metadata=connection.metadata(True))

    def watch(self, connection: Connection, request: pb.WatchNodesRequest) -> Any:
        """Opens a watch stream."""
        stub = connection.channel.unary_stream(
            WATCH_NODES.path, pb.WatchNodesRequest.SerializeToString, WATCH_NODES.reply.FromString
        )
        return stub(request, metadata=connection.metadata(True))

    def record_reply(self, connection: Connection, reply: Any) -> None:
        """Marks the connection as working, and passes the reply's namespace revision to the observers."""
        connection.has_responded = True
        connection.missed_deadlines = 0
        revision = Revision.of(reply)
        with self._lock:
            previous, self._registry_id = self._registry_id, revision.registry_id
            observers = list(self._observers)
        if previous and revision.registry_id and previous != revision.registry_id:
            _log.warning(
                "Gateway %s serves registry %s, but earlier responses came from registry %s. Either the registry was"
                " replaced, or the configured targets do not all serve the same registry",
                connection.target,
                revision.registry_id,
                previous,
            )
        for observer in observers:
            observer(revision)

    def record_failure(self, connection: Connection, error: grpc.RpcError) -> GatewayError:
        """Records a failed call or stream, fails over if necessary, and returns an error that explains the cause."""
        failure = connection.failure(error)
        if connection.is_retired:  # The client itself closed this connection, so there is no reason to fail over.
            return GatewayError(str(failure), "UNAVAILABLE", failure.reason, failure.retry_after, is_transient=True)
        if failure.code == "DEADLINE_EXCEEDED":
            self.record_missed_deadline(connection)
            if not connection.has_responded:
                return GatewayError(
                    f"gateway {connection.target} did not respond in time (DEADLINE_EXCEEDED): check that a gateway"
                    " runs at this address and that no firewall is dropping the traffic",
                    failure.code,
                )
        elif failure.code == "UNAVAILABLE":
            is_transport_failure = failure.reason is None
            self.connections.fail_over_from(connection, is_dead=is_transport_failure)
            if is_transport_failure and not connection.has_responded:
                return self._with_diagnosis(connection, failure)
        return failure

    def record_missed_deadline(self, connection: Connection) -> None:
        """Records a timeout and fails over to the next address.

        After repeated timeouts, the connection is also discarded as dead. A host that has crashed sends no TCP reset,
        so timeouts may be the only sign that the connection is broken.
        """
        connection.missed_deadlines += 1
        is_dead = connection.missed_deadlines >= _MAX_MISSED_DEADLINES
        self.connections.fail_over_from(connection, is_dead, has_timed_out=True)

    def _with_diagnosis(self, connection: Connection, failure: GatewayError) -> GatewayError:
        host, port = address(connection.endpoint.address)
        name = self.connections.server_name or address(connection.endpoint.target)[0]
        fault = diagnose(host, port, self.connections.credentials, name)
        if fault is None:
            return failure
        return GatewayError(fault.text, failure.code, None, failure.retry_after, fault.is_transient)


def _unary(connection: Connection, method: Method) -> Any:
    return connection.channel.unary_unary(
        method.path, lambda message: message.SerializeToString(), method.reply.FromString
    )


def _combine_failures(failures: List[GatewayError]) -> GatewayError:
    """Combines the errors from all addresses into one error that has all their messages.

    The other attributes come from one of the errors. A transient error is preferred, then the longest retry delay, and
    then a timeout, because a write that timed out may have been applied.
    """
    if len(failures) == 1:
        return failures[0]
    best = max(reversed(failures), key=lambda e: (e.is_transient, e.retry_after or 0.0, e.code == "DEADLINE_EXCEEDED"))
    message = "; ".join(dict.fromkeys(str(failure) for failure in failures))
    return GatewayError(message, best.code, best.reason, best.retry_after, best.is_transient)
