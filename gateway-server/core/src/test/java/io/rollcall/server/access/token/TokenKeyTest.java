package io.rollcall.server.access.token;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.testing.KeySets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests signature verification and equality of single keys. {@link KeySetReaderTest} covers JWKS parsing. */
class TokenKeyTest {
    static Stream<Arguments> kinds() throws Exception {
        RSAKey rsa = KeySets.rsaKey("r");
        ECKey p256 = new ECKeyGenerator(Curve.P_256).generate();
        ECKey p384 = new ECKeyGenerator(Curve.P_384).generate();
        ECKey p521 = new ECKeyGenerator(Curve.P_521).generate();
        JWSSigner rsaSigner = new RSASSASigner(rsa);
        return Stream.concat(
                Stream.of(
                        Arguments.of(JWSAlgorithm.ES256, p256, new ECDSASigner(p256)),
                        Arguments.of(JWSAlgorithm.ES384, p384, new ECDSASigner(p384)),
                        Arguments.of(JWSAlgorithm.ES512, p521, new ECDSASigner(p521))),
                ExternalTrust.RSA_ALGORITHMS.stream()
                        .map(name -> Arguments.of(JWSAlgorithm.parse(name), rsa, rsaSigner)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("kinds")
    void aKey_verifiesItsOwnSignature_andRejectsAModifiedToken(JWSAlgorithm algorithm, JWK pair, JWSSigner signer)
            throws Exception {
        Map<String, Object> published = new LinkedHashMap<>(pair.toPublicJWK().toJSONObject());
        published.putAll(Map.of("kid", "k", "alg", algorithm.getName()));
        TokenKey key = new KeySetReader("RS256")
                .parse("here", JSONObjectUtils.toJSONString(Map.of("keys", List.of(published))))
                .withKid("k")
                .getFirst();
        SignedJWT token = new SignedJWT(
                new JWSHeader(algorithm),
                new JWTClaimsSet.Builder().subject("me").build());
        token.sign(signer);
        Base64URL[] parts = JOSEObject.split(token.serialize());
        Base64URL other =
                new JWTClaimsSet.Builder().subject("you").build().toPayload().toBase64URL();

        assertThat(key.verifies(SignedJWT.parse(token.serialize()))).isTrue();
        assertThat(key.verifies(new SignedJWT(parts[0], other, parts[2]))).isFalse();
    }

    /**
     * Equality must compare the key material, so that a new key published under an existing {@code kid} is not mistaken
     * for the old key.
     */
    @Test
    void keysAreEqual_ifTheyVerifyTheSameTokens() throws Exception {
        ECKey pair = new ECKeyGenerator(Curve.P_256).generate();
        TokenKey key = key(pair, "k");

        assertThat(key).isEqualTo(key(pair, "k")).hasSameHashCodeAs(key(pair, "k"));
        assertThat(key)
                .isNotEqualTo(key(pair, "another"))
                .isNotEqualTo(key(new ECKeyGenerator(Curve.P_256).generate(), "k"));
    }

    private static TokenKey key(JWK pair, String kid) {
        Map<String, Object> published = new LinkedHashMap<>(pair.toPublicJWK().toJSONObject());
        published.put("kid", kid);
        return new KeySetReader("RS256")
                .parse("here", JSONObjectUtils.toJSONString(Map.of("keys", List.of(published))))
                .withKid(kid)
                .getFirst();
    }
}
