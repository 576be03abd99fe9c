"""Tests that a watch delivers each change exactly once, across gateway restarts and loss of state."""

import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from harness import SHORT_LEASES, TIMEOUT, GatewayCase, eventually, untrusted_files, within
from rollcall import GatewayError
from rollcall._watch import _ViewBuilder
from test_sessions import RecordingListener


class WatchTest(GatewayCase):
    def start_watch(self, client, changes):
        watch = client.watch()
        thread = threading.Thread(target=lambda: changes.extend(watch), daemon=True)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(watch.close)
        return watch

    def test_watch_delivers_each_change_once_across_a_restart(self):
        gateway = self.shared()
        listener = RecordingListener()
        changes = []
        watch = self.start_watch(self.client(3, gateway.target), changes)
        eventually(lambda: watch.view, "the snapshot")
        session = self.client(1, gateway.target)._register_eligible("10.0.0.1", 5000, listener=listener)
        session.report_leader(1, 3)
        eventually(lambda: watch.view.leader_id == 1, "the leader")
        with self.assertLogs("rollcall") as logs:
            with self.killed(gateway):
                eventually(lambda: watch.disconnect_reason and session.disconnected_since, "the outage is noticed")
                self.assertEqual(1, watch.view.leader_id, "the last view remains readable")
            eventually(lambda: watch.disconnect_reason is None, "the watch has reconnected")
        self.assertIn("INFO:rollcall:The watch has reconnected to the gateway", logs.output)
        eventually(lambda: session.disconnected_since is None, "the session has reconnected")
        self.assertEqual(1, listener.events.count("registered"), listener.events)
        self.client(2, gateway.target).register("10.0.0.2", 5000)
        eventually(lambda: 2 in watch.view.nodes, "the node that joined after the restart")
        self.assertIsNone(watch.disconnect_reason)
        self.assertEqual(1, [change.kind for change in changes].count("snapshot"))
        revisions = [change.view.revision.number for change in changes]
        self.assertEqual(list(range(revisions[0], revisions[0] + len(revisions))), revisions)
        self.assertLess(watch.view.age, within(5))

    def test_view_advances_without_iteration_and_wait_for_consumes_no_change(self):
        client = self.client(1, self.shared().target)
        watch = client.watch()
        eventually(lambda: watch.view, "the snapshot")
        self.assertRaisesRegex(TimeoutError, "live nodes: 0", watch.wait_for, lambda view: view.nodes, 0.01)
        with ThreadPoolExecutor(1) as executor:
            checked = threading.Event()
            waiting = executor.submit(watch.wait_for, lambda view: checked.set() or view.nodes)
            self.assertTrue(checked.wait(TIMEOUT))
            client.register("10.0.0.1", 5000)
            self.assertEqual([1], list(waiting.result().nodes))
            changes = iter(watch)
            self.assertEqual(["snapshot", "node"], [next(changes).kind, next(changes).kind])
            checked.clear()
            waiting = executor.submit(watch.wait_for, lambda _: checked.set())
            self.assertTrue(checked.wait(TIMEOUT))
            client.close()
            self.assertRaisesRegex(ValueError, "the watch is closed", waiting.result)
        self.assertRaisesRegex(ValueError, "the client is closed", client.watch)

    def test_snapshot_replaces_the_changes_that_exceed_the_backlog(self):
        client = self.client(1, self.shared().target)
        watch = client.watch()
        watch._max_backlog = 2
        watch.wait_for(bool, TIMEOUT)
        session = client.register("10.0.0.1", 5000)
        for number in "123":
            session.update(metadata={"round": number})
        latest = watch.wait_for(lambda view: view.nodes and view.nodes[1].metadata == {"round": "3"}, TIMEOUT)
        changes = iter(watch)
        change = next(changes)
        self.assertEqual(("snapshot", latest.revision), (change.kind, change.view.revision))
        session.update(metadata={"round": "4"})
        self.assertEqual({"round": "4"}, next(changes).node.metadata)

    def test_wait_for_reports_refused_credentials_and_outages(self):
        refused = self.client_of(untrusted_files().node(1), self.shared().target).watch()
        self.assertRaisesRegex(GatewayError, "is not trusted", refused.wait_for, bool, TIMEOUT)
        self.assertRaisesRegex(GatewayError, "is not trusted", next, iter(refused))
        relay = self.relay(self.shared())
        relay.cut()
        watch = self.client(1, relay.target).watch()
        eventually(lambda: watch.disconnect_reason, "the outage is noticed")
        self.assertRaisesRegex(TimeoutError, "no view .* disconnected: gateway localhost", watch.wait_for, bool, 0)

    def test_watch_continues_after_an_internal_error(self):
        builders = mock.Mock(side_effect=[KeyError("bug"), _ViewBuilder(None)])
        with mock.patch("rollcall._watch._ViewBuilder", builders), self.assertLogs("rollcall", "ERROR"):
            self.client(1, self.shared().target).watch().wait_for(bool, TIMEOUT)

    def test_reader_watches_node_zero_until_an_operator_removes_it(self):
        gateway = self.shared()
        reader = self.client_of(self.files.certs / self.namespace / "reader-monitor", gateway.target)
        with self.assertRaisesRegex(ValueError, "reader/monitor is not a node"):
            reader.register("10.0.0.1", 5000)
        session = self.client(0, gateway.target)._register_eligible("10.0.0.1", 5000)
        self.assertEqual(0, session.report_leader(0, term=1).leader_id)
        changes = iter(reader.watch())
        view = next(changes).view
        self.assertEqual((0, 0, 0), (view.leader_id, view.leader.id, view.bootstrap_node_id))

        self.assertTrue(self.operator(gateway).remove(0))

        received = {change.kind: change for change in (next(changes), next(changes))}
        self.assertEqual((0, None), (received["removed"].node_id, received["leader"].view.leader_id))

    def test_watch_gets_a_new_snapshot_after_the_gateway_loses_its_state(self):
        gateway = self.shared()
        relay = self.relay(gateway)
        changes = []
        watch = self.start_watch(self.client(3, relay.target), changes)
        self.client(1, gateway.target).register("10.0.0.1", 5000)
        eventually(lambda: watch.view and 1 in watch.view.nodes, "the node")
        registry = watch.view.revision.registry_id
        relay.switch_to(self.shared(SHORT_LEASES))
        eventually(lambda: changes and changes[-1].view.revision.registry_id != registry, "the new registry")
        self.assertEqual(2, [change.kind for change in changes].count("snapshot"))
