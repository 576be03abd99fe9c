"""A project outside this checkout, made by following a README alone, joins, watches and leaves: Python, Node.js, Go."""

import re
import signal
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

from harness import ROOT, TIMEOUT, GatewayCase, eventually, interruptible, needs

CLIENTS = ROOT / "gateway-client"
GO_PACKAGES = "golang-github-golang-protobuf-1-5-dev golang-google-grpc-dev golang-go protoc-gen-go protoc-gen-go-grpc"
# As each language writes a list.
ALONE = r"members: \[?1\]?; leader: 1"
TOGETHER = r"members: \[?1,? ?2\]?; leader: 1"


def blocks(readme, heading):
    """Returns the texts of the code blocks under a heading."""
    section = re.split(r"^## ", readme.read_text(), flags=re.MULTILINE)
    (text,) = (part for part in section if part.startswith(f"{heading}\n"))
    return re.findall(r"^```\w*\n(.*?)^```$", text, flags=re.MULTILINE | re.DOTALL)


class OutsideProjectTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.directory = Path(tempfile.mkdtemp(dir=self.files.directory))
        for name in ("gateway-client", "proto"):
            (self.directory / name).symlink_to(ROOT / name)
        # What the READMEs call dev-certs/alpha are the credentials of this test.
        (self.directory / "dev-certs").mkdir()
        (self.directory / "dev-certs" / "gateway").symlink_to(self.files.certs / "gateway")
        (self.directory / "dev-certs" / "alpha").symlink_to(self.files.certs / self.namespace)

    def run_in_it(self, commands):
        subprocess.run(["bash", "-euc", commands], cwd=self.directory, check=True, stdout=subprocess.DEVNULL)

    def joins_watches_and_leaves(self, commands):
        """The last of the commands is a node 1 that runs until it is interrupted."""
        gateway = self.shared()
        relay = self.relay(gateway)
        *before, last = commands.strip().replace("localhost:8090", relay.target).splitlines()
        command = ["bash", "-euc", "\n".join([*before, f"exec {last}"])]
        node = subprocess.Popen(
            command, cwd=self.directory, stdout=subprocess.PIPE, text=True, preexec_fn=interruptible
        )
        lines = []
        reader = threading.Thread(target=lambda: lines.extend(node.stdout))
        reader.start()
        for end in (node.stdout.close, reader.join, node.wait, node.kill):  # the last one first
            self.addCleanup(end)

        def says(expected):
            eventually(lambda: any(re.match(expected, line) for line in lines), f"{expected} in {lines}")

        says("node 1 founds the cluster")
        says(ALONE)
        relay.cut()
        relay.mend()  # the node goes on, and so does its watch
        with self.client(2, gateway.target).register("10.0.0.2", 5000) as other:
            self.assertEqual([1], [one.id for one in other.members])
            says(TOGETHER)
        eventually(lambda: re.match(ALONE, lines[-1]), "the other one has left")
        operator = self.operator(gateway)
        self.assertEqual(1, operator.reset_bootstrap("a trial", force=True).epoch - other.registration.at.epoch)
        eventually(lambda: operator.stats().bootstrap_initiated, "it is told to found the next cluster")
        node.send_signal(signal.SIGINT)
        node.wait(TIMEOUT)
        self.assertEqual([], operator.nodes(), "it has left, and did not just expire")

    def test_python(self):
        """The environment of these tests was made by README's own commands; see scripts/test."""
        (program,) = blocks(CLIENTS / "python" / "README.md", "Use")
        (self.directory / "join.py").write_text(program)
        self.joins_watches_and_leaves(f"{sys.executable} join.py localhost:8090 dev-certs/alpha/node-1")

    @needs("nodejs npm", "node", "npm")
    def test_node(self):
        make, run = blocks(CLIENTS / "README.md", "Node.js")
        self.run_in_it(make)
        self.joins_watches_and_leaves(run)

    @needs(GO_PACKAGES, "go", "protoc-gen-go", "protoc-gen-go-grpc", "/usr/share/gocode/src/google.golang.org/grpc")
    def test_go(self):
        _, make, run = blocks(CLIENTS / "README.md", "Go")
        self.run_in_it(make)
        self.joins_watches_and_leaves(run)
