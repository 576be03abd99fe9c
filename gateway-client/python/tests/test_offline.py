"""Tests that need no gateway: address parsing, target order and credential files."""

import base64
import os
import shutil
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from harness import e2e, needs, untrusted_files
from rollcall import CredentialsError, GatewayClient, GatewayError, NodeCredentials
from rollcall._internal.base.hosts import address, canonical
from rollcall._internal.connection.connections import preference_order
from rollcall._internal.credentials.certificate import certificates
from rollcall._internal.credentials.tokens import FileToken
from rollcall.torchrun._rendezvous import await_local_address


class AddressTest(unittest.TestCase):
    def test_addresses(self):
        self.assertEqual(("gateway.example", 8090), address("gateway.example"))
        self.assertEqual(("10.0.0.1", 9000), address("10.0.0.1:9000"))
        self.assertEqual(("::1", 9000), address("[::1]:9000"))
        self.assertEqual(("::1", 8090), address("[::1]"))

    def test_malformed_addresses_are_refused(self):
        for text in ("", ":8090", "a:", "a:0", "a:65536", "a:b", "[::1]x", "a:+1"):
            with self.subTest(text), self.assertRaisesRegex(ValueError, "expected: host:port"):
                address(text)


class PreferenceTest(unittest.TestCase):
    TARGETS = ["a:1", "b:1", "c:1", "d:1"]

    def test_the_order_is_the_same_in_every_client(self):
        """Verifies the order in which three nodes try the addresses. The Java client's test expects the same order."""
        targets = [canonical(text) for text in ("a.example", "b.example", "[fd00::7]:9000")]
        a, b, c = targets
        for node, expected in ((1, [b, a, c]), (2, [c, b, a]), (3, [a, c, b])):
            self.assertEqual(expected, preference_order(targets, f"spiffe://rollcall.dev/ns/alpha/node/{node}"))

    def test_nodes_spread_over_the_targets(self):
        first = [preference_order(self.TARGETS, f"node {number}")[0] for number in range(1000)]
        for target in self.TARGETS:
            self.assertGreater(first.count(target), 190, target)

    def test_nodes_of_a_failed_target_spread_over_the_remaining_targets(self):
        orders = [preference_order(self.TARGETS, f"node {number}") for number in range(1000)]
        second = [order[1] for order in orders if order[0] == "a:1"]
        for target in self.TARGETS[1:]:
            self.assertGreater(second.count(target), len(second) * 0.2, target)

    def test_the_order_in_which_targets_are_given_does_not_matter(self):
        self.assertEqual(preference_order(self.TARGETS, "x"), preference_order(self.TARGETS[::-1], "x"))


class ErrorTest(unittest.TestCase):
    def test_control_characters_from_a_server_are_escaped(self):
        error = GatewayError("CA 'Zürich\x1b[1m\r\n\x9b\u202e'", "UNAVAILABLE")
        self.assertEqual(r"CA 'Zürich\x1b[1m\r\n\x9b\u202e'", str(error))


class CredentialsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.files = untrusted_files()

    def setUp(self):
        self.directory = self.files.copy_of_node(1, self.id().rpartition(".")[2])

    def client(self):
        return GatewayClient("localhost:1", self.directory)

    def assert_refused(self, *fragments):
        with self.assertRaises(CredentialsError) as raised:
            self.client()
        for fragment in fragments:
            self.assertIn(fragment, str(raised.exception))

    def test_identity(self):
        with self.client() as client:
            self.assertEqual(("alpha", 1), (client.namespace, client.node_id))
        self.assertNotIn("PRIVATE KEY", repr(NodeCredentials.from_directory(self.directory)._read()))

    def test_tls_receives_only_the_certificates_that_were_checked(self):
        credentials = NodeCredentials.from_directory(self.directory)
        before = credentials._read()
        other = "".join(f"# {line}\n" for line in (self.files.certs / "beta" / "ca.pem").read_text().splitlines())
        for path in (credentials.certificate, credentials.ca_certificates):
            path.write_text(path.read_text() + other)
        self.assertEqual(before, credentials._read())

    @needs("openssl", "openssl")
    def test_e3_the_client_and_openssl_read_the_same_key_and_issuer(self):
        def openssl(*arguments, text=None):
            return subprocess.run(
                ["openssl", *arguments], input=text, capture_output=True, text=True, check=True
            ).stdout

        config = self.directory / "req.cnf"
        config.write_text("[req]\nstring_mask=pkix\n")  # This mask encodes the name as a BMPString.
        request = ("req", "-x509", "-config", config, "-utf8", "-subj", "/CN=Zürich", "-nodes", "-keyout", "-")
        for kind in (["rsa:2048"], ["ed25519"], ["ec", "-pkeyopt", "ec_paramgen_curve:P-384"]):
            (certificate,) = certificates(openssl(*request, "-newkey", *kind).encode())
            self.assertEqual("Zürich", certificate.issuer)
            key = openssl("x509", "-noout", "-pubkey", text=certificate.pem)
            self.assertEqual(base64.b64decode(key.split("-----")[2]), certificate.public_key_info)

    @e2e
    def test_the_local_address_follows_the_route_to_the_gateway(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6 loopback address (::1)")
        with GatewayClient("[::1]:1", self.directory) as client:
            self.assertEqual("::1", client.local_address())

    def test_the_local_address_follows_the_route_to_the_proxy(self):
        with GatewayClient("[::1]:1", self.directory) as client:
            with mock.patch.dict(os.environ, grpc_proxy="http://localhost:1", no_grpc_proxy=""):
                self.assertEqual("127.0.0.1", client.local_address())

    def test_a_torchrun_agent_waits_until_the_name_of_the_gateway_resolves(self):
        results = [socket.gaierror(), socket.gaierror(), socket.getaddrinfo("127.0.0.1", 1)]
        with self.client() as client, mock.patch("socket.getaddrinfo", side_effect=results), mock.patch("time.sleep"):
            self.assertRaisesRegex(GatewayError, "no route .*localhost:1", await_local_address, client, 0)
            self.assertEqual("127.0.0.1", await_local_address(client, 600))

    def test_development_directory_falls_back_to_the_shared_ca(self):
        with GatewayClient("localhost:1", self.files.node(2, "beta")) as client:
            self.assertEqual(("beta", 2), (client.namespace, client.node_id))

    def test_kubernetes_file_names_are_accepted(self):
        names = {"cert.pem": "tls.crt", "key.pem": "tls.key", "ca.pem": "ca.crt"}
        for name, alternative in names.items():
            shutil.copy(self.directory / name, self.directory / alternative)
        files = NodeCredentials.from_directory(self.directory)
        self.assertEqual(list(names), [files.certificate.name, files.key.name, files.ca_certificates.name])
        for name in names:
            os.remove(self.directory / name)
        with self.client() as client:
            self.assertEqual(1, client.node_id)

    def test_trailing_newline_in_the_token_file_is_ignored(self):
        token = self.directory / "token.jwt"
        token.write_text(token.read_text().strip() + "\r\n")
        with self.client():
            pass

    def test_partly_written_token_file_keeps_the_previous_token(self):
        token = FileToken(self.directory / "token.jwt")
        before = token.header()
        (self.directory / "token.jwt").write_text(before[1][7:40])
        self.assertEqual(before, token.header())

    def test_oversized_token_is_refused(self):
        (self.directory / "token.jwt").write_text(f"e30.{'e30' * 1400}.e30")
        self.assert_refused("token.jwt has a token of 4208 characters", "at most 4096")

    def test_error_names_a_missing_file(self):
        for name in ("cert.pem", "key.pem", "token.jwt"):
            with self.subTest(name):
                os.rename(self.directory / name, self.directory / "moved")
                self.assert_refused(str(self.directory / name), "No such file")
                os.rename(self.directory / "moved", self.directory / name)

    def test_error_names_a_file_with_invalid_content(self):
        for name, expected in (
            ("cert.pem", "contains no certificate"),
            ("ca.pem", "contains no certificate"),
            ("key.pem", "contains no private key"),
            ("token.jwt", "does not contain a token"),
        ):
            with self.subTest(name):
                original = (self.directory / name).read_bytes()
                (self.directory / name).write_text("invalid content")
                self.assert_refused(str(self.directory / name), expected)
                (self.directory / name).write_bytes(original)

    def test_the_key_of_another_certificate_is_refused(self):
        shutil.copy(self.files.node(2) / "key.pem", self.directory / "key.pem")
        self.assert_refused("key.pem does not match")

    @needs("openssl", "openssl")
    def test_an_expired_certificate_does_not_replace_a_working_one(self):
        client = self.client()
        self.addCleanup(client.close)
        self.write_certificate("spiffe://rollcall.dev/ns/alpha/node/1", "20200102000000Z")
        with self.assertLogs("rollcall", "WARNING") as logs:
            client._connections.reload()
        self.assertRegex(logs.output[0], "keeping the previous.*cert.pem expired at 2020-01-02 00:00:00 UTC")

    @needs("openssl", "openssl")
    def test_a_certificate_without_a_spiffe_id_is_refused(self):
        self.write_certificate("https://node.example/", "20990101000000Z")
        self.assert_refused(
            "cert.pem has no valid SPIFFE ID among its URI SANs: https://node.example/",
            "spiffe://DOMAIN/ns/NAMESPACE/node/ID",
        )

    def write_certificate(self, uri, not_after):
        """Self-signs a certificate for the node's key. Uses "openssl ca", which can set an arbitrary expiry date."""
        work = Path(tempfile.mkdtemp(dir=self.files.directory))
        (work / "index.txt").touch()
        (work / "ca.cnf").write_text(
            f"[ca]\ndefault_ca=own\n[own]\ndatabase={work}/index.txt\nnew_certs_dir={work}\nrand_serial=yes\n"
            f"default_md=sha256\npolicy=any\nx509_extensions=names\n[any]\ncommonName=supplied\n"
            f"[names]\nsubjectAltName=URI:{uri}\n"
        )
        key = str(self.directory / "key.pem")
        for command in (
            ["req", "-new", "-key", key, "-subj", "/CN=test", "-out", f"{work}/request.pem"],
            ["ca", "-batch", "-selfsign", "-config", f"{work}/ca.cnf", "-keyfile", key, "-in", f"{work}/request.pem"]
            + ["-startdate", "20200101000000Z", "-enddate", not_after]
            + ["-notext", "-out", str(self.directory / "cert.pem")],
        ):
            subprocess.run(["openssl", *command], check=True, capture_output=True)

    def test_paths_can_be_given_individually(self):
        files = NodeCredentials(
            self.directory / "cert.pem",
            self.directory / "key.pem",
            Path(self.files.certs) / "gateway" / "ca.pem",
            self.directory / "token.jwt",
        )
        with GatewayClient(["localhost:1", "localhost:2"], files) as client:
            self.assertEqual(1, client.node_id)
