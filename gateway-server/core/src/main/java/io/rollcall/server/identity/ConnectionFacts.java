package io.rollcall.server.identity;

import java.time.Instant;
import java.util.Optional;

/**
 * An open connection with the credentials that were accepted on it, for people: no token, no key.
 *
 * @param address the remote {@code host:port}
 * @param token the one that was accepted last; empty: none was yet
 */
public record ConnectionFacts(
        String spiffeId, String address, CertificateFacts certificate, Optional<TokenFacts> token) {

    /**
     * @param id its {@code jti}, or a hash of one that has none
     * @param until when it must be verified again at the latest: shortly after its end, or when keys are fetched again
     */
    public record TokenFacts(String id, Instant until) {}

    static ConnectionFacts of(Connection connection) {
        Authentication last = connection.lastAuthentication();
        VerifiedToken token = last == null ? null : last.token();
        return new ConnectionFacts(
                connection.spiffeId(),
                connection.identity().address(),
                CertificateFacts.of(connection.chain()[0]),
                Optional.ofNullable(token)
                        .map(it -> new TokenFacts(it.id(), Instant.ofEpochMilli(it.validUntilMillis()))));
    }
}
