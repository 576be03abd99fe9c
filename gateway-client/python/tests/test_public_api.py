"""Compares the package's public names and signatures with public-api.txt, so that no API change goes unnoticed.

If a change is intended, replace that file with the output of this script, and describe the migration in CHANGELOG.md.
"""

import ast
import dataclasses
import enum
import functools
import importlib
import inspect
import pkgutil
import re
import textwrap
import unittest
from pathlib import Path

import rollcall

PROTOCOLS = {"__enter__", "__aenter__", "__iter__", "__aiter__"}
# Only a client creates these objects, so their constructors are not API.
RETURNED = {"ClusterMember", "ClusterWatch", "NodeSession", "PeerTls"}


def public(names):
    return sorted({name for name in names if not name.startswith("_") or name in PROTOCOLS})


def members(cls):
    """Includes inherited members, the fields of a dataclass, and the attributes that methods assign."""
    for base in cls.__mro__:
        if base.__module__.startswith("rollcall."):
            yield from vars(base)
            yield from getattr(base, "__members__", ())
            yield from getattr(base, "__dataclass_fields__", ())
            yield from re.findall(r"\bself\.(\w+)", inspect.getsource(base))


@functools.cache
def source_of(value):
    """Types are taken from the source, because their runtime representation depends on the version of Python."""
    return ast.parse(textwrap.dedent(inspect.getsource(value))).body[0]


def signature(function):
    source = source_of(function)
    arguments, parameters = source.args, inspect.signature(function).parameters
    arguments.args = [argument for argument in arguments.args if argument.arg not in ("self", "cls")]

    def default(argument):
        value = parameters[argument.arg].default
        return None if value is inspect.Parameter.empty else ast.Constant(value)

    arguments.defaults = list(filter(None, map(default, arguments.args)))
    arguments.kw_defaults = list(map(default, arguments.kwonlyargs))
    result = "" if source.name == "__init__" else f" -> {ast.unparse(source.returns)}"
    return f"({ast.unparse(arguments)}){result}{' [async]' if inspect.iscoroutinefunction(function) else ''}"


def describe_class(cls):
    constructor = ""
    if dataclasses.is_dataclass(cls):
        parameters = inspect.signature(cls).parameters.values()
        constructor = str(inspect.Signature([each.replace(annotation=each.empty) for each in parameters]))
    elif "__init__" in vars(cls) and cls.__name__ not in RETURNED:
        constructor = signature(cls.__init__)
    bases = public(base.__name__ for base in cls.__bases__ if base is not object)
    return constructor + (f" extends {', '.join(bases)}" if bases else "")


def describe_member(cls, name):
    value = getattr(cls, name, None)
    if isinstance(value, enum.Enum):
        return f" = {value.value!r}"
    if getter := getattr(value, "fget", None) or getattr(value, "func", None):
        return f": {ast.unparse(source_of(getter).returns)}{' [writable]' if getattr(value, 'fset', None) else ''}"
    if inspect.isroutine(value):
        return signature(value)
    fields = (each for each in source_of(cls).body if isinstance(each, ast.AnnAssign))
    return next((f": {ast.unparse(field.annotation)}" for field in fields if field.target.id == name), "")


def describe(module):
    yield module.__name__
    for name in sorted(getattr(module, "__all__", ())):
        value = getattr(module, name)
        yield f"    {name}{describe_class(value) if inspect.isclass(value) else signature(value)}"
        if inspect.isclass(value):
            for member in public(members(value)):
                yield f"        {member}{describe_member(value, member)}"
    for name in public(child.name for child in pkgutil.iter_modules(getattr(module, "__path__", []))):
        yield from describe(importlib.import_module(f"{module.__name__}.{name}"))


class PublicApiTest(unittest.TestCase):
    maxDiff = None

    def test_public_names_match_the_checked_in_list(self):
        expected = Path(__file__).with_name("public-api.txt").read_text().splitlines()
        self.assertEqual(expected, list(describe(rollcall)))

    def test_optional_arguments_are_keyword_only(self):
        """A client is created with ``(targets, credentials)``, or with only ``credentials=``."""
        listed = Path(__file__).with_name("public-api.txt").read_text()
        current = re.sub(r"^rollcall\.legacy\n( .*\n)*", "", listed, flags=re.MULTILINE)
        positional = "".join(re.findall(r"(?m)^ +\w+\([^*\n]*", current))
        self.assertEqual(["targets", "credentials"] * 2, re.findall(r"(\w+)(?:: [^:=(]*)?=", positional))


if __name__ == "__main__":
    print(*describe(rollcall), sep="\n")
