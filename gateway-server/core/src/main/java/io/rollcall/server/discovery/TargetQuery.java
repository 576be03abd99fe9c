package io.rollcall.server.discovery;

import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Which nodes are targets, and at which of their ports.
 *
 * <pre>
 *   ?                        all nodes, at the port that they registered
 *   ?port=metrics            nodes with metadata port.metrics, at that port
 *   ?capability=raft&port=9100   nodes with this capability, at port 9100
 * </pre>
 *
 * @param capabilities a node must have all of these
 * @param portName the metadata {@code port.NAME} has the port; empty: it does not matter
 * @param port the same for all nodes; 0: each has its own
 */
record TargetQuery(Set<String> capabilities, String portName, int port) {
    private static final String CAPABILITY = "capability";
    private static final String PORT = "port";
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    /** No node can have more. */
    private static final int MOST_CAPABILITIES = 64;

    /** Overhead of a string and the references to it, on a 64-bit JVM. */
    private static final int STRING_BYTES = 56;

    /** @throws RefusedException BAD_FIELD, naming what was expected */
    static TargetQuery of(Map<String, List<String>> parameters) {
        if (!Set.of(CAPABILITY, PORT).containsAll(parameters.keySet())) {
            throw bad("the query has an unknown parameter (expected: " + CAPABILITY + ", " + PORT + ")");
        }
        List<String> capabilities = parameters.getOrDefault(CAPABILITY, List.of());
        if (capabilities.contains("")) {
            throw bad(CAPABILITY + ": (expected: the name of a capability)");
        }
        if (capabilities.size() > MOST_CAPABILITIES) {
            throw bad(
                    CAPABILITY + ": " + capabilities.size() + " values (expected: at most " + MOST_CAPABILITIES + ")");
        }
        List<String> ports = parameters.getOrDefault(PORT, List.of());
        if (ports.isEmpty()) {
            return new TargetQuery(Set.copyOf(capabilities), "", 0);
        }
        String port = ports.get(0);
        boolean isNumber = NUMBER.matcher(port).matches();
        OptionalInt number = NodeDetails.parsePort(port);
        if (ports.size() > 1 || port.isEmpty() || (isNumber && number.isEmpty())) {
            throw bad(
                    PORT + ": (expected: one number in 1..65535, or NAME for the port in a node's metadata port.NAME)");
        }
        return new TargetQuery(Set.copyOf(capabilities), isNumber ? "" : port, number.orElse(0));
    }

    private static RefusedException bad(String message) {
        return Refusal.BAD_FIELD.because(message);
    }

    /** Returns the approximate size in memory: the text, and the overhead of each string. */
    int heldBytes() {
        return Stream.concat(capabilities.stream(), Stream.of(portName))
                .mapToInt(text -> STRING_BYTES + Character.BYTES * text.length())
                .sum();
    }

    /** Returns at which port the node is a target; empty: it is none. */
    OptionalInt portOf(Node node) {
        if (!node.isLive() || !node.details().capabilities().containsAll(capabilities)) {
            return OptionalInt.empty();
        }
        if (!portName.isEmpty()) {
            return node.details().port(portName);
        }
        return OptionalInt.of(port == 0 ? node.details().port() : port);
    }
}
