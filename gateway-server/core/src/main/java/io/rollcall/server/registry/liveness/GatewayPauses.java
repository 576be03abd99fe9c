package io.rollcall.server.registry.liveness;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Lists;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.registry.liveness.LongPauses.LongPause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
 * <p>After {@linkplain LongPauses a long pause}, nodes also need time to reconnect, which {@link #silence} and
 * {@link #mayHaveBrokenStreams} allow for.
 *
 * <p>Only one thread at a time may call {@link #start}, {@link #tick} and {@link #recordHandshakeBacklog}. The other
 * methods read an immutable snapshot and may run on any thread.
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
        this.log = new Log(ticker.read(), List.of(), LongPauses.NONE);
    }

    /**
     * An interval during which the gateway was not running. Both times are nanoseconds on the monotonic clock.
     *
     * @param total the combined length of this pause and all earlier ones
     */
    private record Pause(long start, long end, long total) {}

    /** @param pauses the recorded pauses, oldest first; they do not overlap */
    private record Log(long lastTick, List<Pause> pauses, LongPauses longPauses) {}

    long now() {
        return ticker.read();
    }

    /** Records that the gateway has started. Its startup is a pause, but not one in which nodes lost connections. */
    void start() {
        tick();
        log = new Log(log.lastTick(), log.pauses(), LongPauses.NONE);
    }

    /**
     * Records that the gateway is running. Must be called once per period, by a single thread.
     *
     * @return zero, or the time since the previous call if this call is late. The pause may have lasted for that long
     */
    Duration tick() {
        long now = ticker.read();
        Log before = log;
        List<Pause> pauses = before.pauses();
        while (!pauses.isEmpty() && since(before, pauses.getFirst().end(), now) > retention) {
            pauses = pauses.subList(1, pauses.size());
        }
        if (isLate(before, now)) {
            long start = before.lastTick() + period;
            pauses = new ArrayList<>(pauses);
            pauses.add(new Pause(start, now, total(pauses) + now - start));
        }
        log = new Log(now, pauses, longPauses(before, now));
        return isLate(before, now) ? Duration.ofNanos(now - before.lastTick()) : Duration.ZERO;
    }

    /** Records that new connections are currently queued for their TLS handshakes. */
    void recordHandshakeBacklog() {
        Log before = log;
        log = new Log(before.lastTick(), before.pauses(), before.longPauses().withBacklog(ticker.read()));
    }

    /**
     * Returns the nanoseconds of silence that count against a lease. This is the time since its renewal, but it starts
     * again after a long pause, as it does after a restart. Repeated pauses could then keep a dead node alive forever,
     * so they deduct at most {@link NamespaceSweep#MAX_RECONNECT_TIME} in total.
     */
    long silence(long renewedAt, LeaseTiming timing) {
        Log snapshot = log;
        long now = ticker.read();
        long age = since(snapshot, renewedAt, now);
        LongPause pause = longPauses(snapshot, now).latest(timing);
        return pause == null
                ? age
                : Math.clamp(
                        since(snapshot, pause.reachableAt(), now),
                        age - NamespaceSweep.MAX_RECONNECT_TIME.toNanos(),
                        age);
    }

    /**
     * Returns whether a long pause may explain a heartbeat stream that breaks now. That holds until the node has had
     * the time for one backoff and one call, because the end of its old stream can arrive late.
     */
    boolean mayHaveBrokenStreams(LeaseTiming timing) {
        LongPause pause = latestLongPause(timing);
        return pause != null
                && since(pause.end()) <= timing.heartbeatInterval().toNanos() + LongPauses.deadline(timing);
    }

    /** Returns whether a long pause has ended after the given time. */
    boolean hadLongPauseAfter(long then, LeaseTiming timing) {
        LongPause pause = latestLongPause(timing);
        return pause != null && pause.end() - then > 0;
    }

    private @Nullable LongPause latestLongPause(LeaseTiming timing) {
        return longPauses(log, ticker.read()).latest(timing);
    }

    /** Includes a pause that {@link #tick} has not recorded yet, because streams break before that call. */
    private LongPauses longPauses(Log snapshot, long now) {
        return isLate(snapshot, now)
                ? snapshot.longPauses().withPause(now - snapshot.lastTick(), now)
                : snapshot.longPauses();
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
        // Use a binary search to find the first pause that ended after "then". In a namespace with a long node timeout,
        // many pauses may have occurred since a lease was renewed. Visiting each of them would slow down the periodic
        // lease check, which all namespaces share.
        List<Pause> pauses = snapshot.pauses();
        int found = Collections.binarySearch(Lists.transform(pauses, pause -> pause.end() - then), 0L);
        int index = found < 0 ? -found - 1 : found;
        if (index < pauses.size()) {
            Pause first = pauses.get(index);
            paused += overlap(age, now - first.start(), now - first.end()) + total(pauses) - first.total();
        }
        return Math.max(0, age - paused);
    }

    private static long total(List<Pause> pauses) {
        return pauses.isEmpty() ? 0 : pauses.getLast().total();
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
