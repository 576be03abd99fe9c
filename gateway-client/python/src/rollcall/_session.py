"""A node's registration, as the application sees it."""

from datetime import datetime
from typing import Mapping, Optional, Sequence, Tuple

from . import _arguments
from ._calls import UPDATE_LEADER, Calls
from ._model import LeaderReport, Registration, Revision, leader_id_of
from ._session_events import SessionState
from ._session_loop import SessionLoop
from .v1 import gateway_pb2 as pb


class NodeSession:
    """A node's registration, kept alive by a background thread. Thread-safe.

    The session ends if another process registers as the same node, or if the node is removed. To form a cluster, use
    a :class:`ClusterMember` instead.

    When the session is used as a context manager, leaving the block closes the session and removes the node.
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
        self._loop.heartbeat_interval = _arguments.seconds("heartbeat_interval", seconds)

    @property
    def node_id(self) -> int:
        return self._loop.node_id

    def update(
        self,
        address: Optional[Tuple[str, int]] = None,
        capabilities: Optional[Sequence[str]] = None,
        metadata: Optional[Mapping[str, str]] = None,
    ) -> Registration:
        """Updates the node's details and sends them to the gateway. An argument of None leaves that detail unchanged.

        Raises GatewayError. After a transient failure, the next registration sends the new details, and returns to the
        last accepted details if the gateway refuses the new ones. After any other failure, or if the details exceed the
        metadata quota, the previous details are restored.
        """
        return self._loop.update(address, capabilities, metadata)

    def _heartbeat(self) -> bool:
        """Sends a heartbeat immediately, and returns whether it was acknowledged. Raises GatewayError.

        After ``close(remove=False)``, this method still renews the lease, but never registers the node again.
        """
        return self._loop.heartbeat()

    def close(self, remove: bool = True) -> None:
        """Stops the heartbeats, and removes the node unless ``remove`` is false. Never raises GatewayError."""
        self._loop.close(_arguments.instance("remove", remove, bool))

    def __enter__(self) -> "NodeSession":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class EligibleSession(NodeSession):
    """A leader-eligible session without the ready step (B6), for :mod:`rollcall.legacy` and torchrun."""

    def report_leader(self, leader_id: int, term: Optional[int] = None) -> LeaderReport:
        """Reports the leader to the gateway, optionally with the leader's Raft term. Raises GatewayError.

        If ``term`` is given and the gateway accepts the report, the node becomes a member of the current epoch: it is
        never chosen to bootstrap again, and its session ends with that epoch (B7).
        """
        leader_id, term = _arguments.node_id("leader_id", leader_id), _arguments.term(term)
        request = pb.UpdateLeaderRequest(leader_id=leader_id, incarnation=self._loop.incarnation, term=term)
        reply = self._calls.call(UPDATE_LEADER, request)
        report = LeaderReport(reply.status == "updated", leader_id_of(reply), reply.term, reply.message)
        if report.accepted and term is not None:
            self._loop.member_of_epoch = reply.epoch
        return report
