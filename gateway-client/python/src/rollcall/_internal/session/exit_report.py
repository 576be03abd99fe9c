"""Reports the end of this process for each of its nodes that is still registered (H2).

Unlike a deregistration, the report does not claim that the node's server has stopped, which a dying process could not
ensure. A waiting node probes the server instead (B4).

Python does not reveal the exit code, so ``sys.exit(1)`` counts as a normal end, unless a ``with`` block ends the node,
or a legacy program calls ``unregister_node()`` in a ``finally`` block. On Python 3.14, the same applies to an exception
in a worker of ``multiprocessing``.
"""

import atexit
import contextlib
import logging
import multiprocessing
import multiprocessing.util
import signal
import threading
import time
from typing import Dict, Iterator, List

import grpc

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.connection.calls import REPORT_EXIT, Calls
from rollcall._internal.connection.connections import Connections
from rollcall._internal.enrollment.environment import DELETION_PRIORITY
from rollcall.v1 import gateway_pb2 as pb

from .departure import Departure
from .failure import current_failure
from .session_events import SessionState

_log = logging.getLogger("rollcall")
TIMEOUT = 3.0  # For all nodes together, so that an unreachable gateway delays the exit only once.

# The sessions that the gateway may still list, oldest first. There is no lock, because a fork could inherit it while it
# is held.
_sessions: Dict[Departure, Calls] = {}


def track(session: Departure) -> None:
    """Must be called before a session first registers."""
    own, calls = _own_sessions(), session.registrar.calls
    earlier = [other for other in own if _is_same_node(other.registrar.calls.connections, calls.connections)]
    for other in earlier:
        other.has_local_rival = True
    for replaced in earlier[:-1]:
        if replaced.schedule.state.is_terminal:
            forget(replaced)
    _sessions[session] = calls
    # A worker of multiprocessing may run no exit handlers, but only these finalizers. A higher priority runs earlier.
    if multiprocessing.parent_process() is not None and not own:
        multiprocessing.util.Finalize(None, _on_worker_exit, exitpriority=DELETION_PRIORITY + 1)


def _is_same_node(one: Connections, other: Connections) -> bool:
    return one.identity.uri == other.identity.uri and one.targets == other.targets


def forget(session: Departure) -> None:
    """Must be called when a session has deregistered, or the gateway has ended it."""
    _sessions.pop(session, None)


def _own_sessions() -> List[Departure]:
    return [session for session, calls in _sessions.copy().items() if not calls.connections.is_inherited]


# Exit handlers run in reverse order. The import of the module "environment" has registered the one that deletes the
# temporary keys, which therefore runs after this one.
@atexit.register
def _on_exit() -> None:
    if _own_sessions():
        failure = current_failure()
        with _signals_ignored():
            report(failure)


def _on_worker_exit() -> None:
    # A worker waits for its remaining threads only after the finalizers, and those threads may still use the node.
    if all(thread.daemon or thread is threading.current_thread() for thread in threading.enumerate()):
        _on_exit()


@contextlib.contextmanager
def _signals_ignored() -> Iterator[None]:
    """A launcher often sends its signal twice, and the second would interrupt the report."""
    with contextlib.ExitStack() as restore:
        for number in signal.SIGINT, signal.SIGTERM:
            if signal.getsignal(number) is not None and threading.current_thread() is threading.main_thread():
                restore.callback(signal.signal, number, signal.signal(number, signal.SIG_IGN))
        yield


def report(failure: str) -> None:
    """Ends this process's sessions, and reports that. ``failure`` is empty for an orderly end. Starts no thread."""
    deadline = time.monotonic() + TIMEOUT
    for session in reversed(_own_sessions()):
        calls = _sessions.pop(session, None)
        # Do not wait for the session's thread, which may be blocked in one of the program's callbacks.
        session.schedule.transition_to(SessionState.CLOSED)
        try:
            if calls is not None:
                _send(session, calls, failure, deadline)
        except (grpc.RpcError, GatewayError, CredentialsError, OSError, ValueError) as e:
            _log.info("Node %s stays registered until its lease expires: %s", session.registrar.node_id, e)


def _send(session: Departure, calls: Calls, failure: str, deadline: float) -> None:
    with contextlib.ExitStack() as cleanup:
        old = calls.connections
        if old.is_closed:  # A legacy client's shutdown() leaves its node registered.
            connections = cleanup.enter_context(contextlib.closing(Connections(old.targets, old.credentials, None)))
            calls = Calls(connections, TIMEOUT)
        for incarnation in session.registrar.listed_incarnations:
            if time.monotonic() >= deadline:
                raise TimeoutError("there is no time left to report its exit")
            request = pb.ReportExitRequest(
                node_id=session.registrar.node_id,
                incarnation=incarnation,
                failure=failure,
                last_update=session.registrar.unsent_update if failure else None,
            )
            calls.call_without_threads(REPORT_EXIT, request, deadline - time.monotonic())
