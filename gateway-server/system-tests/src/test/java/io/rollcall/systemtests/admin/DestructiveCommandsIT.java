package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli.Result;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a destructive command says what it will stop, and changes nothing unless it is confirmed. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("e2e")
class DestructiveCommandsIT {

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
    void withoutATerminal_everyCommand_statesItsConsequences_andNeedsYes() throws Exception {
        List.of(1, 2, 3).forEach(cluster::startMember);
        NodeCalls.reportLeader(cluster.node(3), 3, 103, 7);
        String token =
                cluster.asAdministrator("join-token create NAMESPACE").out().strip();
        cluster.admin.ok("api-token create job --all-namespaces --lifetime 2d --output " + dir.resolve("job.json"));
        String[][] commands = { // The command, its warning, and a command that shows the change.
            {"node evict NAMESPACE 1", "stops the server of node/1", "node list NAMESPACE --format {node_id}"},
            {"node revoke NAMESPACE 2", "stops the server of node/2", "node list NAMESPACE --format {node_id}"},
            {"node remove NAMESPACE 4", "ID becomes free", "node list NAMESPACE --state offline --format {node_id}"},
            {"cluster clear-leader NAMESPACE", "no listed leader", "cluster leader NAMESPACE"},
            {"cluster reset NAMESPACE --force --reason x", "1 node is running", "cluster leader NAMESPACE --json"},
            {"join-token revoke NAMESPACE " + token, "can no longer enroll", "join-token list NAMESPACE"},
            {"api-token revoke job", "stops working", "api-token list"},
            {"namespace rotate-ca NAMESPACE --immediately", "may fail", "namespace show NAMESPACE"},
            {"namespace rotate-ca NAMESPACE --force", "stop working", "namespace show NAMESPACE"},
            {"namespace delete NAMESPACE", "All nodes are disconnected", "join-token list NAMESPACE"}
        };
        for (String[] command : commands) {
            Result before = cluster.asAdministrator(command[2]);

            Result refused = cluster.asAdministrator(command[0]);
            assertThat(refused.err()).as(command[0]).contains(command[1], "pass --yes");
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(cluster.asAdministrator(command[2])).as(command[0]).isEqualTo(before);

            assertThat(confirmed(command[0])).contains(command[1]);
            assertThat(cluster.asAdministrator(command[2])).as(command[0]).isNotEqualTo(before);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // No operator can enroll after the gateway's clock has advanced.
    void remove_refusesANodeWithALease_andWarnsAboutItsDisk() throws Exception {
        String disk = "rejoin the cluster with its old data";
        assertThat(cluster.asAdministrator("node remove NAMESPACE 4").err())
                .contains("--yes")
                .doesNotContain(disk);
        List.of(1, 2, 3).forEach(cluster::startMember);

        for (String state : List.of("ready", "suspected")) {
            cluster.awaitNodes(state, 3);
            cluster.admin.assertFails(
                    "node remove " + cluster.name + " 4 1 --yes --json",
                    1,
                    "NODES_RUNNING",
                    "node/1 holds a lease",
                    "Stop it or revoke it first");
            EXTENSION.gateway().elapse(Duration.ofSeconds(state.equals("ready") ? 360 : 1));
        }
        assertThat(confirmed("node revoke NAMESPACE 1")).contains("of node/1 can still rejoin", "own membership");
        assertThat(confirmed("node remove NAMESPACE 1 operator/ana"))
                .contains("of node/1 can still rejoin")
                .doesNotContain(disk);
        confirmed("node evict NAMESPACE 2");
        EXTENSION.gateway().elapse(Duration.ofMinutes(5));
        cluster.awaitNodes("failed", 1);

        assertThat(confirmed("node remove NAMESPACE 2 3 4"))
                .contains("node/2, node/3, node/4 returns", disk, "revoke the node instead");
        assertThat(cluster.asAdministrator("node list NAMESPACE --json")).isEqualTo(new Result(0, "", ""));
    }

    @Test
    void revoke_namesTheClustersOwnCa_forARunningAndAStoppedMember() {
        String guide = "servers.md#replace-the-ca";
        assertThat(confirmed("node revoke NAMESPACE 4")).as("without disks").doesNotContain(guide);
        List.of(1, 2).forEach(cluster::startMember);

        assertThat(confirmed("node revoke NAMESPACE 1")).contains("node/1 may have that CA's key", guide);
        assertThat(confirmed("node evict NAMESPACE 2")).doesNotContain(guide);
        assertThat(confirmed("node revoke NAMESPACE 2")).contains("node/2 may have that CA's key", guide);
        assertThat(confirmed("node revoke NAMESPACE operator/ana")).doesNotContain(guide);
    }

    @Test
    void anEvictedNode_keepsItsKey() {
        cluster.startMember(1);

        confirmed("node evict NAMESPACE 1");

        assertThat(NodeCalls.heartbeat(cluster.node(1), 1, 101).getEnded().name())
                .endsWith("REMOVED");
        assertThat(NodeCalls.register(cluster.node(1), 1, 201).getStatus()).isEqualTo("registered");
    }

    @ParameterizedTest
    @CsvSource({
        "node evict NAMESPACE 1, yes, 0, node/1 evicted",
        "node evict 1, yes, 0, node/1 evicted",
        "node evict NAMESPACE 1, '', 2, nothing was changed",
        "namespace delete NAMESPACE, yes, 2, nothing was changed",
        "namespace delete NAMESPACE, NAMESPACE, 0, NAMESPACE deleted"
    })
    void onATerminal_theAnswerDecides(String command, String answer, int exitCode, String text) throws Exception {
        cluster.startMember(1);
        try (ChildProcess terminal = awaitQuestion(command)) {
            terminal.type(answer.replace("NAMESPACE", cluster.name));

            assertThat(terminal.exitCode()).as("%s", terminal.lines()).isEqualTo(exitCode);
            terminal.awaitText(text.replace("NAMESPACE", cluster.name));
            assertThat(cluster.asAdministrator("status NAMESPACE").out().contains("1 of 1 ready"))
                    .isEqualTo(exitCode != 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "node evict NAMESPACE 1, true, in the meantime",
        "node evict 1, true, in the meantime",
        "node remove NAMESPACE 1, false, holds a lease",
        "cluster reset NAMESPACE --force --reason x, false, still running",
        "cluster reset --force --reason x, false, still running"
    })
    void anAnswer_doesNotApplyToANodeThatStartedAfterTheQuestion(String command, boolean wasRunning, String refusal)
            throws Exception {
        if (wasRunning) {
            cluster.startMember(1);
        }
        try (ChildProcess terminal = awaitQuestion(command)) {
            NodeCalls.register(cluster.node(1), 1, 201);
            terminal.type("yes");

            assertThat(terminal.exitCode()).as("%s", terminal.lines()).isEqualTo(1);
            terminal.awaitText(refusal);
            assertThat(NodeCalls.listed(cluster.node(1))).containsExactly(1);
        }
    }

    /** Runs a command on a pseudoterminal, with both kinds of credentials in the environment. */
    private ChildProcess awaitQuestion(String command) {
        ChildProcess terminal = ChildProcess.rollcall(
                List.of(Tool.PYTHON.path(), "-c", "import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) >> 8)"),
                List.of(),
                Map.of(
                        "ROLLCALL_ADMIN",
                        cluster.admin.adminFile().toString(),
                        "ROLLCALL_CREDENTIALS",
                        cluster.operator.toString()),
                command.replace("NAMESPACE", cluster.name).split(" "));
        terminal.awaitText(cluster.name + "?");
        return terminal;
    }

    /** Runs a command with {@code --yes}, and returns its warnings. */
    private String confirmed(String command) {
        return cluster.admin
                .ok(command.replace("NAMESPACE", cluster.name) + " --yes")
                .err();
    }
}
