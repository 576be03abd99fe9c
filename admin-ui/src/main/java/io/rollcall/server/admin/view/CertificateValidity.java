package io.rollcall.server.admin.view;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;

/**
 * The validity period of a gateway certificate or of a namespace's CA certificate.
 *
 * @param namespace the CA's namespace, or empty for a certificate of the gateway
 */
public record CertificateValidity(
        String namespace, String subject, String serial, Instant validFrom, Instant expiresAt) {
    private static final Duration MIN_WARNING_PERIOD = Duration.ofDays(7);
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(30);

    /**
     * Returns whether the certificate has expired or is in its warning period. That period is a third of the
     * certificate's lifetime, but at least 7 days and at most 30 days. It depends on the lifetime because a fixed 30
     * days would flag short-lived certificates long before their renewal is due.
     */
    public boolean expiresSoon(Instant now) {
        Duration third = Duration.between(validFrom, expiresAt).dividedBy(3);
        Duration warningPeriod = Comparators.min(Comparators.max(third, MIN_WARNING_PERIOD), MAX_WARNING_PERIOD);
        return now.plus(warningPeriod).isAfter(expiresAt);
    }
}
