"""Disconnects a program's server from its peers when the program exits. Python cannot stop the server's threads."""

import contextlib
import os
import socket
import threading
import time
from pathlib import Path
from typing import AbstractSet, Callable, List, Set

from rollcall._internal.session.member_probe import ProbeResult, probe
from rollcall.v1 import gateway_pb2 as pb

# A thread that is blocked in accept() keeps its socket open until a connection wakes it. Each probe wakes one thread.
_MAX_PROBES = 64
_STANDARD_STREAMS = (0, 1, 2)
_EXEC_SECONDS = 0.5

_replacements: List[socket.socket] = []  # Keeps these sockets open until the process ends.
_disconnected_ports: Set[int] = set()


def has_child_process() -> bool:
    """Returns whether a child process is running that could be a server."""
    try:
        while os.waitpid(-1, os.WNOHANG)[0]:
            pass  # That child has exited.
    except ChildProcessError:
        return False
    try:
        children = [pid for file in Path("/proc/self/task").glob("*/children") for pid in file.read_text().split()]
        commands = [_command_line(pid) for pid in children]
    except OSError:
        return True
    # Once a program has used multiprocessing, this helper runs until the program has exited.
    return not commands or any(b"from multiprocessing.resource_tracker import main" not in each for each in commands)


def _command_line(pid: str) -> bytes:
    """Returns a child's command line, which Linux reports as empty until the child's exec() has finished.

    The call that starts a child can return earlier, because exec() closes the pipe on which that call waits first.
    """
    deadline = time.monotonic() + _EXEC_SECONDS
    while not (command := Path("/proc", pid, "cmdline").read_bytes()) and time.monotonic() < deadline:
        time.sleep(0.005)
    return command


def stop_serving(ports: AbstractSet[int], address: pb.ProbeTarget) -> bool:
    """Takes this process's sockets at the ports from their threads, and returns whether the address is now closed.

    The result is False if another process accepts connections there, even on a socket that it shares with this one.
    """
    _disconnect(ports.__contains__)
    for _ in range(_MAX_PROBES if _disconnected_ports & ports else 1):
        is_open = probe(address) is ProbeResult.ACCEPTED
        _disconnect(ports.__contains__)  # A thread that has woken up may have accepted a peer's connection.
        if not is_open:
            return True
    return False


def disconnect_all() -> None:
    """Takes all of this process's network sockets from their threads."""
    _disconnect(lambda _port: True)


def _disconnect(has_port: Callable[[int], bool]) -> None:
    """Replaces each socket whose local port matches with an idle one.

    The server's threads then wait for data that never arrives. Closing the sockets instead would make the threads use a
    descriptor that now belongs to another file. Shutting them down would also affect other processes.
    """
    threading.excepthook = lambda _: None  # A thread that sends a datagram now fails, which is no news to the user.
    for descriptor in set(map(int, os.listdir("/dev/fd"))).difference(_STANDARD_STREAMS):
        try:
            candidate = socket.socket(fileno=descriptor)
        except OSError:
            continue  # Most descriptors are not sockets, and the one that os.listdir used is already closed.
        try:
            with contextlib.suppress(OSError):  # The server may close the socket at any time.
                if candidate.family in (socket.AF_INET, socket.AF_INET6) and has_port(candidate.getsockname()[1]):
                    _disconnected_ports.add(candidate.getsockname()[1])
                    idle = _idle_socket_like(candidate)
                    idle.setblocking(os.get_blocking(descriptor))
                    os.dup2(idle.fileno(), descriptor, inheritable=False)
        finally:
            candidate.detach()


def _idle_socket_like(original: socket.socket) -> socket.socket:
    if original.type == socket.SOCK_STREAM and original.getsockopt(socket.SOL_SOCKET, socket.SO_ACCEPTCONN):
        _replacements.append(socket.create_server(("127.0.0.1", 0)))
    else:
        _replacements.extend(socket.socketpair())
    return _replacements[-1]
