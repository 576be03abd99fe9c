package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests who may manage accounts and API tokens, and that a change to an account or token takes effect immediately. */
class AccountsTest extends GatewayConsoleTest {
    private Browser admin;

    @BeforeEach
    void signIn() throws Exception {
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        fixture.register("beta", 1, List.of(TestNode.leader(6)));
        admin = fixture.signedIn();
    }

    private HttpResponse<String> post(Browser browser, String path, Map<String, String> form) {
        Map<String, String> fields = new HashMap<>(form);
        fields.put("csrf", browser.csrf());
        return browser.post(path, fields);
    }

    private HttpResponse<String> add(String user, Map<String, String> access) {
        Map<String, String> form = new HashMap<>(access);
        form.put("user", user);
        return post(admin, "/accounts", form);
    }

    @Test
    void newAccount_replacesOneTimePassword_andSeesOnlyItsNamespaces() throws Exception {
        String oneTimePassword = GatewayFixture.secret(add("anna", GatewayFixture.access("operator", "alpha")));
        Browser anna = fixture.newBrowser();
        assertThat(anna.signInAs("anna", oneTimePassword).statusCode()).isEqualTo(303);
        assertThat(anna.choosePassword("the password of anna").statusCode()).isEqualTo(303);
        assertThat(anna.get("/account").body()).contains("operator of alpha").doesNotContain("href=\"/accounts\"");
        assertThat(anna.get("/").body()).contains("/namespaces/alpha").doesNotContain("beta");
        assertThat(admin.get("/accounts").body()).contains("data-user=\"anna\"", "you");
        assertThat(fixture.audit.entries())
                .contains("action: admin from 127.0.0.1: add-account anna: operator of alpha")
                .contains("signed in: anna from 127.0.0.1");
    }

    @Test
    void accountsApi_listsRoles_andNoSecrets() {
        add("anna", GatewayFixture.access("operator", "alpha"));
        assertThat(admin.get("/api/v1/accounts").body())
                .contains(
                        "{\"user\":\"anna\",\"access\":{\"global_role\":null,\"teams\":{},\"namespaces\":{\"alpha\":\"operator\"}},\"must_change_password\":true}")
                .contains("\"global_role\":\"administrator\"")
                .doesNotContain("argon2", "version");
        assertThat(admin.get("/api/v1/api-tokens").body()).isEqualTo("{\"api_tokens\":[]}");
    }

    @Test
    void invalidForm_showsAnError_andKeepsTheInput() {
        assertThat(add("anna", GatewayFixture.access("viewer", "Alpha!")).body())
                .contains("'Alpha!'", "value=\"anna\"", "value=\"Alpha!\"");
        HttpResponse<String> response = add("anna", Map.of("role", "viewer"));
        assertThat(response.statusCode()).isEqualTo(422);
        assertThat(response.body()).contains("Select at least one namespace", "id=\"new-user\" open>");
        assertThat(admin.get("/accounts").body()).contains("id=\"new-user\">");
        assertThat(add("admin", GatewayFixture.access("viewer")).body())
                .contains("An account named admin already exists.");
        assertThat(add("two words", GatewayFixture.access("viewer")).body()).contains("A user name must have");
        assertThat(add("anna", GatewayFixture.access("owner")).body()).contains("Choose a role.");
        assertThat(add("anna", GatewayFixture.access("viewer", "gateway")).body())
                .contains("is reserved for the gateway itself");
        assertThat(admin.get("/accounts").body()).doesNotContain("data-user=\"anna\"");
    }

    @Test
    void roleChangeResetAndRemoval_endSessionsAndStreamsImmediately() throws Exception {
        Browser anna = fixture.signedIn("anna", "viewer", "alpha");
        try (Browser.Stream stream = anna.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("event: hello"));
            assertThat(post(admin, "/accounts/anna/access", GatewayFixture.access("viewer", "beta"))
                            .statusCode())
                    .isEqualTo(303);
            await().until(stream::isClosed);
        }
        assertThat(anna.get("/").statusCode()).isEqualTo(303);
        anna.signInAs("anna", "the password of anna");
        assertThat(anna.get("/").body()).contains("/namespaces/beta").doesNotContain("alpha");

        String oneTimePassword = GatewayFixture.secret(post(admin, "/accounts/anna/password", Map.of()));
        assertThat(anna.get("/").statusCode()).isEqualTo(303);
        assertThat(anna.signInAs("anna", "the password of anna").statusCode()).isEqualTo(401);
        assertThat(anna.signInAs("anna", oneTimePassword).statusCode()).isEqualTo(303);
        assertThat(anna.choosePassword("another password").statusCode()).isEqualTo(303);

        assertThat(post(admin, "/accounts/anna/remove", Map.of()).statusCode()).isEqualTo(303);
        assertThat(anna.get("/").statusCode()).isEqualTo(303);
        assertThat(anna.signInAs("anna", "another password").statusCode()).isEqualTo(401);
        assertThat(fixture.audit.entries())
                .contains(
                        "action: admin from 127.0.0.1: change-account anna: viewer of beta (was viewer of alpha)",
                        "action: admin from 127.0.0.1: reset-password anna: viewer of beta",
                        "action: admin from 127.0.0.1: remove-account anna");
    }

    @Test
    void lastAdministrator_cannotBeRemovedOrDemoted() throws Exception {
        fixture.signedIn("anna", "administrator", "alpha");
        assertThat(post(admin, "/accounts/admin/remove", Map.of()).statusCode()).isEqualTo(409);
        assertThat(post(admin, "/accounts/admin/access", GatewayFixture.access("viewer"))
                        .statusCode())
                .isEqualTo(409);
        assertThat(admin.get("/accounts/admin").body()).contains("data-testid=\"last\"");

        Browser other = fixture.signedIn("bob", "administrator");
        assertThat(post(other, "/accounts/admin/remove", Map.of()).statusCode()).isEqualTo(303);
        assertThat(admin.get("/").statusCode()).isEqualTo(303);
        assertThat(post(other, "/accounts/bob/remove", Map.of()).statusCode()).isEqualTo(409);
    }

    @Test
    void usersWithoutGlobalAdminRole_cannotViewOrChangeAccounts() throws Exception {
        for (Browser browser : List.of(
                fixture.signedIn("anna", "administrator", "alpha", "beta"), fixture.signedIn("bob", "operator"))) {
            for (String path : List.of(
                    "/accounts", "/accounts/admin", "/accounts/nobody", "/api/v1/accounts", "/api/v1/api-tokens")) {
                HttpResponse<String> response = browser.get(path);
                assertThat(response.statusCode()).isEqualTo(403);
                assertThat(response.body()).doesNotContain("data-user", "There is no account");
            }
            for (String path : List.of(
                    "/accounts",
                    "/accounts/admin/access",
                    "/accounts/admin/password",
                    "/accounts/admin/remove",
                    "/api-tokens",
                    "/api-tokens/job/revoke")) {
                HttpResponse<String> response = post(browser, path, GatewayFixture.access("administrator"));
                assertThat(response.statusCode()).isEqualTo(403);
                assertThat(response.body()).contains("Only administrators of all namespaces");
            }
        }
        assertThat(fixture.signedIn().get("/").statusCode()).isEqualTo(200);
    }

    @Test
    void apiToken_grantsOnlyApiAccess_untilExpiredOrRevoked() throws Exception {
        String token = fixture.createToken("job", "viewer", "alpha");
        assertThat(store.content()).contains("job").doesNotContain(token);
        assertThat(withToken("/api/v1/namespaces", token).body())
                .contains("\"alpha\"")
                .doesNotContain("beta");
        assertThat(withToken("/api/v1/namespaces/beta", token).statusCode()).isEqualTo(404);
        assertThat(withToken("/", token).statusCode()).isEqualTo(303);
        assertThat(withToken("/api/v1/namespaces", token + "x").statusCode()).isEqualTo(401);
        assertThat(fixture.audit.entries())
                .contains("action: admin from 127.0.0.1: create-api-token job: viewer of alpha for 30d")
                .last()
                .isEqualTo("sign-in refused:  from 127.0.0.1: UNKNOWN_TOKEN");

        restart();
        assertThat(withToken("/api/v1/namespaces", token).statusCode()).isEqualTo(200);
        fixture.advanceTime(Duration.ofDays(30));
        assertThat(withToken("/api/v1/namespaces", token).statusCode()).isEqualTo(401);

        String second = fixture.createToken("second", "viewer");
        try (Browser.Stream stream =
                fixture.newBrowser().events("/api/v1/events", "Authorization", "Bearer " + second)) {
            await().until(() -> stream.lines().contains("event: hello"));
            assertThat(post(fixture.signedIn(), "/api-tokens/second/revoke", Map.of())
                            .statusCode())
                    .isEqualTo(303);
            await().until(stream::isClosed);
        }
        assertThat(withToken("/api/v1/namespaces", second).statusCode()).isEqualTo(401);
        assertThat(fixture.audit.entries())
                .contains(
                        "action: admin from 127.0.0.1: revoke-api-token second",
                        "sign-in refused: token/job from 127.0.0.1: UNKNOWN_TOKEN",
                        "sign-in refused: token/second from 127.0.0.1: UNKNOWN_TOKEN");
    }

    @Test
    void expiredToken_freesItsName_andIssuedPasswordsExpire() throws Exception {
        fixture.createToken("job", "viewer");
        String oneTimePassword = GatewayFixture.secret(add("anna", GatewayFixture.access("viewer")));
        fixture.advanceTime(Duration.ofDays(30));
        assertThat(withToken("/api/v1/namespaces", fixture.createToken("job", "viewer"))
                        .statusCode())
                .isEqualTo(200);
        assertThat(fixture.signedIn().get("/api-tokens").body()).containsOnlyOnce("data-token=\"job\"");
        assertThat(fixture.newBrowser().signInAs("anna", oneTimePassword).body())
                .contains("has expired");
    }

    private HttpResponse<String> withToken(String path, String token) {
        return fixture.newBrowser().get(path, "Authorization", "Bearer " + token);
    }
}
