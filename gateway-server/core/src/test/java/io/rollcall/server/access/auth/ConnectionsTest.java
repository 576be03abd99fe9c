package io.rollcall.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.cert.ValidPath;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.testing.RecordingIdentityListener;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the connection quota and the revalidation of open connections. Each namespace may have two connections. */
class ConnectionsTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final int MAX_CONNECTIONS = 2;
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    private static Path directory;

    private static GatewayConfig config;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    private static DevNamespace gamma;

    private final TestClock clock = new TestClock(NOW);
    private final RecordingIdentityListener listener = new RecordingIdentityListener();
    private final List<Connection> disconnected = new ArrayList<>();
    private final TokenCache tokens = new TokenCache();
    private TrustPolicies policies;
    private ClientTrustManager trust;
    private NamespaceQuotas quotas;
    private Connections connections;
    private ConnectionSweeper sweeper;

    @BeforeAll
    static void issueCertificates() {
        DevCerts certs = DevCerts.in(directory, new TestClock(NOW));
        certs.issue(NodeRange.of("alpha", 1, 3), NodeRange.of("beta", 1, 1), NodeRange.of("gamma", 1, 1));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        gamma = certs.namespace("gamma");
        config = ConfigReader.read(certs.configuration(), Map.of());
    }

    @BeforeEach
    void setUp() {
        policies = TestTrustPolicies.of(config, clock);
        trust = new ClientTrustManager(policies, clock);
        quotas = TestQuotas.withConnections(policies.served(), MAX_CONNECTIONS);
        connections = new Connections(policies, quotas, trust, tokens, listener, Freshness.ALWAYS_CURRENT, clock);
        sweeper = new ConnectionSweeper(connections, Runnable::run, () -> 0);
    }

    private Connection open(X509Certificate certificate) throws Exception {
        X509Certificate[] chain = {certificate};
        Connection[] holder = new Connection[1];
        holder[0] = new Connection(
                trust.validate(chain), chain[0], () -> chain, "10.0.0.1:5000", () -> disconnected.add(holder[0]));
        connections.opened(holder[0]);
        return holder[0];
    }

    private Connection open(int node) throws Exception {
        return open(alpha.node(node).credential().certificate());
    }

    private void assertRefused(Refusal expected, Connection connection) {
        assertThatThrownBy(() -> connections.requireValid(connection, connections.now()))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(expected));
    }

    private void assertValid(Connection connection) {
        assertThatCode(() -> connections.requireValid(connection, connections.now()))
                .doesNotThrowAnyException();
    }

    @Test
    void aConnectionOverTheQuota_isRefusedWithARetryDelay() throws Exception {
        Connection first = open(1);
        Connection second = open(2);
        Connection third = open(3);
        Connection betaConnection = open(beta.node(1).credential().certificate());

        assertValid(first);
        assertValid(second);
        assertValid(betaConnection);
        assertThatThrownBy(() -> connections.requireValid(third, connections.now()))
                .isInstanceOfSatisfying(RefusedException.class, refused -> {
                    assertThat(refused.refusal()).isEqualTo(Refusal.TOO_MANY_CONNECTIONS);
                    assertThat(refused.retryDelay()).contains(Duration.ofSeconds(10));
                })
                .hasMessageContaining("(expected: at most 2)");
        assertThat(listener.events()).containsExactly("disconnected TOO_MANY_CONNECTIONS");
    }

    /**
     * A periodic sweep closes the connections that exceed the quota. Such a connection must survive the first sweep, so
     * that the client has time to receive the refusal before being disconnected.
     */
    @Test
    void aConnectionOverTheQuota_isClosedOnlyByTheSecondSweep() throws Exception {
        open(1);
        open(2);
        Connection third = open(3);
        sweeper.sweep();
        assertThat(disconnected).isEmpty();
        sweeper.sweep();
        assertThat(disconnected).containsExactly(third);
        assertThat(listener.events()).as("the listener is notified once").hasSize(1);
    }

    @Test
    void aCallersOpenConnections_areListedWithTheirCredentials() throws Exception {
        Connection first = open(1);
        Connection second = open(1);
        open(2);
        assertThat(connections.of(first.caller())).hasSize(2);
        connections.closed(second);
        assertThat(connections.of(first.caller())).singleElement().satisfies(info -> {
            assertThat(info.spiffeId()).endsWith("/ns/alpha/node/1");
            assertThat(info.certificate().notAfter())
                    .isEqualTo(alpha.node(1)
                            .credential()
                            .certificate()
                            .getNotAfter()
                            .toInstant());
            assertThat(info.token()).isEmpty();
        });
        connections.closed(first);
        assertThat(connections.of(first.caller())).isEmpty();
    }

    @Test
    void closingAConnection_releasesQuotaOnce_inItsOwnNamespace() throws Exception {
        Connection first = open(1);
        open(2);
        Connection betaConnection = open(beta.node(1).credential().certificate());
        assertThat(connections.count(ALPHA)).isEqualTo(2);
        assertThat(connections.count(BETA)).isEqualTo(1);
        assertThat(connections.size()).isEqualTo(3);

        connections.closed(betaConnection);
        connections.closed(first);
        connections.closed(first);
        assertThat(connections.count(ALPHA)).isEqualTo(1);
        assertThat(connections.count(BETA)).isZero();
        assertValid(open(1));
        assertRefused(Refusal.TOO_MANY_CONNECTIONS, open(3));
    }

    @Test
    void aConnection_isValidUntilItsCertificateExpires() throws Exception {
        X509Certificate certificate = alpha.issuer()
                .certificate(alpha.nodeSpec(1).validity(NOW.minusSeconds(1), NOW.plusSeconds(60)))
                .certificate();
        Connection connection = open(certificate);
        clock.advance(Duration.ofSeconds(60));
        sweeper.sweep();
        assertValid(connection);

        clock.advance(Duration.ofMillis(1));
        assertRefused(Refusal.CERTIFICATE_REQUIRED, connection);
        assertRefused(Refusal.CERTIFICATE_REQUIRED, connection);
        assertThat(disconnected).contains(connection);
        assertThat(listener.events())
                .as("the listener is notified once")
                .containsExactly("disconnected CERTIFICATE_REQUIRED");
        assertThat(Optional.ofNullable(connection.refusal())
                        .flatMap(RefusedException::diagnosis)
                        .map(diagnosis -> diagnosis.cause().name()))
                .hasValue("CERTIFICATE_EXPIRED");
    }

    @Test
    void aPolicyChange_revalidatesOpenConnectionsOnce() throws Exception {
        Connection connection = open(1);
        long before = connection.validation().generation();
        policies.advanceGeneration(ALPHA);
        assertValid(connection);
        ClientTrustManager.Validation renewed = connection.validation();
        assertThat(renewed.generation()).isGreaterThan(before);
        assertValid(connection);
        assertThat(connection.validation()).isSameAs(renewed);
    }

    @Test
    void i4_aPolicyChange_doesNotValidateTheSignaturesOfOpenConnectionsAgain() throws Exception {
        Connection connection = open(1);
        ValidPath path = connection.validation().path();
        policies.advanceGeneration(ALPHA);
        assertValid(connection);
        assertThat(connection.validation().path()).isSameAs(path);
    }

    @Test
    void sweepRequests_areCoalescedUntilTheSweepStarts() throws Exception {
        Queue<Runnable> scheduled = new ArrayDeque<>();
        sweeper = new ConnectionSweeper(connections, scheduled::add, () -> 0);
        Connection connection = open(1);
        TestTrustPolicies.remove(policies, ALPHA);
        sweeper.sweepSoon();
        sweeper.sweepSoon();
        assertThat(scheduled).hasSize(1);
        assertThat(disconnected)
                .as("the sweep does not run on the requesting thread")
                .isEmpty();
        runTasks(scheduled, 2);
        assertThat(disconnected).contains(connection);
        sweeper.sweepSoon();
        assertThat(scheduled).hasSize(1);
    }

    private static void runTasks(Queue<Runnable> scheduled, int max) {
        for (int i = 0; i < max && !scheduled.isEmpty(); i++) {
            scheduled.remove().run();
        }
    }

    /** Closing one of alpha's connections takes a second, according to the sweeper's clock. */
    @Test
    void i4_aSlowNamespace_doesNotDelayTheRevocationsOfAnother() throws Exception {
        X509Certificate[] chain = {alpha.node(1).credential().certificate()};
        Set<Integer> closed = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            int id = i;
            connections.opened(new Connection(trust.validate(chain), chain[0], () -> chain, "", () -> closed.add(id)));
        }
        Connection betaConnection = open(beta.node(1).credential().certificate());
        sweeper.sweep(); // The first sweep skips the connections that exceed the quota.
        Queue<Runnable> scheduled = new ArrayDeque<>();
        sweeper = new ConnectionSweeper(connections, scheduled::add, () -> closed.size() * 1_000_000_000L);
        TestTrustPolicies.remove(policies, ALPHA);
        sweeper.sweep();
        runTasks(scheduled, 3);

        TestTrustPolicies.remove(policies, BETA);
        sweeper.sweep();
        runTasks(scheduled, 2);
        assertThat(disconnected).containsOnly(betaConnection);
        assertThat(closed)
                .as("each of alpha's three turns closed one connection")
                .hasSize(3);
        runTasks(scheduled, 1000);
        assertThat(closed).hasSize(50);
    }

    @Test
    void aFailureToCloseOneConnection_doesNotStopTheSweep() throws Exception {
        X509Certificate[] chain = {alpha.node(1).credential().certificate()};
        for (int i = 0; i < 5; i++) {
            connections.opened(new Connection(trust.validate(chain), chain[0], () -> chain, "", () -> {
                throw new IllegalStateException("injected failure");
            }));
        }
        Connection betaConnection = open(beta.node(1).credential().certificate());
        TestTrustPolicies.remove(policies, ALPHA);
        TestTrustPolicies.remove(policies, BETA);
        sweeper.sweep();
        sweeper.sweep();
        assertThat(disconnected).contains(betaConnection);
    }

    @Test
    void i4_aTeamsNamespaces_shareOneTurnOfTheSweep() throws Exception {
        quotas.budget().tenants().put("alpha", "team");
        quotas.budget().tenants().put("gamma", "team");
        for (DevNamespace namespace : List.of(alpha, beta, gamma)) {
            for (int i = 0; i < 6; i++) {
                open(namespace.node(1).credential().certificate());
            }
        }
        sweeper.sweep(); // The first sweep skips the connections that exceed the quota.
        List.copyOf(policies.served()).forEach(name -> TestTrustPolicies.remove(policies, name));
        Queue<Runnable> scheduled = new ArrayDeque<>();

        new ConnectionSweeper(connections, scheduled::add, () -> disconnected.size() * 1_000_000_000L).sweep();
        runTasks(scheduled, 8);

        assertThat(Set.copyOf(disconnected))
                .extracting(connection -> connection.caller().namespace().value())
                .containsExactlyInAnyOrder("alpha", "alpha", "gamma", "gamma", "beta", "beta", "beta", "beta");
    }
}
