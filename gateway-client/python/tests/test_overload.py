"""Tests that a client adds no work to a gateway that accepts connections, but is too busy for their handshakes."""

import contextlib
import socket
import threading
import time
from unittest import mock

from fake_gateway import FakeGateway
from harness import TIMEOUT, untrusted_files
from rollcall import GatewayClient, GatewayError, enroll
from test_enrollment_faults import FakeEnrollmentCase


@mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (86_400, 86_400))
class OverloadTest(FakeEnrollmentCase):
    def setUp(self):
        super().setUp()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(self.listener.close)
        self.target = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.server.fields = {"targets": [self.target]}
        enroll(self.server.token, self.directory, timeout=TIMEOUT)

    def client(self, timeout=0.1):
        client = GatewayClient(credentials=self.directory, timeout=timeout)
        self.addCleanup(client.close)
        return client

    def failure_of(self, client):
        with self.assertRaises(GatewayError) as raised:
            client.stats()
        return raised.exception.code

    def renewals_after(self, client, checks):
        for _ in range(checks):
            with contextlib.suppress(GatewayError):
                client._update_check.check()
        return len(self.server.claims) - 1

    def test_a_silent_gateway_is_left_after_two_missed_deadlines(self):
        client = self.client()
        with client._connections.preferred() as connection:
            self.assertEqual(["DEADLINE_EXCEEDED"] * 2, [self.failure_of(client) for _ in range(2)])
            self.assertTrue(connection.is_retired)

    def test_in_a_long_outage_a_new_connection_survives_missed_deadlines_until_the_handshake_timeout(self):
        client = self.client()
        client._calls._failing_since = time.monotonic() - 60
        with client._connections.preferred() as connection:
            self.assertEqual(["DEADLINE_EXCEEDED"] * 3, [self.failure_of(client) for _ in range(3)])
            self.assertFalse(connection.is_retired)
            with mock.patch("rollcall._internal.connection.calls._HANDSHAKE_TIMEOUT", 0.1):
                self.failure_of(client)
            self.assertTrue(connection.is_retired)

    def test_a_connection_that_is_closed_after_a_wait_is_a_timeout_and_gets_no_diagnosis(self):
        for slow, code, diagnoses in ((TIMEOUT, "UNAVAILABLE", 1), (0, "DEADLINE_EXCEEDED", 0)):
            with self.subTest(code), mock.patch("rollcall._internal.connection.calls._SLOW_HANDSHAKE", slow):
                threading.Thread(target=lambda: self.listener.accept()[0].close(), daemon=True).start()
                with mock.patch("rollcall._internal.connection.calls.diagnose", return_value=None) as diagnose:
                    self.assertEqual((code, diagnoses), (self.failure_of(self.client(TIMEOUT)), diagnose.call_count))

    def test_a_waiting_connection_is_closed_once_another_gateway_responds(self):
        other, client = FakeGateway(untrusted_files()), self.client(TIMEOUT)
        self.addCleanup(other.close)
        client._connections.follow([self.target, other.target])
        with client._connections.preferred() as waiting:
            client._calls.record_missed_deadline(waiting)
            self.assertFalse(waiting.is_retired)
            client.stats()
            self.assertTrue(waiting.is_retired)

    def test_a_waiting_connection_is_kept_if_the_next_call_will_use_it(self):
        client = self.client()
        with client._connections.preferred() as waiting:
            client._calls.record_missed_deadline(waiting)
            client._connections.discard_unanswered()
            self.assertFalse(waiting.is_retired)

    def test_a_slow_gateway_causes_no_renewal_for_ten_checks(self):
        client = self.client()
        self.assertEqual([0, 1], [self.renewals_after(client, 10), self.renewals_after(client, 1)])

    def test_a_timeout_counts_as_a_missed_check_if_no_connection_is_accepted(self):
        client = self.client()
        self.listener.close()
        with mock.patch.object(client._calls, "call", side_effect=GatewayError("dropped", "DEADLINE_EXCEEDED")):
            self.assertEqual(1, self.renewals_after(client, 2))
