"""A gateway that comes and goes: a node is a member again within two heartbeat intervals, and nothing is left over.

Only scripts/test --all asserts real times.
"""

import gc
import os
import shutil
import threading
import time
from operator import le

import grpc
from harness import LONG, LONG_LEASES, SHORT_LEASES, GatewayCase, await_heartbeats, eventually, long_form, within
from rollcall import GatewayClient, SessionState
from test_sessions import Heard

INTERVAL = 2.0
SOON = within(2 * INTERVAL)


class OutageTest(GatewayCase):
    OPTIONS = ("--heartbeat-interval", f"{INTERVAL:.0f}s", "--node-timeout", "5s") if LONG else LONG_LEASES

    def setUp(self):
        super().setUp()
        self.heard = Heard()

    def register(self, *targets, number=1):
        return self.client(number, *targets).register("10.0.0.1", 5000, listener=self.heard)

    def is_member_again(self, session, gateway):
        """Call it when the gateway is back."""
        ends = time.monotonic() + SOON
        eventually(lambda: session.disconnected_since is None, "the session has its gateway again", SOON)
        eventually(lambda: session.state is SessionState.REGISTERED, "it is registered", ends - time.monotonic())
        self.assertEqual(["active"], [node.status for node in self.operator(gateway).nodes()])

    @long_form
    def test_a_gateway_is_killed_and_started_again(self):
        """The default run checks the same without time limits, in test_watches."""
        gateway = self.shared()
        session = self.register(gateway.target)
        with self.killed(gateway):
            eventually(lambda: session.disconnected_since, "the outage is noticed", SOON)
        self.is_member_again(session, gateway)
        self.assertEqual(1, self.heard.events.count("registered"), self.heard.events)

    def test_a_gateway_starts_again_with_an_empty_store(self):
        gateway = self.shared()
        relay = self.relay(self.shared(SHORT_LEASES))
        session = self.register(relay.target)
        self.assertTrue(session.is_bootstrap)
        session.joined()
        registry = session.registration.at.registry_id
        relay.cut()
        eventually(lambda: session.disconnected_since, "the outage is noticed", SOON)
        registrations = self.heard.events.count("registered")
        relay.switch_to(gateway)
        eventually(lambda: self.heard.events.count("registered") > registrations, "it registers again", SOON)
        self.is_member_again(session, gateway)
        self.assertNotEqual(registry, session.registration.at.registry_id)
        self.assertFalse(session.is_bootstrap, "a member founds no second cluster")
        self.assertEqual(registrations + 1, self.heard.events.count("registered"), self.heard.events)

    @long_form
    def test_a_gateway_is_halted_for_longer_than_a_lease(self):
        gateway = self.shared()
        session = self.register(gateway.target)
        gateway.stop()
        try:
            time.sleep(30)
        finally:
            gateway.go_on()
        self.is_member_again(session, gateway)
        self.assertEqual(1, self.heard.events.count("registered"), self.heard.events)

    def test_a_heartbeat_waits_no_longer_than_a_call(self):
        gateway = self.shared()
        with GatewayClient([gateway.target], self.node(1), timeout=1.5) as client:
            session = client.register("10.0.0.1", 5000, listener=self.heard)
            gateway.stop()
            try:
                eventually(lambda: len(self.heard.events) > 1, "the outage is noticed")
            finally:
                gateway.go_on()
            self.is_member_again(session, gateway)
        self.assertIn("no answer to a heartbeat within 1.5 s", self.heard.events[1])
        self.assertEqual(1, self.heard.events.count("registered"), self.heard.events)

    def test_a_node_moves_to_the_other_address(self):
        gateway = self.shared()
        relays = [self.relay(gateway), self.relay(gateway)]
        session = self.register(*(relay.target for relay in relays))
        for _ in range(3):
            home, other = sorted(relays, key=lambda relay: not relay.is_used)
            home.cut()
            eventually(lambda: other.is_used, "the other address is used", SOON)
            self.is_member_again(session, gateway)
            home.mend()
        self.assertEqual(1, self.heard.events.count("registered"), self.heard.events)

    def test_certificate_and_token_are_renewed_underneath(self):
        gateway = self.shared()
        relay = self.relay(gateway)
        directory = self.files.copy_of_node(1, "renewed", self.namespace)
        client = self.client_of(directory, relay.target)
        session = client.register("10.0.0.1", 5000, listener=self.heard)
        for name in ("cert.pem", "key.pem", "token.jwt"):
            (self.node(1) / name).unlink()
        self.files.issue(self.namespace)
        before = relay.accepted
        for name in ("key.pem", "cert.pem", "token.jwt"):
            shutil.copy(self.node(1) / name, directory / "new")
            os.replace(directory / "new", directory / name)
        eventually(lambda: relay.accepted > before, "a connection with the new certificate", SOON)
        await_heartbeats(session, 1)
        self.assertEqual(["registered"], self.heard.events, "no heartbeat is lost")

    @long_form
    def test_connections_end_by_their_age(self):
        age, seconds = 5, 60
        gateway = self.start(*self.OPTIONS, "--max-connection-age", f"{age}s", "--max-connection-age-grace", "1s")
        relay = self.relay(gateway)
        statuses = []
        watch = self.client(2, gateway.target).watch()
        follower = threading.Thread(target=lambda: statuses.extend(one.node.status for one in watch if one.node))
        follower.start()
        self.addCleanup(follower.join)
        self.addCleanup(watch.close)
        session = self.register(relay.target)
        registered_at = session.heard_at
        eventually(lambda: session.heard_at > registered_at and statuses, "a heartbeat, and the watch sees the node")
        before = _held()
        time.sleep(seconds)
        self.assertGreaterEqual(relay.accepted, seconds // (age + 1) - 1, "connections did end")
        self.assertEqual((["registered"], ["active"]), (self.heard.events, statuses), "no heartbeat is lost")
        self.assertIs(SessionState.REGISTERED, session.state)
        eventually(lambda: all(map(le, _held(), before)), f"no more threads, files and channels than {before}", 5)


def _held():
    gc.collect()
    channels = sum(isinstance(one, grpc.Channel) for one in gc.get_objects())
    return threading.active_count(), len(os.listdir("/proc/self/fd")), channels
