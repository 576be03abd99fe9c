"""Tests the errors that the client raises when a call fails.

Each message must name the cause, the gateway address and any credential file that caused the failure. Each error must
be classified correctly as transient or permanent.

test_offline covers the problems that the client detects in its own files before it connects.
"""

import shutil
import socket
import ssl
import subprocess
import threading
from unittest import mock

from harness import TIMEOUT, GatewayCase, await_heartbeats, e2e, eventually, needs, unchecked_text, untrusted_files
from rollcall import GatewayClient, GatewayError, SessionState
from test_sessions import RecordingListener

TRANSIENT, PERMANENT = True, False


class FaultTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.untrusted = untrusted_files()
        self.directory = self.files.copy_of_node(1, self._testMethodName, self.namespace)
        self.certificate = self.directory / "cert.pem"
        self.token = self.directory / "token.jwt"

    def assert_fails(self, is_transient, *fragments, target=None, server_name=None, timeout=TIMEOUT):
        target = target or self.shared().target
        with GatewayClient(target, self.directory, server_name=server_name, timeout=timeout) as client:
            with self.assertRaises(GatewayError) as raised:
                # The client must not retry a permanent failure. For such a failure, allow retries for a whole day, so
                # that the test hangs and fails if the client does retry.
                client.register("10.0.0.1", 5000, timeout=0 if is_transient else 86_400)
        for fragment in (target, *fragments):
            self.assertIn(str(fragment), str(raised.exception))
        self.assertIs(is_transient, raised.exception.is_transient, str(raised.exception))
        self.assertIsNot(is_transient, raised.exception._needs_intervention, str(raised.exception))

    def use_credentials(self, directory):
        """Replaces the node's certificate, key and token with those in the given directory."""
        for name in ("cert.pem", "key.pem", "token.jwt"):
            shutil.copy(directory / name, self.directory / name)

    def test_untrusted_gateway_certificate_is_permanent(self):
        shutil.copy(self.untrusted.certs / "gateway" / "ca.pem", self.directory / "ca.pem")
        ca_file = self.directory / "ca.pem"
        self.assert_fails(PERMANENT, "presented a certificate issued by CA '", f"{ca_file} does not contain that CA")

    def test_host_name_mismatch_is_permanent(self):
        self.assert_fails(PERMANENT, "is not valid for the name gateway.example", server_name="gateway.example")

    def test_untrusted_client_certificate_is_permanent(self):
        self.use_credentials(self.untrusted.node(1, "t0"))
        self.assert_fails(PERMANENT, f"refuses {self.certificate}")

    def test_unknown_namespace_is_permanent(self):
        self.use_credentials(self.untrusted.node(1, "beta"))
        self.assert_fails(PERMANENT, f"refuses {self.certificate}")

    @needs("openssl", "openssl")
    def test_i2_revoked_certificate_is_permanent_and_ends_the_session(self):
        gateway = self.shared()
        connected = self.client(1, gateway.target)
        session = connected.register("10.0.0.1", 5000)
        issuer, work = self.files.certs / ".issuer" / self.namespace, self.directory
        # The gateway refuses a list that drops the generated one's entry.
        (work / "index.txt").write_text("R\t491231000000Z\t200101000000Z\t01\tunknown\t/CN=revoked\n")
        (work / "ca.cnf").write_text(
            f"[ca]\ndefault_ca=own\n[own]\ndatabase={work}/index.txt\ndefault_md=sha256\ndefault_crl_days=1\n"
        )
        ca = ["openssl", "ca", "-config", f"{work}/ca.cnf"]
        ca += ["-cert", f"{issuer}/cert.pem", "-keyfile", f"{issuer}/key.pem"]
        for options in (["-revoke", str(self.certificate)], ["-gencrl", "-out", f"{work}/crl.pem"]):
            subprocess.run([*ca, *options], check=True, capture_output=True)
        (work / "crl.pem").replace(self.files.certs / self.namespace / "crl.pem")
        gateway.reload()
        eventually(lambda: _is_refused(connected), "the gateway has loaded the revocation list")
        self.assert_fails(PERMANENT, f"refuses {self.certificate}", "revoked")
        eventually(lambda: session._loop.send_heartbeat_soon() or session.state.is_terminal, "the session ends")
        self.assertIs(SessionState.EVICTED, session.state)

    def test_i2_alert_during_the_handshake_is_no_proof_of_a_revocation(self):
        alert = ssl.SSLError()
        alert.reason = "SSLV3_ALERT_CERTIFICATE_REVOKED"
        with mock.patch("rollcall._internal.connection.diagnosis._handshake", side_effect=alert):
            with self.assertRaisesRegex(GatewayError, "is revoked") as raised:
                self.client(1, "127.0.0.1:1").stats()
        self.assertIsNone(raised.exception.reason)

    def test_connecting_to_the_console_port_is_permanent(self):
        gateway = self.shared()
        console = f"localhost:{gateway.console_port}"
        hint = f"this is an HTTPS port, not the node port; nodes must connect to {gateway.target}"
        self.assert_fails(PERMANENT, hint, target=console)

    def test_connecting_to_the_enrollment_port_is_permanent(self):
        self.assert_fails(PERMANENT, "use the node port", target=f"localhost:{self.shared().enroll_port}")

    def test_plaintext_port_is_permanent(self):
        with _PlaintextServer(b"HTTP/1.1 400 Bad Request\r\n\r\n") as port:
            self.assert_fails(PERMANENT, "does not speak TLS", target=f"localhost:{port}")

    def test_connection_refused_is_transient(self):
        with socket.socket() as held:
            held.bind(("127.0.0.1", 0))
            self.assert_fails(TRANSIENT, "connection refused", target=f"127.0.0.1:{held.getsockname()[1]}")

    def test_unresponsive_server_is_transient(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            target = f"127.0.0.1:{silent.getsockname()[1]}"
            self.assert_fails(TRANSIENT, "did not respond in time", target=target, timeout=1)

    def test_unresolvable_host_is_transient(self):
        # A label has at most 63 characters, so the resolver refuses this name without a DNS query.
        host = "x" * 64 + ".invalid"
        self.assert_fails(TRANSIENT, f"the host name {host} cannot be resolved", target=f"{host}:8090")

    def test_token_of_another_node_is_permanent(self):
        shutil.copy(self.node(2) / "token.jwt", self.token)
        self.assert_fails(PERMANENT, "UNAUTHENTICATED (TOKEN_INVALID)", "(expected: spiffe://", self.token)

    def test_removing_another_node_is_denied(self):
        with self.assertRaisesRegex(GatewayError, "PERMISSION_DENIED") as raised:
            self.client(1, self.shared().target).evict(2)
        self.assertTrue(raised.exception._needs_intervention)

    @unchecked_text
    def test_invalid_argument_error_names_the_field(self):
        with self.assertRaisesRegex(GatewayError, "INVALID_ARGUMENT.*metadata values") as raised:
            self.client(1, self.shared().target).register("10.0.0.1", 5000, metadata={"override": "\u202e"})
        self.assertTrue(raised.exception._needs_intervention)

    @mock.patch(
        "rollcall._internal.concurrent.backoff._LONG_BACKOFF", 600
    )  # Only the changed file can trigger a retry in time.
    @e2e
    def test_permanent_session_failure_is_reported_once_and_retried_when_a_file_changes(self):
        relay = self.relay(self.shared())
        listener = RecordingListener()
        ca_file = self.directory / "ca.pem"
        good = ca_file.read_bytes()
        # Replace the file between two heartbeats, because a change during a failing call is a reason to retry it.
        with mock.patch("rollcall._internal.session.grid.delay", return_value=3600):
            session = self.client_of(self.directory, relay.target).register("10.0.0.1", 5000, listener=listener)
            eventually(lambda: not session._loop._awaits_first_heartbeat, "the first heartbeat")
            shutil.copy(self.untrusted.certs / "gateway" / "ca.pem", ca_file)
            session._loop.send_heartbeat_soon()
            eventually(lambda: len(listener.events) == 2, "the listener is notified of the failure")
        self.assertIn(f"{ca_file} does not contain that CA", listener.events[1])
        attempts = relay.accepted
        other = self.client(2, self.shared().target).register("10.0.0.2", 5000)
        other._heartbeat_interval = 0.1
        await_heartbeats(other, 10)
        self.assertEqual((attempts, 2), (relay.accepted, len(listener.events)), "no retry during the long backoff")
        ca_file.write_bytes(good)
        eventually(lambda: listener.events[-1] == "restored", "the session recovers")
        self.assertIs(SessionState.REGISTERED, session.state)


def _is_refused(client):
    try:
        client.stats()
    except GatewayError:
        return True
    return False


class _PlaintextServer:
    """A plaintext TCP server that responds to any input with fixed bytes."""

    def __init__(self, response):
        self._response = response

    def __enter__(self):
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._thread = threading.Thread(target=self._serve, daemon=True)
        self._thread.start()
        return self._listener.getsockname()[1]

    def _serve(self):
        while True:
            try:
                connection, _ = self._listener.accept()
            except OSError:
                return
            with connection:
                connection.recv(4096)
                connection.sendall(self._response)

    def __exit__(self, *_):
        self._listener.shutdown(socket.SHUT_RDWR)  # This unblocks accept().
        self._listener.close()
        self._thread.join()
