"""Lets a torchrun agent check, without the gateway, whether another agent is still in a round.

Each agent listens at its registered address, and answers every connection with its node id and its current rendezvous
round. A successful connection to the agent's torch store would not be enough: the store outlives a round, and the
kernel accepts connections even for a frozen process. This module does not import torch.
"""

import contextlib
import logging
import selectors
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, Dict, FrozenSet, Iterable, List, NamedTuple, Optional, Tuple

from rollcall._internal.session.member_probe import LOCAL_ERRORS
from rollcall._internal.watch.view import ClusterView

_log = logging.getLogger("rollcall")
_PROBE_TIMEOUT = 3.0
_PROBE_INTERVAL = 2.0
_MAX_CONCURRENT_PROBES = 64


class Reply(NamedTuple):
    """The result of a probe. If the peer has confirmed its round, ``address`` is the IP address that answered."""

    address: Optional[str]
    is_refused: bool = False


class Peer(NamedTuple):
    """An agent that may be in the given round."""

    node_id: int
    host: str
    port: int
    round: int

    def answers(self) -> bool:
        """Returns whether the peer confirms that it is in the round.

        Raises OSError if this process cannot create a socket, because that says nothing about the peer.
        """
        return self.probe().address is not None

    def probe(self) -> Reply:
        """Connects to the peer once. Raises OSError like :meth:`answers`."""
        expected = answer_of(self.node_id, self.round)
        try:
            with socket.create_connection((self.host, self.port), _PROBE_TIMEOUT) as connection:
                address = connection.getpeername()[0]
                return Reply(address if connection.recv(len(expected)) == expected else None)
        except (OSError, UnicodeError) as e:  # The latter is raised for a host name that IDNA cannot encode.
            if isinstance(e, OSError) and e.errno in LOCAL_ERRORS:
                raise
            _log.debug("Node %s does not answer: %s", self.node_id, e)
            return Reply(None, is_refused=isinstance(e, ConnectionRefusedError))


def answer_of(node_id: int, number: int) -> bytes:
    return f"node {node_id} is in round {number}\n".encode()


class Responder:
    """Answers the probes of other agents by sending ``answer`` on each connection. Never reads.

    Like torch's store, it listens on a random port on all of the machine's addresses.
    """

    def __init__(self) -> None:
        self.answer = b""
        has_ipv6 = socket.has_dualstack_ipv6()
        family = socket.AF_INET6 if has_ipv6 else socket.AF_INET
        self._listener = socket.create_server(("", 0), family=family, backlog=socket.SOMAXCONN, dualstack_ipv6=has_ipv6)
        self._listener.setblocking(False)
        self.port: int = self._listener.getsockname()[1]
        self._stop, self._stopped = socket.socketpair()
        self._thread = threading.Thread(target=self._serve, name="rollcall-responder", daemon=True)
        self._thread.start()

    def close(self) -> None:
        with contextlib.suppress(OSError), self._stop:  # The responder may be closed already.
            self._stop.shutdown(socket.SHUT_WR)  # Unlike close, this also works if a forked worker has the socket.
        self._thread.join()

    def _serve(self) -> None:
        with self._listener, self._stopped, selectors.DefaultSelector() as selector:
            selector.register(self._listener, selectors.EVENT_READ)
            selector.register(self._stopped, selectors.EVENT_READ)
            while all(key.fileobj is self._listener for key, _ in selector.select()):
                try:
                    with self._listener.accept()[0] as connection:
                        connection.sendall(self.answer)
                except OSError as e:
                    _log.debug("Could not answer a probe: %s", e)


class Prober:
    """Probes the other agents repeatedly on a background thread, to find out which have left the round.

    A peer that has answered counts as present for ``timeout()`` more seconds, so that a brief network fault does not
    end the round. ``reaches_gateway()`` shows whether this agent's own network works. Both functions are called on the
    background thread.
    """

    def __init__(self, reaches_gateway: Callable[[], bool], timeout: Callable[[], float]) -> None:
        self._timeout = timeout
        self._answered_at: Dict[Peer, float] = {}
        self._reaches_gateway = reaches_gateway
        self._peers: FrozenSet[Peer] = frozenset()
        # The peers of the latest probe, and those among them that have left.
        self._result: Tuple[FrozenSet[Peer], FrozenSet[Peer]] = (frozenset(), frozenset())
        self._is_closed = False
        self._wake = threading.Event()
        self._thread = threading.Thread(target=self._run, name="rollcall-prober", daemon=True)
        self._thread.start()

    def remaining(self, peers: Iterable[Peer]) -> List[int]:
        """Sets the peers to probe in the background, and returns the ids of those that may still be in the round.

        A peer is included until a probe has shown that it has left. Never blocks.
        """
        previous, self._peers = self._peers, frozenset(peers)
        if self._peers != previous:
            self._wake.set()
        probed, gone = self._result
        if not probed <= self._peers:
            gone = frozenset()  # A peer has returned since that probe began, so the others may be reachable too.
        return sorted(peer.node_id for peer in self._peers - gone)

    def close(self) -> None:
        self._is_closed = True
        self._wake.set()
        self._thread.join()

    def _run(self) -> None:
        while not self._is_closed:
            peers = self._peers
            try:
                silent = self._silent(peers)
                # The peers may seem silent because this agent has lost its own network. They count as gone only if the
                # gateway responds, and they are still silent in a second probe after that.
                gone = self._silent(silent) if silent and self._reaches_gateway() else frozenset()
            except (OSError, RuntimeError) as e:  # The process lacks sockets or threads.
                gone = frozenset()
                _log.warning("Could not probe the other agents; retrying: %s", e)
            self._result = (peers, gone)
            self._wake.wait(_PROBE_INTERVAL)
            self._wake.clear()

    def _silent(self, peers: FrozenSet[Peer]) -> FrozenSet[Peer]:
        oldest = time.monotonic() - self._timeout()
        with ThreadPoolExecutor(_MAX_CONCURRENT_PROBES, "rollcall-probe") as pool:
            answers = pool.map(lambda peer: self._is_closed or peer.answers(), peers)
            self._answered_at.update({peer: time.monotonic() for peer, answer in zip(peers, answers) if answer})
        self._answered_at = {peer: at for peer, at in self._answered_at.items() if at >= oldest}
        return peers.difference(self._answered_at)


class CrashDetector:
    """Recognizes the members of a round whose processes have ended, without waiting for their leases.

    A member has crashed if the gateway suspects it, and its port refuses connections although it has answered this
    agent in this round. A refusal alone could come from a firewall or a wrong address. The detector has its own thread,
    because :class:`Prober` spends seconds on each silent peer. That thread calls ``on_crash``. No method but ``close``
    blocks.

    If a new firewall rule rejects a member's traffic from both the gateway and the other agents, the job therefore
    continues without that member. If a firewall has always blocked its port, its crash pauses the job for
    ``node-timeout``.
    """

    def __init__(self, on_crash: Callable[[], None]) -> None:
        self._on_crash = on_crash
        self._lock = threading.Lock()
        self._view: Optional[ClusterView] = None
        self._ungreeted: Optional[List[Peer]] = None
        # The IP address at which each member has answered. A host name can resolve to several addresses, of which some
        # may always have refused connections.
        self._addresses: Dict[Peer, str] = {}
        self._crashed: Dict[Peer, int] = {}  # The values are the members' incarnations.
        self._is_closed = False
        self._wake = threading.Event()
        self._thread = threading.Thread(target=self._run, name="rollcall-crash-detector", daemon=True)
        self._thread.start()

    @property
    def crashed(self) -> FrozenSet[Peer]:
        """The members that have crashed, in this round or an earlier one, and are not active again."""
        with self._lock:
            return frozenset(self._crashed)

    def begin_round(self, members: Iterable[Peer]) -> None:
        """Probes the other members once, and forgets their answers from the previous round."""
        with self._lock:
            self._ungreeted, self._addresses = list(members), {}
        self._wake.set()

    def observe(self, view: ClusterView) -> None:
        """Takes the members' statuses from a new view."""
        with self._lock:
            before = self._suspects()
            self._view = view
            self._crashed = {
                member: incarnation
                for member, incarnation in self._crashed.items()
                if (node := view.all_nodes.get(member.node_id)) is None
                or (node.status != "active" and node.incarnation == incarnation)
            }
            if self._suspects().keys() - before.keys():
                self._wake.set()

    def close(self) -> None:
        self._is_closed = True
        self._wake.set()
        self._thread.join()

    def _suspects(self) -> Dict[Peer, int]:
        """Returns the members to probe, each with its incarnation. The caller holds the lock."""
        nodes = self._view.nodes if self._view else {}
        return {
            member: node.incarnation
            for member in self._addresses.keys() - self._crashed.keys()
            if (node := nodes.get(member.node_id)) is not None
            and (node.status, node.host, node.port) == ("suspected", member.host, member.port)
        }

    def _run(self) -> None:
        while not self._is_closed:
            try:
                self._greet()
                self._probe_suspects()
            except (OSError, RuntimeError) as e:  # The process lacks sockets or threads.
                _log.warning("Could not probe the other agents; retrying: %s", e)
            self._wake.wait(_PROBE_INTERVAL)
            self._wake.clear()

    def _greet(self) -> None:
        members = self._ungreeted
        if members is None:
            return
        replies = self._probe({member: member.host for member in members})
        with self._lock:
            if self._ungreeted is members:
                self._ungreeted = None
                self._addresses = {member: reply.address for member, reply in replies.items() if reply.address}

    def _probe_suspects(self) -> None:
        with self._lock:
            probed, addresses = self._suspects(), self._addresses
        replies = self._probe({member: addresses[member] for member in probed})
        with self._lock:
            suspects = probed.items() & self._suspects().items()  # A member may have become active during the probe.
            crashed = {member: incarnation for member, incarnation in suspects if replies[member].is_refused}
            self._crashed.update(crashed)
        if crashed:
            ids = sorted(member.node_id for member in crashed)
            _log.warning("Nodes %s have left their round, because their ports now refuse connections", ids)
            self._on_crash()

    def _probe(self, hosts: Dict[Peer, str]) -> Dict[Peer, Reply]:
        def probe(member: Peer) -> Reply:
            return Reply(None) if self._is_closed else member._replace(host=hosts[member]).probe()

        with ThreadPoolExecutor(_MAX_CONCURRENT_PROBES, "rollcall-probe") as pool:
            return dict(zip(hosts, pool.map(probe, hosts)))
