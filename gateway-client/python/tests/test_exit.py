"""Tests what happens to a node when its program ends (B4, H2)."""

import contextlib
import os
import signal
import socket
import subprocess
import sys

from harness import TIMEOUT, GatewayCase, e2e, eventually, interruptible, reserve_ports
from rollcall._internal.connection.calls import GET_STATS
from rollcall.v1 import gateway_pb2 as pb

PRELUDE = """
import atexit, os, select, signal, socket, subprocess, sys, threading, time
PORT = int(sys.argv[3])

def pause():
    print("paused", flush=True)
    # Python would not notice a signal that arrives just before a blocking read, so return to the interpreter often.
    while not select.select([0], [], [], 0.05)[0]:
        pass
    os.read(0, 1)

import rollcall
from rollcall._internal.session import exit_report
from rollcall.legacy import GRPCGatewayClient

def register():
    global client
    client = GRPCGatewayClient("localhost", int(sys.argv[1]), timeout=90, credentials=sys.argv[2])
    client.discover_cluster(1, "127.0.0.1", PORT, [])

def join():
    member = rollcall.GatewayClient("localhost:" + sys.argv[1], sys.argv[2], timeout=90).join("127.0.0.1", PORT)
    member.report_ready(member.wait_for_start())
    return member

def on_thread(function, daemon=True):
    thread = threading.Thread(target=function, daemon=daemon)
    thread.start()
    return thread

def listen():
    return socket.create_server(("127.0.0.1", PORT))
"""
LEFT, LISTED = "left", "listed"


@e2e
class ExitTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.admin = self.operator(self.gateway)
        self.port = reserve_ports()

    @contextlib.contextmanager
    def running(self, program):
        arguments = [str(self.gateway.port), str(self.node(1)), str(self.port)]
        command = interruptible(sys.executable, "-c", PRELUDE + program, *arguments)
        pipes = {name: subprocess.PIPE for name in ("stdin", "stdout", "stderr")}
        with subprocess.Popen(command, text=True, start_new_session=True, **pipes) as process:
            try:
                yield process
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)
                self.admin.evict(1)

    def await_pause(self, process):
        if process.stdout.readline() != "paused\n":
            self.fail(process.stderr.read())

    def outcome(self):
        """Returns LEFT, LISTED, or the failure that the node has reported."""
        cluster = self.admin._calls.call(GET_STATS, pb.GetStatsRequest(with_cluster=True)).cluster
        failures = [node.message for node in cluster.not_ready if node.state == "failed"]
        return failures[0] if failures else LISTED if self.admin.nodes() else LEFT

    def test_h2_b4_a_program_that_ends_reports_its_exit_and_only_its_own(self):
        child = "server = subprocess.Popen(['sleep', '600'])"
        for ending, outcome in (
            ("pass", LEFT),
            ("client.shutdown()", LEFT),
            ("server = listen(); raise KeyboardInterrupt", LEFT),
            ("server = listen(); 1 / 0", "ZeroDivisionError"),
            ("try: 1 / 0\nfinally: client.shutdown()", "ZeroDivisionError"),
            ("try: 1 / 0\nexcept Exception: client.shutdown()", LEFT),
            ("atexit.register(client.unregister_node); 1 / 0", "ZeroDivisionError"),
            ("import multiprocessing; multiprocessing.get_context('spawn').Lock()", LEFT),
            (child, LEFT),
            (child + "; 1 / 0", "ZeroDivisionError"),
            (child + "; signal.raise_signal(signal.SIGTERM)", LEFT),
            ("import multiprocessing; multiprocessing.get_context('spawn').Pool(1)", LEFT),
            ("if not os.fork(): sys.exit()\nos.wait(); os._exit(0)", LISTED),
        ):
            with self.subTest(ending), self.running("register()\n" + ending) as process:
                process.wait(TIMEOUT)
                self.assertEqual(outcome, self.outcome())
            eventually(self.is_port_closed, "the processes have exited")

    def test_h2_a_program_of_the_current_classes_reports_its_exit_and_its_last_update(self):
        self.use_when_empty()
        # More updates than the write rate permits leave the last one unsent.
        updates = "for step in range(100): member.update(metadata={'step': str(step)}); time.sleep(0.002)\n"
        for program, outcome in (
            ("join()", LEFT),
            ("join(); raise KeyboardInterrupt", LEFT),
            (f"member = join()\n{updates}1 / 0", "ZeroDivisionError"),
            (f"member = join()\n{updates}with member: 1 / 0", "ZeroDivisionError"),
            ("join(); signal.raise_signal(signal.SIGTERM)", LISTED),
        ):
            with self.subTest(program), self.running(program) as process:
                process.wait(TIMEOUT)
                self.assertEqual(outcome, self.outcome())
                listed = self.admin.watch().wait_for_view(bool, timeout=TIMEOUT).all_nodes.values()
                self.assertEqual(
                    [{"step": "99"}] * (updates in program),
                    [dict(node.metadata) for node in listed if not node.is_live],
                )

    def is_port_closed(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) != 0

    def test_b4_shutdown_and_the_end_of_the_main_thread_leave_a_serving_node_listed(self):
        program = "register(); client.shutdown(); on_thread(lambda: threading.main_thread().join() or pause(), False)"
        with self.running(program) as process:
            self.await_pause(process)
            self.assertEqual(LISTED, self.outcome())
            process.terminate()
            self.assertEqual((-signal.SIGTERM, LEFT), (process.wait(TIMEOUT), self.outcome()))

    def test_h2_further_signals_do_not_interrupt_the_report(self):
        program = "register(); real = exit_report._send\n"
        program += "exit_report._send = lambda *it: os.kill(0, signal.SIGINT) or os.kill(0, 15) or real(*it)"
        with self.running(program) as process:
            self.assertEqual((0, LEFT), (process.wait(TIMEOUT), self.outcome()))

    def test_h2_a_worker_of_multiprocessing_leaves_too(self):
        start = "import multiprocessing; multiprocessing.get_context('fork').Process(target=lambda: %s).start()"
        for body, outcome in (
            ("register()", LEFT),
            ("register() or 1 / 0", "ZeroDivisionError"),
            ("register() or on_thread(threading.main_thread().join, False)", LISTED),
        ):
            with self.subTest(body), self.running(start % body) as process:
                process.wait(TIMEOUT)
                self.assertEqual(outcome, self.outcome())

    def test_sigterm_ends_the_process_and_deregisters_it_only_if_the_program_has_no_handler(self):
        killed = -signal.SIGTERM
        # Locking a mutex twice blocks in native code, and no signal interrupts that.
        native = "import ctypes; libc = ctypes.CDLL(None); mutex = ctypes.create_string_buffer(128)\n"
        native += "on_thread(pause); libc.pthread_mutex_lock(mutex); libc.pthread_mutex_lock(mutex)"
        own = "previous = signal.signal(signal.SIGTERM, lambda *_: (%s, os._exit(7)))"
        loop = "import asyncio; asyncio.new_event_loop().add_signal_handler(signal.SIGUSR1, print)"
        for program, statuses, outcome in (
            ("register(); on_thread(threading.Event().wait, False); pause()", [killed], LEFT),
            ("register()\n" + native, [128 + signal.SIGTERM, killed], LEFT),
            (f"register(); {loop}; pause()", [killed], LEFT),
            ("GRPCGatewayClient('localhost', 1); on_thread(register).join(); pause()", [killed], LEFT),
            ("on_thread(register).join(); pause()", [killed], LISTED),
            (f"{own % 'None'}; register(); pause()", [7], LISTED),
            (f"register(); {own % 'previous(), time.sleep(0.3)'}; pause()", [7], LISTED),
        ):
            with self.subTest(program), self.running(program) as process:
                self.await_pause(process)
                process.terminate()
                self.assertIn(process.wait(TIMEOUT), statuses)
                self.assertEqual(outcome, self.outcome())

    def test_sigterm_ends_the_process_although_the_gateway_does_not_respond(self):
        with self.running("register(); pause()") as process:
            self.await_pause(process)
            self.gateway.suspend()
            try:
                process.terminate()
                self.assertEqual(-signal.SIGTERM, process.wait(TIMEOUT))
            finally:
                self.gateway.resume()

    def test_sigterm_for_a_forked_child_ends_only_that_child(self):
        program = """
register(); client.shutdown()
for _ in range(20):
    child = os.fork() or time.sleep(600)
    os.kill(child, signal.SIGTERM)
    assert os.waitpid(child, 0)[1] == signal.SIGTERM
pause()
"""
        with self.running(program) as process:
            self.await_pause(process)
            self.assertEqual(LISTED, self.outcome())
            process.communicate("\n", TIMEOUT)
            self.assertEqual(0, process.returncode)

    def test_h2_a_signal_handler_does_not_report_the_exception_that_it_interrupts(self):
        program = "register(); signal.signal(signal.SIGTERM, lambda *_: client.unregister_node())\n"
        with self.running(program + "try: 1 / 0\nexcept Exception: signal.raise_signal(signal.SIGTERM)") as process:
            self.assertEqual((0, LEFT), (process.wait(TIMEOUT), self.outcome()))
