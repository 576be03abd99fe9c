package io.rollcall.systemtests.harness;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;

/**
 * The wall clock and the monotonic clock of an {@link InProcessGateway}. Both follow the machine's clocks, plus an
 * offset that the test controls. To let leases expire, use {@link InProcessGateway#elapse}. Thread-safe.
 */
public final class GatewayClock extends Clock implements Ticker {
    private long addedNanos;
    private boolean isFrozen;
    private long frozenAt;
    private Duration wallOffset = Duration.ZERO;
    private volatile Runnable onEventLoop = () -> {};

    /**
     * Stops the monotonic clock, so that no lease expires however slowly the test runs. Until the test advances the
     * clock, rate limits do not refill and cached replies do not expire. Do not freeze a gateway that uses etcd,
     * because the gateway would stop renewing its etcd lease.
     */
    public synchronized void freeze() {
        frozenAt = machineNanos();
        isFrozen = true;
    }

    /**
     * Moves the wall clock and the monotonic clock forward in one step. The gateway treats a large step as a pause of
     * its own process, and does not count that time against node leases (T4).
     */
    public synchronized void jump(Duration time) {
        addedNanos += time.toNanos();
        stepWallClock(time);
    }

    /** Moves the wall clock by the given duration, which may be negative. The monotonic clock is not affected. */
    public synchronized void stepWallClock(Duration time) {
        wallOffset = wallOffset.plus(time);
    }

    /**
     * Simulates an overload of the node port. From now on, an event loop that reads this clock blocks until
     * {@code until} completes. A loop reads the clock for every call.
     *
     * @return a future that completes when a loop is blocked
     */
    public CompletableFuture<?> blockEventLoops(CompletableFuture<?> until) {
        CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
        onEventLoop = () -> {
            isBlocked.complete(true);
            until.join();
        };
        return isBlocked;
    }

    @Override
    public long read() {
        if (Thread.currentThread().getName().startsWith("gateway-net")) {
            onEventLoop.run();
        }
        synchronized (this) {
            return machineNanos() + addedNanos;
        }
    }

    private long machineNanos() {
        return isFrozen ? frozenAt : System.nanoTime();
    }

    @Override
    public synchronized Instant instant() {
        return Instant.now().plus(wallOffset);
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        throw new AssertionError("the gateway must use only UTC, but requested " + zone);
    }
}
