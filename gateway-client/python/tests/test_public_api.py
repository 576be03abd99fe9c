"""Compares the package's public names with public-api.txt, so that no API change goes unnoticed.

If a change is intended, replace that file with the output of this script, and describe the migration in CHANGELOG.md.
"""

import importlib
import inspect
import pkgutil
import re
import unittest
from pathlib import Path

import rollcall


def public(names):
    return sorted({name for name in names if not name.startswith("_")})


def members(cls):
    """Includes inherited members, the fields of a dataclass, and the attributes that methods assign."""
    for base in cls.__mro__:
        if base.__module__.startswith("rollcall."):
            yield from vars(base)
            yield from getattr(base, "__members__", ())
            yield from getattr(base, "__dataclass_fields__", ())
            yield from re.findall(r"\bself\.(\w+)", inspect.getsource(base))


def parameters(value):
    """Callers can pass arguments by name, so the names are API too."""
    if not inspect.isroutine(value) or not callable(value):
        return ""
    return f"({', '.join(name for name in inspect.signature(value).parameters if name != 'self')})"


def describe(module):
    yield module.__name__
    for name in sorted(getattr(module, "__all__", ())):
        value = getattr(module, name)
        yield f"    {name}{parameters(value)}"
        if inspect.isclass(value):
            for member in public(members(value)):
                yield f"        {member}{parameters(getattr(value, member, None))}"
    for name in public(child.name for child in pkgutil.iter_modules(getattr(module, "__path__", []))):
        yield from describe(importlib.import_module(f"{module.__name__}.{name}"))


class PublicApiTest(unittest.TestCase):
    maxDiff = None

    def test_public_names_match_the_checked_in_list(self):
        expected = Path(__file__).with_name("public-api.txt").read_text().splitlines()
        self.assertEqual(expected, list(describe(rollcall)))


if __name__ == "__main__":
    print(*describe(rollcall), sep="\n")
