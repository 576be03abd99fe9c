"""Tests the instructions for writing a client in Python, Node.js and Go.

Each test builds a project from only the code blocks in the documentation, and verifies that the resulting program can
register a node, watch the namespace and deregister.
"""

import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from harness import (
    ROOT,
    SHORT_LEASES,
    TIMEOUT,
    GatewayCase,
    code_blocks,
    e2e,
    eventually,
    interruptible,
    long_form,
    needs,
)
from rollcall import enroll

CLIENTS = ROOT / "gateway-client"
READY = "node {} is ready; press Ctrl-C to leave\n"
CLIENT_GUIDE = ROOT / "docs" / "reference" / "protocol.md"
GO_PACKAGES = "golang-github-golang-protobuf-1-5-dev golang-google-grpc-dev golang-go protoc-gen-go protoc-gen-go-grpc"
# The example programs print the member list in slightly different formats. These patterns match every format.
ONE_MEMBER = r"members: \[?1\]?; leader: none"
TWO_MEMBERS = r"members: \[?1,? ?2\]?; leader: none"
needs_node = needs("nodejs npm", "node", "npm")
needs_go = needs(
    GO_PACKAGES, "go", "protoc-gen-go", "protoc-gen-go-grpc", "/usr/share/gocode/src/google.golang.org/grpc"
)


@e2e
class OutsideProjectTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.directory = Path(tempfile.mkdtemp(dir=self.files.directory))
        for name in ("gateway-client", "proto"):
            (self.directory / name).symlink_to(ROOT / name)
        # The README examples read credentials from alpha/, so link that path to this test's credentials.
        (self.directory / "gateway").symlink_to(self.files.certs / "gateway")
        (self.directory / "alpha").symlink_to(self.files.certs / self.namespace)
        # Node 3 stops sending heartbeats now, so that its lease expires while the example is built and first run.
        self.client(3, self.shared(SHORT_LEASES).target).register("10.0.0.3", 5000)._abandon()

    def run_in_project(self, commands):
        subprocess.run(["bash", "-euc", commands], cwd=self.directory, check=True, stdout=subprocess.DEVNULL)

    def start_example(self, commands, target):
        """Runs an example's shell commands, and returns its process and a list that collects its output.

        The last command must start node 1 and keep running until it is interrupted.
        """
        *before, last = commands.strip().replace("localhost:8090", target).splitlines()
        command = interruptible("bash", "-euc", "\n".join([*before, f"exec {last}"]))
        node = subprocess.Popen(command, cwd=self.directory, stdout=subprocess.PIPE, text=True)
        lines = []
        reader = threading.Thread(target=lambda: lines.extend(node.stdout))
        reader.start()
        for cleanup in (node.stdout.close, reader.join, node.wait, node.kill):  # Cleanups run in reverse order.
            self.addCleanup(cleanup)
        return node, lines

    def assert_omits_failed_nodes(self, commands):
        gateway = self.shared(SHORT_LEASES)
        stats = self.operator(gateway).stats
        eventually(lambda: stats().failed_nodes == 1, "the lease of node 3 has expired")
        _, lines = self.start_example(commands, gateway.target)
        eventually(lambda: any(line.startswith("members:") for line in lines), "the member list")
        self.assertRegex(next(line for line in lines if line.startswith("members:")), r"members: \[?1?\]?;")

    def assert_registers_watches_and_leaves(self, commands):
        """Asserts that an example's node registers, sees membership changes, and leaves."""
        gateway = self.shared()
        relay = self.relay(gateway)
        node, lines = self.start_example(commands, relay.target)

        def await_line(expected):
            eventually(lambda: any(re.match(expected, line) for line in lines), f"{expected} in {lines}")

        await_line(ONE_MEMBER)
        relay.cut()
        relay.restore()  # The node's session and watch must survive the lost connection.
        with self.client(2, gateway.target).register("10.0.0.2", 5000) as other:
            self.assertEqual([1], [member.id for member in other.registration.members])
            await_line(TWO_MEMBERS)
        eventually(lambda: re.match(ONE_MEMBER, lines[-1]), "node 2 has left")
        with self.client(2, gateway.target).join("10.0.0.2", 5000) as member:
            start = member.wait_for_start(timeout=TIMEOUT)
            self.assertTrue(start.is_bootstrap, "the example has not taken the grant")
            member.report_ready(start)
            member.report_leader(2)
            await_line("members: .*; leader: 2")
        operator = self.operator(gateway)
        operator.reset_bootstrap("test", epoch=1, force=True)
        eventually(lambda: [each.epoch for each in operator.nodes()] == [2], "node 1 registers in the next epoch")
        node.send_signal(signal.SIGINT)
        self.assertEqual(0, node.wait(TIMEOUT))
        self.assertEqual([], operator.nodes(), "the node deregistered instead of expiring")

    def test_python(self):
        """Runs the README's example. There is no build step, because scripts/test has installed the client."""
        program, _, commands = code_blocks(CLIENTS / "python" / "README.md", "Use")
        (self.directory / "join.py").write_text(program)
        gateway = self.shared()
        gateway.administer("", name="demo")
        token = gateway.administer("/demo/join-tokens", max_uses=2)["token"]
        commands = commands.replace("JOIN-TOKEN", token).replace("V/bin/python", sys.executable)
        first, lines = self.start_example(commands, gateway.target)
        eventually(lambda: lines == ["bootstrap the cluster\n", READY.format(1)], "the first node serves")
        second, others = self.start_example(commands, gateway.target)
        eventually(lambda: others == ["join node 1\n", READY.format(2)], "the second node serves")
        gateway.administer("/demo/reset", reason="test", epoch=1, force=True)
        self.assertEqual([0, 0], [first.wait(TIMEOUT), second.wait(TIMEOUT)])
        nodes = gateway.administer("/demo/nodes", "GET")["nodes"]
        self.assertEqual([], [node for node in nodes if "joined_at" in node], "the nodes deregistered")

    def test_python_example_with_a_directory_deregisters_on_sigterm(self):
        (self.directory / "join.py").write_text((CLIENTS / "examples" / "join.py").read_text())
        self.shared().administer("", name="readme")
        token = self.shared().administer("/readme/join-tokens")["token"]
        command = f"env ROLLCALL_JOIN_TOKEN='{token}' ROLLCALL_CREDENTIALS=enrolled {sys.executable} -u join.py"
        node, lines = self.start_example(command, self.shared().target)
        eventually(lambda: lines[:1] == ["bootstrap the cluster\n"], "the node bootstraps")
        nodes = self.client_of(self.directory / "enrolled", self.shared().target).nodes
        eventually(lambda: not nodes()[0].joining, "the node is ready")
        node.terminate()
        self.assertEqual((0, []), (node.wait(TIMEOUT), nodes()), "the node deregistered")

    def test_python_example_that_follows_the_leader(self):
        (program,) = code_blocks(CLIENTS / "python" / "README.md", "Follow the leader")
        self.assertEqual((CLIENTS / "examples" / "follow_leader.py").read_text(), program)
        command = f"{sys.executable} gateway-client/examples/follow_leader.py localhost:8090 alpha/node-"
        operator = self.operator(self.shared())
        leader, _ = self.start_example(command + "2", self.shared().target)
        eventually(lambda: operator.leader().leader, "node 2 leads")
        _, lines = self.start_example(command + "1", self.shared().target)
        greeting = f"leader 2 at {operator.leader().leader.address}: hello, node 1\n"
        eventually(lambda: greeting in lines, "the node with the lower id calls the leader")
        leader.terminate()
        self.assertEqual(0, leader.wait(TIMEOUT))
        eventually(lambda: lines[-1] == "leader: None\n", "the leader has left, and has no successor")

    @long_form
    def test_python_example_for_asyncio(self):
        (self.directory / "peers.py").write_text(*code_blocks(CLIENTS / "python" / "README.md", "Use asyncio"))
        _, lines = self.start_example(f"{sys.executable} peers.py localhost:8090 alpha/node-1", self.shared().target)
        with self.client(2, self.shared().target).register("10.0.0.2", 5000):
            eventually(lambda: "nodes: [1, 2]\n" in lines, "both nodes")
        eventually(lambda: lines[-1] == "nodes: [1]\n", "node 2 has left")

    @needs_node
    def test_node(self):
        build, run = code_blocks(CLIENT_GUIDE, "Node.js")
        self.run_in_project(build)
        self.assert_registers_watches_and_leaves(run)
        self.assert_omits_failed_nodes(run)

    @needs_go
    def test_go(self):
        _, build, run = code_blocks(CLIENT_GUIDE, "Go")
        self.run_in_project(build)
        self.assert_registers_watches_and_leaves(run)
        self.assert_omits_failed_nodes(run)

    @long_form
    @needs_node
    @needs_go
    def test_node_and_go_register_again_after_an_expiry_and_stop_when_evicted_or_replaced(self):
        gateway = self.start("--heartbeat-interval", "1s", "--node-timeout", "5s", "--bootstrap-policy", "when-empty")
        operator = self.operator(gateway)
        with self.client(2, gateway.target).join("10.0.0.2", 5000) as member:
            member.report_ready(member.wait_for_start())  # This leaves a confirmed epoch without members.
        endings = (lambda: operator.evict(1), lambda: self.client(1, gateway.target).register("10.0.0.1", 1).close())
        for language in ("Node.js", "Go"):
            build, run = code_blocks(CLIENT_GUIDE, language)[-2:]
            self.run_in_project(build)
            for end_session in endings:
                node, _ = self.start_example(run, gateway.target)
                eventually(lambda: [n.joining for n in operator.nodes()] == [False], f"the {language} node is listed")
                node.send_signal(signal.SIGSTOP)
                eventually(lambda: not operator.nodes(), "the lease expires")
                node.send_signal(signal.SIGCONT)
                eventually(operator.nodes, f"the {language} node is listed again")
                end_session()
                self.assertEqual((1, []), (node.wait(TIMEOUT), operator.nodes()))

    @long_form
    @needs_node
    @needs_go
    def test_node_and_go_outlive_their_first_certificate_in_an_enrolled_directory(self):
        gateway, name = self.shared(), f"managed-{self.namespace}"
        guides = [code_blocks(CLIENT_GUIDE, language)[-2:] for language in ("Node.js", "Go")]
        for build, _ in guides:
            self.run_in_project(build)
        gateway.administer("", name=name, document={"credential-lifetime": "30s"})
        token = gateway.administer(f"/{name}/join-tokens", node_ids="0-2", max_uses=3)["token"]
        directories = [self.directory / f"enrolled-{node_id}" for node_id in range(3)]
        # These clients renew the directories, as 'rollcall enroll --keep' does.
        clients = [self.client_of(enroll(token, directory), gateway.target) for directory in directories]
        expired_by = time.time() + 35
        examples = [
            self.start_example(run.splitlines()[-1].replace("alpha/node-1", str(directory)), gateway.target)
            for (_, run), directory in zip(guides, directories)
        ]
        eventually(lambda: time.time() > expired_by, "the first certificates have expired")
        clients[2].register("10.0.0.2", 5000)
        for node, lines in examples:
            self.assertIsNone(node.poll(), lines)
            eventually(lambda: re.match(r"members: \[?[01][, ][01][, ]2", lines[-1]), f"three members in {lines}")
