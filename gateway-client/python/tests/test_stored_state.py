"""Pins the formats of enrollment.json and of epoch files, with the fixtures that the Java client's tests use too."""

import dataclasses
import json
import tempfile
import unittest
from pathlib import Path

from harness import ROOT
from rollcall import CredentialsError, EpochFile
from rollcall._internal.credentials.enrollment_state import EnrollmentState
from rollcall._internal.enrollment.enrolled_directory import EnrolledDirectory

FIXTURES = (ROOT / "gateway-client/java/src/test/resources/stored/enrollment.jsonl").read_text().splitlines()
RECORDED = sorted((ROOT / "gateway-server/system-tests/src/test/resources/released").glob("*/recorded"))


class StoredStateTest(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.directory = EnrolledDirectory(Path(temporary.name))
        self.file = self.directory.path / "enrollment.json"

    def read(self, text):
        self.file.write_text(text)
        return EnrollmentState.read(self.directory.current())

    def test_each_field_is_read_and_written_back_unchanged(self):
        for text in FIXTURES:
            self.directory.install({}, self.read(text))
            self.assertEqual(json.loads(self.file.read_text()), json.loads(text))
        covered = {name for text in FIXTURES for name in json.loads(text)}
        self.assertEqual(covered, {field.name for field in dataclasses.fields(EnrollmentState)})

    def test_d4_the_files_that_each_release_has_written_are_read(self):
        self.assertTrue(RECORDED)
        for recorded in RECORDED:
            for client in ("java", "python"):
                text = (recorded / f"{client}-credentials" / "enrollment.json").read_text()
                text = text.replace("{{PORT}}", "8090").replace("{{ENROLL PORT}}", "8091")
                self.directory.install({}, self.read(text))
                self.assertEqual(json.loads(self.file.read_text()), json.loads(text))
            for storage in ("ratis-storage", "python-storage"):
                file = EpochFile(recorded / storage)
                self.assertEqual((1, True), (file.epoch(), file.has_been_ready()))

    def test_an_unknown_field_is_refused_even_if_an_older_state_is_readable(self):
        for text in FIXTURES:
            self.directory.install({}, self.read(text))
        for name in json.loads(FIXTURES[0]):
            with self.subTest(name), self.assertRaisesRegex(CredentialsError, "enrollment.json has an unknown field"):
                self.read(FIXTURES[0].replace(name, "unknown"))

    def test_a_missing_field_is_refused(self):
        for name in json.loads(FIXTURES[0]).keys() - {"join_token_id"}:
            fields = json.loads(FIXTURES[0])
            del fields[name]
            with self.subTest(name), self.assertRaisesRegex(CredentialsError, "damaged"):
                self.read(json.dumps(fields))
