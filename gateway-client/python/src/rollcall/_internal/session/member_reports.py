"""Sends a cluster member's ready report, and after that its leader report, in the background."""

import logging
import threading
from dataclasses import dataclass
from typing import Callable, NamedTuple, Optional

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.base.model import ClusterStart, Registration
from rollcall._internal.concurrent.backoff import Failure, retry_delay
from rollcall._internal.connection.calls import REPORT_READY, UPDATE_LEADER, Calls
from rollcall._internal.watch.view import ClusterView
from rollcall.v1 import gateway_pb2 as pb

from .session_loop import SessionLoop

_log = logging.getLogger("rollcall")
_MAX_BACKOFF = 5.0


@dataclass
class ReadyReport:
    """A ready report, which is pending until the gateway acknowledges it or refuses it permanently."""

    start: ClusterStart
    has_been_ready: bool
    is_acknowledged: bool = False
    refusal: Optional[GatewayError] = None
    refused_in: Optional[Registration] = None

    @property
    def is_pending(self) -> bool:
        return not self.is_acknowledged and self.refusal is None


class _Leader(NamedTuple):
    id: int
    term: Optional[int]
    is_withdrawn: bool = False

    def is_undone_in(self, view: ClusterView, own_id: int) -> bool:
        """Returns whether the view shows that the gateway no longer reflects this leader report, so it must be resent.

        An operator may have cleared the leader (L1), or an older request of this node may have arrived late.
        """
        term = self.term or 0
        if self.is_withdrawn:
            return view.leader_id == own_id and view.term <= term
        return view.term < term or (view.term == term and self.id == own_id and view.leader_id is None)


class MemberReports:
    """Retries each report until the gateway has responded to it. Thread-safe; only :meth:`close` blocks.

    ``on_result`` is called when a ready report is no longer pending.
    """

    def __init__(self, calls: Calls, loop: SessionLoop, on_result: Callable[[], None]) -> None:
        self.failure: Optional[Failure] = None
        """The reason why a report is being retried, or None."""
        self._calls = calls
        self._loop = loop
        self._on_result = on_result
        self._lock = threading.RLock()  # Never held during a call.
        self._is_declared_unready = False
        self._ready: Optional[ReadyReport] = None
        self._leader: Optional[_Leader] = None
        # The registration during which the gateway settled the leader report, which means that it gave an answer that a
        # retry would not change. The report is not repeated while that registration lasts. After a new registration it
        # is sent again, because the gateway forgets the leader when the leader's session ends (L3).
        self._settled_in: Optional[Registration] = None
        self._answered_at = 0  # The revision in the reply that settled the leader report.
        self._undone_at = 0  # The revision of the latest view that has contradicted that report since it was sent.
        self._failures = 0
        self._has_news = threading.Event()
        self._thread = threading.Thread(target=self._run, name=f"rollcall-reports-{loop.node_id}", daemon=True)
        loop.updates.on_address_change = self._update_readiness

    def start(self) -> None:
        self._thread.start()

    def report_ready(self, start: ClusterStart, has_been_ready: bool) -> ReadyReport:
        with self._lock:
            report = self._ready
            if report is None or report.refusal or (report.is_pending and not is_same_cluster(report.start, start)):
                report = self._ready = ReadyReport(start, has_been_ready)
                self.send_soon()
            return report

    def set_unready(self, is_unready: bool, reason: str) -> None:
        with self._lock:
            self._loop.updates.set_unready_reason(reason if is_unready else "")
            self._is_declared_unready = is_unready
            self._update_readiness()

    def _update_readiness(self) -> None:
        """Makes the member unready while the application declares it so, or its address is lost."""
        with self._lock:
            is_unready = self._is_declared_unready or self._loop.updates.is_address_lost
            if is_unready != self._loop.registrar.is_unready:
                self._loop.registrar.is_unready = is_unready
                self._repeat_ready()

    def _repeat_ready(self) -> None:
        """Sends the ready report again, with the member's current state (ready or unready).

        Does nothing while the node's very first ready report is pending, because a caller is waiting for its result.
        """
        if self._ready is not None and (self._ready.has_been_ready or self._ready.is_acknowledged):
            self._ready, self._settled_in = ReadyReport(self._ready.start, True), None
            self.send_soon()

    def is_refused(self, start: ClusterStart) -> bool:
        """Returns whether the gateway has refused the ready report for ``start`` because its epoch has ended.

        A refusal from before the latest registration does not count.
        """
        report = self._ready
        if report is None or report.refusal is None or report.refused_in is None:
            return False
        # A refusal no longer applies once the node has registered again. To detect that, compare the identity of the
        # registrations' revision objects. Comparing the Registration objects would not work, because the session also
        # replaces its Registration with a copy when the heartbeat interval changes.
        if report.refused_in.revision is not self._loop.registration.revision:
            return False
        return report.refusal.reason == "EPOCH_ENDED" and is_same_cluster(report.start, start)

    def report_leader(self, leader_id: int, term: Optional[int]) -> None:
        with self._lock:
            if self._leader != _Leader(leader_id, term):
                self._leader, self._settled_in = _Leader(leader_id, term), None
                self.send_soon()

    def withdraw_leader(self) -> None:
        with self._lock:
            if self._leader is not None and not self._leader.is_withdrawn:
                self._leader, self._settled_in = self._leader._replace(is_withdrawn=True), None
                self.send_soon()

    def clear_leader(self) -> None:
        with self._lock:
            self._leader = None

    def on_view(self, view: ClusterView) -> None:
        """Sends the ready or leader report again if the view shows that the gateway no longer reflects it."""
        node = view.all_nodes.get(self._loop.node_id)
        with self._lock:
            if node is not None and node.is_live and node.unready != self._loop.registrar.is_unready:
                self._repeat_ready()
            if self._leader is not None and self._leader.is_undone_in(view, self._loop.node_id):
                self._undone_at = view.revision.number
                self._repeat_if_undone()

    def _repeat_if_undone(self) -> None:
        if self._settled_in is not None and self._undone_at > self._answered_at:
            self._settled_in = None
            self.send_soon()

    def send_soon(self) -> None:
        """Wakes the thread, so that it sends any report that is due. Must also be called after each registration."""
        self._has_news.set()

    def close(self) -> None:
        """Waits for the background thread to terminate. Call this only after the SessionLoop has ended."""
        self.send_soon()
        if self._thread.is_alive():
            self._thread.join()

    def _run(self) -> None:
        while not self._loop.state.is_terminal:
            self._has_news.wait(self._step())
            self._has_news.clear()

    def _step(self) -> Optional[float]:
        """Sends what is due. Returns the seconds until the next step, or None if nothing has to be repeated."""
        ready, registration = self._ready, self._loop.latest
        if ready is None or registration is None:
            return None
        try:
            if ready.is_pending:
                self._send_ready(ready, registration)
            must_repeat = (
                ready.is_acknowledged and not self._loop.registrar.is_unready and self._send_leader(registration)
            )
        except (GatewayError, CredentialsError) as e:
            _log.debug("A report of node %s failed; retrying: %s", self._loop.node_id, e)
            self.failure = e
            self._failures += 1
            max_backoff = min(_MAX_BACKOFF, self._loop.heartbeat_interval)
            return retry_delay(e, self._failures - 1, max_backoff, registration.node_timeout)
        except Exception:  # pylint: disable=broad-except
            _log.exception("Unexpected error in a report of node %s; retrying", self._loop.node_id)
            return _MAX_BACKOFF
        self.failure, self._failures = None, 0
        return self._loop.heartbeat_interval if must_repeat or ready.is_pending else None

    def _send_ready(self, report: ReadyReport, registration: Registration) -> None:
        request = pb.ReportReadyRequest(
            node_id=self._loop.node_id,
            incarnation=registration.incarnation,
            epoch=report.start.epoch,
            bootstrapped=report.start.is_bootstrap and not report.has_been_ready,
            unready=self._loop.registrar.is_unready,
            has_disk=self._loop.registrar.has_disk,
        )
        try:
            self._calls.call(REPORT_READY, request)
        except GatewayError as e:
            if e.reason != "EPOCH_ENDED" or report.has_been_ready:
                # Raising makes the thread retry the report. If the node has been ready before, even EPOCH_ENDED is
                # retried until the session ends, because no caller is waiting to receive that refusal.
                raise
            report.refused_in, report.refusal = registration, e
        else:
            # The node may have registered with a new session while this call was in flight. That session is still
            # listed as joining, so mark_ready returns False, and the report is sent again.
            report.is_acknowledged = self._loop.registrar.mark_ready(registration.incarnation, report.start.epoch)
            with self._lock:
                # The readiness may have changed during the very first report, which _repeat_ready does not replace.
                if request.unready != self._loop.registrar.is_unready:
                    self._repeat_ready()
        self._on_result()

    def _send_leader(self, registration: Registration) -> bool:
        """Sends the leader report if it is due, and returns whether it must be repeated."""
        with self._lock:
            leader = self._leader
            if leader is None or self._settled_in is registration:
                return False
            self._undone_at = 0
        request = pb.UpdateLeaderRequest(
            leader_id=leader.id, incarnation=registration.incarnation, term=leader.term, withdraw=leader.is_withdrawn
        )
        reply = self._calls.call(UPDATE_LEADER, request)
        # A report without a term is always repeated, so that the gateway can detect a split (L5). One with a term is
        # repeated only if it may still succeed, for example after the reported leader has become ready.
        if not leader.is_withdrawn and (
            leader.term is None or (reply.status != "updated" and reply.term <= leader.term)
        ):
            return True
        with self._lock:
            if self._leader is leader:
                self._settled_in, self._answered_at = registration, reply.revision
                # The watch may already have shown a later change that undid this report, before this reply arrived.
                self._repeat_if_undone()
        return False


def is_same_cluster(first: ClusterStart, second: ClusterStart) -> bool:
    """Returns whether two :class:`ClusterStart` values refer to the same cluster.

    Equal epochs are not enough. The gateway can cancel a bootstrap grant without changing the epoch (B7), and the
    cluster that the node must then join is not the one that it was told to create.
    """
    return (first.epoch, first.is_bootstrap) == (second.epoch, second.is_bootstrap)
