package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Tenure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This gateway's tenure, from its claim of the {@link Slot} until that is lost. Thread-safe. */
final class SlotTenure implements Tenure {
    private static final Logger log = LoggerFactory.getLogger(SlotTenure.class);

    private final Etcd etcd;
    private final ByteString slot;
    private final long token;
    private final long begun;
    private final Duration credit;
    private final GatewayLease.Granted lease;
    private final Executor background;
    private volatile boolean hasEnded;
    /** Who asks since the question to etcd that is under way. Guarded by this, like what follows. */
    private @Nullable CompletableFuture<Void> next;

    private boolean isAsking;

    /**
     * @param slot its key
     * @param token the revision of the claim
     * @param begun on the monotonic clock
     * @param lease with which the claim ends
     * @param background may wait for etcd
     */
    SlotTenure(
            Etcd etcd,
            ByteString slot,
            long token,
            long begun,
            Duration credit,
            GatewayLease.Granted lease,
            Executor background) {
        this.etcd = etcd;
        this.slot = slot;
        this.token = token;
        this.begun = begun;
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

    /** Returns whether it is certain that the gateways before acknowledge no heartbeats any more. */
    boolean isCreditOver(long nanos) {
        return nanos - begun >= credit.toNanos();
    }

    @Override
    public boolean covers(long nanos) {
        return !hasEnded && lease.covers(nanos);
    }

    /** All who ask while a question is under way share the next one: clients cannot make etcd busy. */
    @Override
    public synchronized CompletableFuture<Void> confirm() {
        CompletableFuture<Void> answer = next == null ? new CompletableFuture<>() : next;
        next = answer;
        if (!isAsking) {
            isAsking = true;
            background.execute(this::ask);
        }
        return answer;
    }

    @Override
    public boolean knowsNewest() {
        return false;
    }

    private void ask() {
        for (CompletableFuture<Void> asked = takeNext(); asked != null; asked = takeNext()) {
            if (isConfirmed()) {
                asked.complete(null);
            } else {
                asked.completeExceptionally(NamespaceRegistry.decidedElsewhere());
            }
        }
    }

    private boolean isConfirmed() {
        try {
            return etcd.range(Requests.get(slot)).getKvsList().stream()
                            .anyMatch(value -> value.getModRevision() == token)
                    && !hasEnded;
        } catch (EtcdException e) {
            log.debug("etcd cannot say who decides", e);
            return false;
        }
    }

    private synchronized @Nullable CompletableFuture<Void> takeNext() {
        CompletableFuture<Void> asked = next;
        next = null;
        isAsking = asked != null;
        return asked;
    }
}
