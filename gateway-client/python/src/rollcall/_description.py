"""The details that a node registers with."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from . import _arguments


@dataclass(frozen=True)
class NodeDescription:
    """A node's address, capabilities and metadata. The gateway checks the syntax of the host, and the sizes."""

    address: tuple[str, int]
    capabilities: tuple[str, ...]
    metadata: Mapping[str, str]
    leader_eligible: bool

    @classmethod
    def of(cls, address: object, capabilities: object, metadata: object, leader_eligible: object) -> "NodeDescription":
        """Copies the arguments. Raises a TypeError or a ValueError that names the invalid argument."""
        if not isinstance(address, (tuple, list)) or len(address) != 2:
            raise TypeError(f"address: {address!r} (expected: a pair of host and port)")
        if not _arguments.text("host", address[0]):
            raise ValueError("host is empty (expected: the name or IP address at which other nodes reach this node)")
        # A string is itself a sequence of strings, so it would be split into letters.
        if isinstance(capabilities, (str, bytes)):
            raise TypeError(f"capabilities: {capabilities!r} (expected: a list, such as [{capabilities!r}])")
        # A mapping would lose its values. It is most likely metadata in the wrong position.
        if isinstance(capabilities, Mapping) or not isinstance(capabilities, Iterable):
            raise _arguments.wrong_type("capabilities", capabilities, "a list of str")
        if not (metadata is None or isinstance(metadata, Mapping)):
            raise _arguments.wrong_type("metadata", metadata, "a dict with str values")
        return cls(
            (address[0], _arguments.integer("port", address[1], 1, 65535)),
            tuple(_arguments.text("capability", name) for name in capabilities),
            {
                _arguments.text("metadata key", key): _arguments.text(f"metadata[{key!r}]", value)
                for key, value in (metadata or {}).items()
            },
            _arguments.instance("leader_eligible", leader_eligible, bool),  # The string "false" would count as true.
        )
