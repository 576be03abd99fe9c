package io.rollcall.systemtests.harness;

import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.Checkout;
import java.io.IOException;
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
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs a real Keycloak server with the realm {@code office}. */
public final class Keycloak {
    /**
     * The directory into which the build unpacks Keycloak. This directory exists only in runs of
     * {@code scripts/test --all}.
     */
    private static final Path DISTRIBUTION = Checkout.path("gateway-server/system-tests/target/keycloak");

    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    private Keycloak() {}

    /**
     * Starts Keycloak from a fresh copy of the distribution, because Keycloak stores its realms in its installation
     * directory.
     */
    public static ChildProcess start(Path dir, int port, Credential identity, String realmJson) throws IOException {
        Path home = dir.resolve("keycloak");
        try (Stream<Path> versions = Files.list(DISTRIBUTION)) {
            copy(versions.findFirst().orElseThrow(), home);
        }
        Path realm = Files.createDirectories(home.resolve("data/import")).resolve("office.json");
        Files.writeString(realm, realmJson);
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

    public static void awaitReady(ChildProcess keycloak, Path ca, URI address)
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
}
