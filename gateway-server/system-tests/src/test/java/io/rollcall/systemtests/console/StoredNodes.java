package io.rollcall.systemtests.console;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Writes nodes directly into the store before the gateway starts, because registering thousands of nodes over the
 * network would take too long. Nodes whose id is a multiple of four have the metadata {@value #NORTH}.
 */
final class StoredNodes {
    static final String NORTH = "zone=north";

    /** The longest timing, with which the nodes stay active without heartbeats. */
    private static final LeaseTiming TIMING = LeaseTiming.of(Duration.ofHours(1), Duration.ofDays(1));

    private StoredNodes() {}

    /**
     * Writes nodes directly to the store. {@code counts} maps each namespace to its number of nodes. Node IDs start at
     * 1.
     */
    static void write(Path dataDir, Map<String, Integer> counts) throws IOException {
        write(dataDir, counts, StoredNodes::metadata);
    }

    /** Same as {@link #write(Path, Map)}, but {@code metadata} supplies the metadata for each node ID. */
    static void write(Path dataDir, Map<String, Integer> counts, IntFunction<Map<String, String>> metadata)
            throws IOException {
        Files.createDirectories(dataDir);
        try (RegistryStore store = SqliteStore.open(dataDir, new SecureRandom())) {
            for (Map.Entry<String, Integer> count : counts.entrySet()) {
                store.commit(List.of(registered(new NamespaceName(count.getKey()), count.getValue(), metadata)));
            }
        }
    }

    private static NamespaceChanges registered(
            NamespaceName namespace, int nodes, IntFunction<Map<String, String>> metadata) {
        Instant now = Instant.now();
        NamespaceState state = NamespaceState.empty(now);
        List<LogEntry> entries = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            Change change = new Change.NodeChanged(node(id, metadata.apply(id), now), Optional.empty());
            state = change.applyTo(state);
            entries.add(new LogEntry(change, state.bootstrap().epoch()));
        }
        return new NamespaceChanges(namespace, entries, state);
    }

    private static Map<String, String> metadata(int id) {
        return Map.of("zone", id % 4 == 0 ? "north" : "south", "version", "1.4.2", "rack", "r" + id % 40);
    }

    private static Node node(int id, Map<String, String> metadata, Instant now) {
        NodeDetails details =
                new NodeDetails("10.1." + id / 256 + "." + id % 256, 5000, List.of("raft", "gossip"), metadata);
        Session session = new Session(NodeId.of(id), new Incarnation(id, false));
        return new Node(session, details, NodeStatus.ACTIVE, now, 1, now, id, NodeRole.MEMBER, TIMING);
    }
}
