"""Takes a legacy node through the ready step, without which it could not start the next epoch (B4)."""

import contextlib
import dataclasses
import time
from typing import Optional

from .._errors import EpochEndedError, GatewayError
from .._member import ClusterMember
from .._model import ClusterStart, Node, Registration
from .._watch import ClusterView

_MAX_LEADER_WAIT = 1.0


class LegacyJoin:
    """A legacy node cannot discard a cluster, so it reports ready before it learns of its grant or its peers.

    The member keeps waiting between calls, because B4 can require it to stay connected for longer than one call.
    Only one thread at a time may wait.
    """

    def __init__(self, member: ClusterMember, timeout: float) -> None:
        """Waits for one attempt to register. If that fails, closes the member and raises the failure."""
        self.member = member
        self.result: Optional[Registration] = None
        """The node's grant or its ready peers, or None while it is waiting."""
        self._reported: Optional[ClusterStart] = None  # The start whose ready report may have been applied.
        loop = member._loop
        try:
            with contextlib.suppress(TimeoutError):
                member._wakeups.run(
                    member._wait(timeout, lambda: loop.latest or loop.notifier.outage, lambda: "the gateway")
                )
            if loop.latest is None:
                raise loop.notifier.outage or GatewayError("the registration has timed out", "DEADLINE_EXCEEDED")
        except BaseException:
            member.close()
            raise

    def peek(self) -> Optional[ClusterStart]:
        """Returns the start that :meth:`wait_until_ready` would report now, if there is one."""
        return None if self.member.state.is_terminal else self._reported or self.member._find_start()

    def wait_until_ready(self, deadline: float) -> Registration:
        """Raises a TimeoutError that states what the node is waiting for. ``deadline`` is a monotonic time."""
        while self.result is None:
            start = self._reported = self._reported or self.member.wait_for_start(timeout=_until(deadline))
            try:
                self.member.report_ready(start, timeout=_until(deadline))
            except EpochEndedError:
                self._reported = None  # The application has not seen this start, so the node can wait for the next one.
            else:
                self.result = dataclasses.replace(
                    self.member._loop.registration, is_bootstrap=start.is_bootstrap, members=start.members, leader=None
                )
        return self.result

    def wait_for_leader(self, deadline: float) -> Optional[Node]:
        """Legacy nodes expect the bootstrap node to lead (B6), but it can report that only after it is ready."""

        def has_leader(view: ClusterView) -> bool:
            return view.leader is not None and view.epoch == self.member._loop.member_of_epoch

        try:
            return self.member.wait_for_view(has_leader, timeout=min(_MAX_LEADER_WAIT, _until(deadline))).leader
        except TimeoutError:
            return None


def _until(deadline: float) -> float:
    return max(0.0, deadline - time.monotonic())
