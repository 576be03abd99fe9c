"""The state machine that keeps one node registered."""

import dataclasses
import logging
import threading
import time
from typing import Callable, Dict, Mapping, Optional, Sequence, Tuple

from rollcall._internal.base.description import NodeDescription
from rollcall._internal.base.errors import LOCKED_OUT, REVOKED, CredentialsError, GatewayError
from rollcall._internal.base.model import Registration, Revision
from rollcall._internal.concurrent.backoff import INITIAL_BACKOFF, Failure, jitter, needs_intervention, retry_delay
from rollcall._internal.connection.calls import HEARTBEAT, Calls
from rollcall.v1 import gateway_pb2 as pb

from . import exit_report, grid
from .departure import Departure
from .details import refuses_details
from .heartbeats import HeartbeatSender
from .registrar import Registrar
from .schedule import Schedule
from .session_events import SessionListener, SessionNotifier, SessionState, describe_end
from .updates import Updates

_log = logging.getLogger("rollcall")

_MAX_REGISTER_BACKOFF = 5.0
_MIN_CALL_TIMEOUT = 1.0
_LEAVE_TIMEOUT = 3.0
_MIN_HEARTBEAT_INTERVAL = 0.02


class SessionLoop:
    """Sends a node's heartbeats on a background thread, and registers the node again when necessary. Thread-safe.

    ::

        REJOINING  → REGISTERED   the node registers, each time with a new session id (incarnation)
        REJOINING  → EPOCH_ENDED  the gateway refuses a member of an earlier epoch
        REGISTERED → REJOINING    a heartbeat returns a higher epoch, or the reason EXPIRED, UNKNOWN or RESET
        REGISTERED → EPOCH_ENDED  the session of a member was reset
        REGISTERED → REPLACED     another process has registered as the node
        REGISTERED → EVICTED      the node was evicted
        (any)      → EVICTED      the gateway refuses the node's current certificate as revoked

    ``on_event`` is called before each callback of the listener, and ``on_end`` when the loop has stopped.
    """

    def __init__(
        self,
        calls: Calls,
        node_id: int,
        description: NodeDescription,
        listener: SessionListener,
        on_event: Callable[[], None] = lambda: None,
        on_end: Callable[[], None] = lambda: None,
    ) -> None:
        self._thread = threading.Thread(target=self._run, name=f"rollcall-session-{node_id}", daemon=True)
        self.node_id = node_id
        self.notifier = SessionNotifier(node_id, listener, self._thread, on_event)
        self.registrar = Registrar(calls, node_id, description)
        self.updates = Updates(self.registrar, lambda: self.state is SessionState.REGISTERED, self.send_heartbeat_soon)
        self._schedule = Schedule()
        self.departure = Departure(self.registrar, self._schedule, exit_report.forget)
        self.latest_revision: Optional[Revision] = None
        self._calls = calls
        self._details = self.registrar.details
        self._on_end = on_end
        self._connected_since = 0.0
        self._heartbeats = HeartbeatSender(calls, self._on_stream_broken)
        self._failures = 0
        self._interval_override = float("inf")
        self._is_heartbeat_due = False  # Whether send_heartbeat_soon was called since the last heartbeat began.
        self._awaits_first_heartbeat = False  # Whether no heartbeat has confirmed the latest registration.
        # The highest epoch that the gateway's replies have shown since the last heartbeat was scheduled, by registry
        # ID.
        self._seen_epochs: Dict[str, int] = {}
        # Serializes the session's registrations and heartbeats. Never acquire it while holding the registrar's lock.
        self._call_lock = threading.RLock()

    @property
    def state(self) -> SessionState:
        state = self._schedule.state
        return SessionState.DISCONNECTED if state is SessionState.REGISTERED and self.notifier.outage else state

    @property
    def registration(self) -> Registration:
        return self.registrar.registration

    @property
    def latest(self) -> Optional[Registration]:
        return self.registrar.latest

    @property
    def accepted_description(self) -> NodeDescription:
        return self._details.accepted

    @property
    def end_description(self) -> str:
        """Completes the sentence "The session ..." for a terminal state."""
        return describe_end(self._schedule.state, self.departure.has_local_rival)

    @property
    def connected_for(self) -> float:
        """The seconds for which the session has been registered without a failed heartbeat."""
        return time.monotonic() - self._connected_since if self.state is SessionState.REGISTERED else 0.0

    @property
    def heartbeat_interval(self) -> float:
        specified = _MAX_REGISTER_BACKOFF if self.latest is None else self.latest.heartbeat_interval
        return max(_MIN_HEARTBEAT_INTERVAL, min(self._interval_override, specified))

    @heartbeat_interval.setter
    def heartbeat_interval(self, seconds: float) -> None:
        self._calls.connections.require_own_process()
        self._interval_override = seconds
        self._schedule.step_within(self.heartbeat_interval)

    def start(self, timeout: float, canceled: threading.Event) -> None:
        """Registers for the first time on the caller's thread, then starts the session's thread."""
        self._calls.add_observer(self._on_revision)
        exit_report.track(self.departure)
        try:
            self._register_first(timeout, canceled)
            self._thread.start()
        except BaseException as e:
            self.close(remove=self.latest is not None)
            exit_report.forget(self.departure)
            if self._thread.ident is None:
                self._calls.remove_observer(self._on_revision)
            if self.latest is None and _may_have_been_applied(e):
                # The gateway may have registered the node although the call failed. Remove the node, or it could hold
                # the bootstrap grant until its lease expires.
                self.departure.leave(min(self._calls.timeout, _LEAVE_TIMEOUT))
            raise

    def _register_first(self, timeout: float, canceled: threading.Event) -> None:
        give_up_at = time.monotonic() + timeout
        call_timeout = self._calls.timeout
        while True:
            try:
                with self._call_lock:
                    self._on_registered(self._register(call_timeout))
                return
            except GatewayError as e:
                delay = self._backoff(e, _MAX_REGISTER_BACKOFF)
                if not e.is_transient or time.monotonic() + delay >= give_up_at:
                    raise
                _log.info("Node %s could not register; retrying in %.1f s: %s", self.node_id, delay, e)
                if canceled.wait(delay):
                    raise
                call_timeout = max(_MIN_CALL_TIMEOUT, min(self._calls.timeout, give_up_at - time.monotonic()))

    def start_joining(self) -> None:
        """Registers for the first time in the background, as a joining node (B3). Retries until the loop ends."""
        self.registrar.is_joining = True
        self._calls.add_observer(self._on_revision)
        exit_report.track(self.departure)
        self._thread.start()

    def update(
        self,
        address: Optional[Tuple[str, int]],
        capabilities: Optional[Sequence[str]],
        metadata: Optional[Mapping[str, str]],
    ) -> None:
        self._calls.connections.require_own_process()
        self.require_open()
        self._details.change(address, capabilities, metadata)
        self.updates.send_soon()

    def update_now(
        self,
        address: Optional[Tuple[str, int]],
        capabilities: Optional[Sequence[str]],
        metadata: Optional[Mapping[str, str]],
    ) -> Registration:
        self._calls.connections.require_own_process()
        with self._call_lock:
            self.require_open()
            previous = self._details.latest
            self._details.change(address, capabilities, metadata)
            try:
                updated = self.registrar.send(self._calls.timeout, self.registrar.incarnation)
            except GatewayError as e:
                if e.reason == "SESSION_ENDED":
                    self._send_heartbeat()  # After an expiry, this registers the node again with the new details.
                    if self._schedule.state is SessionState.REGISTERED and not self._details.refusals:
                        return self.registration
                if not (e.is_transient or refuses_details(e)):
                    self._details.latest = previous
                if e.reason == "EPOCH_ENDED":
                    self._schedule.step_in(0.0)  # The heartbeat detects the new epoch, and ends the session.
                raise
            self._on_updated(updated)
            self._on_response()
            self.send_heartbeat_soon()
        return updated

    def _on_updated(self, updated: Registration) -> None:
        """Handles the reply to an update of the node's details.

        An update uses the same call as a registration. If the gateway no longer knew the session, or a new epoch has
        begun, the update has registered the node again, and is handled like any other registration.
        """
        known = self.registration
        if updated.incarnation != self.registrar.incarnation:
            return
        # A higher epoch in the reply normally requires a new session, which the next heartbeat starts. The exception is
        # a reply that gives this session the bootstrap grant, because a new session would lose the grant.
        if updated.epoch > known.epoch and not updated.is_bootstrap:
            return
        is_registered = self._schedule.state is SessionState.REGISTERED
        was_unknown = updated._is_new or updated.revision.registry_id != known.revision.registry_id
        has_new_grant = updated.is_bootstrap and not known.is_bootstrap
        if is_registered and updated._is_new:
            self.notifier.lease_lost()
        if not is_registered or was_unknown or has_new_grant or updated.epoch != known.epoch:
            self._on_registered(updated)

    def heartbeat(self) -> bool:
        self._calls.connections.require_own_process()
        with self._call_lock:
            if self._schedule.state is SessionState.CLOSED:
                reply = self._calls.call(HEARTBEAT, self.registrar.heartbeat_request())
                self.latest_revision = Revision._of(reply)
                self.notifier.last_response_at = time.time()
                return bool(reply.status == "acknowledged")
            self.require_open()
            return self._send_heartbeat()

    def send_heartbeat_soon(self) -> None:
        with self._schedule.lock:
            if self._schedule.state is SessionState.REGISTERED:
                self._is_heartbeat_due = True
                self._schedule.step_in(0.0)

    def require_open(self) -> None:
        if self._schedule.state.is_terminal:
            raise ValueError(f"the session of node {self.node_id} {self.end_description}")

    def close(self, remove: bool = True) -> None:
        if self._calls.connections.is_inherited:
            return
        was_open = self._schedule.transition_to(SessionState.CLOSED)
        try:
            self._heartbeats.stop()
            if self._thread.is_alive() and self._thread is not threading.current_thread():
                # Wait for the thread first, because a registration in flight could add the node again.
                self._thread.join()
            self.updates.worker.close()
            if was_open and remove:
                self.departure.leave(min(self._calls.timeout, _LEAVE_TIMEOUT))
                exit_report.forget(self.departure)
        finally:  # The user of a notebook may interrupt a close that waits for the gateway.
            if remove and (was_open or self._schedule.state is SessionState.REPLACED):
                self.departure.leave_in_background()
        self._on_end()

    def _run(self) -> None:
        try:
            while self._schedule.wait(self._calls.connections.credentials_stamp):
                self._step()
        finally:
            self._calls.remove_observer(self._on_revision)
            self._heartbeats.close()
            self.updates.worker.close()
            if self._schedule.state is not SessionState.CLOSED:
                self._on_end()

    def _step(self) -> None:
        """Sends one heartbeat or registration, and schedules the next.

        Never raises, because an exception would terminate the session's thread and silently stop the heartbeats.
        """
        stamp = self._calls.connections.credentials_stamp()
        self._schedule.stamp_at_fault = None
        try:
            self.updates.check_address(self.notifier)
            with self._call_lock:
                if self._schedule.state is SessionState.REGISTERED:
                    self._send_heartbeat()
                elif not self._schedule.state.is_terminal:
                    self._rejoin()
            self.notifier.warn_about_expiry(self._calls.connections)
        except (GatewayError, CredentialsError) as e:
            if self._is_revoked(e, stamp):
                _log.error("Node %s was revoked: %s", self.node_id, e)
                self._end(SessionState.EVICTED)
            elif not self._schedule.state.is_terminal:
                self._on_failure(e, stamp)
        except Exception:  # pylint: disable=broad-except
            if not self._schedule.state.is_terminal:
                _log.exception("Unexpected error in the session of node %s; the session continues", self.node_id)
                self._schedule.step_in(self.heartbeat_interval)
        while self._details.refusals and not self._schedule.state.is_terminal:
            self.notifier.update_refused(self._details.refusals.popleft())

    def _is_revoked(self, failure: Failure, stamp_before_call: object) -> bool:
        """Returns whether a failed call shows that the node was revoked, so that its session must end.

        The gateway reports a revocation by refusing either the call itself or the attempt to renew expired credentials
        (see LOCKED_OUT).

        Despite such a refusal, the result is False in two cases. If the node has never registered or been a member, the
        application receives an exception instead. If the credential files changed during the call, the revocation may
        apply only to the previous certificate.
        """
        return (
            isinstance(failure, GatewayError)
            and failure.reason in (REVOKED, *LOCKED_OUT)
            and (self.latest is not None or self.registrar.member_of_epoch != 0)
            and self._calls.connections.credentials_stamp() == stamp_before_call
        )

    def _send_heartbeat(self) -> bool:
        self._is_heartbeat_due = False
        accepted_at = self._details.accepted_at
        # Let this heartbeat carry the update check if the next one could be too late for it.
        check = self._calls.check_due_within(grid.max_delay(self.heartbeat_interval))
        reply = self._heartbeats.send(self.registrar.heartbeat_request(check), self._call_timeout())
        self._on_response()
        if reply.status != "acknowledged":
            if not self._end_if_final(reply.ended):
                self._register_again(has_lost_lease=reply.ended in (pb.SESSION_END_EXPIRED, pb.SESSION_END_UNKNOWN))
            return False
        if reply.epoch > self.registration.epoch:
            with self.registrar.lock:
                pass  # An update in flight may have received the new epoch's grant, so wait for its reply.
        while self.updates.replies:
            self._on_updated(self.updates.replies.popleft())
        self._follow_timing(reply)
        if reply.epoch > self.registration.revision.epoch:
            self.registrar.presented_epoch = 0
            self._register_again(has_lost_lease=False)
        else:
            self._awaits_first_heartbeat = False
            if check:
                check.on_answer(reply)
            if self._details.on_heartbeat(Revision._of(reply), accepted_at):
                # The reply suggests that the gateway has lost an update of the node's details, so send them again, at a
                # limited rate. If gateways with different histories answer in turn, every reply could suggest a lost
                # update, and resending without a limit would be a busy loop.
                self.updates.is_throttled = True
                self.updates.worker.start()
            self._schedule_heartbeat()
            self.updates.worker.wake()
        return True

    def _follow_timing(self, reply: pb.HeartbeatResponse) -> None:
        known = self.registration
        interval = reply.heartbeat_interval_ms / 1000 or known.heartbeat_interval
        timeout = reply.node_timeout_ms / 1000 or known.node_timeout
        if (interval, timeout) != (known.heartbeat_interval, known.node_timeout):
            self.registrar.latest = dataclasses.replace(known, heartbeat_interval=interval, node_timeout=timeout)

    def _end_if_final(self, cause: int) -> bool:
        """Ends the loop if the node must not register again, and returns whether the loop has ended.

        ``cause`` is the reason that the gateway has given for the end of the node's session.
        """
        if cause == pb.SESSION_END_REPLACED:
            self._end(SessionState.REPLACED)
        elif cause == pb.SESSION_END_REMOVED:
            self._end(SessionState.EVICTED)
        elif cause == pb.SESSION_END_RESET and self.registrar.member_of_epoch != 0:
            # A member must not register again after RESET, because its cluster has ended. It cannot rely on the gateway
            # to refuse it: the gateway can cancel a bootstrap grant without changing the epoch, and would then accept
            # the registration.
            self._end(SessionState.EPOCH_ENDED)
        elif cause == pb.SESSION_END_RESET:
            self.registrar.presented_epoch = 0
        return self._schedule.state.is_terminal

    def _end(self, state: SessionState) -> None:
        if self._schedule.transition_to(state):
            exit_report.forget(self.departure)
            self.notifier.session_ended(state, self.end_description)

    def _register_again(self, has_lost_lease: bool) -> None:
        was_registered = self._schedule.state is SessionState.REGISTERED
        self.registrar.renew_incarnation()
        if self._schedule.transition_to(SessionState.REJOINING) and was_registered and has_lost_lease:
            self.notifier.lease_lost()
        if not self._schedule.state.is_terminal:  # The listener may have closed the session.
            _log.info("The registration of node %s is no longer valid; registering again", self.node_id)
            self._rejoin()

    def _rejoin(self) -> None:
        """Registers in the background. Ends the loop if the gateway refuses a member of an earlier epoch (B7)."""
        try:
            registration = self._register_with_acceptable_details()
        except GatewayError as e:
            if e.reason != "EPOCH_ENDED":
                raise
            if self.latest is not None:  # The previous session may still be listed.
                self.departure.leave(self._call_timeout())
            self._end(SessionState.EPOCH_ENDED)
        else:
            self._on_registered(registration)

    def _register_with_acceptable_details(self) -> Registration:
        """Registers the node. If the gateway refuses a pending update, registers with the last accepted details."""
        try:
            return self._register(self._call_timeout())
        except GatewayError as e:
            if not self._details.has_alternative_after(e):
                raise
            return self._register(self._call_timeout())

    def _register(self, timeout: float) -> Registration:
        try:
            return self.registrar.send(timeout, self.registrar.incarnation)
        except GatewayError as e:
            if e.code == "FAILED_PRECONDITION" and e.reason not in ("EPOCH_ENDED", "EPOCH_UNKNOWN", "RUN_CONFLICT"):
                return self._resolve_in_doubt(e, timeout)
            raise

    def _resolve_in_doubt(self, refusal: GatewayError, timeout: float) -> Registration:
        """Handles the case in which a registration's reply was lost, and the gateway then refused the retry.

        The refusal means that the first attempt did create a session, which has since ended. This method sends a
        heartbeat to find out why. If that reason ends the loop, the method raises ``refusal``. Otherwise it registers
        again with a new session id (incarnation).
        """
        reply = self._calls.call(HEARTBEAT, self.registrar.heartbeat_request(), self._call_timeout())
        if self._end_if_final(reply.ended):
            raise refusal
        self.registrar.renew_incarnation()
        return self.registrar.send(timeout, self.registrar.incarnation)

    def _on_registered(self, registration: Registration) -> None:
        self._connected_since = time.monotonic()
        self.registrar.accept(registration)
        self.latest_revision = registration.revision
        if not self._schedule.transition_to(SessionState.REGISTERED):
            return
        self._on_response()
        self.updates.worker.wake()
        self.notifier.registered(registration)
        # Send the first heartbeat immediately, because it opens the heartbeat stream, and the gateway detects a crash
        # of this process when that stream closes. However, if the gateway refused the very first heartbeat of the
        # previous session, wait for a normal interval. The gateway's address may lead to two gateways with different
        # registries, each of which refuses the other's sessions. Without the wait, the node would then register in a
        # busy loop.
        if not self._awaits_first_heartbeat:
            self._is_heartbeat_due = True
        self._awaits_first_heartbeat = True
        self._schedule_heartbeat()

    def _schedule_heartbeat(self) -> None:
        """Schedules the next heartbeat after the normal interval.

        It is sent immediately instead if :meth:`send_heartbeat_soon` was called, or if a reply has shown a higher epoch
        in the meantime.
        """
        known = self.registration.revision
        with self._schedule.lock:
            has_epoch_ended = self._seen_epochs.get(known.registry_id, 0) > known.epoch
            self._seen_epochs.clear()
            is_due = self._is_heartbeat_due or has_epoch_ended
            self._schedule.step_in(0.0 if is_due else grid.delay(self.heartbeat_interval, time.time()))

    def _on_revision(self, revision: Revision, _reply: object) -> None:
        """Handles the revision from any reply. Schedules an immediate heartbeat if a new epoch has begun (B5)."""
        self.latest_revision = revision
        with self._schedule.lock:
            seen = self._seen_epochs.get(revision.registry_id, 0)
            self._seen_epochs[revision.registry_id] = max(seen, revision.epoch)
            if self._schedule.state is SessionState.REGISTERED and revision.epoch > self.registration.revision.epoch:
                self._schedule.step_in(0.0)

    def _on_stream_broken(self, cause: GatewayError) -> None:
        """Handles a broken heartbeat stream by scheduling an early heartbeat, which opens a new stream.

        Runs on the thread that was reading the broken stream.
        """
        if self._schedule.state is SessionState.REGISTERED:
            self._schedule.honor_retry_delay(cause)
            self._schedule.step_in(min(INITIAL_BACKOFF * jitter.uniform(0.2, 1.0), self.heartbeat_interval))

    def _on_failure(self, cause: Failure, stamp: object) -> None:
        """Reports a failed heartbeat or registration, and schedules a retry.

        ``stamp`` identifies the version of the credential files before the failed attempt. Some failures, such as
        invalid credentials, last until someone fixes their cause. After such a failure, the session retries only after
        a long backoff, or as soon as the files no longer match ``stamp``.
        """
        self.notifier.record_failure(cause)
        if needs_intervention(cause):
            self._schedule.stamp_at_fault = stamp
        if isinstance(cause, GatewayError):
            self._schedule.honor_retry_delay(cause)
        self._schedule.step_in(self._backoff(cause, self.heartbeat_interval))

    def _on_response(self) -> None:
        if self.notifier.outage is not None:
            self._connected_since = time.monotonic()
        self._failures = 0
        self.notifier.record_response()

    def _backoff(self, failure: Failure, max_backoff: float) -> float:
        """Counts a failure, and returns the seconds to wait before the next retry."""
        lease = float("inf") if self.latest is None else self.latest.node_timeout
        self._failures += 1
        return retry_delay(failure, self._failures - 1, max_backoff, lease)

    def _call_timeout(self) -> float:
        """Returns the timeout of a background call, in seconds.

        The timeout is at most about one heartbeat interval, so that a call that hangs does not delay the next attempt.
        """
        return min(self._calls.timeout, max(_MIN_CALL_TIMEOUT, self.heartbeat_interval))


def _may_have_been_applied(error: BaseException) -> bool:
    """Returns whether a call was interrupted or may have lost its reply, instead of being refused."""
    if isinstance(error, GatewayError):
        return error.is_transient and error.code in ("UNAVAILABLE", "DEADLINE_EXCEEDED")
    return not isinstance(error, CredentialsError)
