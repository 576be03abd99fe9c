"""Tests the legacy client's interface: names, arguments, return values, and behavior during an outage."""

import os
import signal
import socket
import subprocess
import sys
import threading
import time
from unittest import mock

from harness import ROOT, TIMEOUT, GatewayCase, e2e, eventually, interruptible, within
from rollcall._internal.connection import calls as _calls
from rollcall.legacy import GatewayDiscoveryInterface, GRPCGatewayClient, GRPCGatewayDiscoveryMixin

NODE = {"node_id", "ip_address", "port", "capabilities", "status", "last_seen", "join_timestamp", "metadata"}
REGISTRATION = {"status", "node_id", "is_bootstrap", "registry_version", "message", "nodes", "leader"}
SOON = within(5)


class LegacyCase(GatewayCase):
    def legacy(self, node_id, port=None, **options):
        port = port or self.shared().port
        client = GRPCGatewayClient("localhost", port, credentials=str(self.node(node_id)), timeout=TIMEOUT, **options)
        self.addCleanup(client.shutdown)
        return client


class LegacyClientTest(LegacyCase):
    def test_constructor_sets_attributes_without_connecting(self):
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
        client = self.legacy(1)
        client.on_registration_success = mock.Mock()
        result = client.register_node(1, "10.0.0.1", 5000, ["raft"], {"zone": "a"})
        self.assertEqual(("registered", 1, True), (result["status"], result["node_id"], result["is_bootstrap"]))
        self.assertEqual([], result["nodes"])
        self.assertEqual(REGISTRATION, set(result))
        ((response,), _) = client.on_registration_success.call_args
        self.assertEqual(
            (result["status"], result["is_bootstrap"], result["message"], result["registry_version"]),
            (response.status, response.is_bootstrap, response.message, response.registry_version),
        )
        self.assertEqual((1, True, True), (client.node_id, client.is_registered, client.heartbeat_running))
        self.assertEqual(1.0, client.heartbeat_interval, "the client uses the gateway's interval")

        other = self.legacy(2).register_node(2, "10.0.0.2", 5000, [])
        ((node,), leader) = other["nodes"], other["leader"]
        self.assertEqual(NODE, set(node))
        self.assertIs(str, type(node["status"]))
        self.assertEqual((1, "10.0.0.1", 5000), (node["node_id"], node["ip_address"], node["port"]))
        self.assertEqual((["raft"], "active", {"zone": "a"}), (node["capabilities"], node["status"], node["metadata"]))
        self.assertAlmostEqual(time.time(), node["last_seen"], delta=TIMEOUT)
        self.assertAlmostEqual(time.time(), node["join_timestamp"], delta=TIMEOUT)
        self.assertEqual(1, leader["node_id"], "the bootstrap node is recorded as leader, without a term")
        self.assertEqual("updated", client.register_node(1, "10.0.0.9", 5000, ["raft"])["status"])

    def test_heartbeats_are_sent_automatically(self):
        client = self.legacy(1)
        client.heartbeat_interval = 0.1
        client.register_node(1, "10.0.0.1", 5000, [])
        self.assertEqual((0.1, 0.1), (client.heartbeat_interval, client._session._heartbeat_interval))
        for _ in range(3):
            before = client.last_heartbeat
            eventually(lambda before=before: client.last_heartbeat > before, "a heartbeat", within(0.9))

    def test_discover_cluster(self):
        is_bootstrap, first = self.legacy(1).discover_cluster(1, "10.0.0.1", 5000, ["raft"], {"gpus": 2, 7: None})
        self.assertEqual((True, []), (is_bootstrap, first["nodes"]))

        is_bootstrap, cluster_info = self.legacy(2).discover_cluster(2, "10.0.0.2", 5000, ["raft"])
        self.assertIs(False, is_bootstrap)
        self.assertEqual({"nodes", "leader", "registry_version"}, set(cluster_info))
        peers = [f"{node['ip_address']}:{node['port']}" for node in cluster_info["nodes"]]
        self.assertEqual(["10.0.0.1:5000"], peers)
        self.assertEqual(NODE, set(cluster_info["nodes"][0]))
        self.assertEqual({"gpus": "2", "7": "None"}, cluster_info["nodes"][0]["metadata"])
        self.assertEqual(1, cluster_info["leader"]["node_id"])
        self.assertGreater(cluster_info["registry_version"], first["registry_version"])

    def test_unregister_node_and_force_close(self):
        client, other = self.legacy(1), self.legacy(2)
        self.assertIs(False, client.unregister_node(), "the node is not registered yet")
        for arguments in ((), (1,)):
            client.register_node(1, "10.0.0.1", 5000, [])
            self.assertIs(True, client.unregister_node(*arguments))
            self.assertEqual(([], False), (other.get_nodes(), client.is_registered))
        client.register_node(1, "10.0.0.1", 5000, [])
        self.assertIsNone(client.force_close())
        self.assertEqual((False, False), (client.is_registered, client.heartbeat_running))
        self.assertEqual([1], [node["node_id"] for node in other.get_nodes()])

    def test_argument_of_the_wrong_type_fails_without_raising(self):
        client = self.legacy(1)
        failed = client.on_registration_failure = mock.Mock()
        self.assertIsNone(client.register_node(1, "10.0.0.1", 5000, "raft"))
        self.assertIn("capabilities", failed.call_args[0][0])
        client.register_node(1, "10.0.0.1", 5000, [])
        self.assertEqual((False, False), (client.update_leader("1"), client.remove_node("1")))

    def test_node_zero_registers_leads_and_leaves(self):
        client, other = self.legacy(0), self.legacy(1)
        self.assertIs(True, client.register_node(0, "10.0.0.1", 5000, [])["is_bootstrap"])
        other.register_node(1, "10.0.0.2", 5000, [])
        self.assertEqual("acknowledged", client.heartbeat()["status"])
        self.assertIs(True, client.update_leader(0))
        self.assertEqual((0, 0), (other.get_leader()["node_id"], other.get_stats()["leader_id"]))
        self.assertEqual([[1], [0]], [[node["node_id"] for node in each.get_nodes()] for each in (client, other)])
        self.assertIs(True, client.unregister_node())
        self.assertEqual(([], None), (other.get_nodes(), other.get_stats()["leader_id"]))

    def test_requests_return_the_legacy_values(self):
        client, other = self.legacy(1), self.legacy(2)
        self.assertIsNone(client.heartbeat(), "the node is not registered yet")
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
        self.assertIs(False, client.update_leader(3), "node 3 is not registered")
        heartbeat = client.heartbeat()
        self.assertEqual("acknowledged", heartbeat["status"])
        self.assertGreater(heartbeat["registry_version"], version, "the heartbeat returns the current version")
        stats = client.get_stats()
        self.assertEqual((2, 2, 2), (stats["total_nodes"], stats["active_nodes"], stats["leader_id"]))
        self.assertIs(True, stats["bootstrap_initiated"])
        self.assertEqual(heartbeat["registry_version"], stats["registry_version"])
        self.assertGreater(stats["uptime"], 0)
        self.assertIs(True, client.is_gateway_available())
        self.assertIs(False, client.remove_node(2), "a node cannot remove another node")
        self.assertIs(True, client.remove_node(1))
        self.assertFalse(client.is_registered)
        self.assertEqual([2], [node["node_id"] for node in other.get_nodes(False)])
        self.assertIs(False, client.remove_node(1), "node 1 has already been removed")

    def test_stop_heartbeat_and_shutdown_leave_the_node_registered(self):
        client = self.legacy(1)
        client.register_node(1, "10.0.0.1", 5000, [])
        self.assertIsNone(client.stop_heartbeat())
        self.assertEqual((True, False), (client.is_registered, client.heartbeat_running))
        self.assertEqual("acknowledged", client.heartbeat()["status"], "a manual heartbeat still works")
        self.assertTrue(client.update_leader(1))
        self.assertIsNone(client.shutdown())
        self.assertEqual((False, None), (client.is_registered, client.heartbeat()))
        self.assertEqual([1], [node["node_id"] for node in self.legacy(2).get_nodes()])

    def test_failed_request_is_retried_and_reported_without_raising(self):
        client = self.legacy(1, port=1, max_retry_attempts=2)
        lost = client.on_connection_lost = mock.Mock()
        failed = client.on_registration_failure = mock.Mock()
        start = time.monotonic()
        self.assertIsNone(client.register_node(1, "10.0.0.1", 5000, []))
        self.assertGreater(time.monotonic() - start, 1, "the client waits one second between attempts")
        self.assertIn("connection refused", failed.call_args[0][0])
        self.assertIsInstance(lost.call_args[0][0], Exception)
        client.max_retry_attempts = 1
        for request in (client.health_check, client.get_nodes, client.get_leader, client.get_stats, client.heartbeat):
            self.assertIsNone(request(), request)
        for request in (lambda: client.update_leader(1), lambda: client.remove_node(1), client.is_gateway_available):
            self.assertIs(False, request())
        with self.assertRaisesRegex(Exception, "connection refused"):
            client.discover_cluster(1, "10.0.0.1", 5000, [])

    def test_outage_is_reported_and_the_node_recovers(self):
        relay = self.relay(self.shared())
        client = self.legacy(1, port=relay.port, max_retry_attempts=1)
        lost = client.on_connection_lost = mock.Mock()
        failed = client.on_heartbeat_failure = mock.Mock()
        client.register_node(1, "10.0.0.1", 5000, [])
        relay.cut()
        eventually(lambda: lost.called and failed.called, "the callbacks report the outage", SOON)
        self.assertIsNone(client.heartbeat())
        relay.restore()
        eventually(client.heartbeat, "the gateway is back", SOON)
        self.assertTrue(client.is_registered)

    def test_replaced_node_is_notified(self):
        old, new = self.legacy(1), self.legacy(1)
        failed = old.on_heartbeat_failure = mock.Mock()
        old.register_node(1, "10.0.0.1", 5000, [])
        new.register_node(1, "10.0.0.2", 5000, [])
        eventually(lambda: failed.called, "the replaced client is notified", SOON)
        self.assertEqual((False, None), (old.is_registered, old.heartbeat()))

    def test_credentials_can_come_from_the_environment(self):
        client = GRPCGatewayClient("localhost", self.shared().port)
        self.addCleanup(client.shutdown)
        client.on_registration_failure = mock.Mock()
        with mock.patch.dict(os.environ):
            os.environ.pop("ROLLCALL_CREDENTIALS", None)
            self.assertIsNone(client.register_node(1, "10.0.0.1", 5000, []))
            self.assertIn("ROLLCALL_CREDENTIALS", client.on_registration_failure.call_args[0][0])
            os.environ["ROLLCALL_CREDENTIALS"] = str(self.node(1))
            self.assertIsNone(client.register_node(2, "10.0.0.1", 5000, []), "the id differs from the certificate's")
            self.assertIn("node_id: 2 (expected: 1", client.on_registration_failure.call_args[0][0])
            self.assertTrue(client.register_node(1, "10.0.0.1", 5000, []))

    def test_a_request_inside_a_callback_does_not_run_that_callback_again(self):
        client = self.legacy(1, port=1, max_retry_attempts=1)
        client.on_connection_lost = mock.Mock(side_effect=lambda _: client.health_check())
        for count in (1, 2):
            self.assertIsNone(client.get_nodes())
            self.assertEqual(count, client.on_connection_lost.call_count)

    def test_calls_of_the_main_thread_start_on_another_thread(self):
        self.assertIs(threading.main_thread(), threading.current_thread())
        threads, unary = [], _calls._unary

        def record_thread(*arguments):
            threads.append(threading.current_thread())
            return unary(*arguments)

        with mock.patch.object(_calls, "_unary", record_thread):
            self.assertEqual(0, self.legacy(1).get_stats()["total_nodes"])
        self.assertTrue(threads)
        self.assertNotIn(threading.main_thread(), threads)

    def test_the_command_line_advertises_the_address_of_its_route(self):
        arguments = ["", f"--gateway-port={self.shared().port}", "--node-id=1", f"--credentials={self.node(1)}"]
        program = f"import runpy, sys, rollcall; sys.argv = {arguments}\n"
        program += "rollcall.GatewayClient.local_address = lambda _: '10.0.0.9'\n"
        program += "runpy.run_module('rollcall.legacy', run_name='__main__')"
        with subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.PIPE) as process:
            process.stdout.readline()
            (listed,) = self.legacy(2).get_nodes()
            process.terminate()
            self.assertEqual(0, process.wait(TIMEOUT))
        self.assertEqual("10.0.0.9", listed["ip_address"])

    @e2e
    def test_commands_that_are_still_connecting_exit_with_0_after_sigterm(self):
        for *command, address in (
            ("-m", "rollcall.legacy", "--node-id=1", f"--credentials={self.node(1)}", "--gateway-port=%d"),
            (ROOT / "gateway-client" / "examples" / "xds" / "call.py", "localhost:%d"),
        ):
            with self.subTest(command), socket.create_server(("127.0.0.1", 0)) as server:
                with subprocess.Popen([sys.executable, *command, address % server.getsockname()[1]]) as process:
                    with server, server.accept()[0]:
                        process.terminate()
                    self.assertEqual(0, process.wait(TIMEOUT))

    def test_the_command_line(self):
        command = [sys.executable, "-m", "rollcall.legacy", "--gateway-host", "localhost", "--log-level", "info"]
        command += ["--gateway-port", str(self.shared().port), "--node-id", "1", "--ip", "127.0.0.1", "--port", "5000"]
        command += ["--credentials", str(self.node(1))]
        with subprocess.Popen(interruptible(*command), stdout=subprocess.PIPE, text=True) as process:
            lines = [process.stdout.readline() for _ in range(4)]
            self.assertEqual(["raft", "gossip", "test"], self.legacy(2).get_nodes()[0]["capabilities"])
            process.send_signal(signal.SIGINT)
            self.assertEqual(0, process.wait(TIMEOUT))
        self.assertRegex("".join(lines), "bootstrap: True\nmembers:.*\nleader: .*\nstatistics: .*'total_nodes': 1")


class Node:
    """A stand-in for an application's own node class, to which the tests add the discovery mixin."""

    def __init__(self, name):
        self.name = name


class DiscoveringNode(GRPCGatewayDiscoveryMixin, Node):
    pass


class LegacyDiscoveryTest(LegacyCase):
    def start_node(self, node_id, **callbacks):
        node = DiscoveringNode(f"node {node_id}")
        self.assertEqual((f"node {node_id}", None, None), (node.name, node.gateway_client, node.discovery_info))
        self.addCleanup(node.shutdown_gateway_discovery)
        address = ("localhost", self.shared().port, node_id, f"10.0.0.{node_id}", 5000, ["raft"], {"zone": "a"})
        credentials = str(self.node(node_id))
        self.assertIs(True, node.initialize_gateway_discovery(*address, credentials=credentials, **callbacks))
        return node

    def test_nodes_find_each_other(self):
        on_success = mock.Mock()
        one = self.start_node(1, on_registration_success=on_success)
        two = self.start_node(2)
        self.assertIsInstance(one, GatewayDiscoveryInterface)
        self.assertEqual(1, on_success.call_args[0][0].node_id)
        self.assertTrue(one.is_bootstrap_node())
        self.assertFalse(two.is_bootstrap_node())
        info = two.get_discovery_info()
        self.assertEqual((False, True), (info["is_bootstrap"], info["gateway_available"]))
        self.assertEqual({"nodes", "leader", "registry_version"}, set(info["cluster_info"]))
        self.assertEqual([1], [node["node_id"] for node in info["cluster_info"]["nodes"]])
        self.assertEqual([2], [node["node_id"] for node in one.get_cluster_nodes()])
        self.assertIs(True, one.update_gateway_leader(2))
        self.assertEqual(2, one.get_cluster_leader()["node_id"])
        self.assertIs(True, one.register_with_gateway(1, "10.0.0.9", 5000, ["raft"], {"round": 7}))
        self.assertEqual("10.0.0.9", two.get_cluster_nodes()[0]["ip_address"])
        self.assertEqual({"round": "7"}, two.get_cluster_nodes()[0]["metadata"])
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
        error = failed.call_args[0][0]
        self.assertIn("node_id: 2 (expected: 1", error)
        cluster_info = {"nodes": [], "leader": None}
        expected = {"is_bootstrap": False, "cluster_info": cluster_info, "gateway_available": False, "error": error}
        self.assertEqual(expected, node.get_discovery_info())
        self.assertFalse(node.is_bootstrap_node())

    def test_mixin_works_if_its_constructor_is_not_called(self):
        class MixinLast(Node, GRPCGatewayDiscoveryMixin):
            pass

        node = MixinLast("x")
        self.assertEqual(([], False), (node.get_cluster_nodes(), node.is_bootstrap_node()))
        node.shutdown_gateway_discovery()

    def test_second_initialization_shuts_down_the_first_client(self):
        node = self.start_node(1)
        first = node.gateway_client
        self.addCleanup(first.shutdown)
        address = ("localhost", self.shared().port, 1, "10.0.0.1", 5000, [])
        self.assertIs(True, node.initialize_gateway_discovery(*address, credentials=str(self.node(1))))
        self.assertFalse(first.heartbeat_running)
