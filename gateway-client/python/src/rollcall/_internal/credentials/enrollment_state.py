"""Finds ``enrollment.json`` in an enrolled directory, even if the directory was copied without its links."""

import contextlib
import json
import os
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Callable, Iterable, Iterator, Optional, Tuple

from rollcall._internal.base.errors import CredentialsError
from rollcall._internal.base.hosts import address_list
from rollcall._internal.credentials.files import read_file

ENROLLMENT_STATE = "enrollment.json"


class _UnknownFieldError(CredentialsError):
    """``enrollment.json`` has an unknown field, which another release may have written.

    The file is not treated as damaged, because a repair would rewrite it without that field.
    """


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
            if fields.keys() - cls.__dataclass_fields__.keys():
                raise _UnknownFieldError(
                    f"{path} has an unknown field; use the release that wrote the file, or enroll an empty directory"
                )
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
        except (ValueError, KeyError, TypeError, AttributeError, OverflowError) as e:
            raise CredentialsError(f"{path} is damaged") from e

    def to_json(self) -> str:
        return json.dumps({name: value for name, value in asdict(self).items() if value is not None}, indent=2) + "\n"


def is_enrolled(directory: Path) -> bool:
    """Returns whether the directory has been enrolled.

    The result is true even if ``enrollment.json`` is damaged or is a dangling link, so that the node is not mistaken
    for a new one.
    """
    return os.path.lexists(directory / ENROLLMENT_STATE) or current_issue(directory) is not None


def current_issue(directory: Path) -> Optional[Path]:
    """Returns the first of the :func:`sources` that has a readable ``enrollment.json``, or None if there is none."""
    return first_readable(sources(directory), EnrollmentState.read)


def sources(directory: Path) -> Iterator[Path]:
    """Yields the directories that may hold the issued credentials and ``enrollment.json``, in order of preference."""
    yield current_target(directory)
    yield directory
    with contextlib.suppress(OSError):  # Reading a file in the directory reports the cause.
        yield from sorted(directory.glob("issued-*"), reverse=True)
    yield directory / "current"  # Last, because a concurrent repair deletes it if it is a real directory.


def current_target(directory: Path) -> Path:
    """Returns the target of the link ``current``, or the directory itself if there is no such link.

    If the target is absolute or contains "..", it may lie outside the directory. The link itself is then returned, so
    that ``root_guard`` can decide whether a process that runs as root may follow it.
    """
    target = link_target(directory / "current") or ""
    return directory / ("current" if os.path.isabs(target) or ".." in target else target)


def link_target(path: Path) -> Optional[str]:
    try:
        return os.readlink(path)
    except OSError:
        return None


def first_readable(candidates: Iterable[Path], read: Callable[[Path], object]) -> Optional[Path]:
    for candidate in candidates:
        try:
            read(candidate)
        except _UnknownFieldError:
            raise
        except CredentialsError:
            continue
        return candidate
    return None
