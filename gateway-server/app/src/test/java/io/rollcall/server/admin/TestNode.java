package io.rollcall.server.admin;

import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import java.util.List;
import java.util.Map;

/** A node for {@link GatewayFixture} to register. */
public record TestNode(int id, NodeDetails details, NodeRole role, boolean isLeader, boolean hasFailed) {
    public static TestNode node(int id) {
        return node(id, Map.of("zone", "north"));
    }

    public static TestNode node(int id, Map<String, String> metadata) {
        NodeDetails details = new NodeDetails("10.0.0." + id % 256, 50_051, List.of("voter", "storage"), metadata);
        return new TestNode(id, details, NodeRole.INELIGIBLE, false, false);
    }

    public static TestNode leader(int id) {
        return new TestNode(id, node(id).details(), NodeRole.MEMBER, true, false);
    }

    public static TestNode failed(int id) {
        return new TestNode(id, node(id).details(), NodeRole.INELIGIBLE, false, true);
    }
}
