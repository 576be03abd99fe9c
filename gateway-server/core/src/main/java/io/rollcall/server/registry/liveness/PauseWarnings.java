package io.rollcall.server.registry.liveness;

import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to warn about {@linkplain GatewayPauses pauses of the gateway}. Any busy machine stalls for a moment, so
 * only a pause that is {@linkplain LongPauses long} for all nodes counts. Warnings are at least a minute apart, and
 * each covers the pauses since the previous one. Only the sweeper's thread uses this class.
 */
final class PauseWarnings {
    private static final Duration MIN_SPACING = Duration.ofMinutes(1);

    private final Duration period;
    private @Nullable Long warnedAt;
    private int count;
    private Duration total = Duration.ZERO;

    /** The part of {@link #total} in which the gateway was running, but could not write to its store. */
    private Duration unwritable = Duration.ZERO;

    private int skippedSweeps;

    /** @param period the interval between sweeps */
    PauseWarnings(Duration period) {
        this.period = period;
    }

    /** Records that a sweep was skipped because the store is unwritable. */
    void recordUnwritableStore() {
        skippedSweeps++;
    }

    /**
     * Records a sweep, and returns the warning that is due, if any.
     *
     * @param pause the length of the pause that this sweep ends, or zero
     * @param now the time on the monotonic clock
     */
    Optional<String> recordSweep(Duration pause, long now) {
        if (pause.compareTo(LongPauses.MAX_DEADLINE) >= 0) {
            count++;
            total = total.plus(pause);
            unwritable = unwritable.plus(period.multipliedBy(skippedSweeps));
        }
        skippedSweeps = 0;
        if (count == 0 || (warnedAt != null && now - warnedAt < MIN_SPACING.toNanos())) {
            return Optional.empty();
        }
        String warning = describe();
        warnedAt = now;
        count = 0;
        total = Duration.ZERO;
        unwritable = Duration.ZERO;
        return Optional.of(warning);
    }

    private String describe() {
        // A process that is stopped during a commit finds that commit stalled, so one skipped sweep proves nothing.
        boolean isStore = unwritable.multipliedBy(2).compareTo(total) > 0;
        String length = Durations.describe(total);
        return "the gateway " + (isStore ? "could not write to its store" : "was paused or overloaded")
                + (count == 1 ? " for " + length : " " + count + " times, for " + length + " in total")
                + "; nodes may have to reconnect, so their timeouts have started again, and a node that has failed"
                + " meanwhile is suspected and expires later than usual";
    }
}
