"""The states and events of a session, and their delivery to the application."""

import enum
import functools
import logging
import threading
import time
from datetime import datetime, timezone
from typing import Callable, List, Optional, Set

from rollcall._internal.base import arguments
from rollcall._internal.base.errors import GatewayError, cause_of
from rollcall._internal.base.model import Registration
from rollcall._internal.concurrent.backoff import Failure
from rollcall._internal.connection.connections import Connections
from rollcall._internal.connection.route import ADDRESS_LOST
from rollcall._internal.credentials.credentials import Validity

_log = logging.getLogger("rollcall")


def replaced_cause(has_local_rival: bool) -> str:
    """Returns the cause of the state REPLACED, and its remedy."""
    if has_local_rival:
        return (
            "another client of this process has registered as this node. Clients with the same credentials or join"
            " token are one node; close the earlier client first, or enroll each in its own directory"
        )
    return (
        "another process has registered as this node. Two processes may share one credentials directory; give each its"
        " own, or only a join token"
    )


class SessionState(enum.Enum):
    """The state of a session. REPLACED, EVICTED, EPOCH_ENDED and CLOSED are terminal.

    DISCONNECTED means that the node was registered when the gateway last responded, but that heartbeats now fail.
    REJOINING means that the node has no valid registration. In both states, the session keeps retrying.
    """

    REGISTERED = "registered"
    DISCONNECTED = "disconnected"
    REJOINING = "rejoining"
    REPLACED = "replaced"
    EVICTED = "evicted"
    EPOCH_ENDED = "epoch_ended"
    CLOSED = "closed"

    @property
    def is_terminal(self) -> bool:
        return self not in (SessionState.REGISTERED, SessionState.DISCONNECTED, SessionState.REJOINING)


def describe_end(state: SessionState, has_local_rival: bool) -> str:
    """Completes the sentence "The session ..." for a terminal state."""
    cause = replaced_cause(has_local_rival)
    return f"has ended with state {state.value}" + (f": {cause}" if state is SessionState.REPLACED else "")


class SessionListener:
    """Receives the events of a session.

    Callbacks run on the session's thread, or on the application thread whose call caused the event. Callbacks must
    return quickly, because a running callback delays heartbeats.

    If a callback raises an exception, the exception is logged and then ignored. On the session's thread, even
    SystemExit is ignored, because ``sys.exit`` would terminate only that thread. On an application thread, SystemExit
    and KeyboardInterrupt propagate to the application. If that happens during ``register``, the node is removed from
    the gateway before the exception propagates.

    To stop the program from a callback, set a ``threading.Event`` for which the main thread waits.
    """

    def registered(self, registration: Registration) -> None:
        """Called after each registration. The epoch, the session id and ``is_bootstrap`` may have changed.

        An ordinary ``update`` does not cause this call, so this method may call ``update`` without starting a loop.
        """

    def lease_lost(self) -> None:
        """Called when the gateway states that the session has expired or is unknown.

        Peers may have treated the node as failed. The node then registers again.

        The client never concludes from elapsed time alone that its lease has expired, because the gateway may be down,
        and that time does not count against a lease (T4). A node that cannot reach the gateway therefore receives this
        event only after it has reconnected.
        """

    def outage(self, cause: Failure) -> None:
        """Called when a heartbeat or a registration fails. The session keeps retrying.

        During an outage, this method is called only once for each distinct error.
        """

    def recovered(self) -> None:
        """Called when the gateway responds again after an outage."""

    def update_refused(self, cause: GatewayError) -> None:
        """Called when the gateway has refused the details of an update, for example because of ``quota-metadata``.

        The node returns to the last accepted details, unless a newer update is waiting.
        """

    def credentials_expire_soon(self, path: str, expires_at: datetime) -> None:
        """Called when the client certificate or the token is about to expire.

        That is the case when the time until the expiry is both less than a tenth of the total lifetime and less than a
        day.
        """

    def address_lost(self, host: str) -> None:
        """Called once when this machine loses the IP address that the node advertises.

        The address is checked before each heartbeat, also during an outage. The method is not called for a host name,
        or for an address that the machine has never had. The node keeps advertising the address until the application
        calls ``update``.

        Until then, or until the address returns, a member is unready (B9). For any other node, the cluster's status
        shows a warning.
        """

    def replaced(self) -> None:
        """Called when another process has registered as this node. This process must stop acting as the node."""

    def evicted(self) -> None:
        """Called when an operator has evicted or revoked the node."""

    def epoch_ended(self) -> None:
        """Called when the cluster that this node is a member of is no longer the namespace's cluster (B5, B7).

        The session has ended. The application must leave that cluster before it registers as a new node.
        """


def checked_listener(listener: Optional[SessionListener]) -> SessionListener:
    """Returns ``listener`` after validating it. For None, returns a listener that does nothing.

    Raises TypeError if ``listener`` cannot be used as a SessionListener.
    """
    return SessionListener() if listener is None else arguments.listener(listener, SessionListener)


class SessionNotifier:
    """Tracks a session's outages, logs its events and calls its listener.

    ``on_event`` runs before each of the listener's callbacks, and must neither block nor raise.
    """

    def __init__(
        self, node_id: int, listener: SessionListener, session_thread: threading.Thread, on_event: Callable[[], None]
    ) -> None:
        self.last_response_at = 0.0
        self.disconnected_since: Optional[datetime] = None
        self.outage: Optional[Failure] = None
        """The latest failure of the current outage, or None if the gateway is responding."""
        self._node_id = node_id
        self._listener = listener
        self._session_thread = session_thread
        self._on_event = on_event
        self._reported_errors: Set[str] = set()  # The errors already reported during the current outage.
        self._warned: List[Validity] = []

    def registered(self, registration: Registration) -> None:
        self._notify(lambda: self._listener.registered(registration))

    def lease_lost(self) -> None:
        _log.warning("Node %s has lost its lease", self._node_id)
        self._notify(self._listener.lease_lost)

    def update_refused(self, cause: GatewayError) -> None:
        _log.warning("The gateway refused an update of node %s, so the update is discarded: %s", self._node_id, cause)
        self._notify(lambda: self._listener.update_refused(cause))

    def session_ended(self, state: SessionState, description: str) -> None:
        _log.warning("The session of node %s %s", self._node_id, description)
        callbacks = {
            SessionState.REPLACED: self._listener.replaced,
            SessionState.EVICTED: self._listener.evicted,
            SessionState.EPOCH_ENDED: self._listener.epoch_ended,
        }
        self._notify(callbacks[state])

    def record_failure(self, cause: Failure) -> None:
        self.outage = cause
        if self.disconnected_since is None:
            self.disconnected_since = datetime.now(timezone.utc)
        if cause_of(cause) not in self._reported_errors:
            self._reported_errors.add(cause_of(cause))
            _log.warning("A call from node %s to the gateway failed; retrying: %s", self._node_id, cause)
            self._notify(lambda: self._listener.outage(cause))

    def record_response(self) -> None:
        self.last_response_at = time.time()
        if self._reported_errors:
            self._reported_errors.clear()
            self.outage = self.disconnected_since = None
            _log.info("Node %s has reconnected to the gateway", self._node_id)
            self._notify(self._listener.recovered)

    def warn_about_expiry(self, connections: Connections) -> None:
        current = (connections.certificate_validity, connections.token.validity())
        expiring = [validity for validity in current if validity is not None and validity.expires_soon()]
        for validity in expiring:
            if validity not in self._warned:
                path, expires_at = str(validity.path), validity.expires_at
                _log.warning("%s has not been renewed yet, and is valid only until %s", path, expires_at.isoformat())
                self._notify(functools.partial(self._listener.credentials_expire_soon, path, expires_at))
        self._warned = expiring

    def address_lost(self, host: str) -> None:
        _log.warning("Node %s is unreachable, because %s", self._node_id, ADDRESS_LOST.format(host))
        self._notify(lambda: self._listener.address_lost(host))

    def _notify(self, callback: Callable[[], None]) -> None:
        self._on_event()
        try:
            callback()
        except BaseException as e:  # pylint: disable=broad-except
            if not isinstance(e, Exception) and threading.current_thread() is not self._session_thread:
                raise
            _log.exception("The session listener of node %s raised an exception; the session continues", self._node_id)
