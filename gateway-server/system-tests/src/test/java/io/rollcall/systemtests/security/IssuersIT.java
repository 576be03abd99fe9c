package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.HostileTokens;
import io.rollcall.server.testing.IssuerProfile;
import io.rollcall.server.testing.TestNodePort;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetStatsRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Tests a running gateway with key sets and tokens in the formats that real token issuers use, such as Keycloak and
 * Entra. Each issuer has its own namespace. The gateway must accept every valid token, and must report which keys it
 * ignores and why.
 */
@Timeout(120)
@Tag("e2e")
class IssuersIT {
    private static final List<IssuerProfile> ISSUERS = IssuerProfile.all();

    @TempDir
    private static Path dir;

    private static DevCerts certs;
    private static InProcessGateway gateway;

    @BeforeAll
    static void start() throws Exception {
        certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(Stream.concat(Stream.of("loose", "open"), ISSUERS.stream().map(IssuerProfile::namespace))
                .map(name -> NodeRange.of(name, 1, 3))
                .toList());
        String yaml =
                IssuerProfile.withoutBinding(Files.readString(certs.configuration()), certs.namespace("loose"), true);
        yaml = IssuerProfile.withoutBinding(yaml, certs.namespace("open"), false);
        for (IssuerProfile issuer : ISSUERS) {
            yaml = issuer.configure(yaml, certs.namespace(issuer.namespace()));
            Files.writeString(
                    certs.dir().resolve(issuer.namespace()).resolve("published.json"),
                    issuer.published().json());
        }
        Path configFile = Files.writeString(certs.dir().resolve("issuers.yaml"), yaml);
        gateway = GatewayBuilder.in(dir)
                .certs(certs)
                .options("--config", configFile.toString())
                .start();
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    static List<IssuerProfile> issuers() {
        return ISSUERS;
    }

    @ParameterizedTest
    @MethodSource("issuers")
    void tokensSignedWithEachKeyOfAnIssuer_areAccepted(IssuerProfile issuer) throws Exception {
        DevNamespace devNamespace = certs.namespace(issuer.namespace());
        Credential credential = devNamespace.node(1).credential();
        for (String token : issuer.tokens(devNamespace, 1).toList()) {
            try (MemberChannel channel = new MemberChannel(gateway, credential, token)) {
                assertThat(StatsCalls.refusal(channel.channel())).isEmpty();
            }
        }
    }

    static Stream<Arguments> hostileTokens() throws Exception {
        DevNamespace loose = certs.namespace("loose");
        DevNamespace open = certs.namespace("open");
        return Stream.concat(
                HostileTokens.forOptionalBinding(loose, open, true, Instant.now()).stream()
                        .map(testCase -> Arguments.of("loose", testCase)),
                HostileTokens.forOptionalBinding(open, loose, false, Instant.now()).stream()
                        .map(testCase -> Arguments.of("open", testCase)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("hostileTokens")
    @Tag("long") // TokenVerifierTest covers the same cases in the default run.
    void aHostileToken_isRefused_evenIfBindingIsNotRequired(String namespace, HostileTokens.Case testCase)
            throws Exception {
        Credential credential = certs.namespace(namespace).node(3).credential();
        try (MemberChannel channel = new MemberChannel(gateway, credential, null)) {
            StatusRuntimeException refused = catchThrowableOfType(
                    StatusRuntimeException.class,
                    () -> GatewayServiceGrpc.newBlockingStub(channel.channel())
                            .withCallCredentials(TestNodePort.authorization(testCase.authorization()))
                            .getStats(GetStatsRequest.getDefaultInstance()));
            assertThat(refused).as("the call must be refused").isNotNull();
            assertThat(TestNodePort.reason(refused))
                    .as(refused.getMessage())
                    .isEqualTo(testCase.expected().name());
            testCase.assertNothingSecretIn(refused.getMessage() + refused.getTrailers());
        }
    }

    @Test
    void ignoredKeys_areLoggedAuditedAndCounted_withoutAnAlarm() throws Exception {
        String scraped = ConsoleHttp.scrape(gateway);
        AuditLines audit = new AuditLines(gateway.dataDir());
        for (IssuerProfile issuer : ISSUERS) {
            String name = issuer.namespace();
            int ignoredKeys = issuer.published().otherKeyCount();
            assertThat(scraped)
                    .contains(
                            "rollcall_token_keys{namespace=\"" + name + "\"} "
                                    + issuer.published().signing().size() + ".0",
                            "rollcall_token_keys_ignored{namespace=\"" + name + "\"} " + ignoredKeys + ".0");
            if (ignoredKeys > 0) {
                JsonNode line = audit.await(
                        "configuration",
                        event -> event.path("namespace").asString().equals(name));
                assertThat(line.path("type").asString()).isEqualTo("key_set");
                assertThat(line.path("ignored").asInt()).isEqualTo(ignoredKeys);
                assertThat(line.path("reasons")).hasSize(ignoredKeys);
                assertThat(gateway.log())
                        .anySatisfy(logLine -> assertThat(logLine).contains("The JWKS of namespace " + name + " has "));
            }
        }
        assertThat(gateway.log())
                .anySatisfy(line -> assertThat(line)
                        .contains(
                                " INFO ",
                                "namespace keycloak has 1 usable key(s) and 1 key(s) not meant for signing tokens [",
                                "key 'k-enc': the key is not for verifying tokens: its 'use' parameter is 'enc'"))
                .anySatisfy(line -> assertThat(line).contains(" WARN ", "crv 'P-1024'", "kty 'AKP'"));
        assertThat(scraped).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM);
    }

    @Test
    void aRefusal_namesTheActualAndTheExpectedValue() throws Exception {
        assertThat(refusal("keycloak", token -> token.header("kid", "k-enc")))
                .isEqualTo("token: the signature cannot be verified because the gateway ignores the key with kid"
                        + " 'k-enc' (the key is not for verifying tokens: its 'use' parameter is 'enc')");
        assertThat(refusal("keycloak", token -> token.header("kid", "k-old")))
                .endsWith(" because kid 'k-old' is not in the namespace's JWKS, which has 1 usable key(s)");
        assertThat(refusal("keycloak", token -> token.header("kid", "k-sig")))
                .endsWith(" uses alg 'ES256', but its kid refers to a key for another algorithm (expected RS256)");
        IssuerProfile entra = ISSUERS.get(1);
        assertThat(refusal(
                        "entra",
                        token -> entra.published()
                                .signing()
                                .getFirst()
                                .sign(token)
                                .claim("iss", "https://sts.windows.net/x/")))
                .isEqualTo("token: claim iss is 'https://sts.windows.net/x/' (expected: "
                        + certs.namespace("entra").name().issuer() + ")");
    }

    private static String refusal(String namespace, UnaryOperator<TokenSpec> customizer) throws Exception {
        DevNamespace devNamespace = certs.namespace(namespace);
        Credential credential = devNamespace.node(1).credential();
        String token = devNamespace
                .tokens()
                .token(customizer.apply(devNamespace.tokens().specFor(credential.certificate())));
        try (MemberChannel channel = new MemberChannel(gateway, credential, token)) {
            StatusRuntimeException refused = catchThrowableOfType(
                    StatusRuntimeException.class,
                    () -> GatewayServiceGrpc.newBlockingStub(channel.channel())
                            .getStats(GetStatsRequest.getDefaultInstance()));
            return String.valueOf(refused.getStatus().getDescription());
        }
    }
}
