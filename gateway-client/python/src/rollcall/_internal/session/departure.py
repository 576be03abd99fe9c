"""Makes sure that the gateway learns when the program has given up a session (B4).

A waiting node takes the living process of a former member on its machine for a paused member. A program that lives on,
such as a notebook or a worker that loops over runs, would therefore block the next cluster until it exits.
"""

import logging
from typing import TYPE_CHECKING, List, Optional, Sequence

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.connection.calls import REMOVE_NODE, REPORT_EXIT, Calls, Method
from rollcall.v1 import gateway_pb2 as pb

from . import exit_report
from .late_report import LateReport, Request, is_worth_repeating, pause_after
from .session_events import SessionState

if TYPE_CHECKING:
    from .session_loop import SessionLoop

_log = logging.getLogger("rollcall")


class Departure:
    """Deregisters one node. Call its methods only when the node's loop will not register again."""

    def __init__(self, session: "SessionLoop", calls: Calls, is_leader_eligible: bool) -> None:
        self._session = session
        self._calls = calls
        self._is_leader_eligible = is_leader_eligible
        self._is_settled = False  # Whether the deregistration is done, is unnecessary, or is left to a thread.
        self._pause = 0.0
        self._report: Optional[LateReport] = None

    def removals(self) -> List[pb.RemoveNodeRequest]:
        """Returns a request for each session id that the gateway may have recorded."""
        session = self._session
        failure = "" if session.is_retiring else session.failure
        return [
            pb.RemoveNodeRequest(
                node_id=session.node_id,
                incarnation=incarnation,
                retire=session.is_retiring,
                failure=failure,
                last_update=session.unsent_update if failure else None,
            )
            for incarnation in session.listed_incarnations
        ]

    def leave(self, timeout: float) -> None:
        """Makes one attempt to deregister. ``timeout`` applies to each call."""
        try:
            for request in self.removals():
                self._calls.call(REMOVE_NODE, request, timeout)
        except (GatewayError, CredentialsError, ValueError) as e:
            _log.info(
                "Node %s could not deregister, so it may stay registered until its lease expires: %s",
                self._session.node_id,
                e,
            )
            if is_worth_repeating(e):
                self._pause = pause_after(e, 0)
                return
        self.settle()

    def leave_in_background(self) -> None:
        """Deregisters as soon as the gateway can be reached, unless that has been settled. Never blocks."""
        if not self._is_settled and self._may_block_next_cluster:
            self.settle()
            self._send_late(REMOVE_NODE, self.removals(), self._pause)

    def report_exit_after_lease(self) -> None:
        """Ends the wait for this process after a node timeout, for a node that stays registered until then.

        The node's server may still be running. Unlike a deregistration, the report leaves it to be probed.
        """
        session = self._session
        if not self._is_settled and self._report is None and self._may_block_next_cluster:
            requests = [
                pb.ReportExitRequest(node_id=session.node_id, incarnation=incarnation)
                for incarnation in session.listed_incarnations
            ]
            self._send_late(REPORT_EXIT, requests, session.registration.node_timeout)

    def settle(self) -> None:
        """Sends nothing further in the background, because the gateway no longer waits for this session."""
        self._is_settled = True
        if self._report is not None and not self._calls.connections.is_inherited:
            self._report.cancel()

    @property
    def _may_block_next_cluster(self) -> bool:
        """Only a reset ends a cluster with disks, and a node that is not leader-eligible is not a member (B8)."""
        session = self._session
        return (
            not self._calls.connections.is_inherited
            and self._is_leader_eligible
            and not session.has_disk
            and session.latest is not None
            and session.state in (SessionState.CLOSED, SessionState.REPLACED)
        )

    def _send_late(self, method: Method, requests: Sequence[Request], delay: float) -> None:
        self._report = LateReport(self._calls, method, requests, delay, lambda: exit_report.forget(self._session))
        try:
            self._report.start()
        except RuntimeError as e:  # Python 3.12 starts no threads while the process exits, which ends the wait anyway.
            _log.info("Node %s cannot report in the background that it has stopped: %s", self._session.node_id, e)
