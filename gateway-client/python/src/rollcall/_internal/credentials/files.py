"""Reads credential files, and makes changes to the file system durable."""

import contextlib
import os
import tempfile
from pathlib import Path
from typing import Callable, Iterator, Tuple, TypeVar

from rollcall._internal.base import input_text
from rollcall._internal.base.errors import CredentialsError

from . import root_guard

_MAX_FILE_BYTES = 1 << 20

T = TypeVar("T")


def read_file(path: Path) -> bytes:
    try:
        with root_guard.open_file(path) as file:
            content = file.read(_MAX_FILE_BYTES + 1)
    except FileNotFoundError as e:
        raise CredentialsError(
            f"cannot read {path}: No such file; check the path, or create the credentials with 'rollcall enroll'"
        ) from e
    except OSError as e:
        raise CredentialsError(f"cannot read {path}: {e.strerror}") from e
    if len(content) > _MAX_FILE_BYTES:
        raise CredentialsError(f"cannot read {path}: larger than the limit of 1 MiB")
    return content


def parse_file(path: Path, parse: Callable[[bytes], T]) -> T:
    """Raises CredentialsError, with the message of a ValueError from ``parse`` after the file's name."""
    try:
        return parse(read_file(path))
    except ValueError as e:
        raise CredentialsError(f"{path} {e}") from e


def read_token(path: Path) -> str:
    return input_text.unquote(parse_file(path, input_text.decode))


@contextlib.contextmanager
def as_path(content: bytes) -> Iterator[str]:
    """Yields the path of a private file with the content, because the module ``ssl`` reads keys only from paths.

    On Linux, the file is only in memory, so it also works in a container without a writable directory.
    """
    if hasattr(os, "memfd_create"):
        with open(os.memfd_create("rollcall"), "wb", buffering=0) as file:
            file.write(content)
            yield f"/proc/self/fd/{file.fileno()}"
    else:
        with tempfile.TemporaryDirectory() as directory:
            Path(directory, "key.pem").write_bytes(content)
            yield os.path.join(directory, "key.pem")


def file_stamp(path: Path) -> Tuple[int, int, int, int]:
    try:
        status = os.stat(path)
    except OSError:
        return (0, 0, 0, 0)  # Ignore the error here. Reading the file will fail too, and read_file() reports the cause.
    return (status.st_mtime_ns, status.st_ctime_ns, status.st_size, status.st_ino)


def sync_directory(directory: Path) -> None:
    """Makes the creation, renaming and deletion of the directory's entries durable."""
    if os.name == "posix":  # Windows cannot open a directory.
        descriptor = os.open(directory, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
