package io.rollcall.server.tenant.enroll;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.util.Base64URL;
import io.rollcall.issuer.Keys;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;

/** Signs enrollment requests whose header and payload may be invalid. */
final class SignedRequests {
    static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    static final KeyPair KEY = Keys.generate();
    static final String HEADER = "{\"alg\":\"ES256\",\"typ\":\"rollcall-enroll+jwt\",\"jwk\":" + jwk(KEY) + "}";
    static final String PAYLOAD = "{\"aud\":\"rollcall-enrollment\",\"namespace\":\"alpha\",\"iat\":"
            + NOW.getEpochSecond() + ",\"identity\":\"node/3\"}";

    private SignedRequests() {}

    static String jwk(KeyPair key) {
        return new ECKey.Builder(Curve.P_256, (ECPublicKey) key.getPublic())
                .build()
                .toJSONString();
    }

    static String sign(String header, String payload) throws JOSEException {
        String input = Base64URL.encode(header) + "." + Base64URL.encode(payload);
        return input + "."
                + new ECDSASigner((ECPrivateKey) KEY.getPrivate())
                        .sign(new JWSHeader(JWSAlgorithm.ES256), input.getBytes(StandardCharsets.US_ASCII));
    }
}
