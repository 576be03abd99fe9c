"""Checks with a TCP connection whether members whose leases have expired are still running (B4). Sends no data."""

import enum
import errno
import socket
from concurrent.futures import ThreadPoolExecutor
from typing import Callable, List, Sequence, Tuple

from rollcall.v1 import gateway_pb2 as pb

from .own_server import OwnServer

_TIMEOUT = 2.0  # Allows for one lost SYN, which is sent again after a second (RFC 6298 §2.1).
_MAX_CONCURRENT = 64
LOCAL_ERRORS = (errno.EMFILE, errno.ENFILE, errno.ENOBUFS, errno.ENOMEM)


class ProbeResult(enum.IntEnum):
    """How a member's address has responded. If a host has several addresses, the lowest value applies."""

    ACCEPTED = 0
    SILENT = 1
    """The connection timed out, or the host is down. A paused process with a full listen queue looks the same."""
    OWN = 2
    """This node's own server has accepted the connection, so the member no longer listens there."""
    REFUSED = 3
    """The host has answered that nothing listens on the port."""
    UNREACHABLE = 4
    """The host's name is unknown, as after its pod was deleted, or this machine has no route to it."""


def probe_all(
    members: Sequence[pb.ProbeTarget], own: OwnServer, is_canceled: Callable[[], bool]
) -> List[Tuple[pb.ProbeTarget, ProbeResult]]:
    """Probes the members in batches. Omits the remaining batches once a member has accepted a connection."""
    results: List[Tuple[pb.ProbeTarget, ProbeResult]] = []
    for first in range(0, len(members), _MAX_CONCURRENT):
        batch = members[first : first + _MAX_CONCURRENT]
        with ThreadPoolExecutor(len(batch), "rollcall-probe") as executor:
            results.extend(zip(batch, executor.map(lambda member: probe(member, own), batch)))
        if is_canceled() or any(result is ProbeResult.ACCEPTED for _, result in results):
            break
    return results


def probe(member: pb.ProbeTarget, own: OwnServer) -> ProbeResult:
    """Raises OSError if this process cannot create a socket, because that says nothing about the member."""
    best = ProbeResult.UNREACHABLE
    try:
        addresses = socket.getaddrinfo(member.host, member.port, type=socket.SOCK_STREAM)
    except OSError as e:
        return _result_of(e)
    for family, kind, protocol, _, address in addresses:
        try:
            with socket.socket(family, kind, protocol) as connection:
                connection.settimeout(_TIMEOUT)
                connection.connect(address)
                if not own.has_accepted(connection, address):
                    return ProbeResult.ACCEPTED
                best = min(best, ProbeResult.OWN)
        except OSError as e:
            best = min(best, _result_of(e))
    return best


def _result_of(error: OSError) -> ProbeResult:
    if error.errno in LOCAL_ERRORS:
        raise error
    if isinstance(error, ConnectionRefusedError):
        return ProbeResult.REFUSED
    is_silent = isinstance(error, socket.timeout) or error.errno == errno.EHOSTUNREACH
    return ProbeResult.SILENT if is_silent else ProbeResult.UNREACHABLE
