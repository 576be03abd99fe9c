"""Pins the format of enrollment.json, with the fixtures that the Java client's tests use too."""

import dataclasses
import json
import tempfile
import unittest
from pathlib import Path

from harness import ROOT
from rollcall import CredentialsError
from rollcall._internal.credentials.enrollment_state import EnrollmentState
from rollcall._internal.enrollment.enrolled_directory import EnrolledDirectory

FIXTURES = (ROOT / "gateway-client/java/src/test/resources/stored/enrollment.jsonl").read_text().splitlines()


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
