"""Runs the programs of the migration guide's sections "Before and after" and "Secure the links between nodes"."""

import os
import time
from unittest import mock

import grpc

from harness import ROOT, TIMEOUT, GatewayCase, code_blocks, eventually
from rollcall import GatewayError
from rollcall.legacy import GRPCGatewayClient

BEFORE, AFTER = code_blocks(ROOT / "docs" / "guides" / "migration.md", "Before and after")
# With only its import changed, the old program shows the faults against which the guide warns.
BEFORE = BEFORE.replace("legacy_client", "rollcall.legacy")


class MigrationGuideTest(GatewayCase):
    def start_node(self, program, node_id, port=None, on_wait=lambda: None, credentials=None):
        """Runs a program's ``start``. Returns the client, and "created" or the IDs of the peers that the node joined.

        Whenever the program would sleep, it calls ``on_wait`` instead.
        """
        outcome = []
        node = mock.Mock(id=node_id, host=f"10.0.0.{node_id}", port=5000)
        node.create_cluster = lambda: outcome.append("created")
        node.join_cluster = lambda peers: outcome.append([peer["node_id"] for peer in peers])
        names = {}
        exec(program, names)
        names["time"] = mock.Mock(sleep=lambda _: (on_wait(), time.sleep(0.02)))
        client_class = names["GRPCGatewayClient"]

        def create_client(*address):
            client = client_class(*address, max_retry_attempts=1)  # The default retries would take three seconds.
            self.addCleanup(client.shutdown)
            return client

        names["GRPCGatewayClient"] = create_client
        with mock.patch.dict(os.environ, ROLLCALL_CREDENTIALS=str(credentials or self.node(node_id))):
            client = names["start"](node, "localhost", port or self.shared().port)
        (result,) = outcome
        return client, result

    def test_b1_only_the_old_program_creates_a_second_cluster_during_an_outage(self):
        self.assertEqual("created", self.start_node(AFTER, 0)[1])
        relay = self.relay(self.shared())
        relay.cut()
        self.assertEqual("created", self.start_node(BEFORE, 1, relay.port)[1])
        self.assertEqual([0], self.start_node(AFTER, 2, relay.port, on_wait=relay.restore)[1])

    def test_b1_only_the_old_program_creates_a_second_cluster_while_no_member_is_listed(self):
        first, _ = self.start_node(AFTER, 0)
        first.unregister_node()

        def first_node_returns():
            first.register_node(0, "10.0.0.0", 5000, ["raft"])

        second, result = self.start_node(AFTER, 1, on_wait=first_node_returns)
        self.assertEqual([0], result)
        self.assertTrue(first.unregister_node() and second.unregister_node())
        self.assertEqual("created", self.start_node(BEFORE, 2)[1])

    def test_new_program_fails_if_its_credentials_are_refused(self):
        credentials = self.files.copy_of_node(1, f"{self.namespace}-refused", self.namespace)
        (credentials / "token.jwt").write_text((self.node(2) / "token.jwt").read_text())
        with self.assertRaisesRegex(GatewayError, "TOKEN_INVALID"):
            self.start_node(AFTER, 1, on_wait=lambda: self.fail("the program retries"), credentials=credentials)

    def test_links_identify_a_node_and_refuse_an_operator(self):
        names = {}
        exec(*code_blocks(ROOT / "docs" / "guides" / "migration.md", "Secure the links between nodes"), names)

        def start(node_id):
            client = GRPCGatewayClient("localhost", self.shared().port, TIMEOUT, credentials=str(self.node(node_id)))
            self.addCleanup(client.shutdown)
            vote = grpc.unary_unary_rpc_method_handler(lambda _, context: b"%d" % links.sender(context))
            service = grpc.method_handlers_generic_handler("Raft", {"Vote": vote})
            node = mock.Mock(id=node_id, host="127.0.0.1", port=0)
            node.add_servicers = lambda server: server.add_generic_rpc_handlers([service])
            links = names["Links"](node, client)
            self.addCleanup(links.server._state.thread_pool.shutdown)
            self.addCleanup(links.server.stop, None)
            return links, client.discover_cluster(node_id, node.host, links.port, ["raft"])[1]["nodes"]

        first, _ = start(1)
        second, (peer,) = start(0)
        with second.channel_to(peer) as channel:
            self.assertEqual(b"0", channel.unary_unary("/Raft/Vote")(b"", TIMEOUT))
        with self.operator(self.shared()).peer_tls().grpc_channel(1, f"127.0.0.1:{first.port}") as channel:
            self.assertRaisesRegex(grpc.RpcError, "PERMISSION_DENIED", channel.unary_unary("/Raft/Vote"), b"", TIMEOUT)

    def test_new_program_sends_heartbeats(self):
        client, _ = self.start_node(AFTER, 0)
        client.heartbeat_interval = 0.1
        before = client.last_heartbeat
        eventually(lambda: client.last_heartbeat > before, "a heartbeat")
