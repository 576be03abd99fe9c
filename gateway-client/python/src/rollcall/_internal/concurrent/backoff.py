"""Computes the delay before a session or a watch retries. The Java client uses the same rules."""

import random
from typing import Union

from rollcall._internal.base.errors import CredentialsError, EnrollmentError, GatewayError

Failure = Union[GatewayError, CredentialsError]

# Do not use the global generator of the module random, which the application may have seeded. Drawing from it would
# make the application's results irreproducible, and nodes with the same seed would retry in lockstep.
jitter = random.SystemRandom()

INITIAL_BACKOFF = 0.25
# The longest delay, in seconds, after a failure that persists until someone fixes it, such as refused credentials. The
# delay is fairly short, because the fix may be made at the gateway, and the client notices that only by retrying.
_LONG_BACKOFF = 30.0
_MIN_RETRIES_PER_LEASE = 5


def needs_intervention(failure: Failure) -> bool:
    if isinstance(failure, EnrollmentError):
        return not failure.is_transient
    return not isinstance(failure, GatewayError) or failure._needs_intervention


def backoff(failures: int, max_backoff: float) -> float:
    """Returns a delay in seconds that doubles with each earlier failure. Jitter shortens it by up to half."""
    return min(max_backoff, INITIAL_BACKOFF * 2.0 ** min(failures, 20)) * jitter.uniform(0.5, 1.0)


def retry_delay(failure: Failure, failures: int, max_backoff: float, lease: float = float("inf")) -> float:
    """Returns the seconds to wait before a retry, which are never fewer than the gateway requested.

    After a transient failure, the delay doubles with each of the earlier ``failures``, up to ``max_backoff``. After a
    failure that persists until someone fixes it, the delay is constant, and short enough for several retries within
    ``lease`` seconds. Jitter shortens either delay by up to half.
    """
    if needs_intervention(failure):
        delay = min(_LONG_BACKOFF, lease / _MIN_RETRIES_PER_LEASE) * jitter.uniform(0.5, 1.0)
    else:
        delay = backoff(failures, max_backoff)
    requested = failure.retry_after if isinstance(failure, GatewayError) else None
    return max(delay, requested or 0.0)
