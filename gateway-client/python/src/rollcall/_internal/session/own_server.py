"""Recognizes through Linux's /proc that a probe has reached this node's own server (B4).

A node that listens on all interfaces also accepts connections to the address that it advertised in an earlier run.
Mistaking another server for its own could create a second cluster, so every doubt counts against it.
"""

import contextlib
import ipaddress
import logging
import os
import re
import socket
import struct
from pathlib import Path
from typing import Any, Iterator, NamedTuple, Set, Tuple, Union

from rollcall._internal.base.description import NodeDescription

_log = logging.getLogger("rollcall")
_SELF = Path("/proc/self")
_LISTEN = "0A"
_Ip = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]


class _Endpoint(NamedTuple):
    ip: _Ip
    port: int


class _Socket(NamedTuple):
    """A row of /proc/net/tcp or tcp6."""

    local: _Endpoint
    remote: _Endpoint
    state: str
    inode: int


class OwnServer(NamedTuple):
    """The address at which this node itself would be probed."""

    host: str
    port: int

    @classmethod
    def of(cls, description: NodeDescription) -> "OwnServer":
        """Like the gateway, ignores a ``port.probe`` that is not a port."""
        host, port = description.address
        declared = description.metadata.get("port.probe", "")
        is_port = re.fullmatch("[0-9]{1,5}", declared) and 0 < int(declared) < 65536
        return cls(host, int(declared) if is_port else port)

    def has_accepted(self, connection: socket.socket, destination: Tuple[Any, ...]) -> bool:
        """Returns whether only this server can have accepted the connection, which must still be open.

        The caller passes ``destination``, because a socket that was reset no longer reveals its peer.
        """
        # On another port, this process may host a former member that still serves.
        if destination[1] != self.port:
            return False
        try:
            return self._is_only_listener(_endpoint(connection.getsockname()), _endpoint(destination))
        except (OSError, ValueError) as e:
            _log.debug("Cannot tell whether this node's own server listens at %s: %s", destination, e)
            return False

    def _is_only_listener(self, client: _Endpoint, server: _Endpoint) -> bool:
        sockets = list(_sockets_on(server.port))
        # NAT may have sent the connection elsewhere, even if the address is this machine's. Any state will do, because
        # the server may have closed its side already.
        if not any((each.local, each.remote) == (server, client) for each in sockets):
            return False
        # With SO_REUSEPORT, which grpcio sets, several processes can listen at one address.
        listeners = [each for each in sockets if each.state == _LISTEN and _covers(each.local.ip, server.ip)]
        if not listeners or not {each.inode for each in listeners} <= _own_inodes():
            return False
        # A listener that is bound to an address other than this node's belongs to another node of this process.
        return all(each.local.ip.is_unspecified for each in listeners) or server.ip in self._addresses()

    def _addresses(self) -> Set[_Ip]:
        entries = socket.getaddrinfo(self.host.strip("[]"), self.port, type=socket.SOCK_STREAM)
        return {_endpoint(address).ip for *_, address in entries}


def _covers(bound: _Ip, destination: _Ip) -> bool:
    """/proc does not show whether an IPv6 wildcard excludes IPv4, so it covers both."""
    return bound == destination or (bound.is_unspecified and bound.version >= destination.version)


def _sockets_on(port: int) -> Iterator[_Socket]:
    """Yields the TCP sockets of this network namespace that have the local port."""
    ipv4, ipv6 = _SELF / "net/tcp", _SELF / "net/tcp6"
    for table in (ipv4, ipv6) if ipv6.exists() else (ipv4,):
        for line in table.read_text("ascii").splitlines()[1:]:
            _, local, remote, state, _, _, _, _, _, inode, *_ = line.split()
            if local.endswith(f":{port:04X}"):
                yield _Socket(_parse(local), _parse(remote), state, int(inode))


def _parse(text: str) -> _Endpoint:
    """The kernel prints an address as 32-bit words in the machine's byte order."""
    ip, port = text.split(":")
    packed = b"".join(struct.pack("=I", int(word, 16)) for word in re.findall(".{8}", ip))
    return _Endpoint(_unmapped(ipaddress.ip_address(packed)), int(port, 16))


def _endpoint(address: Tuple[Any, ...]) -> _Endpoint:
    return _Endpoint(_unmapped(ipaddress.ip_address(address[0].partition("%")[0])), address[1])


def _unmapped(ip: _Ip) -> _Ip:
    """An IPv6 socket shows an IPv4 address as ``::ffff:a.b.c.d``."""
    return (ip.ipv4_mapped or ip) if isinstance(ip, ipaddress.IPv6Address) else ip


def _own_inodes() -> Set[int]:
    inodes = set()
    for descriptor in (_SELF / "fd").iterdir():
        with contextlib.suppress(FileNotFoundError):  # The descriptor has been closed since it was listed.
            if match := re.fullmatch(r"socket:\[(\d+)]", os.readlink(descriptor)):
                inodes.add(int(match[1]))
    return inodes
