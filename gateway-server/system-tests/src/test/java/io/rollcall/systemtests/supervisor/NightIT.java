package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays a night with routine events and six real incidents, with default settings and the real delays of the shipped
 * alerts. The routine events come first, so each has lasted longer than the incident that raises the slowest alert.
 */
@Tag("release")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class NightIT {
    private static final String FAILING_PROGRAM = """
            import sys
            from rollcall import GatewayClient

            with GatewayClient() as client:
                member = client.join("127.0.0.1", 5000)
                with member.start():
                    pass
                if sys.argv[1] == "fail":
                    raise MemoryError()
                member.wait_for_end()
            """;

    /** Node 3 crashes in the second run. The third run begins without it, and waits for it. */
    private static final String SWEEP = """
            import time
            from rollcall import GatewayClient

            with GatewayClient() as client:
                for seed in range(1, 4):
                    with client.join("127.0.0.1", 5000 + client.node_id, run=f"seed-{seed}") as member:
                        with member.start():
                            pass
                        member.wait_for_view(lambda view: len(view.ready_members) == 3)
                        time.sleep(3)
                        if seed == 2 and client.node_id == 3:
                            raise MemoryError()
            """;

    private static final String FLAPPING_PROGRAM = """
            import time
            from rollcall import GatewayClient

            with GatewayClient() as client, client.join("127.0.0.1", 5000 + client.node_id) as member:
                with member.start():
                    pass
                while client.node_id == 2:
                    member.set_ready(False, reason="compacting")
                    time.sleep(45)
                    member.set_ready(True)
                    time.sleep(15)
                member.wait_for_end()
            """;

    /** Both nodes report themselves as the leader of one term. */
    private static final String SPLIT_PROGRAM = """
            from rollcall import GatewayClient

            with GatewayClient() as client, client.join("127.0.0.1", 5000 + client.node_id) as member:
                with member.start():
                    pass
                member.report_leader(client.node_id, term=7)
                member.wait_for_end()
            """;

    @TempDir
    private Path dir;

    private MonitoredFleet fleet;

    @Test
    void h5_onlyRealIncidentsAlert_andAnotherGatewayCanExplainThem() throws Exception {
        Path python = PythonClient.install(dir);
        try (MonitoredFleet started = new MonitoredFleet(dir, GatewayBuilder::onEtcd)) {
            fleet = started;
            aClusterIsStoppedDuringAMute();
            aCiJobIsCanceled();
            spotMachinesAreReplaced();
            List<Machine> billing = fleet.etcd("billing");
            List<Machine> orders = fleet.etcd("orders");

            billing.get(2).kill();
            startCluster(python, "sweep", SWEEP, 3);
            startCluster(python, "flapping", FLAPPING_PROGRAM, 2);
            startCluster(python, "split", SPLIT_PROGRAM, 2);
            fleet.cli.ok("cluster mute split --for 2h --reason maintenance");
            aRollingRestart();
            orders.get(1).crashServer();
            orders.get(2).crashServer();
            fleet.cli.ok("namespace create ranker --bootstrap-policy when-empty");
            assertThat(runProgram(python, "fail").exitCode()).isOne();

            awaitAlerts("RollcallClusterDown", "orders", "ranker");
            orders.get(1).start();
            orders.get(2).start();
            runProgram(python, "serve");
            fleet.awaitHealthy("orders", 3);
            fleet.awaitHealthy("ranker", 1);
            awaitAlerts("RollcallClusterDegraded", "billing", "sweep", "flapping", "split");
            assertThat(fleet.cli.ok("status").out()).contains("second leader");
            assertThat(fleet.cli.ok("status flapping").out()).contains("keeps failing and recovering");
            fleet.machine("billing", 3);
            fleet.awaitHealthy("billing", 3);

            assertThat(fleet.query("max_over_time(ALERTS{alertstate='firing'}[1h])", "namespace"))
                    .containsExactlyInAnyOrder("orders", "ranker", "billing", "sweep", "flapping", "split");
            assertExplained();
            fleet.restart();
            assertExplained();
            fleet.replaceHost();
            assertExplained();
            await().untilAsserted(() -> assertThat(incidents("orders")).contains("no gateway was running"));
            System.out.println(fleet.cli.ok("status --since 24h").out());
        }
    }

    private void aClusterIsStoppedDuringAMute() throws Exception {
        List<Machine> members = fleet.etcd("archive");
        fleet.cli.ok("cluster mute archive --for 2h --reason maintenance");
        for (Machine member : members) {
            member.terminate();
        }
    }

    private void aCiJobIsCanceled() {
        fleet.cli.ok("namespace create ci-4711 --bootstrap-policy when-empty --delete-when-idle 1h");
        List<ChildProcess> runners = List.of(startEphemeral("ci-4711", 1), startEphemeral("ci-4711", 2));
        fleet.awaitHealthy("ci-4711", 2);
        runners.forEach(ChildProcess::kill);
    }

    private void spotMachinesAreReplaced() {
        fleet.cli.ok("namespace create workers --bootstrap-policy when-empty");
        List<ChildProcess> workers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            workers.add(startEphemeral("workers", id));
            fleet.awaitHealthy("workers", id);
        }
        for (int id = 1; id <= 2; id++) {
            workers.get(id - 1).kill();
            startEphemeral("workers", id + 3);
        }
    }

    private ChildProcess startEphemeral(String namespace, int id) {
        String token = fleet.cli
                .ok("join-token create " + namespace + " --ephemeral")
                .out()
                .strip();
        fleet.enrollAs(token, namespace, id);
        return fleet.demoNode("JGROUPS", namespace, id, TestPorts.reserve());
    }

    private void aRollingRestart() throws Exception {
        for (Machine member : fleet.etcd("catalog")) {
            member.terminate();
            assertThat(member.awaitExit()).isZero();
            member.start();
            fleet.awaitHealthy("catalog", 3);
        }
    }

    private void startCluster(Path python, String namespace, String program, int nodes) throws Exception {
        fleet.cli.ok("namespace create " + namespace + " --bootstrap-policy when-empty");
        for (int id = 1; id <= nodes; id++) {
            fleet.keep(ChildProcess.command(
                    List.of(python.toString(), "-c", program),
                    Map.of(
                            "ROLLCALL_CREDENTIALS",
                            fleet.credentials(namespace, id).toString())));
        }
    }

    private ChildProcess runProgram(Path python, String ending) throws Exception {
        return fleet.keep(ChildProcess.command(
                List.of(python.toString(), "-c", FAILING_PROGRAM, ending),
                Map.of("ROLLCALL_CREDENTIALS", fleet.credentials("ranker", 1).toString())));
    }

    private void awaitAlerts(String name, String... namespaces) {
        await(name)
                .atMost(Duration.ofMinutes(12))
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> assertThat(
                                fleet.query("ALERTS{alertstate='firing',alertname='" + name + "'}", "namespace"))
                        .contains(namespaces));
    }

    /** The patterns require an end time, for the three incidents that are over. */
    private void assertExplained() {
        String period = " +\\S+ \\S+ +\\d\\S+ \\S+ +";
        await().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            assertThat(incidents("orders"))
                    .containsPattern("down" + period + "nodes 2 \\(orders-2\\) and 3"
                            + " \\(orders-3\\) reported a failure, and the cluster has lost its quorum.*status 137");
            assertThat(incidents("ranker")).containsPattern("down" + period + ".*node 1 \\(ranker-1\\).*MemoryError");
            assertThat(incidents("billing"))
                    .containsPattern("degraded" + period + "node 3 \\(billing-3\\) stopped sending heartbeats");
            assertThat(incidents("sweep")).containsPattern("node 3 \\(sweep-3\\) reported a failure.*MemoryError");
            assertThat(incidents("flapping")).contains("node 2 (flapping-2) keeps failing and recovering");
            assertThat(incidents("archive")).contains("went offline", "muted: maintenance");
            assertThat(incidents("catalog") + incidents("workers")).doesNotContain(" down ", " now ", "cannot start");
        });
    }

    private String incidents(String namespace) {
        return fleet.cli.ok("status " + namespace + " --since 24h").out();
    }
}
