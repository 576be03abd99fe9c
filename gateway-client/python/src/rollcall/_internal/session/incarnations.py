"""Chooses a node's session ids, and remembers those for which the gateway may hold a record."""

import secrets
from typing import List, Optional, Tuple

_MAX_EARLIER = 15  # The gateway remembers a node's last 16 sessions (T2).


class Incarnations:
    """The session ids of one node. Any thread may read them, but only one at a time may change them.

    The client cannot know which of its earlier sessions the gateway has recorded as a member, because the reply to a
    registration or to a ready report may have been lost.
    """

    def __init__(self) -> None:
        self.current = _fresh()
        self._earlier: Tuple[int, ...] = ()

    def renew(self) -> None:
        self._earlier = (self.current, *self._earlier)[:_MAX_EARLIER]
        self.current = _fresh()

    def forget_earlier(self) -> None:
        """Must be called when the gateway has accepted the current session as a member, which supersedes the others."""
        self._earlier = ()

    def listed(self, registered: Optional[int]) -> List[int]:
        """Returns the ids, newest first. ``registered`` is that of the latest registration that has had a reply."""
        return list(dict.fromkeys([self.current, *self._earlier, registered or self.current]))


def _fresh() -> int:
    return secrets.randbelow((1 << 64) - 1) + 1
