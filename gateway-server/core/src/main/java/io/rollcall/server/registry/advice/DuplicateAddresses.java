package io.rollcall.server.registry.advice;

import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Finds active nodes that advertise the same host and port. This happens, for example, when containers on different
 * Docker hosts advertise their internal addresses.
 *
 * <p>The gateway only warns, because it cannot refuse such a registration: a new node may legitimately get the address
 * of a crashed node that is still listed as active.
 */
public final class DuplicateAddresses {
    public static final String CAUSE = "duplicate_address";

    private DuplicateAddresses() {}

    /**
     * Returns a single warning for the namespace, or empty if no nodes share an address. If several addresses are
     * shared, the warning names the first one and gives their number.
     */
    static Optional<Issue> find(NamespaceState state) {
        Collection<List<Node>> groups = groups(state);
        return groups.stream().findFirst().map(nodes -> describe(nodes, groups.size()));
    }

    /** Returns a warning if the given node shares its address with another active node. Scans all nodes. */
    public static Optional<Issue> findFor(int id, NamespaceState state) {
        return groups(state).stream()
                .filter(nodes -> nodes.stream().anyMatch(node -> node.id().value() == id))
                .findFirst()
                .map(nodes -> describe(nodes, 1));
    }

    private static Collection<List<Node>> groups(NamespaceState state) {
        Map<String, Node> firstHolders = new HashMap<>();
        Map<String, List<Node>> shared = new LinkedHashMap<>();
        state.liveNodes().filter(node -> node.status() == NodeStatus.ACTIVE).forEach(node -> {
            String address = node.details().address().toLowerCase(Locale.ROOT);
            Node first = firstHolders.putIfAbsent(address, node);
            if (first != null) {
                shared.computeIfAbsent(address, _ -> new ArrayList<>(List.of(first)))
                        .add(node);
            }
        });
        return shared.values();
    }

    private static Issue describe(List<Node> nodes, int sharedAddresses) {
        List<Integer> ids = nodes.stream().map(node -> node.id().value()).toList();
        return new Issue(
                Severity.WARNING,
                CAUSE,
                Issue.naming(ids) + " advertise the same address "
                        + nodes.getFirst().details().address()
                        + (sharedAddresses > 1 ? ", one of " + sharedAddresses + " shared addresses" : ""),
                nodes.stream().map(Node::joinedAt).sorted().toList().get(1), // The second node caused the conflict.
                "a connection to that address reaches at most one of these nodes",
                "advertise an address of each node that all other nodes can reach: in Docker, the host's address and"
                        + " the published port; across sites, the node's address in a VPN",
                "",
                ids,
                "");
    }
}
