package io.rollcall.server.backup;

import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.etcd.Etcd;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.EtcdRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keys that a gateway cluster shares in etcd, and the metrics token of one of its gateways. */
final class EtcdBackupStore implements BackupStore {
    private static final Logger log = LoggerFactory.getLogger(EtcdBackupStore.class);

    private final Etcd etcd;
    private final EtcdKeys keys;
    private final EtcdRegistry registry;
    private final EtcdRestore restore;
    private final MetricsTokenFile token;

    /** @param etcd the client, which this object closes */
    EtcdBackupStore(Etcd etcd, String prefix, Path dataDir) {
        this.etcd = etcd;
        this.keys = new EtcdKeys(prefix);
        this.registry = new EtcdRegistry(etcd, prefix);
        this.restore = new EtcdRestore(etcd, keys);
        this.token = new MetricsTokenFile(dataDir);
    }

    @Override
    public String name() {
        return "etcd under " + keys.prefix();
    }

    @Override
    public StoreContent read() throws IOException {
        return registry.read();
    }

    @Override
    public Optional<Existing> prepareRestore() throws IOException {
        restore.requireNoGateway();
        restore.completeInterrupted();
        String id = registry.id();
        token.settleStaged(id);
        if (!registry.hasData()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Existing(id, Optional.of(registry.readRecords())));
        } catch (EtcdException e) {
            throw e;
        } catch (IOException e) {
            log.warn("the existing console records cannot be read: {}", e.getMessage());
            return Optional.of(new Existing(id, Optional.empty()));
        }
    }

    @Override
    public void restore(BackupContent backup, RestoreRecord record) throws IOException {
        if (backup.metricsToken().isPresent()) {
            token.stage(record.registry(), backup.metricsToken().get());
        }
        restore.run(backup.store(), record);
        try {
            token.settleStaged(record.registry());
        } catch (IOException e) {
            throw new UnfinishedException(
                    "restore", e, "Only the metrics token remains, which the gateway restores when it starts");
        }
    }

    @Override
    public void close() {
        etcd.close();
    }
}
