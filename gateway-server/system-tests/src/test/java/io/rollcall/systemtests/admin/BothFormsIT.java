package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Main;
import io.rollcall.systemtests.harness.AdminCli.Result;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs each command that accepts either admin.json or a certificate in both forms, and compares what they print. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("e2e")
class BothFormsIT {

    private static final List<String> READS = List.of(
            "status NAMESPACE", "cluster leader NAMESPACE", "node list NAMESPACE", "node watch NAMESPACE --count 0");
    private static final List<String> CHANGES =
            List.of("node evict NAMESPACE 1 node/2 --yes", "cluster reset NAMESPACE --force --reason test --yes");

    /** The fields that the node port does not reveal. */
    private static final List<String> ADMINISTRATORS_ONLY = List.of(
            "name", "enrollment", "certificate_expires_at", "source_address", "leader_claim", "likely_cause", "mute");

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(OperatedCluster::configure);

    @TempDir
    private Path dir;

    private OperatedCluster cluster;

    @BeforeEach
    void enroll() throws Exception {
        cluster = new OperatedCluster(EXTENSION.gateway(), dir);
    }

    @AfterEach
    void disconnect() throws Exception {
        cluster.close();
    }

    @Test
    void everyCommandWithBothForms_isCompared() {
        assertThat(Main.commandLine().getSubcommands().values().stream()
                        .flatMap(group -> Stream.concat(Stream.of(group), group.getSubcommands().values().stream()))
                        .map(CommandLine::getCommandSpec)
                        .filter(command ->
                                command.optionsMap().keySet().containsAll(List.of("--admin", "--credentials")))
                        .map(command -> command.qualifiedName().replace("rollcall ", "")))
                .containsExactlyInAnyOrderElementsOf(Stream.concat(READS.stream(), CHANGES.stream())
                        .map(command -> command.replaceFirst(" NAMESPACE.*", ""))
                        .toList());
    }

    @Test
    @Order(Integer.MAX_VALUE) // No operator can enroll after the gateway's clock has advanced.
    void reads_agree_inEveryStateOfACluster() throws Exception {
        assertReadsAgree("'bootstrap':'open'");

        NodeCalls.join(
                cluster.node(1),
                1,
                request -> request.setClientVersion("0.1.0")
                        .addCapabilities("raft")
                        .putMetadata("zone", "North"));
        NodeCalls.join(cluster.node(2), 2, request -> request.setJoining(false).setIpAddress("fd00::2"));
        NodeCalls.join(cluster.node(3), 3, request -> request.putMetadata("rollcall.waiting-for", "node 9"));
        NodeCalls.join(cluster.node(4), 4, request -> request.setJoining(false).setLeaderIneligible(true));
        assertReadsAgree(
                "'granted'",
                "creating_the_cluster",
                "waiting_for_the_bootstrap",
                "cannot_start",
                "waiting for node 9",
                "'leader_eligible':false");

        NodeCalls.reportReady(cluster.node(1), 1, 1);
        NodeCalls.reportLeader(cluster.node(1), 1, 101, 7);
        NodeCalls.reportLeader(cluster.node(2), 2, 102, 7);
        assertReadsAgree("'leader':true", "'client_version':'0.1.0'", "'claimant_id':2");
        for (String filter : List.of("--capability raft", "--search zone=north", "--search node/1")) {
            assertThat(agreedJson("node list NAMESPACE " + filter)).as(filter).hasSize(1);
        }

        EXTENSION.gateway().elapse(Duration.ofMinutes(6));
        cluster.awaitNodes("suspected", 4);
        assertReadsAgree("'suspected':4", "no_heartbeats");

        EXTENSION.gateway().elapse(Duration.ofMinutes(5));
        cluster.awaitNodes("failed", 4);
        NodeCalls.registerAsJoining(cluster.node(1), 1, 201);
        assertReadsAgree("'state':'failed'", "no_ready_member", "'bootstrap_node':true");
        assertThat(agreedJson("node list NAMESPACE --state failed")).hasSize(3);
        assertThat(inBothForms("node list NAMESPACE --format {node_id}={address}"))
                .map(Result::out)
                .containsOnly("1=10.0.0.1:5000\n");
        assertThat(inBothForms("node list NAMESPACE"))
                .allSatisfy(table -> assertThat(table.err()).contains("The cluster is down"))
                .map(table -> table.out().lines().findFirst().orElseThrow().replaceAll(" +", " "))
                .containsExactly(
                        "NODE NAME ROLE STATE ADDRESS SEEN CAPABILITIES CREDENTIALS RENEWED SINCE REASON",
                        "NODE ROLE STATE ADDRESS SEEN CAPABILITIES SINCE REASON");
    }

    @Test
    void changesAndRefusals_agree_inTwoEqualClusters() throws Exception {
        try (OperatedCluster twin = new OperatedCluster(EXTENSION.gateway(), dir)) {
            for (OperatedCluster each : List.of(cluster, twin)) {
                List.of(1, 2, 3).forEach(each::startMember);
                NodeCalls.reportLeader(each.node(1), 1, 101, 7);
            }
            assertChangeAgrees(twin, "node evict NAMESPACE 1 4 --yes", 5);
            assertChangeAgrees(twin, "cluster reset NAMESPACE --reason test --yes", 1);
            for (String change : CHANGES) {
                assertChangeAgrees(twin, change.replace(" --yes", ""), 2);
                assertChangeAgrees(twin, change, 0);
                assertReadsAgree(change.contains("evict") ? "'state':'offline'" : "earlier_epoch");
            }
            assertThat(List.of(cluster, twin))
                    .allSatisfy(each -> assertThat(
                                    each.asAdministrator("status NAMESPACE").out())
                            .containsPattern("epoch +2"));
        }
    }

    @Test
    void anOptionOfTheOtherForm_isRefused() {
        assertThat(cluster.asOperator("node list " + cluster.name).err()).contains("applies only to the node port");
        assertThat(cluster.asOperator("node evict " + cluster.name + " 1").err())
                .contains("applies only to the node port");
        assertThat(cluster.asOperator("node list --state revoked").err()).contains("require NAMESPACE");
        assertThat(cluster.asOperator("node evict 1 --reason test").err()).contains("--reason requires NAMESPACE");
        assertThat(cluster.asAdministrator("node evict 1").err()).contains("--admin requires");
        assertThat(cluster.asAdministrator("node evict 7 1").err()).contains("Namespace not found");
    }

    private void assertChangeAgrees(OperatedCluster twin, String command, int exitCode) {
        Result admin = cluster.asAdministrator(command + " --json");
        Result operator = twin.asOperator(command + " --json");
        assertThat(operator.toString().replace(twin.name, cluster.name)).isEqualTo(admin.toString());
        assertThat(admin.exitCode()).as("%s", admin).isEqualTo(exitCode);
    }

    /** @param evidence parts of the JSON, which show that the cluster is in the intended state */
    private void assertReadsAgree(String... evidence) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String command : READS) {
            all.append(agreedJson(command));
        }
        assertThat(all.toString().replace('"', '\'')).contains(evidence);
    }

    private List<JsonNode> agreedJson(String command) throws IOException {
        List<Result> results = inBothForms(command + " --json");
        List<JsonNode> admin = results.get(0).json();
        List<JsonNode> operator = results.get(1).json();
        List.of(admin, operator).forEach(BothFormsIT::separateNodesOfView);
        admin.removeIf(row -> row.has("identity") && !row.has("address"));
        assertThat(results).map(Result::err).containsOnly("");
        assertThat(results.get(1).exitCode()).isEqualTo(results.get(0).exitCode());
        assertThat(operator).as(command).hasSameSizeAs(admin);
        for (int i = 0; i < admin.size(); i++) {
            ObjectNode expected = ((ObjectNode) admin.get(i)).remove(ADMINISTRATORS_ONLY);

            compareAndRemoveTimes(expected, (ObjectNode) operator.get(i));
        }
        assertThat(operator).as(command).isEqualTo(admin);
        return operator;
    }

    /** Moves the nodes out of a watch's view, so that they are compared like those of a list. */
    private static void separateNodesOfView(List<JsonNode> lines) {
        if (!lines.isEmpty() && lines.getFirst().has("event")) {
            ((ObjectNode) lines.getFirst()).remove("nodes").forEach(lines::add);
        }
    }

    /** These times can differ slightly between two calls. */
    private static void compareAndRemoveTimes(ObjectNode admin, ObjectNode operator) {
        for (String field : List.of("last_seen", "joined_at")) {
            if (admin.has(field)) {
                assertThat(Duration.between(
                                        Instant.parse(admin.remove(field).asString()),
                                        Instant.parse(operator.remove(field).asString()))
                                .abs())
                        .isLessThan(Duration.ofMinutes(1));
            }
        }
        if (admin.has("gateway_uptime")) {
            assertThat(Durations.parse(operator.remove("gateway_uptime").asString()))
                    .isCloseTo(Durations.parse(admin.remove("gateway_uptime").asString()), Duration.ofMinutes(1));
        }
    }

    private List<Result> inBothForms(String command) {
        return List.of(cluster.asAdministrator(command), cluster.asOperator(command));
    }
}
