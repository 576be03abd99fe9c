"""Tracks a node's details, which are its address, capabilities and metadata.

The module keeps both the details that the application set last and those that the gateway has accepted.
"""

import contextlib
import dataclasses
import logging
import threading
from collections import deque
from typing import Iterator, Mapping, Optional, Sequence, Tuple

from rollcall._internal.base.description import NodeDescription, printable_message
from rollcall._internal.base.errors import GatewayError
from rollcall._internal.base.model import Revision

_log = logging.getLogger("rollcall")
_UNREADY_REASON_KEY = "rollcall.unready-reason"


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
        # Whether the details have ever been updated. If they have not, every backup of the gateway has the same
        # details, so they need not be sent again after a restore.
        self._has_changed = False
        self.accepted_at: Optional[Revision] = None
        self._own_reason = ""  # The reason that the application has given for being unready.
        self._address_loss = ""  # While this text is set, it is published instead of the application's reason.

    @property
    def accepted(self) -> NodeDescription:
        return self._accepted

    @property
    def accepted_host(self) -> str:
        return self._accepted.address[0]

    def on_heartbeat(self, current: Revision, known: Optional[Revision]) -> bool:
        """Returns whether the details must be sent again, because the gateway may have lost the last update.

        The update may be lost if the heartbeat's revision, ``current``, is from another registry or branch, or is older
        than the revision at which the update was accepted. That happens when a backup is restored. ``known`` is the
        value that ``accepted_at`` had when the heartbeat was sent.
        """
        with self._lock:
            if known is None or known is not self.accepted_at or not self._has_changed:
                return False
            is_same_history = (current.registry_id, current.branch) == (known.registry_id, known.branch)
            may_be_lost = not is_same_history or current.number < known.number
            self._is_in_doubt |= may_be_lost
            return may_be_lost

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
            changed = NodeDescription.of(
                self.latest.address if address is None else address,
                self.latest.capabilities if capabilities is None else capabilities,
                self.latest.metadata if metadata is None else metadata,
                self.latest.leader_eligible,
                self.latest.run,
            )
            self._replace(changed, self.latest.metadata.get(_UNREADY_REASON_KEY, ""))

    def set_unready_reason(self, reason: str) -> bool:
        """Sets the text that explains why the node is unready, and returns whether the details have changed.

        The text is published as metadata, and is kept when the application later replaces its own metadata.
        """
        with self._lock:
            self._own_reason = printable_message(reason)
            return self._publish_reason()

    def set_address_loss(self, text: str) -> bool:
        """Like :meth:`set_unready_reason`, for the loss of the address. An empty text restores the previous reason."""
        with self._lock:
            self._address_loss = text
            return self._publish_reason()

    def _publish_reason(self) -> bool:
        previous = self.latest
        self._replace(previous, self._address_loss or self._own_reason)
        return self.latest != previous

    def _replace(self, description: NodeDescription, reason: str) -> None:
        self.latest = _with_reason(description, reason)
        self._has_changed |= self.latest != self._accepted

    @contextlib.contextmanager
    def sending(self) -> Iterator[NodeDescription]:
        """Yields the latest details to a ``with`` block that sends them, and records whether the gateway accepted them.

        Only one such block may run at a time.
        """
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
        """Returns whether a registration that failed with ``error`` is worth retrying with other details.

        That is the case if the gateway refused the details that were sent, and the node now has different ones.
        """
        return refuses_details(error) and self.latest != self._attempted


def _with_reason(description: NodeDescription, reason: str) -> NodeDescription:
    metadata = {key: value for key, value in description.metadata.items() if key != _UNREADY_REASON_KEY}
    if reason:
        try:
            return dataclasses.replace(description, metadata={**metadata, _UNREADY_REASON_KEY: reason})
        except ValueError as e:
            _log.warning("The metadata has no room for the reason why the node is unready: %s", e)
    return dataclasses.replace(description, metadata=metadata)


def refuses_details(error: GatewayError) -> bool:
    """Returns whether the gateway refused a registration because of the node's address, capabilities or metadata."""
    return error.code == "INVALID_ARGUMENT" or error.reason in ("TOO_MUCH_METADATA", "MEMORY_BUDGET_EXHAUSTED")
