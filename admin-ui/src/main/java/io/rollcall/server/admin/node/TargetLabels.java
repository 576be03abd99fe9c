package io.rollcall.server.admin.node;

import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.web.Parameters;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Builds the meta labels of a node, which Prometheus can use for relabeling:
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
 * Every label name starts with {@code __meta_rollcall_}, because nodes choose their own capability names and metadata
 * keys. Without the prefix, a node could set a label such as {@code job}, {@code __scheme__} or {@code __param_…} and
 * override the scrape configuration.
 */
public final class TargetLabels {
    private static final String PREFIX = "__meta_rollcall_";
    private static final Pattern INVALID_IN_LABEL = Pattern.compile("[^a-zA-Z0-9_]");

    private TargetLabels() {}

    public static Map<String, String> of(String namespace, NodeView node) {
        Map<String, String> labels = new LinkedHashMap<>();
        labels.put(PREFIX + "namespace", namespace);
        labels.put(PREFIX + "node_id", Integer.toString(node.id()));
        labels.put(PREFIX + "status", Parameters.enumValue(node.status()));
        labels.put(PREFIX + "leader", Boolean.toString(node.leader()));
        for (String capability : node.details().capabilities()) {
            labels.put(PREFIX + "capability_" + sanitize(capability), "true");
        }
        Map<String, String> metadata = node.details().metadata();
        for (String key : keysByPrecedence(metadata)) {
            labels.putIfAbsent(PREFIX + "metadata_" + sanitize(key), metadata.get(key));
        }
        return labels;
    }

    /**
     * Sorts the metadata keys by precedence. Different keys, such as {@code a-b} and {@code a_b}, can produce the same
     * label name, in which case the key that sorts first is used. Keys that are already valid label names come first,
     * followed by the others in alphabetical order.
     */
    private static List<String> keysByPrecedence(Map<String, String> metadata) {
        return metadata.keySet().stream()
                .sorted(Comparator.comparing((String key) -> !key.equals(sanitize(key)))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /**
     * Replaces each character that is invalid in a label name with {@code _}, as Prometheus's built-in discovery
     * mechanisms do.
     */
    private static String sanitize(String name) {
        return INVALID_IN_LABEL.matcher(name).replaceAll("_");
    }
}
