"""Makes sure that the gateway learns when the program has given up a session (B4).

A waiting node takes the living process of a former member on its machine for a paused member. A program that lives on,
such as a notebook or a worker that loops over runs, would therefore block the next cluster until it exits.
"""

import logging
from typing import Callable, List, Optional, Sequence

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.connection.calls import REMOVE_NODE, REPORT_EXIT, Method
from rollcall.v1 import gateway_pb2 as pb

from .late_report import LateReport, Request, is_worth_repeating, pause_after
from .registrar import Registrar
from .schedule import Schedule
from .session_events import SessionState

_log = logging.getLogger("rollcall")


class Departure:
    """Deregisters one node. Call its methods only when the node's loop will not register again."""

    def __init__(self, registrar: Registrar, schedule: Schedule, on_reported: Callable[["Departure"], None]) -> None:
        self.registrar = registrar
        self.schedule = schedule
        self.is_retiring = False
        self.failure = ""
        """The failure that the deregistration reports, or an empty string for an orderly stop (H2)."""
        self.has_local_rival = False
        """Whether another client of this process has begun a later session of the same node."""
        self._calls = registrar.calls
        self._on_reported = on_reported
        self._is_settled = False  # Whether the deregistration is done, is unnecessary, or is left to a thread.
        self._pause = 0.0
        self._report: Optional[LateReport] = None

    def removals(self) -> List[pb.RemoveNodeRequest]:
        """Returns a request for each session id that the gateway may have recorded."""
        registrar = self.registrar
        failure = "" if self.is_retiring else self.failure
        return [
            pb.RemoveNodeRequest(
                node_id=registrar.node_id,
                incarnation=incarnation,
                retire=self.is_retiring,
                failure=failure,
                last_update=registrar.unsent_update if failure else None,
            )
            for incarnation in registrar.listed_incarnations
        ]

    def leave(self, timeout: float) -> None:
        """Makes one attempt to deregister. ``timeout`` applies to each call."""
        try:
            for request in self.removals():
                self._calls.call(REMOVE_NODE, request, timeout)
        except (GatewayError, CredentialsError, ValueError) as e:
            _log.info(
                "Node %s could not deregister, so it may stay registered until its lease expires: %s",
                self.registrar.node_id,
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
        registrar = self.registrar
        if not self._is_settled and self._report is None and self._may_block_next_cluster:
            requests = [
                pb.ReportExitRequest(node_id=registrar.node_id, incarnation=incarnation)
                for incarnation in registrar.listed_incarnations
            ]
            self._send_late(REPORT_EXIT, requests, registrar.registration.node_timeout)

    def settle(self) -> None:
        """Sends nothing further in the background, because the gateway no longer waits for this session."""
        self._is_settled = True
        if self._report is not None and not self._calls.connections.is_inherited:
            self._report.cancel()

    @property
    def _may_block_next_cluster(self) -> bool:
        """Only a reset ends a cluster with disks, and a node that is not leader-eligible is not a member (B8)."""
        registrar = self.registrar
        return (
            not self._calls.connections.is_inherited
            and registrar.details.latest.leader_eligible
            and not registrar.has_disk
            and registrar.latest is not None
            and self.schedule.state in (SessionState.CLOSED, SessionState.REPLACED)
        )

    def _send_late(self, method: Method, requests: Sequence[Request], delay: float) -> None:
        self._report = LateReport(self._calls, method, requests, delay, lambda: self._on_reported(self))
        try:
            self._report.start()
        except RuntimeError as e:  # Python 3.12 starts no threads while the process exits, which ends the wait anyway.
            _log.info("Node %s cannot report in the background that it has stopped: %s", self.registrar.node_id, e)
