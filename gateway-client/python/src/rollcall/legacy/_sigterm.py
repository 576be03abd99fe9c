"""Runs an action when SIGTERM arrives, and then lets the signal end the process as it would without a handler.

Python runs a signal handler only on the main thread, and only when that thread returns from native code, such as a long
computation or a collective operation. The signal must not wait for that, so a separate thread runs the action. It
learns of the signal through Python's wakeup descriptor (``signal.set_wakeup_fd``).
"""

import contextlib
import os
import queue
import signal
import threading
import time
from typing import Callable, Optional

THREAD_NAME = "rollcall-sigterm"
_MAIN_THREAD_WAIT = 1.0  # The seconds that the main thread gets to end the process after the action.


class _Handler:
    def __init__(self, action: Callable[[], None], timeout: float) -> None:
        self._action = action
        self._timeout = timeout
        self._done: "queue.SimpleQueue[None]" = queue.SimpleQueue()  # Unlike an Event, safe in nested handlers.
        self._reader, self._writer = os.pipe()
        os.set_blocking(self._writer, False)
        threading.Thread(target=self._watch, name=THREAD_NAME, daemon=True).start()

    def install(self) -> None:
        signal.signal(signal.SIGTERM, self)
        previous = signal.set_wakeup_fd(self._writer, warn_on_full_buffer=False)
        if previous != -1:
            signal.set_wakeup_fd(previous)  # An event loop uses it, and returns to Python code often enough.

    def uninstall(self) -> None:
        if self._is_installed():
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
        previous = signal.set_wakeup_fd(-1)
        if previous != self._writer:
            signal.set_wakeup_fd(previous)
        os.close(self._reader)
        os.close(self._writer)

    def _is_installed(self) -> bool:
        return isinstance(signal.getsignal(signal.SIGTERM), _Handler)

    def __call__(self, *_: object) -> None:
        if not self._is_installed():
            return  # The program has installed its own handler since, which calls the previous one.
        with contextlib.suppress(BlockingIOError):  # If the pipe is full, the thread is already running the action.
            os.write(self._writer, bytes([signal.SIGTERM]))  # An event loop may have taken the wakeup descriptor.
        try:
            self._done.get(timeout=self._timeout)
        finally:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            signal.raise_signal(signal.SIGTERM)
            os._exit(128 + signal.SIGTERM)  # The first process of a container is immune to the default action.

    def _watch(self) -> None:
        while signal.SIGTERM not in os.read(self._reader, 64) or not self._is_installed():
            pass
        try:
            self._action()
        finally:
            self._done.put(None)
            time.sleep(_MAIN_THREAD_WAIT)
            os._exit(128 + signal.SIGTERM)  # Only the main thread can restore the signal's default action.


_handler: Optional[_Handler] = None
_forking = threading.local()


def run_before_termination(action: Callable[[], None], timeout: float) -> None:
    """Installs the handler. Does nothing unless this is the main thread, and SIGTERM has its default action.

    The process ends when the action returns, or after ``timeout`` seconds. Every call must pass the same arguments.
    """
    global _handler
    if threading.current_thread() is threading.main_thread() and signal.getsignal(signal.SIGTERM) == signal.SIG_DFL:
        _handler = _handler or _Handler(action, timeout)
        _handler.install()


# A forked child inherits the handler and the wakeup descriptor, so a SIGTERM for the child would end its parent. Block
# the signal from before the fork until the child has removed both.


def _block_before_fork() -> None:
    _forking.mask = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM] if _handler else [])


def _unblock_after_fork() -> None:
    signal.pthread_sigmask(signal.SIG_SETMASK, _forking.mask)


def _uninstall_in_child() -> None:
    global _handler
    handler, _handler = _handler, None
    try:
        if handler is not None:
            handler.uninstall()
    finally:
        _unblock_after_fork()


os.register_at_fork(before=_block_before_fork, after_in_parent=_unblock_after_fork, after_in_child=_uninstall_in_child)
