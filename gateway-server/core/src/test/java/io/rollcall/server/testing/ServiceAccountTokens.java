package io.rollcall.server.testing;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Signs tokens with the claims that a Kubernetes API server writes. Each instance has its own key. */
public final class ServiceAccountTokens {
    public static final String ISSUER = "https://kubernetes.example.org";

    private final ECKey key;

    public ServiceAccountTokens(String keyId) {
        try {
            key = new ECKeyGenerator(Curve.P_256).keyID(keyId).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the modifiable claims of a one-hour token for a pod with the service account {@code shop/frontend}. */
    public static Map<String, Object> claims(String rollcallNamespace, String pod, String uid, Instant issuedAt) {
        return new HashMap<>(Map.of(
                "iss",
                ISSUER,
                "aud",
                List.of("rollcall/rollcall.dev/" + rollcallNamespace),
                "sub",
                "system:serviceaccount:shop:frontend",
                "iat",
                issuedAt.getEpochSecond(),
                "exp",
                issuedAt.getEpochSecond() + 3_600,
                "kubernetes.io",
                Map.of("namespace", "shop", "pod", Map.of("name", pod, "uid", uid))));
    }

    public String keySet() {
        return new JWKSet(key).toString();
    }

    public String sign(Map<String, Object> claims) throws JOSEException {
        JWSHeader header =
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
        JWSObject token = new JWSObject(header, new Payload(claims));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }
}
