package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.testing.TestPorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the failures that need no gateway. {@code AdminApiIT} tests the others. */
class AdminClientTest {

    private static final String VALID = "{\"url\": \"https://example.org:8443\", \"token\": \"rollcall_secret\"}";

    @TempDir
    private Path dir;

    @Test
    void theUsersFile_takesPrecedenceOverTheSystems() throws IOException {
        assertThat(AdminFile.defaultPaths(Map.of("HOME", "/home/ana", "XDG_CONFIG_HOME", "")))
                .map(Path::toString)
                .containsExactly("/home/ana/.config/rollcall/admin.json", "/etc/rollcall/admin.json");
        assertThat(AdminFile.defaultPaths(Map.of("XDG_CONFIG_HOME", "/x")).get(0))
                .hasToString("/x/rollcall/admin.json");

        Path missing = dir.resolve("missing");
        Path first = Files.writeString(dir.resolve("first"), VALID);
        assertThat(AdminFile.readFirst(List.of(missing, first, dir)).path()).isEqualTo(first);
        assertThatThrownBy(() -> AdminFile.readFirst(List.of(missing)))
                .hasMessageContainingAll(missing.toString(), "rollcall-gateway init");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"rollcall_secret\" | rollcall_secret | not valid JSON",
                "_secret | _secret\\nx | token: missing or malformed",
                "https: | http: | url: missing or malformed",
                ":8443 | :8443/api/v1 | url: missing or malformed",
                "token | tokn | only the fields url, ca and token",
                "} | ', \"ca\": \"ca.pem\"}' | not a file name"
            })
    void anInvalidFile_isRefused_withoutQuotingTheToken(String valid, String invalid, String message)
            throws IOException {
        Path file = Files.writeString(dir.resolve("admin.json"), VALID.replace(valid, invalid));

        assertThatThrownBy(() -> AdminFile.readFirst(List.of(file)))
                .isInstanceOf(AdminException.class)
                .hasMessageContainingAll(file.toString(), message)
                .hasMessageNotContaining("secret");
    }

    @Test
    void aRefusedConnectionOrAClosedHandshake_isRetried_butASentRequestIsNot() throws Exception {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        int port = TestPorts.reserve();
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=CA"), Clock.systemUTC());
        List<X509Certificate> trusted = List.of(ca.credential().certificate());
        AdminFile file = new AdminFile(Path.of("admin.json"), "https://127.0.0.1:" + port, trusted, null, "token");
        AtomicInteger pauses = new AtomicInteger();
        // A host that is gone makes each attempt slow, which must not multiply the wait.
        for (int secondsPerAttempt : List.of(1, 5)) {
            pauses.set(0);
            LongSupplier clock = () -> Duration.ofSeconds(secondsPerAttempt).toNanos() * pauses.get();
            assertThatThrownBy(() -> new AdminClient(file, pauses::set, clock, new Output()).get("/namespaces"))
                    .hasMessageContaining("start the gateway");
            assertThat(Duration.ofNanos(clock.getAsLong())).isEqualTo(AdminClient.RETRY_TIMEOUT);
        }

        // Each server reads one byte: the plain one from the TLS handshake, and the TLS one from the request.
        Iterator<ServerSocketFactory> servers = List.of(
                        ServerSocketFactory.getDefault(),
                        tlsServer(ca.certificate(CertificateSpec.server("CN=gateway"))))
                .iterator();
        AdminClient client = new AdminClient(
                file,
                failures -> {
                    pauses.set(failures);
                    if (failures >= 2) {
                        closeOneConnection(servers.next(), loopback, port);
                    }
                },
                () -> 0,
                new Output());
        assertThatThrownBy(() -> client.send("POST", "/namespaces", Map.of()))
                .isInstanceOf(AdminException.class)
                .hasMessageContaining("may have been applied");
        assertThat(pauses).hasValue(3);
    }

    @Test
    void theHandshake_offersHttp1_soThatALoadBalancerCanSelectTheConsole() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            FutureTask<byte[]> clientHello = new FutureTask<>(() -> {
                try (Socket connection = server.accept()) {
                    DataInputStream record = new DataInputStream(connection.getInputStream());
                    record.skipNBytes(3); // The type and the version precede the length (RFC 8446 §5.1).
                    return record.readNBytes(record.readUnsignedShort());
                }
            });
            new Thread(clientHello).start();
            String url = "https://127.0.0.1:" + server.getLocalPort();
            AdminFile file = new AdminFile(Path.of("admin.json"), url, List.of(), null, "token");
            AtomicLong nanos = new AtomicLong();
            LongSupplier noTimeToRetry = () -> nanos.addAndGet(AdminClient.RETRY_TIMEOUT.toNanos());
            AdminClient client = new AdminClient(file, failures -> {}, noTimeToRetry, new Output());

            assertThatThrownBy(() -> client.send("POST", "/namespaces", Map.of()))
                    .isInstanceOf(AdminException.class);
            assertThat(clientHello.get()).asString(StandardCharsets.ISO_8859_1).contains("http/1.1");
        }
    }

    private static ServerSocketFactory tlsServer(Credential credential) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("server", credential.key(), new char[0], new Certificate[] {credential.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return tls.getServerSocketFactory();
    }

    private static void closeOneConnection(ServerSocketFactory factory, InetAddress address, int port) {
        try {
            ServerSocket server = factory.createServerSocket(port, 1, address);
            new Thread(() -> {
                        try (Socket connection = server.accept()) {
                            server.close(); // The next server needs the port as soon as the connection closes.
                            connection.getInputStream().read();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
