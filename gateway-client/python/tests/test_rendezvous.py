"""Tests the protocol of the torchrun backend without torch. test_torchrun.py runs real agents."""

import contextlib
import errno
import itertools
import logging
import math
import socket
import subprocess
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from types import SimpleNamespace
from unittest import mock

import rollcall
from harness import SHORT_LEASES, TIMEOUT, GatewayCase, cluster_health, e2e, eventually, long_form
from rollcall.torchrun._presence import Peer, Prober, Responder, answer_of
from rollcall.torchrun._rendezvous import ClosedError, Job, Rendezvous
from rollcall.torchrun._rounds import RUNNING, WAITING, AgentState, holders, incumbents, queue

JOB = Job("job", min_agents=2, max_agents=3, last_call_timeout=0, join_timeout=math.inf)


class AgentCase(GatewayCase):
    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.pool = ThreadPoolExecutor(8)
        self.addCleanup(self.pool.shutdown)
        self.skipped = 0
        self.messages = []
        handler = logging.Handler()
        handler.emit = lambda record: self.messages.append(record.getMessage())
        logging.getLogger("rollcall").addHandler(handler)
        self.addCleanup(logging.getLogger("rollcall").removeHandler, handler)

    def agent(self, node_id, job=JOB, target=None):
        """The agent's clock runs fast, so that the agent soon logs what it is waiting for."""
        client = self.client(node_id, target or self.gateway.target)
        agent = Rendezvous(client, ("127.0.0.1", 5000 + node_id), job, lambda: 1000 * time.monotonic() + self.skipped)
        self.addCleanup(agent.close)
        return agent

    def enter(self, *agents):
        return [self.pool.submit(agent.next_round) for agent in agents]

    def assert_round(self, futures, number, members):
        (formed,) = {future.result(TIMEOUT) for future in futures}
        self.assertEqual((number, members, 5000 + members[0]), (formed.number, formed.members, formed.port))

    def await_message(self, text):
        eventually(lambda: any(text in message for message in self.messages), text)


class RendezvousTest(AgentCase):
    def test_job_grows_loses_rank_0_and_finishes(self):
        first, second = self.agent(2), self.agent(3)
        self.assert_round(self.enter(first, second), 1, (2, 3))
        self.assertEqual(0, first.restart_reasons())

        third = self.agent(1)
        joining = self.enter(third)
        eventually(lambda: first.restart_reasons() == second.restart_reasons() == 1, "the late agent is noticed")
        self.assert_round(joining + self.enter(first, second), 2, (2, 3, 1))

        spare = self.agent(0)
        joining = self.enter(spare)
        self.await_message("Node 0 is waiting for nodes [1, 2, 3] to leave round 2")
        eventually(lambda: queue(second._view, "job") == [0], "the spare agent is noticed")
        self.assertEqual(0, second.restart_reasons(), "a full round has no use for another agent")

        self.operator(self.gateway).evict(2)
        eventually(lambda: second.restart_reasons() == 1, "the loss is noticed")
        first._session._heartbeat_interval = 0.02
        eventually(lambda: first.is_closed, "the removed agent notices its removal")
        self.assertRaisesRegex(ClosedError, "evicted.*Start the agent again", first.restart_reasons)
        joining += self.enter(second)
        self.await_message("Node 3 is waiting for nodes [1] to leave round 2")
        self.assert_round(joining + self.enter(third), 3, (3, 1, 0))

        (waiting,) = self.enter(self.agent(2))
        self.await_message("Node 2 is waiting for nodes [0, 1, 3] to leave round 3")
        second.close(is_job_finished=True)
        self.assertRaisesRegex(ClosedError, "job job has finished", waiting.result, TIMEOUT)
        eventually(lambda: 3 not in third._view.nodes, "the finished agent has left")
        self.assertEqual(0, third.restart_reasons(), "the remaining workers may finish")

    def test_h2_a_failed_agent_stays_listed_but_nobody_waits_for_its_return(self):
        first, second = self.agent(1), self.agent(2)
        self.assert_round(self.enter(first, second), 1, (1, 2))

        first.close(error=LookupError())
        eventually(lambda: 1 not in second._view.nodes, "the failure is noticed")
        self.assertEqual("failed", second._view.all_nodes[1].status)
        self.assertEqual(([1], 0), (second.lost_members(), second.restart_reasons()), "too few agents remain")
        self.assertEqual("degraded", cluster_health(self.operator(self.gateway)))
        joining = self.enter(self.agent(3))
        eventually(lambda: second.restart_reasons() == 1, "the replacement is noticed")
        self.assert_round(self.enter(second) + joining, 2, (2, 3))

    def test_a_replaced_agent_advises_separate_credentials(self):
        first = self.agent(1)
        with mock.patch("rollcall._internal.session.exit_report._sessions", {}):  # As if in another process.
            self.agent(1)
        first._reaches_gateway()
        eventually(lambda: first.is_closed, "the first agent notices its replacement")
        for call in first.restart_reasons, first.next_round:
            self.assertRaisesRegex(ClosedError, "replaced.*share one credentials directory", call)

    def test_h1_consecutive_jobs_are_never_degraded_and_leave_the_cluster_empty(self):
        operator = self.operator(self.gateway)
        for number in 1, 2:
            agents = [self.agent(node_id, replace(JOB, id=f"job-{number}")) for node_id in (1, 2)]
            self.assert_round(self.enter(*agents), number, (1, 2))
            self.assertEqual("healthy", cluster_health(operator))
            for agent, health in zip(agents, ("forming", "empty")):
                agent.close(is_job_finished=True)
                self.assertEqual(health, cluster_health(operator))
        self.agent(1)
        self.assertEqual("forming", cluster_health(operator), "the next job waits for its second agent")

    def test_no_second_world_forms_while_a_member_holds_its_lease(self):
        relay = self.relay(self.gateway)
        running = [self.agent(node_id, target=relay.target) for node_id in (0, 1)]
        self.assert_round(self.enter(*running), 1, (0, 1))
        relay.cut()
        operator = self.operator(self.gateway)
        operator.evict(0)
        next_job = replace(JOB, id="next")
        joining = self.enter(self.agent(2, next_job), self.agent(3, next_job))
        for node_id in (2, 3):
            self.await_message(f"Node {node_id} is waiting for nodes [1] to leave round 1")
        self.assertEqual(1, operator.leader().term)
        self.assertEqual(0, running[1].restart_reasons(), "an outage does not stop the workers")

        operator.evict(1)
        self.assert_round(joining, 2, (2, 3))
        with contextlib.closing(self.agent(0, replace(JOB, id="third", join_timeout=TIMEOUT))) as lone:
            operator.evict(2)
            operator.evict(3)
            self.assertRaisesRegex(TimeoutError, "node 0 is still waiting for", lone.next_round)

    def test_waiting_job_does_not_take_over_between_two_rounds(self):
        def await_blocked_by(nodes, term):
            message = f"Node 3 is waiting for the job of nodes {nodes}"
            eventually(lambda: waiting[0].done() or any(message in each for each in self.messages), message)
            self.assertEqual(term, operator.leader().term)

        operator = self.operator(self.gateway)
        first, second = self.agent(0), self.agent(1)
        self.assert_round(self.enter(first, second), 1, (0, 1))
        waiting = self.enter(self.agent(3, replace(JOB, id="next", min_agents=1)))
        second.close()
        joining = self.enter(first)
        await_blocked_by([0], term=1)
        replacement = self.agent(2)
        self.assert_round(joining + self.enter(replacement), 2, (0, 2))

        spare = self.agent(1)
        self.enter(spare)
        self.await_message("Node 1 is waiting for nodes [0, 2] to leave round 2")
        first.close()
        replacement.close()
        await_blocked_by([1], term=2)
        spare.close()
        self.assert_round(waiting, 3, (3,))

    def test_round_starts_after_the_last_call_and_only_if_every_member_enters(self):
        job = replace(JOB, max_agents=4, last_call_timeout=1e9)
        agents = self.agent(0, job), self.agent(1, job)
        client = self.client(2, self.gateway.target)
        youngest = AgentState("job", WAITING, 1, since=math.inf)
        stalled = client._register_eligible("10.0.0.1", 5002, metadata=youngest.to_metadata())
        joining = self.enter(*agents)
        eventually(lambda: agents[0]._view and len(queue(agents[0]._view, "job")) == 3, "all agents are waiting")
        self.await_message("Node 0 is waiting for more agents (3 of at most 4 are present)")
        self.skipped += 1e9
        self.await_message("Node 0 is waiting for nodes [2] to enter round 1")
        self.messages.clear()
        stalled.close()
        self.await_message("Node 0 is waiting for more agents (2 of at most 4 are present)")
        self.skipped += 1e9
        self.assert_round(joining, 2, (0, 1))

    def test_join_timeout_excludes_the_lease_of_a_leader_that_never_announces_its_round(self):
        client = self.client(1, self.gateway.target)
        stalled = client._register_eligible("10.0.0.1", 5001, metadata=AgentState("job", WAITING, 1).to_metadata())
        agent = self.agent(0, replace(JOB, min_agents=1, join_timeout=1e9))
        joining = self.enter(agent)
        self.await_message("Node 0 is waiting for node 1 to begin round 1")
        stalled.report_leader(1, term=1)
        self.await_message("Node 0 is waiting for node 1 to announce round 1")
        for _ in range(2):
            self.skipped += 0.6e9
            eventually(lambda: agent._deadline > agent._clock() + 0.5e9, "the deadline has moved")
        stalled.close()
        self.assert_round(joining, 2, (0,))

    def test_agent_reports_an_unreachable_gateway_and_keeps_trying(self):
        relay = self.relay(self.gateway)
        relay.cut()
        with mock.patch("rollcall.torchrun._rendezvous._FIRST_LOG_DELAY", 0.01):
            starting = self.pool.submit(self.agent, 0, target=relay.target)
            try:
                self.await_message("Node 0 is waiting for the gateway")
            finally:
                relay.restore()
            self.assertEqual(0, starting.result(TIMEOUT).node_id)


@e2e
class OutageTest(AgentCase):
    OPTIONS = SHORT_LEASES

    def setUp(self):
        super().setUp()
        patch = mock.patch("rollcall.torchrun._presence._PROBE_INTERVAL", 0.2)
        patch.start()
        self.addCleanup(patch.stop)

    def cut_off_round(self):
        """Forms a round of nodes 2 and 3, and cuts them off from the gateway until their leases have expired."""
        self.relays = {node_id: self.relay(self.gateway) for node_id in (2, 3)}
        agents = [self.agent(node_id, target=relay.target) for node_id, relay in self.relays.items()]
        (self.number,) = {future.result(TIMEOUT).number for future in self.enter(*agents)}
        self.watch = self.operator(self.gateway).watch()
        for relay in self.relays.values():
            relay.cut()
        self.watch.wait_for_view(lambda view: view.term and not view.nodes, timeout=TIMEOUT)
        return agents

    def hold_during_probes(self, agent, condition):
        """Checks the condition until the agent has completed a probe of a peer, and has begun the next one."""
        with mock.patch.object(agent._prober, "_silent", wraps=agent._prober._silent) as probes:
            eventually(lambda: not condition() or sum(bool(c.args[0]) for c in probes.call_args_list) > 2, "probes")
        self.assertTrue(condition())

    def assert_round_survives(self, first, second):
        newcomers = self.agent(0), self.agent(1)
        joining = self.enter(*newcomers)
        self.watch.wait_for_view(lambda view: len(queue(view, "job")) == 2 or view.term > self.number, timeout=TIMEOUT)
        self.hold_during_probes(newcomers[0], lambda: self.watch.view.term == self.number)

        self.relays[2].restore()
        eventually(lambda: {0, 1, 2} == set(first._view.nodes), "rank 0 is back, and sees the new agents")
        self.hold_during_probes(first, lambda: first.restart_reasons() == second.restart_reasons() == 0)
        self.watch.wait_for_view(lambda view: view.leader_id == 2, timeout=TIMEOUT)
        return joining

    def test_round_outlasts_the_leases_and_ends_when_a_member_stops_answering(self):
        first, second = self.cut_off_round()
        joining = self.assert_round_survives(first, second)

        self.enter(second)  # The workers have failed, which the agent cannot publish.
        eventually(lambda: first.restart_reasons() == 1, "rank 0 notices that the member has left")
        self.enter(first)
        self.assertGreater(joining[0].result(TIMEOUT).number, self.number)

    @long_form
    def test_rank_0_retries_its_leader_report_after_an_expiry(self):
        first, _ = self.cut_off_round()
        report = first._session.report_leader
        failures = [rollcall.GatewayError("the connection was lost", code="UNAVAILABLE")] * 3

        def unreliable_report(*arguments):
            if failures:
                raise failures.pop()
            return report(*arguments)

        with mock.patch.object(first._session, "report_leader", unreliable_report):
            self.relays[2].restore()
            self.watch.wait_for_view(lambda view: view.leader_id == 2, timeout=TIMEOUT)

    def silence(self, agent, relay):
        """Cuts the agent off from the gateway and from its peers, and returns a function that ends the fault."""
        answer, agent._responder.answer = agent._responder.answer, b""
        relay.cut()

        def restore():
            agent._responder.answer = answer
            relay.restore()

        return restore

    def test_silent_member_ends_the_round_only_when_a_replacement_arrives(self):
        relay = self.relay(self.gateway)
        first, second = self.agent(0), self.agent(1, target=relay.target)
        (number,) = {future.result(TIMEOUT).number for future in self.enter(first, second)}
        self.silence(second, relay)
        message = "Node 0 keeps its workers until nodes [1] return or are replaced"
        eventually(lambda: first.restart_reasons() or message in self.messages, message)
        self.assertEqual(0, first.restart_reasons())

        joining = self.enter(self.agent(2))
        eventually(lambda: first.restart_reasons() == 1, "rank 0 notices the replacement")
        self.enter(first)
        self.assertGreater(joining[0].result(TIMEOUT).number, number)

    @long_form
    def test_expiry_restarts_the_workers_only_if_a_new_round_can_form(self):
        cases = [
            # --nnodes, members, silent members, the job of a waiting agent, whether the workers restart
            ((2, 2), 2, [0], None, False),
            ((2, 2), 2, [1], None, False),
            ((2, 2), 2, [1], "other", False),
            ((2, 2), 2, [0], "job", True),
            ((2, 3), 2, [1], None, False),
            ((1, 2), 2, [0], None, True),
            ((2, 3), 3, [2], None, True),
            ((2, 3), 3, [0, 2], None, False),
            ((2, 3), 3, [0, 2], "job", True),
            ((3, 3), 3, [1, 2], "job", False),
        ]
        self.gateway = self.start("--heartbeat-interval", "500ms", "--node-timeout", "5s")
        for case in cases:
            with self.subTest(case), contextlib.ExitStack() as running:
                self.check_expiry(running, *case)

    def check_expiry(self, running, nnodes, size, silent, waiting_job, restarts):
        last_call = math.inf if size == nnodes[1] else 0
        job = replace(JOB, min_agents=nnodes[0], max_agents=nnodes[1], last_call_timeout=last_call)
        relays = [self.relay(self.gateway) for _ in range(size)]
        agents = [running.enter_context(contextlib.closing(self.agent(i, job, relays[i].target))) for i in range(size)]
        (formed,) = {future.result(TIMEOUT) for future in self.enter(*agents)}
        if waiting_job:
            waiting = running.enter_context(contextlib.closing(self.agent(3, replace(job, id=waiting_job))))
            self.enter(waiting)
        survivor = next(agent for agent in agents if agent.node_id not in silent)
        with contextlib.ExitStack() as faults:
            for i in silent:
                faults.callback(self.silence(agents[i], relays[i]))
            eventually(lambda: survivor.restart_reasons() or len(survivor._prober._result[1]) == len(silent), "probes")
            self.assertEqual(restarts, survivor.restart_reasons() > 0)
            if waiting_job:
                eventually(lambda: waiting._prober._result[1], "the waiting agent has probed in advance")

        def is_restored():
            self.assertTrue(restarts or not any(agent.restart_reasons() for agent in agents))
            return survivor._view.leader_id == 0 and set(formed.members) <= set(survivor._view.nodes)

        eventually(is_restored, "the members and the leader are back")

    @long_form
    def test_round_outlasts_the_retention_of_failed_nodes_and_its_members_keep_their_ranks(self):
        for policy in ("once", "when-empty"):
            with self.subTest(policy):
                timing = ("--heartbeat-interval", "1s", "--node-timeout", "5s", "--failed-retention", "0s")
                self.gateway = self.start(*timing, "--bootstrap-policy", policy)
                first, second = self.cut_off_round()
                self.watch.wait_for_view(lambda view: not view.all_nodes, timeout=TIMEOUT)
                joining = self.assert_round_survives(first, second)

                self.relays[3].restore()
                eventually(lambda: first.restart_reasons() == second.restart_reasons() == 1, "the round can grow")
                self.assert_round(joining[:1] + self.enter(first, second), self.number + 1, (2, 3, 0))

    @long_form
    def test_next_job_starts_without_a_reset_after_all_agents_were_lost(self):
        for agent in self.cut_off_round():
            agent.close()
        job = replace(JOB, id="next")
        self.assert_round(self.enter(self.agent(0, job), self.agent(1, job)), self.number + 1, (0, 1))


class PresenceTest(unittest.TestCase):
    def setUp(self):
        self.responder = Responder()
        self.addCleanup(self.responder.close)
        self.peer = Peer(1, "127.0.0.1", self.responder.port, 7)

    def test_only_the_same_agent_in_the_same_round_counts_as_an_answer(self):
        self.assertFalse(self.peer.answers())
        self.responder.answer = answer_of(1, 7)
        self.assertTrue(self.peer.answers())
        self.assertFalse(self.peer._replace(node_id=2).answers())
        self.assertFalse(self.peer._replace(round=8).answers())
        with (
            socket.create_server(("127.0.0.1", 0)) as frozen,
            mock.patch("rollcall.torchrun._presence._PROBE_TIMEOUT", 0.01),
        ):
            self.assertFalse(self.peer._replace(port=frozen.getsockname()[1]).answers())
        self.responder.close()
        self.assertFalse(self.peer.answers())

    def test_silence_counts_only_if_it_continues_after_the_gateway_has_responded(self):
        cases = {"no gateway": ([False], False, [1]), "glitch": ([False, True], True, [1]), "gone": ([False], True, [])}
        for name, (answers, reaches_gateway, expected) in cases.items():
            peer = mock.Mock(node_id=1, answers=mock.Mock(side_effect=itertools.cycle(answers)))
            with self.subTest(name), mock.patch("rollcall.torchrun._presence._PROBE_INTERVAL", 0.001):
                with contextlib.closing(Prober(lambda: reaches_gateway, lambda: 0)) as prober:
                    prober.remaining([peer])
                    eventually(lambda: peer.answers.call_count > 2, "a complete probe")
                    self.assertEqual(expected, prober.remaining([peer]))

    @contextlib.contextmanager
    def fast_prober(self, timeout):
        with mock.patch("rollcall.torchrun._presence._PROBE_INTERVAL", 0.01):
            with contextlib.closing(Prober(lambda: True, timeout)) as prober:
                yield prober

    def test_peer_that_has_answered_must_be_silent_for_a_whole_timeout(self):
        timeout = mock.Mock(return_value=3600)
        answers = itertools.chain([True], itertools.repeat(False))
        with mock.patch.object(Peer, "answers", side_effect=answers) as probe, self.fast_prober(timeout) as prober:
            prober.remaining([self.peer])
            eventually(lambda: probe.call_count > 5, "several probes have failed")
            self.assertEqual([1], prober.remaining([self.peer]))
            timeout.return_value = 0
            eventually(lambda: not prober.remaining([self.peer]), "the peer is known to have left")

    def test_return_of_one_peer_requires_a_new_probe_of_the_others(self):
        with self.fast_prober(lambda: 0) as prober:
            eventually(lambda: not prober.remaining([self.peer, self.peer._replace(node_id=2)]), "both peers have left")
            self.responder.answer = answer_of(1, 7)
            self.assertEqual([1], prober.remaining([self.peer]))

    def test_lack_of_sockets_proves_nothing_and_probes_continue(self):
        with self.fast_prober(lambda: 0) as prober:
            with mock.patch("socket.create_connection", side_effect=OSError(errno.EMFILE, "no sockets")) as connect:
                prober.remaining([self.peer])
                eventually(lambda: connect.call_count > 2, "a complete probe")
                self.assertEqual([1], prober.remaining([self.peer]))
            eventually(lambda: not prober.remaining([self.peer]), "the peer is known to have left")


class RoundsTest(unittest.TestCase):
    def view(self, leader_id, *nodes):
        """Returns a view in term 7. Each node is a tuple of status, phase and round; the ids count from 0."""
        listed = {
            i: SimpleNamespace(id=i, status=status, metadata=AgentState("job", *state).to_metadata())
            for i, (status, *state) in enumerate(nodes)
        }
        return SimpleNamespace(term=7, leader_id=leader_id, nodes=listed)

    def test_suspected_agent_holds_its_round_but_enters_no_new_one(self):
        view = self.view(None, ("suspected", RUNNING, 7), ("suspected", WAITING, 8), ("active", WAITING, 8))
        self.assertEqual(([0], [2]), (holders(view), queue(view, "job")))
        self.assertEqual([], queue(view, "other"))

    def test_leader_holds_its_round_before_announcing_it(self):
        self.assertEqual([0], holders(self.view(0, ("active", WAITING, 7), ("active", WAITING, 7))))
        self.assertEqual([], holders(self.view(0, ("active", WAITING, 8))))

    def test_of_two_jobs_that_have_run_only_the_earlier_one_waits(self):
        view = self.view(None, ("active", WAITING, 8), ("suspected", WAITING, 8))
        for node, job, last_round in zip(view.nodes.values(), ("earlier", "later"), (6, 7)):
            node.metadata = AgentState(job, WAITING, 8, last_round=last_round).to_metadata()
        self.assertEqual([[0, 1], [1], []], [incumbents(view, job) for job in ("new", "earlier", "later")])

    def test_large_round_fits_the_metadata_limits(self):
        state = AgentState("job", RUNNING, 1, tuple(range(2**31 - 1, 2**31 - 1001, -1)), "key", 5000, 1.8e9, 1)
        metadata = state.to_metadata()
        self.assertLessEqual(max(map(len, metadata.values())), 1024)
        self.assertLessEqual(sum(map(len, [*metadata, *metadata.values()])), 15_000)
        self.assertEqual(state, AgentState.of(SimpleNamespace(metadata=metadata)))

    def test_node_with_other_metadata_is_no_agent(self):
        for metadata in ({}, {**AgentState("job", RUNNING, 1).to_metadata(), "torchrun.round": "one"}):
            self.assertIsNone(AgentState.of(SimpleNamespace(metadata=metadata)))


class PluginTest(unittest.TestCase):
    def test_loading_the_entry_point_imports_neither_grpc_nor_torch(self):
        program = """
import importlib.metadata, sys
(entry,) = [e for e in importlib.metadata.distribution("rollcall-client").entry_points if e.name == "rollcall"]
print(entry.group, entry.load()().__name__, {"grpc", "torch"} & set(sys.modules))
"""
        output = subprocess.run([sys.executable, "-c", program], check=True, stdout=subprocess.PIPE, text=True).stdout
        self.assertEqual("torchrun.handlers create_handler set()\n", output)

    def test_every_public_name_can_be_imported(self):
        self.assertEqual(rollcall.__all__, [getattr(rollcall, name).__name__ for name in rollcall.__all__])
        self.assertFalse(hasattr(rollcall, "Calls"))
