"""Runs real torchrun agents with the backend "rollcall", under scripts/test --all."""

import collections
import importlib.metadata
import json
import logging
import os
import signal
import socket
import subprocess
import tempfile
import time
import unittest
from contextlib import closing
from pathlib import Path

from harness import ROOT, TIMEOUT, GatewayCase, cluster_health, eventually, interruptible, long_form, reserve_ports
from rollcall import GatewayClient, enroll
from rollcall.torchrun._rendezvous import Job, Rendezvous

TORCHRUN = ROOT / "target" / "tools" / "torch" / "bin" / "torchrun"
WORKER = Path(__file__).with_name("torchrun_worker.py")
WITH_SHORT_STORE_TIMEOUT = """
import datetime, rollcall.torchrun._handler, torch.distributed.run
rollcall.torchrun._handler._STORE_TIMEOUT = datetime.timedelta(seconds=3)
torch.distributed.run.main()
"""
WITH_OWN_HANDLER = """
import os, signal, torch.distributed.run
signal.signal(signal.SIGTERM, lambda *_: os._exit(42))
torch.distributed.run.main()
"""
ON_ANOTHER_THREAD = """
import threading, torch.distributed.run
thread = threading.Thread(target=torch.distributed.run.main)
thread.start()
thread.join()
"""
needs_torch = unittest.skipUnless(
    TORCHRUN.exists(), "PyTorch is missing (scripts/test --all installs it if micromamba is present)"
)


def link_client(packages):
    """Creates a directory for PYTHONPATH with only the installed client. torch has its own grpcio and protobuf."""
    packages.mkdir()
    installed = importlib.metadata.distribution("rollcall-client")
    for name in {file.parts[0] for file in installed.files} - {".."}:
        (packages / name).symlink_to(installed.locate_file(name))
    return packages


@needs_torch
class TorchrunTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.directory = Path(tempfile.mkdtemp(dir=self.files.directory))
        self.packages = link_client(self.directory / "packages")

    def torchrun(self, name, target, settings, program=(TORCHRUN,), **environment):
        command = [
            *(*program, "--nnodes", "2:3", "--max-restarts", "3"),
            *("--rdzv-backend", "rollcall", "--rdzv-endpoint", target, "--rdzv-conf", settings),
            *("--log-dir", self.directory / "logs", WORKER, self.directory, name),
        ]
        return self.launch(name, command, **environment)

    def launch(self, name, command, **environment):
        environment.update(PYTHONPATH=str(self.packages), OMP_NUM_THREADS="1", GLOO_SOCKET_IFNAME="lo")
        with open(self.directory / f"{name}.log", "wb") as log:
            agent = subprocess.Popen(command, env={**os.environ, **environment}, stdout=log, stderr=log)
        self.addCleanup(lambda: logging.info("Output of agent %s:\n%s", name, self.output(name)))
        self.addCleanup(agent.wait)
        self.addCleanup(agent.terminate)
        return agent

    def agent(self, name, node_id, target):
        return self.torchrun(name, target, "last_call_timeout=1", ROLLCALL_CREDENTIALS=str(self.node(node_id)))

    def output(self, name):
        return (self.directory / f"{name}.log").read_text()

    def steps(self, name):
        path = self.directory / f"{name}.steps"
        return [json.loads(line) for line in path.read_text().split("\n")[:-1]] if path.exists() else []

    def await_training(self, names):
        """Waits until exactly these agents have made five more steps together. Returns their last steps by name."""
        before = {name: len(self.steps(name)) for name in names}

        def is_training(name):
            return sum(step["size"] == len(names) for step in self.steps(name)[before[name] :]) >= 5

        eventually(lambda: all(map(is_training, names)), f"agents {names} train together")
        latest = {name: self.steps(name)[-1] for name in names}
        self.assertEqual(list(range(len(names))), sorted(step["rank"] for step in latest.values()))
        return latest

    @long_form
    def test_job_grows_loses_rank_0_survives_a_gateway_restart_and_never_splits(self):
        gateway = self.start("--heartbeat-interval", "1s", "--node-timeout", "10s")
        relay, operator = self.relay(gateway), self.operator(gateway)
        agents = {"a": self.agent("a", 0, relay.target), "b": self.agent("b", 1, relay.target)}
        self.await_training("ab")
        self.assertEqual(["127.0.0.1"] * 2, [node.host for node in operator.nodes()])
        agents["c"] = self.torchrun("c", relay.target, f"last_call_timeout=1,credentials={self.node(2)}")
        lost = next(name for name, step in self.await_training("abc").items() if step["rank"] == 0)

        agents.pop(lost).kill()
        survivors = "".join(agents)
        world = self.await_training(survivors)["c"]["world"]
        term = operator.leader().term

        gateway.change_option("--node-timeout", "1h")  # The outage below must be shorter, even on a slow machine.
        with self.killed(gateway):
            self.await_training(survivors)
        eventually(lambda: relay.connections >= 2, "the agents have reconnected")
        self.await_training(survivors)

        relay.cut()
        newcomers = {"d": self.agent("d", 3, gateway.target), "e": self.agent("e", "ab".index(lost), gateway.target)}
        for name in newcomers:
            eventually(lambda name=name: f"to leave round {term}" in self.output(name), f"agent {name} is blocked")
        self.assertEqual(["active", "active", "suspected", "suspected"], sorted(n.status for n in operator.nodes()))
        self.assertEqual((term, [], []), (operator.leader().term, self.steps("d"), self.steps("e")))
        self.assertEqual(world, self.await_training(survivors)["c"]["world"], "the workers were never restarted")

        newcomers.pop("e").kill()
        eventually(lambda: [node.status for node in operator.nodes()].count("active") == 1, "agent e is suspected")
        relay.restore()
        agents.update(newcomers)
        self.await_training(survivors + "d")

        agents.pop(survivors[0]).terminate()  # Leases now last an hour, so the others need this agent to deregister.
        self.await_training("cd")
        entries = []
        watch = operator._watch(on_node=lambda _, node: entries.append(node))
        watch.wait_for_view(bool, timeout=TIMEOUT)
        (self.directory / "stop").touch()
        self.assertEqual([0, 0], [agent.wait(TIMEOUT) for agent in agents.values()])
        self.assertEqual(["suspected"], [node.status for node in operator.nodes()], "only agent e is still listed")
        self.assertEqual("empty", cluster_health(operator), "the job has finished without that agent")
        watch.wait_for_view(lambda view: len(view.nodes) == 1, timeout=TIMEOUT)
        self.assertIn("finished", [node.metadata["torchrun.phase"] for node in entries if node])

        weights = collections.defaultdict(set)
        for name in "abcd":
            steps = self.steps(name)
            for step in steps:
                weights[step["world"], step["step"]].add(step["weights"])
            self.assertEqual(name in "ab", steps[0]["step"] == 1, "a late agent continues from the job's weights")
        self.assertEqual({1}, set(map(len, weights.values())), "all ranks have identical weights after every step")
        self.assertEqual(1, len({self.steps(name)[-1]["weights"] for name in agents}))

    @long_form
    def test_workers_outlast_their_leases_and_no_second_world_forms(self):
        gateway = self.start("--heartbeat-interval", "1s", "--node-timeout", "10s", "--failed-retention", "0s")
        relays, watch = [self.relay(gateway), self.relay(gateway)], self.operator(gateway).watch()
        agents = [self.agent(name, node_id, relays[node_id].target) for node_id, name in enumerate("ab")]
        world = self.await_training("ab")["a"]["world"]

        for relay in relays:
            relay.cut()
        term = watch.wait_for_view(lambda view: not view.all_nodes, timeout=TIMEOUT).term
        self.agent("c", 2, gateway.target)
        self.agent("d", 3, gateway.target)
        for name in "cd":
            eventually(lambda: f"to stop answering in round {term}" in self.output(name), f"agent {name} is blocked")

        relays[0].restore()
        watch.wait_for_view(lambda view: 0 in view.nodes, timeout=TIMEOUT)
        for _ in range(30):  # The agent's watch may reconnect up to ten seconds after its session.
            self.assertEqual(world, self.await_training("ab")["a"]["world"], "the workers were never restarted")
        self.assertEqual((term, [], []), (watch.view.term, self.steps("c"), self.steps("d")))

        agents[1].kill()
        self.assertEqual(0, self.await_training("acd")["a"]["rank"], "the agent with the model's state is rank 0")

    @long_form
    def test_job_survives_a_frozen_rank_0_and_a_late_agent_that_cannot_reach_the_store(self):
        gateway = self.shared()
        unresponsive = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(unresponsive.close)

        def faulty_agent(node_id):
            """Returns an agent that enters rounds, but neither serves nor uses a store."""
            job = Job("none", min_agents=3, max_agents=3, last_call_timeout=0, join_timeout=TIMEOUT)
            return closing(Rendezvous(self.client(node_id, gateway.target), unresponsive.getsockname(), job))

        def spoil_round(agent, rank):
            current = agent.next_round()
            self.assertEqual(agent.node_id, current.members[rank])
            message = f"Round {current.number} is abandoned"
            eventually(lambda: all(message in self.output(name) for name in "ab"), message)

        with faulty_agent(2) as rank_0:
            program = (TORCHRUN.with_name("python"), "-c", WITH_SHORT_STORE_TIMEOUT)
            for node_id, name in enumerate("ab"):
                self.torchrun(name, gateway.target, f"last_call_timeout=1,credentials={self.node(node_id)}", program)
            spoil_round(rank_0, rank=0)
        self.await_training("ab")

        with faulty_agent(3) as late:
            for _ in range(3):  # The same number of rounds as a real agent would try.
                spoil_round(late, rank=2)
        self.await_training("ab")

    @long_form
    def test_round_is_abandoned_without_a_timeout_if_a_member_leaves_before_the_workers_start(self):
        gateway = self.shared()
        job = Job("none", min_agents=3, max_agents=3, last_call_timeout=0, join_timeout=TIMEOUT)

        def leaving_agent(node_id):
            return Rendezvous(self.client(node_id, gateway.target), ("127.0.0.1", reserve_ports()), job)

        def leave_round(agent, rank):
            with closing(agent):
                current = agent.next_round()
            self.assertEqual(agent.node_id, current.members[rank])
            message = f"Round {current.number} is abandoned, because nodes [{agent.node_id}] have left"
            eventually(lambda: all(message in self.output(name) for name in "ab"), message)
            self.await_training("ab")

        rank_0 = leaving_agent(2)
        for node_id, name in enumerate("ab"):
            self.torchrun(name, gateway.target, f"credentials={self.node(node_id)}")
        leave_round(rank_0, rank=0)
        leave_round(leaving_agent(3), rank=2)

    def job_of(self, names, *options, **environment):
        """Starts one agent for each name, with the default settings of the backend and of a managed namespace."""
        token = self.join_token(self.start(*self.files.enrollment_options()), max_uses=len(names))
        environment.update(ROLLCALL_JOIN_TOKEN=token, TMPDIR=str(self.directory))
        command = (TORCHRUN, *options, "--rdzv-backend=rollcall", WORKER, self.directory)
        return {name: self.launch(name, (*command, name), **environment) for name in names}

    @long_form
    def test_job_of_fixed_size_without_restarts_ends_on_all_hosts_when_one_rank_fails(self):
        agents = self.job_of("ab", "--nnodes=2")
        self.await_training("ab")
        (self.directory / "b.fail").touch()
        self.assertEqual([1, 1], [agent.wait(TIMEOUT) for agent in agents.values()])
        self.assertIn("ChildFailedError", self.output("a"))

    @long_form
    def test_job_survives_a_burst_of_preemptions(self):
        agents = self.job_of("abcdef", "--nnodes=2:6", "--max-restarts=10", TORCH_ELASTIC_WORKER_IDENTICAL="1")
        steps = self.await_training("abcdef")
        by_rank = sorted(agents, key=lambda name: steps[name]["rank"])
        # Later agents are lost while the next round is forming, and while its workers are starting.
        faults = (0, signal.SIGKILL, 2.1), (1, signal.SIGKILL, 0.5), (5, signal.SIGTERM, 2), (2, signal.SIGTERM, 0)
        for rank, number, pause in faults:
            agents.pop(by_rank[rank]).send_signal(number)
            time.sleep(pause)
        self.await_training("".join(agents))

    def join_token(self, gateway, **options):
        self.managed = f"managed-{self.namespace}"
        gateway.administer("", name=self.managed)
        return gateway.administer(f"/{self.managed}/join-tokens", **options)["token"]

    @long_form
    def test_agents_with_one_token_enroll_separately_and_the_next_job_waits_for_its_turn(self):
        environment = {"ROLLCALL_JOIN_TOKEN": self.join_token(self.shared(), max_uses=4), "TMPDIR": str(self.directory)}

        def agent(name, job):
            directory = {"ROLLCALL_CREDENTIALS": str(self.directory / "node")} if name == "b" else {}
            program = (TORCHRUN, "--rdzv-id", job)
            return self.torchrun(name, "", "last_call_timeout=1", program, **environment, **directory)

        running = [agent(host, "first") for host in "ab"]
        self.await_training("ab")
        for host in "cd":
            agent(host, "second")
        eventually(lambda: all("to leave round" in self.output(host) for host in "cd"), "the second job waits")
        self.assertEqual(3, len(list(self.directory.glob("rollcall-node-*/key.pem"))))
        self.assertTrue((self.directory / "node" / "key.pem").exists())

        running[1].terminate()
        eventually(lambda: self.steps("c") or "between two rounds" in self.output("c"), "the first job has no round")
        self.assertEqual([], self.steps("c"))
        running[1] = agent("b", "first")  # The token is used up, so this agent needs its directory.
        self.await_training("ab")
        for each in running:
            each.terminate()
        self.await_training("cd")

    @long_form
    def test_a_signal_before_the_first_round_deregisters_the_agent_and_deletes_its_credentials(self):
        token = self.join_token(self.shared(), max_uses=4)
        observer = GatewayClient(credentials=enroll(token, self.directory / "observer"), timeout=TIMEOUT)
        self.addCleanup(observer.close)
        for number in signal.SIGTERM, signal.SIGHUP, signal.SIGINT:
            with self.subTest(number.name):
                program, environment = interruptible(TORCHRUN), {"TMPDIR": str(self.directory)}
                agent = self.torchrun("a", "", "last_call_timeout=1", program, ROLLCALL_JOIN_TOKEN=token, **environment)
                eventually(lambda: any(node.metadata for node in observer.nodes()), "the agent waits for a round")
                self.assertEqual(1, len(list(self.directory.glob("rollcall-node-*"))))
                agent.send_signal(number)
                self.assertNotEqual(0, agent.wait(TIMEOUT))
                self.assertEqual(([], []), (observer.nodes(), list(self.directory.glob("rollcall-node-*"))))

    @long_form
    def test_a_program_that_embeds_torchrun_keeps_its_own_handling_of_signals(self):
        operator = self.operator(self.shared())
        for node_id, (code, status) in enumerate({WITH_OWN_HANDLER: 42, ON_ANOTHER_THREAD: -signal.SIGTERM}.items()):
            program = (TORCHRUN.with_name("python"), "-c", code, f"--rdzv-id=job-{node_id}")
            agent = self.torchrun("a", self.shared().target, f"credentials={self.node(node_id)}", program)
            eventually(lambda: node_id in (node.id for node in operator.nodes()), "the agent has registered")
            agent.terminate()
            self.assertEqual(status, agent.wait(TIMEOUT))

    @long_form
    def test_h2_an_agent_that_torchrun_cannot_set_up_reports_a_failure(self):
        gateway = self.shared()
        program = (TORCHRUN, "--monitor-interval=0")  # torchrun refuses this value after the agent has registered.
        agent = self.torchrun("a", gateway.target, f"credentials={self.node(0)}", program)
        self.assertEqual(1, agent.wait(TIMEOUT))
        self.assertEqual(1, self.operator(gateway).stats().failed_nodes)

    @long_form
    def test_bad_settings_are_explained(self):
        cases = {
            "credential=x": "unknown setting credential",
            "join_timeout=5": "last_call_timeout is 30",
            "join_timeout=60": "set ROLLCALL_JOIN_TOKEN, or set ROLLCALL_CREDENTIALS",
        }
        for settings, message in cases.items():
            self.assertEqual(1, self.torchrun("a", "localhost:1", settings, ROLLCALL_CREDENTIALS="").wait(TIMEOUT))
            self.assertIn(message, self.output("a"))
