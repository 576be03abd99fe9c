package io.rollcall.client;

import java.util.List;

/**
 * Specifies how a node must start its part of the cluster. See {@link ClusterMember}.
 *
 * @param epoch the epoch of the cluster to create, join or return to
 * @param bootstrap whether this node must create the cluster. If {@code restart} is true as well, the node has already
 *     created the cluster, but stopped before the gateway acknowledged its ready report.
 * @param restart whether the node must start from its storage, because its {@link EpochFile} names this epoch
 * @param members the other ready members, ordered by id. The list is never empty for a node that must join. It is
 *     always empty with {@code bootstrap} or {@code restart}.
 */
public record ClusterStart(long epoch, boolean bootstrap, boolean restart, List<Node> members) {
    public ClusterStart {
        members = List.copyOf(members);
    }
}
