"""Lets a thread or an asyncio task wait for a condition, with the same code for both."""

import contextlib
import queue
from collections.abc import Generator, Iterator
from typing import Callable, TypeVar, cast

_MAX_SLEEP = 86_400.0  # A timeout must be finite.

T = TypeVar("T")

Wait = Generator[float, None, T]
"""A generator that checks a condition without blocking, and returns a result once the condition holds.

While the condition is false, the generator yields the maximum number of seconds before the next check, which may be
infinite. It must not hold a lock while it yields. The caller may abandon the generator at any ``yield`` without losing
a result, because the generator has not consumed anything at that point.
"""


class Wakeups:
    """Wakes the threads and tasks that are waiting for an object's state to change. Thread-safe."""

    def __init__(self) -> None:
        self._callbacks: set[Callable[[], None]] = set()

    def notify(self) -> None:
        for callback in self._callbacks.copy():
            callback()

    @contextlib.contextmanager
    def subscribed(self, callback: Callable[[], None]) -> Iterator[None]:
        """Calls ``callback`` after each change for the duration of a ``with`` block.

        The callback runs on the notifying thread, and must not block or raise. It may run once more after the block has
        ended.
        """
        self._callbacks.add(callback)
        try:
            yield
        finally:
            self._callbacks.remove(callback)

    def run(self, wait: Wait[T]) -> T:
        """Blocks the calling thread until the wait has a result."""
        # Use a SimpleQueue instead of a threading.Event, because an Event acquires its lock in Python code. A
        # KeyboardInterrupt can leave that lock held, which blocks the notifying thread forever, and a signal handler
        # that calls close() can deadlock on it. SimpleQueue is reentrant, and its put method never blocks.
        wakeups: queue.SimpleQueue[None] = queue.SimpleQueue()

        def wake() -> None:
            if wakeups.empty():
                wakeups.put(None)

        with self.subscribed(wake):
            while True:
                try:
                    seconds = next(wait)
                except StopIteration as done:
                    return cast(T, done.value)
                with contextlib.suppress(queue.Empty):
                    wakeups.get(timeout=min(seconds, _MAX_SLEEP))
