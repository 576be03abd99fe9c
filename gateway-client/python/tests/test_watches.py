"""Tests that a watch delivers each change exactly once, across gateway restarts and loss of state."""

import threading

from harness import SHORT_LEASES, GatewayCase, eventually, within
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
        session = self.client(1, gateway.target).register("10.0.0.1", 5000, listener=listener)
        session.report_leader(1, 3)
        eventually(lambda: watch.view.leader_id == 1, "the leader")
        with self.killed(gateway):
            eventually(lambda: watch.disconnect_reason and session.disconnected_since, "the outage is noticed")
            self.assertEqual(1, watch.view.leader_id, "the last view remains readable")
        eventually(lambda: session.disconnected_since is None, "the session has reconnected")
        self.assertEqual(1, listener.events.count("registered"), listener.events)
        self.client(2, gateway.target).register("10.0.0.2", 5000)
        eventually(lambda: 2 in watch.view.nodes, "the node that joined after the restart")
        self.assertIsNone(watch.disconnect_reason)
        self.assertEqual(1, [change.kind for change in changes].count("snapshot"))
        revisions = [change.view.revision.number for change in changes]
        self.assertEqual(list(range(revisions[0], revisions[0] + len(revisions))), revisions)
        self.assertLess(watch.view.age, within(5))

    def test_reader_watches_node_zero_until_an_operator_removes_it(self):
        gateway = self.shared()
        reader = self.client_of(self.files.certs / self.namespace / "reader-monitor", gateway.target)
        with self.assertRaisesRegex(ValueError, "reader/monitor is not a node"):
            reader.register("10.0.0.1", 5000)
        session = self.client(0, gateway.target).register("10.0.0.1", 5000)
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
        eventually(lambda: changes[-1].view.revision.registry_id != registry, "the new registry")
        self.assertEqual(2, [change.kind for change in changes].count("snapshot"))
