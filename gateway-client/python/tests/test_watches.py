"""Tests that a watch delivers whole views in order, across gateway restarts and loss of state."""

import queue
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from harness import SHORT_LEASES, TIMEOUT, GatewayCase, e2e, eventually, untrusted_files, within
from rollcall import EpochEndedError, GatewayError, Registration, WatchListener
from rollcall._internal.watch.watch import _ViewBuilder
from test_sessions import RecordingListener


class WatchTest(GatewayCase):
    @e2e
    def test_watch_delivers_each_view_once_across_a_restart(self):
        gateway = self.shared()
        listener = RecordingListener()
        events = mock.create_autospec(WatchListener, instance=True)
        watch = self.client(3, gateway.target).watch(listener=events)
        eventually(lambda: watch.view, "the snapshot")
        session = self.client(1, gateway.target)._register_eligible("10.0.0.1", 5000, listener=listener)
        session.report_leader(1, term=3)
        eventually(lambda: watch.view.leader_id == 1, "the leader")
        with self.assertLogs("rollcall") as logs:
            with self.killed(gateway):
                eventually(lambda: watch.outage and session.disconnected_since, "the outage is noticed")
                self.assertEqual(1, watch.view.leader_id, "the last view remains readable")
            eventually(lambda: watch.outage is None, "the watch has reconnected")
        self.assertIn("INFO:rollcall:The watch has reconnected to the gateway", logs.output)
        eventually(lambda: session.disconnected_since is None, "the session has reconnected")
        self.assertEqual(1, listener.events.count("registered"), listener.events)
        self.client(2, gateway.target).register("10.0.0.2", 5000)
        eventually(lambda: 2 in watch.view.nodes, "the node that joined after the restart")
        self.assertIsNone(watch.outage)
        self.assertNotIn("new snapshot", str(logs.output))
        eventually(lambda: 2 in events.view_changed.call_args.args[0].nodes, "the listener has the latest view")
        revisions = [call.args[0].revision.number for call in events.view_changed.call_args_list]
        self.assertEqual(sorted(set(revisions)), revisions)
        self.assertEqual(
            ["outage", "recovered"], [call[0] for call in events.method_calls if call[0] != "view_changed"]
        )
        self.assertLess(watch.age, within(5))

    def test_view_advances_without_iteration_and_a_wait_ends_with_the_watch(self):
        client = self.client(1, self.shared().target)
        watch = client.watch()
        eventually(lambda: watch.view, "the snapshot")
        self.assertRaisesRegex(
            TimeoutError, "live nodes: 0", watch.wait_for_view, lambda view: view.nodes, timeout=0.01
        )
        with ThreadPoolExecutor(1) as executor:
            checked = threading.Event()
            waiting = executor.submit(watch.wait_for_view, lambda view: checked.set() or view.nodes)
            self.assertTrue(checked.wait(TIMEOUT))
            client.register("10.0.0.1", 5000)
            self.assertEqual([1], list(waiting.result().nodes))
            checked.clear()
            waiting = executor.submit(watch.wait_for_view, lambda _: checked.set())
            self.assertTrue(checked.wait(TIMEOUT))
            client.close()
            self.assertRaisesRegex(ValueError, "the watch is closed", waiting.result)
        self.assertRaisesRegex(ValueError, "the client is closed", client.watch)

    @mock.patch("rollcall._internal.watch.watch._MAX_BACKLOG", 2)
    def test_a_slow_loop_and_a_slow_listener_skip_to_the_latest_views(self):
        client, resume, received = self.client(1, self.shared().target), threading.Event(), []
        self.addCleanup(resume.set)
        session = client.register("10.0.0.1", 5000)
        watch = client.watch(listener=lambda view: (received.append(view.nodes[1].port), resume.wait()))
        views = iter(watch)
        self.assertEqual(5000, next(views).nodes[1].port)
        eventually(lambda: received, "the listener is blocked")
        for port in (5001, 5002, 5003):
            session.update(address=("10.0.0.1", port))
            watch.wait_for_view(lambda view: view.nodes[1].port == port, timeout=TIMEOUT)
        self.assertEqual(5003, next(views).nodes[1].port)
        resume.set()
        eventually(lambda: received[-1] == 5003, "the latest view")
        self.assertNotIn(5001, received)

    def test_a_member_shares_its_stream_and_shows_a_peer_that_has_moved_within_its_lease(self):
        client, peer = (self.client(node_id, self.shared().target) for node_id in (1, 2))
        peer.register("10.0.0.2", 5000)._abandon()
        member, views, detached = client.join("10.0.0.1", 5000), queue.SimpleQueue(), []
        member.report_ready(member.wait_for_start())
        member.wait_for_view(lambda view: view.ready_members, timeout=TIMEOUT)
        watch = member.watch(listener=views.put)
        member.watch(listener=lambda view: detached.append(view.nodes[2].host)).close()
        self.assertEqual("10.0.0.2", views.get(timeout=TIMEOUT).nodes[2].host)
        peer.register("10.0.0.9", 5000)
        self.assertEqual("10.0.0.9", views.get(timeout=TIMEOUT).nodes[2].host)
        self.assertEqual(1, [thread.name for thread in threading.enumerate()].count("rollcall-watch"))

        self.operator(self.shared()).reset_bootstrap("test", epoch=1, force=True)
        self.assertRaises(EpochEndedError, member.wait_for_view, lambda _: False, timeout=TIMEOUT)
        eventually(lambda: next(iter(watch), None) is None, "the watch ends with the session")
        member.close()
        self.assertNotIn("10.0.0.9", detached)
        self.assertRaisesRegex(ValueError, "the member is closed", member.watch)

    def test_a_member_receives_the_other_nodes_only_through_its_watch(self):
        client, peer = (self.client(node_id, self.shared().target) for node_id in (1, 2))
        peer.register("10.0.0.2", 5000)
        with mock.patch.object(Registration, "_of", wraps=Registration._of) as convert:
            member = client.join("10.0.0.1", 5000)
            member.wait_for_view(lambda view: view.nodes.keys() == {1, 2}, timeout=TIMEOUT)
            member.update(metadata={"round": "1"})
            eventually(lambda: convert.call_count >= 2, "the reply to the update")
        self.assertEqual({0}, {len(call.args[1].nodes) for call in convert.call_args_list})
        self.assertEqual([1], [node.id for node in peer.register("10.0.0.2", 5000).registration.members])

    def test_two_listeners_can_close_their_member_at_the_same_time(self):
        member = self.client(1, self.shared().target).join("10.0.0.1", 5000)
        barrier = threading.Barrier(3)

        def close_all(_):
            barrier.wait(TIMEOUT)
            for resource in (*watches, member):
                resource.close()

        watches = [member.watch(listener=close_all) for _ in range(2)]
        barrier.wait(TIMEOUT)
        eventually(lambda: not any(watch._thread.is_alive() for watch in watches), "both listeners have returned")
        self.assertTrue(member.state.is_terminal)

    def test_wait_for_reports_refused_credentials_and_outages(self):
        refused = self.client_of(untrusted_files().node(1), self.shared().target).watch()
        self.assertRaisesRegex(GatewayError, "is not trusted", refused.wait_for_view, bool, timeout=TIMEOUT)
        self.assertRaisesRegex(GatewayError, "is not trusted", next, iter(refused))
        relay = self.relay(self.shared())
        relay.cut()
        watch = self.client(1, relay.target).watch()
        eventually(lambda: watch.outage, "the outage is noticed")
        self.assertRaisesRegex(
            TimeoutError, "no view .* disconnected: gateway localhost", watch.wait_for_view, bool, timeout=0
        )
        self.assertIsNone(watch.age)

    def test_watch_continues_after_an_internal_error(self):
        builders = mock.Mock(side_effect=[KeyError("bug"), _ViewBuilder(None)])
        with mock.patch("rollcall._internal.watch.watch._ViewBuilder", builders), self.assertLogs("rollcall", "ERROR"):
            self.client(1, self.shared().target).watch().wait_for_view(bool, timeout=TIMEOUT)

    def test_reader_watches_node_zero_until_an_operator_removes_it(self):
        gateway = self.shared()
        reader = self.client_of(self.files.certs / self.namespace / "reader-monitor", gateway.target)
        with self.assertRaisesRegex(ValueError, "reader/monitor is not a node"):
            reader.register("10.0.0.1", 5000)
        session = self.client(0, gateway.target)._register_eligible("10.0.0.1", 5000)
        self.assertEqual(0, session.report_leader(0, term=1).leader_id)
        views = iter(reader.watch())
        view = next(views)
        self.assertEqual((0, 0, 0), (view.leader_id, view.leader.id, view.bootstrap_node_id))

        self.assertTrue(self.operator(gateway).evict(0))

        view = next(views)
        self.assertEqual(({}, None), (view.all_nodes, view.leader_id))

    @e2e
    def test_watch_gets_a_new_snapshot_after_the_gateway_loses_its_state(self):
        gateway = self.shared()
        relay = self.relay(gateway)
        views = []
        watch = self.client(3, relay.target).watch(listener=views.append)
        self.client(1, gateway.target).register("10.0.0.1", 5000)
        eventually(lambda: watch.view and 1 in watch.view.nodes, "the node")
        registry = watch.view.revision.registry_id
        relay.switch_to(self.shared(SHORT_LEASES))
        eventually(lambda: views and views[-1].revision.registry_id != registry, "the new registry")
        self.assertEqual({}, views[-1].all_nodes)
