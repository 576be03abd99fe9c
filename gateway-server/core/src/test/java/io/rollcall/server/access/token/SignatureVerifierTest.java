package io.rollcall.server.access.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.server.testing.KeySets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class SignatureVerifierTest {
    private static final Runnable NO_BUDGET = () -> {};
    private static final List<ECKey> KEYS = new ArrayList<>();

    private final AtomicInteger unknownKeyCount = new AtomicInteger();
    private final SignatureVerifier verifier = new SignatureVerifier(false, unknownKeyCount::incrementAndGet);

    @BeforeAll
    static void generateKeys() throws Exception {
        for (int i = 0; i < 5; i++) {
            KEYS.add(new ECKeyGenerator(Curve.P_256).keyID("k" + i).generate());
        }
    }

    /** Returns a key set that contains the first {@code count} public keys. */
    private static TokenKeys first(int count) {
        return new KeySetReader("RS256")
                .parse("here", new JWKSet(new ArrayList<>(KEYS.subList(0, count))).toString(true));
    }

    private static SignedJWT signedBy(int key, @Nullable String kid) throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(kid).build(),
                new JWTClaimsSet.Builder().subject("me").build());
        token.sign(new ECDSASigner(KEYS.get(key)));
        return SignedJWT.parse(token.serialize());
    }

    @Test
    void withoutKid_allKeysForItsAlgorithmAreTried() throws Exception {
        SignedJWT signedByLastKey = signedBy(3, null);

        assertThatCode(() -> verifier.check(signedByLastKey, first(4), NO_BUDGET))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> verifier.check(signedByLastKey, first(3), NO_BUDGET))
                .hasMessageEndingWith(
                        " because the token has no kid header, and its 'ES256' signature matches none of the"
                                + " 3 key(s) that the namespace has for that algorithm");
        assertThat(unknownKeyCount).as("an unknown key triggers a JWKS refresh").hasValue(1);
    }

    @Test
    void withoutKid_tooManyCandidateKeys_refuseTheToken() throws Exception {
        SignedJWT signedByFirstKey = signedBy(0, null);

        assertThatThrownBy(() -> verifier.check(signedByFirstKey, first(5), NO_BUDGET))
                .hasMessage("token: the JWT header has no kid (required because the namespace has more than 4 keys"
                        + " for this algorithm)");
        SignedJWT withKid = signedBy(0, "k0");
        assertThatCode(() -> verifier.check(withKid, first(5), NO_BUDGET)).doesNotThrowAnyException();
    }

    @Test
    void anyKeyWithTheTokensKid_mayVerifyIt() throws Exception {
        List<com.nimbusds.jose.jwk.JWK> sharing = new ArrayList<>();
        for (ECKey key : KEYS.subList(0, 3)) {
            sharing.add(new ECKey.Builder(key).keyID("k").build());
        }
        TokenKeys keys = new KeySetReader("RS256").parse("here", new JWKSet(sharing).toString(true));

        for (int i = 0; i < 3; i++) {
            SignedJWT token = signedBy(i, "k");
            assertThatCode(() -> verifier.check(token, keys, NO_BUDGET)).doesNotThrowAnyException();
        }
        SignedJWT signedByUnknownKey = signedBy(4, "k");
        assertThatThrownBy(() -> verifier.check(signedByUnknownKey, keys, NO_BUDGET))
                .hasMessageEndingWith(" because the token was not signed with the key identified by its kid header");
        assertThat(unknownKeyCount).hasValue(0);
    }

    @Test
    void anUnknownKid_isReportedWithTheNumberOfKeys() throws Exception {
        SignedJWT signedByNewKey = signedBy(4, "k4");
        assertThatThrownBy(() -> verifier.check(signedByNewKey, first(2), NO_BUDGET))
                .hasMessageEndingWith(" because kid 'k4' is not in the namespace's JWKS, which has 2 usable key(s)");
        assertThat(unknownKeyCount).as("an unknown key triggers a JWKS refresh").hasValue(1);
    }

    @Test
    void anAlgorithmMismatch_isReportedWithTheExpectedAlgorithm() throws Exception {
        RSAKey rsa = KeySets.rsaKey("k0");
        SignedJWT signedByRsa = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("k0").build(),
                new JWTClaimsSet.Builder().subject("me").build());
        signedByRsa.sign(new RSASSASigner(rsa));
        SignedJWT parsed = SignedJWT.parse(signedByRsa.serialize());
        assertThatThrownBy(() -> verifier.check(parsed, first(1), NO_BUDGET))
                .hasMessageEndingWith(
                        " uses alg 'RS256', but its kid refers to a key for another algorithm (expected ES256)");
    }
}
