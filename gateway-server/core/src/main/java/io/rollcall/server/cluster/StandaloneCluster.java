package io.rollcall.server.cluster;

import io.rollcall.server.audit.Audit;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.ops.reload.ReloadReports;
import io.rollcall.server.ops.watchdog.SharedExecutors;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.sqlite.SqliteConsoleStore;
import java.io.IOException;
import java.util.Optional;

/** A single gateway, which owns every namespace and keeps its state in its data directory or in memory. */
record StandaloneCluster(RegistryStore registryStore, SqliteConsoleStore consoleStore) implements Cluster {
    @Override
    public void join(Registry registry) {}

    @Override
    public Forwarding forwarding(
            Registry registry, Leases leases, Audit audit, ReloadReports reports, SharedExecutors threads) {
        return Forwarding.NONE;
    }

    @Override
    public void advertise(int nodePort, int consolePort) {}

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
    public void configure(GatewayConfig changed) {}

    @Override
    public void leave() {}

    @Override
    public void close() throws IOException {
        consoleStore.close();
    }
}
