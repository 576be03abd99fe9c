"""Tests that connections which die without a TCP reset are replaced, and that slow or quiet ones are kept."""

import contextlib
import functools
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import grpc

from harness import TIMEOUT, GatewayCase, Relay, eventually, long_form
from rollcall._internal.credentials.peer_grpc import FailureDetector, channel_options, server_options

STYLES = {
    "blocking": lambda channel, timeout: channel.unary_unary("/Peer/Echo")(b"x", timeout),
    "future": lambda channel, timeout: channel.unary_unary("/Peer/Echo").future(b"x", timeout).result(),
    "download": lambda channel, timeout: b"".join(channel.unary_stream("/Peer/Echo")(b"x", timeout)),
    "upload": lambda channel, timeout: channel.stream_unary("/Peer/Echo")(iter([b"x"]), timeout),
    "stream": lambda channel, timeout: b"".join(channel.stream_stream("/Peer/Echo")(iter([b"x"]), timeout)),
}


def responds(send, channel, timeout):
    with contextlib.suppress(grpc.RpcError):
        return send(channel, timeout) == b"x"


class RulesTest(unittest.TestCase):
    def test_a_peer_channel_is_replaced_only_after_continued_silence(self):
        # Each call is written as its outcome, its start time and its end time.
        for calls, is_dead in (
            ("UNAVAILABLE 0 0", True),
            ("OK 0 0, missed 60 65", True),
            ("OK 0 0, missed 60 62, missed 62 64", False),
            ("OK 0 0, missed 60 62, missed 62 64, missed 64 66", True),
            ("OK 0 0, missed 1 4, OK 4 4, missed 8 11", False),
            ("OK 0 0, missed 1 4, NOT_FOUND 4 4, missed 4 7", False),
            ("OK 0 0, missed 1 4, CANCELLED 4 4, missed 4 7", True),
            ("OK 58 59, missed 0 60", False),
            ("missed 0 10, missed 10 19", False),
            ("missed 0 10, missed 10 20", True),
        ):
            detector = FailureDetector()
            rows = map(str.split, calls.replace("missed", "DEADLINE_EXCEEDED").split(", "))
            verdicts = [
                detector.is_dead_after(grpc.StatusCode[code], int(start), int(end)) for code, start, end in rows
            ]
            self.assertEqual([False] * (len(verdicts) - 1) + [is_dead], verdicts, calls)

    def test_an_applications_keepalive_timeout_applies_to_every_version_of_grpcio(self):
        for merge in channel_options, server_options:
            options = dict(merge([("grpc.keepalive_timeout_ms", 7)]))
            self.assertEqual((7, 7), (options["grpc.keepalive_timeout_ms"], options["grpc.http2.ping_timeout_ms"]))


class DeadConnectionsTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.tls = self.client(1, self.shared().target).peer_tls()

    def connect(self, echo=lambda request, _: request):
        """Starts a server, and returns a relay and a channel that lead to it."""
        threads = ThreadPoolExecutor(2)
        self.addCleanup(threads.shutdown)
        service = grpc.method_handlers_generic_handler("Peer", {"Echo": grpc.unary_unary_rpc_method_handler(echo)})
        server, port = self.tls.grpc_server("127.0.0.1:0", threads, handlers=[service])
        server.start()
        self.addCleanup(server.stop, None)
        relay = Relay(port)
        self.addCleanup(relay.close)
        channel = self.tls.grpc_channel(1, f"127.0.0.1:{relay.port}")
        self.addCleanup(channel.close)
        return relay, channel

    @mock.patch("rollcall._internal.credentials.peer_grpc._MAX_SILENCE", 0)
    @mock.patch("rollcall._internal.credentials.peer_grpc._CHANNEL_PING_INTERVAL", 3600)
    @mock.patch("rollcall._internal.credentials.peer_grpc._PING_TIMEOUT", 3600)
    def test_a_peer_channel_reconnects_after_missed_deadlines(self):
        relay, channel = self.connect()
        for style, send in STYLES.items():
            with self.subTest(style):
                self.assertEqual(b"x", send(channel, TIMEOUT))
                relay.forget()
                accepted = relay.accepted
                self.assertRaisesRegex(grpc.RpcError, "DEADLINE_EXCEEDED", send, channel, 0.02)
                eventually(functools.partial(responds, send, channel, 0.5), "a response")
                self.assertGreater(relay.accepted, accepted)

    @long_form
    def test_default_settings_replace_dead_connections_in_time_and_keep_quiet_ones(self):
        """The cases mostly wait, so they run concurrently. Each returns the time at which its wait began."""
        cases = {
            "dead caller": (55, self.release_the_handler_of_a_dead_caller),
            "quiet call": (TIMEOUT, self.keep_a_quiet_call),
            "idle channel": (TIMEOUT, self.keep_an_idle_channel),
            "watch without a session": (45, self.resume_a_watch),
        }
        for style, send in STYLES.items():
            cases[f"{style} with a deadline"] = (10, functools.partial(self.recover, send, 2))
            cases[f"{style} without a deadline"] = (35, functools.partial(self.recover, send, None))

        def measure(case):
            start = case()
            return time.monotonic() - start

        threads = ThreadPoolExecutor(len(cases))
        self.addCleanup(threads.shutdown)
        results = {name: threads.submit(measure, case) for name, (_, case) in cases.items()}
        for name, result in results.items():
            with self.subTest(name):
                print(f"grpcio {grpc.__version__}, {name}: {result.result(TIMEOUT):.1f} s")
                self.assertLess(result.result(), cases[name][0])

    def forget(self, relay):
        time.sleep(7)  # gRPC measures the bandwidth with a ping after a message. Its timeout must not help the test.
        relay.forget()
        return time.monotonic()

    def recover(self, send, timeout):
        relay, channel = self.connect()
        send(channel, TIMEOUT)
        start = self.forget(relay)
        eventually(lambda: responds(send, channel, timeout), "a response")
        self.assertEqual(2, relay.accepted)
        return start

    def release_the_handler_of_a_dead_caller(self):
        started, released = threading.Event(), threading.Event()

        def wait(request, context):
            context.add_callback(released.set)
            started.set()
            released.wait()
            return request

        relay, _ = self.connect(wait)
        # Turn off the caller's own keepalive timeout. If the caller closed the connection, the relay would close the
        # server's side too, and the test would prove nothing about the server.
        with self.tls.grpc_channel(1, relay.target, options=[("grpc.keepalive_timeout_ms", 3_600_000)]) as channel:
            call = channel.unary_unary("/Peer/Echo").future(b"x")
            self.assertTrue(started.wait(TIMEOUT))
            start = self.forget(relay)
            self.assertTrue(released.wait(TIMEOUT))
            call.cancel()
        return start

    def keep_a_quiet_call(self):
        _, channel = self.connect(lambda request, _: time.sleep(70) or request)
        start = time.monotonic()
        self.assertEqual(b"x", STYLES["blocking"](channel, None))
        return start

    def keep_an_idle_channel(self):
        relay, channel = self.connect()
        start = time.monotonic()
        STYLES["blocking"](channel, TIMEOUT)
        time.sleep(70)
        STYLES["blocking"](channel, TIMEOUT)
        self.assertEqual(1, relay.accepted)
        return start

    def resume_a_watch(self):
        relay = self.relay(self.shared())
        watch = self.client(2, relay.target).watch()
        eventually(lambda: watch.view, "the snapshot")
        start = self.forget(relay)
        self.client(3, self.shared().target).register("10.0.0.3", 5000)
        watch.wait_for_view(lambda view: 3 in view.nodes, timeout=TIMEOUT)
        return start
