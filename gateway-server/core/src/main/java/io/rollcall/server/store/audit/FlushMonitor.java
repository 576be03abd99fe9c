package io.rollcall.server.store.audit;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects that the periodic flush of the audit log hangs. The gateway thus learns of a hanging disk before a registry
 * change gets stuck on it. The monitor counts its own checks instead of measuring elapsed time, so it does not mistake
 * a pause of the whole process for a hang.
 */
final class FlushMonitor {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final long maxChecks;
    /** Incremented before and after each flush, so the value is odd during a flush. */
    private final AtomicLong phase = new AtomicLong();

    private long checkedPhase;
    private long stalledChecks;

    FlushMonitor(Duration timeout) {
        this.maxChecks = timeout.dividedBy(CHECK_INTERVAL);
    }

    /** Runs a flush. Must be called from one thread. */
    void run(Runnable flush) {
        phase.incrementAndGet();
        try {
            flush.run();
        } finally {
            phase.incrementAndGet();
        }
    }

    /** Returns whether a flush has exceeded the timeout. Call this method from one thread, once per check interval. */
    boolean check() {
        long current = phase.get();
        stalledChecks = current % 2 == 1 && current == checkedPhase ? stalledChecks + 1 : 0;
        checkedPhase = current;
        return stalledChecks >= maxChecks;
    }
}
