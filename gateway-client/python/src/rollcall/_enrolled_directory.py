"""Reads and writes the credentials directory of an enrolled node (docs/reference/protocol.md#enrollment).

Several processes, also of the Java client, may renew one directory concurrently. They need no lock: each writes its own
``issued-…`` directory and then replaces the link ``current``, and any of the results is valid.
"""

import contextlib
import json
import os
import secrets
import shutil
import stat
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Callable, Iterator, Mapping, Optional, Tuple

from ._credentials import ENROLLMENT_STATE, current_issue, read_file
from ._errors import CredentialsError
from ._files import sync_directory
from ._hosts import address_list

_LINKED_FILES = ("cert.pem", "token.jwt", "ca.pem", "bundle.pem", ENROLLMENT_STATE)
_RESERVED_NAMES = (*_LINKED_FILES, "current", "tls.crt", "tls.key")
# Kubernetes sets these bits on a volume with an fsGroup, through which containers of different users share files.
_SHARED_WITH_GROUP = stat.S_ISGID | stat.S_IXGRP
# An issued-… directory that is younger than this many seconds is kept, because another process may be writing it.
_MIN_AGE_TO_DELETE = 60.0


@dataclass(frozen=True)
class EnrollmentState:
    """The content of ``enrollment.json``."""

    namespace: str
    identity: str
    targets: Tuple[str, ...]
    enroll_addresses: Tuple[str, ...]
    renew_at: int
    join_token_id: Optional[str] = None
    kubernetes_token_file: Optional[str] = None
    version: str = ""

    @classmethod
    def read(cls, issued: Path) -> "EnrollmentState":
        """Reads the state in an ``issued-…`` directory. Raises CredentialsError."""
        path = issued / ENROLLMENT_STATE
        try:
            fields: Any = json.loads(read_file(path))
            return cls(
                fields["namespace"],
                fields["identity"],
                address_list(fields["targets"]),
                address_list(fields["enroll_addresses"]),
                int(fields["renew_at"]),
                fields.get("join_token_id"),
                fields.get("kubernetes_token_file"),
                str(fields["version"]),
            )
        except (ValueError, KeyError, TypeError, OverflowError) as e:
            raise CredentialsError(f"{path} is damaged; enroll again, into an empty directory") from e

    def to_json(self) -> str:
        return json.dumps({name: value for name, value in asdict(self).items() if value is not None}, indent=2) + "\n"


class EnrolledDirectory:
    """A directory that is enrolled, or is about to be. Methods that write raise CredentialsError."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.key = path / "key.pem"

    def current(self) -> Optional[Path]:
        return current_issue(self.path)

    def require_current(self) -> Path:
        issued = self.current()
        if issued is None:
            raise CredentialsError(f"{self.path} is no longer enrolled; enroll again, into an empty directory")
        return issued

    def is_writable(self) -> bool:
        return os.access(self.path, os.W_OK, effective_ids=os.access in os.supports_effective_ids)

    def prepare(self, generate_key: Callable[[], bytes]) -> None:
        """Creates the directory and the key for an enrollment. Keeps a key from a failed or concurrent enrollment."""
        present = [name for name in _RESERVED_NAMES if self._is_foreign(name)]
        if present and self.current() is None:
            raise CredentialsError(
                f"{self.path} already contains {present[0]}, which enrollment would overwrite or hide; use an"
                " empty directory"
            )
        with self._writing():
            self.path.mkdir(0o700, parents=True, exist_ok=True)
            # Write the file even if a key exists, so that an unwritable directory fails before the token is used.
            temporary = self.path / f".key-{secrets.token_hex(8)}"
            try:
                _write(temporary, generate_key(), 0o600 | self._group_permission(stat.S_IRGRP))
                with contextlib.suppress(FileExistsError):
                    os.link(temporary, self.key)  # Unlike a rename, a link never replaces an existing key.
            finally:
                temporary.unlink(missing_ok=True)
            sync_directory(self.path)

    def _is_foreign(self, name: str) -> bool:
        """The links into ``current`` are not foreign: an interrupted or a concurrent enrollment has created them."""
        file = self.path / name
        return os.readlink(file) != f"current/{name}" if file.is_symlink() else file.exists()

    def install(self, files: Mapping[str, str], state: EnrollmentState) -> None:
        """Makes new credentials current in one atomic step."""
        previous = self.current()
        issued = self.path / f"issued-{secrets.token_hex(8)}"
        with self._writing():
            try:
                issued.mkdir()
                # The files must stay readable for the key's owner if another user, such as root, renews them.
                issued.chmod(0o755 | self._group_permission(stat.S_IWGRP))
                for name, text in {**files, ENROLLMENT_STATE: state.to_json()}.items():
                    _write(issued / name, text.encode(), 0o644)
                sync_directory(issued)
                # Create the links first, so that a crash cannot leave an enrolled directory without them.
                for name in _LINKED_FILES:
                    with contextlib.suppress(FileExistsError):
                        os.symlink(f"current/{name}", self.path / name)
                os.symlink(issued.name, issued / "current")
                os.replace(issued / "current", self.path / "current")
            except OSError:
                shutil.rmtree(issued, ignore_errors=True)
                raise
            sync_directory(self.path)
        self._delete_old(issued, previous)

    def discard(self) -> None:
        """Deletes the key, and marks the directory as not enrolled. The next enrollment deletes the old files."""
        with self._writing():
            (self.path / "current").unlink(missing_ok=True)
            self.key.unlink(missing_ok=True)

    def _group_permission(self, permission: int) -> int:
        """Returns the permission if the directory is shared with its group and grants it, and otherwise 0."""
        mode = self.path.stat().st_mode
        return mode & permission if mode & _SHARED_WITH_GROUP == _SHARED_WITH_GROUP else 0

    def _delete_old(self, issued: Path, previous: Optional[Path]) -> None:
        for other in self.path.glob("issued-*"):
            with contextlib.suppress(FileNotFoundError):  # Another process has deleted one of the directories.
                is_old = abs(issued.stat().st_mtime - other.stat().st_mtime) > _MIN_AGE_TO_DELETE
                if is_old and other not in (previous, self.current()):
                    shutil.rmtree(other, ignore_errors=True)  # The next renewal tries again.

    @contextlib.contextmanager
    def _writing(self) -> Iterator[None]:
        try:
            yield
        except OSError as e:
            raise CredentialsError(f"cannot write the credentials to {self.path}: {e.strerror}") from e


def _write(path: Path, content: bytes, mode: int) -> None:
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as file:
        os.fchmod(file.fileno(), mode)
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
