"""Finds the IP address that a node advertises by default, and detects when the machine loses it."""

import errno
import ipaddress
import logging
import socket
import threading
from typing import Sequence

from rollcall._errors import GatewayError

from .https import Deadline, look_up
from .proxy import proxy_for

_log = logging.getLogger("rollcall")


def local_address(targets: Sequence[str], timeout: float) -> str:
    """See :meth:`rollcall.GatewayClient.local_address`."""
    sources, failures = [], []
    for target in targets:
        proxy = proxy_for(target)
        next_hop = proxy.address if proxy else target
        try:
            entries = look_up(next_hop, Deadline(timeout / len(targets), threading.Event()))
        except OSError as e:
            failures.append(f"{next_hop}: {e}")
            continue
        for family, *_, ip in entries:
            try:
                with socket.socket(family, socket.SOCK_DGRAM) as probe:
                    probe.connect(ip)  # Connecting a UDP socket selects a route, and sends nothing.
                    sources.append(ipaddress.ip_address(probe.getsockname()[0]))
            except OSError as e:
                failures.append(f"{next_hop}: {e}")
    if sources:
        return str(min(sources, key=lambda source: (source.is_link_local, source.is_loopback, source.version)))
    raise GatewayError(f"this machine has no route to the gateway ({'; '.join(failures)})", "UNAVAILABLE")


class AdvertisedAddress:
    """Detects that the machine has lost the IP address that a node advertises, as when a laptop changes networks.

    Nothing is reported for an address that the machine has never had, such as that of a NAT router. Not thread-safe.
    """

    def __init__(self) -> None:
        # The IP address that the previous call of detect_loss found on this machine. Empty if it found none.
        self._local_host = ""

    def detect_loss(self, host: str) -> bool:
        """Returns True if the machine had the IP address ``host`` at the previous call, and has lost it.

        Always returns False for a host name, because a DNS lookup could delay a heartbeat.
        """
        was_local = host == self._local_host
        try:
            address = ipaddress.ip_address(host.strip("[]"))
        except ValueError:
            self._local_host = ""
            return False
        try:
            _bind(str(address))
            self._local_host = host
        except OSError as e:
            if e.errno == errno.EADDRNOTAVAIL:
                self._local_host = ""
                return was_local
            _log.debug("Cannot check whether this machine has the address %s: %s", host, e)
        return False


def _bind(ip: str) -> None:
    with socket.socket(socket.AF_INET6 if ":" in ip else socket.AF_INET, socket.SOCK_DGRAM) as probe:
        probe.bind((ip, 0))
