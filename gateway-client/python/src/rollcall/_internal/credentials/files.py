"""Reads credential files, and makes changes to the file system durable."""

import os
from pathlib import Path
from typing import Tuple

from rollcall._errors import CredentialsError

from . import root_guard

_MAX_FILE_BYTES = 1 << 20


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
        raise CredentialsError(f"{path} is too large for a credential file (expected: at most {_MAX_FILE_BYTES} bytes)")
    return content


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
