"""A node's registration, as the application sees it."""

from datetime import datetime
from typing import Mapping, Optional, Sequence, Tuple

from ._internal.base import arguments
from ._internal.base.model import LeaderReport, Registration, Revision, leader_id_of
from ._internal.connection.calls import REPORT_READY, UPDATE_LEADER, Calls
from ._internal.session.failure import failure_of
from ._internal.session.session_events import SessionState
from ._internal.session.session_loop import SessionLoop
from .v1 import gateway_pb2 as pb


class NodeSession:
    """A node's registration, kept alive by a background thread. Thread-safe.

    The session ends if another process registers as the same node, or if the node is evicted. To form a cluster, use a
    :class:`ClusterMember` instead.

    When the session is used as a context manager, leaving the block closes the session and removes the node. If the
    block raises an exception, the session reports it to the gateway as the node's failure, as
    :meth:`ClusterMember.fail` does.
    """

    def __init__(self, calls: Calls, loop: SessionLoop) -> None:
        self._calls = calls
        self._loop = loop

    @property
    def state(self) -> SessionState:
        return self._loop.state

    @property
    def disconnected_since(self) -> Optional[datetime]:
        """The time at which the current outage began, or None if the gateway is responding."""
        return self._loop.notifier.disconnected_since

    @property
    def _last_response_at(self) -> float:
        """The time of the gateway's last response to this session, in seconds since the Unix epoch."""
        return self._loop.notifier.last_response_at

    @property
    def registration(self) -> Registration:
        """The gateway's response to this session's latest registration."""
        return self._loop.registration

    @property
    def _latest_revision(self) -> Revision:
        """The namespace revision from the most recent reply that the client received from the gateway."""
        return self._loop.latest_revision or self.registration.revision

    @property
    def _heartbeat_interval(self) -> float:
        """The interval between heartbeats, in seconds.

        Defaults to the interval that the gateway specifies. A shorter value can be set; a longer value has no effect.
        """
        return self._loop.heartbeat_interval

    @_heartbeat_interval.setter
    def _heartbeat_interval(self, seconds: float) -> None:
        self._loop.heartbeat_interval = arguments.seconds("heartbeat_interval", seconds)

    @property
    def node_id(self) -> int:
        return self._loop.node_id

    def update(
        self,
        *,
        address: Optional[Tuple[str, int]] = None,
        capabilities: Optional[Sequence[str]] = None,
        metadata: Optional[Mapping[str, str]] = None,
    ) -> None:
        """Replaces the given details of the node, and keeps the others. Never blocks.

        The session sends the details in the background, and retries if the gateway is unreachable or the node has
        exceeded its rate limit. It sends only the latest details, so peers may not see every intermediate value. Once
        the node has hit its rate limit, its updates are sent two seconds apart. If the gateway refuses the details, the
        listener receives :meth:`SessionListener.update_refused`.

        Raises ValueError if the session has ended or the details are invalid. A node may have 64 capabilities, and 64
        metadata entries with 16 KiB in total. Names have 1 to 128 printable characters, and values at most 1,024.
        """
        self._loop.update(address, capabilities, metadata)

    def _heartbeat(self) -> bool:
        """Sends a heartbeat immediately, and returns whether it was acknowledged. Raises GatewayError.

        After ``_abandon()``, this method still renews the lease, but never registers the node again.
        """
        return self._loop.heartbeat()

    def close(self) -> None:
        """Stops the heartbeats and deregisters the node. Never raises GatewayError."""
        self._loop.close()

    def _fail(self, error: Optional[BaseException]) -> None:
        self._loop.departure.failure = failure_of(error)
        self.close()

    def _abandon(self) -> None:
        """Stops the heartbeats, but leaves the node registered until its lease expires."""
        self._loop.close(remove=False)

    def __enter__(self) -> "NodeSession":
        return self

    def __exit__(self, _type: object, error: Optional[BaseException], _traceback: object) -> None:
        self._fail(error)


class EligibleSession(NodeSession):
    """A leader-eligible session without the ready step (B6), for :mod:`rollcall.legacy` and torchrun."""

    def update_now(
        self,
        address: Optional[Tuple[str, int]] = None,
        capabilities: Optional[Sequence[str]] = None,
        metadata: Optional[Mapping[str, str]] = None,
    ) -> Registration:
        """Like :meth:`update`, but sends the details on the calling thread, in a single attempt.

        Raises GatewayError if the attempt fails. If the failure is transient, the session keeps the new details, and
        sends them with its next registration or update.
        """
        return self._loop.update_now(address, capabilities, metadata)

    def present_epoch_if_replaced(self, revision: Revision) -> None:
        """Makes the node present its epoch if a reply comes from a gateway that was restored or has lost its data.

        That gateway may not know the node's cluster, and would otherwise let another node create a second one (B11).
        """
        latest = self._loop.registration
        if revision.registry_id != latest.revision.registry_id:
            self._loop.registrar.presented_epoch = latest.epoch

    def report_unready(self, timeout: float) -> None:
        """Marks the member as unready (B9). Also works after ``_abandon()``. Raises GatewayError."""
        request = pb.ReportReadyRequest(
            node_id=self.node_id,
            incarnation=self._loop.registrar.incarnation,
            epoch=self._loop.registrar.member_of_epoch,
            unready=True,
        )
        self._calls.call(REPORT_READY, request, timeout)

    def report_leader(self, leader_id: int, term: Optional[int] = None) -> LeaderReport:
        """Reports the leader to the gateway, optionally with the leader's Raft term. Raises GatewayError.

        If ``term`` is given and the gateway accepts the report, the node becomes a member of the current epoch: it is
        never chosen to bootstrap again, and its session ends with that epoch (B7).
        """
        leader_id, term = arguments.node_id("leader_id", leader_id), arguments.term(term)
        request = pb.UpdateLeaderRequest(leader_id=leader_id, incarnation=self._loop.registrar.incarnation, term=term)
        reply = self._calls.call(UPDATE_LEADER, request)
        report = LeaderReport(
            reply.status == "updated", leader_id_of(reply), reply.term, reply.message, Revision._of(reply)
        )
        if report.accepted and term is not None:
            self._loop.registrar.member_of_epoch = reply.epoch
        return report
