package io.rollcall.server.admin.nodes;

import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.registry.NodeStatus;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A filter for node lists. A criterion that is empty matches all nodes.
 *
 * @param state the state to match
 * @param capability a capability that must match exactly
 * @param text the search text. A node matches if its id starts with this text, or if the text occurs (ignoring case) in
 *     the node's address, a capability, or a metadata entry such as {@code zone=north}.
 */
public record NodeFilter(Optional<NodeStatus> state, String capability, String text) {
    public static final NodeFilter ALL = new NodeFilter(Optional.empty(), "", "");

    public NodeFilter {
        text = text.strip();
        capability = capability.strip();
    }

    public boolean isAll() {
        return equals(ALL);
    }

    boolean matches(NodeView node) {
        return (state.isEmpty() || state.get() == node.state())
                && (capability.isEmpty() || node.details().capabilities().contains(capability))
                && (text.isEmpty() || hasText(node));
    }

    private boolean hasText(NodeView node) {
        return Integer.toString(node.id()).startsWith(text)
                || containsText(node.details().address())
                || node.details().capabilities().stream().anyMatch(this::containsText)
                || node.details().metadata().entrySet().stream().anyMatch(this::containsText);
    }

    private boolean containsText(Map.Entry<String, String> entry) {
        return containsText(entry.getKey() + "=" + entry.getValue());
    }

    private boolean containsText(String value) {
        return value.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT));
    }
}
