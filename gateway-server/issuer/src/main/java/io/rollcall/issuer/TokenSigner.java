package io.rollcall.issuer;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.UUID;

/** Signs JSON Web Tokens (RFC 7519) with ES256. The key ID is the key's JWK thumbprint (RFC 7638). Thread-safe. */
public final class TokenSigner {
    private final ECKey publicKey;
    private final JWSSigner signer;

    /** @param key a P-256 key */
    public TokenSigner(ECPrivateKey key) {
        try {
            publicKey = new ECKey.Builder(Curve.P_256, Keys.publicOf(key))
                    .keyUse(KeyUse.SIGNATURE)
                    .algorithm(JWSAlgorithm.ES256)
                    .keyIDFromThumbprint()
                    .build();
            signer = new ECDSASigner(key);
        } catch (JOSEException e) {
            throw new IllegalArgumentException("Cannot use the key for ES256: " + e.getMessage(), e);
        }
    }

    /** Returns the value of the {@code cnf} claim that binds a token to a certificate (RFC 8705 §3.1). */
    public static Map<String, Object> confirmation(X509Certificate certificate) {
        return Map.of(
                "x5t#S256", X509CertUtils.computeSHA256Thumbprint(certificate).toString());
    }

    /** Returns the key that verifies the tokens, with its key ID. */
    public ECKey publicKey() {
        return publicKey;
    }

    /** Returns a JWT that is bound to the certificate (RFC 8705 §3). Times are truncated to seconds. */
    public String sign(
            String issuer, String subject, String audience, X509Certificate certificate, Instant now, Instant expiry) {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer(issuer)
                .subject(subject)
                .audience(audience)
                .issueTime(Date.from(now))
                .expirationTime(Date.from(expiry))
                .jwtID(UUID.randomUUID().toString())
                .claim("cnf", confirmation(certificate))
                .build();
        JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256)
                .type(JOSEObjectType.JWT)
                .keyID(publicKey.getKeyID())
                .build();
        SignedJWT token = new SignedJWT(header, claims);
        try {
            token.sign(signer);
        } catch (JOSEException e) {
            throw new IllegalStateException("Cannot sign a token: " + e.getMessage(), e);
        }
        return token.serialize();
    }
}
