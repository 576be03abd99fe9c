package io.rollcall.server.registry.watch;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/** An executor that queues its tasks until the test runs them. */
public final class QueueingExecutor implements Executor {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    int pendingTasks() {
        return tasks.size();
    }

    public void runAll() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
