package io.rollcall.server.testing;

import io.rollcall.server.registry.Freshness;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A freshness that the test sets. The state is initially current. Thread-safe. */
public final class FakeFreshness implements Freshness {
    public volatile Duration age = Duration.ZERO;
    public volatile boolean isBehind;
    public volatile CompletableFuture<Boolean> caughtUp = CompletableFuture.completedFuture(true);

    @Override
    public Duration age() {
        return age;
    }

    @Override
    public boolean isBehind() {
        return isBehind;
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
        return caughtUp;
    }
}
