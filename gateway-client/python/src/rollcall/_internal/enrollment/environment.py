"""Obtains credentials through environment variables, for a client that was created without any.

A node that has a join token need not name a directory. The Java client follows the same rule:

- A node that requests an ID uses ``~/.rollcall/CA/NAMESPACE/node-ID``, so that it can run again.
- Any other node uses a temporary directory of this process, and enrolls as an ephemeral node. Processes with the same
  environment are therefore different nodes.
"""

import atexit
import base64
import multiprocessing
import multiprocessing.util
import os
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Dict, Optional, Tuple

from rollcall._internal.base import arguments, input_text
from rollcall._internal.base.errors import CredentialsError
from rollcall._internal.credentials.credentials import NodeCredentials
from rollcall._internal.credentials.enrollment_state import is_enrolled

from .enrolled_directory import EnrolledDirectory
from .enrollment import EnrollmentOptions, enroll_directory
from .join_token import JoinToken

DELETION_PRIORITY = -sys.maxsize  # The finalizer of multiprocessing with the lowest priority runs last.
_CA_BYTES = 8  # This much of the CA's fingerprint tells the directories of different gateways apart.

# The temporary directories by process and join token. All clients of one process that have one token are the same node,
# and a forked child is another.
_temporary: Dict[Tuple[int, JoinToken], Path] = {}


def join_token() -> Optional[JoinToken]:
    """Returns the token in ROLLCALL_JOIN_TOKEN, or None if it is not set. Raises CredentialsError."""
    text = input_text.variable("ROLLCALL_JOIN_TOKEN")
    token = JoinToken.parse(text) if text else None
    if token is not None and token.secret is None:
        raise CredentialsError(
            "the join token has no secret: either it is incomplete, or it is for Kubernetes pods and needs"
            " rollcall.enroll with the argument kubernetes_token_file"
        )
    return token


def _named_directory() -> Optional[Path]:
    value = input_text.variable("ROLLCALL_CREDENTIALS")
    return arguments.path("ROLLCALL_CREDENTIALS", value) if value else None


def must_enroll() -> bool:
    """Returns whether there is a join token, but no named directory that is enrolled. Raises CredentialsError."""
    directory = _named_directory()
    return join_token() is not None and not (directory and is_enrolled(directory))


def credentials(
    timeout: float, *, directory: Optional[Path] = None, node_id: Optional[int] = None, has_disk: bool = False
) -> NodeCredentials:
    """Returns the node's credentials, after enrolling with ROLLCALL_JOIN_TOKEN if that is set.

    ``directory`` defaults to ROLLCALL_CREDENTIALS. If ``node_id`` is given and the directory has not been enrolled
    before, the enrollment requests that ID. Raises CredentialsError.
    """
    directory, token = directory or _named_directory(), join_token()
    if token is None:
        if directory is None:
            raise CredentialsError(
                "no credentials were given; set ROLLCALL_JOIN_TOKEN, or set ROLLCALL_CREDENTIALS to this node's own"
                " directory"
            )
        return NodeCredentials.from_directory(directory)
    ephemeral = False if has_disk else None
    if directory is None:
        if has_disk:
            raise CredentialsError(
                "a member with a disk must keep its credentials; set ROLLCALL_CREDENTIALS to a directory for them."
                " The join token has not been used"
            )
        if node_id is None:
            directory, ephemeral = _temporary_directory(token), True
        else:
            directory = _fixed_directory(token, node_id)
            EnrolledDirectory(directory.absolute()).make_private()
    return enroll_directory(directory, token, EnrollmentOptions(node_id=node_id, ephemeral=ephemeral), timeout)


def _fixed_directory(token: JoinToken, node_id: int) -> Path:
    ca = base64.urlsafe_b64decode(token.pin + "=")[:_CA_BYTES].hex()
    return Path(os.path.expanduser("~"), ".rollcall", ca, token.namespace, f"node-{node_id}")


def _temporary_directory(token: JoinToken) -> Path:
    try:
        created = Path(tempfile.mkdtemp(prefix="rollcall-node-"))  # Mode 0700.
    except OSError as e:
        raise CredentialsError(
            f"cannot create a temporary directory for the credentials: {e.strerror}; set ROLLCALL_CREDENTIALS to a"
            " writable directory"
        ) from e
    # setdefault is atomic. Unlike a lock, it cannot leave a forked child waiting for a thread that it does not have.
    directory = _temporary.setdefault((os.getpid(), token), created)
    if directory != created:
        created.rmdir()
    elif multiprocessing.parent_process() is not None and multiprocessing.get_start_method() != "spawn":
        # A forked worker runs no exit handlers, but only these finalizers.
        multiprocessing.util.Finalize(None, delete_temporary, exitpriority=DELETION_PRIORITY)
    return directory


@atexit.register  # Exit handlers run in reverse order, so those that close a client can still read the files.
def delete_temporary() -> None:
    """Deletes the temporary directories of this process."""
    for key in [key for key in list(_temporary) if key[0] == os.getpid()]:
        shutil.rmtree(_temporary.pop(key), ignore_errors=True)
