"""Tests that ROLLCALL_JOIN_TOKEN and ROLLCALL_CREDENTIALS are the only setup that any client needs."""

import os
from unittest import mock

from fake_enrollment import with_addresses
from harness import TIMEOUT, GatewayCase, e2e
from rollcall import CredentialsError, EnrollmentError, GatewayClient, GatewayError, aio
from rollcall.legacy import GRPCGatewayClient, GRPCGatewayDiscoveryMixin


@e2e
class EnvironmentTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.name = f"managed-{self.namespace}"
        self.shared().administer("", name=self.name)
        self.token = self.shared().administer(f"/{self.name}/join-tokens", max_uses=2)["token"]

    def variables(self, directory, token=None):
        path = directory and str(self.files.directory / self.name / directory)
        return mock.patch.dict(os.environ, ROLLCALL_CREDENTIALS=path, ROLLCALL_JOIN_TOKEN=token or f"{self.token}\n")

    def legacy(self, timeout=TIMEOUT, **options):
        client = GRPCGatewayClient("localhost", self.shared().port, timeout, 1, **options)
        self.addCleanup(client.shutdown)
        return client

    def discover(self, node_id, **options):
        return self.legacy(**options).discover_cluster(node_id, "10.0.0.1", 5000, [])

    def test_a_client_enrolls_once_and_needs_no_address(self):
        for node_id, create in enumerate((GatewayClient, lambda **options: aio.GatewayClient(**options)._client), 1):
            for token in (None, None, " "):
                with self.variables(str(node_id), token), create(timeout=TIMEOUT) as client:
                    self.assertEqual((self.name, node_id, []), (client.namespace, client.node_id, client.nodes()))

    def test_explicit_credentials_override_both_variables(self):
        with self.variables("unused"):
            self.assertEqual(self.namespace, self.client(1, self.shared().target).namespace)
            self.assertTrue(self.discover(1, credentials=str(self.node(1)))[0])
            self.assertFalse(os.path.exists(os.environ["ROLLCALL_CREDENTIALS"]))

    def test_an_incomplete_setup_names_what_is_missing(self):
        for directory, token, error, text in (
            ("", None, CredentialsError, "set ROLLCALL_CREDENTIALS"),
            ("new", " ", ValueError, "ROLLCALL_JOIN_TOKEN"),
            ("new", "damaged", CredentialsError, "join token"),
        ):
            with self.subTest(text), self.variables(directory, token):
                self.assertRaisesRegex(error, text, GatewayClient)

    def test_e1_a_legacy_class_gets_its_node_id_or_advice(self):
        with self.variables("seven"):
            client = self.legacy()
            self.assertEqual((True, "healthy"), (client.is_gateway_available(), client.health_check()["status"]))
            self.assertIsNone(client.get_nodes(), "a read must not enroll the directory with an arbitrary id")
            self.assertEqual(7, client.register_node(7, "10.0.0.1", 5000, [])["node_id"])
            self.assertRaisesRegex(ValueError, "expected: 7.*its own credentials directory", self.discover, 8)
        with self.variables("other"):
            self.assertRaisesRegex(EnrollmentError, f"not permit.*create {self.name} --node-id 0", self.discover, 0)
            self.assertRaisesRegex(EnrollmentError, f"another key.*create {self.name} --node-id 7", self.discover, 7)
            node = GRPCGatewayDiscoveryMixin()
            self.addCleanup(node.shutdown_gateway_discovery)
            self.assertTrue(node.initialize_gateway_discovery("localhost", self.shared().port, 5, "10.0.0.5", 5000, []))

    def test_a_legacy_class_reports_an_unreachable_enrollment_port_as_an_outage(self):
        with self.variables("new", with_addresses(self.token, "127.0.0.1:1")):
            self.assertFalse(self.legacy().is_gateway_available())
            with self.assertRaises(GatewayError) as raised:
                self.discover(1, timeout=0.1)
        self.assertTrue(raised.exception.is_transient)
