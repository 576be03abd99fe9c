package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the console lists lost and stopped gateways, and who may dismiss them. */
class GatewaysPageTest extends ConsoleTest {
    private static final String LOST = "c3a95e0d47f1b268";
    private static final String DISMISS = "/gateways/" + LOST + "/dismiss";

    private static int submit(Browser browser, String path) {
        return browser.post(path, Map.of("csrf", browser.csrf(), "reason", "retired"))
                .statusCode();
    }

    @Test
    void aGatewaysProblem_isHiddenFromTenants_becauseItNamesOtherNamespaces() throws IOException {
        fixture.backend.putNamespace("alpha", 1, List.of());
        assertThat(fixture.signedIn("anna", "administrator", "alpha")
                        .get("/gateways")
                        .body())
                .doesNotContain("secret-tenant");
        assertThat(fixture.signedIn().get("/gateways").body()).contains("Has no configuration for secret-tenant.");
    }

    @Test
    void dismissing_requiresAnAdministratorOfAllNamespaces_andACsrfToken_andIsAudited() throws IOException {
        fixture.backend.putNamespace("alpha", 1, List.of());
        Browser tenant = fixture.signedIn("anna", "administrator", "alpha");
        assertThat(tenant.get("/gateways").body())
                .contains("data-state=\"lost\"", "data-state=\"stopped\"")
                .doesNotContain(DISMISS);
        assertThat(submit(tenant, DISMISS)).isEqualTo(403);

        Browser admin = fixture.signedIn();
        assertThat(admin.get("/gateways").body()).contains(DISMISS);
        assertThat(admin.post(DISMISS, Map.of("reason", "retired")).statusCode())
                .isEqualTo(403);
        assertThat(submit(admin, "/gateways/91d0aa37b6e2f841/dismiss"))
                .as("a running gateway")
                .isEqualTo(404);
        assertThat(fixture.backend.actions().dismissed).isEmpty();

        assertThat(submit(admin, DISMISS)).isEqualTo(303);
        assertThat(fixture.backend.actions().dismissed).containsExactly(LOST);
        assertThat(fixture.audit.entries())
                .last()
                .asString()
                .endsWith("dismiss-gateway gateway " + LOST + " at gateway-3.example:8090: retired");
    }
}
