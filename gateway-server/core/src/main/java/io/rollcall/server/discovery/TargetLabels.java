package io.rollcall.server.discovery;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Node;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What Prometheus is told of a node, for its relabelling:
 *
 * <pre>
 *   __meta_rollcall_namespace        alpha
 *   __meta_rollcall_node_id          7
 *   __meta_rollcall_status           active
 *   __meta_rollcall_leader           true
 *   __meta_rollcall_capability_raft  true
 *   __meta_rollcall_metadata_zone    eu-1a
 * </pre>
 *
 * All names begin so, since others ({@code job}, {@code __scheme__}, {@code __param_…}) would override the scrape
 * configuration, and nodes choose some of them.
 */
final class TargetLabels {
    private static final String PREFIX = "__meta_rollcall_";

    private TargetLabels() {}

    static Map<String, String> of(NamespaceName namespace, Node node, boolean isLeader) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put(PREFIX + "namespace", namespace.value());
        labels.put(PREFIX + "node_id", node.id().toString());
        labels.put(PREFIX + "status", node.status().word());
        labels.put(PREFIX + "leader", Boolean.toString(isLeader));
        for (String capability : node.details().capabilities()) {
            labels.put(PREFIX + "capability_" + sanitized(capability), "true");
        }
        Map<String, String> metadata = node.details().metadata();
        for (String key : inOrder(metadata)) {
            labels.putIfAbsent(PREFIX + "metadata_" + sanitized(key), metadata.get(key));
        }
        return labels;
    }

    /** Of several keys with one label, the one that is written so has it, or else the first by the alphabet. */
    private static List<String> inOrder(Map<String, String> metadata) {
        return metadata.keySet().stream()
                .sorted(Comparator.comparing((String key) -> !key.equals(sanitized(key)))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Replaces each character that a label's name may not have by {@code _}, as Prometheus' own discoveries do. */
    private static String sanitized(String name) {
        StringBuilder sanitized = new StringBuilder(name.length());
        name.codePoints().forEach(character -> sanitized.append(isOfLabels(character) ? (char) character : '_'));
        return sanitized.toString();
    }

    private static boolean isOfLabels(int character) {
        return (character >= 'a' && character <= 'z')
                || (character >= 'A' && character <= 'Z')
                || (character >= '0' && character <= '9')
                || character == '_';
    }
}
