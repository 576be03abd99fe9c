"""Holds the state of a session, and the time of its next heartbeat or registration."""

import threading
import time
from typing import Callable, Optional

from rollcall._internal.base.errors import GatewayError

from .session_events import SessionState

# The interval in seconds at which the credential files are checked for changes during a long backoff.
_FILE_POLL_INTERVAL = 1.0


class Schedule:
    """Tells the session's thread when to take its next step, and when to stop. Thread-safe."""

    def __init__(self) -> None:
        self.lock = threading.Condition()
        """Callers hold this reentrant lock to make several calls atomic."""
        self.state = SessionState.REJOINING
        self.stamp_at_fault: Optional[object] = None
        """The version of the credential files before the failure that began a long backoff. Other files end it."""
        self._next_step_at = 0.0
        self._retry_not_before = 0.0

    def transition_to(self, state: SessionState) -> bool:
        """Changes the state unless it is terminal, and returns whether it has done so."""
        with self.lock:
            if self.state.is_terminal:
                return False
            self.state = state
            self.lock.notify_all()
            return True

    def step_in(self, delay: float) -> None:
        """Schedules the next step in ``delay`` seconds, or after the gateway's retry delay if that ends later."""
        with self.lock:
            self._next_step_at = max(time.monotonic() + delay, self._retry_not_before)
            self.lock.notify_all()

    def step_within(self, delay: float) -> None:
        with self.lock:
            self._next_step_at = min(self._next_step_at, time.monotonic() + delay)
            self.lock.notify_all()

    def honor_retry_delay(self, refusal: GatewayError) -> None:
        if refusal.retry_after is not None:
            with self.lock:
                self._retry_not_before = max(self._retry_not_before, time.monotonic() + refusal.retry_after)

    def wait(self, credentials_stamp: Callable[[], object]) -> bool:
        """Blocks until the next step is due. Returns False if the session ends first."""
        with self.lock:
            while not self.state.is_terminal:
                remaining = self._next_step_at - time.monotonic()
                if remaining <= 0:
                    self._next_step_at = float("inf")
                    return True
                fault = self.stamp_at_fault
                self.lock.wait(remaining if fault is None else min(remaining, _FILE_POLL_INTERVAL))
                if fault is not None and credentials_stamp() != fault:
                    return True
        return False
