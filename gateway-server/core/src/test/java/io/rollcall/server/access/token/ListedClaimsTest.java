package io.rollcall.server.access.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.error.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests namespaces that accept their issuer's ordinary tokens. The namespaces red, blue and plain share one issuer. */
class ListedClaimsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String RED = "{azp: red-secret, tenant: 42}";

    @TempDir
    private static Path directory;

    private static DevCerts certs;
    private static TrustPolicies policies;

    @BeforeAll
    static void configure() throws IOException {
        certs = DevCerts.in(directory, new TestClock(NOW));
        certs.issue(
                NodeRange.of("red", 1, 2),
                NodeRange.of("blue", 1, 1),
                NodeRange.of("plain", 1, 1),
                NodeRange.of("bound", 1, 1));
        policies = TestTrustPolicies.of(
                read("""
                  red: {%s, require-token-binding: false, token-claims: %s, audience: red-secret, max-token-lifetime: 10m}
                  blue: {%s, require-token-binding: false, token-claims: {azp: blue-secret}}
                  plain: {%s, require-token-binding: false}
                  bound: {%s, token-claims: {azp: red-secret}, audience: red-secret}
                """.formatted(trust("red"), RED, trust("blue"), trust("plain"), trust("bound"))),
                new TestClock(NOW));
    }

    private static String trust(String namespace) {
        return "trust-bundle: " + namespace + "/ca.pem, jwks: red/jwks.json, issuer: 'https://login.example'";
    }

    private static GatewayConfig read(String namespaces) throws IOException {
        String yaml = Files.readString(certs.configuration());
        Path file = directory.resolve("claims.yaml");
        Files.writeString(file, yaml.substring(0, yaml.indexOf("namespaces:")) + "namespaces:\n" + namespaces);
        return ConfigReader.read(file, Map.of());
    }

    private static TokenSpec red() {
        DevNamespace issuer = certs.namespace("red");
        return issuer.tokens()
                .specFor(issuer.node(1).credential().certificate())
                .unbound()
                .claim("iss", "https://login.example")
                .subject("2f0c7a52")
                .audience("red-secret")
                .claim("azp", "red-secret")
                .claim("tenant", "42")
                .issuedAt(NOW)
                .expiresAt(NOW.plusSeconds(600));
    }

    private static VerifiedToken verify(String caller, TokenSpec token) throws Exception {
        DevNamespace namespace = certs.namespace(caller.substring(0, caller.indexOf('/')));
        DevCredentials credentials = caller.endsWith("operator")
                ? namespace.operator()
                : caller.endsWith("reader") ? namespace.reader() : namespace.node(1);
        X509Certificate[] chain = {credentials.credential().certificate()};
        var id = new ClientTrustManager(policies, new TestClock(NOW))
                .validate(chain)
                .id();
        return new TokenCache()
                .verify(
                        new TokenPresenter(id.toString(), id.caller(), chain[0]),
                        policies.find(id.caller().namespace()),
                        "Bearer " + certs.namespace("red").tokens().token(token),
                        null,
                        NOW.toEpochMilli());
    }

    /** Each row has a caller, a token that must be refused, the refusal's text, and the control that is accepted. */
    static Stream<Arguments> refusals() {
        TokenSpec blue = red().claim("azp", "blue-secret").audience("rollcall-gateway");
        String spiffe = "spiffe://rollcall.dev/ns/";
        return Stream.of(
                arguments("red/node", red().claim("azp", "billing"), "claim azp does not have", red()),
                arguments("red/node", red().claim("azp", "RED-secret"), "claim azp does not have", red()),
                arguments("red/node", red().without("azp"), "claim azp is missing", red().without("sub")),
                arguments("red/node", red().claim("azp", List.of("red-secret")), "claim azp is an array", red()),
                arguments("red/node", red().claim("tenant", 42), "claim tenant is a number", red()),
                arguments("red/node", blue, "claim azp does not have", red()),
                arguments("red/reader", blue, "claim azp does not have", red()),
                arguments("red/node", red().expiresAt(NOW.plusSeconds(601)), "at most 600s", red()),
                arguments("red/node", red().claim("iss", "https://other.example"), "claim iss", red()),
                arguments(
                        "red/node",
                        red().subject(spiffe + "red/node/2"),
                        "claim sub",
                        red().subject(spiffe + "red/node/1")),
                arguments("red/node", red().subject("SPIFFE://rollcall.dev/ns/red/node/2"), "claim sub", red()),
                arguments("red/operator", red(), "claim sub", red().subject(spiffe + "red/operator/admin")),
                arguments(
                        "red/operator",
                        blue.subject(spiffe + "red/operator/admin"),
                        "claim azp",
                        red().subject(spiffe + "red/operator/admin")),
                arguments("blue/node", red(), "claim azp does not have", blue),
                arguments("blue/node", blue.audience("account"), "claim aud", blue),
                arguments("plain/node", blue, "claim sub", blue.subject(spiffe + "plain/node/1")),
                arguments(
                        "bound/node",
                        red(),
                        "set 'require-token-binding: false'",
                        red().boundTo(certs.namespace("bound")
                                .node(1)
                                .credential()
                                .certificate())));
    }

    @ParameterizedTest(name = "{index}: {0}, {2}")
    @MethodSource("refusals")
    void aToken_isRefused_withoutRevealingAListedValue(String caller, TokenSpec refused, String text, TokenSpec control)
            throws Exception {
        assertThatThrownBy(() -> verify(caller, refused))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(text)
                .hasMessageNotContaining("-secret");
        assertThat(verify(caller, control).id()).isNotEmpty();
    }

    @Test
    void aNamespacesAudience_replacesTheGateways() {
        assertThatThrownBy(() -> verify("red/node", red().audience("rollcall-gateway")))
                .hasMessageContaining("claim aud");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            issuer: i, token-claims: {}                         | needs a claim besides iss and aud
            issuer: i, token-claims: {iss: i, aud: red-secret}  | needs a claim besides iss and aud
            issuer: i, token-claims: azp=red-secret             | expected a map of claims
            issuer: i, token-claims: {azp: [red-secret]}        | azp needs a single value
            issuer: i, token-claims: {azp: }                    | a claim has no value
            issuer: i, token-claims: {azp:red-secret}           | with a space after the colon
            issuer: i, token-claims: {azp: " "}                 | azp needs a single value
            token-claims: {azp: red-secret}                     | issuer: missing
            issuer: i, max-token-lifetime: 367d                 | 1s to 366d
            """)
    void anInvalidDefinition_isRefused_withoutRevealingAListedValue(String keys, String text) {
        assertThatThrownBy(() ->
                        read("  red: {trust-bundle: red/ca.pem, jwks: red/jwks.json, require-token-binding: false, "
                                + keys + "}"))
                .hasMessageContaining(text)
                .hasMessageNotContaining("-secret");
    }
}
