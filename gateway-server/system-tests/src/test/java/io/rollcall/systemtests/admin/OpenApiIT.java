package io.rollcall.systemtests.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.ConsoleEndpoints;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.server.admin.TestNode;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.testing.Checkout;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.net.ssl.SSLContext;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the OpenAPI document against the console's routes. The console's backend is a fake, because that fills the
 * lists and optional fields which a healthy gateway leaves empty.
 */
@Tag("e2e")
class OpenApiIT {

    private static final String API = " /api/v1";

    /** The forms that concern the user's own session, which an API token does not have. */
    private static final Set<String> SESSION_FORMS =
            Set.of("/signin", "/signout", "/password", "/account", "/api-tokens/personal");

    /** The API routes of the forms whose route is not a POST to the form's own path. */
    private static final Map<String, String> FORM_ROUTES = Map.ofEntries(
            Map.entry("/accounts/{user}/access", "PUT /accounts/{user}/access"),
            Map.entry("/api-tokens/team", "POST /api-tokens"),
            Map.entry("/connect", "POST /namespaces/{name}/join-tokens"),
            Map.entry("/namespaces/{name}/settings", "PATCH /namespaces/{name}"),
            Map.entry("/teams/{team}", "PATCH /teams/{team}"),
            Map.entry("/teams/{team}/delete", "DELETE /teams/{team}"),
            Map.entry("/create-namespace", "POST /namespaces"),
            Map.entry("/create-namespace/external", "POST /namespaces"),
            Map.entry("/namespaces/{name}/trust", "PUT /namespaces/{name}"),
            Map.entry("/namespaces/{name}/delete", "DELETE /namespaces/{name}"),
            Map.entry("/accounts/{user}/remove", "DELETE /accounts/{user}"));

    private static GatewayFixture fixture;
    private static ApiClient api;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        Map<String, String> options = GatewayFixture.clusterOptions();
        options.putAll(TestEnrollment.options(dir));
        fixture = GatewayFixture.survivor(dir, List.of("alpha", "beta"), options);
        api = new ApiClient(
                HttpClient.newBuilder().sslContext(fixture.certificates.tls()).build(),
                "https://localhost:" + fixture.console.port(),
                fixture.createToken("test", "administrator"));
    }

    @AfterAll
    static void stop() {
        if (fixture != null) { // It is null if etcd is missing.
            fixture.close();
        }
    }

    @Test
    void theDocument_hasExactlyTheRoutesOfTheApi() {
        assertThat(ConsoleEndpoints.routes(fixture.console))
                .filteredOn(route -> route.contains(" /api/"))
                .map(route -> route.replace(API, " "))
                .containsExactlyInAnyOrderElementsOf(OpenApi.OPERATIONS.keySet());
        OpenApi.checkReferences();
    }

    @Test
    void everyForm_hasAnEquivalentInTheApi() {
        List<String> forms = ConsoleEndpoints.routes(fixture.console).stream()
                .filter(route -> !route.startsWith("GET ") && !route.startsWith("HEAD ") && !route.contains(API))
                .map(route -> route.replace("POST ", ""))
                .toList();

        assertThat(forms).containsAll(FORM_ROUTES.keySet()).containsAll(SESSION_FORMS);
        assertThat(forms)
                .filteredOn(form -> !SESSION_FORMS.contains(form))
                .map(form -> FORM_ROUTES.getOrDefault(form, "POST " + form))
                .isSubsetOf(OpenApi.OPERATIONS.keySet());
    }

    @Test
    void everyChange_acceptsExactlyTheDocumentedFields() throws Exception {
        for (String route : OpenApi.OPERATIONS.keySet()) {
            if (!route.startsWith("GET ")) {
                ApiClient.Response response = api.send(route.replaceAll("\\{\\w+}", "1"), "{'surprise': 1}");
                Set<String> documented =
                        OpenApi.properties(OpenApi.requestSchema(route)).keySet();

                assertThat(response.status()).as(route).isEqualTo(400);
                assertThat(response.message()
                                .replaceAll("^surprise: unknown field \\(expected: |\\)$", "")
                                .split(", "))
                        .as(route)
                        .containsExactlyInAnyOrderElementsOf(documented.isEmpty() ? Set.of("none") : documented);
            }
        }
    }

    @Test
    @Tag("long")
    void tenThousandIdentities_areListedInOneResponse() throws Exception {
        new TestEnrollment(fixture).create("large");
        JoinTokenRecord token = new TestEnrollment(fixture).addToken("large", "id", 10_000, Duration.ZERO);
        for (int node = 0; node < 10_000; node++) {
            new TestEnrollment(fixture).enroll(token, "node/" + node, Duration.ZERO);
        }

        assertThat(api.ok("GET /namespaces/large/nodes").get("nodes").size()).isEqualTo(10_000);
    }

    /**
     * Generates a Java client with OpenAPI Generator, and runs the resource {@code GeneratedClientCalls.java} with it.
     */
    @Test
    @Tag("long")
    void aGeneratedClient_readsAndChangesTheGateway(@TempDir Path dir) throws Exception {
        new TestEnrollment(fixture).create("generated");
        fixture.register("generated", 1, List.of(TestNode.leader(1)));
        Path tools = Checkout.path("gateway-server/system-tests/target/openapi-generator");
        Path document = Checkout.path("admin-ui/src/main/resources/io/rollcall/server/admin/web/json/openapi.yaml");
        Path calls = Checkout.path("gateway-server/system-tests/src/test/resources/GeneratedClientCalls.java");
        String sources = dir.resolve("src/main/java").toString();
        String classPath = System.getProperty("java.class.path") + ":" + tools.resolve("jakarta.annotation-api.jar");

        Process generator = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-jar",
                        tools.resolve("openapi-generator-cli.jar").toString(),
                        "generate",
                        "--generator-name=java",
                        "--library=native",
                        "--additional-properties=openApiNullable=false,useJakartaEe=true",
                        "--input-spec=" + document,
                        "--output=" + dir)
                .redirectErrorStream(true)
                .start();
        String log = new String(generator.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(generator.waitFor()).as(log).isZero();
        String[] options = {
            "-proc:none", "-cp", classPath, "-sourcepath", sources, "-d", dir.toString(), calls.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .as("the compiler's exit code")
                .isZero();

        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {dir.toUri().toURL()}, getClass().getClassLoader())) {
            loader.loadClass("GeneratedClientCalls")
                    .getMethod("run", SSLContext.class, int.class, String.class)
                    .invoke(null, fixture.certificates.tls(), fixture.console.port(), api.token());
        }
    }

    @Test
    void everyOperation_matchesItsSchemas() throws Exception {

        fixture.register("alpha", 3, List.of(TestNode.leader(1), TestNode.node(2), TestNode.failed(3)));
        fixture.raiseAlarm("a problem of the gateway");
        fixture.raiseAlarm("a problem", "alpha");
        fixture.connect("alpha", 1);
        fixture.report("alpha", 1, 1, 4);
        fixture.callWithExpiredToken("alpha", 17);
        new TestEnrollment(fixture).create("old");
        fixture.join("beta", TestNode.node(1));
        fixture.gateway.registry.unserve(new NamespaceName("beta"));
        String reason = "{'reason': 'a test'}";
        String certificate = "{'member': 'alpha/node/7', 'serial': '1F:2E', 'reason': 'stolen'}";
        api.ok("POST /certificates/block", certificate);
        api.ok("PATCH /namespaces/alpha", "{'document': {'quota-nodes': '5'}, 'reason': 'a test'}");
        api.ok("POST /accounts", "{'user': 'anna', 'role': 'viewer', 'namespaces': ['alpha']}");
        api.ok("POST /api-tokens", "{'name': 'job', 'role': 'operator', 'all_namespaces': true, 'lifetime': '1d'}");

        api.ok("POST /namespaces/alpha/mute", "{'duration': '1h', 'reason': 'a test'}");
        api.ok("POST /teams", "{'name': 'ml'}");
        api.ok("PATCH /teams/ml", "{'max_namespaces': 3}");
        String event = api.ok("GET /audit").at("/events/0/id").asString();
        Set<String> routes = new TreeSet<>(OpenApi.OPERATIONS.keySet());
        routes.removeAll(OpenApi.enrollmentRoutes()); // AdminApiIT checks these.
        for (String route : routes) {
            if (route.startsWith("GET ")) {
                api.ok(route.replace("{name}", "alpha")
                        .replace("{team}", "ml")
                        .replace("{id}", "1")
                        .replace("{event}", event));
            }
        }

        api.ok("POST /certificates/unblock", certificate);
        String ca = Base64.getEncoder()
                .encodeToString(Files.readAllBytes(fixture.certs.dir().resolve("alpha/ca.pem")));
        String keys = Base64.getEncoder()
                .encodeToString(Files.readAllBytes(fixture.certs.dir().resolve("alpha/jwks.json")));
        api.ok(
                "PUT /namespaces/applied",
                "{'document': {'trust-bundle': 'ca', 'jwks': 'keys', 'issuer': 'a'}, 'files': {'ca': '" + ca
                        + "', 'keys': '" + keys + "'}}");
        api.ok("POST /compare-namespaces", "{'namespaces': [{'name': 'applied', 'document': {}}]}");
        api.ok("POST /namespaces/alpha/evict-nodes", "{'nodes': ['2'], 'reason': 'a test'}");
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.enroll(enrollment.addToken("old", "token0000001", 1, Duration.ZERO), "node/1", Duration.ZERO);
        api.ok("POST /namespaces/old/remove-nodes", "{'nodes': ['1'], 'reason': 'a test'}");
        api.ok("POST /namespaces/alpha/revoke-nodes", "{'nodes': ['1'], 'reason': 'a test'}");
        api.ok("POST /namespaces/alpha/unmute", reason);
        api.ok("POST /namespaces/alpha/clear-leader", "{'reason': 'a test'}");
        api.ok("POST /namespaces/alpha/reset", "{'epoch': 1, 'force': true, 'reason': 'a test'}");
        api.ok("POST /gateways/" + fixture.gatewayId("stopped") + "/dismiss", reason);
        api.ok("PUT /accounts/anna/access", "{'role': 'operator', 'all_namespaces': true}");
        api.ok("POST /accounts/anna/password");
        api.ok("DELETE /accounts/anna");
        api.ok("POST /api-tokens/job/revoke");
        api.ok("POST /oidc-users/sign-out", "{'user': 'oidc/4711'}");
        api.ok("DELETE /teams/ml");
        api.ok("DELETE /namespaces/old", "{'confirm': 'old'}");

        assertThat(api.succeeded).containsAll(routes);
    }
}
