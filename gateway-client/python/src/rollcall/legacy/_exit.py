"""Deregisters the legacy nodes of a process when it exits, and reports an exception that has ended it (H2).

The current client does that when a ``with`` block exits, but the legacy interface has no such block. Its ``shutdown()``
cannot deregister either, because a legacy program may call it while its server keeps running.

Once a member has deregistered, a waiting node may start a new cluster without checking whether that member is still
reachable (B4). A node therefore deregisters only when its server can no longer serve:

- This module acts at the very end: after all threads that keep the process alive and all exit handlers, or on SIGTERM,
  just before the signal ends the process. It first disconnects the server, whose threads may still be running.
- If the server may outlive the program, the node stays registered until its lease expires. That is the case if the
  program has a child process, or if another process accepts connections at the node's address.
"""

import atexit
import contextlib
import logging
import multiprocessing
import multiprocessing.util
import signal
import sys
import threading
import time
import traceback
from typing import Dict, List, Mapping, NamedTuple

import grpc

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.connection.calls import REMOVE_NODE, Calls
from rollcall._internal.connection.connections import Connections
from rollcall._internal.session.failure import failure_of
from rollcall._session import EligibleSession
from rollcall.v1 import gateway_pb2 as pb

from . import _sigterm
from ._own_server import disconnect_all, has_child_process, stop_serving

_log = logging.getLogger("rollcall.legacy")
_TIMEOUT = 3.0  # For all nodes together, so that an unreachable gateway delays the exit only once.


class _Node(NamedTuple):
    session: EligibleSession
    target: str
    host: str
    port: int
    probe_port: int


# The latest session of each node, by gateway address and identity. A session is kept here after shutdown(), because the
# node stays registered then.
_nodes: Dict[str, _Node] = {}


def deregister_at_exit(
    target: str, session: EligibleSession, host: str, port: int, metadata: Mapping[str, str]
) -> None:
    """Remembers the node's session and address, in place of earlier ones."""
    is_first = not _own_nodes()
    probe_port = metadata.get("port.probe", "")
    _nodes[_key(target, session)] = _Node(
        session, target, host, port, int(probe_port) if probe_port.isdecimal() else port
    )
    handle_sigterm()
    # A forked worker of multiprocessing runs no exit handlers, but only these finalizers. The lowest priority is last.
    if multiprocessing.parent_process() is not None and multiprocessing.get_start_method() != "spawn" and is_first:
        multiprocessing.util.Finalize(None, _on_worker_exit, exitpriority=-sys.maxsize)


def forget(target: str, session: EligibleSession) -> None:
    """Must be called when a node has deregistered by itself."""
    _nodes.pop(_key(target, session), None)


def _key(target: str, session: EligibleSession) -> str:
    return f"{target} {session._calls.connections.identity.uri}"


def handle_sigterm() -> None:
    """Makes SIGTERM deregister the nodes, if this is the main thread and the program has no handler."""
    _sigterm.run_before_termination(_on_sigterm, _TIMEOUT)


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


def removal_request(session: EligibleSession, failure: str) -> pb.RemoveNodeRequest:
    """Returns the request that ends this session and no later one. ``failure`` is empty for an orderly stop."""
    return pb.RemoveNodeRequest(node_id=session.node_id, incarnation=session.registration.incarnation, failure=failure)


class _AfterExitHandlers:
    """Deregisters the nodes when it is deleted.

    Exit handlers that were registered before this module's run after it, and the server would go on during them.
    CPython releases the handlers' arguments only after it has run them all.
    """

    def __del__(self) -> None:
        _on_exit()


atexit.register(lambda _: None, _AfterExitHandlers())


def _on_exit() -> None:
    if not _own_nodes():
        return
    failure = current_failure()
    # A launcher often sends its signal twice, and the second would interrupt the deregistration.
    for number in signal.SIGINT, signal.SIGTERM:
        signal.signal(number, signal.SIG_IGN)
    try:
        _deregister_all(failure)
    finally:
        for number in signal.SIGINT, signal.SIGTERM:
            signal.signal(number, signal.SIG_DFL)


def _on_worker_exit() -> None:
    # The worker waits for its remaining threads only after the finalizers, and those threads may be its server.
    if all(thread.daemon or thread is threading.current_thread() for thread in threading.enumerate()):
        _on_exit()


def _on_sigterm() -> None:
    # No code of the program needs the network any more, so also cut the connections that the server has opened itself.
    disconnect_all()
    _deregister_all("")


def _own_nodes() -> List[_Node]:
    return [node for node in list(_nodes.values()) if not node.session._calls.connections.is_inherited]


def _deregister_all(failure: str) -> None:
    nodes = _own_nodes()
    if nodes and has_child_process():
        _log.warning("This program has a child process, so its nodes stay registered until their leases expire")
        return
    deadline = time.monotonic() + _TIMEOUT
    for node in nodes:
        try:
            _deregister(node, failure, deadline)
        except (grpc.RpcError, GatewayError, CredentialsError, OSError) as e:
            _log.info("Node %s stays registered until its lease expires: %s", node.session.node_id, e)


def _deregister(node: _Node, failure: str, deadline: float) -> None:
    if time.monotonic() >= deadline:
        raise TimeoutError("there is no time left to deregister it")
    credentials = node.session._calls.connections.credentials
    with contextlib.closing(Connections([node.target], credentials, None)) as connections:
        if not stop_serving({node.port, node.probe_port}, pb.ProbeTarget(host=node.host, port=node.probe_port)):
            raise OSError("another process accepts connections at its address")
        # Do not wait for the session's thread, which may be blocked in one of the program's callbacks.
        node.session._loop.stop_soon()
        calls = Calls(connections, max(0.001, deadline - time.monotonic()))
        calls.call_without_threads(REMOVE_NODE, removal_request(node.session, failure))
