package io.rollcall.server.access.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.net.Network;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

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
 * <p>Each network may have {@value #MAX_OPEN} open handshakes, because each holds about 50 KiB. Its further sockets
 * wait. There is no limit across networks, because clients that send nothing could exhaust such a limit.
 *
 * <p>Except where noted, this class must be used only on its event loop.
 */
final class HandshakeQueue {
    /** How long one network's steps may run before the next network has its turn. A step is never interrupted. */
    static final long TURN_NANOS = Duration.ofMillis(1).toNanos();

    /** The longest slice, which bounds the delay that handshakes add for established connections. */
    static final long MAX_SLICE_NANOS = Duration.ofMillis(20).toNanos();

    /** The maximum number of handshakes of one network that have started and have not been released. */
    static final int MAX_OPEN = 128;

    /** The number of waiting steps above which the queue counts as congested. */
    static final int MAX_UNCONGESTED = 16;

    private final Executor afterNextPoll;
    private final Ticker ticker;

    /** The networks that have waiting steps or open handshakes. */
    private final Map<Network, Steps> byClient = new HashMap<>();

    /** The networks that have a step that may run, in the order of their next turns. */
    private final Set<Steps> turns = new LinkedHashSet<>();

    private final AtomicInteger size = new AtomicInteger();
    private boolean isScheduled;
    private long scheduledAt;

    /**
     * The waiting steps of one network. Handshakes that have started come first, so that they do not time out while new
     * ones are started.
     */
    private static final class Steps {
        private final Network client;
        private final Queue<Runnable> started = new ArrayDeque<>();
        private final Queue<Runnable> notStarted = new ArrayDeque<>();
        private int open;

        Steps(Network client) {
            this.client = client;
        }

        boolean hasNext() {
            return !started.isEmpty() || (!notStarted.isEmpty() && open < MAX_OPEN);
        }

        Runnable next() {
            if (!started.isEmpty()) {
                return started.remove();
            }
            open++;
            return notStarted.remove();
        }
    }

    /**
     * @param afterNextPoll runs a task on the event loop, after the loop has next handled its sockets' input
     */
    HandshakeQueue(Executor afterNextPoll, Ticker ticker) {
        this.afterNextPoll = afterNextPoll;
        this.ticker = ticker;
    }

    /** Adds the first step of a handshake. Once that step has begun, the caller must call {@link #release} once. */
    void start(Network client, Runnable step) {
        add(client, stepsOf(client).notStarted, step);
    }

    /** Adds a further step of a handshake that has started. */
    void resume(Network client, Runnable step) {
        add(client, stepsOf(client).started, step);
    }

    /** Stops counting a handshake as open, so that the network may start another. */
    void release(Network client) {
        Steps steps = stepsOf(client);
        steps.open--;
        update(steps);
    }

    /** May be called from any thread. */
    boolean isCongested() {
        return size.get() > MAX_UNCONGESTED;
    }

    private Steps stepsOf(Network client) {
        return byClient.computeIfAbsent(client, Steps::new);
    }

    private void add(Network client, Queue<Runnable> queue, Runnable step) {
        queue.add(step);
        size.incrementAndGet();
        update(stepsOf(client));
    }

    /** Gives the network a turn if it needs one, and forgets the network if it has nothing left. */
    private void update(Steps steps) {
        if (steps.hasNext()) {
            turns.add(steps);
            scheduleSlice();
        } else {
            turns.remove(steps);
            if (steps.open == 0) {
                byClient.remove(steps.client, steps);
            }
        }
    }

    private void scheduleSlice() {
        if (!isScheduled && !turns.isEmpty()) {
            isScheduled = true;
            scheduledAt = ticker.read();
            afterNextPoll.execute(this::runSlice);
        }
    }

    /**
     * Runs at least one turn. The slice may last as long as the loop has just spent on other work. Otherwise, a tenant
     * that keeps the loop busy with calls would leave almost no time for the handshakes of other tenants.
     */
    private void runSlice() {
        long start = ticker.read();
        long slice = Math.min(start - scheduledAt, MAX_SLICE_NANOS);
        try {
            do {
                runTurn();
            } while (!turns.isEmpty() && ticker.read() - start < slice);
        } finally {
            isScheduled = false;
            scheduleSlice();
        }
    }

    private void runTurn() {
        Steps steps = turns.iterator().next();
        long start = ticker.read();
        try {
            do {
                size.decrementAndGet();
                steps.next().run();
            } while (steps.hasNext() && ticker.read() - start < TURN_NANOS);
        } finally {
            turns.remove(steps);
            update(steps);
        }
    }
}
