package io.rollcall.server.access.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.rollcall.server.access.token.IgnoredKeys.Cause;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.testing.KeySets;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which keys of a JWKS are used and which are ignored. Each invalid key is tested together with a valid key, to
 * verify that the valid key remains usable.
 */
class KeySetReaderTest {
    private static final KeySetReader READER = new KeySetReader("RS256");
    private static ECKey ec;
    private static RSAKey rsa;

    @BeforeAll
    static void generateKeys() throws Exception {
        ec = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
        rsa = KeySets.rsaKey("r");
    }

    private static String set(String... keys) {
        return "{\"keys\":[" + String.join(",", keys) + "]}";
    }

    private static TokenKeys read(String... keys) {
        return READER.parse("here", set(keys));
    }

    /** Returns the public JWK as JSON with one parameter replaced, or removed if the value is null. */
    private static String with(JWK key, String parameter, @Nullable Object value) {
        Map<String, Object> json = new LinkedHashMap<>(key.toPublicJWK().toJSONObject());
        json.remove(parameter);
        if (value != null) {
            json.put(parameter, value);
        }
        return JSONObjectUtils.toJSONString(json);
    }

    private static Map<String, JWSAlgorithm> algorithms(TokenKeys keys) {
        Map<String, JWSAlgorithm> found = new TreeMap<>();
        keys.byKid().forEach((kid, named) -> found.put(kid, named.getFirst().algorithm()));
        return found;
    }

    private static void assertIgnored(Cause cause, String reason, String bad) {
        String good = with(ec, "kid", "good");
        for (TokenKeys keys : List.of(read(good, bad), read(bad, good))) {
            assertThat(keys.byKid()).containsOnlyKeys("good");
            assertThat(keys.ignored().count()).isEqualTo(1);
            assertThat(keys.ignored().worst()).isEqualTo(cause);
            assertThat(keys.ignored().toString()).contains(reason);
        }
    }

    static List<KeySets.PublishedKeySet> issuers() {
        return KeySets.all();
    }

    @ParameterizedTest
    @MethodSource("issuers")
    void aRealIssuersKeySet_isParsed_withOneAlgorithmPerKey(KeySets.PublishedKeySet published) {
        TokenKeys keys = READER.parse("here", published.json());

        assertThat(algorithms(keys))
                .isEqualTo(published.signing().stream()
                        .collect(Collectors.toMap(KeySets.SigningKey::kid, KeySets.SigningKey::algorithm)));
        assertThat(keys.count()).isEqualTo(published.signing().size());
        assertThat(keys.ignored().count()).as(keys.ignored().toString()).isEqualTo(published.otherKeyCount());
        assertThat(keys.ignored().worst()).isNotEqualTo(Cause.SECRET);
    }

    @Test
    void withoutAlg_theAlgorithmComesFromTheCurveOrTheRsaSetting() throws Exception {
        String[] keys = {
            with(ec, "alg", null),
            with(new ECKeyGenerator(Curve.P_384).keyID("b").generate(), "alg", null),
            with(new ECKeyGenerator(Curve.P_521).keyID("c").generate(), "alg", null),
            with(rsa, "alg", null),
            with(rsa, "alg", "RS512").replace("\"r\"", "\"explicit\"")
        };
        assertThat(algorithms(read(keys)))
                .isEqualTo(Map.of(
                        "k", JWSAlgorithm.ES256,
                        "b", JWSAlgorithm.ES384,
                        "c", JWSAlgorithm.ES512,
                        "r", JWSAlgorithm.RS256,
                        "explicit", JWSAlgorithm.RS512));
        assertThat(algorithms(new KeySetReader("PS384").parse("here", set(keys))))
                .containsEntry("r", JWSAlgorithm.PS384)
                .containsEntry("explicit", JWSAlgorithm.RS512);
    }

    @Test
    void keysForOtherPurposes_areIgnored() {
        assertIgnored(
                Cause.OTHER_USE,
                "key 'k': the key is not for verifying tokens: its 'use' parameter is 'enc'",
                with(ec, "use", "enc"));
        assertIgnored(Cause.OTHER_USE, "its 'use' parameter is 'x509-svid'", with(ec, "use", "x509-svid"));
        assertIgnored(Cause.OTHER_USE, "alg 'RSA-OAEP-256' is for encryption", with(rsa, "alg", "RSA-OAEP-256"));
        assertIgnored(Cause.OTHER_USE, "alg 'ECDH-ES' is for encryption", with(ec, "alg", "ECDH-ES"));
        assertIgnored(Cause.OTHER_USE, "key_ops does not include 'verify'", with(ec, "key_ops", List.of("wrapKey")));
        assertIgnored(Cause.OTHER_USE, "key_ops does not include 'verify'", with(ec, "key_ops", List.of()));
    }

    @Test
    void unusableKeys_areIgnoredWithAReason() {
        assertIgnored(Cause.UNUSABLE, "kty 'OKP' (expected EC or RSA)", with(ec, "kty", "OKP"));
        assertIgnored(Cause.UNUSABLE, "kty is missing or not a string", with(ec, "kty", null));
        assertIgnored(Cause.UNUSABLE, "crv 'P-999' (expected one of [P-256, P-384, P-521])", with(ec, "crv", "P-999"));
        assertIgnored(Cause.UNUSABLE, "not a point on curve P-384", with(ec, "crv", "P-384"));
        assertIgnored(Cause.UNUSABLE, "not a point on curve P-256", with(ec, "x", "AAAA"));
        assertIgnored(Cause.UNUSABLE, "y is missing or not a string", with(ec, "y", null));
        assertIgnored(
                Cause.UNUSABLE,
                "alg 'none' is not valid for a key on curve P-256 (expected ES256, or no alg parameter)",
                with(ec, "alg", "none"));
        assertIgnored(Cause.UNUSABLE, "alg 'HS256'", with(ec, "alg", "HS256"));
        assertIgnored(Cause.UNUSABLE, "alg 'ES384'", with(ec, "alg", "ES384"));
        assertIgnored(
                Cause.UNUSABLE, "alg 'ES256' is not valid for an RSA key (expected PS256", with(rsa, "alg", "ES256"));
        assertIgnored(Cause.UNUSABLE, "alg is missing or not a string", with(ec, "alg", 7));
        assertIgnored(
                Cause.UNUSABLE,
                "the 'use' parameter is 'dance' (expected 'sig' or 'jwt-svid')",
                with(ec, "use", "dance"));
        assertIgnored(Cause.UNUSABLE, "use is missing or not a string", with(ec, "use", List.of("sig")));
        assertIgnored(Cause.UNUSABLE, "key_ops is not an array", with(ec, "key_ops", "verify"));
        assertIgnored(Cause.UNUSABLE, "a key with no key ID: kid is missing", with(ec, "kid", null));
        assertIgnored(Cause.UNUSABLE, "kid is missing or not a string", with(ec, "kid", ""));
        assertIgnored(Cause.UNUSABLE, "kid is missing or not a string", with(ec, "kid", 7));
        assertIgnored(Cause.UNUSABLE, "not a JSON object", "null");
        assertIgnored(Cause.UNUSABLE, "not a JSON object", "[[]]");
        assertIgnored(Cause.UNUSABLE, "not a JSON object", "\"key\"");
    }

    /**
     * RSA key sizes are limited so that one tenant's expensive keys cannot slow down the verification threads that all
     * tenants share.
     */
    @Test
    void rsaKeysWithAnInvalidSizeOrExponent_areIgnored() {
        assertIgnored(
                Cause.UNUSABLE, "unsupported RSA key size of 2047 bits (expected 2048 to 4096 bits)", rsa(2047, 17));
        assertIgnored(
                Cause.UNUSABLE, "unsupported RSA key size of 4097 bits (expected 2048 to 4096 bits)", rsa(4097, 17));
        assertIgnored(Cause.UNUSABLE, "RSA exponent has 33 bits", rsa(2048, 33));
        assertIgnored(Cause.UNUSABLE, "RSA exponent must be odd and at least 3", rsa(2048, 1));
        assertIgnored(Cause.UNUSABLE, "RSA exponent must be odd and at least 3", with(rsa, "e", "AQAA"));
        assertIgnored(Cause.UNUSABLE, "RSA key size of 0 bits", with(rsa, "n", "!"));
        assertThat(read(rsa(4096, 17), rsa(2048, 2)).count()).isEqualTo(2);
    }

    /**
     * Returns an RSA JWK whose modulus and exponent have the given bit lengths. The numbers do not form a working key,
     * but the size checks do not need one.
     */
    private static String rsa(int modulusBits, int exponentBits) {
        RSAKey key = new RSAKey.Builder(odd(modulusBits), odd(exponentBits)).build();
        return with(key, "kid", modulusBits + "/" + exponentBits);
    }

    private static Base64URL odd(int bits) {
        return Base64URL.encode(BigInteger.ONE.shiftLeft(bits - 1).setBit(0));
    }

    @Test
    void secretKeys_areNeverUsed_andNotQuoted() throws Exception {
        JWK symmetric = new OctetSequenceKeyGenerator(256).keyID("k").generate();
        RSAKey encryption = KeySets.rsaKey("k");
        for (JWK secret : List.of(symmetric, ec, encryption)) {
            Map<String, Object> json = new LinkedHashMap<>(secret.toJSONObject());
            json.put("use", secret == encryption ? "enc" : "sig");
            assertIgnored(Cause.SECRET, "contains the secret parameter", JSONObjectUtils.toJSONString(json));
            for (String parameter : List.of("d", "k", "p", "q")) {
                assertThat(read(JSONObjectUtils.toJSONString(json)).ignored().toString())
                        .doesNotContain(String.valueOf(json.getOrDefault(parameter, "no such thing")));
            }
        }
    }

    @Test
    void keysMayShareAKid_andDuplicatesCountOnce() throws Exception {
        JWK other = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
        String rsaJwk = with(rsa, "kid", "k");

        TokenKeys keys = read(with(ec, "alg", null), with(ec, "alg", "ES256"), rsaJwk, with(other, "alg", null));

        assertThat(keys.withKid("k"))
                .extracting(TokenKey::algorithm)
                .containsExactly(JWSAlgorithm.ES256, JWSAlgorithm.RS256, JWSAlgorithm.ES256);
        assertThat(keys.ignored()).isEqualTo(new IgnoredKeys(0, IgnoredKeys.Cause.OTHER_USE, List.of()));
    }

    @Test
    void keysThatShareAKid_areLimitedToTheCandidateMaximum() {
        String[] many = IntStream.range(0, 6)
                .mapToObj(i -> with(rsa, "kid", "k").replace("AQAB", odd(17 + i).toString()))
                .toArray(String[]::new);

        TokenKeys keys = read(many);

        assertThat(keys.withKid("k")).hasSize(4);
        assertThat(keys.ignored().describe())
                .containsExactly(
                        "key 'k': too many keys share this key ID (kid); the limit is 4",
                        "key 'k': too many keys share this key ID (kid); the limit is 4");
    }

    @Test
    void manyIgnoredKeys_areReportedAsATruncatedList() {
        String[] many = IntStream.range(100, 140)
                .mapToObj(i -> with(ec, "kid", "k" + i).replace("P-256", "P-0"))
                .toArray(String[]::new);

        IgnoredKeys ignored = read(many).ignored();

        assertThat(ignored.count()).isEqualTo(40);
        assertThat(ignored.describe()).hasSize(33).last().isEqualTo("8 more");
    }

    @Test
    void theOrderOfASet_doesNotMatter() {
        String bad = with(ec, "crv", "P-0");
        TokenKeys keys = read(with(ec, "kid", "a"), with(rsa, "kid", "b"), bad);

        assertThat(keys.isSameAs(read(bad, with(rsa, "kid", "b"), with(ec, "kid", "a"))))
                .isTrue();
        assertThat(keys.isSameAs(read(with(rsa, "kid", "b"), with(ec, "kid", "a"))))
                .isFalse();
        assertThat(keys.isSameAs(read(bad, with(rsa, "kid", "a"), with(ec, "kid", "b"))))
                .isFalse();
        assertThat(keys.isSameAs(read(bad, with(rsa, "kid", "b")))).isFalse();
        assertThat(read(with(ec, "kid", "a"), with(rsa, "kid", "a"))
                        .isSameAs(read(with(rsa, "kid", "a"), with(ec, "kid", "a"))))
                .isTrue();
    }

    /**
     * If a JWK repeats a parameter, RFC 7517 §4 allows a parser to use the last value or to reject that key. Verifies
     * that the last value is used and that the other keys in the set remain usable.
     */
    @Test
    void aDuplicateParameter_doesNotAffectOtherKeys() {
        String twice = with(ec, "kid", "k").replaceFirst("\\{", "{\"kid\":\"first\",");

        assertThat(read(twice, with(rsa, "kid", "b")).byKid()).containsOnlyKeys("k", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"keys\":[]}", "\uFEFF{\"keys\":[]}", "{\"keys\":[{}]}", "{\"keys\":[],\"more\":1}"})
    void aKeySetWithoutUsableKeys_isAccepted(String json) {
        assertThat(READER.parse("here", json).count()).isZero();
    }

    static Stream<String> noSets() {
        return Stream.of(
                "",
                "no JSON",
                "<html>",
                "null",
                "[]",
                "{}",
                "{\"keys\":{}}",
                "{\"keys\":null}",
                "{\"kty\":\"EC\"}",
                "{\"keys\":[]}}",
                "{\"keys\":[]",
                "{\"keys\":[]} {\"keys\":[]}",
                "{\"keys\":" + "[".repeat(2_000) + "]".repeat(2_000) + "}");
    }

    @ParameterizedTest
    @MethodSource("noSets")
    void aDocumentThatIsNotAKeySet_isRefused(String json) {
        assertThatThrownBy(() -> READER.parse("here", json))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("here: not a JWK set (RFC 7517 §5); expected ");
    }

    @Test
    void anUnreadableFile_isNamedInTheError(@TempDir Path directory) {
        Path absent = directory.resolve("jwks.json");

        assertThatThrownBy(() -> READER.load(InputFile.onDisk(absent)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(absent + " cannot be read");
    }
}
