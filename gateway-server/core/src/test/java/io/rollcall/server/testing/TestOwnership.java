package io.rollcall.server.testing;

import io.rollcall.server.registry.Ownership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fake {@link Ownership}, which is a gateway's exclusive right to write to a namespace. Tests use it to simulate a
 * takeover by another gateway. The test controls when the ownership ends and whether {@link #confirm} succeeds.
 */
public final class TestOwnership implements Ownership {
    private final Duration credit;
    private final CompletableFuture<Void> confirmed = new CompletableFuture<>();
    private final AtomicInteger confirmCalls = new AtomicInteger();
    private volatile boolean hasEnded;

    public TestOwnership(Duration credit) {
        this.credit = credit;
    }

    /** Simulates the loss of the namespace's ownership, so that the gateway stops acknowledging heartbeats. */
    public void end() {
        hasEnded = true;
    }

    /** Returns the future that {@link #confirm} returns, so that the test can complete it. */
    public CompletableFuture<Void> confirmed() {
        return confirmed;
    }

    public int confirmCalls() {
        return confirmCalls.get();
    }

    @Override
    public long number() {
        return 1;
    }

    @Override
    public Duration credit() {
        return credit;
    }

    @Override
    public boolean covers(long nanos) {
        return !hasEnded;
    }

    @Override
    public CompletableFuture<Void> confirm() {
        confirmCalls.incrementAndGet();
        return confirmed;
    }

    @Override
    public boolean hasLatestState() {
        return false;
    }
}
