package io.rollcall.server.auth.expiry;

import io.rollcall.server.auth.CredentialUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * A problem with a node's credentials that explains why its heartbeats have stopped.
 *
 * @param code the reason with which the credentials are refused, such as {@code TOKEN_EXPIRED}
 */
public record LikelyCause(String code) {
    /**
     * Returns a cause only if the credentials became unusable at about the time at which the node last used them. A
     * node that stopped earlier has crashed, and one that continued has recovered.
     *
     * @param tolerance the longest normal time between two uses
     */
    static Optional<LikelyCause> of(CredentialUse use, Duration tolerance, Instant now) {
        CredentialUse.Refused refusal = use.refusal();
        if (refusal != null
                && Duration.between(use.activeAt(), refusal.at()).abs().compareTo(tolerance) <= 0) {
            return Optional.of(new LikelyCause(refusal.cause()));
        }
        // There may be no refusal, because Rollcall's clients do not send credentials that have expired.
        return Arrays.stream(CredentialType.values())
                .filter(type -> type.lifetime(use).hasEnded(now))
                .filter(type -> !type.lifetime(use).end().isAfter(use.activeAt().plus(tolerance)))
                .findFirst()
                .map(CredentialType::expired);
    }

    /** Returns a phrase such as "token expired". */
    public String label() {
        return code.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
