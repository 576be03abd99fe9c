package io.rollcall.client;

import io.rollcall.client.internal.connection.Replies;
import io.rollcall.v1.LeaderState;
import java.util.Optional;
import java.util.OptionalInt;

/** A change to a namespace, as received by a {@link ClusterWatch}. Each change corresponds to exactly one revision. */
public sealed interface ClusterChange {

    /**
     * Returns the revision of this change. Revisions are consecutive, except that a watch skips the changes of a newer
     * gateway whose kind this client does not recognize.
     */
    long revision();

    /** A node registered, or its status or details changed. */
    record NodeChanged(long revision, Node node) implements ClusterChange {}

    /** A node was removed from the namespace's node list. */
    record NodeRemoved(long revision, int nodeId) implements ClusterChange {}

    /**
     * The leader state changed: a new leader was recorded, the leader was lost, the Raft term changed, or two nodes
     * were reported as leader for the same term.
     */
    record LeaderChanged(long revision, Leader leader) implements ClusterChange {}

    /**
     * The bootstrap grant, which allows one node to create the cluster, has changed. The grant was given to a node,
     * moved to another node, confirmed as final, or reset by an operator.
     */
    record BootstrapChanged(long revision, BootstrapState bootstrap) implements ClusterChange {}

    /**
     * The cluster's leader, as reported to the gateway by the cluster's nodes.
     *
     * @param nodeId the leader's id, or empty if no leader is known
     * @param term the recorded Raft term, or 0 if there is none. The term is kept when the leader's lease expires.
     * @param conflict present if two different nodes were reported as leader for this term
     */
    record Leader(OptionalInt nodeId, long term, Optional<Leadership.Conflict> conflict) {

        public static Leader of(LeaderState state) {
            return new Leader(
                    state.hasLeaderId() ? OptionalInt.of(state.getLeaderId()) : OptionalInt.empty(),
                    state.getTerm(),
                    state.hasConflict() ? Optional.of(Replies.conflict(state.getConflict())) : Optional.empty());
        }
    }

    /**
     * The bootstrap state of the cluster.
     *
     * @param epoch the bootstrap epoch, which increases each time the cluster is to be bootstrapped again
     * @param nodeId the id of the bootstrap node, or empty if there is no bootstrap node or its id is unknown
     * @param confirmed whether the choice of bootstrap node is final, so that no other node can bootstrap the cluster
     *     in this epoch
     */
    record BootstrapState(long epoch, OptionalInt nodeId, boolean confirmed) {

        public static BootstrapState of(io.rollcall.v1.BootstrapState state) {
            return new BootstrapState(
                    state.getEpoch(),
                    state.hasBootstrapNodeId() ? OptionalInt.of(state.getBootstrapNodeId()) : OptionalInt.empty(),
                    state.getConfirmed());
        }
    }
}
