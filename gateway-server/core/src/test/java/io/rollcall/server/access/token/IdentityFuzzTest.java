package io.rollcall.server.access.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.SpiffeId;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the parsers for SPIFFE IDs, tokens and JWKS documents. Any input must either parse correctly or be refused
 * with one of the gateway's own errors. A normal run replays only the stored inputs. Set {@code JAZZER_FUZZ=1} to
 * generate new inputs.
 */
@Tag("fuzz")
class IdentityFuzzTest {
    @TempDir
    private static Path dir;

    private static TokenVerifier verifier;
    private static TokenPresenter presenter;

    @BeforeAll
    static void createVerifier() throws Exception {
        DevCerts certs = DevCerts.in(dir);
        certs.issue(List.of(NodeRange.parse("alpha:1-1")));
        GatewayConfig config = ConfigReader.read(certs.configuration(), Map.of());
        NamespaceConfig namespace = config.namespaces().getFirst();
        KeySource.Keys keys = KeySource.Keys.ofFile(
                new KeySetReader("RS256").load(namespace.trustOnDisk().jwks()));
        verifier = new TokenVerifier(
                new TokenRules(
                        namespace.trustOnDisk().issuer(),
                        namespace.trustOnDisk().requireTokenBinding(),
                        config.get(Setting.AUDIENCE),
                        config.get(Setting.MAX_TOKEN_LIFETIME),
                        Map.of()),
                () -> keys);
        DevNamespace alpha = certs.namespace("alpha");
        var leaf = alpha.node(1).credential().certificate();
        presenter =
                new TokenPresenter(alpha.name().node(1), new Caller.NodeCaller(namespace.name(), new NodeId(1)), leaf);
        // Check that a valid token is accepted, so that the fuzz test cannot pass by refusing everything.
        assertThat(verifier.verify(
                                alpha.node(1).token(),
                                presenter,
                                null,
                                Clock.systemUTC().instant())
                        .validUntilMillis())
                .isGreaterThan(System.currentTimeMillis());
    }

    @FuzzTest(maxDuration = "1m")
    void spiffeIds(FuzzedDataProvider data) {
        String text = data.consumeRemainingAsString();
        try {
            assertThat(SpiffeId.parse(text))
                    .as("an ID has only one string form")
                    .hasToString(text);
        } catch (IllegalArgumentException expected) {
            assertThat(expected.getMessage()).isNotBlank();
        }
    }

    /**
     * The fuzzer cannot produce a valid signature, so every input must be refused with a regular token error, not with
     * an unexpected exception.
     */
    @FuzzTest(maxDuration = "1m")
    void tokens(FuzzedDataProvider data) {
        String text = data.consumeRemainingAsString();
        presenter.lastFreeVerificationMillis = 0; // Exempts each input from the signature budget.
        assertThatThrownBy(() -> verifier.verify(text, presenter, null, Instant.now()))
                .isInstanceOf(RefusedException.class)
                .hasMessageStartingWith("token: ");
    }

    @FuzzTest(maxDuration = "1m")
    void keySets(FuzzedDataProvider data) {
        String text = data.consumeRemainingAsString();
        try {
            assertThat(new KeySetReader("RS256").parse("the set", text).byKid()).doesNotContainKey("");
        } catch (IllegalArgumentException expected) {
            assertThat(expected.getMessage()).startsWith("the set: ");
        }
    }
}
