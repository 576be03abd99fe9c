package io.rollcall.server.cluster.ownership;

import com.google.protobuf.ByteString;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One period during which this gateway owns a {@link Slot}, which is a group of namespaces. Thread-safe. */
final class OwnershipPeriod implements Ownership {
    private static final Logger log = LoggerFactory.getLogger(OwnershipPeriod.class);

    private final Etcd etcd;
    private final ByteString slot;
    private final long token;
    private final long promotedAt;
    private final Duration credit;
    private final GatewayLease.Granted lease;
    private final Executor background;
    private volatile boolean hasEnded;
    /**
     * The result of the next etcd read, shared by all callers of {@link #confirm} that are waiting for that read. This
     * field and {@code isReadInFlight} are guarded by {@code this}.
     */
    private @Nullable CompletableFuture<Void> next;

    private boolean isReadInFlight;

    /**
     * @param slot the slot's key
     * @param token the fencing token, which is the etcd revision at which this gateway claimed the slot
     * @param promotedAt the monotonic time at which this gateway became the owner, in nanoseconds
     * @param lease the etcd lease to which the slot's key is attached
     * @param background an executor whose tasks may block on etcd
     */
    OwnershipPeriod(
            Etcd etcd,
            ByteString slot,
            long token,
            long promotedAt,
            Duration credit,
            GatewayLease.Granted lease,
            Executor background) {
        this.etcd = etcd;
        this.slot = slot;
        this.token = token;
        this.promotedAt = promotedAt;
        this.credit = credit;
        this.lease = lease;
        this.background = background;
    }

    @Override
    public long number() {
        return token;
    }

    void end() {
        hasEnded = true;
    }

    @Override
    public Duration credit() {
        return credit;
    }

    /**
     * Returns whether enough time has passed since the takeover that no previous owner of the slot can still be
     * acknowledging nodes' heartbeats. {@code nanos} is the current monotonic time.
     */
    boolean hasCreditElapsed(long nanos) {
        return nanos - promotedAt >= credit.toNanos();
    }

    @Override
    public boolean covers(long nanos) {
        return !hasEnded && lease.covers(nanos);
    }

    /**
     * Reads the slot's key from etcd to confirm that this gateway is still the owner. Callers that arrive during a read
     * share a single follow-up read, so that clients cannot overload etcd.
     */
    @Override
    public synchronized CompletableFuture<Void> confirm() {
        CompletableFuture<Void> result = next == null ? new CompletableFuture<>() : next;
        next = result;
        if (!isReadInFlight) {
            isReadInFlight = true;
            background.execute(this::runConfirmations);
        }
        return result;
    }

    @Override
    public boolean hasLatestState() {
        return false;
    }

    private void runConfirmations() {
        for (CompletableFuture<Void> waiters = takeNext(); waiters != null; waiters = takeNext()) {
            if (isConfirmed()) {
                waiters.complete(null);
            } else {
                waiters.completeExceptionally(NamespaceRegistry.notOwner());
            }
        }
    }

    private boolean isConfirmed() {
        try {
            return etcd.get(slot).getModRevision() == token && !hasEnded;
        } catch (EtcdException e) {
            log.debug("cannot confirm slot ownership with etcd", e);
            return false;
        }
    }

    private synchronized @Nullable CompletableFuture<Void> takeNext() {
        CompletableFuture<Void> waiters = next;
        next = null;
        isReadInFlight = waiters != null;
        return waiters;
    }
}
