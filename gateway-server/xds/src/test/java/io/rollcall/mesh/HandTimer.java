package io.rollcall.mesh;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Runs delayed tasks on the test's thread, when the test says so and their time has come. */
final class HandTimer extends ScheduledThreadPoolExecutor {
    private final LongSupplier nanos;
    private final List<Task> tasks = new ArrayList<>();

    private record Task(Runnable task, long due) {}

    HandTimer(LongSupplier nanos) {
        super(0);
        this.nanos = nanos;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        tasks.add(new Task(task, nanos.getAsLong() + unit.toNanos(delay)));
        return null; // nobody cancels
    }

    void run() {
        List<Task> due =
                tasks.stream().filter(one -> one.due() <= nanos.getAsLong()).toList();
        tasks.removeAll(due);
        due.forEach(one -> one.task().run());
    }
}
