package io.rollcall.server.auth;

import io.rollcall.server.auth.cert.Lifetime;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.RefusedException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a caller has most recently used on one connection. The gateway has verified all of these values.
 *
 * @param certificate the lifetime of the certificate or of a CA in its path, whichever expires first
 * @param presentedAt the time of the latest call in which the token was accepted
 * @param activeAt like {@code presentedAt}, but later if a stream has remained open
 * @param refusal the first refusal of the credentials since {@code activeAt}, or an earlier one, or null
 */
public record CredentialUse(
        Lifetime certificate,
        Lifetime token,
        Instant presentedAt,
        Instant activeAt,
        @Nullable Refused refusal) {

    /** @param cause the name of a {@link Refusal} or of a {@code HandshakeFailure.Reason} */
    public record Refused(String cause, Instant at) {
        /** Returns empty if the refusal is not about the caller's certificate or token. */
        static Optional<Refused> of(RefusedException refused, Instant at) {
            String cause = refused.diagnosis()
                    .map(diagnosis -> diagnosis.cause().name())
                    .orElse(refused.refusal().name());
            boolean isAboutCredentials = cause.startsWith("TOKEN_")
                    || cause.startsWith("CERTIFICATE_")
                    || cause.equals(Refusal.KEYS_UNAVAILABLE.name());
            return isAboutCredentials ? Optional.of(new Refused(cause, at)) : Optional.empty();
        }
    }
}
