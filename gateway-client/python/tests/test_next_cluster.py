"""Tests with real processes that a cluster that is gone forms again, and that one that may be running does not (B4)."""

import contextlib
import os
import signal
import subprocess
import sys
import unittest

from harness import SHORT_LEASES, TIMEOUT, GatewayCase, e2e, eventually, reserve_ports

# Runs each line of its input, like a notebook, and prints the value of the variable "result".
NOTEBOOK = """
import ctypes, os, socket, subprocess, sys, threading
import rollcall
from rollcall._internal.session import epoch_requester
from rollcall.legacy import GRPCGatewayClient

TARGET, CREDENTIALS, PORT = sys.argv[1], sys.argv[2], int(sys.argv[3])
epoch_requester._MIN_PAUSE = 0.25

def join(host="127.0.0.1", port=PORT, **options):
    global client, member
    client = rollcall.GatewayClient(TARGET.split(","), CREDENTIALS)
    member = client.join(host, port, **options)

def start():
    with member.start() as started:
        return started.epoch, started.is_bootstrap

def waits_for():
    try:
        return f"nothing: {member.wait_for_start(timeout=0)}"
    except TimeoutError as e:
        return str(e)

def register_legacy():
    global legacy
    host, port = TARGET.split(",")[0].split(":")
    legacy = GRPCGatewayClient(host, int(port), timeout=90, credentials=CREDENTIALS)
    return legacy.discover_cluster(1, "127.0.0.1", PORT, [])[0]

def listen(port=PORT):
    server = socket.socket()
    server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
    server.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo")  # Other machines cannot reach the wildcard.
    server.bind(("0.0.0.0", port))
    server.listen(4096)
    return server

def hold_gil_until_expired():
    ctypes.PyDLL(None).usleep(3_200_000)

for line in sys.stdin:
    result = None
    exec(line)
    print(result, flush=True)
"""
# Root sees every process unless it gives up its capabilities and its group. Only kernels on which the option affects
# just this mount know the name "invisible" for hidepid=2.
HIDDEN = (
    *("unshare", "--mount", "sh", "-ec", 'mount -t proc -o hidepid=invisible proc /proc; exec "$@"', "sh"),
    *("setpriv", "--regid=54321", "--clear-groups", "--bounding-set=-all", "--inh-caps=-all"),
)
ACCEPTS = "accepts connections on port"


class Notebook:
    def __init__(self, command):
        pipes = {name: subprocess.PIPE for name in ("stdin", "stdout")}
        self.process = subprocess.Popen(command, text=True, start_new_session=True, **pipes)
        self.pid = self.process.pid

    def run(self, statements):
        self.process.stdin.write(statements + "\n")
        self.process.stdin.flush()
        result = self.process.stdout.readline()
        assert result, f"the process has ended during: {statements}"
        return result.strip()

    def value(self, expression):
        return self.run(f"result = {expression}")

    def kill_group(self):
        if not self.process.stdout.closed:
            with self.process, contextlib.suppress(ProcessLookupError):  # The process has exited without children.
                os.killpg(self.pid, signal.SIGKILL)


class NextClusterCase(GatewayCase):
    OPTIONS = (*SHORT_LEASES, "--bootstrap-policy", "when-empty")

    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.port = reserve_ports(4)

    def notebook(self, node_id, port=None, target=None, launcher=()):
        arguments = [target or self.gateway.target, self.node(node_id), str(port or self.port + node_id)]
        notebook = Notebook([*launcher, sys.executable, "-c", NOTEBOOK, *arguments])
        self.addCleanup(notebook.kill_group)
        return notebook

    def first_member(self, statements="join()", **options):
        notebook = self.notebook(1, **options)
        notebook.run(statements)
        self.assertEqual("(1, True)", notebook.value("start()"))
        return notebook

    def await_no_nodes(self):
        """A member that is still listed may be offered to a new node, which then joins it instead of waiting."""
        operator = self.operator(self.gateway)
        eventually(lambda: not list(operator.nodes()), "no node is listed")

    def assert_waits_for(self, notebook, text):
        def names_it():
            reason = notebook.value("waits_for()")
            self.assertNotRegex(reason, "^nothing")
            return text in reason

        eventually(names_it, f"the node waits for: {text}")

    def assert_bootstraps(self, notebook):
        eventually(lambda: notebook.value("waits_for()").startswith("nothing"), "the end of the wait")
        self.assertEqual("(2, True)", notebook.value("start()"))


@e2e
class FormsAgainTest(NextClusterCase):
    def test_b4_a_worker_whose_lease_has_expired_in_one_run_blocks_neither_others_nor_itself(self):
        other = self.notebook(2)
        worker = self.first_member("join(run='a')")
        worker.run("with client, member: hold_gil_until_expired()")

        other.run("join(run='b')")
        self.assert_bootstraps(other)
        worker.run("join(run='b')")
        self.assertEqual("(2, False)", worker.value("start()"))

    def test_b4_a_client_that_is_closed_while_the_gateway_restarts_does_not_block(self):
        other = self.notebook(2)
        notebook = self.first_member()
        with self.killed(self.gateway):
            notebook.run("client.close()")
        self.await_no_nodes()
        other.run("join()")
        self.assert_bootstraps(other)

    def test_a_pending_removal_delays_neither_the_exit_nor_a_forked_child(self):
        relay = self.relay(self.gateway)
        notebook = self.first_member(target=relay.target)
        relay.cut()
        notebook.run("client.close()")
        self.assertIn("rollcall-late-report-1", notebook.value("threading.enumerate()"))
        child = "member.close() or client.close() or os._exit(threading.active_count())"
        self.assertEqual("1", notebook.value(f"os.waitstatus_to_exitcode(os.waitpid(os.fork() or {child}, 0)[1])"))
        notebook.process.stdin.close()
        self.assertEqual(0, notebook.process.wait(TIMEOUT))

    def test_b4_a_replaced_member_blocks_until_it_is_closed(self):
        successor = self.notebook(1, self.port)
        replaced = self.first_member()
        successor.run("join()")
        self.assertEqual("replaced", replaced.value("member.wait_for_end().value"))
        self.assert_waits_for(successor, f"which has PID {replaced.pid} ")
        replaced.run("member.close()")
        self.assert_bootstraps(successor)

    def test_b4_after_a_legacy_shutdown_only_the_server_blocks(self):
        other, legacy = self.notebook(2), self.notebook(1)
        self.assertEqual("True", legacy.value("register_legacy()"))
        legacy.run("server = listen(); legacy.shutdown()")
        other.run("join()")
        self.assert_waits_for(other, ACCEPTS)
        legacy.run("server.close()")
        self.assert_bootstraps(other)

    def test_b4_a_legacy_node_that_unregisters_after_its_lease_has_expired_does_not_block(self):
        other, legacy = self.notebook(2), self.notebook(1)
        self.assertEqual("True", legacy.value("register_legacy()"))
        legacy.run("legacy.stop_heartbeat()")
        other.run("join()")
        eventually(lambda: other.value("[node.id for node in client.nodes()]") == "[2]", "the expiry")
        self.assert_waits_for(other, f"which has PID {legacy.pid} ")
        legacy.run("legacy.unregister_node()")
        self.assert_bootstraps(other)

    def test_b4_two_nodes_on_wildcard_listeners_may_both_change_their_address(self):
        second = self.notebook(2)
        first = self.first_member("server = listen(); join('127.0.0.2')")
        second.run("server = listen(); join('127.0.0.2'); start()")
        relaunched = [self.notebook(1), self.notebook(2)]
        first.kill_group()
        second.kill_group()
        self.await_no_nodes()
        for notebook in relaunched:
            notebook.run("server = listen()")
        for notebook in relaunched:
            notebook.run("join('127.0.0.3'); starts = []")
            notebook.run("threading.Thread(target=lambda: starts.append(start()), daemon=True).start()")
        eventually(lambda: all(notebook.value("starts") != "[]" for notebook in relaunched), "both have started")
        starts = [notebook.value("starts[0]") for notebook in relaunched]
        self.assertEqual(["(2, False)", "(2, True)"], sorted(starts))


@e2e
class NoSecondClusterTest(NextClusterCase):
    def assert_paused_member_blocks(self, paused, other):
        paused.process.send_signal(signal.SIGSTOP)
        other.run("join()")
        eventually(lambda: other.value("[node.id for node in client.nodes()]") == "[2]", "the expiry")
        # By now, the node would have probed the member, which has no server.
        eventually(lambda: other.value("member._loop.connected_for > 2.5") == "True", "a node timeout")
        self.assert_waits_for(other, f"which has PID {paused.pid} ")
        paused.kill_group()
        self.assert_bootstraps(other)

    def test_b4_a_paused_member_blocks(self):
        other = self.notebook(2)
        self.assert_paused_member_blocks(self.first_member(), other)

    def test_b4_a_paused_member_that_hidepid_hides_blocks(self):
        trial = subprocess.run(["env", *HIDDEN, "true"], stderr=subprocess.PIPE, text=True)
        if trial.returncode:
            raise unittest.SkipTest(f"mounting /proc needs root, unshare and setpriv: {trial.stderr.strip()}")
        other = self.notebook(2, launcher=HIDDEN)
        paused = self.first_member()
        self.assertEqual("False", other.value(f"os.path.exists('/proc/{paused.pid}')"))
        self.assert_paused_member_blocks(paused, other)

    def test_b4_an_expired_member_that_still_serves_blocks_a_node_of_its_own_process(self):
        relay = self.relay(self.gateway)
        host = self.first_member("old = listen(); join()", target=relay.target)
        relay.cut()
        self.await_no_nodes()
        host.run(f"TARGET, CREDENTIALS = {self.gateway.target!r}, {str(self.node(2))!r}")
        host.run("new = listen(PORT + 1); expired = client; join(port=PORT + 1)")
        self.assert_waits_for(host, f"{ACCEPTS} {self.port + 1}")
        host.run("old.close()")
        self.assert_bootstraps(host)

    def test_b4_the_child_server_of_a_killed_member_blocks_on_its_own_port_and_on_a_shared_one(self):
        nodes = [self.notebook(2), self.notebook(3, self.port + 1)]
        parent = self.first_member("server = listen(); join('127.0.0.2')")
        parent.run("subprocess.Popen(['sleep', '600'], pass_fds=[server.fileno()]); server.close()")
        parent.process.kill()
        self.await_no_nodes()
        for notebook in nodes:
            notebook.run("server = listen(); join('127.0.0.3')")
            self.assert_waits_for(notebook, f"{ACCEPTS} {self.port + 1}")
        nodes[0].run("client.close()")
        parent.kill_group()
        self.assert_bootstraps(nodes[1])
