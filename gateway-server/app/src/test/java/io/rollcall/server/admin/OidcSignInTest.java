package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.nimbusds.jwt.JWTClaimsSet;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.admin.auth.oidc.OidcClient;
import io.rollcall.server.admin.auth.oidc.SignInAttempt;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests sign-in through an OIDC provider, including invalid callbacks and ID tokens, which the console must refuse. */
@Tag("e2e")
class OidcSignInTest {
    private static final String ROLES =
            "admins=administrator, developers=operator:alpha, developers=viewer:beta, alpha=viewer:alpha";

    private static final Logger CONSOLE_LOGGER = (Logger) LoggerFactory.getLogger("io.rollcall.server.admin");

    @TempDir
    private Path directory;

    private final FakeRecordStore store = new FakeRecordStore();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Optional<URI> externalUrl = Optional.empty();
    private FakeOidcProvider provider;
    private GatewayFixture fixture;

    @BeforeEach
    void start() throws Exception {
        log.start();
        CONSOLE_LOGGER.addAppender(log);
        provider = new FakeOidcProvider();
        GatewayFixture.withAdministrator(store);
        open(ROLES);
    }

    private void open(String roles) throws Exception {
        open(roles, Map.of());
    }

    private void open(String roles, Map<String, String> otherOptions) throws Exception {
        Map<String, String> options = new HashMap<>(otherOptions);
        options.putAll(GatewayFixture.oidcOptions(directory, provider, roles));
        externalUrl.ifPresent(url -> options.put("console-url", url.toString()));
        fixture = new GatewayFixture(
                directory,
                GatewayFixture.changesOnlyTimings(10),
                store,
                new TestClock(),
                List.of("alpha", "beta", "gamma"),
                options);
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        fixture.register("beta", 1, List.of(TestNode.leader(6)));
        fixture.register("gamma", 1, List.of(TestNode.leader(9)));
    }

    @AfterEach
    void stop() {
        CONSOLE_LOGGER.detachAppender(log);
        fixture.close();
        provider.close();
    }

    /**
     * The browser's state when the OIDC provider redirects the browser back to the console. {@code cookie} identifies
     * the sign-in attempt, and {@code path} is the callback path with its query string.
     */
    private record Callback(String cookie, String path) {}

    private Callback authorize(Browser browser) throws IOException, InterruptedException {
        return followToProvider(browser.get("/signin/oidc?next=/namespaces/alpha"));
    }

    private Callback followToProvider(HttpResponse<String> redirect) throws IOException, InterruptedException {
        assertThat(redirect.statusCode()).isEqualTo(303);
        String cookie = redirect.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie)
                .startsWith("__Host-rollcall-oidc-")
                .containsIgnoringCase("; HttpOnly")
                .containsIgnoringCase("; Secure")
                .containsIgnoringCase("; SameSite=Lax");
        URI authorizationUri =
                URI.create(redirect.headers().firstValue("Location").orElseThrow());
        assertThat(authorizationUri.getQuery())
                .contains("code_challenge_method=S256", "response_type=code", "scope=openid");
        HttpResponse<String> providerResponse = HttpClient.newBuilder()
                .sslContext(fixture.certificates.tls())
                .build()
                .send(HttpRequest.newBuilder(authorizationUri).build(), HttpResponse.BodyHandlers.ofString());
        URI callback =
                URI.create(providerResponse.headers().firstValue("Location").orElseThrow());
        return new Callback(
                cookie.substring(0, cookie.indexOf(';')), callback.getRawPath() + "?" + callback.getRawQuery());
    }

    private HttpResponse<String> signIn(Browser browser) throws IOException, InterruptedException {
        Callback callback = authorize(browser);
        return browser.get(callback.path(), "Cookie", callback.cookie());
    }

    private List<String> logLines() {
        synchronized (log) {
            return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        }
    }

    /** Signs in without keeping the session, so that the same browser can sign in again. */
    private int signInStatus(Browser browser) throws IOException, InterruptedException {
        int status = signIn(browser).statusCode();
        browser.setCookie("");
        return status;
    }

    @Test
    void groups_grantTheUnionOfTheirRoles() throws Exception {
        provider.groups = List.of("developers", "unmapped");
        Browser anna = fixture.newBrowser();
        HttpResponse<String> response = signIn(anna);
        assertThat(response.statusCode()).isEqualTo(303);
        assertThat(response.headers().firstValue("Location")).hasValue("/namespaces/alpha");

        assertThat(anna.get("/account").body())
                .contains("oidc/4711", ">anna<", "operator of alpha; viewer of beta")
                .doesNotContain("Change password", "gamma");
        assertThat(anna.get("/namespaces/gamma").statusCode()).isEqualTo(404);
        assertThat(anna.get("/accounts").statusCode()).isEqualTo(403);
        assertThat(fixture.audit.entries()).contains("signed in: oidc/4711 (anna) from 127.0.0.1");
        assertThat(provider.requests).doesNotContain("/userinfo");
        assertThat(fixture.newBrowser()
                        .get("/signin?next=%2Fevents%3Fa%3D1%26b%3D2")
                        .body())
                .contains("/signin/oidc?next=%2Fevents%3Fa%3D1%26b%3D2");
    }

    @Test
    void aRuleForATeam_grantsNothingUntilTheTeamExists_andThenCoversLaterNamespaces() throws Exception {
        fixture.close();
        open("research=administrator:team/ml", TestEnrollment.options(directory));
        provider.groups = List.of("research");
        Browser anna = fixture.newBrowser();
        assertThat(signInStatus(anna)).isEqualTo(403);

        TeamSetup setup = new TeamSetup(fixture);
        setup.createTeam("ml");
        signIn(anna);
        setup.createNamespace("ml-old");
        setup.deleteNamespace("ml-old");
        setup.createNamespace("ml-db");

        assertThat(anna.get("/account").body()).contains(">administrator of team ml<");
        assertThat(anna.get("/namespaces/ml-db").statusCode()).isEqualTo(200);
        assertThat(anna.get("/namespaces/alpha").statusCode()).isEqualTo(404);

        anna.post("/namespaces/ml-db/delete", Map.of("csrf", anna.csrf(), "confirm", "ml-db", "reason", "ended"));
        assertThat(anna.get("/teams/ml").body()).contains(">anna (oidc/4711)<");
    }

    @Test
    void actions_areAuditedUnderTheSubject_evenIfTheUserIsNamedAdmin() throws Exception {
        provider.groups = List.of("admins");
        provider.claims = token -> token.claim("preferred_username", "admin");
        Browser user = fixture.newBrowser();
        signIn(user);
        GatewayFixture.issue(user, "/api-tokens", Map.of("token", "job", "lifetime", "1d"), "viewer");
        assertThat(fixture.audit.entries()).last().asString().startsWith("action: oidc/4711 (admin) from");
        assertThat(user.get("/events?text=admin+(oidc").body()).contains("admin (oidc/4711) created the API token");
        assertThat(user.get("/api-tokens").body()).contains("created by admin (oidc/4711)");
        assertThat(user.get("/api/v1/api-tokens").body())
                .as("the token's creator")
                .contains("\"oidc/4711\"");
    }

    @Test
    void i2_aPersonalToken_keepsTheRolesOfTheSignIn_forTwelveHoursAfterIt() throws Exception {
        Browser user = developer();
        fixture.advanceTime(Duration.ofMinutes(20));
        String token = personalToken(user);
        provider.groups = List.of("admins");
        signIn(fixture.newBrowser());
        assertThat(namespacesOf(token).body()).contains("alpha", "beta").doesNotContain("gamma");
        assertThat(fixture.console.mayOperate("oidc/4711#laptop", "alpha")).isTrue();
        assertThat(fixture.console.mayOperate("oidc/4711#laptop", "beta")).isFalse();

        fixture.console.removeRoles("beta", List.of());
        fixture.advanceTime(Duration.ofHours(12).minusMinutes(21));
        assertThat(namespacesOf(token).body()).contains("alpha").doesNotContain("beta");
        fixture.advanceTime(Duration.ofMinutes(1));
        assertThat(namespacesOf(token).statusCode()).isEqualTo(401);
    }

    @Test
    void i2_aPersonalToken_endsWhenItIsRevoked_orTheMappingChanges() throws Exception {
        Browser user = developer();
        String token = personalToken(user);
        user.post("/api-tokens/laptop/revoke", Map.of("csrf", user.csrf(), "owner", "oidc/4711"));
        assertThat(namespacesOf(token).statusCode()).isEqualTo(401);

        token = personalToken(user);
        String spare = GatewayFixture.issue(
                user, "/api-tokens/personal", Map.of("token", "spare", "lifetime", "1d"), "viewer");
        assertThat(namespacesOf(spare).statusCode()).isEqualTo(200);
        String page = "/api-tokens/laptop/revoke?owner=oidc/4711";
        assertThat(user.get(page).body()).doesNotContain("also ends all sessions");
        assertThat(fixture.signedIn().get(page).body())
                .contains("also ends all sessions and all other personal tokens");
        fixture.submit("/api-tokens/laptop/revoke", Map.of("owner", "oidc/4711"));
        assertThat(namespacesOf(spare).statusCode()).isEqualTo(401);
        assertThat(namespacesOf(token).statusCode()).isEqualTo(401);
        assertThat(user.get("/api-tokens").statusCode())
                .as("the session could replace the token")
                .isEqualTo(303);

        token = personalToken(developer());
        fixture.close();
        open("developers=viewer:beta");
        assertThat(namespacesOf(token).statusCode()).isEqualTo(401);
    }

    @Test
    void i2_anAdministrator_findsAndSignsOutAnOidcUser_whoStaysListedWhileItsCreationsWork() throws Exception {
        Browser admin = fixture.signedIn();
        String page = "/oidc-users/sign-out?user=oidc%2F4711";
        assertThat(admin.get("/accounts").body()).doesNotContain(page);
        provider.groups = List.of("admins");
        Browser user = fixture.newBrowser();
        signIn(user);
        assertThat(admin.get("/accounts").body()).contains(page, "signed in");
        String personal = personalToken(user);
        String job = GatewayFixture.issue(user, "/api-tokens", Map.of("token", "job", "lifetime", "366d"), "viewer");
        provider.claims = token -> token.subject("colleague");
        Browser colleague = developer();

        fixture.submit("/oidc-users/sign-out", Map.of("user", "oidc/4711"));

        assertThat(user.get("/api-tokens").statusCode()).isEqualTo(303);
        assertThat(namespacesOf(personal).statusCode()).isEqualTo(401);
        assertThat(colleague.get("/api-tokens").statusCode()).isEqualTo(200);
        assertThat(namespacesOf(job).statusCode()).isEqualTo(200);
        assertThat(admin.get(page).body()).contains("anna", "signed-out", "rollcall api-token revoke job");
        assertThat(admin.get("/events?text=anna").body()).contains("admin signed out anna (oidc/4711)");
        fixture.submit("/api-tokens/job/revoke", Map.of());
        assertThat(admin.get("/accounts").body()).doesNotContain(page);
    }

    private Browser developer() throws Exception {
        provider.groups = List.of("developers");
        Browser user = fixture.newBrowser();
        signIn(user);
        return user;
    }

    /** Requests a longer lifetime and more roles than the user may have. */
    private String personalToken(Browser user) {
        String token = GatewayFixture.issue(
                user, "/api-tokens/personal", Map.of("token", "laptop", "lifetime", "366d"), "administrator");
        assertThat(namespacesOf(token).statusCode()).isEqualTo(200);
        return token;
    }

    private HttpResponse<String> namespacesOf(String token) {
        return fixture.newBrowser().get("/api/v1/namespaces", "Authorization", "Bearer " + token);
    }

    @Test
    void i1_deletingANamespace_removesOnlyThatRoleFromASession() throws Exception {
        provider.groups = List.of("developers");
        Browser anna = fixture.newBrowser();
        signIn(anna);
        fixture.console.removeRoles("gamma", List.of());
        assertThat(anna.get("/namespaces/alpha").statusCode()).isEqualTo(200);
        fixture.console.removeRoles("alpha", List.of());
        assertThat(anna.get("/namespaces/alpha").statusCode()).isEqualTo(404);
        assertThat(anna.get("/namespaces/beta").statusCode()).isEqualTo(200);
    }

    @Test
    void userWithoutARole_isRefused() throws Exception {
        provider.groups = List.of("unmapped");
        Browser anna = fixture.newBrowser();
        HttpResponse<String> response = signIn(anna);
        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("None of your groups");
        assertThat(anna.get("/").statusCode()).isEqualTo(303);
        assertThat(fixture.audit.entries())
                .last()
                .isEqualTo("sign-in refused: oidc/4711 (anna) from 127.0.0.1: NO_ROLE");
        assertThat(logLines())
                .last()
                .asString()
                .endsWith(
                        "oidc/4711 (\"anna\") has no role: no rule in oidc-roles matches the user's groups: \"unmapped\"");
    }

    @Test
    void foreignOrReplayedCallbacks_areRefused() throws Exception {
        provider.groups = List.of("admins");
        Browser victim = fixture.newBrowser();
        Callback attackerCallback = authorize(fixture.newBrowser());
        Callback victimCallback = authorize(victim);

        assertThat(victim.get(attackerCallback.path()).statusCode()).isEqualTo(400);
        assertRefused(400, victim, attackerCallback.path(), victimCallback.cookie());
        // A callback that combines the attacker's authorization code with the victim's state parameter must be refused,
        // because the code does not match the victim's PKCE verifier.
        String state = victimCallback.path().substring(victimCallback.path().indexOf("state="));
        String code =
                attackerCallback.path().substring(0, attackerCallback.path().indexOf("state="));
        assertRefused(401, victim, code + state, victimCallback.cookie());

        assertThat(victim.get(victimCallback.path(), "Cookie", victimCallback.cookie())
                        .statusCode())
                .isEqualTo(303);
        assertRefused(401, fixture.newBrowser(), victimCallback.path(), victimCallback.cookie());
    }

    private void assertRefused(int status, Browser browser, String path, String cookie) {
        assertThat(browser.get(path, "Cookie", cookie).statusCode()).isEqualTo(status);
        assertThat(browser.cookie()).isEmpty();
        assertThat(fixture.audit.entries()).last().isEqualTo("sign-in refused:  from 127.0.0.1: OIDC_REFUSED");
    }

    @Test
    void invalidIdTokens_areRefused() throws Exception {
        provider.groups = List.of("admins");
        Map<String, UnaryOperator<JWTClaimsSet.Builder>> invalidClaims = Map.of(
                "nonce", token -> token.claim("nonce", "another"),
                "no nonce", token -> token.claim("nonce", null),
                "audience", token -> token.audience("another"),
                "azp", token -> token.claim("azp", "another"),
                "no azp", token -> token.audience(List.of("rollcall", "another")),
                "issuer", token -> token.issuer("https://issuer.example"),
                "expired", token -> token.expirationTime(Date.from(Instant.now().minusSeconds(600))));
        for (Map.Entry<String, UnaryOperator<JWTClaimsSet.Builder>> testCase : invalidClaims.entrySet()) {
            provider.claims = testCase.getValue();
            assertThat(signIn(fixture.newBrowser()).statusCode())
                    .as(testCase.getKey())
                    .isEqualTo(401);
        }
        provider.claims =
                token -> token.audience(List.of("rollcall", "another")).claim("azp", "rollcall");
        assertThat(signIn(fixture.newBrowser()).statusCode()).isEqualTo(303);
        provider.signingKey = FakeOidcProvider.newKey();
        assertThat(signIn(fixture.newBrowser()).statusCode()).isEqualTo(401);
    }

    @Test
    void theTokenEndpointsDescription_isLoggedAsOneShortLine_withoutTheSecret() throws Exception {
        provider.secret = "the next secret";
        provider.clientErrorDescription =
                "AADSTS7000222: '" + FakeOidcProvider.SECRET + "' has expired.\r\nTrace \u001b[2J" + "x".repeat(5_000);

        HttpResponse<String> response = signIn(fixture.newBrowser());

        assertThat(response.body()).doesNotContain("AADSTS");
        assertThat(logLines())
                .filteredOn(line -> line.contains("invalid_client"))
                .singleElement()
                .asString()
                .contains("AADSTS7000222: '[redacted]' has expired.")
                .doesNotContain("\n", "\r", "\u001b")
                .hasSizeLessThan(700);
    }

    @Test
    void unusableKeys_doNotHideTheProvidersOtherKeys() throws Exception {
        provider.groups = List.of("admins");
        String unusable = """
                null, {"kty": "RSA", "kid": "a"}, {"kty": "EC", "kid": "b", "crv": "P-256", "x": "AA", "y": "AA"},
                {"kty": "RSA", "kid": "c", "n": "AQAB", "e": "AQAB", "use": "sig", "key_ops": ["encrypt"]},
                """;
        provider.editKeys = keys -> keys.replace("[{", "[" + unusable + "{\"x5c\": [\"AAAA\"],");

        assertThat(signInStatus(fixture.newBrowser())).isEqualTo(303);
        assertThat(logLines())
                .filteredOn(line -> line.startsWith("ignoring a signing key"))
                .hasSize(3);
    }

    @Test
    void aProvidersOnlyKey_needsNoKeyId() throws Exception {
        provider.groups = List.of("admins");
        provider.keyId = null;
        provider.editKeys = keys -> keys.replace("\"kid\"", "\"unknown\"");

        assertThat(signInStatus(fixture.newBrowser())).isEqualTo(303);
    }

    @Test
    void userInfo_suppliesMissingGroups_onlyForTheSameSubject() throws Exception {
        Browser anna = fixture.newBrowser();
        provider.userInfo = Map.of("sub", "4711", "groups", "admins");
        assertThat(signInStatus(anna)).isEqualTo(303);
        provider.userInfo = Map.of("sub", "another", "groups", "admins");
        assertThat(signInStatus(anna)).isEqualTo(401);
    }

    @Test
    void clientSecret_isSentInTheWayThatTheProviderAccepts() throws Exception {
        provider.groups = List.of("admins");
        provider.expectsSecretInBody = true;
        provider.advertisedMethods = "\"client_secret_post\", \"client_secret_basic\"";
        Browser anna = fixture.newBrowser();
        assertThat(List.of(signInStatus(anna), signInStatus(anna))).containsOnly(303);
        assertThat(provider.requests)
                .as("only the first sign-in tries both methods")
                .filteredOn("/token"::equals)
                .hasSize(3);
        provider.expectsSecretInBody = false;
        assertThat(signInStatus(anna))
                .as("after the client's registration has changed")
                .isEqualTo(303);

        provider.expectsSecretInBody = true;
        provider.advertisedMethods = "\"client_secret_post\"";
        provider.requests.clear();
        fixture.close();
        open(ROLES);
        assertThat(signInStatus(fixture.newBrowser())).isEqualTo(303);
        assertThat(provider.requests).containsOnlyOnce("/token");
    }

    @Test
    void aReplacedClientSecret_isUsedWithoutARestart_andAnUnusableFileKeepsThePreviousOne() throws Exception {
        provider.groups = List.of("admins");
        Path file = directory.resolve("client-secret");
        Browser anna = fixture.newBrowser();
        assertThat(signInStatus(anna)).isEqualTo(303);
        provider.secret = "the next secret";
        assertThat(signInStatus(anna)).isEqualTo(401);

        Files.writeString(file, provider.secret + "\n");
        assertThat(signInStatus(anna)).isEqualTo(303);

        Files.writeString(file, "");
        assertThat(signInStatus(anna)).isEqualTo(303);
        Files.delete(file);
        assertThat(signInStatus(anna)).isEqualTo(303);
        assertThat(logLines())
                .noneMatch(line -> line.contains(provider.secret))
                .filteredOn(line -> line.contains("previous secret"))
                .hasSize(2);
    }

    @Test
    void theBearerTokenOfASignInProxy_doesNotHideTheSession_butAnApiTokenDoes() throws Exception {
        Browser admin = fixture.signedIn();
        String path = "/api/v1/namespaces";
        assertThat(admin.get(path, "Authorization", "Bearer eyJh.eyJp.c2ln").statusCode())
                .isEqualTo(200);
        assertThat(admin.get(path, "Authorization", "Bearer rollcall_revoked").statusCode())
                .isEqualTo(401);
        assertThat(admin.sendJson("POST", path, "{}", "Authorization", "Bearer eyJh.eyJp.c2ln")
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void userWhoCopiesAnotherUsersName_cannotEvictThatUsersSession() throws Exception {
        provider.groups = List.of("alpha");
        Browser anna = fixture.newBrowser();
        signIn(anna);
        provider.claims = token -> token.subject("auth0|mallory\n");
        Browser mallory = fixture.newBrowser();
        for (int i = 0; i < 21; i++) { // More than the limits on sessions per user and on failed sign-ins.
            assertThat(signInStatus(mallory)).isEqualTo(303);
        }
        assertThat(anna.get("/").statusCode()).isEqualTo(200);
        assertThat(fixture.audit.entries()).last().isEqualTo("signed in: oidc/auth0|mallory%0a (anna) from 127.0.0.1");
    }

    @Test
    void forgedOrExpiredCookies_causeNoProviderRequest_andNoLogLine() throws Exception {
        Browser browser = fixture.newBrowser();
        Callback callback = authorize(browser);
        provider.requests.clear();
        String name = callback.cookie().substring(0, callback.cookie().indexOf('=') + 1);
        String unsigned = callback.cookie().substring(callback.cookie().indexOf('.') + 1);
        for (String forged : List.of(name + unsigned, name + "x." + unsigned, callback.cookie() + "x", name + ".")) {
            assertRefused(400, browser, callback.path(), forged);
        }
        fixture.advanceTime(Duration.ofMinutes(10));
        assertRefused(400, browser, callback.path(), callback.cookie());
        RawHttpClient raw = new RawHttpClient(fixture.certificates, fixture.console.port());
        assertThat(raw.request("GET", "/signin/oidc/callback?state=%zz&code=%", "Cookie: " + name + "%")
                        .status())
                .isEqualTo(400);
        assertThat(provider.requests).isEmpty();
        assertThat(raw.send("GET /signin/oidc HTTP/1.1\r\nHost: a%zz\r\nConnection: close\r\n\r\n")
                        .status())
                .isEqualTo(400);
        assertThat(logLines()).isEmpty();
    }

    @Test
    void failuresWithAGenuineCookie_areRateLimited_andTheirInputIsNotLogged() throws Exception {
        provider.groups = List.of("admins");
        Browser browser = fixture.newBrowser();
        Callback callback = authorize(browser);
        String path = callback.path().replaceFirst("code=[^&]+", "code=INVENTED");
        assertRefused(401, browser, path + "&error=INVENTED%0A&error_description=INVENTED", callback.cookie());
        for (int i = 1; i < 25; i++) {
            assertThat(browser.get(path, "Cookie", callback.cookie()).statusCode())
                    .isEqualTo(i < 20 ? 401 : 429);
        }
        assertThat(provider.requests).filteredOn("/token"::equals).hasSize(19);
        assertThat(logLines()).hasSize(20).noneMatch(line -> line.contains("INVENTED"));

        fixture.advanceTime(Duration.ofSeconds(1));
        assertThat(browser.get(callback.path(), "Cookie", callback.cookie()).statusCode())
                .isEqualTo(303);
    }

    @Test
    void discoveryRequestsToAFailingProvider_areRateLimited() {
        provider.failsDiscovery = true;
        Browser browser = fixture.newBrowser();
        for (int i = 0; i < 25; i++) {
            assertThat(browser.get("/signin/oidc").statusCode()).isEqualTo(i < 20 ? 502 : 429);
        }
        assertThat(provider.requests).hasSize(20);
        assertThat(logLines()).hasSize(20);
    }

    @Test
    void callback_worksAtAnotherGatewayThatSharesTheStore() throws Exception {
        provider.groups = List.of("admins");
        provider.supportsSignOut = false;
        externalUrl = Optional.of(URI.create("https://console.example"));
        fixture.close();
        open(ROLES);
        Callback callback = followToProvider(fixture.newBrowser().get("/signin/oidc?redirected=true"));
        fixture.close();
        open(ROLES);
        Browser anna = fixture.newBrowser();
        assertThat(anna.get(callback.path(), "Cookie", callback.cookie()).statusCode())
                .isEqualTo(303);
        assertThat(anna.post("/signout", Map.of("csrf", anna.csrf())).headers().firstValue("Location"))
                .hasValue("/signin");
    }

    @Test
    void signIn_worksAfterTheStoreIsRestoredToATimeBeforeTheCookieKeyExisted() throws Exception {
        provider.groups = List.of("admins");
        assertThat(signInStatus(fixture.newBrowser())).isEqualTo(303);
        store.put(RecordStore.Kind.COOKIE_KEY, "oidc", null);
        store.notifyListeners();
        assertThat(signInStatus(fixture.newBrowser())).isEqualTo(303);
    }

    @Test
    void abandonedAttempts_doNotAccumulateInTheBrowser() throws Exception {
        Browser browser = fixture.newBrowser();
        List<String> cookies = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            cookies.add(authorize(browser).cookie());
            fixture.advanceTime(Duration.ofSeconds(1));
        }
        HttpResponse<String> sixth = browser.get("/signin/oidc", "Cookie", String.join("; ", cookies));
        assertThat(sixth.headers().allValues("Set-Cookie"))
                .filteredOn(header -> header.contains("Expires=Thu, 01 Jan 1970"))
                .singleElement()
                .asString()
                .startsWith(cookies.getFirst().substring(0, cookies.getFirst().indexOf('=')) + "=;");
    }

    @Test
    void externalUrl_isUsedForRedirectsAndOriginChecks() throws Exception {
        provider.groups = List.of("admins");
        externalUrl = Optional.of(URI.create("https://console.example"));
        fixture.close();
        open(ROLES);
        Browser anna = fixture.newBrowser();
        String start = "/signin/oidc?next=%2Faccount&redirected=true";
        assertThat(anna.get("/signin/oidc?next=/account").headers().firstValue("Location"))
                .hasValue("https://console.example" + start);
        HttpResponse<String> redirect = anna.get(start);
        assertThat(URI.create(redirect.headers().firstValue("Location").orElseThrow())
                        .getQuery())
                .contains("redirect_uri=https://console.example/signin/oidc/callback");
        Callback callback = followToProvider(redirect);
        anna.get(callback.path(), "Cookie", callback.cookie());

        Map<String, String> form = Map.of("csrf", anna.csrf());
        assertThat(anna.post("/signout", form, "Origin", "https://other.example")
                        .statusCode())
                .isEqualTo(403);
        assertThat(anna.post("/signout", form, "Origin", "https://console.example")
                        .body())
                .contains(
                        provider.address() + "/sign-out?",
                        "post_logout_redirect_uri=https%3A%2F%2Fconsole.example%2Fsignin");
        assertThat(anna.get("/").headers().firstValue("Location")).hasValue("/signin?next=%2F");
    }

    @Test
    void session_survivesARestart_butNotAChangeOfRoles() throws Exception {
        provider.groups = List.of("developers");
        Browser anna = fixture.newBrowser();
        signIn(anna);
        for (Map.Entry<String, Integer> next :
                List.of(Map.entry(ROLES, 200), Map.entry("developers=viewer:alpha", 303))) {
            fixture.close();
            open(next.getKey());
            Browser returning = fixture.newBrowser();
            returning.setCookie(anna.cookie());
            assertThat(returning.get("/").statusCode()).isEqualTo(next.getValue());
        }
    }

    /**
     * Verifies that the configured CA is used for every request to the provider, including the request for its signing
     * keys (JWKS).
     */
    @Test
    void privateCa_isTrustedForTheProvider_onlyIfConfigured() throws Exception {
        provider.close();
        provider = FakeOidcProvider.withTls(fixture.certificates.tls());
        provider.groups = List.of("developers");

        fixture.close();
        open(ROLES, Map.of("oidc-ca", fixture.certificates.chain().toString()));
        assertThat(signIn(fixture.newBrowser()).statusCode()).isEqualTo(303);

        OidcClient untrustingClient = new OidcClient(provider.settings(ServerTrust.JVM_DEFAULT, ROLES));
        SignInAttempt attempt = SignInAttempt.begin(new SecureRandom(), "browser", Instant.now(), "/");
        assertThatThrownBy(() -> untrustingClient.authorizationUri(URI.create("https://localhost"), attempt))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(
                        "issued the server's certificate; set oidc-ca to the file that contains the server's CA");
    }

    @Test
    void passwordSignIn_worksWhileTheProviderIsDown() throws Exception {
        provider.close();
        HttpResponse<String> response = fixture.newBrowser().get("/signin/oidc");
        assertThat(response.statusCode()).isEqualTo(502);
        assertThat(response.body()).contains("The OIDC provider is not responding", "name=\"password\"");
        assertThat(fixture.signedIn().get("/").statusCode()).isEqualTo(200);
    }

    @Test
    void metadataThatIsTooLarge_orOfAnotherIssuer_isRefused() {
        Browser browser = fixture.newBrowser();
        provider.editMetadata = metadata -> metadata + " ".repeat(300 << 10);
        assertThat(browser.get("/signin/oidc").statusCode()).isEqualTo(502);
        provider.editMetadata = metadata -> metadata.replaceFirst("127.0.0.1", "other.example");
        assertThat(browser.get("/signin/oidc").statusCode()).isEqualTo(502);
        assertThat(log.list.toString()).contains("262144 exceeded", "names another issuer");

        provider.editMetadata = metadata -> metadata;
        assertThat(browser.get("/signin/oidc").statusCode()).isEqualTo(303);
    }
}
