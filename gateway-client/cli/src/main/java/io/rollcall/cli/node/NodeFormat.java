package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.Registration;
import io.rollcall.text.Printable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A template for {@code node list --format}, which prints one line per node. Placeholders in braces are replaced with the
 * node's values.
 *
 * <pre>
 *   template: {host} node-{node_id}.example.org
 *   output:   10.0.0.7 node-7.example.org
 * </pre>
 */
record NodeFormat(String format) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)}");
    private static final List<String> NAMES = List.of("node_id", "host", "port", "address", "state");
    private static final String METADATA_PREFIX = "metadata.";

    /** @throws IllegalArgumentException if the format contains an unknown placeholder */
    NodeFormat {
        Matcher matcher = PLACEHOLDER.matcher(format);
        while (matcher.find()) {
            if (!NAMES.contains(matcher.group(1)) && !matcher.group(1).startsWith(METADATA_PREFIX)) {
                throw new IllegalArgumentException("--format: unknown placeholder " + matcher.group() + " (expected: "
                        + METADATA_PREFIX + "KEY or one of " + NAMES + ")");
            }
        }
    }

    /** Formats a node. Returns empty if the node lacks a value that the format uses. */
    Optional<String> line(Node node) {
        StringBuilder line = new StringBuilder();
        Matcher matcher = PLACEHOLDER.matcher(format);
        while (matcher.find()) {
            String value = value(node, matcher.group(1));
            if (value == null) {
                return Optional.empty();
            }
            matcher.appendReplacement(line, Matcher.quoteReplacement(Printable.line(value)));
        }
        return Optional.of(matcher.appendTail(line).toString());
    }

    private static @Nullable String value(Node node, String name) {
        Object value = switch (name) {
            case "node_id" -> node.nodeId();
            case "host" -> NodeText.registration(node).map(Registration::host).orElse(null);
            case "port" -> NodeText.registration(node).map(Registration::port).orElse(null);
            case "address" -> node.address();
            case "state" -> node.state();
            default -> NodeText.metadata(node).get(name.substring(METADATA_PREFIX.length()));
        };
        return Objects.toString(value, null);
    }
}
