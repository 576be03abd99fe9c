package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.admin.ApiClient.Response;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Manages teams and their namespaces through the command line and the API. */
@Tag("e2e")
class TeamsIT {
    private static final String RULE = "namespace=db,service-account=a,stateful-set=a,node-ids=1-5";

    @TempDir
    private Path dir;

    private GatewayBuilder gateway(String name) {
        return GatewayBuilder.in(dir.resolve(name)).enrollment().options(AdminCli.TOKEN_OPTION);
    }

    private static ApiClient api(RunningGateway gateway, String token) throws Exception {
        ApiClient api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), token);
        await().until(() -> api.send("GET /teams", "").status() == 200);
        return api;
    }

    private static ApiClient central(RunningGateway gateway) throws Exception {
        return api(gateway, AdminCli.TOKEN.secret());
    }

    private static String teamToken(ApiClient central, String team, String name, String role) throws Exception {
        return central.ok(
                        "POST /api-tokens", "{'name': '%s', 'role': '%s', 'teams': ['%s']}".formatted(name, role, team))
                .get("secret")
                .asString();
    }

    private AdminCli cli(RunningGateway gateway, String role) throws Exception {
        return AdminCli.create(
                dir,
                gateway.consoleUrl().replaceFirst("//.*:", "//localhost:"),
                gateway.certs().dir().resolve("gateway/ca.pem"),
                teamToken(central(gateway), "ml", role, role));
    }

    private String apply(String name, String section) throws IOException {
        return "namespace apply -f "
                + Files.writeString(dir.resolve("apply.yaml"), "namespaces: {" + name + ": {" + section + "}}");
    }

    @Test
    void i5_aTeam_managesItsOwnNamespaces_andOnlyTheDelegatedFields() throws Exception {
        try (InProcessGateway gateway = gateway("a").start();
                Tenant adopted = new Tenant(gateway, "ml-old")) {
            AdminCli admin = AdminCli.at(gateway);
            String trust = "issuer: a, trust-bundle: '%1$s/ca.pem', jwks: '%1$s/jwks.json'"
                    .formatted(gateway.certs().dir().resolve("alpha"));
            admin.ok(apply("ml-pki", trust));
            admin.assertFails("team create m-l", 2, "no hyphen");
            admin.assertFails("team create ml", 1, "ml-old, ml-pki", "--adopt");
            assertThat(admin.ok("team create ml --adopt --max-namespaces 4").out())
                    .contains("created, with 2 of 4");
            assertThat(admin.ok("team create ml --adopt").out()).contains("unchanged");
            admin.ok("team create shop");
            admin.ok(apply("ml-pki", trust + ", quota-nodes: 7"));
            admin.ok(apply("ml-old", "managed: true, quota-nodes: 9"));
            adopted.assertUndisturbed();
            assertThat(admin.ok("namespace show ml-old").out()).containsPattern("team +ml");

            AdminCli team = cli(gateway, "administrator");
            AdminCli operator = cli(gateway, "operator");
            team.ok("namespace create ml-db --delete-when-idle 1h --set node-timeout=1m --bootstrap-policy once");
            team.ok("namespace configure ml-db --set credential-lifetime=2h");
            team.ok(apply("ml-ci", "managed: true, discovery-credentials: certificate"));
            for (String command : List.of("create ml-x", "configure ml-db")) {
                team.assertFails("namespace " + command + " --set quota-nodes=9", 1, "cannot set quota-nodes");
                team.assertFails("namespace " + command + " --kubernetes " + RULE, 1, "cannot set kubernetes");
                operator.assertFails("namespace " + command + " --set credential-lifetime=3h", 1, "administrator role");
            }
            for (String option : List.of("", " --dry-run")) {
                team.assertFails(apply("ml-old", "managed: true, quota-nodes: default") + option, 1, "quota-nodes");
                team.assertFails(apply("ml-x", trust) + option, 1, "cannot set trust-bundle");
                team.assertFails(apply("shop-x", "managed: true") + option, 1, "start with ml-");
                team.assertFails(apply("ml-x", "managed: true") + option, 1, "maximum number of namespaces");
            }
            for (String name : List.of("ml", "mlx-a", "shop-a", "alpha")) {
                team.assertFails("namespace create " + name, 1, "start with ml-");
            }
            team.assertFails("namespace delete ml-pki --yes", 1, "external CA");
            team.assertFails("team configure ml --max-namespaces 9", 1, "manage teams");
            team.assertFails("team show shop", 5, "Team not found");
            admin.assertFails("team delete ml --yes", 1, "ml-ci, ml-db, ml-old, ml-pki");

            deleteWithADisk(gateway, team);
            assertThat(team.ok("team list").out()).contains("3 of 4").doesNotContain("shop");
            assertThat(team.ok("team show ml").out())
                    .containsPattern("ml-old +healthy +1 of 9")
                    .containsPattern("ml-pki +empty +0 of 7")
                    .containsPattern("api_token +operator")
                    .containsPattern("ml-db +team/ml\\S+administrator");
            assertThat(operator.ok("team show ml --deleted ml-x").out()).doesNotContain("api_token", "ml-db");
            assertThat(central(gateway).ok("GET /teams/ml").get("deletions")).hasSize(1);
            central(gateway).ok("POST /accounts", "{'user': 'bob', 'role': 'viewer', 'namespaces': ['shop-next']}");
            admin.assertFails("team delete shop --yes", 1, "bob in shop-next");
            central(gateway).ok("DELETE /accounts/bob");
            admin.ok("team delete shop --yes");
        }
    }

    private static void deleteWithADisk(InProcessGateway gateway, AdminCli team) throws Exception {
        try (MemberChannel member = new EnrollmentClient("ml-db")
                .enroll(gateway, new EnrollingGateway(gateway).token("ml-db", "node/7"))
                .connect(gateway)) {
            NodeCalls.joinWithDisk(member, 7);
            team.assertFails("namespace delete ml-db --yes", 1, "members with disks: node/7", "--force");
            NodeCalls.leave(member, 7, request -> request);
            team.assertFails("namespace delete ml-db --yes", 1, "members with disks: node/7", "--force");
            team.ok("namespace delete ml-db --yes --force");
        }
    }

    @Test
    void i5_theRulesHold_underConcurrentRequestsAtTwoGateways() throws Exception {
        try (InProcessGateway first = gateway("a").onEtcd().start();
                InProcessGateway second =
                        gateway("b").onEtcd().certs(first.certs()).start()) {
            ApiClient a = central(first);
            ApiClient b = central(second);
            for (int round = 0; round < 10; round++) {
                raceForTheLastPlaces(a, b, "max" + round);
                raceWithTheCreation(a, b, "new" + round, false);
                raceWithTheCreation(a, b, "adopt" + round, true);
                raceWithTheDeletion(a, b, "end" + round);
            }
        }
    }

    private static void raceForTheLastPlaces(ApiClient a, ApiClient b, String team) throws Exception {
        a.ok("POST /teams", "{'name': '%s', 'max_namespaces': 3}".formatted(team));
        List<Callable<Response>> requests = IntStream.range(0, 6)
                .mapToObj(i -> creation(i % 2 == 0 ? a : b, team + "-" + i))
                .toList();

        assertThat(together(requests))
                .containsExactlyInAnyOrder("ok", "ok", "ok", "team_full", "team_full", "team_full");
    }

    private static void raceWithTheCreation(ApiClient a, ApiClient b, String team, boolean adopt) throws Exception {
        List<String> results = together(List.of(
                () -> a.send("POST /teams", "{'name': '%s', 'adopt': %s}".formatted(team, adopt)),
                creation(b, team + "-a")));

        assertThat(results).isIn(List.of("ok", "ok"), List.of(adopt ? "ok" : "prefix_in_use", "ok"));
        awaitOwner(b, team + "-a", results.getFirst().equals("ok") ? team : "none");
    }

    private static void raceWithTheDeletion(ApiClient a, ApiClient b, String team) throws Exception {
        a.ok("POST /teams", "{'name': '%s'}".formatted(team));
        List<String> results = together(List.of(() -> a.send("DELETE /teams/" + team, ""), creation(b, team + "-a")));

        assertThat(results).isIn(List.of("ok", "ok"), List.of("team_not_empty", "ok"));
        if (results.getFirst().equals("ok")) { // A namespace that named the deleted team could not be adopted.
            a.ok("POST /teams", "{'name': '%s', 'adopt': true}".formatted(team));
        }
        awaitOwner(b, team + "-a", team);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void i5_theRulesSurviveARestoreIntoEtcd_andAReusedNameInheritsNothing(boolean fromEtcd) throws Exception {
        GatewayBuilder builder = fromEtcd ? gateway("a").onEtcd() : gateway("a");
        String backup = dir.resolve("backup.zip").toString();
        String token;
        try (InProcessGateway gateway = builder.start()) {
            ApiClient admin = central(gateway);
            admin.ok("POST /namespaces", "{'name': 'shop-a'}");
            admin.ok("POST /namespaces", "{'name': 'ml-a'}");
            admin.ok("POST /teams", "{'name': 'ml', 'max_namespaces': 1, 'adopt': true}");
            token = teamToken(admin, "ml", "ci", "administrator");
            ApiClient team = api(gateway, token);
            team.ok("DELETE /namespaces/ml-a", "{'confirm': 'ml-a'}");
            team.ok("POST /namespaces", "{'name': 'ml-a'}");
            BackupCommands.run(0, builder, "backup", backup);
        }
        Files.move(dir.resolve("a/data"), dir.resolve("old-data"));
        String prefix = "--etcd-prefix=/" + UUID.randomUUID() + "/";
        BackupCommands.run(0, builder.onEtcd().options(prefix), "restore", backup);

        try (InProcessGateway first = builder.start();
                InProcessGateway second = gateway("b")
                        .onEtcd()
                        .certs(first.certs())
                        .options(prefix)
                        .start()) {
            ApiClient admin = central(first);
            ApiClient old = api(second, token);
            assertThat(result(creation(old, "ml-b").call())).isEqualTo("team_full");
            assertThat(result(admin.send("DELETE /teams/ml", ""))).isEqualTo("team_not_empty");
            assertThat(result(admin.send("POST /teams", "{'name': 'shop'}"))).isEqualTo("prefix_in_use");
            assertThat(old.ok("GET /teams/ml").at("/deletions/0/by").asString()).endsWith("ci");
            old.ok("DELETE /namespaces/ml-a", "{'confirm': 'ml-a', 'reason': 'old secret'}");

            admin.ok("DELETE /teams/ml");
            admin.ok("POST /teams", "{'name': 'ml'}");
            assertThat(creation(old, "ml-b").call().status()).isIn(401, 403, 409);
            ApiClient next = api(second, teamToken(admin, "ml", "ci", "administrator"));
            next.ok("POST /namespaces", "{'name': 'ml-a'}");

            JsonNode shown = next.ok("GET /teams/ml");
            assertThat(shown.get("namespaces")).map(JsonNode::asString).containsExactly("ml-a");
            assertThat(shown.get("deletions")).isEmpty();
            assertThat(shown.get("roles")).hasSize(1);
            assertThat(central(second).ok("GET /audit").toString()).contains("old secret");
            assertThat(next.ok("GET /audit").toString()).doesNotContain("old secret");
            assertThat(old.send("GET /namespaces/ml-a", "").status()).isEqualTo(401);
        }
    }

    @Test
    @Tag("long")
    void theLargestAdoption_fitsIntoOneTransactionOfEtcd() throws Exception {
        try (EnrollingGateway gateway = EnrollingGateway.start(gateway("a").onEtcd())) {
            String last = "";
            for (int i = 0; i < 101; i++) {
                last = gateway.newNamespace();
            }
            AdminCli admin = AdminCli.at(gateway.gateway());
            String adoption = "team create managed --adopt --max-namespaces 200";

            admin.assertFails(adoption, 1, "at most 100");
            admin.ok("namespace delete --yes " + last);
            assertThat(admin.ok(adoption).out()).contains("100 of 200");
        }
    }

    @Test
    void i5_aFileWithAReservedName_isRefusedAtTheStart_andTheOtherNamespacesAreServed() throws Exception {
        try (InProcessGateway gateway = gateway("a").start()) {
            AdminCli.at(gateway).ok("team create ml");
        }
        List<NodeRange> configured = List.of(NodeRange.parse("ml-file:1-1"), NodeRange.parse("other-file:1-1"));
        try (InProcessGateway gateway = gateway("a").nodes(configured).start()) {
            JsonNode lists = central(gateway).ok("GET /namespaces");

            assertThat(lists.get("namespaces").findValuesAsString("name"))
                    .contains("other-file")
                    .doesNotContain("ml-file");
            assertThat(lists.toString()).contains("reserved for the team ml");
            AdminCli.at(gateway).assertFails("team create other --adopt", 1, "comes from the configuration file");
        }
    }

    private static Callable<Response> creation(ApiClient api, String namespace) {
        return () -> api.send("POST /namespaces", "{'name': '%s'}".formatted(namespace));
    }

    private static void awaitOwner(ApiClient api, String namespace, String team) {
        await().untilAsserted(() -> assertThat(
                        api.ok("GET /namespaces/" + namespace).get("team").asString("none"))
                .isEqualTo(team));
    }

    private static String result(Response response) {
        return response.status() < 300 ? "ok" : response.body().get("error").asString();
    }

    private static List<String> together(List<Callable<Response>> requests) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            return threads.invokeAll(requests).stream()
                    .map(response -> result(Futures.getUnchecked(response)))
                    .toList();
        } finally {
            threads.shutdown();
        }
    }
}
