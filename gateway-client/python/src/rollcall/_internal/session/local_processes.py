"""Identifies this process, and looks up others on the same machine, through Linux's /proc (B4).

The Java client builds the same scope, so each client can answer for the other's processes.
"""

import logging
import os
from pathlib import Path
from typing import NamedTuple, Optional

from rollcall.v1 import gateway_pb2 as pb

_log = logging.getLogger("rollcall")
_PROC = Path("/proc")


class _Stat(NamedTuple):
    """The fields of /proc/PID/stat that tell whether a process is still the same one, and is running."""

    pid: int
    state: bytes
    threads: int
    start_time: int


def _stat(process: str) -> _Stat:
    line = (_PROC / process / "stat").read_bytes()
    # The second field is the program's name in parentheses, which may contain any character.
    from_third = line.rpartition(b")")[2].split()
    return _Stat(int(line.split()[0]), from_third[0], int(from_third[17]), int(from_third[19]))


def own() -> Optional[pb.NodeProcess]:
    """Returns this process, or None if this system cannot tell whether other processes have ended."""
    clock = _PROC / "self/ns/time"  # Start times depend on it. It exists since Linux 5.6.
    try:
        stat = _stat("self")
        user = (_PROC / "self/stat").stat().st_uid
        scope = [
            (_PROC / "sys/kernel/random/boot_id").read_text("ascii").strip(),
            os.readlink(_PROC / "self/ns/pid"),
            os.readlink(clock) if clock.is_symlink() else "",
            str(user),
        ]
        os.kill(os.getpid(), 0)  # A sandbox may forbid the call that confirms the end of another process.
    except OSError as e:
        _log.debug("This process cannot be identified, so a killed member is noticed only by its lease: %s", e)
        return None
    # /proc may belong to another PID namespace. It may also hide a privileged process even from its own user, in which
    # case root owns that process's files.
    if stat.pid != os.getpid() or user != os.geteuid():
        return None
    return pb.NodeProcess(scope=" ".join(scope), pid=stat.pid, start_time=stat.start_time)


def has_ended(process: pb.MemberProcess) -> bool:
    """Returns whether a process in this one's scope has certainly ended."""
    try:
        stat = _stat(str(process.pid))
    except (FileNotFoundError, ProcessLookupError):
        return _is_unused(process.pid)
    except OSError as e:
        _log.debug("Cannot look up process %s: %s", process.pid, e)
        return False
    # A process also shows as a zombie if only its first thread has exited.
    return stat.start_time != process.start_time or (stat.state in (b"Z", b"X") and stat.threads <= 1)


def _is_unused(pid: int) -> bool:
    """With ``hidepid``, /proc omits even the same user's process if that has another group or user namespace."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return True
    except OSError as e:
        _log.debug("Process %s is hidden, and may exist: %s", pid, e)
    return False
