package io.rollcall.server.access.token;

import io.rollcall.server.access.cert.Lifetime;

/**
 * A token that has been verified for a specific client certificate, together with the {@code authorization} header that
 * carried it.
 *
 * @param id the token's {@code jti} claim, or a hash of the token if it has no such claim
 * @param signer the key that signed the token
 * @param lifetime the period from {@code iat}, or from the verification if the token has no such claim, to {@code exp}
 * @param generation the generation (version number) of the trust policy under which the token was verified
 * @param validUntilMillis {@code exp} plus the allowed clock skew, or the expiry of the cached keys if that is earlier,
 *     in milliseconds since the epoch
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
