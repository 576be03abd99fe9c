package io.rollcall.systemtests.harness;

import io.rollcall.server.liveness.Ticker;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * The wall clock and the monotonic clock of an {@link InProcessGateway}. Both follow the machine's clocks, plus what the
 * test adds. To let leases run out, use {@link InProcessGateway#elapse}. Thread-safe.
 */
public final class GatewayClock extends Clock implements Ticker {
    private long addedNanos;
    private boolean isFrozen;
    private long frozenAt;
    private Duration wallOffset = Duration.ZERO;

    /**
     * Stops the monotonic clock, so that no lease expires however slowly the test runs. Rate limits do not refill and
     * cached replies do not age until the test moves the clock. Do not freeze a gateway on etcd: it would stop renewing its lease there.
     */
    public synchronized void freeze() {
        frozenAt = machineNanos();
        isFrozen = true;
    }

    /** Moves both clocks forward in one step. For leases, that is a pause of the gateway (T4). */
    public synchronized void jump(Duration time) {
        addedNanos += time.toNanos();
        stepWallClock(time);
    }

    /** Moves only the wall clock, backward if the time is negative. */
    public synchronized void stepWallClock(Duration time) {
        wallOffset = wallOffset.plus(time);
    }

    @Override
    public synchronized long nanos() {
        return machineNanos() + addedNanos;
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
        throw new AssertionError("the gateway must use only UTC, but asked for " + zone);
    }
}
