"""Tests that a new node creates no second cluster after a restore (B11), or beside a paused member (B4)."""

import signal
import subprocess
import sys
import tempfile
from pathlib import Path
from unittest import mock

from harness import SHORT_LEASES, TIMEOUT, GatewayCase, eventually, long_form, reserve_ports
from rollcall import GatewayClient
from rollcall.legacy import GRPCGatewayClient

HTTP_MEMBER = """
import http.server, sys
from rollcall import GatewayClient
server = http.server.HTTPServer(("127.0.0.1", 0), http.server.BaseHTTPRequestHandler)
member = GatewayClient([sys.argv[1]], sys.argv[2]).join(*server.server_address)
member.report_ready(member.wait_for_start())
print("ready", flush=True)
server.serve_forever()
"""
LEASES = ("--heartbeat-interval", "1s", "--node-timeout", "15s")


class SecondClusterTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.directory = Path(tempfile.mkdtemp(dir=self.files.directory))

    def restore(self, gateway):
        with self.killed(gateway):
            gateway.change_option("--data-dir", str(self.directory / "restored"))
            gateway.run("restore", str(self.directory / "backup.zip"))

    def assert_waits_for(self, member, text):
        def names_it():
            try:
                self.fail(f"the node has started: {member.wait_for_start(timeout=0)}")
            except TimeoutError as e:
                return text in str(e)

        eventually(names_it, f"the node waits for {text}")

    def assert_joins_node_1(self, gateway, epoch):
        start = self.client(2, gateway.target).join("10.0.0.2", 5000).wait_for_start(timeout=TIMEOUT)
        self.assertEqual((False, epoch, [1]), (start.is_bootstrap, start.epoch, [node.id for node in start.members]))

    @long_form
    def test_b11_a_member_of_a_later_epoch_is_taken_back(self):
        gateway = self.start(*LEASES, "--bootstrap-policy", "when-empty")
        with self.client(3, gateway.target).join("10.0.0.3", 5000) as earlier:
            earlier.report_ready(earlier.wait_for_start())
        gateway.run("backup", str(self.directory / "backup.zip"))
        member = self.client(1, gateway.target).join("10.0.0.1", 5000)
        member.report_ready(member.wait_for_start())

        self.restore(gateway)

        self.assert_joins_node_1(gateway, 2)

    @long_form
    def test_b11_a_legacy_node_is_taken_back(self):
        gateway = self.start(*LEASES, *self.files.enrollment_options())
        gateway.run("backup", str(self.directory / "backup.zip"))
        legacy = GRPCGatewayClient("localhost", gateway.port, credentials=str(self.node(1)))
        self.addCleanup(legacy.shutdown)
        self.assertTrue(legacy.register_node(1, "10.0.0.1", 5000, [])["is_bootstrap"])

        self.restore(gateway)

        self.assert_joins_node_1(gateway, 1)
        observer = self.client(3, gateway.target)
        eventually(lambda: getattr(observer.leader().leader, "id", None) == 1, "the legacy leader")
        self.assertFalse(legacy.register_node(1, "10.0.0.1", 5000, [])["is_bootstrap"], "its cluster exists")

        gateway.administer(f"/{self.namespace}/reset", reason="test", epoch=1, force=True)
        eventually(lambda: (1, 2) in [(node.id, node.epoch) for node in observer.nodes()], "the node in the next epoch")

    @long_form
    def test_b11_a_member_that_enrolled_after_the_backup_makes_a_new_node_wait(self):
        gateway = self.start(*LEASES, *self.files.enrollment_options(), "--enroll-port", str(reserve_ports()))
        gateway.administer("", name="shop")
        gateway.run("backup", str(self.directory / "backup.zip"))

        def join(name):
            token, directory = gateway.administer("/shop/join-tokens")["token"], str(self.directory / name)
            with mock.patch.dict("os.environ", ROLLCALL_JOIN_TOKEN=token, ROLLCALL_CREDENTIALS=directory):
                client = GatewayClient(timeout=TIMEOUT)
            self.addCleanup(client.close)
            return client.join("10.0.0.1", 5000)

        member = join("member")
        member.report_ready(member.wait_for_start())

        self.restore(gateway)

        new_node = join("new")
        self.assert_waits_for(new_node, "refuses, such as node 1")
        self.assert_waits_for(new_node, "run 'rollcall cluster reset ")

    @long_form
    @mock.patch("rollcall._internal.session.epoch_requester._MIN_PAUSE", 0.1)
    # A node on the member's own machine would look up its process instead of probing it.
    @mock.patch("rollcall._internal.session.local_processes.own", lambda: None)
    def test_b4_the_probes_of_a_paused_http_server_do_not_end_its_epoch(self):
        gateway = self.start(*SHORT_LEASES, "--bootstrap-policy", "when-empty")
        command = [sys.executable, "-c", HTTP_MEMBER, gateway.target, self.node(1)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            try:
                self.assertEqual("ready\n", process.stdout.readline())
                process.send_signal(signal.SIGSTOP)
                operator = self.operator(gateway)
                eventually(lambda: not list(operator.nodes()), "the expiry")
                for node in (2, 3):  # The second node finds the queue full, and never connects.
                    member = self.client(node, gateway.target).join("10.0.0.2", node)
                    self.assert_waits_for(member, "it may be paused; if the cluster is gone, run 'rollcall cluster")
                    if node == 2:
                        member.close()
            finally:
                process.kill()

        self.assertTrue(member.wait_for_start(timeout=TIMEOUT).is_bootstrap)
