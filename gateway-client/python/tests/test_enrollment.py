"""Tests enrollment and renewal at a real gateway. RenewalIT in the system tests runs a Python node for minutes."""

import contextlib
import itertools
import logging
import math
import os
import queue
import socket
import ssl
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from fake_enrollment import SECRET, FakeEnrollment, with_addresses
from harness import (
    ROOT,
    TIMEOUT,
    DevCerts,
    Gateway,
    GatewayCase,
    await_heartbeats,
    cases,
    e2e,
    eventually,
    long_form,
    untrusted_files,
)
from rollcall import EnrollmentError, EpochFile, GatewayClient, GatewayError, SessionState, enroll
from rollcall._internal.enrollment.node_key import generate_key
from test_renewal import edit_state, make_due, renew_now
from test_sessions import RecordingListener


def contents(directory):
    return {path.name: path.read_bytes() for path in directory.glob("[a-z]*.*")}


@contextlib.contextmanager
def crash_at(step):
    """Lets ``step`` operations on the file system succeed. All later ones fail, so nothing is cleaned up."""
    steps = itertools.count()

    def crash(*_, **__):
        if next(steps) >= step:
            raise KeyboardInterrupt
        return mock.DEFAULT

    with contextlib.ExitStack() as patches, contextlib.suppress(KeyboardInterrupt):
        for name in ("mkdir", "fchmod", "fsync", "link", "unlink", "symlink", "replace"):
            patches.enter_context(mock.patch(f"os.{name}", wraps=getattr(os, name), side_effect=crash))
        yield


class EnrollmentTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.name = f"managed-{self.namespace}"
        self.use(self.shared())

    def use(self, gateway):
        self.gateway = gateway
        gateway.administer("", name=self.name)

    def token(self, **options):
        return self.gateway.administer(f"/{self.name}/join-tokens", **options)["token"]

    def directory(self, name):
        return self.files.directory / self.name / name

    def enroll(self, token, name):
        enroll(token, self.directory(name), timeout=TIMEOUT)
        return self.directory(name)

    def assert_fails(self, token, reason, fragment, timeout=TIMEOUT):
        with self.assertRaises(EnrollmentError) as raised:
            enroll(token, self.directory("refused"), timeout=timeout)
        logging.info("%s", raised.exception)
        self.assertEqual(reason, raised.exception.reason, raised.exception)
        self.assertIn(fragment, str(raised.exception))
        self.assertEqual(["key.pem"], os.listdir(self.directory("refused")))
        return raised.exception

    def test_e6_a_member_with_a_disk_refuses_an_ephemeral_identity(self):
        disk = EpochFile(self.directory("disk"))
        with GatewayClient(self.gateway.target, self.enroll(self.token(ephemeral=True), "ephemeral")) as client:
            with self.assertRaisesRegex(ValueError, "node 1 is ephemeral"):
                client.join("10.0.0.1", 5000, epoch_file=disk)
            client.join("10.0.0.1", 5000).close()
        with GatewayClient(self.gateway.target, self.enroll(self.token(), "permanent")) as client:
            client.join("10.0.0.2", 5000, epoch_file=disk).close()

    @e2e
    def test_e4_only_a_revocation_ends_the_session_even_if_another_gateway_is_down(self):
        def session_after(verbs, node):
            client = GatewayClient([self.gateway.target, "127.0.0.1:1"], self.enroll(self.token(), verbs[-1]))
            self.addCleanup(client.close)
            session = client.register("10.0.0.1", 5000)

            def is_handshake_refused():
                try:
                    client.stats()
                except GatewayError as e:
                    return "refuses" in str(e)

            with session._loop._call_lock:  # A heartbeat on the open stream would reveal the removal instead.
                for verb in verbs:
                    self.gateway.administer(f"/{self.name}/{verb}-nodes", nodes=[node], reason="test")
                eventually(is_handshake_refused, "the connection is closed")
                session._loop._step()
            return session

        self.assertIs(SessionState.EVICTED, session_after(["revoke"], "1").state)
        self.assertFalse(session_after(["evict", "remove"], "2").state.is_terminal)

    def test_a_node_enrolls_registers_and_restarts_with_its_old_token(self):
        token = self.token(identity="node/0")
        with ThreadPoolExecutor(3) as workers:
            (directory,) = set(workers.map(self.enroll, [token] * 3, ["node"] * 3))
        self.gateway.administer(f"/{self.name}/join-tokens/{token.split('.')[4]}/revoke", reason="no longer needed")
        issued = os.readlink(directory / "current")
        with GatewayClient(credentials=enroll(token, directory), timeout=TIMEOUT) as client:
            self.assertEqual(issued, os.readlink(directory / "current"))
            self.assertEqual((self.name, 0), (client.namespace, client.register("10.0.0.1", 5000).node_id))

    def uses(self, token):
        (tokens,) = self.gateway.administer(f"/{self.name}/join-tokens", "GET").values()
        return next(each["uses"] for each in tokens if each["id"] == token.split(".")[4])

    def enroll_at_earlier_installation(self, node_id, name):
        with contextlib.closing(FakeEnrollment(untrusted_files())) as old:
            old.uris = [f"spiffe://example.org/ns/{self.name}/node/{node_id}"]
            old.fields = {"identity": f"node/{node_id}", "enroll_addresses": [f"localhost:{self.gateway.enroll_port}"]}
            return self.enroll(old.token.replace(".alpha.", f".{self.name}."), name)

    @e2e
    @mock.patch("rollcall._internal.enrollment.update_check._INTERVAL", (86_400, 86_400))
    def test_a_heartbeat_learns_of_a_new_ca(self):
        directory = self.enroll(self.token(), "node")
        client = self.client_of(directory, self.gateway.target)
        session, bundle = client.register("10.0.0.1", 5000), (directory / "bundle.pem").read_text()
        self.gateway.administer(f"/{self.name}/rotate-ca")

        eventually(lambda: client._update_check._due_at != math.inf, "the schedule of the check")
        client._update_check._due_at = time.monotonic()  # The check's own call would be made only after a day.
        session._loop.heartbeat()

        eventually(lambda: (directory / "bundle.pem").read_text() != bundle, "the new CA")

    @e2e
    @cases("enroll-again")
    def test_enrolling_again(self, history, kind, expected):
        self.node_id = node_id = getattr(self, "node_id", 10) + 1
        node, events = f"node/{node_id}", (history or "").split()
        token = self.token(identity=node)
        if "reinstalled" in events:
            directory = self.enroll_at_earlier_installation(node_id, node)
        else:
            directory = self.enroll(token, node)
        actions = {
            "reinstalled": lambda: None,
            "revoked": lambda: self.gateway.administer(f"/{self.name}/revoke-nodes", nodes=[node], reason="test"),
            "forgotten": lambda: self.gateway.administer(f"/{self.name}/remove-nodes", nodes=[node], reason="test"),
            "replaced": lambda: self.enroll(self.token(identity=node), f"{node}-successor"),
            "moved": lambda: edit_state(directory, enroll_addresses=["localhost:1"], version="earlier"),
            "restored": lambda: (directory / "key.pem").write_bytes(generate_key()),
            "due": lambda: make_due(directory),
        }
        for event in events:
            actions[event]()
        if kind != "own":
            token = self.token(**{"same-id": {"identity": node}, "other-ids": {"node_ids": "1-2"}}.get(kind, {}))
        if kind == "unreachable":
            token = with_addresses(token, "localhost:1")
        elif kind == "retired-ca":
            token = token.replace(token.split(".")[3], "A" * 43)
        elif kind == "other-namespace":
            token = token.replace(f".{self.name}.", ".other.")
        before, uses = contents(directory), self.uses(token)

        try:
            with mock.patch("rollcall._internal.enrollment.enrollment._log") as log:
                enroll(token, directory, timeout=TIMEOUT, replace=kind in ("replace", "other-namespace"))
            self.assertIn(expected, ("unverified",) if log.warning.called else ("kept", "renewed", "enrolled"))
        except EnrollmentError as e:
            self.assertIn(expected, str(e).replace("enrolled", ""))

        self.assertEqual(uses + (expected == "enrolled"), self.uses(token))
        self.assertEqual(expected in ("renewed", "enrolled"), before != contents(directory))
        if expected in ("kept", "renewed", "enrolled"):
            with GatewayClient(credentials=directory, timeout=TIMEOUT) as client:
                self.assertEqual(node_id, client.register("10.0.0.1", 5000).node_id)

    @long_form
    def test_a_crash_at_any_step_of_a_replacement_leaves_the_old_or_the_new_files_and_costs_one_use(self):
        token, outcomes, finished = self.token(max_uses=100), set(), None
        for step in itertools.takewhile(lambda _: not finished, range(100)):
            directory = self.enroll_at_earlier_installation(100 + step, str(step))
            before = contents(directory)
            with crash_at(step):
                finished = enroll(token, directory, timeout=TIMEOUT, replace=True)
            changed = [name for name, content in before.items() if content != contents(directory)[name]]
            outcomes.add((self.uses(token) - step, len(changed)))
            with GatewayClient(credentials=enroll(token, directory, replace=True), timeout=TIMEOUT) as client:
                client.stats()
                self.assertEqual((100 + step, step + 1), (client.node_id, self.uses(token)))
        self.assertEqual({(0, 0), (1, 0), (1, 5)}, outcomes, "the token's uses and the changed files after a crash")

    def test_after_a_lost_reply_a_node_that_has_become_ephemeral_gets_its_new_certificate(self):
        directory, token = self.enroll(self.token(), "node"), self.token(ephemeral=True)
        self.gateway.administer(f"/{self.name}/remove-nodes", nodes=["node/1"], reason="test")
        with mock.patch("os.replace", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, self.enroll, token, "node")
        self.assertTrue(enroll(token, directory, timeout=TIMEOUT)._read().identity.is_ephemeral)

    def test_each_refusal_has_its_own_message(self):
        expired = self.token(lifetime="1s")
        expired_by = time.time() + 1
        used, revoked, exhausted, valid = self.token(), self.token(), self.token(node_ids="1-1"), self.token()
        self.enroll(used, "first")
        self.gateway.administer(f"/{self.name}/join-tokens/{revoked.split('.')[4]}/revoke", reason="leaked")
        self.assert_fails(used, "join_token_used", "used")
        self.assert_fails(revoked, "join_token_revoked", "revoked")
        self.assert_fails(exhausted, "no_free_node_id", "taken")
        self.assert_fails(valid[:-43] + SECRET, "join_token_unknown", "join token")
        with mock.patch("rollcall._internal.enrollment.enrollment.time", wraps=time) as clock:
            clock.time = lambda: time.time() + 600
            with mock.patch("rollcall._internal.enrollment.enrollment.backoff", return_value=TIMEOUT):
                self.assertTrue(self.assert_fails(valid, "clock_skew", "clock").is_transient)
        for port, evidence in ((self.gateway.port, "node port"), (self.gateway.console_port, "HTTP status")):
            self.assert_fails(with_addresses(valid, f"localhost:{port}"), "wrong_port", evidence)
        eventually(lambda: time.time() > expired_by, "the token has expired")
        self.assert_fails(expired, "join_token_expired", "expired")
        self.enroll(valid, "refused")

    def test_a_session_and_a_watch_continue_through_renewals(self):
        token = self.token(max_uses=2)
        directories = [self.enroll(token, name) for name in ("node", "observer")]
        relay, listener, views = self.relay(self.gateway), RecordingListener(), queue.SimpleQueue()
        with (
            mock.patch("rollcall._internal.enrollment.renewal._POLL_INTERVAL", 0.02),
            mock.patch("rollcall._internal.watch.watch._log") as watch_log,
        ):
            node, observer = (self.client_of(directory, relay.target) for directory in directories)
            session = node._register_eligible("10.0.0.1", 5000, listener=listener)
            session._heartbeat_interval = 0.05
            observer.watch(listener=views.put)
            incarnation = views.get(timeout=TIMEOUT).nodes[1].incarnation
            for term in range(1, 4):
                for directory in directories:
                    renew_now(directory)
                self.assertTrue(session.report_leader(1, term=term).accepted)
                view = views.get(timeout=TIMEOUT)
                while view.term == term - 1:
                    view = views.get(timeout=TIMEOUT)
                self.assertEqual((1, term), (view.leader_id, view.term))
                eventually(lambda: relay.accepted == 2 + 2 * term, "both clients use the new certificate")
                await_heartbeats(session, 2)
        eventually(lambda: relay.connections == 2, "the earlier connections have closed")
        self.assertEqual([], watch_log.mock_calls, "the watch reports no outage and no resync")
        self.assertEqual(["registered"], listener.events)
        self.assertEqual([(incarnation, "active")], [(each.incarnation, each.status) for each in observer.nodes()])

    @e2e
    def test_renewals_between_two_heartbeats_do_not_count_as_broken_streams(self):
        directory = self.enroll(self.token(), "node")
        with (
            mock.patch("rollcall._internal.enrollment.renewal._POLL_INTERVAL", 0.02),
            mock.patch("rollcall._internal.session.heartbeats._log") as log,
        ):
            session = self.client_of(directory, self.gateway.target).register("10.0.0.1", 5000)
            session._heartbeat_interval = 600
            await_heartbeats(session, 1)
            for _ in range(3):
                before = session._last_response_at
                renew_now(directory)
                eventually(lambda: session._last_response_at != before, "the stream has reopened")
        self.assertEqual([], log.mock_calls, "the session does not fall back to unary heartbeats")

    def test_nodes_authenticate_each_other_under_strict_verification(self):
        token = self.token(max_uses=2)

        def handshake(protocol, name, connection):
            directory = self.enroll(token, name)
            context = ssl.SSLContext(protocol)
            context.check_hostname = False  # The certificate names a SPIFFE ID, not a host.
            context.verify_mode = ssl.CERT_REQUIRED
            context.verify_flags |= ssl.VERIFY_X509_STRICT
            context.load_verify_locations(directory / "bundle.pem")
            context.load_cert_chain(directory / "cert.pem", directory / "key.pem")
            with context.wrap_socket(connection, server_side=protocol == ssl.PROTOCOL_TLS_SERVER) as tls:
                tls.sendall(b"x")
                tls.recv(1)
                (uri,) = (name for kind, name in tls.getpeercert()["subjectAltName"] if kind == "URI")
                return uri.partition("/ns/")[2]

        with ThreadPoolExecutor(2) as nodes:
            peers = nodes.map(handshake, (ssl.PROTOCOL_TLS_SERVER, ssl.PROTOCOL_TLS_CLIENT), "ab", socket.socketpair())
            self.assertEqual({f"{self.name}/node/1", f"{self.name}/node/2"}, set(peers))

    @long_form
    def test_python_and_java_renew_the_directories_of_each_other(self):
        def rollcall(*arguments):
            subprocess.run([ROOT / "scripts" / "rollcall", *arguments], check=True, stdout=subprocess.DEVNULL)

        token = self.token(max_uses=2)
        java, python = self.directory("java"), self.enroll(token, "python")
        rollcall("enroll", token, "--credentials", java)
        before = {directory: (directory / "cert.pem").read_text() for directory in (java, python)}
        make_due(java)
        with GatewayClient(credentials=enroll(token, java), timeout=TIMEOUT) as client:
            eventually(lambda: (java / "cert.pem").read_text() != before[java], "Python has renewed")
            client.stats()
        rollcall("enroll", "--credentials", python)
        self.assertNotEqual(before[python], (python / "cert.pem").read_text())
        for directory in (java, python):
            rollcall("node", "list", "--credentials", directory)
            self.client_of(directory, self.gateway.target).stats()

    @long_form
    def test_a_wrong_master_key_is_reported(self):
        files = DevCerts("alpha")
        gateway = Gateway(files, *files.enrollment_options())
        self.addCleanup(gateway.kill)
        self.use(gateway)
        token = self.token()
        with self.killed(gateway):
            files.replace_master_key()
        token = with_addresses(token, f"localhost:{gateway.enroll_port}")
        self.assert_fails(token, "wrong_master_key", "master key", timeout=10)
