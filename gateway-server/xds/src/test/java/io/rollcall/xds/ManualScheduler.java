package io.rollcall.xds;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A scheduler that starts no tasks on its own. Calling {@link #run} runs the tasks that are due, on the calling thread.
 */
final class ManualScheduler extends ScheduledThreadPoolExecutor {
    private final LongSupplier nanos;
    private final List<Task> tasks = new ArrayList<>();

    private record Task(Runnable task, long due) {}

    ManualScheduler(LongSupplier nanos) {
        super(0);
        this.nanos = nanos;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        tasks.add(new Task(task, nanos.getAsLong() + unit.toNanos(delay)));
        return null; // No caller uses the future.
    }

    void run() {
        List<Task> due = tasks.stream()
                .filter(scheduled -> scheduled.due() <= nanos.getAsLong())
                .toList();
        tasks.removeAll(due);
        due.forEach(scheduled -> scheduled.task().run());
    }
}
