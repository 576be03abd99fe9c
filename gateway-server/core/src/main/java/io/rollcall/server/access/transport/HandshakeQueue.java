package io.rollcall.server.access.transport;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.rollcall.net.Network;
import io.rollcall.server.access.limits.HandshakeBacklog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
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
 * <p>The handshakes that have begun come first, so that the work on them is not lost to a timeout. The other sockets wait
 * in a {@link HandshakeBacklog}, where they cost almost nothing, and are refused if they wait too long.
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

    /**
     * The maximum number of turns that handshakes in progress get before a new handshake begins. Without this limit,
     * clients that send their messages in endless fragments could keep out other networks. A normal handshake needs
     * fewer turns than this, so handshakes in progress do not accumulate.
     */
    static final int MAX_TURNS_BETWEEN_STARTS = 4;

    /**
     * The time after which a waiting socket is refused. It matches the time for which Rollcall's clients wait. A
     * shorter time would not help, because nodes that are all refused at once would also all return at once.
     */
    private static final Duration MAX_DELAY = Duration.ofMinutes(2);

    private final Executor afterNextPoll;
    private final Ticker ticker;
    private final HandshakeBacklog<Network, NewSocket> backlog;
    private final Multiset<Network> open = HashMultiset.create();

    /** The waiting steps of the handshakes that have begun, in the order of the networks' turns. No queue is empty. */
    private final Map<Network, Queue<Runnable>> steps = new LinkedHashMap<>();

    private final AtomicInteger size = new AtomicInteger();
    private int turnsSinceStart;
    private boolean isScheduled;
    private long scheduledAt;

    /** An accepted socket. The queue calls either {@link #begin} or {@link #refuse}, once. */
    interface NewSocket {
        Network client();

        boolean isDisconnected();

        /** Runs the first step. Afterward, {@link HandshakeQueue#release} must be called once. */
        void begin();

        /** Closes the socket without a handshake. */
        void refuse();
    }

    /**
     * @param afterNextPoll runs a task on the event loop, after the loop has next handled its sockets' input
     */
    HandshakeQueue(Executor afterNextPoll, Ticker ticker) {
        this.afterNextPoll = afterNextPoll;
        this.ticker = ticker;
        this.backlog = new HandshakeBacklog<>(MAX_DELAY, ticker);
    }

    void start(NewSocket socket) {
        backlog.add(socket.client(), socket);
        size.incrementAndGet();
        scheduleSlice();
    }

    /** Adds a further step of a handshake that has begun. */
    void resume(Network client, Runnable step) {
        steps.computeIfAbsent(client, key -> new ArrayDeque<>(1)).add(step);
        size.incrementAndGet();
        scheduleSlice();
    }

    /** Stops counting a handshake as open, so that the network may start another. */
    void release(Network client) {
        open.remove(client);
        scheduleSlice();
    }

    /** May be called from any thread. */
    boolean isCongested() {
        return size.get() > MAX_UNCONGESTED;
    }

    private boolean mayBegin(Network client) {
        return !steps.containsKey(client) && open.count(client) < MAX_OPEN;
    }

    private boolean hasNext() {
        return !steps.isEmpty() || backlog.hasNext(this::mayBegin);
    }

    private void scheduleSlice() {
        if (!isScheduled && hasNext()) {
            isScheduled = true;
            scheduledAt = ticker.read();
            afterNextPoll.execute(this::runSlice);
        }
    }

    /**
     * Runs one slice of handshake work, which has at least one turn. The slice may last as long as the loop has just
     * spent on other work, up to {@link #MAX_SLICE_NANOS}. With slices of a fixed, short length, a tenant that keeps
     * the loop busy with calls would leave almost no time for the handshakes of other tenants.
     */
    private void runSlice() {
        long start = ticker.read();
        long slice = Math.max(TURN_NANOS, Math.min(start - scheduledAt, MAX_SLICE_NANOS));
        try {
            if (isCongested()) {
                List<NewSocket> expired = backlog.removeExpired(NewSocket::isDisconnected);
                size.addAndGet(-expired.size());
                expired.forEach(NewSocket::refuse);
            }
            do {
                long turn = Math.min(TURN_NANOS, slice - (ticker.read() - start));
                if (turnsSinceStart >= Math.min(steps.size(), MAX_TURNS_BETWEEN_STARTS)
                        && backlog.hasNext(this::mayBegin)) {
                    runBacklogTurn(turn);
                } else {
                    runTurn(turn);
                }
            } while (hasNext() && ticker.read() - start < slice);
        } finally {
            isScheduled = false;
            scheduleSlice();
        }
    }

    /**
     * Begins one waiting handshake. While only a few networks have handshakes in progress, keeps beginning more until
     * the turn ends.
     *
     * <p>This matters behind a load balancer, whose clients all share one network until their handshakes have begun and
     * their PROXY headers have been read. If each turn began only one handshake, the steps of a single flooding client
     * would hold back all others.
     */
    private void runBacklogTurn(long nanos) {
        long start = ticker.read();
        turnsSinceStart = 0;
        do {
            backlog.next(this::mayBegin).ifPresent(this::begin);
        } while (steps.size() < MAX_TURNS_BETWEEN_STARTS
                && backlog.hasNext(this::mayBegin)
                && ticker.read() - start < nanos);
    }

    /**
     * Begins a socket's handshake. If the client has already disconnected, the handshake is skipped only under
     * congestion. At other times it still runs, because the client's input may show why the connection failed.
     */
    private void begin(NewSocket socket) {
        size.decrementAndGet();
        if (isCongested() && socket.isDisconnected()) {
            socket.refuse();
        } else {
            open.add(socket.client());
            socket.begin();
        }
    }

    private void runTurn(long nanos) {
        if (steps.isEmpty()) {
            return;
        }
        Network client = steps.keySet().iterator().next();
        Queue<Runnable> queue = Objects.requireNonNull(steps.get(client));
        long start = ticker.read();
        turnsSinceStart = Math.min(turnsSinceStart + 1, MAX_TURNS_BETWEEN_STARTS);
        try {
            do {
                size.decrementAndGet();
                queue.remove().run();
            } while (!queue.isEmpty() && ticker.read() - start < nanos);
        } finally {
            steps.remove(client);
            if (!queue.isEmpty()) {
                steps.put(client, queue);
            }
        }
    }
}
