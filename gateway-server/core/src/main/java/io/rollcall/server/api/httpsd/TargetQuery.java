package io.rollcall.server.api.httpsd;

import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.RefusedException;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The query parameters of an http_sd request, which select the nodes to list and the port to scrape.
 *
 * <pre>
 *   (no parameters)              all nodes, at their registered port
 *   ?port=metrics                nodes with the metadata key "port.metrics", at the port that this key maps to
 *   ?capability=raft&port=9100   nodes with the capability "raft", at port 9100
 * </pre>
 *
 * @param capabilities the required capabilities; a node is listed only if it has all of them
 * @param portName the name of the port to scrape, such as {@code metrics} for the metadata key {@code port.metrics}, or
 *     empty if the query does not name a port
 * @param port a fixed port for all nodes, or 0 if the port depends on the node
 */
record TargetQuery(Set<String> capabilities, String portName, int port) {
    private static final String CAPABILITY = "capability";
    private static final String PORT = "port";
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    /** The maximum number of capabilities that a node can have. */
    private static final int MAX_CAPABILITIES = 64;

    /** The estimated memory overhead of one string and the references to it, on a 64-bit JVM. */
    private static final int STRING_OVERHEAD_BYTES = 56;

    /**
     * Parses the query parameters.
     *
     * @throws RefusedException with BAD_FIELD if a parameter is unknown or invalid
     */
    static TargetQuery of(Map<String, List<String>> parameters) {
        if (!Set.of(CAPABILITY, PORT).containsAll(parameters.keySet())) {
            throw badField("the query has an unknown parameter (expected: " + CAPABILITY + ", " + PORT + ")");
        }
        List<String> capabilities = parameters.getOrDefault(CAPABILITY, List.of());
        if (capabilities.contains("")) {
            throw badField(CAPABILITY + ": empty value (expected: a capability name)");
        }
        if (capabilities.size() > MAX_CAPABILITIES) {
            throw badField(
                    CAPABILITY + ": " + capabilities.size() + " values (expected: at most " + MAX_CAPABILITIES + ")");
        }
        List<String> ports = parameters.getOrDefault(PORT, List.of());
        if (ports.isEmpty()) {
            return new TargetQuery(Set.copyOf(capabilities), "", 0);
        }
        String port = ports.get(0);
        boolean isNumber = NUMBER.matcher(port).matches();
        OptionalInt portNumber = NodeDetails.parsePort(port);
        if (ports.size() > 1 || port.isEmpty() || (isNumber && portNumber.isEmpty())) {
            throw badField(PORT + ": invalid value (expected: one port number from 1 to 65535, or a port name,"
                    + " which is looked up in each node's metadata under the key port.<name>)");
        }
        return new TargetQuery(Set.copyOf(capabilities), isNumber ? "" : port, portNumber.orElse(0));
    }

    private static RefusedException badField(String message) {
        return Refusal.BAD_FIELD.because(message);
    }

    /** Returns the approximate memory use in bytes, including the overhead of each string. */
    int retainedBytes() {
        return Stream.concat(capabilities.stream(), Stream.of(portName))
                .mapToInt(text -> STRING_OVERHEAD_BYTES + Character.BYTES * text.length())
                .sum();
    }

    /** Returns the port at which to scrape the node, or empty if the node does not match this query. */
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
