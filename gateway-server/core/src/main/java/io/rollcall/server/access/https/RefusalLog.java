package io.rollcall.server.access.https;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.access.https.limits.Requester;
import io.rollcall.server.base.error.TokenBuckets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs which authenticated caller has exceeded a limit, at most once a minute. Thread-safe. */
final class RefusalLog {
    private static final Logger log = LoggerFactory.getLogger(RefusalLog.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final AtomicLong count = new AtomicLong();
    private final Bucket lines;

    RefusalLog(Ticker ticker) {
        this.lines = TokenBuckets.oncePer(INTERVAL, ticker);
    }

    void requestCompleted(Requester caller, int status) {
        if (status != HttpStatus.TOO_MANY_REQUESTS_429 || !caller.isAuthenticated()) {
            return;
        }
        long countSoFar = count.incrementAndGet();
        if (!lines.tryConsume(1)) {
            return;
        }
        log.atWarn()
                .addKeyValue("namespace", caller.soleNamespace())
                .log(
                        "Refused an HTTPS request from {} because the user or its tenant exceeded a limit"
                                + " ({} such requests refused since startup)",
                        caller.user(),
                        countSoFar);
    }
}
