"""Builds the package, including the message classes that protoc generates from gateway.proto.

The build needs protoc and ``descriptor.proto``, which gateway.proto imports. On Debian, they are in the packages
``protobuf-compiler`` and ``libprotobuf-dev``. If either is missing, the build uses grpcio-tools, which bundles both.
"""

import importlib.util
import shutil
import subprocess
import sys
from pathlib import Path

from setuptools import setup
from setuptools.command.build_py import build_py

HERE = Path(__file__).resolve().parent
PROTO_DIRECTORIES = (HERE / "proto", HERE.parent.parent / "proto" / "src" / "main" / "proto")
PROTOS = ("rollcall/v1/gateway.proto",)
OWN_PROTOS = ("rollcall/v1/refusal.proto",)
INCLUDES = (Path("/usr/include"), Path("/usr/local/include"))


class BuildWithMessages(build_py):
    """A build step that copies the Python modules as usual, and then generates the protobuf message classes."""

    def run(self) -> None:
        super().run()
        out = Path(self.build_lib)
        (out / "rollcall" / "v1").mkdir(parents=True, exist_ok=True)
        source = next((d for d in PROTO_DIRECTORIES if (d / PROTOS[0]).exists()), None)
        if source is None:
            sys.exit(f"cannot find {PROTOS[0]} in any of {', '.join(map(str, PROTO_DIRECTORIES))}")
        local_source = HERE / "src"
        command, include = compiler()
        arguments = [f"-I{source}", f"-I{local_source}", *include, f"--python_out={out}", f"--pyi_out={out}"]
        subprocess.run([*command, *arguments, *PROTOS, *OWN_PROTOS], check=True)


def compiler() -> tuple:
    """Returns the protoc command, and the ``-I`` option that lets protoc find descriptor.proto."""
    for directory in INCLUDES:
        if shutil.which("protoc") and (directory / "google" / "protobuf" / "descriptor.proto").exists():
            return ["protoc"], [f"-I{directory}"]
    tools = importlib.util.find_spec("grpc_tools")
    if tools and tools.origin:
        return [sys.executable, "-m", "grpc_tools.protoc"], [f"-I{Path(tools.origin).parent / '_proto'}"]
    sys.exit(
        "cannot find protoc and google/protobuf/descriptor.proto; install Debian's protobuf-compiler and"
        " libprotobuf-dev, or Python's grpcio-tools"
    )


setup(cmdclass={"build_py": BuildWithMessages})
