package io.rollcall.server.registry.watch;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ring buffer of a namespace's latest changes, from which watchers catch up. All watchers share the buffer, and each
 * keeps only a cursor: the last revision that it has received. For example, a buffer with a capacity of 4 holds
 * revisions 6 to 9, and has dropped (compacted) the earlier ones:
 *
 * <pre>
 *   a watcher at revision 9   is up to date
 *   a watcher at revision 6   receives revisions 7, 8 and 9
 *   a watcher at revision 4   must resync (start again from a snapshot), because revision 5 was dropped
 * </pre>
 *
 * <p>Both the number of changes and their total size are bounded. The oldest changes are dropped first.
 *
 * <p>The registry's writer thread calls {@link #append}, which copies a commit's changes into the ring.
 * {@link Batching} then decides when the watchers are woken to send those changes. To wake them, a single task is
 * submitted to the thread pool, and that task submits one sending task per {@value #GROUP_SIZE} watchers. The changes
 * can be read from the ring even before this wake-up, so a new watcher, for example, always receives the latest change
 * (R1).
 *
 * <p>Any thread may read the history. The namespace state and the ring are updated atomically, so a watcher cannot miss
 * a change when switching from a snapshot to the later changes.
 */
final class History {
    private static final Logger log = LoggerFactory.getLogger(History.class);

    private static final int GROUP_SIZE = 32;
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);

    private final NamespaceName namespace;
    private final WatchThreads threads;
    private final IntSupplier maxWatchers;
    private final Function<NamespaceState, HistorySize> maxSize;
    private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isWakeScheduled = new AtomicBoolean();

    private NamespaceState state; // guarded by this, as are the following fields
    private ChangeRing ring;
    private final Batching batching;
    private OptionalLong flushDeadline = OptionalLong.empty();
    private @Nullable RefusedException closeReason;

    /**
     * @param entries the most recent changes; the last one has the revision of {@code state}
     * @param maxSize returns how many changes to retain for a state
     */
    History(
            NamespaceName namespace,
            NamespaceState state,
            List<LogEntry> entries,
            Function<NamespaceState, HistorySize> maxSize,
            IntSupplier maxWatchers,
            WatchThreads threads) {
        this.namespace = namespace;
        this.state = state;
        this.ring = new ChangeRing(state.revision() - entries.size());
        this.batching = new Batching(threads.ticker());
        this.maxSize = maxSize;
        this.maxWatchers = maxWatchers;
        this.threads = threads;
        entries.forEach(ring::add);
        trim();
    }

    void append(NamespaceState after, List<LogEntry> entries) {
        if (record(after, entries)) {
            scheduleWakeAll();
        }
    }

    /** Adds a commit, and returns whether the watchers must be woken now. */
    private synchronized boolean record(NamespaceState after, List<LogEntry> entries) {
        retain(entries);
        state = after;
        if (ring.lastRevision() != after.revision()) {
            // The new state's revision differs from that of the last change in the ring, so some changes are missing.
            // This happens, for example, when a namespace was erased. No watcher can catch up across that gap, so start
            // an empty ring, which makes all watchers start again from a snapshot.
            ring = new ChangeRing(after.revision());
            batching.flush();
            return true;
        }
        long delay = batching.add(entries, watchers.size(), maxSize.apply(after));
        trim();
        if (delay == 0) {
            batching.flush();
        } else {
            scheduleFlush(delay);
        }
        return delay == 0;
    }

    private void retain(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            long expected = ring.lastRevision() + 1;
            if (entry.revision() != expected) {
                log.atError()
                        .addKeyValue("namespace", namespace)
                        .log(
                                "the watch history received revision {} but expected {}; all watchers must resync",
                                entry.revision(),
                                expected);
                return;
            }
            ring.add(entry);
        }
    }

    /** Drops the oldest changes until the remaining ones are within the history's limits. */
    synchronized void trim() {
        ring.trimTo(maxSize.apply(state).plus(batching.headroom()));
    }

    /**
     * Schedules the unsent changes to be flushed to the watchers after the given delay. If a flush is already
     * scheduled, the earlier of the two times applies. The new time can be the earlier one if watchers have
     * disconnected, because the delay is shorter with fewer watchers.
     */
    private void scheduleFlush(long delayNanos) {
        long deadline = threads.ticker().read() + delayNanos;
        if (flushDeadline.isEmpty() || deadline - flushDeadline.getAsLong() < 0) {
            threads.timers().schedule(() -> flushDueBatch(deadline), delayNanos, TimeUnit.NANOSECONDS);
            flushDeadline = OptionalLong.of(deadline);
        }
    }

    private synchronized void flushDueBatch(long deadline) {
        if (!flushDeadline.equals(OptionalLong.of(deadline))) {
            return; // An earlier flush has replaced this one.
        }
        flushDeadline = OptionalLong.empty();
        if (batching.hasWaitingChanges()) {
            batching.flush();
            scheduleWakeAll();
        }
    }

    private void scheduleWakeAll() {
        // It is safe to skip the task if there are no watchers. A watcher that is added after this check is woken by
        // the code that created it, and then finds the change in the history.
        if (!watchers.isEmpty() && isWakeScheduled.compareAndSet(false, true)) {
            pool().execute(this::wakeAll);
        }
    }

    NamespaceName namespace() {
        return namespace;
    }

    Executor pool() {
        return threads.pool();
    }

    /**
     * Sends pending messages to all watchers, with one pool task per group of watchers. A separate task for each
     * watcher would take about as long to schedule as to run.
     */
    private void wakeAll() {
        isWakeScheduled.set(false); // reset before the loop, so that a concurrent append schedules this method again
        List<Watcher> group = new ArrayList<>(GROUP_SIZE);
        for (Watcher watcher : watchers) {
            if (watcher.signal()) {
                group.add(watcher);
            }
            if (group.size() == GROUP_SIZE) {
                run(group);
                group = new ArrayList<>(GROUP_SIZE);
            }
        }
        run(group);
    }

    private void run(List<Watcher> group) {
        if (!group.isEmpty()) {
            pool().execute(() -> group.forEach(this::runOne));
        }
    }

    private void runOne(Watcher watcher) {
        // Catch everything, so that the remaining watchers of the group still run.
        CatchAll.failureOf(watcher::run)
                .ifPresent(e -> log.atError()
                        .addKeyValue("namespace", namespace)
                        .setCause(e)
                        .log("failed to send to a watcher"));
    }

    /** Returns the namespace's state as of the latest change in the history. */
    synchronized NamespaceState state() {
        return state;
    }

    /**
     * Returns the changes after {@code revision}, oldest first.
     *
     * @return a list of up to {@code limit} changes, which is empty if {@code revision} is the latest revision. The
     *     Optional itself is empty if the requested changes are no longer retained.
     */
    synchronized Optional<List<LogEntry>> after(long revision, int limit) {
        return retainsChangesAfter(revision) ? Optional.of(ring.after(revision, limit)) : Optional.empty();
    }

    /** Returns whether all changes after the given revision are still retained. */
    synchronized boolean retainsChangesAfter(long revision) {
        return revision >= ring.compactedRevision();
    }

    /**
     * @throws io.rollcall.server.base.error.RefusedException if the namespace has reached its limit of watchers, or the
     *     history is closed
     */
    synchronized void admit(Watcher watcher) {
        if (closeReason != null) {
            throw closeReason;
        }
        if (watchers.size() >= maxWatchers.getAsInt()) {
            throw Refusal.TOO_MANY_WATCHERS
                    .because("this namespace already has " + watchers.size() + " open watches (limit: "
                            + maxWatchers.getAsInt() + ", derived from quota-connections)")
                    .retryAfter(RETRY_WHEN_FULL);
        }
        watchers.add(watcher);
    }

    void release(Watcher watcher) {
        watchers.remove(watcher);
    }

    Set<Watcher> watchers() {
        return watchers;
    }

    /** Closes all streams with the given refusal, and refuses new watchers. */
    void close(RefusedException refusal) {
        synchronized (this) {
            closeReason = refusal;
        }
        watchers.forEach(watcher -> watcher.stop(refusal));
    }
}
