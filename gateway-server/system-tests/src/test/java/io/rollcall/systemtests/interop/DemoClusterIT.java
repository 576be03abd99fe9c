package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.RunningGateway;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a running cluster does not depend on the gateway. A cluster of demo nodes must keep its leader while the
 * gateway is down.
 */
class DemoClusterIT {
    private static final int NODES = 2;
    private static final String OUTAGE = ": gateway unavailable, retrying";
    private static final String RECOVERED = ": reconnected to the gateway";

    @TempDir
    private Path dir;

    private static GatewayClient newObserver(RunningGateway gateway) {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(
                        gateway.certs().namespace("alpha").nodeDirectory(5)))
                .build();
    }

    private static String lastEvent(ChildProcess node) {
        return node.lines().stream()
                .filter(line -> line.contains(OUTAGE) || line.endsWith(RECOVERED))
                .reduce("", (earlier, later) -> later);
    }

    /**
     * Starts a cluster, stops and restarts its gateway, and asserts that the leader and the sessions are unchanged.
     *
     * @param minOutage the minimum duration of the outage
     */
    private void assertClusterSurvivesOutage(GatewayBuilder builder, Callable<RunningGateway> start, Duration minOutage)
            throws Exception {
        List<ChildProcess> nodes = new ArrayList<>();
        try {
            Leadership before;
            try (RunningGateway gateway = start.call();
                    GatewayClient observer = newObserver(gateway)) {
                for (int id = 1; id <= NODES; id++) {
                    nodes.add(gateway.demoNode("alpha", id));
                }
                await().ignoreExceptions()
                        .until(() -> observer.leader().term() > 0
                                && observer.nodes().nodes().size() == NODES);
                before = observer.leader();
                builder.port(gateway.port());
            }
            long stoppedAtNanos = System.nanoTime();
            await().atMost(minOutage.plus(JvmSetup.TIMEOUT))
                    .failFast("a node process exited", () -> !nodes.stream().allMatch(ChildProcess::isAlive))
                    .until(() -> System.nanoTime() - stoppedAtNanos > minOutage.toNanos()
                            && nodes.stream().allMatch(node -> lastEvent(node).contains(OUTAGE)));
            try (RunningGateway gateway = start.call();
                    GatewayClient observer = newObserver(gateway)) {
                await().until(() ->
                        nodes.stream().allMatch(node -> lastEvent(node).endsWith(RECOVERED)));
                Leadership after = observer.leader();
                assertThat(after.leader().map(Node::id))
                        .isEqualTo(before.leader().map(Node::id));
                assertThat(after.term()).isEqualTo(before.term());
                assertThat(observer.nodes().nodes()).hasSize(NODES);
                assertThat(nodes).allSatisfy(node -> assertThat(node.lines())
                        .filteredOn(line -> line.contains(": registered"))
                        .hasSize(1));
            }
        } finally {
            nodes.forEach(ChildProcess::close);
        }
    }

    @Test
    void aClusterKeepsItsLeader_whileItsGatewayRestarts() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options(LongLeases.withHeartbeatInterval("500ms"));
        assertClusterSurvivesOutage(builder, builder::start, Duration.ZERO);
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void aClusterKeepsItsLeader_whileItsKilledGatewayIsDownForManyNodeTimeouts() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--heartbeat-interval", "1s", "--node-timeout", "8s");
        assertClusterSurvivesOutage(builder, builder::startProcess, Duration.ofMinutes(1));
    }
}
