"""Creates or joins a namespace's cluster, so that exactly one cluster forms."""

import contextlib
import logging
import math
import threading
import time
import warnings
from datetime import datetime
from typing import Callable, ContextManager, Iterator, Mapping, Optional, Sequence, Tuple, TypeVar

from ._epoch_file import Content, EpochFile, State
from ._internal.base import arguments
from ._internal.base.description import NodeDescription
from ._internal.base.errors import EpochEndedError, GatewayError
from ._internal.base.model import ClusterStart
from ._internal.concurrent.waiting import Wait, Wakeups
from ._internal.connection.calls import Calls
from ._internal.connection.reads import Reads
from ._internal.session.epoch_requester import EpochRequester
from ._internal.session.failure import failure_of
from ._internal.session.member_reports import MemberReports, is_same_cluster
from ._internal.session.session_events import SessionListener, SessionState
from ._internal.session.session_loop import SessionLoop
from ._internal.session.start_finder import describe_wait, find_start, is_outdated
from ._internal.watch.view import ClusterView, RunFilter
from ._internal.watch.watch import ClusterWatch, Listener, WatchStream

_log = logging.getLogger("rollcall")
_FIRST_LOG_DELAY = 10.0

T = TypeVar("T")


class UnusedStartCheck:
    """Warns if the application calls ``member.start()`` without using the result in a ``with`` statement.

    This resembles Python's warning about a coroutine that is never awaited.
    """

    def __init__(self, statement: str) -> None:
        self._statement = statement
        self.is_entered = False

    def __del__(self) -> None:
        if not self.is_entered:
            message = f"member.start() has no effect by itself; write '{self._statement} member.start() as start:'"
            warnings.warn(message, RuntimeWarning, stacklevel=2)


class ClusterMember:
    """A node that is registered in the background, and is listed as joining until it reports ready (B3).

    ::

        with client.join("10.0.0.7", 5000) as member:
            with member.start() as start:
                ...  # Create the cluster if start.is_bootstrap, or else join start.members.
            member.wait_for_end()  # Serve until this call returns, and then leave the cluster.

    To set timeouts, or to try again after a failed start, call :meth:`wait_for_start` and :meth:`report_ready` instead.

    A member belongs to one epoch once it has been ready, or has written its :class:`EpochFile`. When that epoch ends,
    the member cannot be used anymore, and waiting calls raise :class:`EpochEndedError`. If the member has been ready,
    its listener also receives :meth:`SessionListener.epoch_ended`. To start again, leave the old cluster, close the
    member and create a new one.

    Leaving the ``with`` block calls :meth:`close`, or :meth:`fail` after an exception. This class is thread-safe. Only
    :meth:`start`, the waits, :meth:`report_ready`, :meth:`retire`, :meth:`fail` and :meth:`close` block. The session's
    listener may call ``close``, but must not wait.
    """

    def __init__(
        self,
        calls: Calls,
        reads: Reads,
        node_id: int,
        description: NodeDescription,
        epoch_file: Optional[EpochFile],
        listener: SessionListener,
        on_close: Callable[["ClusterMember"], None],
    ) -> None:
        self._connections = calls.connections
        self._epoch_file = epoch_file
        self._on_close = on_close
        self._wakeups = Wakeups()
        self._stream = WatchStream(
            calls, reads, on_change=self._on_change, view_filter=RunFilter(description.run).apply
        )
        self._loop = SessionLoop(calls, node_id, description, listener, self._on_session_event, self._on_session_end)
        self._reports = MemberReports(calls, self._loop, self._wakeups.notify)
        # Give the requester the unfiltered view, because self.view omits the nodes of other runs. The requester must
        # see them, since it is pointless to request the next epoch while another run still has ready members.
        self._requester = EpochRequester(calls, self._loop, lambda: self._stream.unfiltered_view)
        self._lock = threading.Lock()  # Guards the fields below.
        # The cluster that the epoch file records, from which the node must restart.
        self._stored: Optional[ClusterStart] = None
        self._latest: Optional[ClusterStart] = None
        self._has_been_ready = False
        self._loop.registrar.lists_nodes = False
        self._loop.registrar.has_disk = epoch_file is not None
        content = None if epoch_file is None else epoch_file._read()
        if content is not None:
            self._remember(content)

    @property
    def node_id(self) -> int:
        return self._loop.node_id

    @property
    def state(self) -> SessionState:
        """The state of the session, which is REJOINING before the first registration."""
        return self._loop.state

    @property
    def disconnected_since(self) -> Optional[datetime]:
        """The time at which the current outage began, or None if the gateway is responding."""
        return self._loop.notifier.disconnected_since

    @property
    def view(self) -> Optional[ClusterView]:
        """The namespace's latest known state, without the nodes of other runs, or None if none is known yet.

        During an outage, the last view remains available. Changes appear in the view with a delay, even those that this
        node has made. Use :meth:`wait_for_view` to wait until a change has appeared.
        """
        return self._stream.status.view

    def wait_for_view(
        self, condition: Callable[[ClusterView], object], *, timeout: Optional[float] = None
    ) -> ClusterView:
        """Like :meth:`ClusterWatch.wait_for_view`, but fails when the session ends.

        The error is then EpochEndedError, or ValueError if the member was closed, replaced or evicted.
        """
        return self._wakeups.run(self._wait_for_view(condition, timeout))

    def watch(self, *, listener: Optional[Listener] = None) -> ClusterWatch:
        """Like :meth:`GatewayClient.watch`, but shares this member's stream instead of opening another one.

        Closing the watch does not affect the member. The watch ends with the member's session.
        """
        self._connections.require_own_process()
        watch = ClusterWatch(self._stream, listener)
        self._stream.attach(watch)
        return watch

    def start(self) -> ContextManager[ClusterStart]:
        """Returns a context manager for the ``with`` block that creates or joins the cluster.

        Entering the block calls :meth:`wait_for_start`, and leaving it calls :meth:`report_ready`. The node may serve
        after the block. If either call or the block itself raises, :meth:`fail` is called, so that another node can
        take over the bootstrap immediately (B3). After an EpochEndedError, discard the cluster that the block has
        created or joined.

        Without ``with``, this method has no effect, and discarding its result causes a RuntimeWarning.
        """
        return self._start_block(UnusedStartCheck("with"))

    @contextlib.contextmanager
    def _start_block(self, check: UnusedStartCheck) -> Iterator[ClusterStart]:
        check.is_entered = True
        try:
            start = self.wait_for_start()
            yield start
            self.report_ready(start)
        except BaseException as e:
            self.fail(None if isinstance(e, EpochEndedError) else e)  # The end of an epoch is not the server's fault.
            raise

    def wait_for_end(self) -> SessionState:
        """Waits until the session has ended, and returns its final state. The node must then leave its cluster.

        An outage of the gateway does not end the session.
        """
        return self._wakeups.run(self._wait_for_end())

    def wait_for_start(self, *, timeout: Optional[float] = None) -> ClusterStart:
        """Waits until this node must either bootstrap the cluster or join at least one ready member.

        May be called again to get the current members; a node that has been ready is not told to bootstrap again.

        If the node's epoch file already records an epoch, this method immediately returns a :class:`ClusterStart` with
        ``is_restart`` set, even if no gateway is reachable. If the file records none yet, this method writes the epoch
        to it before returning.

        After ``timeout`` seconds, raises a TimeoutError that states what the node is waiting for. Also raises:

        - GatewayError or CredentialsError if the first registration fails permanently;
        - EpochEndedError if the epoch to which the member belongs has ended;
        - ValueError if the member was closed, replaced or evicted;
        - OSError if the epoch file cannot be written.
        """
        return self._wakeups.run(self._wait_for_start(timeout))

    def has_ended(self, start: ClusterStart) -> bool:
        """Returns whether the node must stop creating or joining the cluster that ``start`` describes.

        That is the case if the cluster's epoch or this node's session has ended. Call this method regularly while
        waiting for the cluster to admit the node, so that the node does not wait for a cluster that has been replaced.
        """
        arguments.instance("start", start, ClusterStart)
        if self.state.is_terminal:
            return True
        registration = self._loop.latest
        # The cluster has ended if the gateway is in any other epoch, even a lower one. A lower epoch means that the
        # gateway has lost its data, and no longer knows the cluster.
        is_other_epoch = registration is not None and registration.revision.epoch != start.epoch
        return not self._has_been_ready and (is_other_epoch or self._reports.is_refused(start))

    def report_ready(self, start: ClusterStart, *, timeout: Optional[float] = None) -> None:
        """Reports that this node has acted on ``start``, and waits for the gateway's acknowledgment.

        The node must not serve before this method returns. If the node has been ready before, according to its epoch
        file, this method returns immediately and the report is sent in the background.

        Raises EpochEndedError if the node must discard the cluster that it has created or joined. After ``timeout``
        seconds, raises TimeoutError, but the report is still retried. Other errors are as in :meth:`wait_for_start`.
        """
        self._wakeups.run(self._report_ready(start, timeout))

    def set_ready(self, is_ready: bool, *, reason: Optional[str] = None) -> None:
        """Marks this member as unready, or as ready again (B9). Never blocks; the value is sent in the background.

        An unready node remains a member of its epoch, and its epoch file does not change. It cannot be the leader, and
        is not offered to joining nodes, xDS clients or Prometheus. Raises ValueError if the node has never been ready.
        Whatever the value, the member is unready while its machine has lost its address.

        ``rollcall status`` and the console show the ``reason`` until the next call. It is truncated after 200
        characters, control characters are replaced, and it is ignored if ``is_ready`` is true. The reason is sent like
        an :meth:`update` of the metadata, so every node of the namespace can read it, and each new text is a write. If
        the metadata has no room for the reason, the node still becomes unready.
        """
        self._connections.require_own_process()
        if not self._has_been_ready:
            raise ValueError(f"node {self.node_id} has never been ready; call report_ready first")
        is_unready = not arguments.instance("is_ready", is_ready, bool)
        self._reports.set_unready(is_unready, "" if reason is None else arguments.instance("reason", reason, str))

    def report_leader(self, leader_id: int, *, term: Optional[int] = None) -> None:
        """Reports which node leads the cluster, and in which Raft term. Never blocks, so any callback may call it.

        The latest report is sent once this node is ready, and again after each registration or if an operator clears
        the leader. A report without a term is also repeated every heartbeat interval, so that the gateway can detect a
        split (L5).
        """
        self._connections.require_own_process()
        self._reports.report_leader(arguments.node_id("leader_id", leader_id), arguments.term(term))

    def clear_leader_report(self) -> None:
        """Withdraws the latest leader report, if there is one. Call this when this node has stepped down.

        If the gateway records this node as the leader, the namespace is left without one (L3). Never blocks.
        """
        self._connections.require_own_process()
        self._reports.withdraw_leader()

    def update(
        self,
        *,
        address: Optional[Tuple[str, int]] = None,
        capabilities: Optional[Sequence[str]] = None,
        metadata: Optional[Mapping[str, str]] = None,
    ) -> None:
        """Like :meth:`NodeSession.update`. Never blocks, and may be called before the first registration."""
        self._loop.update(address, capabilities, metadata)

    def retire(self) -> None:
        """Like :meth:`close`, but reports that the member leaves permanently.

        A member with an epoch file that is merely closed is expected to return, and its cluster is degraded or down
        until then (H1). If the session has already ended, or the gateway is unreachable, the report is not delivered,
        and an operator must retire the member.
        """
        self._loop.departure.is_retiring = True
        self.close()

    def fail(self, error: Optional[BaseException]) -> None:
        """Like :meth:`close`, but the node stays listed as failed, so that its cluster is degraded or down (H2).

        Every node of the namespace can read the failure report, so it contains the exception's type but not its
        message. As with ``close``, stop the node's server before you call this method, because a new cluster may start
        once all members have left (B4).

        The node reports an orderly stop instead of a failure if ``error`` is None, a KeyboardInterrupt, a cancellation,
        or a SystemExit with the code None, 0, 130 or 143.
        """
        self._loop.departure.failure = failure_of(error)
        self.close()

    def close(self) -> None:
        """Ends the session and deregisters the node. Waiting calls fail. Never raises, and keeps the epoch file.

        Close the member even if its session has ended, because a new cluster on this machine may otherwise wait until
        this process exits (B4). If the gateway is unreachable, a leader-eligible member without an epoch file keeps
        trying on a daemon thread, even after its client has been closed.
        """
        self._close(remove=True)

    def _close(self, remove: bool) -> None:
        if self._connections.is_inherited:
            return
        self._loop.close(remove)
        self._reports.close()
        self._requester.close()
        self._on_close(self)

    def __enter__(self) -> "ClusterMember":
        return self

    def __exit__(self, _type: object, error: Optional[BaseException], _traceback: object) -> None:
        self.fail(error)

    # --- Internals ---

    def _start(self) -> None:
        self._reports.start()
        self._stream.start()
        self._loop.start_joining()

    def _wait_for_view(self, condition: Callable[[ClusterView], object], timeout: Optional[float]) -> Wait[ClusterView]:
        return self._stream.wait_for_view(condition, timeout, lambda: self._stream.status, self._require_open)

    def _wait_for_end(self) -> Wait[SessionState]:
        self._connections.require_own_process()
        while not self.state.is_terminal:
            yield math.inf
        return self.state

    def _wait_for_start(self, timeout: Optional[float]) -> Wait[ClusterStart]:
        self._connections.require_own_process()
        return self._wait(arguments.wait_limit(timeout), self._accept_start, self._describe_wait)

    def _accept_start(self) -> Optional[ClusterStart]:
        start = self._find_start()
        if start is not None:
            is_settled = start.is_restart or self._has_been_ready
            if self._latest and not is_settled and not is_same_cluster(self._latest, start):
                self._reports.clear_leader()  # The report describes a cluster that has been discarded (B5).
            if not start.is_restart:
                self._store(start.epoch, "bootstrapping" if start.is_bootstrap else "joining")
            self._latest = start
        return start

    def _report_ready(self, start: ClusterStart, timeout: Optional[float]) -> Wait[bool]:
        self._connections.require_own_process()
        limit = arguments.wait_limit(timeout)
        report = self._reports.report_ready(arguments.instance("start", start, ClusterStart), self._has_been_ready)

        def accept_result() -> Optional[bool]:
            if self._has_been_ready:
                return True
            if report.is_pending:
                return None
            if report.refusal is not None:
                if report.refusal.reason == "EPOCH_ENDED":
                    raise EpochEndedError(self.node_id, start.epoch, False) from report.refusal
                raise report.refusal
            self._store(start.epoch, "ready")
            self._has_been_ready = True
            return True

        return self._wait(limit, accept_result, self._describe_gateway)

    def _on_session_end(self) -> None:
        self._wakeups.notify()
        self._stream.close()

    def _on_session_event(self) -> None:
        self._reports.send_soon()
        self._on_change()

    def _on_change(self) -> None:
        """Called after each change of the session or of the view.

        The two are updated independently, so either of them can be the first to reveal an event such as a new epoch.
        """
        registration, view = self._loop.latest, self.view
        if registration and view and self._loop.notifier.outage is None and is_outdated(registration, view):
            self._loop.send_heartbeat_soon()  # The response states why the session has ended.
        if view is not None:
            self._reports.on_view(view)
        self._requester.on_change()
        self._wakeups.notify()

    def _store(self, epoch: int, state: State) -> None:
        if self._epoch_file is not None:
            content = Content(epoch, state)
            self._epoch_file._write(content)
            self._remember(content)

    def _remember(self, content: Content) -> None:
        is_bootstrapping = content.state == "bootstrapping"
        self._stored = ClusterStart(content.epoch, is_bootstrapping, is_restart=True, members=())
        self._has_been_ready = content.state == "ready"
        # A member sends its epoch with each registration, and a gateway that has lost its data adopts that epoch (B7).
        # A node that was still bootstrapping sends none, because its cluster does not count as created until the
        # gateway has acknowledged the ready report.
        if not is_bootstrapping:
            self._loop.registrar.member_of_epoch = content.epoch

    def _find_start(self) -> Optional[ClusterStart]:
        if self._stored is not None:
            if self._latest is not None and self.has_ended(self._stored):
                self._require_open()
                raise EpochEndedError(self.node_id, self._stored.epoch, self._has_been_ready)
            return self._stored
        registration = self._loop.latest
        if registration is None or self.state is SessionState.REJOINING:
            return None
        start = find_start(registration, self.view, self._has_been_ready)
        # If the gateway has refused the ready report for this cluster because its epoch has ended, do not tell the
        # application to create or join it again. The refusal can arrive before the session or the watch has noticed the
        # new epoch.
        return None if start is None or self._reports.is_refused(start) else start

    def _describe_wait(self) -> str:
        view = self.view
        if self._loop.notifier.outage or view is None:
            return self._describe_gateway()
        return describe_wait(view, self.node_id, self._requester.describe_wait())

    def _describe_gateway(self) -> str:
        outage = self._loop.notifier.outage or self._reports.failure
        return "the gateway" if outage is None else f"the gateway ({outage})"

    def _wait(self, limit: float, result: Callable[[], Optional[T]], missing: Callable[[], str]) -> Wait[T]:
        """Waits until ``result()`` returns a value, or for at most ``limit`` seconds.

        ``result`` is called with the lock held. ``missing()`` describes what the node is waiting for, which is logged
        regularly.
        """
        began, next_log = time.monotonic(), _FIRST_LOG_DELAY
        while True:
            with self._lock:
                self._require_open()
                found = result()
            if found is not None:
                return found
            outage = self._loop.notifier.outage
            if outage and self._loop.latest is None and not (isinstance(outage, GatewayError) and outage.is_transient):
                raise outage
            waited = time.monotonic() - began
            if waited >= limit:
                raise TimeoutError(f"node {self.node_id} is still waiting for {missing()}")
            if waited >= next_log:
                # This is a warning because Python prints no lower level unless the program configures logging.
                _log.warning("Node %s is waiting for %s", self.node_id, missing())
                next_log = 2 * waited
            yield min(limit, next_log) - waited

    def _require_open(self) -> None:
        if self.state is SessionState.EPOCH_ENDED:
            raise EpochEndedError(self.node_id, self._loop.registrar.member_of_epoch, self._has_been_ready)
        self._loop.require_open()
