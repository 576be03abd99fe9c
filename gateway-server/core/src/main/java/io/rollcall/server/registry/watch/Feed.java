package io.rollcall.server.registry.watch;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * A registry listener that sends the changes of each namespace to its watchers. Thread-safe.
 *
 * <p>The registry's writer thread only appends changes to a {@link History} buffer and never waits for watchers.
 * Messages are sent on a thread pool, by one thread at a time per stream, and only when the stream is ready.
 */
public final class Feed implements RegistryListener, AutoCloseable {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);

    private final Map<NamespaceName, History> histories = new ConcurrentHashMap<>();
    private final HistoryShares shares;
    private final int maxEntries;
    private final long maxBytes;
    private final ToIntFunction<NamespaceName> maxWatchers;
    private final long idleNanos;
    private final WatchThreads threads;
    private final SendScheduler scheduler;

    /**
     * Creates a feed that retains the latest {@link RegistryStore#RETAINED_ENTRIES} changes of each namespace, up to
     * {@link RegistryStore#RETAINED_BYTES} bytes. A watcher receives a progress notification once neither
     * its stream nor the reply to a heartbeat has told it the namespace's revision for 15 s.
     *
     * @param maxWatchers returns the maximum number of watchers for a namespace
     */
    public Feed(ToIntFunction<NamespaceName> maxWatchers, Tenants tenants, WatchThreads threads) {
        this(
                RegistryStore.RETAINED_ENTRIES,
                RegistryStore.RETAINED_BYTES,
                maxWatchers,
                tenants,
                PROGRESS_INTERVAL,
                threads);
    }

    public Feed(
            int maxEntries,
            long maxBytes,
            ToIntFunction<NamespaceName> maxWatchers,
            Tenants tenants,
            Duration idle,
            WatchThreads threads) {
        this.maxEntries = maxEntries;
        this.maxBytes = maxBytes;
        this.maxWatchers = maxWatchers;
        this.shares = new HistoryShares(tenants, () -> histories.values().forEach(History::trim));
        this.idleNanos = idle.toNanos();
        this.threads = threads;
        this.scheduler = new SendScheduler(tenants, threads.pool());
    }

    /**
     * Enables pacing, which keeps a tenant with many watchers from flooding the network event loops with messages.
     * After the feed has spent a few milliseconds queuing one tenant's messages, it queues no more for that tenant
     * until the event loops have written them. See {@link SendScheduler}.
     *
     * @param transport returns a future that completes when the event loops have handled the messages queued so far.
     *     That future must not wait for any client (W2)
     * @param threadCpuTime returns the CPU time of the calling thread
     */
    public void paceBy(Supplier<CompletableFuture<?>> transport, Ticker threadCpuTime) {
        scheduler.paceBy(transport, threadCpuTime);
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> entries) {
        shares.charge(namespace);
        histories.put(
                namespace,
                new History(
                        namespace,
                        state,
                        entries,
                        current -> new HistorySize(maxEntries, Math.min(maxBytes, shares.maxBytes(namespace, current))),
                        () -> maxWatchers.applyAsInt(namespace),
                        new WatchThreads(scheduler.newExecutor(namespace), threads.timers(), threads.ticker())));
    }

    /** See {@link HistoryShares#update}. Should be called every few seconds. */
    public void updateShares() {
        shares.update();
    }

    /**
     * Passes the namespace's current state to its {@link History} when this gateway becomes the namespace's owner. A
     * new owner starts a new branch of revisions (like a PostgreSQL timeline). Watchers must receive the id of this
     * branch even if no change has been made on the branch yet.
     */
    @Override
    public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
        committed(namespace, state, List.of());
    }

    /** Closes the remaining watch streams of a namespace that is no longer served, and discards its history. */
    @Override
    public void end(NamespaceName namespace) {
        end(namespace, RefusedException.namespaceNotServed());
    }

    @Override
    public void endAsDamaged(NamespaceName namespace) {
        end(namespace, RefusedException.namespaceDamaged());
    }

    private void end(NamespaceName namespace, RefusedException reason) {
        History history = histories.remove(namespace);
        shares.release(namespace);
        if (history != null) {
            history.close(reason);
        }
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        History history = histories.get(namespace);
        if (history != null) { // null if the namespace has just been removed
            history.append(after, entries);
        }
    }

    /** Sends a progress notification to idle watchers. Should be called every few seconds. */
    public void notifyProgress() {
        notifyProgress(idleNanos);
    }

    /** Sends a message to every watcher. A watcher that has no pending changes receives a progress notification. */
    void notifyAllWatchers() {
        notifyProgress(Long.MIN_VALUE);
    }

    private void notifyProgress(long minIdleNanos) {
        long now = threads.ticker().read();
        histories
                .values()
                .forEach(history -> history.watchers().forEach(watcher -> watcher.notifyProgress(now, minIdleNanos)));
    }

    /** Closes all streams with {@link Refusal#SHUTTING_DOWN} and refuses new watchers. Does not block. */
    @Override
    public void close() {
        RefusedException shuttingDown =
                Refusal.SHUTTING_DOWN.because("the gateway is shutting down; resume the watch at another gateway");
        histories.values().forEach(history -> history.close(shuttingDown));
    }

    /** Returns the executor that sends messages. */
    public Executor pool() {
        return threads.pool();
    }

    /** Adds a watcher. Nothing is sent until the caller invokes {@link Watcher#wake} on the returned subscription. */
    public Subscription subscribe(NamespaceName namespace, ResumePoint from, WatchSink sink) {
        Subscription subscription = new Subscription(of(namespace), from, sink, threads.ticker());
        subscription.start();
        return subscription;
    }

    /** Returns the number of watchers of a namespace. */
    public int watchers(NamespaceName namespace) {
        History history = histories.get(namespace);
        return history == null ? 0 : history.watchers().size();
    }

    /** @throws io.rollcall.server.base.error.RefusedException if this gateway does not serve the namespace */
    History of(NamespaceName namespace) {
        History history = histories.get(namespace);
        if (history == null) {
            // The namespace has ended after the call was admitted. The next attempt learns whether that is final.
            throw Refusal.NOT_READY.because("the namespace is not served by this gateway");
        }
        return history;
    }
}
