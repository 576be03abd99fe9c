package io.rollcall.server.base.threads;

import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single thread for periodic and delayed tasks. If a periodic task throws, the exception is logged and the task stays
 * scheduled, whereas a plain executor would silently cancel the task. The thread sends a watchdog heartbeat before and
 * after every task.
 */
public final class SharedTimer extends ScheduledThreadPoolExecutor {
    private static final Logger log = LoggerFactory.getLogger(SharedTimer.class);

    private final ThreadHeartbeat heartbeat;

    /** @param name the name of the thread, which is a daemon thread and starts with the first task */
    public SharedTimer(String name) {
        super(1, SharedExecutors.daemon(name));
        this.heartbeat = new ThreadHeartbeat(name);
    }

    /** Returns the watchdog heartbeat of the thread, which is updated only when a task runs. */
    public ThreadHeartbeat heartbeat() {
        return heartbeat;
    }

    /** Schedules a periodic task. The first run is after one interval. */
    public ScheduledFuture<?> repeat(Runnable task, Duration interval) {
        return scheduleWithFixedDelay(task, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(monitored(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long initialDelay, long period, TimeUnit unit) {
        return super.scheduleAtFixedRate(monitored(task), initialDelay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
        return super.scheduleWithFixedDelay(monitored(task), initialDelay, delay, unit);
    }

    private Runnable monitored(Runnable task) {
        return () -> {
            heartbeat.beat();
            CatchAll.failureOf(task::run)
                    .ifPresent(e -> log.error(
                            "{}: a scheduled task failed; if it is periodic, it will run again", heartbeat.name(), e));
            heartbeat.beat();
        };
    }
}
