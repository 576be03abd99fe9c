"""Tracks which details a node must publish, and which details the gateway has."""

import contextlib
import threading
from collections import deque
from typing import Iterator, Mapping, Optional, Sequence, Tuple

from ._description import NodeDescription
from ._errors import GatewayError


class Details:
    """The address, capabilities and metadata of one node. Thread-safe."""

    def __init__(self, description: NodeDescription) -> None:
        self.latest = description
        self.refusals: deque[GatewayError] = deque()
        """The refused updates of which the listener has not been notified yet."""
        self._lock = threading.RLock()  # Never held during a call.
        self._accepted = description
        self._attempted = description
        self._is_in_doubt = False  # Whether a failed attempt may have replaced the accepted details.

    @property
    def is_pending(self) -> bool:
        with self._lock:
            return self._is_in_doubt or self.latest != self._accepted

    def change(
        self,
        address: Optional[Tuple[str, int]],
        capabilities: Optional[Sequence[str]],
        metadata: Optional[Mapping[str, str]],
    ) -> None:
        with self._lock:
            self.latest = NodeDescription.of(
                self.latest.address if address is None else address,
                self.latest.capabilities if capabilities is None else capabilities,
                self.latest.metadata if metadata is None else metadata,
                self.latest.leader_eligible,
            )

    @contextlib.contextmanager
    def sending(self) -> Iterator[NodeDescription]:
        """Yields the details to send, and records the outcome of the block. Blocks must not overlap."""
        sent = self._attempted = self.latest
        try:
            yield sent
        except BaseException as e:
            with self._lock:
                if not (isinstance(e, GatewayError) and refuses_details(e)):
                    self._is_in_doubt = True
                elif sent != self._accepted:
                    self.refusals.append(e)
                    if self.latest == sent:
                        self.latest = self._accepted
            raise
        with self._lock:
            self._accepted, self._is_in_doubt = sent, False

    def has_alternative_after(self, error: GatewayError) -> bool:
        """Returns whether the error applies only to details that the next attempt will not send."""
        return refuses_details(error) and self.latest != self._attempted


def refuses_details(error: GatewayError) -> bool:
    """Returns whether the gateway refused a registration because of the node's address, capabilities or metadata."""
    return error.code == "INVALID_ARGUMENT" or error.reason in ("TOO_MUCH_METADATA", "MEMORY_BUDGET_EXHAUSTED")
