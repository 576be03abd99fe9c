"""Chooses the delay until the next heartbeat. The Java client uses the same rule.

A gateway has to wake up for a lone heartbeat, and needs much less CPU time for each of many heartbeats that arrive
together. Nodes therefore send their heartbeats at multiples of 250 ms on the wall clock, which the machines of a fleet
usually agree on.
"""

from rollcall._internal.concurrent.backoff import jitter

_STEP = 0.25


def delay(interval: float, now: float) -> float:
    """Returns a delay in seconds that is within 10% of the interval. ``now`` is a ``time.time`` value.

    The delay ends on the grid, unless the interval is too short for that. The choice is random, so that nodes that have
    started together spread over the whole interval. The wall clock only chooses among these delays, so a clock that is
    wrong or jumps cannot make a heartbeat late (T3).
    """
    earliest, latest = interval * 0.9, max_delay(interval)
    first = earliest + -(now + earliest) % _STEP
    if first > latest - _STEP:
        # With only one point of the grid to choose from, nodes that have started together would stay together.
        return jitter.uniform(earliest, latest)
    return first + _STEP * jitter.randint(0, int((latest - first) / _STEP))


def max_delay(interval: float) -> float:
    """Returns the longest delay that :func:`delay` can return for the interval."""
    return interval * 1.1
