"""Each cause of a failure: the message names cause, target and file, and tells an outage from what must be mended.

What the client finds in its own files, before it connects, is in test_offline.
"""

import shutil
import socket
import subprocess
import threading

from harness import TIMEOUT, GatewayCase, await_heartbeats, eventually, foreign_files, needs
from rollcall import GatewayClient, GatewayError, SessionState
from test_sessions import Heard

TRANSIENT, PERMANENT = True, False


class FaultTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.others = foreign_files()
        self.directory = self.files.copy_of_node(1, self._testMethodName, self.namespace)
        self.certificate = self.directory / "cert.pem"
        self.token = self.directory / "token.jwt"

    def fails(self, is_transient, *words, target=None, server_name=None, timeout=TIMEOUT):
        target = target or self.shared().target
        with GatewayClient(target, self.directory, server_name=server_name, timeout=timeout) as client:
            with self.assertRaises(GatewayError) as raised:
                # A client that retried a permanent fault would not return before the test times out.
                client.register("10.0.0.1", 5000, patience=0 if is_transient else 86_400)
        for word in (target, *words):
            self.assertIn(str(word), str(raised.exception))
        self.assertIs(is_transient, raised.exception.is_transient, str(raised.exception))
        self.assertIsNot(is_transient, raised.exception.needs_mending, str(raised.exception))

    def take(self, directory):
        """Has the node use another one's certificate and token."""
        for name in ("cert.pem", "key.pem", "token.jwt"):
            shutil.copy(directory / name, self.directory / name)

    def test_the_gateway_is_of_another_ca(self):
        shutil.copy(self.others.certs / "gateway" / "ca.pem", self.directory / "ca.pem")
        self.fails(PERMANENT, "shows a certificate of CA '", f"{self.directory / 'ca.pem'} does not hold that CA")

    def test_the_gateway_has_another_name(self):
        self.fails(PERMANENT, "certificate for another name than gateway.example", server_name="gateway.example")

    def test_the_nodes_certificate_is_of_another_ca(self):
        self.take(self.others.node(1, "t0"))
        self.fails(PERMANENT, f"refuses {self.certificate}")

    def test_the_namespace_is_not_served(self):
        self.take(self.others.node(1, "beta"))
        self.fails(PERMANENT, f"refuses {self.certificate}")

    @needs("openssl", "openssl")
    def test_the_certificate_is_revoked(self):
        gateway = self.shared()
        connected = self.client(1, gateway.target)
        connected.stats()
        issuer, work = self.files.certs / ".issuer" / self.namespace, self.directory
        (work / "index.txt").touch()
        (work / "ca.cnf").write_text(
            f"[ca]\ndefault_ca=own\n[own]\ndatabase={work}/index.txt\ndefault_md=sha256\ndefault_crl_days=1\n"
        )
        ca = ["openssl", "ca", "-config", f"{work}/ca.cnf"]
        ca += ["-cert", f"{issuer}/cert.pem", "-keyfile", f"{issuer}/key.pem"]
        for options in (["-revoke", str(self.certificate)], ["-gencrl", "-out", f"{work}/crl.pem"]):
            subprocess.run([*ca, *options], check=True, capture_output=True)
        configuration = self.files.certs / "gateway.yaml"
        bundle = f"    trust-bundle: {self.namespace}/ca.pem\n"
        configuration.write_text(configuration.read_text().replace(bundle, f"{bundle}    crl: {work}/crl.pem\n"))
        gateway.reload()
        eventually(lambda: _is_refused(connected), "the gateway has loaded the revocation list")
        self.fails(PERMANENT, f"refuses {self.certificate}", "revoked")

    def test_the_port_is_the_consoles(self):
        gateway = self.shared()
        console = f"localhost:{gateway.console_port}"
        self.fails(PERMANENT, f"this is the console; nodes connect to {gateway.target}", target=console)

    def test_the_port_is_not_tls(self):
        with _Plain(b"HTTP/1.1 400 Bad Request\r\n\r\n") as port:
            self.fails(PERMANENT, "does not speak TLS", target=f"localhost:{port}")

    def test_nothing_listens(self):
        with socket.socket() as held:
            held.bind(("127.0.0.1", 0))
            self.fails(TRANSIENT, "nothing listens", target=f"127.0.0.1:{held.getsockname()[1]}")

    def test_whatever_listens_says_nothing(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            target = f"127.0.0.1:{silent.getsockname()[1]}"
            self.fails(TRANSIENT, "nothing has answered there yet", target=target, timeout=1)

    def test_the_name_is_not_known(self):
        self.fails(TRANSIENT, "the name nowhere.invalid is not known", target="nowhere.invalid:8090")

    def test_the_token_is_another_nodes(self):
        shutil.copy(self.node(2) / "token.jwt", self.token)
        self.fails(PERMANENT, "UNAUTHENTICATED (TOKEN_FOREIGN)", "(expected: spiffe://", self.token)

    def test_a_node_id_that_is_not_the_certificates(self):
        with self.assertRaisesRegex(GatewayError, "PERMISSION_DENIED") as raised:
            self.client(1, self.shared().target).remove(2)
        self.assertTrue(raised.exception.needs_mending)

    def test_a_bad_field_is_named(self):
        with self.assertRaisesRegex(GatewayError, "INVALID_ARGUMENT.*port") as raised:
            self.client(1, self.shared().target).register("10.0.0.1", 70000)
        self.assertTrue(raised.exception.needs_mending)

    def test_a_fault_of_a_session_is_told_once_and_tried_again_when_a_file_changes(self):
        relay = self.relay(self.shared())
        heard = Heard()
        session = self.client_of(self.directory, relay.target).register("10.0.0.1", 5000, listener=heard)
        session.heartbeat_interval = 0.1
        authorities = self.directory / "ca.pem"
        good = authorities.read_bytes()
        shutil.copy(self.others.certs / "gateway" / "ca.pem", authorities)
        eventually(lambda: len(heard.events) == 2, "the fault is told")
        self.assertIn(f"{authorities} does not hold that CA", heard.events[1])
        attempts = relay.accepted
        other = self.client(2, self.shared().target).register("10.0.0.2", 5000)
        other.heartbeat_interval = 0.1
        await_heartbeats(other, 10)
        self.assertEqual((attempts, 2), (relay.accepted, len(heard.events)), "it is not tried at an outage's pace")
        authorities.write_bytes(good)
        eventually(lambda: heard.events[-1] == "back", "the session goes on")
        self.assertIs(SessionState.REGISTERED, session.state)


def _is_refused(client):
    try:
        client.stats()
    except GatewayError:
        return True
    return False


class _Plain:
    """A server that answers whatever it hears with these bytes."""

    def __init__(self, answer):
        self._answer = answer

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
                connection.sendall(self._answer)

    def __exit__(self, *_):
        self._listener.shutdown(socket.SHUT_RDWR)  # which ends accept()
        self._listener.close()
        self._thread.join()
