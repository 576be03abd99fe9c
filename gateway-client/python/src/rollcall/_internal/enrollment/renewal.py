"""Renews the credentials of an enrolled directory in the background, and moves the connections to new credentials."""

import logging
import threading
import time
from typing import Optional, Sequence

from rollcall._internal.base.errors import (
    LOCKED_OUT,
    REVOKED,
    CredentialsError,
    EnrollmentError,
    GatewayError,
    cause_of,
)
from rollcall._internal.concurrent.backoff import jitter, needs_intervention
from rollcall._internal.connection.connections import Connections
from rollcall._internal.credentials.enrollment_state import EnrollmentState

from .enrolled_directory import EnrolledDirectory
from .enrollment import MAX_REQUEST_TIMEOUT, renew, with_renewal_addresses
from .renewal_schedule import RenewalSchedule

_log = logging.getLogger("rollcall")
# The seconds between two checks by the renewal thread. If the thread slept until the renewal is due, it would notice
# neither a jump of the wall clock nor a renewal by another process.
_POLL_INTERVAL = 1.0
_MIN_REQUEST_TIMEOUT = 3.0
_RESTART_ADVICE = (
    "restart this program with its join token, because the certificate of this ephemeral node has expired, and the"
    " gateway no longer knows the node (not_enrolled); if the gateway was restored from a backup instead, an"
    " administrator can readmit the running node"
)


class Renewal:
    """Renews an enrolled directory's credentials on a thread that runs until :meth:`close`. Thread-safe.

    If this process cannot write to the directory, the thread only reloads the credentials that another process renews.
    """

    def __init__(self, directory: EnrolledDirectory, connections: Connections, has_explicit_targets: bool) -> None:
        self._has_explicit_targets = has_explicit_targets
        self.directory = directory
        self._connections = connections
        self._schedule = RenewalSchedule(time.time, time.monotonic)
        self._scheduled_for: object = None
        self._changed = threading.Condition()
        self._is_woken = False
        self._attempts = 0
        self._failure: Optional[CredentialsError] = None
        self.closed = threading.Event()
        self._follow_directory()
        self._thread = threading.Thread(target=self._run, name="rollcall-renewal", daemon=True)
        self._thread.start()

    def reopen(self, connections: Connections) -> "Renewal":
        """Starts another renewal of the same directory, for connections that outlast this one's."""
        return Renewal(self.directory, connections, self._has_explicit_targets)

    def await_valid_credentials(self, timeout: float) -> None:
        """If the credentials have expired, waits up to ``timeout`` seconds for their renewal.

        If they are still expired after that, raises an error that states why the renewal has failed.
        """
        if not self._connections.certificate_validity.has_expired():
            return
        self._connections.reload()
        with self._changed:
            if not self._is_valid_or_closed() and self._schedule.hurry():
                attempts = self._attempts
                self._wake()
                self._changed.wait_for(lambda: self._attempts != attempts or self._is_valid_or_closed(), timeout)
            if self._is_valid_or_closed():
                return
            failure = self._failure or _timed_out()
        if self._requires_restart(failure):
            raise GatewayError(_RESTART_ADVICE, "PERMISSION_DENIED", reason="not_enrolled")
        message = f"the credentials in {self.directory.path} have expired and are not renewed yet: {failure}"
        if not isinstance(failure, EnrollmentError):
            raise CredentialsError(message)
        raise GatewayError(
            message, "UNAVAILABLE" if failure.is_transient else "PERMISSION_DENIED", reason=failure.reason
        )

    def _requires_restart(self, failure: Exception) -> bool:
        """Returns whether the gateway has forgotten an ephemeral node, as it does after the certificate's expiry."""
        return (
            isinstance(failure, EnrollmentError)
            and failure.reason == "not_enrolled"
            and self._connections.identity.is_ephemeral
            and self._connections.certificate_validity.has_expired()
        )

    def _is_valid_or_closed(self) -> bool:
        return self.closed.is_set() or not self._connections.certificate_validity.has_expired()

    def record_refusal(self) -> None:
        """Renews early, because the gateway has refused the credentials."""
        with self._changed:
            self._schedule.record_refusal()
            self._wake()

    def await_renewal_after(self, refusal: GatewayError, timeout: float) -> GatewayError:
        """Waits up to ``timeout`` seconds for a renewal, after the gateway has refused the credentials.

        Does not wait if no renewal is due.

        Returns the error that the caller should report. That is ``refusal``, with the renewal's error appended if the
        renewal has failed. The returned error is marked as transient for as long as a renewal may still make the
        gateway accept the client.
        """
        if not self.is_possible():
            return refusal
        with self._changed:
            has_ended = self._changed.wait_for(lambda: self.closed.is_set() or not self._schedule.is_due(), timeout)
            failure = self._failure or (None if has_ended else _timed_out())
            may_lag = refusal.code != "UNAUTHENTICATED" and self._schedule.is_gateway_lag_plausible()
        if failure is None and may_lag:
            message = f"{refusal}; the certificate was just renewed, so this gateway may be out of date"
            return GatewayError(message, refusal.code, is_transient=True)
        if failure is None:
            return refusal
        # If the renewal was refused because the node is locked out, report the node as revoked. The original refusal
        # may not show that: the node port rejects a certificate from a retired CA without checking for a revocation.
        is_revoked = isinstance(failure, EnrollmentError) and failure.reason in LOCKED_OUT
        return GatewayError(
            f"{refusal}; the renewal failed: {failure}",
            refusal.code,
            reason=REVOKED if is_revoked else refusal.reason,
            retry_after=refusal.retry_after,
            is_transient=not needs_intervention(failure),
        )

    def _wake(self) -> None:
        self._is_woken = True
        self._changed.notify_all()

    def _run(self) -> None:
        while not self.closed.is_set():
            try:
                self._follow_directory()
                with self._changed:
                    is_due = self._schedule.is_due()
                if is_due:
                    self._renew()
            except Exception as e:  # pylint: disable=broad-except
                self._on_failure(e)
            with self._changed:
                # The wait is random, so that of several processes that share a directory, usually only one renews.
                self._changed.wait_for(lambda: self._is_woken, _POLL_INTERVAL * jitter.uniform(0.5, 1.0))
                self._is_woken = False

    def _follow_directory(self) -> None:
        """Applies the latest credentials, which another process may have written, and schedules their renewal."""
        stamp = self.directory.stamp()
        if stamp == self._scheduled_for:
            return
        state = EnrollmentState.read(self.directory.require_current())
        needs_repair = self.is_possible() and self.directory.damage() is not None
        if not self._has_explicit_targets and self._is_own(state):
            self._connections.follow(state.targets)
        self._connections.reload()
        with self._changed:
            self._scheduled_for = stamp
            if not (needs_repair and self._failure):  # A repair that has failed halfway keeps its retry delay.
                self._failure = None
                self._schedule.start(0 if needs_repair else state.renew_at, self._connections.certificate_validity)
            self._changed.notify_all()

    def _renew(self) -> None:
        validity = self._connections.certificate_validity
        if not self.directory.is_writable():
            if not validity.has_expired():
                return
            raise EnrollmentError(
                "the directory is read-only or another user's; check that 'rollcall enroll --keep' is running",
                "directory_unwritable",
                is_transient=True,
            )
        self.renew_now()
        self._follow_directory()

    def is_possible(self) -> bool:
        return self.directory.is_writable()

    def _is_own(self, state: EnrollmentState) -> bool:
        return self._connections.identity.uri.endswith(f"/ns/{state.namespace}/{state.identity}")

    def state(self) -> EnrollmentState:
        """Returns the enrollment state that is stored in the directory.

        Raises CredentialsError if the state cannot be read, or if the directory has been enrolled with another identity
        since this client started.
        """
        state = EnrollmentState.read(self.directory.require_current())
        if not self._is_own(state):
            raise CredentialsError(
                f"the directory is now enrolled as {state.identity} in namespace {state.namespace}, but a running"
                " client cannot change its identity; restart this program"
            )
        return state

    def renew_now(self, addresses: Sequence[str] = ()) -> None:
        """Renews the credentials on the calling thread.

        The renewal tries the enrollment ``addresses``, or the ones that are stored in the directory if none are given.
        If the client was created with explicit targets, it also tries the enrollment port of their hosts.
        """
        state, validity = self.state(), self._connections.certificate_validity
        targets = self._connections.targets if self._has_explicit_targets else ()
        # Limit the request to each gateway address to a quarter of the certificate's remaining lifetime. If one address
        # hangs, there is then still time to try the others before the certificate expires.
        share = (validity.expires_at.timestamp() - time.time()) / 4
        timeout = MAX_REQUEST_TIMEOUT if share <= 0 else min(MAX_REQUEST_TIMEOUT, max(_MIN_REQUEST_TIMEOUT, share))
        renew(self.directory, with_renewal_addresses(state, addresses, targets), timeout, self.closed)
        with self._changed:
            self._wake()
        _log.debug("Renewed the credentials in %s", self.directory.path)

    def _on_failure(self, error: Exception) -> None:
        is_expected = isinstance(error, CredentialsError)
        if cause_of(error) != cause_of(self._failure) and not self.closed.is_set():
            if self._requires_restart(error):
                _log.error("%s", _RESTART_ADVICE)
            else:
                message = "Cannot renew the credentials in %s; retrying: %s"
                _log.warning(message, self.directory.path, error, exc_info=not is_expected)
        with self._changed:
            self._failure = error if isinstance(error, CredentialsError) else CredentialsError(error)
            self._attempts += 1
            self._schedule.record_failure(not needs_intervention(self._failure))
            self._changed.notify_all()

    def close(self) -> None:
        """Cancels a request in flight, and waits for the thread to terminate."""
        self.closed.set()
        with self._changed:
            self._wake()
        if self._thread is not threading.current_thread():
            self._thread.join()


def _timed_out() -> EnrollmentError:
    return EnrollmentError("the gateway did not respond in time", "unreachable", is_transient=True)
