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
import io.rollcall.systemtests.harness.TenantFiles;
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

/**
 * Tests console sign-in through the login page of a real Keycloak server. Keycloak's certificate is issued by a private
 * CA.
 */
@Tag("long")
@Tag("browser")
class KeycloakIT {
    /**
     * The directory into which the build unpacks Keycloak. This directory exists only in runs of
     * {@code scripts/test --all}.
     */
    private static final Path DISTRIBUTION = Checkout.path("gateway-server/system-tests/target/keycloak");

    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
    private static final String SECRET = "test client secret";

    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @TempDir
    private Path dir;

    @Test
    void aGroupMember_signsInThroughKeycloak_andGetsTheGroupsRole() throws Exception {
        int port = freePort();
        String issuer = "https://localhost:" + port + "/realms/office";
        CertificateIssuer office = TenantFiles.newAuthority("office");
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
                        "developers=operator:alpha");
                ChildProcess keycloak = startKeycloak(
                        port, office.certificate(CertificateSpec.server("CN=login")), gateway.consoleUrl())) {
            try {
                awaitReady(keycloak, ca, URI.create(issuer + "/.well-known/openid-configuration"));
                signIn(BROWSER.tab(ColorScheme.LIGHT, 1440), gateway.consoleUrl());
            } finally {
                keycloak.terminate(); // Stop with SIGTERM, which Keycloak's start script forwards to the server.
                // SIGKILL would stop only the script.
            }
        }
    }

    private static void signIn(Page page, String console) {
        page.navigate(console + "/account");
        page.click("a[href^='/signin/oidc']");
        page.fill("#username", "anna");
        page.fill("#password", "the test user password");
        page.click("#kc-login");
        page.waitForURL(Pattern.compile("^" + Pattern.quote(console) + "/account$"));
        assertThat(page.textContent("main")).contains("issuer/anna", "operator of alpha");
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /**
     * Starts Keycloak from a fresh copy of the distribution, because Keycloak stores its realms in its installation
     * directory.
     */
    private ChildProcess startKeycloak(int port, Credential identity, String console) throws IOException {
        Path home = dir.resolve("keycloak");
        try (Stream<Path> versions = Files.list(DISTRIBUTION)) {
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

    private static void awaitReady(ChildProcess keycloak, Path ca, URI address)
            throws IOException, GeneralSecurityException {
        HttpClient http =
                HttpClient.newBuilder().sslContext(ConsoleHttp.trusting(ca)).build();
        Awaitility.await("Keycloak")
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast("Keycloak has exited", () -> !keycloak.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> http.send(HttpRequest.newBuilder(address).build(), BodyHandlers.discarding())
                                .statusCode()
                        == 200);
    }

    private static final String REALM = """
            {"realm": "office", "enabled": true, "sslRequired": "none",
             "groups": [{"name": "developers"}],
             "users": [{"username": "anna", "enabled": true, "email": "anna@office.example", "emailVerified": true,
               "firstName": "Anna", "lastName": "Miller", "groups": ["/developers"],
               "credentials": [{"type": "password", "value": "the test user password"}]}],
             "clients": [{"clientId": "rollcall", "enabled": true, "publicClient": false, "secret": "%1$s",
               "standardFlowEnabled": true, "redirectUris": ["%2$s/signin/oidc/callback"],
               "attributes": {"pkce.code.challenge.method": "S256"},
               "protocolMappers": [{"name": "groups", "protocol": "openid-connect",
                 "protocolMapper": "oidc-group-membership-mapper",
                 "config": {"claim.name": "groups", "full.path": "false", "id.token.claim": "true"}}]}]}
            """;
}
