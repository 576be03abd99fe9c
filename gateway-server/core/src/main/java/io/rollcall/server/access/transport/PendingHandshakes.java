package io.rollcall.server.access.transport;

import io.rollcall.net.Network;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The unauthenticated sockets of one port, grouped by the clients' networks. When the port is at its connection limit,
 * this set selects a socket to close, so that clients at one address cannot keep out all others (I4). Thread-safe.
 */
final class PendingHandshakes {
    private final Map<PendingHandshake, Network> clients = new HashMap<>();

    /** The handshakes of each network, oldest first. No set is empty. */
    private final Map<Network, Set<PendingHandshake>> byClient = new HashMap<>();

    synchronized void add(PendingHandshake handshake) {
        Network client = handshake.client();
        clients.put(handshake, client);
        byClient.computeIfAbsent(client, network -> new LinkedHashSet<>()).add(handshake);
    }

    /** Moves a handshake to its client's network, which changes when a PROXY header is read. */
    synchronized void update(PendingHandshake handshake) {
        Network listed = clients.get(handshake);
        if (listed != null && !listed.equals(handshake.client())) {
            remove(handshake);
            add(handshake);
        }
    }

    /** Removes a handshake if it is present. */
    synchronized void remove(PendingHandshake handshake) {
        Network client = clients.remove(handshake);
        if (client != null) {
            byClient.computeIfPresent(client, (network, handshakes) -> {
                handshakes.remove(handshake);
                return handshakes.isEmpty() ? null : handshakes;
            });
        }
    }

    /**
     * Removes and returns the oldest handshake of the network that has the most. Returns empty if that network would be
     * left with fewer handshakes than the new client's.
     */
    synchronized Optional<PendingHandshake> evictFor(Network newClient) {
        int withNew = byClient.getOrDefault(newClient, Set.of()).size() + 1;
        Optional<PendingHandshake> evicted = byClient.values().stream()
                .max(Comparator.comparingInt(Set::size))
                .filter(largest -> largest.size() > withNew)
                .map(largest -> largest.iterator().next());
        evicted.ifPresent(this::remove);
        return evicted;
    }

    synchronized List<PendingHandshake> removeAll() {
        List<PendingHandshake> all = List.copyOf(clients.keySet());
        clients.clear();
        byClient.clear();
        return all;
    }
}
