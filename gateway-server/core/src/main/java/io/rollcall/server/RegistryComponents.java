package io.rollcall.server;

import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.history.LastHour;
import io.rollcall.server.liveness.DuplicateNodeDetector;
import io.rollcall.server.liveness.LeaseSweeper;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.registry.LeaderClaims;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.memory.InMemoryStore;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.watch.Feed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates and holds the registry and the components that track its changes, such as node leases and the change feed.
 */
final class RegistryComponents {
    final Leases leases;
    final LeaderClaims claims = new LeaderClaims();
    final Feed feed;
    final DuplicateNodeDetector duplicates;
    final LastHour lastHour;
    final Registry registry;
    final LostBranchDetector lostBranches;
    final LeaseSweeper sweeper;

    RegistryComponents(
            GatewayConfig config,
            GatewayDependencies dependencies,
            CoreComponents core,
            IdentityComponents identity,
            Closer closer)
            throws IOException {
        leases = new Leases(core.ticker);
        feed = new Feed(namespace -> identity.quotas.of(namespace).watchers(), core.threads.watchers, core.ticker);
        duplicates = new DuplicateNodeDetector(core.alarms, config.get(Setting.HEARTBEAT_INTERVAL), core.ticker);
        lastHour = new LastHour(config.get(Setting.HISTORY_MEMORY), core.clock);
        List<RegistryListener> listeners = new ArrayList<>(
                List.of(leases, claims, feed, lastHour, core.changes, core.audit.namespaces(), duplicates));
        listeners.addAll(dependencies.extraListeners());
        RegistryStore store = dependencies.storeDecorator().apply(store(config, core, closer));
        registry = closer.register(Registry.open(
                store, core.audit.changes(), identity.policies.served(), listeners, core.clock, core.ticker));
        if (core.cluster.isPresent()) {
            core.cluster.get().join(registry);
        }
        identity.policies.onServed(registry::serve, registry::unserve);
        lostBranches = new LostBranchDetector(core.alarms, core.ticker);
        sweeper = new LeaseSweeper(registry, leases, config.settings().leases(), core.ticker, core.clock);
    }

    /** Returns the components that the xDS API depends on. */
    XdsContext xdsContext(CoreComponents core, IdentityComponents identity) {
        return new XdsContext(
                feed,
                core.audit.xds(),
                namespace -> identity.quotas.of(namespace).bufferedBytes(),
                core.threads.timers,
                core.clock,
                core.ticker);
    }

    private static RegistryStore store(GatewayConfig config, CoreComponents core, Closer closer) throws IOException {
        if (core.cluster.isPresent()) {
            return closer.register(core.cluster.get().store);
        }
        return !config.isDurable()
                ? new InMemoryStore(core.random)
                : closer.register(SqliteStore.open(core.directory.path(), core.random, core.audit::end));
    }
}
