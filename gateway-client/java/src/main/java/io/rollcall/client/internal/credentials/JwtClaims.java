package io.rollcall.client.internal.credentials;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;

/**
 * The JWT claims that the client checks before it sends its token (RFC 7519 §4.1, RFC 8705 §3.1). Claims that cannot be
 * parsed are ignored here, because the gateway validates the token and reports the problem.
 */
record JwtClaims(JsonFields claims) {

    static JwtClaims of(String token) {
        String[] parts = token.split("\\.", -1);
        try {
            return new JwtClaims(
                    parts.length == 3 ? JsonFields.parse(Base64.getUrlDecoder().decode(parts[1])) : JsonFields.EMPTY);
        } catch (IllegalArgumentException _) {
            return new JwtClaims(JsonFields.EMPTY);
        }
    }

    /**
     * Returns the token's validity period, or empty if the token has no readable {@code exp} claim.
     *
     * @param readAt the time at which the token file was read. The validity period starts at this time if the token has
     *     no {@code iat} claim.
     */
    Optional<Validity> validity(Path file, Instant readAt) {
        return date("exp").map(end -> new Validity(file, date("iat").orElse(readAt), end));
    }

    /**
     * Returns the thumbprint of the client certificate that the token is bound to, or empty if the token is not bound.
     */
    Optional<String> boundTo() {
        return claims.objectOrEmpty("cnf").optionalText("x5t#S256");
    }

    private Optional<Instant> date(String claim) {
        return claims.optionalSeconds(claim).map(Instant::ofEpochSecond);
    }
}
