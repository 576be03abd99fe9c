package io.rollcall.bench;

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
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRestore;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.StoreCopy;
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
import java.util.stream.Stream;

/**
 * Creates stores with many registered nodes. The nodes are written directly through the store interface, because
 * registering that many over the network would take too long.
 */
final class PrefilledStore {
    /**
     * The command-line options for a gateway that serves a prefilled store. They raise the quotas and the node timeout.
     */
    static final List<String> OPTIONS = Stream.concat(
                    Nodes.LONG_TIMEOUTS.stream(),
                    Stream.of(
                            "--quota-nodes", "10000000", "--quota-metadata", "400MiB", "--quota-read-rate", "10000000"))
            .toList();

    private static final int BATCH = 1_000;

    /**
     * The heartbeat interval and node timeout that are stored with each node. They must match
     * {@link Nodes#LONG_TIMEOUTS}, with which the gateway is started. Otherwise, the gateway would rewrite every node
     * with its configured values.
     */
    private static final LeaseTiming TIMING = LeaseTiming.of(Duration.ofHours(1), Duration.ofDays(1));

    private PrefilledStore() {}

    /** Returns a new data directory under {@code scratch}, in which each namespace has the given number of nodes. */
    static Path create(Path scratch, List<String> namespaces, int nodes) throws IOException {
        Path dataDir = Files.createTempDirectory(scratch, "filled");
        try (RegistryStore store = SqliteStore.open(dataDir, new SecureRandom())) {
            for (String namespace : namespaces) {
                register(store, new NamespaceName(namespace), nodes);
            }
        }
        return dataDir;
    }

    private static void register(RegistryStore store, NamespaceName namespace, int nodes) throws IOException {
        NamespaceState state = NamespaceState.empty(Instant.now());
        for (int first = 1; first <= nodes; first += BATCH) {
            List<LogEntry> entries = new ArrayList<>(BATCH);
            for (int id = first; id < Math.min(first + BATCH, nodes + 1); id++) {
                Change change = new Change.NodeChanged(node(id), Optional.empty());
                state = change.applyTo(state);
                entries.add(new LogEntry(change, state.bootstrap().epoch()));
            }
            store.commit(List.of(new NamespaceChanges(namespace, entries, state)));
        }
    }

    /** Copies a store to a new data directory. */
    static Path copy(Path dataDir, Path scratch) throws IOException {
        Path copy = Files.createTempDirectory(scratch, "data");
        try (Stream<Path> files = Files.list(dataDir)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    /** Copies the registry from the given data directory into an etcd cluster, which must be empty. */
    static void copyToEtcd(Path dataDir, EtcdAddress to) throws IOException {
        try (EtcdClient etcd = new EtcdClient(to)) {
            StoreContent content = StoreCopy.read(dataDir.resolve(SqliteStore.FILE));
            new EtcdRestore(etcd, new EtcdKeys(Etcd.PREFIX)).run(content, RegistryIds.newId(new SecureRandom()));
        }
    }

    /**
     * Returns a node with the same capabilities and metadata keys as a node registered with {@link Nodes#registration}.
     */
    private static Node node(int id) {
        Session session = new Session(NodeId.of(id), new Incarnation(0x5eed_0000_0000_0000L + id, false));
        NodeDetails details = new NodeDetails(
                "10." + (id >> 16) + "." + (id >> 8 & 255) + "." + (id & 255),
                5000,
                List.of("raft", "gossip"),
                Map.of("zone", "eu-1a", "version", "1.4.2", "rack", "r" + id % 40));
        Instant now = Instant.now();
        return new Node(session, details, NodeStatus.ACTIVE, now, 1, now, id, NodeRole.MEMBER, TIMING);
    }
}
