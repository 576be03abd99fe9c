package io.rollcall.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.nimbusds.jose.util.Base64URL;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class CaHandoverTest {
    @TempDir
    private Path dir;

    private final List<String> log = new ArrayList<>();
    private ClusterCa original;
    private ClusterCa copy;
    private CaHandover member;
    private CaHandover joiner;

    private ClusterCa newVolume() throws IOException {
        return new ClusterCa(Files.createTempDirectory(dir, "volume"));
    }

    @BeforeEach
    void create() throws IOException {
        original = newVolume();
        original.create("test");
        copy = newVolume();
        member = new CaHandover(original, log::add);
        joiner = new CaHandover(copy, log::add);
    }

    private Map<String, String> request(Map<String, String> reply) throws IOException {
        return joiner.request(original.fingerprint(), Map.of(1, reply));
    }

    @Test
    void s5_onlyTheRequester_canReadTheCa_andTheReplyEndsWithTheRequest() throws IOException {
        Map<String, String> request = request(Map.of());
        Map<String, String> reply = member.answer(Map.of(2, request), Duration.ZERO);
        assertThat(request.get(CaHandover.REQUEST)).doesNotContain("\"d\"");

        new CaHandover(copy, log::add).request(original.fingerprint(), Map.of(1, reply));
        assertThat(copy.content()).isEmpty();

        assertThat(request(reply)).isEmpty();
        assertThat(copy.content()).isEqualTo(original.content());
        assertThat(member.answer(Map.of(2, Map.of()), Duration.ZERO)).isEmpty();
    }

    @Test
    void s5_anotherCa_isNotAccepted() throws IOException {
        ClusterCa other = newVolume();
        other.create("test");

        request(new CaHandover(other, log::add).answer(Map.of(2, request(Map.of())), Duration.ZERO));

        assertThat(copy.content()).isEmpty();
    }

    private static Credential selfSigned(CertificateSpec spec) {
        return CertificateAuthority.selfSigned(spec, Clock.systemUTC()).credential();
    }

    private static String pem(Credential ca) {
        return ca.keyPem() + ca.certificatePem();
    }

    static Stream<Arguments> unusableCas() throws GeneralSecurityException {
        CertificateSpec spec = CertificateSpec.authority("CN=test");
        Credential valid = selfSigned(spec);
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
        KeyPair ed448 = KeyPairGenerator.getInstance("Ed448").generateKeyPair();
        return Stream.of(
                arguments("nothing", "", "contains no private key"),
                arguments("text", "text\n", "contains no private key"),
                arguments("no key", valid.certificatePem(), "contains no private key"),
                arguments("no certificate", valid.keyPem(), "contains no certificate"),
                arguments("truncated", pem(valid).substring(0, 400), "is damaged"),
                arguments(
                        "another key",
                        selfSigned(spec).keyPem() + valid.certificatePem(),
                        "no certificate for its first key"),
                arguments("too large", pem(valid).repeat(8), "more than 4096 bytes"),
                arguments(
                        "not a CA",
                        pem(selfSigned(CertificateSpec.server("CN=test").keyUses())),
                        "not allowed to sign"),
                arguments("wrong key usage", pem(selfSigned(spec.keyUses(KeyUsage.cRLSign))), "not allowed to sign"),
                arguments("expired", pem(selfSigned(spec.validity(Instant.EPOCH, Instant.EPOCH))), "is valid only"),
                arguments("not valid yet", pem(selfSigned(spec.validity(tomorrow, tomorrow))), "is valid only"),
                arguments("blank lines", pem(valid) + "\n\n", "another fingerprint"),
                arguments(
                        "unsupported key",
                        pem(selfSigned(spec.keys(ed448).signedBy("Ed448"))),
                        "unsupported key type"));
    }

    @ParameterizedTest(name = "{0}")
    @Tag("e2e")
    @MethodSource("unusableCas")
    void s5_anUnusableCa_isIgnored_evenWithThePublishedFingerprint(String kind, String text, String reason)
            throws IOException {
        ClusterCa unusable = newVolume();
        unusable.store(text.getBytes(StandardCharsets.UTF_8));
        Map<String, String> request = request(Map.of());
        Map<String, String> reply = new CaHandover(unusable, log::add).answer(Map.of(2, request), Duration.ZERO);

        assertThat(joiner.request(ClusterCa.fingerprintOf(unusable.content()), Map.of(3, reply)))
                .isEqualTo(request);
        assertThat(copy.content()).isEmpty();
        assertThat(log).last().asString().contains("ignoring an invalid copy", "node 3", reason);

        request(member.answer(Map.of(2, request), Duration.ZERO));
        assertThat(copy.content()).isEqualTo(original.content());
    }

    @Test
    void s5_duringAReplacement_bothCasAreReceived() throws IOException {
        CertificateSpec spec = CertificateSpec.authority("CN=test");
        original.store((pem(selfSigned(spec.keyUses())) + pem(selfSigned(spec))).getBytes(StandardCharsets.UTF_8));

        request(member.answer(Map.of(2, request(Map.of())), Duration.ZERO));

        assertThat(copy.content()).isEqualTo(original.content());
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "{}", "a.b.c.d.e"})
    void invalidMessages_blockNoOtherNode(String text) throws IOException {
        var nodes = Map.of(2, Map.of(CaHandover.REQUEST, text), 3, request(Map.of(CaHandover.REPLY + 0, text)));

        assertThat(member.answer(nodes, Duration.ZERO)).isEmpty();
        assertThat(member.answer(nodes, CaHandover.TURN.minusMillis(1))).isEmpty();
        request(member.answer(nodes, CaHandover.TURN));

        assertThat(copy.content()).isEqualTo(original.content());
        assertThat(log)
                .filteredOn(line -> line.startsWith("ignoring an invalid"))
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"A256GCM, XC20P", "A256GCM, A128CBC-HS256", "A256GCM, unknown", "ECDH-ES, ECDH-ES+A256KW"})
    void s5_aReplyWithAnotherAlgorithm_isIgnored(String usual, String other) throws IOException {
        Map<String, String> request = request(Map.of());
        Map<String, String> reply = member.answer(Map.of(2, request), Duration.ZERO);
        String[] parts = reply.get(CaHandover.REPLY + 0).split("\\.", 2);
        Base64URL header =
                Base64URL.encode(new Base64URL(parts[0]).decodeToString().replace(usual, other));
        Map<String, String> forged = new HashMap<>(reply);
        forged.put(CaHandover.REPLY + 0, header + "." + parts[1]);

        assertThat(request(forged)).isEqualTo(request);
        assertThat(log).last().asString().contains("ignoring an invalid copy", "node 1");

        request(reply);
        assertThat(copy.content()).isEqualTo(original.content());
    }

    /** Supervisors of two releases exchange the CA through these metadata keys during an upgrade. */
    @Test
    void theMetadataKeys_keepTheirNames() {
        assertThat(CaHandover.REQUEST).isEqualTo("rollcall.ca-request");
        assertThat(CaHandover.REPLY).isEqualTo("rollcall.ca-reply-");
    }
}
