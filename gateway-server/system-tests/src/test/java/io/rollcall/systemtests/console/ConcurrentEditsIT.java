package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An administrator on a slow link edits a form, while another one changes the same thing. */
class ConcurrentEditsIT extends ChromiumIT {
    private Page page;

    @Override
    GatewayFixture startGateway() throws Exception {
        return GatewayFixture.with(directory, NAMESPACES, TestEnrollment.options(directory));
    }

    @BeforeEach
    void createSubjects() throws IOException {
        new TestEnrollment(fixture).create("shop");
        fixture.submit("/teams", Map.of("name", "ml", "max_namespaces", "5"));
        fixture.submit(
                "/create-namespace/external",
                Map.of("name", "own", "issuer", "first", "trust-bundle", file("ca.pem"), "jwks", file("jwks.json")));
        fixture.signedIn("anna", "viewer", "alpha");
        page = signedIn(ColorScheme.LIGHT, 1440);
        addLatency(page);
    }

    private String file(String name) throws IOException {
        return Files.readString(fixture.certs.dir().resolve("alpha").resolve(name));
    }

    private void load(String path) {
        page.navigate(url(path));
        openAllSections(page);
    }

    /** Returns the status of the form's own response. */
    private int save() {
        page.evaluate("document.documentElement.dataset.before = 'yes'");
        int status = page.waitForResponse(
                        response -> response.request().method().equals("POST"),
                        () -> page.locator("main form[method=post] button.primary")
                                .first()
                                .click())
                .status();
        assertThat(page.locator("html[data-before]")).hasCount(0);
        page.waitForLoadState();
        return status;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /namespaces/shop/settings | node-timeout   | 50s | 45s   | quota-nodes | 8
            /namespaces/shop/settings | quota-nodes    | 9   | 8     | node-timeout | 45s
            /namespaces/own/trust     | audience       | a   | b     | issuer      | second
            /teams/ml                 | max_namespaces | 7   | 6     | max_namespaces | 7
            """)
    void onlyAChangedField_isSaved_andCanConflict(
            String path, String field, String mine, String theirs, String other, String otherValue) throws IOException {
        load(path);
        page.fill("[name=" + field + "]", mine);
        fixture.submit(path, Map.of(field, theirs));

        assertThat(save()).isEqualTo(409);
        assertThat(page.locator(".refusal"))
                .containsText(field + " is now '" + theirs + "', and you entered '" + mine + "'");
        fixture.submit(path, Map.of(other, otherValue));
        assertThat(save()).isEqualTo(303);

        load(path);
        assertThat(page.locator("[name=" + field + "]")).hasValue(mine);
        assertThat(page.locator("[name=" + other + "]")).hasValue(otherValue);
    }

    @Test
    void anotherAdministratorsPolicyAndQuota_surviveAChangedTimeout_evenAfterATypo() throws IOException {
        String path = "/namespaces/shop/settings";
        fixture.submit(path, Map.of("bootstrap-policy", "when-empty"));
        load(path);
        fixture.submit(path, Map.of("bootstrap-policy", "once", "quota-nodes", "8"));
        page.fill("[name=node-timeout]", "5o");
        assertThat(save()).isEqualTo(422);
        page.fill("[name=node-timeout]", "50s");

        assertThat(save()).isEqualTo(303);

        assertThat(page.locator("[name=bootstrap-policy]:checked")).hasValue("once");
        assertThat(page.locator("[name=quota-nodes]")).hasValue("8");
        assertThat(page.locator("[name=node-timeout]")).hasValue("50s");
    }

    @Test
    void aRuleThatWasRemovedMeanwhile_canBeSavedAgainWhole() throws IOException {
        String path = "/namespaces/shop/settings";
        Map<String, String> rule = Map.of(
                "kubernetes.namespace", "db",
                "kubernetes.service-account", "raft",
                "kubernetes.stateful-set", "raft",
                "kubernetes.node-ids", "1-3",
                "kubernetes.issuer", "pods",
                "kubernetes.jwks", "https://localhost:1");
        fixture.submit(path, rule);
        load(path);
        page.fill("[name='kubernetes.node-ids']", "1-5");
        fixture.submit(path, Maps.transformValues(rule, _ -> ""));

        assertThat(save()).isEqualTo(409);
        assertThat(save()).isEqualTo(303);
        assertThat(page.locator("[name='kubernetes.node-ids']")).hasValue("1-5");
    }

    @Test
    void aPastedFile_conflictsOnlyWithAnotherFile() throws IOException {
        String path = "/namespaces/own/trust";
        load(path);
        page.fill("[name=jwks]", "{\"keys\": []}");
        fixture.submit(path, Map.of("jwks", file("jwks.json").replace("{", "{ ")));

        assertThat(save()).isEqualTo(409);
        assertThat(page.locator(".refusal")).containsText("jwks is now 'the file ");
        fixture.submit(path, Map.of("audience", "kept"));
        assertThat(save()).isEqualTo(303);
        assertThat(page.locator("main")).containsText("kept");
    }

    @Test
    void aChangedRole_keepsTheRolesThatAnotherAdministratorHasChanged() throws IOException {
        load("/accounts/anna");
        page.check("[name=namespaces][value=shop]");
        fixture.submit("/accounts/anna/access", Map.of("role", "operator", "namespaces", "alpha"));
        assertThat(save()).isEqualTo(303);
        assertThat(page.locator("main")).containsText("operator of alpha; viewer of shop");

        load("/accounts/anna");
        page.uncheck("[name=namespaces][value=alpha]");
        fixture.submit(
                "/accounts/anna/access",
                Map.of("role", "administrator", "namespaces", "alpha", "role2", "viewer", "namespaces2", "shop"));
        assertThat(save()).isEqualTo(409);
        assertThat(page.locator(".refusal")).containsText("alpha is now 'administrator', and you entered nothing");
    }

    @Test
    void aJoinToken_isNotCreatedInALaterNamespace_althoughThePageHasRefreshed() throws IOException {
        load("/connect?namespace=shop");
        assertThat(page.getByTestId("live")).hasText("Live");
        togglePause(page); // A refresh in between would reload the page.
        fixture.submit("/namespaces/shop/delete", Map.of("confirm", "shop", "reason", "a test"));
        fixture.submit("/create-namespace", Map.of("name", "shop", "bootstrap-policy", "when-empty"));
        togglePause(page);
        assertThat(page.locator("main")).containsText("a thousand starts");

        page.click("#create");

        assertThat(page.locator(".refusal")).containsText("an earlier namespace of this name");
        page.click("#reopen");
        page.click("#create");
        assertThat(page.getByTestId("command")).isVisible();
    }
}
