"""Tests that views are derived from batches of changes correctly, and without inspecting the unchanged nodes."""

import random
import sys
import unittest

from rollcall import Node
from rollcall._internal.watch.view import RunFilter
from rollcall._internal.watch.watch import _ViewBuilder
from rollcall.v1 import gateway_pb2 as pb


class Stream:
    """Passes messages through a builder and a filter, as a member of the run "own" does. Node 0 is the leader."""

    def __init__(self, on_node=None):
        self._builder, self._filter, self._revision = _ViewBuilder(None, on_node), RunFilter("own"), 0

    def snapshot(self, nodes):
        self._builder.apply(pb.WatchNodesResponse(resync=pb.WatchResync()))
        return self._apply(snapshot=pb.WatchSnapshot(nodes=nodes, leader=pb.LeaderState(leader_id=0), complete=True))

    def batch(self, changes):
        for change in changes:
            self._revision += 1
            change.revision = self._revision
        return self._apply(changes=pb.WatchChanges(changes=changes))

    def _apply(self, **event):
        view = self._builder.apply(pb.WatchNodesResponse(revision=self._revision, **event))
        return self._filter.apply(view, self._builder.changes)


def entry(node_id, status="active", run="own"):
    return pb.NodeInfo(node_id=node_id, status=status, run=run)


class ViewTest(unittest.TestCase):
    def test_b10_each_view_keeps_the_state_of_its_run_at_its_revision(self):
        choices, stream, entries, history = random.Random(1), Stream(), {}, []
        for step in range(300):
            changes = []
            for node_id in choices.choices(range(5), k=3):
                status = choices.choice(["active", "suspected", "failed", None])
                if status is None:
                    entries.pop(node_id, None)
                    changes.append(pb.WatchChange(removed_node_id=node_id))
                else:
                    entries[node_id] = entry(node_id, status, choices.choice(["own", "own", "other"]))
                    changes.append(pb.WatchChange(node=entries[node_id]))
            history.append((stream.batch(changes) if step % 10 else stream.snapshot(entries.values()), dict(entries)))
        for view, listed in history:
            visible = {node.node_id: Node._of(node) for node in listed.values() if node.run == "own"}
            live = {node.id: node for node in visible.values() if node.is_live}
            self.assertEqual((visible, live, live.get(0)), (view.all_nodes, view.nodes, view.leader))
            self.assertEqual(None if 0 in listed and 0 not in visible else 0, view.leader_id)

    def test_an_observer_receives_the_entries_that_the_same_batch_replaces(self):
        seen = []
        stream = Stream(lambda before, after: seen.append((before and before.status, after and after.status)))
        stream.snapshot([entry(1)])
        failure, removal = pb.WatchChange(node=entry(1, "failed")), pb.WatchChange(removed_node_id=1)
        stream.batch([failure, removal, pb.WatchChange(node=entry(1))])
        self.assertEqual([("active", "failed"), ("failed", None), (None, "active")], seen)

    def test_a_change_takes_no_more_calls_in_a_large_cluster(self):
        def count_calls(size):
            stream, calls = Stream(), []
            stream.snapshot([*map(entry, range(size)), entry(size, run="other")])
            changes = [pb.WatchChange(node=entry(1, "failed")), pb.WatchChange(leader=pb.LeaderState(leader_id=2))]
            sys.setprofile(lambda frame, *_: calls.append(frame.f_globals.get("__name__")))
            try:
                view = stream.batch(changes)
                self.assertEqual((size - 1, 2), (len(view.nodes), view.leader.id))
            finally:
                sys.setprofile(None)
            return sum(
                module
                in ("rollcall._internal.base.model", "rollcall._internal.watch.view", "rollcall._internal.watch.watch")
                for module in calls
            )

        self.assertEqual(count_calls(5), count_calls(500))
