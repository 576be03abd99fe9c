"""Tests rollcall.testing.Gateway and the legacy server."""

import os
import signal
import socket
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from pathlib import Path
from unittest import mock

import grpc

from harness import ROOT, TIMEOUT, code_blocks, e2e, eventually, long_form, reserve_ports
from rollcall import GatewayClient, GatewayError
from rollcall.legacy import GRPCGatewayClient, GRPCGatewayDiscoveryMixin, GRPCGatewayServer
from rollcall.testing import Gateway


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class TestingCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        path = f"{ROOT / 'scripts'}:{os.environ['PATH']}"
        # A developer's proxy and credentials must not affect the gateway's clients.
        unrelated = dict(grpc_proxy="http://127.0.0.1:1", no_grpc_proxy="", ROLLCALL_CREDENTIALS="/missing")
        patch = mock.patch.dict(os.environ, PATH=path, JAVA_OPTS="-XX:TieredStopAtLevel=1", **unrelated)
        patch.start()
        cls.addClassCleanup(patch.stop)

    def legacy(self, port, host="localhost"):
        client = GRPCGatewayClient(host, port, TIMEOUT)
        self.addCleanup(client.shutdown)
        return client


@e2e
class RunningGatewayTest(TestingCase):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.server = GRPCGatewayServer(host="localhost", port=0, max_workers=4, settings={"node-timeout": "1h"})
        cls.server.start()
        cls.addClassCleanup(cls.server.stop)

    def test_a_legacy_test_with_several_nodes_needs_no_credentials(self):
        port = self.server.port
        first, observer, node = self.legacy(port), self.legacy(port, "127.0.0.1"), GRPCGatewayDiscoveryMixin()
        self.addCleanup(node.shutdown_gateway_discovery)
        self.assertEqual("healthy", first.health_check()["status"])
        self.assertTrue(first.discover_cluster(0, "127.0.0.1", 5000, ["raft"])[0])
        self.assertTrue(node.initialize_gateway_discovery("localhost", port, 1, "127.0.0.1", 5001, ["raft"]))
        self.assertFalse(node.is_bootstrap_node())
        self.assertTrue(first.update_leader(1))
        self.assertEqual(1, observer.get_leader()["node_id"])
        self.assertEqual("registered", first.register_node(2, "127.0.0.1", 5002, [])["status"])
        self.assertEqual([0, 1, 2], [each["node_id"] for each in observer.get_nodes()])
        self.assertEqual((False, True), (first.remove_node(1), observer.remove_node(1)))
        self.assertRaisesRegex(RuntimeError, "already been started", Gateway.start, self.server)
        self.server.start()
        self.assertEqual((True, 2), (self.server.is_running, len(observer.get_nodes())), "the same gateway still runs")

    def test_nodes_can_use_tls_between_them_before_they_register(self):
        first, second = (self.legacy(self.server.port).peer_tls(node_id) for node_id in (0, 1))
        vote = grpc.unary_unary_rpc_method_handler(lambda _, context: b"%d" % first.node_id(context))
        service = grpc.method_handlers_generic_handler("Raft", {"Vote": vote})
        with ThreadPoolExecutor(1) as threads:
            server, port = first.grpc_server("127.0.0.1:0", threads, handlers=[service])
            server.start()
            self.addCleanup(server.stop, None)
            with second.grpc_channel(0, f"127.0.0.1:{port}") as channel:
                self.assertEqual(b"1", channel.unary_unary("/Raft/Vote")(b"", TIMEOUT))
            # The channel above has ignored the proxy in the environment, but an option still selects one.
            options = [("grpc.http_proxy", os.environ["grpc_proxy"])]
            with second.grpc_channel(0, f"127.0.0.1:{port}", options=options) as channel:
                self.assertRaisesRegex(grpc.RpcError, "UNAVAILABLE", channel.unary_unary("/Raft/Vote"), b"", TIMEOUT)

    def test_concurrent_calls_return_the_same_private_credentials(self):
        with ThreadPoolExecutor(4) as threads:
            (directory,) = set(threads.map(self.server.credentials, [7] * 4))
        self.assertEqual(0o600, (directory / "key.pem").stat().st_mode & 0o777)
        with GatewayClient(self.server.target, directory, timeout=TIMEOUT) as client:
            self.assertEqual(("test", 7), (client.namespace, client.node_id))
            client.stats()

    def test_the_gateway_decides_whether_credentials_have_expired(self):
        def call(directory):
            with GatewayClient(self.server.target, directory, timeout=TIMEOUT) as client:
                client.stats()

        now, years = datetime.now(timezone.utc), timedelta(days=1000)
        for node_id, issued_at, message in (
            (10, [now - years, now], "cert.pem: the certificate has expired"),
            (11, [now, now - years], "TOKEN_EXPIRED.*token.jwt"),
        ):
            with mock.patch("rollcall.testing._issuer.datetime", **{"now.side_effect": issued_at}):
                directory = self.server.credentials(node_id)
            with self.assertRaisesRegex(GatewayError, message) as raised:
                call(directory)
            self.assertFalse(raised.exception.is_transient)
        with mock.patch(
            "rollcall._internal.credentials.credentials.datetime", wraps=datetime, **{"now.return_value": now + years}
        ):
            call(self.server.credentials(12))


class GatewayLifecycleTest(TestingCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)

    def test_a_missing_program_is_explained(self):
        with mock.patch.dict(os.environ, PATH=str(self.directory)):
            self.assertRaisesRegex(RuntimeError, "rollcall-gateway is not in PATH", Gateway().start)

    @e2e
    def test_the_legacy_server_runs_until_it_is_stopped_or_exits(self):
        program, pid = self.directory / "rollcall-gateway", self.directory / "pid"
        program.write_text(f"#!/bin/sh\necho $$ >{pid}\necho 'Gateway ready: nodes localhost:1,'\nread line\n")
        program.chmod(0o755)
        server = GRPCGatewayServer()
        self.addCleanup(server.stop)
        self.addCleanup(signal.signal, signal.SIGALRM, signal.getsignal(signal.SIGALRM))
        server.wait_for_termination()
        self.assertIs(False, server.is_running)
        for end in (lambda *_: os.kill(int(pid.read_text()), signal.SIGKILL), lambda *_: server.stop()):
            with mock.patch.dict(os.environ, PATH=str(self.directory)):
                server.start()
            self.assertIs(True, server.is_running)
            signal.signal(signal.SIGALRM, end)
            signal.setitimer(signal.ITIMER_REAL, 0.05)
            server.wait_for_termination()
            self.assertIs(False, server.is_running)

    @long_form
    def test_a_failed_start_quotes_the_gateway_and_leaves_no_files(self):
        gateway = Gateway(settings={"node-timeout": "soon"})
        with mock.patch("tempfile.tempdir", str(self.directory)):
            self.assertRaisesRegex(RuntimeError, "(?s)exited with status.*node-timeout", gateway.start)
        self.assertEqual([], os.listdir(self.directory))

    @long_form
    def test_a_client_reconnects_to_the_next_server_which_is_empty(self):
        with GRPCGatewayServer(port=reserve_ports()) as server:
            client = self.legacy(server.port)
            self.assertTrue(client.register_node(1, "127.0.0.1", 5000, []))
            client.stop_heartbeat()
        self.assertFalse(is_listening(server.port))
        with GRPCGatewayServer(port=server.port):
            self.assertEqual(0, client.get_stats()["total_nodes"])

    @long_form
    def test_a_directory_serves_other_processes_and_the_gateway_exits_with_its_parent(self):
        credentials = Gateway(directory=self.directory).credentials(3)
        program = "import sys, rollcall.testing\n"
        program += "with rollcall.testing.Gateway(directory=sys.argv[1], names=['gateway.example']) as gateway:\n"
        program += "    input(f'{gateway.port}\\n')"
        command = [sys.executable, "-c", program, self.directory]
        with mock.patch.dict(os.environ, grpc_proxy="", TMPDIR=str(self.directory)):
            with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as parent:
                port = int(parent.stdout.readline())
                with GatewayClient(
                    f"localhost:{port}", credentials, server_name="gateway.example", timeout=TIMEOUT
                ) as client:
                    self.assertTrue(client.join("127.0.0.1", 5000).wait_for_start().is_bootstrap)
                parent.kill()
        eventually(lambda: not is_listening(port), "the gateway has stopped")

    @long_form
    def test_the_examples_run(self):
        for page, heading in (
            ("gateway-client/python/README.md", "Test with a gateway"),
            ("docs/guides/migration.md", "Start a gateway from Python"),
        ):
            (program,) = code_blocks(ROOT / page, heading)
            subprocess.run([sys.executable, "-c", program], check=True)
