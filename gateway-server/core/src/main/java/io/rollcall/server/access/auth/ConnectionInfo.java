package io.rollcall.server.access.auth;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.token.VerifiedToken;
import java.time.Instant;
import java.util.Optional;

/**
 * A summary of an open connection and its credentials for display. It contains no secrets.
 *
 * @param address the remote {@code host:port}
 * @param token the most recently accepted token, or empty if no token has been accepted
 */
public record ConnectionInfo(String spiffeId, String address, CertificateInfo certificate, Optional<TokenInfo> token) {

    /**
     * A summary of a token for display.
     *
     * @param id the token's {@code jti} claim, or a hash of the token if it has no such claim
     * @param validUntil the time by which the token must be verified again. This is the token's expiry plus the allowed
     *     clock skew, unless the gateway's cached copy of the issuer's signing keys (JWKS) expires earlier.
     */
    public record TokenInfo(String id, Instant validUntil) {}

    static ConnectionInfo of(Connection connection) {
        Authentication last = connection.lastAuthentication();
        VerifiedToken token = last == null ? null : last.token();
        return new ConnectionInfo(
                connection.identity().id(),
                connection.identity().address(),
                CertificateInfo.of(connection.chain()[0]),
                Optional.ofNullable(token)
                        .map(it -> new TokenInfo(it.id(), Instant.ofEpochMilli(it.validUntilMillis()))));
    }
}
