"""Requests a new epoch from the gateway while a joining node has no member through which it could join (B4).

Members whose leases have expired may still be running. Before it starts a new epoch, the gateway therefore asks this
node to check whether their processes still exist on this machine, and whether they still accept TCP connections.
"""

import logging
import math
import threading
import time
from typing import Callable, List, NamedTuple, Optional, Tuple

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.connection.calls import REQUEST_EPOCH, Calls
from rollcall._internal.watch.view import ClusterView
from rollcall.v1 import gateway_pb2 as pb

from . import local_processes
from .member_probe import ProbeResult, probe_all
from .own_server import OwnServer
from .session_loop import SessionLoop
from .start_finder import is_stalled

_log = logging.getLogger("rollcall")
_MIN_PAUSE = 2.0
_PAUSE_PER_NODE = 0.05  # All waiting nodes together then use a tenth of the namespace's default write rate.


class _Wait(NamedTuple):
    """The state of a node that waits for a new epoch. If a field changes, the request is repeated at once."""

    incarnation: int
    has_live_member: bool


class EpochRequester:
    """Requests the next epoch on a background thread, which runs only while the node cannot join.

    Thread-safe; only :meth:`close` blocks.
    """

    def __init__(self, calls: Calls, loop: SessionLoop, view: Callable[[], Optional[ClusterView]]) -> None:
        self._calls = calls
        self._loop = loop
        self._view = view
        self._presumed_running_until = time.monotonic()  # A node timeout after the last successful probe.
        # The members that have accepted a probe of this node, but that the gateway does not show as such. The report
        # may have been lost.
        self._unrecorded: List[pb.ProbeTarget] = []
        self._changed = threading.Condition()  # Guards the fields below, and is never held during a call.
        self._wait: Optional[_Wait] = None
        self._pause = _MIN_PAUSE
        self._response = pb.RequestEpochResponse()
        self._responded_at = 0.0
        self._thread: Optional[threading.Thread] = None

    def on_change(self) -> None:
        """Must be called whenever the session or the view has changed."""
        with self._changed:
            registration, view, wait = self._loop.latest, self._view(), None
            is_new_node = not self._loop.registrar.member_of_epoch and not self._loop.state.is_terminal
            if is_new_node and registration and view and is_stalled(registration, view):
                has_live_member = any(node.leader_eligible and not node.joining for node in view.nodes.values())
                wait = _Wait(registration.incarnation, has_live_member)
                self._pause = max(_MIN_PAUSE, _PAUSE_PER_NODE * len(view.all_nodes))
            if wait != self._wait:
                self._wait, self._response = wait, pb.RequestEpochResponse()
                self._changed.notify_all()
            if wait and self._thread is None:
                thread = threading.Thread(target=self._run, name=f"rollcall-epoch-{self._loop.node_id}", daemon=True)
                thread.start()
                self._thread = thread

    def describe_wait(self) -> Optional[str]:
        """Returns why the gateway has not started the next epoch, or None if it has not stated a reason.

        The text completes the sentence "The node is waiting for".
        """
        with self._changed:
            response = self._response
            left = response.time_left_ms / 1000 - (time.monotonic() - self._responded_at)
        time_left = f" ({math.ceil(left)} s left)" if left > 0 else ""
        return f"{response.waiting_for}{time_left}; {response.remedy}" if response.waiting_for else None

    def close(self) -> None:
        """Waits for the background thread to terminate. Call this only after the SessionLoop has ended."""
        self.on_change()
        thread = self._thread
        if thread is not None:
            thread.join()

    def _run(self) -> None:
        while True:
            with self._changed:
                wait = self._wait
                if wait is None:
                    self._thread = None
                    return
            response = self._try_request(wait)
            with self._changed:
                if wait == self._wait:
                    self._response, self._responded_at = response, time.monotonic()
                    self._changed.wait(min(self._pause, response.time_left_ms / 1000 or math.inf))

    def _try_request(self, wait: _Wait) -> pb.RequestEpochResponse:
        """Requests the next epoch. If the request fails, logs the error and returns an empty response."""
        try:
            return self._request(wait)
        except (GatewayError, CredentialsError) as e:
            _log.debug("Node %s could not request the next epoch: %s", self._loop.node_id, e)
        except Exception:  # pylint: disable=broad-except
            if not self._loop.state.is_terminal:
                _log.exception("Node %s could not request the next epoch; retrying", self._loop.node_id)
        return pb.RequestEpochResponse()

    def _request(self, wait: _Wait) -> pb.RequestEpochResponse:
        response = self._send(wait, pb.RequestEpochRequest())
        killed = [process for process in response.to_check if local_processes.has_ended(process)]
        alive = next((process for process in response.to_check if process not in killed), None)
        if killed:
            response = self._send(wait, pb.RequestEpochRequest(killed=killed))
        if alive and response.waiting_for:
            response.remedy = (
                f"if the process of node {alive.node_id}, which has PID {alive.pid} on this machine, is paused or no"
                " longer needed, resume it or kill it"
            )
            return response
        return self._probe(wait, response) if response.to_probe else response

    def _probe(self, wait: _Wait, response: pb.RequestEpochResponse) -> pb.RequestEpochResponse:
        results = probe_all(
            response.to_probe, OwnServer.of(self._loop.accepted_description), lambda: wait != self._wait
        )
        running = [member for member, result in results if result is ProbeResult.ACCEPTED]
        own = [member for member, result in results if result is ProbeResult.OWN]
        if running:
            self._presumed_running_until = time.monotonic() + self._loop.registration.node_timeout
        self._unrecorded = [
            member
            for member in response.to_probe
            if not member.has_accepted and member not in own and (member in running or member in self._unrecorded)
        ]
        if self._unrecorded or own:
            reply = self._send(wait, pb.RequestEpochRequest(accepted=self._unrecorded, own=own))
            if own and not running:
                # The gateway no longer lists those members, so the others have a new probe_id.
                response, results = reply, [(member, result) for member, result in results if member in reply.to_probe]
        if running:
            return _waiting_for(response, running[0], ", for as long as {} accepts connections on port {}")
        return self._report_gone(wait, response, results) if response.to_probe else response

    def _report_gone(
        self, wait: _Wait, response: pb.RequestEpochResponse, results: List[Tuple[pb.ProbeTarget, ProbeResult]]
    ) -> pb.RequestEpochResponse:
        """Reports that none of the members accepts connections, unless one may only be paused or briefly cut off."""
        may_be_running = False
        for member, result in results:
            is_in_doubt = (member.has_accepted or member in self._unrecorded) and result is not ProbeResult.REFUSED
            may_be_running |= is_in_doubt or not member.has_exited
            if is_in_doubt and not member.has_exited:
                condition = ", or for {} to refuse connections on port {}, where it may be paused"
                return _waiting_for(response, member, condition)
        # No expired member has accepted a connection this time. Tell the gateway that they are gone only when a whole
        # node timeout has passed since the last successful probe. Members that are running but cut off from the gateway
        # may be probed thousands of times, and one brief network fault during a probe must not end their epoch.
        response.time_left_ms = int((self._presumed_running_until - time.monotonic()) * 1000) if may_be_running else 0
        if response.time_left_ms > 0 or wait != self._wait or len(results) < len(response.to_probe):
            return _waiting_for(response, response.to_probe[0], "")
        refusing = [member.node_id for member, result in results if result is ProbeResult.REFUSED]
        return self._send(wait, pb.RequestEpochRequest(probe_id=response.probe_id, refusing_node_ids=refusing))

    def _send(self, wait: _Wait, request: pb.RequestEpochRequest) -> pb.RequestEpochResponse:
        request.node_id = self._loop.node_id
        request.incarnation = wait.incarnation
        request.connected_ms = int(self._loop.connected_for * 1000)
        response: pb.RequestEpochResponse = self._calls.call(REQUEST_EPOCH, request)
        return response


def _waiting_for(response: pb.RequestEpochResponse, member: pb.ProbeTarget, condition: str) -> pb.RequestEpochResponse:
    """``condition`` is the rest of the sentence, and may have placeholders for the member's host and port."""
    event = (
        f"the server that node {member.node_id} has left behind to stop"
        if member.has_exited
        else f"the process that last served as node {member.node_id} to reconnect to the gateway"
    )
    response.waiting_for = event + condition.format(member.host, member.port)
    return response
