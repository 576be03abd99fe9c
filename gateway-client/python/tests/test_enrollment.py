"""Tests enrollment and renewal at a real gateway. RenewalIT in the system tests runs a Python node for minutes."""

import logging
import os
import queue
import socket
import ssl
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from fake_enrollment import SECRET, with_addresses
from harness import ROOT, TIMEOUT, DevCerts, Gateway, GatewayCase, await_heartbeats, eventually, long_form
from rollcall import GatewayClient, GatewayError, SessionState, enroll
from test_renewal import make_due, renew_now
from test_sessions import RecordingListener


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
        with self.assertRaises(GatewayError) as raised:
            enroll(token, self.directory("refused"), timeout=timeout)
        logging.info("%s", raised.exception)
        self.assertEqual(reason, raised.exception.reason, raised.exception)
        self.assertIn(fragment, str(raised.exception))
        self.assertEqual(["key.pem"], os.listdir(self.directory("refused")))
        return raised.exception

    def test_e4_only_a_revocation_ends_the_session_even_if_another_gateway_is_down(self):
        def session_after(verb, node):
            client = GatewayClient([self.gateway.target, "127.0.0.1:1"], self.enroll(self.token(), verb))
            self.addCleanup(client.close)
            session = client.register("10.0.0.1", 5000)

            def is_handshake_refused():
                try:
                    client.stats()
                except GatewayError as e:
                    return "refuses" in str(e)

            with session._loop._call_lock:  # A heartbeat on the open stream would reveal the removal instead.
                self.gateway.administer(f"/{self.name}/{verb}-nodes", nodes=[node], reason="test")
                eventually(is_handshake_refused, "the connection is closed")
                session._loop._step()
            return session

        self.assertIs(SessionState.REMOVED, session_after("revoke", "1").state)
        self.assertFalse(session_after("remove", "2").state.is_terminal)

    def test_a_node_enrolls_registers_and_restarts_with_its_old_token(self):
        token = self.token(identity="node/0")
        with ThreadPoolExecutor(3) as workers:
            (directory,) = set(workers.map(self.enroll, [token] * 3, ["node"] * 3))
        self.gateway.administer(f"/{self.name}/join-tokens/{token.split('.')[4]}/revoke", reason="no longer needed")
        issued = os.readlink(directory / "current")
        with GatewayClient(credentials=enroll(token, directory), timeout=TIMEOUT) as client:
            self.assertEqual(issued, os.readlink(directory / "current"))
            self.assertEqual((self.name, 0), (client.namespace, client.register("10.0.0.1", 5000).node_id))

    def test_each_refusal_has_its_own_message(self):
        expired = self.token(lifetime=1)
        expired_by = time.time() + 1
        used, revoked, exhausted, valid = self.token(), self.token(), self.token(node_ids="1-1"), self.token()
        self.enroll(used, "first")
        self.gateway.administer(f"/{self.name}/join-tokens/{revoked.split('.')[4]}/revoke", reason="leaked")
        self.assert_fails(used, "join_token_used", "used")
        self.assert_fails(revoked, "join_token_revoked", "revoked")
        self.assert_fails(exhausted, "no_free_node_id", "taken")
        self.assert_fails(valid[:-43] + SECRET, "join_token_unknown", "join token")
        with mock.patch("rollcall._enrollment.time", wraps=time) as clock:
            clock.time = lambda: time.time() + 600
            with mock.patch("rollcall._enrollment.retry_delay", return_value=TIMEOUT):
                self.assertTrue(self.assert_fails(valid, "clock_skew", "clock").is_transient)
        for port, evidence in ((self.gateway.port, "node port"), (self.gateway.console_port, "HTTP status")):
            self.assert_fails(with_addresses(valid, f"localhost:{port}"), None, evidence)
        eventually(lambda: time.time() > expired_by, "the token has expired")
        self.assert_fails(expired, "join_token_expired", "expired")
        self.enroll(valid, "refused")

    def test_a_session_and_a_watch_continue_through_renewals(self):
        token = self.token(max_uses=2)
        directories = [self.enroll(token, name) for name in ("node", "observer")]
        relay, listener, changes = self.relay(self.gateway), RecordingListener(), queue.SimpleQueue()
        with mock.patch("rollcall._renewal._POLL_INTERVAL", 0.02), mock.patch("rollcall._watch._log") as watch_log:
            node, observer = (self.client_of(directory, relay.target) for directory in directories)
            session = node._register_eligible("10.0.0.1", 5000, listener=listener)
            session.heartbeat_interval = 0.05
            watch = observer.watch()
            watcher = threading.Thread(target=lambda: [changes.put(change) for change in watch])
            watcher.start()
            self.addCleanup(watcher.join)
            self.addCleanup(watch.close)
            incarnation = changes.get(timeout=TIMEOUT).view.nodes[1].incarnation
            for term in range(1, 4):
                for directory in directories:
                    renew_now(directory)
                self.assertTrue(session.report_leader(1, term).accepted)
                change = changes.get(timeout=TIMEOUT)
                while change.kind == "bootstrap":
                    change = changes.get(timeout=TIMEOUT)
                self.assertEqual(("leader", term), (change.kind, change.view.term))
                eventually(lambda: relay.accepted == 2 + 2 * term, "both clients use the new certificate")
                await_heartbeats(session, 2)
        eventually(lambda: relay.connections == 2, "the earlier connections have closed")
        self.assertEqual([], watch_log.mock_calls, "the watch reports no outage and no resync")
        self.assertEqual(["registered"], listener.events)
        self.assertEqual([(incarnation, "active")], [(each.incarnation, each.status) for each in observer.nodes()])

    def test_renewals_between_two_heartbeats_do_not_count_as_broken_streams(self):
        directory = self.enroll(self.token(), "node")
        with mock.patch("rollcall._renewal._POLL_INTERVAL", 0.02), mock.patch("rollcall._heartbeats._log") as log:
            session = self.client_of(directory, self.gateway.target).register("10.0.0.1", 5000)
            session.heartbeat_interval = 600
            await_heartbeats(session, 1)
            for _ in range(3):
                before = session.last_response_at
                renew_now(directory)
                eventually(lambda: session.last_response_at != before, "the stream has reopened")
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
                ((_, uri),) = tls.getpeercert()["subjectAltName"]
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
            rollcall("nodes", "--credentials", directory)
            self.client_of(directory, self.gateway.target).stats()

    @long_form
    def test_a_wrong_master_key_is_reported(self):
        files = DevCerts("alpha")
        gateway = Gateway(files, *files.enrollment_options())
        self.addCleanup(gateway.kill)
        self.use(gateway)
        token = self.token()
        with self.killed(gateway):
            files.enrollment_options()
        token = with_addresses(token, f"localhost:{gateway.enroll_port}")
        self.assert_fails(token, "wrong_master_key", "master key", timeout=10)
