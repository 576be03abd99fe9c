package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.demo.DemoNode;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a running cluster does not depend on the gateway. A cluster of demo nodes must keep its leader and keep
 * working while the gateway is down.
 */
@Tag("long")
class DemoClusterIT {
    private static final int NODES = 2;
    private static final Pattern REPORT = Pattern.compile(": the (replicated counter is \\d+|view has 2 members.*)");

    @TempDir
    private Path dir;

    private static GatewayClient newObserver(RunningGateway gateway) {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(
                        gateway.certs().namespace("alpha").nodeDirectory(5)))
                .build();
    }

    /** A running demo node and its output. */
    private record DemoMember(List<String> lines, BooleanSupplier isAlive, AutoCloseable stop) {}

    private interface Starter {
        DemoMember start(RunningGateway gateway, int id) throws IOException;
    }

    private DemoMember jgroupsInThisJvm(RunningGateway gateway, int id) throws IOException {
        List<String> output = new CopyOnWriteArrayList<>();
        String[] arguments = gateway.demoNodeArguments("JGROUPS", id, dir).toArray(String[]::new);
        Thread thread = new Thread(() -> new DemoNode(output::add).execute(arguments));
        thread.start();
        return new DemoMember(output, thread::isAlive, () -> {
            thread.interrupt();
            await().until(() -> !thread.isAlive());
        });
    }

    private DemoMember ratisProcess(RunningGateway gateway, int id) throws IOException {
        ChildProcess process = gateway.demoNode("RATIS", id, dir);
        return new DemoMember(process.lines(), process::isAlive, process);
    }

    /** Counts the different reports. The count grows only while the cluster completes work. */
    private static long reports(List<DemoMember> nodes) {
        return nodes.stream()
                .flatMap(node -> node.lines().stream())
                .flatMap(line -> REPORT.matcher(line).results().map(MatchResult::group))
                .distinct()
                .count();
    }

    /**
     * Starts a cluster, stops and restarts its gateway, and asserts that the leader and the sessions are unchanged.
     *
     * @param minOutage the minimum duration of the outage
     */
    private void assertClusterSurvivesOutage(
            GatewayBuilder builder, Callable<RunningGateway> start, Starter starter, Duration minOutage)
            throws Exception {
        List<DemoMember> nodes = new ArrayList<>();
        try {
            Leadership before;
            List<Long> sessions;
            try (RunningGateway gateway = start.call();
                    GatewayClient observer = newObserver(gateway)) {
                for (int id = 1; id <= NODES; id++) {
                    nodes.add(starter.start(gateway, id));
                }
                await().ignoreExceptions()
                        .until(() -> observer.leader().leader().isPresent()
                                && observer.nodes().nodes().stream()
                                                .filter(node -> !node.joining())
                                                .count()
                                        == NODES);
                before = observer.leader();
                sessions =
                        observer.nodes().nodes().stream().map(Node::incarnation).toList();
                builder.port(gateway.port());
            }
            long stoppedAtNanos = System.nanoTime();
            await().atMost(minOutage.plus(JvmSetup.TIMEOUT))
                    .failFast(
                            "a node exited",
                            () -> !nodes.stream()
                                    .allMatch(node -> node.isAlive().getAsBoolean()))
                    .until(() -> System.nanoTime() - stoppedAtNanos > minOutage.toNanos());
            long reportsBefore = reports(nodes);
            await("work during the outage").until(() -> reports(nodes) >= reportsBefore + 2);
            try (RunningGateway gateway = start.call();
                    GatewayClient observer = newObserver(gateway)) {
                Instant restarted = Instant.now();
                await("a heartbeat from each node")
                        .until(() -> observer.nodes().nodes().stream()
                                .allMatch(node -> node.lastSeen().isAfter(restarted)));
                Leadership after = observer.leader();
                assertThat(after.leader().map(Node::id))
                        .isEqualTo(before.leader().map(Node::id));
                assertThat(after.term()).isEqualTo(before.term());
                assertThat(observer.nodes().nodes())
                        .extracting(Node::incarnation)
                        .isEqualTo(sessions);
                stop(nodes); // Without a gateway, each node would wait for its deregistration to time out.
            }
        } finally {
            stop(nodes);
        }
    }

    private static void stop(List<DemoMember> nodes) throws Exception {
        while (!nodes.isEmpty()) {
            nodes.removeFirst().stop().close();
        }
    }

    @Test
    void aJGroupsClusterKeepsItsLeader_whileItsGatewayRestarts() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options(LongLeases.withHeartbeatInterval("500ms"));
        assertClusterSurvivesOutage(builder, builder::start, this::jgroupsInThisJvm, Duration.ZERO);
    }

    @Test
    @Tag("alone")
    void aRatisGroupKeepsItsLeader_whileItsKilledGatewayIsDownForManyNodeTimeouts() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--heartbeat-interval", "1s", "--node-timeout", "8s");
        assertClusterSurvivesOutage(builder, builder::startProcess, this::ratisProcess, Duration.ofMinutes(1));
    }

    @Test
    void aDemoNode_leavesAndExitsWithZeroAfterSigterm() throws Exception {
        try (RunningGateway gateway = GatewayBuilder.in(dir).start();
                GatewayClient observer = newObserver(gateway);
                ChildProcess node = gateway.demoNode("JGROUPS", 1, dir)) {
            node.awaitText("is a member");

            assertThat(node.terminate()).isZero();
            assertThat(observer.nodes().nodes()).isEmpty();
        }
    }
}
