package io.rollcall.adminui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jwt.JWTClaimsSet;
import io.rollcall.adminui.oidc.IssuerClient;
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

/** Who gets in through an OpenID Connect issuer, and which answers of it are worth nothing. */
class IssuerSignInTest {
    private static final String ROLES =
            "admins=administrator, makers=operator:alpha, makers=viewer:beta, alpha=viewer:alpha";

    @TempDir
    private Path directory;

    private final RememberingStore store = new RememberingStore();
    private SmallIssuer issuer;
    private ConsoleFixture fixture;

    @BeforeEach
    void start() throws Exception {
        issuer = new SmallIssuer();
        ConsoleFixture.withAdministrator(directory);
        open(ROLES);
    }

    private void open(String roles) throws Exception {
        open(issuer.settings(ServerTrust.OF_THE_JVM, roles));
    }

    private void open(OidcSettings settings) throws Exception {
        fixture =
                new ConsoleFixture(directory, ConsoleFixture.quiet(10), store, new TestClock(), Optional.of(settings));
        fixture.backend.found("alpha", 1, List.of(FakeBackend.leader(1)));
        fixture.backend.found("beta", 1, List.of(FakeBackend.leader(6)));
        fixture.backend.found("gamma", 1, List.of(FakeBackend.leader(9)));
    }

    @AfterEach
    void stop() {
        fixture.close();
        issuer.close();
    }

    /** What a browser holds after the issuer has sent it back. */
    private record Return(String cookie, String path) {}

    private Return throughTheIssuer(Browser browser) throws IOException, InterruptedException {
        HttpResponse<String> left = browser.get("/signin/issuer?next=/namespaces/alpha");
        assertThat(left.statusCode()).isEqualTo(303);
        String cookie = left.headers().firstValue("Set-Cookie").orElseThrow();
        assertThat(cookie)
                .startsWith("__Host-rollcall-issuer=")
                .containsIgnoringCase("; HttpOnly")
                .containsIgnoringCase("; Secure")
                .containsIgnoringCase("; SameSite=Lax");
        URI there = URI.create(left.headers().firstValue("Location").orElseThrow());
        assertThat(there.getQuery()).contains("code_challenge_method=S256", "response_type=code", "scope=openid");
        HttpResponse<String> sentBack = HttpClient.newBuilder()
                .sslContext(fixture.certificates.tls())
                .build()
                .send(HttpRequest.newBuilder(there).build(), HttpResponse.BodyHandlers.ofString());
        URI back = URI.create(sentBack.headers().firstValue("Location").orElseThrow());
        return new Return(cookie.substring(0, cookie.indexOf(';')), back.getRawPath() + "?" + back.getRawQuery());
    }

    private HttpResponse<String> signIn(Browser browser) throws IOException, InterruptedException {
        Return back = throughTheIssuer(browser);
        return browser.get(back.path(), "Cookie", back.cookie());
    }

    @Test
    void groups_giveTheirRolesTogether_andNothingElse() throws Exception {
        issuer.groups = List.of("makers", "strangers");
        Browser anna = fixture.stranger();
        HttpResponse<String> answer = signIn(anna);
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("Refresh")).hasValue("0; url=/namespaces/alpha");

        assertThat(anna.get("/account").body())
                .contains("issuer/anna", "operator of alpha; viewer of beta")
                .doesNotContain("Change your password", "gamma");
        assertThat(anna.get("/namespaces/gamma").statusCode()).isEqualTo(404);
        assertThat(anna.get("/accounts").statusCode()).isEqualTo(403);
        assertThat(fixture.audit.told()).contains("signed in: issuer/anna from 127.0.0.1");
        assertThat(fixture.stranger().get("/signin").body()).contains("/signin/issuer?next=/");
    }

    @Test
    void withoutARole_nobodyGetsIn() throws Exception {
        issuer.groups = List.of("strangers");
        Browser anna = fixture.stranger();
        HttpResponse<String> answer = signIn(anna);
        assertThat(answer.statusCode()).isEqualTo(403);
        assertThat(answer.body()).contains("None of your groups");
        assertThat(anna.get("/").statusCode()).isEqualTo(303);
        assertThat(fixture.audit.told()).last().isEqualTo("sign-in refused: issuer/anna from 127.0.0.1: NO_ROLE");
    }

    @Test
    void answersOfOthers_areWorthNothing() throws Exception {
        issuer.groups = List.of("admins");
        Browser victim = fixture.stranger();
        Return attackers = throughTheIssuer(fixture.stranger());
        Return own = throughTheIssuer(victim);

        assertThat(victim.get(attackers.path()).statusCode()).isEqualTo(400);
        assertRefused(victim, attackers.path(), own.cookie());
        // Not even with the right state: the code was asked for with another verifier.
        String state = own.path().substring(own.path().indexOf("state="));
        String code = attackers.path().substring(0, attackers.path().indexOf("state="));
        assertRefused(victim, code + state, own.cookie());

        assertThat(victim.get(own.path(), "Cookie", own.cookie()).statusCode()).isEqualTo(200);
        assertRefused(fixture.stranger(), own.path(), own.cookie());
    }

    private void assertRefused(Browser browser, String path, String cookie) {
        assertThat(browser.get(path, "Cookie", cookie).statusCode()).isEqualTo(401);
        assertThat(browser.cookie()).isEmpty();
        assertThat(fixture.audit.told()).last().isEqualTo("sign-in refused:  from 127.0.0.1: ISSUER_REFUSED");
    }

    @Test
    void tokensThatAreNotForThisSignIn_areRefused() throws Exception {
        issuer.groups = List.of("admins");
        Map<String, UnaryOperator<JWTClaimsSet.Builder>> wrong = Map.of(
                "nonce", token -> token.claim("nonce", "another"),
                "no nonce", token -> token.claim("nonce", null),
                "audience", token -> token.audience("another"),
                "issuer", token -> token.issuer("https://issuer.example"),
                "ended", token -> token.expirationTime(Date.from(Instant.now().minusSeconds(600))));
        for (Map.Entry<String, UnaryOperator<JWTClaimsSet.Builder>> one : wrong.entrySet()) {
            issuer.claims = one.getValue();
            assertThat(signIn(fixture.stranger()).statusCode()).as(one.getKey()).isEqualTo(401);
        }
        issuer.claims = UnaryOperator.identity();
        issuer.signingKey = SmallIssuer.newKey();
        assertThat(signIn(fixture.stranger()).statusCode()).isEqualTo(401);
    }

    @Test
    void session_outlivesARestart_butNotAChangeOfRoles() throws Exception {
        issuer.groups = List.of("makers");
        Browser anna = fixture.stranger();
        signIn(anna);
        for (Map.Entry<String, Integer> next : List.of(Map.entry(ROLES, 200), Map.entry("makers=viewer:alpha", 303))) {
            fixture.close();
            open(next.getKey());
            Browser returning = fixture.stranger();
            returning.setCookie(anna.cookie());
            assertThat(returning.get("/").statusCode()).isEqualTo(next.getValue());
        }
    }

    /** Planted bug: the key set was fetched with the JVM's CAs. */
    @Test
    void aPrivateCa_vouchesForTheIssuersServer_whereItIsNamed() throws Exception {
        issuer.close();
        issuer = SmallIssuer.withTls(fixture.certificates.tls());
        issuer.groups = List.of("makers");
        ServerTrust own = ServerTrust.in("ca.pem", Pem.certificates(Files.readAllBytes(fixture.certificates.chain())));
        fixture.close();
        open(issuer.settings(own, ROLES));
        assertThat(signIn(fixture.stranger()).statusCode()).isEqualTo(200);

        IssuerClient withoutIt = new IssuerClient(issuer.settings(ServerTrust.OF_THE_JVM, ROLES));
        SignInAttempt attempt = SignInAttempt.begin(new SecureRandom(), "/");
        assertThatThrownBy(() -> withoutIt.signInPage(URI.create("https://localhost"), attempt))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("vouches for its server's certificate; oidc-ca names the file of its CA");
    }

    @Test
    void whileTheIssuerIsAway_passwordsStillOpenTheConsole() throws Exception {
        issuer.close();
        HttpResponse<String> answer = fixture.stranger().get("/signin/issuer");
        assertThat(answer.statusCode()).isEqualTo(502);
        assertThat(answer.body()).contains("The issuer does not answer", "name=\"password\"");
        assertThat(fixture.signedIn().get("/").statusCode()).isEqualTo(200);
    }
}
