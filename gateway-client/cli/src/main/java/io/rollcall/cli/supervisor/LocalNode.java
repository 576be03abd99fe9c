package io.rollcall.cli.supervisor;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The node that the supervisor acts as.
 *
 * @param log prints a message. It is called from several threads.
 */
public record LocalNode(
        GatewayClient client,
        NodeDescription description,
        Path credentials,
        ServiceManager manager,
        HealthEndpoint endpoint,
        Consumer<String> log) {
    public LocalNode {
        nameOf(client);
    }

    /**
     * Returns the node's name, such as {@code orders/node/2}. Throws if the client's credentials belong to an operator
     * or a reader.
     */
    static String nameOf(GatewayClient client) {
        if (client.nodeId().isEmpty()) {
            throw new IllegalArgumentException("the credentials belong to an operator or a reader (expected: a node)");
        }
        return client.namespace() + "/node/" + client.nodeId().getAsInt();
    }

    int id() {
        return client.nodeId().orElseThrow();
    }

    /** Returns the environment variables that the server and its check and position commands always receive. */
    Map<String, String> variables() {
        return Map.of(
                "ROLLCALL_NODE_ID",
                Integer.toString(id()),
                "ROLLCALL_CREDENTIALS",
                credentials.toAbsolutePath().toString(),
                "ROLLCALL_HOST",
                description.host(),
                "ROLLCALL_PORT",
                Integer.toString(description.port()));
    }
}
