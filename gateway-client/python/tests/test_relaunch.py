"""Tests that a program with only a join token can run again at once, but never beside its predecessor (B4, H4)."""

import contextlib
import os
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

import rollcall
from harness import ROOT, TIMEOUT, GatewayCase, cluster_health, e2e, eventually, long_form, reserve_ports
from rollcall import GatewayClient, enroll
from rollcall._internal.session import local_processes
from rollcall.v1 import gateway_pb2 as pb

LAUNCHERS = ROOT / "target" / "tools" / "launchers" / "bin"
needs_launchers = unittest.skipUnless(
    LAUNCHERS.exists(), "Open MPI and Jupyter are missing (scripts/test --all installs them if micromamba is present)"
)
JOIN = """
import os, socket, subprocess, sys, time, rollcall
PORT = int(os.environ["PORT"]) + int(os.environ.get("OMPI_COMM_WORLD_RANK", 0))
member = rollcall.GatewayClient(os.environ.get("TARGET"), timeout=90).join("127.0.0.1", PORT)
start = member.wait_for_start()
member.report_ready(start)
# The gateway notices a kill when the heartbeat stream breaks (T1), and the session's thread may not have opened it yet.
member._loop.heartbeat()
"""
ANNOUNCE = "os.write(1, b'%d %d\\n' % (start.epoch, start.is_bootstrap))\n"
TASK = JOIN + ANNOUNCE + "time.sleep(600)"
CHILD_SERVER = """
server = socket.create_server(("127.0.0.1", PORT), backlog=4096)
child = subprocess.Popen(["sleep", "600"], pass_fds=[server.fileno()])
"""
NOTEBOOK = """
import sys, jupyter_client.manager
kernel, notebook = jupyter_client.manager.start_new_kernel()
for cell in sys.argv[1:]:
    notebook.execute_interactive(cell, output_hook=lambda _: None)
print("ran", flush=True)
input()
kernel.shutdown_kernel()
"""


class LocalProcessesTest(unittest.TestCase):
    def test_only_a_missing_process_a_zombie_or_a_reused_pid_has_ended(self):
        with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as child:
            process = pb.MemberProcess(pid=child.pid, start_time=local_processes._stat(str(child.pid)).start_time)
            child.send_signal(signal.SIGSTOP)
            self.assertFalse(local_processes.has_ended(process))
            self.assertTrue(local_processes.has_ended(pb.MemberProcess(pid=child.pid, start_time=1)))
            child.kill()
            eventually(lambda: local_processes.has_ended(process), "the zombie counts as ended")
        self.assertTrue(local_processes.has_ended(process))

    def test_b4_a_process_that_proc_hides_has_ended_only_if_kill_finds_none(self):
        process = pb.MemberProcess(pid=os.getpid(), start_time=1)
        with mock.patch.object(local_processes, "_stat", side_effect=FileNotFoundError):
            self.assertFalse(local_processes.has_ended(process))
            for error, has_ended in ((PermissionError, False), (OSError, False), (ProcessLookupError, True)):
                with self.subTest(error), mock.patch("os.kill", side_effect=error):
                    self.assertEqual(has_ended, local_processes.has_ended(process))

    def test_b4_a_client_that_may_not_call_kill_registers_no_process(self):
        self.assertEqual(os.getpid(), local_processes.own().pid)
        with mock.patch("os.kill", side_effect=PermissionError):
            self.assertIsNone(local_processes.own())


class RelaunchCase(GatewayCase):
    def setUp(self):
        super().setUp()
        name = f"managed-{self.namespace}"
        # No test could pass by waiting for a lease.
        settings = {"bootstrap-policy": "when-empty", "node-timeout": "1h", "heartbeat-interval": "5s"}
        self.shared().administer("", name=name, document=settings)
        self.token = self.shared().administer(f"/{name}/join-tokens", max_uses=100)["token"]
        self.directory = self.files.directory / name
        self.observer = self.new_client("observer")
        self.port = reserve_ports(4)

    def new_client(self, name, targets=None):
        client = GatewayClient(targets, enroll(self.token, self.directory / name), timeout=TIMEOUT)
        self.addCleanup(client.close)
        return client

    def launch(self, *command, rank=0, **variables):
        variables.update(ROLLCALL_JOIN_TOKEN=self.token, PORT=str(self.port + rank), TMPDIR=str(self.directory))
        pipes = {name: subprocess.PIPE for name in ("stdin", "stdout")}
        process = subprocess.Popen(command, env={**os.environ, **variables}, text=True, start_new_session=True, **pipes)
        self.addCleanup(self.kill_group, process)
        return process

    def kill_group(self, process):
        with process, contextlib.suppress(ProcessLookupError):
            if not process.stdout.closed:
                os.killpg(process.pid, signal.SIGKILL)

    def python(self, program, rank=0, **variables):
        return self.launch(sys.executable, "-c", program, rank=rank, **variables)

    def assert_one_healthy_cluster(self, epoch, announcements):
        self.assertEqual([f"{epoch} 0\n"] * (len(announcements) - 1) + [f"{epoch} 1\n"], sorted(announcements))
        self.assertEqual("healthy", cluster_health(self.observer))


@e2e
class RelaunchTest(RelaunchCase):
    def assert_waits_for(self, member, text):
        def reason():
            with self.assertRaises(TimeoutError) as raised:
                member.wait_for_start(timeout=0)
            return str(raised.exception)

        eventually(lambda: text in reason(), f"the node waits for: {text}")

    def test_t1_b4_h4_killed_tasks_form_one_new_healthy_cluster_in_each_launch(self):
        for epoch, ranks in enumerate(((0, 1), (0, 1), (2, 3), (1,)), 1):
            tasks = [self.python(TASK, rank) for rank in ranks]
            self.assert_one_healthy_cluster(epoch, [task.stdout.readline() for task in tasks])
            for task in tasks:
                self.kill_group(task)

    def test_b4_a_child_server_keeps_the_epoch_of_a_parent_that_has_exited_or_was_killed(self):
        for epoch, ending in enumerate(("", "os.kill(os.getpid(), 9)"), 1):
            with self.subTest(ending):
                parent = self.python(JOIN + CHILD_SERVER + ending)
                parent.wait(TIMEOUT)
                with self.new_client(f"next-{epoch}").join("127.0.0.1", self.port + 1) as member:
                    self.assert_waits_for(member, "has left behind to stop, for as long as 127.0.0.1 accepts")
                    self.kill_group(parent)
                    self.assertTrue(member.wait_for_start(timeout=TIMEOUT).is_bootstrap)

    def test_b4_a_living_member_whose_connection_a_proxy_has_closed_keeps_its_epoch(self):
        relay = self.relay(self.shared())
        living = self.python(TASK, TARGET=relay.target)
        living.stdout.readline()
        relay.cut()
        eventually(lambda: not relay.is_used, "the connection is closed")
        member = self.new_client("next").join("127.0.0.1", self.port)

        self.assert_waits_for(member, f"which has PID {living.pid} on this machine")

        relay.restore()
        start = member.wait_for_start(timeout=TIMEOUT)
        self.assertEqual((1, False), (start.epoch, start.is_bootstrap))

    def test_b4_a_restart_with_the_same_credentials_waits_for_its_paused_predecessor(self):
        credentials = self.directory / "node"
        paused = self.python(TASK, ROLLCALL_CREDENTIALS=str(credentials))
        paused.stdout.readline()
        paused.send_signal(signal.SIGSTOP)
        member = self.client_of(credentials, self.shared().target).join("127.0.0.1", self.port)

        self.assert_waits_for(member, f"which has PID {paused.pid} on this machine")

        self.kill_group(paused)
        self.assertTrue(member.wait_for_start(timeout=TIMEOUT).is_bootstrap)

    def test_two_clients_of_one_process_are_told_that_they_are_one_node(self):
        first = self.new_client("shared").register("127.0.0.1", self.port)
        self.new_client("shared").register("127.0.0.1", self.port)
        first._heartbeat()
        self.assertRaisesRegex(ValueError, "another client of this process", first.update)


@needs_launchers
class LaunchersTest(RelaunchCase):
    def launch_with_client(self, program, *arguments):
        packages = self.directory / "packages"
        if not packages.exists():
            packages.mkdir()
            (packages / "rollcall").symlink_to(Path(rollcall.__file__).parent)
        return self.launch(
            LAUNCHERS / program,
            *arguments,
            PYTHONPATH=str(packages),
            PATH=f"{LAUNCHERS}:{os.environ['PATH']}",
            HOME=str(self.directory),
        )

    @long_form
    def test_b4_h4_a_job_of_mpirun_runs_again_after_every_ending(self):
        meet = "from mpi4py import MPI\nworld = MPI.COMM_WORLD\nworld.Barrier()\n"
        meet += "if world.rank == 0: input()\nworld.Barrier()\n"
        for epoch, ending in enumerate(("world.Abort(1)", "1 / 0", "os.kill(os.getpid(), 9)", "pass"), 1):
            with self.subTest(ending):
                program = f"{JOIN}{ANNOUNCE}{meet}if world.rank == 1: {ending}"
                options = ("--allow-run-as-root", "--oversubscribe", "--mca", "btl", "self,sm", "-n", "3")
                job = self.launch_with_client("mpirun", *options, "python", "-c", program)
                self.assert_one_healthy_cluster(epoch, [job.stdout.readline() for _ in range(3)])
                job.communicate("\n", TIMEOUT)
        self.assertEqual("empty", cluster_health(self.observer))

    @long_form
    def test_h2_a_notebook_ends_in_order_even_after_a_failed_cell(self):
        for _ in range(2):
            notebook = self.launch_with_client("python", "-c", NOTEBOOK, JOIN, "1 / 0")
            self.assertEqual("ran\n", notebook.stdout.readline())
            self.assertEqual("healthy", cluster_health(self.observer))
            notebook.communicate("\n", TIMEOUT)
            self.assertEqual("empty", cluster_health(self.observer))

    @long_form
    def test_h2_a_legacy_program_leaves_after_it_has_used_worker_processes(self):
        register = "import rollcall.legacy\n"
        register += f"client = rollcall.legacy.GRPCGatewayClient('localhost', {self.shared().port}, 90)\n"
        register += f"assert client.discover_cluster(9, '127.0.0.1', {self.port}, [])[0]\n"
        for work in (
            "import joblib; joblib.Parallel(2)(joblib.delayed(abs)(n) for n in range(4))",
            "import multiprocessing; pool = multiprocessing.Pool(2); pool.map(abs, [1]); pool.close(); pool.join()",
        ):
            with self.subTest(work):
                self.assertEqual(0, self.launch_with_client("python", "-c", register + work).wait(TIMEOUT))
                self.assertEqual("empty", cluster_health(self.observer))
