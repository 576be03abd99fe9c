package io.rollcall.server.admin.node;

import io.javalin.http.BadRequestResponse;
import io.rollcall.net.HostPort;
import io.rollcall.server.admin.view.NodeView;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The query parameters of a request for Prometheus HTTP service discovery (http_sd). They select the nodes to list and
 * the port to scrape.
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
public record TargetQuery(Set<String> capabilities, String portName, int port) {
    private static final String CAPABILITY = "capability";
    private static final String PORT = "port";
    private static final Pattern NUMBER = Pattern.compile("[0-9]+");

    /** The maximum number of capabilities that a node can have. */
    private static final int MAX_CAPABILITIES = 64;

    /**
     * Parses the query parameters.
     *
     * @throws BadRequestResponse if a parameter is unknown or invalid
     */
    public static TargetQuery of(Map<String, List<String>> parameters) {
        if (!Set.of(CAPABILITY, PORT).containsAll(parameters.keySet())) {
            throw new BadRequestResponse(
                    "the query has an unknown parameter (expected: " + CAPABILITY + ", " + PORT + ")");
        }
        List<String> capabilities = parameters.getOrDefault(CAPABILITY, List.of());
        if (capabilities.contains("")) {
            throw new BadRequestResponse(CAPABILITY + ": empty value (expected: a capability name)");
        }
        if (capabilities.size() > MAX_CAPABILITIES) {
            throw new BadRequestResponse(
                    CAPABILITY + ": " + capabilities.size() + " values (expected: at most " + MAX_CAPABILITIES + ")");
        }
        List<String> ports = parameters.getOrDefault(PORT, List.of());
        if (ports.isEmpty()) {
            return new TargetQuery(Set.copyOf(capabilities), "", 0);
        }
        String port = ports.getFirst();
        boolean isNumber = NUMBER.matcher(port).matches();
        OptionalInt portNumber = HostPort.parsePort(port);
        if (ports.size() > 1 || port.isEmpty() || (isNumber && portNumber.isEmpty())) {
            throw new BadRequestResponse(
                    PORT + ": invalid value (expected: one port number from 1 to 65535, or a port name,"
                            + " which is looked up in each node's metadata under the key port.<name>)");
        }
        return new TargetQuery(Set.copyOf(capabilities), isNumber ? "" : port, portNumber.orElse(0));
    }

    /** Returns the port at which to scrape the node, or empty if the node is not ready or does not match. */
    public OptionalInt portOf(NodeView node) {
        if (!node.isOffered() || !node.details().capabilities().containsAll(capabilities)) {
            return OptionalInt.empty();
        }
        if (!portName.isEmpty()) {
            return node.details().port(portName);
        }
        return OptionalInt.of(port == 0 ? node.details().port() : port);
    }
}
