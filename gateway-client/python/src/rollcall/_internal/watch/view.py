"""The view of a namespace, and how one view is derived from another.

A watch competes with the application for the interpreter lock, so it inspects only the nodes that have changed. The
other nodes are carried over by ``dict.copy``, which takes a few microseconds for 1,000 nodes.
"""

import functools
from dataclasses import dataclass, replace
from typing import AbstractSet, Any, Dict, Mapping, Optional, Tuple

from rollcall._internal.base.model import LeaderConflict, Node, Revision

NodeChanges = Mapping[int, Optional[Node]]
"""The new entry of each node that has changed, by id. None means that the node was removed."""


@dataclass(frozen=True)
class ClusterView:
    """The state of the namespace at one revision.

    ``nodes`` holds the live nodes. ``all_nodes`` also holds failed nodes that the gateway has not removed yet.

    ``leader_id`` and ``bootstrap_node_id`` are None if there is no such node. ``bootstrap_confirmed`` is true once
    the choice of bootstrap node (the node that creates the cluster) is final in the current ``epoch``.

    ``run`` names the run that the epoch belongs to, and is None if that run is unnamed or has not begun. The view of a
    :class:`ClusterMember` omits the nodes of other runs than its own (B10).

    A peer that has left the view may only have lost its connection to the gateway. Let your cluster's own failure
    detector decide whether to remove it.
    """

    all_nodes: Mapping[int, Node]
    leader_id: Optional[int]
    term: int
    conflict: Optional[LeaderConflict]
    bootstrap_node_id: Optional[int]
    bootstrap_confirmed: bool
    epoch: int
    revision: Revision
    run: Optional[str]

    @functools.cached_property
    def nodes(self) -> Mapping[int, Node]:
        """The live nodes by id. A suspected node is live, and a failed node is not."""
        nodes = _copy(self.all_nodes)
        for node_id in self._failed_ids:
            del nodes[node_id]
        return nodes

    @functools.cached_property
    def ready_members(self) -> Tuple[Node, ...]:
        """The nodes through which a new node may join the cluster, ordered by id.

        These are the leader-eligible nodes of the current epoch that are ready and not suspected. There are none until
        the bootstrap is confirmed.
        """
        if not self.bootstrap_confirmed:
            return ()
        return tuple(
            node
            for _, node in sorted(self.all_nodes.items())
            if node.status == "active"
            and node.epoch == self.epoch
            and node.leader_eligible
            and not (node.joining or node.unready)
        )

    @property
    def leader(self) -> Optional[Node]:
        node = None if self.leader_id is None else self.all_nodes.get(self.leader_id)
        return node if node is not None and node.is_live else None

    @functools.cached_property
    def _failed_ids(self) -> AbstractSet[int]:
        return {node_id for node_id, node in self.all_nodes.items() if not node.is_live}

    def _with_nodes(self, changes: NodeChanges, **fields: Any) -> "ClusterView":
        """Returns a copy with the changes applied, and with new values for the given fields."""
        nodes, failed_ids = _copy(self.all_nodes), set(self._failed_ids)
        for node_id, node in changes.items():
            failed_ids.discard(node_id)
            if node is None:
                nodes.pop(node_id, None)
            else:
                nodes[node_id] = node
                if not node.is_live:
                    failed_ids.add(node_id)
        view = replace(self, all_nodes=nodes, **fields)
        vars(view)["_failed_ids"] = failed_ids  # Fills the cached property, which would otherwise inspect every node.
        return view


class RunFilter:
    """Removes the nodes of other runs from a stream's views, so that the application cannot take them for peers."""

    def __init__(self, run: Optional[str]) -> None:
        self._run = run
        self._hidden: Dict[int, None] = {}  # The changes that remove the nodes of other runs.

    def apply(self, view: ClusterView, changes: Optional[NodeChanges]) -> ClusterView:
        """Returns the view without the nodes of other runs.

        ``changes`` are the node changes since the view of the previous call, or None if the view is a snapshot.
        """
        if changes is None:
            self._hidden, changes = {}, view.all_nodes
        for node_id, node in changes.items():
            if node is None or node._is_visible_to(self._run):
                self._hidden.pop(node_id, None)
            else:
                self._hidden[node_id] = None
        if not self._hidden:
            return view
        return view._with_nodes(self._hidden, leader_id=None if view.leader_id in self._hidden else view.leader_id)


def _copy(nodes: Mapping[int, Node]) -> Dict[int, Node]:
    """Copies with ``dict.copy`` if possible, which is faster than ``dict()`` once a key has been deleted."""
    return nodes.copy() if isinstance(nodes, dict) else dict(nodes)
