"""Decides when to renew credentials, and when to retry a failed renewal."""

from typing import Callable

from rollcall._internal.concurrent.backoff import jitter
from rollcall._internal.credentials.credentials import Validity

_MAX_RETRY_DELAY = 55.0  # Together with the poll interval, this stays below the minute that the protocol allows.
_MIN_RETRY_DELAY = 1.0
_MIN_RETRIES_BEFORE_EXPIRY = 4
# When a gateway refuses the credentials, the client renews them early. The new credentials may be refused too, so at
# least this many seconds must pass between two such renewals.
_MIN_REFUSAL_INTERVAL = 30.0
# For this many seconds after a refusal has triggered a renewal, the client treats further refusals of its certificate
# as transient. The gateway that refuses it may have lost contact with etcd and have outdated state, and a load balancer
# stops using such a gateway within this time. The value is below _MIN_REFUSAL_INTERVAL, so that a lasting refusal is
# reported before the next renewal restarts this period.
_MAX_GATEWAY_LAG = 20.0


class RenewalSchedule:
    """Holds the time of the next renewal. Not thread-safe.

    A renewal is due as soon as either the wall clock or the monotonic clock has reached its time. Neither clock
    suffices alone: the monotonic clock stops while the machine is suspended, and the wall clock can be set back.
    """

    def __init__(self, wall_clock: Callable[[], float], monotonic: Callable[[], float]) -> None:
        self._wall_clock = wall_clock
        self._monotonic = monotonic
        self._due_at = self._due_at_monotonic = self._expires_at = float("inf")
        self._failures = 0
        self._no_hurry_until = self._refused_at = float("-inf")

    def start(self, renew_at: float, validity: Validity) -> None:
        """Schedules the renewal of credentials that have just been read."""
        self._failures, self._no_hurry_until = 0, float("-inf")
        self._expires_at = validity.expires_at.timestamp()
        now = self._wall_clock()
        is_clock_set_back = now < validity.not_before.timestamp()
        self._schedule(0.0 if is_clock_set_back else min(renew_at, self._expires_at) - now)

    def is_due(self) -> bool:
        return self._wall_clock() >= self._due_at or self._monotonic() >= self._due_at_monotonic

    def record_failure(self, is_transient: bool) -> None:
        """Schedules the retry of a failed renewal.

        Once the credentials have expired, the client's calls also trigger retries, through :meth:`hurry`.
        """
        delay = min(_MAX_RETRY_DELAY, _MIN_RETRY_DELAY * 2 ** min(self._failures, 20))
        remaining = self._expires_at - self._wall_clock()
        if remaining > 0:
            delay = min(delay, max(_MIN_RETRY_DELAY, remaining / _MIN_RETRIES_BEFORE_EXPIRY))
        self._failures += 1
        self._no_hurry_until = self._monotonic() + (_MIN_RETRY_DELAY if is_transient else _MIN_REFUSAL_INTERVAL)
        self._schedule(delay * jitter.uniform(0.5, 1.0))

    def hurry(self) -> bool:
        """Makes the renewal due immediately, and returns True.

        If a renewal has failed very recently, changes nothing and returns False.
        """
        if self._monotonic() < self._no_hurry_until:
            return False
        self._schedule(0.0)
        return True

    def record_refusal(self) -> None:
        """Makes the renewal due, because the gateway has refused the credentials."""
        if self._monotonic() - self._refused_at >= _MIN_REFUSAL_INTERVAL:
            self._refused_at = self._monotonic()
            self._schedule(0.0)

    def is_gateway_lag_plausible(self) -> bool:
        """Returns whether a refusal of the certificate may only mean that the gateway's state is outdated.

        That is the case shortly after an earlier refusal has triggered a renewal. If that renewal has succeeded, a
        gateway that refuses the new certificate has probably lost contact with etcd, and does not know the key or the
        namespace yet.
        """
        return self._monotonic() - self._refused_at < _MAX_GATEWAY_LAG

    def _schedule(self, delay: float) -> None:
        self._due_at, self._due_at_monotonic = self._wall_clock() + delay, self._monotonic() + delay
