package io.rollcall.server.store.etcd;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.rollcall.server.registry.Freshness;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Measures how far this gateway's copy of the state in etcd is behind (R2). The copy is maintained by several watches,
 * each of which reports to a {@link Cursor}.
 *
 * <p>A watch that delivers no events does not prove that nothing has changed, because its etcd member may be
 * partitioned or slow. The gateway therefore {@linkplain #probe probes} etcd with a linearizable read, whose revision
 * covers every change that was committed before the read was sent. Once all cursors have reached that revision, the
 * copy is <i>confirmed</i> as of the send time. No write is needed, so this also works while etcd is full.
 *
 * <p>Thread-safe.
 */
public final class ReplicaFreshness implements Freshness {
    /** The interval at which {@link #probe} should be called. */
    public static final Duration PROBE_INTERVAL = Duration.ofMillis(250);

    /**
     * The gateway's copy of the state counts as stale if no probe of etcd has shown it to be current for this long. The
     * time is long enough to fail over from a hung etcd member.
     *
     * <p>A gateway that has missed a change stops serving only once its copy is stale. The missed change may be a
     * revocation, so the time is also short enough to end the revoked caller's streams within 5 s (I2).
     */
    public static final Duration STALE_AFTER = Duration.ofMillis(3_500);

    /**
     * How long a gateway may lack a change that another gateway has reported. After this time, the gateway stops
     * serving if its copy of the state is also stale. The delay is needed because the gateways reconnect at slightly
     * different times after an outage or an election in etcd. Without it, the slower ones would close their clients'
     * streams.
     */
    public static final Duration CATCH_UP_TIME = Duration.ofSeconds(1);

    /**
     * How long this gateway's copy of the state may go without being confirmed as current by a probe of etcd. After
     * this time, the gateway asks the other gateways for their latest changes, to learn whether it has missed one. The
     * time is shorter than {@link #STALE_AFTER}, so that their replies arrive before the copy counts as stale.
     */
    private static final Duration CONSULT_PEERS_AFTER = Duration.ofMillis(1_500);

    /**
     * The maximum length of the queue of unconfirmed probes. A probe stays in that queue until all watches have reached
     * the etcd revision that it has read. At four probes per second, the queue covers 16 s. If the watches lag further
     * behind, the oldest probes are dropped. That is safe, because it only makes this gateway's copy of the state
     * appear older than it is.
     */
    private static final int MAX_UNCONFIRMED_PROBES = 64;

    /** The longest time for which {@link #catchUp} waits. It is shorter than the console's deadline for an action. */
    private static final int MAX_WAIT_SECONDS = 8;

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final Ticker ticker;
    private final Queue<CompletableFuture<Boolean>> waiters = new ConcurrentLinkedQueue<>();

    // This object's lock guards the collections, the cursors' fields, and all writes to the volatile fields.
    private final Map<String, Cursor> cursors = new HashMap<>();
    private final Queue<Probe> unconfirmed = new ArrayDeque<>();
    private volatile long confirmedAt;
    private volatile boolean lacksPeerChange;
    private volatile long lacksPeerChangeSince;

    /**
     * One read of etcd's current revision.
     *
     * @param waiters the futures that {@link #catchUp} returned before this read was sent. They complete once all
     *     watches have reached {@code revision}.
     */
    private record Probe(long sentAt, long revision, List<CompletableFuture<Boolean>> waiters) {}

    /**
     * Creates the object, and assumes that the gateway's copy of the state is current as of now. That is true only if
     * the state is loaded from etcd afterward, so call this constructor first.
     */
    public ReplicaFreshness(Etcd etcd, EtcdKeys keys, Ticker ticker) {
        this.etcd = etcd;
        this.keys = keys;
        this.ticker = ticker;
        this.confirmedAt = ticker.read();
    }

    /** Tracks how far one etcd watch has advanced. All numbers are etcd revisions. */
    final class Cursor {
        private long applied;
        private long latestChange;
        private long latestPeerChange;
        private boolean isStopped;

        private Cursor() {}

        /**
         * Records that this watch has applied all changes up to {@code revision}, and that readers can see them.
         *
         * <p>Gateways report their {@code changeRevision} to each other. A gateway that is cut off from etcd learns
         * from these reports that it has missed a change, and then stops serving.
         *
         * @param changeRevision the revision of the latest applied change that affects how the gateway serves clients,
         *     or 0 if there is none. After loading a snapshot, pass the snapshot's revision, because the latest change
         *     may have been a deletion, whose revision the snapshot does not show.
         */
        void advance(long revision, long changeRevision) {
            synchronized (ReplicaFreshness.this) {
                applied = Math.max(applied, revision);
                latestChange = Math.max(latestChange, changeRevision);
                update();
            }
        }

        /**
         * Records that this watch has stopped permanently, so that the gateway's copy of the state never counts as
         * current again.
         */
        void stop() {
            synchronized (ReplicaFreshness.this) {
                isStopped = true;
            }
        }
    }

    /**
     * Returns the cursor that tracks the etcd watch on a key prefix, and creates it if necessary. The gateway's copy of
     * the state counts as current only up to the revision that all cursors, including a new one, have reached.
     */
    synchronized Cursor cursor(ByteString prefix) {
        return cursors.computeIfAbsent(prefix.toStringUtf8(), _ -> new Cursor());
    }

    /** Reads etcd's current revision. Must be called from one thread, and blocks for up to two seconds. */
    public void probe() throws EtcdException {
        long sentAt = ticker.read();
        waiters.removeIf(CompletableFuture::isDone);
        List<CompletableFuture<Boolean>> earlierWaiters = List.copyOf(waiters);
        long revision = etcd.revision(keys.meta());
        synchronized (this) {
            if (unconfirmed.size() == MAX_UNCONFIRMED_PROBES) {
                unconfirmed.remove();
            }
            unconfirmed.add(new Probe(sentAt, revision, earlierWaiters));
            update();
        }
    }

    private void update() {
        while (!unconfirmed.isEmpty() && isApplied(unconfirmed.element().revision())) {
            Probe confirmed = unconfirmed.remove();
            confirmedAt = confirmed.sentAt();
            confirmed.waiters().forEach(waiter -> waiter.complete(true));
        }
        boolean lacksChange = cursors.values().stream().anyMatch(cursor -> cursor.applied < cursor.latestPeerChange);
        if (lacksChange && !lacksPeerChange) {
            lacksPeerChangeSince = ticker.read();
        }
        lacksPeerChange = lacksChange;
    }

    private boolean isApplied(long revision) {
        return cursors.values().stream().allMatch(cursor -> !cursor.isStopped && cursor.applied >= revision);
    }

    /** Returns, for each watched key prefix, the etcd revision of the latest change that this gateway has applied. */
    public synchronized Map<String, Long> latestChanges() {
        return Map.copyOf(Maps.transformValues(cursors, cursor -> cursor.latestChange));
    }

    /**
     * Returns whether more than {@link #CONSULT_PEERS_AFTER} has passed since this gateway's copy of the state was last
     * known to be current. The caller should then fetch the other gateways' {@link #latestChanges}, to learn whether
     * this gateway has missed a change.
     */
    public boolean isOverdue() {
        return ticker.read() - confirmedAt > CONSULT_PEERS_AFTER.toNanos();
    }

    /**
     * Records the {@link #latestChanges} of another gateway that uses the same registry, to find out whether this
     * gateway has missed a change. A missed change is remembered until this gateway has received it, even if the other
     * gateway exits.
     */
    public synchronized void compareWith(Map<String, Long> peerChanges) {
        cursors.forEach((prefix, cursor) ->
                cursor.latestPeerChange = Math.max(cursor.latestPeerChange, peerChanges.getOrDefault(prefix, 0L)));
        update();
    }

    @Override
    public Duration age() {
        long nanos = ticker.read() - confirmedAt;
        return nanos > STALE_AFTER.toNanos() ? Duration.ofNanos(nanos) : Duration.ZERO;
    }

    @Override
    public boolean isBehind() {
        return lacksPeerChange && !age().isZero() && ticker.read() - lacksPeerChangeSince >= CATCH_UP_TIME.toNanos();
    }

    /**
     * Returns a future that completes with true once this gateway has applied everything that was committed to etcd
     * before this call, or with false after a timeout. The future may complete while this object's lock is held, so its
     * dependent actions must not block.
     */
    @Override
    public CompletableFuture<Boolean> catchUp() {
        CompletableFuture<Boolean> waiter = new CompletableFuture<>();
        waiters.add(waiter);
        return waiter.completeOnTimeout(false, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    }
}
