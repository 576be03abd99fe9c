package io.rollcall.demo;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Looks up the leader of each namespace. The lookup authenticates with the credentials of the namespace's node 1, but
 * does not register as that node.
 */
final class LeaderLookup implements AutoCloseable {

    private final Map<String, GatewayClient> clients = new LinkedHashMap<>();

    LeaderLookup(List<String> targets, Path certs, Path ca, List<String> namespaces) {
        for (String namespace : namespaces) {
            Path firstNodeDirectory = NodeProcess.directory(certs, namespace, 1);
            clients.put(
                    namespace,
                    GatewayClient.builder()
                            .targets(targets)
                            .credentials(NodeCredentials.fromDirectory(firstNodeDirectory, ca))
                            .build());
        }
    }

    /** Returns the leader's node ID, or empty if there is no leader or the call fails. */
    OptionalInt of(String namespace) {
        GatewayClient client = clients.get(namespace);
        if (client == null) {
            return OptionalInt.empty();
        }
        try {
            Optional<Node> leader = client.leader().leader();
            return leader.isPresent() ? OptionalInt.of(leader.get().id()) : OptionalInt.empty();
        } catch (GatewayException e) {
            System.out.println(namespace + ": cannot get the leader from the gateway: " + e.getMessage());
            return OptionalInt.empty();
        }
    }

    @Override
    public void close() {
        clients.values().forEach(GatewayClient::close);
    }
}
