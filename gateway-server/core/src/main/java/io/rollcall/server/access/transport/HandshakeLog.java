package io.rollcall.server.access.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.access.cert.PresentedCertificate;
import io.rollcall.server.base.error.TokenBuckets;
import io.rollcall.server.base.identity.LogSubject;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs failed TLS handshakes. To keep clients from filling the disk, this class writes at most one line per second for
 * each failure reason. That line includes the number of failures that were not logged since the previous line. This
 * class is thread-safe.
 */
final class HandshakeLog {
    private static final Logger log = LoggerFactory.getLogger(HandshakeLog.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Ticker ticker;
    private final Bucket overloadLines;
    private final Map<Reason, Throttle> throttles = new ConcurrentHashMap<>();

    private record Throttle(Bucket lines, AtomicLong suppressed) {}

    HandshakeLog(Ticker ticker) {
        this.ticker = ticker;
        this.overloadLines = TokenBuckets.oncePer(Duration.ofMinutes(1), ticker);
    }

    void recordShed(String prefix, String address, long total) {
        if (overloadLines.tryConsume(1)) {
            log.warn(
                    "{}closed a connection from {}, because too many TLS handshakes are waiting ({} such connections since"
                            + " startup). If this continues and no client floods the port, give the gateway more CPU",
                    prefix,
                    address,
                    total);
        }
    }

    /** @param debugOnly whether to log the failure at debug level only */
    void record(HandshakeFailure failure, boolean debugOnly) {
        if (debugOnly) {
            write(log.atDebug(), failure, 0);
            return;
        }
        Throttle throttle = throttles.computeIfAbsent(
                failure.reason(), _ -> new Throttle(TokenBuckets.oncePer(INTERVAL, ticker), new AtomicLong()));
        if (throttle.lines.tryConsume(1)) {
            write(log.atInfo(), failure, throttle.suppressed.getAndSet(0));
        } else {
            throttle.suppressed.incrementAndGet();
        }
    }

    private static void write(LoggingEventBuilder entry, HandshakeFailure failure, long suppressed) {
        LogSubject claimed = Optional.ofNullable(failure.certificate())
                .<LogSubject>map(PresentedCertificate::claimedCaller)
                .orElse(LogSubject.UNKNOWN);
        claimed.addTo(entry)
                .addKeyValue("reason", failure.reason().label())
                .log(() -> "TLS handshake failed: " + format(failure, suppressed));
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
