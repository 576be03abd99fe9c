package io.rollcall.client;

import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The gateway's response to a registration. If the namespace's interval or timeout changes, the session replaces its
 * registration with a copy that has the values of the last acknowledged heartbeat.
 *
 * @param incarnation the nonzero 64-bit number that identifies the session
 * @param bootstrap whether this node must bootstrap (create) the cluster. If false, the node must join the cluster
 *     instead.
 * @param term the recorded Raft term, or 0 if there is none
 * @param heartbeatInterval the interval at which the gateway expects heartbeats
 * @param nodeTimeout the time without a heartbeat after which the lease expires
 * @param leader the leader at the time of the registration, or empty if no leader was known
 * @param members the namespace's nodes as of the registration, excluding this node, ordered by id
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

    private static final Duration DEFAULT_HEARTBEAT_INTERVAL = Duration.ofSeconds(30);
    private static final Duration DEFAULT_NODE_TIMEOUT = Duration.ofMinutes(5);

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

    Registration withTimingOf(HeartbeatResponse reply) {
        Duration interval = WireTime.millisOr(reply.getHeartbeatIntervalMs(), heartbeatInterval);
        Duration timeout = WireTime.millisOr(reply.getNodeTimeoutMs(), nodeTimeout);
        return new Registration(nodeId, incarnation, bootstrap, revision, term, interval, timeout, leader, members);
    }

    static Registration of(long incarnation, RegisterNodeResponse reply) {
        return new Registration(
                reply.getNodeId(),
                incarnation,
                reply.getIsBootstrap(),
                Revision.of(reply),
                reply.getTerm(),
                WireTime.millisOr(reply.getHeartbeatIntervalMs(), DEFAULT_HEARTBEAT_INTERVAL),
                WireTime.millisOr(reply.getNodeTimeoutMs(), DEFAULT_NODE_TIMEOUT),
                reply.hasLeader() ? Optional.of(Node.of(reply.getLeader())) : Optional.empty(),
                Node.listOf(reply.getNodesList()));
    }
}
