package io.rollcall.client;

/** A node that is a member as soon as it has registered, and whose leader reports return the gateway's verdict. */
record DiscoveryNode(ClusterMembership membership) implements GatewayDiscovery {
    DiscoveryNode(GatewayClient client) {
        this(new ClusterMembership(client));
    }
}
