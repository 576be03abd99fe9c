package io.rollcall.server.access.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jwt.SignedJWT;

/**
 * A public key that verifies tokens with exactly one algorithm (RFC 8725 §3.1). Two keys are equal if they have the
 * same {@code kid}, algorithm and key material. This class is immutable and thread-safe.
 *
 * @param thumbprint the JWK thumbprint of the public key (RFC 7638)
 */
public record TokenKey(String kid, JWSAlgorithm algorithm, String thumbprint, JWSVerifier verifier) {

    /** Returns whether the token's signature was made with this key, using the algorithm that this key is meant for. */
    boolean verifies(SignedJWT token) {
        try {
            return algorithm.equals(token.getHeader().getAlgorithm()) && token.verify(verifier);
        } catch (JOSEException _) {
            // The Nimbus JWT library throws if this key is unsuitable for checking the signature. Treat that case as a
            // signature mismatch.
            return false;
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TokenKey key
                && kid.equals(key.kid)
                && algorithm.equals(key.algorithm)
                && thumbprint.equals(key.thumbprint);
    }

    @Override
    public int hashCode() {
        return thumbprint.hashCode();
    }

    @Override
    public String toString() {
        return Quoted.of(kid) + " (" + algorithm + ")";
    }
}
