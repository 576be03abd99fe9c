"""Keeps a process from using a directory that another user has prepared (docs/reference/security.md).

An ordinary user refuses a directory if it, or one of the given entries in it, belongs to a different user other than
root. Ancestors and modes do not count. Root applies the stricter rule of ``root_guard``. The Java client's OwnerGuard
has the same rules.
"""

import errno
import os
import stat
from pathlib import Path
from typing import Iterable

from . import root_guard


def check(directory: Path, files: Iterable[Path]) -> None:
    """Raises PermissionError if the directory, one of the files below it, or anything between is another user's."""
    entries = {directory, *(entry for file in files for entry in (file, *file.parents) if directory in entry.parents)}
    for entry in sorted(entries):
        root_guard.check(entry)
        if os.name == "posix":
            _require_own(entry, follow_symlinks=False)
            _require_own(entry, follow_symlinks=True)


def has_set_group_id(directory: Path) -> bool:
    """Returns whether a directory has the setgid bit, with which its owner shares it with a group."""
    return os.path.isdir(directory) and bool(directory.stat().st_mode & stat.S_ISGID)


def _require_own(entry: Path, *, follow_symlinks: bool) -> None:
    try:
        owner = os.stat(entry, follow_symlinks=follow_symlinks).st_uid
    except OSError:
        return  # The caller either creates the entry itself, or fails with a more specific error when it uses it.
    # Inside a Linux user namespace, the files of the host's root appear with the user ID of "/".
    if owner not in (0, os.geteuid(), os.stat("/").st_uid):
        raise PermissionError(
            errno.EPERM,
            f"{entry} belongs to user {owner}, who could make this program read or overwrite other files; use a path"
            " that belongs to you, or run this program as that user",
        )
