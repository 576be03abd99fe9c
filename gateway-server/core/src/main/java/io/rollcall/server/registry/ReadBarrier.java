package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Delays clients' reads of one namespace while this gateway's copy of the state lags behind a shared store. This
 * prevents a client from reading a state that is older than what it has already seen (R1). A read waits until the copy
 * has reached both of these revisions:
 *
 * <ul>
 * <li>The revision of the latest write to which this gateway has sent a reply. See {@link #beforeAnswering}.
 * <li>The revision that the client claims to have seen. That revision may not exist, because the client may have
 *     invented it or a restore may have lost it. It therefore delays only that client's own read. The read stops
 *     waiting for it if a {@linkplain #verifyPositions check} finds that the store does not have it.
 * </ul>
 *
 * <p>Thread-safe. The returned futures may complete on the registry's writer thread, or on a timer thread.
 */
public final class ReadBarrier {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final NamespaceRegistry namespace;
    private final Timeout timeout;
    /**
     * The reads that are waiting for a revision, sorted by that revision. After a commit, the writer thread can
     * therefore complete the first reads and skip all that must keep waiting. This matters because all tenants share
     * that thread (I4).
     */
    private final Set<Waiter> waiters = new ConcurrentSkipListSet<>(
            Comparator.comparingLong(Waiter::revision).thenComparingLong(Waiter::number));

    private final AtomicLong waiterCount = new AtomicLong();
    /**
     * The revision of the latest write that this gateway has forwarded to the namespace's owner and then confirmed to
     * the client. This gateway may not have received that write from the store yet, so reads must wait for this
     * revision.
     */
    private final AtomicLong answeredRevision = new AtomicLong();
    /**
     * The latest revision that has been passed to the registry listeners. A watch that starts now includes this
     * revision.
     */
    private final AtomicLong appliedRevision;

    /** Limits how long a call waits for this gateway to catch up. */
    @FunctionalInterface
    interface Timeout {
        Timeout THREE_SECONDS = wait -> {
            wait.orTimeout(3, TimeUnit.SECONDS);
        };

        /** Arranges for the future to fail if it does not complete in time. */
        void limit(CompletableFuture<?> wait);
    }

    /** Reads a namespace's latest revision from the store, with a linearizable read. */
    @FunctionalInterface
    public interface StoredRevision {
        long read() throws IOException;
    }

    /**
     * A read that is waiting for this gateway to reach a revision.
     *
     * @param isUnverified whether the revision came from a client, and therefore may not exist
     */
    private record Waiter(long revision, long number, boolean isUnverified, CompletableFuture<NamespaceState> state) {}

    ReadBarrier(NamespaceRegistry namespace, long revision, Timeout timeout) {
        this.namespace = namespace;
        this.appliedRevision = new AtomicLong(revision);
        this.timeout = timeout;
    }

    /**
     * Returns the state for a read, after waiting for this gateway to catch up if necessary. Canceling the future ends
     * the wait.
     *
     * @param seenRevision the highest revision of this registry that the caller claims to have seen, or 0
     * @return a future that fails with {@link Refusal#GATEWAY_BEHIND} if this gateway does not catch up in time
     */
    public CompletableFuture<NamespaceState> read(long seenRevision) {
        long answered = answeredRevision.get();
        long required = Math.max(seenRevision, answered);
        return hasReached(required)
                ? CompletableFuture.completedFuture(namespace.state())
                : await(required, seenRevision > answered, () -> refusal(Refusal.GATEWAY_BEHIND, required));
    }

    /** Returns whether this gateway's copy of the state includes every write to which this gateway has sent a reply. */
    public boolean hasAnsweredWrites() {
        return hasReached(answeredRevision.get());
    }

    /**
     * Returns the state immediately, for a caller that cannot wait for this gateway to catch up.
     *
     * @throws RefusedException if this gateway has confirmed a write to a client, but its own state does not include
     *     that write yet
     */
    public NamespaceState readNow() {
        long answered = answeredRevision.get();
        if (!hasReached(answered)) {
            throw refusal(Refusal.GATEWAY_BEHIND, answered);
        }
        return namespace.state();
    }

    /**
     * Waits for a revision that the namespace's owner has reported.
     *
     * @return a future that fails with {@link Refusal#NOT_OWNER} if this gateway does not catch up in time
     */
    public CompletableFuture<NamespaceState> catchUp(long ownerRevision) {
        return hasReached(ownerRevision)
                ? CompletableFuture.completedFuture(namespace.state())
                : await(ownerRevision, false, () -> refusal(Refusal.NOT_OWNER, ownerRevision));
    }

    /**
     * Returns a future that completes when this gateway may relay the owner's reply to a forwarded write. Normally,
     * this gateway first receives the write from the store, so that later reads include it. If that takes too long, the
     * reply is relayed anyway, because the write is durable. All reads of the namespace then wait for its revision.
     *
     * @return a future with whether this gateway has caught up. The future never fails
     */
    public CompletableFuture<Boolean> beforeAnswering(long ownerRevision) {
        return catchUp(ownerRevision).handle((_, timedOut) -> {
            answeredRevision.accumulateAndGet(ownerRevision, Math::max);
            return timedOut == null;
        });
    }

    /**
     * Finds the waiting reads whose callers claim to have seen a revision that the store does not have. Such a revision
     * was invented or was lost in a restore, so it will never arrive. This method makes those reads wait for the
     * store's latest revision instead.
     *
     * <p>This method blocks while it queries the store. One query is enough, however many reads are waiting.
     */
    public void verifyPositions(StoredRevision store) throws IOException {
        // Collect the waiting reads before querying the store. A read that arrives during the query may name a valid
        // revision that is newer than the query's result.
        List<Waiter> unverified = waiters.stream().filter(Waiter::isUnverified).toList();
        if (!unverified.isEmpty()) {
            long latest = Math.max(store.read(), answeredRevision.get());
            unverified.stream()
                    .filter(waiter -> waiter.revision() > latest)
                    .forEach(waiter -> add(latest, false, waiter.state()));
        }
    }

    /** Called after the registry listeners have been notified of a new state. */
    void applied(long revision) {
        appliedRevision.accumulateAndGet(revision, Math::max);
        completeWaiters();
    }

    /** Returns the number of pending waits, for tests. */
    int waiting() {
        return waiters.size();
    }

    private boolean hasReached(long revision) {
        return revision <= appliedRevision.get()
                || (revision > namespace.state().revision() && namespace.hasLatestState());
    }

    private CompletableFuture<NamespaceState> await(
            long revision, boolean isUnverified, Supplier<RefusedException> late) {
        CompletableFuture<NamespaceState> reached = new CompletableFuture<>();
        timeout.limit(reached);
        add(revision, isUnverified, reached);
        CompletableFuture<NamespaceState> result =
                reached.exceptionallyCompose(_ -> CompletableFuture.failedFuture(late.get()));
        result.whenComplete((_, _) -> reached.cancel(false));
        return result;
    }

    private void add(long revision, boolean isUnverified, CompletableFuture<NamespaceState> reached) {
        Waiter waiter = new Waiter(revision, waiterCount.incrementAndGet(), isUnverified, reached);
        waiters.add(waiter);
        reached.whenComplete((_, _) -> waiters.remove(waiter));
        completeWaiters(); // The revision may have been applied just before the waiter was added.
    }

    private void completeWaiters() {
        for (Waiter waiter : waiters) {
            if (waiter.revision() > appliedRevision.get()) {
                return;
            }
            waiter.state().complete(namespace.state());
        }
    }

    private static RefusedException refusal(Refusal reason, long revision) {
        return reason.because(
                        "revision " + revision + " has not reached this gateway yet; retry, or use another gateway")
                .retryAfter(RETRY_DELAY);
    }
}
