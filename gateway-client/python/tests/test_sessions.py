"""A node's life with a gateway that is there: registrations, their ends, leaders, and heartbeats without a stream."""

from concurrent.futures import ThreadPoolExecutor

import grpc
from harness import SHORT_LEASES, TIMEOUT, GatewayCase, await_heartbeats, eventually, long_form
from rollcall import GatewayError, SessionListener, SessionState


class Heard(SessionListener):
    """Remembers what it is told."""

    def __init__(self):
        self.events = []

    def registered(self, registration):
        self.events.append("registered")

    def connection_lost(self, why):
        self.events.append(f"lost: {why}")

    def connection_back(self):
        self.events.append("back")

    def credentials_end_soon(self, path, at):
        self.events.append(f"ends soon: {path}")

    def replaced(self):
        self.events.append("replaced")

    def removed(self):
        self.events.append("removed")


class SessionTest(GatewayCase):
    def test_from_the_first_second_to_the_last(self):
        gateway = self.shared()
        with self.client(1, gateway.target) as first, self.client(2, gateway.target) as second:
            one = first.register("10.0.0.1", 5000, ["raft"], {"zone": "a"})
            two = second.register("10.0.0.2", 5000)
            self.assertTrue(one.is_bootstrap)
            self.assertFalse(two.is_bootstrap)
            self.assertEqual([1], [node.id for node in two.members])
            self.assertEqual({"zone": "a"}, dict(two.members[0].metadata))
            report = one.report_leader(1, term=7)
            self.assertTrue(report.accepted, report)
            self.assertFalse(two.report_leader(2, term=6).accepted)
            self.assertEqual((1, 7), (second.leader().leader.id, second.leader().term))
            self.assertEqual([1, 2], [node.id for node in first.nodes()])
            stats = first.stats()
            self.assertEqual((2, 2, 1), (stats.total_nodes, stats.active_nodes, stats.leader_id))
            self.assertEqual("healthy", first.health().status)
            one.update(metadata={"zone": "b"}, capabilities=["raft", "gossip"])
            self.assertEqual({"zone": "b"}, dict(second.nodes()[0].metadata))
            seen = max(node.last_seen for node in first.nodes())
            eventually(lambda: all(node.last_seen > seen for node in first.nodes()), "a heartbeat of each node")
            self.assertEqual(["active", "active"], [node.status for node in first.nodes()])
            one.close()
            self.assertEqual([2], [node.id for node in second.nodes()])

    @long_form
    def test_heartbeats_keep_a_node_for_longer_than_its_lease(self):
        client = self.client(1, self.shared(SHORT_LEASES).target)
        heard = Heard()
        await_heartbeats(client.register("10.0.0.1", 5000, listener=heard), 25)
        self.assertEqual(["active"], [node.status for node in client.nodes()])
        self.assertEqual(1, heard.events.count("registered"), heard.events)

    def test_the_latest_registration_wins_and_the_displaced_session_ends(self):
        gateway = self.shared()
        heard = Heard()
        old = self.client(1, gateway.target).register("10.0.0.1", 5000, listener=heard)
        new = self.client(1, gateway.target).register("10.0.0.9", 5000)
        eventually(lambda: old.state is SessionState.REPLACED, "the old session is over")
        eventually(lambda: heard.events[-1] == "replaced", "the listener is told")
        self.assertTrue(new.heartbeat())
        self.assertIs(SessionState.REGISTERED, new.state)

    def test_a_removed_node_does_not_come_back(self):
        gateway = self.shared()
        session = self.client(1, gateway.target).register("10.0.0.1", 5000)
        operator = self.operator(gateway)
        self.assertTrue(operator.remove(1))
        eventually(lambda: session.state is SessionState.REMOVED, "the session is over")
        self.assertEqual([], operator.nodes())

    def test_a_node_removes_itself_whoever_keeps_its_session(self):
        gateway = self.shared()
        session = self.client(1, gateway.target).register("10.0.0.1", 5000)
        other = self.client(1, gateway.target)
        self.assertTrue(other.remove(1))
        eventually(lambda: session.state is SessionState.REMOVED, "the session is over")
        self.assertFalse(other.remove(1))

    def test_after_a_reset_a_session_registers_anew(self):
        gateway = self.shared()
        session = self.client(1, gateway.target).register("10.0.0.1", 5000)
        self.assertTrue(session.report_leader(1, 1).accepted)
        operator = self.operator(gateway)
        with self.assertRaisesRegex(GatewayError, "FAILED_PRECONDITION"):
            operator.reset_bootstrap("a trial")
        epoch = operator.reset_bootstrap("a trial", force=True).epoch
        eventually(lambda: session.registration.at.epoch == epoch, "the new epoch")
        self.assertTrue(session.is_bootstrap)

    def test_a_session_whose_lease_has_expired_registers_anew(self):
        gateway = self.shared(SHORT_LEASES)
        relay = self.relay(gateway)
        session = self.client(1, relay.target).register("10.0.0.1", 5000)
        first = session.registration.incarnation
        relay.cut()
        stats = self.operator(gateway).stats
        eventually(lambda: stats().active_nodes == 0, "the lease has expired")
        relay.mend()
        eventually(lambda: stats().active_nodes == 1, "the node is registered again")
        eventually(lambda: session.registration.incarnation != first, "as a new session")

    def test_heartbeats_are_calls_where_no_stream_is_served(self):
        with _Proxy(self.shared(), self.files, self.node(1), lasting=0) as proxy:
            self._stays_registered(proxy)
            self.assertEqual(1, proxy.streams)

    def test_heartbeats_are_calls_where_no_stream_lasts(self):
        with _Proxy(self.shared(), self.files, self.node(1), lasting=1) as proxy:
            self._stays_registered(proxy)
            self.assertLessEqual(proxy.streams, 4)

    def _stays_registered(self, proxy):
        session = self.client(1, proxy.target).register("10.0.0.1", 5000)
        incarnation = session.registration.incarnation
        session.heartbeat_interval = 0.1
        eventually(lambda: proxy.calls.count("Heartbeat") > 5, "heartbeats are sent call by call")
        self.assertIs(SessionState.REGISTERED, session.state)
        self.assertEqual((incarnation, None), (session.registration.incarnation, session.disconnected_since))


class _Proxy(grpc.GenericRpcHandler):
    """A proxy that ends each stream of heartbeats after that many answers; with 0 it serves none."""

    def __init__(self, gateway, files, credentials, lasting):
        self.calls = []
        self.streams = 0
        self._lasting = lasting
        self._token = (("authorization", f"Bearer {(credentials / 'token.jwt').read_text().strip()}"),)
        shown = files.certs / "gateway"
        authority = (shown / "ca.pem").read_bytes()
        own = [(credentials / name).read_bytes() for name in ("key.pem", "cert.pem")]
        self._gateway = grpc.secure_channel(gateway.target, grpc.ssl_channel_credentials(authority, *own))
        self._workers = ThreadPoolExecutor(8)
        self._server = grpc.server(self._workers, [self])
        pair = ((shown / "key.pem").read_bytes(), (shown / "cert.pem").read_bytes())
        port = self._server.add_secure_port("localhost:0", grpc.ssl_server_credentials([pair]))
        self.target = f"localhost:{port}"

    def service(self, handler_call_details):
        path = handler_call_details.method
        if path.endswith("/KeepAlive"):
            # After many more calls, the client tries a stream again.
            self.streams += self.calls.count("Heartbeat") <= 5
            return grpc.stream_stream_rpc_method_handler(self._keep_alive) if self._lasting else None
        return grpc.unary_unary_rpc_method_handler(lambda request, _: self._pass_on(path, request))

    def _keep_alive(self, requests, _):
        for _, request in zip(range(self._lasting), requests):
            yield self._pass_on("/rollcall.v1.GatewayService/Heartbeat", request, counts=False)

    def _pass_on(self, path, request, counts=True):
        if counts:
            self.calls.append(path.rpartition("/")[2])
        return self._gateway.unary_unary(path)(request, metadata=self._token, timeout=TIMEOUT)

    def __enter__(self):
        self._server.start()
        return self

    def __exit__(self, *_):
        self._server.stop(0).wait()
        self._workers.shutdown()
        self._gateway.close()
