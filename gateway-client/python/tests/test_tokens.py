"""Tests a token from a callable, and the address from the environment."""

import base64
import json
import os
import time
from unittest import mock

from harness import TIMEOUT, GatewayCase, eventually
from rollcall import CredentialsError, GatewayClient, GatewayError


def _unsigned(seconds):
    claims = json.dumps({"iat": time.time(), "exp": time.time() + seconds}).encode()
    return f"e30.{base64.urlsafe_b64encode(claims).decode().rstrip('=')}.e30"


class TokenTest(GatewayCase):
    def _supplied_by(self, *replies):
        """Returns a client without a token file. Its callable gives the replies, and then the valid token."""
        directory = self.files.copy_of_node(1, self._testMethodName, self.namespace)
        remaining = [*replies, (directory / "token.jwt").read_text() + "\n"]
        (directory / "token.jwt").unlink()

        def supplier():
            reply = remaining.pop(0)
            if isinstance(reply, BaseException):
                raise reply
            return reply

        client = GatewayClient(self.shared().target, directory, token=supplier, timeout=TIMEOUT)
        self.addCleanup(client.close)
        return client

    @mock.patch("rollcall._internal.credentials.tokens._RETRY_DELAY", 0.1)
    def test_callable_is_asked_again_before_the_expiry_and_after_a_failure(self):
        with self.assertLogs("rollcall", "WARNING") as log:
            client = self._supplied_by(_unsigned(2.5), OSError("the issuer is down"), SystemExit())
            eventually(lambda: client._connections.token.changes == 1, "the token is replaced")

        self.assertIn("the issuer is down", log.output[0])
        self.assertEqual(1, client.register("10.0.0.1", 5000).node_id)

    @mock.patch("rollcall._internal.credentials.tokens._RETRY_DELAY", 0.1)
    def test_refused_token_is_replaced_long_before_its_expiry(self):
        client = self._supplied_by(_unsigned(3600))

        with self.assertRaisesRegex(GatewayError, "the supplied token"):
            client.nodes()
        eventually(lambda: client._connections.token.changes == 1, "the token is replaced")

        self.assertEqual(1, client.register("10.0.0.1", 5000).node_id)

    def test_unusable_first_reply_is_refused(self):
        for supplier, text in (
            (lambda: None, "returned NoneType"),
            (lambda: {"access_token": "a.b.c"}, "returned dict"),
            (lambda: "Bearer a.b.c", "does not contain a token"),
            (lambda: {}["access_token"], "has failed: KeyError"),
        ):
            with self.subTest(text), self.assertRaisesRegex(CredentialsError, text):
                GatewayClient("localhost:1", self.node(1), token=supplier)
        with self.assertRaisesRegex(TypeError, "^token: [^.]*$"):
            GatewayClient("localhost:1", self.node(1), token="a.b.c")

    def test_target_variable_applies_only_without_a_target(self):
        variables = {
            "ROLLCALL_CREDENTIALS": str(self.node(1)),
            "ROLLCALL_TARGET": f"127.0.0.1:1, {self.shared().target}",
        }
        with mock.patch.dict(os.environ, variables), GatewayClient() as client, GatewayClient("127.0.0.1:1") as other:
            self.assertEqual(1, client.register("10.0.0.1", 5000).node_id)
            self.assertRaises(GatewayError, other.nodes)
