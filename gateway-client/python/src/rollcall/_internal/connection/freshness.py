"""Tracks the newest revision that a client has seen (R1), and how current a gateway's state is (R2)."""

import threading
from typing import Any, Callable, NamedTuple, Optional

from rollcall._internal.base.model import Revision, age_of
from rollcall._internal.concurrent.backoff import jitter
from rollcall.v1 import gateway_pb2 as pb

# If the client's gateway is stale and another gateway has the same revision, the client switches only if the other
# one's state is more recent by this many seconds. Gateways that lose contact with etcd at the same time report slightly
# different ages, and without this margin, all clients would move to one of them.
_MIN_AGE_DIFFERENCE = 5.0
_MIN_SEARCH_INTERVAL = 1.0
_MAX_SEARCH_INTERVAL = 30.0


class ReadPosition:
    """The highest revision that a client has seen in any reply. Thread-safe.

    A reply with a lower revision does not lower this value, even if the reply is from another branch. Such a reply may
    come from a restored backup, but it may also come from a gateway that is merely lagging, because every change of the
    namespace's owner starts a new branch. Only a gateway can distinguish the two cases.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self.highest: Optional[Revision] = None

    def advance(self, revision: Revision) -> Optional[Revision]:
        """Records a reply's revision, and returns the highest revision that was known before.

        A revision with a different registry ID always replaces the recorded one, because the two are not comparable.
        """
        with self._lock:
            previous = self.highest
            if not is_before(revision, previous):
                self.highest = revision
            return previous

    def rewind(self, lost: Revision, revision: Revision) -> None:
        """Lowers the recorded revision from ``lost`` to ``revision``, after a backup was restored.

        Does nothing if the recorded revision is no longer ``lost``, because another reply has changed it in the
        meantime.
        """
        with self._lock:
            if self.highest == lost:
                self.highest = revision


def is_before(revision: Revision, position: Optional[Revision]) -> bool:
    return position is not None and revision.registry_id == position.registry_id and revision.number < position.number


def accepts_position(request: Any) -> bool:
    return "not_before" in request.DESCRIPTOR.fields_by_name


def set_not_before(request: Any, position: Optional[Revision]) -> None:
    if position is not None and position.registry_id:
        request.not_before.CopyFrom(
            pb.Position(revision=position.number, registry_id=position.registry_id, branch=position.branch)
        )


class GatewayState(NamedTuple):
    """Describes how recent a gateway's state is, according to a reply to a read or a watch message."""

    revision: Revision
    age: float

    @classmethod
    def of(cls, reply: Any) -> "GatewayState":
        return cls(Revision._of(reply), age_of(reply))

    @property
    def is_current(self) -> bool:
        return self.age == 0

    def is_fresher_than(self, stale: "GatewayState") -> bool:
        """Returns whether this state is fresher than ``stale``, so that the client should switch gateways.

        The revisions are compared before the ages. A gateway that has only just lost contact with etcd still reports an
        age of zero, even if it lacks recent changes.
        """
        if self.revision.registry_id != stale.revision.registry_id:
            return self.is_current
        if self.revision.number != stale.revision.number:
            return self.revision.number > stale.revision.number
        return self.is_current or self.age + _MIN_AGE_DIFFERENCE < stale.age


class SearchSchedule:
    """Decides when a client with stale state searches for a fresher gateway. Thread-safe.

    While the state stays stale, the interval between searches doubles from about 1 s to about 30 s, so that an outage
    of etcd causes little additional load.
    """

    def __init__(self, clock: Callable[[], float]) -> None:
        self.searches = 0
        """The number of searches since the last reply with current state."""
        self._clock = clock
        self._lock = threading.Lock()
        self._is_searching = False
        self._last_search_at = clock()
        self._interval = 0.0
        self._jitter = 1.0

    def reset_interval(self) -> None:
        with self._lock:
            self.searches = 0
            self._interval = min(self._interval, _MIN_SEARCH_INTERVAL)

    def begin_if_due(self) -> bool:
        """Returns whether a search for a fresher gateway is due, and none is running.

        If so, the caller must perform the search, and then call :meth:`finish`.
        """
        with self._lock:
            if self._is_searching or self._clock() - self._last_search_at < self._interval * self._jitter:
                return False
            self._is_searching = True
            return True

    def finish(self) -> None:
        with self._lock:
            self._is_searching = False
            self._last_search_at = self._clock()
            self._interval = min(2 * self._interval, _MAX_SEARCH_INTERVAL) if self.searches else _MIN_SEARCH_INTERVAL
            self._jitter = jitter.uniform(0.8, 1.2)
            self.searches += 1
