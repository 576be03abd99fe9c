"""The entry point of the library: :class:`GatewayClient`."""

import threading
from collections.abc import Iterable
from pathlib import Path
from typing import Any, Callable, List, Mapping, Optional, Sequence, Union

from ._epoch_file import EpochFile
from ._internal.base import arguments, input_text
from ._internal.base.description import NodeDescription
from ._internal.base.hosts import canonical
from ._internal.base.model import Health, Leadership, NodeList, Revision, Stats
from ._internal.connection.calls import (
    GET_LEADER,
    GET_NODES,
    GET_STATS,
    HEALTH_CHECK,
    REMOVE_NODE,
    RESET_BOOTSTRAP,
    Calls,
)
from ._internal.connection.connections import Connections
from ._internal.connection.reads import Reads
from ._internal.connection.route import local_address
from ._internal.credentials.credentials import NodeCredentials
from ._internal.credentials.enrollment_state import EnrollmentState
from ._internal.credentials.peer_files import PeerFiles
from ._internal.credentials.tokens import SuppliedToken
from ._internal.enrollment import environment
from ._internal.enrollment.enrolled_directory import EnrolledDirectory
from ._internal.enrollment.enrollment import repair
from ._internal.enrollment.renewal import Renewal
from ._internal.enrollment.update_check import UpdateCheck
from ._internal.session.failure import failure_of
from ._internal.session.session_events import SessionListener, checked_listener
from ._internal.session.session_loop import SessionLoop
from ._internal.watch.watch import ClusterWatch, Listener, NodeObserver, WatchStream
from ._member import ClusterMember
from ._peer_tls import PeerTls
from ._session import EligibleSession, NodeSession
from .v1 import gateway_pb2 as pb

_DEFAULT_CALL_TIMEOUT = 10.0
_DEFAULT_REGISTER_TIMEOUT = 30.0


class GatewayClient:
    """A client for a Rollcall gateway. The client acts as the node, operator or reader in its certificate.

    When the client is used as a context manager, leaving the block calls :meth:`close`, or :meth:`fail` after an
    exception.

    ``targets`` are one or more ``host:port`` addresses of gateways that serve the same registry. Each client orders the
    addresses by a hash of its identity, which spreads the clients over the gateways. It uses the first address, and
    fails over to the next when one fails. About five minutes after a failover, the client returns to its first address
    if that address is healthy again.

    ``credentials`` is a directory with ``cert.pem``, ``key.pem``, ``ca.pem`` and ``token.jwt``, or a
    :class:`NodeCredentials` object. The files are reloaded when they change. ``server_name`` is the name in the
    gateway's certificate, and is needed only if that name differs from the target's host. ``timeout`` is the deadline
    of each call in seconds (0.1 to 300), including failover. That time is divided among the addresses. If one does not
    respond within its share, the next address is tried too.

    Without ``credentials``, the client uses two environment variables. The constructor calls :func:`enroll` with the
    token in ``ROLLCALL_JOIN_TOKEN``, which can block for ``timeout``, and keeps the credentials in the directory that
    ``ROLLCALL_CREDENTIALS`` names. A join token alone is enough. The process then enrolls as an ephemeral node, which
    uses the token once, and keeps the credentials in a temporary directory until it exits.

    If there are no ``targets`` and the credentials are not from an enrollment, the client reads the comma-separated
    addresses in ``ROLLCALL_TARGET``.

    ``token`` is a callable that returns a JWT, and replaces the token file unless the node is enrolled. The constructor
    calls it once, and raises :class:`CredentialsError` if it fails. A background thread calls it again when half of the
    token's remaining lifetime has passed, and at most every five seconds while the gateway refuses the token. After a
    failure, the client keeps the previous token, and retries. The callable may block, but needs a timeout.

    Pass ``has_disk=True`` if the node will join with an epoch file. Such a member must keep its ID (E6). The
    constructor then refuses to enroll without a named directory, or with a join token for ephemeral nodes, and leaves
    the token unused. Otherwise, only :meth:`join` detects that mistake.

    If the directory is enrolled (see :func:`enroll`), a background thread renews the credentials until :meth:`close`.
    Without ``targets``, the client uses the gateway addresses that are stored in the directory, which each renewal
    updates. A call with expired credentials waits for their renewal. If the directory is read-only, the client only
    reloads it, and another process must renew it, such as ``rollcall enroll --keep``. Failed renewals are logged to the
    logger ``rollcall``, and retried. The constructor repairs a copied or damaged directory, which blocks for about
    ``timeout``. It raises :class:`EnrollmentError` if the files remain unusable.

    A read includes every change that this client has already seen, even at another gateway (R1). If a gateway has lost
    contact with etcd, the client moves to a gateway with fresher state. If there is none, results report their ``age``
    (R2).

    This class is thread-safe. Methods that call the gateway raise :class:`GatewayError` if the gateway refuses the call
    or is unreachable, and :class:`CredentialsError` if a credential file cannot be used. An invalid argument raises
    TypeError or ValueError before anything is sent.

    A client belongs to the process that created it. In a forked process, closing the client or its members, sessions
    and watches does nothing, and their other methods raise RuntimeError.
    """

    def __init__(
        self,
        targets: Union[str, Sequence[str], None] = None,
        credentials: Union[str, Path, NodeCredentials, None] = None,
        *,
        server_name: Optional[str] = None,
        timeout: float = _DEFAULT_CALL_TIMEOUT,
        has_disk: bool = False,
        token: Optional[Callable[[], str]] = None,
    ) -> None:
        if token is not None and not callable(token):
            raise TypeError(f"token: expected a callable that returns a JWT, but got {type(token).__name__}")
        arguments.instance("has_disk", has_disk, bool)
        timeout = arguments.seconds("timeout", timeout, 0.1, 300)
        if server_name is not None:
            arguments.text("server_name", server_name)
        if not (targets is None or isinstance(targets, Iterable)):
            raise arguments.wrong_type("targets", targets, "host:port, or a list of such addresses")
        has_explicit_targets = targets is not None
        requested = [targets] if isinstance(targets, str) else () if targets is None else targets
        addresses = list(dict.fromkeys(canonical(arguments.text("target", target)) for target in requested))
        if credentials is None:
            credentials = environment.credentials(timeout, has_disk=has_disk)
        elif not isinstance(credentials, NodeCredentials):
            credentials = NodeCredentials.from_directory(arguments.path("credentials", credentials))
        path = credentials._enrolled_directory()
        enrolled = None if path is None else EnrolledDirectory(path)
        if enrolled is not None:
            repair(enrolled, addresses, timeout)
            if targets is None:
                addresses = list(dict.fromkeys(EnrollmentState.read(enrolled.require_current()).targets))
        if not addresses and enrolled is None:
            listed = input_text.variable("ROLLCALL_TARGET")
            addresses = list(dict.fromkeys(canonical(each.strip()) for each in listed.split(","))) if listed else []
        if not addresses:
            raise ValueError(
                "no target address was given (expected: at least one host:port here or in ROLLCALL_TARGET, an"
                " enrolled directory, or ROLLCALL_JOIN_TOKEN)"
            )
        supplied = SuppliedToken(token) if token is not None and enrolled is None else None
        self._connections = Connections(addresses, credentials, server_name, supplied)
        self._renewal = None if enrolled is None else Renewal(enrolled, self._connections, has_explicit_targets)
        self._calls = Calls(self._connections, timeout, self._renewal)
        self._update_check = None if self._renewal is None else UpdateCheck(self._renewal, self._calls)
        self._reads = Reads(self._calls)
        self._lock = threading.Lock()
        self._open: List[Any] = []
        self._is_closed = False

    @property
    def namespace(self) -> str:
        """The namespace that is named in the client's certificate."""
        return self._connections.identity.namespace

    @property
    def node_id(self) -> Optional[int]:
        """The node id in the client's certificate, or None for an operator or a reader."""
        return self._connections.identity.node_id

    def local_address(self) -> str:
        """Returns the local IP address from which this machine reaches the gateway or its proxy.

        IPv4 is preferred. Unless there is NAT, other nodes can usually reach this address. The gateway is not
        contacted. Raises a transient GatewayError if the gateway's host name cannot be resolved, or if there is no
        route to it.

        If the gateway's name is this machine's own and resolves only to loopback addresses, as on Debian, and no proxy
        is used, the result is the address of the default route, if there is one. For ``localhost`` or a loopback
        address, the result is a loopback address.
        """
        return local_address(self._connections.targets, self._calls.timeout)

    def peer_tls(self) -> PeerTls:
        """Returns an object that secures connections between nodes with mutual TLS.

        The object uses this client's certificate, and trusts the namespace's CAs in ``bundle.pem`` beside that
        certificate. In an enrolled client, the first call waits up to two seconds for the gateway's current list of
        revoked keys. Raises CredentialsError if ``bundle.pem`` is missing or invalid. Keep the client open while you
        use the object, because the client renews enrolled credentials.
        """
        self._connections.require_own_process()
        if self._update_check is not None:
            self._update_check.fetch_revocations_once()
        return PeerTls(PeerFiles(self._connections.credentials, self._connections.identity))

    def register(
        self,
        host: str,
        port: int,
        *,
        capabilities: Sequence[str] = (),
        metadata: Optional[Mapping[str, str]] = None,
        listener: Optional[SessionListener] = None,
        timeout: float = _DEFAULT_REGISTER_TIMEOUT,
    ) -> NodeSession:
        """Registers the node that the client's certificate names, and keeps it listed until the session is closed.

        ``host`` and ``port`` are the node's own address. The registration ends any earlier session of the same node.
        The node is not leader-eligible, so it never receives or confirms a bootstrap grant (B8). To form a cluster, use
        :meth:`join`.

        Transient failures are retried for up to ``timeout`` seconds, after which the last failure is raised. All other
        failures are raised immediately. A failed call may still have registered the node, for example if its reply was
        lost. In that case, this method deregisters the node before it raises.
        """
        description = NodeDescription.of((host, port), capabilities, metadata, leader_eligible=False)
        return self._register(description, listener, timeout, threading.Event())

    def _register_eligible(
        self,
        host: str,
        port: int,
        capabilities: Sequence[str] = (),
        metadata: Optional[Mapping[str, str]] = None,
        listener: Optional[SessionListener] = None,
        timeout: float = _DEFAULT_REGISTER_TIMEOUT,
        member_of_epoch: int = 0,
        lists_nodes: bool = True,
    ) -> EligibleSession:
        """Like :meth:`register`, but the node can receive the bootstrap grant and report a leader."""
        description = NodeDescription.of((host, port), capabilities, metadata, leader_eligible=True)
        session = self._register(description, listener, timeout, threading.Event(), member_of_epoch, lists_nodes)
        return EligibleSession(self._calls, session._loop)

    def _register(
        self,
        description: NodeDescription,
        listener: Optional[SessionListener],
        timeout: float,
        canceled: threading.Event,
        member_of_epoch: int = 0,
        lists_nodes: bool = True,
    ) -> NodeSession:
        """Implements :meth:`register`. If ``canceled`` is set, stops retrying as if the timeout had elapsed."""
        self._connections.require_own_process()
        loop: SessionLoop = SessionLoop(
            self._calls,
            self._require_node_id(),
            description,
            checked_listener(listener),
            on_end=lambda: self._forget(loop),
        )
        loop.registrar.member_of_epoch = member_of_epoch
        loop.registrar.lists_nodes = lists_nodes
        loop.start(arguments.seconds("timeout", timeout), canceled)
        self._adopt(loop)
        return NodeSession(self._calls, loop)

    def join(
        self,
        host: str,
        port: int,
        *,
        capabilities: Sequence[str] = (),
        metadata: Optional[Mapping[str, str]] = None,
        run: Optional[str] = None,
        epoch_file: Optional[EpochFile] = None,
        listener: Optional[SessionListener] = None,
        leader_eligible: bool = True,
    ) -> ClusterMember:
        """Starts to register this node as a joining member of its namespace's cluster, and returns immediately.

        A cluster that keeps its state on disk passes an ``epoch_file``, and its namespace must have the bootstrap
        policy ``once``. A cluster that keeps its state in memory passes none, and should have ``when-empty``. With
        ``leader_eligible=False``, the node joins, but never bootstraps or leads, and does not count as a member (B8).

        ``run`` names the node's run, such as one repetition of an experiment, with 1 to 128 ASCII letters, digits or
        any of ``.,:=+-_/@``. The node joins only members of that run, and its views omit the nodes of other runs. While
        another run is in progress, it waits (B10). A named run requires the policy ``when-empty``.

        The other arguments are as in :meth:`register`. Raises OSError if the epoch file is unreadable or damaged, and
        ValueError if an epoch file is combined with an ephemeral node (E6) or a named run.
        """
        self._connections.require_own_process()
        if not isinstance(epoch_file, (EpochFile, type(None))):
            raise arguments.wrong_type("epoch_file", epoch_file, "EpochFile(directory)")
        if epoch_file is not None and run is not None:
            raise ValueError(
                "a named run cannot have an epoch file, because no further run could start without a reset;"
                " omit either the run or the epoch file"
            )
        if epoch_file is not None and self._connections.identity.is_ephemeral:
            raise ValueError(
                f"node {self.node_id} is ephemeral, but a member with a disk must keep its id; set"
                " ROLLCALL_CREDENTIALS to an empty directory, and use a join token that is not ephemeral. Create the"
                " client with has_disk=True, so that it refuses this mistake before it uses the token"
            )
        member = ClusterMember(
            self._calls,
            self._reads,
            self._require_node_id(),
            NodeDescription.of((host, port), capabilities, metadata, leader_eligible, run),
            epoch_file,
            checked_listener(listener),
            self._forget,
        )
        self._adopt(member, member._start)
        return member

    def _require_node_id(self) -> int:
        node_id = self.node_id
        if node_id is None:
            identity = self._connections.identity.uri
            raise ValueError(f"{identity} is not a node; registering requires a node certificate")
        return node_id

    def _adopt(
        self, resource: Union[SessionLoop, ClusterMember, ClusterWatch], start: Callable[[], None] = lambda: None
    ) -> None:
        """Adds the resource to those that :meth:`close` closes, and calls ``start``.

        If the client is already closed or ``start`` raises, the resource is closed immediately.
        """
        try:
            with self._lock:
                if self._is_closed:
                    raise ValueError("the client is closed")
                self._open.append(resource)
                start()
        except BaseException:
            resource.close()
            raise

    def watch(self, *, listener: Optional[Listener] = None) -> ClusterWatch:
        """Starts to watch the namespace in the background, and returns immediately; see :class:`ClusterWatch`.

        ``listener`` is a :class:`WatchListener`, or a function that receives each view. A member already watches its
        namespace, so prefer :meth:`ClusterMember.watch` after :meth:`join`.
        """
        return self._watch(listener)

    def _watch(self, listener: Optional[Listener] = None, on_node: Optional[NodeObserver] = None) -> ClusterWatch:
        self._connections.require_own_process()
        stream = WatchStream(self._calls, self._reads, on_node=on_node)

        def start() -> None:
            stream.attach(watch)
            stream.start()

        def stop() -> None:
            stream.close()
            self._forget(watch)

        watch = ClusterWatch(stream, listener, stop)
        self._adopt(watch, start)
        return watch

    def nodes(self) -> NodeList:
        """Returns the namespace's nodes, including the caller, ordered by id. Omits nodes whose lease has expired."""
        return NodeList._of(self._reads.read(GET_NODES, pb.GetNodesRequest()))

    def leader(self) -> Leadership:
        """Returns the leader that the namespace's nodes have reported to the gateway."""
        return Leadership._of(self._reads.read(GET_LEADER, pb.GetLeaderRequest()))

    def stats(self) -> Stats:
        """Returns the statistics of the namespace."""
        return Stats._of(self._reads.read(GET_STATS, pb.GetStatsRequest()))

    def health(self) -> Health:
        """Returns the gateway's health. This call needs only the client certificate, so the token is not sent."""
        return Health._of(self._reads.read(HEALTH_CHECK, pb.HealthCheckRequest()))

    def evict(self, node_id: int) -> bool:
        """Removes a node, regardless of which process registered it, and returns whether the node was registered.

        A node may evict only itself. An operator may evict any node.
        """
        node_id = arguments.node_id("node_id", node_id)
        request = pb.RemoveNodeRequest(node_id=node_id, explicit_node_id=node_id)
        if node_id == self.node_id:  # A node that removes itself must send its session id (incarnation).
            request.incarnation = next((node.incarnation for node in self.nodes() if node.id == node_id), 0)
        reply = self._calls.call(REMOVE_NODE, request)
        return bool(reply.status == "removed")

    def reset_bootstrap(self, reason: str, *, epoch: int, force: bool = False) -> Revision:
        """Starts the next epoch, so that the cluster can be bootstrapped again. Requires an operator certificate.

        If ``force`` is true, the reset happens even while nodes are running. ``epoch`` is the epoch to end, such as
        ``stats().revision.epoch``. If that epoch has already ended, the call fails with the reason EPOCH_MISMATCH, so
        repeating a call cannot end a second epoch.
        """
        reason, force = arguments.text("reason", reason), arguments.instance("force", force, bool)
        epoch = arguments.integer("epoch", epoch, 1)
        request = pb.ResetBootstrapRequest(reason=reason, force=force, epoch=epoch)
        return Revision._of(self._calls.call(RESET_BOOTSTRAP, request))

    def _forget(self, resource: Any) -> None:
        with self._lock:
            if resource in self._open:
                self._open.remove(resource)

    def fail(self, error: Optional[BaseException]) -> None:
        """Like :meth:`close`, but reports to the gateway that the node has failed with ``error``.

        Each open member or session of this client sends the report; see :meth:`ClusterMember.fail`.
        """
        failure = failure_of(error)
        if self._connections.is_inherited:
            return
        with self._lock:
            for resource in self._open:
                loop = resource._loop if isinstance(resource, ClusterMember) else resource
                if failure and isinstance(loop, SessionLoop):
                    loop.departure.failure = failure
        self.close()

    def close(self) -> None:
        """Closes all members, sessions, watches and connections, which deregisters the node. Never raises.

        If the gateway is unreachable, a member may keep trying in the background (see :meth:`ClusterMember.close`).
        Until it is done, it still renews enrolled credentials, or calls the ``token`` callable.
        """
        if self._connections.is_inherited:
            return
        with self._lock:
            self._is_closed = True
            resources, self._open = self._open, []
        for resource in resources:
            resource.close()
        if self._renewal is not None:
            self._renewal.close()
        self._connections.close()
        if self._update_check is not None:
            self._update_check.join()

    def __enter__(self) -> "GatewayClient":
        return self

    def __exit__(self, _type: object, error: Optional[BaseException], _traceback: object) -> None:
        self.fail(error)
