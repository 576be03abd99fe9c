"""Tests when a joining node reports that the expired members are gone, with a manually advanced clock."""

import socket
import unittest
from types import SimpleNamespace
from unittest import mock

from harness import reserve_ports
from rollcall._internal.base.description import NodeDescription
from rollcall._internal.session.epoch_requester import EpochRequester, _Wait
from rollcall.v1 import gateway_pb2 as pb

NODE_TIMEOUT = 300
PROBE_ID = 42


class EpochRequesterTest(unittest.TestCase):
    def setUp(self):
        self.now, self.port, self.requests = 0, reserve_ports(), []
        self.has_accepted = self.has_exited = False
        clock = mock.patch(
            "rollcall._internal.session.epoch_requester.time", SimpleNamespace(monotonic=lambda: self.now)
        )
        clock.start()
        self.addCleanup(clock.stop)
        loop = SimpleNamespace(node_id=2, connected_for=0, registration=SimpleNamespace(node_timeout=NODE_TIMEOUT))
        loop.accepted_description = NodeDescription.of(("127.0.0.1", 1), (), None, True)
        self.requester = EpochRequester(SimpleNamespace(call=self.demand_probe), loop, lambda: None)
        self.requester._wait = _Wait(incarnation=1, has_live_member=False)

    def demand_probe(self, _method, request):
        self.requests.append(request)
        member = pb.ProbeTarget(node_id=1, host="127.0.0.1", port=self.port, has_accepted=self.has_accepted)
        member.has_exited = self.has_exited
        return pb.RequestEpochResponse(probe_id=PROBE_ID, to_probe=[member])

    def reports_member_gone_at(self, seconds):
        self.now = seconds
        self.requester._request(self.requester._wait)
        return self.requests[-1].probe_id == PROBE_ID

    def test_b4_a_member_that_never_accepted_a_probe_is_reported_at_once(self):
        self.assertTrue(self.reports_member_gone_at(0))

    def test_b4_a_member_that_accepted_a_probe_is_reported_only_after_a_node_timeout(self):
        with socket.create_server(("127.0.0.1", self.port)):
            self.assertFalse(self.reports_member_gone_at(10))
        self.assertFalse(self.reports_member_gone_at(10 + NODE_TIMEOUT - 1))
        self.assertTrue(self.reports_member_gone_at(10 + NODE_TIMEOUT))

    def test_b4_a_successful_probe_is_reported_until_the_gateway_shows_it(self):
        with socket.create_server(("127.0.0.1", self.port)):
            for is_recorded in (False, False, True):
                self.has_accepted = is_recorded
                self.reports_member_gone_at(0)
        self.assertEqual([1, 1], [member.node_id for request in self.requests for member in request.accepted])

    def test_b4_after_a_successful_probe_of_any_node_only_a_refusal_proves_the_end(self):
        for prober in ("this node", "another node"):
            with self.subTest(prober):
                self.has_accepted = prober == "another node"
                if prober == "this node":
                    with socket.create_server(("127.0.0.1", self.port)):
                        self.reports_member_gone_at(0)
                with mock.patch("socket.socket.connect", side_effect=socket.timeout):
                    self.assertFalse(self.reports_member_gone_at(10 * NODE_TIMEOUT))
                self.assertTrue(self.reports_member_gone_at(10 * NODE_TIMEOUT))
                self.assertEqual([1], self.requests[-1].refusing_node_ids)

    def test_b4_after_the_child_of_an_exited_member_has_accepted_only_silence_must_last(self):
        self.has_exited = True
        with socket.create_server(("127.0.0.1", self.port)):
            self.assertFalse(self.reports_member_gone_at(0))
        self.assertTrue(self.reports_member_gone_at(1))
        with mock.patch("socket.socket.connect", side_effect=socket.timeout):
            self.assertFalse(self.reports_member_gone_at(NODE_TIMEOUT - 1))
            self.assertTrue(self.reports_member_gone_at(NODE_TIMEOUT))

    def test_b4_a_timeout_proves_the_end_of_a_member_that_never_accepted_a_probe(self):
        with mock.patch("socket.socket.connect", side_effect=socket.timeout):
            self.assertTrue(self.reports_member_gone_at(0))
        self.assertEqual([], self.requests[-1].refusing_node_ids)
