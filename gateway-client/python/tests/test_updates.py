"""Tests that a node's details reach the gateway in the background, latest value first."""

import itertools
import threading
from unittest import mock

from fake_gateway import FakeGateway
from harness import (
    LONG_LEASES,
    SHORT_LEASES,
    TIMEOUT,
    GatewayCase,
    await_heartbeats,
    e2e,
    eventually,
    long_form,
    unchecked_text,
)
from rollcall import GatewayError, SessionState
from rollcall._internal.base.description import NodeDescription
from rollcall._internal.connection.calls import REGISTER_NODE
from test_sessions import RecordingListener
from test_shared_cases import cases, details_of


class UpdateTest(GatewayCase):
    def register(self, gateway=None):
        """Records the value of each update in ``sent``. Each function in ``faults`` replaces one of those calls."""
        self.gateway = gateway or self.shared()
        self.link, self.listener = self.relay(self.gateway), RecordingListener()
        self.watch = self.operator(self.gateway).watch()
        client = self.client(1, self.link.target)
        self.session = client.register("10.0.0.1", 5000, metadata={"v": "0"}, listener=self.listener)
        self.session._heartbeat_interval = 0.05
        self.sent, self.faults = [], []

        def call(method, request, *timeout, real=client._calls.call):
            if method is REGISTER_NODE:
                self.sent.append(request.metadata["v"])
                if self.faults:
                    return self.faults.pop(0)(lambda: real(method, request, *timeout))
            return real(method, request, *timeout)

        client._calls.call = call

    def update(self, *values):
        for value in values:
            self.assertIsNone(self.session.update(metadata={"v": value}))

    def await_value(self, value):
        self.watch.wait_for_view(lambda view: view.nodes and view.nodes[1].metadata == {"v": value}, timeout=TIMEOUT)

    def test_only_the_latest_value_is_sent_after_an_outage_and_an_unchanged_value_is_not_sent(self):
        self.register()
        self.link.cut()
        eventually(lambda: self.session.state is SessionState.DISCONNECTED, "the outage is noticed")
        self.update("1", "2", "3")
        self.link.restore()
        self.await_value("3")
        self.update("3")
        await_heartbeats(self.session, 3)
        self.assertEqual((["3"], 1), (self.sent, self.listener.events.count("registered")))
        self.session.close()
        self.assertRaisesRegex(ValueError, "has ended with state closed", self.update, "4")

    def test_a_stalled_update_delays_neither_the_caller_nor_heartbeats(self):
        self.register()
        resume = threading.Event()
        self.addCleanup(resume.set)
        self.faults.append(lambda send: resume.wait() and send())
        self.update("1")
        eventually(lambda: self.sent, "the update is in flight")
        self.update("2", "3")
        await_heartbeats(self.session, 2)
        resume.set()
        self.await_value("3")
        self.assertEqual(["1", "3"], self.sent)

    def test_the_previous_value_is_sent_again_after_a_lost_reply(self):
        def lose_reply(send):
            send()
            self.await_value("1")
            self.update("0")
            raise GatewayError("no reply", "DEADLINE_EXCEEDED")

        self.register()
        self.faults.append(lose_reply)
        self.update("1")
        eventually(lambda: self.sent == ["1", "0"], "the second update")
        self.await_value("0")

    def test_a_rate_limit_is_no_outage_and_new_values_do_not_shorten_its_delay(self):
        self.register()
        self.faults.append(mock.Mock(side_effect=GatewayError("too fast", "RESOURCE_EXHAUSTED", retry_after=3600)))
        self.update("1")
        eventually(lambda: self.sent, "the first attempt")
        self.update("2")
        await_heartbeats(self.session, 7)
        self.assertEqual((["1"], ["registered"]), (self.sent, self.listener.events))

    def test_a_full_quota_delays_the_next_update(self):
        self.register()
        refusal = GatewayError("full", "RESOURCE_EXHAUSTED", reason="TOO_MUCH_METADATA", retry_after=3600)
        self.faults.append(mock.Mock(side_effect=refusal))
        self.update("1")
        eventually(lambda: "refused: TOO_MUCH_METADATA" in self.listener.events, "the refusal")
        self.update("2")
        await_heartbeats(self.session, 7)
        self.assertEqual(["1"], self.sent)

    def test_an_update_is_sent_again_after_a_restore(self):
        for restored in ({"registry_id": "b"}, {"branch": 2}, {"revision": 4}):
            with self.subTest(restored):
                gateway = FakeGateway(self.files)
                self.addCleanup(gateway.close)
                gateway.state = {"registry_id": "a", "branch": 1, "revision": 5}
                session = self.client(1, gateway.target).register("10.0.0.1", 5000)
                session._heartbeat_interval = 0.02

                def updates(requests=gateway.requests):
                    return sum(getattr(request, "port", 0) == 6000 for request in requests)

                session.update(address=("10.0.0.1", 6000))
                eventually(lambda session=session: not session._loop._details.is_pending, "the update")
                await_heartbeats(session, 3)
                self.assertEqual(1, updates())
                gateway.state = {**gateway.state, **restored}
                eventually(lambda updates=updates: updates() == 2, "the second update")
                session.close()

    @mock.patch("rollcall._internal.concurrent.backoff._LONG_BACKOFF", 0.1)
    @unchecked_text
    def test_a_refusal_does_not_discard_a_newer_value(self):
        def refuse(send):
            self.update("2")
            return send()

        self.register()
        self.faults.append(refuse)
        self.update("\u202e")
        self.await_value("2")
        eventually(lambda: self.listener.events == ["registered", "refused: BAD_FIELD"], "the listener is notified")

    @e2e
    def test_an_update_that_reaches_an_empty_registry_is_reported_as_a_registration(self):
        other = self.shared(SHORT_LEASES)
        self.register()
        with self.session._loop._call_lock:  # Otherwise a heartbeat could arrive first.
            self.link.switch_to(other)
            self.update("1")
            eventually(lambda: self.session._loop.updates.replies, "the reply")
        eventually(lambda: self.listener.events[:3] == ["registered", "lease lost", "registered"], "both events")

    def test_b1_an_update_that_receives_the_grant_of_a_new_epoch_keeps_it(self):
        member = self.client(1, self.shared().target).join("10.0.0.1", 5000)
        member.wait_for_start()
        with member._loop._call_lock:
            self.operator(self.shared()).reset_bootstrap("test", epoch=1, force=True)
            member.update(metadata={"v": "1"})
            member.wait_for_view(lambda view: view.nodes and view.nodes[1].metadata, timeout=TIMEOUT)
        start = member.wait_for_start(timeout=TIMEOUT)
        self.assertEqual((2, True), (start.epoch, start.is_bootstrap))

    @long_form
    @cases("invalid-details")
    def test_the_gateway_agrees_with_the_checks_of_the_client(self, field, value, outcome):
        client = self.resources.enter_context(self.client(1, self.shared().target))
        details = details_of(field, value)
        with mock.patch.object(NodeDescription, "__post_init__"):
            if outcome == "valid":
                client.register(*details.pop("address"), **details)
            else:
                self.assertRaisesRegex(GatewayError, "BAD_FIELD", client.register, *details.pop("address"), **details)

    @long_form
    def test_updates_survive_a_restart_and_a_full_quota(self):
        self.register(self.start(*LONG_LEASES, "--quota-metadata", "1KiB"))
        with self.killed(self.gateway):
            self.update("1")
        self.await_value("1")
        self.update("x" * 1024)
        eventually(lambda: "refused: TOO_MUCH_METADATA" in self.listener.events, "the refusal")
        self.session.update(capabilities=["raft"])
        view = self.watch.wait_for_view(lambda view: view.nodes[1].capabilities, timeout=TIMEOUT)
        self.assertEqual({"v": "1"}, view.nodes[1].metadata)

    @long_form
    def test_a_member_that_updates_too_often_can_still_report_and_deregister(self):
        operator, values = self.operator(self.shared()), map(str, itertools.count())
        for node_id in (1, 2):
            member = self.client(node_id, self.shared().target).join("10.0.0.1", 5000)
            member.report_ready(member.wait_for_start())

            def update(member=member):
                member.update(metadata={"v": next(values)})

            eventually(lambda: update() or member._loop.updates.is_throttled, "the rate limit")
            if node_id == 1:
                for term in (1, 2, 3):
                    member.report_leader(1, term=term)
                    eventually(lambda: update() or member.view.term == term, "the leader report", 15)
                member.update(metadata={})
                member.wait_for_view(lambda view: not view.nodes[1].metadata, timeout=TIMEOUT)
        member.close()
        self.assertEqual([1], [node.id for node in operator.nodes()])
