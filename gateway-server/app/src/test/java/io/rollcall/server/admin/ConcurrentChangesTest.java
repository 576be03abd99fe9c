package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a request cannot overwrite a change that it has not seen. The tests play the part of another gateway by
 * writing directly to the store, which does not notify the console until the test calls {@code notifyListeners}.
 */
@Tag("e2e")
class ConcurrentChangesTest extends GatewayConsoleTest {
    private static final Pattern VERSION = Pattern.compile("name=\"version\" value=\"([^\"]+)\"");
    private static final String NEW_PASSWORD = "a fresh password";

    private Browser admin;

    @Override
    Map<String, String> options() {
        return Map.of(GatewayFixture.APPLIED, "");
    }

    @BeforeEach
    void signIn() throws IOException {
        admin = fixture.signedIn();
    }

    @Test
    void resetDuringAPasswordChangeOrSignIn_isNotUndone() throws IOException {
        Browser anna = fixture.signedIn("anna", "viewer");
        Browser bob = fixture.signedIn("bob", "viewer");
        store.beforeNextCommit(() -> changeElsewhere("anna"));
        assertThat(changePassword(anna, "anna").statusCode()).isEqualTo(409);
        assertThat(store.get(Kind.ACCOUNT, "anna")).contains("elsewhere");

        store.beforeNextCommit(() -> changeElsewhere("bob"));
        assertThat(bob.signInAs("bob", "the password of bob").statusCode()).isEqualTo(401);
    }

    @Test
    void userWhoKeepsChangingThePassword_cannotFendOffAReset() throws IOException {
        Browser anna = fixture.signedIn("anna", "viewer");
        String form = version("/accounts/anna/remove");
        assertThat(changePassword(anna, "anna").statusCode()).isEqualTo(303);
        store.beforeNextCommit(() -> changeElsewhere("anna"));
        String oneTimePassword = GatewayFixture.secret(post(admin, "/accounts/anna/password", "version", form));
        assertThat(anna.signInAs("anna", NEW_PASSWORD).statusCode()).isEqualTo(401);
        assertThat(anna.signInAs("anna", oneTimePassword).statusCode()).isEqualTo(303);
    }

    @Test
    void lastTwoAdministrators_cannotBothStepDown() throws IOException {
        fixture.signedIn("bob", "administrator");
        store.put(Kind.ACCOUNT, "bob", null);
        assertThat(post(admin, "/accounts/admin/remove").statusCode()).isEqualTo(409);
        assertThat(post(admin, "/accounts/admin/access", "role", "viewer", "scope", "all")
                        .statusCode())
                .isEqualTo(409);
        assertThat(store.get(Kind.ACCOUNT, "admin")).contains("ADMINISTRATOR");
    }

    @Test
    void removedAdministrator_createsNoTokenAndNoAccount() throws IOException {
        Browser bob = fixture.signedIn("bob", "administrator");
        store.put(Kind.ACCOUNT, "bob", null);
        assertThat(createToken(bob).statusCode()).isEqualTo(409);
        assertThat(addAnna(bob).statusCode()).isEqualTo(409);
        assertThat(fixture.records(Kind.API_TOKEN)).isEmpty();
        assertThat(fixture.records(Kind.API_TOKEN_NAME)).isEmpty();
        assertThat(store.content()).doesNotContain("\"job\"", "\"anna\""); // A random secret can contain a bare name.
    }

    @Test
    void sessionEndedElsewhere_isNotRevived_andASignOutIsNotLost() throws IOException {
        String id = Secrets.fingerprint(admin.cookie());
        store.put(Kind.SESSION, id, null);
        fixture.advanceTime(Duration.ofMinutes(2));
        admin.get("/");
        assertThat(store.get(Kind.SESSION, id)).isNull();

        admin.signIn(fixture.password());
        String second = Secrets.fingerprint(admin.cookie());
        store.beforeNextCommit(() -> store.put(Kind.SESSION, second, store.get(Kind.SESSION, second) + " "));
        post(admin, "/signout");
        assertThat(store.get(Kind.SESSION, second)).isNull();
    }

    @Test
    void secondGateway_cannotReuseAnAccountOrTokenName() throws Exception {
        try (GatewayFixture second = new GatewayFixture(
                Files.createDirectory(directory.resolve("second")),
                GatewayFixture.changesOnlyTimings(200),
                store,
                new TestClock())) {
            Browser elsewhere = second.signedIn();
            assertThat(createToken(admin).statusCode()).isEqualTo(200);
            assertThat(addAnna(admin).statusCode()).isEqualTo(200);
            assertThat(createToken(elsewhere).body()).contains("a token named job already exists");
            assertThat(addAnna(elsewhere).statusCode()).isEqualTo(409);
        }
    }

    @Test
    void formForARemovedAndRecreatedRecord_isRefused() {
        addAnna(admin);
        createToken(admin);
        String account = version("/accounts/anna/remove");
        String token = version("/api-tokens/job/revoke");
        assertThat(post(admin, "/accounts/anna/remove", "version", account).body())
                .contains("Removed anna");
        assertThat(post(admin, "/api-tokens/job/revoke", "version", token).statusCode())
                .isEqualTo(303);
        assertThat(addAnna(admin).statusCode()).isEqualTo(200);
        assertThat(createToken(admin).statusCode()).isEqualTo(200);

        for (String action : List.of("password", "remove")) {
            assertThat(post(admin, "/accounts/anna/" + action, "version", account)
                            .statusCode())
                    .as(action)
                    .isEqualTo(409);
        }
        assertThat(post(admin, "/api-tokens/job/revoke", "version", token).statusCode())
                .isEqualTo(409);
    }

    @Test
    void staleUnblockAndResetForms_areRefused() {
        post(admin, "/certificates/block", "member", "alpha/node/1", "serial", "1f", "reason", "r");

        for (String path : List.of("/certificates/unblock?member=alpha/node/1&serial=1f", "/namespaces/alpha/reset")) {
            assertThat(post(admin, path, "version", "earlier", "confirmed", "yes", "reason", "r")
                            .statusCode())
                    .as(path)
                    .isEqualTo(409);
            assertThat(post(admin, path, "version", version(path), "confirmed", "yes", "reason", "r")
                            .statusCode())
                    .as(path)
                    .isEqualTo(303);
        }
    }

    @Test
    void formForAFailedNode_doesNotRemoveTheNodeAfterItHasRegisteredAgain() {
        String path = "/namespaces/alpha/evict-nodes?node=1";
        fixture.register("alpha", 1, List.of(TestNode.failed(1)));
        String form = version(path);
        fixture.join("alpha", TestNode.node(1));
        assertThat(post(admin, path, "version", form, "reason", "r").statusCode())
                .isEqualTo(409);
        assertThat(post(admin, path, "version", version(path), "reason", "r").statusCode())
                .isEqualTo(303);
    }

    @Test
    void writeWhoseResponseIsLost_isNotReportedAsHavingChangedNothing() {
        addAnna(admin);
        store.beforeNextCommit(() -> {
            store.put(Kind.ACCOUNT, "anna", null);
            store.setFailing(true);
        });
        HttpResponse<String> response = post(admin, "/accounts/anna/remove");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("may have been applied").doesNotContain("Nothing was changed");
    }

    @Test
    void gatewayThatHasNotReceivedAnAccountChange_keepsTheSessionsThatFollowedIt() throws IOException {
        Browser anna = fixture.signedIn("anna", "viewer");
        String id = Secrets.fingerprint(anna.cookie());
        String session = Objects.requireNonNull(store.get(Kind.SESSION, id));
        store.put(Kind.SESSION, id, session.replace("\"version\":\"", "\"version\":\"elsewhere"));
        store.notifyListeners();
        changeElsewhere("anna");

        assertThat(anna.get("/account").statusCode()).isEqualTo(303);
        fixture.signedIn(); // Each sign-in removes the sessions that have ended.

        store.notifyListeners();
        assertThat(anna.get("/account").statusCode()).isEqualTo(200);
    }

    /** Gives an account a new version, as every change at another gateway does. */
    private void changeElsewhere(String user) {
        String json = Objects.requireNonNull(store.get(Kind.ACCOUNT, user));
        store.put(Kind.ACCOUNT, user, json.replace("\"version\":\"", "\"version\":\"elsewhere"));
    }

    private String version(String page) {
        Matcher field = VERSION.matcher(admin.get(page).body());
        assertThat(field.find()).as(page).isTrue();
        return field.group(1);
    }

    private static HttpResponse<String> changePassword(Browser browser, String user) {
        return post(
                browser,
                "/account",
                "password",
                "the password of " + user,
                "new_password",
                NEW_PASSWORD,
                "new_password_again",
                NEW_PASSWORD);
    }

    private static HttpResponse<String> createToken(Browser browser) {
        return post(browser, "/api-tokens", "token", "job", "lifetime", "1d", "role", "viewer", "scope", "all");
    }

    private static HttpResponse<String> addAnna(Browser browser) {
        return post(browser, "/accounts", "user", "anna", "role", "viewer", "scope", "all");
    }

    private static HttpResponse<String> post(Browser browser, String path, String... namesAndValues) {
        Map<String, String> form = new HashMap<>(Map.of("csrf", browser.csrf()));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            form.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return browser.post(path, form);
    }
}
