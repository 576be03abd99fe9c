"""Keeps a legacy node from losing its bootstrap grant or its leadership when its lease expires."""

import threading
from typing import NamedTuple, Optional

from rollcall._client import GatewayClient
from rollcall._internal.base import arguments
from rollcall._internal.base.errors import GatewayError
from rollcall._internal.base.model import Node, Registration, Revision
from rollcall._internal.concurrent.worker import Worker
from rollcall._internal.connection.calls import GET_STATS
from rollcall._internal.connection.freshness import is_before
from rollcall._session import EligibleSession
from rollcall.v1 import gateway_pb2 as pb


class _Claim(NamedTuple):
    """This node's belief that it is the leader.

    The claim is dropped when a reply contradicts it, unless that reply is older than ``revision``.
    """

    revision: Revision
    reported_in: Optional[int]
    """How many times the node had registered when the gateway accepted its leader report.

    If the node has registered again since, the report must be repeated. None if the report has not been accepted yet.
    """


class LeaderReporter:
    """Sends the leader reports of one session. Thread-safe.

    When a node's lease expires, the gateway no longer lists it as the leader (L3), and gives its unconfirmed bootstrap
    grant to another node (B3). A legacy application notices neither. This class therefore confirms a grant immediately.
    If the node is the leader, this class also reports that again after each registration.

    Legacy reports have no term, so the latest one wins, and a repeated report could displace a newer leader. This class
    therefore asks the gateway for the leader whenever the namespace has changed. It stops repeating the report as soon
    as it sees that another node leads.
    """

    def __init__(self, client: GatewayClient) -> None:
        self._client = client
        self._session: EligibleSession
        self._worker = Worker(f"rollcall-leader-{client.node_id}", self._maintain_claim)
        self._call_lock = threading.RLock()  # Prevents a repeated report from overtaking a newer one.
        self._lock = threading.RLock()  # Guards the fields below, and is never held during a call.
        self._claim: Optional[_Claim] = None
        self._registrations = 0
        self._acknowledging_registry = ""  # The registry that has acknowledged the latest heartbeat.
        self._seen: Optional[Revision] = None
        self._checked: Optional[Revision] = None
        self._is_observing = False

    def start(self, session: EligibleSession) -> None:
        self._session = session
        self._client._calls.add_observer(self._on_revision)
        self._is_observing = True
        self._worker.start()

    def close(self) -> None:
        if self._client._connections.is_inherited:
            return
        self._worker.close()
        with self._lock:
            if self._is_observing:
                self._is_observing = False
                self._client._calls.remove_observer(self._on_revision)

    def on_registered(self, registration: Registration) -> None:
        with self._lock:
            self._registrations += 1
            if registration.is_bootstrap:
                self._claim = _Claim(registration.revision, None)
            self.observe(registration.revision, id_of(registration.leader), registration.term)
        self._worker.wake()

    def on_ready(self, registration: Registration) -> None:
        """Called when the node becomes ready. Claims leadership if the node has bootstrapped the cluster.

        Any claim that rests on the bootstrap grant of an earlier registration is discarded, because the gateway may
        have canceled that grant since.
        """
        with self._lock:
            self._claim = _Claim(registration.revision, None) if registration.is_bootstrap else None
        self._worker.wake()

    def confirm_grant(self) -> None:
        """Confirms the node's bootstrap grant, if it has an unconfirmed one, by reporting the node as the leader.

        Blocks for one attempt. If that fails, the background thread keeps trying.
        """
        claim = self._claim
        if claim is not None and claim.reported_in is None:
            self._worker.attempt()

    def report(self, leader_id: int) -> bool:
        """Reports the leader that the application has elected, and returns whether the gateway accepted it.

        Raises GatewayError if the call fails.
        """
        self._client._connections.require_own_process()
        is_own = arguments.node_id("leader_id", leader_id) == self._client.node_id
        with self._call_lock:
            with self._lock:
                registrations = self._registrations
                # Update this node's claim to be the leader before calling the gateway, because the election's result
                # holds even if the call fails. If another node has won, the background thread must stop reporting this
                # node as the leader.
                self._claim = _Claim(self._session.registration.revision, None) if is_own else None
            report = self._session.report_leader(leader_id)
            with self._lock:
                if is_own and report.accepted:
                    self._claim, self._checked = _Claim(report.revision, registrations), report.revision
                self.observe(report.revision, report.leader_id, report.term)
        self._worker.wake()
        return report.accepted

    def observe(self, revision: Revision, leader_id: Optional[int], term: int) -> None:
        """Drops this node's claim to be the leader if a reply from the gateway contradicts it.

        A delayed reply that is older than the claim is ignored.
        """
        with self._lock:
            if self._claim is not None and not is_before(revision, self._claim.revision):
                self._drop_if_contradicted(self._claim, revision, leader_id, term)

    def _drop_if_contradicted(self, claim: _Claim, revision: Revision, leader_id: Optional[int], term: int) -> None:
        if revision.registry_id != claim.revision.registry_id:
            return  # That registry says nothing about this node's cluster until it has taken the node back.
        if revision.epoch != claim.revision.epoch or leader_id not in (None, self._client.node_id) or term > 0:
            self._replace(claim, None)

    def _move_claim(self, claim: _Claim) -> None:
        """Moves the claim to a gateway that was restored or has lost its data, and has taken this node back (B11).

        The claim ends instead if that gateway has chosen another node to bootstrap, which may have another cluster.
        """
        stats = self._client._reads.read(GET_STATS, pb.GetStatsRequest())
        has_rival = stats.HasField("bootstrap_node_id") and stats.bootstrap_node_id != self._client.node_id
        is_kept = stats.epoch == claim.revision.epoch and not has_rival
        self._replace(claim, _Claim(Revision._of(stats), None) if is_kept else None)
        self._worker.wake()

    def _replace(self, claim: _Claim, successor: Optional[_Claim]) -> None:
        with self._lock:
            if self._claim is claim:
                self._claim = successor

    def _on_revision(self, revision: Revision, reply: object) -> None:
        if isinstance(reply, pb.HeartbeatResponse):
            self._session.present_epoch_if_replaced(revision)
            if reply.status == "acknowledged":
                self._acknowledging_registry = revision.registry_id
        self._seen = revision
        with self._lock:
            if (
                self._claim is not None
                and self._claim.reported_in is not None
                and self._session._loop.registrar.is_unready
            ):
                # The node has lost its address. The gateway clears an unready leader, so the report must be repeated.
                self._claim = self._claim._replace(reported_in=None)
        self.observe(revision, None, 0)
        self._worker.wake()

    def _maintain_claim(self) -> None:
        with self._call_lock:
            with self._lock:
                claim, registrations = self._claim, self._registrations
            if claim is None or (claim.reported_in == registrations and self._seen == self._checked):
                return
            if self._session._loop.registrar.is_unready:
                return  # The reply to the next ready report wakes this thread.
            current = self._client.leader()
            self._checked = current.revision
            self._drop_if_contradicted(claim, current.revision, id_of(current.leader), current.term)
            if current.revision.registry_id != claim.revision.registry_id:
                if current.revision.registry_id == self._acknowledging_registry:
                    self._move_claim(claim)
                return
            if self._claim is not claim or claim.reported_in == registrations:
                return
            if current.age > 0:
                raise GatewayError("the gateway's state is stale, so there may be another leader", "UNAVAILABLE")
            report = self._session.report_leader(self._session.node_id)
            self.observe(report.revision, report.leader_id, report.term)
            if not report.accepted:
                raise GatewayError(report.message, "ABORTED")
            self._checked = report.revision
            self._replace(claim, _Claim(report.revision, registrations))


def id_of(node: Optional[Node]) -> Optional[int]:
    return None if node is None else node.id
