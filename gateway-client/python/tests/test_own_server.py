"""Tests that a waiting node ignores an accepted probe only if its own server has accepted it (B4)."""

import contextlib
import socket
import subprocess
import unittest
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

from harness import reserve_ports
from rollcall._internal.base.description import NodeDescription
from rollcall._internal.session import own_server
from rollcall._internal.session.epoch_requester import EpochRequester, _Wait
from rollcall._internal.session.member_probe import ProbeResult, probe
from rollcall._internal.session.own_server import OwnServer
from rollcall.v1 import gateway_pb2 as pb

OLD, NEW = "127.0.0.2", "127.0.0.3"
OWN, ACCEPTED = ProbeResult.OWN, ProbeResult.ACCEPTED


class ListeningCase(unittest.TestCase):
    def setUp(self):
        self.port = reserve_ports(3)
        self.resources = contextlib.ExitStack()
        self.addCleanup(self.resources.close)

    def listen(self, host, port=None):
        server = self.resources.enter_context(socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET))
        server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        server.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo")  # Other machines cannot reach a wildcard.
        server.bind((host, port or self.port))
        server.listen()
        return server

    def listen_in_other_process(self, host, port=None):
        with self.listen(host, port) as server:
            self.resources.enter_context(subprocess.Popen(["cat"], stdin=subprocess.PIPE, pass_fds=[server.fileno()]))


class OwnServerTest(ListeningCase):
    def probe(self, host=OLD, own_host=NEW):
        return probe(pb.ProbeTarget(host=host, port=self.port), OwnServer(own_host, self.port))

    def check(self, *rows):
        for own, others, host, expected in rows:
            with self.subTest(own=own, others=others, host=host), self.resources:
                for address in own:
                    self.listen(address)
                for address in others:
                    self.listen_in_other_process(address)
                self.assertIs(expected, self.probe(host))

    def test_b4_every_listener_that_could_have_accepted_must_be_of_this_process(self):
        self.check(
            (["0.0.0.0"], [], OLD, OWN),
            (["0.0.0.0", "0.0.0.0"], [], OLD, OWN),
            (["0.0.0.0"], ["127.0.0.9"], OLD, OWN),
            (["0.0.0.0"], ["0.0.0.0"], OLD, ACCEPTED),
            (["0.0.0.0"], [OLD], OLD, ACCEPTED),
            ([NEW], [OLD], OLD, ACCEPTED),
            ([], ["0.0.0.0"], OLD, ACCEPTED),
            ([NEW], [], OLD, ProbeResult.REFUSED),
        )

    @unittest.skipUnless(socket.has_dualstack_ipv6(), "this machine has no IPv6")
    def test_b4_listeners_and_addresses_of_both_ip_versions_are_compared(self):
        self.check(
            (["::"], [], OLD, OWN),
            (["::"], [], "::1", OWN),
            (["0.0.0.0"], [], f"::ffff:{OLD}", OWN),
            (["::"], ["0.0.0.0"], "::1", OWN),
            (["::"], ["0.0.0.0"], OLD, ACCEPTED),
            (["0.0.0.0"], ["::"], OLD, ACCEPTED),
            (["0.0.0.0"], [f"::ffff:{OLD}"], OLD, ACCEPTED),
        )

    def test_b4_a_member_that_this_process_hosts_at_another_port_or_address_still_counts(self):
        self.listen("0.0.0.0", self.port + 1)
        member = pb.ProbeTarget(host=OLD, port=self.port + 1)
        self.assertIs(ACCEPTED, probe(member, OwnServer(NEW, self.port)))
        self.assertIs(OWN, probe(member, OwnServer(NEW, self.port + 1)))
        self.listen("127.0.0.1")
        self.assertIs(ACCEPTED, self.probe("127.0.0.1"))
        self.assertIs(OWN, self.probe("127.0.0.1", own_host="localhost"))

    def test_b4_a_connection_that_nat_has_sent_elsewhere_counts(self):
        self.listen("0.0.0.0")
        self.listen_in_other_process(OLD, self.port + 1)
        with socket.create_connection((OLD, self.port + 1)) as translated:
            self.assertFalse(OwnServer(NEW, self.port).has_accepted(translated, (OLD, self.port)))

    def test_b4_a_server_that_closes_at_once_is_recognized(self):
        server = self.listen("0.0.0.0")
        with socket.create_connection((OLD, self.port)) as connection:
            server.accept()[0].close()
            self.assertEqual(b"", connection.recv(1))
            self.assertTrue(OwnServer(NEW, self.port).has_accepted(connection, (OLD, self.port)))

    def test_b4_another_address_of_the_same_host_name_is_still_probed(self):
        self.listen(NEW)
        entries = [socket.getaddrinfo(host, self.port, type=socket.SOCK_STREAM)[0] for host in (NEW, OLD)]
        with mock.patch("socket.getaddrinfo", lambda host, *_, **__: entries if host == "both" else entries[:1]):
            self.assertIs(OWN, self.probe("both"))
            self.listen_in_other_process(OLD)
            self.assertIs(ACCEPTED, self.probe("both"))

    def test_b4_without_proc_the_probe_counts(self):
        self.listen("0.0.0.0")
        with mock.patch.object(own_server, "_SELF", Path("/nonexistent")):
            self.assertIs(ACCEPTED, self.probe())

    def test_the_own_port_is_the_one_that_the_gateway_would_probe(self):
        for declared, expected in (("7", 7), ("00007", 7), ("", 5), ("0", 5), ("65536", 5), ("+7", 5), ("٧", 5)):
            with self.subTest(declared):
                description = NodeDescription.of((NEW, 5), (), {"port.probe": declared}, True)
                self.assertEqual(expected, OwnServer.of(description).port)


class OwnServerReportTest(ListeningCase):
    """Member 1 has the port of the waiting node, and member 2 has the next one."""

    def request_epoch(self):
        requests = []
        members = [pb.ProbeTarget(node_id=node, host=OLD, port=self.port + node - 1) for node in (1, 2)]

        def call(_method, request):
            requests.append(request)
            members[:] = [member for member in members if member not in request.own]
            return pb.RequestEpochResponse(probe_id=len(members), to_probe=members)

        loop = SimpleNamespace(node_id=3, connected_for=0, registration=SimpleNamespace(node_timeout=300))
        loop.accepted_description = NodeDescription.of((NEW, self.port), (), None, True)
        requester = EpochRequester(SimpleNamespace(call=call), loop, lambda: None)
        requester._wait = _Wait(incarnation=1, has_live_member=False)
        requester._request(requester._wait)
        return [
            ([each.node_id for each in sent.own], [each.node_id for each in sent.accepted], sent.probe_id)
            for sent in requests[1:]
        ]

    def test_b4_the_other_members_are_reported_as_gone_with_the_new_probe_id(self):
        self.listen("0.0.0.0")
        self.assertEqual([([1], [], 0), ([], [], 1)], self.request_epoch())

    def test_b4_own_and_accepted_probes_are_reported_in_one_call(self):
        self.listen("0.0.0.0")
        self.listen_in_other_process("0.0.0.0", self.port + 1)
        self.assertEqual([([1], [2], 0)], self.request_epoch())
