"""Tests that a legacy node's grant and leadership outlast its lease, and that a deposed leader does not return."""

import contextlib
from unittest import mock

from harness import SHORT_LEASES, await_heartbeats, e2e, eventually, long_form
from rollcall import GatewayError
from rollcall._internal.connection.calls import GET_LEADER, UPDATE_LEADER
from test_legacy import LegacyCase


class LeaderCase(LegacyCase):
    def setUp(self):
        super().setUp()
        self.admin, self.link = self.operator(self.shared()), self.relay(self.shared())
        self.first = self.legacy(1, self.link.port, max_retry_attempts=1)
        self.first.heartbeat_interval = 0.02
        self.calls, self.failing = [], set()
        calls = self.first._get_client()._calls

        def exchange(method, *arguments, real=calls.exchange):
            is_failing = method in self.failing
            self.calls.append(method)
            if is_failing:
                raise GatewayError("failed by the test", "UNAVAILABLE")
            return real(method, *arguments)

        calls.exchange = exchange

    def register(self):
        return self.first.register_node(1, "10.0.0.1", 5000, [])

    def second(self, gateway=None):
        return self.client(2, (gateway or self.shared()).target)._register_eligible("10.0.0.2", 5000)

    def await_leader(self, node_id):
        eventually(lambda: self.admin.stats().leader_id == node_id, f"the leader is {node_id}")


class LegacyLeaderTest(LeaderCase):
    def register_again(self):
        """Starts a new session, which clears the node's leadership as an expiry does."""
        loop = self.first._session._loop
        with loop._call_lock:
            loop._register_again(has_lost_lease=True)

    def assert_never_reports_again(self):
        self.calls.clear()
        self.register_again()
        self.first._reporter._maintain_claim()
        self.assertNotIn(UPDATE_LEADER, self.calls)

    def test_b3_the_grant_is_confirmed_before_the_registration_returns(self):
        with mock.patch("rollcall._internal.concurrent.worker.Worker.start"):
            self.assertTrue(self.register()["is_bootstrap"])
        self.first.unregister_node()
        self.assertFalse(self.second().registration.is_bootstrap)

    def test_b3_a_failed_confirmation_is_retried(self):
        self.failing.add(UPDATE_LEADER)
        self.assertTrue(self.register()["is_bootstrap"])
        eventually(lambda: self.calls.count(UPDATE_LEADER) >= 2, "a failure in the background")
        self.failing.clear()
        watch = self.admin.watch()
        eventually(lambda: watch.view and watch.view.bootstrap_confirmed, "the confirmation")

    def test_an_elected_leader_reports_once_per_registration_and_reads_only_after_a_change(self):
        self.second()
        self.register()
        self.assertTrue(self.first.update_leader(1))
        for _ in range(2):
            self.register_again()
            self.await_leader(1)
        await_heartbeats(self.first._session, 3)
        self.first._reporter._maintain_claim()
        reads = self.calls.count(GET_LEADER)
        await_heartbeats(self.first._session, 3)
        self.assertEqual((3, reads), (self.calls.count(UPDATE_LEADER), self.calls.count(GET_LEADER)))

    def test_a_retry_does_not_replace_a_leader_that_was_reported_in_the_meantime(self):
        self.register()
        self.failing.add(UPDATE_LEADER)
        self.register_again()
        eventually(lambda: self.calls.count(UPDATE_LEADER) >= 2, "a failed attempt")
        with self.first._reporter._call_lock:
            self.second().report_leader(2)
            self.failing.clear()
        self.first._reporter._maintain_claim()
        self.assertTrue(self.register(), "a repeated registration does not report either")
        self.assertEqual(2, self.admin.stats().leader_id)

    def test_a_leader_that_never_reads_notices_its_successor(self):
        self.register()
        with self.second() as second:
            second.report_leader(2)
            eventually(lambda: self.first._reporter._claim is None, "node 1 has read the leader")
        self.assert_never_reports_again()

    @mock.patch(
        "rollcall._internal.concurrent.worker.Worker.start", mock.Mock()
    )  # Only the reply under test shows the successor.
    def test_any_reply_with_another_leader_ends_the_claim(self):
        self.register()
        for read in (self.first.get_leader, self.first.get_stats, self.register, self.register_again):
            with self.subTest(read.__name__):
                self.assertTrue(self.first.update_leader(1))
                with self.second() as second:
                    self.assertTrue(second.report_leader(2).accepted)
                    read()
                self.assert_never_reports_again()

    def test_a_failed_report_of_another_node_ends_the_claim(self):
        self.register()
        self.failing.add(UPDATE_LEADER)
        self.assertFalse(self.first.update_leader(2))
        self.assert_never_reports_again()

    def test_a_failed_report_of_itself_is_sent_later(self):
        with self.second():
            self.register()
        self.failing.add(UPDATE_LEADER)
        self.assertFalse(self.first.update_leader(1))
        self.failing.clear()
        self.await_leader(1)

    @contextlib.contextmanager
    def unnoticed(self):
        """Node 1 leads before the block, and receives no reply during it."""
        self.register()
        with self.first._session._loop._call_lock, self.first._reporter._call_lock:
            yield
            self.assert_never_reports_again()

    def test_a_term_ends_the_claim(self):
        with self.unnoticed(), self.second() as second:
            second.report_leader(2, term=1)

    def test_another_epoch_ends_the_claim(self):
        with self.unnoticed():
            self.admin.reset_bootstrap("test", epoch=1, force=True)
            with self.second() as second:
                second.report_leader(2)

    @e2e
    def test_another_registry_ends_the_claim(self):
        other = self.shared(SHORT_LEASES)
        with self.unnoticed(), self.second(other) as second:
            eventually(lambda: second.report_leader(2).accepted, "the other registry has a cluster")
            self.link.switch_to(other)
            eventually(self.first.is_gateway_available, "node 1 has reconnected")

    def test_details_that_failed_during_an_outage_are_sent_afterward(self):
        self.register()
        self.link.cut()
        self.assertIsNone(self.first.register_node(1, "10.0.0.1", 5001, []))
        self.link.restore()
        eventually(lambda: self.admin.nodes()[0].port == 5001, "the new port")


@e2e
class LegacyExpiryTest(LeaderCase):
    OPTIONS = SHORT_LEASES

    @long_form
    def test_b3_l3_the_only_node_keeps_its_cluster_and_leads_again_after_its_lease_has_expired(self):
        self.register()
        self.link.cut()
        self.await_leader(None)
        self.assertFalse(self.second().registration.is_bootstrap)
        self.link.restore()
        self.await_leader(1)

    @long_form
    def test_a_registration_succeeds_before_a_heartbeat_has_noticed_the_expiry(self):
        self.register()
        with self.first._session._loop._call_lock:
            self.await_leader(None)
            result = self.first.register_node(1, "10.0.0.1", 5001, [])
        self.assertEqual(("registered", False), (result["status"], result["is_bootstrap"]))
        self.assertEqual([5001], [node.port for node in self.admin.nodes()])
        self.await_leader(1)
