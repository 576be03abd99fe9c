package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.cli.Main;
import io.rollcall.client.CredentialsException;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayClientBuilder;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.SessionListener;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.GrpcLogLevel;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.testing.TestPorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the errors that the Java client and the {@code doctor} command report when a node cannot connect. The tests use
 * real connections. On a permanent fault, such as an expired certificate, the client must fail immediately instead of
 * retrying.
 */
@ExtendWith(GrpcLogLevel.class)
@Tag("long")
class ClientFaultsIT {
    /**
     * The registration timeout. It is deliberately very long, so that the test itself times out if the client keeps
     * retrying an error that is permanent.
     */
    private static final Duration REGISTER_TIMEOUT = Duration.ofDays(1);

    private static final int EXIT_PROBLEM_FOUND = 6;
    private static final Logger ROOT_LOGGER = Logger.getLogger("");

    @TempDir
    private static Path dir;

    private static TenantFiles files;
    private static InProcessGateway gateway;
    private static DevCredentials revoked;
    private static DevCerts unrelatedCerts;
    private static FakeGateway plaintext;
    private static FakeGateway expired;
    private static ServerSocket unresponsive;
    private static int closedPort;

    @BeforeAll
    static void start() throws Exception {
        files = new TenantFiles(dir);
        revoked = files.alpha.mint(files.alpha.nodeSpec(4));
        TenantFiles.write(
                files.crl,
                TestCrls.of(files.alpha.issuer(), revoked.credential().certificate()));
        gateway = files.gateway(dir).start();
        unrelatedCerts = DevCerts.in(dir.resolve("unrelated"));
        unrelatedCerts.issue(NodeRange.parse("alpha:4-4"), NodeRange.parse("gamma:4-4"));
        plaintext = FakeGateway.start();
        Instant now = Instant.now();
        Credential expiredCredential = files.certs
                .serverIssuer()
                .certificate(CertificateSpec.server("CN=gateway")
                        .validity(now.minus(Duration.ofDays(2)), now.minus(Duration.ofDays(1))));
        expired = FakeGateway.startWith(NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(GrpcSslContexts.configure(
                                SslContextBuilder.forServer(expiredCredential.key(), expiredCredential.certificate()),
                                SslProvider.OPENSSL)
                        .build()));
        unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        closedPort = TestPorts.reserve();
    }

    @AfterAll
    static void stop() throws Exception {
        unresponsive.close();
        expired.close();
        plaintext.close();
        gateway.close();
    }

    /** A client's credentials directory and gateway address. Both are valid until a test injects a fault. */
    private static final class Caller {
        final Path directory;
        String target = gateway.target();
        String serverName = "";

        Caller(Path directory) throws Exception {
            this.directory = Files.createDirectories(directory);
            useCredentialsOf(files.alpha.node(4));
            write("ca.pem", Files.readString(files.certs.dir().resolve("gateway/ca.pem")));
        }

        void write(String file, String content) throws Exception {
            Files.writeString(directory.resolve(file), content);
        }

        void useCredentialsOf(DevCredentials credentials) throws Exception {
            write("cert.pem", credentials.credential().certificatePem());
            write("key.pem", credentials.credential().keyPem());
            write("token.jwt", credentials.token());
        }

        void useCertificate(UnaryOperator<CertificateSpec> change) throws Exception {
            useCredentialsOf(files.alpha.mint(change.apply(files.alpha.nodeSpec(4))));
        }

        void useToken(UnaryOperator<TokenSpec> change) throws Exception {
            write(
                    "token.jwt",
                    files.alpha
                            .tokens()
                            .token(change.apply(files.alpha
                                    .tokens()
                                    .specFor(files.alpha.node(4).credential().certificate()))));
        }
    }

    private interface FaultSetup {
        void apply(Caller caller) throws Exception;
    }

    private enum Fault {
        GATEWAY_DOWN(true, caller -> caller.target = "localhost:" + closedPort, "TARGET", "refused"),
        UNKNOWN_NAME(true, caller -> caller.target = "nowhere.invalid:8090", "nowhere.invalid", "cannot be resolved"),
        NO_RESPONSE(
                true,
                caller -> caller.target = "localhost:" + unresponsive.getLocalPort(),
                "TARGET",
                "did not respond in time"),
        PLAINTEXT_PORT(false, caller -> caller.target = plaintext.target(), "TARGET", "does not speak TLS"),
        CONSOLE_PORT(
                false,
                caller -> caller.target =
                        "localhost:" + URI.create(gateway.consoleUrl()).getPort(),
                "TARGET",
                "this is an HTTPS port, not the node port; nodes must connect to"),
        GATEWAY_CA_UNTRUSTED(
                false,
                caller -> caller.write(
                        "ca.pem", Files.readString(unrelatedCerts.dir().resolve("gateway/ca.pem"))),
                "TARGET",
                "presented a certificate issued by CA 'Rollcall development CA",
                "FILES/ca.pem does not contain that CA"),
        GATEWAY_NAME_MISMATCH(
                false,
                caller -> caller.serverName = "gateway.example",
                "TARGET",
                "presented a certificate for a different name",
                "gateway.example"),
        GATEWAY_CERTIFICATE_EXPIRED(
                true, caller -> caller.target = expired.target(), "TARGET", "presented a certificate that expired at"),
        CERTIFICATE_OF_ANOTHER_CA(
                false,
                caller -> caller.useCredentialsOf(
                        unrelatedCerts.namespace("alpha").node(4)),
                "TARGET",
                "refuses FILES/cert.pem (unknown ca)"),
        CERTIFICATE_OF_AN_UNKNOWN_NAMESPACE(
                false,
                caller -> caller.useCredentialsOf(
                        unrelatedCerts.namespace("gamma").node(4)),
                "TARGET",
                "refuses FILES/cert.pem (unknown ca)"),
        CERTIFICATE_REVOKED(
                false,
                caller -> caller.useCredentialsOf(revoked),
                "TARGET",
                "refuses FILES/cert.pem: the certificate is revoked"),
        CERTIFICATE_EXPIRED(
                false,
                caller -> caller.useCertificate(spec -> spec.validity(
                        Instant.now().minusSeconds(7200), Instant.now().minusSeconds(3600))),
                "FILES/cert.pem expired at",
                "replace it with a new one"),
        CERTIFICATE_NOT_YET_VALID(
                true,
                caller -> caller.useCertificate(spec -> spec.validity(
                        Instant.now().plusSeconds(3600), Instant.now().plusSeconds(7200))),
                "FILES/cert.pem is not valid until",
                "clock"),
        CERTIFICATE_WITHOUT_IDENTITY(
                false,
                caller -> caller.write(
                        "cert.pem",
                        files.alpha
                                .issuer()
                                .certificate(files.alpha
                                        .nodeSpec(4)
                                        .withoutNames()
                                        .keys(new java.security.KeyPair(
                                                files.alpha
                                                        .node(4)
                                                        .credential()
                                                        .certificate()
                                                        .getPublicKey(),
                                                files.alpha.node(4).credential().key())))
                                .certificatePem()),
                "FILES/cert.pem",
                "expected: exactly one, a SPIFFE ID"),
        KEY_OF_ANOTHER_CERTIFICATE(
                false,
                caller ->
                        caller.write("key.pem", files.alpha.node(5).credential().keyPem()),
                "FILES/key.pem does not match FILES/cert.pem"),
        TOKEN_EXPIRED(
                false,
                caller -> caller.useToken(spec -> spec.issuedAt(Instant.now().minusSeconds(7200))
                        .expiresAt(Instant.now().minusSeconds(3600))),
                "FILES/token.jwt expired at",
                "replace it with a new one"),
        TOKEN_OF_ANOTHER_NODE(
                false,
                caller -> caller.write("token.jwt", files.alpha.node(5).token()),
                "FILES/token.jwt is bound to another certificate"),
        TOKEN_FOR_ANOTHER_AUDIENCE(
                false,
                caller -> caller.useToken(spec -> spec.audience("elsewhere")),
                "TARGET",
                "refuses FILES/token.jwt (TOKEN_INVALID)",
                "expected: rollcall-gateway"),
        TOKEN_OF_ANOTHER_ISSUER(
                false,
                caller -> caller.useToken(spec -> spec.header("kid", "unknown")),
                "TARGET",
                "refuses FILES/token.jwt (TOKEN_"),
        NO_TOKEN(false, caller -> caller.write("token.jwt", "\n"), "FILES/token.jwt does not contain a token");

        final boolean isTransient;
        final FaultSetup setup;
        final List<String> expectedFragments;

        /**
         * Defines a fault and its expected error message.
         *
         * @param expectedFragments fragments that the message must contain; TARGET and FILES are placeholders for the
         *     caller's gateway address and credentials directory
         */
        Fault(boolean isTransient, FaultSetup setup, String... expectedFragments) {
            this.isTransient = isTransient;
            this.setup = setup;
            this.expectedFragments = List.of(expectedFragments);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(180)
    void eachFault_isReported_withTheGatewayAndTheFileToFix(Fault fault, @TempDir Path testDir) throws Exception {
        Caller caller = new Caller(testDir.resolve("files"));
        fault.setup.apply(caller);
        Function<String, String> fillPlaceholders = text ->
                text.replace("TARGET", "gateway " + caller.target).replace("FILES", caller.directory.toString());
        String[] expected =
                fault.expectedFragments.stream().map(fillPlaceholders).toArray(String[]::new);

        List<LogRecord> logged = new CopyOnWriteArrayList<>();
        Handler handler = new RecordingHandler(logged);
        ROOT_LOGGER.addHandler(handler);
        Throwable failure = catchThrowable(() -> call(caller, fault.isTransient));
        ROOT_LOGGER.removeHandler(handler);

        System.out.println(fault + ": " + failure.getMessage());
        assertThat(failure).hasMessageContainingAll(expected);
        assertThat(isTransient(failure)).isEqualTo(fault.isTransient);
        assertThat(logged.stream().filter(ClientFaultsIT::isFromClient).map(LogRecord::getMessage))
                .as("gRPC's own log")
                .isEmpty();

        StringWriter doctorOutput = new StringWriter();
        PrintWriter out = new PrintWriter(doctorOutput, true);
        List<String> doctor = new ArrayList<>(List.of(
                "doctor",
                "--timeout",
                deadlineSeconds(caller) + "s",
                "--target",
                caller.target,
                "--credentials",
                caller.directory.toString()));
        if (!caller.serverName.isEmpty()) {
            doctor.addAll(List.of("--server-name", caller.serverName));
        }
        assertThat(Main.run(out, out, doctor.toArray(String[]::new))).isEqualTo(EXIT_PROBLEM_FOUND);
        String problemLine = doctorOutput
                .toString()
                .lines()
                .filter(line -> line.startsWith("FAIL  "))
                .findFirst()
                .orElse("");
        System.out.println(problemLine);
        assertThat(problemLine).contains(expectedInDoctorOutput(fault, caller));
    }

    @Test
    void aNewCertificateThatIsNotValidYet_isUsedOnceItIsValid(@TempDir Path testDir) throws Exception {
        Caller caller = new Caller(testDir);
        try (Relay relay = new Relay(gateway.port());
                GatewayClient client = GatewayClient.builder()
                        .target(relay.target())
                        .credentials(NodeCredentials.fromDirectory(testDir))
                        .deadline(Duration.ofMinutes(1))
                        .build()) {
            client.stats();
            Instant now = Instant.now();
            caller.useCertificate(spec -> spec.validity(now.plusSeconds(3600), now.plusSeconds(7200)));
            client.stats();
            assertThat(relay.accepted()).isOne();

            caller.useCertificate(spec -> spec.validity(now.plusSeconds(4), now.plusSeconds(7200)));
            await().pollInterval(Duration.ofMillis(200)).untilAsserted(() -> {
                client.stats();
                assertThat(relay.accepted()).isEqualTo(2);
            });
        }
    }

    /**
     * Returns the strings that {@code doctor} must print: the paths of the faulty files, or the gateway's host name if
     * no file is at fault.
     */
    private static List<String> expectedInDoctorOutput(Fault fault, Caller caller) {
        List<String> files = Pattern.compile("FILES/\\w+\\.\\w+")
                .matcher(String.join(" ", fault.expectedFragments))
                .results()
                .map(file -> file.group().replace("FILES", caller.directory.toString()))
                .toList();
        return files.isEmpty() ? List.of(caller.target.substring(0, caller.target.lastIndexOf(':'))) : files;
    }

    /**
     * Returns whether the log record comes from the client under test. Records from the gRPC servers in this JVM are
     * excluded, because the servers log the same connection failures as the client. Warnings about gRPC channels that
     * earlier tests did not close are also excluded.
     */
    private static boolean isFromClient(LogRecord logged) {
        String logger = String.valueOf(logged.getLoggerName());
        return !logger.contains("Server") && !logger.endsWith("OrphanWrapper");
    }

    /**
     * Tries to register a node. If {@code singleAttempt} is set, makes one GetStats call instead. Tests of transient
     * faults use that option, because a registration would keep retrying until its timeout.
     */
    private static void call(Caller caller, boolean singleAttempt) {
        GatewayClientBuilder builder = GatewayClient.builder()
                .target(caller.target)
                .credentials(NodeCredentials.fromDirectory(caller.directory))
                .deadline(Duration.ofSeconds(deadlineSeconds(caller)));
        if (!caller.serverName.isEmpty()) {
            builder.serverName(caller.serverName);
        }
        try (GatewayClient client = builder.build()) {
            if (singleAttempt) {
                client.stats();
            } else {
                client.register(NodeDescription.of("10.0.0.4", 5000), new SessionListener() {}, REGISTER_TIMEOUT);
            }
        }
    }

    /**
     * Returns the call deadline in seconds. The deadline is short if the caller connects to the unresponsive test
     * server, because that call is expected to time out. Otherwise it is long.
     */
    private static int deadlineSeconds(Caller caller) {
        return caller.target.endsWith(":" + unresponsive.getLocalPort()) ? 1 : 60;
    }

    private static boolean isTransient(Throwable failure) {
        return !(failure instanceof CredentialsException) && ((GatewayException) failure).isTransient();
    }

    /** Records the messages that the default {@code java.util.logging} configuration would print. */
    private static final class RecordingHandler extends Handler {
        private final List<LogRecord> logged;

        RecordingHandler(List<LogRecord> logged) {
            this.logged = logged;
            setLevel(Level.INFO);
        }

        @Override
        public void publish(LogRecord logRecord) {
            if (isLoggable(logRecord)) {
                logged.add(logRecord);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
