package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that 2,000 Java clients with the timeouts of a new namespace survive the loss of a gateway process. All other
 * timeouts have their default values.
 */
@Tag("long")
@Tag("alone")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class LargeFleetIT {
    private static final int NODES = 2_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private Path dir;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<GatewayProcess, GatewayBuilder> builders = new HashMap<>();
    private final List<ReplyRecorder> nodes = new ArrayList<>();
    private TenantFiles files;

    @BeforeEach
    void createFiles() throws IOException {
        files = new TenantFiles(dir);
        files.certs.issue(NodeRange.of("alpha", 1, NODES));
        NamespaceSettings timeouts = NamespaceSettings.NONE.withInitialTimeouts(NamespaceSettings.NONE);
        String lines = timeouts.keys().stream()
                .map(key -> key + ": " + timeouts.text(key))
                .collect(Collectors.joining("\n    "));
        TenantFiles.write(files.yaml, files.withAlphaSetting(lines));
    }

    @AfterEach
    void stop() {
        assertAll(opened.stream().map(resource -> resource::close));
    }

    @Test
    void t4_noNodeExpires_whenTheOnlyGatewayIsKilledAndRestarted() {
        GatewayProcess gateway = start(files.gateway(dir));
        register(_ -> List.of(gateway.target()));

        gateway.close();
        restart(gateway);
        assertAllSurvive("the gateway was restarted");
    }

    /** All nodes connect to the two standbys: half of them directly, and the others through HAProxy. */
    @Test
    void t1_noNodeExpires_whenItsStandbyOrTheOwnerIsKilledOrFrozen() throws Exception {
        List<GatewayProcess> standbys = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            standbys.add(start(files.gateway(dir.resolve(name)).onEtcd().options("--proxy-protocol-from=127.0.0.2")));
        }
        awaitRebalancing(standbys);
        GatewayProcess owner = owner(standbys);
        standbys.remove(owner);
        GatewayProcess first = standbys.get(0);
        GatewayProcess second = standbys.get(1);
        HaProxy balancer = open(new HaProxy(dir, List.of(first, second), "127.0.0.2"));
        register(id -> id % 2 == 0 ? List.of(balancer.target()) : List.of(first.target(), second.target()));

        first.close();
        assertAllSurvive("a standby with many nodes was killed");
        GatewayProcess restarted = restart(first);
        restarted.awaitReadiness(200);

        assertHoldsTheConnections(second);
        second.process().pause();
        assertAllSurvive("a standby with the nodes was frozen");
        second.process().resume();
        second.awaitReadiness(200);

        assertHoldsTheConnections(restarted);
        restarted.close();
        assertAllSurvive("a standby with the nodes was killed");

        assertThat(owner(List.of(owner))).isSameAs(owner);
        owner.process().pause();
        assertAllSurvive("the owner was frozen");

        restart(restarted).awaitReadiness(200);
        assertThat(owner(List.of(second))).isSameAs(second);
        second.close();
        assertAllSurvive("the owner, with the nodes, was killed");
    }

    private <R extends AutoCloseable> R open(R resource) {
        opened.push(resource);
        return resource;
    }

    private GatewayProcess start(GatewayBuilder builder) {
        GatewayProcess gateway = builder.startProcess(new GatewayJvm().heap("384m"));
        opened.addLast(gateway); // The nodes deregister before the gateways stop.
        builders.put(gateway, builder);
        return gateway;
    }

    private GatewayProcess restart(GatewayProcess killed) {
        int consolePort = URI.create(killed.consoleUrl()).getPort();
        return start(builders.get(killed).port(killed.port()).options("--console-port=" + consolePort));
    }

    /** A handover restarts all leases, and would thereby hide a node that is about to expire. */
    private static void awaitRebalancing(List<GatewayProcess> gateways) {
        AtomicReference<List<Integer>> previous = new AtomicReference<>();
        await().atMost(TIMEOUT).during(Duration.ofSeconds(10)).until(() -> {
            List<Integer> slots =
                    gateways.stream().map(RunningGateway::ownedSlots).toList();
            return slots.equals(previous.getAndSet(slots)) && !slots.contains(0);
        });
    }

    /** Returns the gateway that answers a heartbeat without forwarding it. */
    private static GatewayProcess owner(List<GatewayProcess> gateways) throws Exception {
        for (GatewayProcess gateway : gateways) {
            double forwarded = Metrics.value(gateway, Metrics.forwarded("heartbeat"));
            try (MemberChannel node = NodeCalls.node(gateway, 1)) {
                NodeCalls.heartbeat(node, 1, 1);
            }
            if (Metrics.value(gateway, Metrics.forwarded("heartbeat")) == forwarded) {
                return gateway;
            }
        }
        throw new AssertionError("another gateway owns the namespace");
    }

    private void register(IntFunction<List<String>> targets) {
        for (int id = 1; id <= NODES; id++) {
            ReplyRecorder replies = new ReplyRecorder();
            nodes.add(replies);
            GatewayClient client = open(GatewayClient.builder()
                    .targets(targets.apply(id))
                    .credentials(NodeCredentials.fromDirectory(files.alpha.nodeDirectory(id)))
                    .intercept(replies)
                    .build());
            NodeSession session = client.register(NodeDescription.of("10.0.0.1", id));
            assertThat(session.registration().nodeTimeout()).hasSeconds(30);
        }
        assertAllSurvive("no fault");
    }

    /** A few clients may already have returned to a gateway that has recovered. */
    private static void assertHoldsTheConnections(GatewayProcess gateway) throws Exception {
        assertThat(Metrics.value(gateway, "rollcall_connections{namespace=\"alpha\"}"))
                .isGreaterThan(0.9 * NODES);
    }

    private void assertAllSurvive(String fault) {
        long since = System.nanoTime() + TimeUnit.SECONDS.toNanos(1); // Replies may still be on their way.
        await(fault).atMost(TIMEOUT).until(() -> nodes.stream().allMatch(node -> node.hasAckAfter(since)));
        Duration gap = Collections.max(
                nodes.stream().map(ReplyRecorder::getAndResetMaxGap).toList());
        System.out.printf("LargeFleetIT: %s: the longest gap between heartbeats was %d ms%n", fault, gap.toMillis());
        assertThat(nodes.stream().mapToInt(ReplyRecorder::notFoundCount).sum())
                .as("expired sessions after this fault: %s", fault)
                .isZero();
    }
}
