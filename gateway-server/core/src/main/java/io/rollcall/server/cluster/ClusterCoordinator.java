package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.records.ConsoleStore;
import io.rollcall.server.cluster.membership.AdvertisedHost;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.PeerFailureDetector;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.cluster.membership.Roster;
import io.rollcall.server.cluster.ownership.OwnershipLoop;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.Slots;
import io.rollcall.server.cluster.peer.PeerAddress;
import io.rollcall.server.cluster.peer.PeerLinks;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.reload.Reloadable;
import io.rollcall.server.ops.watchdog.SharedTimer;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RosterListener;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdCompactor;
import io.rollcall.server.store.etcd.EtcdConsoleStore;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.SeenRevision;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This gateway's membership in a gateway cluster, which is the set of gateways that share one etcd.
 *
 * <p>Opens the registry store and the console store in etcd, acquires and renews the ownership of namespaces, publishes
 * this gateway's addresses and status, and runs {@link EtcdMaintenance}.
 */
public final class ClusterCoordinator implements PeerLinks.Membership, Reloadable, AutoCloseable {
    public final EtcdStore store;
    public final ConsoleStore console;

    public final Membership membership;
    public final Slots slots;

    private final MemberPublisher publisher;
    private final OwnershipLoop loop;
    private final PeerDirectory peers;
    private final ClusterStatus status;
    private final EtcdMaintenance maintenance;
    private final GatewayConfig startupConfig;
    /**
     * Periodically acquires and renews the ownership of namespaces. This timer and {@code maintenanceTimer} each have a
     * dedicated thread, because their tasks can block on etcd for seconds.
     */
    private final SharedTimer ownershipTimer = new SharedTimer("gateway-claims");

    private final SharedTimer maintenanceTimer = new SharedTimer("gateway-etcd");
    private final ExecutorService requestExecutor = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "gateway-claim-check");
        thread.setDaemon(true);
        return thread;
    });
    private volatile @Nullable Registry joinedRegistry;

    /** @param dataDir the data directory, which the caller has locked */
    public ClusterCoordinator(
            GatewayConfig config,
            Path dataDir,
            SecureRandom random,
            Clock clock,
            Ticker ticker,
            Alarms alarms,
            RosterListener rosterListener,
            Consumer<AutoCloseable> closeOnShutdown)
            throws IOException {
        this.startupConfig = config;
        EtcdClient etcd = new EtcdClient(EtcdAddress.of(config));
        closeOnShutdown.accept(etcd);
        SeenRevision seen = SeenRevision.in(dataDir, random);
        String prefix = config.get(Setting.ETCD_PREFIX);
        EtcdKeys keys = new EtcdKeys(prefix);
        SlotRules rules = SlotRules.of(
                config.get(Setting.CLUSTER_LEASE_TTL),
                config.get(Setting.CLUSTER_GRACE).orElse(config.get(Setting.HEARTBEAT_INTERVAL)));
        GatewayLease lease = new GatewayLease(etcd, rules.ttl(), rules.maxAckWindow(), ticker);
        membership = new Membership(keys, seen.gateway(), ticker);
        publisher = new MemberPublisher(etcd, keys, seen.gateway(), lease, clock, ticker);
        slots = new Slots(rules, etcd, keys, lease, membership, ticker, requestExecutor);
        store = new EtcdStore(
                etcd, keys, seen, slots, List.of(membership, slots), random, EtcdStore.TimeSource.real(ticker));
        slots.releaseStaleClaims();
        rosterListener.joined(seen.gateway(), store.registryId());
        Roster roster =
                new Roster(etcd, keys, seen.gateway(), config.get(Setting.AUDIT_RETENTION), clock, rosterListener);
        loop = new OwnershipLoop(rules, store, slots, membership, lease, publisher, roster, ownershipTimer);
        peers = new PeerDirectory(
                membership, slots, new PeerFailureDetector(etcd, membership, slots::owners, requestExecutor));
        EtcdConsoleStore consoleStore = new EtcdConsoleStore(etcd, prefix);
        closeOnShutdown.accept(consoleStore);
        console = consoleStore;
        maintenance = new EtcdMaintenance(
                etcd,
                store,
                seen,
                new EtcdCompactor(etcd, prefix, config.get(Setting.ETCD_COMPACT)),
                () -> membership.differingSettings(publisher.settings()),
                alarms,
                config.get(Setting.DEV));
        status = new ClusterStatus(membership, slots, maintenance);
        configure(config);
    }

    /**
     * Starts the background tasks that acquire ownership of namespaces and maintain etcd. Then waits up to 10 seconds
     * until this gateway or any other gateway owns some namespaces.
     */
    public void join(Registry registry) {
        maintenance.start(maintenanceTimer);
        loop.join(registry);
        joinedRegistry = registry;
    }

    /** Advertises this gateway's peer port, and the identity in its peer certificate, to the other gateways. */
    public void advertisePeerAddress(String host, int port, String id) {
        publisher.advertisePeerPort(AdvertisedHost.of(host).peerAddress(port), id);
    }

    /** Advertises the address at which nodes connect to this gateway, and the URL of this gateway's console. */
    public void advertiseAddresses(String host, int nodePort, int consolePort, Optional<URI> externalUrl) {
        AdvertisedHost advertised = AdvertisedHost.of(host);
        publisher.advertise(
                advertised.address(nodePort),
                externalUrl.map(URI::toString).orElse("https://" + advertised.address(consolePort)));
    }

    public void report(Reachability latest) {
        publisher.reportReachability(latest);
    }

    public boolean isIsolated() {
        return loop.isIsolated();
    }

    public boolean hasOwningPeer() {
        return peers.hasOwningPeer();
    }

    @Override
    public Optional<PeerAddress> ownerOf(NamespaceName namespace) {
        return peers.ownerOf(namespace);
    }

    @Override
    public Set<PeerAddress> others() {
        return peers.others();
    }

    @Override
    public void onDisconnect(PeerAddress peer) {
        peers.onDisconnect(peer);
    }

    public void leave() {
        loop.leave();
    }

    /** Returns the status of the gateway cluster for display in the console. */
    public GatewayClusterView status() {
        Registry registry = joinedRegistry;
        return status.of(
                registry == null
                        ? List.of()
                        : registry.all().stream().map(NamespaceRegistry::name).toList());
    }

    /** Updates the settings that this gateway publishes to the other gateways. */
    @Override
    public void configure(GatewayConfig changed) {
        publisher.reportSettings(startupConfig.clusterWideSettings(changed));
    }

    @Override
    public void close() throws IOException {
        ownershipTimer.shutdownNow();
        maintenanceTimer.shutdownNow();
        requestExecutor.shutdownNow();
        maintenance.saveSeenRevision();
    }
}
