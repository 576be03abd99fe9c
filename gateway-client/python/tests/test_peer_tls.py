"""Tests TLS between nodes. The tests of TransportTests run with both grpcio and ssl."""

import asyncio
import contextlib
import shutil
import socket
import socketserver
import ssl
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta
from pathlib import Path
from queue import SimpleQueue
from unittest import mock

import grpc
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509.oid import ExtendedKeyUsageOID
from grpc.experimental.session_cache import ssl_session_cache_lru

from harness import TIMEOUT, GatewayCase, Relay, e2e, eventually, long_form
from rollcall import CredentialsError, enroll
from rollcall._internal.credentials.credentials import read_certificates
from rollcall.testing._issuer import Issuer
from test_renewal import renew_now

MARKER = b"the-secret-weights"
KINDS = ("unary_unary", "unary_stream", "stream_unary", "stream_stream")


def certificate(directory):
    return read_certificates(directory / "cert.pem")[0]


class TransportTests:
    """A subclass supplies the transport. Without a PeerTls, it uses plain text.

    ``serve(tls)`` returns the port of a server that records requests in ``received`` and responds with the caller's id.
    ``link(tls, node_id, port)`` returns a function that sends MARKER through one kept channel or context.
    """

    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.directory = Path(tempfile.mkdtemp(dir=self.files.directory))
        self.name = f"peers-{self.namespace}"
        self.namespaces = set()
        self.lifetime = 600
        self.received = []

    def enroll(self, identity, namespace=None):
        namespace = namespace or self.name
        if namespace not in self.namespaces:
            self.namespaces.add(namespace)
            self.gateway.administer("", name=namespace, document={"credential-lifetime": f"{self.lifetime}s"})
        token = self.gateway.administer(f"/{namespace}/join-tokens", identity=identity)["token"]
        enroll(token, self.directory / namespace / identity, timeout=TIMEOUT)
        return self.directory / namespace / identity

    def issue(self, node_id, *uris, lifetime=3600):
        """Returns credentials that a gateway would not issue. All have the same CA."""
        issuer = Issuer(self.directory / "own-ca")
        directory = self.copy(issuer.client(f"node/{node_id}"))
        names = [x509.DNSName(f"node-{node_id}.test.rollcall.internal")]
        names += map(x509.UniformResourceIdentifier, uris or certificate(directory).uris)
        with mock.patch("rollcall.testing._issuer._LIFETIME", timedelta(seconds=lifetime)):
            _, files = issuer._leaf([ExtendedKeyUsageOID.CLIENT_AUTH, ExtendedKeyUsageOID.SERVER_AUTH], names)
        for name, content in files.items():
            (directory / name).write_bytes(content)
        return directory

    def copy(self, directory):
        """Returns a copy that is not renewed."""
        state = shutil.ignore_patterns("enrollment.json")
        return shutil.copytree(directory, Path(tempfile.mkdtemp(dir=self.directory)), ignore=state, dirs_exist_ok=True)

    def tls(self, directory):
        return self.client_of(directory, self.gateway.target).peer_tls()

    def intruder(self, directory, server):
        """Returns a PeerTls with the directory's certificate that accepts the server, so only the server can refuse."""
        directory = self.copy(directory)
        shutil.copy(server / "bundle.pem", directory)
        files = self.tls(directory)._files
        tls = self.tls(self.copy(server))
        tls._files.current = files.current
        return tls

    def relay_to(self, port):
        relay = Relay(port)
        self.addCleanup(relay.close)
        return relay

    def await_response(self, send, expected):
        def responds():
            with contextlib.suppress(OSError, grpc.RpcError):
                return send() == expected

        eventually(responds, "a response")

    def reconnect(self, relay, send, expected):
        relay.cut()
        self.assertRaises((OSError, grpc.RpcError), send)
        relay.restore()
        self.await_response(send, expected)

    @contextlib.contextmanager
    def traffic(self, send):
        """Sends continuously, and fails if any request fails."""
        done = threading.Event()

        def run():
            while not done.wait(0.02):
                send()

        with ThreadPoolExecutor(1) as thread:
            result = thread.submit(run)
            try:
                yield
            finally:
                done.set()
            result.result()

    # A client's report could advance the rotation between the forced steps.
    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (86_400, 86_400))
    def join_after_renewals_and_a_rotation(self, renew):
        first, second = self.enroll("node/1"), self.enroll("node/2")
        retired, old_ca = self.copy(second), read_certificates(first / "bundle.pem")[0]
        relay, tls = self.relay_to(self.serve(self.tls(first))), self.tls(second)
        send = self.link(tls, 1, relay.port)
        self.assertEqual(b"2", send())
        with self.traffic(send):
            for step in range(3):
                self.gateway.administer(f"/{self.name}/rotate-ca", force=step > 0)
                renew(first, second)
                self.assertEqual(b"2", send())
            self.assertNotIn(old_ca, read_certificates(first / "bundle.pem"))
            third = self.tls(self.enroll("node/3"))
            self.assertEqual(b"3", self.link(third, 1, relay.port)())
            self.assertEqual(b"2", self.link(tls, 3, self.serve(third))())
        self.reconnect(relay, send, b"2")
        self.assert_refused(self.intruder(retired, first), 1, relay.port, handshake="verify failed")

    @e2e
    def test_a_node_joins_after_three_renewals_and_a_ca_rotation_while_traffic_continues(self):
        self.join_after_renewals_and_a_rotation(lambda *directories: list(map(renew_now, directories)))

    @long_form
    def test_short_credentials_are_renewed_and_rotated_while_the_first_ones_expire(self):
        def await_renewal(*directories):
            before = set(map(certificate, directories))
            eventually(lambda: before.isdisjoint(map(certificate, directories)), "both nodes have renewed")

        self.lifetime = 30
        self.join_after_renewals_and_a_rotation(await_renewal)

    def test_only_nodes_of_the_namespace_and_allowed_identities_are_accepted(self):
        first = self.enroll("node/1")
        node, reader, operator = (self.tls(self.enroll(each)) for each in ("node/2", "reader/2", "operator/2"))
        tls = self.tls(first)
        lenient, port = self.serve(tls.allowing("reader/2")), self.serve(tls)
        self.assert_refused(reader, 1, port, identity="reader/2")
        self.assert_refused(operator, 1, port, identity="operator/2")
        self.assert_refused(operator, 1, lenient, identity="operator/2")
        foreign = self.intruder(self.enroll("node/2", f"{self.name}-other"), first)
        self.assert_refused(foreign, 1, port, handshake="verify failed")
        self.assert_refused(None, 1, port, handshake="WRONG_VERSION_NUMBER")
        self.assertEqual([b"2", b"2"], [self.link(node, 1, each)() for each in (port, lenient)])
        self.assertEqual(b"None", self.link(reader, 1, lenient)())

    @e2e
    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (0.1, 0.1))
    def test_p3_a_revoked_or_replaced_key_is_refused_and_its_successor_is_accepted(self):
        first, second, third = (self.enroll(f"node/{each}") for each in (1, 2, 3))
        tls, revoked, replaced = self.tls(first), self.tls(self.copy(second)), self.tls(self.copy(third))
        port, stolen_port = self.serve(tls), self.serve(revoked)
        to_thief = self.link(tls, 2, stolen_port)
        self.assertEqual(
            [b"2", b"3", b"1"], [self.link(revoked, 1, port)(), self.link(replaced, 1, port)(), to_thief()]
        )

        self.gateway.administer(f"/{self.name}/revoke-nodes", nodes=["2"], reason="stolen")
        shutil.rmtree(third)
        successor = self.tls(self.enroll("node/3"))
        self.assert_refused(revoked, 3, self.serve(successor), identity="node/2 has presented a key")
        expected = (third / "revoked.txt").read_text()
        eventually(lambda: (first / "revoked.txt").exists() and (first / "revoked.txt").read_text() == expected, "list")

        for each in port, self.serve(self.tls(self.copy(first))):  # The copy is a restart without a gateway.
            self.assert_refused(revoked, 1, each, identity="node/2 has presented a key that was revoked or replaced")
            self.assert_refused(replaced, 1, each, identity="node/3 has presented a key that was revoked or replaced")
            self.assertEqual(b"3", self.link(successor, 1, each)())
        self.assert_refused(tls, 2, stolen_port, handshake="revoked or replaced")
        self.assertRaises((OSError, grpc.RpcError), to_thief)

        self.gateway.administer(f"/{self.name}/remove-nodes", nodes=["2"], reason="replaced")
        shutil.rmtree(second)
        self.await_response(self.link(tls, 2, self.serve(self.tls(self.enroll("node/2")))), b"1")
        self.assert_refused(revoked, 1, port, identity="revoked or replaced")

    def test_p3_a_program_that_starts_after_a_revocation_refuses_the_key_at_once(self):
        first, second = self.enroll("node/1"), self.enroll("node/2")
        stolen_port = self.serve(self.tls(self.copy(second)))
        self.gateway.administer(f"/{self.name}/revoke-nodes", nodes=["2"], reason="stolen")
        self.assert_refused(self.tls(first), 2, stolen_port, handshake="revoked or replaced")

    def test_a_shared_ca_admits_no_other_namespace_or_trust_domain(self):
        first = self.issue(1)
        port = self.serve(self.tls(first))
        for uris in (
            ["spiffe://rollcall.test/ns/test-2/node/2"],
            ["spiffe://other.test/ns/test/node/2"],
            ["spiffe://rollcall.test/ns/test/node/2", "spiffe://rollcall.test/ns/test/node/3"],
        ):
            self.assert_refused(self.intruder(self.issue(2, *uris), first), 1, port, identity=uris[-1])
        self.assertEqual(b"0", self.link(self.intruder(self.issue(0), first), 1, port)())

    def test_the_bundle_may_contain_only_an_intermediate_ca(self):
        directory = self.issue(1)
        ca = x509.load_pem_x509_certificate((directory / "bundle.pem").read_bytes())
        root, root_key = x509.Name.from_rfc4514_string("CN=root"), ec.generate_private_key(ec.SECP256R1())
        validity = datetime(2020, 1, 1), datetime(2120, 1, 1)
        intermediate = x509.CertificateBuilder(root, ca.subject, ca.public_key(), 1, *validity, list(ca.extensions))
        (directory / "bundle.pem").write_bytes(intermediate.sign(root_key, SHA256()).public_bytes(Encoding.PEM))
        tls = self.tls(directory)
        self.assertEqual(b"1", self.link(tls, 1, self.serve(tls))())

    def test_an_expired_certificate_is_refused_on_both_sides(self):
        valid, expired = self.tls(self.issue(1)), self.tls(self.issue(2, lifetime=-60))
        port = self.serve(valid)
        self.assert_refused(expired, 1, port, handshake="certificate has expired")
        self.assert_refused(valid, 2, self.serve(expired), handshake="certificate has expired")
        self.assertEqual(b"2", self.link(self.tls(self.issue(2)), 1, port)())

    def test_a_client_refuses_any_server_but_the_node_that_it_names(self):
        first = self.enroll("node/1")
        port, tls = self.serve(self.tls(first)), self.tls(self.enroll("node/2"))
        self.assert_refused(tls, 3, port, handshake="node/1 (expected: node 3)")
        # Some versions of grpcio match the common name, which is a reader's name.
        reader = self.intruder(self.enroll(f"reader/node-1.{self.name}.rollcall.internal"), first)
        self.assert_refused(tls, 1, self.serve(reader), handshake="certificate purpose")
        self.assertEqual(b"2", self.link(tls, 1, port)())

    def test_the_payload_is_on_the_wire_only_without_tls(self):
        for server, client in (None, None), (self.tls(self.node(1)), self.tls(self.node(2))):
            relay, wire = self.relay_to(self.serve(server)), bytearray()
            relay.on_data = wire.extend
            self.link(client, 1, relay.port)()
            self.assertEqual(MARKER, self.received.pop())
            self.assertEqual(server is None, MARKER in wire)

    @e2e
    def test_nodes_reconnect_while_the_gateway_is_down(self):
        first, second = self.enroll("node/1"), self.enroll("node/2")
        self.gateway.suspend()
        try:
            relay = self.relay_to(self.serve(self.tls(first)))
            send = self.link(self.tls(second), 1, relay.port)
            self.assertEqual(b"2", send())
            self.reconnect(relay, send, b"2")
        finally:
            self.gateway.resume()

    def test_unusable_files_and_another_identity_leave_the_previous_files_in_use(self):
        directory = self.issue(1)
        tls = self.tls(directory)
        port = self.serve(tls)
        for reason, change in (
            ("contains no certificate", lambda: (directory / "bundle.pem").write_text("")),
            ("cannot change its identity", lambda: shutil.copytree(self.issue(2), directory, dirs_exist_ok=True)),
            ("does not match", lambda: shutil.copy(self.issue(1) / "cert.pem", directory)),
            ("expired", lambda: shutil.copytree(self.issue(1, lifetime=-60), directory, dirs_exist_ok=True)),
        ):
            change()
            with self.assertLogs("rollcall", "WARNING") as logs:
                self.assertEqual(b"1", self.link(tls, 1, port)())
            (warning,) = logs.output
            self.assertIn(reason, warning)


class GrpcPeerTlsTest(TransportTests, GatewayCase):
    def serve(self, tls):
        def unary(_, context):
            return str(tls and tls.node_id(context)).encode()

        def deserialize(request):
            self.received.append(request)
            return request

        behaviors = (
            unary,
            lambda request, context: iter([unary(request, context)]),
            lambda requests, context: unary(list(requests), context),
            lambda requests, context: (unary(request, context) for request in requests),
        )
        methods = {
            kind: getattr(grpc, f"{kind}_rpc_method_handler")(behavior, deserialize)
            for kind, behavior in zip(KINDS, behaviors)
        }
        threads = ThreadPoolExecutor(4)
        self.addCleanup(threads.shutdown)
        if tls:
            server, port = tls.grpc_server("127.0.0.1:0", threads)
        else:
            server = grpc.server(threads)
            port = server.add_insecure_port("127.0.0.1:0")
        server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("Peer", methods)])
        server.start()
        self.addCleanup(server.stop, None)
        return port

    def channel(self, tls, node_id, port, *options):
        address = f"127.0.0.1:{port}"
        channel = tls.grpc_channel(node_id, address, options=options) if tls else grpc.insecure_channel(address)
        self.addCleanup(channel.close)
        return channel

    def sender(self, channel, kind="unary_unary"):
        method = getattr(channel, kind)(f"/Peer/{kind}")

        def send():
            response = method(iter([MARKER]) if kind.startswith("stream") else MARKER, timeout=TIMEOUT)
            return b"".join(response) if kind.endswith("stream") else response

        return send

    def link(self, tls, node_id, port):
        channel = self.channel(tls, node_id, port)
        senders = [self.sender(channel, kind) for kind in KINDS]
        return lambda: b",".join({send() for send in senders})

    def assert_refused(self, tls, node_id, port, identity=None, handshake=None):
        """grpcio does not report why a handshake has failed."""
        self.received.clear()
        expected = f"(?s)PERMISSION_DENIED.*{identity}" if identity else "UNAVAILABLE"
        with self.channel(tls, node_id, port) as channel:
            for kind in KINDS:
                self.assertRaisesRegex(grpc.RpcError, expected, self.sender(channel, kind))
        self.assertEqual([], self.received)

    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (86_400, 86_400))
    def test_p3_a_heartbeat_brings_the_list_which_ends_the_calls_on_an_open_channel(self):
        client = self.client_of(self.enroll("node/1"), self.gateway.target)
        session = client.register("127.0.0.1", 5000)
        send = self.link(self.tls(self.copy(self.enroll("node/2"))), 1, self.serve(client.peer_tls()))
        self.assertEqual(b"2", send())

        self.gateway.administer(f"/{self.name}/revoke-nodes", nodes=["2"], reason="stolen")
        client._update_check._due_at = 0
        listed = self.directory / self.name / "node/1/revoked.txt"
        eventually(lambda: session._loop.heartbeat() and listed.exists(), "the list")

        self.assertRaisesRegex(grpc.RpcError, "(?s)PERMISSION_DENIED.*revoked", send)

    def test_a_failed_channel_reconnects_without_waiting_for_the_backoff(self):
        tls = self.tls(self.node(1))
        port = self.serve(tls)
        backoff = [(f"grpc.{bound}_reconnect_backoff_ms", 3_600_000) for bound in ("initial", "min", "max")]
        for kind in KINDS:
            relay = self.relay_to(port)
            self.reconnect(relay, self.sender(self.channel(tls, 1, relay.port, *backoff), kind), b"1")

    def test_a_channel_supports_futures_and_interceptors(self):
        class Interceptor(grpc.UnaryUnaryClientInterceptor):
            def intercept_unary_unary(self, continuation, details, request):
                return continuation(details, request)

        tls = self.tls(self.node(1))
        channel = grpc.intercept_channel(self.channel(tls, 1, self.serve(tls)), Interceptor())
        grpc.channel_ready_future(channel).result(TIMEOUT)
        method = channel.unary_unary("/Peer/unary_unary")
        self.assertEqual([b"1", b"1"], [method.future(b"").result(TIMEOUT), method.with_call(b"", TIMEOUT)[0]])
        self.assertRaisesRegex(grpc.RpcError, "UNIMPLEMENTED", channel.unary_unary("/Peer/missing"), b"", TIMEOUT)

    def test_a_replaced_connection_stays_open_only_as_long_as_its_calls(self):
        directory = self.enroll("node/1")
        tls = self.tls(directory)
        relay = self.relay_to(self.serve(tls))
        channel = self.channel(tls, 1, relay.port)

        def open_stream_and_renew():
            requests = SimpleQueue()
            self.addCleanup(requests.put, None)
            responses = channel.stream_stream("/Peer/stream_stream")(iter(requests.get, None))
            renew_now(directory)
            self.sender(channel)()
            requests.put(MARKER)
            self.assertEqual(b"1", next(responses))
            return requests, responses

        completed, abandoned, running = (open_stream_and_renew() for _ in range(3))
        self.assertEqual(4, relay.connections)
        completed[0].put(None)
        del abandoned
        eventually(lambda: relay.connections == 2, "the unused connections are closed")
        channel.close()
        self.assertEqual(grpc.StatusCode.CANCELLED, running[1].exception(TIMEOUT).code())
        eventually(lambda: not relay.is_used, "all connections are closed")
        self.assertRaisesRegex(ValueError, "closed", self.sender(channel))

    def test_a_resumed_session_does_not_outlast_its_certificate(self):
        tls, cache = self.tls(self.node(1)), ("grpc.ssl_session_cache", ssl_session_cache_lru(1))
        port = self.serve(tls)
        original, resumed = (self.sender(self.channel(tls, 1, port, cache)) for _ in range(2))
        self.assertEqual([b"1", b"1"], [original(), resumed()])
        with mock.patch("rollcall._peer_tls.datetime") as clock:
            clock.now.return_value = certificate(self.node(1)).not_after + timedelta(seconds=1)
            self.assertRaisesRegex(grpc.RpcError, "certificate has expired", resumed)
            self.assertEqual(b"1", original(), "an open connection must survive a long gateway outage")


class SslPeerTlsTest(TransportTests, GatewayCase):
    def setUp(self):
        super().setUp()
        self.errors = []

    def serve(self, tls):
        context = tls and tls.server_context()

        def handle(tcp, *_):
            try:
                with context.wrap_socket(tcp, server_side=True) if tls else tcp as peer:
                    if request := peer.recv(100):
                        self.received.append(request)
                        peer.sendall(str(tls and tls.node_id(peer)).encode())
            except OSError as e:
                self.errors.append(str(e))

        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), handle)
        threading.Thread(target=server.serve_forever, args=(0.005,)).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_address[1]

    def link(self, tls, node_id, port):
        context = tls and tls.client_context(node_id)

        def send():
            with socket.create_connection(("127.0.0.1", port), TIMEOUT) as tcp:
                with context.wrap_socket(tcp) if tls else tcp as peer:
                    peer.sendall(MARKER)
                    if not (response := peer.recv(100)).isalnum():
                        raise ConnectionError("the server has closed the connection")
                    return response

        return send

    def assert_refused(self, tls, node_id, port, identity=None, handshake=None):
        self.received.clear()
        self.errors.clear()
        with self.assertRaises(OSError) as raised:
            self.link(tls, node_id, port)()
        reason = identity or handshake
        eventually(lambda: any(reason in each for each in (str(raised.exception), *self.errors)), reason)
        self.assertEqual([], self.received)

    def test_a_session_cannot_be_resumed(self):
        tls, session = self.tls(self.node(1)), None
        address = "127.0.0.1", self.serve(tls)
        for _ in range(2):
            with tls._files.current().client.wrap_socket(socket.create_connection(address), session=session) as peer:
                peer.sendall(MARKER)
                self.assertEqual((b"1", False), (peer.recv(100), peer.session_reused))
                session = peer.session

    def test_a_stalled_handshake_times_out_and_a_listening_socket_is_refused(self):
        context = self.tls(self.node(1)).server_context()
        with socket.create_server(("127.0.0.1", 0)) as listener, socket.create_connection(listener.getsockname()):
            self.assertRaisesRegex(OSError, "wrap each accepted socket", context.wrap_socket, listener, True)
            with mock.patch("rollcall._internal.credentials.peer_ssl._HANDSHAKE_TIMEOUT", 0.01):
                self.assertRaises(socket.timeout, context.wrap_socket, listener.accept()[0], True)

    def test_asyncio_checks_both_sides(self):
        first, second = self.tls(self.node(1)), self.tls(self.node(2))

        def respond(_, writer):
            self.received.append(writer)
            writer.write(b"%d" % first.node_id(writer.get_extra_info("ssl_object")))
            writer.close()

        async def fetch(context):
            async with await asyncio.start_server(respond, "127.0.0.1", 0, ssl=first.server_context()) as server:
                reader, writer = await asyncio.open_connection(*server.sockets[0].getsockname(), ssl=context)
                with contextlib.closing(writer), contextlib.suppress(ConnectionError):
                    return await reader.read(1)

        self.assertFalse(asyncio.run(fetch(self.operator(self.gateway).peer_tls().client_context(1))))
        self.assertEqual([], self.received)
        self.assertRaisesRegex(ssl.SSLError, "expected: node 3", asyncio.run, fetch(second.client_context(3)))
        self.assertEqual(b"2", asyncio.run(fetch(second.client_context(1))))

    def test_an_implicit_handshake_checks_both_sides(self):
        def transfer(context):
            up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
            client, server = context.wrap_bio(down, up), tls.server_context().wrap_bio(up, down, True)
            for _ in range(3):
                with contextlib.suppress(ssl.SSLWantReadError):
                    client.write(MARKER)
                with contextlib.suppress(ssl.SSLWantReadError):
                    return server.read()

        tls, operator = self.tls(self.node(1)), self.operator(self.gateway).peer_tls()
        self.assertRaisesRegex(ssl.SSLError, "operator/admin", transfer, operator.client_context(1))
        self.assertRaisesRegex(ssl.SSLError, "expected: node 3", transfer, tls.client_context(3))
        self.assertEqual(MARKER, transfer(tls.client_context(1)))

    def test_each_context_keeps_its_own_alpn_protocols_through_a_renewal(self):
        def handshake(context, connection):
            with context.wrap_socket(connection) as peer:
                peer.sendall(b"x")
                peer.recv(1)
                return peer.selected_alpn_protocol(), peer.getpeercert(binary_form=True)

        async def negotiate(context):
            async with await asyncio.start_server(lambda _, out: out.close(), "127.0.0.1", 0, ssl=context) as server:
                reader, writer = await asyncio.open_connection(*server.sockets[0].getsockname(), ssl=client)
                protocol = writer.get_extra_info("ssl_object").selected_alpn_protocol()
                with contextlib.closing(writer):
                    await reader.read()
                return protocol

        directory = self.enroll("node/1")
        tls = self.tls(directory)
        client, servers = tls.client_context(1), {name: tls.server_context() for name in ("h2", "http/1.1", None)}
        client.set_alpn_protocols(["h2", "http/1.1"])
        for name in ("h2", "http/1.1"):
            servers[name].set_alpn_protocols([name])
        for _ in range(2):
            latest = ssl.PEM_cert_to_DER_cert(certificate(directory).pem)
            for name, server in servers.items():
                with ThreadPoolExecutor(2) as sides:
                    self.assertEqual({(name, latest)}, set(sides.map(handshake, (client, server), socket.socketpair())))
                self.assertEqual(name, asyncio.run(negotiate(server)))
            renew_now(directory)

    def test_mistakes_are_reported_before_any_connection(self):
        directory = self.issue(1)
        tls = self.tls(directory)
        self.assertRaisesRegex(ValueError, "expected: reader/NAME", tls.allowing, "reader/*")
        self.assertRaisesRegex(TypeError, "node_id", tls.client_context, None)
        self.assertRaisesRegex(ValueError, "host:port", tls.grpc_channel, 2, "localhost")
        self.assertRaisesRegex(ValueError, "is not a node", self.operator(self.gateway).peer_tls().server_context)
        (directory / "bundle.pem").unlink()
        self.assertRaisesRegex(CredentialsError, "bundle.pem is missing", self.tls, directory)
