"""The coordination: a Raft group that forms through Rollcall and agrees on rounds. This module has no learning code.

Training continues if the leader is killed or the gateway stops. The example never removes a member from its group, and
its files may not survive a power failure.
"""

import json
import math
import time
from typing import NamedTuple

import gossip
from pysyncobj import SyncObj, SyncObjConf, SyncObjConsumer, replicated
from reachability import ADVICE

CAPABILITY = "gossip-learning"
ROUND_TIMEOUT = 5.0
"""The seconds after which the leader stops waiting for the slow participants of a round."""


class JoinError(Exception):
    """The node's epoch or session has ended before the group added the node."""


class Round(NamedTuple):
    number: int
    leader_id: int
    term: int
    participants: list


class Rounds(SyncObjConsumer):
    """The replicated state: the latest round, the participants that have finished it, and the members' node ids."""

    def __init__(self):
        super().__init__()
        self.latest = Round(0, 0, 0, [])
        self.finished = set()
        self.node_ids = {}  # TLS needs the id at each address, even after a restart while the gateway is down.

    @replicated
    def begin(self, number, leader_id, term, participants):
        if number == self.latest.number + 1:  # A new leader may propose a round that has already begun.
            self.latest, self.finished = Round(number, leader_id, term, participants), set()

    @replicated
    def finish(self, number, address, node_id):
        self.node_ids[address] = node_id
        if number == self.latest.number:
            self.finished.add(address)


class Group:
    """This node's part of the Raft group."""

    def __init__(self, member, address, directory, round_interval):
        self._member, self._address, self._round_interval = member, address, round_interval
        self._proposed, self._proposed_at = None, -math.inf
        # The addresses of the Raft group's members are kept on disk. Rollcall's node list is not enough after a
        # restart, because it has only the live nodes, and Raft must also count the members that are down.
        self._members_file = directory / "members.json"
        self.members = []

    def start(self, tls, listen_address, timeout):
        """Creates or joins the group. Raises TimeoutError if it has not added this node after timeout seconds."""
        member, address = self._member, self._address
        start = member.wait_for_start()
        if self._members_file.exists():
            self.members = json.loads(self._members_file.read_text())
        else:
            self._store_members([address] if start.is_bootstrap else self._wait_until_added(tls, start, timeout))
        if address not in self.members:
            raise SystemExit(f"A node cannot change its address, and {self._members_file} does not list {address}.")

        self._rounds = Rounds()
        settings = SyncObjConf(
            autoTick=False,
            bindAddress=listen_address,
            maxBindRetries=1,
            connectionRetryTime=0.1,
            appendEntriesUseBatch=False,
            dynamicMembershipChange=True,
            journalFile=str(self._members_file.with_name("journal")),
            logCompactionMinEntries=math.inf,  # The example keeps the whole log, and needs no snapshots.
            logCompactionMinTime=math.inf,
        )
        self._raft = SyncObj(address, self.members, settings, consumers=[self._rounds])
        # PySyncObj 0.3.11 restarts at term 0, and has no public way to set the term. Rollcall would refuse such an old
        # term, and a stale member could win an election. Continue from the term of the last log entry instead.
        self._raft._SyncObj__raftCurrentTerm = self._raft._SyncObj__getCurrentLogTerm()
        member.report_ready(start)  # This comes last, so that a node that cannot open its Raft port is never ready.

    def _wait_until_added(self, tls, start, timeout):
        """Returns the group's members once they include this node.

        Raft must not start earlier. A node that is not in the group yet hears from no leader, so it keeps starting
        elections and raising its term. Once it was added, that higher term would make the leader step down.
        """
        deadline = time.monotonic() + timeout
        while not self._member.has_ended(start):
            if time.monotonic() > deadline:
                raise TimeoutError(f"The group has not added this node within {timeout:.0f} s. {ADVICE}")
            view = self._member.view
            for peer in gossip.fetch(tls, [(node.id, node.address) for node in view.ready_members] if view else []):
                if self._address in peer["members"]:
                    return peer["members"]
            time.sleep(0.1)
        raise JoinError("The registration ended before this node joined.")

    def _store_members(self, members):
        if members != self.members:
            temporary = self._members_file.with_suffix(".new")
            temporary.write_text(json.dumps(members))
            temporary.replace(self._members_file)
            self.members = members

    def poll(self):
        """Runs Raft for a moment. Returns the current round if this node takes part in it, or else None."""
        self._raft.doTick(0.02)
        self._store_members(sorted([self._address, *(node.address for node in self._raft.otherNodes)]))
        latest = self._rounds.latest
        is_current = self._raft.isReady() and latest.term == self._raft.raftCurrentTerm
        if self._raft._isLeader():
            self._lead(latest, is_current)
        else:
            self._member.clear_leader_report()
        return latest if is_current and self._address in latest.participants else None

    def finish(self, number):
        self._rounds.finish(number, self._address, self._member.node_id)

    def peers(self, current):
        """Returns the node id and address of each other participant that has ever finished a round."""
        ids = self._rounds.node_ids
        return [(ids[peer], peer) for peer in current.participants if peer in ids and peer != self._address]

    def active_peers(self):
        """Returns the node id and address of each other member that still sends heartbeats to Rollcall."""
        others = set(self.members) - {self._address}
        return [(node.id, node.address) for node in self._nodes() if node.status == "active" and node.address in others]

    def have_all_finished(self, rounds):
        nodes = self._nodes()
        return bool(nodes) and all(int(node.metadata.get("round", 0)) >= rounds for node in nodes)

    def _nodes(self):
        """Returns the live nodes of this run, including those that are joining."""
        view = self._member.view
        return [node for node in view.nodes.values() if CAPABILITY in node.capabilities] if view else []

    def _lead(self, latest, is_current):
        """Begins the next round when it is due. A new leader begins a round immediately."""
        term = self._raft.raftCurrentTerm
        if self._proposed == (term, latest.number + 1):
            return
        connected = {self._address, *(n.address for n in self._raft.otherNodes if self._raft.isNodeConnected(n))}
        if is_current:
            # Report the leader only after a majority has stored a round of this term. Until then, members that restart
            # would forget the term, and could elect a different leader in the same term.
            self._member.report_leader(self._member.node_id, term=term)
            is_finished = connected.intersection(latest.participants) <= self._rounds.finished
            if time.monotonic() - self._proposed_at < self._round_interval + (0 if is_finished else ROUND_TIMEOUT):
                return
            self._add_one_node()
        self._rounds.begin(latest.number + 1, self._member.node_id, term, sorted(connected))
        self._proposed, self._proposed_at = (term, latest.number + 1), time.monotonic()

    def _add_one_node(self):
        """Adds a node that Rollcall lists. Raft allows one change at a time, so each round adds at most one node."""
        for node in self._nodes():
            if node.status == "active" and node.address not in self.members:
                self._raft.addNodeToCluster(node.address)
                return
