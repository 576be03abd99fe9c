"""Keeps a node registered until its session is closed or replaced by another process, or the node is removed."""

import enum
import functools
import logging
import random
import secrets
import threading
import time
from datetime import datetime, timezone
from typing import Callable, List, Mapping, Optional, Sequence, Set, Tuple

from ._backoff import INITIAL_BACKOFF, Failure, needs_intervention, retry_delay
from ._calls import HEARTBEAT, REGISTER_NODE, REMOVE_NODE, UPDATE_LEADER, Calls
from ._credentials import Validity
from ._description import NodeDescription
from ._errors import CredentialsError, GatewayError
from ._heartbeats import HeartbeatSender
from ._model import LeaderReport, Node, Registration, Revision, leader_id_of
from .v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")

_MAX_REGISTER_BACKOFF = 5.0
_MIN_CALL_TIMEOUT = 1.0
_MIN_HEARTBEAT_INTERVAL = 0.02
# The interval in seconds at which the credential files are checked for changes during a long backoff.
_FILE_POLL_INTERVAL = 1.0


class SessionState(enum.Enum):
    """The state of a session. REPLACED, REMOVED and CLOSED are terminal."""

    REGISTERED = "registered"
    REJOINING = "rejoining"
    REPLACED = "replaced"
    REMOVED = "removed"
    CLOSED = "closed"

    @property
    def is_terminal(self) -> bool:
        return self in (SessionState.REPLACED, SessionState.REMOVED, SessionState.CLOSED)


class SessionListener:
    """Receives the events of a session.

    Callbacks run on the session's thread, or on the thread whose call caused the event. Callbacks must return quickly,
    because a running callback delays heartbeats. If a callback raises, the exception is logged and then ignored.

    On the session's thread, this includes SystemExit, because ``sys.exit`` would terminate only that thread. On the
    caller's thread, SystemExit and KeyboardInterrupt propagate to the caller; ``register`` first removes the node.
    """

    def registered(self, registration: Registration) -> None:
        """Called after each registration. The epoch, the session id and ``is_bootstrap`` may have changed."""

    def connection_lost(self, cause: Failure) -> None:
        """Called when a call to the gateway fails. The session keeps retrying.

        During an outage, this method is called only once for each distinct error.
        """

    def connection_restored(self) -> None:
        """Called when the gateway responds again after an outage."""

    def credentials_expire_soon(self, path: str, expires_at: datetime) -> None:
        """Called when the client certificate or the token is about to expire.

        The warning comes when less than a tenth of the lifetime is left, and less than a day.
        """

    def replaced(self) -> None:
        """Called when another process has registered as this node. This process must stop acting as the node."""

    def removed(self) -> None:
        """Called when an operator has removed the node."""


class NodeSession:
    """A node's registration, kept alive by a background thread. Thread-safe.

    When the session is used as a context manager, leaving the block closes the session and removes the node.
    """

    def __init__(
        self,
        calls: Calls,
        node_id: int,
        description: NodeDescription,
        member_of_epoch: int,
        listener: SessionListener,
        on_end: Callable[["NodeSession"], None],
    ) -> None:
        self._calls = calls
        self._node_id = node_id
        self._description = description
        self._accepted_description = description  # Differs from _description after an update failed transiently.
        self._member_of_epoch = member_of_epoch
        self._listener = listener
        self._on_end = on_end
        self._heartbeats = HeartbeatSender(calls, self._on_stream_broken)
        self._incarnation = _fresh_incarnation()
        self._registration: Optional[Registration] = None
        self._latest_revision: Optional[Revision] = None
        self._state = SessionState.REJOINING
        self._failures = 0
        self._last_response_at = 0.0
        self._reported_errors: Set[str] = set()  # The errors already reported during the current outage.
        # The timestamps, sizes and inodes that the credential files had before the failure that started a long backoff.
        # The backoff ends early if the files no longer match this value.
        self._stamp_at_fault: Optional[object] = None
        self._disconnected_since: Optional[datetime] = None
        self._warned: List[Validity] = []
        self._interval_override = float("inf")
        self._wake = threading.Condition()
        self._next_step_at = 0.0
        self._retry_not_before = 0.0
        self._call_lock = threading.RLock()  # Serializes the session's registrations and heartbeats across threads.
        self._thread = threading.Thread(target=self._run, name=f"rollcall-session-{node_id}", daemon=True)

    # --- Public API ---

    @property
    def state(self) -> SessionState:
        return self._state

    @property
    def disconnected_since(self) -> Optional[datetime]:
        """The time at which the current outage began, or None if the gateway is responding."""
        return self._disconnected_since

    @property
    def last_response_at(self) -> float:
        """The time of the gateway's last response to this session, in seconds since the Unix epoch."""
        return self._last_response_at

    @property
    def registration(self) -> Registration:
        """The gateway's response to this session's latest registration."""
        assert self._registration is not None, "the session has not registered yet"
        return self._registration

    @property
    def latest_revision(self) -> Revision:
        """The namespace revision from the most recent reply that the client received from the gateway."""
        return self._latest_revision or self.registration.revision

    @property
    def heartbeat_interval(self) -> float:
        """The interval between heartbeats, in seconds.

        Defaults to the interval that the gateway specifies. A shorter value can be set; a longer value has no effect.
        """
        specified = _MAX_REGISTER_BACKOFF if self._registration is None else self._registration.heartbeat_interval
        return max(_MIN_HEARTBEAT_INTERVAL, min(self._interval_override, specified))

    @heartbeat_interval.setter
    def heartbeat_interval(self, seconds: float) -> None:
        self._calls.connections.require_own_process()
        self._interval_override = seconds
        with self._wake:
            self._next_step_at = min(self._next_step_at, time.monotonic() + self.heartbeat_interval)
            self._wake.notify_all()

    @property
    def node_id(self) -> int:
        return self._node_id

    @property
    def is_bootstrap(self) -> bool:
        """Whether this node must bootstrap the cluster."""
        return self.registration.is_bootstrap

    @property
    def members(self) -> Tuple[Node, ...]:
        """The namespace's nodes as of the latest registration, excluding this node."""
        return self.registration.members

    @property
    def leader(self) -> Optional[Node]:
        """The leader as of the latest registration."""
        return self.registration.leader

    def mark_joined(self) -> None:
        """Records that this node has bootstrapped or joined the cluster of its current epoch.

        If the session registers again later, the node is never chosen to bootstrap, even by a gateway that has lost its
        state. This prevents a second cluster from forming. The node stops counting as a member when an operator resets
        the namespace's bootstrap state.
        """
        self._calls.connections.require_own_process()
        self._member_of_epoch = self.registration.revision.epoch

    def report_leader(self, leader_id: int, term: Optional[int] = None) -> LeaderReport:
        """Reports the leader to the gateway, optionally with the leader's Raft term. Raises GatewayError.

        If ``term`` is given and the gateway accepts the report, this node is also marked as a cluster member, as if
        :meth:`mark_joined` had been called.
        """
        request = pb.UpdateLeaderRequest(leader_id=leader_id, incarnation=self._incarnation)
        if term is not None:
            request.term = term
        reply = self._calls.call(UPDATE_LEADER, request)
        report = LeaderReport(reply.status == "updated", leader_id_of(reply), reply.term, reply.message)
        if report.accepted and term is not None:
            self._member_of_epoch = reply.epoch
        return report

    def update(
        self,
        address: Optional[Tuple[str, int]] = None,
        capabilities: Optional[Sequence[str]] = None,
        metadata: Optional[Mapping[str, str]] = None,
    ) -> Registration:
        """Updates the node's details and sends them to the gateway. An argument of None leaves that detail unchanged.

        Raises GatewayError, or TypeError if an argument has the wrong type. After a transient failure, the next
        registration sends the new details, and returns to the last accepted details if the gateway refuses the new
        ones. After any other failure, or if the details exceed the metadata quota, the previous details are restored.
        """
        self._calls.connections.require_own_process()
        with self._call_lock:
            self._require_open()
            previous = self._description
            self._description = NodeDescription.of(
                previous.address if address is None else address,
                previous.capabilities if capabilities is None else capabilities,
                previous.metadata if metadata is None else metadata,
            )
            try:
                updated = self._send_registration(self._calls.timeout)
            except BaseException as e:
                if not (isinstance(e, GatewayError) and e.is_transient) or _refuses_description(e):
                    self._description = previous
                raise
            if updated.revision.epoch > self.registration.revision.epoch:
                # A new epoch has begun. Send a heartbeat now; its response will make the session register again.
                self._schedule(0.0)
            else:
                self._on_registered(updated)
        return updated

    def heartbeat(self) -> bool:
        """Sends a heartbeat immediately, and returns whether it was acknowledged. Raises GatewayError.

        After ``close(remove=False)``, this method still renews the lease, but never registers the node again.
        """
        self._calls.connections.require_own_process()
        with self._call_lock:
            if self._state is SessionState.CLOSED:
                reply = self._calls.call(HEARTBEAT, self._heartbeat_request())
                self._latest_revision = Revision.of(reply)
                self._last_response_at = time.time()
                return bool(reply.status == "acknowledged")
            self._require_open()
            return self._send_heartbeat()

    def _require_open(self) -> None:
        if self._state.is_terminal:
            raise ValueError(f"the session of node {self._node_id} has ended with state {self._state.value}")

    def close(self, remove: bool = True) -> None:
        """Closes the session and stops its thread. Also removes the node, unless ``remove`` is false. Never raises."""
        if self._calls.connections.is_inherited:
            return
        was_open = self._transition_to(SessionState.CLOSED)
        with self._wake:
            self._wake.notify_all()
        self._heartbeats.close()
        if self._thread.is_alive() and self._thread is not threading.current_thread():
            # Wait for the thread before removing the node, because a registration in flight could add the node again.
            self._thread.join()
        if was_open and remove:
            try:
                self._calls.call(
                    REMOVE_NODE, pb.RemoveNodeRequest(node_id=self._node_id, incarnation=self._incarnation)
                )
            except (GatewayError, CredentialsError, ValueError) as e:
                _log.info(
                    "Node %s could not deregister, so it stays registered until its lease expires: %s", self._node_id, e
                )
        self._on_end(self)

    def __enter__(self) -> "NodeSession":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # --- Internals ---

    def start(self, timeout: float) -> None:
        """Registers for the first time on the caller's thread, then starts the session's thread."""
        give_up_at = time.monotonic() + timeout
        call_timeout = self._calls.timeout
        while True:
            try:
                with self._call_lock:
                    self._on_registered(self._register(call_timeout))
                break
            except GatewayError as e:
                delay = self._backoff(e, _MAX_REGISTER_BACKOFF)
                if not e.is_transient or time.monotonic() + delay >= give_up_at:
                    raise
                _log.info("Node %s could not register; retrying in %.1f s: %s", self._node_id, delay, e)
                time.sleep(delay)
                call_timeout = max(_MIN_CALL_TIMEOUT, min(self._calls.timeout, give_up_at - time.monotonic()))
            except BaseException:
                # If the listener exited or was interrupted, the node is registered, but no thread will renew its lease.
                self.close(remove=self._registration is not None)
                raise
        self._calls.add_observer(self._on_revision)
        self._thread.start()

    def _run(self) -> None:
        try:
            while self._wait():
                self._step()
        finally:
            self._calls.remove_observer(self._on_revision)
            self._heartbeats.close()
            if self._state is not SessionState.CLOSED:
                self._on_end(self)

    def _wait(self) -> bool:
        """Blocks until the next heartbeat or registration is due. Returns False if the session ends first."""
        with self._wake:
            while not self._state.is_terminal:
                remaining = self._next_step_at - time.monotonic()
                if remaining <= 0:
                    self._next_step_at = float("inf")
                    return True
                fault = self._stamp_at_fault
                self._wake.wait(remaining if fault is None else min(remaining, _FILE_POLL_INTERVAL))
                if fault is not None and self._calls.connections.credentials.stamp_with_token() != fault:
                    return True
        return False

    def _step(self) -> None:
        """Sends one heartbeat or registration, and schedules the next.

        Never raises, because an exception would terminate the session's thread and silently stop the heartbeats.
        """
        stamp = self._calls.connections.credentials.stamp_with_token()
        self._stamp_at_fault = None
        try:
            with self._call_lock:
                if self._state is SessionState.REGISTERED:
                    self._send_heartbeat()
                else:
                    self._rejoin()
            self._warn_about_expiry()
        except (GatewayError, CredentialsError) as e:
            if not self._state.is_terminal:
                self._on_failure(e, stamp)
        except Exception:  # pylint: disable=broad-except
            if not self._state.is_terminal:
                _log.exception("Unexpected error in the session of node %s; the session continues", self._node_id)
                self._schedule(self.heartbeat_interval)

    def _send_heartbeat(self) -> bool:
        reply = self._heartbeats.send(self._heartbeat_request(), self._call_timeout())
        self._on_response()
        current = self.registration
        if reply.status != "acknowledged":
            self._on_heartbeat_refused(reply)
            return False
        if reply.epoch > current.revision.epoch:
            self._register_again(self._is_newer_epoch(Revision.of(reply)))
        else:
            self._schedule(self._jittered(self.heartbeat_interval))
        return True

    def _is_newer_epoch(self, revision: Revision) -> bool:
        """Returns whether the revision has the same registry id as the session's registration, but a later epoch.

        A later epoch means that the cluster that this node registered for was reset or was never formed. The node is
        therefore no longer a member of that cluster.
        """
        known = self._registration.revision if self._registration is not None else None
        return known is not None and revision.registry_id == known.registry_id and revision.epoch > known.epoch

    def _on_heartbeat_refused(self, reply: pb.HeartbeatResponse) -> None:
        cause = reply.ended
        if cause == pb.REPLACED:
            self._terminate(SessionState.REPLACED, self._listener.replaced)
        elif cause == pb.REMOVED:
            self._terminate(SessionState.REMOVED, self._listener.removed)
        else:
            self._register_again(cause == pb.RESET or self._is_newer_epoch(Revision.of(reply)))

    def _terminate(self, state: SessionState, callback: Callable[[], None]) -> None:
        if self._transition_to(state):
            _log.warning("The session of node %s has ended with state %s", self._node_id, state.value)
            self._notify(callback)

    def _register_again(self, membership_is_void: bool) -> None:
        if membership_is_void:
            self._member_of_epoch = 0
        self._incarnation = _fresh_incarnation()
        if self._transition_to(SessionState.REJOINING):
            _log.info("The registration of node %s is no longer valid; registering again", self._node_id)
            self._rejoin()

    def _rejoin(self) -> None:
        """Registers again. Discards the details of an update that the gateway had not received and now refuses."""
        try:
            registration = self._register(self._call_timeout())
        except GatewayError as e:
            if not _refuses_description(e) or self._description == self._accepted_description:
                raise
            _log.warning("The update of node %s was refused; using the previous details: %s", self._node_id, e)
            self._description = self._accepted_description
            registration = self._register(self._call_timeout())
        self._on_registered(registration)

    def _register(self, timeout: float) -> Registration:
        try:
            return self._send_registration(timeout)
        except GatewayError as e:
            if e.code == "FAILED_PRECONDITION":
                return self._resolve_in_doubt(e, timeout)
            raise

    def _send_registration(self, timeout: float) -> Registration:
        request = pb.RegisterNodeRequest(
            node_id=self._node_id,
            ip_address=self._description.address[0],
            port=self._description.address[1],
            capabilities=self._description.capabilities,
            metadata=self._description.metadata,
            incarnation=self._incarnation,
            member_of_epoch=self._member_of_epoch,
        )
        reply = self._calls.call(REGISTER_NODE, request, timeout)
        self._accepted_description = self._description
        return Registration.of(request.incarnation, reply)

    def _resolve_in_doubt(self, refusal: GatewayError, timeout: float) -> Registration:
        """Handles the case in which a registration's reply was lost, and the gateway then refused the retry.

        The refusal means that the first attempt did create a session, which has since ended. This method sends a
        heartbeat to find out why. If another process replaced the session or an operator removed the node, the method
        raises ``refusal``. If the session ended for any other reason, the method registers again with a new session id
        (incarnation).
        """
        reply = self._calls.call(HEARTBEAT, self._heartbeat_request(), self._call_timeout())
        if reply.ended in (pb.REPLACED, pb.REMOVED):
            self._on_heartbeat_refused(reply)
            raise refusal
        if reply.ended == pb.RESET or self._is_newer_epoch(Revision.of(reply)):
            self._member_of_epoch = 0
        self._incarnation = _fresh_incarnation()
        return self._send_registration(timeout)

    def _heartbeat_request(self) -> pb.HeartbeatRequest:
        return pb.HeartbeatRequest(node_id=self._node_id, incarnation=self._incarnation)

    def _on_registered(self, registration: Registration) -> None:
        if self._member_of_epoch != 0 and self._is_newer_epoch(registration.revision):
            # The node registered as a member of a cluster that has since been reset. The gateway never chooses an
            # existing member to bootstrap, so if all nodes stayed members, none would bootstrap the next cluster.
            # Register again as a new node.
            self._registration = registration
            self._register_again(True)
            return
        self._registration = registration
        self._latest_revision = registration.revision
        if not self._transition_to(SessionState.REGISTERED):
            return
        self._on_response()
        self._notify(lambda: self._listener.registered(registration))
        self._schedule(self._jittered(self.heartbeat_interval))

    def _on_revision(self, revision: Revision) -> None:
        """Handles the revision from any reply. Schedules an immediate heartbeat if a new epoch has begun."""
        self._latest_revision = revision
        if self._state is SessionState.REGISTERED and revision.epoch > self.registration.revision.epoch:
            self._schedule(0.0)

    def _on_stream_broken(self, cause: GatewayError) -> None:
        """Schedules an early heartbeat, which opens a new stream. Runs on the stream's reader thread."""
        if self._state is SessionState.REGISTERED:
            self._honor_retry_delay(cause)
            self._schedule(min(INITIAL_BACKOFF * random.uniform(0.2, 1.0), self.heartbeat_interval))

    def _on_failure(self, cause: Failure, stamp: object) -> None:
        """Reports a failure and schedules a retry.

        ``stamp`` identifies the version of the credential files before the failed attempt. If the failure needs
        intervention, the session retries after a long backoff, or as soon as the files no longer match ``stamp``.
        """
        if self._disconnected_since is None:
            self._disconnected_since = datetime.now(timezone.utc)
        if str(cause) not in self._reported_errors:
            self._reported_errors.add(str(cause))
            _log.warning("A call from node %s to the gateway failed; retrying: %s", self._node_id, cause)
            self._notify(lambda: self._listener.connection_lost(cause))
        if needs_intervention(cause):
            self._stamp_at_fault = stamp
        if isinstance(cause, GatewayError):
            self._honor_retry_delay(cause)
        self._schedule(self._backoff(cause, self.heartbeat_interval))

    def _on_response(self) -> None:
        self._failures = 0
        self._last_response_at = time.time()
        if self._reported_errors:
            self._reported_errors.clear()
            self._disconnected_since = None
            _log.info("Node %s has reconnected to the gateway", self._node_id)
            self._notify(self._listener.connection_restored)

    def _warn_about_expiry(self) -> None:
        connections = self._calls.connections
        current = (connections.certificate_validity, connections.token.validity())
        expiring = [validity for validity in current if validity is not None and validity.expires_soon()]
        for validity in expiring:
            if validity not in self._warned:
                path, expires_at = str(validity.path), validity.expires_at
                _log.warning("%s expires at %s and has not been renewed yet", path, expires_at.isoformat())
                self._notify(functools.partial(self._listener.credentials_expire_soon, path, expires_at))
        self._warned = expiring

    def _notify(self, callback: Callable[[], None]) -> None:
        try:
            callback()
        except BaseException as e:  # pylint: disable=broad-except
            if not isinstance(e, Exception) and threading.current_thread() is not self._thread:
                raise
            _log.exception("The session listener of node %s raised an exception; the session continues", self._node_id)

    def _transition_to(self, state: SessionState) -> bool:
        with self._wake:
            if self._state.is_terminal:
                return False
            self._state = state
            return True

    def _schedule(self, delay: float) -> None:
        """Schedules the next heartbeat or registration to run in ``delay`` seconds.

        If the gateway has requested a retry delay that ends later, that delay is used instead.
        """
        with self._wake:
            self._next_step_at = max(time.monotonic() + delay, self._retry_not_before)
            self._wake.notify_all()

    def _honor_retry_delay(self, refusal: GatewayError) -> None:
        if refusal.retry_after is not None:
            with self._wake:
                self._retry_not_before = max(self._retry_not_before, time.monotonic() + refusal.retry_after)

    def _backoff(self, failure: Failure, max_backoff: float) -> float:
        """Counts a failure, and returns the seconds to wait before the next retry."""
        lease = float("inf") if self._registration is None else self._registration.node_timeout
        self._failures += 1
        return retry_delay(failure, self._failures - 1, max_backoff, lease)

    def _call_timeout(self) -> float:
        """Returns the timeout of a background call, in seconds.

        The timeout is at most about one heartbeat interval, so that a call that hangs does not delay the next attempt.
        """
        return min(self._calls.timeout, max(_MIN_CALL_TIMEOUT, self.heartbeat_interval))

    @staticmethod
    def _jittered(interval: float) -> float:
        """Adds up to 10% of jitter, so that nodes that started together do not send heartbeats in lockstep."""
        return interval * random.uniform(0.9, 1.1)


def _refuses_description(error: BaseException) -> bool:
    """Returns whether the gateway refused a registration because of the node's address, capabilities or metadata."""
    return isinstance(error, GatewayError) and (error.code == "INVALID_ARGUMENT" or error.reason == "TOO_MUCH_METADATA")


def _fresh_incarnation() -> int:
    return secrets.randbelow((1 << 64) - 1) + 1
