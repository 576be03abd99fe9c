package io.rollcall.server.admin.security;

import com.google.common.collect.Comparators;
import io.rollcall.server.admin.view.CertificateValidity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The validity periods of certificates, drawn as bars on a common time axis. The first fifth of the axis is the past.
 * Positions are in thousandths of the axis.
 *
 * @param today the position of the current time
 * @param ahead how far the axis reaches into the future; longer bars are cut off
 */
public record ValidityChart(List<Bar> bars, long today, Duration ahead) {
    private static final int LENGTH = 1_000;
    private static final int TODAY = LENGTH / 5;
    private static final Duration MIN_HORIZON = Duration.ofDays(30);
    private static final Duration MAX_HORIZON = Duration.ofDays(400);
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(30);
    private static final Duration MIN_WARNING_PERIOD = Duration.ofDays(7);

    /** @param state {@code expired}, {@code expiring} or {@code valid} */
    public record Bar(CertificateValidity certificate, long from, long until, String state, Duration remaining) {}

    static ValidityChart of(List<CertificateValidity> certificates, Instant now) {
        Duration ahead = certificates.stream()
                .map(certificate -> Duration.between(now, certificate.expiresAt()))
                .reduce(MIN_HORIZON, Comparators::max);
        Duration horizon = Comparators.min(ahead, MAX_HORIZON);
        List<Bar> bars = new ArrayList<>();
        for (CertificateValidity certificate : certificates) {
            Duration remaining = Duration.between(now, certificate.expiresAt());
            bars.add(new Bar(
                    certificate,
                    position(Duration.between(now, certificate.validFrom()), horizon),
                    position(remaining, horizon),
                    state(certificate, remaining),
                    remaining));
        }
        return new ValidityChart(bars, TODAY, horizon);
    }

    private static long position(Duration fromNow, Duration horizon) {
        long position = TODAY + fromNow.toSeconds() * (LENGTH - TODAY) / horizon.toSeconds();
        return Math.max(0, Math.min(LENGTH, position));
    }

    /**
     * Returns {@code expired}, {@code expiring} or {@code valid}. A certificate counts as expiring during a warning
     * period before its expiry. That period is a third of the certificate's lifetime, but at least 7 days and at most
     * 30 days. The period depends on the lifetime because a fixed 30 days would flag short-lived certificates long
     * before their renewal is due.
     */
    private static String state(CertificateValidity certificate, Duration remaining) {
        if (remaining.isNegative()) {
            return "expired";
        }
        Duration third = Duration.between(certificate.validFrom(), certificate.expiresAt())
                .dividedBy(3);
        Duration warningPeriod = Comparators.min(Comparators.max(third, MIN_WARNING_PERIOD), MAX_WARNING_PERIOD);
        return remaining.compareTo(warningPeriod) < 0 ? "expiring" : "valid";
    }
}
