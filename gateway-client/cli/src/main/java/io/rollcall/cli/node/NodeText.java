package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.NodeEnrollment;
import io.rollcall.admin.NodeTypes.Registration;
import io.rollcall.cli.output.Formats;
import io.rollcall.protocol.NodeState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and describes parts of a node, which may be neither registered nor enrolled. */
final class NodeText {
    private NodeText() {}

    static Optional<Registration> registration(Node node) {
        return Optional.ofNullable(node.registration());
    }

    /** Returns a text such as "node 3 (db-3)", or "node 3" if the machine's name is unknown. */
    static String name(Node node) {
        return "node " + node.nodeId() + (node.name() == null ? "" : " (" + node.name() + ")");
    }

    static boolean holdsLease(Node node) {
        return Stream.of(NodeState.values())
                .anyMatch(state -> state.holdsLease() && state.label().equals(node.state()));
    }

    static List<String> capabilities(Node node) {
        return registration(node).map(Registration::capabilities).orElse(List.of());
    }

    static Map<String, String> metadata(Node node) {
        return registration(node).map(Registration::metadata).orElse(Map.of());
    }

    /** Returns why a node is not ready, followed by any message that the node has reported, or an empty string. */
    static String reason(Node node) {
        return (node.reason().replace('_', ' ') + Formats.quotation(" ", node.message())).strip();
    }

    static String credentials(Node node) {
        NodeEnrollment enrollment = node.enrollment();
        return enrollment == null
                ? "external"
                : enrollment.state()
                        + (enrollment.ephemeral() ? ",ephemeral" : "")
                        + (enrollment.outdated() ? ",outdated" : "");
    }

    static String renewed(Node node) {
        return Formats.ago(node.enrollment() == null ? null : node.enrollment().renewedAt());
    }
}
