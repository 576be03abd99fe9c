package io.rollcall.server.registry.watch;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.threads.CatchAll;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the tenants take turns on the threads that send to watchers, and keeps those threads from queuing messages
 * faster than the event loops can write them (I4). Thread-safe.
 *
 * <p>Queuing a message is much faster than encrypting and writing it. If a namespace queued a message for each of its
 * thousands of watchers at once, the heartbeats of all tenants would wait behind those messages. The queued messages
 * would also exceed the namespace's memory limit for replies that clients have not read yet.
 *
 * <p>Each tenant therefore runs only one sending task at a time, and only for a few milliseconds of CPU time, called a
 * turn. After its turn, the tenant releases its thread. Its next turn starts once the event loops have written the
 * queued messages, and have read incoming requests such as heartbeats.
 */
final class SendScheduler {
    /**
     * The CPU time that a tenant may use in one turn, which is enough to queue a few hundred messages. A running task
     * always completes, even if it exceeds this time.
     *
     * <p>A turn is measured in CPU time because elapsed time would make it too short on a busy machine. There, queuing
     * the first message wakes an event loop, which takes the CPU away from the sending thread. The turn would run out
     * after very few messages.
     */
    static final Duration TURN = Duration.ofMillis(4);

    private static final Logger log = LoggerFactory.getLogger(SendScheduler.class);

    private final Tenants tenants;
    private final Executor pool;

    /**
     * For each tenant, the namespaces that have pending sending tasks, in the order in which they will be served. A
     * tenant is in this map while one of its tasks is running, while it waits for a thread, and while it waits for the
     * event loops to write the messages of its last turn. This map and the namespaces' task queues are guarded by
     * {@code this}.
     */
    private final Map<Tenant, Queue<NamespaceQueue>> waiting = new HashMap<>();

    private volatile Supplier<CompletableFuture<?>> whenWritten = () -> CompletableFuture.completedFuture(null);
    private volatile Ticker cpuTime = Ticker.disabledTicker();

    SendScheduler(Tenants tenants, Executor pool) {
        this.tenants = tenants;
        this.pool = pool;
    }

    /** See {@link Feed#paceBy}. */
    void paceBy(Supplier<CompletableFuture<?>> transport, Ticker threadCpuTime) {
        cpuTime = threadCpuTime;
        whenWritten = transport;
    }

    /** Returns an executor that starts the namespace's tasks in the order of their submission. */
    Executor newExecutor(NamespaceName namespace) {
        NamespaceQueue queue = new NamespaceQueue();
        return task -> {
            Tenant tenant = tenants.of(namespace);
            if (add(tenant, queue, task)) {
                pool.execute(() -> runTurn(tenant));
            }
        };
    }

    /**
     * Queues a sending task. Returns whether the tenant was idle until now, in which case the caller must submit
     * {@link #runTurn} to the thread pool.
     */
    private synchronized boolean add(Tenant tenant, NamespaceQueue queue, Runnable task) {
        queue.tasks.add(task);
        if (queue.tasks.size() > 1) {
            return false;
        }
        boolean wasIdle = !waiting.containsKey(tenant);
        waiting.computeIfAbsent(tenant, _ -> new ArrayDeque<>()).add(queue);
        return wasIdle;
    }

    private synchronized @Nullable Task next(Tenant tenant) {
        Queue<NamespaceQueue> queues = Objects.requireNonNull(waiting.get(tenant));
        NamespaceQueue queue = queues.poll();
        if (queue == null) {
            waiting.remove(tenant);
            return null;
        }
        Task task = new Task(queue, queue.tasks.remove());
        if (!queue.tasks.isEmpty()) {
            queues.add(queue);
        }
        return task;
    }

    private void runTurn(Tenant tenant) {
        long turnStart = cpuTime.read();
        long start = turnStart;
        for (Task task = next(tenant); task != null; task = next(tenant)) {
            CatchAll.failureOf(task.work()::run).ifPresent(e -> log.error("failed to send to watchers", e));
            long end = cpuTime.read();
            AtomicLong used = task.queue().usedNanos;
            if (Math.max(used.addAndGet(end - start), end - turnStart) >= TURN.toNanos()) {
                used.set(0);
                resumeWhenWritten(tenant);
                return;
            }
            start = end;
        }
    }

    private void resumeWhenWritten(Tenant tenant) {
        try {
            whenWritten.get().whenComplete((_, _) -> pool.execute(() -> runTurn(tenant)));
        } catch (RejectedExecutionException e) {
            log.debug("the event loops shut down before all messages were sent to watchers", e);
        }
    }

    private record Task(NamespaceQueue queue, Runnable work) {}

    private static final class NamespaceQueue {
        final Queue<Runnable> tasks = new ArrayDeque<>();

        /**
         * The CPU time that the namespace has used since it last had to pause for the event loops to catch up.
         *
         * <p>The value is not reset when the namespace's task queue becomes empty. That happens after each part of a
         * snapshot, because the next part is queued only when the previous one has been written. If the value were
         * reset each time, a namespace could send a large snapshot without ever pausing.
         */
        final AtomicLong usedNanos = new AtomicLong();
    }
}
