package io.rollcall.server.access.https.limits;

import io.rollcall.server.access.https.limits.FairPool.Permit;
import io.rollcall.server.access.https.limits.Requester.Payer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Runs tasks on a shared thread pool, and limits how many threads each caller may use. The tasks of a caller that is at
 * its limit wait in a queue. As threads become free, they go to the waiting tenants in rotation. The same rotation
 * applies among the namespaces of a tenant, and among the callers of a namespace.
 *
 * <p>The queues are unbounded, so the user of this class must limit the number of waiting tasks. Thread-safe.
 */
public final class FairExecutor {
    private final FairPool threads;
    private final Executor executor;

    /** The waiting tasks of each caller. The first caller that is below its limits gets the next free thread. */
    private final Map<Requester, Deque<Runnable>> waiting = new LinkedHashMap<>();

    /** @param threads limits the number of running tasks */
    public FairExecutor(FairPool threads, Executor executor) {
        this.threads = threads;
        this.executor = executor;
    }

    public void execute(Requester caller, Runnable task) {
        synchronized (this) {
            waiting.computeIfAbsent(caller, _ -> new ArrayDeque<>()).add(task);
        }
        startTasks();
    }

    /** Removes a task from the queue. Returns false if the task has already started. */
    public synchronized boolean cancel(Requester caller, Runnable task) {
        Deque<Runnable> tasks = waiting.get(caller);
        if (tasks == null || !tasks.remove(task)) {
            return false;
        }
        if (tasks.isEmpty()) {
            waiting.remove(caller);
        }
        return true;
    }

    private void startTasks() {
        for (Optional<Runnable> task = nextTask(); task.isPresent(); task = nextTask()) {
            executor.execute(task.get());
        }
    }

    /** Removes and returns the next task of the first caller who may use another thread. */
    private synchronized Optional<Runnable> nextTask() {
        for (Requester caller : waiting.keySet()) {
            Payer payer = threads.payerOf(caller);
            Optional<Permit> thread = threads.tryAcquire(caller);
            if (thread.isPresent()) {
                Runnable task = takeTurn(caller);
                moveToEnd(payer::equals);
                moveToEnd(other -> other.tenant().equals(payer.tenant()));
                return Optional.of(() -> run(task, thread.get()));
            }
        }
        return Optional.empty();
    }

    private Runnable takeTurn(Requester caller) {
        Deque<Runnable> tasks = Objects.requireNonNull(waiting.remove(caller));
        Runnable task = tasks.remove();
        if (!tasks.isEmpty()) {
            waiting.put(caller, tasks);
        }
        return task;
    }

    /**
     * Moves all callers of the namespace or tenant that has just received a thread to the end of the queue, so that the
     * others get their turn. The moved callers keep their relative order.
     *
     * <p>A caller that has roles in several tenants is not moved, because its next task can be charged to a tenant that
     * has not just had its turn.
     */
    private void moveToEnd(Predicate<Payer> hadTurn) {
        for (Requester caller : List.copyOf(waiting.keySet())) {
            if (caller.payers().size() == 1
                    && hadTurn.test(caller.payers().iterator().next())) {
                waiting.put(caller, Objects.requireNonNull(waiting.remove(caller)));
            }
        }
    }

    private void run(Runnable task, Permit thread) {
        try {
            task.run();
        } finally {
            thread.close();
            startTasks();
        }
    }
}
