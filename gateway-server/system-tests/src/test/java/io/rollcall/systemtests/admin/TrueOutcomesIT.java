package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Checks that the console, the API and the command line say the same true things about a change. */
@Tag("e2e")
class TrueOutcomesIT {
    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;
    private static AdminCli cli;
    private static ApiClient api;
    private static ConsoleHttp console;

    @BeforeAll
    static void start() throws Exception {
        gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options(AdminCli.TOKEN_OPTION)
                .start();
        cli = AdminCli.at(gateway);
        api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), AdminCli.TOKEN.secret());
        console = new ConsoleHttp(gateway);
        console.signIn("admin", gateway.consolePassword());
        cli.ok("namespace create idle");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    private static String page(String path) throws Exception {
        return console.get(path, BodyHandlers.ofString(), "Accept", "text/html").body();
    }

    @ParameterizedTest
    @CsvSource({"unmute, ''", "clear-leader, ' --yes'"})
    void anActionWithNothingToDo_saysSo_andIsNotRecorded(String action, String options) throws Exception {
        JsonNode before = api.ok("GET /audit?namespace=idle&kind=action", "").path("events");

        assertThat(cli.ok("cluster " + action + " idle" + options).out()).contains("nothing was changed");
        assertThat(api.send("POST /namespaces/idle/" + action, "{'reason': 'test'}")
                        .status())
                .isEqualTo(204);
        assertThat(page("/namespaces/idle/" + action)).contains("nothing to").doesNotContain("name=\"reason\"");

        assertThat(api.ok("GET /audit?namespace=idle&kind=action", "").path("events"))
                .isNotEmpty()
                .isEqualTo(before);
    }

    @Test
    void theSameRoles_doNotSignTheUserOut() throws Exception {
        ConsoleHttp dan = new ConsoleHttp(gateway);
        dan.signIn("dan", console.addAccount("dan", "viewer", "idle"));

        api.ok("PUT /accounts/dan/access", "{'role': 'viewer', 'namespaces': ['idle']}");
        assertThat(dan.get("/account", BodyHandlers.discarding(), "Accept", "text/plain")
                        .statusCode())
                .isEqualTo(200);

        api.ok("PUT /accounts/dan/access", "{'role': 'operator', 'namespaces': ['idle']}");
        assertThat(dan.get("/account", BodyHandlers.discarding(), "Accept", "text/plain")
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void membersWithDisks_areNamed_beforeADeletion_andForWhenEmpty() throws Exception {
        cli.ok("namespace create db");
        try (MemberChannel member = new EnrollmentClient("db")
                .enroll(gateway, new EnrollingGateway(gateway).token("db", "node/1"))
                .connect(gateway)) {
            NodeCalls.joinWithDisk(member, 1);
            Path file = Files.writeString(dir.resolve("db.yaml"), "namespaces: {db: {bootstrap-policy: when-empty}}");

            assertThat(List.of(
                            page("/namespaces/db/settings"),
                            cli.ok("namespace apply --dry-run -f " + file).err(),
                            cli.ok("namespace configure db --bootstrap-policy when-empty")
                                    .err()))
                    .allSatisfy(text -> assertThat(text).contains("db has members with disks: node/1"));
            assertThat(List.of(
                            page("/namespaces/db/delete"),
                            api.ok("GET /namespaces/db", "")
                                    .path("deletion_warning")
                                    .asString(),
                            cli.ok("namespace delete db --yes").err()))
                    .allSatisfy(text -> assertThat(text).contains("db still expects members with disks: node/1"));
        }
    }

    @Test
    void aDisconnectedNodeOfAnExternalCa_isNotOfferedForRevocation() throws Exception {
        try (MemberChannel node = NodeCalls.node(gateway, 1)) {
            NodeCalls.register(node, 1, 1);
            assertThat(page("/namespaces/alpha/nodes/1")).contains("revoke-nodes");
        }

        await().untilAsserted(
                        () -> assertThat(page("/namespaces/alpha/nodes/1")).doesNotContain("revoke-nodes"));
        assertThat(page("/namespaces/alpha/revoke-nodes?node=1"))
                .contains("is not connected")
                .doesNotContain("name=\"reason\"");
        assertThat(cli.run("node revoke alpha 1").err()).contains("is not connected");
    }
}
