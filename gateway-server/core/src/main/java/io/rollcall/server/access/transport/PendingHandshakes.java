package io.rollcall.server.access.transport;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.rollcall.net.Network;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The unauthenticated sockets of one port, grouped by the clients' networks. When the port is at its connection limit,
 * this set selects a socket to close, so that clients at one address cannot keep out all others (I4). Thread-safe.
 */
final class PendingHandshakes {
    private final Map<PendingHandshake, Network> clients = new HashMap<>();

    /** The handshakes of each network, oldest first. No set is empty. */
    private final SetMultimap<Network, PendingHandshake> byClient = LinkedHashMultimap.create();

    synchronized void add(PendingHandshake handshake) {
        Network client = handshake.client();
        clients.put(handshake, client);
        byClient.put(client, handshake);
    }

    /**
     * Updates the network under which a handshake is listed. Behind a load balancer, a handshake is first listed under
     * the load balancer's network, until the PROXY header reveals the client's address.
     */
    synchronized void update(PendingHandshake handshake) {
        Network listed = clients.get(handshake);
        if (listed != null && !listed.equals(handshake.client())) {
            remove(handshake);
            add(handshake);
        }
    }

    /** Removes a handshake if it is present. */
    synchronized void remove(PendingHandshake handshake) {
        byClient.remove(clients.remove(handshake), handshake);
    }

    /**
     * Selects a handshake to abort so that a new client can connect, and removes it from this set. Selects the oldest
     * handshake of the network that has the most pending handshakes. Returns empty if the swap would be unfair, because
     * it would leave that network with fewer pending handshakes than the new client's network.
     */
    synchronized Optional<PendingHandshake> evictFor(Network newClient) {
        int withNew = byClient.get(newClient).size() + 1;
        Optional<PendingHandshake> evicted = byClient.asMap().values().stream()
                .max(Comparator.comparingInt(Collection::size))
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
