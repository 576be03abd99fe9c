"""Performs the ready step for a legacy node, because only a joining node can start the next epoch (B4)."""

import contextlib
import dataclasses
import time
from typing import Optional

from rollcall._internal.base.errors import EpochEndedError, GatewayError
from rollcall._internal.base.model import ClusterStart, Node, Registration
from rollcall._internal.watch.view import ClusterView
from rollcall._member import ClusterMember

_MAX_LEADER_WAIT = 1.0


class LegacyJoin:
    """Joins a legacy node to its cluster under the bootstrap policy ``when-empty``.

    Only one thread at a time may call the methods that wait.

    A legacy application cannot discard a cluster once it has started one. This class therefore reports the node as
    ready first, and only then reveals the grant or the peers to the application.

    When a call times out, the underlying ClusterMember stays registered and keeps waiting. Before the gateway starts a
    new epoch, it may require the node to have been connected for longer than the timeout of one call (B4).
    """

    def __init__(self, member: ClusterMember, timeout: float) -> None:
        """Waits for the result of the member's first attempt to register.

        If that attempt fails, closes the member and raises the error.
        """
        self.member = member
        self.result: Optional[Registration] = None
        """The registration with the node's bootstrap grant or its ready peers, or None while the node waits."""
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
        loop.registrar.lists_nodes = True  # A legacy node that repeats its registration reads its peers from the reply.

    def peek(self) -> Optional[ClusterStart]:
        """Returns whether the node could create or join the cluster now, or None if it must wait. Never blocks."""
        if self.member.state.is_terminal:
            return None
        return self._reported or self.member._find_start()

    def wait_until_ready(self, deadline: float) -> Registration:
        """Waits until the node can create or join the cluster, reports it as ready, and returns ``result``.

        ``deadline`` is a ``time.monotonic`` value. When it has passed, raises a TimeoutError that states what the node
        is waiting for.
        """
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
        """Waits briefly for a leader, and returns None if there is none.

        Legacy nodes expect the bootstrap node to be the leader from the start (B6). The wait is necessary because the
        bootstrap node can report itself as the leader only after it has become ready.
        """

        def has_leader(view: ClusterView) -> bool:
            return view.leader is not None and view.epoch == self.member._loop.registrar.member_of_epoch

        try:
            return self.member.wait_for_view(has_leader, timeout=min(_MAX_LEADER_WAIT, _until(deadline))).leader
        except TimeoutError:
            return None


def _until(deadline: float) -> float:
    return max(0.0, deadline - time.monotonic())
