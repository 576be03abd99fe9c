package io.rollcall.server.access.https;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The connections that count against the connection limits, grouped by the client's network. When a limit is exceeded,
 * one of them is evicted (closed). During a flood, that happens for every new connection, so the connections are kept
 * in the order of eviction to make the choice cheap. Guarded by the lock of {@link ConnectionLimiter}.
 */
final class UntrustedConnections {
    /**
     * When the total limit is exceeded, a connection of the busiest network is evicted, but only if that network uses
     * more than 1/50 of the limit. If it uses less, the longest idle connection of any network is evicted.
     */
    private static final int SMALL_SHARE_DIVISOR = 50;

    private final ClientLimits limits;
    private final Set<ClientConnection> all = new LinkedHashSet<>();
    private final Map<String, Group> byNetwork = new HashMap<>();
    private int totalWeight;

    UntrustedConnections(ClientLimits limits) {
        this.limits = limits;
    }

    /**
     * Adds the connection as the most recently active one. Does nothing if the connection is trusted, because it is
     * then exempt from the limits.
     *
     * <p>This class counts a connection according to its pending requests and whether it is trusted. Before changing
     * either, the caller must remove the connection, and afterward add it again.
     */
    void add(ClientConnection client) {
        if (!client.isTrusted()) {
            Group group = byNetwork.computeIfAbsent(client.network(), _ -> new Group());
            group.queueFor(client).add(client);
            all.add(client);
            group.weight += client.weight();
            totalWeight += client.weight();
        }
    }

    void remove(ClientConnection client) {
        Group group = byNetwork.get(client.network());
        if (group != null && group.queueFor(client).remove(client)) {
            all.remove(client);
            group.weight -= client.weight();
            totalWeight -= client.weight();
            if (group.weight == 0) {
                byNetwork.remove(client.network());
            }
        }
    }

    /**
     * Returns the connection to evict because a limit is exceeded: either the given network's own limit, or the total
     * limit for all networks. Returns empty if neither is exceeded, or if no connection can be evicted.
     */
    Optional<ClientConnection> evictionCandidate(String network) {
        Group group = byNetwork.get(network);
        if (group != null && group.weight > limits.maxPerNetwork()) {
            return group.evictionCandidate();
        }
        if (totalWeight <= limits.maxTotal()) {
            return Optional.empty();
        }
        // The total limit is exceeded, perhaps by a flood that is spread over many networks with one connection each. A
        // network's weight counts both its connections and their pending requests, so an ordinary client with one
        // connection and one request would outweigh each of the flood's networks. To spare such a client, evict from
        // the busiest network only if that network uses a significant part of the total limit.
        Group busiest = Collections.max(byNetwork.values(), Comparator.comparingInt(other -> other.weight));
        return busiest.weight > limits.maxTotal() / SMALL_SHARE_DIVISOR
                ? busiest.evictionCandidate()
                : longestIdle(all);
    }

    private static Optional<ClientConnection> longestIdle(Set<ClientConnection> connections) {
        return connections.stream().filter(client -> !client.isBeingServed()).findFirst();
    }

    /** The connections of one network. In both sets, the connection that has been idle longest comes first. */
    private static final class Group {
        private final Set<ClientConnection> withManyRequests = new LinkedHashSet<>();
        private final Set<ClientConnection> others = new LinkedHashSet<>();
        private int weight;

        Set<ClientConnection> queueFor(ClientConnection client) {
            return client.hasManyRequests() ? withManyRequests : others;
        }

        /**
         * Returns the connection to evict from this network. A connection with many pending requests is chosen first,
         * even if the server is processing one of them. Otherwise, a few such connections could use up the network's
         * limit while being impossible to evict. Every new connection from that network, such as that of a health
         * probe, would then be evicted at once.
         */
        Optional<ClientConnection> evictionCandidate() {
            return withManyRequests.stream().findFirst().or(() -> longestIdle(others));
        }
    }
}
