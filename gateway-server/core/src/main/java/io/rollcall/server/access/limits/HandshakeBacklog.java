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
 * A queue of sockets that wait for their TLS handshakes. The sockets are grouped by the client's network. The networks
 * take turns, one socket at a time, so that one network cannot keep out the others (I4). Normally, the network that has
 * waited longest is served next, starting with its oldest socket. Not thread-safe.
 *
 * <p>Under overload, that order would start each handshake just as its client gives up, and no handshake would
 * complete. So once the oldest entry has waited for {@link #OVERLOAD_DELAY}, the newest one is served first ("adaptive
 * LIFO"). This applies both among the networks and among the sockets of one network.
 *
 * <p>Under overload, a network that floods the port would always be the newest, and so would get every handshake. Each
 * network may therefore skip ahead of older ones only once per {@link #RETRY_INTERVAL}.
 *
 * @param <N> the type that identifies a network
 * @param <S> the type of the sockets
 */
public final class HandshakeBacklog<N, S> {
    /**
     * The waiting time at which the backlog counts as overloaded, and starts to serve the newest sockets first. This
     * must happen before clients give up. By default, a node of a managed namespace tries another gateway after 5 s.
     */
    public static final Duration OVERLOAD_DELAY = Duration.ofSeconds(4);

    /**
     * The approximate time after which a client that is still waiting for its handshake gives up and connects again.
     * The value is slightly less than the 10 s that a plain grpc-java client waits.
     */
    public static final Duration RETRY_INTERVAL = Duration.ofSeconds(8);

    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /**
     * How often to check whether the client of a waiting socket has disconnected. Each check takes a system call, so
     * {@link #removeExpired} checks a socket once shortly after it has arrived, and afterward only at this interval.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(12);

    private final Duration maxDelay;
    private final Ticker ticker;

    /** The sockets of each network, oldest first. No queue is empty. */
    private final Map<N, Deque<Waiting<S>>> sockets = new HashMap<>();

    /**
     * The networks that have waiting sockets, starting with the one that has waited longest. A network that has been
     * served moves to the end. There is one entry for each key of {@link #sockets}.
     */
    private final Deque<Turn<N, S>> turns = new ArrayDeque<>();

    /**
     * For each network, when it last skipped ahead of networks that had waited longer. Cleared when the overload ends.
     */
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
        Deque<Waiting<S>> queue = sockets.computeIfAbsent(network, _ -> new ArrayDeque<>(1));
        if (queue.isEmpty()) {
            turns.add(new Turn<>(network, queue, ticker.read()));
        }
        queue.add(new Waiting<>(socket, ticker.read()));
    }

    /** Returns whether {@link #next} would return a socket. */
    public boolean hasNext(Predicate<N> mayBegin) {
        return find(turns.iterator(), mayBegin) != null;
    }

    /**
     * Removes and returns the socket whose handshake should begin next. Skips the networks for which {@code mayBegin}
     * is false.
     */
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
     * disconnected. The caller must close them. This method may be called often, because it examines the sockets at
     * most once a second.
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
        return List.copyOf(expired);
    }

    /**
     * Moves a network to the position of the newest arrival if it has waited for {@link #RETRY_INTERVAL} and its
     * clients are still opening new sockets.
     *
     * <p>Under overload, the network that has arrived last is served first. A network with a single client gets that
     * chance repeatedly: when the client gives up, the network leaves the queue, and it arrives again when the client
     * retries. A network with many clients behind a NAT may always have a waiting socket, and so never leave the queue.
     * Without this method, it would stay among the oldest networks, which are served last.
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
