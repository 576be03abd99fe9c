package io.rollcall.server.store.etcd;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.etcd.KeyValue;
import io.rollcall.net.HostPort;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.Eventually;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives the tests of other packages access to package-private parts of the etcd store. */
public final class StoreInternals {
    private StoreInternals() {}

    /** A commit as it was written to etcd. */
    public record DecodedCommit(long firstRevision, long revision, long branch, List<LogEntry> entries) {}

    /** Decodes a commit, or returns empty if the key does not hold a commit. */
    public static Optional<DecodedCommit> decode(EtcdKeys keys, KeyValue value) throws IOException {
        Optional<NamespaceName> namespace = keys.commitNamespace(value.getKey());
        if (namespace.isEmpty()) {
            return Optional.empty();
        }
        Commit commit = Commit.read(namespace.get(), value.getValue());
        return Optional.of(new DecodedCommit(
                commit.firstRevision(), commit.revision(), commit.branch(), commit.entries(NodeMap.empty())));
    }

    /** Returns a record store that does not belong to a gateway. */
    public static EtcdRecordStore recordStore(Etcd etcd, String prefix) throws IOException {
        EtcdKeys keys = new EtcdKeys(prefix);
        return recordStore(etcd, keys, new ReplicaFreshness(etcd, keys, Ticker.systemTicker()));
    }

    public static EtcdRecordStore recordStore(Etcd etcd, EtcdKeys keys, ReplicaFreshness freshness) throws IOException {
        return new EtcdRecordStore(etcd, keys, freshness, new RollbackDetector(etcd, keys, SeenRevision.of("a")));
    }

    /** Does what a new gateway does first at startup, and returns the registry id. */
    public static String openRegistry(Etcd etcd, EtcdKeys keys) throws IOException {
        return RegistryPresence.findOrCreate(etcd, keys, SeenRevision.of("a"), new SecureRandom());
    }

    /** Restores a backup that has only a registry. */
    public static void restore(Etcd etcd, EtcdKeys keys, Map<NamespaceName, StoredNamespace> namespaces)
            throws IOException {
        new EtcdRestore(etcd, keys).run(new StoreContent(namespaces, List.of()), RegistryIds.newId(new SecureRandom()));
    }

    /** Records in the data directory that its gateway uses the registry. */
    public static void useRegistry(SeenRevision seen, String registry) throws IOException {
        seen.update(registry, 1);
    }

    public static EtcdClient client(EtcdProcess etcd) {
        return EtcdStoreTest.client(etcd);
    }

    /**
     * Returns a client that waits for a slow member. A gateway's client would fail the call after two seconds and
     * replace its connection, which a test on a busy machine does not expect.
     */
    static EtcdClient clientThatWaits(List<HostPort> endpoints) {
        EtcdAddress address =
                new EtcdAddress(endpoints, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        return new EtcdClient(address, EtcdEndpoints.Resolver.DNS, Eventually.TIMEOUT);
    }

    /** Returns the state of a gateway that has never connected to a registry. */
    public static SeenRevision newGateway(String id) {
        return SeenRevision.of(id);
    }
}
