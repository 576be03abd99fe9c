package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.protocol.JoinToken;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests each way to lose access against each kind of credential that a thief can create with that access. The thief and
 * the administrator use the same gateway on SQLite, and different gateways on etcd.
 */
@Tag("e2e")
class LosingAccessIT {
    private static final Set<Kind> REVOKED_WITH_A_TOKEN = Set.of(Kind.JOIN_TOKEN, Kind.OPERATOR, Kind.READER);

    private enum Kind {
        JOIN_TOKEN,
        OPERATOR,
        READER,
        NODE,
        API_TOKEN,
        ACCOUNT,
        RESET_ACCOUNT,
        INDIRECT_JOIN_TOKEN
    }

    /** @param name the text by which a reply names the credential */
    private record Loot(Kind kind, String name, Callable<Boolean> works) {}

    /** A request in which {@code %s} is the name of the thief's account or API token. */
    private record Way(String request, String body, Set<Kind> revokes) {}

    private static final List<Way> WAYS = List.of(
            new Way("POST /api-tokens/%s/revoke", "", REVOKED_WITH_A_TOKEN),
            new Way("POST /api-tokens/%s/revoke", "{'keep_credentials': true}", Set.of()),
            new Way("DELETE /accounts/%s", "", Set.of()),
            new Way("PUT /accounts/%s/access", "{'role': 'viewer', 'namespaces': ['elsewhere']}", Set.of()),
            new Way("POST /accounts/%s/password", "", Set.of()));

    @TempDir
    private Path dir;

    private InProcessGateway home;
    private InProcessGateway away;
    private ApiClient admin;

    private GatewayBuilder gateway(String name) {
        return GatewayBuilder.in(dir.resolve(name)).enrollment().options(AdminCli.TOKEN_OPTION);
    }

    @Test
    void i2_aThief_keepsOnlyWhatTheReplyNames() throws Exception {
        try (InProcessGateway only = gateway("a").start()) {
            use(only, only);
            checkEveryWay();
        }
    }

    @Test
    void i2_aThiefAtAnotherGateway_keepsOnlyWhatTheReplyNames_evenIfItKeepsCreatingCredentials() throws Exception {
        try (InProcessGateway a = gateway("a").onEtcd().options("--peer-port=0").start();
                InProcessGateway b = gateway("b")
                        .onEtcd()
                        .options("--peer-port=0")
                        .certs(a.certs())
                        .start()) {
            use(a, b);
            checkEveryWay();

            String namespace = new EnrollingGateway(home).newNamespace();
            ApiClient thief = at(
                    away, admin.withNewToken("busy", "administrator", namespace).token());
            await().until(() -> thief.send("GET /namespaces/" + namespace, "").status() == 200);
            FutureTask<Integer> creating = new FutureTask<>(() -> {
                int count = 0;
                while (count < 90
                        && thief.send("POST /namespaces/" + namespace + "/join-tokens", "{}")
                                        .status()
                                == 201) {
                    count++;
                }
                return count;
            });
            new Thread(creating, "thief").start();
            await().pollInterval(Duration.ofMillis(5)).until(() -> usableJoinTokens(namespace) >= 3);
            JsonNode reply = admin.ok("POST /api-tokens/busy/revoke");
            assertThat(reply.get("revoked")).hasSize(creating.get());
            assertThat(usableJoinTokens(namespace)).isZero();
        }
    }

    @Test
    void i2_aRevocation_affectsOnlyThatVeryToken_andCanBeRepeated_byTheTokenItselfToo() throws Exception {
        try (InProcessGateway only = gateway("a").start()) {
            use(only, only);
            AdminCli cli = AdminCli.at(only);
            String namespace = new EnrollingGateway(only).newNamespace();
            JoinToken ofNamesake = joinToken(admin.withNewToken("ci", "administrator", namespace), namespace, "{}");
            cli.ok("api-token revoke ci --keep-credentials --yes");
            ApiClient ci = admin.withNewToken("ci", "administrator", namespace);
            new EnrollmentClient(namespace).enroll(only, joinToken(ci, namespace, "{'identity': 'node/7'}"));
            for (int i = 0; i < 3; i++) {
                joinToken(ci, namespace, "{}");
            }

            assertThat(cli.run("api-token revoke ci").err())
                    .contains(
                            "will be revoked too",
                            "Identity node/7 (node of " + namespace + ") keeps working",
                            "pass --yes");
            cli.ok("api-token revoke ci --keep-credentials --yes");
            assertThat(usableJoinTokens(namespace)).isEqualTo(4);
            String reply = cli.ok("api-token revoke ci --yes").out();
            assertThat(usableJoinTokens(namespace)).isOne();

            assertThat(reply)
                    .contains("rollcall join-token revoke " + namespace + " "
                            + ofNamesake.secret().orElseThrow().id());
            reply.lines()
                    .filter(line -> line.startsWith("    rollcall "))
                    .forEach(line ->
                            cli.ok(line.replaceFirst(" *rollcall ", "").replaceFirst(" --admin .*", "") + " --yes"));
            assertThat(cli.ok("api-token revoke ci --yes").out()).isEqualTo("API token ci revoked\n");

            ApiClient central = centralToken(admin, "own");
            joinToken(central, namespace, "{}");
            assertThat(central.ok("POST /api-tokens/own/revoke").get("revoked")).hasSize(1);
            assertThat(usableJoinTokens(namespace)).isZero();
        }
    }

    @Test
    void i2_aThief_cannotHideAToken_byErasingTheTokensAndAccountsInBetween() throws Exception {
        try (InProcessGateway only = gateway("a").start()) {
            use(only, only);
            ApiClient stolen = centralToken(admin, "stolen");
            ConsoleHttp session = new ConsoleHttp(only);
            session.signIn(
                    "x",
                    centralToken(stolen, "link")
                            .ok("POST /accounts", "{'user': 'x', 'role': 'administrator', 'all_namespaces': true}")
                            .get("secret")
                            .asString());
            ApiClient hidden = at(only, session.addToken("hidden", "administrator"));
            hidden.ok("DELETE /accounts/x");
            hidden.ok("POST /api-tokens/link/revoke");
            centralToken(hidden, "link");
            hidden.ok("POST /api-tokens/link/revoke");
            centralToken(admin, "innocent");

            assertThat(admin.ok("POST /api-tokens/stolen/revoke")
                            .get("remaining")
                            .findValuesAsString("name"))
                    .containsExactly("API token hidden");
        }
    }

    private ApiClient centralToken(ApiClient creator, String name) throws Exception {
        String body = "{'name': '" + name + "', 'role': 'administrator', 'all_namespaces': true}";
        return at(home, creator.ok("POST /api-tokens", body).get("secret").asString());
    }

    private void use(InProcessGateway ofAdministrator, InProcessGateway ofThief) throws Exception {
        home = ofAdministrator;
        away = ofThief;
        admin = at(home, AdminCli.TOKEN.secret());
    }

    private void checkEveryWay() throws Exception {
        for (Way way : WAYS) {
            String thief = "thief" + WAYS.indexOf(way);
            List<Loot> loot = steal(thief);

            JsonNode reply = admin.ok(way.request().formatted(thief), way.body());

            String remaining = reply.path(reply.has("remaining") ? "remaining" : "credentials")
                    .findValuesAsString("name")
                    .toString();
            String revoked = reply.path("revoked").findValuesAsString("name").toString();
            assertThat(new EnrollingGateway(away).admin().catchUp()).isTrue();
            for (Loot item : loot) {
                boolean isRevoked = way.revokes().contains(item.kind());
                assertThat(isRevoked ? revoked : remaining)
                        .as("%s: %s", way, item.kind())
                        .contains(item.name());
                assertThat(item.works().call())
                        .as("%s: %s works", way, item.kind())
                        .isEqualTo(!isRevoked);
            }
        }
    }

    /** Gives the thief an account and an API token of this name, and creates one credential of each kind with them. */
    private List<Loot> steal(String thief) throws Exception {
        String namespace = new EnrollingGateway(away).newNamespace();
        ApiClient there = at(away, AdminCli.TOKEN.secret());
        String central = "'role': 'administrator', 'all_namespaces': true}";
        ConsoleHttp session = new ConsoleHttp(away);
        session.signIn(
                thief,
                there.ok("POST /accounts", "{'user': '" + thief + "', " + central)
                        .get("secret")
                        .asString());
        there.ok("POST /accounts", "{'user': 'victim-of-" + thief + "', " + central);
        ApiClient stolen = at(away, session.addToken(thief, "administrator"));

        List<Loot> loot = new ArrayList<>();
        loot.add(loot(
                Kind.JOIN_TOKEN,
                namespace,
                joinToken(stolen, namespace, "{'identity': 'node/2', 'lifetime': '366d'}")));
        for (Map.Entry<Kind, String> identity : Map.of(
                        Kind.OPERATOR, "operator/" + thief, Kind.READER, "reader/" + thief, Kind.NODE, "node/9")
                .entrySet()) {
            EnrollmentClient machine = new EnrollmentClient(namespace);
            machine.enroll(away, joinToken(stolen, namespace, "{'identity': '" + identity.getValue() + "'}"));
            loot.add(new Loot(
                    identity.getKey(),
                    identity.getValue(),
                    () -> machine.renew(away, identity.getValue()).status() == 200));
        }
        ApiClient spare = stolen.withNewToken("spare-of-" + thief, "administrator", namespace);
        loot.add(new Loot(
                Kind.API_TOKEN,
                "API token spare-of-" + thief,
                () -> spare.send("GET /namespaces", "").status() == 200));
        loot.add(loot(Kind.INDIRECT_JOIN_TOKEN, namespace, joinToken(spare, namespace, "{'identity': 'node/3'}")));
        loot.add(loot(Kind.ACCOUNT, stolen.ok("POST /accounts", "{'user': 'twin-of-" + thief + "', " + central)));
        loot.add(loot(Kind.RESET_ACCOUNT, stolen.ok("POST /accounts/victim-of-" + thief + "/password")));
        assertThat(loot).map(Loot::kind).containsExactlyInAnyOrder(Kind.values());
        await().until(() -> admin.ok("GET /accounts").findValuesAsString("user").contains(thief));
        await().until(() ->
                admin.ok("GET /api-tokens").findValuesAsString("name").contains(thief));
        return loot;
    }

    private Loot loot(Kind kind, String namespace, JoinToken token) {
        return new Loot(
                kind,
                "Join token " + token.secret().orElseThrow().id(),
                () -> new EnrollmentClient(namespace).enroll(away, token).status() == 200);
    }

    private Loot loot(Kind kind, JsonNode password) {
        String user = password.get("name").asString();
        return new Loot(kind, "Account " + user, () -> {
            ConsoleHttp browser = new ConsoleHttp(away);
            return browser.signIn(user, password.get("secret").asString()) == 303;
        });
    }

    private long usableJoinTokens(String namespace) throws Exception {
        return Collections.frequency(
                admin.ok("GET /namespaces/" + namespace + "/join-tokens").findValuesAsString("state"), "usable");
    }

    private static JoinToken joinToken(ApiClient api, String namespace, String body) throws Exception {
        return JoinToken.parse(api.ok("POST /namespaces/" + namespace + "/join-tokens", body)
                .get("token")
                .asString());
    }

    private static ApiClient at(InProcessGateway gateway, String token) throws Exception {
        return new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), token);
    }
}
