package io.rollcall.server.testing;

import io.rollcall.server.registry.Tenure;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** The tenure of a gateway that may have a successor already. The test says when it is over, and what the store confirms. */
public final class TestTenure implements Tenure {
    private final Duration credit;
    private final CompletableFuture<Void> confirmed = new CompletableFuture<>();
    private final AtomicInteger confirmCalls = new AtomicInteger();
    private volatile boolean isOver;

    public TestTenure(Duration credit) {
        this.credit = credit;
    }

    /** It acknowledges no more heartbeats. */
    public void end() {
        isOver = true;
    }

    /** Returns what {@link #confirm} returns, for the test to complete. */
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
        return !isOver;
    }

    @Override
    public CompletableFuture<Void> confirm() {
        confirmCalls.incrementAndGet();
        return confirmed;
    }

    @Override
    public boolean knowsNewest() {
        return false;
    }
}
