"""Makes reads that do not go back in time (R1), and that prefer a gateway with current state (R2)."""

import contextlib
import logging
import time
from typing import Any, List, Optional

from rollcall._internal.base.errors import GatewayError
from rollcall.v1 import gateway_pb2 as pb

from .calls import GET_LEADER, MAX_SHARES, Attempts, Calls, Method
from .connections import Connection
from .freshness import GatewayState, SearchSchedule, accepts_position, is_before, set_not_before

_log = logging.getLogger("rollcall")
_MAX_ATTEMPTS = 3


class Reads:
    """Makes reads, and moves the client away from a gateway with stale state. Thread-safe."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls
        self._connections = calls.connections
        self._schedule = SearchSchedule(time.monotonic)

    def read(self, method: Method, request: Any) -> Any:
        """Makes a read-only call, and returns the reply. Raises GatewayError.

        The reply has stale state only if no fresher gateway is known.

        Each request names the highest revision that this client has seen. If a backup was restored, the reply can be
        older than that revision, and the read is then repeated at the next address. If the reply to the last attempt is
        also older, the client accepts that the newer changes are lost, and continues from that reply's revision.
        """
        deadline = time.monotonic() + self._calls.timeout
        position = self._calls.position.highest if accepts_position(request) else None
        set_not_before(request, position)
        stale = None
        for attempt in range(1, _MAX_ATTEMPTS + 1):
            try:
                connection, reply = self._calls.exchange(method, request, deadline)
            except GatewayError as e:
                if stale is None or not e.is_transient:
                    raise
                return stale
            state = GatewayState.of(reply)
            if not is_before(state.revision, position):
                if attempt == _MAX_ATTEMPTS or not self.leave_if_stale(connection, state, deadline):
                    return reply
                stale = reply
            elif attempt < _MAX_ATTEMPTS:
                self._connections.fail_over_from(connection, is_dead=False)
        if stale is not None:
            return stale
        assert position is not None
        _log.warning(
            "Gateway %s replied at revision %d, but this client has seen revision %d; resynchronizing. The"
            " registry may have been restored",
            connection.target,
            state.revision.number,
            position.number,
        )
        self._calls.position.rewind(position, state.revision)
        return reply

    def leave_if_stale(self, connection: Connection, state: GatewayState, deadline: float) -> bool:
        """Searches for a fresher gateway if the connection's gateway has stale ``state``, and a search is due.

        The search uses only a fraction of the time until ``deadline``, a ``time.monotonic`` value, so that the caller
        can still repeat its read. Returns True if the state is stale and the client has stopped using the connection.
        """
        if state.is_current:
            self._schedule.reset_interval()
            return False
        if not connection.is_retired and self._schedule.begin_if_due():
            try:
                self._search(connection, state, max(0.001, (deadline - time.monotonic()) / MAX_SHARES))
            finally:
                self._schedule.finish()
        return connection.is_retired

    def _search(self, stale: Connection, state: GatewayState, timeout: float) -> None:
        """Checks each candidate address on a new connection, and switches only if a candidate is fresher."""
        if not self._schedule.searches:
            _log.warning(
                "Gateway %s has lost contact with etcd, and its state is %.1f s old; searching for a fresher gateway",
                stale.target,
                state.age,
            )
        candidates = self._connections.dial_alternatives_to(stale)
        try:
            freshest = _freshest(candidates, state, timeout)
            if freshest is not None and self._connections.switch_to(freshest, stale):
                candidates.remove(freshest)
                _log.info("Switched from gateway %s to gateway %s, which is fresher", stale.target, freshest.target)
        finally:
            for candidate in candidates:
                candidate.retire()


def _freshest(candidates: List[Connection], stale: GatewayState, timeout: float) -> Optional[Connection]:
    """Returns the first candidate with current state, or else the freshest one. None if no candidate is fresher.

    This function calls GetLeader instead of the health check, because a gateway that has lost etcd serves reads but
    fails its health check.
    """
    best, best_state = None, stale
    with contextlib.closing(Attempts(GET_LEADER, pb.GetLeaderRequest())) as checks:
        for candidate in candidates:
            checks.start(candidate, timeout)
        while checks.in_flight and not best_state.is_current:
            candidate, future = checks.await_next(None)
            if future.exception() is not None:
                _log.debug("Gateway %s is not available: %s", candidate.target, future.code().name)
            elif (state := GatewayState.of(future.result())).is_fresher_than(best_state):
                best, best_state = candidate, state
                candidate.has_responded = True
    return best
