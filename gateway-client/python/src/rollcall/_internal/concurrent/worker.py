"""Runs a task on a background thread whenever it is due, and retries it after a failure."""

import logging
import threading
from typing import Callable, Optional

from rollcall._internal.base.errors import CredentialsError, GatewayError

from .backoff import retry_delay

_log = logging.getLogger("rollcall")
_MAX_BACKOFF = 5.0


class Worker:
    """Runs ``task`` after each :meth:`wake`, but never during a backoff. Thread-safe; only :meth:`close` blocks.

    The task returns None if it is done, or else the seconds after which it must run again.
    """

    def __init__(self, name: str, task: Callable[[], Optional[float]]) -> None:
        self._task = task
        self._thread = threading.Thread(target=self._run, name=name, daemon=True)
        self._changed = threading.Condition()
        self._is_due = False
        self._is_closed = False
        self._failures = 0

    def start(self) -> None:
        """Starts the background thread, unless the worker has already been started or closed."""
        with self._changed:
            if self._thread.ident is None and not self._is_closed:
                self._thread.start()

    def wake(self) -> None:
        with self._changed:
            self._is_due = True
            self._changed.notify()

    def close(self) -> None:
        with self._changed:
            self._is_closed = True
            self._changed.notify()
        if self._thread.is_alive():
            self._thread.join()

    def attempt(self) -> Optional[float]:
        """Runs the task on the calling thread. Returns the seconds until the next attempt, or None if it is done."""
        try:
            delay = self._task()
        except (GatewayError, CredentialsError) as e:
            _log.debug("A call of %s failed; retrying: %s", self._thread.name, e)
            self._failures += 1
            return retry_delay(e, self._failures - 1, _MAX_BACKOFF)
        except Exception:  # Otherwise the thread would terminate, and the task would silently never run again.
            _log.exception("Unexpected error in %s; retrying", self._thread.name)
            return _MAX_BACKOFF
        self._failures = 0
        return delay

    def _run(self) -> None:
        delay = None
        while self._wait(delay):
            delay = self.attempt()

    def _wait(self, delay: Optional[float]) -> bool:
        with self._changed:
            self._changed.wait_for(lambda: self._is_closed or (delay is None and self._is_due), delay)
            self._is_due = False
            return not self._is_closed
