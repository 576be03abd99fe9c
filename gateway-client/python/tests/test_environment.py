"""Tests that a join token, and optionally a directory, are the only setup that any client needs."""

import contextlib
import itertools
import os
import shutil
import subprocess
import sys
from unittest import mock

from fake_enrollment import with_addresses
from harness import TIMEOUT, GatewayCase, cases, e2e, eventually, untrusted_files
from rollcall import CredentialsError, EnrollmentError, GatewayClient, GatewayError, aio, enroll
from rollcall._internal.enrollment import environment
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
            ("", " ", CredentialsError, "set ROLLCALL_JOIN_TOKEN"),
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


@e2e
class CredentialsRuleTest(GatewayCase):
    """Runs the tables of client-cases.txt on how a client obtains its credentials."""

    def setUp(self):
        super().setUp()
        self.gateway, self.count = self.shared(), itertools.count()
        self.addCleanup(environment.delete_temporary)

    def prepare(self, directory):
        """Creates a namespace, and gives the program a new home directory and the named directory, if any."""
        self.name = f"rule-{self.namespace}-{next(self.count)}"
        self.gateway.administer("", name=self.name)
        self.home = self.files.directory / self.name
        named = str(self.home / "node") if directory else ""
        self.resources.enter_context(mock.patch.dict(os.environ, HOME=str(self.home), ROLLCALL_CREDENTIALS=named))

    def new_token(self, **options):
        return self.gateway.administer(f"/{self.name}/join-tokens", **options)["token"]

    def use_token(self, kind, **options):
        options = (
            {"identity": "node/7"} if kind == "node-7" else {"max_uses": 9, "ephemeral": kind == "ephemeral", **options}
        )
        os.environ["ROLLCALL_JOIN_TOKEN"] = self.new_token(**options)

    def change(self, verb, node_id):
        self.gateway.administer(f"/{self.name}/{verb}-nodes", nodes=[str(node_id)], reason="test")

    def reuse(self, node_id):
        self.change("remove", node_id)
        enroll(self.new_token(identity=f"node/{node_id}"), self.home / "successor", timeout=TIMEOUT)

    def clients(self, program):
        """Returns, by name, a function for each way in which such a program can create its client."""
        if program == "id":
            return {"legacy": lambda: GRPCGatewayClient("localhost", self.gateway.port, TIMEOUT)._get_client(7)}
        options = {"timeout": TIMEOUT, "has_disk": program == "disk"}
        return {"sync": lambda: GatewayClient(**options), "aio": lambda: aio.GatewayClient(**options)._client}

    def assert_starts(self, create, expected):
        """Starts the program as if in a new process, and returns its client, or None after the expected error."""
        with mock.patch.dict(environment._temporary, clear=True):
            try:
                client = self.resources.enter_context(create())
            except CredentialsError as e:
                self.assertFalse(expected[0].isdigit(), e)
                self.assertIn(expected, str(e))
                return None
            finally:
                for directory in environment._temporary.values():
                    self.addCleanup(shutil.rmtree, directory)
        self.assertEqual(expected, f"{client.node_id}{'e' * client._connections.identity.is_ephemeral}")
        return client

    @cases("credentials")
    def test_six_starts(self, directory, token, program, first, second, restart, reused, recreated, revoked):
        for name, create in self.clients(program).items():
            with self.subTest(name):
                self.prepare(directory)
                self.use_token(token)
                with self.assert_starts(create, first) as client, self.assert_starts(create, second) as task:
                    session = client.register("10.0.0.1", 5000)
                    task.register("10.0.0.2", 5000)
                    if first == second:
                        eventually(lambda: session.state.is_terminal, "the session is replaced")
                        self.assertRaisesRegex(ValueError, "enroll each in its own directory", session.update)
                with self.assert_starts(create, restart) as client:
                    self.reuse(client.node_id)
                if client := self.assert_starts(create, reused):
                    client.close()
                self.gateway.administer(f"/{self.name}", "DELETE", confirm=self.name)
                eventually(self.is_created_again, "the deletion is complete")
                self.use_token(token)
                with self.assert_starts(create, recreated) as client:
                    self.change("revoke", client.node_id)
                self.assert_starts(create, revoked)

    def is_created_again(self):
        with contextlib.suppress(AssertionError):
            return self.gateway.administer("", name=self.name)

    @cases("refused-credentials")
    def test_refusals(self, directory, token, program, error):
        self.prepare(directory)
        self.use_token(token)
        for create in self.clients(program).values():
            self.assert_starts(create, error)
        (tokens,) = self.gateway.administer(f"/{self.name}/join-tokens", "GET").values()
        self.assertEqual([0], [each["uses"] for each in tokens])

    @cases("ephemeral-returns")
    def test_an_ephemeral_node_returns(self, history, program, expected):
        self.prepare("named")
        directory = self.home / "node"
        enroll(self.new_token(node_ids="7-7", ephemeral=True), directory, timeout=TIMEOUT)
        key = (directory / "key.pem").read_bytes()
        actions = {
            "removed": lambda: self.change("remove", 7),
            "other-range": lambda: self.change("remove", 7),
            "revoked": lambda: self.change("revoke", 7),
            "reused": lambda: self.reuse(7),
            "other-ca": lambda: shutil.copy(untrusted_files().certs / "gateway" / "ca.pem", directory / "ca.pem"),
        }
        for event in history.split():
            actions[event]()
        self.use_token("lasting", **({"node_ids": "100-199"} if history == "other-range" else {}))
        if client := self.assert_starts(next(iter(self.clients(program).values())), expected):
            client.register("10.0.0.1", 5000)
        self.assertEqual(key, (directory / "key.pem").read_bytes())

    def test_a_temporary_directory_is_private_belongs_to_one_process_and_is_deleted_at_exit(self):
        program = """
import multiprocessing, os, sys, tempfile
from rollcall._internal.enrollment.environment import credentials
def node():
    print(credentials(90)._read().identity.node_id, flush=True)
node(); node()
if not os.fork():
    node(); sys.exit()
os.wait(); node()
worker = multiprocessing.get_context("fork").Process(target=node); worker.start(); worker.join()
print([oct(entry.stat().st_mode) for entry in os.scandir(tempfile.gettempdir())])
"""
        with contextlib.ExitStack() as self.resources:
            self.prepare(None)
            self.use_token("lasting")
            self.home.mkdir()
            output = subprocess.check_output([sys.executable, "-c", program], env={**os.environ, "TMPDIR": self.home})
        self.assertEqual((b"1\n1\n2\n1\n3\n['0o40700']\n", []), (output, os.listdir(self.home)))
