package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.testing.HostileTokens;
import io.rollcall.server.testing.IssuerProfile;
import io.rollcall.server.testing.KeySets;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.v1.GatewayServiceGrpc;
import java.nio.file.Files;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests which tokens are accepted from a client with a valid certificate. The namespace alpha has an RSA signing key
 * for RS256 in addition to its EC key. Two more namespaces, {@code loose} and {@code open}, accept tokens that are not
 * bound to the client certificate. Of these two, only {@code loose} configures an expected token issuer.
 */
class EndpointTokensTest extends EndpointTestBase {
    private static RSAKey rsaKey;

    @BeforeAll
    static void addAnRsaKey_andTenantsWithoutBinding() throws Exception {
        certs.issue(NodeRange.of("loose", 3, 3), NodeRange.of("open", 3, 3));
        String yaml =
                IssuerProfile.withoutBinding(Files.readString(certs.configuration()), certs.namespace("loose"), true);
        Files.writeString(certs.configuration(), IssuerProfile.withoutBinding(yaml, certs.namespace("open"), false));
        rsaKey = new RSAKey.Builder(KeySets.rsaKey("alpha-rsa"))
                .algorithm(JWSAlgorithm.RS256)
                .build();
        JWKSet both = new JWKSet(List.of(alpha.tokens().publicKey(), rsaKey));
        Files.writeString(certs.dir().resolve("alpha/jwks.json"), both.toString(true));
    }

    /** Returns the spec of a valid token that {@code issuer} would issue to {@code holder}. */
    private static TokenSpec spec(DevNamespace issuer, DevCredentials holder) {
        return issuer.tokens().specFor(holder.credential().certificate());
    }

    /**
     * Returns a sample of invalid tokens, with one case for each refusal reason. {@code TokenVerifierTest} covers the
     * other invalid tokens. The sample also includes every case with a missing or repeated authorization header,
     * because such requests are refused before they reach the token verifier.
     */
    static List<HostileTokens.Case> invalidTokens() throws Exception {
        return sample(HostileTokens.all(alpha, beta, NOW));
    }

    private static List<HostileTokens.Case> sample(List<HostileTokens.Case> cases) {
        Set<Refusal> seen = new HashSet<>();
        return cases.stream()
                .filter(testCase -> testCase.authorization().size() != 1 || seen.add(testCase.expected()))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("invalidTokens")
    void anInvalidToken_isRefusedBeforeReachingTheService(HostileTokens.Case testCase) {
        assertRefusedWithoutLeakingToken(testCase);
    }

    /**
     * Returns tokens for algorithm confusion attacks. Each token's {@code kid} header identifies a key of one type, but
     * the token's signature algorithm is meant for another key type. These attacks become possible when a namespace has
     * keys of different types.
     */
    static Stream<HostileTokens.Case> algorithmConfusions() throws Exception {
        TokenSpec withRsaKeyId = spec(alpha, node).header("kid", rsaKey.getKeyID());
        byte[] publicKey = rsaKey.toRSAPublicKey().getEncoded();
        return Stream.of(
                invalidTokenCase(
                        "HS256 with the public key",
                        withRsaKeyId.signedWith(JWSAlgorithm.HS256, new MACSigner(publicKey))),
                invalidTokenCase(
                        "PS256 with an RS256 key",
                        withRsaKeyId.signedWith(JWSAlgorithm.PS256, new RSASSASigner(rsaKey))),
                invalidTokenCase("ES256 with an RS256 key", withRsaKeyId),
                invalidTokenCase(
                        "RS256 with an ES256 key",
                        spec(alpha, node).signedWith(JWSAlgorithm.RS256, new RSASSASigner(rsaKey))));
    }

    private static HostileTokens.Case invalidTokenCase(String description, TokenSpec spec) {
        return new HostileTokens.Case(
                description,
                Refusal.TOKEN_INVALID,
                List.of("Bearer " + alpha.tokens().token(spec)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("algorithmConfusions")
    void aTokenWhoseAlgorithmDoesNotMatchItsKey_isRefused(HostileTokens.Case testCase) {
        assertRefusedWithoutLeakingToken(testCase);
    }

    private void assertRefusedWithoutLeakingToken(HostileTokens.Case testCase) {
        var stub = GatewayServiceGrpc.newBlockingStub(endpoint.channel(node.credential()))
                .withCallCredentials(TestNodePort.authorization(testCase.authorization()));

        assertRefused(testCase.expected(), () -> stub.heartbeat(HEARTBEAT));

        assertThat(echo.requestCount).hasValue(0);
        testCase.assertNothingSecretIn(
                catchRefusal(() -> stub.heartbeat(HEARTBEAT)).getMessage());
    }

    static Stream<Arguments> invalidTokensWithOptionalBinding() throws Exception {
        DevNamespace loose = certs.namespace("loose");
        DevNamespace open = certs.namespace("open");
        return Stream.concat(
                sample(HostileTokens.forOptionalBinding(loose, open, true, NOW)).stream()
                        .map(testCase -> Arguments.of("loose", testCase)),
                sample(HostileTokens.forOptionalBinding(open, loose, false, NOW)).stream()
                        .map(testCase -> Arguments.of("open", testCase)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("invalidTokensWithOptionalBinding")
    void withOptionalBinding_anInvalidToken_isStillRefused(String namespace, HostileTokens.Case testCase) {
        var stub = GatewayServiceGrpc.newBlockingStub(
                        endpoint.channel(certs.namespace(namespace).node(3).credential()))
                .withCallCredentials(TestNodePort.authorization(testCase.authorization()));

        assertRefused(testCase.expected(), () -> stub.heartbeat(HEARTBEAT));
        testCase.assertNothingSecretIn(
                catchRefusal(() -> stub.heartbeat(HEARTBEAT)).getMessage());
    }

    static Stream<Arguments> jwtSvids() {
        return Stream.of("loose", "open").flatMap(namespace -> {
            DevNamespace issuer = certs.namespace(namespace);
            TokenSpec svid =
                    spec(issuer, issuer.node(3)).unbound().without("iat").without("jti");
            TokenSpec minimal = (namespace.equals("open") ? svid.without("iss") : svid)
                    .withoutHeader("kid")
                    .withoutHeader("typ");
            return Stream.of(
                    Arguments.of(namespace, "minimal claims and headers", minimal),
                    Arguments.of(namespace, "typ JWT", minimal.header("typ", "JWT")),
                    Arguments.of(namespace, "typ JOSE", minimal.header("typ", "JOSE")),
                    Arguments.of(namespace, "with kid", svid),
                    Arguments.of(
                            namespace,
                            "with iat and jti",
                            spec(issuer, issuer.node(3)).unbound()),
                    Arguments.of(namespace, "bound although not required", spec(issuer, issuer.node(3))),
                    Arguments.of(namespace, "several audiences", svid.claim("aud", List.of("x", DevCerts.AUDIENCE))));
        });
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("jwtSvids")
    void withOptionalBinding_aStandardJwtSvid_isAccepted(String namespace, String description, TokenSpec svid) {
        DevNamespace issuer = certs.namespace(namespace);
        String token = issuer.tokens().token(svid);

        assertThat(endpoint.stub(issuer.node(3).credential(), token)
                        .heartbeat(HEARTBEAT)
                        .getStatus())
                .isEqualTo(namespace + "/node/3");
        assertThat(endpoint.listener.events())
                .last()
                .asString()
                .startsWith("token ")
                .hasSizeGreaterThan("token ".length());
    }

    private static TokenSpec notBefore(TokenSpec spec, Instant time) {
        return spec.claim("nbf", time.getEpochSecond());
    }

    static Stream<Arguments> validEdgeCaseTokens() throws Exception {
        TokenSpec good = spec(alpha, node);
        Instant ahead = NOW.plusSeconds(29);
        return Stream.of(
                Arguments.of(
                        "just within the allowed clock skew",
                        good.issuedAt(NOW.minusSeconds(600)).expiresAt(NOW.minusSeconds(28))),
                Arguments.of("issuer's clock is ahead", notBefore(good.issuedAt(ahead), ahead)),
                Arguments.of("several audiences", good.claim("aud", List.of("x", DevCerts.AUDIENCE))),
                Arguments.of("typ JWT", good.header("typ", "JWT")),
                Arguments.of("no typ", good.withoutHeader("typ")),
                Arguments.of("typ JOSE", good.header("typ", "JOSE")),
                Arguments.of("typ of RFC 9068", good.header("typ", "at+jwt")),
                Arguments.of("typ of RFC 9068 as a media type", good.header("typ", "application/AT+JWT")),
                Arguments.of("typ as a media type", good.header("typ", "Application/jwt")),
                Arguments.of("exp with a fraction", good.claim("exp", NOW.getEpochSecond() + 60.5)),
                Arguments.of(
                        "exp written with an exponent",
                        good.claim("exp", 1.0e9 + (NOW.getEpochSecond() - 1_000_000_000L) + 60.0)),
                Arguments.of(
                        "signed with the RSA key",
                        good.header("kid", rsaKey.getKeyID())
                                .signedWith(JWSAlgorithm.RS256, new RSASSASigner(rsaKey))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("validEdgeCaseTokens")
    void aValidEdgeCaseToken_isAccepted(String description, TokenSpec spec) {
        var stub = endpoint.stub(node.credential(), alpha.tokens().token(spec));

        assertThat(stub.heartbeat(HEARTBEAT).getStatus()).isEqualTo("alpha/node/3");
    }

    @Test
    void withOptionalBinding_anUnboundTokenIsAccepted_butAWrongBindingIsRefused() {
        DevNamespace loose = certs.namespace("loose");
        DevCredentials credentials = loose.node(3);
        Credential credential = credentials.credential();
        String plain = loose.tokens().token(spec(loose, credentials).unbound());
        String boundElsewhere = loose.mint(loose.nodeSpec(3)).token();

        assertThat(endpoint.stub(credential, plain).heartbeat(HEARTBEAT).getStatus())
                .isEqualTo("loose/node/3");
        assertRefused(
                Refusal.TOKEN_UNBOUND,
                () -> endpoint.stub(credential, boundElsewhere).heartbeat(HEARTBEAT));
    }
}
