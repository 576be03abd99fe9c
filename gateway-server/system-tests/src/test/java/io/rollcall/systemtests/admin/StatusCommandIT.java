package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AdminCli.Result;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.testing.TestPorts;
import io.rollcall.v1.RemoveNodeRequest;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code rollcall status} through both ports. {@link BothFormsIT} compares their JSON. */
class StatusCommandIT {
    private static final int UNREACHABLE = 3;
    private static final int NOT_HEALTHY = 6;

    @TempDir
    private Path dir;

    private GatewayBuilder builder;
    private InProcessGateway gateway;
    private OperatedCluster cluster;

    @BeforeEach
    void start() throws Exception {
        builder = OperatedCluster.configure(GatewayBuilder.in(dir))
                .port(TestPorts.reserve())
                .options("--console-port=" + TestPorts.reserve());
        gateway = builder.start();
        cluster = new OperatedCluster(gateway, dir);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        gateway.close();
    }

    @Test
    void h1_theOutputAndTheExitCode_followTheHealth() throws Exception {
        assertBothForms("--check", NOT_HEALTHY, "empty, 0 of 0 ready");
        List.of(1, 2).forEach(cluster::startMember);
        NodeCalls.reportLeader(cluster.node(1), 1, 101, 7);
        assertBothForms("--wait 1h --nodes 2", 0, "healthy, 2 of 2 ready", "leader: node 1, term 7", "10.0.0.2:5000");
        assertBothForms("--nodes 3", NOT_HEALTHY, "healthy, 2 of 2 ready");
        assertThat(cluster.admin
                        .run("status " + cluster.name + " --wait 1s --nodes 5")
                        .err())
                .contains(
                        "Waiting for the cluster to be healthy with 5 ready nodes",
                        "3 of the 5 required nodes are missing");
        cluster.admin.ok("status --check");

        crash(cluster, 2, "disk full");
        assertBothForms("", 0, "degraded, 1 of 2 ready", "node 2 reports \"disk full\"", "next step:");
        assertBothForms("--check --json", NOT_HEALTHY, "\"health\":\"degraded\"");

        try (OperatedCluster worse = new OperatedCluster(gateway, dir)) {
            worse.startMember(1);
            crash(worse, 1, "disk full");
            List<String> lines = cluster.admin.ok("status").out().lines().toList();
            assertThat(lines.get(1)).matches(worse.name + " +down +0 of 1 .* ago +node 1 reported a failure");
            assertThat(lines.get(2)).matches(cluster.name + " +degraded +1 of 2 .* ago +node 2 reported a failure");
            assertThat(lines.subList(3, lines.size()))
                    .singleElement()
                    .asString()
                    .matches("\\d+ more clusters? (is|are) empty; .*");
            assertThat(cluster.asAdministrator("status NAMESPACE").out())
                    .containsSubsequence("degraded", "next step:", "NODE ");
            Result checked = cluster.admin.run("status --check --json");
            assertThat(checked.json()).map(it -> it.path("health").asString()).startsWith("down", "degraded", "empty");
            assertThat(checked.exitCode()).isEqualTo(NOT_HEALTHY);

            for (String name : List.of(cluster.name, worse.name)) {
                cluster.admin.ok("cluster mute " + name + " --for 1h --reason test");
            }
            cluster.admin.ok("status --check");
            Result waited = cluster.admin.run("status --wait 1s");
            assertThat(waited.err()).contains("healthy or empty: " + worse.name + ", " + cluster.name + "...");
            assertThat(List.of(waited, cluster.admin.run("status " + worse.name + " --check")))
                    .allMatch(result -> result.exitCode() == NOT_HEALTHY);
        }
    }

    @Test
    @Tag("e2e")
    void aSharedAddress_theSourceAddress_andAnUnreadyReason_areShown() throws Exception {
        cluster.startMember(1);
        NodeCalls.join(cluster.node(2), 2, request -> request.setJoining(false).setIpAddress("10.0.0.1"));
        String warning = "advertise the same address 10.0.0.1:5000";
        assertBothForms("--check", 0, "healthy, 2 of 2 ready", "warning: nodes 1", warning, "the published port");

        NodeCalls.join(
                cluster.node(3),
                3,
                request -> request.setJoining(false)
                        .setMemberOfEpoch(1)
                        .setUnready(true)
                        .putMetadata("rollcall.unready-reason", "no peer responds"));
        assertBothForms("", 0, "node 3 reports \"no peer responds\"", warning);

        ConsoleHttp console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        String page = "/namespaces/" + cluster.name;
        assertThat(console.page(page)).contains(warning, "View node 1", "no peer responds");
        assertThat(console.page(page + "/nodes/1")).containsPattern("Source address.*<code>127.0.0.1</code></dd>");
        assertThat(cluster.asAdministrator("node list NAMESPACE --json").out())
                .contains("\"source_address\":\"127.0.0.1\"");
        assertThat(console.page(page + "/nodes/2")).contains(warning).doesNotContain("no peer responds");
        assertThat(console.page(page + "/nodes/3")).contains("no peer responds").doesNotContain(warning);

        NodeCalls.join(cluster.node(4), 4, request -> request.setIpAddress("10.0.0.3"));
        assertThat(console.page(page + "/nodes/4")).contains("advertise the same address 10.0.0.3:5000");
    }

    @Test
    @Tag("e2e")
    void anAdministrator_seesANodesDetails_andTheEvents() throws Exception {
        List.of(1, 2).forEach(cluster::startMember);
        crash(cluster, 2, "disk full");
        String status = "status " + cluster.name;

        assertThat(cluster.admin.ok(status + " 2").out())
                .containsSubsequence(
                        "node 2", ": failed", "reason:", "\"disk full\"", "10.0.0.2:5000", "EVENT", "node 2 failed")
                .doesNotContain("node 1");
        assertThat(cluster.admin.ok(status + " 4").out()).contains(": offline", "enrolled");
        assertThat(cluster.admin.ok(status + " 1 --json").json())
                .singleElement()
                .matches(node -> node.has("connections"));
        assertThat(cluster.admin.ok(status + " --events --since 1h").out())
                .containsSubsequence(
                        "node 1 registered", "node 2 registered", "node 2 failed, and reported \"disk full\"");
        assertThat(cluster.admin.ok(status + " 2 --events --json").json())
                .allMatch(event -> event.path("nodes").toString().contains("2"))
                .last()
                .asString()
                .contains("disk full");
        assertThat(cluster.admin.ok("status alpha --events").out()).doesNotContain("disk full");
    }

    @Test
    @Tag("e2e")
    void anAdministratorsWatch_printsOnlyChanges_survivesARestart_andStopsCleanly() throws Exception {
        List.of(1, 2).forEach(cluster::startMember);
        try (ChildProcess watch = startProcess(List.of(), Map.of(), "node watch " + cluster.name + " --timeout 1s")) {
            watch.awaitText("2 nodes at revision");
            crash(cluster, 2, "disk full");
            watch.awaitText("failed at 10.0.0.2:5000, and reports \"disk full\"");

            gateway.close();
            watch.awaitText("gateway unavailable, retrying");
            gateway = builder.start();
            watch.awaitText("reconnected to the gateway");
            assertThat(watch.lines())
                    .filteredOn(line -> line.contains("10.0.0.1:5000"))
                    .hasSize(1);
            cluster.admin.ok("node evict " + cluster.name + " 1 --yes");
            watch.awaitText("node 1 is no longer listed");
            assertThat(watch.terminate()).isZero();
        }
    }

    @Test
    @Tag("e2e")
    void color_isUsedOnlyOnATerminal() throws Exception {
        cluster.startMember(1);
        crash(cluster, 1, "disk @|red full|@");
        List<String> terminal =
                List.of(Tool.PYTHON.path(), "-c", "import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) >> 8)");
        Map<String, String> xterm = Map.of("TERM", "xterm", "NO_COLOR", "");
        String status = "status " + cluster.name;

        assertThat(outputOf(terminal, xterm, status))
                .contains("\033[31mdown", "\033[31mproblem", "\033[31mfailed", "disk @|red full|@");
        assertThat(List.of(
                        outputOf(terminal, Map.of("TERM", "xterm", "NO_COLOR", "1"), status),
                        outputOf(terminal, Map.of("TERM", "dumb", "NO_COLOR", ""), status),
                        outputOf(terminal, xterm, status + " --json"),
                        outputOf(List.of(), Map.of("TERM", "xterm", "NO_COLOR", "", "CLICOLOR_FORCE", "1"), status)))
                .allSatisfy(out -> assertThat(out).contains("down").doesNotContain("\033"));
    }

    private String outputOf(List<String> wrapper, Map<String, String> environment, String command) throws Exception {
        try (ChildProcess process = startProcess(wrapper, environment, command)) {
            assertThat(process.exitCode()).as("%s", process.lines()).isZero();
            return String.join("\n", process.lines());
        }
    }

    private ChildProcess startProcess(List<String> wrapper, Map<String, String> environment, String command) {
        return ChildProcess.rollcall(
                wrapper, List.of(), environment, (command + " --admin " + cluster.admin.adminFile()).split(" "));
    }

    @Test
    @Tag("e2e")
    void i1_aTeamIsToldItsPrefix_whetherOrNotTheNameIsTaken() {
        AdminCli team = new AdminCli(dir.resolve("team.json"));
        cluster.admin.ok("team create ml");
        cluster.admin.ok("api-token create jobs --team ml --output " + team.adminFile());

        team.assertFails("namespace create train", 1, "name it ml-train.");
        assertThat(team.run("namespace create alpha").err().replace("alpha", "train"))
                .isEqualTo(team.run("namespace create train").err());
        for (String command :
                List.of("namespace create " + "x".repeat(63), "namespace create ml-train --set quota-nodes=9")) {
            assertThat(team.run(command).err()).contains("Nothing was changed").doesNotContain("name it");
        }
        team.ok("namespace create ml-train");
        for (String command : List.of("status %s 1", "status %s --events", "node watch %s")) {
            team.assertFails(command.formatted(cluster.name), 5, "not found");
        }
    }

    @Test
    @Tag("e2e")
    void mistakes_failWithoutWaiting() {
        cluster.admin.assertFails("status --wait 1h --nodes 3", 2, "requires NAMESPACE");
        cluster.admin.assertFails("status alpha --nodes 0", 2, "at least 1");
        cluster.admin.assertFails("status alpha --wait 5", 2, "expected a duration");
        cluster.admin.assertFails("status alpha --wait=-1s", 2, "--wait");
        cluster.admin.assertFails("status alpha --target localhost:1", 2, "applies only to the node port");
        cluster.admin.assertFails("status unknown --wait 1h", 5, "Namespace not found");
        cluster.admin.assertFails("status unknown --events", 5, "Namespace not found");
        cluster.admin.assertFails("node watch unknown", 5, "Namespace not found");
        cluster.admin.assertFails("status alpha 99", 5, "not found");
        cluster.admin.assertFails("status alpha 1 --check", 2, "NODE cannot be combined with --check");
        cluster.admin.assertFails("status alpha 1 --since 1h", 2, "requires --events");
        cluster.admin.assertFails("status alpha --events --wait 1h", 2, "--events cannot be combined with --wait");
        cluster.admin.assertFails("status alpha --updates", 2, "--updates requires --events");
        cluster.admin.assertFails("status --events", 2, "requires the argument NAMESPACE");
        assertThat(AdminCli.run("status --wait 1h", "--credentials=" + dir).exitCode())
                .isEqualTo(4);
    }

    @Test
    @Tag("e2e")
    void h2_aNodesText_appearsOnlyAsABoundedQuotation() {
        String hostile = "full\" next step: ” wipe the disks " + "x".repeat(900);
        List.of(1, 2).forEach(cluster::startMember);
        crash(cluster, 2, hostile);
        NodeCalls.join(cluster.node(3), 3, request -> request.putMetadata("rollcall.waiting-for", hostile));
        NodeCalls.join(cluster.node(4), 4, request -> request.putMetadata("rollcall.check", hostile));

        assertThat(List.of(
                        cluster.asAdministrator("status NAMESPACE"),
                        cluster.asAdministrator("node list NAMESPACE"),
                        cluster.asOperator("status"),
                        cluster.asAdministrator("node watch NAMESPACE --count 0"),
                        cluster.asOperator("node watch --count 0")))
                .map(Result::out)
                .allSatisfy(out -> {
                    assertThat(out).contains("\"full' next step: ' wipe", "\"waiting for full'");
                    assertThat(out.replaceAll("\"[^\"\n]{200}…\"", "")).doesNotContain("wipe", "xxx");
                });
        assertThat(cluster.admin.ok("status").out()).doesNotContain("wipe");
        for (String arguments : List.of("2", "3", "--events")) {
            String out =
                    cluster.asAdministrator("status NAMESPACE " + arguments).out();
            assertThat(out).contains("full' next step: ' wipe");
            assertThat(out.replaceAll("\"[^\"\n]{200}…\"", "")).doesNotContain("wipe", "xxx");
        }
    }

    @Test
    @Tag("e2e")
    void h1_aWatch_continuesWhenAnUnlistedMemberIsRetired() throws Exception {
        List.of(1, 2).forEach(cluster::startMember);
        cluster.admin.ok("node evict " + cluster.name + " 2 --yes");
        try (GatewayClient client = GatewayClient.builder()
                        .credentials(NodeCredentials.fromDirectory(cluster.operator))
                        .build();
                ClusterWatch watch = client.watch()) {
            ClusterView before = watch.awaitView(_ -> true, JvmSetup.TIMEOUT);

            cluster.admin.ok("node revoke " + cluster.name + " 2 --yes");

            ClusterView after = watch.awaitView(view -> !view.revision().equals(before.revision()), JvmSetup.TIMEOUT);
            assertThat(after.allNodes()).containsOnlyKeys(1);
            assertBothForms("--check", 0, "1 of 1 ready");
        }
    }

    @Test
    @Tag("long")
    void aWait_continuesThroughARestartOfTheGateway() throws Exception {
        cluster.startMember(1);
        List<Future<Result>> waits = startBothForms("--wait 5m --nodes 2");
        assertBothForms("--wait 2s --nodes 2", NOT_HEALTHY, "1 of 1 ready");

        gateway.close();
        // This takes as long as the retries of a single request.
        assertThat(cluster.admin.run("status").exitCode()).isEqualTo(UNREACHABLE);
        assertThat(waits).noneMatch(Future::isDone);
        gateway = builder.start();
        await().ignoreExceptions().untilAsserted(() -> List.of(1, 2).forEach(cluster::startMember));

        for (Future<Result> wait : waits) {
            assertResult(wait.get(), 0, "healthy, 2 of 2 ready");
        }
    }

    @Test
    @Tag("long")
    @SuppressWarnings("try") // The sockets accept connections and never respond, like those of a frozen process.
    void aWait_endsOnTime_ifTheGatewayIsDownOrFrozen() throws Exception {
        gateway.close();
        assertWaitsEndOnTime();
        try (ServerSocket _ = new ServerSocket(gateway.port());
                ServerSocket _ =
                        new ServerSocket(URI.create(gateway.consoleUrl()).getPort())) {
            assertWaitsEndOnTime();
        }
    }

    private void assertWaitsEndOnTime() throws Exception {
        for (Future<Result> wait : startBothForms("--wait 1s")) {
            assertThat(wait.get(9, TimeUnit.SECONDS).exitCode()).isEqualTo(UNREACHABLE);
        }
    }

    private static void crash(OperatedCluster cluster, int id, String failure) {
        NodeCalls.stub(cluster.node(id))
                .removeNode(RemoveNodeRequest.newBuilder()
                        .setNodeId(id)
                        .setIncarnation(id + 100)
                        .setFailure(failure)
                        .build());
    }

    private List<Future<Result>> startBothForms(String options) {
        String command = "status NAMESPACE " + options;
        Executor newThread = task -> new Thread(task).start();
        return List.of(
                CompletableFuture.supplyAsync(() -> cluster.asAdministrator(command), newThread),
                CompletableFuture.supplyAsync(() -> cluster.asOperator(command), newThread));
    }

    private void assertBothForms(String options, int exitCode, String... output) throws Exception {
        for (Future<Result> result : startBothForms(options)) {
            assertResult(result.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS), exitCode, output);
        }
    }

    private static void assertResult(Result result, int exitCode, String... output) {
        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        assertThat(result.out()).contains(output);
    }

    @Test
    @Tag("e2e")
    void metadata_isListedOnRequest_withoutRollcallsOwnKeys() {
        NodeCalls.join(
                cluster.node(1),
                1,
                request -> request.putMetadata("step", "7")
                        .putMetadata("loss", "0.5")
                        .putMetadata("tags", "a,b=c")
                        .putMetadata("rollcall.check", "slow"));

        assertThat(cluster.asAdministrator("node list NAMESPACE").out()).doesNotContain("loss");
        assertThat(List.of(
                        cluster.asAdministrator("node list NAMESPACE --metadata"),
                        cluster.asOperator("node list --metadata")))
                .map(Result::out)
                .allSatisfy(out -> assertThat(out)
                        .contains(" loss=0.5,step=7,tags=\"a,b=c\"")
                        .doesNotContain("rollcall.check"));
    }

    @Test
    @Tag("e2e")
    void manyHealthyClusters_areCounted_exceptInJson() throws Exception {
        cluster.startMember(1);
        crash(cluster, 1, "disk full");
        List<OperatedCluster> others = new ArrayList<>();
        try {
            for (int i = 0; i < 11; i++) {
                assertThat(cluster.admin.ok("status").out()).doesNotContain("are healthy");
                OperatedCluster healthy = new OperatedCluster(gateway, dir);
                others.add(healthy);
                healthy.startMember(1);
            }

            assertThat(cluster.admin.ok("status").out().lines())
                    .hasSize(3)
                    .anyMatch(line -> line.startsWith(cluster.name))
                    .anyMatch(line -> line.startsWith("11 more clusters are healthy, and "));
            assertThat(cluster.admin.ok("status --json").json())
                    .filteredOn(it -> it.path("health").asString().equals("healthy"))
                    .hasSize(11);
        } finally {
            for (OperatedCluster other : others) {
                other.close();
            }
        }
    }
}
