"""Decides from a joining node's registration and view whether it must create the cluster, join it or wait (B3)."""

from typing import Optional

from rollcall._internal.base.model import ClusterStart, Registration
from rollcall._internal.watch.view import ClusterView


def find_start(registration: Registration, view: Optional[ClusterView], is_ready: bool) -> Optional[ClusterStart]:
    """Returns whether the node must create or join the cluster, or None if it must keep waiting.

    ``is_ready`` is true if the node has already been ready. It is then never told to bootstrap again.
    """
    if view is not None and not _includes(view, registration):
        view = None
    if view is not None and is_outdated(registration, view):
        return None
    epoch = registration.revision.epoch
    if registration.is_bootstrap and not is_ready:
        return ClusterStart(epoch, is_bootstrap=True, is_restart=False, members=())
    members = tuple(node for node in view.ready_members if node.id != registration.node_id) if view else ()
    return ClusterStart(epoch, is_bootstrap=False, is_restart=False, members=members) if members else None


def is_outdated(registration: Registration, view: ClusterView) -> bool:
    """Returns whether the view proves that the registration's session or epoch has ended."""
    node = view.all_nodes.get(registration.node_id)
    is_listed = node is not None and node.is_live and node.incarnation == registration.incarnation
    return _includes(view, registration) and (view.epoch != registration.revision.epoch or not is_listed)


def is_stalled(registration: Registration, view: ClusterView) -> bool:
    """Returns whether a joining node cannot become a member in this epoch, and should request a new one.

    That is the case if the cluster has formed but has no ready member, or if the node that holds the unconfirmed
    bootstrap grant is suspected. The result is always False for a node that is not leader-eligible.
    """
    if not _includes(view, registration) or is_outdated(registration, view):
        return False
    node = view.all_nodes[registration.node_id]
    if not (node.joining and node.leader_eligible):
        return False
    if view.bootstrap_confirmed:
        return not view.ready_members
    holder = None if view.bootstrap_node_id is None else view.all_nodes.get(view.bootstrap_node_id)
    return holder is not None and holder.status == "suspected"


def _includes(view: ClusterView, registration: Registration) -> bool:
    """Returns whether the view is at least as recent as the registration."""
    registered = registration.revision
    return view.revision.registry_id == registered.registry_id and view.revision.number >= registered.number


def describe_wait(view: ClusterView, node_id: int, obstacle: Optional[str]) -> str:
    """Describes what a joining node is waiting for, as the end of the sentence "The node is waiting for".

    If the node has requested a new epoch, ``obstacle`` is the gateway's explanation of what still prevents that epoch.
    """
    has_begun = view.bootstrap_confirmed or view.bootstrap_node_id is not None
    if has_begun and node_id in view.nodes and view.nodes[node_id].run != view.run:
        current = "the unnamed run" if view.run is None else f"run {view.run}"
        return f"the end of {current}" + (f", which is waiting for {obstacle}" if obstacle else "")
    if obstacle:
        return obstacle
    if not view.bootstrap_confirmed:
        holder = "a node" if view.bootstrap_node_id is None else f"node {view.bootstrap_node_id}"
        return f"{holder} to bootstrap the cluster"
    return f"a ready member of epoch {view.epoch}"
