"""Tests the installed distribution, and the scripts that generate its message classes and build it."""

import ast
import graphlib
import importlib.metadata
import inspect
import os
import runpy
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import ROOT, e2e, needs
from rollcall.v1 import gateway_pb2

PROJECT = ROOT / "gateway-client" / "python"
TOOLS = PROJECT / "tools"


def imported_modules(source):
    """Yields the dotted name of everything that a file imports, also inside functions."""
    package = source.relative_to(PROJECT / "src").parts[:-1]
    for node in ast.walk(ast.parse(source.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            yield from (tuple(alias.name.split(".")) for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            start = package[: len(package) - node.level + 1] if node.level else ()
            module = tuple(node.module.split(".")) if node.module else ()
            yield from ((*start, *module, alias.name) for alias in node.names)


class StructureTest(unittest.TestCase):
    def test_packages_have_no_cycles(self):
        sources = list((PROJECT / "src" / "rollcall").rglob("*.py"))
        graph = {source.relative_to(PROJECT / "src").parts[:-1]: set() for source in sources}
        for source in sources:
            package = source.relative_to(PROJECT / "src").parts[:-1]
            for name in imported_modules(source):
                owner = max((known for known in graph if name[: len(known)] == known), key=len, default=package)
                graph[package] |= {owner} - {package}

        order = list(graphlib.TopologicalSorter(graph).static_order())  # Raises CycleError, which names the cycle.
        self.assertLess(order.index(("rollcall", "_internal", "base")), order.index(("rollcall",)))

    def test_modules_of_the_session_have_no_cycles(self):
        sources = list((PROJECT / "src" / "rollcall" / "_internal" / "session").glob("*.py"))
        names = {source.stem for source in sources}
        graph = {
            source.stem: {name[3] for name in imported_modules(source) if name[2:3] == ("session",)} & names
            for source in sources
        }

        order = list(graphlib.TopologicalSorter(graph).static_order())
        self.assertLess(order.index("exit_report"), order.index("session_loop"))


class DistributionTest(unittest.TestCase):
    def test_includes_the_license_and_the_type_information(self):
        files = {file.name: file for file in importlib.metadata.files("rollcall-client")}
        self.assertEqual((ROOT / "LICENSE").read_text(), files["LICENSE"].read_text())
        self.assertLessEqual({"py.typed", "gateway_pb2.pyi"}, set(files))

    def test_works_with_the_pure_python_runtime_of_protobuf(self):
        """Users of machine learning libraries often select this runtime to work around version conflicts."""
        program = "from rollcall.v1.gateway_pb2 import NodeInfo as N; "
        program += "print(N.FromString(N(metadata={'zone': 'a'}).SerializeToString()).metadata['zone'])"
        environment = {**os.environ, "PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION": "python"}
        self.assertEqual("a\n", subprocess.check_output([sys.executable, "-c", program], env=environment, text=True))
        # Protobuf 4 and 7, with which the tests run, have this method, but protobuf 5 does not.
        self.assertFalse(".RegisterExtension(" in inspect.getsource(gateway_pb2))


@e2e
class ToolsTest(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)

    def generate(self, path):
        command = [sys.executable, TOOLS / "generate.py", self.directory]
        return subprocess.run(command, env={**os.environ, "PATH": path}, stderr=subprocess.PIPE, text=True)

    @needs("protobuf-compiler libprotobuf-dev", "/usr/bin/protoc", "/usr/include/google/protobuf/descriptor.proto")
    def test_message_classes_are_current(self):
        def modules(root):
            return {file.name: file.read_text() for file in root.glob("rollcall/v1/*_pb2.py*")}

        result = self.generate("/usr/bin")
        self.assertEqual(0, result.returncode, result.stderr)
        is_current = modules(self.directory) == modules(PROJECT / "src")
        self.assertTrue(is_current, "a proto has changed; run gateway-client/python/tools/generate.py")

    def test_another_protoc_is_refused(self):
        self.assertIn("but PATH has no protoc", self.generate(str(self.directory)).stderr)
        protoc = self.directory / "protoc"
        protoc.write_text("#!/bin/sh\necho libprotoc 35.1\n")
        protoc.chmod(0o755)
        result = self.generate(str(self.directory))
        self.assertEqual(1, result.returncode)
        self.assertRegex(result.stderr, "by protoc 3.21.* but PATH has libprotoc 35.1")

    def test_version_follows_the_version_of_rollcall(self):
        release = runpy.run_path(str(TOOLS / "release.py"))
        convert = release["python_version"]
        self.assertEqual(
            ["1.2.0", "1.2.0rc1", "1.2.0b2", "1.2.0.dev0", "1.2.0.dev0+nightly.7"],
            [convert(f"1.2.0{suffix}") for suffix in ("", "-rc.1", "-beta2", "-SNAPSHOT", "-nightly.7")],
        )
        expected = f'version = "{convert(release["POM_VERSION"])}"'
        self.assertIn(expected, (PROJECT / "pyproject.toml").read_text().splitlines())
