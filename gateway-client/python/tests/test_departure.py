"""Tests with a scripted gateway that the gateway always learns when a program has given up a member (B4)."""

import asyncio
import contextlib
import shutil
import tempfile
import time
import unittest
from unittest import mock

from fake_gateway import FakeGateway
from harness import TIMEOUT, Relay, eventually, late_reports, stop_late_reports, untrusted_files
from rollcall import EpochFile, GatewayClient, SessionState, aio
from rollcall._internal.session.incarnations import Incarnations
from rollcall._internal.session.late_report import LateReport
from rollcall.legacy import GRPCGatewayClient
from rollcall.v1 import gateway_pb2 as pb

ADDRESS = ("10.0.0.1", 5000)


class DepartureCase(unittest.TestCase):
    def setUp(self):
        self.files = untrusted_files()
        self.gateway = FakeGateway(self.files)
        self.addCleanup(self.gateway.close)
        self.addCleanup(stop_late_reports)
        short_backoff = mock.patch("rollcall._internal.concurrent.backoff.INITIAL_BACKOFF", 0.01)
        short_backoff.start()
        self.addCleanup(short_backoff.stop)

    @contextlib.contextmanager
    def row(self, name):
        with self.subTest(name):
            try:
                yield
            finally:
                stop_late_reports()
                self.gateway.recover()
                self.gateway.requests.clear()

    def received(self, kind):
        return [request for request in list(self.gateway.requests) if isinstance(request, kind)]

    def named_in(self, kind):
        return {request.incarnation for request in self.received(kind)}

    def client(self, target=None, credentials=None, **options):
        client = GatewayClient(target or self.gateway.target, credentials or self.files.node(1), **options)
        self.addCleanup(client.close)
        return client

    def join(self, client, **options):
        member = client.join(*ADDRESS, **options)
        eventually(lambda: member.state is SessionState.REGISTERED, "the registration")
        return member

    def end_session(self, loop, reason):
        eventually(lambda: not loop._awaits_first_heartbeat, "the first heartbeat")
        self.gateway.ended = reason
        loop.send_heartbeat_soon()
        eventually(lambda: loop.state.is_terminal, "the end of the session")

    def await_late_reports(self):
        eventually(lambda: not late_reports(), "the background thread has ended")

    def assert_removal_is_repeated_until_it_succeeds(self):
        """Expects a gateway that refuses every call, and lets it recover."""
        attempts = len(self.received(pb.RemoveNodeRequest))
        self.assertEqual([True], [report.daemon for report in late_reports()])
        eventually(lambda: len(self.received(pb.RemoveNodeRequest)) >= attempts + 2, "two further attempts")
        self.gateway.recover()
        self.await_late_reports()
        self.assertEqual(self.named_in(pb.RegisterNodeRequest), self.named_in(pb.RemoveNodeRequest))


class ClosedMemberTest(DepartureCase):
    def test_b4_every_way_to_close_is_repeated_after_the_client_has_been_closed(self):
        for name, begin, close, failure in (
            ("close", self.join, lambda member: member.close(), ""),
            ("fail", self.join, lambda member: member.fail(KeyError()), "KeyError"),
            ("retire", self.join, lambda member: member.retire(), ""),
            ("only the client", self.join, lambda member: None, ""),
            ("aio", self.join, lambda member: asyncio.run(aio.ClusterMember(member).close()), ""),
            ("torchrun", lambda client: client._register_eligible(*ADDRESS), lambda agent: agent._fail(None), ""),
        ):
            with self.row(name):
                with self.client() as client:
                    member = begin(client)
                    self.gateway.refuse("ABORTED")
                    close(member)
                self.assert_removal_is_repeated_until_it_succeeds()
                last = self.received(pb.RemoveNodeRequest)[-1]
                self.assertEqual((failure, name == "retire"), (last.failure, last.retire))

    def test_b4_the_removal_reaches_a_gateway_that_was_down_with_the_same_server_name_and_token_source(self):
        relay = Relay(self.gateway.port)
        self.addCleanup(relay.close)
        credentials = self.files.copy_of_node(1, self.id())
        token = (credentials / "token.jwt").read_text()
        (credentials / "token.jwt").unlink()
        supplier = mock.Mock(side_effect=[token, OSError("the issuer is down too")])
        # The gateway's certificate is not valid for this spelling of the loopback address.
        with self.client(f"[::ffff:127.0.0.1]:{relay.port}", credentials, server_name="localhost", token=supplier) as c:
            self.join(c)
            relay.cut()
            eventually(lambda: not relay.is_used, "the connection is closed")
        self.assertEqual([], self.received(pb.RemoveNodeRequest))
        relay.restore()
        self.await_late_reports()
        self.assertEqual(self.named_in(pb.RegisterNodeRequest), self.named_in(pb.RemoveNodeRequest))

    def test_b4_a_close_that_is_interrupted_continues_in_the_background(self):
        client = self.client()
        member = self.join(client)
        with mock.patch.object(client._calls, "call", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, member.close)
        self.await_late_reports()
        self.assertEqual({member._loop.registrar.incarnation}, self.named_in(pb.RemoveNodeRequest))

    def test_b4_the_removal_names_a_session_whose_registration_has_lost_its_reply(self):
        member = self.join(self.client())
        self.gateway.registration_failures = ["ABORTED", "FAILED_PRECONDITION", *["ABORTED"] * 1000]
        self.gateway.ended = pb.SESSION_END_EXPIRED
        member._loop.send_heartbeat_soon()
        eventually(lambda: len(self.named_in(pb.RegisterNodeRequest)) == 3, "the third session")
        member.close()
        self.assertEqual(self.named_in(pb.RegisterNodeRequest), self.named_in(pb.RemoveNodeRequest))

    def test_b4_earlier_sessions_are_named_until_a_later_one_is_a_member(self):
        for is_ready, sessions in ((False, 2), (True, 1)):
            with self.row(is_ready), self.client() as client:
                loop = self.join(client)._loop
                self.gateway.ended = pb.SESSION_END_EXPIRED
                loop.heartbeat()
                if is_ready:
                    loop.registrar.mark_ready(loop.registrar.incarnation, 2)
                client.close()
                self.assertEqual(sessions, len(self.received(pb.RemoveNodeRequest)))

    def test_many_failed_registrations_do_not_displace_the_last_successful_one(self):
        incarnations = Incarnations()
        registered = incarnations.current
        for _ in range(100):
            incarnations.renew()
        self.assertEqual([registered], incarnations.listed(registered)[16:])

    def test_b4_a_replaced_member_is_removed_once_and_only_when_the_program_closes_it(self):
        member = self.join(self.client())
        self.end_session(member._loop, pb.SESSION_END_REPLACED)
        member._loop._thread.join()
        self.assertEqual(([], []), (late_reports(), self.received(pb.RemoveNodeRequest)))
        self.gateway.refuse("ABORTED")
        member.close()
        member.close()
        self.assert_removal_is_repeated_until_it_succeeds()
        self.assertIs(SessionState.REPLACED, member.state)

    def test_the_attempts_end_with_a_permanent_refusal_or_the_credentials(self):
        for name, end in (
            ("refusal", lambda credentials: self.gateway.refuse("PERMISSION_DENIED")),
            ("credentials", shutil.rmtree),
        ):
            with self.row(name), self.assertLogs("rollcall") as logs:
                credentials = self.files.copy_of_node(1, f"{self.id()}-{name}")
                with self.client(credentials=credentials) as client:
                    self.join(client)
                    self.gateway.refuse("ABORTED")
                eventually(lambda: len(self.received(pb.RemoveNodeRequest)) > 1, "an attempt in the background")
                end(credentials)
                self.await_late_reports()
                self.assertIn("a new cluster may wait until this process ends", logs.output[-1])

    def test_only_a_node_that_can_block_the_next_cluster_leaves_a_thread_behind(self):
        def unregistered(client):
            self.gateway.refuse("ABORTED")
            client.join(*ADDRESS)

        def evicted(client):
            self.end_session(self.join(client)._loop, pb.SESSION_END_REMOVED)

        disk = EpochFile(tempfile.mkdtemp(dir=self.files.directory))
        for name, begin, refusal, threads in (
            ("member", self.join, "ABORTED", 1),
            ("call cut off", self.join, "CANCELLED", 1),
            ("delivered", self.join, None, 0),
            ("refused", self.join, "PERMISSION_DENIED", 0),
            ("service", lambda client: client.register(*ADDRESS), "ABORTED", 0),
            ("not eligible", lambda client: self.join(client, leader_eligible=False), "ABORTED", 0),
            ("disk", lambda client: self.join(client, epoch_file=disk), "ABORTED", 0),
            ("never registered", unregistered, "ABORTED", 0),
            ("evicted", evicted, "ABORTED", 0),
        ):
            with self.row(name), mock.patch.object(LateReport, "start") as start:
                with self.client() as client:
                    begin(client)
                    if refusal:
                        self.gateway.refuse(refusal)
                self.assertEqual(threads, start.call_count)

    def test_close_does_not_raise_if_no_thread_can_start(self):
        member = self.join(self.client())
        self.gateway.refuse("ABORTED")
        with mock.patch.object(LateReport, "start", side_effect=RuntimeError("at interpreter shutdown")):
            with self.assertLogs("rollcall") as logs:
                member.close()
        self.assertIn("at interpreter shutdown", "".join(logs.output))


class LegacyDepartureTest(DepartureCase):
    def registered(self, lease=300):
        self.gateway.lease = lease
        legacy = GRPCGatewayClient("localhost", self.gateway.port, TIMEOUT, 1, str(self.files.node(1)))
        self.addCleanup(legacy.shutdown)
        legacy.discover_cluster(1, *ADDRESS, [])
        return legacy

    def test_b4_shutdown_reports_an_exit_after_the_node_timeout_and_never_deregisters(self):
        for name, policy in (("running", "once"), ("replaced", "once"), ("replaced", "when-empty")):
            with self.row((name, policy)):
                self.gateway.state = {"bootstrap_policy": policy, "is_bootstrap": policy == "when-empty", "revision": 1}
                # A view that is older than the registration need not list the node.
                self.gateway.watch_messages.put(pb.WatchNodesResponse(snapshot=pb.WatchSnapshot(complete=True)))
                with mock.patch("rollcall.legacy._join._MAX_LEADER_WAIT", 0):
                    legacy = self.registered(lease=0.2)
                if name == "replaced":
                    self.end_session(legacy._session._loop, pb.SESSION_END_REPLACED)
                began = time.monotonic()
                legacy.shutdown()
                legacy.shutdown()
                self.await_late_reports()
                self.assertGreaterEqual(time.monotonic() - began, 0.2)
                (report,) = self.received(pb.ReportExitRequest)
                self.assertEqual({report.incarnation}, self.named_in(pb.RegisterNodeRequest))
                self.assertEqual([], self.received(pb.RemoveNodeRequest))

    def test_b4_a_node_that_only_stops_its_heartbeats_reports_nothing(self):
        self.registered().stop_heartbeat()
        self.assertEqual([], late_reports())

    def test_b4_no_exit_is_reported_for_a_node_that_has_unregistered_or_registered_again(self):
        for name, steps in (
            ("unregistered before", lambda legacy: (legacy.unregister_node(), legacy.shutdown())),
            ("unregistered after", lambda legacy: (legacy.shutdown(), legacy.unregister_node())),
            ("registered again", lambda legacy: (legacy.shutdown(), legacy.discover_cluster(1, *ADDRESS, []))),
        ):
            with self.row(name):
                steps(self.registered(lease=3600))
                self.await_late_reports()
                self.assertEqual([], self.received(pb.ReportExitRequest))

    def test_b4_unregistering_names_a_session_that_is_no_longer_listed(self):
        self.registered().unregister_node()
        self.assertLessEqual(self.named_in(pb.RegisterNodeRequest), self.named_in(pb.RemoveNodeRequest))

    def test_b4_unregistering_is_repeated_after_the_shutdown(self):
        legacy = self.registered()
        self.gateway.refuse("ABORTED")
        self.assertFalse(legacy.unregister_node())
        legacy.shutdown()
        self.assert_removal_is_repeated_until_it_succeeds()
