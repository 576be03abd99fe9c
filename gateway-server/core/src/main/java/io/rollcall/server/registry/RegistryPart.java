package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.liveness.DuplicateNodeDetector;
import io.rollcall.server.registry.liveness.LeaseSweeper;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.registry.watch.StateAgeNotifier;
import io.rollcall.server.registry.watch.WatchThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The registry, together with the components that follow its changes: the leases, the watch streams, and the detectors
 * of split clusters and duplicate nodes.
 */
public record RegistryPart(
        Registry registry,
        Leases leases,
        LeaseSettings leaseSettings,
        LeaseSweeper sweeper,
        Feed feed,
        LeaderClaims claims,
        SplitDetector splits,
        DuplicateNodeDetector duplicates) {
    /**
     * Loads the registry and starts its writer thread. The {@link LeaseSweeper} is created but not started, because
     * leases must not expire before the node port is open.
     *
     * @param served the namespaces to serve from the start
     * @param otherListeners the listeners from other parts of the gateway, which are notified after the registry's own
     * @throws IOException if the store cannot be read
     */
    public static RegistryPart open(
            BasePart base,
            RegistryStore store,
            AuditSink audit,
            Collection<NamespaceName> served,
            LeaseSettings leaseSettings,
            ToIntFunction<NamespaceName> maxWatchers,
            List<RegistryListener> otherListeners)
            throws IOException {
        Ticker ticker = base.ticker();
        Leases leases = new Leases(ticker);
        LeaderClaims claims = new LeaderClaims();
        SplitDetector splits = new SplitDetector(ticker);
        Feed feed = new Feed(
                maxWatchers, base.tenants(), new WatchThreads(base.threads().watchers, base.threads().timers, ticker));
        DuplicateNodeDetector duplicates = new DuplicateNodeDetector(base.alarms(), ticker);
        List<RegistryListener> listeners = new ArrayList<>(List.of(leases, claims, splits, feed, duplicates));
        listeners.addAll(otherListeners);
        Registry registry =
                base.lifecycle().register(Registry.open(store, audit, served, listeners, base.clock(), ticker));
        registry.shareAmong(base.tenants());
        LeaseSweeper sweeper = new LeaseSweeper(registry, leases, leaseSettings, ticker, base.clock());

        base.threads().repeat(feed::updateShares, Duration.ofSeconds(5));
        base.threads().repeat(feed::notifyProgress, Duration.ofSeconds(5));
        registry.freshness()
                .poll(
                        base.threads(),
                        new StateAgeNotifier(feed, registry.freshness())::check,
                        StateAgeNotifier.CHECK_INTERVAL);
        base.threads().repeat(duplicates::check, Duration.ofSeconds(2));
        base.watchdog().watch(registry.writerHeartbeat());
        base.watchdog().watch(sweeper.threadHeartbeat());
        return new RegistryPart(registry, leases, leaseSettings, sweeper, feed, claims, splits, duplicates);
    }
}
