"""Checks the arguments of the public API. A wrong type raises TypeError, and a wrong value ValueError.

Each message starts with the name of the argument. A TypeError names only the type, because the value may be a secret.
"""

import inspect
import math
import numbers
import operator
import os
from pathlib import Path
from types import FunctionType, MethodType
from typing import Any, Optional, TypeVar, cast

T = TypeVar("T")


def wrong_type(name: str, value: object, expected: str) -> TypeError:
    return TypeError(f"{name}: {type(value).__name__} (expected: {expected})")


def instance(name: str, value: object, kind: type[T]) -> T:
    if not isinstance(value, kind):
        raise wrong_type(name, value, kind.__name__)
    return value


def text(name: str, value: object) -> str:
    """Returns the value if it is a string that can be encoded as UTF-8, and raises an error otherwise.

    A string cannot be encoded if it has lone surrogates, which Python uses for undecodable bytes in command-line
    arguments and environment variables.
    """
    result = instance(name, value, str)
    try:
        result.encode()
    except UnicodeEncodeError:
        raise ValueError(f"{name} contains a character that cannot be encoded as UTF-8") from None
    return result


def callback(name: str, value: object) -> None:
    """Requires a callable that is not ``async``.

    The client calls a callback without awaiting it, so the body of a coroutine function would never run.
    """
    if not callable(value):
        raise wrong_type(name, value, "a function")
    # The exact type is checked because inspect mistakes a method of mock.create_autospec for a coroutine function.
    if type(value) in (FunctionType, MethodType) and inspect.iscoroutinefunction(value):
        raise TypeError(f"{name}: a coroutine function (expected: a function that is defined without async)")


def listener(value: Any, kind: type[T]) -> T:
    """Returns the value if it has all the callback methods of ``kind``, even without inheriting them."""
    names = [name for name in vars(kind) if not name.startswith("_")]
    if isinstance(value, type) or not all(hasattr(value, name) for name in names):
        raise wrong_type("listener", value, f"an instance of a subclass of {kind.__name__}")
    for name in names:
        callback(f"listener.{name}", getattr(value, name))
    return cast(T, value)


def path(name: str, value: object) -> Path:
    if not isinstance(value, (str, os.PathLike)):
        raise wrong_type(name, value, "a path")
    if value == "":  # An unset variable would otherwise select the working directory.
        raise ValueError(f"{name} is empty (expected: a path)")
    return Path(value)


def integer(name: str, value: Any, minimum: int, maximum: int = 2**63 - 1) -> int:
    # Unlike isinstance(), the check for __index__ accepts NumPy's integers.
    if isinstance(value, bool) or not hasattr(value, "__index__"):
        raise wrong_type(name, value, "int")
    result = operator.index(value)
    if not minimum <= result <= maximum:
        raise ValueError(f"{name}: {result} (expected: {minimum} to {maximum})")
    return result


def node_id(name: str, value: object) -> int:
    return integer(name, value, 0, 2**31 - 1)


def term(value: object) -> Optional[int]:
    return None if value is None else integer("term", value, 1)


def seconds(name: str, value: object, minimum: float = 0, maximum: float = math.inf) -> float:
    if isinstance(value, bool) or not isinstance(value, numbers.Real):
        raise wrong_type(name, value, "a number of seconds")
    result = float(value)
    if not minimum <= result <= maximum:  # This also refuses NaN.
        expected = f"{minimum} seconds or more" if maximum == math.inf else f"{minimum} to {maximum} seconds"
        raise ValueError(f"{name}: {value} (expected: {expected})")
    return result


def wait_limit(timeout: object) -> float:
    """Returns the timeout of a wait in seconds, which is infinite for None."""
    return math.inf if timeout is None else seconds("timeout", timeout)
