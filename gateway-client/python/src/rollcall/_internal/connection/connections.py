"""Manages the connections to the gateway addresses. All calls go to one preferred address until that address fails."""

import hashlib
import logging
import os
import threading
import time
from typing import Callable, Dict, List, Optional, Sequence, Set, Tuple
from urllib.parse import quote

import grpc

from rollcall._internal.base.errors import CredentialsError, GatewayError
from rollcall._internal.base.hosts import Endpoint, HostAddresses, address
from rollcall._internal.base.keepalive import keepalive_options
from rollcall._internal.concurrent.backoff import jitter
from rollcall._internal.credentials.credentials import Identity, NodeCredentials, TlsMaterial, Validity
from rollcall._internal.credentials.files import file_stamp
from rollcall._internal.credentials.tokens import FileToken, SuppliedToken, Token

from .proxy import channel_options, proxy_for

_log = logging.getLogger("rollcall")

FAILBACK_DELAY_SECONDS = 300.0
_OPTIONS = [
    # Send a keepalive ping every 30 s while a call is open, so that a watch detects a dead gateway. The interval must
    # be at least 10 s, because the gateway does not permit more frequent pings.
    *keepalive_options(interval=30, timeout=10).items(),
    ("grpc.max_receive_message_length", 16 << 20),
    ("grpc.service_config_disable_resolution", 1),
    ("grpc.enable_retries", 0),
    # Give each channel its own TCP connection. By default, channels to the same address share a connection, so closing
    # one channel would leave the connection open.
    ("grpc.use_local_subchannel_pool", 1),
]


def preference_order(targets: List[str], identity: str) -> List[str]:
    """Returns the gateway addresses in this client's order of preference, computed by rendezvous hashing.

    ``identity`` is the client's SPIFFE ID. Each identity gets its own order, so nodes spread evenly over the targets
    without a coordinator. If a target fails, the nodes that used it spread over all the remaining targets. The Java
    client computes the same order.
    """
    return sorted(targets, key=lambda target: hashlib.sha256(f"{identity} {target}".encode()).digest(), reverse=True)


def _host(target: str) -> HostAddresses:
    return HostAddresses(target, proxy_for(target) is not None)


class Connection:
    """A gRPC channel to one gateway address. Thread-safe.

    The channel keeps the client certificate that it was created with. When the certificate file changes or the channel
    breaks, the connection is *retired*: it gets no new calls, and closes once its unary calls have completed.
    """

    def __init__(self, endpoint: Endpoint, channel: grpc.Channel, token: Token) -> None:
        self.endpoint = endpoint
        self.target = str(endpoint)
        self.channel = channel
        self.has_responded = False
        self.missed_deadlines = 0
        self._first_call_at: Optional[float] = None
        self._token = token
        self._lock = threading.Lock()
        self._calls = 0
        self._streams: Dict[grpc.Call, Optional[threading.Event]] = {}
        self._is_retired = False

    @property
    def is_retired(self) -> bool:
        return self._is_retired

    def failure(self, error: grpc.RpcError) -> GatewayError:
        """Converts the gRPC error of a call or stream on this connection into a GatewayError."""
        if isinstance(self._token, SuppliedToken) and error.code() == grpc.StatusCode.UNAUTHENTICATED:
            self._token.on_refused()
        return GatewayError._of(error, self.target, self._token.path)

    @property
    def age(self) -> float:
        """The seconds since the first call on this channel. gRPC opens the TCP connection only at that call."""
        return 0.0 if self._first_call_at is None else time.monotonic() - self._first_call_at

    def prepare_call(self, needs_token: bool) -> Tuple[Tuple[str, str], ...]:
        """Returns the metadata of a call that is about to be sent."""
        if self._first_call_at is None:
            self._first_call_at = time.monotonic()
        return (self._token.header(),) if needs_token else ()

    def begin_call(self) -> None:
        """Counts a call as in flight until the caller's ``with connection:`` block exits.

        Even after :meth:`retire`, the connection stays open as long as any call is in flight.
        """
        with self._lock:
            self._calls += 1

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        with self._lock:
            self._calls -= 1
            is_last = self._is_retired and self._calls == 0
        if is_last:
            self.channel.close()

    def track_stream(self, stream: grpc.Call, moved: Optional[threading.Event] = None) -> None:
        """Registers a stream so that :meth:`retire` cancels it.

        For a watch stream, also pass an event as ``moved``. If :meth:`move_watches` cancels the stream to move the
        watch to another connection, it sets that event first.
        """
        with self._lock:
            self._streams[stream] = moved
            retired = self._is_retired
        if retired:
            stream.cancel()

    def untrack_stream(self, stream: grpc.Call) -> None:
        with self._lock:
            self._streams.pop(stream, None)

    def move_watches(self) -> None:
        """Cancels the watch streams, so that the watches resume on the preferred connection.

        Each stream's ``moved`` event is set first, so that its watch knows why the stream has ended.
        """
        with self._lock:
            streams = list(self._streams.items())
        for stream, moved in streams:
            if moved is not None:
                moved.set()
                stream.cancel()

    def retire(self) -> None:
        """Cancels the connection's streams, and closes the connection once its unary calls have completed."""
        with self._lock:
            self._is_retired = True
            streams = list(self._streams)
            is_idle = self._calls == 0
        for stream in streams:
            stream.cancel()
        if is_idle:
            self.channel.close()


class Connections:
    """Opens connections on demand, using the current content of the credential files. Thread-safe."""

    def __init__(
        self,
        targets: List[str],
        credentials: NodeCredentials,
        server_name: Optional[str],
        supplied: Optional[SuppliedToken] = None,
    ) -> None:
        self._creator_pid = os.getpid()
        self._credentials = credentials
        self._server_name = server_name
        self._stamp = credentials._stamp()
        files = credentials._resolved()
        # If the node is enrolled, reloaded credential files are accepted even if they have expired, because the client
        # renews them before its next call.
        self._is_enrolled = credentials._enrolled_directory() is not None
        self._supplied = supplied
        self._token: Token = supplied or FileToken(files.token)
        self._token.header()
        # Accept a certificate that appears to have expired. This machine's clock may be wrong, so the gateway decides.
        self._material = files._read(may_be_expired=True)
        self._targets = preference_order(targets, self._material.identity.uri)
        self._lock = threading.Lock()
        self._hosts = {target: _host(target) for target in targets}
        self._open: Dict[Endpoint, Connection] = {}
        self._preferred = 0
        # If the preferred target is a host name with several IP addresses, a timeout makes the client try them one by
        # one. This list holds the addresses that remain to be tried, and is empty before such a timeout. They are tried
        # from last to first, because the attempt that timed out most likely went to the first.
        self._alternatives: List[Endpoint] = []
        self._reported_stamp: Optional[object] = None
        self._failback_timer: Optional[threading.Timer] = None
        self.failbacks = 0
        """How often the client has returned to its first address, which cancels the streams to the previous one."""
        self._is_closed = False
        self._health_check: Callable[[Connection], bool] = lambda connection: False
        if supplied is not None:
            supplied.start()

    def reopen(self) -> "Connections":
        """Returns new connections with the same settings, even after :meth:`close`. Raises CredentialsError."""
        supplied = None if self._supplied is None else self._supplied.copy()
        return Connections(self.targets, self._credentials, self._server_name, supplied)

    def credentials_stamp(self) -> object:
        """Returns a value that changes when the certificate, key, CA or token is replaced or modified."""
        token = file_stamp(self._credentials.token) if self._supplied is None else self._supplied.changes
        return self._credentials._stamp(), token

    @property
    def identity(self) -> Identity:
        return self._material.identity

    @property
    def targets(self) -> List[str]:
        return list(self._hosts)

    @property
    def credentials(self) -> NodeCredentials:
        return self._credentials

    @property
    def server_name(self) -> Optional[str]:
        return self._server_name

    @property
    def token(self) -> Token:
        return self._token

    @property
    def certificate_validity(self) -> Validity:
        return self._material.validity

    @property
    def is_closed(self) -> bool:
        return self._is_closed

    @property
    def is_inherited(self) -> bool:
        """Whether this process is a fork of the process that created the client.

        A forked process shares its parent's sockets and sessions, but has none of the threads. Check this property
        before acquiring a lock, because a lock that another thread held during the fork is never released.
        """
        return os.getpid() != self._creator_pid

    def require_own_process(self) -> None:
        if self.is_inherited:
            raise RuntimeError(
                f"this client belongs to process {self._creator_pid} and cannot be used after a fork;"
                " start the worker process with the method 'spawn', and create a new client there"
            )

    def set_health_check(self, health_check: Callable[[Connection], bool]) -> None:
        """Sets the function that tests, after a failover, whether the first address works again."""
        self._health_check = health_check

    def count_untried(self, connection: Connection, tried: Set[Endpoint], lookup_timeout: float) -> int:
        """Returns the number of addresses that a call can still try, counting the given connection's address.

        A host name can have several IP addresses, which are known only after a DNS lookup. If the first lookup of the
        connection's host name is still in progress, this method waits for it for up to ``lookup_timeout`` seconds.
        """
        if own := self._hosts.get(connection.endpoint.target):  # The address may have been replaced in the meantime.
            own.await_first_lookup(lookup_timeout)
        with self._lock:
            endpoints = set(self._alternatives)
        for target, host in self._hosts.items():
            if Endpoint(target, target) not in tried:
                endpoints.update([Endpoint(target, target), *host.alternatives()])
        return len(endpoints - tried | {connection.endpoint})

    def _preferred_endpoint(self) -> Endpoint:
        target = self._targets[self._preferred]
        return self._alternatives[-1] if self._alternatives else Endpoint(target, target)

    def preferred(self) -> Connection:
        """Returns the connection for the next call, to be used in a ``with`` block. Raises ValueError after close()."""
        self.require_own_process()
        with self._lock:
            if self._is_closed:
                raise ValueError("the client is closed")
            retired = self._reload_credentials()
            connection = self._connection_to(self._preferred_endpoint())
            connection.begin_call()
        for old in retired:
            old.retire()
        return connection

    def reload(self) -> None:
        """Applies changed credential files without waiting for the next call. Streams reopen with the new files."""
        with self._lock:
            retired = self._reload_credentials()
        for old in retired:
            old.retire()

    def has_renewed_since(self, connection: Connection) -> bool:
        """Returns whether an enrolled directory has newer credentials than those of the connection."""
        self.reload()
        return connection._token is not self._token

    def follow(self, targets: Sequence[str]) -> None:
        """Replaces the gateway addresses with those that the gateway sent with renewed credentials.

        If the current address is still listed, the client keeps using it even if a new address ranks higher, because
        the gateway at the new address may not be running yet.
        """
        with self._lock:
            preferred = self._targets[self._preferred]
            self._hosts = {target: self._hosts.get(target) or _host(target) for target in targets}
            self._targets = preference_order(list(self._hosts), self.identity.uri)
            if preferred in targets:
                self._preferred = self._targets.index(preferred)
            else:
                self._preferred, self._alternatives = 0, []
            self._schedule_failback()
            retired = [self._open.pop(endpoint) for endpoint in list(self._open) if endpoint.target not in targets]
        for old in retired:
            old.retire()

    def _reload_credentials(self) -> List[Connection]:
        stamp = self._credentials._stamp()
        if stamp == self._stamp:
            return []
        files = self._credentials._resolved()
        try:
            material = files._read(may_be_expired=self._is_enrolled)
        except CredentialsError as e:
            # The credential files are invalid or partly written. Keep the existing connections, and read the files
            # again on the next call.
            if stamp != self._reported_stamp:
                _log.warning("Cannot use the new credentials; keeping the previous ones: %s", e)
                self._reported_stamp = stamp
            return []
        if material.identity != self._material.identity:
            _log.warning(
                "Cannot use the new credentials; keeping the previous ones: %s now contains the identity %s,"
                " but a running client cannot change its identity from %s",
                self._credentials.certificate,
                material.identity.uri,
                self._material.identity.uri,
            )
            self._stamp = stamp
            return []
        if self._credentials._stamp() != stamp:
            return []  # The files changed while they were being read. The next call reads them again.
        self._stamp = stamp
        if material == self._material:
            return []
        self._material = material
        if self._supplied is None and files.token != self._token.path:
            self._token = FileToken(files.token)
        retired = list(self._open.values())
        self._open = {}
        return retired

    def _connection_to(self, endpoint: Endpoint) -> Connection:
        if endpoint not in self._open:
            self._hosts[endpoint.target].refresh()
            self._open[endpoint] = Connection(endpoint, self._new_channel(endpoint), self._token)
        return self._open[endpoint]

    def _new_channel(self, endpoint: Endpoint) -> grpc.Channel:
        material: TlsMaterial = self._material
        options: List[Tuple[str, object]] = [*_OPTIONS, *channel_options(proxy_for(endpoint.target))]
        if self._server_name or endpoint.is_resolved:
            options.append(("grpc.ssl_target_name_override", self._server_name or address(endpoint.target)[0]))
        return grpc.secure_channel(
            f"dns:///{quote(endpoint.address, ':[]')}",  # gRPC would mistake a host such as "xds" for a scheme.
            grpc.ssl_channel_credentials(material.ca_certificates, material.key, material.certificate),
            options,
        )

    def fail_over_from(self, connection: Connection, is_dead: bool, try_each_address: bool = False) -> None:
        """Switches to the next address, unless another caller has already failed over from this connection.

        If ``try_each_address`` is true and the failed target is a host name with several IP addresses, the client tries
        each of those addresses before it moves to the next target.

        If ``is_dead`` is true, the connection is also discarded, so that the next call to its address opens a new
        channel. Reusing the channel would be slow, because grpcio 1.51 takes many seconds to reconnect, whatever the
        backoff settings. The old channel would also be slow to notice a changed IP address, because by default grpcio
        resolves a channel's host name at most once every 30 s.
        """
        failed = connection.endpoint
        with self._lock:
            if self._open.get(self._preferred_endpoint()) is connection:
                if failed.is_resolved:
                    self._alternatives.pop()
                    is_dead = True  # The address may have left the DNS record, in which case it is never used again.
                elif try_each_address:
                    self._alternatives = self._hosts[failed.target].alternatives()
                if not self._alternatives:
                    self._preferred = (self._preferred + 1) % len(self._targets)
                    self._schedule_failback()
                self._hosts[failed.target].refresh()
            is_dead = is_dead and self._open.get(failed) is connection
            if is_dead:
                del self._open[failed]
        if is_dead:
            connection.retire()

    def discard_unanswered(self) -> None:
        """Closes the connections that have timed out without ever responding, except for the preferred one.

        The client no longer uses them, but gRPC would keep trying to connect them.
        """
        with self._lock:
            others = [each for each in self._open.values() if each.endpoint != self._preferred_endpoint()]
            left = [each for each in others if each.missed_deadlines and not each.has_responded]
            for connection in left:
                del self._open[connection.endpoint]
        for connection in left:
            connection.retire()

    def move_watches_to(self, connection: Connection) -> None:
        """Moves all watches to a connection that has just served a call, if it is the preferred one.

        A watch has no deadline, so it cannot detect a frozen gateway. It therefore moves to whichever gateway answers
        the client's heartbeats and other calls. The previous connections stay open, so that the client can return to a
        gateway that was only slow without a new handshake.
        """
        with self._lock:
            if self._open.get(self._preferred_endpoint()) is not connection:
                return
            others = [each for each in self._open.values() if each is not connection]
        for other in others:
            other.move_watches()

    def dial_alternatives_to(self, connection: Connection) -> List[Connection]:
        """Creates a new connection to each address other than that of ``connection``.

        The caller must either retire each new connection or pass it to :meth:`switch_to`. If there is only one address,
        the new connection leads to that address again, because it may be a load balancer that selects another gateway.
        """
        with self._lock:
            if self._open.get(connection.endpoint) is not connection:
                return []
            endpoints: List[Endpoint] = []
            for target, host in self._hosts.items():
                endpoints += host.alternatives() or [Endpoint(target, target)]
                host.refresh()
            others = [endpoint for endpoint in endpoints if endpoint != connection.endpoint] or endpoints
            return [Connection(endpoint, self._new_channel(endpoint), self._token) for endpoint in others]

    def switch_to(self, connection: Connection, previous: Connection) -> bool:
        """Makes a new connection the preferred one, and retires all others so that their streams reopen there.

        Does nothing and returns False if ``previous`` was discarded, for example because the credentials changed or the
        client was closed.
        """
        endpoint = connection.endpoint
        with self._lock:
            if self._open.get(previous.endpoint) is not previous or endpoint.target not in self._hosts:
                return False
            replaced, self._open = list(self._open.values()), {endpoint: connection}
            self._preferred = self._targets.index(endpoint.target)
            self._alternatives = [endpoint] if endpoint.is_resolved else []
            self._schedule_failback()
        for old in replaced:
            old.retire()
        return True

    def _schedule_failback(self) -> None:
        if self._failback_timer is None and self._preferred != 0 and not self._is_closed:
            delay = FAILBACK_DELAY_SECONDS * jitter.uniform(0.8, 1.2)
            self._failback_timer = threading.Timer(delay, self._try_failback)
            self._failback_timer.daemon = True
            self._failback_timer.name = "rollcall-failback"
            self._failback_timer.start()

    def _try_failback(self) -> None:
        with self._lock:
            self._failback_timer = None
            if self._is_closed or self._preferred == 0:
                return
            primary = self._connection_to(Endpoint(self._targets[0], self._targets[0]))
        is_healthy = self._health_check(primary)
        previous: Optional[Connection] = None
        with self._lock:
            if is_healthy and not self._is_closed:
                if self._preferred != 0:
                    previous = self._open.pop(self._preferred_endpoint(), None)
                    self.failbacks += 1
                    self._preferred, self._alternatives = 0, []
            else:
                if self._preferred != 0:
                    # The first-choice address has failed its health check. Discard the connection, so that the next
                    # check opens a new one. This one may be dead without grpcio noticing, because grpcio sends no pings
                    # on an idle connection.
                    previous = self._open.pop(primary.endpoint, None)
                self._schedule_failback()
        if previous is not None:
            previous.retire()

    def close(self) -> None:
        """Closes all connections and cancels the calls in flight."""
        if self._supplied is not None:
            self._supplied.close()
        with self._lock:
            self._is_closed = True
            timer, self._failback_timer = self._failback_timer, None
            connections, self._open = list(self._open.values()), {}
        if timer is not None:
            timer.cancel()
            if timer is not threading.current_thread():
                timer.join()
        for connection in connections:
            connection.retire()
            connection.channel.close()
        for host in self._hosts.values():
            host.close()
