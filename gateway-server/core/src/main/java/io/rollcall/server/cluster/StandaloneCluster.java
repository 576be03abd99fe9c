package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.io.Closer;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.system.Version;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.cluster.membership.AdvertisedHost;
import io.rollcall.server.cluster.membership.LocalNetwork;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.AuditSettings;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A single gateway, which owns every namespace and keeps its state in its data directory or in memory. */
final class StandaloneCluster implements Cluster {
    private final Closer resources;
    private final Audit audit;
    private final RegistryStore store;
    private final SqliteRecordStore recordStore;

    /** @param resources receives everything that this constructor opens, and is closed by {@link #close} */
    StandaloneCluster(GatewayConfig config, Path dataDir, Alarms alarms, Clock clock, Ticker ticker, Closer resources)
            throws IOException {
        this.resources = resources;
        SecureRandom random = new SecureRandom();
        SqliteStore.requireNotLost(dataDir);
        // The embedded store's database also holds the audit log, so the store opens before the log and closes after
        // it.
        Optional<SqliteStore> embedded =
                config.isEmbedded() ? Optional.of(SqliteStore.open(dataDir, random)) : Optional.empty();
        store = embedded.isPresent() ? embedded.get() : new InMemoryStore(random);
        resources.register(store::close);
        recordStore = embedded.isPresent()
                ? new SqliteRecordStore(embedded.get().database())
                : SqliteRecordStore.open(dataDir);
        resources.register(recordStore::close);
        audit = Audit.open(dataDir, embedded, AuditSettings.from(config), clock, ticker, Version.current(), alarms);
        resources.register(audit::close);
    }

    @Override
    public void checkAddress(GatewayConfig changed) {
        if (changed.isShared()) {
            AdvertisedHost.of(changed, new LocalNetwork());
        }
    }

    @Override
    public Audit audit() {
        return audit;
    }

    @Override
    public RegistryStore registryStore() {
        return store;
    }

    @Override
    public RecordStore recordStore() {
        return recordStore;
    }

    @Override
    public boolean isDurable() {
        return store instanceof SqliteStore;
    }

    @Override
    public void join(Registry registry) {}

    @Override
    public Forwarding forwarding(Registry registry, Leases leases, ReloadReports reports, SharedExecutors threads) {
        return Forwarding.NONE;
    }

    @Override
    public void advertise(int nodePort, int consolePort) {}

    @Override
    public void acknowledgeDeletions(Set<String> ids) {}

    @Override
    public List<String> servingGateways() {
        return List.of();
    }

    @Override
    public boolean isIsolated() {
        return false;
    }

    @Override
    public boolean isOutdated() {
        return false;
    }

    @Override
    public Optional<ClusterStatus> status() {
        return Optional.empty();
    }

    @Override
    public Optional<ClusterStatistics> statistics() {
        return Optional.empty();
    }

    @Override
    public boolean dismiss(String gatewayId) {
        return false;
    }

    @Override
    public void configure(GatewayConfig changed) {}

    @Override
    public void leave() {}

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
