package io.rollcall.server.access.token;

import io.rollcall.server.access.cert.Lifetime;

/**
 * A token that has been verified for a specific client certificate, together with the {@code authorization} header that
 * carried it.
 *
 * @param id the token's {@code jti} claim, or a hash of the token if it has no such claim
 * @param signer the key that signed the token
 * @param lifetime the period from {@code iat} to {@code exp}. If the token has no {@code iat} claim, the period starts
 *     when the token was verified.
 * @param generation the generation (version number) of the trust policy under which the token was verified
 * @param validUntilMillis the time until which this result may be reused, in milliseconds since the epoch. This is
 *     {@code exp} plus the allowed clock skew, or earlier if the fetched signing keys become too old to use before
 *     then.
 */
public record VerifiedToken(
        String header, String id, TokenKey signer, Lifetime lifetime, long generation, long validUntilMillis) {
    boolean isValidFor(String header, long generation, long nowMillis) {
        return nowMillis < validUntilMillis && this.generation == generation && this.header.equals(header);
    }

    /** Omits the header, which is a secret. */
    @Override
    public String toString() {
        return "VerifiedToken[" + id + "]";
    }
}
