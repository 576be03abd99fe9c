"""Obtains credentials through environment variables, for a client that was created without any."""

import os
from pathlib import Path
from typing import Optional

from rollcall import _arguments
from rollcall._errors import CredentialsError
from rollcall._internal.credentials.credentials import NodeCredentials

from .enrollment import enroll, enroll_as


def join_token() -> str:
    """Returns the value of ROLLCALL_JOIN_TOKEN, or an empty string."""
    return os.environ.get("ROLLCALL_JOIN_TOKEN", "").strip()


def directory() -> Path:
    """Returns the directory in ROLLCALL_CREDENTIALS. Raises CredentialsError if the variable is not set."""
    value = os.environ.get("ROLLCALL_CREDENTIALS", "").strip()
    if not value:
        raise CredentialsError(
            "no credentials were given; pass credentials=DIR, or set ROLLCALL_CREDENTIALS to this node's own directory,"
            " which the client enrolls if ROLLCALL_JOIN_TOKEN is set"
        )
    return _arguments.path("ROLLCALL_CREDENTIALS", value)


def credentials(timeout: float, node_id: Optional[int] = None) -> NodeCredentials:
    """Returns the credentials in the directory that ROLLCALL_CREDENTIALS names.

    If ROLLCALL_JOIN_TOKEN is set, the directory is enrolled first. If ``node_id`` is given and the directory has not
    been enrolled before, the enrollment requests that id.
    """
    path, token = directory(), join_token()
    if not token:
        return NodeCredentials.from_directory(path)
    return enroll(token, path, timeout=timeout) if node_id is None else enroll_as(node_id, token, path, timeout)
