package io.rollcall.server.access.trust;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.common.collect.Maps;
import com.google.common.primitives.Bytes;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.pem.Pem;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.token.KeySetReader;
import io.rollcall.server.access.token.TokenKeys;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that files which storage format 20 has accepted stay served, although they are refused as new input. */
class LenientTrustTest {
    @TempDir
    private static Path dir;

    private static DevNamespace alpha;
    private static DevNamespace beta;
    private static String ca;
    private static String crl;

    @BeforeAll
    static void createTheFiles() throws IOException {
        DevCerts certs = DevCerts.in(dir);
        certs.issue(NodeRange.parse("alpha:1-2"), NodeRange.parse("beta:1-1"));
        beta = certs.namespace("beta");
        alpha = certs.namespace("alpha");
        ca = Files.readString(dir.resolve("alpha/ca.pem"));
        crl = TestCrls.of(alpha.issuer(), alpha.node(1).credential().certificate());
    }

    private static ExternalTrust trust(Map<String, byte[]> files) {
        return new ExternalTrust(
                new NamespaceName("alpha"),
                Map.of(),
                Maps.transformValues(files, content -> new InputFile("stored", () -> content)));
    }

    static Stream<Arguments> formerlyAccepted() throws Exception {
        byte[] cleanCa = ca.getBytes(UTF_8);
        byte[] cleanCrl = crl.getBytes(UTF_8);
        String leaf = alpha.node(2).credential().certificatePem();
        byte[] der = Pem.revocationLists(cleanCrl).getFirst().getEncoded();
        return Stream.of(
                arguments(ca.getBytes(UTF_16), crl.getBytes(UTF_16)),
                arguments(("# gr\u00fcn\n" + ca).getBytes(ISO_8859_1), cleanCrl),
                arguments(("\uFEFF" + ca + TestCrls.of(beta.issuer())).getBytes(UTF_8), cleanCrl),
                arguments((ca.strip() + leaf).getBytes(UTF_8), cleanCrl),
                arguments(cleanCa, (ca + crl + "-----BEGIN X-----\n").getBytes(UTF_8)),
                arguments(cleanCa, Bytes.concat(der, "signed today".getBytes(UTF_8))));
    }

    @ParameterizedTest
    @MethodSource
    void formerlyAccepted(byte[] bundle, byte[] lists) throws Exception {
        ExternalTrust trust = trust(Map.of(ExternalTrust.BUNDLE, bundle, ExternalTrust.CRL, lists));

        assertThatThrownBy(() -> TrustMaterial.ofNamespace(true, trust, Instant.now()))
                .isInstanceOf(IllegalArgumentException.class);
        assertRefusesOnlyNode1(TrustPolicyLoader.stored(trust, true));
    }

    @Test
    void aStoredCrlThatWasSkipped_takesEffect() throws Exception {
        String other = TestCrls.of(beta.issuer());
        byte[] joined = (other.strip() + crl).getBytes(UTF_8);

        assertRefusesOnlyNode1(TrustPolicyLoader.stored(
                trust(Map.of(ExternalTrust.BUNDLE, ca.getBytes(UTF_8), ExternalTrust.CRL, joined)), true));
    }

    @Test
    void oneFile_mayHoldBothTheCasAndTheirCrls() throws Exception {
        byte[] both = (ca + crl).getBytes(UTF_8);

        assertRefusesOnlyNode1(TrustMaterial.ofNamespace(
                true, trust(Map.of(ExternalTrust.BUNDLE, both, ExternalTrust.CRL, both)), Instant.now()));
    }

    @Test
    void aKeySetWithAnInvalidByte_staysUsable() throws IOException {
        String keys =
                Files.readString(dir.resolve("alpha/jwks.json")).replaceFirst("\\{", "{\"owner\": \"gr\u00fcn\",");
        ExternalTrust trust = trust(Map.of(ExternalTrust.JWKS, keys.getBytes(ISO_8859_1)));
        KeySetReader reader = new KeySetReader("RS256");

        assertThatThrownBy(() -> reader.load(trust.jwks())).hasMessageContaining("is not UTF-8 text");
        TokenKeys stored = LenientTrust.read(trust, files -> reader.load(files.jwks()));
        assertThat(stored.count()).isPositive();
    }

    private static void assertRefusesOnlyNode1(TrustMaterial material) throws Exception {
        assertThatThrownBy(() -> material.validate(chainOf(1), Instant.now())).hasMessageContaining("revoked");
        assertThat(material.validate(chainOf(2), Instant.now())).isNotNull();
    }

    private static X509Certificate[] chainOf(int node) throws IOException {
        return new X509Certificate[] {alpha.node(node).credential().certificate()};
    }
}
