package io.rollcall.server.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.auth.cert.HandshakeFailure;
import io.rollcall.server.auth.cert.HandshakeFailure.Reason;
import io.rollcall.server.auth.cert.PresentedCertificate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs failed TLS handshakes. To keep clients from filling the disk, this class writes at most one line per second for
 * each failure reason. That line includes the number of failures that were not logged since the previous line. This
 * class is thread-safe.
 */
final class HandshakeLog {
    private static final Logger log = LoggerFactory.getLogger(HandshakeLog.class);
    private static final long WINDOW_NANOS = Duration.ofSeconds(1).toNanos();

    private final Ticker ticker;
    private final Map<Reason, Window> windows = new ConcurrentHashMap<>();

    private static final class Window {
        private boolean hasLogged;
        private long lastLoggedNanos;
        private long suppressed;
    }

    HandshakeLog(Ticker ticker) {
        this.ticker = ticker;
    }

    /** @param debugOnly whether to log the failure at debug level only */
    void record(HandshakeFailure failure, boolean debugOnly) {
        if (debugOnly) {
            log.debug("TLS handshake failed: {}", format(failure, 0));
            return;
        }
        Window window = windows.computeIfAbsent(failure.reason(), reason -> new Window());
        long suppressed;
        synchronized (window) {
            long now = ticker.read();
            if (window.hasLogged && now - window.lastLoggedNanos < WINDOW_NANOS) {
                window.suppressed++;
                return;
            }
            window.hasLogged = true;
            window.lastLoggedNanos = now;
            suppressed = window.suppressed;
            window.suppressed = 0;
        }
        log.info("TLS handshake failed: {}", format(failure, suppressed));
    }

    private static String format(HandshakeFailure failure, long suppressed) {
        return failure.reason().label()
                + " from " + failure.address()
                + ": " + failure.detail()
                + describe(failure.certificate())
                + (suppressed == 0 ? "" : " (" + suppressed + " similar failures suppressed)");
    }

    private static String describe(@Nullable PresentedCertificate certificate) {
        return certificate == null
                ? ""
                : "; certificate subject '" + certificate.subject() + "', issuer '" + certificate.issuer()
                        + "', serial " + certificate.serial()
                        + (certificate.claimedId().isEmpty() ? "" : ", claimed identity " + certificate.claimedId());
    }
}
