package io.rollcall.server.access.limits;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Iterators;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The sockets whose TLS handshakes have not begun. The clients' networks take turns (I4), normally in the order of
 * their arrival. Not thread-safe.
 *
 * <p>Under overload, that order would reach each client just as it gives up, and no handshake would complete. So once
 * the oldest entry has waited for {@link #OVERLOAD_DELAY}, the newest one is served first ("adaptive LIFO"). This
 * applies both among the networks and among the sockets of one network.
 *
 * <p>A network that floods the port would always be the newest. A network is therefore served ahead of its turn only
 * once per {@link #RETRY_INTERVAL}.
 *
 * @param <N> the type that identifies a network
 * @param <S> the type of the sockets
 */
public final class HandshakeBacklog<N, S> {
    /**
     * The waiting time at which the backlog counts as overloaded. In a managed namespace, a node by default tries
     * another gateway after one heartbeat interval of 5 s, so this time is shorter.
     */
    public static final Duration OVERLOAD_DELAY = Duration.ofSeconds(4);

    /**
     * The approximate time after which a waiting client connects again. It is slightly less than the 10 s after which a
     * plain grpc-java client gives up.
     */
    public static final Duration RETRY_INTERVAL = Duration.ofSeconds(8);

    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /**
     * How often a waiting socket is checked for a client that has disconnected. Each check takes a system call, so a
     * socket is checked at its first sweep and then only at this interval.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(12);

    private final Duration maxDelay;
    private final Ticker ticker;

    /** The sockets of each network, oldest first. No queue is empty. */
    private final Map<N, Deque<Waiting<S>>> sockets = new HashMap<>();

    /**
     * The networks that have waiting sockets, in the order of their turns. There is one entry for each key of
     * {@link #sockets}.
     */
    private final Deque<Turn<N, S>> turns = new ArrayDeque<>();

    /** The time at which each network was last served ahead of its turn, during the current overload. */
    private final Map<N, Long> favoredAt = new HashMap<>();

    private long sweptAt;

    private record Waiting<S>(S value, long since) {}

    private record Turn<N, S>(N network, Deque<Waiting<S>> queue, long since) {
        Turn<N, S> renewedAt(long now) {
            return new Turn<>(network, queue, now);
        }
    }

    public HandshakeBacklog(Duration maxDelay, Ticker ticker) {
        this.maxDelay = maxDelay;
        this.ticker = ticker;
        this.sweptAt = ticker.read();
    }

    public void add(N network, S socket) {
        Deque<Waiting<S>> queue = sockets.computeIfAbsent(network, key -> new ArrayDeque<>(1));
        if (queue.isEmpty()) {
            turns.add(new Turn<>(network, queue, ticker.read()));
        }
        queue.add(new Waiting<>(socket, ticker.read()));
    }

    /** Returns whether {@link #next} would return a socket. */
    public boolean hasNext(Predicate<N> mayBegin) {
        return find(turns.iterator(), mayBegin) != null;
    }

    /** Removes and returns the socket whose turn it is, among the networks that may begin another handshake. */
    public Optional<S> next(Predicate<N> mayBegin) {
        Turn<N, S> oldest = find(turns.iterator(), mayBegin);
        if (oldest == null) {
            return Optional.empty();
        }
        Turn<N, S> turn = takeTurn(oldest, mayBegin);
        Deque<Waiting<S>> queue = turn.queue();
        Waiting<S> socket = hasWaitedTooLong(queue.getFirst().since()) ? queue.removeLast() : queue.removeFirst();
        if (queue.isEmpty()) {
            sockets.remove(turn.network());
        } else {
            turns.addLast(turn.renewedAt(ticker.read()));
        }
        return Optional.of(socket.value());
    }

    private Turn<N, S> takeTurn(Turn<N, S> oldest, Predicate<N> mayBegin) {
        if (hasWaitedTooLong(oldest.since())) {
            Turn<N, S> newest =
                    find(turns.descendingIterator(), mayBegin.and(network -> !favoredAt.containsKey(network)));
            if (newest != null) {
                turns.removeLastOccurrence(newest);
                favoredAt.put(newest.network(), ticker.read());
                return newest;
            }
        } else if (!favoredAt.isEmpty()) {
            favoredAt.clear();
        }
        turns.removeFirstOccurrence(oldest);
        return oldest;
    }

    private @Nullable Turn<N, S> find(Iterator<Turn<N, S>> order, Predicate<N> mayBegin) {
        return Iterators.find(order, turn -> mayBegin.test(turn.network()), null);
    }

    /**
     * Removes and returns the sockets that have waited for the maximum delay, and those whose clients have
     * disconnected. The caller must close them. This method may be called often, but sweeps at most once a second.
     */
    public List<S> removeExpired(Predicate<S> isDisconnected) {
        long now = ticker.read();
        if (now - sweptAt < SWEEP_INTERVAL.toNanos()) {
            return List.of();
        }
        long elapsed = now - sweptAt;
        sweptAt = now;
        favoredAt.values().removeIf(time -> now - time >= RETRY_INTERVAL.toNanos());
        List<S> expired = new ArrayList<>();
        for (Deque<Waiting<S>> queue : sockets.values()) {
            for (int left = queue.size(); left > 0; left--) {
                Waiting<S> socket = queue.removeFirst();
                long age = now - socket.since();
                boolean isCheckDue = age % CHECK_INTERVAL.toNanos() <= elapsed;
                if (age >= maxDelay.toNanos() || (isCheckDue && isDisconnected.test(socket.value()))) {
                    expired.add(socket.value());
                } else {
                    queue.addLast(socket);
                }
            }
        }
        sockets.values().removeIf(Deque::isEmpty);
        turns.removeIf(turn -> turn.queue().isEmpty());
        moveUpRetryingNetworks(now);
        return expired;
    }

    /**
     * Makes a network the newest again if it has waited for {@link #RETRY_INTERVAL} and still receives new sockets.
     *
     * <p>Under overload, the newest network is served first. A single client becomes the newest whenever it gives up
     * and connects again. A network with many clients behind a NAT may always have a waiting socket, so without this
     * step it would stay among the oldest.
     */
    private void moveUpRetryingNetworks(long now) {
        long interval = RETRY_INTERVAL.toNanos();
        Predicate<Turn<N, S>> isRetrying = turn ->
                now - turn.since() >= interval && now - turn.queue().getLast().since() < interval;
        List<Turn<N, S>> retrying = turns.stream().filter(isRetrying).toList();
        turns.removeIf(isRetrying);
        retrying.forEach(turn -> turns.addLast(turn.renewedAt(now)));
    }

    private boolean hasWaitedTooLong(long arrival) {
        return ticker.read() - arrival >= OVERLOAD_DELAY.toNanos();
    }
}
