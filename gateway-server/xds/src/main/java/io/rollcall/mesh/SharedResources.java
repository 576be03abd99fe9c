package io.rollcall.mesh;

import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceState;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The resources that all clients of one namespace are sent. They are renewed at most once a second, so each stream is
 * sent at most one change of them a second.
 *
 * <pre>
 *   change at 0.0 s   renewed at once
 *          at 0.3 s   due at 1.0 s
 *          at 0.9 s   with it
 *          at 1.0 s   renewed; the encoding takes 0.4 s, so the next renewal is due at 5.0 s
 * </pre>
 *
 * A large namespace is renewed less often, so that its encoding takes about a tenth of a thread's time: other namespaces
 * need the same threads. Thread-safe.
 */
final class SharedResources {
    static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(1);
    static final Duration LONGEST_INTERVAL = Duration.ofMinutes(1);
    private static final int INTERVAL_PER_ENCODING = 10;

    private final BooleanSupplier isUsed;
    private final ScheduledExecutorService timers;
    private final LongSupplier clock;
    private final EncodingTime encoding;

    private @Nullable Resources current; // guarded by this, like what follows
    private long renewedAt;
    private long encodedBefore;
    private boolean isRenewalDue;
    private boolean isReleaseDue;

    /**
     * @param isUsed whether there are clients
     * @param timers their tasks must return at once
     * @param clock the monotonic clock, in nanoseconds
     */
    SharedResources(BooleanSupplier isUsed, ScheduledExecutorService timers, LongSupplier clock) {
        this.isUsed = isUsed;
        this.timers = timers;
        this.clock = clock;
        this.encoding = new EncodingTime(clock);
    }

    /**
     * Returns the resources to send now.
     *
     * @param latest the namespace's state
     * @param later is run when newer resources may be had; never waits
     */
    synchronized Resources get(NamespaceState latest, Runnable later) {
        Resources known = current;
        if (known != null) {
            if (known.revision() >= latest.revision()) {
                return known;
            }
            long wait = nanosToRenewal();
            if (wait > 0) {
                renewLater(wait, later);
                return known;
            }
        }
        Resources renewed = new Resources(latest, encoding);
        current = renewed;
        renewedAt = clock.getAsLong();
        encodedBefore = encoding.nanos();
        return renewed;
    }

    private long nanosToRenewal() {
        long encoded = encoding.nanos() - encodedBefore;
        long interval = Math.min(
                Math.max(INTERVAL_PER_ENCODING * encoded, SHORTEST_INTERVAL.toNanos()), LONGEST_INTERVAL.toNanos());
        return renewedAt + interval - clock.getAsLong();
    }

    private void renewLater(long afterNanos, Runnable later) {
        if (!isRenewalDue) {
            isRenewalDue = true;
            schedule(afterNanos, () -> {
                synchronized (this) {
                    isRenewalDue = false;
                }
                later.run();
            });
        }
    }

    /**
     * Drops the resources if there are no clients, as soon as they may be renewed: clients that come and go must not
     * cause more encodings than others.
     */
    synchronized void releaseIfUnused() {
        if (current == null || isReleaseDue || isUsed.getAsBoolean()) {
            return;
        }
        long wait = nanosToRenewal();
        if (wait <= 0) {
            current = null;
        } else {
            isReleaseDue = true;
            schedule(wait, () -> {
                synchronized (this) {
                    isReleaseDue = false;
                    releaseIfUnused();
                }
            });
        }
    }

    private void schedule(long afterNanos, Runnable task) {
        var unused = timers.schedule(task, afterNanos, TimeUnit.NANOSECONDS);
    }

    /** Returns the nodes that clients are not told of, and why. */
    synchronized SortedMap<NodeId, String> leftOut() {
        return current == null ? new TreeMap<>() : current.leftOut();
    }
}
