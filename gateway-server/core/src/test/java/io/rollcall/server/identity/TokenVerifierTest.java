package io.rollcall.server.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.config.ConfigReader;
import io.rollcall.server.config.IdentityConfig;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.testing.HostileTokens;
import io.rollcall.server.testing.Issuers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where the rules of tokens end, to the last character and millisecond. */
class TokenVerifierTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration MAX_LIFETIME = Duration.ofDays(31); // as gateway.yaml says

    @TempDir
    private static Path directory;

    private static IdentityConfig config;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    /** Requires no binding. */
    private static DevNamespace loose;
    /** Requires no binding, and names no issuer. */
    private static DevNamespace open;

    private final TokenCache tokens = new TokenCache();
    private final TestClock clock = new TestClock(NOW);
    private TrustPolicies policies;
    private Connection connection;
    private TokenSpec good;

    @BeforeAll
    static void mint() throws IOException {
        DevCerts certs = DevCerts.in(directory, new TestClock(NOW));
        certs.issue(
                NodeRange.of("alpha", 1, 3),
                NodeRange.of("beta", 3, 3),
                NodeRange.of("loose", 3, 3),
                NodeRange.of("open", 3, 3));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        loose = certs.namespace("loose");
        open = certs.namespace("open");
        String yaml = Issuers.withoutBinding(Files.readString(certs.configuration()), loose, true);
        Files.writeString(certs.configuration(), Issuers.withoutBinding(yaml, open, false));
        config = ConfigReader.read(certs.configuration(), Map.of()).identity();
    }

    @BeforeEach
    void connect() throws Exception {
        policies = TestTrustPolicies.of(config, clock);
        connection = connection(alpha.node(1));
        good = alpha.tokens().specFor(alpha.node(1).credential().certificate());
    }

    private Connection connection(Member node) throws Exception {
        X509Certificate[] chain = {node.credential().certificate()};
        return new Connection(new ClientTrust(policies, clock).vet(chain), chain[0], () -> chain, "", () -> {});
    }

    private VerifiedToken verify(String header, Instant now) {
        return tokens.verify(connection, policies.find(ALPHA), header, null, now.toEpochMilli());
    }

    private VerifiedToken verify(TokenSpec spec, Instant now) {
        return verify("Bearer " + alpha.tokens().token(spec), now);
    }

    private void assertRefused(Refusal expected, String message, TokenSpec spec, Instant now) {
        assertThatThrownBy(() -> verify(spec, now))
                .isInstanceOfSatisfying(RefusedException.class, refused -> assertThat(refused.refusal())
                        .isEqualTo(expected))
                .hasMessageContaining(message);
    }

    /** Headers that are missing or come twice do not get here: {@link AuthenticatorTest} has those. */
    private void assertAllRefused(DevNamespace namespace, List<HostileTokens.Case> hostile) throws Exception {
        Connection ofNode3 = connection(namespace.node(3));
        TrustPolicy policy = policies.find(new NamespaceName(namespace.name().toString()));
        for (HostileTokens.Case bad : hostile) {
            if (bad.authorization().size() == 1) {
                String header = bad.authorization().get(0);
                assertThatThrownBy(() -> tokens.verify(ofNode3, policy, header, null, NOW.toEpochMilli()))
                        .as(bad.what())
                        .isInstanceOfSatisfying(RefusedException.class, refused -> assertThat(refused.refusal())
                                .isEqualTo(bad.expected()))
                        .satisfies(refused -> bad.assertNothingSecretIn(refused.getMessage()));
            }
        }
    }

    @Test
    void eachTokenWithAFault_isRefusedForIt() throws Exception {
        assertAllRefused(alpha, HostileTokens.all(alpha, beta, NOW));
        assertAllRefused(loose, HostileTokens.whereNoBindingIsRequired(loose, beta, true, NOW));
        assertAllRefused(open, HostileTokens.whereNoBindingIsRequired(open, loose, false, NOW));
    }

    @Test
    void whereNoBindingIsRequired_aTokenWithoutId_isNamedByAHash() throws Exception {
        TokenSpec svid = loose.tokens()
                .specFor(loose.node(3).credential().certificate())
                .unbound()
                .without("jti");
        String header = "Bearer " + loose.tokens().token(svid);
        TrustPolicy policy = policies.find(new NamespaceName("loose"));
        assertThat(tokens.verify(connection(loose.node(3)), policy, header, null, NOW.toEpochMilli())
                        .id())
                .matches("sha256:[\\w-]{10,}");
    }

    @Test
    void aToken_mayLiveAsLongAsIsConfigured_andNotASecondMore() {
        TokenSpec longest = good.issuedAt(NOW).expiresAt(NOW.plus(MAX_LIFETIME));
        assertThat(verify(longest, NOW).id()).isNotEmpty();
        assertRefused(
                Refusal.TOKEN_MALFORMED,
                "lifetime of 2678401s from iat to exp (expected: at most 2678400s)",
                longest.expiresAt(NOW.plus(MAX_LIFETIME).plusSeconds(1)),
                NOW);
    }

    @Test
    void aToken_holdsToTheEndOfTheSkew_ofClocksBehindAndAhead() {
        TokenSpec spec = good.issuedAt(NOW).expiresAt(NOW.plusSeconds(60));
        Instant end = NOW.plusSeconds(60).plus(TokenVerifier.MAX_SKEW);
        assertThat(verify(spec, end.minusMillis(1)).validUntilMillis()).isEqualTo(end.toEpochMilli());
        assertRefused(Refusal.TOKEN_EXPIRED, "expired at 2030-01-01T00:01:00Z", spec, end);

        TokenSpec ahead = good.issuedAt(NOW.plus(TokenVerifier.MAX_SKEW));
        assertThat(verify(ahead, NOW).id()).isNotEmpty();
        assertRefused(
                Refusal.TOKEN_MALFORMED, "iat 2030-01-01T00:00:30Z lies in the future", ahead, NOW.minusMillis(1));
    }

    @Test
    void aTokenThatEndsAsItBegins_isExpired_andOneThatEndsBefore_isMalformed() {
        assertRefused(Refusal.TOKEN_EXPIRED, "expired", good.issuedAt(NOW).expiresAt(NOW), NOW.plusSeconds(60));
        assertRefused(
                Refusal.TOKEN_MALFORMED, "is before iat", good.issuedAt(NOW).expiresAt(NOW.minusSeconds(1)), NOW);
    }

    @Test
    void aToken_isLookedAt_upToTheLastCharacterThatItMayHave() {
        String longest = "x".repeat(TokenCache.MAX_TOKEN_LENGTH);
        assertThatThrownBy(() -> verify("Bearer " + longest, NOW)).hasMessage("token: not a signed JWT");
        assertThatThrownBy(() -> verify("Bearer " + longest + "x", NOW))
                .hasMessage("token: longer than 4096 characters");
    }

    @Test
    void whoseAudienceIsAnother_isToldTheFirst_andHowManyMore() {
        assertRefused(Refusal.TOKEN_FOREIGN, "aud 'x' (expected: ", good.audience("x"), NOW);
        assertRefused(
                Refusal.TOKEN_FOREIGN,
                "aud 'x' and 2 more (expected: ",
                good.claim("aud", List.of("x", "y", "z")),
                NOW);
    }

    @Test
    void aTokenThatWasVerified_isNotVerifiedAgain_untilThePolicyChanges() {
        VerifiedToken first = verify(good, NOW);
        assertThat(tokens.verify(connection, policies.find(ALPHA), first.header(), null, NOW.toEpochMilli()))
                .isSameAs(first);
        assertThat(tokens.verifications()).isEqualTo(1);
        policies.renew(ALPHA);
        VerifiedToken second = verify(first.header(), NOW);
        assertThat(second.generation()).isGreaterThan(first.generation());
        assertThat(tokens.verifications()).isEqualTo(2);
    }
}
