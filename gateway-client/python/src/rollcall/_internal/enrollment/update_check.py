"""Renews an enrolled directory early when the gateways' addresses or CAs have changed."""

import logging
import threading

from rollcall._errors import GatewayError
from rollcall._internal.concurrent.backoff import jitter
from rollcall._internal.connection.calls import HEALTH_CHECK, Calls
from rollcall._internal.connection.diagnosis import accepts_connections
from rollcall._internal.connection.hosts import address_list
from rollcall.v1 import gateway_pb2 as pb

from .renewal import Renewal

_log = logging.getLogger("rollcall")
_INTERVAL = (30.0, 45.0)
# The seconds to wait after a renewal before telling the gateway that the new addresses and CAs are installed. That
# report can advance a CA rotation, so other processes that read the directory must have time to reload it first.
_REPORT_DELAY = 15.0
# If the node port is unreachable, it may have moved, and a renewal would fetch its new address. The client tries a
# renewal after _FIRST_RENEWAL failed checks, and then after every _RENEWAL_INTERVAL further failed checks.
_FIRST_RENEWAL = 2
_RENEWAL_INTERVAL = 8
# If the gateway accepts connections but the checks time out, try a renewal only once per this many checks, which is at
# most once in five minutes. Such a gateway is most likely overloaded, and renewals would add to its load.
_TIMEOUTS_PER_RENEWAL = 11


class UpdateCheck:
    """Regularly asks a gateway whether an enrolled directory has the current gateway addresses and CAs.

    Each check sends the version of the addresses and CAs that the directory holds. If that version is outdated, the
    check renews the directory's credentials, which also fetches the current addresses and CAs.

    A check causes at most one renewal. The intervals between checks are random, so that the nodes do not all renew at
    once. The checks run on a background thread until the given :class:`Renewal` is closed.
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

        Returns True if the directory now has new addresses or CAs. The caller then runs the next check early, to tell
        the gateway that they are installed.
        """
        version = self._renewal.state().version
        try:
            reply = self._calls.call(HEALTH_CHECK, pb.HealthCheckRequest(enrollment_version=version))
        except GatewayError as e:
            # After several failed checks, try a renewal, which goes to the enrollment port and also fetches the current
            # addresses. The checks may be failing because the node port has moved, or because the directory holds a
            # wrong address for that port, which an administrator has since corrected.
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
        """Waits for the background thread to terminate.

        The caller must first close the :class:`Renewal` and the connections, which cancels a check in flight.
        """
        if self._thread is not threading.current_thread():
            self._thread.join()
