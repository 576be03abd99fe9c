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
 * Runs each caller's tasks on that caller's share of a thread pool. If a caller has used up its share, its tasks wait
 * in a queue. As threads become free, they go to each tenant in turn. Within a tenant, the namespaces take turns, and
 * within a namespace, the callers do.
 *
 * <p>The queues are unbounded, so the user of this class must limit the number of waiting tasks. Thread-safe.
 */
public final class FairExecutor {
    private final FairPool threads;
    private final Executor executor;

    /** The waiting tasks of each caller. The caller whose turn is next comes first. */
    private final Map<Requester, Deque<Runnable>> waiting = new LinkedHashMap<>();

    /** @param threads limits the number of running tasks */
    public FairExecutor(FairPool threads, Executor executor) {
        this.threads = threads;
        this.executor = executor;
    }

    public void execute(Requester caller, Runnable task) {
        synchronized (this) {
            waiting.computeIfAbsent(caller, key -> new ArrayDeque<>()).add(task);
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
     * Moves the callers whose payer has just had its turn to the end of the queue, in their current order. Callers with
     * several payers stay in place, because another payer can be charged for them.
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
