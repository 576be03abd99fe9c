package io.rollcall.server.registry.watch;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.rollcall.server.base.error.TokenBuckets;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.SessionEnd;
import java.time.Duration;
import java.util.List;

/**
 * Decides when a namespace's changes are flushed to its watchers (W3). Each flush sends one message per watcher, and a
 * message costs far more CPU time than an additional change within it. After a flush, further changes are therefore
 * collected for one millisecond per watcher. For example, with 1,000 watchers:
 *
 * <pre>
 *   0.0 s   a node changes after a quiet period, and the change is flushed at once
 *   0.3 s   a node changes, and the change waits
 *   0.6 s   another node changes, and that change waits too
 *   1.0 s   both are flushed in one message
 *   1.2 s   the leader changes, which is flushed at once, together with any changes that wait
 * </pre>
 *
 * <p>Batching never causes a resync. It delays neither reads, nor the start of a watch, nor the notice that the
 * gateway's state may be outdated (R2).
 *
 * <p>Not thread-safe.
 */
final class Batching {
    /** If a namespace has at most this many watchers, each change is sent immediately, without batching. */
    static final int MAX_UNBATCHED_WATCHERS = 32;

    private static final Duration INTERVAL_PER_WATCHER = Duration.ofMillis(1);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(5);

    // A change of the leader or of the bootstrap state is urgent, so it is sent to the watchers without waiting for the
    // batch. These constants limit the rate of urgent flushes. Without a limit, a cluster whose leader keeps changing
    // would effectively turn batching off.
    private static final int URGENT_BURST = 5;
    private static final Duration URGENT_REFILL = Duration.ofSeconds(2);

    private final Ticker ticker;
    private final Bucket urgentFlushes;
    private long flushedAt;
    private HistorySize waiting = HistorySize.ZERO;
    private HistorySize largestBatch = HistorySize.ZERO;

    Batching(Ticker ticker) {
        this.ticker = ticker;
        this.urgentFlushes = TokenBuckets.of(URGENT_BURST, 1, URGENT_REFILL, ticker);
        this.flushedAt = ticker.read() - MAX_INTERVAL.toNanos();
    }

    /**
     * Adds the changes of a commit to the current batch.
     *
     * @param retained the maximum number and size of the changes that the namespace's {@link History} keeps
     * @return the time in nanoseconds after which the caller must {@link #flush}, or 0 if it must do so now
     */
    long add(List<LogEntry> entries, int watchers, HistorySize retained) {
        long delay = flushedAt + intervalNanos(watchers) - ticker.read();
        if (delay <= 0) {
            largestBatch = waiting;
            return 0;
        }
        HistorySize batch = waiting.plus(HistorySize.of(entries));
        if (entries.stream().anyMatch(Batching::isRevocation)
                || batch.reachesHalfOf(retained)
                || (entries.stream().anyMatch(Batching::isUrgent) && urgentFlushes.tryConsume(1))) {
            return 0;
        }
        waiting = batch;
        largestBatch = largestBatch.max(batch);
        return delay;
    }

    boolean hasWaitingChanges() {
        return waiting.entries() > 0;
    }

    /** Records that the waiting changes are being sent to the watchers, which starts the next batching interval. */
    void flush() {
        flushedAt = ticker.read();
        waiting = HistorySize.ZERO;
    }

    /**
     * Returns the extra capacity that the {@link History} needs, in addition to its normal limit, for changes that have
     * not been sent to the watchers yet. Without this capacity, a large commit could push those unsent changes out of
     * the history, and every watcher would need a new snapshot. The result is always less than half of the normal
     * limit.
     */
    HistorySize headroom() {
        return largestBatch;
    }

    private static long intervalNanos(int watchers) {
        return watchers <= MAX_UNBATCHED_WATCHERS
                ? 0
                : Math.min(watchers * INTERVAL_PER_WATCHER.toNanos(), MAX_INTERVAL.toNanos());
    }

    private static boolean isRevocation(LogEntry entry) {
        return entry.change()
                .ended()
                .filter(end -> end.reason() == SessionEnd.Reason.REVOKED)
                .isPresent();
    }

    private static boolean isUrgent(LogEntry entry) {
        return entry.change().nodeId().isEmpty();
    }
}
