package io.rollcall.server.api.health;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.cluster.Cluster;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries the gateway's startup if it has failed because etcd is unavailable. Startup calls etcd in many places, so
 * this class repeats the whole startup instead of retrying each call. A failed attempt leaves nothing open, so
 * repeating it is as safe as restarting the process. Must be used by only one thread.
 */
public final class StartupRetry {
    private static final Logger log = LoggerFactory.getLogger(StartupRetry.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(1);

    private final GatewayConfig config;
    private final Ticker ticker;
    private long nextLogAt;

    /** One attempt to start, which leaves nothing open if it fails. */
    public interface Attempt<T> {
        T start() throws IOException;
    }

    public StartupRetry(GatewayConfig config, Ticker ticker) {
        this.config = config;
        this.ticker = ticker;
        this.nextLogAt = ticker.read();
    }

    /** Blocks until an attempt succeeds, an error occurs that waiting cannot fix, or the thread is interrupted. */
    public <T> T run(Attempt<T> attempt) throws IOException {
        while (true) {
            try {
                return attempt.start();
            } catch (IOException | RuntimeException e) {
                if (!Cluster.isOutage(e)) {
                    throw e;
                }
                awaitStore(e);
            }
        }
    }

    private void awaitStore(Exception firstFailure) throws IOException {
        StartupProbes probes = new StartupProbes(config);
        try (probes) {
            pauseAfter(firstFailure);
            while (true) {
                try {
                    Cluster.checkStore(config);
                    return;
                } catch (IOException e) {
                    if (!Cluster.isOutage(e)) {
                        throw e;
                    }
                    pauseAfter(e);
                }
            }
        }
    }

    private void pauseAfter(Exception failure) throws InterruptedIOException {
        long now = ticker.read();
        if (now - nextLogAt >= 0) {
            nextLogAt = now + REMINDER_INTERVAL.toNanos();
            log.warn("waiting for etcd, without which this gateway cannot start: {}", failure.getMessage());
        }
        try {
            Thread.sleep(RETRY_DELAY.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for etcd");
        }
    }
}
