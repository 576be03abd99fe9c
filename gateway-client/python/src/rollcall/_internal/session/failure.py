"""Decides whether the exception that ends a node is a failure, and what the gateway learns about it (H2)."""

import signal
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
