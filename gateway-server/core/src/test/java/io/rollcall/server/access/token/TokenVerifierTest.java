package io.rollcall.server.access.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.testing.HostileTokens;
import io.rollcall.server.testing.IssuerProfile;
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

/** Tests token verification, including the exact boundaries of the length and time limits. */
class TokenVerifierTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final Duration MAX_LIFETIME = Duration.ofDays(31); // Matches the generated gateway.yaml.

    @TempDir
    private static Path directory;

    private static GatewayConfig config;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    /** A namespace that does not require certificate-bound tokens. */
    private static DevNamespace bindingOptional;
    /** A namespace that does not require certificate-bound tokens and has no configured issuer. */
    private static DevNamespace issuerOptional;

    private final TokenCache tokens = new TokenCache();
    private final TestClock clock = new TestClock(NOW);
    private TrustPolicies policies;
    private TokenPresenter presenter;
    private TokenSpec validSpec;

    @BeforeAll
    static void issueCertificates() throws IOException {
        DevCerts certs = DevCerts.in(directory, new TestClock(NOW));
        certs.issue(
                NodeRange.of("alpha", 1, 3),
                NodeRange.of("beta", 3, 3),
                NodeRange.of("loose", 3, 3),
                NodeRange.of("open", 3, 3));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
        bindingOptional = certs.namespace("loose");
        issuerOptional = certs.namespace("open");
        String yaml = IssuerProfile.withoutBinding(Files.readString(certs.configuration()), bindingOptional, true);
        Files.writeString(certs.configuration(), IssuerProfile.withoutBinding(yaml, issuerOptional, false));
        config = ConfigReader.read(certs.configuration(), Map.of());
    }

    @BeforeEach
    void connect() throws Exception {
        policies = TestTrustPolicies.of(config, clock);
        presenter = presenter(alpha.node(1));
        validSpec = alpha.tokens().specFor(alpha.node(1).credential().certificate());
    }

    private TokenPresenter presenter(DevCredentials node) throws Exception {
        X509Certificate[] chain = {node.credential().certificate()};
        var id = new ClientTrustManager(policies, clock).validate(chain).id();
        return new TokenPresenter(id.toString(), id.caller(), chain[0]);
    }

    private VerifiedToken verify(String header, Instant now) {
        return tokens.verify(presenter, policies.find(ALPHA), header, null, now.toEpochMilli());
    }

    private VerifiedToken verify(TokenSpec spec, Instant now) {
        return verify("Bearer " + alpha.tokens().token(spec), now);
    }

    @Test
    void expiredTokens_leaveTheCache_whenOtherTokensAreVerified() {
        verify(validSpec.expiresAt(NOW.plusSeconds(60)), NOW);
        verify(validSpec.expiresAt(NOW.plusSeconds(600)), NOW);
        assertThat(tokens.size()).isEqualTo(2);

        verify(validSpec.expiresAt(NOW.plusSeconds(900)), NOW.plusSeconds(300));

        assertThat(tokens.size()).isEqualTo(2);
    }

    private void assertRefused(Refusal expected, String message, TokenSpec spec, Instant now) {
        assertThatThrownBy(() -> verify(spec, now))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(expected))
                .hasMessageContaining(message);
    }

    /**
     * Asserts that each hostile token is refused with the expected reason. Cases with a missing or repeated
     * authorization header are skipped, because {@code AuthenticatorTest} covers them.
     */
    private void assertAllRefused(DevNamespace namespace, List<HostileTokens.Case> hostile) throws Exception {
        TokenPresenter node3 = presenter(namespace.node(3));
        TrustPolicy policy = policies.find(new NamespaceName(namespace.name().toString()));
        for (HostileTokens.Case bad : hostile) {
            if (bad.authorization().size() == 1) {
                String header = bad.authorization().getFirst();
                assertThatThrownBy(() -> tokens.verify(node3, policy, header, null, NOW.toEpochMilli()))
                        .as(bad.description())
                        .isInstanceOfSatisfying(
                                RefusedException.class,
                                refused -> assertThat(refused.refusal()).isEqualTo(bad.expected()))
                        .satisfies(refused -> bad.assertNothingSecretIn(refused.getMessage()));
            }
        }
    }

    @Test
    void eachInvalidToken_isRefusedWithTheExpectedReason() throws Exception {
        assertAllRefused(alpha, HostileTokens.all(alpha, beta, NOW));
        assertAllRefused(bindingOptional, HostileTokens.forOptionalBinding(bindingOptional, beta, true, NOW));
        assertAllRefused(issuerOptional, HostileTokens.forOptionalBinding(issuerOptional, bindingOptional, false, NOW));
    }

    @Test
    void withOptionalBinding_aTokenWithoutJti_isIdentifiedByAHash() throws Exception {
        TokenSpec svid = bindingOptional
                .tokens()
                .specFor(bindingOptional.node(3).credential().certificate())
                .unbound()
                .without("jti");
        String header = "Bearer " + bindingOptional.tokens().token(svid);
        TrustPolicy policy = policies.find(new NamespaceName("loose"));
        assertThat(tokens.verify(presenter(bindingOptional.node(3)), policy, header, null, NOW.toEpochMilli())
                        .id())
                .matches("sha256:[\\w-]{10,}");
    }

    @Test
    void theMaximumLifetime_isEnforcedToTheSecond() {
        TokenSpec atLimit = validSpec.issuedAt(NOW).expiresAt(NOW.plus(MAX_LIFETIME));
        assertThat(verify(atLimit, NOW).id()).isNotEmpty();
        assertRefused(
                Refusal.TOKEN_MALFORMED,
                "lifetime is too long: 2678401s from iat to exp (expected: at most 2678400s)",
                atLimit.expiresAt(NOW.plus(MAX_LIFETIME).plusSeconds(1)),
                NOW);
    }

    @Test
    void clockSkew_isToleratedUpToTheLimit_inBothDirections() {
        TokenSpec spec = validSpec.issuedAt(NOW).expiresAt(NOW.plusSeconds(60));
        Instant end = NOW.plusSeconds(60).plus(TokenVerifier.MAX_SKEW);
        assertThat(verify(spec, end.minusMillis(1)).validUntilMillis()).isEqualTo(end.toEpochMilli());
        assertRefused(Refusal.TOKEN_EXPIRED, "expired at 2030-01-01T00:01:00Z", spec, end);

        TokenSpec ahead = validSpec.issuedAt(NOW.plus(TokenVerifier.MAX_SKEW));
        assertThat(verify(ahead, NOW).id()).isNotEmpty();
        assertRefused(Refusal.TOKEN_MALFORMED, "iat 2030-01-01T00:00:30Z is in the future", ahead, NOW.minusMillis(1));
    }

    @Test
    void expEqualToIat_isExpired_andExpBeforeIat_isMalformed() {
        assertRefused(Refusal.TOKEN_EXPIRED, "expired", validSpec.issuedAt(NOW).expiresAt(NOW), NOW.plusSeconds(60));
        assertRefused(
                Refusal.TOKEN_MALFORMED,
                "is before claim iat",
                validSpec.issuedAt(NOW).expiresAt(NOW.minusSeconds(1)),
                NOW);
    }

    @Test
    void aToken_isParsedOnlyUpToTheMaximumLength() {
        String atLimit = "x".repeat(TokenCache.MAX_TOKEN_LENGTH);
        assertThatThrownBy(() -> verify("Bearer " + atLimit, NOW)).hasMessage("token: not a signed JWT");
        assertThatThrownBy(() -> verify("Bearer " + atLimit + "x", NOW))
                .hasMessage("token: longer than 4096 characters");
    }

    @Test
    void aWrongAudience_isReportedWithTheFirstValueAndACount() {
        assertRefused(Refusal.TOKEN_INVALID, "claim aud is 'x' (expected: ", validSpec.audience("x"), NOW);
        assertRefused(
                Refusal.TOKEN_INVALID,
                "claim aud is 'x' and 2 more (expected: ",
                validSpec.claim("aud", List.of("x", "y", "z")),
                NOW);
    }

    @Test
    void aTokenThatWasVerified_isNotVerifiedAgain_untilThePolicyChanges() {
        VerifiedToken first = verify(validSpec, NOW);
        assertThat(tokens.verify(presenter, policies.find(ALPHA), first.header(), null, NOW.toEpochMilli()))
                .isSameAs(first);
        assertThat(tokens.verifications()).isEqualTo(1);
        policies.advanceGeneration(ALPHA);
        VerifiedToken second = verify(first.header(), NOW);
        assertThat(second.generation()).isGreaterThan(first.generation());
        assertThat(tokens.verifications()).isEqualTo(2);
    }

    @Test
    void i4_aFloodOfForgedTokens_isRefusedWithoutVerification_andOtherConnectionsStillAuthenticate() throws Exception {
        String valid = alpha.node(1).token();
        String other = beta.node(3).token();
        String forged =
                "Bearer " + valid.substring(0, valid.lastIndexOf('.')) + other.substring(other.lastIndexOf('.'));
        for (int i = 0; i <= SignatureBudget.BURST; i++) {
            assertThatThrownBy(() -> verify(forged, NOW)).hasMessageContaining("the signature cannot be verified");
        }
        assertRefused(Refusal.RATE_EXCEEDED, "too many new or invalid tokens", validSpec, NOW);

        String header = "Bearer " + alpha.node(2).token();
        assertThat(tokens.verify(presenter(alpha.node(2)), policies.find(ALPHA), header, null, NOW.toEpochMilli())
                        .header())
                .isEqualTo(header);
        assertThat(verify(validSpec, NOW.plusSeconds(1)).id()).isNotEmpty();
    }

    @Test
    void theSignatureBudget_keepsRefilling_afterTheWallClockStepsBack() {
        SignatureBudget budget = new SignatureBudget();
        long now = NOW.toEpochMilli();
        for (int i = 0; i <= SignatureBudget.BURST; i++) {
            budget.charge(presenter, now);
        }
        assertThatThrownBy(() -> budget.charge(presenter, now - 10_000)).hasMessageContaining("too many");
        budget.charge(presenter, now - 9_980);
        assertThatThrownBy(() -> budget.charge(presenter, now - 9_980)).hasMessageContaining("too many");
    }

    /** During a key rotation, many nodes may send tokens with the new key before the gateway has fetched that key. */
    @Test
    void tokensWithAnUnknownKey_doNotUseUpTheSignatureBudget() {
        String unknownKey = "Bearer " + beta.node(3).token();
        for (int i = 0; i <= SignatureBudget.BURST; i++) {
            assertThatThrownBy(() -> verify(unknownKey, NOW)).hasMessageContaining("is not in the namespace's JWKS");
        }
        assertThat(verify(validSpec, NOW).id()).isNotEmpty();
    }

    /** Loading the policy again creates new key objects, which a second verification would return. */
    @Test
    void i4_aPolicyChangeThatKeepsTheKey_doesNotVerifyTheSignatureAgain() {
        VerifiedToken first = verify(validSpec, NOW);
        TrustPolicies reloadedPolicies = TestTrustPolicies.of(config, clock);
        reloadedPolicies.advanceGeneration(ALPHA);
        TrustPolicy reloaded = reloadedPolicies.find(ALPHA);
        VerifiedToken second = tokens.verify(presenter, reloaded, first.header(), first, NOW.toEpochMilli());
        assertThat(second.generation()).isEqualTo(reloaded.generation()).isNotEqualTo(first.generation());
        assertThat(second.signer()).isSameAs(first.signer());
    }
}
