"""Reports a legacy node as failed when an exception ends its program (H2).

The current client does that when a ``with`` block exits, but the legacy interface has no such block.
"""

import atexit
import contextlib
import logging
import os
import signal
import socket
import sys
import threading
import traceback
from typing import Dict, Mapping, Tuple

import grpc

from .._calls import REMOVE_NODE, Calls
from .._connections import Connections
from .._epoch_requester import is_running
from .._errors import CredentialsError, GatewayError
from .._failure import failure_of
from .._session import EligibleSession
from ..v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall.legacy")
_TIMEOUT = 3.0

# The latest session of each node, by gateway address and node id. A session is kept here after shutdown(), because the
# node stays registered then, and an exception that ends the program must still be reported for it.
_sessions: Dict[Tuple[str, int], Tuple[EligibleSession, pb.ProbeTarget]] = {}


def report_at_exit(target: str, session: EligibleSession, host: str, port: int, metadata: Mapping[str, str]) -> None:
    probe_port = metadata.get("port.probe", "")
    server = pb.ProbeTarget(host=host, port=int(probe_port) if probe_port.isdecimal() else port)
    _sessions[target, session.node_id] = session, server


def current_failure() -> str:
    """Describes the exception of the enclosing ``finally`` or ``except`` block, or the one that ended the program."""
    if _is_in_signal_handler():
        return ""  # The signal may have interrupted a block that was recovering from an unrelated exception.
    # An interactive interpreter (which has sys.ps1) keeps running after an exception, so ignore its last_value.
    has_ended = not threading.main_thread().is_alive() and not hasattr(sys, "ps1")
    return failure_of(sys.exc_info()[1] or (getattr(sys, "last_value", None) if has_ended else None))


def _is_in_signal_handler() -> bool:
    handlers = [getattr(signal.getsignal(number), "__code__", None) for number in (signal.SIGINT, signal.SIGTERM)]
    return any(frame.f_code in handlers for frame, _line in traceback.walk_stack(None))


def failure_request(session: EligibleSession, failure: str) -> pb.RemoveNodeRequest:
    return pb.RemoveNodeRequest(node_id=session.node_id, incarnation=session.registration.incarnation, failure=failure)


@atexit.register
def _report_uncaught_exception() -> None:
    """Reports the exception that has ended the program, for each node that is still listed.

    Once a member has reported a failure, a waiting node may start a new cluster without checking whether that member is
    still reachable (B4). The failure must therefore be reported only when the member's server is about to stop. That is
    why this function is an exit handler: unlike ``sys.excepthook``, it runs only after all threads that keep the
    process alive have terminated.

    If the server may outlive the program, this function reports nothing, and lets the lease expire. That is the case if
    the program has a child process, or if another process accepts connections at the node's address.
    """
    failure = current_failure()
    if not failure or not _sessions or _has_child_process():
        return
    for (target, node_id), (session, server) in list(_sessions.items()):
        previous = session._calls.connections
        try:
            if previous.is_inherited or (not _has_socket_at(server.port) and is_running(server)):
                continue
            session._abandon()
            with contextlib.closing(Connections([target], previous.credentials, None)) as connections:
                Calls(connections, _TIMEOUT).call_without_threads(REMOVE_NODE, failure_request(session, failure))
        except (grpc.RpcError, GatewayError, CredentialsError, OSError) as e:
            _log.info("Node %s could not report its failure, so its lease is left to expire: %s", node_id, e)


def _has_socket_at(port: int) -> bool:
    """Returns whether this process has a socket that is bound to the port."""
    for descriptor in os.listdir("/dev/fd"):
        # Ignore the descriptors that cannot be used as sockets. Most are not sockets, and the one that os.listdir used
        # to read /dev/fd is already closed.
        with contextlib.suppress(OSError):
            candidate = socket.socket(fileno=int(descriptor))
            try:
                if candidate.family in (socket.AF_INET, socket.AF_INET6) and candidate.getsockname()[1] == port:
                    return True
            finally:
                candidate.detach()
    return False


def _has_child_process() -> bool:
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass  # That child has exited.
    except ChildProcessError:
        return False
    return True
