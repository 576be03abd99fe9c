"""Immutable values that describe a namespace, as reported by the gateway."""

import enum
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any, Iterable, List, Mapping, Optional, Tuple, Union

from rollcall.v1 import gateway_pb2 as pb

# Limits a reported age to ten years, so that an extreme value cannot cause an overflow.
_MAX_AGE_SECONDS = 3650 * 86_400.0


def age_of(reply: Any) -> float:
    """Returns the age of the gateway's state in seconds, from a reply to a read or a watch message."""
    return max(0.0, min(_MAX_AGE_SECONDS, float(reply.state_age_ms) / 1000))


@dataclass(frozen=True)
class Revision:
    """The version of the namespace's state that a reply reflects.

    ``number`` counts the changes to the namespace. ``registry_id`` identifies the gateway's store. If the store is
    rolled back, revision numbers are reused, and ``branch`` distinguishes the new revisions from the old ones. Two
    revisions are comparable only if they have the same ``registry_id`` and ``branch``.
    """

    number: int
    epoch: int
    registry_id: str
    branch: int

    @classmethod
    def _of(cls, reply: Any) -> "Revision":
        return cls(reply.revision, reply.epoch, reply.registry_id, reply.branch)


class NodeStatus(str, enum.Enum):
    """The status of a node. Each constant compares equal to its string value, and prints as that value.

    OTHER stands for any status that this version of the client does not know.
    """

    ACTIVE = "active"
    SUSPECTED = "suspected"
    FAILED = "failed"
    OTHER = "other"

    def __str__(self) -> str:
        return str(self.value)


_STATUSES = {status.value: status for status in NodeStatus}


@dataclass(frozen=True)
class Node:
    """A registered node.

    ``incarnation`` identifies the node's current session, and ``epoch`` is the epoch in which that session registered.
    ``joining`` is true until the node reports ready; see :class:`ClusterMember`. ``leader_eligible`` is false for a
    node that can neither bootstrap nor lead the cluster. ``unready`` is true for a member that temporarily cannot
    serve. ``client_version`` is the Rollcall version of the node's client, or None if it sent none. ``run`` is the name
    of the node's run, or None for the unnamed run.
    """

    id: int
    host: str
    port: int
    status: NodeStatus
    capabilities: Tuple[str, ...]
    metadata: Mapping[str, str]
    last_seen: datetime
    joined_at: datetime
    incarnation: int
    revision: int
    epoch: int
    joining: bool
    leader_eligible: bool
    unready: bool
    client_version: Optional[str]
    run: Optional[str]

    @classmethod
    def _of(cls, node: pb.NodeInfo) -> "Node":
        return cls(
            node.node_id,
            node.ip_address,
            node.port,
            _STATUSES.get(node.status, NodeStatus.OTHER),
            tuple(node.capabilities),
            dict(node.metadata),
            datetime.fromtimestamp(node.last_seen, timezone.utc),
            datetime.fromtimestamp(node.join_timestamp, timezone.utc),
            node.incarnation,
            node.revision,
            node.epoch,
            node.joining,
            not node.leader_ineligible,
            node.unready,
            node.client_version or None,
            node.run or None,
        )

    @classmethod
    def _list_of(cls, nodes: Any) -> "List[Node]":
        return [cls._of(node) for node in nodes]

    def _is_visible_to(self, run: Optional[str]) -> bool:
        """Returns whether this node appears in the view of a member of the given run (B10).

        A node that is not leader-eligible and names no run, such as a dashboard, is visible to every run.
        """
        return self.run == run or (self.run is None and not self.leader_eligible)

    @property
    def is_live(self) -> bool:
        """Whether the node still holds a lease, that is, the gateway has not declared it failed."""
        return self.status != "failed"

    @property
    def address(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


class NodeList(List[Node]):
    """A list of the namespace's nodes at one ``revision``.

    ``age`` is 0 if the gateway's state is current, or else the seconds since the gateway lost contact with etcd.
    """

    def __init__(self, nodes: Iterable[Node], revision: Revision, age: float) -> None:
        super().__init__(nodes)
        self.revision = revision
        self.age = age

    @classmethod
    def _of(cls, reply: pb.GetNodesResponse) -> "NodeList":
        return cls(Node._list_of(reply.nodes), Revision._of(reply), age_of(reply))


@dataclass(frozen=True)
class LeaderConflict:
    """Two nodes were reported as the leader of one ``term``, so the cluster may have split (L2).

    ``leader_id`` is the leader that the gateway has recorded. The node ``reported_by`` then reported ``claimant_id`` as
    the leader, and the gateway refused that report. If ``term`` is 0, the two nodes each keep reporting themselves as
    the leader without a term (L5).
    """

    term: int
    leader_id: int
    claimant_id: int
    reported_by: int

    @classmethod
    def _of(cls, state: Union[pb.GetLeaderResponse, pb.LeaderState]) -> "Optional[LeaderConflict]":
        if not state.HasField("conflict"):
            return None
        conflict = state.conflict
        return cls(conflict.term, conflict.leader_id, conflict.claimant_id, conflict.reported_by)


@dataclass(frozen=True)
class Leadership:
    """The leader that the namespace's nodes have reported to the gateway.

    ``term`` is 0 if no term is recorded. ``age`` is as in :class:`NodeList`.
    """

    leader: Optional[Node]
    term: int
    conflict: Optional[LeaderConflict]
    revision: Revision
    age: float

    @classmethod
    def _of(cls, reply: pb.GetLeaderResponse) -> "Leadership":
        return cls(
            Node._of(reply.leader) if reply.HasField("leader") else None,
            reply.term,
            LeaderConflict._of(reply),
            Revision._of(reply),
            age_of(reply),
        )


def leader_id_of(reply: Union[pb.UpdateLeaderResponse, pb.GetStatsResponse]) -> Optional[int]:
    return reply.leader_node_id if reply.HasField("leader_node_id") else None


@dataclass(frozen=True)
class LeaderReport:
    """The gateway's response when a node reports which node is the leader.

    If the report was not ``accepted``, ``message`` gives the reason. ``leader_id`` is None if no leader is recorded.
    """

    accepted: bool
    leader_id: Optional[int]
    term: int
    message: str
    revision: Revision


@dataclass(frozen=True)
class Stats:
    """Namespace statistics.

    ``leader_id`` is None if there is no leader. ``uptime`` is the gateway uptime in seconds.
    ``bootstrap_policy`` is ``once`` or ``when-empty``. ``age`` is as in :class:`NodeList`.
    """

    total_nodes: int
    active_nodes: int
    suspected_nodes: int
    failed_nodes: int
    leader_id: Optional[int]
    term: int
    bootstrap_initiated: bool
    bootstrap_policy: str
    uptime: float
    revision: Revision
    age: float

    @classmethod
    def _of(cls, reply: pb.GetStatsResponse) -> "Stats":
        return cls(
            reply.total_nodes,
            reply.active_nodes,
            reply.suspected_nodes,
            reply.failed_nodes,
            leader_id_of(reply),
            reply.term,
            reply.bootstrap_initiated,
            reply.bootstrap_policy,
            reply.uptime,
            Revision._of(reply),
            age_of(reply),
        )


@dataclass(frozen=True)
class Health:
    """The result of a health check. ``time`` is the gateway's time. ``age`` is as in :class:`NodeList`."""

    status: str
    time: datetime
    version: str
    age: float

    @classmethod
    def _of(cls, reply: pb.HealthCheckResponse) -> "Health":
        return cls(
            reply.status,
            datetime.fromtimestamp(reply.timestamp, timezone.utc),
            reply.version,
            age_of(reply),
        )


@dataclass(frozen=True)
class Registration:
    """The gateway's response to a registration.

    If ``is_bootstrap`` is true, this node must bootstrap the cluster. At most one node per epoch is told to do so, and
    all other nodes join that node's cluster. ``members`` are the namespace's other nodes as of the registration. For a
    :class:`ClusterMember`, ``members`` is empty; use :attr:`ClusterMember.view` instead.

    ``heartbeat_interval`` and ``node_timeout`` are in seconds. If these settings of the namespace change, the session
    learns the new values from the reply to a heartbeat, and replaces this object with an updated copy.
    """

    node_id: int
    incarnation: int
    is_bootstrap: bool
    leader: Optional[Node]
    members: Tuple[Node, ...]
    term: int
    heartbeat_interval: float
    node_timeout: float
    revision: Revision
    _is_new: bool = field(repr=False)
    _message: str = field(repr=False)

    @property
    def epoch(self) -> int:
        return self.revision.epoch

    @classmethod
    def _of(cls, incarnation: int, reply: pb.RegisterNodeResponse) -> "Registration":
        return cls(
            reply.node_id,
            incarnation,
            reply.is_bootstrap,
            Node._of(reply.leader) if reply.HasField("leader") else None,
            tuple(Node._list_of(reply.nodes)),
            reply.term,
            reply.heartbeat_interval_ms / 1000 or 30.0,
            reply.node_timeout_ms / 1000 or 300.0,
            Revision._of(reply),
            reply.status == "registered",
            reply.message,
        )


@dataclass(frozen=True)
class ClusterStart:
    """Tells a node whether to create the cluster of ``epoch``, join it, or restart. See :class:`ClusterMember`.

    If ``is_restart`` is true, the node must start from its storage, because its :class:`EpochFile` names this epoch. If
    ``is_bootstrap`` is true as well, the node created the cluster, but stopped before its ready report was
    acknowledged.

    If ``is_restart`` is false, the node must create the cluster if ``is_bootstrap`` is true, or else join it through
    ``members``. These are the other ready members, ordered by id. A node that must join always gets at least one
    member. For a node that creates the cluster or restarts, ``members`` is empty.
    """

    epoch: int
    is_bootstrap: bool
    is_restart: bool
    members: Tuple[Node, ...]
