"""Decides from a view of the namespace which torchrun agents form the next round.

This module makes no calls to the gateway, and does not import torch.

A round is one start of a job's workers on a fixed set of agents, its members. The round's number is the namespace's
leader term, and its rank 0 is the leader of that term. An agent that may be running workers in a round is called a
holder of that round. Each agent publishes its state as node metadata, and a round forms in these steps::

    1. An agent whose workers are not running publishes "waiting" for round T + 1, where T is the current term.
    2. When round T has no holder, the first waiting agent reports itself as the leader of term T + 1. The gateway
       accepts only one such report (L1, L2).
    3. The leader publishes "running", with the members that it has chosen. Each member then publishes "running" too.
    4. The workers start once a single view shows the leader in its term, and all members as running.

The leader becomes a holder in step 2, and the other members become holders in step 3. Each remains a holder until it
publishes another state or leaves the namespace. Step 4 ensures that workers start only if all members became holders
while the leader still was one, so a running round always has a holder.

A member whose lease has expired may only have lost its connection to the gateway. It therefore remains a holder for as
long as it answers the other agents' probes (see ``_presence``). Step 2 thus waits for every member of round T that has
a lease or is reachable, unless the probes show that its process has ended.

Between two rounds, a job has no holder, so another job could take over the namespace. To prevent that, each agent also
publishes the number of its job's latest round. In step 2, an agent does not report itself as the leader while agents of
a job with a higher number are waiting.
"""

from dataclasses import dataclass
from typing import Dict, List, Mapping, Optional, Sequence, Tuple

from rollcall._internal.base.model import Node
from rollcall._internal.watch.view import ClusterView

from ._presence import Peer

WAITING, RUNNING, FINISHED, FAILED = "waiting", "running", "finished", "failed"
_MEMBERS = "torchrun.members."
_IDS_PER_ENTRY = 90  # A metadata value has at most 1024 characters, and a node id at most 10 digits.


@dataclass(frozen=True)
class AgentState:
    """An agent's node metadata. Only the leader of a round sets ``members``, ``key`` and ``port``; see :class:`Round`.

    ``since`` is the gateway's time of the agent's first registration, in seconds since the Unix epoch. Unlike the
    node's ``joined_at``, it does not change when the agent registers again after an outage. ``last_round`` is the
    latest round of the job that the agent knows of, or 0 if the job has not run yet.
    """

    job: str
    phase: str
    round: int
    members: Tuple[int, ...] = ()
    key: str = ""
    port: int = 0
    since: float = 0.0
    last_round: int = 0

    @classmethod
    def of(cls, node: Optional[Node]) -> Optional["AgentState"]:
        """Parses the agent's state from the node's metadata.

        Returns None if ``node`` is None, or is not a torchrun agent.
        """
        if node is None:
            return None
        # Cache the parsed state on the Node object. Successive views reuse the objects of unchanged nodes, so each
        # node's metadata is parsed only once.
        cache: Dict[str, Optional[AgentState]] = vars(node)
        if "_agent_state" not in cache:
            cache["_agent_state"] = cls._parse(node.metadata)
        return cache["_agent_state"]

    @classmethod
    def _parse(cls, entries: Mapping[str, str]) -> Optional["AgentState"]:
        try:
            ids = " ".join(entries[name] for name in sorted(entries) if name.startswith(_MEMBERS))
            return cls(
                entries["torchrun.job"],
                entries["torchrun.phase"],
                int(entries["torchrun.round"]),
                tuple(map(int, ids.split())),
                entries.get("torchrun.key", ""),
                int(entries.get("torchrun.port", 0)),
                float(entries["torchrun.since"]),
                int(entries["torchrun.last_round"]),
            )
        except (KeyError, ValueError):
            return None

    def to_metadata(self) -> Dict[str, str]:
        entries = {"torchrun.job": self.job, "torchrun.phase": self.phase, "torchrun.round": str(self.round)}
        entries["torchrun.since"] = str(self.since)
        entries["torchrun.last_round"] = str(self.last_round)
        if self.key:
            entries["torchrun.port"] = str(self.port)
            entries["torchrun.key"] = self.key
        for start in range(0, len(self.members), _IDS_PER_ENTRY):
            ids = self.members[start : start + _IDS_PER_ENTRY]
            entries[f"{_MEMBERS}{start // _IDS_PER_ENTRY:02}"] = " ".join(map(str, ids))
        return entries


@dataclass(frozen=True)
class Round:
    """One round of a job.

    ``members`` are node ids in the order of their ranks. ``host`` and ``port`` locate the store of rank 0. ``key`` is a
    random name for the round. Unlike ``number``, it is not reused after the namespace is reset or restored.
    """

    number: int
    members: Tuple[int, ...]
    key: str
    host: str
    port: int


def phase_in(view: ClusterView, node_id: int, number: int) -> Optional[str]:
    """Returns the node's phase in the given round, or None if the node has no lease or is not in that round."""
    state = AgentState.of(view.nodes.get(node_id))
    return state.phase if state is not None and state.round == number else None


def holders(view: ClusterView) -> List[int]:
    """Returns the agents of any job that may be running workers, and so prevent a new round.

    Suspected agents are included, because they may only have lost their connection to the gateway.
    """
    return [
        node_id
        for node_id, node in sorted(view.nodes.items())
        if (state := AgentState.of(node)) is not None
        and (state.phase == RUNNING or (node_id == view.leader_id and state.round == view.term))
    ]


def last_round_of(view: ClusterView, job: str) -> int:
    """Returns the latest round that an agent of the job has published as ``last_round``, or 0."""
    states = map(AgentState.of, view.nodes.values())
    return max((state.last_round for state in states if state is not None and state.job == job), default=0)


def incumbents(view: ClusterView, job: str) -> List[int]:
    """Returns the waiting agents of other jobs that have run more recently than this job.

    Those jobs are between two rounds, and have precedence for the next one. Suspected agents are included.
    """
    own = last_round_of(view, job)
    return [
        node_id
        for node_id, node in sorted(view.nodes.items())
        if (state := AgentState.of(node)) is not None and state.phase == WAITING and state.last_round > own
    ]


def expired_holders(view: ClusterView) -> List[Peer]:
    """Returns the agents that were running in the current round when their leases expired.

    They may still be running workers, so each one prevents a new round for as long as it answers probes.
    """
    return [
        Peer(node.id, node.host, node.port, view.term)
        for node in view.all_nodes.values()
        if not node.is_live and (state := AgentState.of(node)) and (state.phase, state.round) == (RUNNING, view.term)
    ]


def queue(view: ClusterView, job: str) -> List[int]:
    """Returns the job's agents that are waiting for the next round and are not suspected.

    The list is ordered by the time of each agent's first registration, and the next round takes its members and ranks
    from the front. A new agent therefore does not displace a member of the previous round. Nor does it become rank 0
    while it lacks the state of the model that is being trained.
    """
    waiting = [
        (state.since, node.id)
        for node in view.nodes.values()
        if node.status == "active"
        and (state := AgentState.of(node)) is not None
        and (state.job, state.phase, state.round) == (job, WAITING, view.term + 1)
    ]
    return [node_id for _, node_id in sorted(waiting)]


def awaits_newcomers(view: ClusterView, previous: Sequence[int], waiting: Sequence[int], min_agents: int) -> bool:
    """Returns whether the next round must wait for its last call, given the members of the ``previous`` round.

    The last call gathers agents that start at about the same time, so that each does not cause a restart of its own. A
    job whose round has ended for another reason continues as soon as enough of its members remain, and all of those are
    waiting.
    """
    remaining = {member for member in previous if member in view.nodes and view.nodes[member].status == "active"}
    if len(remaining) < min_agents or not remaining.issubset(waiting):
        return True
    return len(remaining) == len(previous) < len(waiting)


def announced_round(view: ClusterView) -> Optional[Round]:
    """Returns the round of the current term, or None if its leader has not announced the round, or has left it."""
    leader, state = view.leader, AgentState.of(view.leader)
    if leader is None or state is None or (state.phase, state.round) != (RUNNING, view.term):
        return None
    return Round(state.round, state.members, state.key, leader.host, state.port)


def absent_members(view: ClusterView, current: Round) -> List[int]:
    """Returns the members that have not entered the round yet, or have left it."""
    return [member for member in current.members if phase_in(view, member, current.number) != RUNNING]


class Attendance:
    """Caches which agents of a running round are absent, active or waiting.

    The cache is useful because torchrun asks many times per second whether it must restart its workers, and the view
    rarely changes between two such calls. ``available`` is the number of agents that a new round could have.
    """

    def __init__(self, view: ClusterView, current: Round, job: str) -> None:
        self._view = view
        self._round = current
        self.absent = absent_members(view, current)
        self.active = [
            member for member in current.members if member in view.nodes and view.nodes[member].status == "active"
        ]
        self.waiting = queue(view, job)
        self.available = len(set(self.active).difference(self.absent)) + len(self.waiting)

    def describes(self, view: ClusterView, current: Round) -> bool:
        return view is self._view and current is self._round
