"""Finds the IP address that a node advertises by default, and detects when the machine loses it."""

import errno
import ipaddress
import logging
import socket
import threading
from typing import Any, List, Sequence, Tuple, Union

from rollcall._internal.base.errors import GatewayError
from rollcall._internal.base.hosts import address, is_loopback

from .https import Deadline, look_up
from .proxy import proxy_for

_log = logging.getLogger("rollcall")
_IpAddress = Union[ipaddress.IPv4Address, ipaddress.IPv6Address]

# Addresses that are reserved for documentation (RFC 5737, RFC 3849), so that normally only the default route covers
# them. They are used only to look up that route.
_ELSEWHERE = ((socket.AF_INET, "203.0.113.1"), (socket.AF_INET6, "2001:db8::1"))
_DEBIAN_OWN_ADDRESS = "127.0.1.1"  # Debian maps the machine's own names to it (Debian Reference §5.1.1).

# The gateway recognizes the start of this text, so that part must not change.
ADDRESS_LOST = (
    "this machine no longer has the advertised address {}; restore that address, or restart the node with the current"
    " one"
)


def local_address(targets: Sequence[str], timeout: float) -> str:
    """See :meth:`rollcall.GatewayClient.local_address`."""
    sources, failures, is_own_name = [], [], False
    for target in targets:
        proxy = proxy_for(target)
        next_hop = proxy.address if proxy else target
        try:
            entries = look_up(next_hop, Deadline(timeout / len(targets), threading.Event()))
        except OSError as e:
            failures.append(f"{next_hop}: {e}")
            continue
        is_own_name |= not proxy and _is_own_name(target, [ip[0] for *_, ip in entries])
        for family, *_, ip in entries:
            try:
                sources.append(_source_address(family, ip))
            except OSError as e:
                failures.append(f"{next_hop}: {e}")
    if is_own_name and not any(map(_is_external, sources)):
        sources += _default_route_addresses()
    if sources:
        return str(min(sources, key=lambda source: (source.is_link_local, source.is_loopback, source.version)))
    raise GatewayError(f"this machine has no route to the gateway ({'; '.join(failures)})", "UNAVAILABLE")


def _is_own_name(target: str, destinations: Sequence[str]) -> bool:
    """Returns whether the target's host is this machine's own name, and resolves only to loopback addresses.

    Other machines reach the gateway by the same name, so the node must not advertise loopback. In contrast, whoever
    configures ``localhost`` or a loopback address has asked for loopback.
    """
    if is_loopback(target) or not all(ipaddress.ip_address(ip).is_loopback for ip in destinations):
        return False
    # Either of the two names may lack the domain.
    name, own = (host.partition(".")[0].lower() for host in (address(target)[0], socket.gethostname()))
    return name == own or _DEBIAN_OWN_ADDRESS in destinations


def _default_route_addresses() -> List[_IpAddress]:
    sources = []
    for family, ip in _ELSEWHERE:
        try:
            sources.append(_source_address(family, (ip, 9)))
        except OSError as e:
            _log.debug("This machine has no default route for %s: %s", family.name, e)
    return sources


def _source_address(family: int, destination: Tuple[Any, ...]) -> _IpAddress:
    with socket.socket(family, socket.SOCK_DGRAM) as probe:
        probe.connect(destination)  # Connecting a UDP socket selects a route, and sends nothing.
        return ipaddress.ip_address(probe.getsockname()[0])


def _is_external(ip: _IpAddress) -> bool:
    return not (ip.is_loopback or ip.is_link_local)


class AdvertisedAddress:
    """Detects that the machine has lost the IP address that a node advertises, as when a laptop changes networks.

    Nothing is reported for an address that the machine has never had, such as that of a NAT router. Not thread-safe.
    """

    def __init__(self) -> None:
        self._local_host = ""  # The advertised IP address, if an earlier check has found it on this machine.
        self._is_lost = False

    def is_lost(self, host: str) -> bool:
        """Checks the address, and returns whether the machine had it at an earlier check, and lacks it now.

        Always returns False for a host name, because a DNS lookup could delay a heartbeat.
        """
        if host != self._local_host:
            self._local_host, self._is_lost = "", False
        try:
            ip = ipaddress.ip_address(host.strip("[]"))
        except ValueError:
            return False
        try:
            _bind(str(ip))
            self._local_host, self._is_lost = host, False
        except OSError as e:
            if e.errno in (errno.EADDRNOTAVAIL, errno.ENETUNREACH):
                self._is_lost = host == self._local_host
            else:
                _log.debug("Cannot check whether this machine has the address %s: %s", host, e)
        return self._is_lost


def _bind(ip: str) -> None:
    with socket.socket(socket.AF_INET6 if ":" in ip else socket.AF_INET, socket.SOCK_DGRAM) as probe:
        probe.bind((ip, 0))
        # With net.ipv4.ip_nonlocal_bind, as on many load balancers, Linux binds to any address, but finds no route from
        # one that it lacks.
        probe.connect(probe.getsockname())
