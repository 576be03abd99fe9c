package io.rollcall.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.admin.NamespaceTypes.ComparisonResult;
import io.rollcall.admin.NamespaceTypes.NamespaceList;
import io.rollcall.admin.Request;
import io.rollcall.cli.Main;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.Json;
import io.rollcall.cli.output.Output;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.pem.Pem;
import io.rollcall.process.Build;
import io.rollcall.testing.TestPorts;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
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
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the failures that need no gateway. {@code AdminApiIT} tests the others. */
class AdminClientTest {

    private static final String VALID = "{\"url\": \"https://example.org:8443\", \"token\": \"rollcall_secret\"}";
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @TempDir
    private Path dir;

    @Test
    void theUsersFile_takesPrecedenceOverTheSystems() throws IOException {
        assertThat(AdminFile.defaultPaths(Map.of("HOME", "/home/ana", "XDG_CONFIG_HOME", "")))
                .map(Path::toString)
                .containsExactly("/home/ana/.config/rollcall/admin.json", "/etc/rollcall/admin.json");
        assertThat(AdminFile.defaultPaths(Map.of("XDG_CONFIG_HOME", "/x")).getFirst())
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
            assertThatThrownBy(() -> new AdminClient(file, TIMEOUT, _ -> pauses.incrementAndGet(), clock, output())
                            .get("/namespaces", NamespaceList.class))
                    .hasMessageContaining("start the gateway");
            assertThat(Duration.ofNanos(clock.getAsLong())).isEqualTo(TIMEOUT);
        }

        // Each server reads one byte: the plain one from the TLS handshake, and the TLS one from the request.
        Iterator<ServerSocketFactory> servers = List.of(
                        ServerSocketFactory.getDefault(),
                        tlsServer(ca.certificate(CertificateSpec.server("CN=gateway"))))
                .iterator();
        pauses.set(0);
        AdminClient client = new AdminClient(
                file,
                TIMEOUT,
                _ -> {
                    if (pauses.incrementAndGet() >= 2) {
                        closeOneConnection(servers.next(), loopback, port);
                    }
                },
                () -> 0,
                output());
        assertThatThrownBy(() -> client.send("POST", "/namespaces", new Request.Empty()))
                .isInstanceOf(AdminException.class)
                .hasMessageContaining("may have been applied");
        assertThat(pauses).hasValue(3);
    }

    /** Each connection answers two requests, and is then closed without notice, as by a gateway that is killed. */
    @ParameterizedTest
    @Tag("e2e")
    @CsvSource({
        "GET,  0,   keep-alive, 1 1 2",
        "POST, 0,   keep-alive, 1 1 outcome_unknown",
        "POST, 600, keep-alive, 1 2 3",
        "POST, 0,   close,      1 2 3"
    })
    void aConnection_isReusedBriefly_andOnlyAReadIsRepeatedIfItHasClosed(
            String method, long pauseMillis, String header, String expected) throws Exception {
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=CA"), Clock.systemUTC());
        AtomicLong nanos = new AtomicLong();
        try (ServerSocket server = tlsServer(ca.certificate(CertificateSpec.server("CN=gateway")))
                        .createServerSocket(0, 5, InetAddress.getByName("127.0.0.1"));
                AdminClient client = new AdminClient(
                        new AdminFile(
                                Path.of("admin.json"),
                                "https://127.0.0.1:" + server.getLocalPort(),
                                List.of(ca.credential().certificate()),
                                null,
                                "token"),
                        TIMEOUT,
                        _ -> {},
                        nanos::get,
                        output())) {
            Thread.startVirtualThread(new FutureTask<>(() -> answerWithConnectionNumbers(server, header)));
            List<String> answers = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                try {
                    Reply<ComparisonResult> reply = method.equals("GET")
                            ? client.get("/", ComparisonResult.class)
                            : client.send(method, "/", new Request.Empty(), ComparisonResult.class);
                    answers.addAll(reply.value().unchanged());
                } catch (AdminException e) {
                    answers.add(e.reason());
                }
                nanos.addAndGet(Duration.ofMillis(pauseMillis).toNanos());
            }
            assertThat(String.join(" ", answers)).isEqualTo(expected);
        }
    }

    private static Void answerWithConnectionNumbers(ServerSocket server, String header) throws IOException {
        for (int number = 1; ; number++) {
            String body = "{\"unchanged\": [\"" + number + "\"]}";
            String response = "HTTP/1.1 200 OK\r\nConnection: %s\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(header, body.length(), body);
            try (Socket connection = server.accept()) {
                for (int i = 0; i < 2 && connection.getInputStream().read(new byte[4096]) > 0; i++) {
                    connection.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }

    @Test
    void theHandshake_offersHttp1_soThatALoadBalancerCanSelectTheConsole() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            AtomicLong nanos = new AtomicLong();
            FutureTask<byte[]> clientHello = new FutureTask<>(() -> {
                try (Socket connection = server.accept()) {
                    nanos.set(TIMEOUT.toNanos()); // The first attempt has had its full time, and leaves none to retry.
                    DataInputStream record = new DataInputStream(connection.getInputStream());
                    record.skipNBytes(3); // The type and the version precede the length (RFC 8446 §5.1).
                    return record.readNBytes(record.readUnsignedShort());
                }
            });
            new Thread(clientHello).start();
            String url = "https://127.0.0.1:" + server.getLocalPort();
            AdminFile file = new AdminFile(Path.of("admin.json"), url, List.of(), null, "token");
            AdminClient client = new AdminClient(file, TIMEOUT, _ -> {}, nanos::get, output());

            assertThatThrownBy(() -> client.send("POST", "/namespaces", new Request.Empty()))
                    .isInstanceOf(AdminException.class);
            assertThat(clientHello.get()).asString(StandardCharsets.ISO_8859_1).contains("http/1.1");
        }
    }

    @ParameterizedTest
    @CsvSource({"302, false", "403, false", "404, false", "502, true", "503, true"})
    void aResponseOfAnotherServer_isAnOutageOnlyIfItReportsAServerError(int status, boolean isOutage) throws Exception {
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=CA"), Clock.systemUTC());
        try (ServerSocket server = tlsServer(ca.certificate(CertificateSpec.server("CN=gateway")))
                .createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            FutureTask<Void> response = new FutureTask<>(() -> {
                respond(server, status + " X\r\n\r\n<html></html>");
                return null;
            });
            new Thread(response).start();
            String url = "https://127.0.0.1:" + server.getLocalPort();
            AdminFile file = new AdminFile(
                    Path.of("admin.json"), url, List.of(ca.credential().certificate()), null, "token");
            AdminClient client = new AdminClient(file, TIMEOUT, _ -> {}, () -> 0, output());

            assertThatThrownBy(() -> client.send("POST", "/namespaces", new Request.Empty()))
                    .isInstanceOfSatisfying(
                            AdminException.class, e -> assertThat(e.isOutage()).isEqualTo(isOutage));
            response.get();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    namespace list        | alpha      managed  resting
                    namespace list --json | "health":"resting","mood":{"new":[1]}
                    status                | alpha      resting  1 of 2
                    status --json         | "health":"resting","mood":{"new":[1]}
                    """)
    void theFieldsAndValuesOfANewerGateway_areToleratedAndForwarded(String command, String expected) throws Exception {
        String list = """
                {"namespaces": [{"name": "alpha", "managed": true, "health": "resting", "mood": {"new": [1]}, "expected": 2,
                "software": "", "nodes": {"ready": 1, "asleep": 1}, "issues": []}], "unserved": [], "further": 1}""";
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=CA"), Clock.systemUTC());
        try (ServerSocket server = tlsServer(ca.certificate(CertificateSpec.server("CN=gateway")))
                .createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            FutureTask<Void> response = new FutureTask<>(() -> {
                respond(server, "200 OK\r\n\r\n" + list);
                return null;
            });
            new Thread(response).start();
            String pem = Pem.format("CERTIFICATE", ca.credential().certificate().getEncoded());
            Path admin = Files.writeString(
                    dir.resolve("admin.json"),
                    Json.line(Map.of("url", "https://127.0.0.1:" + server.getLocalPort(), "ca", pem, "token", "t")));
            StringWriter out = new StringWriter();

            int exitCode =
                    Main.run(new PrintWriter(out), new PrintWriter(out), (command + " --admin " + admin).split(" "));

            assertThat(out.toString()).contains(expected);
            assertThat(exitCode).isZero();
            response.get();
        }
    }

    /** Each row lists the server's responses to one change. A response is a status with an optional header. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    429 Retry-After: 7, 429 Retry-After: 8, 201     | 7 8 |
                    429 Retry-After: 0, 201                         | 1   |
                    429 Retry-After: 7, 429 Retry-After: 9          | 7   | remaining 9 s, pass a longer --timeout
                    429 Retry-After: soon                           |     | No.
                    429                                             |     | No.
                    429 Retry-After: 1~WWW-Authenticate: Bearer     |     | is unknown, has expired or was revoked
                    503 Retry-After: 1                              |     | No.
                    201 Content-Length: 99                          |     | may have been applied
                    """)
    void onlyARateLimit_repeatsASentChange_andOnlyWithinTheTimeout(String script, String waits, String error)
            throws Exception {
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=CA"), Clock.systemUTC());
        try (ServerSocket server = tlsServer(ca.certificate(CertificateSpec.server("CN=gateway")))
                .createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            FutureTask<Void> responses = new FutureTask<>(() -> {
                for (String response : script.split(", ", -1)) {
                    String headers =
                            response.length() > 3 ? response.substring(4).replace("~", "\r\n") + "\r\n" : "";
                    respond(server, response.substring(0, 3) + " X\r\n" + headers + "\r\n{\"message\": \"No.\"}");
                }
                return null;
            });
            new Thread(responses).start();
            String url = "https://127.0.0.1:" + server.getLocalPort();
            AdminFile file = new AdminFile(
                    Path.of("admin.json"), url, List.of(ca.credential().certificate()), null, "token");
            StringJoiner waited = new StringJoiner(" ");
            AtomicLong nanos = new AtomicLong();
            AdminClient.Pause pause = delay -> {
                waited.add(Long.toString(delay.toSeconds()));
                // Only the first wait advances the clock. The remaining time also limits a request in real time, and
                // a second wait would leave only one second for the last request.
                nanos.compareAndSet(0, delay.toNanos());
            };
            AdminClient client = new AdminClient(file, TIMEOUT, pause, nanos::get, output());

            if (error == null) {
                client.send("POST", "/namespaces", new Request.Empty());
            } else {
                assertThatThrownBy(() -> client.send("POST", "/namespaces", new Request.Empty()))
                        .hasMessageContaining(error);
            }
            assertThat(waited).hasToString(waits == null ? "" : waits);
            responses.get();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Rollcall-Version: 7.1.0, 7.1.0.",
        "Server: the first release, 3d02498fc.",
        "Rollcall-Version: VERSION;Rollcall-Commit: 0123abcde, VERSION (commit 0123abcde).",
        "Rollcall-Version: VERSION;COMMIT,"
    })
    void aRequestThatAnotherBuildRefuses_namesBothBuilds(String header, String other) throws Exception {
        CertificateAuthority ca =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=CA"), Clock.systemUTC());
        try (ServerSocket server = tlsServer(ca.certificate(CertificateSpec.server("CN=gateway")))
                .createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Build own = Build.current();
            String commit = own.commit().map(id -> ";Rollcall-Commit: " + id).orElse("");
            String headers = header.replace("VERSION", own.version())
                            .replace(";COMMIT", commit)
                            .replace(";", "\r\n")
                    + "\r\n\r\n";
            FutureTask<Void> response = new FutureTask<>(() -> {
                respond(server, "400 X\r\n" + headers + "{\"message\": \"note: unknown field\"}");
                return null;
            });
            new Thread(response).start();
            String url = "https://127.0.0.1:" + server.getLocalPort();
            AdminFile file = new AdminFile(Path.of("admin.json"), url, List.of(ca.authority()), null, "token");
            AdminClient client = new AdminClient(file, TIMEOUT, _ -> {}, () -> 0, output());

            var failure = assertThatThrownBy(() -> client.send("POST", "/teams", new Request.Reason("a test")));

            if (other == null) {
                failure.hasMessage("note: unknown field");
            } else {
                failure.hasMessageStartingWith("note: unknown field")
                        .hasMessageContaining(
                                own + ", but the gateway has version " + other.replace("VERSION", own.version()));
            }
            response.get();
        }
    }

    private static Output output() {
        CommandLine status = Main.commandLine().getSubcommands().get("status");
        status.setErr(new PrintWriter(new StringWriter()));
        AdminCommand command = status.getCommand();
        return command.output;
    }

    private static void respond(ServerSocket server, String response) throws IOException {
        try (Socket connection = server.accept()) {
            connection.setTcpNoDelay(true);
            StringBuilder request = new StringBuilder();
            int next;
            do {
                next = connection.getInputStream().read();
                request.append((char) next);
            } while (next >= 0 && next != '}' && !request.toString().matches("(?s)GET .*\r\n\r\n"));
            connection.getOutputStream().write(("HTTP/1.1 " + response).getBytes(StandardCharsets.US_ASCII));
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
