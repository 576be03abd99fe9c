package io.rollcall.server.access.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.token.TokenCache;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.TestQuotas;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.RequiredCredentials;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.RecordingIdentityListener;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the authentication of a caller by its certificate chain and authorization header, independently of any
 * protocol.
 */
class AuthenticatorTest {
    private static final String ADDRESS = "10.0.0.1:5000";

    private final RecordingIdentityListener listener = new RecordingIdentityListener();
    private final List<String> disconnects = new ArrayList<>();
    private final FakeFreshness freshness = new FakeFreshness();
    private final TestClock clock = new TestClock(Instant.now());
    private DevNamespace alpha;
    private DevNamespace beta;
    private TrustPolicies policies;
    private Connections connections;
    private ConnectionSweeper sweeper;
    private int sweeperTurns;
    private Authenticator authenticator;

    @BeforeEach
    void setUp(@TempDir Path directory) {
        DevCerts certs = DevCerts.in(directory, clock);
        certs.issue(NodeRange.of("alpha", 1, 1), NodeRange.of("beta", 1, 1));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        GatewayConfig config = ConfigReader.read(certs.configuration(), Map.of());
        policies = TestTrustPolicies.of(config, clock);
        ClientTrustManager trust = new ClientTrustManager(policies, clock);
        TokenCache tokens = new TokenCache();
        NamespaceQuotas quotas = TestQuotas.of(TestQuotas.settingsIn(config));
        connections = new Connections(policies, quotas, trust, tokens, listener, freshness, clock);
        sweeper = new ConnectionSweeper(
                connections,
                task -> {
                    sweeperTurns++;
                    task.run();
                },
                () -> 0);
        authenticator = new Authenticator(trust, connections, tokens, listener);
    }

    private @Nullable Connection open(X509Certificate... chain) {
        return authenticator.opened(() -> chain, ADDRESS, () -> disconnects.add("disconnected"));
    }

    private Connection open(DevCredentials credentials) {
        Connection connection = open(credentials.credential().certificate());
        assertThat(connection).isNotNull();
        return connection;
    }

    private Authentication authenticate(Connection connection, String... authorization) {
        return authenticator.authenticate(authenticator.identify(connection), List.of(authorization));
    }

    private static String bearer(DevCredentials credentials) {
        return "Bearer " + credentials.token();
    }

    private static void assertRefused(Refusal expected, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(expected));
    }

    @Test
    void aChainAndHeader_yieldTheCallerAndItsAuditIdentity() {
        Authentication node = authenticate(open(alpha.node(1)), bearer(alpha.node(1)));
        assertThat(node.identity().caller()).hasToString("alpha/node/1");
        assertThat(node.identity().id()).isEqualTo(alpha.name().node(1));
        assertThat(node.identity().address()).isEqualTo(ADDRESS);
        assertThat(node.identity().tokenId()).isNotEmpty();
        Authentication operator = authenticate(open(alpha.operator()), bearer(alpha.operator()));
        assertThat(operator.identity().caller()).hasToString("alpha/operator/admin");
        assertThat(listener.events()).hasSize(4).contains("connected");
    }

    /**
     * A node sends the same token with every heartbeat. Verifies that repeating a token returns the same Authentication
     * object and does not notify the listener again.
     */
    @Test
    void theSameToken_reusesTheAuthentication() {
        Connection connection = open(alpha.node(1));
        assertThat(authenticate(connection, bearer(alpha.node(1))))
                .isSameAs(authenticate(connection, bearer(alpha.node(1))));
        assertThat(authenticator.identify(connection)).isSameAs(authenticator.identify(connection));
        assertThat(listener.events()).hasSize(2);
    }

    @Test
    void i2_aRequestThatArrivesAfterTheGatewayFellBehind_isRefused_unlessItIsAHealthCheck() {
        Connection connection = open(alpha.node(1));
        Authentication started = authenticate(connection, bearer(alpha.node(1)));

        freshness.isBehind = true;

        assertRefused(Refusal.GATEWAY_BEHIND, () -> authenticator.requireStillValid(started));
        authenticator.requireStillValid(authenticator.identify(connection));
        assertThat(disconnects).isEmpty();
    }

    @Test
    void certificateOnlyAuthentication_hasNoTokenId() {
        Authentication identified = authenticator.identify(open(alpha.node(1)));
        assertThat(identified.identity().caller()).hasToString("alpha/node/1");
        assertThat(identified.identity().tokenId()).isEmpty();
        authenticator.requireStillValid(identified);
    }

    @Test
    void aMissingOrInvalidCertificate_isReported_andYieldsNoIdentity() {
        assertThat(open()).isNull();
        assertThat(open(alpha.issuer().authority())).isNull();
        assertThat(listener.events())
                .hasSize(2)
                .allSatisfy(event -> assertThat(event).startsWith("handshake CERTIFICATE_"));
        assertThat(connections.size()).isZero();
        assertRefused(Refusal.CERTIFICATE_REQUIRED, () -> authenticator.identify(null));
    }

    @Test
    void theAuthorizationHeader_mustBeUnique_andMatchTheCertificate() {
        Connection connection = open(alpha.node(1));
        String validHeader = bearer(alpha.node(1));
        assertRefused(Refusal.TOKEN_MISSING, () -> authenticate(connection));
        assertRefused(
                Refusal.TOKEN_MISSING, () -> authenticator.authenticate(authenticator.identify(connection), null));
        assertRefused(Refusal.TOKEN_MALFORMED, () -> authenticate(connection, validHeader, validHeader));
        assertRefused(Refusal.TOKEN_MALFORMED, () -> authenticate(connection, "Basic cm9sbDpjYWxs"));
        assertRefused(Refusal.TOKEN_INVALID, () -> authenticate(connection, bearer(beta.node(1))));
        assertThat(authenticate(connection, validHeader).identity().caller()).hasToString("alpha/node/1");
        assertThat(disconnects).isEmpty();
    }

    @Test
    void aRevocation_closesOnlyTheAffectedStreamsAndConnection() {
        List<String> refusals = new ArrayList<>();
        Authentication node = authenticate(open(alpha.node(1)), bearer(alpha.node(1)));
        Authentication other = authenticate(open(beta.node(1)), bearer(beta.node(1)));
        OpenStream open = authenticator.registerStream(
                node, RequiredCredentials.CERTIFICATE_AND_TOKEN, reason -> refusals.add("open " + reason.refusal()));
        OpenStream closed = authenticator.registerStream(
                node, RequiredCredentials.CERTIFICATE_AND_TOKEN, reason -> refusals.add("closed " + reason.refusal()));
        OpenStream otherStream = authenticator.registerStream(
                other, RequiredCredentials.CERTIFICATE_AND_TOKEN, reason -> refusals.add("other " + reason.refusal()));
        closed.close();
        sweeper.sweep();
        assertThat(refusals).isEmpty();

        TestTrustPolicies.remove(policies, new NamespaceName("alpha"));
        sweeper.sweep();
        assertThat(refusals).containsOnly("open CREDENTIAL_REVOKED");
        assertThat(disconnects).containsOnly("disconnected");
        assertThat(open.isAborted()).isTrue();
        assertThat(closed.isAborted()).isFalse();
        assertThat(otherStream.isAborted()).isFalse();
        assertRefused(Refusal.CREDENTIAL_REVOKED, () -> authenticator.requireStillValid(node));
        assertRefused(Refusal.CREDENTIAL_REVOKED, () -> authenticator.identify(node.connection()));
        authenticator.requireStillValid(other);
    }

    /**
     * A quiet namespace is not swept, so each event that can end a stream must cause a sweep by itself. The stream's
     * token expires in an hour, and its certificate much later.
     */
    @ParameterizedTest
    @Tag("e2e")
    @CsvSource({
        "nothing, false,",
        "half an hour passes, false,",
        "another namespace changes, false,",
        "the policy changes, true,",
        "a connection opens, true,",
        "the token expires, true, TOKEN_EXPIRED",
        "the certificate expires, true, CERTIFICATE_REQUIRED",
        "the namespace is removed, true, CREDENTIAL_REVOKED",
        "the gateway falls behind, true, GATEWAY_BEHIND"
    })
    void i2_aNamespace_isSweptAgain_onlyAfterAnEventThatCanEndAStream(
            String event, boolean isSwept, @Nullable Refusal expected) {
        Connection connection = open(alpha.node(1));
        sweeper.sweep();
        X509Certificate certificate = alpha.node(1).credential().certificate();
        Instant expiry = clock.instant().plus(Duration.ofHours(1));
        String token = alpha.tokens().token(alpha.tokens().specFor(certificate).expiresAt(expiry));
        List<Refusal> refusals = new ArrayList<>();
        authenticator.registerStream(
                authenticate(connection, "Bearer " + token),
                RequiredCredentials.CERTIFICATE_AND_TOKEN,
                reason -> refusals.add(reason.refusal()));
        sweeper.sweep();
        sweeperTurns = 0;

        switch (event) {
            case "nothing" -> {}
            case "half an hour passes" -> clock.advance(Duration.ofMinutes(30));
            case "another namespace changes" -> policies.advanceGeneration(new NamespaceName("beta"));
            case "the policy changes" -> policies.advanceGeneration(new NamespaceName("alpha"));
            case "a connection opens" -> open(alpha.node(1));
            case "the token expires" -> clock.advance(Duration.ofHours(2));
            case "the certificate expires" ->
                clock.advance(Duration.between(
                        clock.instant(), certificate.getNotAfter().toInstant().plusSeconds(1)));
            case "the namespace is removed" -> TestTrustPolicies.remove(policies, new NamespaceName("alpha"));
            case "the gateway falls behind" -> freshness.isBehind = true;
            default -> throw new IllegalArgumentException(event);
        }
        sweeper.sweep();

        assertThat(sweeperTurns > 0).isEqualTo(isSwept);
        assertThat(Set.copyOf(refusals)).isEqualTo(expected == null ? Set.of() : Set.of(expected));
    }

    @Test
    void i2_anIdleConnection_isClosed_whenItsCertificateExpires() {
        open(alpha.node(1));
        sweeper.sweep();
        Instant expiry = alpha.node(1).credential().certificate().getNotAfter().toInstant();
        clock.advance(Duration.between(clock.instant(), expiry.plusSeconds(1)));

        sweeper.sweep();

        assertThat(disconnects).isNotEmpty();
    }

    /**
     * I2: a call waits if its namespace temporarily has no owning gateway. Afterward, the call may proceed only if its
     * credentials are still valid and no newer token has been accepted on the same connection.
     */
    @Test
    void aWaitingCall_proceedsOnlyIfItsCredentialsAreCurrentAndValid() {
        Connection connection = open(alpha.node(1));
        CallIdentity waiting = authenticate(connection, bearer(alpha.node(1))).identity();
        authenticator.requireStillValid(connection, waiting);
        assertRefused(Refusal.NOT_READY, () -> authenticator.requireStillValid(null, waiting));

        String another = "Bearer "
                + alpha.tokens()
                        .token(alpha.tokens()
                                .specFor(alpha.node(1).credential().certificate())
                                .claim("jti", "another"));
        CallIdentity later = authenticate(connection, another).identity();
        assertRefused(Refusal.NOT_READY, () -> authenticator.requireStillValid(connection, waiting));

        TestTrustPolicies.remove(policies, new NamespaceName("alpha"));
        assertRefused(Refusal.CREDENTIAL_REVOKED, () -> authenticator.requireStillValid(connection, later));
    }

    private void allowDiscoveryWithoutToken(boolean isAllowed) {
        TrustPolicy current = policies.find(new NamespaceName("alpha"));
        TestTrustPolicies.put(
                policies,
                new TrustPolicy(
                        current.namespace(),
                        current.trustDomain(),
                        current::material,
                        current.tokens(),
                        isAllowed,
                        current.enrolledKeys(),
                        0));
    }

    @Test
    void onlyDiscovery_needsNoToken_ifTheNamespaceAllowsIt() {
        Authentication node = authenticator.identify(open(alpha.node(1)));
        Authentication other = authenticator.identify(open(beta.node(1)));
        assertThat(authenticator.needsToken(node, RequiredCredentials.DISCOVERY))
                .isTrue();
        allowDiscoveryWithoutToken(true);
        assertThat(authenticator.needsToken(node, RequiredCredentials.DISCOVERY))
                .isFalse();
        assertThat(authenticator.needsToken(node, RequiredCredentials.CERTIFICATE_AND_TOKEN))
                .isTrue();
        assertThat(authenticator.needsToken(other, RequiredCredentials.DISCOVERY))
                .isTrue();
    }

    @Test
    void aDiscoveryStreamWithoutToken_isClosed_whenTokensBecomeRequired() {
        List<Refusal> refusals = new ArrayList<>();
        allowDiscoveryWithoutToken(true);
        Authentication node = authenticator.identify(open(alpha.node(1)));
        OpenStream open = authenticator.registerStream(
                node, RequiredCredentials.DISCOVERY, reason -> refusals.add(reason.refusal()));
        sweeper.sweep();
        assertThat(refusals).isEmpty();
        allowDiscoveryWithoutToken(false);
        sweeper.sweep();
        assertThat(refusals).containsExactly(Refusal.TOKEN_MISSING);
        assertThat(open.isAborted()).isTrue();
        assertThat(disconnects).as("the certificate is still valid").isEmpty();
    }

    @Test
    void aClosedConnection_isUnregistered() {
        Connection connection = open(alpha.node(1));
        assertThat(connections.size()).isEqualTo(1);
        authenticator.closed(connection);
        authenticator.closed(connection);
        assertThat(connections.size()).isZero();
    }
}
