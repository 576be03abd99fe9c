"""Tests sessions against a running gateway: registration, termination, leader reports and unary heartbeats."""

import base64
import importlib.metadata
import json
import os
import random
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import grpc

from fake_gateway import FakeGateway
from harness import SHORT_LEASES, TIMEOUT, GatewayCase, await_heartbeats, e2e, eventually, long_form, unchecked_text
from rollcall import EpochFile, GatewayError, SessionListener, SessionState
from rollcall._internal.connection.calls import REGISTER_NODE


class RecordingListener(SessionListener):
    """Records the events of a session."""

    def __init__(self):
        self.events = []

    def registered(self, registration):
        self.events.append("registered")

    def lease_lost(self):
        self.events.append("lease lost")

    def update_refused(self, cause):
        self.events.append(f"refused: {cause.reason}")

    def outage(self, cause):
        self.events.append(f"lost: {cause}")

    def recovered(self):
        self.events.append("restored")

    def credentials_expire_soon(self, path, expires_at):
        self.events.append(f"expires soon: {path}")

    def replaced(self):
        self.events.append("replaced")

    def evicted(self):
        self.events.append("evicted")

    def epoch_ended(self):
        self.events.append("epoch ended")


class SessionTest(GatewayCase):
    def test_close_does_not_repeat_a_stalled_heartbeat(self):
        gateway = FakeGateway(self.files)
        self.addCleanup(gateway.close)
        gateway.serves_streams = True
        session = self.client(1, gateway.target).register("10.0.0.1", 5000)
        eventually(lambda: not session._loop._awaits_first_heartbeat, "the first heartbeat")
        gateway.delay = None
        session._loop.send_heartbeat_soon()
        eventually(lambda: len(gateway.requests) == 3, "the second heartbeat")
        session._abandon()
        self.assertEqual(3, len(gateway.requests))

    def test_the_registered_callback_can_update_the_node(self):
        gateway, listener = self.shared(), mock.create_autospec(SessionListener, instance=True)
        client = self.client(1, gateway.target)
        session = client.register("10.0.0.1", 5000, listener=listener)
        listener.registered.side_effect = lambda _: session.update(metadata={"updated": "yes"})
        self.operator(gateway).reset_bootstrap("a test", epoch=1, force=True)
        session._heartbeat()
        eventually(lambda: [node.metadata for node in client.nodes()] == [{"updated": "yes"}], "the update")
        session._heartbeat()
        listener.lease_lost.assert_not_called()
        self.assertEqual(2, listener.registered.call_count)

    def test_a_node_is_listed_with_the_version_of_its_client(self):
        client = self.client(1, self.shared().target)
        client.register("10.0.0.1", 5000)
        with mock.patch("rollcall._internal.session.registrar._VERSION", ""):
            self.client(2, self.shared().target).register("10.0.0.2", 5000)
        versions = [node.client_version for node in client.nodes()]
        self.assertEqual([importlib.metadata.version("rollcall-client"), None], versions)

    def test_a_session_does_not_draw_from_the_global_random_generator(self):
        client = self.client(1, self.shared().target)
        before = random.getstate()
        client.register("10.0.0.1", 5000)._heartbeat()
        self.assertTrue(before == random.getstate())

    @mock.patch("rollcall._internal.session.session_loop._LEAVE_TIMEOUT", TIMEOUT)
    def test_a_registration_that_is_interrupted_or_loses_its_reply_is_removed(self):
        client = self.client(1, self.shared().target)
        for failure in (KeyboardInterrupt(), GatewayError("no reply", "DEADLINE_EXCEEDED")):
            with mock.patch("rollcall._internal.base.model.Registration._of", side_effect=failure):
                self.assertRaises(type(failure), client.register, "10.0.0.1", 5000, timeout=0)
            self.assertEqual([], client.nodes())
        self.assertTrue(
            self.client(2, self.shared().target)._register_eligible("10.0.0.2", 5000).registration.is_bootstrap
        )

    def test_nothing_remains_if_the_thread_of_a_session_cannot_start(self):
        def start(thread, real=threading.Thread.start):
            if thread.name.startswith("rollcall-session"):
                raise RuntimeError("can't start new thread")
            real(thread)

        client = self.client(1, self.shared().target)
        for method in (client.register, client.join):
            with self.subTest(method.__name__), mock.patch.object(threading.Thread, "start", start):
                self.assertRaisesRegex(RuntimeError, "new thread", method, "10.0.0.1", 5000)
                self.assertNotIn("rollcall-watch", [thread.name for thread in threading.enumerate()])
                self.assertEqual([], client.nodes())

    def test_full_session_lifecycle(self):
        gateway = self.shared()
        with self.client(1, gateway.target) as first, self.client(2, gateway.target) as second:
            one = first._register_eligible("10.0.0.1", 5000, ["raft"], {"zone": "a"})
            two = second._register_eligible("10.0.0.2", 5000)
            self.assertTrue(one.registration.is_bootstrap)
            self.assertFalse(two.registration.is_bootstrap)
            self.assertEqual([1], [node.id for node in two.registration.members])
            self.assertEqual({"zone": "a"}, dict(two.registration.members[0].metadata))
            report = one.report_leader(1, term=7)
            self.assertTrue(report.accepted, report)
            self.assertFalse(two.report_leader(2, term=6).accepted)
            self.assertEqual((1, 7), (second.leader().leader.id, second.leader().term))
            self.assertEqual([1, 2], [node.id for node in first.nodes()])
            stats = first.stats()
            self.assertEqual((2, 2, 1), (stats.total_nodes, stats.active_nodes, stats.leader_id))
            self.assertEqual("once", stats.bootstrap_policy)
            self.assertEqual("healthy", first.health().status)
            one.update(metadata={"zone": "b"}, capabilities=["raft", "gossip"])
            eventually(lambda: second.nodes()[0].metadata == {"zone": "b"}, "the update")
            seen = max(node.last_seen for node in first.nodes())
            eventually(lambda: all(node.last_seen > seen for node in first.nodes()), "a heartbeat from each node")
            self.assertEqual(["active", "active"], [node.status for node in first.nodes()])
            one.close()
            self.assertEqual([2], [node.id for node in second.nodes()])

    @long_form
    def test_heartbeats_keep_a_node_active_beyond_the_node_timeout(self):
        client = self.client(1, self.shared(SHORT_LEASES).target)
        listener = RecordingListener()
        await_heartbeats(client.register("10.0.0.1", 5000, listener=listener), 25)
        self.assertEqual(["active"], [node.status for node in client.nodes()])
        self.assertEqual(1, listener.events.count("registered"), listener.events)

    def test_latest_registration_replaces_the_earlier_session(self):
        gateway = self.shared()
        listener = RecordingListener()
        old = self.client(1, gateway.target).register("10.0.0.1", 5000, listener=listener)
        new = self.client(1, gateway.target).register("10.0.0.9", 5000)
        eventually(lambda: old.state is SessionState.REPLACED, "the old session has ended")
        eventually(lambda: listener.events[-1] == "replaced", "the listener is notified")
        self.assertTrue(new._heartbeat())
        self.assertIs(SessionState.REGISTERED, new.state)

    def test_removed_node_does_not_register_again(self):
        gateway = self.shared()
        session = self.client(1, gateway.target).register("10.0.0.1", 5000)
        operator = self.operator(gateway)
        self.assertTrue(operator.evict(1))
        eventually(lambda: session.state is SessionState.EVICTED, "the session has ended")
        self.assertEqual([], operator.nodes())

    def test_node_can_remove_itself_through_another_client(self):
        gateway = self.shared()
        session = self.client(1, gateway.target).register("10.0.0.1", 5000)
        other = self.client(1, gateway.target)
        self.assertTrue(other.evict(1))
        eventually(lambda: session.state is SessionState.EVICTED, "the session has ended")
        self.assertFalse(other.evict(1))

    def test_b5_after_a_reset_a_member_ends_and_any_other_session_registers_again(self):
        gateway, listener = self.shared(), RecordingListener()
        clients = [self.client(node_id, gateway.target) for node_id in (1, 2)]
        member = clients[0]._register_eligible("10.0.0.1", 5000, listener=listener)
        session = clients[1]._register_eligible("10.0.0.2", 5000)
        self.assertTrue(member.report_leader(1, term=1).accepted)
        operator = self.operator(gateway)
        with self.assertRaisesRegex(GatewayError, "FAILED_PRECONDITION.*NODES_RUNNING"):
            operator.reset_bootstrap("test", epoch=1)
        epoch = operator.reset_bootstrap("test", epoch=1, force=True).epoch
        with self.assertRaisesRegex((GatewayError, ValueError), "(?i)EPOCH_ENDED"):  # A heartbeat may come first.
            member.update_now(metadata={"zone": "a"})
        clients[1].stats()
        eventually(lambda: session.registration.revision.epoch == epoch, "the new epoch")
        self.assertTrue(session.registration.is_bootstrap)
        eventually(lambda: listener.events == ["registered", "epoch ended"], "the member has ended")
        self.assertIs(SessionState.EPOCH_ENDED, member.state)
        self.assertEqual([2], [node.id for node in operator.nodes()])

    def test_b1_update_that_receives_the_grant_of_a_new_epoch_keeps_it(self):
        session = self.client(1, self.shared().target)._register_eligible("10.0.0.1", 5000)
        with session._loop._call_lock:  # Otherwise a heartbeat could notice the reset first.
            epoch = self.operator(self.shared()).reset_bootstrap("test", epoch=1, force=True).epoch
            updated = session.update_now(metadata={"zone": "a"})
        self.assertEqual((True, epoch), (updated.is_bootstrap, updated.revision.epoch))
        self.assertTrue(session._heartbeat())
        self.assertIs(updated, session.registration)

    def test_b7_member_of_an_unknown_epoch_is_refused_once(self):
        client = self.client(1, self.shared().target)
        client._register_eligible("10.0.0.1", 5000).report_leader(1)
        file = EpochFile(tempfile.mkdtemp(dir=self.files.directory))
        file.path.write_text("epoch=7 state=joining\n")
        with mock.patch.object(client._calls, "call", wraps=client._calls.call) as call:
            with self.assertRaisesRegex(GatewayError, "EPOCH_UNKNOWN") as raised:
                with client.join("10.0.0.1", 5000, epoch_file=file).start() as start:
                    self.assertTrue(start.is_restart)
        self.assertTrue(raised.exception._needs_intervention)
        self.assertEqual(1, sum(arguments[0] is REGISTER_NODE for arguments, _ in call.call_args_list))

    @e2e
    def test_session_registers_again_after_its_lease_expires(self):
        gateway = self.shared(SHORT_LEASES)
        relay = self.relay(gateway)
        listener = RecordingListener()
        session = self.client(1, relay.target).register("10.0.0.1", 5000, listener=listener)
        first = session.registration.incarnation
        relay.cut()
        stats = self.operator(gateway).stats
        eventually(lambda: stats().active_nodes == 0, "the lease has expired")
        relay.restore()
        eventually(lambda: stats().active_nodes == 1, "the node is registered again")
        eventually(lambda: session.registration.incarnation != first, "a new incarnation")
        eventually(lambda: listener.events.count("registered") > 1, "the listener is notified")
        events = [event for event in listener.events if event in ("registered", "lease lost")]
        self.assertEqual(["registered", "lease lost", "registered"], events[:3])

    def test_heartbeats_fall_back_to_unary_calls_if_streams_are_unsupported(self):
        with _Proxy(self.shared(), self.files, self.node(1), responses_per_stream=0) as proxy:
            self._assert_stays_registered(proxy)
            self.assertEqual(1, proxy.streams)

    def test_heartbeats_fall_back_to_unary_calls_if_streams_keep_breaking(self):
        with _Proxy(self.shared(), self.files, self.node(1), responses_per_stream=1) as proxy:
            self._assert_stays_registered(proxy)
            self.assertLessEqual(proxy.streams, 4)

    def test_streaming_session_presents_a_token_that_has_changed_or_expires_soon(self):
        directory = self.files.copy_of_node(1, "expiring", self.namespace)
        listener = RecordingListener()

        def replace_token(age, remaining):
            claims = json.dumps({"iat": time.time() - age, "exp": time.time() + remaining}).encode()
            (directory / "new.jwt").write_text(f"e30.{base64.urlsafe_b64encode(claims).decode().rstrip('=')}.e30")
            os.replace(directory / "new.jwt", directory / "token.jwt")

        # The proxy replaces the token with a valid one.
        with _Proxy(self.shared(), self.files, self.node(1), responses_per_stream=10**6) as proxy:
            session = self.client_of(directory, proxy.target).register("10.0.0.1", 5000, listener=listener)
            session._heartbeat_interval = 0.02
            eventually(lambda: proxy.streams == 1, "the stream is open")
            replace_token(age=3000, remaining=600)
            eventually(lambda: "Heartbeat" in proxy.calls, "the new token is presented")
            await_heartbeats(session, 3)
            self.assertEqual((1, ["registered"]), (proxy.calls.count("Heartbeat"), listener.events))

            replace_token(age=3300, remaining=300)
            eventually(lambda: proxy.calls.count("Heartbeat") > 4, "the expiring token is presented repeatedly")
            self.assertEqual(["registered", f"expires soon: {directory / 'token.jwt'}"], listener.events)

            # A quota that refuses the additional call does not affect the open stream.
            proxy.refuses_calls = True
            await_heartbeats(session, 3)
            proxy.refuses_calls = False
            session.close()

    def test_forked_process_can_neither_use_nor_close_the_client(self):
        client = self.client(1, self.shared().target)
        session = client._register_eligible("10.0.0.1", 5000)
        member = self.client(2, self.shared().target).join("10.0.0.2", 5000)
        start = member.wait_for_start()
        watch = client.watch()
        changes = iter(watch)
        next(changes)
        session.update_now(metadata={"round": "1"})
        with _as_forked_process():
            for call in (
                client.nodes,
                client.watch,
                lambda: watch.wait_for_view(bool),
                lambda: client.register("10.0.0.1", 5000),
                lambda: client.join("10.0.0.1", 5000),
                member.wait_for_start,
                lambda: member.report_ready(start),
                lambda: member.report_leader(1),
                session._heartbeat,
                session.update,
                member.wait_for_end,
                member.watch,
                lambda: member.wait_for_view(bool),
                lambda: session.report_leader(1),
                lambda: setattr(session, "_heartbeat_interval", 1),
                lambda: next(changes),
            ):
                self.assertRaisesRegex(RuntimeError, "'spawn', and create a new client there", call)
            for resource in (watch, member, session, client):
                resource.close()
        self.assertEqual([SessionState.REGISTERED] * 2, [session.state, member.state])
        self.assertTrue(session._heartbeat())
        self.assertIn(1, next(iter(watch)).nodes)

    def test_details_of_the_wrong_type_are_refused_by_name(self):
        client = self.client(1, self.shared().target)
        with self.assertRaisesRegex(TypeError, "capabilities: 'raft'"):
            client.register("10.0.0.1", 5000, capabilities="raft")
        with self.assertRaisesRegex(TypeError, "leader_eligible: str"):
            client.join("10.0.0.1", 5000, leader_eligible="false")
        with self.assertRaisesRegex(TypeError, "epoch_file: str"):
            client.join("10.0.0.1", 5000, epoch_file="/var/lib/node")
        session = client.register("10.0.0.1", 5000, capabilities=["raft"], metadata={"round": "6"})
        for details, message in (
            ({"metadata": {"round": 7}}, r"metadata\['round'\]: int"),
            ({"metadata": {7: "round"}}, "metadata key: int"),
            ({"capabilities": "raft"}, "capabilities: 'raft'"),
            ({"capabilities": [7]}, "capability: int"),
            ({"address": "10.0.0.1:5000"}, "address: '10.0.0.1:5000'"),
            ({"address": ("10.0.0.1", "5000")}, "port: str"),
        ):
            self.assertRaisesRegex(TypeError, message, session.update, **details)
            session.update()
        (node,) = client.nodes()
        self.assertEqual((5000, ("raft",), {"round": "6"}), (node.port, node.capabilities, node.metadata))

    @unchecked_text
    def test_invalid_update_during_an_outage_does_not_prevent_the_next_registration(self):
        gateway = self.shared()
        relay = self.relay(gateway)
        session = self.client(1, relay.target).register("10.0.0.1", 5000)
        relay.cut()
        session.update(address=("10.0.0.1", 5001), metadata={"override": "\u202e"})
        epoch = self.operator(gateway).reset_bootstrap("test", epoch=1, force=True).epoch
        relay.restore()
        eventually(lambda: session.registration.revision.epoch == epoch, "the node is registered again")
        self.assertEqual([5000], [node.port for node in self.operator(gateway).nodes()])

    @long_form
    def test_first_reply_is_lost_and_the_session_expires_before_the_retry(self):
        gateway = self.shared(SHORT_LEASES)
        stats = self.operator(gateway).stats
        session = self._register_with_lost_reply(
            gateway, lambda: eventually(lambda: stats().active_nodes == 0, "the lease has expired")
        )
        self.assertTrue(session.registration.is_bootstrap)

    def test_first_reply_is_lost_and_the_node_is_removed_before_the_retry(self):
        operator = self.operator(self.shared())
        with self.assertRaisesRegex(GatewayError, "FAILED_PRECONDITION.*SESSION_ENDED.*removed"):
            self._register_with_lost_reply(self.shared(), lambda: operator.evict(1))
        self.assertEqual([], operator.nodes())

    def _register_with_lost_reply(self, gateway, before_retry):
        client = self.client(1, gateway.target)
        call = client._calls.call

        def lose_reply(*arguments):
            client._calls.call = call
            call(*arguments)
            before_retry()
            raise GatewayError("the reply was lost", "UNAVAILABLE")

        client._calls.call = lose_reply
        return client._register_eligible("10.0.0.1", 5000, timeout=TIMEOUT)

    def _assert_stays_registered(self, proxy):
        session = self.client(1, proxy.target).register("10.0.0.1", 5000)
        incarnation = session.registration.incarnation
        session._heartbeat_interval = 0.1
        eventually(lambda: proxy.calls.count("Heartbeat") > 5, "heartbeats are sent as unary calls")
        self.assertIs(SessionState.REGISTERED, session.state)
        self.assertEqual((incarnation, None), (session.registration.incarnation, session.disconnected_since))


def _as_forked_process():
    """Changes the process id that the calling thread sees. The other threads play the parent process."""
    pid, child = os.getpid(), threading.current_thread()
    return mock.patch("os.getpid", lambda: pid + 1 if threading.current_thread() is child else pid)


class _Proxy(grpc.GenericRpcHandler):
    """A gRPC proxy in front of the gateway that closes each heartbeat stream after ``responses_per_stream`` responses.

    If ``responses_per_stream`` is 0, the proxy refuses heartbeat streams as unimplemented.
    """

    def __init__(self, gateway, files, credentials, responses_per_stream):
        self.calls = []
        self.streams = 0
        self.refuses_calls = False
        self._responses_per_stream = responses_per_stream
        self._token = (("authorization", f"Bearer {(credentials / 'token.jwt').read_text().strip()}"),)
        server_files = files.certs / "gateway"
        ca_certificates = (server_files / "ca.pem").read_bytes()
        client_files = [(credentials / name).read_bytes() for name in ("key.pem", "cert.pem")]
        channel_credentials = grpc.ssl_channel_credentials(ca_certificates, *client_files)
        self._gateway = grpc.secure_channel(gateway.target, channel_credentials)
        self._workers = ThreadPoolExecutor(8)
        self._server = grpc.server(self._workers, [self])
        pair = ((server_files / "key.pem").read_bytes(), (server_files / "cert.pem").read_bytes())
        port = self._server.add_secure_port("localhost:0", grpc.ssl_server_credentials([pair]))
        self.target = f"localhost:{port}"

    def service(self, handler_call_details):
        path = handler_call_details.method
        if path.endswith("/KeepAlive"):
            # Stop counting streams once the client has fallen back to unary heartbeats. The client periodically tries a
            # stream again, and those attempts would make the count depend on timing.
            self.streams += self.calls.count("Heartbeat") <= 5
            return grpc.stream_stream_rpc_method_handler(self._keep_alive) if self._responses_per_stream else None
        if self.refuses_calls:
            return grpc.unary_unary_rpc_method_handler(
                lambda _, context: context.abort(grpc.StatusCode.RESOURCE_EXHAUSTED, "too many open calls")
            )
        return grpc.unary_unary_rpc_method_handler(lambda request, _: self._forward(path, request))

    def _keep_alive(self, requests, _):
        for _, request in zip(range(self._responses_per_stream), requests):
            yield self._forward("/rollcall.v1.GatewayService/Heartbeat", request, record=False)

    def _forward(self, path, request, record=True):
        if record:
            self.calls.append(path.rpartition("/")[2])
        return self._gateway.unary_unary(path)(request, metadata=self._token, timeout=TIMEOUT)

    def __enter__(self):
        self._server.start()
        return self

    def __exit__(self, *_):
        self._server.stop(0).wait()
        self._workers.shutdown()
        self._gateway.close()
