package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rollcall.client.internal.connection.CallLimits;
import io.rollcall.client.internal.connection.HandshakeTimeout;
import io.rollcall.client.internal.connection.ServerChannel;
import io.rollcall.client.internal.connection.Target;
import io.rollcall.client.internal.connection.TlsDialer;
import io.rollcall.client.internal.credentials.BearerToken;
import io.rollcall.client.internal.credentials.CredentialFile;
import io.rollcall.client.internal.credentials.TlsMaterial;
import io.rollcall.client.internal.session.RegisteredSession;
import io.rollcall.client.testing.FakeGateway;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the client loads and reloads its certificate, key and token files. Uses real TLS connections. */
@Tag("e2e")
class CredentialsTest {

    private static final char[] PASSWORD = "changeit".toCharArray();
    private static final String NODE_7 = "URI:spiffe://example.org/ns/alpha/node/7";

    @TempDir
    Path directory;

    private TestCa ca;
    private FakeGateway gateway;
    /**
     * The authorization header of each call that the server received. For the same calls, {@code serials} records the
     * client certificate's serial number, and {@code protocols} records the TLS version.
     */
    private final List<String> tokens = new CopyOnWriteArrayList<>();

    private final List<BigInteger> serials = new CopyOnWriteArrayList<>();
    private final List<String> protocols = new CopyOnWriteArrayList<>();
    private volatile boolean refusesNewCalls;

    @BeforeEach
    void start() throws Exception {
        ca = new TestCa(directory, "ca");
        ca.issue("server-", "DNS:localhost");
        ca.issue("", NODE_7);
        Files.writeString(directory.resolve("token.jwt"), "first.token.x\n");
        gateway = FakeGateway.startWith(tls("server-", _ -> {}));
    }

    @AfterEach
    void stop() {
        if (gateway != null) {
            gateway.close();
        }
    }

    private NettyServerBuilder tls(String prefix, Consumer<SslContextBuilder> customizer) throws Exception {
        SslContextBuilder tls = GrpcSslContexts.configure(
                        SslContextBuilder.forServer(
                                directory.resolve(prefix + "cert.pem").toFile(),
                                directory.resolve(prefix + "key.pem").toFile()),
                        SslProvider.OPENSSL)
                .clientAuth(ClientAuth.REQUIRE)
                .trustManager(ca.certificate().toFile());
        customizer.accept(tls);
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sslContext(tls.build())
                .intercept(new RecordingInterceptor());
    }

    private GatewayClientBuilder builder() {
        return GatewayClient.builder().target(gateway.target()).credentials(NodeCredentials.fromDirectory(directory));
    }

    /**
     * Replaces a credential file atomically, as a certificate renewal would: writes a temporary file and renames it.
     */
    private void replace(String file, String content) throws Exception {
        Path temporary = Files.writeString(directory.resolve("fresh"), content);
        Files.move(temporary, directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void client_usesTheIdentityInItsCertificate_andSendsItsToken() {
        try (GatewayClient client = builder().build()) {
            client.stats();

            assertThat(client.namespace()).isEqualTo("alpha");
            assertThat(client.nodeId()).hasValue(7);
            assertThat(tokens).containsExactly("Bearer first.token.x");
            assertThat(protocols).containsExactly("TLSv1.3");
        }
    }

    @Test
    void theEnvironment_appliesOnlyWithoutExplicitCredentials() {
        Map<String, String> withoutToken = Map.of("ROLLCALL_CREDENTIALS", directory + "\n", "ROLLCALL_JOIN_TOKEN", " ");
        Map<String, String> unusable = Map.of("ROLLCALL_CREDENTIALS", "missing", "ROLLCALL_JOIN_TOKEN", "damaged");
        for (GatewayClientBuilder builder : List.of(
                new GatewayClientBuilder(withoutToken::get),
                new GatewayClientBuilder(withoutToken::get).settings(_ -> null),
                new GatewayClientBuilder(unusable::get).credentials(NodeCredentials.fromDirectory(directory)),
                new GatewayClientBuilder(unusable::get).settings(Map.of("credentials", directory.toString())::get),
                new GatewayClientBuilder(unusable::get).plaintextForTests(7))) {
            try (GatewayClient client = builder.target(gateway.target()).build()) {
                assertThat(client.nodeId()).hasValue(7);
            }
        }

        assertThatThrownBy(new GatewayClientBuilder(unusable::get)::build).hasMessageContaining("join token");
        assertThatThrownBy(() -> new GatewayClientBuilder(unusable::get).settings(_ -> null))
                .hasMessageContaining("join token");
        assertThatThrownBy(new GatewayClientBuilder(Map.of("ROLLCALL_JOIN_TOKEN", "a")::get)::build)
                .hasMessageContaining("join token");
    }

    @Test
    void theTargetVariable_appliesOnlyWithoutATarget() {
        Map<String, String> variables = Map.of(
                "ROLLCALL_CREDENTIALS",
                directory.toString(),
                "ROLLCALL_TARGET",
                "127.0.0.1:1, " + gateway.target() + "\n");
        try (GatewayClient fromVariable = new GatewayClientBuilder(variables::get).build();
                GatewayClient explicit = new GatewayClientBuilder(variables::get)
                        .target("127.0.0.1:1")
                        .build()) {
            fromVariable.stats();
            assertThatThrownBy(explicit::stats).isInstanceOf(GatewayException.class);
        }

        assertThat(tokens).hasSize(1);
    }

    @Test
    void aTokenSupplier_replacesTheTokenFile_withFilesOrAKeyStore() throws Exception {
        Files.delete(directory.resolve("token.jwt"));
        KeyStoreCredentials store = KeyStoreCredentials.of(keyStore("", "server-"), PASSWORD, ca.certificate());
        try (GatewayClient files =
                        builder().tokenSupplier(() -> "for.the.files").build();
                GatewayClient stored = builder()
                        .credentials(store)
                        .tokenSupplier(() -> "for.the.store")
                        .build()) {
            files.stats();
            stored.stats();

            assertThat(tokens).containsExactly("Bearer for.the.files", "Bearer for.the.store");
            assertThat(stored.nodeId()).hasValue(7);
            assertThatThrownBy(stored::peerTls).hasMessageContaining("withPeerCas");
        }
        assertThatThrownBy(builder().credentials(store)::build).hasMessageContaining("set a tokenSupplier");
    }

    @Test
    void anUnusableKeyStore_isRefused_withItsCause() throws Exception {
        ca.issue("other-", NODE_7);
        Path cas = ca.certificate();
        Map<String, ThrowingCallable> cases = Map.of(
                "the password does not decrypt", () -> KeyStoreCredentials.of(keyStore(""), new char[1], cas),
                "has 0 keys with a Rollcall identity (expected: 1); key server-key",
                        () -> KeyStoreCredentials.of(keyStore("server-"), PASSWORD, cas),
                "has 2 keys", () -> KeyStoreCredentials.of(keyStore("", "other-"), PASSWORD, cas),
                "cannot read the key store", () -> KeyStoreCredentials.of(KeyStore.getInstance("JKS"), PASSWORD, cas),
                "the gateway's CAs has no trusted certificate",
                        () -> KeyStoreCredentials.of(keyStore(""), PASSWORD, keyStore("")));

        cases.forEach((text, call) -> assertThatThrownBy(call)
                .isInstanceOf(CredentialsException.class)
                .hasMessageContaining(text));
    }

    private KeyStore keyStore(String... prefixes) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (String prefix : prefixes) {
            store.setKeyEntry(
                    prefix + "key",
                    CredentialFile.privateKey(directory.resolve(prefix + "key.pem")),
                    PASSWORD,
                    CredentialFile.certificates(directory.resolve(prefix + "cert.pem"))
                            .toArray(X509Certificate[]::new));
        }
        return store;
    }

    @Test
    void settings_configureTheClient_andNameTheSettingThatIsMissing() {
        Map<String, String> settings = Map.of(
                "credentials",
                " " + directory + "\n",
                "targets",
                "127.0.0.1:1 , 127.0.0.1:" + gateway.port(),
                "server-name",
                "localhost",
                "join-token",
                " ");
        try (GatewayClient client =
                GatewayClient.builder().settings(settings::get).build()) {
            client.stats();
        }

        assertThat(tokens).containsExactly("Bearer first.token.x");
        assertThatThrownBy(() -> GatewayClient.builder().settings(_ -> ""))
                .hasMessageStartingWith("credentials: missing");
        assertThatThrownBy(() ->
                        GatewayClient.builder().settings(Map.of("credentials", "a", "kubernetes-token-file", "b")::get))
                .hasMessageStartingWith("join-token: missing");
        Map<String, String> pasted = Map.of("credentials", "a", "join-token", "b", "kubernetes-token-file", "eyJ.x.y");
        assertThatThrownBy(() -> GatewayClient.builder().settings(pasted::get))
                .hasMessageStartingWith("kubernetes-token-file: ")
                .hasMessageNotContaining("eyJ");
        assertThatThrownBy(() -> GatewayClient.builder().settings(Map.of("credentials", "a", "join-token", "b")::get))
                .hasMessageContaining("join token");
    }

    @Test
    void healthCheck_sendsNoToken() {
        try (GatewayClient client = builder().build()) {
            client.health();

            assertThat(tokens).containsExactly("none");
        }
    }

    @Test
    void client_usesTls12_ifTheGatewaySupportsOnlyTls12() throws Exception {
        gateway.close();
        gateway = FakeGateway.startWith(tls("server-", builder -> builder.protocols("TLSv1.2")));
        try (GatewayClient client = builder().build()) {
            client.stats();

            assertThat(protocols).containsExactly("TLSv1.2");
        }
    }

    @Test
    void tokenFile_thatChanged_isUsedByTheNextCall() throws Exception {
        try (GatewayClient client = builder().build()) {
            client.stats();
            replace("token.jwt", "second.token.x");
            client.stats();

            assertThat(tokens).containsExactly("Bearer first.token.x", "Bearer second.token.x");
        }
    }

    private static String tokenOf(Instant issuedAt, Instant expiresAt) {
        String claims = "{\"iat\":" + issuedAt.getEpochSecond() + ",\"exp\":" + expiresAt.getEpochSecond() + "}";
        return "e30."
                + Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".x";
    }

    @Test
    void token_thatHasExpired_isReported_onlyIfTheGatewayRefusesIt() throws Exception {
        Instant now = Instant.now();
        try (GatewayClient client = builder().build()) {
            replace("token.jwt", tokenOf(now.minusSeconds(600), now.minusSeconds(60)));
            client.stats();
            gateway.refuse(Status.Code.UNAUTHENTICATED, "TOKEN_EXPIRED");
            assertThatThrownBy(client::stats)
                    .isInstanceOfSatisfying(
                            GatewayException.class,
                            expired -> assertThat(expired.isTransient()).isFalse())
                    .hasMessageContainingAll(
                            gateway.target(),
                            directory.resolve("token.jwt") + " expired at ",
                            "replace it with a new one");
            assertThat(tokens)
                    .as("the token is sent, because this machine's clock may be ahead")
                    .isNotEmpty();
        }
    }

    @Test
    void session_whoseTokenExpiresSoon_warnsOncePerToken() throws Exception {
        Instant now = Instant.now();
        ManualScheduler scheduler = new ManualScheduler();
        RecordingSessionListener listener = new RecordingSessionListener();
        replace("token.jwt", tokenOf(now.minusSeconds(60), now.plusSeconds(60)));
        try (GatewayClient client = builder().build()) {
            client.register(
                    NodeDescription.of("10.0.0.7", 5000).notLeaderEligible(),
                    listener,
                    Duration.ofSeconds(30),
                    scheduler,
                    new Random(1),
                    RegisteredSession::new);
            scheduler.runNext();
            assertThat(listener.callbacks).doesNotContain("token.jwt expires soon");
            replace("token.jwt", tokenOf(now.minusSeconds(1000), now.plusSeconds(100)));
            scheduler.runNext();
            scheduler.runNext();
            assertThat(listener.callbacks).containsOnlyOnce("token.jwt expires soon");
            replace("token.jwt", tokenOf(now.minusSeconds(1000), now.plusSeconds(99)));
            scheduler.runNext();
            assertThat(listener.callbacks)
                    .filteredOn("token.jwt expires soon"::equals)
                    .as("a replacement token that also expires soon gets its own warning")
                    .hasSize(2);
        }
    }

    @Test
    void streamingSession_presentsAChangedTokenOnce_andAnExpiringTokenWithEachHeartbeat() throws Exception {
        Instant now = Instant.now();
        ManualScheduler scheduler = new ManualScheduler();
        try (GatewayClient client = builder().build()) {
            client.register(
                    NodeDescription.of("10.0.0.7", 5000).notLeaderEligible(),
                    new RecordingSessionListener(),
                    Duration.ofSeconds(30),
                    scheduler,
                    new Random(1),
                    RegisteredSession::new);
            scheduler.runNext();
            tokens.clear();
            String renewed = tokenOf(now, now.plusSeconds(3600));
            String expiring = tokenOf(now.minusSeconds(3300), now.plusSeconds(300));
            String expired = tokenOf(now.minusSeconds(3600), now.minusSeconds(60));
            for (String token : List.of(renewed, expiring, expired)) {
                replace("token.jwt", token);
                scheduler.runNext();
                scheduler.runNext();
            }

            assertThat(tokens)
                    .containsExactly(
                            "Bearer " + renewed,
                            "Bearer " + expiring,
                            "Bearer " + expiring,
                            "Bearer " + expired,
                            "Bearer " + expired);
            assertThat(gateway.heartbeatCount(7))
                    .as("the stream carries all seven heartbeats")
                    .isEqualTo(7 + tokens.size());
        }
    }

    @Test
    void streamingSession_keepsSendingHeartbeats_ifAQuotaRefusesTheCallThatPresentsItsToken() throws Exception {
        Instant now = Instant.now();
        ManualScheduler scheduler = new ManualScheduler();
        try (GatewayClient client = builder().build()) {
            client.register(
                    NodeDescription.of("10.0.0.7", 5000).notLeaderEligible(),
                    new RecordingSessionListener(),
                    Duration.ofSeconds(30),
                    scheduler,
                    new Random(1),
                    RegisteredSession::new);
            scheduler.runNext();
            replace("token.jwt", tokenOf(now.minusSeconds(3300), now.plusSeconds(300)));
            refusesNewCalls = true;
            scheduler.runNext();
            scheduler.runNext();
            refusesNewCalls = false;

            assertThat(gateway.heartbeatCount(7)).isEqualTo(3);
        }
    }

    @Test
    void tokenFile_thatBecomesInvalid_leavesTheOldTokenActive() throws Exception {
        try (GatewayClient client = builder().build()) {
            client.stats();
            replace("token.jwt", "not a token");
            client.stats();
            Files.delete(directory.resolve("token.jwt"));
            client.stats();

            assertThat(tokens).hasSize(3).containsOnly("Bearer first.token.x");
        }
    }

    @Test
    void certificate_thatChanged_isUsedByNewConnections() {
        try (GatewayClient client = builder().build()) {
            client.stats();
            client.stats();
            ca.issue("", NODE_7);
            client.stats();

            assertThat(serials).hasSize(3);
            assertThat(serials.get(1)).isEqualTo(serials.get(0));
            assertThat(serials.get(2)).isNotEqualTo(serials.get(0));
        }
    }

    /**
     * Verifies that the client reopens its heartbeat stream after a certificate renewal. A stream has no deadline, so a
     * stream that was left open would keep using the old certificate forever.
     */
    @Test
    void certificateChange_reopensTheHeartbeatStreamWithTheNewCertificate() {
        ManualScheduler scheduler = new ManualScheduler();
        try (GatewayClient client = builder().build()) {
            client.register(
                    NodeDescription.of("10.0.0.7", 5000).notLeaderEligible(),
                    new RecordingSessionListener(),
                    Duration.ofSeconds(30),
                    scheduler,
                    new Random(1),
                    RegisteredSession::new);
            scheduler.runNext();
            assertThat(gateway.openStreamCount()).isEqualTo(1);
            ca.issue("", NODE_7);
            client.stats();

            await().until(() ->
                    gateway.openStreamCount() == 0 && scheduler.delay().compareTo(Duration.ofMillis(250)) <= 0);
            scheduler.runNext();
            assertThat(gateway.openStreamCount()).isEqualTo(1);
            assertThat(gateway.heartbeatCount(7)).isEqualTo(2);
            assertThat(serials.getLast()).isNotEqualTo(serials.getFirst());
        }
    }

    @Test
    void certificateChange_resumesTheWatchWithTheNewCertificate() {
        try (GatewayClient client = builder().build();
                ClusterWatch watch = client.watch()) {
            await().until(() -> watch.view().isPresent());
            BigInteger old = serials.getFirst();
            ca.issue("", NODE_7);
            client.stats();

            // Wait until the server has received three calls: the original watch, the stats() call, and the reopened
            // watch. The stats() call is what makes the client load the new certificate.
            await().until(() -> serials.size() == 3);
            assertThat(List.copyOf(serials).subList(1, 3)).doesNotContain(old);
        }
    }

    /**
     * Verifies that a certificate renewal closes streams that were opened through {@code client.channel()}, so that
     * they do not keep using the old certificate.
     */
    @Test
    void certificateChange_closesChannelStreams_andNewStreamsUseTheNewCertificate() throws Exception {
        try (GatewayClient client = builder().build()) {
            BlockingQueue<Status> closeStatuses = new LinkedBlockingQueue<>();
            GatewayServiceGrpc.GatewayServiceStub stub = GatewayServiceGrpc.newStub(client.channel());
            stub.watchNodes(WatchNodesRequest.getDefaultInstance(), recordingCloseStatus(closeStatuses));
            await().until(() -> serials.size() == 1);
            ca.issue("", NODE_7);
            stub.watchNodes(WatchNodesRequest.getDefaultInstance(), recordingCloseStatus(closeStatuses));

            Status end = closeStatuses.take();
            assertThat(end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(end.getDescription()).contains("open the stream again");
            await().until(() -> serials.size() == 2);
            assertThat(serials.get(1)).isNotEqualTo(serials.get(0));
            assertThat(tokens).hasSize(2).containsOnly("Bearer first.token.x");
            assertThat(closeStatuses).as("the new stream stays open").isEmpty();
        }
    }

    private static StreamObserver<WatchNodesResponse> recordingCloseStatus(Queue<Status> closeStatuses) {
        return new StreamObserver<>() {
            @Override
            public void onNext(WatchNodesResponse message) {}

            @Override
            public void onError(Throwable end) {
                closeStatuses.add(Status.fromThrowable(end));
            }

            @Override
            public void onCompleted() {
                closeStatuses.add(Status.OK);
            }
        };
    }

    @Test
    void certificate_whoseKeyIsNotWrittenYet_leavesTheOldCertificateActive() throws Exception {
        try (GatewayClient client = builder().build()) {
            client.stats();
            ca.issue("next-", NODE_7);
            replace("cert.pem", Files.readString(directory.resolve("next-cert.pem")));
            client.stats();
            assertThat(serials.get(1)).isEqualTo(serials.get(0));

            replace("key.pem", Files.readString(directory.resolve("next-key.pem")));
            client.stats();
            assertThat(serials.get(2)).isNotEqualTo(serials.get(0));
        }
    }

    private String tokenFor(String certificate) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256")
                .digest(CredentialFile.certificates(directory.resolve(certificate))
                        .getFirst()
                        .getEncoded());
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims = "{\"cnf\":{\"x5t#S256\":\"" + base64.encodeToString(hash) + "\"}}";
        return "e30." + base64.encodeToString(claims.getBytes(StandardCharsets.UTF_8)) + ".x";
    }

    /**
     * The certificate, key and token files cannot all be replaced atomically. Verifies that calls keep using the old
     * credentials until all three files have been replaced, in any order.
     */
    @ParameterizedTest
    @ValueSource(strings = {"cert key token", "token cert key", "key token cert"})
    void certificateKeyAndToken_replacedOneByOne_areUsedTogether(String order) throws Exception {
        replace("token.jwt", tokenFor("cert.pem"));
        try (GatewayClient client = builder().build()) {
            client.stats();
            ca.issue("next-", NODE_7);
            Map<String, String> next = Map.of(
                    "cert", "cert.pem=" + Files.readString(directory.resolve("next-cert.pem")),
                    "key", "key.pem=" + Files.readString(directory.resolve("next-key.pem")),
                    "token", "token.jwt=" + tokenFor("next-cert.pem"));
            for (String file : order.split(" ")) {
                client.stats();
                String[] parts = next.get(file).split("=", 2);
                replace(parts[0], parts[1]);
            }
            assertThat(tokens).hasSize(4).containsOnly(tokens.getFirst());
            assertThat(serials).containsOnly(serials.getFirst());
            client.stats();
            assertThat(tokens.get(4)).isEqualTo("Bearer " + tokenFor("next-cert.pem"));
            assertThat(serials.get(4)).isNotEqualTo(serials.getFirst());
        }
    }

    @Test
    void token_boundToAnotherCertificate_isRejected() throws Exception {
        replace("token.jwt", tokenFor("server-cert.pem"));
        assertThatThrownBy(() -> builder().build())
                .isInstanceOf(CredentialsException.class)
                .hasMessageStartingWith(
                        directory.resolve("token.jwt") + " is bound to another certificate (expected: ");
    }

    @Test
    void certificate_withAnotherIdentity_leavesTheOldCertificateActive() {
        try (GatewayClient client = builder().build()) {
            client.stats();
            ca.issue("", "URI:spiffe://example.org/ns/alpha/node/8");
            client.stats();

            assertThat(serials.get(1)).isEqualTo(serials.get(0));
        }
    }

    @Test
    void gateway_withAMismatchedName_isNotTrusted() throws Exception {
        gateway.close();
        ca.issue("other-", "DNS:gateway.example");
        gateway = FakeGateway.startWith(tls("other-", _ -> {}));
        try (GatewayClient client = builder().build()) {
            assertThatThrownBy(client::stats)
                    .isInstanceOf(GatewayException.class)
                    .hasMessageContaining("a certificate for a different name");
            assertThat(tokens).isEmpty();
        }
        try (GatewayClient client = builder().serverName("gateway.example").build()) {
            assertThat(client.stats().totalNodes()).isZero();
        }
    }

    /** The gateway's certificate contains only the name "localhost", and not the IP address that the client dials. */
    @Test
    void gateway_reachedAtOneAddressOfItsName_isVerifiedAgainstTheName() {
        Target address = Target.parse(gateway.target()).resolve().stream()
                .filter(target -> target.host().equals("127.0.0.1"))
                .findFirst()
                .orElseThrow();
        TlsMaterial material = TlsMaterial.read(NodeCredentials.fromDirectory(directory));
        BearerToken bearer = BearerToken.read(directory.resolve("token.jwt"), material.certificate());
        TlsDialer dialer = new TlsDialer(material, bearer, null, CallLimits.DEFAULT, List.of());
        ServerChannel server = new ServerChannel(address, dialer, new HandshakeTimeout(System::nanoTime));
        try {
            var stub = GatewayServiceGrpc.newBlockingStub(server.channel());
            assertThat(stub.healthCheck(HealthCheckRequest.getDefaultInstance()).getStatus())
                    .isEqualTo("healthy");
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void gateway_withAnUnderscoreInItsName_isVerifiedLikeAnyOther() throws Exception {
        gateway.close();
        ca.issue("other-", "DNS:gateway_1,DNS:*.pods.example,DNS:*.example,email:gateway_3");
        gateway = FakeGateway.startWith(tls("other-", _ -> {}));
        for (String name : List.of("gateway_1", "GATEWAY_1.", "gateway_2.pods.example")) {
            try (GatewayClient client = builder().serverName(name).build()) {
                assertThat(client.stats().totalNodes()).isZero();
            }
        }
        for (String name : List.of("gateway_2", "gateway_3", "a.gateway_2.pods.example", "gateway_2.example")) {
            try (GatewayClient client = builder().serverName(name).build()) {
                assertThatThrownBy(client::stats).hasMessageContaining("a certificate for a different name");
            }
        }
        Path unrelatedCa = new TestCa(directory, "unrelated").certificate();
        try (GatewayClient client = builder()
                .credentials(NodeCredentials.fromDirectory(directory, unrelatedCa))
                .serverName("gateway_1")
                .build()) {
            assertThatThrownBy(client::stats).hasMessageContaining("is not trusted");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway_1.invalid:8090", "gateway.invalid.1a:8090"})
    void hostName_thatJavaNetUriRejects_isLookedUp(String suffix) {
        // A label has at most 63 characters, so the resolver refuses this name without a DNS query.
        String target = "x".repeat(64) + "." + suffix;
        try (GatewayClient client = GatewayClient.builder()
                .target(target)
                .credentials(NodeCredentials.fromDirectory(directory))
                .build()) {
            assertThatThrownBy(client::stats).hasMessage("gateway " + target + ": the host name cannot be resolved");
        }
    }

    @Test
    void gateway_signedByAnotherCa_isNotTrusted() {
        TestCa unrelatedCa = new TestCa(directory, "unrelated");
        try (GatewayClient client = builder()
                .credentials(NodeCredentials.fromDirectory(directory, unrelatedCa.certificate()))
                .build()) {
            assertThatThrownBy(client::stats)
                    .hasMessageContaining("is not trusted")
                    .isInstanceOfSatisfying(GatewayException.class, refused -> {
                        assertThat(refused.code()).isEqualTo("UNAVAILABLE");
                    });
            assertThat(tokens).isEmpty();
        }
    }

    @Test
    void caCertificates_thatChanged_areUsedByNewConnections() throws Exception {
        TestCa unrelatedCa = new TestCa(directory, "unrelated");
        String correctCa = Files.readString(ca.certificate());
        Path trusted = directory.resolve("trusted.pem");
        Files.copy(unrelatedCa.certificate(), trusted);
        try (GatewayClient client = builder()
                .credentials(NodeCredentials.fromDirectory(directory, trusted))
                .build()) {
            assertThatThrownBy(client::stats)
                    .isInstanceOf(GatewayException.class)
                    .hasMessageContaining("is not trusted");
            replace("trusted.pem", correctCa);
            assertThat(client.stats().totalNodes()).isZero();
        }
    }

    @Test
    void invalidFiles_produceErrorsThatNameTheFileAndTheProblem() throws Exception {
        Path cert = directory.resolve("cert.pem");
        Path key = directory.resolve("key.pem");
        Path token = directory.resolve("token.jwt");
        String goodKey = Files.readString(key);

        replace("token.jwt", "se cret");
        assertThatThrownBy(() -> builder().build())
                .isInstanceOf(CredentialsException.class)
                .hasMessage(token + " does not contain a token (expected: one line, a signed JWT)");
        replace("token.jwt", "a.b.c");

        replace("key.pem", "nothing");
        assertThatThrownBy(() -> builder().build()).hasMessageStartingWith(key + " contains no private key");
        Files.delete(key);
        assertThatThrownBy(() -> builder().build())
                .hasMessage("cannot read " + key
                        + ": No such file; check the path, or create the credentials with 'rollcall enroll'");
        replace("key.pem", Files.readString(directory.resolve("server-key.pem")));
        assertThatThrownBy(() -> builder().build()).hasMessage(key + " does not match " + cert);
        replace("key.pem", goodKey);

        replace("cert.pem", "nothing");
        assertThatThrownBy(() -> builder().build()).hasMessageStartingWith(cert + " contains no");
        ca.issue("", "DNS:localhost");
        assertThatThrownBy(() -> builder().build())
                .hasMessage(cert + " has 0 URI SANs (expected: exactly one, a SPIFFE ID)");
        ca.issue("", "URI:spiffe://example.org/ns/alpha/node/07");
        assertThatThrownBy(() -> builder().build()).hasMessageContaining("node/07' (expected: spiffe://");
    }

    @Test
    void operator_cannotRegister() {
        ca.issue("", "URI:spiffe://example.org/ns/alpha/operator/admin");
        try (GatewayClient client = builder().build()) {
            assertThat(client.stats().totalNodes()).isZero();
            assertThat(client.evict(9)).isFalse();
            assertThatThrownBy(() -> client.register(NodeDescription.of("10.0.0.1", 1)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("operator/admin is not a node");
        }
    }

    @Test
    void fromDirectory_acceptsTheFileNamesOfAKubernetesSecret() throws Exception {
        Map<String, String> names = Map.of("cert.pem", "tls.crt", "key.pem", "tls.key", "ca.pem", "ca.crt");
        NodeCredentials pemFiles = NodeCredentials.fromDirectory(directory);
        for (String name : names.keySet()) {
            Files.copy(directory.resolve(name), directory.resolve(names.get(name)));
        }
        assertThat(NodeCredentials.fromDirectory(directory)).isEqualTo(pemFiles);

        for (String name : names.keySet()) {
            Files.delete(directory.resolve(name));
        }
        try (GatewayClient client = builder().build()) {
            assertThat(client.health().status()).isEqualTo("healthy");
        }
    }

    @Test
    void fromDirectory_fallsBackToTheDevelopmentGatewayCa() throws Exception {
        Path node = Files.createDirectories(directory.resolve("certs/alpha/node-1"));
        Path shared =
                Files.createDirectories(directory.resolve("certs/gateway")).resolve("ca.pem");
        Files.writeString(shared, "");

        assertThat(NodeCredentials.fromDirectory(node).caCertificates()).isEqualTo(shared.toAbsolutePath());
        Path local = Files.writeString(node.resolve("ca.pem"), "");
        assertThat(NodeCredentials.fromDirectory(node).caCertificates()).isEqualTo(local);
    }

    private final class RecordingInterceptor implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            String token = headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
            tokens.add(token == null ? "none" : token);
            protocols.add(session.getProtocol());
            try {
                serials.add(((X509Certificate) session.getPeerCertificates()[0]).getSerialNumber());
            } catch (javax.net.ssl.SSLPeerUnverifiedException e) {
                throw new IllegalStateException(e);
            }
            if (refusesNewCalls) {
                call.close(Status.RESOURCE_EXHAUSTED, new Metadata());
                return new ServerCall.Listener<>() {};
            }
            return next.startCall(call, headers);
        }
    }
}
