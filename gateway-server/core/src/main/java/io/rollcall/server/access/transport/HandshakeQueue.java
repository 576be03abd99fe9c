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
 * runs steps for a short period, called a slice. Between two slices, the loop serves every established connection that
 * has input. The more time the loop spends on those connections, the longer the next slice may be.
 *
 * <p>Clients are grouped by the IP network that they connect from. A slice is divided into turns, and the networks get
 * one turn each in rotation, so that one network cannot use all the time.
 *
 * <p>Handshakes that have begun take priority over new ones, so that they finish before their timeout. New sockets wait
 * in a {@link HandshakeBacklog}, where they cost almost nothing, and are closed if they wait too long.
 *
 * <p>Each network may have {@value #MAX_OPEN} handshakes in progress, because each handshake holds about 50 KiB.
 * Further sockets from that network wait. There is no limit on the total across networks, because clients that connect
 * and send nothing could use up such a limit, and so block all other clients.
 *
 * <p>Except where noted, this class must be used only on its event loop.
 */
final class HandshakeQueue {
    /** How long one network's steps may run before the next network has its turn. A step is never interrupted. */
    static final long TURN_NANOS = Duration.ofMillis(1).toNanos();

    /**
     * The maximum time for which the event loop works on handshakes before it serves its established connections again.
     * This bounds the delay that handshakes cause for those connections.
     */
    static final long MAX_SLICE_NANOS = Duration.ofMillis(20).toNanos();

    /**
     * The maximum number of handshakes that one network may have in progress. A handshake counts until {@link #release}
     * is called for it.
     */
    static final int MAX_OPEN = 128;

    /** The queue counts as congested while more than this many new sockets and handshake steps are waiting. */
    static final int MAX_UNCONGESTED = 16;

    /**
     * The maximum number of turns (of about 1 ms each) that go to handshakes in progress before the queue begins a new
     * handshake. Handshakes in progress normally take priority. Without this limit, clients that send their messages in
     * endless fragments could therefore keep all new handshakes from beginning. A normal handshake needs fewer turns
     * than this, so handshakes still finish at least as fast as new ones begin.
     */
    static final int MAX_TURNS_BETWEEN_STARTS = 4;

    /**
     * How long a socket may wait for its handshake to begin before the gateway closes it. Rollcall's clients give up on
     * a connection attempt after the same time. Closing sockets earlier would not reduce the load, because the nodes
     * would all reconnect at once.
     */
    private static final Duration MAX_DELAY = Duration.ofMinutes(2);

    private final Executor afterNextPoll;
    private final Ticker ticker;
    private final HandshakeBacklog<Network, NewSocket> backlog;
    private final Multiset<Network> open = HashMultiset.create();

    /**
     * For each network, the waiting steps of the handshakes that it has in progress. The network to serve next comes
     * first. A network without waiting steps has no entry.
     */
    private final Map<Network, Queue<Runnable>> steps = new LinkedHashMap<>();

    private final AtomicInteger size = new AtomicInteger();
    private int turnsSinceStart;
    private boolean isScheduled;
    private long scheduledAt;

    /**
     * A socket that has been accepted, but whose TLS handshake has not begun. The queue makes exactly one call to
     * either {@link #begin} or {@link #refuse}.
     */
    interface NewSocket {
        Network client();

        boolean isDisconnected();

        /**
         * Begins the handshake by setting up the socket. The socket must later call {@link HandshakeQueue#release}
         * once.
         */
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

    /** Queues the next step of a handshake in progress, such as processing a message from the client. */
    void resume(Network client, Runnable step) {
        steps.computeIfAbsent(client, _ -> new ArrayDeque<>(1)).add(step);
        size.incrementAndGet();
        scheduleSlice();
    }

    /**
     * Stops counting a handshake against its network's limit of {@link #MAX_OPEN}, so that the network may begin
     * another.
     */
    void release(Network client) {
        open.remove(client);
        scheduleSlice();
    }

    /** Returns whether many sockets or handshake steps are waiting. May be called from any thread. */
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
     * Works on handshakes for a short period (a slice), and then lets the event loop serve its established connections.
     *
     * <p>The slice may last as long as the loop has just spent on other work, up to {@link #MAX_SLICE_NANOS}. If slices
     * had a fixed, short length, a tenant that keeps the loop busy with calls would leave almost no time for the
     * handshakes of other tenants.
     */
    private void runSlice() {
        long start = ticker.read();
        long slice = Math.clamp(start - scheduledAt, TURN_NANOS, MAX_SLICE_NANOS);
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
     * Begins the handshake of a waiting socket. If only a few networks have handshake steps waiting, also begins the
     * handshakes of further sockets, for up to {@code nanos}.
     *
     * <p>Beginning several handshakes in one turn matters behind a load balancer. There, all waiting sockets appear to
     * come from one network, because the client's real address is in the PROXY header, which is read only after the
     * handshake has begun. The queue can therefore treat clients fairly only once their handshakes have begun. If it
     * began only one handshake at a time, a client that opens a flood of connections would delay all others.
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
     * Begins a socket's handshake, unless the client has already disconnected and the queue is congested. If the queue
     * is not congested, even a disconnected client's handshake is run, because the data that the client sent may show
     * why its connection failed.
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
