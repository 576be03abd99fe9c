package io.rollcall.client.internal.credentials;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** The validity period of the certificate or token in a file. */
public record Validity(Path file, Instant notBefore, Instant expiresAt) {
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(1);

    /**
     * Returns whether the credential is about to expire. The threshold is one day or a tenth of the credential's total
     * lifetime, whichever is shorter.
     */
    public boolean expiresSoon(Instant now) {
        Duration tenth = Duration.between(notBefore, expiresAt).dividedBy(10);
        return now.isAfter(expiresAt.minus(tenth.compareTo(MAX_WARNING_PERIOD) < 0 ? tenth : MAX_WARNING_PERIOD));
    }
}
