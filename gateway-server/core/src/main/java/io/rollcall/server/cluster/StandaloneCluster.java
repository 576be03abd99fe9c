package io.rollcall.server.cluster;

import com.google.common.io.Closer;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.cluster.membership.AdvertisedHost;
import io.rollcall.server.cluster.membership.LocalNetwork;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;

/** A single gateway, which owns every namespace and keeps its state in its data directory or in memory. */
final class StandaloneCluster implements Cluster {
    private final Closer resources;
    private final Storage storage;

    /** @param resources receives everything that this constructor opens, and is closed by {@link #close} */
    StandaloneCluster(BasePart base, Path dataDir, Closer resources) throws IOException {
        this.resources = resources;
        SecureRandom random = new SecureRandom();
        SqliteStore.requireNotLost(dataDir);
        // The embedded store's database also holds the audit log, so the store opens before the log and closes after
        // it.
        SqliteStore embedded = base.config().isEmbedded() ? SqliteStore.open(dataDir, random) : null;
        RegistryStore store = embedded != null ? embedded : new InMemoryStore(random);
        resources.register(store::close);
        SqliteRecordStore recordStore =
                embedded != null ? new SqliteRecordStore(embedded.database()) : SqliteRecordStore.open(dataDir);
        resources.register(recordStore::close);
        Audit audit = Audit.open(base, dataDir, embedded);
        resources.register(audit::close);
        storage = new Storage(audit, audit.changes(), store, recordStore);
    }

    @Override
    public void checkAddress(GatewayConfig changed) {
        if (changed.isShared()) {
            AdvertisedHost.of(changed, new LocalNetwork());
        }
    }

    @Override
    public Storage storage() {
        return storage;
    }

    @Override
    public void configure(GatewayConfig changed) {}

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
