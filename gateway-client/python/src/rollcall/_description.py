"""The details that a node registers with."""

import operator
from dataclasses import dataclass
from typing import Mapping, Sequence, Tuple


@dataclass(frozen=True)
class NodeDescription:
    """A node's address, capabilities and metadata. The gateway validates the values; :meth:`of` checks the types."""

    address: Tuple[str, int]
    capabilities: Tuple[str, ...]
    metadata: Mapping[str, str]
    leader_eligible: bool

    @classmethod
    def of(
        cls, address: Tuple[str, int], capabilities: Sequence[str], metadata: Mapping[str, str], leader_eligible: bool
    ) -> "NodeDescription":
        """Copies the arguments. Raises a TypeError that names the argument if one has the wrong type."""
        # A string is itself a sequence of strings, so it would be split into letters.
        if isinstance(address, str):
            raise TypeError(f"address: {address!r} (expected: a pair of host and port)")
        if isinstance(capabilities, str):
            raise TypeError(f"capabilities: {capabilities!r} (expected: a list, such as [{capabilities!r}])")
        if not isinstance(leader_eligible, bool):  # The string "false" would count as true.
            raise TypeError(f"leader_eligible: {type(leader_eligible).__name__} (expected: bool)")
        host, port = address
        if not hasattr(port, "__index__"):  # Unlike isinstance(), this check accepts NumPy's integers.
            raise TypeError(f"port: {type(port).__name__} (expected: int)")
        return cls(
            (_text("host", host), operator.index(port)),
            tuple(_text("capability", name) for name in capabilities),
            {_text("metadata key", key): _text(f"metadata[{key!r}]", value) for key, value in dict(metadata).items()},
            leader_eligible,
        )


def _text(name: str, value: object) -> str:
    if not isinstance(value, str):
        raise TypeError(f"{name}: {type(value).__name__} (expected: str)")
    return value
