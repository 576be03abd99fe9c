"""Keeps a process that runs as root from lending its rights to another user (docs/reference/security.md).

The owner of a directory can replace anything below it with a link at any time, and so choose which file root reads or
overwrites. A path therefore counts as another user's if that user owns the file, or any directory or link that leads to
it. Other users are restricted only by ``owner_guard``. The Java client's RootGuard has the same rules.
"""

import errno
import os
import stat
from pathlib import Path
from typing import BinaryIO, Optional, Tuple

_MAX_LINKS = 40  # Linux has the same limit.


def check(path: Path) -> bool:
    """Returns whether the path exists, after checking that it is safe for root to use.

    Raises PermissionError if this process runs as root, and another user owns the file or a directory or link that
    leads to it.

    Use the result instead of testing separately whether the path exists. In a directory such as /tmp, another user
    could create the path between this check and that test.
    """
    if not _is_root():
        return os.path.exists(path)
    resolved = _ResolvedPath(path)
    if resolved.first_of_other_user:
        entry, user_id = resolved.first_of_other_user
        raise PermissionError(
            errno.EPERM,
            f"{entry} belongs to user {user_id}, who could make root read or overwrite other files; use a path that"
            " belongs to root, or run this program as that user",
        )
    return resolved.failure is None


def open_file(path: Path) -> BinaryIO:
    """Opens a file for reading.

    If this process runs as root, raises PermissionError if the path includes a symbolic link that another user
    controls, and that link points outside the directory that contains it or to a file that root owns.
    """
    resolved = _resolve_if_exposed(path)
    return resolved.open() if resolved else open(path, "rb")


def _is_root() -> bool:
    return os.name == "posix" and os.geteuid() == 0


def _resolve_if_exposed(path: Path) -> Optional["_ResolvedPath"]:
    """Resolves the path if this process runs as root and another user can change it, and otherwise returns None.

    All other paths are left to the kernel, because only it can resolve a name such as /dev/stdin.
    """
    resolved = _ResolvedPath(path) if _is_root() else None
    return resolved if resolved and resolved.is_exposed else None


class _ResolvedPath:
    """Resolves a path one name at a time, as the kernel does, and records who can influence the result.

    Each directory is examined before its entries. If only root can write to a directory, no other user can therefore
    replace one of its entries after that entry has been examined.
    """

    def __init__(self, path: Path) -> None:
        self.is_exposed = False  # Whether a user other than root can change some part of the path.
        self.first_of_other_user: Optional[Tuple[Path, int]] = None
        self.failure: Optional[OSError] = None
        self._link_of_other_user: Optional[Path] = None
        self._unsafe_link: Optional[Path] = None
        self._links = 0
        self._real = Path("/")
        self._walk(path.absolute())

    def _walk(self, path: Path) -> None:
        for name in path.parts:
            self._real = self._real.parent if name == ".." else self._real / name
            try:
                self._examine(self._real)
            except OSError as e:
                # Record the error, but examine the rest of the path. If this directory is missing, it may be created
                # later. A ".." further on in the path could then lead back to an existing directory, whose owner must
                # be checked.
                self.failure = self.failure or e

    def _examine(self, entry: Path) -> None:
        status = entry.lstat()
        is_link = stat.S_ISLNK(status.st_mode)
        # Treat the owner of "/" as root too. Inside a Linux user namespace, the files of the host's root user appear
        # with a user ID other than 0. Trusting the owner of "/" is safe, because that user could replace any program
        # anyway.
        is_roots = status.st_uid == 0 or status.st_uid == os.stat("/").st_uid
        if not is_roots:
            self.first_of_other_user = self.first_of_other_user or (entry, status.st_uid)
            self._link_of_other_user = entry if is_link else self._link_of_other_user
        elif self._link_of_other_user:
            # A link that another user owns has led to a file that root owns. Even a link that stays within its
            # directory can do that, if the directory is shared like /tmp.
            self._unsafe_link = self._link_of_other_user
        if not is_roots or (not is_link and status.st_mode & (stat.S_IWGRP | stat.S_IWOTH)):
            self.is_exposed = True
        if is_link:
            self._follow(entry)

    def _follow(self, link: Path) -> None:
        self._links += 1
        if self._links > _MAX_LINKS:
            raise OSError(errno.ELOOP, os.strerror(errno.ELOOP))
        target = link.readlink()
        if self.first_of_other_user and (target.is_absolute() or ".." in target.parts):
            self._unsafe_link = link
        self._real = link.parent
        self._walk(target)

    def open(self) -> BinaryIO:
        """Opens the resolved file, and fails if a part of its path has since been replaced with a link (openat(2))."""
        if self._unsafe_link:
            raise PermissionError(
                errno.EPERM,
                f"root does not follow the link {self._unsafe_link}, which another user controls; use a relative link"
                " to that user's file in the same directory, or run this program as that user",
            )
        if self.failure:
            raise self.failure
        flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK  # Opening a named pipe must not block.
        descriptor = os.open("/", flags)
        try:
            for name in self._real.parts[1:]:
                parent, descriptor = descriptor, os.open(name, flags, dir_fd=descriptor)
                os.close(parent)
            if not stat.S_ISREG(os.fstat(descriptor).st_mode):
                raise OSError(errno.EINVAL, "Not a regular file")
        except OSError:
            os.close(descriptor)
            raise
        return open(descriptor, "rb")
