package io.rollcall.mesh;

import io.rollcall.net.Host;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The nodes of one service that xDS clients can be told of, and those that are left out. gRPC's clients refuse all
 * endpoints of a service for a single one that is a host name, or that is there twice.
 *
 * <pre>
 *   node  address           status      becomes
 *   1     10.0.0.1:5000     active      healthy
 *   2     10.0.0.2:5000     suspected   draining; healthy if no node is active
 *   3     node-3:5000       active      left out: registered by host name
 *   4     10.0.0.1:5000     active      left out: has the address of node 1
 * </pre>
 *
 * The port is the node's, or that in its metadata {@code port.<service>}; the zone is that in its metadata {@code zone},
 * unless it is longer than {@value #LONGEST_ZONE} characters.
 *
 * @param leftOut and why, in words
 */
record Endpoints(List<Endpoint> endpoints, SortedMap<NodeId, String> leftOut) {
    static final String ZONE = "zone";

    /** A node's zone is sent with each of its services, and no quota counts that. */
    static final int LONGEST_ZONE = 64;

    /** @param zone empty: it names none */
    record Endpoint(NodeId node, String host, int port, String zone, boolean isHealthy) {}

    private record Address(String host, int port) {}

    /**
     * @param service as in the metadata {@code port.<service>}
     * @param nodes that are live, ordered by id
     */
    static Endpoints of(String service, Iterable<Node> nodes) {
        SortedMap<NodeId, String> leftOut = new TreeMap<>();
        Map<Address, Node> chosen = new LinkedHashMap<>();
        for (Node node : nodes) {
            OptionalInt port = port(service, node.details());
            if (!Host.isIpAddress(node.details().host())) {
                leftOut.put(node.id(), "registered by host name");
            } else if (port.isEmpty()) {
                leftOut.put(node.id(), "its metadata " + NodeDetails.PORT_PREFIX + service + " is no port");
            } else {
                choose(chosen, new Address(node.details().host(), port.getAsInt()), node, leftOut);
            }
        }
        boolean isAnyActive = chosen.values().stream().anyMatch(Endpoints::isActive);
        return new Endpoints(
                chosen.entrySet().stream()
                        .map(entry -> new Endpoint(
                                entry.getValue().id(),
                                entry.getKey().host(),
                                entry.getKey().port(),
                                zone(entry.getValue().details()),
                                isActive(entry.getValue()) || !isAnyActive))
                        .toList(),
                leftOut);
    }

    /** Of two nodes with one address, takes the first, unless only the second is active. */
    private static void choose(
            Map<Address, Node> chosen, Address address, Node node, SortedMap<NodeId, String> leftOut) {
        Node before = chosen.putIfAbsent(address, node);
        if (before == null) {
            return;
        }
        boolean isBetter = isActive(node) && !isActive(before);
        Node better = isBetter ? node : before;
        Node other = isBetter ? before : node;
        chosen.put(address, better);
        leftOut.put(other.id(), "has the address of node " + better.id());
    }

    private static boolean isActive(Node node) {
        return node.status() == NodeStatus.ACTIVE;
    }

    private static OptionalInt port(String service, NodeDetails details) {
        boolean hasOwn = details.metadata().containsKey(NodeDetails.PORT_PREFIX + service);
        return hasOwn ? details.port(service) : OptionalInt.of(details.port());
    }

    private static String zone(NodeDetails details) {
        String zone = details.metadata().getOrDefault(ZONE, "");
        return zone.length() <= LONGEST_ZONE ? zone : "";
    }
}
