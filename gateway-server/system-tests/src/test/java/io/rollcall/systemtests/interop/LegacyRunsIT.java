package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that legacy nodes which start together form one new cluster in each run, under {@code when-empty}. */
class LegacyRunsIT {

    @Test
    void b1_b4_b6_eachRun_hasOneBootstrapNode_whichLeads(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--bootstrap-policy=when-empty");
                GatewayClient one = client(gateway, 1);
                GatewayClient two = client(gateway, 2)) {
            for (int run = 1; run <= 3; run++) {
                NodeDescription node = NodeDescription.of("10.0.0.1", run);
                var concurrent = CompletableFuture.supplyAsync(() -> new DiscoveryNode(one).joinCluster(node));
                List<DiscoverySession> sessions = List.of(new DiscoveryNode(two).joinCluster(node), concurrent.get());

                assertThat(sessions)
                        .filteredOn(DiscoverySession::isBootstrap)
                        .extracting(DiscoverySession::nodeId)
                        .containsExactly(one.stats().leaderId().orElseThrow());
                assertThat(sessions)
                        .flatExtracting(session -> session.registration().members())
                        .extracting(Node::port)
                        .containsExactly(run);
                assertThat(one.nodes().nodes()).hasSize(2).noneMatch(Node::joining);
                sessions.forEach(DiscoverySession::close);
            }
        }
    }

    private static GatewayClient client(InProcessGateway gateway, int id) {
        Path directory = gateway.certs().namespace("alpha").nodeDirectory(id);
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(directory))
                .build();
    }
}
