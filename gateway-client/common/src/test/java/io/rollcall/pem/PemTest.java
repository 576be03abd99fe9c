package io.rollcall.pem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509CRL;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X962Parameters;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests parsing of PEM files, including format variations caused by certificate tools, text editors and manual edits.
 */
class PemTest {
    private static TestCertificate root;
    private static TestCertificate leaf;

    @BeforeAll
    static void mint() throws Exception {
        root = TestCertificate.selfSigned("CN=root", "RSA");
        leaf = root.issue("CN=leaf", "EC");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static Stream<Arguments> spellings() throws Exception {
        String both = leaf.pem() + root.pem();
        String key = block("PRIVATE KEY", leaf.keys().getPrivate().getEncoded());
        return Stream.of(
                Arguments.of("plain", bytes(both)),
                Arguments.of(
                        "text before, between and after the blocks",
                        bytes("Subject: ü\n" + leaf.pem() + "issuer\n" + root.pem() + "end")),
                Arguments.of("openssl's bag attributes", bytes("Bag Attributes\n    friendlyName: x\n" + both)),
                Arguments.of("UTF-8 with a byte order mark", bytes("\uFEFF" + both)),
                Arguments.of("CRLF", bytes(both.replace("\n", "\r\n"))),
                Arguments.of("CR only", bytes(both.replace("\n", "\r"))),
                Arguments.of("indented", bytes(both.replace("-----BEGIN", "  -----BEGIN"))),
                Arguments.of("no trailing newline", bytes(both.strip())),
                Arguments.of("unwrapped base64", bytes(oneLine(leaf.pem()) + oneLine(root.pem()))),
                Arguments.of("preceded by a key", bytes(key + both)),
                Arguments.of("preceded by EC PARAMETERS", bytes(block("EC PARAMETERS", new byte[] {6, 0}) + both)),
                Arguments.of(
                        "the legacy label X509 CERTIFICATE", bytes(both.replace(" CERTIFICATE", " X509 CERTIFICATE"))));
    }

    private static String oneLine(String pem) {
        return pem.replaceAll("(?<!-)\\n(?!-)", "");
    }

    private static String block(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, bytes("\n")).encodeToString(der) + "\n-----END " + label + "-----\n";
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("spellings")
    void certificates_areReadInOrder_regardlessOfSurroundingContent(String description, byte[] content)
            throws Exception {
        assertThat(Pem.certificates(content)).containsExactly(leaf.certificate(), root.certificate());
    }

    static Stream<Arguments> unreadableBlocks() throws Exception {
        String crl = TestCertificate.pem(root.revocationList());
        return Stream.of(
                Arguments.of(
                        bytes(leaf.pem() + crl),
                        "'X509 CRL' at line",
                        bytes(crl + leaf.pem()),
                        "'CERTIFICATE' at line"),
                Arguments.of(
                        bytes(leaf.pem() + block("MAGIC", new byte[3])),
                        "'MAGIC'",
                        bytes(block("MAGIC", new byte[3]) + crl),
                        "'MAGIC' at line 1"),
                Arguments.of(
                        bytes("-----BEGIN MAGIC-----\n" + leaf.pem()),
                        "has no END line",
                        bytes(crl + crl.substring(0, 99)),
                        "has no END line"),
                Arguments.of(
                        bytes("# " + leaf.pem() + root.pem()),
                        "has no BEGIN line",
                        bytes(crl + crl.substring(30)),
                        "has no BEGIN line"),
                Arguments.of(
                        bytes(leaf.pem() + block("CERTIFICATE", new byte[0])),
                        "number 2",
                        bytes(crl + block("X509 CRL", new byte[0])),
                        "number 2"),
                Arguments.of(
                        leaf.pem().getBytes(StandardCharsets.UTF_16),
                        "not UTF-8",
                        ("\u00fc\n" + crl).getBytes(StandardCharsets.ISO_8859_1),
                        "not UTF-8"));
    }

    @ParameterizedTest
    @MethodSource("unreadableBlocks")
    void aBlockThatWouldHaveNoEffect_isNamed(byte[] certificates, String cause, byte[] lists, String listsCause) {
        assertThatThrownBy(() -> Pem.certificates(certificates)).hasMessageContaining(cause);
        assertThatThrownBy(() -> Pem.revocationLists(lists)).hasMessageContaining(listsCause);
    }

    @Test
    void blocks_surviveAnyWayOfJoiningThem() throws Exception {
        Random random = new Random(1);
        List<X509CRL> lists = List.of(root.revocationList(), leaf.revocationList());
        List<UnaryOperator<String>> spellings = List.of(
                text -> "\uFEFF" + text,
                text -> text.replace("\n", "\r\n"),
                text -> text.indent(2),
                text -> "Issuer: CN = \u00fc\n" + text,
                text -> text + "Last Update",
                text -> text + "\n# -----BEGIN X509 CRL-----\n",
                text -> text.replace("-----\n", "----- "));
        for (int run = 0; run < 500; run++) {
            List<X509CRL> expected = random.ints(1 + random.nextInt(5), 0, 2)
                    .mapToObj(lists::get)
                    .toList();
            StringBuilder joined = new StringBuilder();
            for (X509CRL list : expected) {
                String text = TestCertificate.pem(list);
                for (UnaryOperator<String> spelling : spellings) {
                    text = random.nextInt(3) == 0 && !text.contains("#") ? spelling.apply(text) : text;
                }
                joined.append(random.nextBoolean() && !text.contains("#") ? text.strip() : text);
            }
            assertThat(Pem.revocationLists(bytes(joined.toString())))
                    .as("%s", joined)
                    .isEqualTo(expected);
        }
    }

    @Test
    void aCertificateInDer_isRead() throws Exception {
        assertThat(Pem.certificates(leaf.certificate().getEncoded())).containsExactly(leaf.certificate());
    }

    @Test
    void revocationLists_areReadFromPemAndFromDer() throws Exception {
        String pem = "text\n" + TestCertificate.pem(root.revocationList());
        assertThat(Pem.revocationLists(bytes(pem))).hasSize(1);
        assertThat(Pem.revocationLists(root.revocationList().getEncoded())).hasSize(1);
        assertThatThrownBy(() -> Pem.revocationLists(bytes(root.pem())))
                .isInstanceOf(PemException.class)
                .hasMessage(
                        "contains no revocation list (expected DER or a 'BEGIN X509 CRL' PEM block; found CERTIFICATE)");
    }

    static Stream<Arguments> keys() throws Exception {
        TestCertificate rsa = root;
        PrivateKeyInfo ec = PrivateKeyInfo.getInstance(leaf.keys().getPrivate().getEncoded());
        byte[] curve = X962Parameters.getInstance(ec.getPrivateKeyAlgorithm().getParameters())
                .getEncoded();
        String encrypted = block("ENCRYPTED PRIVATE KEY", new byte[40]);
        TestCertificate ed = new TestCertificate(
                leaf.certificate(),
                java.security.KeyPairGenerator.getInstance("Ed25519").generateKeyPair());
        return Stream.of(
                Arguments.of(
                        "EC, PKCS#8",
                        leaf,
                        block("PRIVATE KEY", leaf.keys().getPrivate().getEncoded())),
                Arguments.of(
                        "RSA, PKCS#8",
                        rsa,
                        block("PRIVATE KEY", rsa.keys().getPrivate().getEncoded())),
                Arguments.of(
                        "Ed25519, PKCS#8",
                        ed,
                        block("PRIVATE KEY", ed.keys().getPrivate().getEncoded())),
                Arguments.of("EC, SEC1, as cert-manager writes it", leaf, TestCertificate.legacyPem(leaf.keys())),
                Arguments.of(
                        "EC, SEC1, as openssl ecparam -genkey writes it",
                        leaf,
                        block("EC PARAMETERS", curve) + TestCertificate.legacyPem(leaf.keys())),
                Arguments.of("RSA, PKCS#1", rsa, TestCertificate.legacyPem(rsa.keys())),
                Arguments.of(
                        "after its certificate, with CRLF and a byte order mark",
                        leaf,
                        ("\uFEFFx\n" + leaf.pem() + TestCertificate.legacyPem(leaf.keys())).replace("\n", "\r\n")),
                Arguments.of("after an encrypted key", rsa, encrypted + TestCertificate.legacyPem(rsa.keys())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("keys")
    void anUnencryptedKey_isReadInEachFormat(String description, TestCertificate minted, String pem) throws Exception {
        var key = Pem.privateKey(bytes(pem));
        assertThat(key.getEncoded()).startsWith(0x30);
        assertThat(key).isInstanceOf(minted.keys().getPrivate().getClass());
        if (key instanceof java.security.interfaces.ECPrivateKey ec) {
            assertThat(ec.getS())
                    .isEqualTo(((java.security.interfaces.ECPrivateKey)
                                    minted.keys().getPrivate())
                            .getS());
        } else {
            assertThat(key).isEqualTo(minted.keys().getPrivate());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"secp384r1", "secp521r1"})
    void aKeyOnALargerCurve_isReadFromSec1(String curve) throws Exception {
        var generator = java.security.KeyPairGenerator.getInstance("EC");
        generator.initialize(new java.security.spec.ECGenParameterSpec(curve));
        var keys = generator.generateKeyPair();
        var key = (java.security.interfaces.ECPrivateKey) Pem.privateKey(bytes(TestCertificate.legacyPem(keys)));
        assertThat(key.getS()).isEqualTo(((java.security.interfaces.ECPrivateKey) keys.getPrivate()).getS());
    }

    static Stream<Arguments> faults() throws Exception {
        String key = TestCertificate.legacyPem(leaf.keys());
        String truncated = block("EC PRIVATE KEY", new byte[] {0x30, 3, 2, 1, 1});
        return Stream.of(
                Arguments.of("", "contains no private key (expected a 'BEGIN PRIVATE KEY' PEM block)"),
                Arguments.of(
                        leaf.pem(),
                        "contains no private key (expected a 'BEGIN PRIVATE KEY' PEM block; found CERTIFICATE)"),
                Arguments.of(
                        block("ENCRYPTED PRIVATE KEY", new byte[40]),
                        "contains an encrypted private key, which is not supported;"),
                Arguments.of(
                        key.replaceFirst("-----\n", "-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n"),
                        "contains an encrypted private key"),
                Arguments.of(key.substring(0, 100), "is damaged: the block 'EC PRIVATE KEY' at line 1 has no END line"),
                Arguments.of(
                        "x\n" + key.replaceFirst("M", "-"),
                        "is damaged: the block 'EC PRIVATE KEY' at line 2 is not valid base64"),
                Arguments.of(truncated, "contains an EC private key without its curve"),
                Arguments.of(
                        block("PRIVATE KEY", new byte[40]),
                        "contains no usable private key: the block 'PRIVATE KEY' at line 1"),
                Arguments.of(block("OPENSSH PRIVATE KEY", new byte[40]), "found OPENSSH PRIVATE KEY"));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aFileWithoutAUsableKey_isDescribedWithoutQuotingItsContent(String pem, String message) {
        assertThatThrownBy(() -> Pem.privateKey(bytes(pem)))
                .isInstanceOf(PemException.class)
                .hasMessageContaining(message)
                .satisfies(e ->
                        assertThat(e.getMessage()).doesNotContain(pem.length() < 60 ? "\0" : pem.substring(35, 60)));
    }

    @Test
    void aDamagedCertificate_isReportedByNumberAndLine() throws Exception {
        String second = root.pem();
        String bad = leaf.pem() + block("CERTIFICATE", new byte[] {0x30, 1, 0});
        assertThatThrownBy(() -> Pem.certificates(bytes(bad)))
                .hasMessageMatching("is damaged: cannot parse certificate number 2 at line \\d+: .*");
        // The second certificate is cut off before its END line, so its block extends into the third certificate. The
        // JDK's own parser does not detect this corruption.
        String truncated = leaf.pem() + second.substring(0, 100) + "\n" + second;
        assertThatThrownBy(() -> Pem.certificates(bytes(truncated))).hasMessageContaining("has no END line");
        assertThatThrownBy(() -> Pem.certificates(bytes("no PEM"))).hasMessageStartingWith("contains no certificate");
        byte[] trusted = bytes(leaf.pem().replace("CERTIFICATE", "TRUSTED CERTIFICATE"));
        assertThatThrownBy(() -> Pem.certificates(trusted)).hasMessageContaining("found TRUSTED CERTIFICATE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16BE", "UTF-16LE"})
    void truncatedInput_alwaysFailsWithPemException(String charset) {
        for (int length = 0; length < 80; length++) {
            String text = "-----BEGIN EC PRIVATE KEY-----\nMC==\n-----END EC PRIVATE KEY-----"
                    .substring(0, Math.min(length, 64));
            byte[] content = text.getBytes(Charset.forName(charset));
            assertThatThrownBy(() -> Pem.privateKey(content)).isInstanceOf(PemException.class);
        }
    }
}
