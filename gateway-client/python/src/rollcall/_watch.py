"""Watches a namespace: maintains an up-to-date view of it, and yields each change."""

import functools
import itertools
import logging
import threading
import time
from dataclasses import dataclass, replace
from datetime import datetime, timedelta, timezone
from typing import Any, Callable, Dict, Iterator, List, Mapping, Optional, Tuple

import grpc

from ._backoff import Failure, needs_intervention, retry_delay
from ._calls import Calls
from ._connections import Connection
from ._errors import CredentialsError, GatewayError
from ._freshness import GatewayState, set_not_before
from ._model import Node, Revision, age_of, conflict_text
from ._reads import Reads
from .v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")
_MAX_BACKOFF = 10.0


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
            if node.status == "active" and node.epoch == self.epoch and node.leader_eligible and not node.joining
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
    """Iterates over the changes of a namespace, starting with a snapshot.

    Iteration blocks until the next change. After an outage, the watch delivers the changes that it missed, or a new
    snapshot if the gateway no longer retains those changes. Only one thread may iterate. Any thread may call close(),
    which stops the iteration.
    """

    def __init__(self, calls: Calls, reads: Reads, on_close: Callable[["ClusterWatch"], None]) -> None:
        self._calls = calls
        self._reads = reads
        self._on_close = on_close
        self._view: Optional[ClusterView] = None
        self._lock = threading.Lock()
        self._closed = threading.Event()
        self._stream: Any = None
        self._disconnect_reason: Optional[str] = None

    @property
    def view(self) -> Optional[ClusterView]:
        """The latest view, or None before the first snapshot. The view remains readable during an outage."""
        return self._view

    @property
    def disconnect_reason(self) -> Optional[str]:
        """The reason why the watch is currently disconnected, or None if it is connected."""
        return self._disconnect_reason

    def close(self) -> None:
        if self._calls.connections.is_inherited:
            return
        self._closed.set()
        with self._lock:
            stream = self._stream
        if stream is not None:
            stream.cancel()
        self._on_close(self)

    def __enter__(self) -> "ClusterWatch":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __iter__(self) -> Iterator[Change]:
        try:
            yield from self._follow()
        finally:
            # This also runs if the caller's loop breaks or raises. The view then stops advancing.
            self._disconnect_reason = "the watch is closed" if self._closed.is_set() else "the iteration has stopped"

    def _follow(self) -> Iterator[Change]:
        failures = 0
        can_resume = True
        while not self._closed.is_set():
            cause: Failure
            stamp = self._calls.connections.credentials.stamp_with_token()
            certificate = self._calls.connections.certificate_validity
            try:
                for change in self._read_stream(can_resume, is_retry=failures > 0):
                    failures, can_resume, self._disconnect_reason = 0, True, None
                    if change is not None:
                        yield change
                        self._calls.connections.require_own_process()
                cause = GatewayError("the gateway closed the stream", "UNAVAILABLE")
            except _GapError as e:
                can_resume = False
                cause = GatewayError(f"the watch stream is inconsistent ({e}); requesting a new snapshot", "DATA_LOSS")
            except (GatewayError, CredentialsError) as e:
                cause = e
            # A new certificate closes the stream. That is not an outage, so the watch resumes immediately.
            is_renewed = self._calls.connections.certificate_validity is not certificate and _may_retry_now(cause)
            if not (self._closed.is_set() or is_renewed):
                if str(cause) != self._disconnect_reason:
                    _log.info("The watch is disconnected from the gateway; retrying: %s", cause)
                self._disconnect_reason = str(cause)
                self._sleep(retry_delay(cause, failures, _MAX_BACKOFF), stamp if needs_intervention(cause) else None)
                failures += 1
            del cause  # Its traceback would keep the previous connection in memory during the next stream.

    def _sleep(self, seconds: float, stamp: Optional[object]) -> None:
        """Sleeps until the time elapses, the watch is closed, or the credential files stop matching a given stamp."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline and not self._closed.wait(min(1.0, max(0.0, deadline - time.monotonic()))):
            if stamp is not None and self._calls.connections.credentials.stamp_with_token() != stamp:
                return

    def _read_stream(self, can_resume: bool, is_retry: bool) -> Iterator[Optional[Change]]:
        """Yields the changes from one stream until the stream closes. Yields None for a message without a change."""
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
                    if builder.view is not None:
                        self._view = builder.view
                    yield from changes
                    if not changes:
                        yield None
                    deadline = time.monotonic() + self._calls.timeout
                    if self._reads.leave_if_stale(connection, GatewayState.of(message), deadline):
                        reason = f"gateway {connection.target}: the state is stale; switching to another gateway"
                        raise GatewayError(reason, "UNAVAILABLE")
            except grpc.RpcError as e:
                if self._closed.is_set():
                    return
                raise self._calls.record_failure(connection, e) from e
            finally:
                if not self._calls.connections.is_inherited:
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
        revision = Revision.of(message)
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
        self._parts.update((node.node_id, Node.of(node)) for node in part.nodes)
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
        is_same_branch = revision.branch == current.branch or 0 in (revision.branch, current.branch)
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
        node = Node.of(message.node)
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
