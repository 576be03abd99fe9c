"""Tests which exceptions a node reports as its failure (H2). EndingsIT compares all clients with real signals."""

import asyncio
import contextlib
import subprocess
import sys

from harness import ROOT, TIMEOUT, GatewayCase, cluster_health, e2e
from rollcall import aio
from rollcall._internal.connection.calls import GET_STATS
from rollcall.legacy import GRPCGatewayClient
from rollcall.v1 import gateway_pb2 as pb

ADDRESS = ("10.0.0.1", 5000)
SECRET = "the password is swordfish"


class FailureTest(GatewayCase):
    def setUp(self):
        super().setUp()
        self.gateway = self.shared()
        self.admin = self.operator(self.gateway)

    def failures(self):
        cluster = self.admin._calls.call(GET_STATS, pb.GetStatsRequest(with_cluster=True)).cluster
        return [node.message for node in cluster.not_ready if node.state == "failed"]

    def assert_reported(self, failure):
        """Also removes the node, so that the next case starts with an empty cluster."""
        self.assertEqual([failure] if failure else [], self.failures())
        self.assertEqual("down" if failure else "empty", cluster_health(self.admin))
        self.admin.evict(1)

    def test_h2_only_the_type_of_an_exception_is_reported_and_a_request_to_stop_is_not(self):
        client = self.client(1, self.gateway.target)
        for error, failure in (
            (LookupError(SECRET), "LookupError"),
            (type("Odd\nName", (Exception,), {})(), "Odd?Name"),
            (SystemExit(1), "SystemExit"),
            (SystemExit(SECRET), "SystemExit"),
            (SystemExit(), None),
            (SystemExit(0), None),
            (SystemExit(130), None),
            (SystemExit(143), None),
            (KeyboardInterrupt(), None),
            (asyncio.CancelledError(), None),
            (GeneratorExit(), None),
        ):
            with self.subTest(error=error):
                with self.assertRaises(type(error)), client.register(*ADDRESS):
                    raise error
                self.assert_reported(failure)

    @e2e
    def test_h2_every_block_reports_its_exception(self):
        def new_client():
            return self.client(1, self.gateway.target)

        def ready(client):
            member = client.join(*ADDRESS)
            member.report_ready(member.wait_for_start())
            return member

        def client_with(open_node):
            client = new_client()
            open_node(client)
            return client

        self.use_when_empty()
        for name, block in {
            "start": lambda: new_client().join(*ADDRESS).start(),
            "member": lambda: ready(new_client()),
            "client of a member": lambda: client_with(ready),
            "client of a session": lambda: client_with(lambda client: client.register(*ADDRESS)),
        }.items():
            with self.subTest(name):
                with self.assertRaises(LookupError), block():
                    raise LookupError(SECRET)
                self.assert_reported("LookupError")

    def test_h2_every_asynchronous_block_reports_its_exception(self):
        async def fail_in(name):
            client = aio.GatewayClient(self.gateway.target, self.node(1))
            node = await client.register(*ADDRESS) if name == "session" else client.join(*ADDRESS)
            if name != "session":
                await node.wait_for_start()
            try:
                async with node.start() if name == "start" else client if name == "client" else node:
                    raise LookupError(SECRET)
            finally:
                await client.close()

        for name in "start", "member", "session", "client":
            with self.subTest(name):
                self.assertRaises(LookupError, asyncio.run, fail_in(name))
                self.assert_reported("LookupError")

    def test_h2_a_legacy_node_that_unregisters_reports_the_exception_in_flight(self):
        for error, failure in (LookupError(SECRET), "LookupError"), (KeyboardInterrupt(), None):
            client = GRPCGatewayClient("localhost", self.gateway.port, credentials=str(self.node(1)))
            self.addCleanup(client.shutdown)
            client.discover_cluster(1, *ADDRESS, [])
            with contextlib.suppress(type(error)):
                try:
                    raise error
                finally:
                    is_removed = client.unregister_node()
            self.assertTrue(is_removed)
            self.assert_reported(failure)

    @e2e
    def test_h2_the_program_in_the_readme_reports_an_uncaught_exception(self):
        program = (ROOT / "gateway-client/examples/join.py").read_text()
        program = program.replace("GatewayClient()", "GatewayClient(*sys.argv[1:])")
        program = program.replace("member.wait_for_end()", f"raise LookupError('{SECRET}')")
        command = [sys.executable, "-c", program, self.gateway.target, self.node(1)]
        subprocess.run(command, check=False, capture_output=True, timeout=TIMEOUT)
        self.assert_reported("LookupError")
