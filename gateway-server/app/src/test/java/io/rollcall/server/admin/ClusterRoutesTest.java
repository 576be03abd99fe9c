package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the permissions of the routes that only a member of a gateway cluster serves. */
class ClusterRoutesTest {
    private static final List<String> NAMESPACES = List.of("alpha", "beta");

    private static GatewayFixture fixture;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        fixture = GatewayFixture.survivor(directory, NAMESPACES, GatewayFixture.clusterOptions());
    }

    @AfterAll
    static void stop() {
        if (fixture != null) { // It is null if etcd is missing.
            fixture.close();
        }
    }

    @Test
    void everyClusterOnlyRoute_hasAPermissionTest(@TempDir Path directory) throws Exception {
        try (GatewayFixture standalone = GatewayFixture.with(directory, NAMESPACES, Map.of())) {
            Set<String> common = ConsoleEndpoints.routes(standalone.console);
            assertThat(ConsoleEndpoints.routes(fixture.console))
                    .as("the tests of all routes run only in a cluster")
                    .containsAll(common);
            assertThat(Sets.difference(ConsoleEndpoints.routes(fixture.console), common))
                    .as("test the permissions of a new route in this class, and then list it here")
                    .containsExactlyInAnyOrder(
                            "GET /gateways",
                            "GET /api/v1/gateways",
                            "GET /gateways/{id}/dismiss",
                            "POST /gateways/{id}/dismiss",
                            "POST /api/v1/gateways/{id}/dismiss");
        }
    }

    @Test
    void i1_theGateways_areListedWithOnlyTheUsersNamespaces() throws Exception {
        Browser admin = fixture.signedIn();
        Browser tenant = fixture.signedIn("vera", "viewer", "alpha");
        Waiting.await()
                .untilAsserted(() -> assertThat(admin.get("/api/v1/gateways").body())
                        .contains("\"owned_namespaces\":2")
                        .containsPattern("lag\\w*\":\\d"));

        assertThat(tenant.get("/api/v1/gateways").body())
                .contains("\"owned_namespaces\":1")
                .doesNotContain("beta")
                .doesNotContainPattern("lag\\w*\":\\d");
        assertThat(tenant.get("/gateways").body()).contains(">1 namespace<").doesNotContain("beta", "2 namespaces");
    }

    @Test
    void dismissing_requiresAnAdministratorOfAllNamespaces() throws Exception {
        String path = "/gateways/" + fixture.gatewayId("stopped") + "/dismiss";
        assertCannotDismiss(path, "operator");
        assertCannotDismiss(path, "administrator", "alpha");

        Browser admin = fixture.signedIn();
        assertThat(admin.get("/gateways").body()).contains(path);
        assertThat(admin.get(path).statusCode()).isEqualTo(200);
        assertThat(postToApi(path, fixture.createToken("all", "administrator")).statusCode())
                .isEqualTo(204);
    }

    private static void assertCannotDismiss(String path, String role, String... namespaces) throws Exception {
        Browser user = fixture.signedIn(role, role, namespaces);
        assertThat(user.get("/gateways").body()).doesNotContain(path);
        assertThat(user.get(path).body()).doesNotContain("beta");
        for (HttpResponse<String> response : List.of(
                user.post(path, Map.of("csrf", user.csrf(), "reason", "retired")),
                postToApi(path, fixture.createToken(role, role, namespaces)))) {
            assertThat(response.statusCode())
                    .as("%s as %s", response.uri(), role)
                    .isEqualTo(403);
            assertThat(response.body()).contains("requires the administrator role in all namespaces");
        }
    }

    private static HttpResponse<String> postToApi(String path, String token) {
        return fixture.newBrowser()
                .sendJson("POST", "/api/v1" + path, "{\"reason\": \"retired\"}", "Authorization", "Bearer " + token);
    }
}
