"""Tests how a torchrun job continues after it has lost agents. The leases outlast each test."""

import contextlib
import math
import socket
import threading
import time
import unittest
from dataclasses import replace
from types import SimpleNamespace
from unittest import mock

from harness import TIMEOUT, e2e, eventually, long_form
from rollcall import enroll
from rollcall.torchrun._presence import Peer, Responder
from rollcall.torchrun._rendezvous import ClosedError
from rollcall.torchrun._rounds import WAITING, AgentState, awaits_newcomers
from test_rendezvous import JOB, AgentCase

ENDLESS_LAST_CALL = replace(JOB, last_call_timeout=math.inf)


@e2e
class CrashTest(AgentCase):
    OPTIONS = ("--heartbeat-interval", "200ms", "--node-timeout", "1h", "--stream-grace", "0s")

    def setUp(self):
        super().setUp()
        self.relays = {}
        self.probes = []
        probe = Peer.probe

        def recorded_probe(peer):
            reply = probe(peer)
            self.probes.append((peer.node_id, reply))
            return reply

        for patch in (
            mock.patch.object(Peer, "probe", recorded_probe),
            mock.patch.multiple("rollcall.torchrun._presence", _PROBE_INTERVAL=0.05, _PROBE_TIMEOUT=1),
        ):
            patch.start()
            self.addCleanup(patch.stop)

    def relayed_agent(self, node_id, job=ENDLESS_LAST_CALL):
        self.relays[node_id] = self.relay(self.gateway)
        return self.agent(node_id, job, self.relays[node_id].target)

    def form_round(self, agents):
        """Waits until the agents have entered a round, and each has probed the others."""
        (formed,) = {future.result(TIMEOUT) for future in self.enter(*agents)}
        eventually(lambda: all(agent._crashes._ungreeted is None for agent in agents), "the first probes")
        return formed

    def crash(self, agent):
        self.relays[agent.node_id].cut()
        agent._responder.close()

    def await_suspicion(self, observer, node_id):
        eventually(lambda: observer._view.nodes[node_id].status == "suspected", f"node {node_id} is suspected")

    def await_probes(self, node_id):
        self.probes.clear()
        eventually(lambda: [probed for probed, _ in self.probes].count(node_id) > 6, "several probes")

    def check_crash(self, rank):
        agents = [self.relayed_agent(node_id) for node_id in range(3)]
        self.form_round(agents)
        self.assertEqual([0, 0, 1, 1, 2, 2], sorted(node_id for node_id, _ in self.probes))

        self.crash(agents.pop(rank))
        eventually(lambda: all(agent.restart_reasons() == 1 for agent in agents), "even hanging workers restart")
        survivors = tuple(agent.node_id for agent in agents)
        for number in 2, 3:
            self.assert_round(self.enter(*agents), number, survivors)
            self.assertEqual([0, 0], [agent.restart_reasons() for agent in agents])
        self.assertEqual("suspected", agents[0]._view.nodes[rank].status)

    def test_survivors_continue_without_rank_0_in_this_round_and_the_next(self):
        self.check_crash(rank=0)

    def test_survivors_continue_without_the_last_rank_in_this_round_and_the_next(self):
        self.check_crash(rank=2)

    def test_survivors_continue_if_the_next_leader_crashes_before_it_announces_its_round(self):
        first, *others = agents = [self.relayed_agent(node_id) for node_id in range(3)]
        self.form_round(agents)
        first._publish(AgentState(JOB.id, WAITING, 2))
        joining = self.enter(*others)
        self.await_message("Node 1 is waiting for node 0 to begin round 2")
        first._session.report_leader(0, term=2)
        self.await_message("Node 1 is waiting for node 0 to announce round 2")
        self.crash(first)
        self.assert_round(joining, 3, (1, 2))

    def test_agent_that_is_active_again_holds_its_round_again(self):
        first, second, third = agents = [self.relayed_agent(node_id) for node_id in range(3)]
        self.form_round(agents)
        self.crash(third)
        eventually(lambda: first.lost_members() == second.lost_members() == [2], "the refusals are noticed")
        self.relays[2].restore()
        eventually(lambda: first.lost_members() == second.lost_members() == [], "the agent is active again")
        self.enter(first, second)
        self.await_message("Node 0 is waiting for nodes [2] to leave round 1")

    def test_job_with_too_few_agents_requests_no_restart_until_a_replacement_arrives(self):
        job = replace(ENDLESS_LAST_CALL, max_agents=2)
        first, second = agents = [self.relayed_agent(node_id, job) for node_id in range(2)]
        self.form_round(agents)
        self.crash(second)
        eventually(lambda: first.lost_members() == [1], "the crash is noticed")
        self.assertEqual(0, first.restart_reasons())
        self.await_message("Node 0 keeps its workers until nodes [1] return or are replaced")

        joining = self.enter(self.agent(2, job))
        eventually(lambda: first.restart_reasons() == 1, "the replacement is noticed")
        self.assert_round(self.enter(first) + joining, 2, (0, 2))

    def check_firewall(self, firewall):
        """The third agent is alive, but registers the port of the firewall, so that no probe ever reaches it."""
        first, second = self.relayed_agent(0), self.relayed_agent(1)
        responder = Responder()
        responder.port = firewall.getsockname()[1]
        with mock.patch("rollcall.torchrun._rendezvous.Responder", return_value=responder):
            third = self.relayed_agent(2)
        self.form_round([first, second, third])

        firewall.close()  # From now on, even a firewall that has dropped the probes rejects them.
        self.relays[2].cut()
        self.relays[1].cut()  # The probes of this agent show that the first agent has had time to probe the third.
        for node_id in 1, 2:
            self.await_suspicion(first, node_id)
        self.await_probes(1)
        self.relays[1].restore()
        self.assertEqual(([], 0), (first.lost_members(), first.restart_reasons()))
        self.enter(first, second)
        self.await_message("Node 0 is waiting for nodes [2] to leave round 1")
        self.assertEqual(1, self.operator(self.gateway).leader().term)

    def test_no_second_round_forms_beside_an_agent_whose_firewall_has_always_rejected_probes(self):
        with socket.socket() as firewall:
            firewall.bind(("127.0.0.1", 0))
            self.check_firewall(firewall)

    def test_no_second_round_forms_beside_an_agent_whose_firewall_has_always_dropped_probes(self):
        with socket.create_server(("127.0.0.1", 0)) as firewall:
            self.check_firewall(firewall)

    def test_neither_a_suspicion_nor_a_refusal_alone_ends_a_round(self):
        first, second, third = agents = [self.relayed_agent(node_id) for node_id in range(3)]
        self.form_round(agents)
        second._responder.close()
        self.relays[2].cut()
        self.await_suspicion(first, 2)
        for answer in third._responder.answer, b"":
            third._responder.answer = answer
            self.await_probes(2)
            self.assertEqual(([], 0), (first.lost_members(), first.restart_reasons()))
            self.assertEqual({2}, {node_id for node_id, _ in self.probes}, "only the suspected agent is probed")

    @long_form
    def test_no_fault_of_the_gateway_ends_a_round(self):
        @contextlib.contextmanager
        def during(begin, end):
            begin()
            try:
                yield
            finally:
                end()

        def cut(*node_ids):
            relays = [self.relays[node_id] for node_id in node_ids]
            return during(lambda: [each.cut() for each in relays], lambda: [each.restore() for each in relays])

        def assert_round_continues(seconds):
            ends = time.monotonic() + seconds
            while time.monotonic() < ends:
                self.assertEqual([0, 0, 0], [agent.restart_reasons() for agent in agents])
                time.sleep(0.01)

        self.gateway = self.start(*self.OPTIONS)
        agents = [self.relayed_agent(node_id) for node_id in range(3)]
        self.form_round(agents)
        faults = {
            "restarted": (self.killed(self.gateway), 3),
            "frozen": (during(self.gateway.suspend, self.gateway.resume), 5),
            "cut off from rank 0": (cut(0), 5),
            "cut off from two agents": (cut(1, 2), 5),
            "one connection is reset": (cut(2), 0),
        }
        for name, (fault, seconds) in faults.items():
            with self.subTest(name):
                with fault:
                    assert_round_continues(seconds)
                eventually(lambda: all(relay.is_used for relay in self.relays.values()), "the agents reconnect")
                assert_round_continues(5)


@long_form
class BurstTest(AgentCase):
    """Uses a managed namespace with default settings."""

    def node(self, node_id):
        name = f"managed-{self.namespace}"
        token = self.gateway.administer(f"/{name}/join-tokens", identity=f"node/{node_id}")["token"]
        return enroll(token, self.files.directory / f"{name}-{node_id}")

    def test_four_preemptions_cause_at_most_four_restarts_and_a_later_replacement_joins(self):
        job = replace(JOB, max_agents=8, last_call_timeout=30_000)  # The agents' clocks run 1,000 times too fast.
        rounds, threads = {}, []

        def run(agent):
            """Does what torchrun does, with workers that never fail."""
            with contextlib.suppress(ClosedError):
                while True:
                    current = agent.next_round()
                    rounds[current.number] = current.members
                    while not agent.restart_reasons():
                        time.sleep(0.1)

        def start(node_id):
            agent = self.agent(node_id, job, self.relays[node_id].target)
            threads.append(threading.Thread(target=run, args=(agent,), daemon=True))
            threads[-1].start()
            return agent

        def await_members(*members):
            eventually(lambda: rounds and set(rounds[max(rounds)]) == set(members), f"a round of {members}")

        self.gateway = self.start(*self.files.enrollment_options())
        self.gateway.administer("", name=f"managed-{self.namespace}")
        self.relays = [self.relay(self.gateway) for _ in range(9)]
        agents = [start(node_id) for node_id in range(8)]
        await_members(*range(8))
        for node_id, is_killed in (0, True), (5, False), (1, False), (7, True):
            time.sleep(2.5)
            if is_killed:
                self.relays[node_id].cut()
                agents[node_id]._responder.close()
            else:
                agents[node_id].close()
        await_members(2, 3, 4, 6)
        self.assertLessEqual(len(rounds) - 1, 4, rounds)

        time.sleep(20)
        start(8)
        self.await_message("until the last call of 30000 s ends")
        await_members(2, 3, 4, 6, 8)
        self.assertEqual((2, 3, 4, 6, 8), rounds[max(rounds)])


class LastCallTest(unittest.TestCase):
    def test_only_newcomers_get_a_last_call(self):
        cases = {
            # The previous members, the active agents, the waiting agents, and whether there is a last call.
            "first round": ("", "ab", "ab", True),
            "failed workers": ("abc", "abc", "abc", False),
            "lost agent": ("abc", "ab", "ab", False),
            "lost agent and a spare": ("abc", "abd", "abd", False),
            "member that is not waiting yet": ("abcd", "abc", "ab", True),
            "newcomer": ("ab", "abc", "abc", True),
            "replacement in a job below its minimum": ("ab", "ac", "ac", True),
        }
        for name, (previous, active, waiting, expected) in cases.items():
            statuses = {**dict.fromkeys(previous, "suspected"), **dict.fromkeys(active, "active")}
            view = SimpleNamespace(nodes={node: SimpleNamespace(status=status) for node, status in statuses.items()})
            with self.subTest(name):
                self.assertEqual(expected, awaits_newcomers(view, previous, waiting, min_agents=2))
