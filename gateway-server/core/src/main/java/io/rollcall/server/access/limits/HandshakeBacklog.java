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
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The sockets whose TLS handshakes have not begun. Their networks take turns (I4), normally in the order of arrival.
 *
 * <p>Under overload, that order would serve each client just as it gives up, and no handshake would complete. Once the
 * oldest has waited for {@link #OVERLOAD_DELAY}, the newest therefore comes first, both among the networks and among
 * the sockets of one network ("adaptive LIFO"). A flood must not always be the newest, so a network has this
 * advantage only once in {@link #MAX_DELAY}, which is as often as a refused client retries. Not thread-safe.
 *
 * @param <N> the type that identifies a network
 * @param <S> the type of the sockets
 */
public final class HandshakeBacklog<N, S> {
    /** Shorter than the default heartbeat interval of a managed namespace, after which a node tries another gateway. */
    public static final Duration OVERLOAD_DELAY = Duration.ofSeconds(4);

    /** Leaves two seconds for the handshake itself, which grpc-java abandons 10 s after it has connected. */
    public static final Duration MAX_DELAY = Duration.ofSeconds(8);

    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /** Detecting a disconnect takes a system call, and most clients that leave early do so at once. */
    private static final Duration CHECKED_AGE = SWEEP_INTERVAL.multipliedBy(2);

    private final Ticker ticker;

    /** The sockets of each network, oldest first. No queue is empty. */
    private final Map<N, Deque<Waiting<S>>> sockets = new HashMap<>();

    /** Has one entry for each key of {@link #sockets}, oldest first. */
    private final Deque<Waiting<N>> turns = new ArrayDeque<>();

    /** The times at which networks were served as the newest, during the current overload. */
    private final Map<N, Long> favoredAt = new HashMap<>();

    private long sweptAt;

    private record Waiting<T>(T value, long since) {}

    public HandshakeBacklog(Ticker ticker) {
        this.ticker = ticker;
        this.sweptAt = ticker.read();
    }

    public void add(N network, S socket) {
        if (!sockets.containsKey(network)) {
            turns.add(new Waiting<>(network, ticker.read()));
        }
        sockets.computeIfAbsent(network, key -> new ArrayDeque<>(1)).add(new Waiting<>(socket, ticker.read()));
    }

    /** Returns whether {@link #next} would return a socket. */
    public boolean hasNext(Predicate<N> mayBegin) {
        return find(turns.iterator(), mayBegin) != null;
    }

    /** Removes and returns the socket whose turn it is, among the networks that may begin another handshake. */
    public Optional<S> next(Predicate<N> mayBegin) {
        Waiting<N> oldest = find(turns.iterator(), mayBegin);
        if (oldest == null) {
            return Optional.empty();
        }
        N network = takeTurn(oldest, mayBegin);
        Deque<Waiting<S>> queue = Objects.requireNonNull(sockets.get(network));
        Waiting<S> socket = hasWaited(queue.getFirst(), OVERLOAD_DELAY) ? queue.removeLast() : queue.removeFirst();
        if (queue.isEmpty()) {
            sockets.remove(network);
        } else {
            turns.addLast(new Waiting<>(network, ticker.read()));
        }
        return Optional.of(socket.value());
    }

    private N takeTurn(Waiting<N> oldest, Predicate<N> mayBegin) {
        if (hasWaited(oldest, OVERLOAD_DELAY)) {
            Waiting<N> newest =
                    find(turns.descendingIterator(), mayBegin.and(network -> !favoredAt.containsKey(network)));
            if (newest != null) {
                turns.removeLastOccurrence(newest);
                favoredAt.put(newest.value(), ticker.read());
                return newest.value();
            }
        } else if (!favoredAt.isEmpty()) {
            favoredAt.clear();
        }
        turns.removeFirstOccurrence(oldest);
        return oldest.value();
    }

    private @Nullable Waiting<N> find(Iterator<Waiting<N>> order, Predicate<N> mayBegin) {
        return Iterators.find(order, turn -> mayBegin.test(turn.value()), null);
    }

    /**
     * Removes and returns the sockets that have waited for {@link #MAX_DELAY}, and new ones whose clients have
     * disconnected. The caller must close them. This method may be called often, but sweeps at most once a second.
     */
    public List<S> removeExpired(Predicate<S> isDisconnected) {
        long now = ticker.read();
        if (now - sweptAt < SWEEP_INTERVAL.toNanos()) {
            return List.of();
        }
        sweptAt = now;
        favoredAt.values().removeIf(time -> now - time >= MAX_DELAY.toNanos());
        List<S> expired = new ArrayList<>();
        for (Deque<Waiting<S>> queue : sockets.values()) {
            for (int left = queue.size(); left > 0; left--) {
                Waiting<S> socket = queue.removeFirst();
                if (hasWaited(socket, MAX_DELAY)
                        || (!hasWaited(socket, CHECKED_AGE) && isDisconnected.test(socket.value()))) {
                    expired.add(socket.value());
                } else {
                    queue.addLast(socket);
                }
            }
        }
        sockets.values().removeIf(Deque::isEmpty);
        turns.removeIf(turn -> !sockets.containsKey(turn.value()));
        // A NAT may always have a waiting socket. It gets a new place, like a single client that connects again.
        while (!turns.isEmpty() && hasWaited(turns.getFirst(), MAX_DELAY)) {
            turns.addLast(new Waiting<>(turns.removeFirst().value(), now));
        }
        return expired;
    }

    private boolean hasWaited(Waiting<?> entry, Duration time) {
        return ticker.read() - entry.since() >= time.toNanos();
    }
}
