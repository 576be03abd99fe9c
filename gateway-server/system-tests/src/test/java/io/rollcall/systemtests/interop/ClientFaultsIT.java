package io.rollcall.systemtests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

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
import io.rollcall.devcerts.CertificateSpec;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Tenancy;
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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What keeps a node out, and what it is told: by the Java client and by {@code doctor}, over real connections. A fault that
 * time does not mend is not tried again as an outage is.
 */
@ExtendWith(GrpcLogLevel.class)
class ClientFaultsIT {
    /** A client that retried a permanent fault would not return before the test times out. */
    private static final Duration PATIENCE = Duration.ofDays(1);

    private static final int TO_MEND = 6;
    private static final Logger JUL = Logger.getLogger("");

    @TempDir
    private static Path dir;

    private static Tenancy files;
    private static InProcessGateway gateway;
    private static Member revoked;
    private static DevCerts strangers;
    private static FakeGateway plaintext;
    private static FakeGateway expired;
    private static ServerSocket silent;
    private static int closedPort;

    @BeforeAll
    static void start() throws Exception {
        files = new Tenancy(dir);
        revoked = files.alpha.mint(files.alpha.nodeSpec(4));
        Tenancy.write(
                files.crl,
                files.alpha.issuer().revocationList(revoked.credential().certificate()));
        gateway = files.gateway(dir).start();
        strangers = DevCerts.in(dir.resolve("strangers"));
        strangers.issue(NodeRange.parse("alpha:4-4"), NodeRange.parse("gamma:4-4"));
        plaintext = FakeGateway.start();
        Instant now = Instant.now();
        Credential old = files.certs
                .serverIssuer()
                .certificate(CertificateSpec.server("CN=gateway")
                        .validity(now.minus(Duration.ofDays(2)), now.minus(Duration.ofDays(1))));
        expired =
                FakeGateway.on(NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .sslContext(GrpcSslContexts.configure(
                                        SslContextBuilder.forServer(old.key(), old.certificate()), SslProvider.OPENSSL)
                                .build()));
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedPort = closed.getLocalPort();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        silent.close();
        expired.close();
        plaintext.close();
        gateway.close();
    }

    /** The directory of a caller, and the address where it looks for the gateway. */
    private static final class Caller {
        final Path directory;
        String target = gateway.target();
        String serverName = "";

        Caller(Path directory) throws Exception {
            this.directory = Files.createDirectories(directory);
            member(files.alpha.node(4));
            write("ca.pem", Files.readString(files.certs.dir().resolve("gateway/ca.pem")));
        }

        void write(String file, String content) throws Exception {
            Files.writeString(directory.resolve(file), content);
        }

        void member(Member member) throws Exception {
            write("cert.pem", member.credential().certificatePem());
            write("key.pem", member.credential().keyPem());
            write("token.jwt", member.token());
        }

        void certificate(UnaryOperator<CertificateSpec> change) throws Exception {
            member(files.alpha.mint(change.apply(files.alpha.nodeSpec(4))));
        }

        void token(UnaryOperator<TokenSpec> change) throws Exception {
            write(
                    "token.jwt",
                    files.alpha
                            .tokens()
                            .token(change.apply(files.alpha
                                    .tokens()
                                    .specFor(files.alpha.node(4).credential().certificate()))));
        }
    }

    private interface Preparation {
        void apply(Caller caller) throws Exception;
    }

    private enum Fault {
        GATEWAY_DOWN(true, caller -> caller.target = "localhost:" + closedPort, "TARGET", "refused"),
        UNKNOWN_NAME(true, caller -> caller.target = "nowhere.invalid:8090", "nowhere.invalid", "not known here"),
        NO_ANSWER(
                true,
                caller -> caller.target = "localhost:" + silent.getLocalPort(),
                "TARGET",
                "does not answer in time"),
        PLAINTEXT_PORT(false, caller -> caller.target = plaintext.target(), "TARGET", "does not speak TLS"),
        CONSOLE_PORT(
                false,
                caller -> caller.target =
                        "localhost:" + URI.create(gateway.console()).getPort(),
                "TARGET",
                "this is the console; nodes connect to"),
        GATEWAY_OF_ANOTHER_CA(
                false,
                caller ->
                        caller.write("ca.pem", Files.readString(strangers.dir().resolve("gateway/ca.pem"))),
                "TARGET",
                "shows a certificate of CA 'Rollcall development CA",
                "FILES/ca.pem does not hold that CA"),
        GATEWAY_OF_ANOTHER_NAME(
                false,
                caller -> caller.serverName = "gateway.example",
                "TARGET",
                "shows a certificate for another name",
                "gateway.example"),
        GATEWAY_CERTIFICATE_ENDED(
                false, caller -> caller.target = expired.target(), "TARGET", "shows a certificate that ended at"),
        CERTIFICATE_OF_ANOTHER_CA(
                false,
                caller -> caller.member(strangers.namespace("alpha").node(4)),
                "TARGET",
                "refuses FILES/cert.pem (unknown ca)"),
        CERTIFICATE_OF_AN_UNKNOWN_NAMESPACE(
                false,
                caller -> caller.member(strangers.namespace("gamma").node(4)),
                "TARGET",
                "refuses FILES/cert.pem (unknown ca)"),
        CERTIFICATE_REVOKED(false, caller -> caller.member(revoked), "TARGET", "refuses FILES/cert.pem: it is revoked"),
        CERTIFICATE_ENDED(
                false,
                caller -> caller.certificate(spec -> spec.validity(
                        Instant.now().minusSeconds(7200), Instant.now().minusSeconds(3600))),
                "FILES/cert.pem ended at",
                "write a new one there"),
        CERTIFICATE_TO_COME(
                false,
                caller -> caller.certificate(spec -> spec.validity(
                        Instant.now().plusSeconds(3600), Instant.now().plusSeconds(7200))),
                "FILES/cert.pem begins at",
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
                "FILES/key.pem is not the key of FILES/cert.pem"),
        TOKEN_ENDED(
                false,
                caller -> caller.token(spec -> spec.issuedAt(Instant.now().minusSeconds(7200))
                        .expiresAt(Instant.now().minusSeconds(3600))),
                "FILES/token.jwt ended at",
                "write a new one there"),
        TOKEN_OF_ANOTHER_NODE(
                false,
                caller -> caller.write("token.jwt", files.alpha.node(5).token()),
                "FILES/token.jwt is bound to another certificate"),
        TOKEN_FOR_ANOTHER_AUDIENCE(
                false,
                caller -> caller.token(spec -> spec.audience("elsewhere")),
                "TARGET",
                "refuses FILES/token.jwt (TOKEN_FOREIGN)",
                "expected: rollcall-gateway"),
        TOKEN_OF_ANOTHER_ISSUER(
                false,
                caller -> caller.token(spec -> spec.header("kid", "strange")),
                "TARGET",
                "refuses FILES/token.jwt (TOKEN_"),
        NO_TOKEN(false, caller -> caller.write("token.jwt", "\n"), "FILES/token.jwt holds no token");

        final boolean isTransient;
        final Preparation preparation;
        final List<String> told;

        /** @param told what the message has, where TARGET and FILES stand for the caller's */
        Fault(boolean isTransient, Preparation preparation, String... told) {
            this.isTransient = isTransient;
            this.preparation = preparation;
            this.told = List.of(told);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(180)
    void eachFault_isNamed_withTheGatewayAndTheFileToMend(Fault fault, @TempDir Path own) throws Exception {
        Caller caller = new Caller(own.resolve("files"));
        fault.preparation.apply(caller);
        Function<String, String> filled = text ->
                text.replace("TARGET", "gateway " + caller.target).replace("FILES", caller.directory.toString());
        String[] expected = fault.told.stream().map(filled).toArray(String[]::new);

        List<LogRecord> logged = new CopyOnWriteArrayList<>();
        Handler handler = new Recorder(logged);
        JUL.addHandler(handler);
        Throwable failure = catchThrowable(() -> call(caller, fault.isTransient));
        JUL.removeHandler(handler);

        System.out.println(fault + ": " + failure.getMessage());
        assertThat(failure).hasMessageContainingAll(expected);
        assertThat(isTransient(failure)).isEqualTo(fault.isTransient);
        assertThat(logged.stream().filter(ClientFaultsIT::isOfTheClient).map(LogRecord::getMessage))
                .as("gRPC's own log")
                .isEmpty();

        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        List<String> doctor = new ArrayList<>(List.of(
                "doctor",
                "--timeout",
                Integer.toString(deadlineSeconds(caller)),
                "--target",
                caller.target,
                "--credentials",
                caller.directory.toString()));
        if (!caller.serverName.isEmpty()) {
            doctor.addAll(List.of("--server-name", caller.serverName));
        }
        assertThat(Main.run(out, out, doctor.toArray(String[]::new))).isEqualTo(TO_MEND);
        String mend = said.toString()
                .lines()
                .filter(line -> line.startsWith("MEND  "))
                .findFirst()
                .orElse("");
        System.out.println(mend);
        assertThat(mend).contains(toMend(fault, caller));
    }

    /** The files that are at fault, or else the gateway's host. */
    private static List<String> toMend(Fault fault, Caller caller) {
        List<String> files = Pattern.compile("FILES/\\w+\\.\\w+")
                .matcher(String.join(" ", fault.told))
                .results()
                .map(file -> file.group().replace("FILES", caller.directory.toString()))
                .toList();
        return files.isEmpty() ? List.of(caller.target.substring(0, caller.target.lastIndexOf(':'))) : files;
    }

    /** The servers in this JVM log the same failed connections, and gRPC logs channels that earlier tests have leaked. */
    private static boolean isOfTheClient(LogRecord logged) {
        String logger = String.valueOf(logged.getLoggerName());
        return !logger.contains("Server") && !logger.endsWith("OrphanWrapper");
    }

    /** An outage would be tried again for as long as a registration is patient. */
    private static void call(Caller caller, boolean isOnce) {
        GatewayClientBuilder builder = GatewayClient.builder()
                .target(caller.target)
                .credentials(NodeCredentials.fromDirectory(caller.directory))
                .deadline(Duration.ofSeconds(deadlineSeconds(caller)));
        if (!caller.serverName.isEmpty()) {
            builder.serverName(caller.serverName);
        }
        try (GatewayClient client = builder.build()) {
            if (isOnce) {
                client.stats();
            } else {
                client.register(NodeDescription.of("10.0.0.4", 5000), new SessionListener() {}, PATIENCE);
            }
        }
    }

    /** The deadline is short only where the test expects it to expire. */
    private static int deadlineSeconds(Caller caller) {
        return caller.target.endsWith(":" + silent.getLocalPort()) ? 1 : 60;
    }

    private static boolean isTransient(Throwable failure) {
        return !(failure instanceof CredentialsException) && ((GatewayException) failure).isTransient();
    }

    /** Keeps what would be printed where nobody has configured {@code java.util.logging}. */
    private static final class Recorder extends Handler {
        private final List<LogRecord> logged;

        Recorder(List<LogRecord> logged) {
            this.logged = logged;
            setLevel(Level.INFO);
        }

        @Override
        public void publish(LogRecord line) {
            if (isLoggable(line)) {
                logged.add(line);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
