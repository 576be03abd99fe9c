package io.rollcall.server.access.cert;

import java.time.Duration;
import java.time.Instant;

/** The validity period of a certificate, CRL or token. */
public record Lifetime(Instant start, Instant end) {
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(30);

    /**
     * Returns whether a replacement is overdue at the given time, which it is in the last tenth of the lifetime, but at
     * most 30 days before the end. Automatic renewal comes earlier: SPIRE renews after half of the lifetime,
     * cert-manager after two thirds, and Kubernetes renews its tokens after 80%.
     */
    public boolean isRenewalOverdue(Instant time) {
        // Duration.dividedBy is slow, and this method runs for every node.
        long warningMillis = Math.min((end.toEpochMilli() - start.toEpochMilli()) / 10, MAX_WARNING_PERIOD.toMillis());
        return time.toEpochMilli() > end.toEpochMilli() - warningMillis;
    }

    public boolean hasEnded(Instant time) {
        return time.isAfter(end);
    }
}
