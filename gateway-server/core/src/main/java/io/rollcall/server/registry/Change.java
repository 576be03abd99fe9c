package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.util.Optional;

/**
 * A single change to a namespace. Each change increments the namespace's revision by one. Applying a change to the
 * previous state yields the next state.
 */
public sealed interface Change {

    /** Returns the namespace's revision after this change. */
    long revision();

    NamespaceState applyTo(NamespaceState before);

    /** If this change ended a node's session, returns which session ended and why. Otherwise returns empty. */
    default Optional<SessionEnd> ended() {
        return Optional.empty();
    }

    /** Returns the node that has changed or was removed, or empty for a change of the namespace's own state. */
    default Optional<NodeId> nodeId() {
        return switch (this) {
            case NodeChanged(var node, var _) -> Optional.of(node.id());
            case NodeRemoved(var _, var node, var _) -> Optional.of(node);
            case LeaderChanged _, BootstrapChanged _ -> Optional.empty();
        };
    }

    /**
     * A node registered, or its status or details changed.
     *
     * @param ended how the node's previous session ended, or empty if this change ended no session
     */
    record NodeChanged(Node node, Optional<SessionEnd> ended) implements Change {
        @Override
        public long revision() {
            return node.revision();
        }

        @Override
        public NamespaceState applyTo(NamespaceState before) {
            return before.withNode(node.id(), node, ended, revision());
        }
    }

    /**
     * A node was removed from the node list.
     *
     * @param ended how the node's session ended, or empty if the session had already ended before the removal
     */
    record NodeRemoved(long revision, NodeId node, Optional<SessionEnd> ended) implements Change {
        @Override
        public NamespaceState applyTo(NamespaceState before) {
            return before.withNode(node, null, ended, revision);
        }
    }

    /**
     * The namespace's leader state changed: a new leader was recorded, the leader's session ended, the term increased,
     * or two leaders were reported for the same term.
     */
    record LeaderChanged(long revision, LeaderRegister leader) implements Change {
        @Override
        public NamespaceState applyTo(NamespaceState before) {
            return before.with(leader, revision);
        }
    }

    /** The bootstrap grant (the permission to create the cluster) was issued, transferred, confirmed or reset. */
    record BootstrapChanged(long revision, Bootstrap bootstrap) implements Change {
        @Override
        public NamespaceState applyTo(NamespaceState before) {
            return before.with(bootstrap, revision);
        }
    }
}
