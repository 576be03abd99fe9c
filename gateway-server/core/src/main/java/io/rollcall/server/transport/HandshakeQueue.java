package io.rollcall.server.transport;

import io.rollcall.net.Network;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the TLS handshakes of one event loop, so that a burst of new connections delays neither established
 * connections nor clients at other addresses (I4).
 *
 * <p>A handshake consists of a few steps: setting up the socket, and processing each message from the client. The queue
 * runs one step at a time, in short slices. Between two slices, the loop serves every established connection that has
 * input. Within a slice, the clients' networks take turns:
 *
 * <pre>
 *   | established | A | established | B | established | A | established, under load    | B | A | B | A |
 * </pre>
 *
 * <p>The queue limits running steps instead of open handshakes. With a fixed number of open handshakes, a few clients
 * that send nothing could keep everyone else waiting.
 *
 * <p>This class must be used only on its event loop.
 */
final class HandshakeQueue {
    /** How long one network's steps may run before the next network has its turn. A step is never interrupted. */
    static final long TURN_NANOS = Duration.ofMillis(1).toNanos();

    /** The longest slice, which bounds the delay that handshakes add for established connections. */
    static final long MAX_SLICE_NANOS = Duration.ofMillis(20).toNanos();

    /** The number of waiting steps above which the queue counts as congested. */
    static final int MAX_UNCONGESTED = 16;

    private final Executor afterNextPoll;
    private final LongSupplier nanos;

    /** The networks that have waiting steps, in the order of their next turns. */
    private final Map<Network, Steps> waiting = new LinkedHashMap<>();

    private int size;
    private boolean isScheduled;
    private long scheduledAt;

    /**
     * The waiting steps of one network. Handshakes that have started come first, so that they do not time out while new
     * ones are started.
     */
    private static final class Steps {
        private final Queue<Runnable> started = new ArrayDeque<>();
        private final Queue<Runnable> notStarted = new ArrayDeque<>();

        @Nullable
        Runnable poll() {
            return started.isEmpty() ? notStarted.poll() : started.poll();
        }
    }

    /**
     * @param afterNextPoll runs a task on the event loop, after the loop has next handled its sockets' input
     * @param nanos the monotonic clock in nanoseconds
     */
    HandshakeQueue(Executor afterNextPoll, LongSupplier nanos) {
        this.afterNextPoll = afterNextPoll;
        this.nanos = nanos;
    }

    /** Adds the first step of a handshake. */
    void start(Network client, Runnable step) {
        add(stepsOf(client).notStarted, step);
    }

    /** Adds a further step of a handshake that has started. */
    void resume(Network client, Runnable step) {
        add(stepsOf(client).started, step);
    }

    boolean isCongested() {
        return size > MAX_UNCONGESTED;
    }

    private Steps stepsOf(Network client) {
        return waiting.computeIfAbsent(client, network -> new Steps());
    }

    private void add(Queue<Runnable> steps, Runnable step) {
        steps.add(step);
        size++;
        scheduleSlice();
    }

    private void scheduleSlice() {
        if (!isScheduled && size > 0) {
            isScheduled = true;
            scheduledAt = nanos.getAsLong();
            afterNextPoll.execute(this::runSlice);
        }
    }

    /**
     * Runs at least one turn. The slice may last as long as the loop has just spent on other work. Otherwise, a tenant
     * that keeps the loop busy with calls would leave almost no time for the handshakes of other tenants.
     */
    private void runSlice() {
        long start = nanos.getAsLong();
        long slice = Math.min(start - scheduledAt, MAX_SLICE_NANOS);
        try {
            do {
                runTurn();
            } while (size > 0 && nanos.getAsLong() - start < slice);
        } finally {
            isScheduled = false;
            scheduleSlice();
        }
    }

    private void runTurn() {
        Network client = waiting.keySet().iterator().next();
        Steps steps = stepsOf(client);
        long start = nanos.getAsLong();
        for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
            size--;
            step.run();
            if (nanos.getAsLong() - start >= TURN_NANOS) {
                break;
            }
        }
        waiting.remove(client);
        if (!steps.started.isEmpty() || !steps.notStarted.isEmpty()) {
            waiting.put(client, steps);
        }
    }
}
