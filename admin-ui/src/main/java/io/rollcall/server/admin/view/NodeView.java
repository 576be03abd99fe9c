package io.rollcall.server.admin.view;

import io.rollcall.admin.NodeTypes.ClaimView;
import io.rollcall.server.access.expiry.LikelyCause;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A node's entry in the registry, with what the gateway knows about the node from other sources.
 *
 * @param leader whether the node is the recorded leader
 * @param bootstrapNode whether the node was chosen to create the cluster in the current epoch
 * @param heartbeatAge the time since the node's last heartbeat
 * @param claim the node's last report of which node is the leader, or empty if the node has sent no report since the
 *     gateway started
 * @param likelyCause a problem with the node's credentials that probably explains why the node is suspected or failed,
 *     if there is one
 * @param isOffered whether service discovery (xDS and Prometheus http_sd) may list the node. This is true if the node
 *     has reported that it is ready, even while it is suspected because of missed heartbeats.
 */
public record NodeView(
        Node entry,
        boolean leader,
        boolean bootstrapNode,

        Instant lastSeen,
        Duration heartbeatAge,

        Optional<ClaimView> claim,
        Optional<LikelyCause> likelyCause,
        boolean isOffered) {
    public int id() {
        return entry.id().value();
    }

    public NodeStatus status() {
        return entry.status();
    }

    public boolean isLeaderEligible() {
        return entry.role().isLeaderEligible();
    }

    public NodeDetails details() {
        return entry.details();
    }

    /**
     * Returns whether the node has sent a heartbeat since the gateway started. Heartbeat times are not kept across
     * a gateway restart.
     *
     * @param start the time at which the gateway started
     */
    public boolean hasHeartbeatSince(Instant start) {
        return lastSeen.isAfter(start);
    }
}
