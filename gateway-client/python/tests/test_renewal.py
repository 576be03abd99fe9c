"""Tests when the client renews its credentials, and how it behaves if they have expired."""

import contextlib
import dataclasses
import hashlib
import json
import math
import os
import threading
import time
import unittest
from datetime import datetime, timezone
from pathlib import Path
from unittest import mock

from cryptography import x509

from fake_enrollment import decode
from fake_gateway import FakeGateway
from harness import TIMEOUT, eventually, late_reports, stop_late_reports, untrusted_files
from rollcall import CredentialsError, EnrollmentError, GatewayClient, GatewayError, enroll
from rollcall._internal.credentials.credentials import Validity
from rollcall._internal.credentials.enrollment_state import EnrollmentState
from rollcall._internal.enrollment.enrolled_directory import EnrolledDirectory
from rollcall._internal.enrollment.enrollment import renew
from rollcall._internal.enrollment.renewal_schedule import RenewalSchedule
from rollcall.legacy import GRPCGatewayClient
from rollcall.v1 import gateway_pb2 as pb
from test_enrollment_faults import FakeEnrollmentCase, read_only


def renew_now(path):
    """Renews the directory, as another process would."""
    directory = EnrolledDirectory(path)
    renew(directory, EnrollmentState.read(directory.current()), TIMEOUT, threading.Event())


def edit_state(directory, **fields):
    state = directory / "enrollment.json"
    state.write_text(json.dumps({**json.loads(state.read_text()), **fields}))


def make_due(directory):
    """Makes the next client that opens the directory renew immediately."""
    edit_state(directory, renew_at=0)


class RenewalScheduleTest(unittest.TestCase):
    def setUp(self):
        self.wall, self.monotonic = 10_000.0, 0.0
        self.schedule = RenewalSchedule(lambda: self.wall, lambda: self.monotonic)
        self.start()

    def start(self):
        period = (datetime.fromtimestamp(seconds, timezone.utc) for seconds in (10_000, 13_600))
        self.schedule.start(11_800, Validity(Path("cert.pem"), *period))

    def elapse(self, seconds):
        self.wall += seconds
        self.monotonic += seconds

    def seconds_until_due(self):
        start = self.monotonic
        while not self.schedule.is_due():
            self.elapse(0.25)
        return self.monotonic - start

    def test_a_suspended_machine_renews_when_it_resumes(self):
        self.wall += 1799
        self.assertEqual(1, self.seconds_until_due())

    def test_a_clock_that_is_set_back_does_not_delay_the_renewal(self):
        self.wall -= 5000
        self.assertEqual(1800, self.seconds_until_due())

    def test_a_clock_that_was_set_back_before_the_start_causes_a_renewal(self):
        self.wall -= 5000
        self.start()
        self.assertTrue(self.schedule.is_due())

    def test_retries_come_each_minute_and_sooner_before_the_expiry(self):
        delays = {}
        while self.wall < 15_000:
            remaining = 13_600 - self.wall
            self.schedule.record_failure(is_transient=True)
            delays[remaining] = self.seconds_until_due()
        self.assertLess(max(delays.values()), 59)
        self.assertGreaterEqual(min(delays.values()), 0.5)
        self.assertGreater(len([remaining for remaining in delays if 0 < remaining < 20]), 5)
        self.assertGreater(len({delay for remaining, delay in delays.items() if remaining < 0}), 5, "jitter")

    def test_a_refusal_after_a_renewal_is_attributed_to_a_lagging_gateway_only_briefly(self):
        self.assertFalse(self.schedule.is_gateway_lag_plausible())
        for pause, is_plausible in ((0, True), (19, True), (1, False)):
            self.elapse(pause)
            self.schedule.record_refusal()
            self.assertIs(is_plausible, self.schedule.is_gateway_lag_plausible())

    def test_calls_and_refusals_cannot_cause_a_flood_of_renewals(self):
        for is_transient, pause in ((True, 1), (False, 30)):
            self.schedule.record_failure(is_transient)
            self.elapse(pause - 0.5)
            self.assertFalse(self.schedule.hurry())
            self.elapse(0.5)
            self.assertTrue(self.schedule.hurry())
        for pause, is_due in ((0, True), (29, False), (1, True)):
            self.start()
            self.elapse(pause)
            self.schedule.record_refusal()
            self.assertIs(is_due, self.schedule.is_due())


class RenewalTest(FakeEnrollmentCase):
    def setUp(self):
        super().setUp()
        self.gateway = FakeGateway(untrusted_files())
        self.addCleanup(self.gateway.close)
        self.server.fields = {"targets": [self.gateway.target]}
        for name, value in (("renewal._POLL_INTERVAL", 0.02), ("renewal_schedule._MIN_RETRY_DELAY", 0.02)):
            patch = mock.patch(f"rollcall._internal.enrollment.{name}", value)
            patch.start()
            self.addCleanup(patch.stop)
        self.addCleanup(lambda: self.assertNotIn("rollcall-renewal", [each.name for each in threading.enumerate()]))
        self.addCleanup(stop_late_reports)

    def enroll(self):
        enroll(self.server.token, self.directory, timeout=TIMEOUT)

    def enroll_expired(self):
        self.server.clock_offset = -7200
        with mock.patch("rollcall._internal.enrollment.issued._require_valid"):
            self.enroll()
        self.server.clock_offset = 0

    def client(self):
        client = GatewayClient(credentials=self.directory, timeout=TIMEOUT)
        self.addCleanup(client.close)
        return client

    def await_requests(self, count):
        eventually(lambda: len(self.server.claims) >= count, f"{count} requests at the enrollment port")

    def test_b4_credentials_are_renewed_for_a_removal_that_outlasts_its_client(self):
        self.enroll()
        with self.client() as client:
            client._register_eligible("10.0.0.1", 5000)
            self.gateway.refuse("ABORTED")
        make_due(self.directory)
        self.await_requests(2)
        self.gateway.recover()
        eventually(lambda: not late_reports(), "the removal")

    def test_expired_credentials_are_renewed_before_the_first_call(self):
        self.enroll_expired()
        client = GRPCGatewayClient("localhost", self.gateway.port, TIMEOUT, 1, credentials=str(self.directory))
        self.addCleanup(client.shutdown)
        self.assertIsNotNone(client.get_stats())
        self.assertEqual(["node/1"], [claims["identity"] for claims in self.server.claims[1:]])

    def test_with_expired_credentials_an_outage_is_transient_and_a_revocation_is_permanent(self):
        self.enroll_expired()
        self.server.refuse(403, "identity_revoked")
        with self.client() as client, self.assertRaisesRegex(GatewayError, "have expired.*identity_revoked"):
            client.register("10.0.0.1", 5000, timeout=86_400)
        self.server.respond = lambda handler: None
        client = self.client()
        with self.assertRaisesRegex(GatewayError, f"have expired.*{self.server.target} is unreachable") as raised:
            client.stats()
        self.assertTrue(raised.exception.is_transient)
        self.server.respond = None
        client.register("10.0.0.1", 5000, timeout=TIMEOUT)

    def test_e6_an_expired_ephemeral_node_that_is_not_enrolled_says_first_that_it_must_restart(self):
        self.enroll_expired()
        self.server.refuse(403, "not_enrolled")
        for is_ephemeral, start in ((False, "^the credentials in"), (True, "^restart this program")):
            with self.subTest(start), self.client() as client:
                identity = dataclasses.replace(client._connections.identity, is_ephemeral=is_ephemeral)
                with mock.patch.object(type(client._connections), "identity", identity):
                    self.assertRaisesRegex(GatewayError, start, client.stats)

    def test_a_failed_renewal_is_retried_while_calls_continue(self):
        self.enroll()
        make_due(self.directory)
        before = os.readlink(self.directory / "current")
        self.server.refuse(403, "not_enrolled")
        with self.assertLogs("rollcall", "WARNING") as logs:
            client = self.client()
            self.await_requests(4)
            client.stats()
        self.assertEqual(1, len(logs.output), "each distinct error is logged once")
        self.server.respond = None
        eventually(lambda: os.readlink(self.directory / "current") != before, "the renewal")

    def test_a_member_waits_for_its_clock_and_reports_the_skew_once(self):
        self.enroll_expired()
        skew = '{"error": "clock_skew", "message": "the time is %d"}'
        self.server.respond = lambda handler: handler.reply(400, skew % len(self.server.claims))
        with (
            self.assertLogs("rollcall", "WARNING") as logs,
            mock.patch("rollcall._internal.concurrent.backoff.INITIAL_BACKOFF", 0.03),
        ):
            member = self.client().join("10.0.0.1", 5000)
            eventually(lambda: member._loop._failures >= 3, "three attempts to register")
        self.assertEqual(2, len(logs.output), "the renewal and the session each warn once")
        self.assertRaisesRegex(TimeoutError, "clock_skew", member.wait_for_start, timeout=0)
        self.server.respond = None
        eventually(lambda: member.state.value == "registered", "the registration")

    def test_a_refusal_by_the_gateway_causes_a_renewal(self):
        self.enroll()
        self.gateway.refuse("UNAUTHENTICATED")
        self.assertRaisesRegex(GatewayError, "UNAUTHENTICATED", self.client().stats)
        self.await_requests(2)

    def test_a_running_client_repairs_its_directory(self):
        self.enroll()
        client = self.client()
        for name in ("current", "cert.pem", "current/token.jwt"):
            (self.directory / name).unlink()
            eventually(lambda: EnrolledDirectory(self.directory).damage() is None, f"the repair of {name}")
            client.stats()
        self.assertLessEqual(len(self.server.claims), 4, "at most one renewal for each fault")

    @mock.patch(
        "rollcall._internal.enrollment.renewal_schedule.RenewalSchedule.record_failure",
        lambda self, _: self._schedule(86_400),
    )
    def test_a_repair_that_fails_halfway_keeps_its_retry_delay(self):
        def replace(source, target, real=os.replace):
            real(source, target if target.name == "current" else target / "impossible")

        self.enroll()
        (self.directory / "bundle.pem").unlink()
        with mock.patch("os.replace", replace), self.assertLogs("rollcall"), self.client() as client:
            directory = client._renewal.directory
            with mock.patch.object(directory, "stamp", wraps=directory.stamp) as polls:
                eventually(lambda: polls.call_count >= 5, "five polls")
        self.assertEqual(3, len(self.server.claims), "the enrollment, the constructor and the thread")

    def move(self):
        """Makes later renewals announce another gateway, and returns that gateway."""
        moved = FakeGateway(untrusted_files())
        self.addCleanup(moved.close)
        self.server.fields = {"targets": [moved.target], "version": "2"}
        return moved

    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (0.02, 0.02))
    @mock.patch("rollcall._internal.enrollment.update_check._REPORT_DELAY", 0.02)
    def test_a_client_that_only_watches_follows_a_move_and_reports_it(self):
        self.enroll()
        edit_state(self.directory, enroll_addresses=["localhost:1"])
        moved = self.move()
        self.client().watch()
        eventually(lambda: len(self.gateway.requests) >= 3, "checks that find no change")
        self.assertEqual(1, len(self.server.claims))
        self.gateway.renewal_addresses = [self.server.target]
        eventually(lambda: any(isinstance(each, pb.WatchNodesRequest) for each in moved.requests), "the moved watch")
        report = pb.HealthCheckRequest(enrollment_version="2", revocations_sha256=hashlib.sha256().digest())
        eventually(lambda: report in moved.requests, "the report")
        self.assertEqual("1", self.server.claims[1]["installed_version"])

    def session_without_checks(self):
        """Returns a client and its session. Neither sends anything unless the test tells it to."""
        self.gateway.lease = 864_000
        self.enroll()
        client = self.client()
        session = client.register("10.0.0.1", 5000)
        eventually(lambda: any(isinstance(each, pb.HeartbeatRequest) for each in self.gateway.requests), "a heartbeat")
        eventually(lambda: client._update_check._due_at != math.inf, "the schedule of the check")
        return client, session

    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (86_400, 86_400))
    @mock.patch("rollcall._internal.enrollment.update_check._REPORT_DELAY", 86_400)
    def test_a_heartbeat_carries_the_check_but_not_the_report_of_a_renewal(self):
        client, session = self.session_without_checks()
        self.server.fields["version"] = "2"
        self.gateway.renewal_addresses = [self.server.target]
        session._loop.heartbeat()
        self.assertEqual("", self.gateway.requests[-1].enrollment_version, "the check is not due yet")

        with mock.patch("rollcall._internal.enrollment.update_check._MAX_LEAD", math.inf):
            session._loop.heartbeat()
            eventually(lambda: client._renewal.state().version == "2", "the renewal")
            for _ in range(10):
                session._loop.heartbeat()

        self.assertNotIn(pb.HealthCheckRequest, map(type, self.gateway.requests))
        versions = [each.enrollment_version for each in self.gateway.requests if isinstance(each, pb.HeartbeatRequest)]
        self.assertEqual(["1"], list(filter(None, versions)))
        late = pb.HeartbeatResponse(renewal_addresses=[self.server.target])
        self.assertTrue(client._update_check._apply_answer("1", late))
        self.assertEqual(2, len(self.server.claims), "a late answer causes no second renewal")

    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (86_400, 86_400))
    def test_a_heartbeat_carries_no_check_if_the_directory_is_read_only_or_unreadable(self):
        client, _ = self.session_without_checks()
        with mock.patch("rollcall._internal.enrollment.update_check._MAX_LEAD", math.inf):
            self.assertIsNone(client._update_check.within(3600))
            self.assertEqual("1", client._update_check.within(86_400).version)
            with mock.patch.object(client._renewal, "is_possible", return_value=False):
                self.assertIsNone(client._update_check.within(86_400))
            with mock.patch.object(client._renewal, "state", side_effect=OSError("the disk has failed")):
                self.assertIsNone(client._update_check.within(86_400))

    def test_a_client_follows_the_addresses_that_another_process_has_fetched(self):
        self.enroll()
        client, moved = self.client(), self.move()
        renew_now(self.directory)
        eventually(lambda: client.stats() and moved.requests, "a call at the new address")

    def test_explicit_targets_stay_and_let_a_node_return_after_a_move(self):
        self.enroll_expired()
        edit_state(self.directory, enroll_addresses=[f"127.0.0.2:{self.server.port}"])
        moved = self.move()
        with GatewayClient(self.gateway.target, self.directory, timeout=TIMEOUT) as client:
            client.stats()
        self.assertEqual((1, 0), (len(self.gateway.requests), len(moved.requests)))

    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (86_400, 86_400))
    def test_an_unavailable_node_port_causes_a_renewal_at_the_second_check_and_then_at_every_eighth(self):
        self.enroll()
        self.gateway.refuse("UNAVAILABLE")
        client, renewals = self.client(), []
        for _ in range(10):
            with contextlib.suppress(GatewayError):
                client._update_check.check()
            renewals.append(len(self.server.claims) - 1)
        self.assertEqual([0, *[1] * 8, 2], renewals)

    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (0.02, 0.02))
    def test_a_client_returns_once_mistyped_addresses_are_corrected(self):
        self.server.fields = {"targets": ["localhost:1"], "enroll_addresses": ["localhost:1"]}
        self.enroll()
        self.client()
        self.await_requests(2)
        corrected = self.move()
        eventually(lambda: corrected.requests, "a check at the corrected address")

    def test_a_clock_that_is_ahead_shortens_the_time_to_the_renewal(self):
        self.server.clock_offset, self.server.lifetime = -280, 480
        self.enroll()
        self.assertLessEqual(EnrollmentState.read(self.directory).renew_at, time.time() + 151)

    def test_each_renewal_of_a_pod_sends_its_current_token(self):
        path = self.directory.parent / "service-account"
        path.write_text("first\n")
        enroll(self.server.pod_token, self.directory, kubernetes_token_file=os.path.relpath(path), timeout=TIMEOUT)
        self.assertEqual(str(path), EnrollmentState.read(self.directory).kubernetes_token_file)
        path.write_text("second")
        renew_now(self.directory)
        enroll(self.server.pod_token, self.directory, kubernetes_token_file=path.rename(path.with_name("moved")))
        renew_now(self.directory)
        self.assertEqual(["first", *["second"] * 3], [claims["kubernetes_token"] for claims in self.server.claims])
        self.assertEqual(
            {"aud", "namespace", "iat", "kubernetes_token", "installed_version"}, set(self.server.claims[1])
        )

    @mock.patch("rollcall._internal.enrollment.renewal.MAX_REQUEST_TIMEOUT", 86_400)
    def test_close_cancels_a_renewal_that_hangs(self):
        self.enroll()
        make_due(self.directory)
        outcomes = []

        def hang(handler):
            handler.request.settimeout(TIMEOUT)
            outcomes.append(handler.rfile.read(1))

        self.server.respond = hang
        with self.client():
            self.await_requests(2)
        eventually(lambda: outcomes == [b""], "the client has closed the connection")

    def test_a_connection_keeps_the_token_that_is_bound_to_its_certificate(self):
        self.enroll()
        connections = self.client()._connections
        for _ in range(2):
            serial = x509.load_pem_x509_certificate((self.directory / "cert.pem").read_bytes()).serial_number
            with connections.preferred() as connection:
                renew_now(self.directory)
                ((_, header),) = connection.prepare_call(True)
            self.assertEqual(serial, json.loads(decode(header.split(".")[1]))["serial"])

    def test_a_read_only_directory_is_only_reloaded(self):
        self.enroll_expired()
        with read_only(self.directory):
            client = self.client()
            with self.assertRaisesRegex(GatewayError, "read-only.*rollcall enroll --keep") as raised:
                client.stats()
            self.assertTrue(raised.exception.is_transient)
            self.assertEqual(1, len(self.server.claims))
        renew_now(self.directory)
        client.stats()

    def test_a_directory_with_another_identity_is_not_renewed(self):
        self.enroll_expired()
        state = self.directory / "enrollment.json"
        state.write_text(state.read_text().replace("node/1", "node/2"))
        self.assertRaisesRegex(CredentialsError, "now enrolled as node/2", self.client().stats)
        self.assertRaisesRegex(EnrollmentError, "cannot change its identity", renew_now, self.directory)

    def test_only_old_credentials_before_the_previous_ones_are_deleted(self):
        self.enroll()
        oldest = (self.directory / "current").resolve()
        renew_now(self.directory)
        previous = (self.directory / "current").resolve()
        for path in (oldest, previous):
            os.utime(path, (0, 0))
        being_written = self.directory / "issued-by-another-process"
        being_written.mkdir()
        renew_now(self.directory)
        self.assertEqual([False, True, True], [path.exists() for path in (oldest, previous, being_written)])
