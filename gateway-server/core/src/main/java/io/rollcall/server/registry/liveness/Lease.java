package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Session;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The lease of one node session (one registration of a node). It consists of the time of the last renewal and one of
 * three states:
 *
 * <ul>
 *   <li><b>Running:</b> heartbeats renew the lease.
 *   <li><b>Sealed:</b> the lease has timed out, and its expiry is being committed to the store. Heartbeats wait for the
 *       outcome of that commit, and renew the lease only if the commit fails.
 *   <li><b>Ended:</b> the lease can never be renewed again.
 * </ul>
 *
 * <pre>
 *   transition          method   cause
 *   running → sealed    sealIf   the periodic lease check (LeaseSweeper) found that the lease has timed out
 *   sealed  → running   unseal   the expiry could not be committed
 *   sealed  → ended     end      the expiry was committed, or the session was removed or replaced
 *   running → ended     end      the session was removed or replaced
 * </pre>
 *
 * <p>The sealed state ensures that no heartbeat is acknowledged after a committed expiry (T2), and that a node never
 * learns of an expiry that has not been committed (D2).
 *
 * <p>This class is thread-safe. The renewal time and the state are packed into one {@code long}. The state takes the
 * two lowest bits, so times have a resolution of 4 ns. {@link #renew} and {@link #sealIf} both update that value with
 * compare-and-set, so if a late heartbeat races with an expiry, exactly one of the two succeeds. This object's monitor
 * guards the queue of waiting heartbeats and is held only briefly; {@link #renew} never acquires it.
 */
final class Lease implements RenewableSession {
    private static final long ENDED = 1;
    private static final long SEALED = 2;
    private static final long STATE_MASK = ENDED | SEALED;

    /** The bit of {@code suspectedRenewal} that is set while the node is marked as suspected in the registry. */
    private static final long SUSPECTED = 1;

    /**
     * The maximum number of heartbeats that can wait while the lease's expiry is being committed. A client sends one
     * heartbeat at a time, but several can accumulate because the client retries whenever a call times out.
     */
    static final int MAX_WAITERS = 8;

    private static final AtomicLongFieldUpdater<Lease> LAST_RENEWAL =
            AtomicLongFieldUpdater.newUpdater(Lease.class, "lastRenewal");

    private static final AtomicLongFieldUpdater<Lease> SUSPECTED_RENEWAL =
            AtomicLongFieldUpdater.newUpdater(Lease.class, "suspectedRenewal");

    private final Session session;
    private final Set<Lease> disconnected;
    /**
     * The time of the last renewal, with the {@link #ENDED} and {@link #SEALED} flags in its two lowest bits. Updated
     * through {@link #LAST_RENEWAL}, which avoids allocating an AtomicLong for every lease.
     */
    private volatile long lastRenewal;

    private volatile long endedAt;

    /**
     * The heartbeat interval and node timeout that are committed in the registry. The {@link LeaseSweeper} enforces
     * these values.
     */
    private volatile LeaseTiming timing;

    /**
     * The heartbeat interval and node timeout that the gateway sends to the node in its replies to heartbeats. These
     * values differ from {@link #timing} only while a setting is being changed, and never exceed the values in
     * {@link #timing}. See {@link LeaseRules#adjust}.
     */
    private volatile LeaseTiming announcedTiming;

    /** The time of the last renewal before {@link #announcedTiming} last changed. Used only by the sweeper's thread. */
    private long renewalBeforeAnnouncement;
    /**
     * A copy of the last renewal time, taken when the {@link LeaseSweeper} decided to mark the node as suspected. If
     * the current renewal time differs from this copy, a heartbeat has arrived since then. The lowest bit holds the
     * {@link #SUSPECTED} flag, which the registry's writer thread sets. Updated through {@link #SUSPECTED_RENEWAL}.
     */
    private volatile long suspectedRenewal;

    private volatile boolean awaitsFirstHeartbeat;
    private volatile long reconnectingSince;

    private volatile @Nullable BrokenStream brokenStream;
    /**
     * The heartbeats that arrived while the lease's expiry was being committed and that are waiting for the result,
     * oldest first. Null if there are none. Guarded by {@code this}.
     */
    private @Nullable Deque<Waiter> waiters;

    /**
     * @param now the initial renewal time, as a {@link Ticker} time
     * @param disconnected the set to which this lease adds itself when its heartbeat stream breaks
     */
    Lease(Session session, long now, LeaseTiming timing, Set<Lease> disconnected) {
        this.disconnected = disconnected;
        this.timing = timing;
        this.announcedTiming = timing;
        this.session = session;
        this.lastRenewal = now & ~STATE_MASK;
        this.suspectedRenewal = now & ~STATE_MASK;
        this.renewalBeforeAnnouncement = now & ~STATE_MASK;
    }

    /** The result of a heartbeat. */
    enum RenewResult {
        /** The lease was renewed. */
        RENEWED,
        /**
         * The lease is sealed (its expiry is being committed), so the outcome is not known yet. See
         * {@link #renewAsync}.
         */
        PENDING,
        /** The lease has expired, or its session was removed or replaced. The lease can never be renewed. */
        EXPIRED
    }

    /**
     * A heartbeat that arrived while the lease's expiry was being committed, and waits for the outcome of that commit.
     */
    private record Waiter(long receivedAt, CompletableFuture<Boolean> renewed) {}

    /**
     * A heartbeat stream that closed while its session was still registered.
     *
     * @param lastHeartbeat the time of the last heartbeat on the stream
     * @param at the time at which the stream closed, on the monotonic clock
     * @param followsPause see {@link RenewableSession#recordBrokenStream}
     */
    record BrokenStream(long lastHeartbeat, long at, boolean followsPause) {}

    Session session() {
        return session;
    }

    LeaseTiming timing() {
        return timing;
    }

    void setTiming(LeaseTiming committed) {
        timing = committed;
    }

    @Override
    public LeaseTiming announcedTiming() {
        return announcedTiming;
    }

    /**
     * Sets the heartbeat interval and node timeout that the gateway sends in its replies to heartbeats from now on.
     * Returns the time of the last renewal for which the node may still have been sent the previous values.
     */
    long announce(LeaseTiming next) {
        if (!next.equals(announcedTiming)) {
            announcedTiming = next;
            // Read the renewal time after setting the new timing. A heartbeat does the opposite: it renews the lease
            // first, and then reads the timing. Any renewal after the one read here is therefore certain to be
            // acknowledged with the new timing.
            renewalBeforeAnnouncement = lastRenewal();
        }
        return renewalBeforeAnnouncement;
    }

    boolean hasEnded() {
        return (lastRenewal & ENDED) != 0;
    }

    /** Returns whether the lease can be renewed, which means that it has not ended and no expiry is being committed. */
    boolean isRunning() {
        return (lastRenewal & STATE_MASK) == 0;
    }

    boolean isSealed() {
        return (lastRenewal & STATE_MASK) == SEALED;
    }

    /** Sets whether the node is suspected. Called after the status change has been committed. */
    void setSuspected(boolean isSuspectedNow) {
        SUSPECTED_RENEWAL.updateAndGet(this, value -> isSuspectedNow ? value | SUSPECTED : value & ~SUSPECTED);
    }

    boolean isSuspected() {
        return (suspectedRenewal & SUSPECTED) != 0;
    }

    /**
     * Records that the node may have lost its connection, and may need time to reconnect. This is the case after this
     * gateway has restarted or taken over the namespace, and after another gateway has become unavailable. The node's
     * next heartbeat clears this mark.
     */
    void markReconnecting(long now) {
        if (!awaitsFirstHeartbeat) {
            reconnectingSince = now;
        }
        awaitsFirstHeartbeat = true;
    }

    /** Returns the {@link Ticker} time since which the node is known to have no heartbeat stream. */
    OptionalLong withoutStreamSince() {
        BrokenStream broken = brokenStream();
        if (broken != null) {
            return OptionalLong.of(broken.at());
        }
        return awaitsFirstHeartbeat ? OptionalLong.of(reconnectingSince) : OptionalLong.empty();
    }

    /** Returns whether the lease has not been renewed since {@link #markReconnecting}. */
    boolean awaitsFirstHeartbeat() {
        return awaitsFirstHeartbeat;
    }

    /** Returns the time at which the expiry or removal was committed. Valid only after {@link #end}. */
    long endedAt() {
        return endedAt;
    }

    /** Returns the {@link Ticker} time of the last renewal, even if the lease is sealed or has ended. */
    long lastRenewal() {
        return lastRenewal & ~STATE_MASK;
    }

    /** Renews the lease, unless it has ended or its expiry is being committed. */
    RenewResult renew(long now) {
        RenewResult result = advanceRenewalTime(now);
        // While awaitsFirstHeartbeat is set, the sweeper gives the node extra time to reconnect. Clear the flag only
        // after the renewal, because the sweeper could expire the lease if it saw the old renewal time without the
        // flag. Testing the flag first saves a volatile write on each heartbeat.
        if (awaitsFirstHeartbeat) {
            awaitsFirstHeartbeat = false;
        }
        return result;
    }

    private RenewResult advanceRenewalTime(long now) {
        long current = lastRenewal;
        while ((current & STATE_MASK) == 0) {
            // Never move the renewal time backward. It can be later than "now" if another thread recorded a newer
            // heartbeat, or if the lease was extended when this gateway became the namespace's owner.
            if (now - current <= 0) {
                markRenewedSinceSuspected(current);
                return RenewResult.RENEWED;
            }
            if (LAST_RENEWAL.compareAndSet(this, current, now & ~STATE_MASK)) {
                return RenewResult.RENEWED;
            }
            current = lastRenewal;
        }
        return (current & ENDED) == 0 ? RenewResult.PENDING : RenewResult.EXPIRED;
    }

    /**
     * Records a heartbeat that did not advance the renewal time. {@link #wasRenewedSinceSuspected} detects heartbeats
     * by comparing the renewal time with the copy saved in {@code suspectedRenewal}, and would miss this heartbeat.
     * This method therefore moves the saved copy back by 4 ns, so that the two times differ.
     */
    private void markRenewedSinceSuspected(long last) {
        SUSPECTED_RENEWAL.updateAndGet(this, value -> (value & ~SUSPECTED) == last ? value - (STATE_MASK + 1) : value);
    }

    /**
     * Renews the lease, and returns a future that completes with whether the renewal succeeded. If the lease is sealed,
     * the future completes later, on the thread that ends or unseals the lease. If more than {@value #MAX_WAITERS}
     * heartbeats are waiting, the oldest is refused.
     */
    CompletableFuture<Boolean> renewAsync(long now) {
        CompletableFuture<Boolean> renewed = new CompletableFuture<>();
        Waiter dropped = null;
        synchronized (this) {
            RenewResult result = renew(now);
            if (result != RenewResult.PENDING) {
                renewed.complete(result == RenewResult.RENEWED);
            } else {
                Deque<Waiter> queue = waiters == null ? new ArrayDeque<>(1) : waiters;
                queue.add(new Waiter(now, renewed));
                dropped = queue.size() > MAX_WAITERS ? queue.remove() : null;
                waiters = queue;
            }
        }
        if (dropped != null) {
            dropped.renewed()
                    .completeExceptionally(
                            Refusal.STORE_UNAVAILABLE.because(
                                    "the lease has timed out, and the gateway is still committing the expiry; send the heartbeat again"));
        }
        return renewed;
    }

    /**
     * Returns the nanoseconds since the last heartbeat, even if the lease is sealed or has ended. The result includes
     * time during which the gateway was paused, so use it only for display and not to decide on expiry.
     */
    long heartbeatAge(long now) {
        return Math.max(0, now - lastRenewal());
    }

    /**
     * Seals the lease if it is running and its last renewal time matches the predicate. Sealing blocks renewals while
     * the lease's expiry is being committed. Returns whether this call sealed the lease.
     */
    boolean sealIf(LongPredicate isOverdue) {
        long current = lastRenewal;
        while ((current & STATE_MASK) == 0) {
            if (!isOverdue.test(current)) {
                return false;
            }
            if (LAST_RENEWAL.compareAndSet(this, current, current | SEALED)) {
                return true;
            }
            // The lease was renewed or ended concurrently, so evaluate the new value.
            current = lastRenewal;
        }
        return false;
    }

    /**
     * Makes a sealed lease renewable again after its expiry failed to commit. Any heartbeats that were waiting for that
     * commit now count as renewals. Does nothing if the lease is not sealed.
     */
    void unseal() {
        List<Waiter> pending;
        synchronized (this) {
            long sealed = lastRenewal;
            if ((sealed & STATE_MASK) != SEALED) {
                return;
            }
            long last = sealed & ~STATE_MASK;
            pending = drainWaiters();
            for (Waiter waiter : pending) {
                last = waiter.receivedAt() - last > 0 ? waiter.receivedAt() & ~STATE_MASK : last;
            }
            lastRenewal = last; // safe: a sealed lease is modified only while holding this object's monitor
        }
        pending.forEach(waiter -> waiter.renewed().complete(true));
    }

    /**
     * Ends the lease once its expiry or the removal of its session has been committed. The futures of waiting
     * heartbeats complete with {@code false} (not renewed).
     */
    void end(long now) {
        List<Waiter> pending;
        synchronized (this) {
            endedAt = now;
            LAST_RENEWAL.getAndUpdate(this, value -> (value & ~STATE_MASK) | ENDED);
            pending = drainWaiters();
        }
        pending.forEach(waiter -> waiter.renewed().complete(false));
    }

    private List<Waiter> drainWaiters() {
        Deque<Waiter> pending = waiters;
        waiters = null;
        return pending == null ? List.of() : List.copyOf(pending);
    }

    /**
     * Returns whether the last renewal time matches the predicate. If it does, saves that time so that
     * {@link #wasRenewedSinceSuspected} can detect later heartbeats. The {@link LeaseSweeper} calls this method before
     * it marks the node as suspected.
     */
    boolean suspectIf(LongPredicate shouldSuspect) {
        long renewedAt = lastRenewal();
        if (!shouldSuspect.test(renewedAt)) {
            return false;
        }
        SUSPECTED_RENEWAL.updateAndGet(this, before -> renewedAt | (before & SUSPECTED));
        return true;
    }

    /**
     * Returns whether a heartbeat has arrived since the node was suspected. Only a heartbeat can clear a suspicion
     * (T1).
     */
    boolean wasRenewedSinceSuspected() {
        return lastRenewal() != (suspectedRenewal & ~SUSPECTED);
    }

    /**
     * Records that a heartbeat stream has closed. Does nothing if the lease has been renewed since the stream's last
     * heartbeat, because such a renewal shows that the client has already reconnected.
     *
     * @param lastHeartbeat the time of the last heartbeat on the stream
     */
    @Override
    public void recordBrokenStream(long lastHeartbeat, long now, boolean followsPause) {
        long last = lastHeartbeat & ~STATE_MASK;
        if (lastRenewal() == last) {
            brokenStream = new BrokenStream(last, now, followsPause);
            disconnected.add(this);
        }
    }

    /** Returns whether the heartbeat stream has broken, but the node is not suspected yet. */
    boolean isDisconnected() {
        return isRunning() && !isSuspected() && brokenStream() != null;
    }

    /**
     * Returns information about the most recent closure of this session's heartbeat stream. Returns null if no stream
     * has closed, or if the lease has been renewed since then.
     */
    @Nullable
    BrokenStream brokenStream() {
        BrokenStream broken = brokenStream;
        return broken != null && broken.lastHeartbeat() == lastRenewal() ? broken : null;
    }
}
