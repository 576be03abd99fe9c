package io.rollcall.server.store.backup;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.EtcdRestore;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Backs up and restores the store of a gateway cluster, which consists of the etcd keys under {@code prefix}.
 *
 * @param etcd the client, which this object closes
 */
record EtcdBackupStore(Etcd etcd, String prefix) implements BackupStore {
    @Override
    public String name() {
        return "etcd under " + prefix;
    }

    @Override
    public String registryId() throws IOException {
        return new EtcdRegistry(etcd, new EtcdKeys(prefix)).id();
    }

    @Override
    public StoreContent read() throws IOException {
        return new EtcdRegistry(etcd, new EtcdKeys(prefix)).read();
    }

    @Override
    public List<RawRecord> records() throws IOException {
        EtcdRegistry registry = new EtcdRegistry(etcd, new EtcdKeys(prefix));
        List<RawRecord> records = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            records.addAll(registry.records(kind));
        }
        return records;
    }

    Optional<String> findRegistryId() throws IOException {
        return new EtcdRegistry(etcd, new EtcdKeys(prefix)).findId();
    }

    @Override
    public Optional<Path> restore(StoreContent content, RestoreRecord record) throws IOException {
        new EtcdRestore(etcd, new EtcdKeys(prefix)).run(content, record.registry());
        return Optional.empty();
    }

    @Override
    public void close() {
        etcd.close();
    }
}
