package io.rollcall.server.api.health;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.cluster.StoreAvailability;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries the gateway's startup if it has failed because etcd is unavailable, or because gateways of an older version
 * may still use it. Startup calls etcd in many places, so this class repeats the whole startup instead of retrying each
 * call. A failed attempt leaves nothing open, so repeating it is as safe as restarting the process. Must be used by
 * only one thread.
 *
 * <p>An error that waiting cannot fix, such as a wrong password for etcd, is not retried, and the gateway exits.
 */
public final class StartupRetry {
    private static final Logger log = LoggerFactory.getLogger(StartupRetry.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(1);

    private final GatewayConfig config;
    private final Ticker ticker;
    private long nextLogAt;

    /** What an upgrade is waiting for, or an empty string if the gateway waits for etcd. */
    private volatile String upgradeStep = "";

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
                if (!isTemporary(e)) {
                    throw e;
                }
                awaitStore(e);
            }
        }
    }

    private static boolean isTemporary(Exception failure) {
        return StoreAvailability.isOutage(failure) || StoreAvailability.isUpgrade(failure);
    }

    private void awaitStore(Exception firstFailure) throws IOException {
        StartupProbes probes = new StartupProbes(
                config, () -> upgradeStep.isEmpty() ? "not ready" : "not ready: waiting for older gateways to stop");
        try (probes;
                StoreAvailability store = new StoreAvailability(config, ticker)) {
            report(firstFailure); // Whoever reads this line can rely on the probes.
            while (true) {
                pause();
                try {
                    store.check();
                    return;
                } catch (IOException e) {
                    if (!isTemporary(e)) {
                        throw e;
                    }
                    report(e);
                }
            }
        }
    }

    /** Logs each step of an upgrade at once, and repeats the reason for the wait once per minute. */
    private void report(Exception failure) {
        String step = StoreAvailability.isUpgrade(failure) ? String.valueOf(failure.getMessage()) : "";
        long now = ticker.read();
        if (now - nextLogAt >= 0 || !step.equals(upgradeStep)) {
            nextLogAt = now + REMINDER_INTERVAL.toNanos();
            if (step.isEmpty()) {
                log.warn(
                        "waiting for etcd, without which this gateway cannot start: {}",
                        StoreAvailability.describe(failure));
            } else {
                log.warn("waiting to start: {}", step);
            }
        }
        upgradeStep = step;
    }

    private static void pause() throws InterruptedIOException {
        try {
            Thread.sleep(RETRY_DELAY);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for etcd");
        }
    }
}
