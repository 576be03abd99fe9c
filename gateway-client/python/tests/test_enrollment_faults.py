"""Tests enrollment at servers that are hostile, broken or have another time. test_enrollment uses a real gateway."""

import contextlib
import errno
import json
import os
import pickle
import socket
import ssl
import tempfile
import threading
import time
import traceback
import unittest
from pathlib import Path
from unittest import mock

from fake_enrollment import SECRET, FakeEnrollment, pin_of, with_addresses
from harness import TIMEOUT, long_form, shared_files, untrusted_files
from rollcall import CredentialsError, EnrollmentError, enroll
from rollcall._internal.connection.https import Deadline
from rollcall._internal.enrollment.join_token import JoinToken

_NOBODY = 65534


@contextlib.contextmanager
def read_only(directory):
    """Makes the directory read-only. Root can write anywhere, so it acts as another user for the duration."""
    is_root = os.geteuid() == 0
    directory.chmod(0o500)
    private = (directory.parent, directory, *directory.glob("key.pem"))
    if is_root:
        for path in private:
            os.chown(path, _NOBODY, -1)
        os.seteuid(_NOBODY)
    try:
        yield
    finally:
        if is_root:
            os.seteuid(0)
            for path in private:
                os.chown(path, 0, -1)
        directory.chmod(0o700)


def without_retries():
    """Makes an enrollment give up after one attempt. A timeout of 0 would also limit that attempt to one second."""
    return mock.patch("rollcall._internal.enrollment.enrollment.backoff", return_value=TIMEOUT)


class FakeEnrollmentCase(unittest.TestCase):
    def setUp(self):
        parent = tempfile.TemporaryDirectory(prefix="rollcall-python")
        self.addCleanup(parent.cleanup)
        self.directory = Path(parent.name) / "node"
        self.server = FakeEnrollment(untrusted_files())
        self.addCleanup(self.server.close)


class EnrollmentFaultTest(FakeEnrollmentCase):
    def assert_fails(self, fragment, token=None, error=EnrollmentError, timeout=TIMEOUT, **arguments):
        try:
            enroll(token or self.server.token, self.directory, timeout=timeout, **arguments)
        except error as e:
            self.assertIn(fragment, str(e))
            self.assertNotIn(SECRET, traceback.format_exc() + repr(e))
            return e
        self.fail("the enrollment has succeeded")

    def assert_attempt_fails(self, fragment, token=None):
        with without_retries():
            return self.assert_fails(fragment, token)

    def assert_only_key_remains(self):
        self.assertEqual(["key.pem"], os.listdir(self.directory))
        self.assertEqual(0o600, (self.directory / "key.pem").stat().st_mode & 0o777)

    def test_e3_a_server_with_another_ca_never_receives_the_secret(self):
        real_ca = (shared_files()[0].certs / "gateway" / "ca.pem").read_text()
        token = self.server.token.replace(pin_of(self.server.ca), pin_of(real_ca))
        for served, message in (
            (self.server.ca, "has a CA that does not match the join token's pin"),
            (self.server.ca + real_ca, "was not issued by the CA that matches the join token's pin"),
            (real_ca + self.server.ca, "was not issued by the CA that matches the join token's pin"),
        ):
            self.server.served_ca = served
            error = self.assert_fails(message, token)
            self.assertFalse(error.is_transient)
            self.assertIn("has been rotated, use the new token from 'rollcall join-token create ", str(error))
        self.assertEqual(["/v1/ca"] * 3, self.server.paths)
        self.assert_only_key_remains()

    def test_a_pod_whose_token_pins_a_rotated_ca_is_advised_to_get_the_new_token(self):
        old_ca = (shared_files()[0].certs / "gateway" / "ca.pem").read_text()
        token = self.server.pod_token.replace(pin_of(self.server.ca), pin_of(old_ca))
        pod_token = self.directory.with_name("pod-token")
        pod_token.write_text("a.b.c")
        for served in (self.server.ca + old_ca, self.server.ca):
            self.server.served_ca = served
            self.assert_fails("new token from 'rollcall namespace show ", token, kubernetes_token_file=pod_token)

    def test_a_pod_retries_an_empty_or_refused_token_for_a_limited_time(self):
        path = self.directory.with_name("pod-token")
        accept = self.server.respond
        # Each pause ends one fault: first the file is written, and later the gateway learns the rotated key.
        for stage in ("a new directory", "an enrolled directory"):
            path.write_text("")
            self.server.refuse(403, "kubernetes_token_refused")
            steps = iter([lambda: path.write_text("a.b.c"), lambda: None, lambda: None, self.accepting(accept)])
            with self.subTest(stage), mock.patch("time.sleep", side_effect=lambda _, steps=steps: next(steps)()):
                enroll(self.server.pod_token, self.directory, kubernetes_token_file=path)
                self.assertIsNone(next(steps, None))
        path.write_text("\n")
        with mock.patch("rollcall._internal.enrollment.enrollment._POD_TOKEN_RETRY_TIME", 0.3):
            failure = self.assert_fails("pod-token is empty", self.server.pod_token, kubernetes_token_file=path)
        self.assertFalse(failure.is_transient)

    def accepting(self, respond):
        return lambda: setattr(self.server, "respond", respond)

    def test_e3_a_server_with_another_name_never_receives_the_secret(self):
        token = with_addresses(self.server.token, f"gateway.example.org:{self.server.port}")
        loopback = socket.getaddrinfo("127.0.0.1", self.server.port, type=socket.SOCK_STREAM)
        with mock.patch("socket.getaddrinfo", return_value=loopback):
            self.assert_fails("is not valid for the name gateway.example.org", token)
        self.assertEqual(["/v1/ca"], self.server.paths)

    def test_e3_redirects_are_not_followed(self):
        self.server.respond = lambda handler: handler.reply(307, "", "Location: /elsewhere")
        self.assert_fails("is not an enrollment port: it responded with HTTP status 307")
        self.assertEqual(["/v1/ca", "/v1/enroll"], self.server.paths)

    def test_a_damaged_token_is_refused_without_quoting_it(self):
        token = self.server.token
        self.assertNotIn(SECRET, repr(JoinToken.parse(f" {token}\n")))
        self.assert_fails("this is not a join token", token[1:], CredentialsError)
        for damaged in (token[:-1], token + "x", with_addresses(token, "a:0"), with_addresses(token, "a\r\nb:1")):
            self.assert_fails("incomplete or damaged", damaged, CredentialsError)
        self.assert_fails("needs the argument kubernetes_token_file", self.server.pod_token, CredentialsError)
        self.assert_fails("join token for pods", token, CredentialsError, kubernetes_token_file="token")
        self.assertFalse(self.directory.exists())

    def test_a_token_with_only_loopback_addresses_is_named_as_the_cause(self):
        for addresses in (["localhost:1"], ["127.0.1.1:1", "[::1]:1"]):
            token = with_addresses(self.server.token, *addresses)
            self.assertTrue(self.assert_attempt_fails("only loopback addresses", token).is_transient)
        mixed = with_addresses(self.server.token, "localhost:1", "0.0.0.0:1")
        message = str(self.assert_attempt_fails("0.0.0.0:1", mixed))
        self.assertNotIn("loopback", message)
        self.assertIn("public-addresses", message)
        self.server.refuse(503, "wrong_master_key")
        self.assertNotIn("loopback", str(self.assert_attempt_fails("wrong_master_key")))
        self.server.served_ca = "another program"
        self.assertFalse(self.assert_fails("only loopback addresses").is_transient)

    def test_the_stored_addresses_and_those_of_the_token_share_the_timeout(self):
        enroll(self.server.token, self.directory, timeout=TIMEOUT)
        self.server.refuse(503, "wrong_master_key")
        with (
            mock.patch("rollcall._internal.enrollment.enrollment.Deadline", wraps=Deadline) as deadline,
            self.assertLogs("rollcall"),
        ):
            with mock.patch("time.sleep"):
                enroll(with_addresses(self.server.token, "localhost:1", "localhost:2"), self.directory, timeout=9)
        shares = [call.args[0] for call in deadline.call_args_list]
        self.assertEqual([3, 3, 3], shares[:3])
        self.assertTrue(all(share < 3 for share in shares[3:]), "the retries share the remaining time")

    def test_behind_a_round_robin_balancer_a_retry_reaches_the_other_gateway(self):
        def respond(handler):
            if len(self.server.paths) % 2 == 0:  # Every second connection leads to the unfit gateway.
                handler.reply(503, json.dumps({"error": "unavailable", "message": "the disk is full"}))
            else:
                handler.reply(403, json.dumps({"error": "identity_revoked", "message": "from the other gateway"}))

        enroll(self.server.token, self.directory / "enrolled", timeout=TIMEOUT)
        self.server.respond = respond
        for name, earlier_connections in (("new", 0), ("enrolled", 1)):
            self.server.paths = [""] * earlier_connections
            with self.subTest(name), mock.patch("time.sleep", side_effect=[None]):
                with self.assertRaisesRegex(EnrollmentError, "from the other gateway"):
                    enroll(self.server.token, self.directory / name, timeout=TIMEOUT)

    def test_while_the_gateways_are_down_an_enrolled_directory_is_used_after_three_attempts(self):
        enroll(self.server.token, self.directory, timeout=TIMEOUT)
        self.server.refuse(503, "unavailable")
        with mock.patch("time.sleep"), self.assertLogs("rollcall", "WARNING"):
            enroll(self.server.token, self.directory, timeout=TIMEOUT)
        self.assertEqual(3, len(self.server.claims[1:]))

    def test_an_error_keeps_its_fields_when_it_is_pickled(self):
        error = self.assert_attempt_fails("localhost:1", with_addresses(self.server.token, "localhost:1"))
        copy = pickle.loads(pickle.dumps(error))
        self.assertIsInstance(copy, CredentialsError)
        self.assertEqual((str(error), "unreachable", True), (str(copy), copy.reason, copy.is_transient))

    def test_server_text_is_escaped_and_truncated(self):
        self.server.refuse(403, "join_token_unknown", f"\x1b[2J{SECRET}" + "x" * 10_000)
        error = self.assert_fails(r"\x1b[2J…x")
        self.assertLess(len(str(error)), 600)
        self.assertEqual("join_token_unknown", error.reason)

    def test_an_endless_response_is_abandoned(self):
        def respond(handler, chunk, pause):
            handler.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            for _ in range(int(TIMEOUT / 0.01)):
                handler.wfile.write(chunk)
                time.sleep(pause)

        self.server.respond = lambda handler: respond(handler, b" " * 4096, 0)
        self.assert_fails("is too large")
        self.server.respond = lambda handler: respond(handler, b" ", 0.01)
        with mock.patch("rollcall._internal.enrollment.enrollment.MAX_REQUEST_TIMEOUT", 0.2):
            self.assertTrue(self.assert_fails("did not respond in time", timeout=0).is_transient)

    def test_missing_ipv6_does_not_hide_the_error_of_the_ipv4_address(self):
        entries = socket.getaddrinfo("127.0.0.1", 1, type=socket.SOCK_STREAM) * 2
        for unusable in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT, errno.ENETUNREACH):
            no_ipv6, refused = OSError(unusable, "no IPv6"), OSError(errno.ECONNREFUSED, "refused")
            for failures, reported in (
                ([refused, no_ipv6], "refused"),
                ([no_ipv6, refused], "refused"),
                ([no_ipv6, no_ipv6], "no IPv6"),
            ):
                with self.subTest(failures), mock.patch("socket.getaddrinfo", return_value=entries):
                    with mock.patch("rollcall._internal.connection.https._connect_to_ip", side_effect=failures):
                        self.assert_attempt_fails(f"is unreachable: {reported}")

    @long_form
    def test_the_second_address_is_tried_if_the_first_fails(self):
        # The kernel ignores attempts to connect once the backlog is full, and TCP has no route to a multicast address.
        with socket.create_server(("127.0.0.1", 0), backlog=0) as full, socket.create_connection(full.getsockname()):
            for fault, first in (
                ("refuses", ("127.0.0.1", 1)),
                ("silent", full.getsockname()),
                ("no-route", ("224.0.0.1", 1)),
            ):
                addresses = (first, ("127.0.0.1", self.server.port))
                entries = [socket.getaddrinfo(*address, type=socket.SOCK_STREAM)[0] for address in addresses]
                with self.subTest(fault), mock.patch("socket.getaddrinfo", return_value=entries):
                    enroll(self.server.token, self.directory.with_name(fault), timeout=TIMEOUT)

    def test_a_name_lookup_that_hangs_is_abandoned(self):
        released, finished = threading.Event(), threading.Event()
        self.addCleanup(released.set)

        def hang(*_, **__):
            released.wait(TIMEOUT)
            finished.set()
            raise socket.gaierror()

        with (
            mock.patch("socket.getaddrinfo", hang),
            mock.patch("rollcall._internal.enrollment.enrollment.MAX_REQUEST_TIMEOUT", 0.05),
        ):
            self.assert_fails("did not respond in time", timeout=0)
        self.assertFalse(finished.is_set())

    def test_malformed_credentials_are_not_stored(self):
        for fields in (
            {"certificate": self.server.ca},
            {"identity": "node/2"},
            {"token": f"{SECRET}\n"},
            {"gateway_ca": ""},
            {"enroll_addresses": []},
            {"renew_after": "soon"},
        ):
            with self.subTest(fields):
                self.server.fields = fields
                self.assertNotIn("loopback", str(self.assert_fails("sent malformed credentials")))
                self.assert_only_key_remains()

    def test_credentials_that_are_invalid_on_this_clock_report_the_skew(self):
        self.server.lifetime = 30
        for self.server.clock_offset, message in ((280, "behind the gateway's"), (-100, "ahead of the gateway's")):
            error = self.assert_attempt_fails(message)
            self.assertEqual(("clock_skew", True), (error.reason, error.is_transient))
            self.assert_only_key_remains()

    def test_transient_failures_are_retried_at_each_address_with_the_same_key(self):
        self.server.refuse(503, "wrong_master_key", "the master key is wrong")
        token = with_addresses(self.server.token, "localhost:1", self.server.target)
        with mock.patch("time.sleep") as sleep:
            sleep.side_effect = KeyboardInterrupt
            self.assertRaises(KeyboardInterrupt, enroll, token, self.directory, timeout=TIMEOUT)
            self.assert_only_key_remains()
            key = (self.directory / "key.pem").read_bytes()
            sleep.side_effect = lambda _: setattr(self.server, "respond", None)
            self.assertEqual(key, enroll(token, self.directory, timeout=TIMEOUT).key.read_bytes())

    def test_an_unwritable_directory_fails_before_the_token_is_used(self):
        self.server.refuse(403, "join_token_expired")
        self.assert_fails("join_token_expired")
        with read_only(self.directory):
            self.assert_fails(f"cannot write the credentials to {self.directory}: Permission", error=CredentialsError)
        self.assertEqual(1, len(self.server.claims))

    def test_foreign_files_are_never_overwritten(self):
        self.directory.mkdir()
        leftover_token = (
            "already contains cert.pem from other credentials, so a join token cannot enroll it."
            " To use those credentials, pass no join token, and unset ROLLCALL_JOIN_TOKEN"
        )
        for name, message in (("cert.pem", leftover_token), ("key.pem", "contains no private key")):
            (self.directory / name).write_text("foreign")
            self.assert_fails(message, error=CredentialsError)
            self.assertEqual({name: "foreign"}, {path.name: path.read_text() for path in self.directory.iterdir()})
            (self.directory / name).unlink()
        self.assertEqual([], self.server.paths)

    def test_a_key_that_has_lost_its_state_is_never_sent_with_a_token(self):
        enroll(self.server.token, self.directory, timeout=TIMEOUT)
        (self.directory / "current" / "enrollment.json").unlink()
        self.assert_fails("enrollment.json is missing", error=CredentialsError)
        self.assertEqual(1, len(self.server.claims))

    def test_only_an_authenticated_refusal_of_an_unknown_or_expired_key_causes_an_enrollment(self):
        def kept_identities():
            return [claims["join_token"]["identity"] for claims in self.server.claims[1:] if "join_token" in claims]

        enroll(self.server.token, self.directory, timeout=TIMEOUT)
        self.server.refuse(503, "not_enrolled")
        with self.assertLogs("rollcall", "WARNING") as logs:
            enroll(self.server.token, self.directory, timeout=TIMEOUT)
        self.assertIn("Cannot verify", logs.output[0])
        self.server.refuse(403, "identity_revoked")
        self.assert_fails("identity_revoked", replace=True)
        self.server.refuse(403, "key_expired")
        (self.directory / "ca.pem").write_text((shared_files()[0].certs / "gateway" / "ca.pem").read_text())
        self.assertEqual("untrusted_server", self.assert_fails("was not issued by a CA in").reason)
        (self.directory / "ca.pem").write_text(self.server.ca)
        with read_only(self.directory):
            self.assertEqual("directory_unwritable", self.assert_fails("cannot write the credentials").reason)
        self.assertEqual([], kept_identities())

        refuse, before = self.server.respond, os.readlink(self.directory / "current")
        self.server.respond = lambda handler: (setattr(self.server, "respond", None), refuse(handler))
        enroll(self.server.token, self.directory, timeout=TIMEOUT)
        self.assertEqual(["node/1"], kept_identities())
        self.assertNotEqual(before, os.readlink(self.directory / "current"))

    def test_the_name_defaults_to_the_host_name_if_that_is_valid(self):
        self.assert_fails("invalid name", error=ValueError, machine_name="two words")
        for index, (host, name) in enumerate((("gpu-1", None), ("gpu-1", "rack-2"), ("(none)", None))):
            with mock.patch("socket.gethostname", return_value=host):
                enroll(self.server.token, self.directory / str(index), timeout=TIMEOUT, machine_name=name)
        self.assertEqual(["gpu-1", "rack-2", None], [claims.get("name") for claims in self.server.claims])

    def test_a_volume_with_an_fs_group_is_shared_with_that_group(self):
        self.directory.mkdir()
        self.directory.chmod(0o2770)
        enroll(self.server.token, self.directory, timeout=TIMEOUT)
        modes = [(self.directory / name).stat().st_mode & 0o777 for name in ("key.pem", "current")]
        self.assertEqual([0o640, 0o775], modes)

    def test_an_enrollment_that_crashes_before_its_last_step_can_be_repeated(self):
        """The Java client leaves the same files."""
        with mock.patch("os.replace", side_effect=KeyboardInterrupt), self.assertRaises(KeyboardInterrupt):
            enroll(self.server.token, self.directory, timeout=TIMEOUT)
        enroll(self.server.token, self.directory, timeout=TIMEOUT)._read()
        self.assertEqual("current/token.jwt", os.readlink(self.directory / "token.jwt"))

    def test_e3_a_server_with_a_truncated_ca_never_receives_the_secret(self):
        ca = self.server.ca
        der = ssl.PEM_cert_to_DER_cert(ca)
        for self.server.served_ca in (ca[:200], *(ssl.DER_cert_to_PEM_cert(der[:size]) for size in (1, 200, -1))):
            self.assert_fails("its response contains a malformed certificate")
        self.assertEqual({"/v1/ca"}, set(self.server.paths))
        self.server.served_ca = f"A comment\n{ca}".replace("\n", "\r\n")
        enroll(self.server.token, self.directory, timeout=TIMEOUT)

    def test_the_identity_that_is_checked_is_the_one_that_the_client_would_use(self):
        self.server.uris.insert(0, "spiffe://example.org/ns/alpha/node/2")
        self.assert_fails("sent malformed credentials")
        del self.server.uris[0]
        enroll(self.server.token, self.directory, timeout=TIMEOUT)
