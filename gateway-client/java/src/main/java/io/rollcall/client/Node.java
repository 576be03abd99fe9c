package io.rollcall.client;

import io.rollcall.net.HostPort;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's entry in the gateway's registry.
 *
 * @param id the node id, 0 to 2147483647
 * @param host a host name or an IP address (IPv6 without brackets)
 * @param lastSeen when the gateway last received a heartbeat or registration from the node, on the gateway's wall clock
 * @param joinedAt when the node's current session began, on the gateway's wall clock
 * @param incarnation the number that identifies the node's current session
 * @param revision the namespace's revision at which this entry last changed
 * @param epoch the bootstrap epoch in which the node registered
 * @param joining whether the node has not reported ready yet; see {@link ClusterMember}
 * @param unready whether the node has taken back its ready report; see {@link ClusterMember#setReady}
 * @param leaderEligible whether the node can bootstrap or lead the cluster
 * @param clientVersion the Rollcall version of the node's client, such as {@code 0.1.0}, or empty if it sent none
 * @param run the name of the node's {@linkplain NodeDescription#run(String) run}, or empty for the unnamed run
 */
public record Node(
        int id,
        String host,
        int port,
        List<String> capabilities,
        Map<String, String> metadata,
        NodeStatus status,
        Instant lastSeen,
        Instant joinedAt,
        long incarnation,
        long revision,
        long epoch,
        boolean joining,
        boolean unready,
        boolean leaderEligible,
        Optional<String> clientVersion,
        Optional<String> run) {

    public Node {
        capabilities = List.copyOf(capabilities);
        metadata = Map.copyOf(metadata);
    }

    /** Returns {@code host:port}, with an IPv6 address in brackets. */
    public String address() {
        return HostPort.text(host, port);
    }

    /** Returns whether the node still holds a lease. A suspected node is live, and a failed node is not. */
    public boolean isLive() {
        return status != NodeStatus.FAILED;
    }
}
