"""Disconnects a program's server from its peers when the program exits. Python cannot stop the server's threads."""

import contextlib
import os
import socket
from typing import AbstractSet, List

from rollcall._internal.session.epoch_requester import is_running
from rollcall.v1 import gateway_pb2 as pb

# A thread that is blocked in accept() keeps its socket open until a connection wakes it. Each probe wakes one thread.
_MAX_PROBES = 64

_replacements: List[socket.socket] = []  # Keeps these sockets open until the process ends.


def stop_serving(ports: AbstractSet[int], address: pb.ProbeTarget) -> bool:
    """Takes this process's sockets at the ports from their threads, and returns whether the address is now closed.

    The result is False if another process accepts connections there, even on a socket that it shares with this one.
    """
    had_socket = _disconnect(ports)
    for _ in range(_MAX_PROBES if had_socket else 1):
        is_open = is_running(address)
        _disconnect(ports)  # A thread that has woken up may have accepted a peer's connection.
        if not is_open:
            return True
    return False


def _disconnect(ports: AbstractSet[int]) -> bool:
    """Replaces each socket that is bound to one of the ports with an idle one, and returns whether there was any.

    The server's threads then wait for data that never arrives. Closing the sockets instead would make the threads print
    errors, or use a descriptor that now belongs to another file. Shutting them down would also affect other processes.
    """
    found = False
    for descriptor in map(int, os.listdir("/dev/fd")):
        try:
            candidate = socket.socket(fileno=descriptor)
        except OSError:
            continue  # Most descriptors are not sockets, and the one that os.listdir used is already closed.
        try:
            with contextlib.suppress(OSError):  # The server may close the socket at any time.
                if candidate.family in (socket.AF_INET, socket.AF_INET6) and candidate.getsockname()[1] in ports:
                    found = True
                    idle = _idle_socket_like(candidate)
                    idle.setblocking(os.get_blocking(descriptor))
                    os.dup2(idle.fileno(), descriptor, inheritable=False)
        finally:
            candidate.detach()
    return found


def _idle_socket_like(original: socket.socket) -> socket.socket:
    if original.type == socket.SOCK_STREAM and original.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN):
        _replacements.append(socket.create_server(("127.0.0.1", 0)))
    else:
        _replacements.extend(socket.socketpair())
    return _replacements[-1]
