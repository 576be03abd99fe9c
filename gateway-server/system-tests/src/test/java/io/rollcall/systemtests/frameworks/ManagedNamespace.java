package io.rollcall.systemtests.frameworks;

import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.EnrollingGateway;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ConditionFactory;

/** A managed namespace with the default timeouts and quotas, in which the nodes 1 to 3 are enrolled. */
final class ManagedNamespace implements AutoCloseable {
    /** The duration of a fault, which exceeds the default node timeout of 30 seconds. */
    static final Duration FAULT = Duration.ofSeconds(40);

    private static final int OBSERVER = 4;

    final String name;
    final Path dir;
    final int gatewayPort;

    /** A join token with which the programs enroll by themselves, or null if they run as the enrolled node 1. */
    String joinToken;

    private final GatewayClient observer;

    ManagedNamespace(EnrollingGateway gateway, Path parent, String name, String policy) throws Exception {
        this(
                gateway,
                parent,
                name,
                NamespaceSettings.NONE
                        .with(NamespaceKey.BOOTSTRAP_POLICY, policy)
                        .withInitialTimeouts(NamespaceSettings.NONE));
    }

    ManagedNamespace(EnrollingGateway gateway, Path parent, String name, NamespaceSettings settings) throws Exception {
        this.name = name;
        gatewayPort = gateway.gateway().port();
        dir = Files.createDirectories(parent.resolve(name));
        gateway.createNamespace(name, settings);
        for (int id = 1; id < OBSERVER; id++) {
            enroll(gateway, id).close();
        }
        observer = enroll(gateway, OBSERVER);
    }

    private GatewayClient enroll(EnrollingGateway gateway, int id) throws Exception {
        String token = gateway.token(name, "node/" + id).format();
        return GatewayClient.builder().enroll(token, credentials(id)).build();
    }

    Path credentials(int id) {
        return dir.resolve("node-" + id);
    }

    /** Returns a client that never registers, and that no fault of a node affects. */
    GatewayClient observer() {
        return observer;
    }

    /** Returns the nodes that hold a lease. */
    List<Node> nodes() {
        return observer.nodes().nodes();
    }

    Optional<Integer> leaderId() {
        return observer.leader().leader().map(Node::id);
    }

    long epoch() {
        return observer.nodes().revision().epoch();
    }

    /** Waits until the gateway counts these nodes as failed, which it does not if they have deregistered. */
    void awaitExpiry(Collection<Integer> ids) {
        poll("the leases of nodes " + ids + " to expire")
                .until(() -> nodes().stream().noneMatch(node -> ids.contains(node.id()))
                        && observer.stats().failedNodes() >= ids.size());
    }

    /** Polls slowly, because many namespaces are checked at the same time. */
    ConditionFactory poll(String description) {
        return await(name + ": " + description).pollInterval(Duration.ofMillis(500));
    }

    @Override
    public void close() {
        observer.close();
    }
}
