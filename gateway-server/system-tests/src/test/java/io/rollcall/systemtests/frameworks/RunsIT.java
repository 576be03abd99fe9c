package io.rollcall.systemtests.frameworks;

import static io.rollcall.systemtests.harness.JvmSetup.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterMember;
import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.EpochFile;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests named runs (B10) with the real clients, in a managed namespace with the default timeouts and quotas. */
class RunsIT {
    private static final int RUNS = 10;

    @TempDir
    private Path dir;

    private final List<ChildProcess> nodes = new ArrayList<>();
    private GatewayBuilder builder;
    private EnrollingGateway gateway;
    private AdminCli cli;

    @BeforeEach
    void start() throws Exception {
        builder = GatewayBuilder.in(dir)
                .port(TestPorts.reserve())
                .options("--enroll-port=" + TestPorts.reserve(), AdminCli.TOKEN_OPTION);
        startGateway();
        cli.ok("namespace create lab --bootstrap-policy when-empty");
    }

    private void startGateway() throws Exception {
        gateway = EnrollingGateway.start(builder);
        cli = AdminCli.at(gateway.gateway());
    }

    @AfterEach
    void stop() {
        nodes.forEach(ChildProcess::close);
        gateway.close();
    }

    @Test
    void b10_aMember_seesOnlyItsOwnRun_andWaitsForTheEndOfAnother() throws Exception {
        NodeDescription address = NodeDescription.of("10.0.0.1", 5000);
        try (GatewayClient one = enroll(1);
                GatewayClient two = enroll(2)) {
            assertThatThrownBy(() -> one.join(address.run("seed-1"), EpochFile.in(dir), new SessionListener() {}))
                    .hasMessageContaining("omit either the run or the epoch file");
            ClusterMember first = one.join(address.run("seed-1"));
            first.reportReady(first.awaitStart(TIMEOUT), TIMEOUT);
            first.reportLeader(1, OptionalLong.of(1));
            first.awaitView(view -> view.leader().isPresent(), TIMEOUT);

            ClusterMember second = two.join(NodeDescription.of("10.0.0.2", 5000).run("seed-2"));
            ClusterView waiting = second.awaitView(view -> view.find(2).isPresent(), TIMEOUT);
            assertThat(waiting.allNodes()).containsOnlyKeys(2);
            assertThat(waiting.leaderId()).isEmpty();
            assertThatThrownBy(() -> second.awaitStart(Duration.ZERO))
                    .hasMessage("node 2 is still waiting for the end of run seed-1");
            for (AdminCli.Result status : List.of(
                    cli.ok("status lab --check"),
                    AdminCli.run("status", "--credentials", credentials(1).toString()))) {
                assertThat(status.out())
                        .startsWith("lab: healthy, 1 of 1 ready in run seed-1")
                        .containsPattern("joining +seed-2 .* waiting for another run");
            }

            assertThatThrownBy(() -> first.update(address.run("seed-2"))).hasMessageContaining("cannot change the run");
            first.update(address.metadata(Map.of("round", "2")));
            ClusterView running =
                    first.awaitView(view -> view.nodes().get(1).metadata().containsKey("round"), TIMEOUT);
            assertThat(running.allNodes()).containsOnlyKeys(1);

            first.close();
            assertThat(second.awaitStart(TIMEOUT)).isEqualTo(new ClusterStart(2, true, false, List.of()));

            second.reportReady(second.awaitStart(TIMEOUT), TIMEOUT);
            second.close();
            assertThat(cli.ok("status lab").out()).startsWith("lab: empty, 0 of 0 ready; the last run was seed-2");
        }
    }

    /** With faults, a node is killed in run 3, and the gateway is down while the others move from run 6 to run 7. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void b10_fiveNodes_bootstrapEachOfTenRunsOnce_andNeverGetAPeerOfAnotherRun(boolean hasFaults) throws Exception {
        Path python = PythonClient.install(dir);
        for (int id = 1; id <= 5; id++) {
            nodes.add(startNode(id, python));
        }
        List<ChildProcess> survivors = new ArrayList<>(nodes);
        Random lengths = new Random(1);
        for (int run = 1; run <= RUNS; run++) {
            String prefix = "ready seed-" + run + " ";
            await().atMost(Duration.ofMinutes(3))
                    .untilAsserted(() -> assertThat(lines(prefix)).hasSameSizeAs(survivors));
            assertThat(lines(prefix))
                    .containsOnly(prefix + "bootstrapped " + run, prefix + "joined " + run)
                    .containsOnlyOnce(prefix + "bootstrapped " + run);
            if (hasFaults && run == 4) {
                // The node that was killed in the previous run counts as a fault until it is evicted (H1).
                assertThat(cli.run("status lab --check").out())
                        .startsWith("lab: degraded")
                        .contains("node 1 (");
                cli.ok("node evict lab 1 --reason killed --yes");
            }
            assertThat(cli.ok("status lab --check").out()).doesNotContain("warning:", "problem:");

            if (hasFaults && run == 3) {
                survivors.removeFirst().kill();
            } else if (hasFaults && run == 6) {
                gateway.close();
            }
            for (ChildProcess node : survivors) {
                node.type(Integer.toString(lengths.nextInt(500 << (run % 3))));
            }
            if (hasFaults && run == 6) {
                survivors.forEach(node -> node.awaitText("is waiting for the gateway ("));
                startGateway();
            }
        }
        for (ChildProcess node : survivors) {
            assertThat(node.exitCode()).isZero();
        }
        assertThat(lines("wrong peer")).isEmpty();
        assertThat(cli.ok("status lab").out()).startsWith("lab: empty").contains("epoch " + RUNS);
    }

    private ChildProcess startNode(int id, Path python) throws Exception {
        enroll(id).close();
        List<String> arguments =
                new ArrayList<>(List.of(credentials(id).toString(), Integer.toString(TestPorts.reserve())));
        IntStream.rangeClosed(1, RUNS).forEach(run -> arguments.add("seed-" + run));
        if (id % 2 == 0) {
            return ChildProcess.java(System.getProperty("java.class.path"), LoopingNode.class.getName(), arguments);
        }
        Path program = Checkout.path("gateway-server/system-tests/src/test/resources/looping_node.py");
        arguments.addAll(0, List.of(python.toString(), program.toString()));
        return ChildProcess.command(arguments, Map.of());
    }

    private List<String> lines(String prefix) {
        return nodes.stream()
                .flatMap(node -> node.lines().stream())
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    private GatewayClient enroll(int id) throws Exception {
        return GatewayClient.builder()
                .enroll(gateway.token("lab", "node/" + id).format(), credentials(id))
                .build();
    }

    private Path credentials(int id) {
        return dir.resolve("node-" + id);
    }
}
