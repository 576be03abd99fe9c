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
     * Determines whether a node's credentials explain why its heartbeats have stopped. That is the case if the
     * credentials were refused, or expired, at about the time when the node last used them.
     *
     * <p>Returns empty if the times do not match. For example, a node that stopped long before its token expired has
     * probably crashed. A node that kept sending heartbeats after a refusal did not stop because of that refusal.
     *
     * @param refusal the last refusal of the node's credentials
     * @param tolerance the longest time that normally passes between two heartbeats of the node
     */
    static Optional<LikelyCause> of(CredentialUse use, Optional<LastRefusal> refusal, Duration tolerance, Instant now) {
        if (refusal.isPresent() && !refusal.get().at().plus(tolerance).isBefore(use.activeAt())) {
            return Optional.of(new LikelyCause(refusal.get().cause()));
        }
        // No refusal explains the missing heartbeats. However, Rollcall's clients do not send expired credentials, so a
        // credential can expire without causing a refusal. Check whether a credential expired at about the time when
        // the node last used it.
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
