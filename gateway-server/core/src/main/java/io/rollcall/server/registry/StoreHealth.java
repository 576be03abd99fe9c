package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether changes can currently be made durable, in both the audit log and the store. Health checks, the console
 * and lease expiry consult this status. Reads and heartbeats keep working even when changes cannot be made durable.
 *
 * <p>Only the registry's writer thread updates the status. Any thread may read it.
 */
public final class StoreHealth {
    private static final Logger log = LoggerFactory.getLogger(StoreHealth.class);

    /** The store is considered unwritable while a commit has been running for longer than this many nanoseconds. */
    private static final long STALLED_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final Clock clock;
    private final Ticker ticker;
    private volatile @Nullable Failure failure;
    private volatile @Nullable Long attemptStartNanos;
    private volatile LongConsumer commitListener = _ -> {};
    private long failedAtNanos;

    /**
     * @param clock the wall clock, used only to display when a failure began
     */
    StoreHealth(Clock clock, Ticker ticker) {
        this.clock = clock;
        this.ticker = ticker;
    }

    /**
     * An ongoing failure to write changes durably. While it lasts, the gateway refuses changes.
     *
     * @param reason an explanation for the operator
     */
    public record Failure(Instant since, String reason) {}

    /** Returns whether the last write attempt succeeded and no attempt is currently stalled. */
    public boolean isWritable() {
        Long since = attemptStartNanos;
        return failure == null && (since == null || ticker.read() - since < STALLED_NANOS);
    }

    /** Returns the ongoing failure, or empty if there is none. */
    public Optional<Failure> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Returns whether enough time has passed since the last failed write to test whether the store works again. The
     * registry's writer thread uses this method to limit how often it tests the store while it has other work.
     */
    boolean isProbeDue() {
        return ticker.read() - failedAtNanos >= PROBE_INTERVAL_NANOS;
    }

    /** Sets the listener that receives the duration of each commit, successful or not, in nanoseconds. */
    public void onCommit(LongConsumer listener) {
        commitListener = listener;
    }

    void timeCommit(Runnable commit) {
        long startNanos = ticker.read();
        try {
            commit.run();
        } finally {
            commitListener.accept(ticker.read() - startNanos);
        }
    }

    void attemptStarted() {
        attemptStartNanos = ticker.read();
    }

    void succeeded() {
        attemptStartNanos = null;
        Failure previous = failure;
        if (previous != null) {
            failure = null;
            log.info(
                    "the store is accepting changes again; the outage lasted {}",
                    Duration.between(previous.since(), clock.instant()));
        }
    }

    void failed(Throwable e) {
        failedAtNanos = ticker.read();
        attemptStartNanos = null;
        if (failure == null) {
            failure = new Failure(clock.instant(), String.valueOf(e.getMessage()));
            log.error("changes cannot be stored and will be refused; reads and heartbeats continue to work", e);
        }
    }
}
