"""Runs the cases in client-cases.txt, which the Java client's tests run too. That file explains each table."""

import asyncio
import contextlib
import errno
import ipaddress
import itertools
import pickle
import queue
import re
import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from unittest import mock

import grpc

from fake_gateway import FakeGateway
from harness import TIMEOUT, await_heartbeats, cases, e2e, eventually, needs, stop_late_reports, untrusted_files
from rollcall import (
    GatewayClient,
    GatewayError,
    NodeCredentials,
    SessionListener,
    SessionState,
    WatchListener,
)
from rollcall._internal.base.description import NodeDescription
from rollcall._internal.connection.calls import GET_STATS
from rollcall._internal.connection.freshness import SearchSchedule
from rollcall._internal.connection.route import AdvertisedAddress, local_address
from rollcall._internal.session import grid
from rollcall._internal.session.details import Details
from rollcall._internal.session.schedule import Schedule
from rollcall._internal.session.session_loop import SessionLoop
from rollcall._internal.watch.watch import WatchStream
from rollcall.legacy import GRPCGatewayClient
from rollcall.v1 import gateway_pb2 as pb
from rollcall.v1 import refusal_pb2

THROWN = {"exception": RuntimeError, "undeclared": asyncio.CancelledError, "fatal": SystemExit}


class SharedCasesTest(unittest.TestCase):
    def setUp(self):
        self.files = untrusted_files()
        self.addCleanup(stop_late_reports)
        self.resources = contextlib.ExitStack()
        self.addCleanup(self.resources.close)

    def gateway(self):
        return self.resources.enter_context(contextlib.closing(FakeGateway(self.files)))

    def client(self, *targets, timeout=TIMEOUT):
        """Returns a client that tries the targets in the given order."""
        with mock.patch("rollcall._internal.connection.connections.preference_order", lambda given, _: given):
            return self.resources.enter_context(GatewayClient(targets, self.files.node(1), timeout=timeout))

    @cases("advertised-addresses")
    def test_an_address_is_lost_only_while_the_machine_lacks_one_that_it_had(self, host, checks, expected):
        address, results = AdvertisedAddress(), []
        for check in checks.split():
            error = OSError(errno.EMFILE if check == "error" else errno.EADDRNOTAVAIL, check)
            with mock.patch("rollcall._internal.connection.route._bind", side_effect=None if check == "has" else error):
                results.append("lost" if address.is_lost("192.0.2.2" if check == "other" else host) else "ok")
        self.assertEqual(expected.split(), results)

    @cases("default-addresses")
    def test_only_the_machines_own_name_selects_the_default_route(self, gateways, resolved, proxy, routes, expected):
        def look_up(target, _deadline):
            ips = ["10.9.0.1"] if target.startswith("far:") else resolved.split()
            return [(socket.AF_INET6 if ":" in ip else socket.AF_INET, (ip, 1)) for ip in ips]

        def source_address(_family, destination):
            ip = ipaddress.ip_address(destination[0])
            sources = "127.0.0.1 ::1" if ip.is_loopback else "10.9.0.2" if str(ip) == "10.9.0.1" else routes
            for source in map(ipaddress.ip_address, sources.replace("none", "").split()):
                if source.version == ip.version:
                    return source
            raise OSError(errno.ENETUNREACH, "no route")

        route = mock.patch.multiple(
            "rollcall._internal.connection.route",
            look_up=look_up,
            _source_address=source_address,
            proxy_for=lambda _: None if proxy == "none" else mock.Mock(address=f"{proxy}:3128"),
        )
        with route, mock.patch("socket.gethostname", return_value="gw"):
            self.assertEqual(expected, local_address([f"{name}:8090" for name in gateways.split()], TIMEOUT))

    @cases("session-listeners")
    # A heartbeat that timed out would cause an outage, and could lose the only reply that reports the event.
    @mock.patch("rollcall._internal.session.session_loop._MIN_CALL_TIMEOUT", TIMEOUT)
    def test_session_whose_listener_raises_continues_or_ends(self, event, thrown, state):
        gateway, listener = self.gateway(), mock.create_autospec(SessionListener, instance=True)
        session = self.client(gateway.target).register("10.0.0.1", 5000, listener=listener)
        listener.reset_mock()
        for name in ("registered", "lease_lost", "outage", "recovered", "replaced", "evicted"):
            getattr(listener, name).side_effect = THROWN[thrown]
        if event == "outage":
            gateway.refuse("ABORTED")
        else:
            gateway.ended = pb.SessionEnd.Value(f"SESSION_END_{event.upper()}")
        session._heartbeat_interval = 0.02
        eventually(lambda: listener.method_calls, "a callback")
        gateway.recover()
        if not session.state.is_terminal:
            await_heartbeats(session, 2)
        self.assertEqual(state, session.state.value)

    def test_exit_on_the_registering_thread_propagates_and_removes_the_node(self):
        gateway, listener = self.gateway(), mock.Mock(**{"registered.side_effect": SystemExit})
        with self.assertRaises(SystemExit):
            self.client(gateway.target).register("10.0.0.1", 5000, listener=listener)
        self.assertIsInstance(gateway.requests[-1], pb.RemoveNodeRequest)

    def test_legacy_callback_that_exits_stops_neither_the_next_callback_nor_the_session(self):
        gateway = self.gateway()
        client = GRPCGatewayClient("localhost", gateway.port, TIMEOUT, credentials=str(self.files.node(1)))
        self.resources.callback(client.shutdown)
        client.on_heartbeat_failure, client.on_connection_lost = mock.Mock(side_effect=SystemExit), mock.Mock()
        client.register_node(1, "10.0.0.1", 5000, [])
        gateway.refuse("ABORTED")
        client.heartbeat_interval = 0.02
        eventually(lambda: client.on_connection_lost.called, "the second callback")
        before = client.last_heartbeat
        gateway.recover()
        eventually(lambda: client.last_heartbeat != before, "a heartbeat")

    def test_legacy_callback_that_raises_does_not_change_the_result(self):
        gateway = self.gateway()
        client = GRPCGatewayClient("localhost", gateway.port, TIMEOUT, credentials=str(self.files.node(1)))
        self.resources.callback(client.shutdown)
        client.on_registration_success = mock.Mock(side_effect=ValueError)
        client.on_registration_failure = client.on_connection_lost = mock.Mock(side_effect=KeyError)
        client.on_heartbeat_failure = mock.Mock(side_effect=KeyError)
        with self.assertLogs("rollcall.legacy", "ERROR"):
            self.assertIsNotNone(client.register_node(1, "10.0.0.1", 5000, []))
        gateway.refuse("PERMISSION_DENIED")
        self.assertIsNone(client.get_nodes())
        self.assertIsNone(client.heartbeat())
        self.assertIsNone(client.register_node(1, "10.0.0.1", 5000, []))

    @cases("watch-listeners")
    def test_watch_whose_listener_raises_continues(self, thrown):
        gateway = self.gateway()
        gateway.watch_messages.put(pb.WatchNodesResponse(snapshot=pb.WatchSnapshot(complete=True)))
        gateway.watch_messages.put(_change("7=active"))
        listener = mock.create_autospec(WatchListener, instance=True)
        listener.view_changed.side_effect = THROWN[thrown]
        watch = self.client(gateway.target).watch(listener=listener)
        eventually(lambda: listener.view_changed.call_count == 2, "the second view")
        self.assertEqual(([7], None), (list(listener.view_changed.call_args.args[0].nodes), watch.outage))

    def views(self, gateway):
        """Returns an iterator over the views that a listener receives."""
        views = queue.SimpleQueue()
        self.client(gateway.target).watch(listener=views.put)
        return iter(lambda: views.get(timeout=TIMEOUT), None)

    def test_r2_listener_receives_each_change_of_staleness_but_no_unchanged_view(self):
        gateway, listener = self.gateway(), mock.create_autospec(WatchListener, instance=True)
        gateway.watch_messages.put(pb.WatchNodesResponse(snapshot=pb.WatchSnapshot(complete=True)))
        for age in (0, 7000, 8000, 0):
            gateway.watch_messages.put(pb.WatchNodesResponse(progress=pb.WatchProgress(), state_age_ms=age))
        client = self.client(gateway.target)
        client._reads.leave_if_stale = lambda *_: False
        watch = client.watch(listener=listener)
        eventually(lambda: len(listener.method_calls) >= 3, "three events")
        expected = [mock.call.view_changed(watch.view), mock.call.staleness_changed(7), mock.call.staleness_changed(0)]
        self.assertEqual(expected, listener.method_calls)

    def test_lost_lease_is_reported_once_and_only_for_an_expired_or_unknown_session(self):
        for cause, count in (("EXPIRED", 1), ("UNKNOWN", 1), ("RESET", 0)):
            gateway, listener = self.gateway(), mock.create_autospec(SessionListener, instance=True)
            session = _register_without_thread(self.client(gateway.target), listener=listener)
            gateway.registration_failures = ["ABORTED"]
            for step in (session._loop._step, session._heartbeat):
                gateway.ended = pb.SessionEnd.Value(f"SESSION_END_{cause}")
                step()
                self.assertEqual(count, listener.lease_lost.call_count, cause)

    @cases("invalid-details")
    def test_client_checks_the_details_itself(self, field, value, outcome):
        details = Details(NodeDescription.of(("10.0.0.1", 5000), (), None, True))
        with self.assertRaises(ValueError) if outcome == "invalid" else contextlib.nullcontext():
            details.change(**details_of(field, value))
        self.assertEqual(outcome == "valid", details.is_pending)

    @e2e
    @cases("unresponsive-addresses")
    def test_first_operation_with_an_unresponsive_address_succeeds(self, operation, addresses):
        # A short timeout keeps the test fast. If the machine is too slow for it, a new client gets a longer one.
        for timeout in (0.2, 0.6, 2, 6):
            with contextlib.suppress(GatewayError):
                return self.perform(operation, addresses, timeout)
        return self.perform(operation, addresses, 18)

    def listen(self, kind, timeout):
        if kind == "silent":
            return self.resources.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        gateway = self.gateway()
        gateway.delay = {"stalled": None, "slow": 0.7 * timeout}.get(kind, 0)
        if kind == "refusing":
            gateway.refuse("UNAVAILABLE")
        return gateway.port

    def perform(self, operation, addresses, timeout):
        # The addresses of a name differ in their ports, because not every system has several loopback addresses. The
        # name leads gRPC to the first address. The gateway's certificate does not contain the IPv4-mapped form, so a
        # client that verified the address instead of the name would fail.
        hosts = [[self.listen(kind, timeout) for kind in host.split(" + ")] for host in addresses.split(", ")]
        resolved = {ports[0]: [f"[::ffff:127.0.0.1]:{port}" for port in ports] for ports in hosts}
        self.resources.enter_context(
            mock.patch("rollcall._internal.base.hosts.resolve", lambda _, port: resolved.get(port, []))
        )
        client = self.client(*(f"localhost:{port}" for port in resolved), timeout=timeout)
        if operation == "watch":
            watch = client.watch()
            eventually(lambda: watch.view, "the snapshot")
        elif operation == "register":
            client.register("10.0.0.1", 5000, timeout=0)
        else:
            {"read": client.nodes, "write": lambda: client.evict(8)}[operation]()

    def test_reset_names_the_epoch_that_it_ends(self):
        """A reset is repeated at the next address like any other write, so it must not apply to a later epoch."""
        gateway = self.gateway()
        self.client(gateway.target).reset_bootstrap("test", epoch=7)
        self.assertEqual(pb.ResetBootstrapRequest(reason="test", epoch=7), gateway.requests[-1])

    def test_b5_higher_epoch_that_another_thread_sees_during_a_registration_is_not_lost(self):
        gateway = self.gateway()
        client = self.client(gateway.target)

        def read_a_higher_epoch(_):
            with mock.patch.dict(gateway.state, epoch=3):
                client.stats()

        with mock.patch.object(Schedule, "step_in") as schedule:
            _register_without_thread(client, listener=mock.Mock(registered=read_a_higher_epoch))
        self.assertEqual(mock.call(0.0), schedule.call_args)

    @cases("failed-updates")
    def test_session_whose_update_failed_registers_again(self, update_refusal, registration_refusal, details):
        gateway = self.gateway()
        listener = mock.create_autospec(SessionListener, instance=True)
        session = _register_without_thread(self.client(gateway.target), listener=listener)
        _refuse(gateway, *update_refusal.split())
        session.update(address=("10.0.0.1", 9000))
        session._loop.updates.worker.attempt()
        self.assertEqual((9000, SessionState.REGISTERED), (gateway.requests[-1].port, session.state))
        session._loop._schedule.state = SessionState.REJOINING
        if registration_refusal:
            _refuse(gateway, *registration_refusal.split())
            session._loop._step()
        gateway.recover()
        session._loop._step()
        self.assertIs(SessionState.REGISTERED, session.state)
        self.assertEqual({"old": 5000, "new": 9000}[details], gateway.requests[-1].port)
        self.assertEqual(int(details == "old"), listener.update_refused.call_count)

    @cases("lost-first-replies")
    def test_first_registration_whose_session_ends_before_the_retry(self, event, addresses, outcome):
        gateway = self.gateway()
        gateway.registration_failures = ["DEADLINE_EXCEEDED", "FAILED_PRECONDITION"]
        targets = [gateway.target, f"127.0.0.1:{gateway.port}"][: int(addresses)]
        gateway.ended = pb.SessionEnd.Value(f"SESSION_END_{event.upper()}")
        try:
            result = self.client(*targets).register("10.0.0.1", 5000, timeout=TIMEOUT).state.value
        except GatewayError as e:
            result = e.code
        self.assertEqual(outcome, result)
        self.assertEqual(2 if outcome == "registered" else 1, len({sent.incarnation for sent in gateway.requests}))

    @cases("serialized-errors")
    def test_error_survives_pickling(self, code, reason, seconds):
        gateway = self.gateway()
        _refuse(gateway, code, reason, seconds)
        with self.assertRaises(GatewayError) as raised:
            self.client(gateway.target).stats()
        copy = pickle.loads(pickle.dumps(raised.exception))
        self.assertEqual((code, reason, float(seconds)), (copy.code, copy.reason, copy.retry_after))
        self.assertEqual((str(raised.exception), vars(raised.exception)), (str(copy), vars(copy)))

    @needs("openssl", "openssl")
    def test_gateway_with_an_underscore_in_its_name_is_verified(self):
        certs = Path(self.resources.enter_context(tempfile.TemporaryDirectory()))
        (certs / "gateway").mkdir()
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=gateway"
        command += " -addext subjectAltName=DNS:gateway_1 -keyout key.pem -out cert.pem"
        subprocess.run(command.split(), cwd=certs / "gateway", check=True, capture_output=True)
        gateway = self.resources.enter_context(contextlib.closing(FakeGateway(mock.Mock(certs=certs))))
        files = NodeCredentials.from_directory(self.files.node(1), ca_certificates=certs / "gateway" / "cert.pem")
        with GatewayClient(gateway.target, files, server_name="gateway_1", timeout=TIMEOUT) as client:
            self.assertEqual([], client.nodes())
        with GatewayClient(gateway.target, files, server_name="gateway_2", timeout=TIMEOUT) as client:
            self.assertRaisesRegex(GatewayError, "not valid for the name gateway_2", client.nodes)

    @cases("retry-delays")
    def test_refusal_is_retried_within_the_range(self, caller, lease, code, requested, minimum, maximum):
        gateway = self.gateway()
        gateway.lease = int(lease)
        client = self.client(gateway.target)
        if caller == "session":
            session = _register_without_thread(client)
            gateway.refuse(code, requested)
            loop = session._loop
            limit = mock.patch.object(loop, "_call_timeout", return_value=TIMEOUT)
            with mock.patch.object(loop._schedule, "step_in") as wait, limit:
                loop._step()
        else:
            gateway.refuse(code, requested)
            wait = mock.Mock()
            with mock.patch.object(WatchStream, "_sleep", lambda watch, *delay: (wait(*delay), watch.close())):
                # Iterating would raise a permanent refusal, unless the watch happened to close first.
                self.resources.enter_context(client.watch())
                eventually(lambda: wait.call_args, "the watch to delay its retry")
        self.assertTrue(float(minimum) <= wait.call_args.args[0] <= float(maximum), wait.call_args)

    @cases("changed-timing")
    def test_session_follows_a_changed_timing(self, heartbeats, lease, minimum, maximum):
        gateway = self.gateway()
        gateway.serves_streams = heartbeats == "stream"
        session = _register_without_thread(self.client(gateway.target))
        session._loop._step()
        gateway.state = {"heartbeat_interval_ms": int(lease) * 100, "node_timeout_ms": int(lease) * 1000}
        with mock.patch.object(session._loop._schedule, "step_in") as wait:
            session._loop._step()
        self.assertTrue(float(minimum) <= wait.call_args.args[0] <= float(maximum), wait.call_args)
        self.assertEqual(float(lease), session.registration.node_timeout)
        self.assertEqual(gateway.serves_streams, gateway.streamed_heartbeats > 0)

    @cases("heartbeat-grid")
    def test_t3_wall_clock_only_chooses_among_the_delays_within_the_jitter(self, interval, clock, expected):
        delays = {grid.delay(float(interval), float(clock)) for _ in range(200)}
        self.assertTrue(0.9 * float(interval) <= min(delays) and max(delays) <= 1.1 * float(interval), delays)
        if expected == "any":
            self.assertGreater(len(delays), 100)
        else:
            self.assertEqual(list(map(float, expected.split())), sorted(round(delay, 3) for delay in delays))

    @cases("confirmed-views")
    def test_r2_heartbeat_confirms_an_idle_view(self, revision, state_age, confirms):
        gateway = self.gateway()
        gateway.state = {"revision": 1, "epoch": 2}
        client = self.client(gateway.target)
        session, watch = _register_without_thread(client), client.watch()
        eventually(lambda: watch.view, "the snapshot")
        gateway.state.update(revision=1 if revision == "same" else 2, state_age_ms=int(state_age) * 1000)
        before = time.monotonic()
        session._loop._step()
        with mock.patch("rollcall._internal.watch.watch.time", monotonic=lambda: before):
            self.assertEqual(confirms == "true", watch.age < 0)  # Negative if the view was confirmed after "before".

    def test_heartbeat_follows_each_registration_and_update_immediately(self):
        gateway = self.gateway()
        session = _register_without_thread(self.client(gateway.target))
        loop = session._loop
        self.assertLessEqual(loop._schedule._next_step_at, time.monotonic())
        with mock.patch.object(loop._schedule, "step_in") as wait:
            loop._step()
            self.assertGreater(wait.call_args.args[0], 0)
            session.update(metadata={"zone": "b"})
            loop.updates.worker.attempt()
            self.assertEqual(0, wait.call_args.args[0])
            # A session that ends at its first heartbeat must not cause a busy loop.
            for is_immediate in (True, False):
                gateway.ended = pb.SESSION_END_EXPIRED
                loop._step()
                self.assertEqual(is_immediate, wait.call_args.args[0] == 0)

    @cases("combined-delays")
    def test_call_that_fails_everywhere_reports_the_longest_delay(self, first, second, reported):
        gateways = [self.gateway(), self.gateway()]
        for gateway, requested in zip(gateways, (first, second)):
            gateway.refuse("UNAVAILABLE", requested)
        with self.assertRaises(GatewayError) as raised:
            self.client(*(gateway.target for gateway in gateways)).stats()
        self.assertEqual(float(reported), raised.exception.retry_after)

    @cases("malformed-details")
    def test_refusal_with_malformed_details_keeps_its_code(self, details):
        gateway = self.gateway()
        gateway.refuse("ABORTED", details=bytes.fromhex(details))
        with self.assertRaises(GatewayError) as raised:
            self.client(gateway.target).stats()
        self.assertEqual(("ABORTED", None), (raised.exception.code, raised.exception.reason))

    @cases("views")
    def test_view_offers_live_nodes_by_default(self, snapshot, change, live, every):
        gateway = self.gateway()
        nodes = [_node(node) for node in snapshot.split(", ")]
        gateway.watch_messages.put(pb.WatchNodesResponse(snapshot=pb.WatchSnapshot(nodes=nodes, complete=True)))
        gateway.watch_messages.put(_change(change))
        view = next(view for view in self.client(gateway.target).watch() if view.revision.number == 1)
        node_id, status = change.split("=")
        self.assertEqual(status.replace("paused", "other"), f"{view.all_nodes[int(node_id)].status}")
        self.assertEqual(f"[{live}]", str(sorted(view.nodes)))
        self.assertEqual(f"[{every}]", str(sorted(view.all_nodes)))

    @cases("unknown-changes")
    def test_unknown_change_is_skipped_and_advances_the_revision(self, messages, delivered):
        gateway = self.gateway()
        gateway.watch_messages.put(pb.WatchNodesResponse(snapshot=pb.WatchSnapshot(complete=True)))
        revision = 0
        for message in messages.split(", "):
            changes = pb.WatchChanges()
            for kind in message.split(" + "):
                revision += 1
                changes.changes.add(revision=revision, node=_node("1=active") if kind == "node" else None)
            gateway.watch_messages.put(pb.WatchNodesResponse(revision=revision, changes=changes))
        for number, view in zip(["0", *delivered.split(", ")], self.views(gateway)):
            self.assertEqual((int(number), None, None), (view.revision.number, view.leader_id, view.bootstrap_node_id))
        self.assertEqual(([1], 1), (list(view.nodes), len(gateway.requests)))

    @cases("other-branches")
    def test_progress_on_another_branch_is_a_gap_unless_the_namespace_is_empty(self, revision, needs_snapshot):
        gateway = self.gateway()
        at = int(revision)
        changes = pb.WatchChanges(changes=[pb.WatchChange(revision=at + 1, node=_node("1=active"))])
        put = gateway.watch_messages.put
        put(pb.WatchNodesResponse(revision=at, branch=1, snapshot=pb.WatchSnapshot(complete=True)))
        put(pb.WatchNodesResponse(revision=at, branch=2, progress=pb.WatchProgress()))
        put(pb.WatchNodesResponse(revision=at + 1, branch=2, changes=changes))
        views = self.views(gateway)
        self.assertEqual(at, next(views).revision.number)
        expected = ([], 2) if needs_snapshot == "true" else ([1], 1)
        self.assertEqual(expected, (list(next(views).nodes), len(gateway.requests)))

    @cases("leader-ids")
    def test_leader_id_distinguishes_node_zero_from_no_leader(self, legacy_id, explicit_id, leader):
        gateway = self.gateway()
        gateway.state = {"leader_id": int(legacy_id), **({"leader_node_id": int(explicit_id)} if explicit_id else {})}
        self.assertEqual(int(leader) if leader else None, self.client(gateway.target).stats().leader_id)

    @cases("read-positions")
    def test_r1_reads_and_watches_send_the_highest_position(self, replies, position):
        gateway = self.gateway()
        client = self.client(gateway.target)
        for reply in replies.split(", "):
            gateway.state = _position(reply)
            client.evict(8)
        expected = _position(position) if position else {}
        gateway.state.update(expected)
        gateway.requests.clear()
        for read in (client.nodes, client.leader, client.stats, lambda: next(iter(client.watch()))):
            read()
        self.assertEqual([pb.Position(**expected)] * 4, [request.not_before for request in gateway.requests])

    @cases("ignored-positions")
    def test_r1_read_whose_position_is_ignored_tries_other_targets_and_then_resyncs(self, revisions, result):
        gateways = [self.gateway_in(f"{revision}@0") for revision in revisions.split(", ")]
        client = self.client(*(gateway.target for gateway in gateways))
        with mock.patch.dict(gateways[0].state, revision=5):
            client.evict(8)
        self.assertEqual(int(result), client.leader().revision.number)
        before = sum(len(gateway.requests) for gateway in gateways)
        client.leader()
        self.assertEqual(before + 1, sum(len(gateway.requests) for gateway in gateways))

    def gateway_in(self, state):
        gateway = self.gateway()
        if state == "behind":
            _refuse(gateway, "UNAVAILABLE", "GATEWAY_BEHIND")
        else:
            revision, age = map(int, state.split("@"))
            gateway.state = {"registry_id": "a", "revision": revision, "state_age_ms": age * 1000}
        return gateway

    def client_of_gateways(self, text):
        resolved, balanced, self.gateways = {}, {}, []
        for target in text.split(", "):
            gateways = [self.gateway_in(state) for state in re.split(" [+~] ", target)]
            self.gateways += gateways
            ports = [gateway.port for gateway in gateways]
            resolved[ports[0]] = [f"127.0.0.1:{port}" for port in ports] if "+" in target else []
            if "~" in target:
                balanced[f"dns:///localhost:{ports[0]}"] = itertools.cycle(f"localhost:{port}" for port in ports)

        def dial(address, *options, secure_channel=grpc.secure_channel):
            return secure_channel(next(balanced[address]) if address in balanced else address, *options)

        self.resources.enter_context(
            mock.patch("rollcall._internal.base.hosts.resolve", lambda _, port: resolved.get(port, []))
        )
        self.resources.enter_context(mock.patch("grpc.secure_channel", dial))
        return self.client(*(f"localhost:{port}" for port in resolved))

    @e2e
    @cases("stale-gateways")
    def test_r2_client_moves_to_the_freshest_gateway(self, operation, gateways, age):
        client = self.client_of_gateways(gateways)
        if operation == "watch":
            watch = client.watch()
            eventually(lambda: watch.view and int(age) <= watch.age < int(age) + 50, "a view of that age")
            return
        if operation == "retry":
            self.assertRaisesRegex(GatewayError, "GATEWAY_BEHIND", client.leader)
        reads = (client.leader, client.nodes, client.stats, client.health)
        self.assertEqual([int(age)] * 4, [read().age for read in reads])

    @cases("moved-watches")
    @mock.patch("rollcall._internal.concurrent.backoff.INITIAL_BACKOFF", 0.01)
    def test_watch_follows_the_calls_to_another_gateway(self, gateways, fault):
        def has_moved():
            with contextlib.suppress(GatewayError):
                client._calls.call(GET_STATS, pb.GetStatsRequest(), next(timeouts))
            return watch.view.revision.number == 2

        client, timeouts = self.client_of_gateways(gateways), itertools.count(0.1, 0.02)
        watch = client.watch()
        eventually(lambda: watch.view, "the snapshot")
        if fault == "stalled":
            self.gateways[0].delay = None
        else:
            _refuse(self.gateways[0], "UNAVAILABLE", "NOT_OWNER")
        eventually(has_moved, "the second gateway's view")

    def test_watch_moves_only_to_a_gateway_that_serves_calls_and_no_connection_closes(self):
        client, moved = self.client_of_gateways("1@0, 2@0"), mock.Mock()
        with client._connections.preferred() as first:
            first.track_stream(mock.Mock(), moved)
        client.stats()
        _refuse(self.gateways[0], "UNAVAILABLE", "NOT_OWNER")
        self.gateways[1].refuse("RESOURCE_EXHAUSTED")
        self.assertRaisesRegex(GatewayError, "RESOURCE_EXHAUSTED", client.stats)
        moved.set.assert_not_called()
        self.gateways[1].recover()
        client.stats()
        self.assertEqual((True, False), (moved.set.called, first.is_retired))

    def test_a_watch_that_returns_to_its_first_gateway_reports_no_outage(self):
        client = self.client_of_gateways("behind, 2@0")
        client.leader()
        listener = mock.Mock(spec=WatchListener)
        watch = client.watch(listener=listener)
        watch.wait_for_view(lambda view: view.revision.number == 2, timeout=TIMEOUT)
        self.gateways[0].recover()
        self.gateways[0].state = {"registry_id": "a", "revision": 3, "state_age_ms": 0}

        client._connections._failback_timer.cancel()
        with mock.patch("rollcall._internal.connection.calls._HEALTH_CHECK_TIMEOUT", TIMEOUT):
            client._connections._try_failback()

        watch.wait_for_view(lambda view: view.revision.number == 3, timeout=TIMEOUT)
        listener.outage.assert_not_called()

    def test_failback_does_not_keep_checking_a_failed_connection(self):
        client = self.client_of_gateways("1@0 ~ 3@0, 2@0")
        _refuse(self.gateways[0], "UNAVAILABLE", "NOT_OWNER")
        for _ in range(2):
            self.assertEqual(2, client.leader().revision.number)
            client._connections._failback_timer.cancel()
            with mock.patch("rollcall._internal.connection.calls._HEALTH_CHECK_TIMEOUT", TIMEOUT):
                client._connections._try_failback()
        self.assertEqual(3, client.leader().revision.number)

    @cases("stale-everywhere")
    def test_r2_client_with_only_stale_targets_searches_rarely_and_finds_a_recovery(self, duration, minimum, maximum):
        first, second = self.gateway_in("1@60"), self.gateway_in("1@58")
        self.resources.enter_context(mock.patch("rollcall._internal.base.hosts.resolve", return_value=[]))
        self.resources.enter_context(mock.patch("rollcall._internal.concurrent.backoff.jitter.uniform", return_value=1))
        client, clock = self.client(first.target, second.target), mock.Mock(return_value=0)
        client._reads._schedule = SearchSchedule(clock)
        for clock.return_value in range(int(duration)):
            self.assertEqual(60, client.leader().age)
        self.assertEqual(int(duration), len(first.requests))
        self.assertIn(len(second.requests), range(int(minimum), int(maximum) + 1))
        self.assertEqual({pb.GetLeaderRequest}, set(map(type, second.requests)))
        second.state["state_age_ms"] = 0
        clock.return_value += 36
        self.assertEqual(0, client.leader().age)

    def test_r2_client_does_not_fail_back_to_a_stale_gateway(self):
        first, second = self.gateway_in("1@60"), self.gateway_in("1@0")
        client = self.client(first.target, second.target)
        client.leader()
        client._connections._failback_timer.cancel()
        client._connections._try_failback()
        first.requests.clear()
        client.evict(8)
        self.assertEqual([], first.requests)


def details_of(field, value):
    """Returns the arguments of ``update`` for a row of the section invalid-details."""
    if "*" in value:
        unit, count = value.split("*")
        value = (chr(int(unit[2:], 16)) if unit.startswith("U+") else unit) * int(count)
    size = int(value) if value.isdigit() else 0
    names = [f"{number:02}" for number in range(min(size, 99))]
    metadata = {
        "key": {value: "a"},
        "value": {"a": value},
        "entries": dict.fromkeys(names, ""),
        "bytes": {name: "a" * ((size + index) // 32 - 2) for index, name in enumerate(names[:32])},
    }
    return {
        "address": (value if field == "host" else "10.0.0.1", 5000),
        "capabilities": {"capability": [value], "capabilities": names}.get(field, []),
        "metadata": metadata.get(field, {}),
    }


def _position(text):
    registry_id, branch, revision = text.split("/")
    return {"registry_id": registry_id, "branch": int(branch), "revision": int(revision)}


def _register_without_thread(client, **options):
    """Returns a session whose steps the test runs itself."""
    with mock.patch.object(SessionLoop, "_run"):
        session = client.register("10.0.0.1", 5000, **options)
        session._loop._thread.join()
    session._loop.updates.worker.close()
    return session


def _refuse(gateway, code, reason, retry_after=None):
    status = refusal_pb2.Status()
    info = refusal_pb2.ErrorInfo(reason=reason).SerializeToString()
    status.details.add(type_url="type.googleapis.com/google.rpc.ErrorInfo", value=info)
    gateway.refuse(code, retry_after, status.SerializeToString())


def _node(id_and_status):
    node_id, status = id_and_status.split("=")
    return pb.NodeInfo(node_id=int(node_id), status=status)


def _change(id_and_status):
    change = pb.WatchChange(revision=1, node=_node(id_and_status))
    return pb.WatchNodesResponse(revision=1, changes=pb.WatchChanges(changes=[change]))
