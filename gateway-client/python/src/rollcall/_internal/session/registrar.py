"""Holds what a node tells the gateway when it registers, and sends that."""

import importlib.metadata
import threading
from typing import List, Optional

from rollcall._internal.base.description import NodeDescription
from rollcall._internal.base.model import Registration, Revision
from rollcall._internal.connection.calls import REGISTER_NODE, Calls, DueCheck
from rollcall.v1 import gateway_pb2 as pb

from . import local_processes
from .details import Details
from .incarnations import Incarnations

# Read at import time, because an upgrade of the installed package does not change the code of a running process.
try:
    _VERSION = importlib.metadata.version("rollcall-client")
except importlib.metadata.PackageNotFoundError:
    _VERSION = ""  # A copy of the sources that was not installed has no version.


class Registrar:
    """The content of one node's registrations. The session decides when they are sent. Thread-safe."""

    def __init__(self, calls: Calls, node_id: int, description: NodeDescription) -> None:
        self.calls = calls
        self.node_id = node_id
        self.details = Details(description)
        self.member_of_epoch = 0
        self.presented_epoch = 0
        """An epoch to present until the next registration. Unlike a member, the node may still enter a new epoch."""
        self.is_joining = False
        self.is_unready = False
        self.has_disk = False
        self.lists_nodes = True
        """Whether a registration's reply should list the other nodes. A node that has a watch does not need them."""
        self.latest: Optional[Registration] = None
        """The most recent successful registration, or None before the first one."""
        self.lock = threading.RLock()
        """Held while a registration or an update is sent, so that an older update cannot overtake a registration."""
        self._incarnations = Incarnations()
        self._incarnations_lock = threading.Lock()

    @property
    def registration(self) -> Registration:
        assert self.latest is not None, "the session has not registered yet"
        return self.latest

    @property
    def incarnation(self) -> int:
        return self._incarnations.current

    @property
    def listed_incarnations(self) -> List[int]:
        """The sessions that the gateway may list, or remember as members that may still be running."""
        return self._incarnations.listed(None if self.latest is None else self.latest.incarnation)

    @property
    def unsent_update(self) -> Optional[pb.NodeUpdate]:
        """The details that the gateway has not accepted yet, for the report of a failure."""
        if not self.details.is_pending:
            return None
        latest = self.details.latest
        host, port = latest.address
        return pb.NodeUpdate(ip_address=host, port=port, capabilities=latest.capabilities, metadata=latest.metadata)

    def mark_ready(self, incarnation: int, epoch: int) -> bool:
        """Makes later registrations declare that the node is a ready member of the epoch.

        ``incarnation`` is the session that sent the ready report. If a new session has begun since, this method changes
        nothing and returns False.
        """
        with self._incarnations_lock:
            if incarnation != self.incarnation:
                return False
            self.member_of_epoch, self.is_joining = epoch, False
            self._incarnations.forget_earlier()
            return True

    def renew_incarnation(self) -> None:
        with self._incarnations_lock:
            self._incarnations.renew()

    def accept(self, registration: Registration) -> None:
        """Makes a reply the latest registration."""
        self.latest = registration
        with self._incarnations_lock:
            if not self.is_joining:
                self._incarnations.forget_earlier()
        self.presented_epoch = 0

    def send(self, timeout: float, incarnation: int) -> Registration:
        with self.lock, self.details.sending() as description:
            is_joining = self.is_joining
            request = pb.RegisterNodeRequest(
                node_id=self.node_id,
                ip_address=description.address[0],
                port=description.address[1],
                capabilities=description.capabilities,
                metadata=description.metadata,
                incarnation=incarnation,
                has_disk=self.has_disk,
                member_of_epoch=self.member_of_epoch or self.presented_epoch,
                joining=is_joining,
                unready=self.is_unready and not is_joining,
                leader_ineligible=not description.leader_eligible,
                run=description.run or "",
                client_version=_VERSION,
                process=local_processes.own(),
                nodes_limit=None if self.lists_nodes else 0,
            )
            reply = self.calls.call(REGISTER_NODE, request, timeout)
            self.details.accepted_at = Revision._of(reply)
        return Registration._of(incarnation, reply)

    def heartbeat_request(self, check: Optional[DueCheck] = None) -> pb.HeartbeatRequest:
        request = pb.HeartbeatRequest(node_id=self.node_id, incarnation=self.incarnation)
        if check:
            request.enrollment_version, request.revocations_sha256 = check.version, check.revocations_sha256
        return request
