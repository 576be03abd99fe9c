package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.team.Team;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Tests personal tokens and team tokens against a holder who wants more than the token's owner has. */
class TokenOwnersTest extends GatewayConsoleTest {
    private static final String PERSONAL = "/api-tokens/personal";
    private static final String TEAM = "/api-tokens/team";
    private static final String FULL_ACCESS = "'role': 'administrator', 'all_namespaces': true}";

    private Browser admin;
    private Browser program;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @BeforeEach
    void signIn() throws IOException {
        admin = fixture.signedIn();
        program = fixture.newBrowser();
    }

    @Test
    void i2_aPersonalToken_hasTheAccountsCurrentRoles_andEndsWithTheAccountOrItsPassword() throws Exception {
        Browser anna = fixture.signedIn("anna", "operator", "alpha");
        String token = GatewayFixture.secret(
                post(anna, PERSONAL, "token", "laptop", "role", "administrator", "scope", "all", "owner", "admin"));
        assertThat(call(token, "GET /namespaces", "").body()).contains("alpha").doesNotContain("beta");
        assertThat(fixture.console.mayOperate("anna#laptop", "alpha")).isTrue();

        try (Browser.Stream stream = program.events("/api/v1/events", "Authorization", "Bearer " + token)) {
            await().until(() -> stream.lines().contains("event: hello"));
            post(admin, "/accounts/anna/access", "role", "viewer", "namespaces", "beta");
            await().until(stream::isClosed);
        }
        assertThat(call(token, "GET /namespaces", "").body()).contains("beta").doesNotContain("alpha");
        assertThat(fixture.console.mayOperate("anna#laptop", "alpha")).isFalse();

        post(admin, "/accounts/anna/remove");
        assertEnded(token);
        String ofSuccessor = personal(fixture.signedIn("anna", "viewer", "beta"), "laptop");
        assertEnded(token);

        String oneTimePassword = GatewayFixture.secret(post(admin, "/accounts/anna/password"));
        assertEnded(ofSuccessor);
        anna.signInAs("anna", oneTimePassword);
        anna.choosePassword("the password of anna");
        assertEnded(ofSuccessor);

        String stolen = personal(admin, "stolen");
        String next = "another password";
        post(admin, "/account", "password", fixture.password(), "new_password", next, "new_password_again", next);
        assertEnded(stolen);
        assertThat(admin.get("/api-tokens").body()).contains("No tokens").doesNotContain("data-token");
    }

    @Test
    void anOwnedToken_grantsNoAccess_evenIfItsOwnerAdministersEverything() throws Exception {
        Browser anna = member("anna", "administrator", team("ml", "id1"));
        List<String> owned = List.of(personal(admin, "laptop"), personal(anna, "laptop"), ofTeam(anna, "ml", "ci"));
        String ofGateway = fixture.createToken("job", "administrator");
        for (String token : owned) {
            for (String form : List.of(PERSONAL, TEAM, "/api-tokens", "/accounts")) {
                assertThat(program.post(
                                        form,
                                        Map.of("token", "x"),
                                        "Sec-Fetch-Site",
                                        "same-origin",
                                        "Authorization",
                                        "Bearer " + token)
                                .headers()
                                .firstValue("Location"))
                        .contains("/signin?next=%2F&lost_form=true");
            }
        }
        for (String[] request : new String[][] {
            {"POST /api-tokens", "{'name': 'more', " + FULL_ACCESS},
            {"POST /accounts", "{'user': 'eve', " + FULL_ACCESS},
            {"PUT /accounts/anna/access", "{" + FULL_ACCESS},
            {"POST /accounts/anna/password", ""}
        }) {
            for (String token : owned) {
                assertThat(call(token, request[0], request[1]).statusCode())
                        .as(request[0])
                        .isEqualTo(403);
            }
            assertThat(call(owned.getFirst(), request[0], request[1]).body())
                    .contains("A personal or team token cannot");
            assertThat(call(ofGateway, request[0], request[1]).statusCode()).isBetween(200, 201);
        }

        // Another gateway has removed the account, and this gateway has not received that change yet.
        assertThat(call(owned.getFirst(), "POST /api-tokens/more/revoke", "").statusCode())
                .isEqualTo(200);
        store.put(Kind.ACCOUNT, "admin", null);
        assertThat(call(owned.getFirst(), "POST /api-tokens/job/revoke", "").statusCode())
                .isEqualTo(409);
    }

    @Test
    void i1_onlyATeamsAdministratorsManageItsTokens_whichEndWithTheTeam() throws Exception {
        Browser anna = member("anna", "administrator", team("ml", "id1"));
        Browser bob = member("bob", "administrator", team("db", "id2"));
        Browser operator = member("ml", "operator", "ml");
        String token = ofTeam(anna, "ml", "ci");
        String ofDb = ofTeam(bob, "db", "ci");
        personal(anna, "ci");
        assertThat(post(anna, TEAM, "token", "ci", "teams", "ml", "role", "viewer")
                        .body())
                .contains("already exists");
        assertThat(anna.get("/api-tokens").body())
                .contains("team/ml#ci", "anna#ci")
                .doesNotContain("nav-users");
        assertThat(admin.get("/api-tokens").body()).contains("team/ml#ci", "anna#ci", "nav-users");

        for (Browser other : List.of(bob, operator, fixture.signedIn("carl", "operator"))) {
            assertThat(other.get("/api-tokens").body()).contains("nav-tokens").doesNotContain("team/ml", "anna");
            for (String team : List.of("ml", "missing", "db ml", "")) {
                assertThat(post(other, TEAM, "token", "ci", "teams", team, "role", "viewer")
                                .body())
                        .contains("administrators can create its tokens");
            }
            for (String owner : List.of("team/ml", "anna", "nobody")) {
                assertThat(post(other, "/api-tokens/ci/revoke", "owner", owner).statusCode())
                        .isEqualTo(404);
            }
        }
        String forged = GatewayFixture.secret(
                post(bob, TEAM, "token", "x", "teams", "db", "role", "viewer", "scope", "all", "namespaces", "alpha"));
        assertThat(call(forged, "GET /namespaces/alpha", "").statusCode()).isEqualTo(404);
        post(bob, "/api-tokens/ci/revoke", "owner", "team/db");
        assertEnded(ofDb);

        post(admin, "/accounts/anna/remove");
        assertWorks(token);
        store.put(Kind.TEAM, "ml", null);
        store.notifyListeners();
        assertEnded(token);
        Browser successor = member("dora", "administrator", team("ml", "id3"));
        assertThat(successor.get("/api-tokens").body()).doesNotContain("data-token");
        ofTeam(successor, "ml", "ci");
        assertEnded(token);
    }

    @Test
    @Tag("e2e")
    void removingARoleOrAUser_listsWhatTheyCreated_andTheTokensOfTheirTeamsAndNamespaces() throws Exception {
        Browser anna = member("anna", "administrator", team("ml", "id1"));
        String central = fixture.createToken("central", "administrator");
        call(central, "POST /namespaces", "{'name': 'ml-a'}");
        String joinToken = "Join token " + joinToken(central, "ml-a");
        String own = "Join token " + joinToken(personal(anna, "laptop"), "ml-a");
        ofTeam(anna, "ml", "own");
        ofTeam(admin, "ml", "shared");
        ofTeam(admin, team("db", "id2"), "unrelated");
        fixture.createToken("single", "viewer", "ml-a");
        fixture.createToken("later", "viewer", "alpha");
        List<String> expected = List.of("team/ml#own", "team/ml#shared", "API token single", joinToken, own);

        assertThat(admin.get("/accounts/anna").body()).contains(expected);
        String path = "/accounts/anna/access";
        assertThat(post(admin, path, "role", "administrator", "teams", "ml", "namespaces", "alpha")
                        .statusCode())
                .as("no role is lost")
                .isEqualTo(303);
        assertThat(post(admin, path, "role", "administrator", "namespaces", "alpha")
                        .body())
                .contains(expected)
                .doesNotContain("unrelated", "API token later", "API token anna#laptop");
        assertThat(call(central, "DELETE /accounts/anna", "").body())
                .contains("team/ml#own", own, "API token later")
                .doesNotContain("shared", joinToken);
    }

    @Test
    @Tag("e2e")
    void i4_moreTokens_buyNoMoreActionsOrAuditRecords() throws Exception {
        Browser anna = member("anna", "administrator", team("ml", "id1"));
        call(personal(admin, "laptop"), "POST /namespaces", "{'name': 'ml-a'}");
        List<String> personal = List.of(personal(anna, "a"), personal(anna, "b"));
        for (List<String> tokens : List.of(personal, List.of(ofTeam(anna, "ml", "a"), ofTeam(anna, "ml", "b")))) {
            for (int i = 0; i <= 100; i++) {
                assertThat(call(tokens.get(i % 2), "POST /namespaces/ml-a/reset", "{'epoch': 9, 'reason': 'x'}")
                                .statusCode())
                        .isEqualTo(i < 100 ? 409 : 429);
            }
        }
        assertThat(post(anna, "/namespaces/ml-a/reset", "reason", "x", "confirmed", "yes")
                        .statusCode())
                .isEqualTo(429);
        for (int i = 0; i < 40; i++) {
            call(personal.get(i % 2), "GET /accounts", "");
        }
        assertThat(fixture.audit.entries())
                .filteredOn(entry -> entry.endsWith("FORBIDDEN"))
                .hasSize(30);
        assertThat(fixture.audit.records())
                .filteredOn(record -> record.toString().contains("_accounts"))
                .isNotEmpty()
                .noneMatch(record -> record.toString().contains("console/anna"));
    }

    @Test
    @Tag("e2e")
    void i4_anOwnerHasTwentyTokens_alsoAtTwoGatewaysAndAcrossPasswords_andOldRecordsAreRemoved() throws Exception {
        Browser anna = fixture.signedIn("anna", "viewer", "alpha");
        try (GatewayFixture second = new GatewayFixture(
                Files.createTempDirectory(directory, "second"),
                GatewayFixture.changesOnlyTimings(1),
                store,
                new TestClock())) {
            Browser elsewhere = second.newBrowser();
            elsewhere.signInAs("anna", "the password of anna");
            personal(anna, "t0");
            assertThat(post(elsewhere, PERSONAL, "token", "t0").body()).contains("already exists");
            for (int i = 1; i < 20; i++) {
                personal(anna, "t" + i);
            }
            assertThat(post(elsewhere, PERSONAL, "token", "more").body()).contains("already has 20 tokens");
        }
        post(admin, "/accounts/anna/remove");
        personal(fixture.signedIn("anna", "viewer", "alpha"), "more");
        assertThat(fixture.records(Kind.API_TOKEN)).hasSize(20);

        fixture.advanceTime(Duration.ofDays(121));
        signIn();
        for (int i = 0; i < 2; i++) {
            personal(admin, "laptop");
            post(admin, "/api-tokens/laptop/revoke", "owner", "admin");
        }
        // Only the record of the last revocation is left.
        assertThat(fixture.records(Kind.API_TOKEN).values())
                .singleElement()
                .asString()
                .contains("laptop");
        assertThat(fixture.records(Kind.API_TOKEN_NAME)).hasSize(1);
        assertThat(fixture.records(Kind.API_TOKEN_USE)).hasSize(1);
    }

    @Test
    void theLastUse_isStoredAtMostHourly_andAFailingStoreRefusesNoRead() throws Exception {
        String token = fixture.createToken("job", "viewer");
        assertThat(admin.get("/api-tokens").body()).contains(">never<");
        program.get("/metrics", "Authorization", "Bearer " + token);
        assertThat(admin.get("/api-tokens").body()).doesNotContain(">never<");
        Map<String, String> first = fixture.records(Kind.API_TOKEN_USE);

        fixture.advanceTime(Duration.ofMinutes(59));
        assertWorks(token);
        assertThat(fixture.records(Kind.API_TOKEN_USE)).hasSize(1).isEqualTo(first);
        fixture.advanceTime(Duration.ofMinutes(1));
        assertWorks(token);
        assertThat(fixture.records(Kind.API_TOKEN_USE)).hasSize(1).isNotEqualTo(first);

        fixture.advanceTime(Duration.ofHours(1));
        store.setFailing(true);
        assertWorks(token);
        store.setFailing(false);
        fixture.submit("/api-tokens/job/revoke", Map.of());
        assertEnded(token);
        fixture.advanceTime(Duration.ofDays(2 * 366));
        fixture.createToken("later", "viewer");
        assertThat(fixture.records(Kind.API_TOKEN)).hasSize(1);
        assertThat(fixture.records(Kind.API_TOKEN_USE)).isEmpty();
    }

    private String team(String name, String id) {
        store.put(Kind.TEAM, name, StoredRecords.toJson(new Team(name, id, 5)));
        store.notifyListeners();
        return name;
    }

    private Browser member(String user, String role, String team) throws IOException {
        Browser browser = fixture.signedIn(user, "viewer", "beta");
        post(admin, "/accounts/" + user + "/access", "role", role, "teams", team);
        browser.signInAs(user, "the password of " + user);
        return browser;
    }

    private String personal(Browser user, String name) {
        return assertWorks(GatewayFixture.secret(post(user, PERSONAL, "token", name)));
    }

    private String ofTeam(Browser user, String team, String name) {
        return assertWorks(
                GatewayFixture.secret(post(user, TEAM, "token", name, "teams", team, "role", "administrator")));
    }

    private String joinToken(String token, String namespace) throws IOException {
        String body = call(token, "POST /namespaces/" + namespace + "/join-tokens", "")
                .body();
        return new ObjectMapper().readTree(body).required("id").asString();
    }

    private String assertWorks(String token) {
        assertThat(call(token, "GET /namespaces", "").statusCode()).isEqualTo(200);
        return token;
    }

    private void assertEnded(String token) {
        for (String path : List.of("/api/v1/namespaces", "/metrics")) {
            assertThat(program.get(path, "Authorization", "Bearer " + token).statusCode())
                    .as(path)
                    .isEqualTo(401);
        }
    }

    private HttpResponse<String> call(String token, String request, String body) {
        String[] parts = request.split(" ", 2);
        return program.sendJson(
                parts[0], "/api/v1" + parts[1], body.replace('\'', '"'), "Authorization", "Bearer " + token);
    }

    private static HttpResponse<String> post(Browser browser, String path, String... namesAndValues) {
        Map<String, String> form = new HashMap<>(Map.of("csrf", browser.csrf()));
        for (int i = 0; i < namesAndValues.length; i += 2) {
            form.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return browser.post(path, form);
    }
}
