package io.rollcall.client.legacy;

import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import java.util.List;
import java.util.Optional;

/**
 * What a node finds when it {@linkplain GatewayDiscovery#discoverCluster discovers} its cluster.
 *
 * @param bootstrap whether this node must create the cluster, instead of joining it
 * @param nodes the other nodes at the time of the registration
 * @param leader the leader at that time, or empty if none was known
 * @param revision the registry's revision at the registration
 */
public record ClusterInfo(boolean bootstrap, List<Node> nodes, Optional<Node> leader, Revision revision) {
    public ClusterInfo {
        nodes = List.copyOf(nodes);
    }
}
