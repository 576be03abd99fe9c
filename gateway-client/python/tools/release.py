"""Builds the sdist, and then the wheel from the sdist, with the installed setuptools and without network access.

Usage: python3 tools/release.py DIRECTORY [VERSION]

VERSION is a Rollcall version such as 1.2.0-rc.1, and defaults to the version in pom.xml. Unlike "python -m build", this
script is reproducible: the same sources, setuptools and wheel produce the same bytes.
"""

import calendar
import gzip
import importlib.util
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[1]
POM = (PROJECT.parents[1] / "pom.xml").read_text(encoding="utf-8")
POM_VERSION = re.search(r"<version>(.*?)<", POM)[1]
TIMESTAMP = calendar.timegm(time.strptime(re.search(r"outputTimestamp>(.*?)<", POM)[1], "%Y-%m-%dT%H:%M:%SZ"))


def python_version(version):
    """Converts a Rollcall version to the form of PEP 440. A version with a suffix always becomes a pre-release."""
    release, _, suffix = version.lower().partition("-")
    if not suffix:
        return release
    if match := re.fullmatch(r"(alpha|beta|rc)\.?(\d+)", suffix):
        return release + {"alpha": "a", "beta": "b", "rc": "rc"}[match[1]] + match[2]
    return f"{release}.dev0" if suffix == "snapshot" else f"{release}.dev0+{suffix}"


def copy_sources(directory, version):
    leftovers = shutil.ignore_patterns("__pycache__", "*.egg-info")
    shutil.copytree(PROJECT / "src", directory / "src", ignore=leftovers, copy_function=shutil.copyfile)
    for name in ("LICENSE", "README.md"):
        shutil.copyfile(PROJECT / name, directory / name)
    metadata = (PROJECT / "pyproject.toml").read_text(encoding="utf-8")
    metadata = re.sub(r"(?m)^version = .*", f'version = "{version}"', metadata)
    (directory / "pyproject.toml").write_text(metadata, encoding="utf-8")


def run_setuptools(hook, source, output):
    """Calls a build hook of PEP 517. Each call needs its own process, because setuptools keeps global state."""
    program = f"import sys, setuptools.build_meta as backend; backend.{hook}(sys.argv[1])"
    environment = {**os.environ, "SOURCE_DATE_EPOCH": str(TIMESTAMP)}
    subprocess.run([sys.executable, "-c", program, output], cwd=source, env=environment, check=True)


def normalize_sdist(source, target, top):
    """Copies an sdist without the build's times, owner and file modes, and renames its top directory."""
    with tarfile.open(source) as original, gzip.GzipFile(target, "wb", mtime=TIMESTAMP) as compressed:
        with tarfile.open(fileobj=compressed, mode="w") as copy:
            for member in sorted(original, key=lambda member: member.name):
                if member.isfile():
                    entry = tarfile.TarInfo(f"{top}/{member.name.partition('/')[2]}")
                    entry.size, entry.mtime = member.size, TIMESTAMP
                    copy.addfile(entry, original.extractfile(member))


def main(directory, version=POM_VERSION):
    if not all(map(importlib.util.find_spec, ("setuptools", "wheel"))):
        sys.exit(f"{sys.executable} needs the packages setuptools (61 or later) and wheel to build the client.")
    os.umask(0o022)
    version = python_version(version)
    name = f"rollcall_client-{version}"  # PEP 625 requires this name, but older setuptools writes a hyphen.
    output = Path(directory).resolve()
    output.mkdir(parents=True, exist_ok=True)
    sdist = output / f"{name}.tar.gz"
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        copy_sources(work / "source", version)
        run_setuptools("build_sdist", work / "source", work)
        normalize_sdist(next(work.glob("*.tar.gz")), sdist, name)
        shutil.unpack_archive(sdist, work)
        run_setuptools("build_wheel", work / name, output)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])
