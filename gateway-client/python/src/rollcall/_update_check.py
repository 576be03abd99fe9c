"""Renews an enrolled directory early when the gateways' addresses or CAs have changed."""

import logging
import threading

from ._backoff import jitter
from ._calls import HEALTH_CHECK, Calls
from ._diagnosis import accepts_connections
from ._errors import GatewayError
from ._hosts import address_list
from ._renewal import Renewal
from .v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")
_INTERVAL = (30.0, 45.0)
# The seconds to wait after a renewal before telling the gateway that the new addresses and CAs are installed. That
# report can advance a CA rotation, so other processes that read the directory must have time to reload it first.
_REPORT_DELAY = 15.0
# If the node port is unreachable, it may have moved, and a renewal would fetch its new address. The client tries a
# renewal after _FIRST_RENEWAL failed checks, and then after every _RENEWAL_INTERVAL further failed checks.
_FIRST_RENEWAL = 2
_RENEWAL_INTERVAL = 8
# If the checks time out, only one in this many causes a renewal, which is at most one in five minutes. A gateway that
# accepts connections but does not respond is most likely overloaded, and renewals would add to its load.
_TIMEOUTS_PER_RENEWAL = 11


class UpdateCheck:
    """Asks a gateway regularly whether the directory's addresses and CAs are current, and renews it if they are not.

    Each check sends the version of the addresses and CAs that the directory holds. It causes at most one renewal, and
    the intervals are random, so that the nodes do not all renew at once. The thread runs until the renewal is closed.
    """

    def __init__(self, renewal: Renewal, calls: Calls) -> None:
        self._renewal = renewal
        self._calls = calls
        self._timeouts = 0
        self._missed_checks = 0
        self._next_renewal = _FIRST_RENEWAL
        self._thread = threading.Thread(target=self._run, name="rollcall-update-check", daemon=True)
        self._thread.start()

    def _run(self) -> None:
        delay = jitter.uniform(*_INTERVAL)
        while not self._renewal.closed.wait(delay):
            delay = jitter.uniform(*_INTERVAL)
            try:
                if self._renewal.is_possible() and self.check():
                    delay = _REPORT_DELAY
            except Exception as e:  # pylint: disable=broad-except
                # Do not warn about an unreachable gateway, because sessions and watches report an outage themselves.
                is_expected = self._missed_checks or self._timeouts or self._renewal.closed.is_set()
                level = logging.DEBUG if is_expected else logging.WARNING
                _log.log(level, "Cannot fetch the gateways' current addresses and CAs; will retry: %s", e)

    def check(self) -> bool:
        """Performs one check, and renews the credentials if necessary.

        Returns True if the directory now has new addresses or CAs, so that the next check should report that soon.
        """
        version = self._renewal.state().version
        try:
            reply = self._calls.call(HEALTH_CHECK, pb.HealthCheckRequest(enrollment_version=version))
        except GatewayError as e:
            # After several failures, try a renewal, which also fetches the current addresses. The node port may have
            # moved while the enrollment port has not, or an administrator may have corrected its address.
            if not self._count_failure(e) or e.retry_after is not None:
                raise
            self._renewal.renew_now()
            self._next_renewal = self._missed_checks + _RENEWAL_INTERVAL
            return False
        self._timeouts, self._missed_checks, self._next_renewal = 0, 0, _FIRST_RENEWAL
        if reply.renewal_addresses:
            self._renewal.renew_now(address_list(list(reply.renewal_addresses)))
        return self._renewal.state().version != version

    def _count_failure(self, failure: GatewayError) -> bool:
        """Counts a failed check, and returns whether enough have failed that a renewal should be tried."""
        if not self._is_slow(failure):
            self._missed_checks += 1
            return self._missed_checks >= self._next_renewal
        self._missed_checks, self._next_renewal = 0, _FIRST_RENEWAL
        self._timeouts += 1
        return self._timeouts % _TIMEOUTS_PER_RENEWAL == 0

    def _is_slow(self, failure: GatewayError) -> bool:
        targets, closed = self._calls.connections.targets, self._renewal.closed
        return failure.code == "DEADLINE_EXCEEDED" and any(accepts_connections(target, closed) for target in targets)

    def join(self) -> None:
        """Waits for the thread. Close the renewal and the connections first, which cancels a check in flight."""
        if self._thread is not threading.current_thread():
            self._thread.join()
