"""Performs the rendezvous of one torchrun agent, in which a job's agents agree on the next round.

A round is one start of the job's workers on a fixed set of agents. The module ``_rounds`` describes the protocol. This
module does not import torch.
"""

import functools
import logging
import math
import secrets
import threading
import time
from dataclasses import dataclass, replace
from typing import Callable, Dict, List, Optional, Set, Tuple, TypeVar, Union

from rollcall._client import GatewayClient
from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.base.model import Node
from rollcall._internal.connection.calls import GET_LEADER
from rollcall._internal.session.failure import failure_of
from rollcall._internal.session.session_events import SessionState
from rollcall._internal.watch.view import ClusterView
from rollcall._session import EligibleSession
from rollcall.v1 import gateway_pb2 as pb

from ._presence import CrashDetector, Peer, Prober, Responder, answer_of
from ._rounds import (
    FAILED,
    FINISHED,
    RUNNING,
    WAITING,
    AgentState,
    Attendance,
    Round,
    absent_members,
    announced_round,
    awaits_newcomers,
    expired_holders,
    holders,
    incumbents,
    last_round_of,
    phase_in,
    queue,
)

_log = logging.getLogger("rollcall")
_POLL_INTERVAL = 0.2
_RETRY_DELAY = 1.0  # By default, a gateway accepts one write per second from a node.
_FIRST_LOG_DELAY = 10.0
_IF_EVICTED = (
    "; an operator has evicted or revoked the node. Start the agent again, with new credentials if it was revoked"
)

T = TypeVar("T")


@dataclass(frozen=True)
class Job:
    """The settings that all agents of a job share. The timeouts are in seconds."""

    id: str
    min_agents: int
    max_agents: int
    last_call_timeout: float
    join_timeout: float


class ClosedError(Exception):
    """The agent cannot take part in another round, because its job has finished or its session has ended."""


@dataclass(frozen=True)
class _Pending:
    """The result of a rendezvous step that cannot finish yet, and must be repeated.

    ``missing`` is text for log and error messages. It completes the sentence "The agent is waiting for ...".
    """

    missing: str


def await_local_address(client: GatewayClient, timeout: float) -> str:
    """Returns the local IP address from which this machine reaches the gateway.

    Retries for ``timeout`` seconds, because an agent may start before the gateway's host name can be resolved.
    """
    deadline, delay = time.monotonic() + timeout, _RETRY_DELAY
    while True:
        try:
            return client.local_address()
        except GatewayError as e:
            if time.monotonic() + delay >= deadline:
                raise
            _log.warning("Node %s is waiting for the gateway (%s)", client.node_id, e)
        time.sleep(delay)
        delay = min(2 * delay, _FIRST_LOG_DELAY)


def _register(client: GatewayClient, address: Tuple[str, int], timeout: float) -> EligibleSession:
    """Registers the agent, and logs a warning if the gateway is unreachable at first.

    The client logs its retries too, but at a level that torchrun hides, so the agent would seem to hang.
    """
    register = functools.partial(client._register_eligible, *address, ["torchrun"], lists_nodes=False)
    try:
        return register(timeout=min(timeout, _FIRST_LOG_DELAY))
    except GatewayError as e:
        if not e.is_transient or timeout <= _FIRST_LOG_DELAY:
            raise
        _log.warning("Node %s is waiting for the gateway (%s)", client.node_id, e)
    return register(timeout=timeout - _FIRST_LOG_DELAY)


class Rendezvous:
    """Registers an agent, whose store listens at ``address``. Not thread-safe."""

    def __init__(
        self, client: GatewayClient, address: Tuple[str, int], job: Job, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._client = client
        self._job = job
        self._clock = clock
        host, self._store_port = address
        self._responder = Responder()
        try:
            self._session = _register(client, (host, self._responder.port), job.join_timeout)
        except BaseException:
            self._responder.close()
            raise
        self.node_id = self._session.node_id
        self._round: Optional[Round] = None
        self._peers: Dict[int, Peer] = {}  # The members of the round. The view drops them during a long outage.
        self._prober = Prober(self._reaches_gateway, lambda: self._session.registration.node_timeout)
        self._attendance: Optional[Attendance] = None
        self._awaited_members: List[int] = []
        self._previous_members: Tuple[int, ...] = ()
        self._last_leader: Optional[pb.GetLeaderResponse] = None
        self._since = 0.0
        self._last_round = 0
        self._deadline = math.inf
        self._last_call_ends = math.inf
        self._claimed_members: Tuple[int, ...] = ()
        self._key = ""
        self._published: Optional[AgentState] = None
        self._is_job_finished = False
        self._view: Optional[ClusterView] = None
        self._changed = threading.Event()
        self._crashes = CrashDetector(on_crash=self._changed.set)
        self._watch = client._watch(on_node=self._inspect_node)
        self._watcher = threading.Thread(target=self._follow, name="rollcall-rendezvous-watch", daemon=True)
        self._watcher.start()

    @property
    def is_closed(self) -> bool:
        return self._is_job_finished or self._session.state.is_terminal

    def next_round(self) -> Round:
        """Leaves the current round, and waits until this agent is a member of a new one.

        The agent's workers must have stopped before this call.

        Raises ClosedError if the job has finished or the session has ended, and TimeoutError after ``join_timeout``.
        Time in which other agents are running a round does not count toward that timeout. A spare agent, which the job
        does not need yet, therefore waits for as long as the job runs.
        """
        self._round = None
        self._deadline = self._clock() + self._job.join_timeout
        while self._round is None:
            self._responder.answer = b""
            self._since = self._since or self._repeat(self._registration_time)
            self._round = self._try_round(self._repeat(lambda view: view.term + 1))
        return self._round

    def restart_reasons(self) -> int:
        """Returns the number of agents that have left the current round or could enlarge it. Never blocks.

        torchrun restarts the workers if the result is not 0.

        The result is 0 while too few agents remain to form a new round. A restart would not help then, and a silent
        member may still return with its workers. If this agent's workers fail instead, torchrun counts that failure
        toward ``--max-restarts``, whereas it does not count a restart that this method requests.

        Raises ClosedError if this agent's session has ended, because the other agents may then start a new round
        without it.
        """
        self._require_session()
        view, current = self._view, self._round
        if view is None or current is None:
            return 0
        if view.term != current.number:
            return len(current.members)
        if self._is_job_finished:
            return 0  # The remaining workers are about to finish too.
        attendance, lost = self._attendance_in(view, current), self._lost_members(view, current)
        if attendance.available < self._job.min_agents:
            self._warn_of_waiting_for(lost)
            return 0
        self._awaited_members = []
        if attendance.absent or len(attendance.active) < len(current.members):
            # Do not count the members whose leases have expired but that still answer probes. They have only lost their
            # connection to the gateway, and without it they could not enter a new round. Until they have reconnected,
            # do not count the agents that are waiting to join the job either.
            return len({*lost, *(member for member in attendance.absent if member in view.nodes)})
        return min(self._job.max_agents - len(current.members), len(attendance.waiting))

    def lost_members(self) -> List[int]:
        """Returns the members of the current round whose agents are gone. Never blocks.

        Such an agent has deregistered or crashed, or has stopped answering probes after its lease expired.
        """
        view, current = self._view, self._round
        return [] if view is None or current is None else self._lost_members(view, current)

    def _lost_members(self, view: ClusterView, current: Round) -> List[int]:
        crashed = self._crashed_ids().intersection(current.members)
        unlisted = set(self._attendance_in(view, current).absent).difference(view.nodes, crashed)
        cut_off = self._prober.remaining(peer for member in unlisted if (peer := self._peers.get(member)))
        return sorted(crashed | unlisted.difference(cut_off))

    def _crashed_ids(self) -> Set[int]:
        return {member.node_id for member in self._crashes.crashed}

    def _attendance_in(self, view: ClusterView, current: Round) -> Attendance:
        if self._attendance is None or not self._attendance.describes(view, current):
            self._attendance = Attendance(view, current, self._job.id)
        return self._attendance

    def _warn_of_waiting_for(self, members: List[int]) -> None:
        if members and members != self._awaited_members:
            _log.warning("Node %s keeps its workers until nodes %s return or are replaced", self.node_id, members)
        self._awaited_members = members

    def close(self, is_job_finished: bool = False, error: Optional[BaseException] = None) -> None:
        """Deregisters the agent, whose workers must have stopped.

        If ``is_job_finished`` is true, the agent first tells the other agents that the job has finished.

        If ``error`` is given, the gateway keeps listing the agent, as failed. An agent whose lease has expired is
        listed in the same way, so the other agents would probe this agent and wait for its return. To prevent that, the
        agent announces that it has left its round before it deregisters.
        """
        phase = FINISHED if is_job_finished else FAILED if failure_of(error) else None
        if phase is not None and self._round is not None and not self._session.state.is_terminal:
            try:
                self._publish_once(AgentState(self._job.id, phase, self._round.number))
            except (GatewayError, CredentialsError) as e:
                _log.warning("Node %s could not announce that it has %s: %s", self.node_id, phase, e)
        self._responder.close()
        self._session._fail(error)
        self._prober.close()
        self._crashes.close()
        self._watch.close()
        self._watcher.join()

    def _follow(self) -> None:
        while True:
            try:
                return self._inspect_changes()
            except (GatewayError, CredentialsError):
                # Keep trying. The gateway has accepted this agent's registration, so the watch's failure may be
                # temporary. _repeat includes the cause in its messages while the agent waits.
                time.sleep(_POLL_INTERVAL)

    def _inspect_changes(self) -> None:
        for view in self._watch:
            self._observe(view)
            while not self._restore_leader(view) and not self._session.state.is_terminal:
                time.sleep(_RETRY_DELAY)
                view = self._watch.view or view
                self._observe(view)

    def _observe(self, view: ClusterView) -> None:
        self._crashes.observe(view)  # Do this first, so that a member that is active again never counts as crashed.
        self._view = view
        self._changed.set()

    def _inspect_node(self, before: Optional[Node], after: Optional[Node]) -> None:
        # An agent publishes that its job has finished, and then deregisters immediately. The latest view may never show
        # that state, so this method inspects every single change.
        state = AgentState.of(after) if after and after.status == "active" else None
        if state is not None and (state.job, state.phase) == (self._job.id, FINISHED):
            self._is_job_finished = True
        if after is not None and state is not None and state.phase == FAILED:
            self._peers.pop(after.id, None)
        if after is None and before is not None and before.is_live:
            self._peers.pop(before.id, None)  # The node was removed while it had a lease, so it has left.

    def _restore_leader(self, view: ClusterView) -> bool:
        """Reports this agent as the leader again if it is rank 0 and the gateway lists no leader.

        When the lease of rank 0 expires, the gateway clears the namespace's leader (L3), although the round may
        continue. Returns False if the report has failed and must be retried.
        """
        current = self._round
        is_rank_0 = current is not None and (current.number, current.members[0]) == (view.term, self.node_id)
        if is_rank_0 and view.leader_id is None and self.node_id in view.nodes:
            try:
                self._session.report_leader(self.node_id, view.term)
            except GatewayError as e:
                _log.warning("Node %s could not report that it still leads round %s: %s", self.node_id, view.term, e)
                return not e.is_transient
        return True

    def _reaches_gateway(self) -> bool:
        try:
            return self._session._heartbeat()
        except (GatewayError, CredentialsError, ValueError) as e:  # ValueError means that the session has ended.
            _log.debug("Node %s ignores failed probes, because its heartbeat has failed too: %s", self.node_id, e)
            return False

    def _registration_time(self, view: ClusterView) -> Union[float, _Pending]:
        node = view.nodes.get(self.node_id)
        return _Pending("its registration") if node is None else node.joined_at.timestamp()

    def _try_round(self, number: int) -> Optional[Round]:
        """Tries to enter the round with the given number, and returns that round.

        Returns None if the round forms without this agent, or is abandoned before it starts.
        """
        self._last_call_ends, self._claimed_members, self._key = math.inf, (), secrets.token_hex(8)
        self._last_leader = None
        # Copy the number of the job's latest round from the job's other agents, even if this agent has never run. If
        # several jobs wait in one namespace, the job with the highest such number gets the next round. The job must
        # keep that precedence even if all agents that ran in its latest round are lost.
        self._last_round = max(self._last_round, self._repeat(lambda view: last_round_of(view, self._job.id)))
        self._publish(AgentState(self._job.id, WAITING, number))
        announced = self._repeat(lambda view: self._find_round(view, number))
        if announced is None or self.node_id not in announced.members:
            return None
        if self.node_id != announced.members[0]:
            self._publish(AgentState(self._job.id, RUNNING, number))
        return self._repeat(functools.partial(self._confirm, announced))

    def _find_round(self, view: ClusterView, number: int) -> Union[Round, None, _Pending]:
        if view.term == number - 1:
            return self._claim_if_due(view)
        if view.term != number or view.leader_id is None or view.leader_id in self._crashed_ids():
            return None
        if phase_in(view, view.leader_id, number) != WAITING:
            return announced_round(view)
        if view.leader_id == self.node_id:
            announcement = AgentState(self._job.id, RUNNING, number, self._claimed_members, self._key, self._store_port)
            self._publish_once(announcement)
        else:
            self._extend_deadline()
        return _Pending(f"node {view.leader_id} to announce round {number}")

    def _claim_if_due(self, view: ClusterView) -> _Pending:
        job, waiting = self._job, queue(view, self._job.id)
        blocking = sorted(set(holders(view)) - self._crashed_ids())
        has_minimum = len(waiting) >= job.min_agents
        last_call_ends = min(self._last_call_ends, self._clock() + job.last_call_timeout)
        self._last_call_ends = last_call_ends if has_minimum else math.inf
        # Start to probe the members whose leases have expired now, while the other members are still leaving the round,
        # because probing a dead host takes seconds.
        expired = expired_holders(view) + ([] if blocking else self._unlisted_rank_0(view))
        cut_off = self._prober.remaining(set(expired) - self._crashes.crashed)
        if blocking:
            self._extend_deadline()
            return _Pending(f"nodes {blocking} to leave round {view.term}")
        if cut_off:
            self._extend_deadline()
            return _Pending(f"nodes {cut_off}, whose leases have expired, to stop answering in round {view.term}")
        if ahead := incumbents(view, job.id):
            self._extend_deadline()
            return _Pending(f"the job of nodes {ahead}, which is between two rounds, to end")
        if not has_minimum:
            return _Pending(f"{job.min_agents} agents of job {job.id} (present: nodes {waiting})")
        has_last_call = awaits_newcomers(view, self._previous_members, waiting, job.min_agents)
        if has_last_call and len(waiting) < job.max_agents and self._clock() < self._last_call_ends:
            present = f"{len(waiting)} of at most {job.max_agents} are present"
            return _Pending(f"more agents ({present}), until the last call of {job.last_call_timeout:g} s ends")
        if waiting[0] == self.node_id:
            self._claimed_members = tuple(waiting[: job.max_agents])
            # Ignore the result of the report. The view shows which agent has won the term, even if the reply is lost,
            # and repeating the report is harmless.
            self._session.report_leader(self.node_id, view.term + 1)
            self._changed.wait(_RETRY_DELAY)
        return _Pending(f"node {waiting[0]} to begin round {view.term + 1}")

    def _unlisted_rank_0(self, view: ClusterView) -> List[Peer]:
        """Returns the current round's rank 0 as a peer to probe, if the gateway no longer lists it.

        That happens if its lease expired longer ago than ``failed-retention``.
        """
        reply = self._last_leader or self._client._reads.read(GET_LEADER, pb.GetLeaderRequest())
        self._last_leader = reply  # A term has only one winner (L2), so one read per round is enough.
        if not reply.HasField("elected") or reply.elected.node_id in view.all_nodes:
            return []
        return [Peer(reply.elected.node_id, reply.elected.host, reply.elected.port, reply.term)]

    def _extend_deadline(self) -> None:
        """Restarts ``join_timeout``, because the time that other agents spend in a round does not count.

        Does nothing while the watch is disconnected, because the view may then show a round that has already ended.
        """
        if self._watch.outage is None:
            self._deadline = self._clock() + self._job.join_timeout

    def _confirm(self, announced: Round, view: ClusterView) -> Union[Round, None, _Pending]:
        if announced_round(view) != announced:
            return None
        absent = absent_members(view, announced)
        for member in absent:
            if phase_in(view, member, announced.number) != WAITING or view.nodes[member].status != "active":
                return None
        if absent:
            return _Pending(f"nodes {absent} to enter round {announced.number}")
        nodes = (view.nodes[member] for member in announced.members)
        peers = {node.id: Peer(node.id, node.host, node.port, announced.number) for node in nodes}
        self._crashes.begin_round(peer for peer in peers.values() if peer.node_id != self.node_id)
        self._peers, self._previous_members = peers, announced.members
        return announced

    def _publish(self, state: AgentState) -> None:
        self._repeat(lambda _: self._publish_once(state))

    def _publish_once(self, state: AgentState) -> None:
        if state.phase == RUNNING:
            # Set the answer to probes before publishing the state. Once the state is published, this agent's lease
            # could expire at any time, and other agents would then probe whether it is still in the round.
            self._responder.answer = answer_of(self.node_id, state.round)
            self._last_round = state.round
        if state != self._published:
            self._published = None  # A call that fails may still have taken effect.
            self._session.update_now(
                metadata=replace(state, since=self._since, last_round=self._last_round).to_metadata()
            )
            self._published = state

    def _repeat(self, step: Callable[[ClusterView], Union[T, _Pending]]) -> T:
        """Calls ``step`` with the latest view until it returns something other than _Pending.

        Returns that result. In the meantime, regularly logs what the agent is waiting for.
        """
        began, next_log = self._clock(), _FIRST_LOG_DELAY
        while True:
            self._changed.clear()
            self._require_session()
            # Read the view before _is_job_finished. The watch's thread sets that flag first, so the flag is then at
            # least as recent as the view.
            view = self._view
            if self._is_job_finished:
                raise ClosedError(f"job {self._job.id} has finished")
            try:
                result = _Pending("the gateway") if view is None else step(view)
            except GatewayError as e:
                if e.code == "INVALID_ARGUMENT":
                    raise
                result = _Pending(f"the gateway ({e})")
                time.sleep(_RETRY_DELAY)
            if not isinstance(result, _Pending):
                return result
            outage = self._watch.outage
            missing = result.missing if outage is None else f"the gateway ({outage})"
            if self._clock() >= self._deadline:
                raise TimeoutError(f"join_timeout has passed, and node {self.node_id} is still waiting for {missing}")
            if self._clock() - began >= next_log:
                _log.warning("Node %s is waiting for %s", self.node_id, missing)  # torchrun hides lower levels.
                next_log *= 2
            self._changed.wait(_POLL_INTERVAL)

    def _require_session(self) -> None:
        state = self._session.state
        if state.is_terminal:
            advice = _IF_EVICTED if state is SessionState.EVICTED else ""
            raise ClosedError(f"the session of node {self.node_id} {self._session._loop.end_description}{advice}")
