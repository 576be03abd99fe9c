package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.SessionState;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.LongLivedClient.Closure;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.systemtests.harness.TlsClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests revocation (I2): a revoked credential must stop working within 5 s after a change to the CA bundle, CRL, JWKS
 * or configuration file. This applies to new connections, to resumed TLS sessions, and to connections and streams that
 * are already open. Only the tests tagged {@code long} assert the time limit, because timing depends on the machine.
 */
@Timeout(180)
class RevocationIT {
    private static final Duration REVOCATION_DEADLINE = Duration.ofSeconds(5);
    private static final String REVOKED = "UNAUTHENTICATED CREDENTIAL_REVOKED";

    @TempDir
    private Path dir;

    /** The ways to revoke the credentials of node 1 in namespace alpha. */
    enum Revocation {
        CA_REMOVED_FROM_BUNDLE {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                TenantFiles.write(
                        files.bundle, TenantFiles.newAuthority().credential().certificatePem());
            }
        },
        CERTIFICATE_ADDED_TO_CRL {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                TenantFiles.write(
                        files.crl,
                        TestCrls.of(
                                files.alpha.issuer(),
                                files.alpha.node(1).credential().certificate()));
            }
        },
        KEY_REMOVED_FROM_JWKS {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                TenantFiles.write(files.jwks, TenantFiles.EMPTY_KEY_SET);
            }
        },
        ONLY_UNSUPPORTED_KEYS_LEFT {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                TenantFiles.write(files.jwks, TenantFiles.keySet(TenantFiles.UNSUPPORTED_KEYS));
            }
        },
        NAMESPACE_REMOVED {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                TenantFiles.write(files.yaml, files.withoutAlpha());
            }
        };

        abstract void applyTo(TenantFiles files) throws Exception;
    }

    @ParameterizedTest
    @Tag("e2e")
    @EnumSource
    void i2_aRevokedCredential_stopsWorkingEverywhere_andOtherClientsAreUnaffected(Revocation revocation)
            throws Exception {
        revoke(revocation);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("alone")
    void i2_aRevokedCredential_stopsWorkingWithinFiveSeconds(Revocation revocation) throws Exception {
        assertThat(revoke(revocation)).isLessThanOrEqualTo(REVOCATION_DEADLINE);
    }

    /**
     * Revokes the credentials of node 1, and verifies that they stop working. Returns the time from the file change
     * until the last of the node's calls and streams was refused or closed.
     */
    private Duration revoke(Revocation revocation) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        try (InProcessGateway gateway = files.gateway(dir).start();
                LongLivedClient victim = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient sibling = new LongLivedClient(gateway, files.alpha.node(2), 2);
                LongLivedClient otherTenant = new LongLivedClient(gateway, files.beta.node(1), 1)) {
            Map<String, TlsClient> clients = new LinkedHashMap<>();
            for (String protocol : List.of("-tls1_2", "-tls1_3")) {
                TlsClient client = new TlsClient(gateway.port(), protocol);
                clients.put(protocol, client);
                assertThat(client.connect(files.alpha.nodeDirectory(1), session(protocol)))
                        .contains("New, TLSv1")
                        .doesNotContain("alert");
            }

            revocation.applyTo(files);
            long writtenAtNanos = System.nanoTime();
            String refused = await().until(victim::callRefusal, outcome -> !outcome.isEmpty());
            // The error varies. The gateway may already have closed the connection, in which case the client reconnects
            // and is refused on the new connection.
            assertThat(refused).isIn(REVOKED, "UNAVAILABLE", "UNAUTHENTICATED TOKEN_INVALID");

            boolean isCertificate = revocation != Revocation.KEY_REMOVED_FROM_JWKS
                    && revocation != Revocation.ONLY_UNSUPPORTED_KEYS_LEFT;
            List<CompletableFuture<Closure>> expectedClosures =
                    isCertificate ? victim.closures() : victim.streamClosures();
            long last = System.nanoTime();
            for (CompletableFuture<Closure> closure : expectedClosures) {
                Closure outcome = closure.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(outcome.reason()).isIn(REVOKED, "closed");
                last = Math.max(last, outcome.atNanos());
            }
            assertThat(refusalOnNewConnection(gateway, files.alpha.node(1)))
                    .isEqualTo(isCertificate ? "UNAVAILABLE" : "UNAUTHENTICATED TOKEN_INVALID");
            for (Map.Entry<String, TlsClient> client : clients.entrySet()) {
                Path session = session(client.getKey());
                assertThat(client.getValue().resume(session))
                        .doesNotContain("Reused,")
                        .contains("alert");
                if (isCertificate) {
                    assertThat(client.getValue().connect(files.alpha.nodeDirectory(1), session))
                            .contains("alert");
                }
            }
            assertThat(victim.callRefusal()).as("calls are still refused").isNotEmpty();
            if (revocation == Revocation.ONLY_UNSUPPORTED_KEYS_LEFT) {
                await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                        .contains("rollcall_alarm{namespace=\"alpha\",type=\"key_set\"} 1.0"));
                await().untilAsserted(() -> assertThat(gateway.log())
                        .anySatisfy(line -> assertThat(line)
                                .contains(" WARN ", "alpha: the JWKS contains no usable key", "kty 'AKP'")));
            }
            otherTenant.assertStillConnected();
            if (revocation == Revocation.CERTIFICATE_ADDED_TO_CRL) {
                sibling.assertStillConnected();
            }
            return Duration.ofNanos(last - writtenAtNanos);
        }
    }

    @Test
    void i2_aCrl_endsTheSessionOfItsNode_butNotOfANodeThatHasANewCertificate() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        try (InProcessGateway gateway = files.gateway(dir)
                        .options("--heartbeat-interval=200ms", "--node-timeout=10s")
                        .start();
                GatewayClient first = client(gateway.target(), files.alpha.nodeDirectory(1));
                GatewayClient second = client(gateway.target(), files.alpha.nodeDirectory(2))) {
            NodeSession revoked = first.register(NodeDescription.of("10.0.0.1", 5000));
            NodeSession renewed = second.register(NodeDescription.of("10.0.0.2", 5000));
            String crl = TestCrls.of(
                    files.alpha.issuer(),
                    files.alpha.node(1).credential().certificate(),
                    files.alpha.node(2).credential().certificate());
            DevCredentials next = files.alpha.mint(files.alpha.nodeSpec(2));
            Path directory = files.alpha.nodeDirectory(2);
            TenantFiles.write(directory.resolve("cert.pem"), next.credential().certificatePem());
            TenantFiles.write(directory.resolve("key.pem"), next.credential().keyPem());
            TenantFiles.write(directory.resolve("token.jwt"), next.token());

            TenantFiles.write(files.crl, crl);
            gateway.sendSighup();

            await().until(() -> revoked.state() == SessionState.EVICTED);
            Instant seen = second.nodes().find(2).orElseThrow().lastSeen().plusMillis(50);
            await().until(() -> second.nodes().find(2).orElseThrow().lastSeen().isAfter(seen));
            assertThat(renewed.state().isTerminal()).isFalse();
        }
    }

    @Test
    void i2_anAlertDuringTheHandshake_isNoProofOfARevocation() throws Exception {
        byte[] certificateRevoked = {21, 3, 3, 0, 2, 2, 44}; // RFC 8446 §5.1 and §6
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                GatewayClient client =
                        client("127.0.0.1:" + server.getLocalPort(), new TenantFiles(dir).alpha.nodeDirectory(1))) {
            FutureTask<?> call = new FutureTask<>(client::stats);
            new Thread(call).start();
            try (Socket connection = server.accept()) {
                connection.getOutputStream().write(certificateRevoked);

                assertThatThrownBy(call::get)
                        .cause()
                        .hasMessageContaining("is revoked")
                        .matches(e -> ((GatewayException) e).reason().isEmpty());
            }
        }
    }

    private static GatewayClient client(String target, Path credentials) {
        return GatewayClient.builder()
                .target(target)
                .credentials(NodeCredentials.fromDirectory(credentials))
                .deadline(JvmSetup.TIMEOUT)
                .build();
    }

    private Path session(String protocol) {
        return dir.resolve("session" + protocol);
    }

    private static String refusalOnNewConnection(InProcessGateway gateway, DevCredentials credentials)
            throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, credentials.credential(), credentials.token())) {
            return StatsCalls.refusal(channel.channel());
        }
    }

    @Test
    void aReaddedNamespace_keepsItsNodes_andGivesThemAFullLease() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        String originalYaml = Files.readString(files.yaml);
        String[] timeouts = {"--heartbeat-interval", "1s", "--suspect-after", "10s", "--node-timeout", "10s"};
        try (InProcessGateway gateway = files.gateway(dir).options(timeouts).start()) {
            gateway.clock().freeze();
            try (LongLivedClient node = new LongLivedClient(gateway, files.alpha.node(3), 3)) {
                gateway.elapse(Duration.ofSeconds(5));
                reconfigure(gateway, files, files.withoutAlpha());
                for (CompletableFuture<Closure> closure : node.streamClosures()) {
                    assertThat(closure.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                    .reason())
                            .isEqualTo(REVOKED);
                }
            }
            gateway.elapse(Duration.ofSeconds(11));

            reconfigure(gateway, files, originalYaml);
            await().until(() ->
                    refusalOnNewConnection(gateway, files.alpha.operator()).isEmpty());
            gateway.elapse(Duration.ofSeconds(9));

            try (MemberChannel operator = new MemberChannel(gateway, files.alpha.operator())) {
                assertThat(StatsCalls.activeNodes(operator.channel())).isEqualTo(1);
                // Advance the clock until the node's lease expires (T2).
                await().until(() -> {
                    gateway.elapse(Duration.ofSeconds(2));
                    return StatsCalls.activeNodes(operator.channel()) == 0;
                });
            }
        }
    }

    private static void reconfigure(InProcessGateway gateway, TenantFiles files, String yaml) throws Exception {
        int before = gateway.log().size();
        TenantFiles.write(files.yaml, yaml);
        gateway.sendSighup();
        await().until(() ->
                gateway.log().stream().skip(before).anyMatch(line -> line.contains("reloaded the configuration file")));
    }

    @Test
    @Tag("e2e")
    void i2_twoConcurrentRevocations_closeAllStreams() throws Exception {
        revokeTwice();
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_twoConcurrentRevocations_closeAllStreamsWithinFiveSeconds() throws Exception {
        assertThat(revokeTwice()).isLessThanOrEqualTo(REVOCATION_DEADLINE);
    }

    /**
     * Revokes one node's certificate and all signing keys together. Returns how long the gateway then takes to close
     * all client streams.
     */
    private Duration revokeTwice() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        try (InProcessGateway gateway = files.gateway(dir).start()) {
            List<LongLivedClient> clients = new ArrayList<>();
            try {
                for (int node = 1; node <= 5; node++) {
                    clients.add(new LongLivedClient(gateway, files.alpha.node(node), node));
                }
                Revocation.CERTIFICATE_ADDED_TO_CRL.applyTo(files);
                TenantFiles.write(files.jwks, TenantFiles.EMPTY_KEY_SET);
                long writtenAtNanos = System.nanoTime();
                long last = writtenAtNanos;
                for (LongLivedClient client : clients) {
                    for (CompletableFuture<Closure> closure : client.streamClosures()) {
                        last = Math.max(
                                last,
                                closure.get(JvmSetup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                        .atNanos());
                    }
                }
                return Duration.ofNanos(last - writtenAtNanos);
            } finally {
                for (LongLivedClient client : clients) {
                    client.close();
                }
            }
        }
    }
}
