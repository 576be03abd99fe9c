"""Submits the training guide's job scripts to one real SLURM cluster, as an ordinary user."""

import json
import logging
import os
import re
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import ROOT, TIMEOUT, code_blocks, eventually, needs
from test_gossip_learning import needs_libraries
from test_torchrun import TORCHRUN, link_client, needs_torch

GUIDE = ROOT / "docs" / "integrations" / "training.md"
TORCHRUN_JOB, GOSSIP_JOB, CREATE_NAMESPACE, ARRAY_JOB = code_blocks(GUIDE, "Run on SLURM")
JOB_TIMEOUT = 3 * TIMEOUT
# Each step needs all ranks, and prints how many have contributed to it.
TRAIN = """
import os, socket, time, torch, torch.distributed as dist
dist.init_process_group("gloo")
while True:
    ranks = torch.ones(1)
    dist.all_reduce(ranks)
    os.write(1, f"step: rank {dist.get_rank()} of {int(ranks)} on {socket.gethostname()}\\n".encode())
    time.sleep(0.2)
"""


@needs_torch
@needs("iproute2", "ip")
@unittest.skipUnless(
    shutil.which("slurmd-wlm", path=f"/usr/sbin:{ROOT}/target/tools/usr/sbin"),
    "SLURM is missing (as root on Debian, scripts/test --all unpacks it)",
)
@unittest.skipUnless(os.geteuid() == 0, "creating network namespaces needs root on Linux")
@unittest.skipUnless(
    all(path.stat().st_mode & 1 for path in (ROOT, *ROOT.parents)), "other users cannot enter the checkout"
)
class SlurmTest(unittest.TestCase):
    """One test turns off a node for good, so no test may need more than three of the four nodes."""

    tier = "slurm"

    @classmethod
    def setUpClass(cls):
        cls.directory = Path(tempfile.mkdtemp(prefix="rollcall-slurm"))
        cls.addClassCleanup(shutil.rmtree, cls.directory)
        cls.directory.chmod(0o755)
        cls.addClassCleanup(cls.cluster, "down")
        cls.cluster("up")

        cls.home, administrator = cls.directory / "home" / "ada", cls.directory / "home" / "bob"
        environment = {
            "PATH": f"{ROOT}/scripts:{cls.home}/bin:{Path(shutil.which('java')).resolve().parent}:/usr/bin:/bin",
            "PYTHONPATH": link_client(cls.directory / "packages"),
            "OMP_NUM_THREADS": 1,
            "ROLLCALL_SKIP_BUILD": "true",
        }
        profile = "".join(f"export {name}={shlex.quote(str(value))}\n" for name, value in environment.items())
        for home in cls.home, administrator:
            (home / ".profile").write_text(profile + "export TMPDIR=~\n")
        (cls.home / "bin").mkdir()
        (cls.home / "bin" / "torchrun").symlink_to(TORCHRUN)
        (cls.home / "V").symlink_to(sys.prefix)
        (cls.home / "gateway-client").symlink_to(ROOT / "gateway-client")
        (cls.home / "train.py").write_text(TRAIN)

        cls.gateway_log = administrator / "gateway.log"
        cls.shell("rollcall-gateway init --dns-name login && touch gateway.log", "bob")
        cls.shell("setsid --fork rollcall-gateway serve >gateway.log 2>&1", "bob")
        eventually(lambda: "Gateway ready" in cls.gateway_log.read_text(), "the gateway is ready")
        cls.shell("rollcall team create ml", "bob")
        (admin,) = administrator.rglob("admin.json")
        cls.shell(f"install -D -m 600 /dev/stdin .config/rollcall/admin.json <<<{shlex.quote(admin.read_text())}")

    @classmethod
    def cluster(cls, *arguments):
        command = [ROOT / "scripts" / "slurm-cluster", cls.directory, *arguments]
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=JOB_TIMEOUT)
        assert result.returncode == 0, f"{arguments}: {result.stdout}{result.stderr}"
        return result.stdout.strip()

    @classmethod
    def shell(cls, command, user="ada"):
        return cls.cluster("run", f"{user}@login", f"set -e; {command}")

    def submit(self, script, options=""):
        """Returns the job's ID. The output of a job or an element is in slurm-ID.out or slurm-ID_INDEX.out."""
        (self.home / "job.sh").write_text(script)
        job = self.shell(f"sbatch --parsable {options} job.sh")
        self.addCleanup(self.log, job)
        self.addCleanup(self.cancel, job)
        return job

    def log(self, job):
        for file in self.home.glob(f"slurm-{job}[._]*"):
            logging.info("%s:\n%s", file.name, file.read_text())
        for file in self.gateway_log, self.directory / "log" / "slurmctld.log":
            logging.info("%s:\n%s", file.name, file.read_text())

    def output(self, job):
        file = self.home / f"slurm-{job}.out"
        return file.read_text() if file.exists() else ""

    def await_output(self, command, expected):
        eventually(lambda: self.shell(f"sleep 1; {command}") == expected, f"{command}: '{expected}'", JOB_TIMEOUT)

    def await_end(self, job):
        self.await_output(f"squeue --noheader --jobs {job}", "")

    def cancel(self, job):
        self.shell(f"scancel --quiet {job}")
        self.await_end(job)

    def await_training(self, size, *jobs):
        """Waits until all ranks of a world of this size make further steps in these jobs. Returns the ranks' hosts."""
        before = {job: len(self.output(job)) for job in jobs}

        def hosts():
            output = "".join(self.output(job)[before[job] :] for job in jobs)
            return dict(re.findall(rf"step: rank (\d) of {size} on (n\d)", output))

        eventually(lambda: len(hosts()) == size, f"{size} ranks train together in {jobs}", JOB_TIMEOUT)
        return [host for _, host in sorted(hosts().items())]

    def namespace_of(self, job):
        return "ml-" + self.shell(f"squeue --noheader --jobs {job} --format %A") + "-0"

    def states(self, namespace):
        """Returns the states of the nodes that have not deregistered."""
        lines = self.shell(f"rollcall node list {namespace} --json").splitlines()
        return [node["state"] for node in map(json.loads, lines) if node["state"] != "offline"]

    def credentials(self):
        return set(self.home.glob("rollcall-node-*"))

    def test_two_elements_with_two_tasks_on_one_node_train_at_once_and_deregister_when_canceled(self):
        before = self.credentials()
        array = self.submit(TORCHRUN_JOB, "--array=0-1 --ntasks=2 --ntasks-per-node=2")
        elements = [f"{array}_0", f"{array}_1"]
        for element in elements * 2:  # The first element must still train after the second has started.
            self.assertEqual(1, len(set(self.await_training(2, element))))
        namespaces = list(map(self.namespace_of, elements))
        self.assertEqual([2, 2], [len(self.states(namespace)) for namespace in namespaces])
        self.assertEqual(4, len(self.credentials() - before))

        self.cancel(array)
        self.assertEqual([[], []], list(map(self.states, namespaces)))
        self.assertEqual(before, self.credentials())

    @needs_libraries
    def test_gossip_example_reaches_the_accuracy_of_its_usual_run(self):
        job = self.submit(GOSSIP_JOB)
        self.await_end(job)
        self.assertIn("JobState=COMPLETED", self.shell(f"scontrol show job {job}"))
        results = [json.loads(line) for line in re.findall(r"^\{.*\}$", self.output(job), re.MULTILINE)]
        for node_id in range(1, 6):
            # Average ten rounds, because the accuracy of one round depends on its random peers.
            accuracy = statistics.mean([result["accuracy"] for result in results if result["node"] == node_id][-10:])
            logging.info("Node %s has an accuracy of %.1f%%", node_id, accuracy)
            self.assertGreater(accuracy, 90)

    def test_training_continues_after_a_power_loss(self):
        job = self.submit(TORCHRUN_JOB, "--ntasks=3")
        hosts = set(self.await_training(3, job))
        # The node that runs the batch script writes the job's output, so it must survive.
        lost = max(hosts - {self.shell(f"squeue --noheader --jobs {job} --format %B")})
        self.cluster("off", lost)
        self.await_training(2, job)

        # Without --no-kill, SLURM ends the job only when it has noticed the loss.
        self.await_output(f"sinfo --noheader --nodes {lost} --states down --format %N", lost)
        for _ in range(25):
            self.assertEqual(hosts - {lost}, set(self.await_training(2, job)))
        self.assertEqual("RUNNING", self.shell(f"squeue --noheader --jobs {job} --format %T"))

    def test_array_survives_a_preemption_and_its_agents_deregister_when_canceled(self):
        before = self.credentials()
        self.shell(CREATE_NAMESPACE)
        array = self.submit(ARRAY_JOB, "--array=0-1 --exclusive")
        elements = [f"{array}_0", f"{array}_1"]
        rank_0, survivor = self.await_training(2, *elements)
        preempted = self.shell(f"squeue --noheader --nodelist {rank_0} --format %i")

        self.submit("#!/bin/sh\nexec sleep 3600\n", f"--partition=urgent --exclusive --nodelist={rank_0}")
        self.await_output(f"squeue --noheader --jobs {preempted} --format %T", "PENDING")
        self.assertEqual([survivor], self.await_training(1, *elements))
        self.shell(f"scontrol update job {preempted} StartTime=now", "root")  # A requeued job would wait two minutes.
        self.assertNotIn(rank_0, self.await_training(2, *elements))

        # A namespace runs one job at a time, so the agent of another array waits for its first round.
        waiting = self.submit(ARRAY_JOB, "--array=0")
        eventually(lambda: "to leave round" in self.output(f"{waiting}_0"), "the agent waits", JOB_TIMEOUT)
        self.assertEqual(3, len(self.states("ml-array")))
        self.cancel(waiting)
        self.assertEqual(2, len(self.states("ml-array")))
        self.cancel(array)
        self.assertEqual([], self.states("ml-array"))
        self.assertEqual(before, self.credentials())
