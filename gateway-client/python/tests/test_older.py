"""The older client's interface: names, arguments, return values, and what a caller sees when the gateway is away."""

import os
import signal
import subprocess
import sys
import time
from unittest import mock

from harness import TIMEOUT, GatewayCase, eventually, interruptible, within
from rollcall.older import GatewayDiscoveryInterface, GRPCGatewayClient, GRPCGatewayDiscoveryMixin

NODE = {"node_id", "ip_address", "port", "capabilities", "status", "last_seen", "join_timestamp", "metadata"}
REGISTRATION = {"status", "node_id", "is_bootstrap", "registry_version", "message", "nodes", "leader"}
SOON = within(5)


class OlderCase(GatewayCase):
    def older(self, number, port=None, **options):
        port = port or self.shared().port
        client = GRPCGatewayClient("localhost", port, credentials=str(self.node(number)), timeout=TIMEOUT, **options)
        self.addCleanup(client.shutdown)
        return client


class OlderClientTest(OlderCase):
    def test_constructing_connects_to_nothing(self):
        client = GRPCGatewayClient("gateway.example", 9, 5.0, 2)
        self.assertEqual(("gateway.example", 9), (client.gateway_host, client.gateway_port))
        self.assertEqual("gateway.example:9", client.gateway_address)
        self.assertEqual((5.0, 2), (client.timeout, client.max_retry_attempts))
        self.assertEqual((None, False, 0), (client.node_id, client.is_registered, client.last_heartbeat))
        self.assertEqual((30.0, False), (client.heartbeat_interval, client.heartbeat_running))
        callbacks = ("registration_success", "registration_failure", "heartbeat_failure", "connection_lost")
        self.assertEqual([None] * 4, [getattr(client, f"on_{name}") for name in callbacks])
        default = GRPCGatewayClient("gateway.example", 9)
        self.assertEqual((10.0, 3), (default.timeout, default.max_retry_attempts))

    def test_register_node(self):
        client = self.older(1)
        client.on_registration_success = mock.Mock()
        told = client.register_node(1, "10.0.0.1", 5000, ["raft"], {"zone": "a"})
        self.assertEqual(("registered", 1, True), (told["status"], told["node_id"], told["is_bootstrap"]))
        self.assertEqual([], told["nodes"])
        self.assertEqual(REGISTRATION, set(told))
        ((response,), _) = client.on_registration_success.call_args
        self.assertEqual(
            (told["status"], told["is_bootstrap"], told["message"], told["registry_version"]),
            (response.status, response.is_bootstrap, response.message, response.registry_version),
        )
        self.assertEqual((1, True, True), (client.node_id, client.is_registered, client.heartbeat_running))
        self.assertEqual(1.0, client.heartbeat_interval, "the gateway's")

        other = self.older(2).register_node(2, "10.0.0.2", 5000, [])
        ((node,), leader) = other["nodes"], other["leader"]
        self.assertEqual(NODE, set(node))
        self.assertEqual((1, "10.0.0.1", 5000), (node["node_id"], node["ip_address"], node["port"]))
        self.assertEqual((["raft"], "active", {"zone": "a"}), (node["capabilities"], node["status"], node["metadata"]))
        self.assertAlmostEqual(time.time(), node["last_seen"], delta=TIMEOUT)
        self.assertAlmostEqual(time.time(), node["join_timestamp"], delta=TIMEOUT)
        self.assertEqual(1, leader["node_id"], "a founder without a term is recorded as leader")
        self.assertEqual("updated", client.register_node(1, "10.0.0.9", 5000, ["raft"])["status"])

    def test_heartbeats_go_on_by_themselves(self):
        client = self.older(1)
        client.heartbeat_interval = 0.1
        client.register_node(1, "10.0.0.1", 5000, [])
        self.assertEqual((0.1, 0.1), (client.heartbeat_interval, client._session.heartbeat_interval))
        for _ in range(3):
            before = client.last_heartbeat
            eventually(lambda before=before: client.last_heartbeat > before, "a heartbeat", within(0.9))

    def test_discover_cluster(self):
        first = self.older(1).discover_cluster(1, "10.0.0.1", 5000, ["raft"])
        is_bootstrap, nodes, leader, version = self.older(2).discover_cluster(2, "10.0.0.2", 5000, ["raft"], {"a": "b"})
        self.assertEqual((True, {}), first[:2])
        self.assertEqual((False, [1], 1), (is_bootstrap, list(nodes), leader["node_id"]))
        self.assertEqual(NODE, set(nodes[1]))
        self.assertGreater(version, first[3])

    def test_what_is_asked_of_the_gateway(self):
        client, other = self.older(1), self.older(2)
        self.assertIsNone(client.heartbeat(), "not registered")
        self.assertIsNone(client.get_leader())
        self.assertIsNone(client.get_stats()["leader_id"])
        client.register_node(1, "10.0.0.1", 5000, [])
        version = other.register_node(2, "10.0.0.2", 5000, [])["registry_version"]
        health = client.health_check()
        self.assertEqual(("healthy", {"status", "timestamp", "version"}), (health["status"], set(health)))
        self.assertAlmostEqual(time.time(), health["timestamp"], delta=TIMEOUT)
        self.assertEqual([2], [node["node_id"] for node in client.get_nodes()])
        self.assertEqual([1, 2], [node["node_id"] for node in client.get_nodes(exclude_self=False)])
        self.assertIs(True, client.update_leader(2))
        self.assertEqual((2, NODE), (client.get_leader()["node_id"], set(client.get_leader())))
        self.assertIs(False, client.update_leader(3), "no such node")
        beat = client.heartbeat()
        self.assertEqual("acknowledged", beat["status"])
        self.assertGreater(beat["registry_version"], version, "the present one")
        stats = client.get_stats()
        self.assertEqual((2, 2, 2), (stats["total_nodes"], stats["active_nodes"], stats["leader_id"]))
        self.assertIs(True, stats["bootstrap_initiated"])
        self.assertEqual(beat["registry_version"], stats["registry_version"])
        self.assertGreater(stats["uptime"], 0)
        self.assertIs(True, client.is_gateway_available())
        self.assertIs(False, client.remove_node(2), "another node")
        self.assertIs(True, client.remove_node(1))
        self.assertFalse(client.is_registered)
        self.assertEqual([2], [node["node_id"] for node in other.get_nodes(False)])
        self.assertIs(False, client.remove_node(1), "not there")

    def test_stop_heartbeat_and_shutdown_leave_the_node_registered(self):
        client = self.older(1)
        client.register_node(1, "10.0.0.1", 5000, [])
        self.assertIsNone(client.stop_heartbeat())
        self.assertEqual((True, False), (client.is_registered, client.heartbeat_running))
        self.assertEqual("acknowledged", client.heartbeat()["status"], "by hand")
        self.assertTrue(client.update_leader(1))
        self.assertIsNone(client.shutdown())
        self.assertEqual((False, None), (client.is_registered, client.heartbeat()))
        self.assertEqual([1], [node["node_id"] for node in self.older(2).get_nodes()])

    def test_a_failed_request_is_tried_again_and_told_and_does_not_raise(self):
        client = self.older(1, port=1, max_retry_attempts=2)
        lost = client.on_connection_lost = mock.Mock()
        failed = client.on_registration_failure = mock.Mock()
        begun = time.monotonic()
        self.assertIsNone(client.register_node(1, "10.0.0.1", 5000, []))
        self.assertGreater(time.monotonic() - begun, 1, "a pause of one second between two tries")
        self.assertIn("nothing listens", failed.call_args[0][0])
        self.assertIsInstance(lost.call_args[0][0], Exception)
        client.max_retry_attempts = 1
        for ask in (client.health_check, client.get_nodes, client.get_leader, client.get_stats, client.heartbeat):
            self.assertIsNone(ask(), ask)
        for ask in (lambda: client.update_leader(1), lambda: client.remove_node(1), client.is_gateway_available):
            self.assertIs(False, ask())
        with self.assertRaisesRegex(Exception, "nothing listens"):
            client.discover_cluster(1, "10.0.0.1", 5000, [])

    def test_an_outage_is_told_and_the_node_comes_back(self):
        relay = self.relay(self.shared())
        client = self.older(1, port=relay.port, max_retry_attempts=1)
        lost = client.on_connection_lost = mock.Mock()
        failed = client.on_heartbeat_failure = mock.Mock()
        client.register_node(1, "10.0.0.1", 5000, [])
        relay.cut()
        eventually(lambda: lost.called and failed.called, "the outage is told", SOON)
        self.assertIsNone(client.heartbeat())
        relay.mend()
        eventually(client.heartbeat, "the gateway is back", SOON)
        self.assertTrue(client.is_registered)

    def test_a_displaced_node_is_told(self):
        old, new = self.older(1), self.older(1)
        failed = old.on_heartbeat_failure = mock.Mock()
        old.register_node(1, "10.0.0.1", 5000, [])
        new.register_node(1, "10.0.0.2", 5000, [])
        eventually(lambda: failed.called, "the old one is told", SOON)
        self.assertEqual((False, None), (old.is_registered, old.heartbeat()))

    def test_credentials_come_from_the_environment_too(self):
        client = GRPCGatewayClient("localhost", self.shared().port)
        self.addCleanup(client.shutdown)
        client.on_registration_failure = mock.Mock()
        with mock.patch.dict(os.environ):
            os.environ.pop("ROLLCALL_CREDENTIALS", None)
            self.assertIsNone(client.register_node(1, "10.0.0.1", 5000, []))
            self.assertIn("ROLLCALL_CREDENTIALS", client.on_registration_failure.call_args[0][0])
            os.environ["ROLLCALL_CREDENTIALS"] = str(self.node(1))
            self.assertIsNone(client.register_node(2, "10.0.0.1", 5000, []), "the certificate names another node")
            self.assertTrue(client.register_node(1, "10.0.0.1", 5000, []))

    def test_the_command_line(self):
        command = [sys.executable, "-m", "rollcall.older", "--gateway-host", "localhost", "--log-level", "INFO"]
        command += ["--gateway-port", str(self.shared().port), "--node-id", "1", "--ip", "127.0.0.1", "--port", "5000"]
        command += ["--credentials", str(self.node(1))]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, preexec_fn=interruptible) as process:
            lines = [process.stdout.readline() for _ in range(4)]
            self.assertEqual(["raft", "gossip", "test"], self.older(2).get_nodes()[0]["capabilities"])
            process.send_signal(signal.SIGINT)
            self.assertEqual(0, process.wait(TIMEOUT))
        self.assertRegex("".join(lines), "bootstrap: True\nmembers:.*\nleader: .*\nstatistics: .*'total_nodes': 1")


class Node:
    """An existing node's own base class."""

    def __init__(self, name):
        self.name = name


class DiscoveringNode(GRPCGatewayDiscoveryMixin, Node):
    pass


class OlderDiscoveryTest(OlderCase):
    def joined(self, number, **callbacks):
        node = DiscoveringNode(f"node {number}")
        self.assertEqual((f"node {number}", None, None), (node.name, node.gateway_client, node.discovery_info))
        self.addCleanup(node.shutdown_gateway_discovery)
        address = ("localhost", self.shared().port, number, f"10.0.0.{number}", 5000, ["raft"], {"zone": "a"})
        credentials = str(self.node(number))
        self.assertIs(True, node.initialize_gateway_discovery(*address, credentials=credentials, **callbacks))
        return node

    def test_nodes_find_each_other(self):
        told = mock.Mock()
        one = self.joined(1, on_registration_success=told)
        two = self.joined(2)
        self.assertIsInstance(one, GatewayDiscoveryInterface)
        self.assertEqual(1, told.call_args[0][0].node_id)
        self.assertTrue(one.is_bootstrap_node())
        self.assertFalse(two.is_bootstrap_node())
        info = two.get_discovery_info()
        self.assertEqual((False, True), (info["is_bootstrap"], info["gateway_available"]))
        self.assertEqual({"nodes", "leader", "registry_version"}, set(info["cluster_info"]))
        self.assertEqual([1], list(info["cluster_info"]["nodes"]))
        self.assertEqual([2], [node["node_id"] for node in one.get_cluster_nodes()])
        self.assertIs(True, one.update_gateway_leader(2))
        self.assertEqual(2, one.get_cluster_leader()["node_id"])
        self.assertIs(True, one.register_with_gateway(1, "10.0.0.9", 5000, ["raft"], {}))
        self.assertEqual("10.0.0.9", two.get_cluster_nodes()[0]["ip_address"])
        self.assertIsNone(one.shutdown_gateway_discovery())
        self.assertEqual((None, None, {}), (one.gateway_client, one.discovery_info, one.get_discovery_info()))

    def test_without_a_gateway(self):
        node = DiscoveringNode("x")
        self.addCleanup(node.shutdown_gateway_discovery)
        self.assertEqual(([], None), (node.get_cluster_nodes(), node.get_cluster_leader()))
        self.assertEqual({}, node.get_discovery_info())
        self.assertFalse(node.is_bootstrap_node() or node.update_gateway_leader(1))
        self.assertIs(False, node.register_with_gateway(1, "10.0.0.1", 5000, []))
        failed = mock.Mock()
        address = ("localhost", self.shared().port, 2, "10.0.0.1", 5000, [])
        options = {"on_registration_failure": failed, "credentials": str(self.node(1))}
        self.assertIs(False, node.initialize_gateway_discovery(*address, **options))
        why = failed.call_args[0][0]
        self.assertIn("node_id: 2 (expected: 1", why)
        expected = {"is_bootstrap": False, "cluster_info": {}, "gateway_available": False, "error": why}
        self.assertEqual(expected, node.get_discovery_info())
        self.assertFalse(node.is_bootstrap_node())
