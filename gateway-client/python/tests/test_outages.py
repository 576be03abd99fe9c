"""Tests recovery from outages. A node must be active again within two heartbeat intervals, and must leak no resources.

The time limits are asserted only under scripts/test --all.
"""

import gc
import os
import shutil
import threading
import time
from operator import le

import grpc

from harness import LONG, LONG_LEASES, SHORT_LEASES, GatewayCase, await_heartbeats, e2e, eventually, long_form, within
from rollcall import GatewayClient, SessionState
from test_sessions import RecordingListener

INTERVAL = 2.0
SOON = within(2 * INTERVAL)


class OutageTest(GatewayCase):
    OPTIONS = ("--heartbeat-interval", f"{INTERVAL:.0f}s", "--node-timeout", "5s") if LONG else LONG_LEASES

    def setUp(self):
        super().setUp()
        self.listener = RecordingListener()

    def register(self, *targets, node_id=1):
        return self.client(node_id, *targets).register("10.0.0.1", 5000, listener=self.listener)

    def assert_recovers(self, session, gateway):
        """Asserts that the session recovers in time. Call this as soon as the gateway is reachable again."""
        deadline = time.monotonic() + SOON
        eventually(lambda: session.disconnected_since is None, "the session has reconnected", SOON)
        remaining = deadline - time.monotonic()
        eventually(lambda: session.state is SessionState.REGISTERED, "the session is registered", remaining)
        self.assertEqual(["active"], [node.status for node in self.operator(gateway).nodes()])

    @long_form
    def test_session_survives_a_gateway_restart(self):
        """Runs only under scripts/test --all. test_watches has a restart test without a time limit that always runs."""
        gateway = self.shared()
        session = self.register(gateway.target)
        with self.killed(gateway):
            eventually(lambda: session.disconnected_since, "the outage is noticed", SOON)
        self.assert_recovers(session, gateway)
        self.assertEqual(1, self.listener.events.count("registered"), self.listener.events)

    @e2e
    def test_member_registers_again_without_bootstrapping_after_the_store_is_lost(self):
        gateway = self.shared()
        relay = self.relay(self.shared(SHORT_LEASES))
        session = self.client(1, relay.target)._register_eligible("10.0.0.1", 5000, listener=self.listener)
        self.assertTrue(session.registration.is_bootstrap)
        # If the short lease expires first, the gateway refuses the report until the node has registered again.
        eventually(lambda: session.report_leader(1, term=1).accepted, "the node is a member")
        registry = session.registration.revision.registry_id
        relay.cut()
        eventually(lambda: session.disconnected_since, "the outage is noticed", SOON)
        registrations = self.listener.events.count("registered")
        relay.switch_to(gateway)
        eventually(lambda: self.listener.events.count("registered") > registrations, "a new registration", SOON)
        self.assert_recovers(session, gateway)
        self.assertNotEqual(registry, session.registration.revision.registry_id)
        self.assertFalse(session.registration.is_bootstrap, "a member must not bootstrap a second cluster")
        self.assertEqual(registrations + 1, self.listener.events.count("registered"), self.listener.events)

    @long_form
    def test_session_survives_a_gateway_pause_longer_than_the_lease(self):
        gateway = self.shared()
        session = self.register(gateway.target)
        gateway.suspend()
        try:
            time.sleep(30)
        finally:
            gateway.resume()
        self.assert_recovers(session, gateway)
        self.assertEqual(1, self.listener.events.count("registered"), self.listener.events)

    def test_heartbeat_timeout_is_limited_by_the_call_timeout(self):
        gateway = self.shared()
        with GatewayClient([gateway.target], self.node(1), timeout=1.5) as client:
            session = client.register("10.0.0.1", 5000, listener=self.listener)
            gateway.suspend()
            try:
                eventually(lambda: len(self.listener.events) > 1, "the outage is noticed")
            finally:
                gateway.resume()
            self.assert_recovers(session, gateway)
        self.assertIn("no response to a heartbeat within 1.5 s", self.listener.events[1])
        self.assertEqual(1, self.listener.events.count("registered"), self.listener.events)

    def test_node_fails_over_to_the_other_address(self):
        gateway = self.shared()
        relays = [self.relay(gateway), self.relay(gateway)]
        session = self.register(*(relay.target for relay in relays))
        for _ in range(3):
            current, other = sorted(relays, key=lambda relay: not relay.is_used)
            current.cut()
            eventually(lambda: other.is_used, "the other address is used", SOON)
            self.assert_recovers(session, gateway)
            current.restore()
        self.assertEqual(1, self.listener.events.count("registered"), self.listener.events)

    @e2e
    def test_renewing_certificate_and_token_loses_no_heartbeat(self):
        gateway = self.shared()
        relay = self.relay(gateway)
        directory = self.files.copy_of_node(1, "renewed", self.namespace)
        client = self.client_of(directory, relay.target)
        session = client.register("10.0.0.1", 5000, listener=self.listener)
        renewed = self.files.reissue(1, self.namespace)
        before = relay.accepted
        for name in ("key.pem", "cert.pem", "token.jwt"):
            shutil.copy(renewed / name, directory / "new")
            os.replace(directory / "new", directory / name)
        eventually(lambda: relay.accepted > before, "a connection with the new certificate", SOON)
        await_heartbeats(session, 1)
        self.assertEqual(["registered"], self.listener.events, "no heartbeat is lost")

    @long_form
    def test_max_connection_age_loses_no_heartbeat_and_leaks_nothing(self):
        age, grace, seconds = 5, 10, 60
        gateway = self.start(*self.OPTIONS, "--max-connection-age", f"{age}s")
        relay = self.relay(gateway)
        statuses = []
        observer = self.client(2, gateway.target)
        observer.watch(listener=lambda view: statuses.extend(node.status for node in view.all_nodes.values()))
        session = self.register(relay.target)
        registered_at = session._last_response_at
        eventually(
            lambda: session._last_response_at > registered_at and statuses,
            "a heartbeat, and a watch event for the node",
        )
        before = _resource_counts()
        time.sleep(seconds)
        self.assertGreaterEqual(relay.accepted, seconds // (age + grace) - 1, "the gateway closed old connections")
        self.assertEqual((["registered"], ["active"]), (self.listener.events, statuses), "no heartbeat is lost")
        self.assertIs(SessionState.REGISTERED, session.state)
        description = f"no more threads, files and channels than {before}"
        eventually(lambda: all(map(le, _resource_counts(), before)), description, 5)


def _resource_counts():
    gc.collect()
    channels = sum(isinstance(obj, grpc.Channel) for obj in gc.get_objects())
    return threading.active_count(), len(os.listdir("/proc/self/fd")), channels
