"""Watches a namespace: maintains an up-to-date view of it, and yields each change."""

import functools
import itertools
import logging
import math
import threading
import time
from collections import deque
from dataclasses import dataclass, replace
from datetime import datetime, timedelta, timezone
from typing import Any, Callable, Dict, Iterator, List, Mapping, Optional, Tuple

import grpc

from . import _arguments
from ._backoff import Failure, needs_intervention, retry_delay
from ._calls import Calls
from ._connections import Connection
from ._errors import CredentialsError, GatewayError
from ._freshness import GatewayState, set_not_before
from ._model import Node, Revision, age_of, conflict_text
from ._reads import Reads
from ._waiting import Wait, Wakeups
from .v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")
_MAX_BACKOFF = 10.0
_MAX_BACKLOG = 1000


@dataclass(frozen=True)
class ClusterView:
    """The state of the namespace at one revision.

    ``nodes`` holds the live nodes. ``all_nodes`` also holds failed nodes that the gateway has not removed yet.

    ``leader_id`` and ``bootstrap_node_id`` are None if there is no such node. ``is_bootstrapped`` is true once the
    choice of bootstrap node (the node that creates the cluster) is final in the current ``epoch``. ``confirmed_at`` is
    the time at which this state was last known to be current.
    """

    all_nodes: Mapping[int, Node]
    leader_id: Optional[int]
    term: int
    conflict: Optional[str]
    bootstrap_node_id: Optional[int]
    is_bootstrapped: bool
    epoch: int
    revision: Revision
    confirmed_at: datetime

    @functools.cached_property
    def nodes(self) -> Mapping[int, Node]:
        """The live nodes by id. A suspected node is live, and a failed node is not."""
        return {node_id: node for node_id, node in self.all_nodes.items() if node.is_live}

    @property
    def ready_members(self) -> Tuple[Node, ...]:
        """The nodes through which a new node may join the cluster, ordered by id.

        These are the leader-eligible nodes of the current epoch that are ready and not suspected. There are none until
        the bootstrap is confirmed.
        """
        if not self.is_bootstrapped:
            return ()
        return tuple(
            node
            for _, node in sorted(self.all_nodes.items())
            if node.status == "active"
            and node.epoch == self.epoch
            and node.leader_eligible
            and not (node.joining or node.unready)
        )

    @property
    def leader(self) -> Optional[Node]:
        return None if self.leader_id is None else self.nodes.get(self.leader_id)

    @property
    def age(self) -> float:
        """The time in seconds since this view was last known to be current.

        An age of more than 30 seconds suggests that the gateway is unreachable or has lost contact with etcd.
        """
        return (datetime.now(timezone.utc) - self.confirmed_at).total_seconds()


@dataclass(frozen=True)
class Change:
    """A change to the namespace.

    ``kind`` is one of "snapshot", "node", "removed", "leader" or "bootstrap". If the kind is "node", the field ``node``
    holds the node that joined, changed or failed. If the kind is "removed", ``node_id`` identifies the removed node.
    ``view`` is the state after the change.
    """

    kind: str
    view: ClusterView
    node: Optional[Node] = None
    node_id: Optional[int] = None


class _GapError(Exception):
    """The watch stream skipped a revision or is otherwise inconsistent, so a new snapshot is needed."""


class ClusterWatch:
    """Keeps a view of a namespace up to date on a background thread, until :meth:`close`. Thread-safe.

    Read :attr:`view`, call :meth:`wait_for`, or iterate over the changes. Iteration starts with a snapshot, blocks
    until the next change, and stops when the watch is closed. Each change is delivered once, so a second loop continues
    where the first one stopped. A new snapshot replaces the missed changes if more than 1,000 are waiting for the
    iteration, or if the gateway no longer retains them after an outage. Like :meth:`wait_for`, iteration raises a
    permanent failure that precedes the first snapshot.
    """

    def __init__(
        self,
        calls: Calls,
        reads: Reads,
        on_close: Callable[["ClusterWatch"], None] = lambda _: None,
        on_change: Callable[[], None] = lambda: None,
        max_backlog: int = _MAX_BACKLOG,
    ) -> None:
        self._calls = calls
        self._reads = reads
        self._on_close = on_close
        self._on_change = on_change
        self._max_backlog = max_backlog
        self._thread = threading.Thread(target=self._follow, name="rollcall-watch", daemon=True)
        self._wakeups = Wakeups()
        self._closed = threading.Event()
        self._disconnect_reason: Optional[str] = None
        self._refusal: Optional[Failure] = None  # The latest failure, if it needs intervention.
        self._lock = threading.RLock()  # Guards the fields below. A signal handler may call close() while it is held.
        self._stream: Any = None
        self._view: Optional[ClusterView] = None
        # The changes that the iteration has not delivered. None after an overflow, until a snapshot is delivered.
        self._backlog: Optional[deque[Change]] = deque()

    @property
    def view(self) -> Optional[ClusterView]:
        """The latest view, or None before the first snapshot. The view remains readable during an outage."""
        return self._view

    @property
    def disconnect_reason(self) -> Optional[str]:
        """The reason why the watch is currently disconnected, or None if it is connected."""
        return "the watch is closed" if self._closed.is_set() else self._disconnect_reason

    def wait_for(self, predicate: Callable[[ClusterView], object], timeout: Optional[float] = None) -> ClusterView:
        """Waits until the predicate is true for the latest view, and returns that view.

        The predicate runs on the calling thread, and may miss a state that lasts only briefly. The wait continues
        during an outage, and does not consume the changes that iteration delivers.

        Raises TimeoutError after ``timeout`` seconds, and ValueError if the watch is closed. Raises GatewayError or
        CredentialsError if there is no view yet and the failure is permanent, such as refused credentials.
        """
        return self._wakeups.run(self._wait_for(predicate, timeout))

    def close(self) -> None:
        if self._calls.connections.is_inherited:
            return
        self._closed.set()
        self._wakeups.notify()
        with self._lock:
            stream = self._stream
        if stream is not None:
            stream.cancel()
        if self._thread.is_alive() and self._thread is not threading.current_thread():
            self._thread.join()
        self._on_close(self)

    def __enter__(self) -> "ClusterWatch":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[Change]:
        while (change := self._wakeups.run(self._next_change())) is not None:
            yield change

    # --- Internals ---

    def _start(self) -> None:
        self._thread.start()

    def _wait_for(self, predicate: Callable[[ClusterView], object], timeout: Optional[float]) -> Wait[ClusterView]:
        self._calls.connections.require_own_process()
        _arguments.callback("predicate", predicate)
        deadline = time.monotonic() + _arguments.wait_limit(timeout)
        while not self._closed.is_set():
            refusal, view, reason = self._refusal, self._view, self._disconnect_reason
            if view is not None and predicate(view):
                return view
            if view is None and refusal is not None:
                raise refusal
            remaining = deadline - time.monotonic()
            if remaining <= 0:
                state = "no view has arrived yet" if view is None else f"live nodes: {len(view.nodes)}"
                outage = "" if reason is None else f"; the watch is disconnected: {reason}"
                raise TimeoutError(f"the condition was not met within {timeout} s ({state}){outage}")
            yield remaining
        raise ValueError("the watch is closed")

    def _next_change(self) -> Wait[Optional[Change]]:
        """Returns None when the watch is closed."""
        self._calls.connections.require_own_process()
        while not self._closed.is_set():
            with self._lock:
                if self._backlog is None:
                    assert self._view is not None
                    self._backlog = deque([Change("snapshot", self._view)])
                if self._backlog:
                    return self._backlog.popleft()
                if self._view is None and (refusal := self._refusal) is not None:
                    raise refusal
            yield math.inf
        return None

    def _publish(self, view: Optional[ClusterView], changes: list[Change]) -> None:
        with self._lock:
            self._view = view or self._view
            if self._backlog is not None:
                self._backlog.extend(changes)
                if len(self._backlog) > self._max_backlog:
                    self._backlog = None
        self._wakeups.notify()
        self._on_change()

    def _follow(self) -> None:
        failures = 0
        can_resume = True
        while not self._closed.is_set():
            cause: Failure
            stamp = self._calls.connections.credentials._stamp_with_token()
            certificate = self._calls.connections.certificate_validity
            try:
                for view, changes in self._read_stream(can_resume, is_retry=failures > 0):
                    if self._disconnect_reason is not None:
                        _log.info("The watch has reconnected to the gateway")
                    failures, can_resume, self._disconnect_reason, self._refusal = 0, True, None, None
                    self._publish(view, changes)
                cause = GatewayError("the gateway closed the stream", "UNAVAILABLE")
            except _GapError as e:
                can_resume = False
                cause = GatewayError(f"the watch stream is inconsistent ({e}); requesting a new snapshot", "DATA_LOSS")
            except (GatewayError, CredentialsError) as e:
                cause = e
            except Exception as e:  # Otherwise the thread would terminate, and the view would silently become stale.
                _log.exception("Unexpected error in a watch; requesting a new snapshot")
                can_resume, cause = False, GatewayError(f"internal error in the watch: {e!r}", "INTERNAL")
            # A new certificate closes the stream. That is not an outage, so the watch resumes immediately.
            is_renewed = self._calls.connections.certificate_validity is not certificate and _may_retry_now(cause)
            if not (self._closed.is_set() or is_renewed):
                if str(cause) != self._disconnect_reason:
                    _log.info("The watch is disconnected from the gateway; retrying: %s", cause)
                self._disconnect_reason = str(cause)
                self._refusal = cause if needs_intervention(cause) else None
                self._wakeups.notify()
                self._sleep(retry_delay(cause, failures, _MAX_BACKOFF), stamp if needs_intervention(cause) else None)
                failures += 1
            del cause  # Its traceback would keep the previous connection in memory during the next stream.

    def _sleep(self, seconds: float, stamp: Optional[object]) -> None:
        """Sleeps until the time elapses, the watch is closed, or the credential files stop matching a given stamp."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and not self._closed.wait(min(1.0, max(0.0, deadline - time.monotonic()))):
            if stamp is not None and self._calls.connections.credentials._stamp_with_token() != stamp:
                return

    def _read_stream(self, can_resume: bool, is_retry: bool) -> Iterator[tuple[Optional[ClusterView], list[Change]]]:
        """Yields the view and the changes after each message of one stream, until the stream closes."""
        previous_view = self._view if can_resume else None
        request = pb.WatchNodesRequest()
        if previous_view is not None:
            request.after_revision = previous_view.revision.number
            request.registry_id = previous_view.revision.registry_id
            request.branch = previous_view.revision.branch
        set_not_before(request, self._calls.position.highest)
        builder = _ViewBuilder(previous_view)
        with self._calls.connection(self._calls.timeout) as connection:
            # Leave an unresponsive address quickly at first. During an outage, wait for the whole timeout, so that the
            # watch can also start if every gateway is slow.
            timeout = self._calls.timeout
            if not is_retry:
                timeout = self._calls.share(time.monotonic() + timeout, connection, set())
            stream = self._calls.watch(connection, request)
            with self._lock:
                self._stream = stream
            connection.track_stream(stream)
            try:
                if self._closed.is_set():
                    stream.cancel()
                for message in self._messages(stream, connection, timeout):
                    changes = builder.apply(message)
                    self._calls.record_reply(connection, message)
                    yield builder.view, changes
                    deadline = time.monotonic() + self._calls.timeout
                    if self._reads.leave_if_stale(connection, GatewayState.of(message), deadline):
                        reason = f"gateway {connection.target}: the state is stale; switching to another gateway"
                        raise GatewayError(reason, "UNAVAILABLE")
            except grpc.RpcError as e:
                if self._closed.is_set():
                    return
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

    def __init__(self, previous_view: Optional[ClusterView]) -> None:
        self.view = previous_view
        self._awaits_snapshot = previous_view is None
        self._parts: Dict[int, Node] = {}
        self._parts_revision: Optional[Revision] = None

    def apply(self, message: pb.WatchNodesResponse) -> List[Change]:
        revision = Revision._of(message)
        confirmed_at = datetime.now(timezone.utc) - timedelta(seconds=age_of(message))
        event = message.WhichOneof("event")
        if event == "resync":
            _log.info("The gateway is sending a new snapshot: %s", message.resync.reason)
            self._awaits_snapshot = True
            self._parts, self._parts_revision = {}, None
            return []
        if event == "snapshot":
            return self._apply_snapshot_part(message.snapshot, revision, confirmed_at)
        if event == "changes":
            return self._apply_changes(message.changes.changes, revision, confirmed_at)
        if event == "progress":
            self._apply_progress(revision, confirmed_at)
            return []
        raise _GapError("received an unknown kind of message")

    def _apply_snapshot_part(self, part: pb.WatchSnapshot, revision: Revision, confirmed_at: datetime) -> List[Change]:
        if not self._awaits_snapshot:
            raise _GapError("received an unexpected snapshot with no resync message before it")
        if self._parts_revision not in (None, revision):
            raise _GapError(f"the snapshot parts have different revisions: {self._parts_revision} and {revision}")
        self._parts_revision = revision
        self._parts.update((node.node_id, Node._of(node)) for node in part.nodes)
        if not part.complete:
            return []
        self._awaits_snapshot = False
        self.view = ClusterView(
            self._parts,
            _leader_id(part.leader),
            part.leader.term,
            _conflict(part.leader),
            _bootstrap_node_id(part.bootstrap),
            part.bootstrap.confirmed,
            part.bootstrap.epoch,
            revision,
            confirmed_at,
        )
        self._parts, self._parts_revision = {}, None
        return [Change("snapshot", self.view)]

    def _apply_changes(self, messages: Any, revision: Revision, confirmed_at: datetime) -> List[Change]:
        view = self._require_view()
        last = view.revision.number
        changes: List[Change] = []
        for message in messages:
            last += 1
            if message.revision != last:
                raise _GapError(f"received a change at revision {message.revision} (expected: {last})")
            view, change = _apply_change(view, message, replace(revision, number=last), confirmed_at)
            if change is not None:
                changes.append(change)
        if not messages or revision.number != last or revision.registry_id != self._require_view().revision.registry_id:
            raise _GapError(
                f"the last change in a response has revision {last},"
                f" but the response itself reports revision {revision}"
            )
        self.view = view
        return changes

    def _apply_progress(self, revision: Revision, confirmed_at: datetime) -> None:
        current = self._require_view().revision
        # Revision 0, the empty namespace, is on every branch, and each gateway reports its own branch for it.
        is_same_branch = revision.branch == current.branch or 0 in (revision.number, revision.branch, current.branch)
        if revision.number != current.number or revision.registry_id != current.registry_id or not is_same_branch:
            raise _GapError(
                f"the gateway reports that the watch has reached revision {revision},"
                f" but this client is at revision {current}"
            )
        self.view = replace(self._require_view(), confirmed_at=confirmed_at)

    def _require_view(self) -> ClusterView:
        if self.view is None or self._awaits_snapshot:
            raise _GapError("expected a snapshot, but received a different message")
        return self.view


def _may_retry_now(cause: Failure) -> bool:
    return isinstance(cause, GatewayError) and cause.is_transient and cause.retry_after is None


def _apply_change(
    view: ClusterView, message: pb.WatchChange, revision: Revision, confirmed_at: datetime
) -> Tuple[ClusterView, Optional[Change]]:
    kind = message.WhichOneof("change")
    view = replace(view, revision=revision, confirmed_at=confirmed_at)
    if kind == "node":
        node = Node._of(message.node)
        view = replace(view, all_nodes={**view.all_nodes, node.id: node})
        return view, Change("node", view, node=node)
    if kind == "removed_node_id":
        remaining = {key: node for key, node in view.all_nodes.items() if key != message.removed_node_id}
        view = replace(view, all_nodes=remaining)
        return view, Change("removed", view, node_id=message.removed_node_id)
    if kind == "leader":
        view = replace(
            view, leader_id=_leader_id(message.leader), term=message.leader.term, conflict=_conflict(message.leader)
        )
        return view, Change("leader", view)
    if kind == "bootstrap":
        bootstrap = message.bootstrap
        view = replace(
            view,
            bootstrap_node_id=_bootstrap_node_id(bootstrap),
            is_bootstrapped=bootstrap.confirmed,
            epoch=bootstrap.epoch,
        )
        return view, Change("bootstrap", view)
    return view, None  # A newer gateway may send other kinds of changes. They only advance the revision.


def _leader_id(leader: pb.LeaderState) -> Optional[int]:
    return leader.leader_id if leader.HasField("leader_id") else None


def _bootstrap_node_id(bootstrap: pb.BootstrapState) -> Optional[int]:
    return bootstrap.bootstrap_node_id if bootstrap.HasField("bootstrap_node_id") else None


def _conflict(leader: pb.LeaderState) -> Optional[str]:
    return conflict_text(leader.conflict) if leader.HasField("conflict") else None
