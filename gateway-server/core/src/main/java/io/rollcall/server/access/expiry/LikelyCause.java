package io.rollcall.server.access.expiry;

import io.rollcall.server.access.auth.CredentialUse;
import io.rollcall.server.access.auth.LastRefusal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * A problem with a node's credentials that explains why its heartbeats have stopped.
 *
 * @param reason the reason with which the credentials are refused, such as {@code TOKEN_EXPIRED}
 */
public record LikelyCause(Enum<?> reason) {
    /**
     * Determines whether a node's credentials explain why its heartbeats have stopped. They do if they were refused, or
     * expired, at about the time of their last use.
     *
     * <p>Returns empty otherwise. For example, a node that stopped long before its token expired has probably crashed,
     * and a node that kept sending heartbeats after a refusal had recovered from it.
     *
     * @param refusal the last refusal of the node's credentials
     * @param tolerance the longest normal time between two uses
     */
    static Optional<LikelyCause> of(CredentialUse use, Optional<LastRefusal> refusal, Duration tolerance, Instant now) {
        if (refusal.isPresent() && !refusal.get().at().plus(tolerance).isBefore(use.activeAt())) {
            return Optional.of(new LikelyCause(refusal.get().cause()));
        }
        // Credentials can expire without a refusal, because Rollcall's clients do not send expired credentials.
        return Arrays.stream(CredentialType.values())
                .filter(type -> type.lifetime(use).hasEnded(now))
                .filter(type -> !type.lifetime(use).end().isAfter(use.activeAt().plus(tolerance)))
                .findFirst()
                .map(CredentialType::expired);
    }

    public String code() {
        return reason.name();
    }

    /** Returns a phrase such as "token expired". */
    public String label() {
        return code().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
