package io.rollcall.client;

import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import java.util.List;
import java.util.Map;

/**
 * The details that a node registers with. They do not include the node's identity, which comes from the certificate.
 *
 * @param host the host name or IP address at which other nodes reach this node. Brackets around an IPv6 address are
 *     optional.
 * @param port the port at which other nodes reach this node, 1 to 65535
 * @param memberOfEpoch the epoch of the cluster that the node already belongs to, or 0 if it belongs to no cluster. A
 *     node with a nonzero value is never chosen to bootstrap a new cluster.
 * @param leaderEligible whether the node can bootstrap or lead the cluster
 */
public record NodeDescription(
        String host,
        int port,
        List<String> capabilities,
        Map<String, String> metadata,
        long memberOfEpoch,
        boolean leaderEligible) {

    public NodeDescription {
        try {
            host = Host.canonical(host);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException("host: " + e.getMessage(), e);
        }
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port: " + port + " (expected: 1 to 65535)");
        }
        if (memberOfEpoch < 0) {
            throw new IllegalArgumentException("memberOfEpoch: " + memberOfEpoch + " (expected: 0 or more)");
        }
        capabilities = List.copyOf(capabilities);
        metadata = Map.copyOf(metadata);
    }

    /** Returns a description without capabilities or metadata, for a node that does not belong to a cluster yet. */
    public static NodeDescription of(String host, int port) {
        return new NodeDescription(host, port, List.of(), Map.of(), 0, true);
    }

    /** Returns a copy with these capabilities. */
    public NodeDescription capabilities(String... capabilities) {
        return new NodeDescription(host, port, List.of(capabilities), metadata, memberOfEpoch, leaderEligible);
    }

    /** Returns a copy with this metadata. */
    public NodeDescription metadata(Map<String, String> metadata) {
        return new NodeDescription(host, port, capabilities, metadata, memberOfEpoch, leaderEligible);
    }

    /**
     * Returns a copy in which the node declares that it already belongs to the cluster that was bootstrapped in
     * {@code epoch}. Use this when a {@link GatewayDiscovery} node restarts and still has its Raft log.
     */
    public NodeDescription memberOfEpoch(long epoch) {
        return new NodeDescription(host, port, capabilities, metadata, epoch, leaderEligible);
    }

    /**
     * Returns a copy for a node that never bootstraps the cluster, is never its leader, and does not count as a member
     * (B8). {@link GatewayClient#register} implies this.
     */
    public NodeDescription notLeaderEligible() {
        return new NodeDescription(host, port, capabilities, metadata, memberOfEpoch, false);
    }
}
