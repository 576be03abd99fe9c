"""Tests cluster members against a running gateway: the ready step, epochs, the epoch file and leader reports."""

import asyncio
import contextlib
import pickle
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import warnings
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from unittest import mock

from harness import ROOT, SHORT_LEASES, TIMEOUT, GatewayCase, e2e, eventually, long_form, needs, unchecked_text
from rollcall import EpochEndedError, EpochFile, GatewayError, LeaderConflict, SessionState, aio
from rollcall._internal.connection.calls import GET_STATS, REPORT_READY, UPDATE_LEADER
from rollcall._internal.session.registrar import Registrar
from rollcall._internal.session.start_finder import find_start
from rollcall.v1 import gateway_pb2 as pb
from test_sessions import RecordingListener

# These programs print their start, and report ready when they receive a line.
PYTHON_MEMBER = """
import sys
from rollcall import GatewayClient
member = GatewayClient(*sys.argv[1:]).join("10.0.0.9", 5000)
start = member.wait_for_start()
print(start.is_bootstrap, flush=True)
input()
member.report_ready(start)
"""
JAVA_MEMBER = """
import io.rollcall.client.*;
import java.nio.file.Path;

public class Member {
    public static void main(String[] args) throws Exception {
        try (GatewayClient client = GatewayClient.builder()
                .target(args[0]).credentials(NodeCredentials.fromDirectory(Path.of(args[1]))).build()) {
            ClusterMember member = client.join(
                    NodeDescription.of("10.0.0.9", 5000), EpochFile.in(Path.of(args[2])), new SessionListener() {});
            ClusterStart start = member.awaitStart();
            System.out.println("restart=" + start.restart() + " " + start.members().stream().map(Node::id).toList());
            System.in.read();
            member.reportReady(start);
            System.in.read();
        }
    }
}
"""


class EpochFileTest(unittest.TestCase):
    def test_damaged_file_is_an_error_and_a_missing_file_is_a_new_node(self):
        with tempfile.TemporaryDirectory() as directory:
            file = EpochFile(directory)
            for content in (b"", b"epoch=0 state=ready\n", b"epoch=3 state=rea", b"epoch=3 state=ready\n\xff"):
                file.path.write_bytes(content)
                self.assertRaisesRegex(OSError, "rollcall-epoch is damaged", file.epoch)
            file.path.write_bytes(b"epoch=31 state=joining\r\n")
            self.assertEqual((31, False), (file.epoch(), file.has_been_ready()))
            file.delete()
            file.delete()
            self.assertIsNone(file.epoch())


class MemberTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.directory = Path(tempfile.mkdtemp(dir=self.files.directory))
        self.file = EpochFile(self.directory / "storage")

    def join(self, node_id, target=None, **options):
        client = self.client(node_id, target or self.gateway.target)
        member = client.join(f"10.0.0.{node_id}", 5000, **options)
        member._loop.heartbeat_interval = 0.05
        return member

    def ready(self, node_id, target=None, **options):
        member = self.join(node_id, target, **options)
        member.report_ready(member.wait_for_start())
        # A bootstrap node becomes ready without its watch, so it may not have a view yet.
        member.wait_for_view(lambda view: node_id in view.nodes, timeout=TIMEOUT)
        return member

    def assert_waits_for(self, member, expected):
        def message():
            with self.assertRaises(TimeoutError) as raised:
                member.wait_for_start(timeout=0)
            return str(raised.exception)

        eventually(lambda: member.state is SessionState.REGISTERED and expected in message(), expected)

    def assert_epoch_ended(self, has_been_ready, call, *arguments):
        with self.assertRaises(EpochEndedError) as raised:
            call(*arguments)
        self.assertEqual(has_been_ready, pickle.loads(pickle.dumps(raised.exception)).has_been_ready)

    @contextlib.contextmanager
    def recording(self, member, method):
        """Yields a function that counts the member's calls of a method."""
        calls = member._reports._calls
        with mock.patch.object(calls, "call", wraps=calls.call) as call:
            yield lambda: sum(arguments[0] is method for arguments, _ in call.call_args_list)

    def await_heartbeats(self, member, count):
        notifier = member._loop.notifier
        for _ in range(count):
            eventually(lambda before=notifier.last_response_at: notifier.last_response_at != before, "a heartbeat")

    def spawn(self, *command):
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
        for cleanup in (process.stdin.close, process.stdout.close, process.wait, process.kill):
            self.addCleanup(cleanup)
        return process

    def test_closing_between_two_epochs_removes_the_previous_session(self):
        holder = self.join(0)
        holder.wait_for_start()
        waiting = self.join(1)
        self.assert_waits_for(waiting, "node 0")
        with mock.patch.object(waiting._loop.registrar, "send", side_effect=GatewayError("busy", "UNAVAILABLE")):
            holder.close()
            eventually(lambda: waiting.state is SessionState.REJOINING, "the next epoch")
            waiting.close()
        self.assertEqual([], list(self.operator(self.gateway).nodes()))

    def test_start_warns_only_if_it_is_used_without_with(self):
        member = self.join(1)
        for wrapper, statement in ((member, "with"), (aio.ClusterMember(member), "async with")):
            with self.assertWarnsRegex(RuntimeWarning, f"write '{statement} member.start") as caught:
                wrapper.start()
            self.assertEqual(__file__, caught.filename)

        async def start_another():
            async with aio.ClusterMember(self.join(2)).start():
                pass

        with warnings.catch_warnings(record=True) as recorded:
            warnings.simplefilter("always", RuntimeWarning)
            with member.start():
                pass
            asyncio.run(start_another())
        self.assertEqual([], [warning for warning in recorded if warning.category is RuntimeWarning])

    def test_b8_registered_nodes_leave_the_bootstrap_to_the_first_node_that_joins(self):
        for node_id in (1, 2):
            self.client(node_id, self.gateway.target).register("10.0.0.1", 5000).update(metadata={"zone": "a"})
        nodes = self.operator(self.gateway).nodes
        eventually(lambda: all(node.metadata for node in nodes()), "both updates")
        self.assertFalse(self.operator(self.gateway).stats().bootstrap_initiated)
        with self.join(3).start() as start:
            self.assertEqual((1, True), (start.epoch, start.is_bootstrap))

    def test_b3_b4_a_failed_start_releases_the_grant_and_a_successful_one_confirms_it(self):
        first = self.join(1)
        with self.assertRaisesRegex(OSError, "port in use"), first.start():
            raise OSError("port in use")
        self.assertIs(SessionState.CLOSED, first.state)
        with self.join(2) as second, second.start() as start:
            self.assertEqual((2, True), (start.epoch, start.is_bootstrap))
        self.assert_waits_for(self.join(3), "a ready member")

    def test_metadata_update_keeps_the_member_ready_and_works_before_the_registration(self):
        relay = self.relay(self.gateway)
        relay.cut()
        member = self.join(1, relay.target, metadata={"old": "1"})
        member.update(metadata={"round": "0"})
        eventually(lambda: member.disconnected_since, "the outage is noticed")

        relay.restore()
        member.report_ready(member.wait_for_start())
        member.wait_for_view(lambda view: view.nodes and view.nodes[1].metadata == {"round": "0"}, timeout=TIMEOUT)
        member.update(metadata={"round": "7"})
        member.wait_for_view(lambda view: view.nodes[1].metadata == {"round": "7"}, timeout=TIMEOUT)
        nodes = self.operator(self.gateway).nodes()
        self.assertEqual([({"round": "7"}, False)], [(node.metadata, node.joining) for node in nodes])

    def test_b3_b8_nodes_join_only_through_ready_leader_eligible_members(self):
        service = self.client(0, self.gateway.target).register("10.0.0.0", 80)
        service.update(metadata={"path": "/"})
        eventually(lambda: not service._loop._details.is_pending, "the update")
        first = self.join(1)
        start = first.wait_for_start()
        self.assertEqual((1, True, False, ()), (start.epoch, start.is_bootstrap, start.is_restart, start.members))
        second = self.join(2)
        self.assert_waits_for(second, "node 2 is still waiting for node 1 to bootstrap the cluster")
        self.assertEqual(
            [(0, 1, False, False), (1, 1, True, True), (2, 1, True, True)],
            [(node.id, node.epoch, node.joining, node.leader_eligible) for node in self.operator(self.gateway).nodes()],
        )
        first.report_ready(start)
        start = second.wait_for_start()
        self.assertEqual((False, [1]), (start.is_bootstrap, [node.id for node in start.members]))
        self.assertEqual([1], [node.id for node in second.view.ready_members])
        second.report_ready(start)
        first.wait_for_view(lambda view: [node.id for node in view.ready_members] == [1, 2], timeout=TIMEOUT)
        start = first.wait_for_start()
        self.assertEqual((False, [2]), (start.is_bootstrap, [node.id for node in start.members]))

    def test_b3_b5_nodes_that_are_not_ready_start_again_in_the_next_epoch_without_their_leader_report(self):
        first = self.join(1)
        first.wait_for_start()
        second = self.join(2)
        self.assert_waits_for(second, "node 1")
        first.close()
        void = second.wait_for_start()
        self.assertEqual((2, True, False), (void.epoch, void.is_bootstrap, second.has_ended(void)))
        second.report_leader(2, term=9)
        operator = self.operator(self.gateway)
        operator.reset_bootstrap("test", epoch=2, force=True)
        eventually(lambda: second.has_ended(void), "the end of the epoch is known")
        self.assert_epoch_ended(False, second.report_ready, void)
        with self.recording(second, UPDATE_LEADER) as leader_reports:
            second.report_ready(second.wait_for_start())
            second.close()
            self.assertEqual(0, leader_reports())

    def test_start_ignores_an_old_view_and_members_that_are_suspected_or_of_another_epoch(self):
        self.ready(1)
        member = self.join(2)
        member.wait_for_start()
        registration, view = member._loop.registration, member.view

        def with_node(node_id, **fields):
            return replace(view, all_nodes={**view.all_nodes, node_id: replace(view.nodes[node_id], **fields)})

        self.assertIsNotNone(find_start(registration, view, False))
        for unusable in (
            replace(view, revision=replace(view.revision, number=registration.revision.number - 1)),
            replace(view, revision=replace(view.revision, registry_id="other")),
            replace(view, bootstrap_confirmed=False),
            with_node(1, status="suspected"),
            with_node(1, epoch=2),
            with_node(2, status="failed"),
            with_node(2, incarnation=registration.incarnation ^ 1),
        ):
            self.assertIsNone(find_start(registration, unusable, False), unusable)

    def test_b7_returning_member_voids_a_grant_of_the_same_epoch(self):
        newcomer = self.join(1)
        void = newcomer.wait_for_start()
        self.file.path.parent.mkdir()
        self.file.path.write_text("epoch=1 state=ready\n")
        self.ready(2, epoch_file=self.file)
        eventually(lambda: not newcomer._loop.registration.is_bootstrap, "the newcomer has registered again")
        self.assert_epoch_ended(False, newcomer.report_ready, void)
        self.assertTrue(newcomer.has_ended(void))
        start = newcomer.wait_for_start()
        self.assertEqual((1, [2]), (start.epoch, [node.id for node in start.members]))
        newcomer.report_ready(start)

    def test_session_that_ends_before_its_registration_is_processed_is_noticed_without_a_regular_heartbeat(self):
        send_registration, created = Registrar.send, Future()

        def register_and_remove(registrar, *arguments):
            registration = send_registration(registrar, *arguments)
            member = created.result(TIMEOUT)
            eventually(lambda: member.view and 1 in member.view.nodes, "the registration in the view")
            member._loop.departure.leave(TIMEOUT)
            eventually(lambda: 1 not in member.view.nodes, "the removal in the view")
            return registration

        no_heartbeats = mock.patch("rollcall._internal.session.grid.delay", return_value=3600)
        with mock.patch.object(Registrar, "send", register_and_remove), no_heartbeats:
            # The removal of a bootstrap node would end the epoch, which triggers a heartbeat anyway.
            created.set_result(self.client(1, self.gateway.target).join("10.0.0.1", 5000, leader_eligible=False))
            eventually(lambda: created.result().state is SessionState.EVICTED, "the end of the session")

    def test_b10_member_sees_only_its_own_run_and_waits_for_the_end_of_another(self):
        with self.join(1, run="seed-1") as refused:
            self.assertRaisesRegex(GatewayError, "RUN_CONFLICT.*when-empty", refused.wait_for_start)
        self.use_when_empty()
        first = self.ready(1, run="seed-1")
        first.report_leader(1, term=1)
        first.wait_for_view(lambda view: view.leader)
        second = self.join(2, run="seed-2")
        self.assert_waits_for(second, "the end of run seed-1")
        self.assertEqual(({2}, None, "seed-1"), (set(second.view.all_nodes), second.view.leader_id, second.view.run))
        self.assertIsNone(second._requester._wait, "a request for the next epoch cannot succeed yet")

        self.client(3, self.gateway.target).register("10.0.0.3", 5000)
        first.update(metadata={"round": "2"})
        view = first.watch().wait_for_view(lambda view: view.nodes[1].metadata, timeout=TIMEOUT)
        self.assertEqual({1: "seed-1", 3: None}, {node.id: node.run for node in view.all_nodes.values()})

        first.close()
        start = second.wait_for_start(timeout=TIMEOUT)
        self.assertEqual((2, True), (start.epoch, start.is_bootstrap))

    def test_invalid_run_is_refused_before_the_registration(self):
        client = self.client(1, self.gateway.target)
        for options, error, message in (
            ({"run": ""}, ValueError, "run: ''"),
            ({"run": "seed 3"}, ValueError, "ASCII letters"),
            ({"run": "s" * 129}, ValueError, "1 to 128"),
            ({"run": 3}, TypeError, "run"),
            ({"run": "seed-3", "epoch_file": self.file}, ValueError, "omit either the run or the epoch file"),
        ):
            with self.subTest(options):
                self.assertRaisesRegex(error, message, client.join, "10.0.0.1", 5000, **options)

    def test_b4_only_when_empty_bootstraps_again_after_all_members_have_gone(self):
        self.ready(1).close()
        member = self.join(2)
        self.assert_waits_for(member, "with no time limit because the bootstrap policy is once")
        member.close()
        self.use_when_empty()
        start = self.join(2).wait_for_start()
        self.assertEqual((2, True), (start.epoch, start.is_bootstrap))

    @e2e
    def test_b4_waiting_node_requests_the_epoch_when_the_last_member_leaves_unless_it_has_a_disk(self):
        self.use_when_empty()
        first, second = self.ready(1), self.join(2)
        start = second.wait_for_start()
        first.close()
        eventually(lambda: second.has_ended(start), "the next epoch")
        second.close()

        self.ready(1, epoch_file=self.file).close()
        self.assert_waits_for(self.join(2), "because the members have disks; start the members that have the")

    def test_b4_connected_time_starts_again_after_an_outage(self):
        relay = self.relay(self.gateway)
        loop = self.ready(1, relay.target)._loop
        relay.cut()
        eventually(lambda: loop.connected_for == 0, "the outage")
        restored_at = time.monotonic()
        relay.restore()
        eventually(lambda: loop.connected_for > 0, "the recovery")
        self.assertLessEqual(loop.connected_for, time.monotonic() - restored_at)

    def test_b7_member_of_an_ended_epoch_stops_and_keeps_its_file(self):
        listener, operator = RecordingListener(), self.operator(self.gateway)
        member = self.ready(1, epoch_file=self.file, listener=listener)
        operator.reset_bootstrap("test", epoch=1, force=True)
        eventually(lambda: listener.events[-1:] == ["epoch ended"], "the listener is notified")
        self.assert_epoch_ended(True, member.wait_for_start)
        returned = self.join(1, epoch_file=self.file)
        eventually(lambda: returned.state is SessionState.EPOCH_ENDED, "the returning member is refused")
        self.assert_epoch_ended(True, returned.wait_for_start)
        self.assertTrue(self.file.has_been_ready())
        self.assertEqual(([], "epoch=1 state=ready\n"), (operator.nodes(), self.file.path.read_text()))

    def test_b3_bootstrap_node_that_restarts_before_it_is_ready_must_discard_its_storage(self):
        with self.join(1, epoch_file=self.file) as member:
            member.wait_for_start()
        self.assertEqual("epoch=1 state=bootstrapping\n", self.file.path.read_text())
        with self.join(1, epoch_file=self.file) as member:
            self.assert_epoch_ended(False, lambda: member.report_ready(member.wait_for_start()))
            self.assert_epoch_ended(False, member.wait_for_start)
        self.file.delete()
        self.assertTrue(self.join(1, epoch_file=self.file).wait_for_start().is_bootstrap)

    def test_b7_unconfirmed_bootstrap_is_not_adopted_by_an_empty_registry(self):
        self.file.path.parent.mkdir()
        self.file.path.write_text("epoch=5 state=bootstrapping\n")
        member = self.join(1, epoch_file=self.file)
        self.assert_epoch_ended(False, lambda: member.report_ready(member.wait_for_start()))
        self.assertEqual(1, self.operator(self.gateway).stats().revision.epoch)

    def test_only_a_node_that_has_been_ready_starts_while_the_gateway_is_down(self):
        self.ready(1, epoch_file=self.file).close()
        relay = self.relay(self.gateway)
        relay.cut()
        restarted, new = self.join(1, relay.target, epoch_file=self.file), self.join(2, relay.target)
        start = restarted.wait_for_start(timeout=0)
        self.assertEqual((1, False, True), (start.epoch, start.is_bootstrap, start.is_restart))
        restarted.report_ready(start, timeout=0)
        restarted.report_leader(1, term=4)
        eventually(lambda: new._loop.notifier.outage, "the outage is noticed")
        self.assertRaisesRegex(TimeoutError, r"waiting for the gateway \(.+\)", new.wait_for_start, timeout=0.01)
        relay.restore()
        self.assertEqual([1], [node.id for node in new.wait_for_start().members])
        eventually(lambda: (new.view.leader_id, new.view.term) == (1, 4), "the leader is reported")

    def test_ready_report_is_repeated_after_a_timeout_and_the_file_waits_for_its_acknowledgment(self):
        self.ready(1)
        member = self.join(2, epoch_file=self.file)
        start = member.wait_for_start()
        calls = member._reports._calls

        def lose_ready_reports(method, *arguments, call=calls.call):
            if method is REPORT_READY:
                raise GatewayError("the request was lost", "UNAVAILABLE")
            return call(method, *arguments)

        with mock.patch.object(calls, "call", lose_ready_reports):
            self.assertRaises(TimeoutError, member.report_ready, start, timeout=0)
            eventually(lambda: member._reports.failure, "the report has failed")
            self.assertRaisesRegex(TimeoutError, "the request was lost", member.report_ready, start, timeout=0)
        eventually(lambda: len(member.view.ready_members) == 2, "the report is repeated")
        self.assertEqual("epoch=1 state=joining\n", self.file.path.read_text())
        member.report_ready(start)
        self.assertEqual("epoch=1 state=ready\n", self.file.path.read_text())

    def test_refused_ready_report_of_a_member_that_has_been_ready_is_repeated(self):
        self.ready(1, epoch_file=self.file).close()
        member = self.join(1, epoch_file=self.file)
        calls = member._reports._calls
        refusals = [GatewayError("the epoch has ended", "FAILED_PRECONDITION", reason="EPOCH_ENDED")]

        def refuse_once(method, *arguments, call=calls.call):
            if method is REPORT_READY and refusals:
                raise refusals.pop()
            return call(method, *arguments)

        with mock.patch.object(calls, "call", refuse_once):
            start = member.wait_for_start()
            member.report_ready(start)
            member.report_leader(1, term=2)
            view = member.wait_for_view(lambda view: view.term == 2, timeout=TIMEOUT)
        self.assertEqual(([], [1]), (refusals, [node.id for node in view.ready_members]))
        self.assertFalse(member.has_ended(start))

    @unchecked_text
    def test_waiting_call_fails_if_the_first_registration_is_refused_or_the_member_is_closed(self):
        with self.client(1, self.gateway.target).join("10.0.0.1", 5000, metadata={"override": "\u202e"}) as invalid:
            self.assertRaisesRegex(GatewayError, "INVALID_ARGUMENT.*metadata values", invalid.wait_for_start)
            self.assertRaisesRegex(ValueError, "term: 0", invalid.report_leader, 1, term=0)
            self.assertRaisesRegex(ValueError, "leader_id: -1", invalid.report_leader, -1)
        client = self.client(2, self.gateway.target)
        member = client.join("10.0.0.2", 5000, leader_eligible=False)
        with ThreadPoolExecutor(1) as executor:
            waiting = executor.submit(member.wait_for_start, timeout=TIMEOUT)
            self.assert_waits_for(member, "a node to bootstrap")
            client.close()
            self.assertRaisesRegex(ValueError, "state closed", waiting.result)
        self.assertEqual([], self.operator(self.gateway).nodes())

    def test_l1_report_is_repeated_after_an_operator_has_cleared_the_leader(self):
        member = self.ready(1)
        other = self.client(2, self.gateway.target)._register_eligible("10.0.0.2", 5000)
        member.report_leader(1, term=3)
        eventually(lambda: member._reports._settled_in, "the report is accepted")
        for term in (3, 4):  # The report of term 4 is refused at first.
            self.assertTrue(other.report_leader(2, term=2**63 - 1).accepted)
            member.report_leader(1, term=term)
            eventually(lambda: member._reports._settled_in and member.view.leader_id == 2, "node 2 is recorded")
            self.gateway.administer(f"/{self.namespace}/clear-leader", reason="wrong term")
            eventually(lambda: member.view.leader_id == 1, "the real leader is recorded again")
            self.assertEqual(term, member.view.term)

    def test_l3_report_with_a_term_is_sent_once_for_each_registration(self):
        relay = self.relay(self.gateway)
        member = self.ready(1, relay.target)
        stats = self.operator(self.gateway).stats
        with self.recording(member, UPDATE_LEADER) as leader_reports:
            member.report_leader(1, term=3)
            eventually(lambda: member._reports._settled_in, "the report is accepted")
            member.report_leader(1, term=3)
            self.await_heartbeats(member, 3)
            self.assertEqual(1, leader_reports())
        with member._loop._call_lock:  # A lease that expires has the same effect, but takes longer.
            member._loop._register_again(has_lost_lease=False)
        eventually(lambda: stats().leader_id == 1, "the leader is reported again")
        self.assertEqual([False], [node.joining for node in self.operator(self.gateway).nodes()])

    def test_l3_leader_that_steps_down_withdraws_its_record_and_corrects_delayed_requests(self):
        member, stats = self.ready(1), self.operator(self.gateway).stats

        def deliver_late(withdraw):
            incarnation = member._loop.registration.incarnation
            request = pb.UpdateLeaderRequest(leader_id=1, incarnation=incarnation, term=3, withdraw=withdraw)
            self.assertEqual(0 if withdraw else 1, member._reports._calls.call(UPDATE_LEADER, request).leader_id)

        member.report_leader(1, term=3)
        eventually(lambda: stats().leader_id == 1, "the leader is recorded")
        deliver_late(withdraw=True)
        eventually(lambda: stats().leader_id == 1, "the leader is recorded again")
        member.clear_leader_report()
        eventually(lambda: stats().leader_id is None, "the record is withdrawn")
        deliver_late(withdraw=False)
        eventually(lambda: stats().leader_id is None, "the record is withdrawn again")
        self.assertEqual(3, stats().term)

    def test_b9_unready_member_stays_unready_in_a_new_session_and_leads_again_when_it_is_ready(self):
        member, nodes = self.ready(1, epoch_file=self.file), self.operator(self.gateway).nodes
        self.assertRaisesRegex(ValueError, "has never been ready", self.join(2).set_ready, False)
        member.report_leader(1, term=3)
        eventually(lambda: member.view and member.view.leader_id == 1, "the leader is recorded")
        member.set_ready(False)
        eventually(lambda: member.view.leader_id is None, "an unready node does not lead")
        self.assertEqual(((), True), (member.view.ready_members, self.file.has_been_ready()))
        with member._loop._call_lock, member._reports._lock:  # No report can correct the registration.
            member._loop.notifier.registered = lambda registration: None
            member._loop._register_again(has_lost_lease=False)
            self.assertTrue(nodes()[0].unready)
        delayed = pb.ReportReadyRequest(node_id=1, incarnation=member._loop.registrar.incarnation, epoch=1)
        member._reports._calls.call(REPORT_READY, delayed)
        eventually(lambda: nodes()[0].unready, "the delayed report is corrected")
        member.set_ready(True)
        eventually(lambda: member.view.leader_id == 1, "the leader is recorded again")

    def await_message(self, client, expected):
        def messages():
            cluster = client._calls.call(GET_STATS, pb.GetStatsRequest(with_cluster=True)).cluster
            return [issue.message for issue in cluster.issues]

        eventually(lambda: messages() == [expected], f"the message {expected!r}")

    def test_unready_reason_survives_updates_until_the_next_call(self):
        member, operator = self.ready(1), self.operator(self.gateway)

        def await_listed(*expected):
            member.wait_for_view(lambda v: (v.nodes[1].unready, v.nodes[1].metadata) == expected, timeout=TIMEOUT)

        self.assertRaisesRegex(TypeError, "reason", member.set_ready, False, reason=OSError())
        for reason, shown in (("a\nb\ud800" + "x" * 2000, "a?b?" + "x" * 196 + "…"), (None, ""), ("alone", "alone")):
            member.set_ready(False, reason=reason)
            self.await_message(operator, shown)
        member.update(metadata={"zone": "a"})
        await_listed(True, {"zone": "a", "rollcall.unready-reason": "alone"})
        member.set_ready(True, reason="alone")
        await_listed(False, {"zone": "a"})
        full = {str(key): "" for key in range(64)}
        member.update(metadata=full)
        with self.assertLogs("rollcall", "WARNING"):
            member.set_ready(False, reason="no room")
        await_listed(True, full)

    def test_unready_reason_of_an_asyncio_member_is_shown(self):
        async def run():
            async with aio.GatewayClient(self.gateway.target, self.node(1), timeout=TIMEOUT) as client:
                member = client.join("10.0.0.1", 5000)
                await member.report_ready(await member.wait_for_start())
                member.set_ready(False, reason="alone")
                self.await_message(self.operator(self.gateway), "alone")

        asyncio.run(run())

    def test_l5_two_leaders_without_terms_are_a_conflict(self):
        members = [self.ready(1), self.ready(2)]
        for member in members:
            member.report_leader(member.node_id)
        eventually(lambda: members[0].view.conflict, "the conflict")
        self.assertIn(members[0].view.conflict, (LeaderConflict(0, 1, 2, 2), LeaderConflict(0, 2, 1, 1)))
        members[1].clear_leader_report()
        eventually(lambda: members[1]._reports._settled_in, "the report is withdrawn")
        with self.recording(members[1], UPDATE_LEADER) as leader_reports:
            self.await_heartbeats(members[1], 4)
            self.assertEqual(0, leader_reports())

    @long_form
    def test_l5_conflict_clears_when_one_leader_steps_down(self):
        members = [self.client(node_id, self.gateway.target).join("10.0.0.1", 5000) for node_id in (1, 2)]

        def lead(member):
            member.report_ready(member.wait_for_start())
            member.report_leader(member.node_id)

        with ThreadPoolExecutor(2) as executor:
            list(executor.map(lead, members))
        leader = self.operator(self.gateway).leader
        eventually(lambda: leader().conflict, "the conflict")
        members[0].clear_leader_report()

        def only_node_2_leads():
            current = leader()  # If node 1 was the recorded leader, there is none until node 2 reports again (L3).
            return not current.conflict and current.leader is not None and current.leader.id == 2

        eventually(only_node_2_leads, "only node 2 leads")

    @mock.patch("rollcall._member._FIRST_LOG_DELAY", 0.0)
    def test_wait_is_logged_at_a_level_that_python_prints_by_default(self):
        self.join(1).wait_for_start()
        wait = self.join(2)._wait_for_start(None)
        with self.assertLogs("rollcall", "WARNING") as logs:
            next(wait)
        self.assertIn("Node 2 is waiting for", "".join(logs.output))

    @long_form
    def test_b3_another_node_takes_over_from_a_killed_bootstrap_node(self):
        self.gateway = self.shared(SHORT_LEASES)
        process = self.spawn(sys.executable, "-c", PYTHON_MEMBER, self.gateway.target, self.node(1))
        self.assertEqual("True\n", process.stdout.readline())
        waiting = [self.join(2), self.join(3)]
        for member in waiting:
            self.assert_waits_for(member, "node 1 to bootstrap")
        process.kill()

        def start(member):
            result = member.wait_for_start(timeout=TIMEOUT)
            member.report_ready(result, timeout=TIMEOUT)
            return result.epoch, result.is_bootstrap

        with ThreadPoolExecutor(2) as executor:
            self.assertEqual([(2, False), (2, True)], sorted(executor.map(start, waiting)))

    @long_form
    @mock.patch("rollcall._internal.session.epoch_requester._MIN_PAUSE", 0.1)
    def test_b4_when_empty_bootstraps_again_only_after_an_expired_member_has_become_unreachable(self):
        self.gateway = self.start(*SHORT_LEASES, "--bootstrap-policy", "when-empty")
        relay, listener = self.relay(self.gateway), RecordingListener()
        with socket.create_server(("127.0.0.1", 0)) as server:
            lost = self.client(1, relay.target).join(*server.getsockname(), listener=listener)
            lost.report_ready(lost.wait_for_start())
            relay.cut()
            operator = self.operator(self.gateway)
            eventually(lambda: not list(operator.nodes()), "the expiry")
            member = self.join(2)
            self.assert_waits_for(member, " s left); if the cluster is gone, run 'rollcall cluster reset ")
            self.assert_waits_for(member, "as node 1 to reconnect to the gateway, for as long as 127.0.0.1 accepts")
        self.assert_waits_for(member, " s left)")  # One failed probe may be due to a brief network fault.
        eventually(lambda: member.wait_for_start().is_bootstrap, "the next epoch")
        relay.restore()
        eventually(lambda: listener.events[-1] == "epoch ended", "the lost member is refused")

    @long_form
    def test_member_starts_before_the_gateway_and_survives_its_restart(self):
        with self.killed(self.gateway):
            member = self.join(1)
            self.assertRaisesRegex(TimeoutError, "the gateway", member.wait_for_start, timeout=1)
        member.report_ready(member.wait_for_start())
        eventually(lambda: member.view, "the view")
        with self.killed(self.gateway):
            member.report_leader(1, term=2)
            self.assertEqual([1], list(member.view.nodes))
        eventually(lambda: member.view.leader_id == 1, "the leader is reported")

    @long_form
    @needs("openjdk-25-jdk-headless", "javac")
    def test_java_and_python_members_form_one_cluster_and_share_the_file_format(self):
        source = self.directory / "Member.java"
        source.write_text(JAVA_MEMBER)
        command = ["java", "-cp", f"{ROOT}/gateway-client/cli/target/lib/*", source, self.gateway.target]
        first = self.ready(1, epoch_file=self.file)
        java = self.spawn(*command, self.node(2), self.directory / "java")
        self.assertEqual("restart=false [1]\n", java.stdout.readline())
        self.assertEqual(1, EpochFile(self.directory / "java").epoch())
        java.stdin.write("\n")
        eventually(lambda: len(first.view.ready_members) == 2, "the Java member is ready")
        first.close()
        with self.join(3) as third:
            self.assertEqual([2], [node.id for node in third.wait_for_start().members])
        restarted = self.spawn(*command, self.node(1), self.file.path.parent)
        self.assertEqual("restart=true []\n", restarted.stdout.readline())
