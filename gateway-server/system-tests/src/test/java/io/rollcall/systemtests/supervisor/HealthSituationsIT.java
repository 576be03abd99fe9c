package io.rollcall.systemtests.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.frameworks.TorchrunJob;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.PythonClient;
import io.rollcall.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Puts real clusters into good and bad situations, waits for the shipped alerts, and then follows the advice. The
 * situations overlap, because the rule for a degraded cluster ignores a fault during its first five minutes.
 */
@Tag("long")
@Timeout(value = 45, unit = TimeUnit.MINUTES)
class HealthSituationsIT {

    @TempDir
    private Path dir;

    private MonitoredFleet fleet;
    private final List<Situation> situations = new ArrayList<>();

    /** @param issue a part of the only issue, or empty if there must be none */
    private record Situation(
            String namespace, String health, int ready, int expected, String issue, ThrowingRunnable repair) {

        List<String> alerts() {
            return switch (health) {
                case "down" -> List.of("RollcallClusterDown");
                case "degraded" -> List.of("RollcallClusterDegraded");
                default -> List.of();
            };
        }
    }

    /** Accepts a pending alert, whose expression holds but whose delay has not passed yet. */
    @Test
    void h1_allInterfacesAgree_andTheAdviceRepairsEachCluster() throws Throwable {
        showAndRepairAll("pending|firing");
    }

    @Test
    @Tag("release")
    void h1_theAlerts_fireAfterTheirRealDelays() throws Throwable {
        showAndRepairAll("firing");
    }

    /** @param alertStates a regular expression for the states that each expected alert must reach */
    private void showAndRepairAll(String alertStates) throws Throwable {
        TorchrunJob.requireTorch();
        try (MonitoredFleet started = new MonitoredFleet(dir)) {
            fleet = started;
            // The degraded clusters come first, because their alerts take the longest to begin and to end.
            aMemberIsStopped();
            aReplacementIsRefusedAfterARestore();
            aMachineIsLost();
            Machine misconfigured = aMemberIsMisconfigured();
            aRollingRestart();
            aScaleDown();
            aTrainingJobFinishes_andALegacyNodeRuns();
            allServersCrash_besideAListedService();
            etcdLosesItsQuorum();
            allMachinesDie();
            ratisLosesItsQuorum();
            // Start the restart loop late, because it uses half a core. That does not delay its alert, because the
            // fault began when the member was stopped.
            misconfigured.start();
            anInMemoryClusterWaits();
            await("a restart loop")
                    .untilAsserted(() -> assertThat(misconfigured.log().lines())
                            .filteredOn(line -> line.contains("the server exited"))
                            .hasSizeGreaterThan(2));

            for (Situation situation : situations) {
                awaitShown(situation, alertStates);
            }
            System.out.println(fleet.cli.ok("status").out());
            for (Situation situation : situations) {
                situation.repair().run();
                System.out.println(Instant.now() + " Repaired " + situation.namespace());
            }
            fleet.cli.ok("status --wait 1m");
            ServerCluster.eventually(
                    "the alerts to end",
                    () -> assertThat(fleet.query("ALERTS{alertname=~'RollcallCluster.*'}", "namespace"))
                            .isEmpty());
            assertThat(fleet.query("max_over_time(ALERTS{alertstate='firing'}[1h])", "namespace"))
                    .as("the namespace of each alert that has fired")
                    .doesNotHaveDuplicates()
                    .isSubsetOf(situations.stream()
                            .filter(situation -> !situation.alerts().isEmpty())
                            .map(Situation::namespace)
                            .toList());
        }
    }

    private void expect(
            String namespace, String health, int ready, int expected, String issue, ThrowingRunnable repair) {
        situations.add(new Situation(namespace, health, ready, expected, issue, repair));
        System.out.println(Instant.now() + " Prepared " + namespace);
    }

    private void awaitShown(Situation it, String alertStates) {
        String selector = "{namespace='" + it.namespace() + "'";
        await(it.namespace())
                .atMost(Duration.ofMinutes(12))
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> {
                    assertThat(fleet.query("ALERTS" + selector + "}", "alertname"))
                            .isEqualTo(it.alerts());
                    assertThat(fleet.query("ALERTS" + selector + ",alertstate=~'" + alertStates + "'}", "alertname"))
                            .isEqualTo(it.alerts());
                    // A cluster without an expected alert must have no fault at all. Otherwise, its alert might only be
                    // late.
                    assertThat(fleet.query("rollcall_health_fault_seconds" + selector + "} == 0", "namespace"))
                            .hasSize(it.alerts().isEmpty() ? 1 : 0);
                    fleet.assertShown(it.namespace(), it.health(), it.ready(), it.expected(), it.issue());
                });
        System.out.println(fleet.cli.ok("status " + it.namespace()).out());
    }

    /** Precedes the restore, which the missing member must outlast. */
    private void aMemberIsStopped() throws Exception {
        List<Machine> members = fleet.etcd("stopped");
        stop(members.get(2));
        expect("stopped", "degraded", 2, 3, "went offline", () -> {
            members.getFirst().call("retire", members.get(2).address());
            fleet.cli.ok("node revoke stopped 3 --reason retired --yes");
            assertRepaired("stopped", members.subList(0, 2));
        });
    }

    private void aReplacementIsRefusedAfterARestore() throws Exception {
        List<Machine> members = fleet.etcd("restored");
        fleet.backUp();
        stop(members.get(2));
        Machine replacement = fleet.machine("restored", 3);
        fleet.awaitHealthy("restored", 3);
        fleet.loseHostAndRestore();
        expect("restored", "degraded", 2, 3, "the gateway refuses ID 3 from 127.0.0.1", () -> {
            MonitoredFleet.enroll(fleet.token("restored", 3), replacement.volume.resolve("credentials"));
            assertRepaired("restored", List.of(members.get(0), members.get(1), replacement));
        });
    }

    /** Returns a stopped member, which enters a restart loop when it starts. */
    private Machine aMemberIsMisconfigured() throws Exception {
        List<Machine> members = fleet.etcd("looping");
        Machine broken = members.get(1);
        stop(broken);
        broken.environment.put("SERVER_OPTIONS", "--election-timeout=1");
        expect("looping", "degraded", 2, 3, "the server exited with status 1", () -> {
            assertThat(broken.log()).contains("--election-timeout");
            broken.environment.put("SERVER_OPTIONS", "");
            assertRepaired("looping", members);
        });
        return broken;
    }

    private void aMachineIsLost() throws Exception {
        List<Machine> members = fleet.etcd("lost");
        members.get(2).kill();
        expect(
                "lost",
                "degraded",
                2,
                3,
                "empty replacement with the same node ID",
                () -> assertRepaired("lost", List.of(members.get(0), members.get(1), fleet.machine("lost", 3))));
    }

    private void allServersCrash_besideAListedService() throws Exception {
        List<Machine> members = fleet.etcd("crashed");
        ChildProcess service = fleet.keep(fleet.gateway()
                .commandLine(fleet.credentials("crashed", 9), "register", "--address", "127.0.0.1:8000"));
        for (Machine member : members) {
            member.crashServer();
        }
        expect("crashed", "down", 1, 4, "the server exited with status 137", () -> {
            service.terminate();
            startAndAssertRepaired("crashed", members);
        });
    }

    private void etcdLosesItsQuorum() throws Exception {
        List<Machine> members = fleet.etcd("minority");
        members.get(1).signalServer("STOP");
        members.get(2).signalServer("STOP");
        expect("minority", "down", 0, 3, "the check failed: exit status 1", () -> {
            members.get(1).signalServer("CONT");
            members.get(2).signalServer("CONT");
            assertRepaired("minority", members);
        });
    }

    private void allMachinesDie() throws Exception {
        List<Machine> members = fleet.etcd("dead");
        for (Machine member : members) {
            member.kill();
        }
        expect("dead", "down", 0, 3, "stopped sending heartbeats", () -> startAndAssertRepaired("dead", members));
    }

    private void ratisLosesItsQuorum() {
        fleet.cli.ok("namespace create ratis");
        List<Integer> ports = List.of(TestPorts.reserve(), TestPorts.reserve(), TestPorts.reserve());
        IntFunction<ChildProcess> start = id -> fleet.demoNode("RATIS", "ratis", id, ports.get(id - 1));
        List<ChildProcess> nodes = IntStream.of(1, 2, 3).mapToObj(start).toList();
        fleet.awaitHealthy("ratis", 3);
        nodes.subList(1, 3).forEach(ChildProcess::kill);
        expect("ratis", "down", 1, 3, "stopped sending heartbeats", () -> {
            assertThat(IntStream.of(2, 3).mapToObj(start)).allMatch(ChildProcess::isAlive);
            fleet.awaitHealthy("ratis", 3);
        });
    }

    private void anInMemoryClusterWaits() throws Exception {
        fleet.cli.ok("namespace create waiting");
        ChildProcess first = fleet.demoNode("JGROUPS", "waiting", 1, TestPorts.reserve());
        fleet.awaitHealthy("waiting", 1);
        first.terminate();
        fleet.demoNode("JGROUPS", "waiting", 1, TestPorts.reserve());
        expect("waiting", "down", 0, 1, "--bootstrap-policy when-empty", () -> {
            fleet.cli.ok("namespace configure waiting --bootstrap-policy when-empty");
            fleet.awaitHealthy("waiting", 1);
        });
    }

    private void aRollingRestart() throws Exception {
        List<Machine> members = fleet.etcd("rolling");
        for (Machine member : members) {
            stop(member);
            startAndAssertRepaired("rolling", members);
        }
        expect("rolling", "healthy", 3, 3, "", () -> {});
    }

    private void aScaleDown() throws Exception {
        fleet.cli.ok("namespace create scaled --bootstrap-policy when-empty");
        List<ChildProcess> nodes = IntStream.of(1, 2, 3)
                .mapToObj(id -> fleet.demoNode("JGROUPS", "scaled", id, TestPorts.reserve()))
                .toList();
        fleet.awaitHealthy("scaled", 3);
        nodes.getFirst().terminate();
        expect("scaled", "healthy", 2, 2, "", () -> {});
    }

    private void aTrainingJobFinishes_andALegacyNodeRuns() throws Exception {
        Map<String, String> python = Map.of(
                "PYTHONPATH", TorchrunJob.packagesOf(PythonClient.install(dir)).toString());
        fleet.cli.ok("namespace create training");
        List<ChildProcess> agents = new ArrayList<>();
        for (int id = 1; id <= 2; id++) {
            agents.add(fleet.keep(ChildProcess.command(
                    List.of(
                            TorchrunJob.TORCHRUN.toString(),
                            "--nnodes=2",
                            "--rdzv-backend=rollcall",
                            "--rdzv-conf=credentials=" + fleet.credentials("training", id),
                            "--no-python",
                            "sleep",
                            "3"),
                    python)));
        }
        for (ChildProcess agent : agents) {
            assertThat(agent.exitCode()).as("%s", agent.lines()).isZero();
        }
        expect("training", "empty", 0, 0, "", () -> {});

        fleet.cli.ok("namespace create legacy");
        fleet.keep(ChildProcess.command(
                List.of(
                        TorchrunJob.TORCHRUN.resolveSibling("python").toString(),
                        "-m",
                        "rollcall.legacy",
                        "--node-id=1",
                        "--gateway-port=" + fleet.gateway().port(),
                        "--credentials=" + fleet.credentials("legacy", 1)),
                python));
        expect("legacy", "healthy", 1, 1, "", () -> {});
    }

    private static void stop(Machine machine) throws InterruptedException {
        machine.terminate();
        assertThat(machine.awaitExit()).isZero();
    }

    private void startAndAssertRepaired(String namespace, List<Machine> members) throws Exception {
        for (Machine member : members) {
            if (!member.isRunning()) {
                member.start();
            }
        }
        assertRepaired(namespace, members);
    }

    private void assertRepaired(String namespace, List<Machine> members) throws InterruptedException {
        fleet.awaitHealthy(namespace, members.size());
        for (Machine member : members) {
            assertThat(member.call("keys")).contains(namespace);
        }
    }
}
