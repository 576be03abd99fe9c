"""Reads and writes the credentials directory of an enrolled node (docs/reference/protocol.md#enrollment).

Several processes, with the Python or the Java client, may renew the credentials in one directory concurrently. They
need no lock. Each process writes a complete set of credentials into its own ``issued-…`` subdirectory, and then points
the link ``current`` to it. The directory is therefore valid whichever process finishes last.
"""

import contextlib
import errno
import hashlib
import os
import secrets
import shutil
import ssl
import stat
import time
from pathlib import Path
from typing import Callable, Iterator, Mapping, NamedTuple, Optional

from rollcall._internal.base.errors import CredentialsError, EnrollmentError
from rollcall._internal.credentials import owner_guard, root_guard
from rollcall._internal.credentials.credentials import jwt_claims, parse_jwt, read_ca_certificates, read_certificates
from rollcall._internal.credentials.enrollment_state import (
    ENROLLMENT_STATE,
    EnrollmentState,
    current_issue,
    current_target,
    first_readable,
    is_enrolled,
    link_target,
    sources,
)
from rollcall._internal.credentials.files import file_stamp, read_file, read_token, sync_directory
from rollcall._internal.credentials.revocation_file import REVOCATIONS, revocations_sha256

from .node_key import NodeKey, base64url

_LINKED_FILES = ("cert.pem", "token.jwt", "ca.pem", "bundle.pem", ENROLLMENT_STATE)
_RESERVED_NAMES = (*_LINKED_FILES, "current", "tls.crt", "tls.key")
# The mode bits of a directory that is shared with its group. Kubernetes sets them on a volume if the pod has an
# fsGroup, which lets containers with different users share files.
_SHARED_WITH_GROUP = stat.S_ISGID | stat.S_IXGRP
# An issued-… directory that is younger than this many seconds is kept, because another process may be writing it.
_MIN_AGE_TO_DELETE = 60.0


class Damage(NamedTuple):
    """A problem with the directory's files that renewing the credentials repairs.

    ``is_usable`` is true if a client can still connect with the present files.
    """

    description: str
    is_usable: bool


class EnrolledDirectory:
    """A directory that is enrolled, or is about to be. Methods that write raise EnrollmentError."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.key = path / "key.pem"

    def current(self) -> Optional[Path]:
        """Returns the directory that holds the current credentials, or None if this directory is not enrolled.

        Raises CredentialsError if the directory was enrolled, but no readable ``enrollment.json`` is left.
        """
        return self.require_current() if is_enrolled(self.path) else None

    def require_current(self) -> Path:
        issued = current_issue(self.path)
        if issued is None:
            raise self._lost(ENROLLMENT_STATE)
        return issued

    def gateway_ca(self) -> Path:
        """Returns the file with the gateway's CAs. Raises CredentialsError.

        The top-level ``ca.pem`` takes precedence over the copies in the ``issued-…`` directories, because connections
        use that file, and an operator may have replaced it.
        """
        file = first_readable((each / "ca.pem" for each in (self.path, *sources(self.path))), read_ca_certificates)
        if file is None:
            raise self._lost("ca.pem")
        return file

    def signing_key(self) -> NodeKey:
        """Returns the node's key, which signs enrollment and renewal requests. Raises CredentialsError.

        This method fails if the directory belongs to another user. The directory's files name the server that receives
        the request, and the file that the request includes as a pod's service account token. By editing them, that user
        could make this process send any file to any server.
        """
        with self._writing():
            self._require_own_or_shared()
            if not root_guard.check(self.key):
                raise self._lost("key.pem")
        return self.read_key()

    def read_key(self) -> NodeKey:
        if not os.path.exists(self.key):
            raise self._lost("key.pem")
        return NodeKey(self.key, read_file(self.key))

    def _lost(self, name: str) -> CredentialsError:
        return CredentialsError(
            f"{self.path / name} is missing, unreadable or damaged; restore it, or enroll an empty directory with a"
            " token from 'rollcall join-token create --node-id'"
        )

    def stamp(self) -> object:
        """Returns a value that changes with each renewal, and when a file is damaged."""
        return current_target(self.path), [file_stamp(self.path / name) for name in (*_LINKED_FILES, "key.pem")]

    def damage(self) -> Optional[Damage]:
        """Returns what is wrong with the directory, or None if it is intact.

        Raises CredentialsError if no readable ``enrollment.json`` is left, because a renewal is then impossible.
        """
        issued, is_usable = self.require_current(), False
        try:
            self._check_credentials(issued)
            is_usable = True
            read_certificates(issued / "bundle.pem")
        except CredentialsError as e:
            return Damage(str(e), is_usable)
        is_linked = issued == current_target(self.path) != self.path and all(map(self._is_linked, _LINKED_FILES))
        return None if is_linked else Damage("its links are missing or were replaced", True)

    def _check_credentials(self, issued: Path) -> None:
        leaf, token = read_certificates(issued / "cert.pem")[0], read_file(issued / "token.jwt")
        binding = {"x5t#S256": base64url(hashlib.sha256(ssl.PEM_cert_to_DER_cert(leaf.pem)).digest())}
        if (
            leaf.public_key_info != self.read_key().public_key_info
            or jwt_claims(parse_jwt(issued / "token.jwt", read_token(issued / "token.jwt"))).get("cnf", binding)
            != binding
            or not token.endswith(b"\n")
        ):
            raise CredentialsError("the key, the certificate and the token are incomplete or do not match")
        read_ca_certificates(self.path / "ca.pem")

    def _is_linked(self, name: str) -> bool:
        return link_target(self.path / name) == f"current/{name}"

    def _check_owner(self) -> None:
        """Raises PermissionError if another user controls the directory.

        The files are checked as well as the directory. In a pod, a shared volume belongs to root, but the files in it
        belong to the user of the sidecar container that wrote them. An ordinary user may still use such a directory if
        it is read-only, or if its setgid bit shows that it is shared with its group.
        """
        root_guard.check(self.key)
        for source in sources(self.path):
            root_guard.check(source / ENROLLMENT_STATE)
            root_guard.check(source / "ca.pem")
        if self._has_write_access():
            self._require_own_or_shared()

    def _require_own_or_shared(self) -> None:
        if not owner_guard.has_set_group_id(self.path):
            self._require_own()

    def _require_own(self) -> None:
        entries = [self.path / name for name in ("key.pem", "current", REVOCATIONS, *_LINKED_FILES)]
        copies = [source / name for source in sources(self.path) for name in (ENROLLMENT_STATE, "ca.pem")]
        owner_guard.check(self.path, entries + copies)

    def make_private(self) -> None:
        """Creates the parents of a directory that the user has not named, and that therefore never counts as shared."""
        with self._writing():
            self._require_own()
            for parent in reversed(self.path.parents):
                if not parent.is_dir():
                    parent.mkdir(0o700, exist_ok=True)

    def is_writable(self) -> bool:
        """Returns whether this process may write renewed credentials to the directory.

        Another user's directory counts as read-only.
        """
        try:
            self._check_owner()
        except PermissionError:
            return False
        return self._has_write_access()

    def _has_write_access(self) -> bool:
        return os.access(self.path, os.W_OK, effective_ids=os.access in os.supports_effective_ids)

    def prepare(self, generate_key: Callable[[], bytes]) -> None:
        """Creates the directory and the node's key before an enrollment.

        If a failed or concurrent enrollment has already created a key, that key is kept.
        """
        present = [name for name in _RESERVED_NAMES if os.path.lexists(self.path / name)]
        if present and self.current() is None:
            raise EnrollmentError(
                f"{self.path} already contains {present[0]} from other credentials, so a join token cannot enroll it."
                " To use those credentials, pass no join token, and unset ROLLCALL_JOIN_TOKEN. To enroll, choose an"
                " empty directory",
                "directory_in_use",
            )
        with self._writing():
            self.path.mkdir(0o700, parents=True, exist_ok=True)
            if not root_guard.check(self.path):  # Another user may have created the directory first.
                raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT))
            self._require_own_or_shared()
            # Write a new key to a temporary file even if the directory already has a key. This proves that the
            # directory is writable. If it is not, the enrollment fails here, before it has used up the join token.
            temporary = self.path / f".key-{secrets.token_hex(8)}"
            try:
                _write(temporary, generate_key(), 0o600 | self._group_permission(stat.S_IRGRP))
                with contextlib.suppress(FileExistsError):
                    os.link(temporary, self.key)  # Unlike a rename, a link never replaces an existing key.
            finally:
                temporary.unlink(missing_ok=True)
            sync_directory(self.path)

    def store_revocations(self, text: str) -> None:
        """Replaces the list of revoked keys atomically and durably, unless it is unchanged."""
        if hashlib.sha256(text.encode()).digest() == revocations_sha256(self.path):
            return
        temporary = self.path / f".{REVOCATIONS}-{secrets.token_hex(8)}"
        with self._writing():
            try:
                _write(temporary, text.encode(), 0o644)
                os.replace(temporary, self.path / REVOCATIONS)
            finally:
                temporary.unlink(missing_ok=True)
            sync_directory(self.path)

    def install(self, files: Mapping[str, str], state: EnrollmentState, revocations: Optional[str] = None) -> None:
        """Makes new credentials current in one atomic step, and then restores any missing links."""
        if revocations is not None:  # The list comes first, so that a new node never has credentials without it.
            self.store_revocations(revocations)
        previous = current_target(self.path)
        issued = self.path / f"issued-{time.time_ns() // 1_000_000}-{secrets.token_hex(8)}"
        with self._writing():
            try:
                issued.mkdir()
                # Make the new directory readable for everyone, regardless of the umask. If the credentials are shared
                # with a group, this process may run as a different user than the node, which must still be able to read
                # the new files.
                issued.chmod(0o755 | self._group_permission(stat.S_IWGRP))
                # Write enrollment.json last. If that file is readable, the other files are then known to be complete.
                for name, text in {**files, ENROLLMENT_STATE: state.to_json()}.items():
                    _write(issued / name, text.encode(), 0o644)
                sync_directory(issued)
                os.symlink(issued.name, issued / "link")
            except OSError:
                shutil.rmtree(issued, ignore_errors=True)
                raise
            sync_directory(self.path)
            self._delete_old(issued, previous)
            self._replace("current", issued / "link")
            for name in _LINKED_FILES:
                if not self._is_linked(name):
                    os.symlink(f"current/{name}", issued / "link")
                    self._replace(name, issued / "link")
            sync_directory(self.path)

    def _replace(self, name: str, link: Path) -> None:
        # If the credentials were copied without their links, this name may be a directory, which a rename cannot
        # replace. rmtree deletes only a directory, and fails harmlessly on a file or a link.
        shutil.rmtree(self.path / name, ignore_errors=True)
        os.replace(link, self.path / name)

    def _group_permission(self, permission: int) -> int:
        """Returns a group permission bit for a new file, such as ``stat.S_IRGRP``, or 0 if the file must not have it.

        The bit is returned only if this directory is shared with its group, and has that bit itself.
        """
        mode = self.path.stat().st_mode
        return mode & permission if mode & _SHARED_WITH_GROUP == _SHARED_WITH_GROUP else 0

    def _delete_old(self, issued: Path, previous: Path) -> None:
        for other in self.path.glob("issued-*"):
            with contextlib.suppress(FileNotFoundError):  # Another process has deleted one of the directories.
                is_old = abs(issued.stat().st_mtime - other.stat().st_mtime) > _MIN_AGE_TO_DELETE
                if is_old and other not in (previous, current_target(self.path)):
                    shutil.rmtree(other, ignore_errors=True)  # The next renewal tries again.

    @contextlib.contextmanager
    def _writing(self) -> Iterator[None]:
        try:
            self._check_owner()
            yield
        except OSError as e:
            raise EnrollmentError(
                f"cannot write the credentials to {self.path}: {e.strerror}", "directory_unwritable"
            ) from e


def _write(path: Path, content: bytes, mode: int) -> None:
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as file:
        os.fchmod(file.fileno(), mode)
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
