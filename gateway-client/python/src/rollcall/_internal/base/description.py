"""The details that a node registers with."""

import ipaddress
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Optional

from rollcall._internal.base import arguments
from rollcall._internal.base.input_text import UNPRINTABLE

# The gateway's fixed limits on a node's capabilities and metadata. The client checks them too, so that an invalid
# update raises an exception at once. Updates are sent in the background, so the caller would not see the gateway's
# refusal.
_MAX_ENTRIES = 64
_MAX_NAME_LENGTH = 128
_MAX_VALUE_LENGTH = 1024
_MAX_MESSAGE_LENGTH = 200
_MAX_METADATA_BYTES = 16 << 10
_HOST_NAME = re.compile(r"(?=[A-Za-z0-9].{0,252}\Z)[\w-]{1,63}(\.[\w-]{1,63})*\.?", re.ASCII)
_NUMERIC_HOST = re.compile(r"(.*\.)?([0-9]+|0[xX][0-9A-Fa-f]+)\.?")  # Resolvers treat it as IPv4 (RFC 3696 §2).
_RUN = re.compile(r"[A-Za-z0-9.,:=+_/@-]{1,128}")
_ZONE = re.compile(r"[A-Za-z0-9._-]{1,32}")


@dataclass(frozen=True)
class NodeDescription:
    """A node's address, capabilities and metadata."""

    address: tuple[str, int]
    capabilities: tuple[str, ...]
    metadata: Mapping[str, str]
    leader_eligible: bool
    run: Optional[str] = None

    def __post_init__(self) -> None:
        if not _is_connectable(self.address[0]):
            raise ValueError(
                f"host: {self.address[0]!r} (expected: a host name or an IP address that other nodes can connect to,"
                " not a wildcard, multicast or broadcast address)"
            )
        if self.run is not None and not _RUN.fullmatch(self.run):
            raise ValueError(f"run: {self.run!r} (expected: 1 to 128 ASCII letters, digits or any of .,:=+-_/@)")
        _check_size("capabilities", len(self.capabilities), _MAX_ENTRIES, "entries")
        for capability in self.capabilities:
            _check_text("capabilities", capability, 1, _MAX_NAME_LENGTH)
        _check_size("metadata", len(self.metadata), _MAX_ENTRIES, "entries")
        for key, value in self.metadata.items():
            _check_text("metadata key", key, 1, _MAX_NAME_LENGTH)
            _check_text(f"metadata[{key!r}]", value, 0, _MAX_VALUE_LENGTH)
        size = sum(len((key + value).encode()) for key, value in self.metadata.items())
        _check_size("metadata", size, _MAX_METADATA_BYTES, "bytes in total")

    @classmethod
    def of(
        cls, address: object, capabilities: object, metadata: object, leader_eligible: object, run: object = None
    ) -> "NodeDescription":
        """Creates a description from copies of the arguments. Raises TypeError or ValueError."""
        if not isinstance(address, (tuple, list)) or len(address) != 2:
            raise TypeError(f"address: {address!r} (expected: a pair of host and port)")
        if not arguments.text("host", address[0]):
            raise ValueError("host is empty (expected: the name or IP address at which other nodes reach this node)")
        # Reject a single string, because iterating over it would turn each letter into a capability.
        if isinstance(capabilities, (str, bytes)):
            raise TypeError(f"capabilities: {capabilities!r} (expected: a list, such as [{capabilities!r}])")
        # Iterating over a mapping would silently drop its values.
        if isinstance(capabilities, Mapping) or not isinstance(capabilities, Iterable):
            raise arguments.wrong_type("capabilities", capabilities, "a list of str")
        if not (metadata is None or isinstance(metadata, Mapping)):
            raise arguments.wrong_type("metadata", metadata, "a dict with str values")
        return cls(
            (address[0], arguments.integer("port", address[1], 1, 65535)),
            tuple(arguments.text("capability", name) for name in capabilities),
            {
                arguments.text("metadata key", key): arguments.text(f"metadata[{key!r}]", value)
                for key, value in (metadata or {}).items()
            },
            arguments.instance("leader_eligible", leader_eligible, bool),  # The string "false" would count as true.
            None if run is None else arguments.text("run", run),
        )


def printable_message(text: str) -> str:
    """Returns a node's failure message or unready reason in a form that the gateway accepts.

    The text is truncated as the gateway would truncate it, and unprintable characters are replaced with "?".
    """
    line = UNPRINTABLE.sub("?", text[:_MAX_MESSAGE_LENGTH])
    return line + "…" if len(text) > _MAX_MESSAGE_LENGTH else line


def _check_size(name: str, size: int, maximum: int, unit: str) -> None:
    if size > maximum:
        raise ValueError(f"{name}: {size} {unit} (expected: at most {maximum})")


def _check_text(name: str, text: str, minimum: int, maximum: int) -> None:
    length = len(text.encode("utf-16-le")) // 2  # The gateway counts UTF-16 code units.
    if not minimum <= length <= maximum:
        raise ValueError(f"{name}: {length} characters (expected: {minimum} to {maximum})")
    if UNPRINTABLE.search(text):
        raise ValueError(
            f"{name} contains a non-printable character (expected: no control characters or bidirectional overrides)"
        )


def _is_connectable(host: str) -> bool:
    if ":" not in host and not _NUMERIC_HOST.fullmatch(host):
        return bool(_HOST_NAME.fullmatch(host))
    literal, has_zone, zone = (host[1:-1] if host.startswith("[") and host.endswith("]") else host).partition("%")
    try:
        address = ipaddress.ip_address(literal)
    except ValueError:
        return False
    if has_zone and not (address.version == 6 and address.is_link_local and _ZONE.fullmatch(zone)):
        return False
    address = getattr(address, "ipv4_mapped", None) or address
    if address.version == 4 and (address.packed[0] == 0 or str(address) == "255.255.255.255"):
        return False
    return not (address.is_unspecified or address.is_multicast)
