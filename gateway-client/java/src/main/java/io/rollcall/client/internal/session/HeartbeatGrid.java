package io.rollcall.client.internal.session;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.random.RandomGenerator;

/**
 * Chooses the delay until the next heartbeat. The Python client uses the same rule.
 *
 * <p>A gateway has to wake up for a lone heartbeat, and needs much less CPU time for each of many heartbeats that
 * arrive together. Nodes therefore send their heartbeats at multiples of 250 ms on the wall clock, which the machines
 * of a fleet usually agree on.
 *
 * <p>A grid of 500 ms saves no more CPU time, and doubles the bursts behind which other tenants wait. The gateway
 * cannot collect heartbeats itself, because it would have to delay reading all other requests too. The grid has a cost
 * in this client: each heartbeat holds a thread until its reply arrives, so a JVM with 1,000 sessions uses about 50
 * more threads than with evenly spread heartbeats.
 */
final class HeartbeatGrid {
    private static final long STEP_NANOS = Duration.ofMillis(250).toNanos();

    private HeartbeatGrid() {}

    /**
     * Returns a delay that is within 10% of the interval, and that ends on the grid unless the interval is too
     * short for that. The choice is random, so that nodes that have started together spread over the whole interval.
     * The wall clock only chooses among these delays, so a clock that is wrong or jumps cannot make a heartbeat late
     * (T3).
     */
    static Duration delay(Duration interval, Instant now, RandomGenerator random) {
        long jitter = interval.toNanos() / 10;
        long earliest = interval.toNanos() - jitter;
        long latest = interval.toNanos() + jitter;
        // A second is a multiple of the step, so only the fraction of the current second matters.
        long first = earliest + Math.floorMod(-(now.getLong(ChronoField.NANO_OF_SECOND) + earliest), STEP_NANOS);
        if (first > latest - STEP_NANOS) {
            // With only one point of the grid to choose from, nodes that have started together would stay together.
            return Duration.ofNanos(random.nextLong(earliest, latest + 1));
        }
        return Duration.ofNanos(first + STEP_NANOS * random.nextLong((latest - first) / STEP_NANOS + 1));
    }

    /** Returns the longest delay that {@link #delay} can return for the interval. */
    static Duration maxDelay(Duration interval) {
        return interval.plus(interval.dividedBy(10));
    }
}
