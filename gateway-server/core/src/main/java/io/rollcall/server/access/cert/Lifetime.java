package io.rollcall.server.access.cert;

import java.time.Duration;
import java.time.Instant;

/** The validity period of a certificate, CRL or token. */
public record Lifetime(Instant start, Instant end) {
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(30);

    /**
     * Returns whether the credential should have been renewed by the given time. Renewal is overdue in the last tenth
     * of the lifetime, or in the last 30 days if that is shorter.
     *
     * <p>Common tools renew earlier than that: SPIRE after half of the lifetime, cert-manager after two thirds, and
     * Kubernetes after 80% of a token's lifetime.
     */
    public boolean isRenewalOverdue(Instant time) {
        // Calculate in milliseconds, because Duration.dividedBy is slow and this method runs for every node.
        long warningMillis = Math.min((end.toEpochMilli() - start.toEpochMilli()) / 10, MAX_WARNING_PERIOD.toMillis());
        return time.toEpochMilli() > end.toEpochMilli() - warningMillis;
    }

    public boolean hasEnded(Instant time) {
        return time.isAfter(end);
    }
}
