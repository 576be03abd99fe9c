package io.rollcall.server.testing;

import com.github.benmanes.caffeine.cache.Ticker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A scheduler that starts no tasks on its own. Calling {@link #run} runs the tasks that are due, on the calling thread.
 */
public final class ManualScheduler extends ScheduledThreadPoolExecutor {
    private final Ticker ticker;
    private final List<Task> tasks = new ArrayList<>();

    private record Task(Runnable task, long due) {}

    public ManualScheduler(Ticker ticker) {
        super(0);
        this.ticker = ticker;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        tasks.add(new Task(task, ticker.read() + unit.toNanos(delay)));
        return null; // No caller uses the future.
    }

    public void run() {
        List<Task> due = tasks.stream()
                .filter(scheduled -> scheduled.due() <= ticker.read())
                .toList();
        tasks.removeAll(due);
        due.forEach(scheduled -> scheduled.task().run());
    }
}
