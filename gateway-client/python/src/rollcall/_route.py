"""Finds the address that a node advertises by default."""

import ipaddress
import socket
import threading
from typing import Sequence

from ._errors import GatewayError
from ._https import Deadline, look_up
from ._proxy import proxy_for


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
