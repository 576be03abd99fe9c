package io.rollcall.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The gateway's response to a registration. If the namespace's heartbeat interval or node timeout changes later, the
 * session replaces its registration with a copy that has the new values.
 *
 * @param incarnation the nonzero 64-bit number that identifies the session
 * @param bootstrap whether this node must bootstrap (create) the cluster. If false, the node must join the cluster
 *     instead.
 * @param term the recorded Raft term, or 0 if there is none
 * @param heartbeatInterval the interval at which the gateway expects heartbeats
 * @param nodeTimeout the time without a heartbeat after which the lease expires
 * @param leader the leader at the time of the registration, or empty if no leader was known
 * @param members the namespace's nodes as of the registration, excluding this node, ordered by id. The list is
 *     empty for a {@link ClusterMember}, which has the nodes in its {@linkplain ClusterMember#view view}.
 */
public record Registration(
        int nodeId,
        long incarnation,
        boolean bootstrap,
        Revision revision,
        long term,
        Duration heartbeatInterval,
        Duration nodeTimeout,
        Optional<Node> leader,
        List<Node> members) {

    public Registration {
        members = List.copyOf(members);
    }

    /**
     * Returns the bootstrap epoch in which the node registered. The epoch increases whenever the cluster has to be
     * bootstrapped again.
     */
    public long epoch() {
        return revision.epoch();
    }
}
