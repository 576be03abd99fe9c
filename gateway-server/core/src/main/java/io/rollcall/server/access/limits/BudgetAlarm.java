package io.rollcall.server.access.limits;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import java.util.function.Supplier;
import java.time.Duration;
import io.rollcall.server.base.alarm.Alarms;
/** Keeps an alarm active while a capacity is exhausted, and between the retries of refused clients. Not thread-safe. */
final class BudgetAlarm implements Runnable {
    private static final Duration QUIET_PERIOD = Duration.ofMinutes(1);

    private final AlarmType type;
    private final SharedCapacity capacity;
    private final Supplier<String> largest;
    private final Alarms alarms;
    private final Ticker ticker;
    private long nextCheckNanos;

    BudgetAlarm(AlarmType type, SharedCapacity capacity, Supplier<String> largest, Alarms alarms, Ticker ticker) {
        this.type = type;
        this.capacity = capacity;
        this.largest = largest;
        this.alarms = alarms;
        this.ticker = ticker;
        nextCheckNanos = ticker.read();
    }

    @Override
    public void run() {
        if (ticker.read() - nextCheckNanos < 0) {
            return;
        }
        if (!capacity.pollExhausted()) {
            alarms.clear(Subject.of(type));
            return;
        }
        nextCheckNanos = ticker.read() + QUIET_PERIOD.toNanos();
        boolean isMemory = type == AlarmType.MEMORY_BUDGET;
        alarms.raise(
                Subject.of(type),
                (isMemory ? "the memory budget" : "max-connections") + " is exhausted, and " + largest.get() + " holds the most",
                "large namespaces are refused when they need more; small ones can borrow from a reserve while it lasts",
                "raise " + (isMemory ? "the memory limit or -Xmx" : "max-connections") + ", or lower the quotas of the largest namespaces");
    }
}
