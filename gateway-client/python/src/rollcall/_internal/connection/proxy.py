"""Selects the HTTP proxy for every connection to a gateway: calls, enrollment, renewal and diagnosis.

The rules are those of grpcio 1.83, extended by curl's ``HTTPS_PROXY``, ``NO_PROXY`` and ``no_proxy=*``. A gRPC channel
is given this module's choice, so that all connections take the same route. Like curl, the module ignores
``HTTP_PROXY``, because a CGI server sets that variable from a request's header (RFC 3875 §4.1.18).
"""

import base64
import functools
import ipaddress
import logging
import os
from dataclasses import dataclass, field
from typing import List, Optional, Set, Tuple
from urllib.parse import unquote_to_bytes, urlsplit

from rollcall._internal.base.hosts import address, address_list

_log = logging.getLogger("rollcall")
_DEFAULT_PORT = 443

direct_targets: Set[str] = set()
"""The addresses of test gateways that this process has started. Connections to them use no proxy."""


@dataclass(frozen=True)
class Proxy:
    """An HTTP proxy.

    ``address`` is its ``host:port``, ``variable`` is the environment variable that configured it, and ``authorization``
    is the value to send in the Proxy-Authorization header.
    """

    address: str
    variable: str
    authorization: Optional[str] = field(repr=False)

    def __str__(self) -> str:
        return f"the proxy {self.address} (from {self.variable})"


def proxy_for(target: str) -> Optional[Proxy]:
    """Returns the proxy for ``host:port``, or None for a direct connection. Reads the environment on each call."""
    variable, url = _first_set("grpc_proxy", "https_proxy", "HTTPS_PROXY", "http_proxy")
    _, exclusions = _first_set("no_grpc_proxy", "no_proxy", "NO_PROXY")
    host = address(target)[0].lower()
    entries = exclusions.lower().replace(",", " ").split()
    is_excluded = entries == ["*"] or any(_matches(host, entry) for entry in entries)
    return None if not url or is_excluded or target in direct_targets else _parse(variable, url)


def channel_options(proxy: Optional[Proxy]) -> List[Tuple[str, object]]:
    if proxy is None:
        return [("grpc.enable_http_proxy", 0)]
    options: List[Tuple[str, object]] = [("grpc.http_proxy", f"http://{proxy.address}")]
    if proxy.authorization:  # grpcio 1.51 would ignore a URL whose password contains "@", even if that is encoded.
        options.append(("grpc.http_connect_headers", f"Proxy-Authorization:{proxy.authorization}"))
    return options


def _first_set(*variables: str) -> Tuple[str, str]:
    return next(((name, os.environ[name]) for name in variables if name in os.environ), ("", ""))


def _matches(host: str, exclusion: str) -> bool:
    if "/" not in exclusion:
        return host.endswith(exclusion)
    try:
        return ipaddress.ip_address(host) in ipaddress.ip_network(exclusion, strict=False)
    except ValueError:
        return False  # A range never matches a host name.


@functools.lru_cache(maxsize=1)  # With the cache, the warning appears only once.
def _parse(variable: str, url: str) -> Optional[Proxy]:
    try:
        parts = urlsplit(url)
        if parts.scheme != "http":
            raise ValueError("unsupported scheme")
        user, _, location = parts.netloc.rpartition("@")
        authorization = f"Basic {base64.b64encode(unquote_to_bytes(user)).decode()}" if user else None
        return Proxy(address_list([location], _DEFAULT_PORT)[0], variable, authorization)
    except ValueError:  # The message could quote the password.
        _log.warning("Ignoring the variable %s (expected: http://[USER:PASSWORD@]HOST:PORT)", variable)
        return None
