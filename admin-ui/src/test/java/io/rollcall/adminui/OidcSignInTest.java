package io.rollcall.adminui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import io.rollcall.adminui.oidc.OidcClient;
import io.rollcall.adminui.oidc.OidcSettings;
import io.rollcall.adminui.oidc.SignInAttempt;
import io.rollcall.pem.Pem;
import io.rollcall.tls.ServerTrust;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests sign-in through an OIDC provider, including invalid callbacks and ID tokens, which the console must refuse. */
class OidcSignInTest {
    private static final String ROLES =
            "admins=administrator, developers=operator:alpha, developers=viewer:beta, alpha=viewer:alpha";

    @TempDir
    private Path directory;

    private final FakeConsoleStore store = new FakeConsoleStore();
    private FakeOidcProvider provider;
    private ConsoleFixture fixture;

    @BeforeEach
    void start() throws Exception {
        provider = new FakeOidcProvider();
        ConsoleFixture.withAdministrator(directory);
        open(ROLES);
    }

    private void open(String roles) throws Exception {
        open(provider.settings(ServerTrust.JVM_DEFAULT, roles));
    }

    private void open(OidcSettings settings) throws Exception {
        fixture = new ConsoleFixture(
                directory, ConsoleFixture.changesOnlyTimings(10), store, new TestClock(), Optional.of(settings));
        fixture.backend.putNamespace("alpha", 1, List.of(FakeBackend.leader(1)));
        fixture.backend.putNamespace("beta", 1, List.of(FakeBackend.leader(6)));
        fixture.backend.putNamespace("gamma", 1, List.of(FakeBackend.leader(9)));
    }

    @AfterEach
    void stop() {
        fixture.close();
        provider.close();
    }

    /**
     * The browser's state when the OIDC provider redirects the browser back to the console. {@code cookie} identifies
     * the sign-in attempt, and {@code path} is the callback path with its query string.
     */
    private record Callback(String cookie, String path) {}

    private Callback authorize(Browser browser) throws IOException, InterruptedException {
        HttpResponse<String> redirect = browser.get("/signin/oidc?next=/namespaces/alpha");
        assertThat(redirect.statusCode()).isEqualTo(303);
        String cookie = redirect.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie)
                .startsWith("__Host-rollcall-oidc=")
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

    @Test
    void groups_grantTheUnionOfTheirRoles() throws Exception {
        provider.groups = List.of("developers", "unmapped");
        Browser anna = fixture.newBrowser();
        HttpResponse<String> response = signIn(anna);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Refresh")).hasValue("0; url=/namespaces/alpha");

        assertThat(anna.get("/account").body())
                .contains("issuer/anna", "operator of alpha; viewer of beta")
                .doesNotContain("Change password", "gamma");
        assertThat(anna.get("/namespaces/gamma").statusCode()).isEqualTo(404);
        assertThat(anna.get("/accounts").statusCode()).isEqualTo(403);
        assertThat(fixture.audit.entries()).contains("signed in: issuer/anna from 127.0.0.1");
        assertThat(fixture.newBrowser().get("/signin").body()).contains("/signin/oidc?next=/");
    }

    @Test
    void userWithoutARole_isRefused() throws Exception {
        provider.groups = List.of("unmapped");
        Browser anna = fixture.newBrowser();
        HttpResponse<String> response = signIn(anna);
        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("None of your groups");
        assertThat(anna.get("/").statusCode()).isEqualTo(303);
        assertThat(fixture.audit.entries()).last().isEqualTo("sign-in refused: issuer/anna from 127.0.0.1: NO_ROLE");
    }

    @Test
    void foreignOrReplayedCallbacks_areRefused() throws Exception {
        provider.groups = List.of("admins");
        Browser victim = fixture.newBrowser();
        Callback attackerCallback = authorize(fixture.newBrowser());
        Callback victimCallback = authorize(victim);

        assertThat(victim.get(attackerCallback.path()).statusCode()).isEqualTo(400);
        assertRefused(victim, attackerCallback.path(), victimCallback.cookie());
        // A callback that combines the attacker's authorization code with the victim's state parameter must be refused,
        // because the code does not match the victim's PKCE verifier.
        String state = victimCallback.path().substring(victimCallback.path().indexOf("state="));
        String code =
                attackerCallback.path().substring(0, attackerCallback.path().indexOf("state="));
        assertRefused(victim, code + state, victimCallback.cookie());

        assertThat(victim.get(victimCallback.path(), "Cookie", victimCallback.cookie())
                        .statusCode())
                .isEqualTo(200);
        assertRefused(fixture.newBrowser(), victimCallback.path(), victimCallback.cookie());
    }

    private void assertRefused(Browser browser, String path, String cookie) {
        assertThat(browser.get(path, "Cookie", cookie).statusCode()).isEqualTo(401);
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
                "issuer", token -> token.issuer("https://issuer.example"),
                "expired", token -> token.expirationTime(Date.from(Instant.now().minusSeconds(600))));
        for (Map.Entry<String, UnaryOperator<JWTClaimsSet.Builder>> testCase : invalidClaims.entrySet()) {
            provider.claims = testCase.getValue();
            assertThat(signIn(fixture.newBrowser()).statusCode())
                    .as(testCase.getKey())
                    .isEqualTo(401);
        }
        provider.claims = UnaryOperator.identity();
        provider.signingKey = FakeOidcProvider.newKey();
        assertThat(signIn(fixture.newBrowser()).statusCode()).isEqualTo(401);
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
        ServerTrust privateCa =
                ServerTrust.in("ca.pem", Pem.certificates(Files.readAllBytes(fixture.certificates.chain())));
        fixture.close();
        open(provider.settings(privateCa, ROLES));
        assertThat(signIn(fixture.newBrowser()).statusCode()).isEqualTo(200);

        OidcClient untrustingClient = new OidcClient(provider.settings(ServerTrust.JVM_DEFAULT, ROLES));
        SignInAttempt attempt = SignInAttempt.begin(new SecureRandom(), "/");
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
}
