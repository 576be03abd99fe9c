package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.devcerts.CertificateIssuer;
import io.rollcall.devcerts.CertificateSpec;
import io.rollcall.devcerts.Credential;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Tenancy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** People of a real Keycloak, whose server has a private CA, sign in to the console on Keycloak's own pages. */
@Tag("long")
@Tag("browser")
class KeycloakIT {
    /** Where the build unpacks it, for {@code scripts/test --all} alone. */
    private static final Path PROGRAM = Checkout.path("gateway-server/system-tests/target/keycloak");

    private static final Duration START = Duration.ofMinutes(10);
    private static final String SECRET = "known to both";

    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @TempDir
    private Path dir;

    @Test
    void aMemberOfAGroup_signsInOnKeycloaksPages_withTheGroupsRole() throws Exception {
        int port = freePort();
        String issuer = "https://localhost:" + port + "/realms/office";
        CertificateIssuer office = Tenancy.newAuthority("office");
        Path ca = Files.writeString(
                dir.resolve("office-ca.pem"), office.credential().certificatePem());
        Path secret = Files.writeString(dir.resolve("secret"), SECRET + "\n");
        try (InProcessGateway gateway = InProcessGateway.start(
                        dir,
                        "--oidc-issuer",
                        issuer,
                        "--oidc-ca",
                        ca.toString(),
                        "--oidc-client-secret",
                        secret.toString(),
                        "--oidc-roles",
                        "makers=operator:alpha");
                ChildProcess keycloak =
                        keycloak(port, office.certificate(CertificateSpec.server("CN=login")), gateway.console())) {
            try {
                awaitAnswer(keycloak, ca, URI.create(issuer + "/.well-known/openid-configuration"));
                signIn(BROWSER.tab(ColorScheme.LIGHT, 1440), gateway.console());
            } finally {
                keycloak.terminate(); // its start script passes on this signal alone
            }
        }
    }

    private static void signIn(Page page, String console) {
        page.navigate(console + "/account");
        page.click("a[href^='/signin/issuer']");
        page.fill("#username", "anna");
        page.fill("#password", "a password of the office");
        page.click("#kc-login");
        page.waitForURL(Pattern.compile("^" + Pattern.quote(console) + "/account$"));
        assertThat(page.textContent("main")).contains("issuer/anna", "operator of alpha");
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** It keeps its realm in its own directory, so each run has a copy. */
    private ChildProcess keycloak(int port, Credential identity, String console) throws IOException {
        Path home = dir.resolve("keycloak");
        try (Stream<Path> versions = Files.list(PROGRAM)) {
            copy(versions.findFirst().orElseThrow(), home);
        }
        Path realm = Files.createDirectories(home.resolve("data/import")).resolve("office.json");
        Files.writeString(realm, REALM.formatted(SECRET, console));
        Path certificate = Files.writeString(dir.resolve("login-cert.pem"), identity.certificatePem());
        Path key = Files.writeString(dir.resolve("login-key.pem"), identity.keyPem());
        return ChildProcess.command(
                List.of(
                        "bash",
                        home.resolve("bin/kc.sh").toString(),
                        "start-dev",
                        "--http-host=127.0.0.1",
                        "--http-enabled=false",
                        "--https-port=" + port,
                        "--https-certificate-file=" + certificate,
                        "--https-certificate-key-file=" + key,
                        "--import-realm"),
                Map.of("JAVA_HOME", System.getProperty("java.home")));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
    }

    private static void awaitAnswer(ChildProcess keycloak, Path ca, URI address)
            throws IOException, GeneralSecurityException {
        HttpClient http =
                HttpClient.newBuilder().sslContext(ConsoleHttp.trusting(ca)).build();
        Awaitility.await("Keycloak")
                .atMost(START)
                .pollInterval(Duration.ofSeconds(1))
                .failFast("Keycloak has ended", () -> !keycloak.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> http.send(HttpRequest.newBuilder(address).build(), BodyHandlers.discarding())
                                .statusCode()
                        == 200);
    }

    private static final String REALM = """
            {"realm": "office", "enabled": true, "sslRequired": "none",
             "groups": [{"name": "makers"}],
             "users": [{"username": "anna", "enabled": true, "email": "anna@office.example", "emailVerified": true,
               "firstName": "Anna", "lastName": "Miller", "groups": ["/makers"],
               "credentials": [{"type": "password", "value": "a password of the office"}]}],
             "clients": [{"clientId": "rollcall", "enabled": true, "publicClient": false, "secret": "%1$s",
               "standardFlowEnabled": true, "redirectUris": ["%2$s/signin/issuer/answer"],
               "attributes": {"pkce.code.challenge.method": "S256"},
               "protocolMappers": [{"name": "groups", "protocol": "openid-connect",
                 "protocolMapper": "oidc-group-membership-mapper",
                 "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "true"}}]}]}
            """;
}
