"""Updates an enrolled directory when the gateways' addresses, the CAs or the revocations have changed."""

import logging
import math
import queue
import threading
import time
from typing import Callable, Optional, Union

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.base.hosts import address_list
from rollcall._internal.concurrent.backoff import jitter
from rollcall._internal.connection.calls import HEALTH_CHECK, Calls, DueCheck
from rollcall._internal.connection.diagnosis import accepts_connections
from rollcall._internal.credentials.revocation_file import revocations_sha256
from rollcall.v1 import gateway_pb2 as pb

from .renewal import Renewal

_log = logging.getLogger("rollcall")
_INTERVAL = (30.0, 45.0)
_FETCH_TIMEOUT = 2.0
# How many seconds earlier than planned a heartbeat may carry a check. Without this limit, a node with a long heartbeat
# interval would check in each of its extra heartbeats, such as those that follow its updates.
_MAX_LEAD = 20.0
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

_Answer = Union[pb.HeartbeatResponse, pb.HealthCheckResponse]


class UpdateCheck:
    """Regularly asks a gateway whether an enrolled directory has the current gateway addresses and CAs.

    Each check sends the version of the addresses and CAs that the directory holds. If that version is outdated, the
    check renews the directory's credentials, which also fetches the current addresses and CAs. The check also sends
    the hash of the directory's list of revoked keys, and stores the list that the gateway returns if that is outdated.

    If the client has a session, the last heartbeat before a check falls due carries that check. If no such heartbeat is
    acknowledged in time, the check makes a call of its own.

    A check causes at most one renewal. The intervals between checks are random, so that the nodes do not all renew at
    once. The checks run on a background thread until the given :class:`Renewal` is closed.
    """

    def __init__(self, renewal: Renewal, calls: Calls) -> None:
        self._renewal = renewal
        self._calls = calls
        self._needs_fetch = True
        self._timeouts = 0
        self._missed_checks = 0
        self._next_renewal = _FIRST_RENEWAL
        # The time.monotonic value at which the next check falls due. It is infinite while no heartbeat may carry the
        # check, which is the case while a check is in progress, and during _REPORT_DELAY.
        self._due_at = math.inf
        self._tasks: "queue.SimpleQueue[Callable[[], bool]]" = queue.SimpleQueue()
        self._thread = threading.Thread(target=self._run, name="rollcall-update-check", daemon=True)
        self._thread.start()
        calls.check_due_within = self.within

    def within(self, seconds: float) -> Optional[DueCheck]:
        """Returns the next check if it falls due within the given time. Any thread may call this method."""
        try:
            if self._due_at - time.monotonic() > min(seconds, _MAX_LEAD) or not self._renewal.is_possible():
                return None
            version = self._renewal.state().version
        except Exception as e:  # pylint: disable=broad-except
            # The heartbeat must not fail. The check's own call meets the same error, and warns about it.
            _log.debug("Cannot read the version of the gateways' addresses and CAs for a heartbeat: %s", e)
            return None
        sha256 = revocations_sha256(self._renewal.directory.path)
        return DueCheck(version, sha256, lambda answer: self._on_heartbeat_answer(version, answer))

    def fetch_revocations_once(self) -> None:
        """Brings the list of revoked keys up to date, for a program that may end before its first check.

        Blocks for at most two seconds, and keeps the stored list if no gateway answers, or if another process maintains
        the directory.
        """
        needs_fetch, self._needs_fetch = self._needs_fetch, False
        if not needs_fetch or self._renewal.closed.is_set() or not self._renewal.is_possible():
            return
        request = pb.HealthCheckRequest(revocations_sha256=revocations_sha256(self._renewal.directory.path))
        try:
            reply = self._calls.call(HEALTH_CHECK, request, min(_FETCH_TIMEOUT, self._calls.timeout))
            if reply.HasField("revocations"):
                self._renewal.directory.store_revocations(reply.revocations)
        except (GatewayError, CredentialsError) as e:
            _log.info("Using the stored list of revoked keys until the next check: %s", e)

    def _on_heartbeat_answer(self, version: str, answer: _Answer) -> None:
        self._due_at = math.inf
        self._tasks.put(lambda: self._apply_answer(version, answer))

    def _run(self) -> None:
        has_changed = False
        while True:
            task = self._next_task(has_changed)
            if self._renewal.closed.is_set():
                return
            try:
                has_changed = task()
            except Exception as e:  # pylint: disable=broad-except
                has_changed = False
                # Do not warn about an unreachable gateway, because sessions and watches report an outage themselves.
                is_expected = self._missed_checks or self._timeouts or self._renewal.closed.is_set()
                level = logging.DEBUG if is_expected else logging.WARNING
                _log.log(level, "Cannot fetch the gateways' current addresses, CAs and revocations; will retry: %s", e)

    def _next_task(self, has_changed: bool) -> Callable[[], bool]:
        """Waits until a heartbeat has brought an answer, or until the check must make a call of its own."""
        delay = _REPORT_DELAY if has_changed else jitter.uniform(*_INTERVAL)
        if not has_changed:
            self._due_at = time.monotonic() + delay
        try:
            return self._tasks.get(timeout=delay)
        except queue.Empty:
            return lambda: self._renewal.is_possible() and self.check()
        finally:
            self._due_at = math.inf

    def check(self) -> bool:
        """Performs one check as a call of its own, and renews the credentials if necessary.

        Returns True if the directory now has new addresses or CAs. The caller then runs the next check early, to tell
        the gateway that they are installed.
        """
        version = self._renewal.state().version
        sha256 = revocations_sha256(self._renewal.directory.path)
        request = pb.HealthCheckRequest(enrollment_version=version, revocations_sha256=sha256)
        try:
            reply = self._calls.call(HEALTH_CHECK, request)
        except GatewayError as e:
            # After several failed checks, try a renewal, which goes to the enrollment port and also fetches the current
            # addresses. The checks may be failing because the node port has moved, or because the directory holds a
            # wrong address for that port, which an administrator has since corrected.
            if not self._count_failure(e) or e.retry_after is not None:
                raise
            self._renewal.renew_now()
            self._next_renewal = self._missed_checks + _RENEWAL_INTERVAL
            return False
        return self._apply_answer(version, reply)

    def _apply_answer(self, reported_version: str, answer: _Answer) -> bool:
        self._timeouts, self._missed_checks, self._next_renewal = 0, 0, _FIRST_RENEWAL
        if answer.HasField("revocations"):
            self._renewal.directory.store_revocations(answer.revocations)
        # A heartbeat's answer may arrive after another check has renewed. A second renewal would then report the new
        # version to the gateway before the _REPORT_DELAY has passed.
        if answer.renewal_addresses and self._renewal.state().version == reported_version:
            self._renewal.renew_now(address_list(list(answer.renewal_addresses)))
        return self._renewal.state().version != reported_version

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
        self._tasks.put(lambda: False)  # Any task wakes the thread, which then finds the renewal closed.
        if self._thread is not threading.current_thread():
            self._thread.join()
