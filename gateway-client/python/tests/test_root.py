"""Tests that a client which runs as root does not lend its rights to the owner of a directory."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from fake_gateway import FakeGateway
from harness import TIMEOUT, cases, e2e, untrusted_files
from rollcall import CredentialsError, EnrollmentError, EpochFile, GatewayClient, enroll
from rollcall._internal.credentials.files import read_file
from test_enrollment_faults import FakeEnrollmentCase, read_only
from test_renewal import edit_state
from test_repair import tree

REFUSAL = "belongs to user 65534"


def shell(directory, command):
    subprocess.run(["sh", "-ec", 'give() { chown -h 65534 "$@"; }; ' + command], cwd=directory, check=True)


@e2e
@unittest.skipUnless(os.geteuid() == 0, "giving files to another user needs root")
class RootTest(FakeEnrollmentCase):
    def enroll(self, directory):
        enroll(self.server.token, directory, timeout=TIMEOUT)

    @cases("directories-as-root")
    def test_each_directory_has_its_outcome(self, command, outcome):
        gateway = FakeGateway(untrusted_files())
        self.resources.callback(gateway.close)
        home = Path(tempfile.mkdtemp(dir=self.directory.parent))
        node = home / "volume" / "node"
        self.enroll(node)
        (node / "bundle.pem").unlink()
        shutil.copytree(node, home / "private", symlinks=True)
        shell(node, command)
        before = tree(home), len(self.server.claims)

        def call():
            with GatewayClient(gateway.target, node, timeout=TIMEOUT) as client:
                client.stats()

        if outcome == "refused":
            self.assertRaisesRegex(CredentialsError, "root does not follow the link", call)
        else:
            call()
        if outcome == "read":
            self.assertRaisesRegex(EnrollmentError, REFUSAL, self.enroll, node)
        self.assertEqual(outcome == "renewed", before != (tree(home), len(self.server.claims)))

    def test_a_file_that_the_directory_names_is_sent_only_by_the_owner(self):
        self.enroll(self.directory)
        named = self.directory.with_name("named")
        named.write_text("harmless")
        edit_state(self.directory, kubernetes_token_file=str(named))
        shell(self.directory, "give -R . ../named")

        self.assertRaisesRegex(EnrollmentError, REFUSAL, self.enroll, self.directory)
        self.assertEqual(1, len(self.server.claims))
        with read_only(self.directory):
            self.enroll(self.directory)
        self.assertEqual("harmless", self.server.claims[-1]["kubernetes_token"])

    def test_nothing_is_created_in_another_users_directory(self):
        shell(self.directory.parent, "give .")
        self.assertRaisesRegex(EnrollmentError, REFUSAL, self.enroll, self.directory)
        self.assertRaisesRegex(PermissionError, REFUSAL, EpochFile, self.directory)
        self.assertFalse(self.directory.exists())

    def test_a_link_that_appears_after_the_check_is_not_followed(self):
        for swap in ("rm node/file; ln -s ../private/file node", "rm -r node; ln -s private node"):
            home, real_open = self.directory.parent, os.open
            shell(home, "rm -rf node; mkdir -p node private; touch node/file private/file; give -R node")
            self.assertEqual(b"", read_file(home / "node" / "file"))

            def swap_and_open(path, *arguments, swap=swap, home=home, real_open=real_open, **options):
                if path == "/":
                    shell(home, swap)
                return real_open(path, *arguments, **options)

            with self.subTest(swap), mock.patch("os.open", swap_and_open):
                self.assertRaisesRegex(CredentialsError, "symbolic links", read_file, home / "node" / "file")
