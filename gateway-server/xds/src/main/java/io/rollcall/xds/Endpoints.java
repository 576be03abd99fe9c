package io.rollcall.xds;

import io.rollcall.net.Host;
import io.rollcall.server.base.identity.NodeId;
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
 * The nodes of one service, divided into valid xDS endpoints and excluded nodes. Invalid endpoints must be excluded,
 * because a gRPC client rejects all endpoints of a service if any one endpoint is a host name or a duplicate address.
 *
 * <pre>
 *   node  address           status      result
 *   1     10.0.0.1:5000     active      healthy
 *   2     10.0.0.2:5000     suspected   draining (but healthy if the service has no active node)
 *   3     node-3:5000       active      excluded: registered by host name
 *   4     10.0.0.1:5000     active      excluded: has the same address as node 1
 * </pre>
 *
 * The port comes from the metadata key {@code port.<service>} if present, and is otherwise the node's registered port.
 * The zone comes from the metadata key {@code zone}, and is ignored if it is longer than {@value #MAX_ZONE_LENGTH}
 * characters.
 *
 * @param excludedNodes the excluded nodes, each with a human-readable reason
 */
record Endpoints(List<Endpoint> endpoints, SortedMap<NodeId, String> excludedNodes) {
    static final String ZONE = "zone";

    /**
     * The maximum length of a zone name. A node's zone name is copied into the endpoint list of every service that
     * includes the node. These copies do not count against any memory quota, so their size must be limited.
     */
    static final int MAX_ZONE_LENGTH = 64;

    /** @param zone the node's zone, or empty if it has none */
    record Endpoint(NodeId node, String host, int port, String zone, boolean isHealthy) {}

    private record Address(String host, int port) {}

    /**
     * @param service the service name, as used in the metadata key {@code port.<service>}
     * @param nodes the ready nodes of the service, ordered by ID
     */
    static Endpoints of(String service, Iterable<Node> nodes) {
        SortedMap<NodeId, String> excludedNodes = new TreeMap<>();
        Map<Address, Node> nodesByAddress = new LinkedHashMap<>();
        for (Node node : nodes) {
            OptionalInt port = port(service, node.details());
            if (!Host.isIpAddress(node.details().host())) {
                excludedNodes.put(node.id(), "registered without an IP address");
            } else if (port.isEmpty()) {
                excludedNodes.put(
                        node.id(),
                        "the value of the metadata key " + NodeDetails.PORT_PREFIX + service + " is not a valid port");
            } else {
                assignAddress(nodesByAddress, new Address(node.details().host(), port.getAsInt()), node, excludedNodes);
            }
        }
        boolean isAnyActive = nodesByAddress.values().stream().anyMatch(Endpoints::isActive);
        return new Endpoints(
                nodesByAddress.entrySet().stream()
                        .map(entry -> new Endpoint(
                                entry.getValue().id(),
                                entry.getKey().host(),
                                entry.getKey().port(),
                                zone(entry.getValue().details()),
                                isActive(entry.getValue()) || !isAnyActive))
                        .toList(),
                excludedNodes);
    }

    /**
     * Assigns an address to {@code node}. If another node already has the same address, only one of the two can be an
     * endpoint. The other node keeps the address, unless it is suspected and {@code node} is active. Whichever node
     * does not get the address is added to {@code excludedNodes}.
     */
    private static void assignAddress(
            Map<Address, Node> nodesByAddress, Address address, Node node, SortedMap<NodeId, String> excludedNodes) {
        Node existing = nodesByAddress.putIfAbsent(address, node);
        if (existing == null) {
            return;
        }
        boolean replacesExisting = isActive(node) && !isActive(existing);
        Node winner = replacesExisting ? node : existing;
        Node loser = replacesExisting ? existing : node;
        nodesByAddress.put(address, winner);
        excludedNodes.put(loser.id(), "has the same address as node " + winner.id());
    }

    private static boolean isActive(Node node) {
        return node.status() == NodeStatus.ACTIVE;
    }

    private static OptionalInt port(String service, NodeDetails details) {
        boolean hasServicePort = details.metadata().containsKey(NodeDetails.PORT_PREFIX + service);
        return hasServicePort ? details.port(service) : OptionalInt.of(details.port());
    }

    private static String zone(NodeDetails details) {
        String zone = details.metadata().getOrDefault(ZONE, "");
        return zone.length() <= MAX_ZONE_LENGTH ? zone : "";
    }
}
