"""Decides whether the exception that ends a node is a failure, and what the gateway learns about it (H2)."""

import signal
import sys
import threading
import traceback
from typing import Optional

from rollcall._internal.base import arguments
from rollcall._internal.base.description import printable_message

# The exit codes that mean an orderly stop. They include those for SIGINT and SIGTERM, because by convention a program
# that handles a signal may exit with 128 plus the signal's number.
_ORDERLY_EXIT_CODES = (None, 0, 128 + signal.SIGINT, 128 + signal.SIGTERM)


def failure_of(error: Optional[BaseException]) -> str:
    """Returns the name of the exception's type, or an empty string for an orderly stop.

    The message is omitted, because it can contain secrets, and every node of the namespace can read the result.
    """
    if error is None:
        return ""
    arguments.instance("error", error, BaseException)
    if isinstance(error, SystemExit):
        is_failure = error.code not in _ORDERLY_EXIT_CODES
    else:
        is_failure = isinstance(error, Exception)  # This excludes KeyboardInterrupt, CancelledError and GeneratorExit.
    return printable_message(type(error).__name__) if is_failure else ""


def current_failure() -> str:
    """Describes the exception of the enclosing ``finally`` or ``except`` block, or the one that ended the program."""
    if _is_in_signal_handler():
        return ""  # The signal may have interrupted a block that was recovering from an unrelated exception.
    # An interactive interpreter (which has sys.ps1) keeps running after an exception, so ignore its last_value.
    has_ended = not threading.main_thread().is_alive() and not hasattr(sys, "ps1")
    return failure_of(sys.exc_info()[1] or (getattr(sys, "last_value", None) if has_ended else None))


def _is_in_signal_handler() -> bool:
    handlers = [getattr(signal.getsignal(number), "__code__", None) for number in (signal.SIGINT, signal.SIGTERM)]
    return any(frame.f_code in handlers for frame, _line in traceback.walk_stack(None))
