"""Tests that new legacy objects form the next cluster under when-empty, and that old ones never do (B4)."""

import contextlib
import socket
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from harness import SHORT_LEASES, TIMEOUT, e2e, eventually, long_form
from rollcall import GatewayError
from rollcall._internal.connection.calls import REPORT_READY, REQUEST_EPOCH
from rollcall.legacy import GRPCGatewayDiscoveryMixin
from test_legacy import LegacyCase
from test_migration import AFTER

WAITS, BOOTSTRAPS = (False, []), (True, [])


def ids(nodes):
    return [node["node_id"] for node in nodes]


def discover(client, port=1):
    is_bootstrap, cluster = client.discover_cluster(client._get_client().node_id, "127.0.0.1", port, [])
    return is_bootstrap, ids(cluster["nodes"])


def without_waiting():
    """Makes a join time out immediately, without shortening the deadlines of its calls."""
    return mock.patch("rollcall.legacy._join._until", return_value=0)


@contextlib.contextmanager
def failing(client, method):
    """Makes the calls of one method fail, and yields the list of their attempts."""
    calls, attempts = client._get_client()._calls, []

    def exchange(called, *arguments, real=calls.exchange):
        if called is method:
            attempts.append(called)
            raise GatewayError("failed by the test", "UNAVAILABLE")
        return real(called, *arguments)

    with mock.patch.object(calls, "exchange", exchange):
        yield attempts


class OnceTest(LegacyCase):
    def test_b4_a_node_only_logs_why_nobody_bootstraps(self):
        first, second, late = self.legacy(0), self.legacy(1), self.legacy(0)
        with self.assertLogs("rollcall.legacy") as log, failing(late, REQUEST_EPOCH) as requests:
            self.assertEqual([BOOTSTRAPS, (False, [0])], [discover(first), discover(second)])
            self.assertTrue(first.unregister_node() and second.unregister_node())
            self.assertEqual([WAITS, WAITS], [discover(late), discover(late)])
        (message,) = log.output
        self.assertRegex(message, f"policy is once.*cluster reset {self.namespace}.*when-empty")
        self.assertEqual([], requests)


class WhenEmptyTest(LegacyCase):
    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.use_when_empty()
        self.admin = self.operator(self.shared())

    def reset(self):
        self.admin.reset_bootstrap("test", epoch=self.admin.stats().revision.epoch, force=True)

    def test_b1_b4_the_documented_program_bootstraps_once_in_each_run(self):
        def start(node):
            names = {}
            exec(AFTER, names)
            names["GRPCGatewayClient"] = lambda *_: self.legacy(node.id)
            return names["start"](node, "localhost", self.shared().port)

        for run, end in enumerate(("shutdown", "unregister_node", "shutdown"), 1):
            nodes = [mock.Mock(id=node_id, host=f"10.0.0.{node_id}", port=run) for node_id in range(3)]
            with ThreadPoolExecutor(3) as executor:
                clients = list(executor.map(start, nodes))
            (creator,) = (node.id for node in nodes if node.create_cluster.called)
            peers = [peer for node in nodes if node.id != creator for peer in node.join_cluster.call_args[0][0]]
            self.assertEqual({run}, {peer["port"] for peer in peers})
            self.assertEqual([(run, False)] * 3, [(node.epoch, node.joining) for node in self.admin.nodes()])
            eventually(lambda creator=creator: self.admin.stats().leader_id == creator, "the creator leads (B6)")
            for client in clients:
                getattr(client, end)()
            self.assertEqual([True] * 3 if end == "shutdown" else [], [node.unready for node in self.admin.nodes()])

    @e2e
    def test_a_restarted_node_joins_a_surviving_member_at_once(self):
        for node_id in range(2):
            discover(self.legacy(node_id))
        restarted = self.legacy(0)
        self.assertEqual((False, [1]), discover(restarted))
        self.assertEqual((False, [1]), discover(restarted), "a repeated registration lists the peers")

    @e2e
    def test_b3_neither_a_grant_nor_a_peer_is_returned_before_the_ready_report(self):
        first, second = self.legacy(0), self.legacy(1)
        with failing(first, REPORT_READY) as attempts, without_waiting():
            eventually(lambda: self.assertEqual(WAITS, discover(first)) or attempts, "a ready report")
            self.assertFalse(first.update_leader(0))
            self.reset()  # The pending report is now refused, and the node must continue with the next grant.
        self.assertEqual([BOOTSTRAPS] * 2, [discover(first), discover(first)])
        with failing(second, REPORT_READY) as attempts, without_waiting():
            eventually(lambda: self.assertEqual(WAITS, discover(second)) or attempts, "a ready report")
            self.assertEqual(([], None, []), (second.get_nodes(), second.get_leader(), first.get_nodes()))
        self.assertEqual([[0], [1]], [ids(second.get_nodes()), ids(first.get_nodes())])

    @e2e
    def test_b4_a_waiting_mixin_keeps_its_session_and_requests_the_epoch(self):
        old, node, other = self.legacy(0), GRPCGatewayDiscoveryMixin(), self.legacy(2)
        self.addCleanup(node.shutdown_gateway_discovery)
        discover(old)
        old.shutdown()

        def initialize():
            arguments = ("localhost", self.shared().port, 1, "10.0.0.1", 5000, [])
            self.assertTrue(node.initialize_gateway_discovery(*arguments, credentials=str(self.node(1))))
            return self.admin.nodes()[-1].incarnation

        with without_waiting(), self.assertLogs("rollcall.legacy") as log:
            self.assertEqual(initialize(), initialize())
            self.assertEqual((WAITS, WAITS), ((node.is_bootstrap_node(), node.get_cluster_nodes()), discover(other)))
        self.assertIn("node 1 is still waiting for", log.output[0])
        other.shutdown()
        self.assertEqual([0, 1], [each.id for each in self.admin.nodes()], "shutdown removes only a waiting node")
        self.admin.evict(0)
        eventually(node.is_bootstrap_node, "the grant")

        for _ in range(2):
            initialize()
            self.assertEqual((False, 2), (node.is_bootstrap_node(), self.admin.stats().revision.epoch))
            node.shutdown_gateway_discovery()

    @e2e
    def test_b10_a_legacy_node_waits_for_the_end_of_a_named_run(self):
        client = self.legacy(0)
        with self.client(1, self.gateway.target).join("10.0.0.1", 5000, run="seed-3") as named:
            named.report_ready(named.wait_for_start())
            with without_waiting(), self.assertLogs("rollcall.legacy") as log:
                eventually(lambda: self.assertEqual(WAITS, discover(client)) or "seed-3" in log.output[-1], "the run")
            self.assertEqual([], client.get_nodes())
        self.assertEqual(BOOTSTRAPS, discover(client))

    @e2e
    def test_b4_b7_an_object_that_has_joined_stays_in_its_epoch(self):
        client = self.legacy(0)
        discover(client)
        for end in (client.stop_heartbeat, client.shutdown, client.unregister_node):
            end()
            self.assertEqual((WAITS, 1), (discover(client), self.admin.stats().revision.epoch), end)
        ended = client.on_heartbeat_failure = mock.Mock()
        self.reset()
        client.get_stats()
        eventually(lambda: ended.called, "the node is notified")
        self.assertRaisesRegex(GatewayError, "EPOCH_ENDED", discover, client)

    @e2e
    def test_a_refused_registration_fails_and_can_be_repeated(self):
        client = self.legacy(0)
        with mock.patch("rollcall._internal.session.registrar._VERSION", "not a version"):
            self.assertRaisesRegex(GatewayError, "BAD_FIELD", discover, client)
        self.assertEqual(BOOTSTRAPS, discover(client))

    @long_form
    def test_b4_an_expired_node_returns_to_its_epoch_which_ends_only_when_the_node_is_unreachable(self):
        gateway = self.start(*SHORT_LEASES)
        link, stats = self.relay(gateway), self.operator(gateway).stats
        old, new = self.legacy(0, link.port), self.legacy(1, gateway.port)
        with socket.create_server(("127.0.0.1", 0)) as server, failing(old, REQUEST_EPOCH) as requests:
            self.assertEqual(BOOTSTRAPS, discover(old, server.getsockname()[1]))
            for change, leader in ((link.cut, None), (link.restore, 0), (link.cut, None)):
                change()
                eventually(lambda leader=leader: stats().leader_id == leader, "the node expires or returns")
            with without_waiting():
                self.assertEqual(WAITS, discover(new))
            server.settimeout(TIMEOUT)
            server.accept()[0].close()
            self.assertEqual((1, []), (stats().revision.epoch, requests))
        new.timeout = 0.5  # The wait outlasts several calls.
        eventually(lambda: discover(new) == BOOTSTRAPS, "the next grant")
        link.restore()
        eventually(lambda: not old.is_registered, "the old node stops")
