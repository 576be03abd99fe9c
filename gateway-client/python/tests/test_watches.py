"""A watch tells each change once, whatever happens to the gateway."""

import threading

from harness import SHORT_LEASES, GatewayCase, eventually, within
from test_sessions import Heard


class WatchTest(GatewayCase):
    def follow(self, client, changes):
        watch = client.watch()
        thread = threading.Thread(target=lambda: changes.extend(watch), daemon=True)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(watch.close)
        return watch

    def test_a_watch_tells_each_change_once_also_across_a_restart(self):
        gateway = self.shared()
        heard = Heard()
        changes = []
        watch = self.follow(self.client(3, gateway.target), changes)
        eventually(lambda: watch.view, "the snapshot")
        one = self.client(1, gateway.target).register("10.0.0.1", 5000, listener=heard)
        one.report_leader(1, 3)
        eventually(lambda: watch.view.leader_id == 1, "the leader")
        with self.killed(gateway):
            eventually(lambda: watch.trouble and one.disconnected_since, "the outage is noticed")
            self.assertEqual(1, watch.view.leader_id, "the last view stays")
        eventually(lambda: one.disconnected_since is None, "the session has its gateway again")
        self.assertEqual(1, heard.events.count("registered"), heard.events)
        self.client(2, gateway.target).register("10.0.0.2", 5000)
        eventually(lambda: 2 in watch.view.nodes, "the node that joined after the restart")
        self.assertIsNone(watch.trouble)
        self.assertEqual(1, [change.kind for change in changes].count("snapshot"))
        revisions = [change.view.at.number for change in changes]
        self.assertEqual(list(range(revisions[0], revisions[0] + len(revisions))), revisions)
        self.assertLess(watch.view.age, within(5))

    def test_a_watch_of_a_gateway_that_forgot_everything_takes_a_new_snapshot(self):
        gateway = self.shared()
        relay = self.relay(gateway)
        changes = []
        watch = self.follow(self.client(3, relay.target), changes)
        self.client(1, gateway.target).register("10.0.0.1", 5000)
        eventually(lambda: watch.view and 1 in watch.view.nodes, "the node")
        registry = watch.view.at.registry_id
        relay.switch_to(self.shared(SHORT_LEASES))
        eventually(lambda: changes[-1].view.at.registry_id != registry, "the new registry")
        self.assertEqual(2, [change.kind for change in changes].count("snapshot"))
