package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the periods in which the gateway itself was paused, because its process was stopped, it was in a long garbage
 * collection, its event loops were overloaded, or it could not write to its store. Nodes cannot renew their leases or
 * register again during a pause, so that time does not count against any lease (T4).
 *
 * <p>The {@link LeaseSweeper} calls {@link #tick} once per period to show that the gateway is running. If a call is
 * more than one period late, the gateway is considered paused between the call's due time and its actual time. For
 * example, with a period of 1 s:
 *
 * <pre>
 *   at  2 s   tick() is called, and a node sends its last heartbeat
 *   at  3 s   the next tick() is due, but the process has been stopped
 *   at 10 s   tick() is called late, and records a pause from 3 s to 10 s
 *   at 11 s   the node's heartbeat counts as 2 s old: 9 s have elapsed, minus the pause of 7 s
 * </pre>
 *
 * <p>A pause does not modify any lease. Leases store plain timestamps, and {@link #since} subtracts the pauses from the
 * elapsed time. That method also subtracts a pause that {@link #tick} has not recorded yet, so its result is the same
 * just before and just after the late call.
 *
 * <p>Only one thread may call {@link #tick}. The other methods read an immutable snapshot and may run on any thread.
 */
final class GatewayPauses {
    private final Ticker ticker;
    private final long period;
    private final long retention;
    private volatile Log log;

    /**
     * @param period the expected interval between calls to {@link #tick}
     * @param retention how long a pause is remembered. Older pauses are no longer subtracted, so {@link #since} may
     *     overestimate an interval that is longer than {@code retention}
     */
    GatewayPauses(Ticker ticker, Duration period, Duration retention) {
        this.ticker = ticker;
        this.period = period.toNanos();
        this.retention = retention.toNanos();
        this.log = new Log(ticker.read(), List.of());
    }

    /** An interval during which the gateway was not running. Both times are nanoseconds on the monotonic clock. */
    private record Pause(long start, long end) {}

    /** @param pauses the recorded pauses, oldest first; they do not overlap */
    private record Log(long lastTick, List<Pause> pauses) {}

    long now() {
        return ticker.read();
    }

    /** Records that the gateway is running. Must be called once per period, by a single thread. */
    void tick() {
        long now = ticker.read();
        Log before = log;
        List<Pause> pauses = before.pauses();
        boolean wasPaused = isLate(before, now);
        if (wasPaused || !pauses.isEmpty()) {
            List<Pause> kept = new ArrayList<>(pauses);
            if (wasPaused) {
                kept.add(new Pause(before.lastTick() + period, now));
            }
            kept.removeIf(pause -> since(before, pause.end(), now) > retention);
            pauses = List.copyOf(kept);
        }
        log = new Log(now, pauses);
    }

    /** Returns the nanoseconds elapsed since the given time, excluding pauses. The result is never negative. */
    long since(long then) {
        return since(log, then, ticker.read());
    }

    /** Returns the number of pauses that are currently remembered. */
    int pauseCount() {
        return log.pauses().size();
    }

    private long since(Log snapshot, long then, long now) {
        long age = now - then;
        long paused = isLate(snapshot, now) ? overlap(age, now - (snapshot.lastTick() + period), 0) : 0;
        for (int i = snapshot.pauses().size() - 1; i >= 0; i--) {
            Pause pause = snapshot.pauses().get(i);
            if (now - pause.end() >= age) {
                break; // this pause and all earlier ones ended before the interval began
            }
            paused += overlap(age, now - pause.start(), now - pause.end());
        }
        return Math.max(0, age - paused);
    }

    private boolean isLate(Log snapshot, long now) {
        return now - snapshot.lastTick() > 2 * period;
    }

    /**
     * Returns how much of a pause lies within the last {@code age} nanoseconds. The pause's start and end are given as
     * nanoseconds before now, because monotonic timestamps may overflow and cannot be compared directly.
     */
    private static long overlap(long age, long startAge, long endAge) {
        return Math.max(0, Math.min(age, startAge) - Math.max(0, endAge));
    }
}
