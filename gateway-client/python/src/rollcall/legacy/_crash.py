"""Reports the exception that ends a legacy program, whose interface has no ``with`` block that could do so (H2)."""

import atexit
import contextlib
import logging
import os
import sys
import threading
from typing import Dict, Tuple

import grpc

from .._calls import REMOVE_NODE, Calls
from .._connections import Connections
from .._errors import CredentialsError, GatewayError
from .._failure import failure_of
from .._session import EligibleSession
from ..v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall.legacy")
_TIMEOUT = 3.0

# The latest session by gateway address and node id. It stays here after shutdown(), which leaves the node listed.
_sessions: Dict[Tuple[str, int], EligibleSession] = {}


def report_at_exit(target: str, session: EligibleSession) -> None:
    _sessions[target, session.node_id] = session


def current_failure() -> str:
    """Describes the exception of the enclosing ``finally`` or ``except`` block, or the one that ended the program."""
    has_ended = not threading.main_thread().is_alive() and not hasattr(sys, "ps1")  # A prompt survives exceptions.
    return failure_of(sys.exc_info()[1] or (getattr(sys, "last_value", None) if has_ended else None))


def failure_request(session: EligibleSession, failure: str) -> pb.RemoveNodeRequest:
    return pb.RemoveNodeRequest(node_id=session.node_id, incarnation=session.registration.incarnation, failure=failure)


@atexit.register
def _report_uncaught_exception() -> None:
    """No waiting node probes a member that has reported a failure (B4), so its server must be about to stop.

    Unlike ``sys.excepthook``, this function runs only after all threads that keep the process alive have terminated.
    A child process could be the server, so the lease of a program that has one is left to expire.
    """
    failure = current_failure()
    if not failure or not _sessions or _has_child_process():
        return
    for (target, node_id), session in list(_sessions.items()):
        previous = session._calls.connections
        if previous.is_inherited:
            continue
        session._abandon()
        try:
            with contextlib.closing(Connections([target], previous.credentials, None)) as connections:
                Calls(connections, _TIMEOUT).call_without_threads(REMOVE_NODE, failure_request(session, failure))
        except (grpc.RpcError, GatewayError, CredentialsError) as e:
            _log.info("Node %s could not report its failure, so its lease is left to expire: %s", node_id, e)


def _has_child_process() -> bool:
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass  # That child has exited.
    except ChildProcessError:
        return False
    return True
