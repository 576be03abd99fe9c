"""Reads the list of the keys that peers must refuse (docs/reference/protocol.md#the-revocation-list)."""

import hashlib
import logging
import os
import threading
from pathlib import Path
from typing import FrozenSet

from rollcall._internal.base import input_text
from rollcall._internal.base.errors import CredentialsError

from .certificate import Certificate
from .files import file_stamp, read_file

REVOCATIONS = "revoked.txt"

_log = logging.getLogger("rollcall")


def _read(path: Path) -> bytes:
    return read_file(path) if os.path.exists(path) else b""  # The file appears with the list's first entry.


def revocations_sha256(directory: Path) -> bytes:
    """Returns the hash for an update check. If the file is unreadable, the hash makes the gateway send its list."""
    try:
        return hashlib.sha256(_read(directory / REVOCATIONS)).digest()
    except CredentialsError as e:
        _log.warning("Fetching the list of revoked keys again: %s", e)
        return b"unreadable"


class RevocationFile:
    """The latest readable revocation list in a credentials directory. Thread-safe.

    The constructor raises CredentialsError if the file exists, but cannot be read.
    """

    def __init__(self, directory: Path) -> None:
        self._path = directory / REVOCATIONS
        self._lock = threading.Lock()
        self._stamp = file_stamp(self._path)
        self._lines = self._load()

    def has_key_of(self, certificate: Certificate) -> bool:
        return f"key {certificate.key_fingerprint}" in self._current()

    def has_node(self, node_id: int) -> bool:
        return f"node {node_id}" in self._current()

    def _current(self) -> FrozenSet[str]:
        stamp = file_stamp(self._path)
        with self._lock:
            if stamp != self._stamp:
                self._stamp = stamp
                try:
                    self._lines = self._load()
                except CredentialsError as e:
                    _log.warning("Cannot use the new list of revoked keys; keeping the previous one: %s", e)
            return self._lines

    def _load(self) -> FrozenSet[str]:
        return frozenset(map(input_text.trim, _read(self._path).decode(errors="replace").splitlines()))
