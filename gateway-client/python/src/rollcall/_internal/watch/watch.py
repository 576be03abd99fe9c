"""Watches a namespace: maintains an up-to-date view of it, and passes that view to the application."""

import itertools
import logging
import math
import threading
import time
from collections import deque
from typing import Any, Callable, Dict, Iterator, List, NamedTuple, Optional, Union

import grpc

from rollcall._internal.base import arguments
from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.base.model import LeaderConflict, Node, Revision, age_of
from rollcall._internal.concurrent.backoff import Failure, needs_intervention, retry_delay
from rollcall._internal.concurrent.waiting import Wait, Wakeups
from rollcall._internal.connection.calls import Calls
from rollcall._internal.connection.connections import Connection
from rollcall._internal.connection.freshness import GatewayState, set_not_before
from rollcall._internal.connection.reads import Reads
from rollcall.v1 import gateway_pb2 as pb

from .view import ClusterView, NodeChanges

_log = logging.getLogger("rollcall")
_MAX_BACKOFF = 10.0
_MAX_BACKLOG = 1000

NodeObserver = Callable[[Optional[Node], Optional[Node]], None]
"""Receives a node's entry before and after one change. None means that the node is not listed."""


class WatchListener:
    """Receives the events of a :class:`ClusterWatch`, in order, on a thread that belongs to that watch.

    A slow callback delays neither the watch's ``view`` nor heartbeats. A listener that is more than 1,000 events behind
    skips the oldest ones. Anything that a callback raises, including SystemExit, is logged and then ignored.
    """

    def view_changed(self, view: ClusterView) -> None:
        """Called with the current view, and then once for each message from the gateway that changes it.

        One message can carry many changes, so derive a peer list from the whole view each time.
        """

    def outage(self, cause: Failure) -> None:
        """Called once per outage, and again if a transient failure becomes permanent. The watch keeps retrying."""

    def recovered(self) -> None:
        """Called when the gateway responds again after an outage."""

    def staleness_changed(self, age: float) -> None:
        """Called when the gateway has lost contact with etcd, and again when it has caught up (R2).

        In between, the gateway's state may be outdated. ``age`` is the age of that state in seconds, or 0 if the state
        is current again.
        """


Listener = Union[WatchListener, Callable[[ClusterView], object]]


class _FunctionListener(WatchListener):
    def __init__(self, function: Any) -> None:
        arguments.callback("listener", function)
        self._function = function

    def view_changed(self, view: ClusterView) -> None:
        self._function(view)


class _Status(NamedTuple):
    """The state of a watch stream at one moment. A listener's events are derived by comparing successive values."""

    view: Optional[ClusterView] = None
    confirmed_at: float = 0.0  # The time.monotonic value at which the view was last known to be current.
    staleness: float = 0.0
    outage: Optional[Failure] = None

    @property
    def refusal(self) -> Optional[Failure]:
        return self.outage if self.outage is not None and needs_intervention(self.outage) else None


class ClusterWatch:
    """Keeps a view of a namespace up to date in the background, until :meth:`close`. Thread-safe.

    Read :attr:`view`, call :meth:`wait_for_view`, pass a listener, or iterate. A ``for`` loop receives the current
    view, then blocks until there is a newer one, and stops when the watch is closed. A slow loop skips to the latest
    view. If the gateway refuses the watch before the first view, the loop raises that error.
    """

    def __init__(
        self, stream: "WatchStream", listener: Optional[Listener], on_close: Callable[[], None] = lambda: None
    ) -> None:
        self._stream = stream
        self._on_close = on_close
        self._wakeups = Wakeups()
        self._status = _Status()
        self._is_closed = False
        self._backlog: deque[_Status] = deque(maxlen=0 if listener is None else _MAX_BACKLOG)
        self._thread: Optional[threading.Thread] = None
        if listener is not None:
            is_object = hasattr(listener, "view_changed")
            checked = arguments.listener(listener, WatchListener) if is_object else _FunctionListener(listener)
            self._thread = threading.Thread(target=self._deliver, args=[checked], name="rollcall-listener", daemon=True)

    @property
    def view(self) -> Optional[ClusterView]:
        """The latest view, or None before the first one. The view remains readable during an outage."""
        return self._status.view

    @property
    def age(self) -> Optional[float]:
        """The seconds since the view was last known to be current, on the monotonic clock, or None without a view.

        An age of more than 30 seconds suggests that the gateway is unreachable or has lost contact with etcd.
        """
        status = self._status
        return None if status.view is None else time.monotonic() - status.confirmed_at

    @property
    def outage(self) -> Optional[Failure]:
        """The latest failure of the current outage, or None if there is no outage."""
        return self._status.outage

    def wait_for_view(
        self, condition: Callable[[ClusterView], object], *, timeout: Optional[float] = None
    ) -> ClusterView:
        """Waits until the condition is true for the latest view, and returns that view.

        The condition runs on the calling thread, and may miss a state that lasts only briefly. The wait continues
        during an outage.

        Raises TimeoutError after ``timeout`` seconds, and ValueError if the watch is closed. Raises GatewayError or
        CredentialsError if there is no view yet and the failure is permanent, such as refused credentials.
        """
        return self._wakeups.run(self._wait_for_view(condition, timeout))

    def close(self) -> None:
        """Stops the watch. Waits for a running callback of its listener, unless the caller is itself a listener."""
        if self._stream.connections.is_inherited:
            return
        self._is_closed = True
        self._wakeups.notify()
        self._stream.detach(self)
        self._on_close()
        # Do not wait for the listener's thread if the caller is itself a listener. Two listeners that closed the same
        # client would otherwise wait for each other forever.
        is_called_by_listener = threading.current_thread().name.startswith("rollcall-")
        if self._thread is not None and self._thread.is_alive() and not is_called_by_listener:
            self._thread.join()

    def __enter__(self) -> "ClusterWatch":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[ClusterView]:
        view = None
        while (view := self._wakeups.run(self._view_after(view))) is not None:
            yield view

    # --- Internals ---

    def _wait_for_view(self, condition: Callable[[ClusterView], object], timeout: Optional[float]) -> Wait[ClusterView]:
        return self._stream.wait_for_view(condition, timeout, lambda: self._status, self._require_open)

    def _require_open(self) -> None:
        if self._is_closed:
            raise ValueError("the watch is closed")

    def _view_after(self, previous: Optional[ClusterView]) -> Wait[Optional[ClusterView]]:
        """Returns None when the watch is closed."""
        self._stream.connections.require_own_process()
        while not self._is_closed:
            status = self._status
            if status.view is not previous:
                return status.view
            if status.view is None and status.refusal is not None:
                raise status.refusal
            yield math.inf
        return None

    def _start(self, status: _Status) -> None:
        self._receive(status)
        if self._thread is not None:
            self._thread.start()

    def _receive(self, status: _Status) -> None:
        self._status = status
        self._backlog.append(status)
        self._wakeups.notify()

    def _next_status(self) -> Wait[Optional[_Status]]:
        while not (self._is_closed or self._backlog):
            yield math.inf
        return None if self._is_closed else self._backlog.popleft()

    def _deliver(self, listener: WatchListener) -> None:
        previous = _Status()
        while (status := self._wakeups.run(self._next_status())) is not None:
            if status.view is not previous.view:
                self._notify(listener.view_changed, status.view)
            if (status.staleness > 0) != (previous.staleness > 0):
                self._notify(listener.staleness_changed, status.staleness)
            if (status.outage and not previous.outage) or (status.refusal and not previous.refusal):
                self._notify(listener.outage, status.outage)
            elif previous.outage and not status.outage:
                self._notify(listener.recovered)
            previous = status

    def _notify(self, callback: Callable[..., None], *arguments: object) -> None:
        try:
            if not self._is_closed:
                callback(*arguments)
        except BaseException:
            _log.exception("A watch listener raised an exception; the watch continues")


class _GapError(Exception):
    """The watch stream skipped a revision or is otherwise inconsistent, so a new snapshot is needed."""


class WatchStream:
    """Reads the gateway's watch stream on a background thread, for any number of watches. Thread-safe.

    The callbacks ``on_change`` and ``on_node`` run on that thread, and must not block. ``on_change`` is called after
    each update of ``status``. ``on_node`` is called before that update, once for every change of a node, even if a
    later change in the same message overwrites it. ``on_node`` is not called for the nodes of a snapshot.

    The attribute ``unfiltered_view`` has all nodes of the namespace. The function ``view_filter`` derives from it the
    view that the watches receive.
    """

    def __init__(
        self,
        calls: Calls,
        reads: Reads,
        on_change: Callable[[], None] = lambda: None,
        on_node: Optional[NodeObserver] = None,
        view_filter: Callable[[ClusterView, Optional[NodeChanges]], ClusterView] = lambda view, _: view,
    ) -> None:
        self.connections = calls.connections
        self.status = _Status()
        self.unfiltered_view: Optional[ClusterView] = None
        self._view_filter = view_filter
        self._calls = calls
        self._reads = reads
        self._on_change = on_change
        self._on_node = on_node
        self._thread = threading.Thread(target=self._run, name="rollcall-watch", daemon=True)
        self._closed = threading.Event()
        self._lock = threading.RLock()  # Guards the fields below. A signal handler may call close() while it is held.
        self._stream: Any = None
        self._watches: List[ClusterWatch] = []

    def start(self) -> None:
        self._thread.start()

    def attach(self, watch: ClusterWatch) -> None:
        with self._lock:
            if self._closed.is_set():
                raise ValueError("the member is closed")
            watch._start(self.status)
            self._watches = [*self._watches, watch]

    def detach(self, watch: ClusterWatch) -> None:
        with self._lock:
            self._watches = [other for other in self._watches if other is not watch]

    def close(self) -> None:
        """Also closes the attached watches."""
        self._closed.set()
        with self._lock:
            stream, watches = self._stream, self._watches
        if stream is not None:
            stream.cancel()
        for watch in watches:
            watch.close()
        if self._thread.is_alive() and self._thread is not threading.current_thread():
            self._thread.join()

    def wait_for_view(
        self,
        condition: Callable[[ClusterView], object],
        timeout: Optional[float],
        current: Callable[[], _Status],
        require_open: Callable[[], None],
    ) -> Wait[ClusterView]:
        self.connections.require_own_process()
        arguments.callback("condition", condition)
        deadline = time.monotonic() + arguments.wait_limit(timeout)
        while True:
            require_open()
            status = current()
            if status.view is not None and condition(status.view):
                return status.view
            if status.view is None and status.refusal is not None:
                raise status.refusal
            remaining = deadline - time.monotonic()
            if remaining <= 0:
                state = "no view has arrived yet" if status.view is None else f"live nodes: {len(status.view.nodes)}"
                outage = "" if status.outage is None else f"; the watch is disconnected: {status.outage}"
                raise TimeoutError(f"the condition was not met within {timeout} s ({state}){outage}")
            yield remaining

    def _publish(self, status: _Status) -> None:
        with self._lock:
            self.status = status
            for watch in self._watches:
                watch._receive(status)
        self._on_change()

    def _on_reply(self, revision: Revision, reply: Any) -> None:
        """Counts the reply to a heartbeat as a confirmation of the view if both have the same revision.

        The gateway sends no progress notifications to an idle watch while it acknowledges the client's heartbeats.
        """
        if not isinstance(reply, pb.HeartbeatResponse) or reply.state_age_ms:
            return
        with self._lock:
            if self.status.view is not None and self.status.view.revision == revision:
                self.status = self.status._replace(confirmed_at=time.monotonic())
                for watch in self._watches:
                    watch._status = self.status  # Only the age has changed, so there is no event to wake anyone for.

    def _run(self) -> None:
        self._calls.add_observer(self._on_reply)
        try:
            self._follow()
        finally:
            self._calls.remove_observer(self._on_reply)

    def _follow(self) -> None:
        failures = 0
        can_resume = True
        while not self._closed.is_set():
            cause: Failure
            stamp = self._calls.connections.credentials_stamp()
            certificate, failbacks = self.connections.certificate_validity, self.connections.failbacks
            try:
                for view, changes, age in self._read_stream(can_resume, is_retry=failures > 0):
                    if self.status.outage is not None:
                        _log.info("The watch has reconnected to the gateway")
                    failures, can_resume = 0, True
                    # If the view has not changed, publish the same object again. Listeners and iterators detect a
                    # change by comparing object identity.
                    filtered = self.status.view if view is self.unfiltered_view else self._view_filter(view, changes)
                    self.unfiltered_view = view
                    self._publish(_Status(filtered, time.monotonic() - age, age))
                cause = GatewayError("the gateway closed the stream", "UNAVAILABLE")
            except _GapError as e:
                can_resume = False
                cause = GatewayError(f"the watch stream is inconsistent ({e}); requesting a new snapshot", "DATA_LOSS")
            except (GatewayError, CredentialsError) as e:
                cause = e
            except Exception as e:  # Otherwise the thread would terminate, and the view would silently become stale.
                _log.exception("Unexpected error in a watch; requesting a new snapshot")
                can_resume, cause = False, GatewayError(f"internal error in the watch: {e!r}", "INTERNAL")
            # The client replaces its connection when the certificate is renewed, and when it returns to its first
            # address. That closes this stream, but is not an outage, so the watch resumes immediately.
            is_renewed = self.connections.certificate_validity is not certificate
            is_replaced = (is_renewed or self.connections.failbacks != failbacks) and _may_retry_now(cause)
            if not (self._closed.is_set() or is_replaced):
                if str(cause) != str(self.status.outage):
                    _log.info("The watch is disconnected from the gateway; retrying: %s", cause)
                self._publish(self.status._replace(outage=cause))
                self._sleep(retry_delay(cause, failures, _MAX_BACKOFF), stamp if needs_intervention(cause) else None)
                failures += 1
            del cause  # Its traceback would keep the previous connection in memory during the next stream.

    def _sleep(self, seconds: float, stamp: Optional[object]) -> None:
        """Sleeps for ``seconds``, or until the watch is closed.

        If ``stamp`` is given, it identifies a version of the credential files, and the sleep also ends when those files
        change.
        """
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and not self._closed.wait(min(1.0, max(0.0, deadline - time.monotonic()))):
            if stamp is not None and self._calls.connections.credentials_stamp() != stamp:
                return

    def _read_stream(
        self, can_resume: bool, is_retry: bool
    ) -> Iterator[tuple[ClusterView, Optional[NodeChanges], float]]:
        """Opens a watch stream, and yields the view, its node changes and its age in seconds.

        A value is yielded for each message from the gateway, except while a snapshot is still incomplete.
        """
        previous_view = self.unfiltered_view if can_resume else None
        request = pb.WatchNodesRequest()
        if previous_view is not None:
            request.after_revision = previous_view.revision.number
            request.registry_id = previous_view.revision.registry_id
            request.branch = previous_view.revision.branch
        set_not_before(request, self._calls.position.highest)
        builder = _ViewBuilder(previous_view, self._on_node)
        with self._calls.connection(self._calls.timeout) as connection:
            # On the first attempt, wait for the stream's first message for only a part of the timeout, so that the
            # watch quickly moves on from an unresponsive address. On a retry, wait for the whole timeout, so that the
            # watch can start even if every gateway is slow.
            timeout = self._calls.timeout
            if not is_retry:
                timeout = self._calls.share(time.monotonic() + timeout, connection, set())
            stream = self._calls.watch(connection, request)
            with self._lock:
                self._stream = stream
            moved = threading.Event()
            connection.track_stream(stream, moved)
            try:
                if self._closed.is_set():
                    stream.cancel()
                for message in self._messages(stream, connection, timeout):
                    view = builder.apply(message)
                    self._calls.record_reply(connection, message)
                    if view is not None:
                        yield view, builder.changes, age_of(message)
                    deadline = time.monotonic() + self._calls.timeout
                    if self._reads.leave_if_stale(connection, GatewayState.of(message), deadline):
                        reason = f"gateway {connection.target}: the state is stale; switching to another gateway"
                        raise GatewayError(reason, "UNAVAILABLE")
            except grpc.RpcError as e:
                if self._closed.is_set():
                    return
                if moved.is_set():
                    reason = f"gateway {connection.target}: calls have failed; moving the watch to another connection"
                    raise GatewayError(reason, "UNAVAILABLE") from e
                raise self._calls.record_failure(connection, e) from e
            finally:
                stream.cancel()
                connection.untrack_stream(stream)
                with self._lock:
                    self._stream = None

    def _messages(self, stream: Any, connection: Connection, timeout: float) -> Iterator[pb.WatchNodesResponse]:
        """Yields the stream's messages. Raises GatewayError if the first one does not arrive within the timeout."""
        timed_out = threading.Event()

        def cancel() -> None:
            timed_out.set()
            stream.cancel()

        timer = threading.Timer(timeout, cancel)
        timer.name, timer.daemon = "rollcall-watch-timeout", True
        timer.start()
        try:
            first = list(itertools.islice(stream, 1))
        except grpc.RpcError:
            if not timed_out.is_set():
                raise
        finally:
            timer.cancel()
            timer.join()
        if timed_out.is_set():
            self._calls.record_missed_deadline(connection)
            message = f"gateway {connection.target}: no response to a watch within {timeout:.2g} s"
            raise GatewayError(message, "DEADLINE_EXCEEDED")
        yield from first
        yield from stream


class _ViewBuilder:
    """Builds the view from the messages of a watch stream, and raises _GapError if the stream has a gap."""

    def __init__(self, previous_view: Optional[ClusterView], on_node: Optional[NodeObserver] = None) -> None:
        self.view = previous_view
        self.changes: Optional[NodeChanges] = None
        """The changes between the preceding view and ``view``, or None if ``view`` is a snapshot."""
        self._on_node = on_node
        self._awaits_snapshot = previous_view is None
        self._parts: Dict[int, Node] = {}
        self._parts_revision: Optional[Revision] = None

    def apply(self, message: pb.WatchNodesResponse) -> Optional[ClusterView]:
        """Applies one message of the stream, and returns the resulting view.

        Returns the same object as before if the message has not changed the view. Returns None while a snapshot is
        incomplete.
        """
        revision = Revision._of(message)
        event = message.WhichOneof("event")
        if event == "resync":
            _log.info("The gateway is sending a new snapshot: %s", message.resync.reason)
            self._awaits_snapshot = True
            self._parts, self._parts_revision = {}, None
        elif event == "snapshot":
            self._apply_snapshot_part(message.snapshot, revision)
        elif event == "changes":
            self._apply_changes(message.changes.changes, revision)
        elif event == "progress":
            self._check_progress(revision)
        else:
            raise _GapError("received an unknown kind of message")
        return None if self._awaits_snapshot else self.view

    def _apply_snapshot_part(self, part: pb.WatchSnapshot, revision: Revision) -> None:
        if not self._awaits_snapshot:
            raise _GapError("received an unexpected snapshot with no resync message before it")
        if self._parts_revision not in (None, revision):
            raise _GapError(f"the snapshot parts have different revisions: {self._parts_revision} and {revision}")
        self._parts_revision = revision
        self._parts.update((node.node_id, Node._of(node)) for node in part.nodes)
        if not part.complete:
            return
        self._awaits_snapshot, self.changes = False, None
        self.view = ClusterView(
            self._parts,
            _leader_id(part.leader),
            part.leader.term,
            LeaderConflict._of(part.leader),
            _bootstrap_node_id(part.bootstrap),
            part.bootstrap.confirmed,
            part.bootstrap.epoch,
            revision,
            part.bootstrap.run or None,
        )
        self._parts, self._parts_revision = {}, None

    def _apply_changes(self, messages: Any, revision: Revision) -> None:
        view = self._require_view()
        last = view.revision.number
        for message in messages:
            last += 1
            if message.revision != last:
                raise _GapError(f"received a change at revision {message.revision} (expected: {last})")
        if not messages or revision.number != last or revision.registry_id != self._require_view().revision.registry_id:
            raise _GapError(
                f"the last change in a response has revision {last},"
                f" but the response itself reports revision {revision}"
            )
        changes: Dict[int, Optional[Node]] = {}
        fields: Dict[str, Any] = {"revision": revision}
        for message in messages:
            # A newer gateway may send other kinds of changes. They only advance the revision.
            kind = message.WhichOneof("change")
            if kind == "node":
                node = Node._of(message.node)
                self._set_node(changes, node.id, node)
            elif kind == "removed_node_id":
                self._set_node(changes, message.removed_node_id, None)
            elif kind == "leader":
                state = message.leader
                fields.update(leader_id=_leader_id(state), term=state.term, conflict=LeaderConflict._of(state))
            elif kind == "bootstrap":
                state, holder = message.bootstrap, _bootstrap_node_id(message.bootstrap)
                fields.update(
                    bootstrap_node_id=holder,
                    bootstrap_confirmed=state.confirmed,
                    epoch=state.epoch,
                    run=state.run or None,
                )
        self.view, self.changes = view._with_nodes(changes, **fields), changes

    def _set_node(self, changes: Dict[int, Optional[Node]], node_id: int, node: Optional[Node]) -> None:
        if self._on_node is not None:
            self._on_node(changes.get(node_id, self._require_view().all_nodes.get(node_id)), node)
        changes[node_id] = node

    def _check_progress(self, revision: Revision) -> None:
        current = self._require_view().revision
        # Do not compare the branches at revision 0. No gateway has written that revision (the empty namespace), so each
        # gateway reports its own branch for it.
        is_same_branch = revision.branch == current.branch or 0 in (revision.number, revision.branch, current.branch)
        if revision.number != current.number or revision.registry_id != current.registry_id or not is_same_branch:
            raise _GapError(
                f"the gateway reports that the watch has reached revision {revision},"
                f" but this client is at revision {current}"
            )

    def _require_view(self) -> ClusterView:
        if self.view is None or self._awaits_snapshot:
            raise _GapError("expected a snapshot, but received a different message")
        return self.view


def _may_retry_now(cause: Failure) -> bool:
    return isinstance(cause, GatewayError) and cause.is_transient and cause.retry_after is None


def _leader_id(leader: pb.LeaderState) -> Optional[int]:
    return leader.leader_id if leader.HasField("leader_id") else None


def _bootstrap_node_id(bootstrap: pb.BootstrapState) -> Optional[int]:
    return bootstrap.bootstrap_node_id if bootstrap.HasField("bootstrap_node_id") else None
