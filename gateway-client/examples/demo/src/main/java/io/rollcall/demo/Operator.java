package io.rollcall.demo;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** Calls the gateway as the operator of each demo namespace. */
final class Operator implements AutoCloseable {

    private final Map<String, GatewayClient> clients = new HashMap<>();

    Operator(List<String> targets, Path certs) {
        for (Framework framework : Framework.values()) {
            Path credentials = certs.resolve(framework.namespace()).resolve("operator-admin");
            clients.put(
                    framework.namespace(),
                    GatewayClient.builder()
                            .targets(targets)
                            .credentials(NodeCredentials.fromDirectory(credentials))
                            .build());
        }
    }

    /** Returns the leader's node ID, or empty if there is no leader or the call fails. */
    OptionalInt leaderOf(String namespace) {
        try {
            Optional<Node> leader = client(namespace).leader().leader();
            return leader.isPresent() ? OptionalInt.of(leader.get().id()) : OptionalInt.empty();
        } catch (GatewayException e) {
            System.out.println(namespace + ": cannot get the leader from the gateway: " + e.getMessage());
            return OptionalInt.empty();
        }
    }

    /** Returns the IDs of the ready members, or none if the call fails. */
    Set<Integer> readyMembersOf(String namespace) {
        try {
            return client(namespace).nodes().nodes().stream()
                    .filter(node -> node.isLive() && !node.joining() && !node.unready())
                    .map(Node::id)
                    .collect(Collectors.toSet());
        } catch (GatewayException e) {
            System.out.println(namespace + ": cannot get the members from the gateway: " + e.getMessage());
            return Set.of();
        }
    }

    private GatewayClient client(String namespace) {
        return Objects.requireNonNull(clients.get(namespace));
    }

    @Override
    public void close() {
        clients.values().forEach(GatewayClient::close);
    }
}
