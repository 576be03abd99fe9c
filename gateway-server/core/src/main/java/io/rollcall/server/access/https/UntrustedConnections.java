package io.rollcall.server.access.https;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The connections that count against the connection limits, grouped by network and kept in the order of eviction.
 * During a flood, every new connection evicts another, so choosing one must be cheap.
 * Guarded by the lock of {@link ConnectionLimiter}.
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
     * Adds the connection as the most recently active one, unless it is trusted. The connection must be removed before
     * its requests or its trust change.
     */
    void add(ClientConnection client) {
        if (!client.isTrusted()) {
            Group group = byNetwork.computeIfAbsent(client.network(), network -> new Group());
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

    /** Returns the connection to evict if the given network, or all networks together, exceed their limit. */
    Optional<ClientConnection> evictionCandidate(String network) {
        Group group = byNetwork.get(network);
        if (group != null && group.weight > limits.maxPerNetwork()) {
            return group.evictionCandidate();
        }
        if (totalWeight <= limits.maxTotal()) {
            return Optional.empty();
        }
        // Evict from the busiest network only if it uses a significant part of the limit. If a flood is spread over
        // many networks with one connection each, an ordinary client's network becomes the busiest just by sending a
        // request, and must not be singled out for that.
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
         * even if it is being served. If it were spared, a few such connections could fill the network's limit, and
         * every new connection, such as that of a health probe, would be evicted at once.
         */
        Optional<ClientConnection> evictionCandidate() {
            return withManyRequests.stream().findFirst().or(() -> longestIdle(others));
        }
    }
}
