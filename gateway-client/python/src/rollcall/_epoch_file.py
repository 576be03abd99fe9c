"""Records on disk which cluster a node's storage belongs to. The Java client uses the same format."""

import os
import re
from typing import Literal, NamedTuple, Optional, Union, cast

from ._internal.base import arguments
from ._internal.credentials import root_guard
from ._internal.credentials.files import sync_directory

_FORMAT = re.compile(rb"epoch=([1-9][0-9]{0,17}) state=(bootstrapping|joining|ready)\s*")

State = Literal["bootstrapping", "joining", "ready"]


class Content(NamedTuple):
    """An epoch, and the step that the node has reached in that epoch."""

    epoch: int
    state: State


class EpochFile:
    """The file ``rollcall-epoch`` in a directory, with a line such as ``epoch=3 state=ready``.

    Keep the file on the same disk as the node's storage, so that both are lost together. A :class:`ClusterMember` reads
    and writes the file, and creates the directory if necessary. Every write is atomic and durable. Only one process may
    use a file at a time. Methods raise OSError if the file is inaccessible or damaged. As root, the constructor raises
    PermissionError if another user owns the file or a directory above it.
    """

    def __init__(self, directory: Union[str, "os.PathLike[str]"]) -> None:
        self.path = arguments.path("directory", directory).absolute() / "rollcall-epoch"
        root_guard.check(self.path)

    def epoch(self) -> Optional[int]:
        """Returns the recorded epoch, or None if the node has not created or joined a cluster yet."""
        content = self._read()
        return None if content is None else content.epoch

    def has_been_ready(self) -> bool:
        """Returns whether the node has been ready in the recorded epoch, so that its storage must be kept."""
        content = self._read()
        return content is not None and content.state == "ready"

    def delete(self) -> None:
        """Deletes the file, so that the node counts as new. Call this only after deleting the storage itself."""
        try:
            self.path.unlink()
        except FileNotFoundError:
            return
        sync_directory(self.path.parent)

    def _read(self) -> Optional[Content]:
        try:
            match = _FORMAT.fullmatch(self.path.read_bytes())
        except FileNotFoundError:
            return None
        if match is None:
            raise OSError(f"{self.path} is damaged (expected: a line such as 'epoch=3 state=ready')")
        return Content(int(match[1]), cast(State, match[2].decode()))

    def _write(self, content: Content) -> None:
        self.path.parent.mkdir(parents=True, exist_ok=True)
        temporary = self.path.with_suffix(".new")
        root_guard.check(self.path)  # Another user may have created the directory first.
        temporary.unlink(missing_ok=True)
        with open(temporary, "xb") as file:
            file.write(f"epoch={content.epoch} state={content.state}\n".encode())
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, self.path)
        sync_directory(self.path.parent)
