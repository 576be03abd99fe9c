package io.rollcall.xds;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The resource snapshot that all xDS clients of one namespace share. The snapshot is refreshed at most once per second,
 * which limits each stream to one update per second.
 *
 * <pre>
 *   0.0 s   a node changes, and the snapshot is refreshed immediately
 *   0.3 s   a node changes, and a refresh is scheduled for 1.0 s
 *   0.9 s   a node changes, and the scheduled refresh will include this change too
 *   1.0 s   the snapshot is refreshed; encoding it takes 0.4 s, so the next refresh waits until 5.0 s
 * </pre>
 *
 * A large namespace is refreshed less often. The refresh interval is ten times as long as it took to encode the
 * previous snapshot, but at most one minute. A namespace therefore uses no more than about a tenth of one thread's
 * time. This matters because all namespaces share the same threads. This class is thread-safe.
 */
final class SharedResources {
    static final Duration MIN_REFRESH_INTERVAL = Duration.ofSeconds(1);
    static final Duration MAX_REFRESH_INTERVAL = Duration.ofMinutes(1);
    private static final int ENCODING_TIME_MULTIPLIER = 10;

    private final BooleanSupplier hasClients;
    private final ScheduledExecutorService timers;
    private final Ticker ticker;
    private final EncodingTime encodingTime;

    // All mutable fields are guarded by this object's monitor.
    private @Nullable Resources current;
    private long refreshedAt;
    private long encodingNanosAtRefresh;
    private boolean isRefreshScheduled;
    private boolean isReleaseScheduled;

    /**
     * @param hasClients returns whether the namespace has any xDS clients
     * @param timers a scheduler whose tasks must not block
     */
    SharedResources(BooleanSupplier hasClients, ScheduledExecutorService timers, Ticker ticker) {
        this.hasClients = hasClients;
        this.timers = timers;
        this.ticker = ticker;
        this.encodingTime = new EncodingTime(ticker);
    }

    /**
     * Returns the snapshot to send now. If the snapshot is older than {@code latest}, it is refreshed first, unless the
     * previous refresh was too recent. In that case, the refresh is postponed and the old snapshot is returned.
     *
     * @param latest the latest state of the namespace
     * @param onRefreshDue runs when a postponed refresh becomes due; must not block
     */
    synchronized Resources get(NamespaceState latest, Runnable onRefreshDue) {
        Resources snapshot = current;
        if (snapshot != null) {
            if (snapshot.revision() >= latest.revision()) {
                return snapshot;
            }
            long wait = nanosUntilRefresh();
            if (wait > 0) {
                scheduleRefresh(wait, onRefreshDue);
                return snapshot;
            }
        }
        Resources refreshed = new Resources(latest, encodingTime);
        current = refreshed;
        refreshedAt = ticker.read();
        encodingNanosAtRefresh = encodingTime.nanos();
        return refreshed;
    }

    private long nanosUntilRefresh() {
        long encodingNanos = encodingTime.nanos() - encodingNanosAtRefresh;
        long interval = Math.clamp(
                ENCODING_TIME_MULTIPLIER * encodingNanos,
                MIN_REFRESH_INTERVAL.toNanos(),
                MAX_REFRESH_INTERVAL.toNanos());
        return refreshedAt + interval - ticker.read();
    }

    private void scheduleRefresh(long delayNanos, Runnable onRefreshDue) {
        if (!isRefreshScheduled) {
            isRefreshScheduled = true;
            schedule(delayNanos, () -> {
                synchronized (this) {
                    isRefreshScheduled = false;
                }
                onRefreshDue.run();
            });
        }
    }

    /**
     * Frees the snapshot of xDS resources if the namespace has no xDS clients, but not before the next refresh is due.
     * If it were freed earlier, a client could bypass the limit on refreshes by reconnecting, and make the gateway
     * encode a new snapshot each time.
     */
    synchronized void releaseIfUnused() {
        if (current == null || isReleaseScheduled || hasClients.getAsBoolean()) {
            return;
        }
        long wait = nanosUntilRefresh();
        if (wait <= 0) {
            current = null;
        } else {
            isReleaseScheduled = true;
            schedule(wait, () -> {
                synchronized (this) {
                    isReleaseScheduled = false;
                    releaseIfUnused();
                }
            });
        }
    }

    private void schedule(long delayNanos, Runnable task) {
        timers.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Returns the nodes that the current snapshot omits from its endpoint lists, each mapped to the reason for omitting
     * it.
     */
    synchronized SortedMap<NodeId, String> excludedNodes() {
        return current == null ? new TreeMap<>() : current.excludedNodes();
    }
}
