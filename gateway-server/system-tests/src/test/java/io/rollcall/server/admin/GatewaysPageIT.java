package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.process.Build;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the console lists the gateways, and who may dismiss them. */
@Tag("e2e")
class GatewaysPageIT {
    private final Map<String, String> options = GatewayFixture.clusterOptions();
    private GatewayFixture fixture;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        options.putAll(TestEnrollment.options(directory));
        fixture = GatewayFixture.survivor(directory, List.of("alpha", "secret-tenant"), options);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private static int submit(Browser browser, String path) {
        return browser.post(path, Map.of("csrf", browser.csrf(), "reason", "retired"))
                .statusCode();
    }

    @Test
    void aTenant_seesTheGateways_butNothingAboutOtherNamespaces(@TempDir Path directory) throws Exception {
        fixture.join("secret-tenant", TestNode.leader(1));
        Browser admin = fixture.signedIn();
        Browser tenant = fixture.signedIn("anna", "administrator", "alpha");
        try (GatewayFixture other = GatewayFixture.with(directory, List.of("alpha", "secret-tenant"), options)) {
            Waiting.await().until(() -> admin.get("/gateways").body().contains(other.gateway.address()));
            for (String path : List.of("/gateways", "/api/v1/gateways")) {
                assertThat(tenant.get(path).body())
                        .contains(other.gateway.address())
                        .doesNotContain("secret-tenant");
            }
            Waiting.await()
                    .untilAsserted(() ->
                            assertThat(admin.get("/api/v1/gateways").body()).containsPattern("lag\\w*\":\\d"));
            assertThat(tenant.get("/api/v1/gateways").body())
                    .as("the lag would reveal the activity of other tenants")
                    .doesNotContainPattern("lag\\w*\":\\d");
        }
    }

    @Test
    void theConsoleAndAHeader_nameTheCommit_whichTheApisVersionOmits() throws IOException {
        Build build = Build.current();
        Browser admin = fixture.signedIn();

        assertThat(admin.get("/gateways").body()).contains(">Gateway " + build + "<", "\"Version\">" + build + "<");
        assertThat(admin.get("/api/v1/gateways").body()).contains("\"version\":\"" + build.version() + "\"");
        HttpHeaders headers = fixture.newBrowser()
                .get("/api/v1/gateways", "Authorization", "Bearer " + fixture.createToken("job", "viewer"))
                .headers();
        assertThat(new Build(
                        headers.firstValue("Rollcall-Version").orElseThrow(), headers.firstValue("Rollcall-Commit")))
                .isEqualTo(build);
    }

    @Test
    void aRenewalTime_isNeverExact_becauseAnotherGatewayMayHaveServedALaterRenewal() throws IOException {
        TestEnrollment enrollment = new TestEnrollment(fixture);
        enrollment.create("managed");
        enrollment.enroll(enrollment.addToken("managed", "1", 1, Duration.ZERO), "node/1", Duration.ZERO);
        assertThat(fixture.signedIn().get("/namespaces/managed").body()).contains(">or later<");
    }

    @Test
    void dismissing_requiresAnAdministratorOfAllNamespaces_andACsrfToken_andIsAudited() throws IOException {
        String stopped = fixture.gatewayId("stopped");
        String dismiss = "/gateways/" + stopped + "/dismiss";
        for (String path : List.of("/gateways", "/api/v1/gateways", dismiss)) {
            assertThat(new RawHttpClient(fixture.certificates, fixture.console.port())
                            .request("GET", path)
                            .status())
                    .isEqualTo(401);
        }
        Browser tenant = fixture.signedIn("anna", "administrator", "alpha");
        assertThat(tenant.get("/gateways").body())
                .contains("data-state=\"running\"", "data-state=\"stopped\"")
                .doesNotContain(dismiss);
        assertThat(submit(tenant, dismiss)).isEqualTo(403);

        Browser admin = fixture.signedIn();
        assertThat(admin.get("/gateways").body()).contains(dismiss);
        assertThat(admin.post(dismiss, Map.of("reason", "retired")).statusCode())
                .isEqualTo(403);
        assertThat(submit(admin, "/gateways/" + fixture.gatewayId("running") + "/dismiss"))
                .as("a running gateway")
                .isEqualTo(404);
        assertThat(admin.get("/gateways").body()).contains(dismiss);

        assertThat(submit(admin, dismiss)).isEqualTo(303);
        assertThat(admin.get("/gateways").body()).doesNotContain(dismiss);
        assertThat(fixture.audit.entries())
                .last()
                .asString()
                .contains("dismiss-gateway gateway " + stopped + " at localhost:")
                .endsWith(": retired");
    }
}
