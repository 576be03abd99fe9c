"""Sends the changes of a node's details in the background."""

import logging
from collections import deque
from typing import Callable, Optional

from rollcall._internal.base.errors import GatewayError
from rollcall._internal.base.model import Registration
from rollcall._internal.concurrent.worker import Worker
from rollcall._internal.connection.route import ADDRESS_LOST, AdvertisedAddress

from .registrar import Registrar
from .session_events import SessionNotifier

_log = logging.getLogger("rollcall")

# The seconds between two updates of the node's details, once the node has hit a rate limit. At this interval, updates
# use only half of a node's default write rate limit, and leave the other half for its ready reports and leader reports.
_THROTTLED_UPDATE_INTERVAL = 2.0


class Updates:
    """Sends updates on a thread of its own, so that a slow write delays no heartbeat.

    That thread never changes the session's state or calls the listener, but leaves its replies to the next heartbeat.
    """

    def __init__(
        self, registrar: Registrar, is_connected: Callable[[], bool], send_heartbeat_soon: Callable[[], None]
    ) -> None:
        self.worker = Worker(f"rollcall-update-{registrar.node_id}", self._send)
        self.replies: deque[Registration] = deque()
        self.is_throttled = False
        self.is_address_lost = False
        self.on_address_change: Callable[[], None] = lambda: None
        """Called on the session's thread whenever ``is_address_lost`` has changed."""
        self._registrar = registrar
        self._details = registrar.details
        self._is_connected = is_connected
        self._send_heartbeat_soon = send_heartbeat_soon
        self._address = AdvertisedAddress()
        self._address.is_lost(self._details.accepted_host)  # The machine may lose it before the first registration.

    def set_unready_reason(self, reason: str) -> None:
        """Publishes in the background why the member is unready. An empty reason removes the previous one."""
        if self._details.set_unready_reason(reason):
            self.send_soon()

    def send_soon(self) -> None:
        self.worker.start()
        self.worker.wake()

    def _send(self) -> Optional[float]:
        """Sends the node's latest details to the gateway. Runs on the session's update thread.

        During an outage, this method sends nothing until a heartbeat has succeeded.
        """
        registrar = self._registrar
        with registrar.lock:
            if not self._is_connected() or not self._details.is_pending:
                self.is_throttled = False
                return None
            try:
                self.replies.append(registrar.send(registrar.calls.timeout, registrar.registration.incarnation))
            except GatewayError as e:
                if e.code == "FAILED_PRECONDITION" or self._details.refusals:
                    # Wake the session's thread for a heartbeat. If the session has ended, the heartbeat's reply states
                    # why. If the gateway has refused the details, that thread tells the listener.
                    self._send_heartbeat_soon()
                self.is_throttled |= e.code == "RESOURCE_EXHAUSTED"
                raise
        # Send a heartbeat now, so that the gateway can still detect a crash quickly. The gateway treats a broken
        # heartbeat stream as a crash only if the lease was last renewed on that stream, and the update has just renewed
        # the lease through a separate call.
        self._send_heartbeat_soon()
        return _THROTTLED_UPDATE_INTERVAL if self.is_throttled else None

    def check_address(self, notifier: SessionNotifier) -> None:
        """Publishes the loss or the return of the node's address.

        The check concerns the address that the gateway lists, so after an update, the loss lasts until the gateway has
        accepted the new address.
        """
        host = self._details.accepted_host
        if self._address.is_lost(host) == self.is_address_lost:
            return
        self.is_address_lost = not self.is_address_lost
        if self._details.set_address_loss(ADDRESS_LOST.format(host) if self.is_address_lost else ""):
            self.send_soon()
        self.on_address_change()
        if self.is_address_lost:
            notifier.address_lost(host)
        else:
            _log.info("Node %s advertises an address of this machine again: %s", self._registrar.node_id, host)
