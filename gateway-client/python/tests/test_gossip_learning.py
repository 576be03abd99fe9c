"""Runs the example in gateway-client/examples/gossip-learning, with a process for each node."""

import contextlib
import json
import logging
import os
import re
import runpy
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from importlib.util import find_spec
from pathlib import Path
from unittest import mock

from harness import ROOT, TIMEOUT, GatewayCase, cluster_health, e2e, eventually, long_form, reserve_ports

EXAMPLE = ROOT / "gateway-client" / "examples" / "gossip-learning"
NODE_IDS = range(4)
needs_libraries = unittest.skipUnless(
    find_spec("numpy") and find_spec("pysyncobj"),
    "NumPy or PySyncObj is missing (on Debian or Ubuntu: apt-get install python3-numpy python3-pysyncobj)",
)


class ReachabilityTest(unittest.TestCase):
    def test_readiness_and_the_final_result_follow_the_fetches(self):
        # Each word is a round, in which + is a successful fetch, - is a failed one, and a dot means no peers.
        # The second column has an R or a U for each round after which the node is ready or unready.
        cases = {
            "no peer ever": (". . . . . . .", "RRRRRRR", True),
            "a slow start": (". . . . . . - + + + + + + +", "RRRRRRRRRRRRRR", False),
            "peers that start too late": (". . . . . . ++", "RRRRRRR", True),
            "no reachable peer": ("-- -- -- -- -- --", "RRRRUU", True),
            "one reachable peer of many": ("+- -- +- -- -- +- --", "RRRRURU", True),
            "one unreachable peer of two": ("+- +- +- +- +- +-", "RRRRRR", False),
            "a brief outage": ("++ ++ ++ -- -- ++", "RRRRRR", False),
            "a healed partition": ("++ ++ -- -- -- +- ++ ++", "RRRRURRR", False),
            "a round without peers is no success": ("- - - - - . +", "RRRRUUR", True),
        }
        for name, (rounds, expected, is_alone) in cases.items():
            with self.subTest(name):
                reachability, states = runpy.run_path(str(EXAMPLE / "reachability.py"))["Reachability"](), ""
                for word in rounds.split():
                    documents = ({"round": 1} if sign == "+" else None for sign in word.strip("."))
                    reachability.record_round(dict(zip(("a:1", "b:1"), documents)))
                    states += "U" if reachability.problem else "R"
                self.assertEqual((expected, is_alone), (states, reachability.has_mostly_trained_alone))


@needs_libraries
@e2e
class GossipLearningTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.directory = Path(tempfile.mkdtemp(dir=self.files.directory))
        self.first_port = reserve_ports(2 * len(NODE_IDS))
        self.running = {}
        self.addCleanup(lambda: self.kill_nodes(*self.running))

    def start_nodes(self, *node_ids, options=None):
        for node_id in node_ids:
            command = [sys.executable, "-B", str(EXAMPLE / "node.py"), f"--gateway={self.gateway.target}"]
            command += [f"--credentials={self.node(node_id)}"]
            command += options or [f"--state={self.directory / str(node_id)}"]
            command += [f"--port={self.first_port + 2 * node_id}", f"--parts={len(NODE_IDS)}", "--round-interval=0.05"]
            environment = {**os.environ, "OPENBLAS_NUM_THREADS": "1", "TMPDIR": str(self.directory)}
            with self.file(node_id, "out").open("w") as output, self.file(node_id, "err").open("w") as errors:
                self.running[node_id] = subprocess.Popen(command, stdout=output, stderr=errors, env=environment)

    def kill_nodes(self, *node_ids):
        for node_id in node_ids:
            self.running[node_id].kill()
        for node_id in node_ids:
            self.running.pop(node_id).wait()
            logging.info("Node %s: %s\n%s", node_id, self.results(node_id)[-5:], self.file(node_id, "err").read_text())

    def file(self, node_id, suffix):
        return self.directory / f"{node_id}.{suffix}"

    def results(self, node_id):
        """Returns the complete lines that the node's latest process has printed."""
        return [json.loads(line) for line in self.file(node_id, "out").read_text().split("\n")[:-1]]

    def await_nodes(self, condition, description):
        """Waits until condition(node_id) is true for all running nodes. Fails immediately if a node has exited."""

        def is_met():
            for node_id, process in self.running.items():
                self.assertIsNone(process.poll(), self.file(node_id, "err").read_text())
            return all(map(condition, self.running))

        eventually(is_met, description)

    def await_rounds(self):
        before = {node_id: len(self.results(node_id)) for node_id in self.running}
        self.await_nodes(lambda n: len(self.results(n)) >= before[n] + 2, "all nodes have finished two more rounds")

    def await_leader(self, after_term):
        """Waits until the gateway shows the leader that the nodes follow, in a later term, and returns that record."""
        with self.operator(self.gateway) as operator:
            record = None

            def is_shown():
                nonlocal record
                record = operator.leader()
                followed = {self.results(node_id)[-1]["leader"] for node_id in self.running}
                return record.term > after_term and record.leader is not None and followed == {record.leader.id}

            eventually(is_shown, f"the gateway shows the group's leader in a term after {after_term}")
        self.assertIsNone(record.conflict)
        return record

    def test_result_of_a_round_does_not_depend_on_which_node_is_faster(self):
        with mock.patch.object(sys, "path", [str(EXAMPLE), *sys.path]):
            example = runpy.run_path(str(EXAMPLE / "node.py"))

        def models(order):
            parts = [example["learning"].training_data(part, 2) for part in (0, 1)]
            nodes = [example["Learner"](part, Path(tempfile.mkdtemp(dir=self.directory))) for part in parts]
            for number in 1, 2:
                for index in order:
                    nodes[index].run_round(number, [nodes[1 - index].model])
            return [node.model for node in nodes]

        self.assertTrue(models([0, 1]) == models([1, 0]))

    def test_only_nodes_fetch_a_model_and_only_from_the_node_that_they_name(self):
        gossip = runpy.run_path(str(EXAMPLE / "gossip.py"))["serve"].__globals__
        gossip.update(TIMEOUT=10 * TIMEOUT, threading=mock.Mock(wraps=threading))
        first, second = (self.client(node_id, self.gateway.target).peer_tls() for node_id in (1, 2))
        gossip["serve"](first, "127.0.0.1:-1", lambda: "model")  # The next port is 0, which selects a free one.
        server = gossip["threading"].Thread.call_args.kwargs["target"].__self__
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        address = f"127.0.0.1:{server.server_address[1] - 1}"
        with socket.create_connection(server.server_address):  # This peer stalls its handshake.
            self.assertEqual(["model"], gossip["fetch"](second, [(1, address)]))
        self.assertEqual([], gossip["fetch"](second, [(3, address)]))
        self.assertEqual([], gossip["fetch"](self.operator(self.gateway).peer_tls(), [(1, address)]))

    @long_form
    def test_a_peer_that_never_finishes_its_response_is_skipped(self):
        tls = self.client(1, self.gateway.target).peer_tls()

        def respond():
            with tls.server_context().wrap_socket(server.accept()[0]) as peer, contextlib.suppress(OSError):
                for _ in range(int(TIMEOUT / 0.01)):
                    peer.sendall(b" ")
                    time.sleep(0.01)
                peer.sendall(b"{}")

        names = runpy.run_path(str(EXAMPLE / "gossip.py"))
        with socket.create_server(("127.0.0.1", self.first_port + 1)) as server:
            responder = threading.Thread(target=respond)
            responder.start()
            self.assertEqual([], names["fetch"](tls, [(1, f"127.0.0.1:{self.first_port}")]))
            responder.join()

    @long_form
    def test_all_nodes_learn_the_pooled_data_despite_failures_and_restarts(self):
        learning = runpy.run_path(str(EXAMPLE / "learning.py"))
        parts = [learning["training_data"](part, len(NODE_IDS)) for part in NODE_IDS]
        target = learning["accuracy_without_gossip"](parts) - 2
        self.assertGreater(target, max(learning["accuracy_without_gossip"]([part]) for part in parts) + 10)

        self.start_nodes(0, 1, 2)
        self.await_rounds()
        first = self.await_leader(after_term=0)

        self.kill_nodes(first.leader.id)
        self.start_nodes(3)
        self.await_rounds()
        self.await_leader(after_term=first.term)
        groups = [json.loads((self.directory / str(node_id) / "members.json").read_text()) for node_id in self.running]
        self.assertEqual([4, 4, 4], [len(group) for group in groups], "the late joiner must count the dead member too")

        with self.killed(self.gateway):
            self.start_nodes(first.leader.id)
            self.await_rounds()  # Neither the rounds nor the return of a member need the gateway.
        self.await_rounds()
        # The test waits for the accuracy instead of checking it in a fixed round, so the machine's speed is irrelevant.
        self.await_nodes(
            lambda n: all(result["accuracy"] >= target for result in self.results(n)[-2:]),
            f"all nodes have an accuracy of {target:.1f}% in their last two rounds",
        )
        with self.operator(self.gateway) as operator:
            eventually(lambda: any("accuracy" in node.metadata for node in operator.nodes()), "progress is published")

        last_round = max(self.results(node_id)[-1]["round"] for node_id in NODE_IDS)
        last_term = self.await_leader(after_term=first.term).term
        self.kill_nodes(*NODE_IDS)
        self.start_nodes(*NODE_IDS)
        self.await_rounds()
        self.await_leader(after_term=last_term)
        for node_id in NODE_IDS:
            self.assertGreater(self.results(node_id)[-1]["round"], last_round, "the rounds must continue")

    @long_form
    def test_nodes_of_the_next_run_wait_without_disturbing_the_current_run_and_start_from_nothing(self):
        self.gateway = self.start(*self.OPTIONS, "--bootstrap-policy", "when-empty")
        operator = self.operator(self.gateway)
        self.start_nodes(0, 1, 2, options=["--run=first"])
        self.await_rounds()
        self.start_nodes(3, options=["--run=second"])
        eventually(lambda: len(operator.nodes()) == 4, "the node of the second run has registered")
        waiting = self.running.pop(3)
        try:
            # The node of the other run must not have become a voter. If it had, the group would have four members, and
            # the two that remain after this kill would not be a majority.
            self.await_rounds()
            self.kill_nodes(0)
            self.await_rounds()
            self.start_nodes(0, options=["--run=first"])
            self.await_rounds()
            self.assertEqual([], self.results(3))

            self.kill_nodes(0, 1, 2)
            self.start_nodes(0, 1, 2, options=["--run=second"])
        finally:
            self.running[3] = waiting
        self.await_rounds()
        first = min((self.results(node_id)[0] for node_id in NODE_IDS), key=lambda result: result["round"])
        self.assertEqual(1, first["round"])
        self.assertLess(first["accuracy"], 60)

    @long_form
    def test_a_run_is_refused_with_advice_under_the_policy_once(self):
        self.start_nodes(0, options=["--run=first"])
        self.assertEqual(1, self.running[0].wait(TIMEOUT))
        self.assertRegex(self.file(0, "err").read_text(), "has failed: .*when-empty")

    @long_form
    def test_one_command_trains_five_nodes_which_deregister_when_stopped_and_retire_when_finished(self):
        issue = [str(ROOT / "scripts" / "dev-certs"), str(self.files.certs), f"--namespace={self.namespace}:1-5"]
        subprocess.run(issue, check=True, stdout=subprocess.DEVNULL)
        command = [sys.executable, "-B", str(EXAMPLE / "run.py"), str(self.files.certs / self.namespace)]
        command += [f"--gateway={self.gateway.target}", f"--state={self.directory}", f"--port={reserve_ports(10)}"]
        operator = self.operator(self.gateway)
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            try:
                rows = ([float(cell) for cell in re.findall(r"([0-9.]+)%", line)] for line in process.stdout)
                (pooled,) = next(rows)
                self.assertTrue(any(len(row) == 5 and min(row) >= pooled - 2 for row in rows))
                self.assertEqual([1, 2, 3, 4, 5], sorted(node.id for node in operator.nodes()))
                last_round = max(int(node.metadata.get("round", 0)) for node in operator.nodes())
            finally:
                process.terminate()
                process.communicate()
        self.assertEqual(0, process.returncode)
        self.assertEqual([], operator.nodes())
        self.assertEqual("down", cluster_health(operator), "an interrupted run is expected to continue")

        last_round += 8  # All five nodes must have returned by then.
        output = subprocess.check_output([*command, f"--rounds={last_round}"], text=True, timeout=TIMEOUT)
        self.assertGreaterEqual(int(output.splitlines()[-1].split()[0]), last_round)
        self.assertEqual("empty", cluster_health(operator))
