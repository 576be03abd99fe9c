"""Opens an enrolled directory in each state of client-cases.txt, at a real gateway."""

import contextlib
import itertools
import os
import shutil
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, load_pem_private_key

from fake_enrollment import with_addresses
from harness import LONG, TIMEOUT, GatewayCase, cases, e2e, long_form
from rollcall import CredentialsError, GatewayClient, GatewayError, enroll
from test_enrollment import crash_at
from test_enrollment_faults import read_only
from test_renewal import edit_state, renew_now

LINKS = ("cert.pem", "token.jwt", "ca.pem", "bundle.pem", "enrollment.json")
NODE = 7
_NAMES = itertools.count()


def tree(directory):
    return {path: os.path.isfile(path) and path.read_bytes() for path in directory.rglob("*")}


def expire(directory):
    real = x509.load_pem_x509_certificate((directory / "cert.pem").read_bytes())
    period = datetime(2020, 1, 1), datetime(2020, 1, 2)
    builder = x509.CertificateBuilder(real.issuer, real.subject, real.public_key(), 1, *period, list(real.extensions))
    key = load_pem_private_key((directory / "key.pem").read_bytes(), None)
    (directory / "cert.pem").write_bytes(builder.sign(key, SHA256()).public_bytes(Encoding.PEM))
    (directory / "token.jwt").write_text("an.old.token\n")


class RepairTest(GatewayCase):
    def administer(self, path, method="POST", **fields):
        return self.shared().administer(f"/{self.name}/{path}", method, **fields)

    def prepare(self, history, command):
        """Returns the directory, and a join token that would give a new node another id."""
        self.name = f"repair-{next(_NAMES)}"
        self.shared().administer("", name=self.name)
        parent = Path(tempfile.mkdtemp(prefix="rollcall-python"))
        self.addCleanup(shutil.rmtree, parent)
        node, other = parent / "node", parent / "other"
        token = self.administer("join-tokens", node_ids=f"{NODE}-9", max_uses=2)["token"]
        for directory in (node, other):
            enroll(token, directory, timeout=TIMEOUT)
        old = os.readlink(node / "current")
        renew_now(node)
        token = self.administer("join-tokens")["token"]
        for event in history.split():
            if event == "expired":
                expire(node)
            elif event == "rotated":
                for step in range(3):
                    self.administer("rotate-ca", force=step > 0)
            elif event == "outage":
                edit_state(node, enroll_addresses=["localhost:1"])
                token = with_addresses(token, "localhost:1")
            elif event != "read-only":
                path = {"revoked": "revoke-nodes", "forgotten": "remove-nodes"}[event]
                self.administer(path, nodes=[str(NODE)], reason="test")
        variables = {"OLD": old, "NEW": os.readlink(node / "current"), "OTHER": str(other)}
        subprocess.run(["sh", "-ec", command], cwd=node, env={**os.environ, **variables}, check=True)
        if (parent / "copy").exists():
            shutil.rmtree(node)
            node = parent / "copy"
        return node, token

    def call(self, directory, token=None):
        credentials = enroll(token, directory, timeout=TIMEOUT) if token else directory
        with GatewayClient(credentials=credentials, timeout=TIMEOUT) as client:
            client.stats()
            self.assertEqual(NODE, client.node_id)

    def assert_intact(self, directory):
        self.assertTrue((directory / "current").is_symlink())
        for name in LINKS:
            self.assertEqual(f"current/{name}", os.readlink(directory / name))
            self.assertTrue((directory / name).read_bytes())

    def check(self, history, command, outcome, has_token):
        directory, token = self.prepare(history, command)
        before, error = tree(directory), None
        with read_only(directory) if "read-only" in history else contextlib.nullcontext():
            try:
                self.call(directory, token if has_token else None)
            except (CredentialsError, GatewayError, ValueError) as e:
                error = e

        after = tree(directory)
        if outcome == "repaired" or (outcome == "token" and has_token):
            self.assertIsNone(error)
            self.assert_intact(directory)
            self.assertNotIn(after[directory / "cert.pem"], before.values())
            self.assertEqual(before[directory / "key.pem"], after[directory / "key.pem"])
        else:
            self.assertEqual(before, after)
            self.assertEqual(outcome == "unchanged", error is None, error)
            self.assertEqual(outcome == "transient", getattr(error, "is_transient", False), error)
            if outcome not in ("unchanged", "transient", "token"):
                self.assertIn(outcome, str(error))
        if outcome != "token":
            (tokens,) = self.administer("join-tokens", "GET").values()
            self.assertEqual(2, sum(each["uses"] for each in tokens))

    @e2e
    @cases("directory-states")
    def test_a_client(self, history, command, outcome):
        if LONG or history == "rotated" or "cp key.pem ca.pem" in command:
            self.check(history or "", command, outcome, has_token=False)

    @long_form
    @cases("directory-states")
    def test_a_client_with_a_join_token(self, history, command, outcome):
        self.check(history or "", command, outcome, has_token=True)

    @long_form
    def test_sessions_members_and_watches_start_after_a_rollback(self):
        for start in (
            lambda client: client.register("10.0.0.1", 5000),
            lambda client: client.join("10.0.0.1", 5000).wait_for_start(timeout=TIMEOUT),
            lambda client: next(iter(client.watch())),
        ):
            with GatewayClient(credentials=self.prepare("rotated", "true")[0], timeout=TIMEOUT) as client:
                start(client)

    @long_form
    def test_several_clients_repair_one_copy_concurrently(self):
        for _ in range(10):
            directory, _ = self.prepare("", "cp -RL . ../copy")
            with ThreadPoolExecutor(4) as clients:
                list(clients.map(self.call, [directory] * 4))
            self.assert_intact(directory)

    @long_form
    def test_a_crash_at_any_step_of_a_repair_leaves_a_repairable_directory(self):
        is_finished = False
        for step in itertools.takewhile(lambda _: not is_finished, range(100)):
            directory, _ = self.prepare("", "find . -type l -delete; mv $NEW current; rm -r $OLD")
            with crash_at(step):
                renew_now(directory)
                is_finished = True
            self.call(directory)
            self.assert_intact(directory)
        self.assertTrue(is_finished)
