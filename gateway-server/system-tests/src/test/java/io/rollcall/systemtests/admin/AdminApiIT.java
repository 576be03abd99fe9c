package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import io.rollcall.protocol.JoinToken;
import io.rollcall.server.admin.jointoken.JoinTokenFacade;
import io.rollcall.server.admin.node.IdentityFacade;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.systemtests.admin.ApiClient.Response;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.AdminCli.Result;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayExtension;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the administration API, and the commands that use it, against a real gateway with enrollment. */
@Tag("etcd")
class AdminApiIT {
    private static final String TYPE_OF_ALPHA = GatewayBuilder.isEtcdRun() ? "external" : "file-based";

    private static final String TOKEN = "rollcall_the-token-of-this-test";
    private static final String REASON = "{'reason': 'a test'}";
    private static final String SELECTION = "{'nodes': ['%d'], 'reason': 'a test'}";
    private static final String CERTIFICATE = "{'member': '{name}/node/1', 'serial': '1f', 'reason': 'a test'}";
    private static final String ACCESS = "'role': 'administrator', 'namespaces': ['{name}']}";

    /** A valid body for each route that needs more than a reason. */
    private static final Map<String, String> BODIES = Map.of(
            "DELETE /namespaces/{name}",
            "{'confirm': '{name}'}",
            "POST /namespaces",
            "{'name': '{name}'}",
            "POST /namespaces/{name}/reset",
            "{'epoch': {epoch}, 'force': true, 'reason': 'a test'}",
            "POST /namespaces/{name}/mute",
            "{'duration': '1m', 'reason': 'a test'}",
            "PATCH /namespaces/{name}",
            "{'document': {'node-timeout': '3h'}}",
            "POST /certificates/block",
            CERTIFICATE,
            "POST /certificates/unblock",
            CERTIFICATE,
            "POST /accounts",
            "{'user': 'anna', " + ACCESS,
            "PUT /accounts/{user}/access",
            "{" + ACCESS,
            "POST /api-tokens",
            "{'name': 'more', " + ACCESS);

    @RegisterExtension
    static final GatewayExtension EXTENSION = new GatewayExtension(builder -> builder.enrollment()
            .options(
                    "--admin-token-sha256",
                    Hashing.sha256().hashString(TOKEN, StandardCharsets.UTF_8).toString())
            .options("--heartbeat-interval", "1h", "--node-timeout", "1d"));

    @TempDir
    private Path dir;

    private final InProcessGateway gateway = EXTENSION.gateway();
    private final EnrollingGateway backend = new EnrollingGateway(gateway);
    private final Path ca = gateway.certs().dir().resolve("gateway/ca.pem");
    private ApiClient api;
    private long incarnation;

    @BeforeEach
    void connect() throws Exception {
        api = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), TOKEN);
    }

    @Test
    void everyEnrollmentOperation_matchesItsSchemas_andRevealsNoSecret() throws Exception {
        String rule = "{'namespace': 'db', 'service-account': 'raft', 'stateful-set': 'raft', 'node-ids': '0-4',"
                + " 'issuer': 'https://example.org', 'jwks': 'https://localhost:1/keys'}";
        api.ok(
                "POST /namespaces",
                "{'name': 'schemas', 'document': {'credential-lifetime': '10m', 'kubernetes': " + rule + "}}");
        JsonNode configured =
                api.ok("PATCH /namespaces/schemas", "{'document': {'discovery-credentials': 'certificate'}}");
        assertThat(configured.at("/settings/credential-lifetime").asString()).isEqualTo("10m");
        assertThat(configured.at("/settings/kubernetes/node-ids").asString()).isEqualTo("0-4");
        JoinToken token = JoinToken.parse(
                api.ok("POST /namespaces/schemas/join-tokens", "{'node_ids': '7-9', 'max_uses': 2, 'lifetime': '1m'}")
                        .get("token")
                        .asString());
        assertThat(new EnrollmentClient("schemas").enroll(gateway, token).identity())
                .isEqualTo("node/7");
        String unused = api.ok("POST /namespaces/schemas/join-tokens", "{'identity': 'reader/prom'}")
                .get("id")
                .asString();
        api.ok("POST /namespaces/schemas/join-tokens/" + unused + "/revoke", REASON);
        api.ok("POST /namespaces/schemas/rotate-ca", "{'immediately': false, 'reason': 'a test'}");
        api.ok("POST /namespaces/schemas/revoke-nodes", SELECTION.formatted(7));

        StringBuilder visible = new StringBuilder();
        for (String path : List.of("", "/join-tokens", "/nodes", "/nodes/7")) {
            visible.append(api.ok("GET /namespaces/schemas" + path));
        }
        api.ok("POST /namespaces/schemas/remove-nodes", SELECTION.formatted(7));

        assertThat(api.succeeded).containsAll(OpenApi.enrollmentRoutes());
        String audit = new AuditLines(gateway.dataDir()).text();
        assertThat(audit)
                .contains(
                        "create-namespace",
                        "configure-namespace",
                        "rotate-ca",
                        "create-join-token",
                        "revoke-join-token",
                        "revoke-node",
                        "remove-node",
                        "node/7 of schemas: a test");
        assertThat(visible + audit + gateway.log())
                .doesNotContain(
                        TOKEN,
                        token.secret().orElseThrow().value(),
                        new JoinTokenFacade(backend.admin())
                                .all("schemas")
                                .getFirst()
                                .secretHash(),
                        backend.admin()
                                .managed("schemas")
                                .orElseThrow()
                                .newest()
                                .encryptedKeys());
    }

    /** Sends a valid request to every route in the OpenAPI document, which {@link OpenApiIT} proves to be complete. */
    @Test
    @Tag("e2e")
    void i1_aTenantsToken_changesOnlyItsOwnNamespace_andCannotTellAnotherFromAMissingOne() throws Exception {
        String own = populatedNamespace();
        String other = populatedNamespace();
        ApiClient tenant = api.withNewToken("tenant", "administrator", own, "alpha");
        ApiClient viewer = api.withNewToken("viewer", "viewer", own, "alpha");
        api.ok("POST /certificates/block", CERTIFICATE.replace("{name}", "beta"));
        api.ok("POST /teams", "{'name': 'rival'}");
        String before = state(other);

        for (String route : OpenApi.OPERATIONS.keySet()) {
            if (route.startsWith("GET ") && !route.contains("{name}")) {
                continue; // ConsoleIsolationIT checks that these lists omit other tenants.
            }
            Response hidden = send(tenant, route, target(route, other, "beta"), other);
            Response missing = send(tenant, route, "missing", other);
            assertThat(hidden.status()).as("%s: %s", route, hidden).isIn(403, 404);
            assertThat(hidden.toString().replace(target(route, other, "beta"), "missing"))
                    .as(route)
                    .isEqualTo(missing.toString());
            Response viewed = send(viewer, route, target(route, own, "alpha"), own);
            assertThat(viewed.status())
                    .as("%s: %s", route, viewed)
                    .isIn(route.startsWith("GET ") ? List.of(200) : List.of(403, 404));
        }

        for (String route : OpenApi.OPERATIONS.keySet()) {
            if (route.startsWith("GET ")) {
                continue;
            }
            Response response = send(tenant, route, target(route, own, "alpha"), own);
            if (response.status() < 300) {
                // Recreate what the route has removed. Doing so after every route would exceed the burst of 20
                // enrollments that one identity is allowed.
                populate(own);
            } else {
                assertThat(response.status()).as("%s: %s", route, response).isIn(403, 404);
            }
        }
        assertThat(tenant.succeeded)
                .containsExactlyInAnyOrder(
                        "PATCH /namespaces/{name}",
                        "POST /namespaces/{name}/join-tokens",
                        "POST /namespaces/{name}/join-tokens/{id}/revoke",
                        "POST /namespaces/{name}/revoke-nodes",
                        "POST /namespaces/{name}/rotate-ca",
                        "POST /namespaces/{name}/evict-nodes",
                        "POST /namespaces/{name}/remove-nodes",
                        "POST /namespaces/{name}/clear-leader",
                        "POST /namespaces/{name}/mute",
                        "POST /namespaces/{name}/unmute",
                        "POST /namespaces/{name}/reset",
                        "POST /certificates/block",
                        "POST /certificates/unblock");
        assertThat(tenant.send("POST /namespaces/" + own + "/rotate-ca", "{'immediately': true}")
                        .status())
                .isEqualTo(403);
        assertThat(state(other)).isEqualTo(before);
        assertThat(api.ok("GET /audit?namespace=" + other).toString()).doesNotContain("token/tenant");
    }

    @Test
    void anApiToken_canRevokeItself() throws Exception {
        String secret = api.ok("POST /api-tokens", "{'name': 'once', 'role': 'administrator', 'all_namespaces': true}")
                .get("secret")
                .asString();
        ApiClient once = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), secret);

        once.ok("POST /api-tokens/once/revoke");

        assertThat(once.send("POST /namespaces", "{'name': 'late'}").status()).isEqualTo(401);
    }

    private String populatedNamespace() throws Exception {
        String namespace = backend.newNamespace();
        populate(namespace);
        return namespace;
    }

    /** Certificates can be blocked only in a file-based namespace, so each tenant also has such a namespace. */
    private static String target(String route, String managed, String fileBased) {
        return route.contains("/certificates/") ? fileBased : managed;
    }

    /**
     * Ensures that node 1 is enrolled and registered, that node 2 is only enrolled, and that the newest join token is
     * unused.
     */
    private void populate(String namespace) throws Exception {
        IdentityName node = IdentityName.node(1);
        if (new IdentityFacade(backend.admin()).find(namespace, node).isPresent()) {
            backend.forget(namespace, node);
        }
        try (MemberChannel channel = new EnrollmentClient(namespace)
                .enroll(gateway, backend.token(namespace, "node/1"))
                .connect(gateway)) {
            NodeCalls.register(channel, 1, ++incarnation);
        }
        if (new IdentityFacade(backend.admin())
                .find(namespace, IdentityName.node(2))
                .isEmpty()) {
            new EnrollmentClient(namespace).enroll(gateway, backend.token(namespace, "node/2"));
        }
        backend.token(namespace, 1);
    }

    /** @param source the namespace whose join token or epoch the request names */
    private Response send(ApiClient client, String route, String namespace, String source) throws Exception {
        String id = route.contains("join-tokens")
                ? new JoinTokenFacade(backend.admin()).all(source).getFirst().id()
                : "1";
        String request = route.replace("{name}", namespace)
                .replace("{id}", id)
                .replace("{user}", "admin")
                .replace("{team}", "rival")
                .replace("{token}", "viewer");
        boolean hasReason = OpenApi.properties(OpenApi.requestSchema(route)).containsKey("reason");
        String body = BODIES.getOrDefault(route, hasReason ? REASON : "").replace("{name}", namespace);
        if (route.endsWith("-nodes")) {
            body = SELECTION.formatted(route.endsWith("remove-nodes") ? 2 : 1);
        }
        if (body.contains("{epoch}")) {
            body = body.replace(
                    "{epoch}", api.ok("GET /namespaces/" + source).get("epoch").asString());
        }
        return client.send(request, body);
    }

    private String state(String namespace) throws Exception {
        JsonNode details = api.ok("GET /namespaces/" + namespace);
        return List.of(
                        details.get("revision"),
                        details.get("mute"),
                        details.get("enrollment"),
                        details.get("settings"),
                        new JoinTokenFacade(backend.admin())
                                .all(namespace).stream()
                                        .map(JoinTokenRecord::revocation)
                                        .toList(),
                        new IdentityFacade(backend.admin()).all(namespace),
                        api.ok("GET /namespaces/" + namespace + "/quotas").findValues("change"),
                        api.ok("GET /security")
                                .get("blocks")
                                .valueStream()
                                .filter(block -> block.toString().contains("beta/"))
                                .toList())
                .toString();
    }

    @Test
    @Tag("e2e")
    void theCommands_enrollRotateRevokeAndDelete() throws Exception {
        AdminCli cli = AdminCli.create(dir, gateway.consoleUrl() + "/", ca, TOKEN);
        assertThat(cli.ok("namespace create shop --set credential-lifetime=10m").err())
                .contains("rollcall join-token create shop --admin ");
        Result created = cli.ok("join-token create shop --uses 3 --node-ids 0-7 --lifetime 2h");
        assertThat(created.out()).hasLineCount(1);
        assertThat(created.err()).contains("enrolls up to 3 nodes (ids 0-7) in shop");
        JoinToken token = JoinToken.parse(created.out());
        String id = token.secret().orElseThrow().id();
        assertThat(new EnrollmentClient("shop").enroll(gateway, token).identity())
                .isEqualTo("node/0");
        JsonNode reader =
                cli.ok("join-token create shop --reader prom --json").json().getFirst();
        assertThat(new EnrollmentClient("shop")
                        .enroll(gateway, JoinToken.parse(reader.get("token").asString()))
                        .identity())
                .isEqualTo("reader/prom");
        assertThat(cli.ok("join-token list shop").out()).containsPattern(id + " +usable +nodes 0-7 +1/3 +node/0 ");
        assertThat(cli.ok("namespace list").out())
                .containsPattern("shop +managed")
                .containsPattern("alpha +" + TYPE_OF_ALPHA);

        assertThat(cli.ok("namespace rotate-ca shop").out())
                .containsPattern("credential-lifetime +10m")
                .containsPattern("identities +2 enrolled, 2 outdated")
                .containsPattern("CA 1 +signs since \\S+, retires by ")
                .containsPattern("CA 2 +trusted, signs by ");
        assertThat(cli.ok("namespace rotate-ca shop --force --yes").out()).containsPattern("CA 2 +signs since ");
        assertThat(cli.ok("node list shop").out())
                .containsPattern("\n0 +- +- +offline +- +- +- +enrolled,outdated +\\d+ \\w+ ago");
        assertThat(cli.ok("node list shop --state offline").out())
                .contains("\n0 ")
                .doesNotContain("prom");
        assertThat(cli.ok("node list shop --search prom").out())
                .contains("reader/prom")
                .doesNotContain("\n0 ");
        assertThat(cli.ok("node revoke shop 0 reader/prom --reason stolen --yes")
                        .err())
                .contains("Join token " + id + " was revoked too");
        cli.ok("node remove shop reader/prom --yes");
        assertThat(cli.ok("node list shop --json").json()).singleElement().satisfies(node -> {
            assertThat(node.at("/enrollment/revocation/reason").asString()).isEqualTo("stolen");
            assertThat(node.requiredAt("/enrollment/outdated").asBoolean()).isFalse();
        });
        JoinToken leaked =
                JoinToken.parse(cli.ok("join-token create shop --node-id 5").out());
        cli.ok("join-token revoke --yes shop " + leaked.format());
        assertThat(new EnrollmentClient("shop").enroll(gateway, leaked).message())
                .contains("revoked");

        String rule =
                "namespace=db,service-account=raft,stateful-set=raft,node-ids=10-14,issuer=https://example.org,jwks=https://localhost:1/keys";
        cli.ok("namespace configure shop --kubernetes " + rule + ",jwks-ca=" + ca);
        assertThat(cli.ok("namespace show shop").out())
                .contains(
                        rule + " (with a jwks-ca)",
                        new JoinTokenFacade(backend.admin())
                                .kubernetesJoinToken("shop")
                                .orElseThrow()
                                .format());
        cli.ok("namespace configure shop --kubernetes " + rule.replace("10-14", "10-19"));
        String second = "namespace configure shop --kubernetes " + rule.replace("set=raft", "set=web");
        AdminCli.Result unconfirmed = cli.run(second);
        assertThat(unconfirmed.exitCode()).isEqualTo(2);
        assertThat(unconfirmed.err()).contains("only one Kubernetes rule", "stateful-set=raft", "pass --yes");
        assertThat(cli.ok("namespace show shop").out()).contains("stateful-set=raft,node-ids=10-19");
        assertThat(cli.ok(second + " --yes").out()).contains("stateful-set=web", "rollcall/rollcall.dev/shop");
        assertThat(cli.ok("namespace configure shop --set credential-lifetime=default")
                        .out())
                .containsPattern("credential-lifetime +1d")
                .containsPattern("lifetime for pods +1h");
        assertThat(cli.ok("namespace configure shop --set credential-lifetime=10m")
                        .out())
                .containsPattern("lifetime for pods +10m");
        AdminCli.Result removal = cli.ok("namespace configure shop --kubernetes default");
        assertThat(removal.out()).contains("10m").doesNotContain("pods");
        assertThat(removal.err()).contains("does not stop the pods", "revoke their nodes");

        cli.assertFails("namespace delete shop", 2, "pass --yes");

        if (!GatewayBuilder.isEtcdRun()) {
            cli.assertFails("namespace delete alpha --yes", 1, "remove it from the file first");
        }
        assertThat(cli.ok("namespace delete shop --yes").out()).contains("namespace shop deleted");
        assertThat(cli.ok("namespace list").out()).doesNotContain("shop");
    }

    @Test
    void b4_theBootstrapPolicy_takesEffectImmediately_andIsNotInheritedAfterADeletion() throws Exception {
        AdminCli cli = AdminCli.create(dir, gateway.consoleUrl(), ca, TOKEN);
        assertThat(cli.ok("namespace show alpha").out())
                .contains(TYPE_OF_ALPHA)
                .containsPattern("bootstrap-policy +once");
        cli.ok("namespace create cache --bootstrap-policy when-empty");
        cli.ok("namespace configure cache --set credential-lifetime=2h --set node-timeout=3h");
        assertThat(cli.ok("namespace show cache").out())
                .containsPattern("(?s)bootstrap-policy +when-empty.*node-timeout +3h");
        assertThat(backend.activePolicy("cache")).isEqualTo("when-empty");

        assertThat(cli.ok("namespace configure cache --bootstrap-policy once").err())
                .isEmpty();
        assertThat(backend.activePolicy("cache")).isEqualTo("once");
        assertThat(cli.ok("namespace configure cache --bootstrap-policy when-empty")
                        .err())
                .contains("Never use when-empty for a cluster with disks");
        assertThat(new AuditLines(gateway.dataDir()).text()).contains("cache: bootstrap-policy when-empty (was once)");

        api.ok("DELETE /namespaces/cache", "{'confirm': 'cache'}");
        await().until(() -> cli.run("namespace create cache").exitCode() == 0);
        assertThat(backend.activePolicy("cache")).isEqualTo("once");
    }

    @Test
    void eachFailureOfACommand_hasItsOwnMessage() throws Exception {
        String url = gateway.consoleUrl();
        String name = backend.newNamespace();
        String list = "join-token list " + name;
        AdminCli cli = AdminCli.create(dir, url, ca, TOKEN);
        cli.assertFails("join-token create nowhere", 5, "Namespace not found");
        cli.assertFails("join-token create alpha", 1, "alpha is not a managed namespace");
        cli.assertFails("namespace create " + name + " --set quota-nodes=1", 1, "Nothing was changed");
        cli.assertFails("namespace create Upper", 2, "name: ", "lower-case");
        cli.assertFails(
                "namespace create odd --bootstrap-policy always", 2, "bootstrap-policy: ", "[once, when-empty]");
        cli.assertFails("namespace create brief --set credential-lifetime=1s", 2, "30s to 7d");
        cli.assertFails("namespace create pods --kubernetes namespace=db", 2, "kubernetes: service-account is missing");
        cli.assertFails("namespace create pods --kubernetes sts=db", 2, "sts is an unknown key");
        cli.assertFails("join-token create " + name + " --node-id 1 --reader a", 2, "only one of");
        cli.assertFails("join-token create " + name + " --node-id 1 --uses 2", 2, "can be used only once");
        cli.assertFails("node revoke " + name + " 9 --json", 5, "{\"error\":\"node/9 is not listed");
        cli.assertFails("node remove " + name + " node/..", 2, "invalid node id");

        Path otherCa = Files.writeString(
                dir.resolve("other.pem"),
                backend.admin().managed(name).orElseThrow().newest().certificate());
        AdminCli.create(dir, url, otherCa, TOKEN).assertFails(list, 4, "is not from a trusted CA");
        // A connection to 0.0.0.0 reaches the loopback interface, but the certificate does not have that address.
        AdminCli.create(dir, "https://0.0.0.0:" + URI.create(url).getPort(), ca, TOKEN)
                .assertFails(list, 4, "is not valid for 0.0.0.0");
        AdminCli.create(dir, "https://" + gateway.target(), ca, TOKEN).assertFails(list, 3, "console");
        AdminCli.create(dir, "https://" + gateway.enrollAddress(), ca, TOKEN)
                .assertFails(list, 5, "this is the enrollment port");
        AdminCli.create(dir, url, ca, "rollcall_old").assertFails(list, 4, "is unknown, has expired or was revoked");
        AdminCli viewer = AdminCli.create(
                dir, url, ca, api.withNewToken("reads", "viewer", name).token());
        viewer.ok(list);
        viewer.assertFails(
                "join-token create " + name, 1, "requires the administrator role in " + name, "used the API token in");
    }
}
