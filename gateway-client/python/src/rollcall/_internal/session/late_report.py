"""Delivers a session's last requests in the background, even after its client has been closed."""

import logging
import os
import threading
from typing import Callable, List, Sequence, Union

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.concurrent.backoff import backoff
from rollcall._internal.connection.calls import Calls, Method
from rollcall.v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")
_MAX_BACKOFF = 5.0
# gRPC also reports these codes if a gateway or a proxy stops in the middle of a call.
_INTERRUPTED = ("CANCELLED", "INTERNAL", "UNKNOWN")

Request = Union[pb.RemoveNodeRequest, pb.ReportExitRequest]


def is_worth_repeating(failure: Exception) -> bool:
    if isinstance(failure, GatewayError):
        return failure.is_transient or failure.code in _INTERRUPTED
    return not isinstance(failure, CredentialsError)


def pause_after(failure: Exception, earlier_failures: int) -> float:
    """Returns the seconds until the next attempt, which are never fewer than the gateway has requested."""
    requested = failure.retry_after if isinstance(failure, GatewayError) else None
    return max(backoff(earlier_failures, _MAX_BACKOFF), requested or 0.0)


class LateReport(threading.Thread):
    """Sends the requests after ``delay`` seconds, and repeats each one until the gateway has answered it.

    The thread gives up if the gateway refuses a request permanently, or the credential files are gone. Nothing waits
    for it, because a waiting node notices the end of this process without a report (B4).
    """

    def __init__(
        self, calls: Calls, method: Method, requests: Sequence[Request], delay: float, on_delivery: Callable[[], None]
    ) -> None:
        self._node_id = requests[0].node_id
        super().__init__(name=f"rollcall-late-report-{self._node_id}", daemon=True)
        self._original = calls
        self._method = method
        self._unsent: List[Request] = list(requests)
        self._delay = delay
        self._on_delivery = on_delivery
        self._canceled = threading.Event()

    def cancel(self) -> None:
        """Prevents further attempts, but does not interrupt one in flight."""
        self._canceled.set()

    def run(self) -> None:
        if self._canceled.wait(self._delay):
            return
        try:
            with self._original.reopened() as calls:
                self._deliver(calls)
        except (GatewayError, CredentialsError) as e:
            _log.info(
                "Node %s cannot report that it has stopped, so a new cluster may wait until this process ends: %s",
                self._node_id,
                e,
            )

    def _deliver(self, calls: Calls) -> None:
        failures = 0
        while self._unsent:
            # The connections keep the credentials in memory, and would go on using them after their files are gone.
            certificate = calls.connections.credentials.certificate
            if not os.path.exists(certificate):
                raise CredentialsError(f"{certificate} no longer exists")
            try:
                calls.call(self._method, self._unsent[0])
                del self._unsent[0]
            except GatewayError as e:
                if not is_worth_repeating(e):
                    raise
                _log.debug("Node %s could not report that it has stopped; retrying: %s", self._node_id, e)
                if self._canceled.wait(pause_after(e, failures)):
                    return
                failures += 1
        self._on_delivery()
