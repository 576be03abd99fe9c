package io.rollcall.https;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.https.limits.Caller;
import java.time.Duration;
import org.eclipse.jetty.http.HttpStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs which authenticated caller has exceeded a limit, at most once a minute. Thread-safe. */
final class RefusalLog {
    private static final Logger log = LoggerFactory.getLogger(RefusalLog.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Ticker ticker;
    private long count;
    private long nextLogTime;

    RefusalLog(Ticker ticker) {
        this.ticker = ticker;
        this.nextLogTime = ticker.read();
    }

    void requestCompleted(Caller caller, int status) {
        if (status != HttpStatus.TOO_MANY_REQUESTS_429 || !caller.isAuthenticated()) {
            return;
        }
        long countSoFar;
        synchronized (this) {
            countSoFar = ++count;
            long now = ticker.read();
            if (now - nextLogTime < 0) {
                return;
            }
            nextLogTime = now + INTERVAL.toNanos();
        }
        log.warn(
                "Refused an HTTPS request from {} because the user or the namespace exceeded a limit"
                        + " ({} such requests refused since startup)",
                caller.user(),
                countSoFar);
    }
}
