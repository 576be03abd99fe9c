"""Tests that the public API refuses an invalid argument by name, before anything is sent."""

import contextlib
import math
import unittest
from fractions import Fraction
from functools import partial

from fake_gateway import FakeGateway
from harness import TIMEOUT, e2e, eventually, untrusted_files
from rollcall import ClusterStart, EpochFile, GatewayClient, NodeCredentials, SessionListener, WatchListener, enroll
from rollcall.legacy import GRPCGatewayClient
from rollcall.v1 import gateway_pb2 as pb


class AsyncListener(SessionListener):
    async def evicted(self):
        pass


async def async_condition(_):
    return False


class ArgumentTest(unittest.TestCase):
    def setUp(self):
        self.directory = untrusted_files().node(1)

    def assert_refused(self, call, valid, *cases):
        """Each case is an argument's name, its invalid value, the error, and optionally the start of the message."""
        for name, value, error, *message in cases:
            with self.subTest(name=name, value=value), self.assertRaisesRegex(error, f"^{(message or [name])[0]}"):
                call(**{**valid, name: value})

    def test_arguments_of_constructors_and_of_enroll(self):
        self.assert_refused(
            GatewayClient,
            {"targets": "localhost:1", "credentials": self.directory},
            ("targets", 8090, TypeError),
            ("targets", ("localhost", 8090), TypeError, "target: int"),
            ("credentials", 7, TypeError),
            ("credentials", "", ValueError),
            ("server_name", 7, TypeError),
            ("timeout", None, TypeError),
            ("timeout", 301, ValueError),
        )
        self.assert_refused(
            enroll,
            {"join_token": "damaged", "directory": "unused"},
            ("join_token", None, TypeError),
            ("directory", "", ValueError),
            ("kubernetes_token_file", True, TypeError),
            ("timeout", math.nan, ValueError),
        )
        for call in (EpochFile, NodeCredentials.from_directory):
            self.assert_refused(call, {}, ("directory", None, TypeError), ("directory", "", ValueError))
        paths = {name: str(path) for name, path in vars(NodeCredentials.from_directory(self.directory)).items()}
        self.assert_refused(NodeCredentials, paths, ("token", b"secret", TypeError, r"token: bytes \("))
        GatewayClient("localhost:1", NodeCredentials(**paths), timeout=Fraction(1, 2)).close()

    @e2e
    def test_arguments_of_calls_and_waits(self):
        with (
            contextlib.closing(FakeGateway(untrusted_files())) as gateway,
            GatewayClient(gateway.target, self.directory, timeout=TIMEOUT) as client,
        ):
            gateway.lease = 36_000
            address = {"host": "10.0.0.1", "port": 5000}
            session, member, watch = client._register_eligible(**address), client.join(**address), client.watch()
            eventually(
                lambda: watch.view and member.view and member._loop.latest, "the member and the watch have started"
            )
            gateway.requests.clear()
            timeouts = [("timeout", value, TypeError) for value in ("5", True)]
            timeouts += [("timeout", value, ValueError) for value in (-1, math.nan)]
            for call in (client.register, client.join):
                self.assert_refused(
                    call,
                    address,
                    ("host", "", ValueError),
                    ("host", None, TypeError),
                    *(("port", value, ValueError) for value in (0, 65536)),
                    *(("port", value, TypeError) for value in (True, 5000.0)),
                    *(("capabilities", value, TypeError) for value in ("raft", b"", None, {"zone": "a"})),
                    *(("metadata", value, TypeError) for value in ("", ["ab"], {"gpus": 2})),
                    ("metadata", {"path": "\udcff"}, ValueError),
                    *(("listener", value, TypeError) for value in (SessionListener, print, AsyncListener())),
                )
            self.assert_refused(client.register, address, *timeouts)
            self.assert_refused(client.evict, {}, ("node_id", "1", TypeError), ("node_id", 2**31, ValueError))
            self.assert_refused(
                client.reset_bootstrap,
                {"reason": "test", "epoch": 1},
                ("reason", None, TypeError),
                ("force", "false", TypeError),
                ("epoch", 0, ValueError),
            )
            for call in (session.report_leader, member.report_leader):
                self.assert_refused(
                    call,
                    {"leader_id": 1},
                    ("leader_id", None, TypeError),
                    ("leader_id", -1, ValueError),
                    ("term", 0, ValueError),
                    ("term", 1.0, TypeError),
                )
            self.assert_refused(session.update, {}, ("address", ("10.0.0.1",), TypeError))
            legacy = GRPCGatewayClient("localhost", 1)
            for owner, name in ((session, "_heartbeat_interval"), (legacy, "heartbeat_interval")):
                set_interval = partial(setattr, owner, name)
                self.assertRaisesRegex(TypeError, "^heartbeat_interval", set_interval, "5")
                self.assertRaisesRegex(ValueError, "^heartbeat_interval", set_interval, -1)
            self.assert_refused(member.update, {}, ("metadata", "", TypeError))
            self.assert_refused(member.wait_for_start, {}, *timeouts)
            self.assert_refused(member.report_ready, {"start": ClusterStart(2, True, False, ())}, *timeouts)
            for call in (member.has_ended, partial(member.report_ready, timeout=0)):
                self.assert_refused(call, {}, ("start", None, TypeError))
            conditions = [("condition", value, TypeError) for value in (True, async_condition)]
            for call in (watch.wait_for_view, member.wait_for_view):
                self.assert_refused(call, {"condition": bool}, *timeouts, *conditions)
            listeners = [
                ("listener", value, TypeError) for value in (WatchListener, SessionListener(), async_condition)
            ]
            for call in (client.watch, member.watch):
                self.assert_refused(call, {}, *listeners)
            self.assertEqual([], [sent for sent in gateway.requests if not isinstance(sent, pb.HeartbeatRequest)])
