"""Implements the legacy client class on top of :class:`rollcall.GatewayClient`."""

import dataclasses
import functools
import logging
import threading
import time
from typing import Any, Callable, Dict, List, Optional, Tuple, TypeVar

from rollcall._client import GatewayClient
from rollcall._internal.base import arguments
from rollcall._internal.base.errors import CredentialsError, EnrollmentError, EpochEndedError, GatewayError
from rollcall._internal.base.hosts import join_address
from rollcall._internal.base.model import Node, NodeStatus, Registration
from rollcall._internal.connection.calls import REMOVE_NODE
from rollcall._internal.credentials.credentials import NodeCredentials
from rollcall._internal.enrollment import environment
from rollcall._internal.enrollment.enrollment import require_gateway
from rollcall._internal.session import exit_report
from rollcall._internal.session.failure import current_failure
from rollcall._internal.session.session_events import SessionListener, replaced_cause
from rollcall._peer_tls import PeerTls
from rollcall._session import EligibleSession
from rollcall.testing import _credentials_at
from rollcall.v1 import gateway_pb2 as pb

from . import _sigterm
from ._join import LegacyJoin
from ._leader import LeaderReporter, id_of

_log = logging.getLogger("rollcall.legacy")
_INTERVAL_BEFORE_REGISTRATION = 30.0
_MAX_BACKOFF = 10.0
_SHUTDOWN_TIMEOUT = 3.0
_this_thread = threading.local()

T = TypeVar("T")
FAILURES = (GatewayError, CredentialsError, EpochEndedError, ValueError, TypeError, RuntimeError)


class GRPCGatewayClient:
    """A client with the legacy interface. The constructor neither connects nor reads any file.

    After a successful registration, a background thread sends heartbeats. The thread keeps retrying during a gateway
    outage, and registers the node again if the gateway has no record of the node.

    The client confirms a bootstrap grant immediately. If the node's lease expires while it is the leader, the client
    reports the node as the leader again, unless it has seen another leader or epoch in the meantime.

    Under the bootstrap policy ``when-empty``, a new client can create a new cluster after all members of the previous
    one are gone (B4). Its registration waits up to ``timeout`` seconds for the bootstrap grant or a ready peer. If the
    result has neither, register again to keep waiting, or call :meth:`shutdown`. A client that has created or joined a
    cluster belongs to that cluster, so create a new client for each new cluster.

    When the program exits, even after :meth:`shutdown`, its nodes leave the node list. If an exception has ended the
    program, they are reported as failed. To do the same on SIGTERM, a client that is created or registered on the main
    thread installs a signal handler, unless the program has one.
    """

    def __init__(
        self,
        gateway_host: str,
        gateway_port: int,
        timeout: float = 10.0,
        max_retry_attempts: int = 3,
        credentials: Optional[str] = None,
    ) -> None:
        self.gateway_host = gateway_host
        self.gateway_port = gateway_port
        self.gateway_address = f"{gateway_host}:{gateway_port}"
        self.timeout = timeout
        self.max_retry_attempts = max_retry_attempts
        self.node_id: Optional[int] = None
        self.is_registered = False
        self.heartbeat_running = False
        self.on_registration_success: Optional[Callable[[Any], None]] = None
        self.on_registration_failure: Optional[Callable[[str], None]] = None
        self.on_heartbeat_failure: Optional[Callable[[str], None]] = None
        self.on_connection_lost: Optional[Callable[[Exception], None]] = None
        self._credentials = credentials
        self._lock = threading.Lock()
        self._client: Optional[GatewayClient] = None
        self._session: Optional[EligibleSession] = None
        self._reporter: Optional[LeaderReporter] = None
        self._interval: Optional[float] = None
        self._join: Optional[LegacyJoin] = None  # None unless the node began to join under when-empty.
        self._join_lock = threading.Lock()  # Held while a call waits for the join.
        _handle_sigterm()  # The program may register on another thread, which cannot install a handler.

    @property
    def last_heartbeat(self) -> float:
        """The Unix time of the gateway's last response to this node's session, or 0 before the first response."""
        return 0.0 if self._session is None else self._session._last_response_at

    @property
    def heartbeat_interval(self) -> float:
        """The interval between heartbeats, in seconds.

        Defaults to the interval that the gateway specifies. A shorter value can be set; a longer value has no effect.
        """
        if self._interval is not None:
            return self._interval
        return _INTERVAL_BEFORE_REGISTRATION if self._session is None else self._session._heartbeat_interval

    @heartbeat_interval.setter
    def heartbeat_interval(self, seconds: float) -> None:
        self._interval = arguments.seconds("heartbeat_interval", seconds)
        if self._session is not None:
            self._session._heartbeat_interval = seconds

    @property
    def _target(self) -> str:
        return join_address(self.gateway_host, self.gateway_port)

    def _get_client(self, node_id: Optional[int] = None) -> GatewayClient:
        """Returns the underlying GatewayClient, and creates it on the first call.

        If the node must enroll, it enrolls as ``node_id``. If this process runs a test gateway, the client uses that
        gateway's credentials for ``node_id``.
        """
        node_id = self.node_id if node_id is None else node_id
        with self._lock:
            if self._client is None:
                directory = (
                    self._credentials or _credentials_at(self._target, node_id) or self._from_environment(node_id)
                )
                self._client = GatewayClient(self._target, directory, timeout=self.timeout)
            return self._client

    def _from_environment(self, node_id: Optional[int]) -> NodeCredentials:
        if node_id is None and self._must_enroll():
            raise CredentialsError(
                "this node cannot enroll before its id is known; register it first, or set the attribute node_id"
            )
        try:
            requested = None if node_id is None else arguments.node_id("node_id", node_id)
            return environment.credentials(arguments.seconds("timeout", self.timeout), node_id=requested)
        except EnrollmentError as e:
            if e.is_transient:  # Legacy nodes wait for a gateway by catching GatewayError.
                raise GatewayError(str(e), "UNAVAILABLE", reason=e.reason) from e
            raise

    def _must_enroll(self) -> bool:
        if self._client or self._credentials or _credentials_at(self._target, self.node_id):
            return False
        return environment.must_enroll()

    def _get_node_client(self, node_id: int) -> GatewayClient:
        client = self._get_client(node_id)
        if client.node_id != node_id and not self._credentials and _credentials_at(self._target, node_id):
            self.shutdown()  # A client cannot change its identity, so a new one replaces it.
            client = self._get_client(node_id)
        if client.node_id != node_id:
            raise ValueError(
                f"node_id: {node_id} (expected: {client.node_id}, the node id in the certificate); give each node its"
                " own credentials directory, or set only ROLLCALL_JOIN_TOKEN"
            )
        return client

    def peer_tls(self, node_id: Optional[int] = None) -> PeerTls:
        """See :meth:`rollcall.GatewayClient.peer_tls`. Raises ValueError if ``node_id`` is not this node's id.

        Before the node has registered, the client may need ``node_id`` to obtain the node's credentials. That is the
        case if the node has yet to enroll, or if it gets its credentials from a GRPCGatewayServer.
        """
        return (self._get_client() if node_id is None else self._get_node_client(node_id)).peer_tls()

    def _with_retries(self, operation: str, call: Callable[[], T]) -> T:
        """Runs ``call``, retrying transient failures with exponential backoff. Raises the last error on giving up."""
        delay = 1.0
        attempt = 1
        while True:
            try:
                return call()
            except FAILURES as e:
                is_last = attempt >= self.max_retry_attempts or not getattr(e, "is_transient", False)
                _log.warning("%s failed%s: %s", operation, "" if is_last else "; retrying", e)
                if is_last:
                    _notify(self.on_connection_lost, e)
                    raise
            time.sleep(delay)
            delay = min(_MAX_BACKOFF, delay * 2)
            attempt += 1

    def _call_or_none(self, operation: str, call: Callable[[], T]) -> Optional[T]:
        try:
            return self._with_retries(operation, call)
        except FAILURES:
            return None  # The failure has already been logged and passed to on_connection_lost.

    def health_check(self) -> Optional[Dict[str, Any]]:
        """Returns the gateway's health, or None if the check fails.

        A node that has not enrolled yet can check only that the gateway's enrollment port responds. In the result,
        ``timestamp`` is then this machine's time, and ``version`` is empty.
        """
        return self._call_or_none("The health check", self._health)

    def _health(self) -> Dict[str, Any]:
        if self._must_enroll() and (token := environment.join_token()):
            require_gateway(token, self.timeout)
            return {"status": "healthy", "timestamp": time.time(), "version": ""}
        health = self._get_client().health()
        return {"status": health.status, "timestamp": health.time.timestamp(), "version": health.version}

    def register_node(
        self,
        node_id: int,
        ip_address: str,
        port: int,
        capabilities: List[str],
        metadata: Optional[Dict[str, Any]] = None,
    ) -> Optional[Dict[str, Any]]:
        try:
            return self._register(node_id, ip_address, port, capabilities, metadata or {})
        except FAILURES:
            return None  # The failure has already been logged and passed to the callbacks.

    def discover_cluster(
        self,
        node_id: int,
        ip_address: str,
        port: int,
        capabilities: List[str],
        metadata: Optional[Dict[str, Any]] = None,
    ) -> Tuple[bool, Dict[str, Any]]:
        """Registers the node, and returns ``(is_bootstrap, cluster_info)``. Raises if the registration fails.

        ``cluster_info`` has the keys ``nodes`` (a list of the other nodes), ``leader`` and ``registry_version``.
        """
        result = self._register(node_id, ip_address, port, capabilities, metadata or {})
        return result["is_bootstrap"], cluster_info_of(result)

    def _register(
        self, node_id: int, ip_address: str, port: int, capabilities: List[str], metadata: Dict[str, Any]
    ) -> Dict[str, Any]:
        metadata = {str(key): str(value) for key, value in metadata.items()}
        try:
            registration = self._with_retries(
                "The registration",
                lambda: self._register_or_update(node_id, (ip_address, port), capabilities, metadata),
            )
        except FAILURES as e:
            _notify(self.on_registration_failure, str(e))
            raise
        self.node_id = node_id
        self.is_registered = True
        self.heartbeat_running = True
        result = result_of(registration)
        # The keys of `result` match the field names of RegisterNodeResponse, so they can be keyword arguments.
        _notify(self.on_registration_success, pb.RegisterNodeResponse(**result))
        return result

    def _register_or_update(
        self, node_id: int, address: Tuple[str, int], capabilities: List[str], metadata: Dict[str, str]
    ) -> Registration:
        client = self._get_node_client(node_id)
        session, reporter = self._session, self._reporter
        if session is None or reporter is None or session.state.is_terminal:
            session, reporter = self._open_session(client, address, capabilities, metadata)
            registration = session.registration
        else:
            try:
                registration = session.update_now(address, capabilities, metadata)
            except GatewayError as e:
                if e.is_transient:
                    # The failed call may or may not have been applied. Keep sending the details in the background, so
                    # that the gateway is certain to have them.
                    session.update()
                raise
            reporter.observe(registration.revision, id_of(registration.leader), registration.term)
        _handle_sigterm()
        if self._join is not None:
            with self._join_lock:
                return self._complete_join(self._join) or self._for_application(registration)
        reporter.confirm_grant()
        return registration

    def _open_session(
        self, client: GatewayClient, address: Tuple[str, int], capabilities: List[str], metadata: Dict[str, str]
    ) -> Tuple[EligibleSession, LeaderReporter]:
        self.stop_heartbeat()  # This ends the remaining threads of the previous session.
        reporter = LeaderReporter(client)
        listener = _LegacyListener(self, reporter)
        # Only a new node may request the next epoch (B4). One that has joined before may still be running its cluster.
        is_new = self._session is None or self._is_waiting
        if is_new and client.stats().bootstrap_policy == "when-empty":
            member = client.join(*address, capabilities=capabilities, metadata=metadata, listener=listener)
            self._join = LegacyJoin(member, self.timeout)
            session = EligibleSession(client._calls, member._loop)
        else:
            epoch = self._joined.epoch if self._joined else 0
            session = client._register_eligible(*address, capabilities, metadata, listener, 0, epoch)
            if is_new:
                self._join = None
            if self._session is not None:
                self._session._loop.departure.settle()  # The new session has taken its place as a member.
            reporter.start(session)
            _explain_missing_grant(session.registration, client.namespace, is_new)
        if self._interval is not None:
            session._heartbeat_interval = self._interval
        self._session, self._reporter = session, reporter
        return session, reporter

    @property
    def _joined(self) -> Optional[Registration]:
        return None if self._join is None else self._join.result

    @property
    def _is_waiting(self) -> bool:
        return self._join is not None and self._join.result is None

    def _complete_join(self, join: LegacyJoin) -> Optional[Registration]:
        """Waits until the node can bootstrap or join, and reports it ready. The caller must hold ``_join_lock``.

        Returns the registration with the grant or the peers. Returns None if the wait times out, or if the node was
        already ready before this call.
        """
        session, reporter = self._session, self._reporter
        if join.result is not None or session is None or reporter is None:
            return None
        deadline = time.monotonic() + self.timeout
        try:
            registration = join.wait_until_ready(deadline)
        except TimeoutError as e:
            _log.warning("The registration returns neither a grant nor a peer, so repeat it: %s", e)
            return None
        reporter.on_ready(registration)
        reporter.start(session)
        return dataclasses.replace(registration, leader=join.wait_for_leader(deadline))

    def _poll_join(self, is_bootstrap: bool) -> None:
        """Completes a pending join, for a legacy node that polls the gateway instead of repeating its registration.

        The join is completed only if the node can proceed now in the way that the caller expects: by creating the
        cluster if ``is_bootstrap`` is true, or by joining it if not.
        """
        if self._join is None or not self._join_lock.acquire(blocking=False):
            return
        try:
            start = self._join.peek()
            if start is not None and start.is_bootstrap == is_bootstrap:
                self._complete_join(self._join)
        except FAILURES as e:
            _log.warning("The join failed: %s", e)
        finally:
            self._join_lock.release()

    def _for_application(self, reply: Registration) -> Registration:
        """Returns a copy of a registration reply, with only what the legacy application may see.

        If the node has the bootstrap grant, the copy hides it until the node is ready, because the grant could still
        pass to another node. Once the node is ready, every reply in the same session shows the grant (B1).
        """
        joined = self._joined
        return dataclasses.replace(
            reply,
            is_bootstrap=joined is not None and joined.is_bootstrap and joined.incarnation == reply.incarnation,
            members=tuple(filter(self._is_visible, reply.members)),
            leader=reply.leader if self._is_visible(reply.leader) else None,
        )

    def _is_visible(self, node: Optional[Node]) -> bool:
        """Returns whether the legacy application may see the node.

        Under ``when-empty``, it sees only itself and the members of its own epoch. Nodes that are still joining are
        hidden, because they may be waiting to form the next cluster.
        """
        if self._join is None or node is None or node.id == self.node_id:
            return True
        return self._joined is not None and node.epoch == self._joined.epoch and not node.joining

    def get_nodes(self, exclude_self: bool = True) -> Optional[List[Dict[str, Any]]]:
        """Returns the nodes, or None if the call fails. Omits this node unless ``exclude_self`` is false."""
        self._poll_join(is_bootstrap=False)
        nodes = self._call_or_none("Listing the nodes", lambda: self._get_client().nodes())
        if nodes is None:
            return None
        return [
            _node(node) for node in filter(self._is_visible, nodes) if not (exclude_self and node.id == self.node_id)
        ]

    def get_leader(self) -> Optional[Dict[str, Any]]:
        self._poll_join(is_bootstrap=False)
        leadership = self._call_or_none("Getting the leader", lambda: self._get_client().leader())
        if leadership is not None and self._reporter is not None:
            self._reporter.observe(leadership.revision, id_of(leadership.leader), leadership.term)
        return (
            None if leadership is None or not self._is_visible(leadership.leader) else _node_or_none(leadership.leader)
        )

    def update_leader(self, leader_id: int) -> bool:
        reporter = self._reporter
        if reporter is None or self._is_waiting:
            _log.warning("Cannot report the leader, because this node has not joined a cluster")
            return False
        return bool(self._call_or_none("Reporting the leader", functools.partial(reporter.report, leader_id)))

    def heartbeat(self) -> Optional[Dict[str, Any]]:
        session = self._session
        if session is None or not self.is_registered:
            return None
        try:
            acknowledged = session._heartbeat()
        except FAILURES as e:
            _log.warning("The heartbeat failed: %s", e)
            _notify(self.on_heartbeat_failure, str(e))
            return None
        return {
            "status": "acknowledged" if acknowledged else "not_found",
            "registry_version": _version(session._latest_revision.number),
        }

    def remove_node(self, node_id: int) -> bool:
        """Removes a node from the gateway.

        If this node removes itself while an exception is being handled, as in a ``finally`` block, the gateway marks
        the node as failed.
        """
        session = self._session if node_id == self.node_id else None
        loop = None if session is None else session._loop
        failure = ""
        if self.is_registered and loop is not None:
            # Stop the heartbeats first. A heartbeat after the removal could make the session register the node again.
            self.stop_heartbeat()
            self.is_registered = False
            loop.departure.failure = failure = current_failure()

        def remove() -> bool:
            client = self._get_client()
            if loop is None:
                return client.evict(node_id)
            # Name the sessions, because an eviction would miss one whose lease has expired.
            statuses = [client._calls.call(REMOVE_NODE, request).status for request in loop.departure.removals()]
            loop.departure.settle()
            exit_report.forget(loop.departure)
            return "removed" in statuses or (not failure and client.evict(node_id))

        try:
            return bool(self._call_or_none("Reporting the failure" if failure else "Removing the node", remove))
        finally:
            if loop is not None:
                loop.departure.leave_in_background()

    def unregister_node(self, node_id: Optional[int] = None) -> bool:
        """Like :meth:`remove_node`, but defaults to this node. Only some versions of the legacy client have it."""
        node_id = self.node_id if node_id is None else node_id
        return node_id is not None and self.remove_node(node_id)

    def get_stats(self) -> Optional[Dict[str, Any]]:
        stats = self._call_or_none("Getting the statistics", lambda: self._get_client().stats())
        if stats is None:
            return None
        if self._reporter is not None:
            self._reporter.observe(stats.revision, stats.leader_id, stats.term)
        return {
            "total_nodes": stats.total_nodes,
            "active_nodes": stats.active_nodes,
            "leader_id": stats.leader_id,
            "registry_version": _version(stats.revision.number),
            "bootstrap_initiated": stats.bootstrap_initiated,
            "uptime": stats.uptime,
        }

    def is_gateway_available(self) -> bool:
        try:
            return bool(self._health()["status"] == "healthy")
        except FAILURES:
            return False

    def stop_heartbeat(self) -> None:
        """Stops the automatic heartbeats. The node's lease then expires unless :meth:`heartbeat` renews it."""
        self.heartbeat_running = False
        if self._session is not None:
            self._session._abandon()
        if self._reporter is not None:
            self._reporter.close()
        if self._join is not None:
            self._join.member._close(remove=False)

    def shutdown(self) -> None:
        """Stops the heartbeats and closes the connection.

        The node's server may still be running, so the node stays registered until the program exits or the lease
        expires. Under the bootstrap policy ``when-empty``, a member is also marked as unready, so that new nodes do not
        try to join through it. A node that is still waiting for a cluster is removed immediately.

        If the program keeps running, the client reports an exit after the node timeout. A new cluster then no longer
        waits for this process, but only for the node's server to stop accepting connections (B4).
        """
        if self._join is not None and self._is_waiting:
            self._join.member.close()  # Otherwise, the node could hold the grant until its lease expires.
        self.stop_heartbeat()
        if self._joined is not None and self._session is not None and self.is_registered:
            try:
                self._session.report_unready(min(self.timeout, _SHUTDOWN_TIMEOUT))
            except FAILURES as e:
                _log.info("Node %s could not report that it has stopped: %s", self.node_id, e)
        self.is_registered = False
        if self._session is not None:
            self._session._loop.departure.report_exit_after_lease()
        with self._lock:
            client, self._client = self._client, None
        if client is not None:
            client.close()

    def force_close(self) -> None:
        """The name of :meth:`shutdown` in some versions of the legacy client."""
        self.shutdown()


def _handle_sigterm() -> None:
    """Makes SIGTERM report the exit, if this is the main thread and the program has no handler."""
    _sigterm.run_before_termination(lambda: exit_report.report(""), exit_report.TIMEOUT)


class _LegacyListener(SessionListener):
    """Translates session events into the legacy client's attributes and callbacks."""

    def __init__(self, owner: GRPCGatewayClient, reporter: LeaderReporter) -> None:
        self._owner = owner
        self._reporter = reporter

    def registered(self, registration: Registration) -> None:
        self._reporter.on_registered(registration)

    def outage(self, cause: Exception) -> None:
        try:
            _notify(self._owner.on_heartbeat_failure, str(cause))
        finally:  # The second callback runs even if the first one calls sys.exit.
            _notify(self._owner.on_connection_lost, cause)

    def replaced(self) -> None:
        session = self._owner._session
        self._on_session_end(replaced_cause(session is not None and session._loop.departure.has_local_rival))

    def evicted(self) -> None:
        self._on_session_end("this node was removed from the gateway's registry")

    def epoch_ended(self) -> None:
        self._on_session_end("this node's cluster has been replaced; leave it, and create a new client")

    def _on_session_end(self, cause: str) -> None:
        self._owner.is_registered = False
        self._owner.heartbeat_running = False
        self._reporter.close()
        _notify(self._owner.on_heartbeat_failure, cause)


def _explain_missing_grant(registration: Registration, namespace: str, is_new: bool) -> None:
    """Logs a warning if the node has no bootstrap grant and finds no active leader.

    Such a node may wait forever. The warning is logged even if the registration lists peers, because they may be
    waiting too.
    """
    if registration.is_bootstrap or (registration.leader and registration.leader.status is NodeStatus.ACTIVE):
        return
    once = "the namespace has had a cluster, and its bootstrap policy is once"
    _log.warning(
        "Node %s finds no leader, and does not bootstrap because %s. If the cluster is gone for good, stop all nodes"
        " and run 'rollcall cluster reset %s --force --reason TEXT'. Under the policy when-empty, new objects replace a"
        " cluster that keeps its state only in memory",
        registration.node_id,
        once if is_new else "this object has joined a cluster before",
        namespace,
    )


def _notify(callback: Optional[Callable[[T], None]], argument: T) -> None:
    """Runs the application's callback, if it is set.

    An exception from the callback is logged and not raised, so that it is not mistaken for a failed request. If the
    callback makes a request that would trigger the same callback, that nested call is skipped, to prevent endless
    recursion.
    """
    running = getattr(_this_thread, "callbacks", ())
    if callback is not None and callback not in running:
        _this_thread.callbacks = (*running, callback)
        try:
            callback(argument)
        except Exception:  # pylint: disable=broad-except
            _log.exception("A callback raised an exception, which the client ignores")
        finally:
            _this_thread.callbacks = running


def result_of(registration: Registration) -> Dict[str, Any]:
    return {
        "status": "registered" if registration._is_new else "updated",
        "node_id": registration.node_id,
        "is_bootstrap": registration.is_bootstrap,
        "registry_version": _version(registration.revision.number),
        "message": registration._message,
        "nodes": [_node(node) for node in registration.members],
        "leader": _node_or_none(registration.leader),
    }


def cluster_info_of(result: Dict[str, Any]) -> Dict[str, Any]:
    return {key: result[key] for key in ("nodes", "leader", "registry_version")}


def _node(node: Node) -> Dict[str, Any]:
    return {
        "node_id": node.id,
        "ip_address": node.host,
        "port": node.port,
        "capabilities": list(node.capabilities),
        "status": node.status.value,
        "last_seen": node.last_seen.timestamp(),
        "join_timestamp": node.joined_at.timestamp(),
        "metadata": dict(node.metadata),
    }


def _node_or_none(node: Optional[Node]) -> Optional[Dict[str, Any]]:
    return None if node is None else _node(node)


def _version(revision: int) -> int:
    return min(revision, 2**31 - 1)  # registry_version is an int32 in the legacy protocol.
