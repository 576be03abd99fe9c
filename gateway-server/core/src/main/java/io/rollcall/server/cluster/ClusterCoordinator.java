package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.adminui.ConsoleReports.GatewayMemberView;
import io.rollcall.net.BadAddressException;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.records.ConsoleStore;
import io.rollcall.server.cluster.peer.PeerAddress;
import io.rollcall.server.cluster.peer.PeerLinks;
import io.rollcall.server.config.EtcdEndpoint;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.reload.Reloadable;
import io.rollcall.server.ops.system.Version;
import io.rollcall.server.ops.watchdog.SharedTimer;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdCompactor;
import io.rollcall.server.store.etcd.EtcdConsoleStore;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.Membership.Gateway;
import io.rollcall.server.store.etcd.Reachability;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.etcd.SlotRules;
import io.rollcall.server.store.etcd.StoredFormat;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This gateway's membership in a gateway cluster, which is the set of gateways that share one etcd.
 *
 * <p>Opens the registry store and the console store in etcd, acquires and renews the ownership of namespaces, publishes
 * this gateway's addresses and status, and runs {@link EtcdMaintenance}.
 */
public final class ClusterCoordinator implements PeerLinks.Membership, Reloadable, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterCoordinator.class);
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration MAINTENANCE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    public final EtcdStore store;
    public final ConsoleStore console;

    private final SeenRevision seenRevision;
    private final EtcdMaintenance maintenance;
    private final Clock clock;
    private final GatewayConfig startupConfig;
    private final Instant startedAt;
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
    private volatile String nodeAddress = "";
    private volatile String consoleUrl = "";
    private volatile @Nullable HostPort peerAddress;
    private volatile @Nullable String peerId;
    /**
     * The settings that must be identical on all gateways. Maps each setting's name to its current value on this
     * gateway.
     */
    private volatile Map<String, String> settings;

    private volatile Reachability reachability = Reachability.FULL;
    private volatile boolean isLeaving;
    private volatile @Nullable Registry joinedRegistry;
    private boolean isEtcdReachable = true;

    /** @param dataDir the data directory, which the caller has locked */
    public ClusterCoordinator(
            GatewayConfig config,
            Path dataDir,
            SecureRandom random,
            Clock clock,
            Ticker ticker,
            Alarms alarms,
            Consumer<AutoCloseable> closeOnShutdown)
            throws IOException {
        this.clock = clock;
        this.startedAt = clock.instant();
        this.startupConfig = config;
        this.settings = config.clusterWideSettings(config);
        EtcdClient etcd = new EtcdClient(address(config));
        closeOnShutdown.accept(etcd);
        this.seenRevision = SeenRevision.in(dataDir, random);
        String prefix = config.get(Setting.ETCD_PREFIX);
        this.store = EtcdStore.open(
                etcd,
                prefix,
                seenRevision,
                SlotRules.of(
                        config.get(Setting.CLUSTER_LEASE_TTL),
                        config.get(Setting.CLUSTER_GRACE).orElse(config.get(Setting.HEARTBEAT_INTERVAL))),
                random,
                EtcdStore.TimeSource.real(ticker),
                requestExecutor);
        EtcdConsoleStore consoleStore = new EtcdConsoleStore(etcd, prefix);
        closeOnShutdown.accept(consoleStore);
        this.console = consoleStore;
        this.maintenance = new EtcdMaintenance(config, etcd, store, seenRevision, alarms);
    }

    public static EtcdAddress address(GatewayConfig config) {
        return new EtcdAddress(
                config.get(Setting.ETCD_ENDPOINTS).stream()
                        .map(EtcdEndpoint::address)
                        .toList(),
                config.get(Setting.ETCD_CA),
                config.get(Setting.ETCD_CERTIFICATE),
                config.get(Setting.ETCD_KEY),
                config.get(Setting.ETCD_LOGIN));
    }

    /**
     * Starts the background tasks that acquire ownership of namespaces and maintain etcd. Then waits up to 10 seconds
     * until this gateway or any other gateway owns some namespaces.
     */
    public void join(Registry joinedRegistry) {
        repeat(ownershipTimer, this::updateOwnershipAndStatus, TICK);
        repeat(maintenanceTimer, () -> maintenance.check(settings), MAINTENANCE_INTERVAL);
        repeat(maintenanceTimer, maintenance::compact, EtcdCompactor.INTERVAL);
        long deadline = System.nanoTime() + JOIN_TIMEOUT.toNanos();
        while (!joinedRegistry.ownsAnySlot() && !isOwnedByPeer() && System.nanoTime() < deadline) {
            pause();
        }
        this.joinedRegistry = joinedRegistry;
    }

    private boolean isOwnedByPeer() {
        return store.owners().stream().anyMatch(owner -> !owner.equals(seenRevision.gateway()));
    }

    private static void pause() {
        try {
            Thread.sleep(5);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void repeat(SharedTimer timer, Runnable task, Duration interval) {
        var unused = timer.scheduleWithFixedDelay(task, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Sets the address of this gateway's peer port and the identity in this gateway's peer certificate. The address and
     * the identity are advertised to the other gateways.
     */
    public void advertisePeerAddress(String host, int port, String id) {
        peerId = id;
        try {
            peerAddress = new HostPort(Host.connectable(advertisedHost(host)), port);
        } catch (BadAddressException e) {
            throw new IllegalArgumentException(
                    "host: other gateways cannot connect to " + e.getMessage()
                            + "; set host to this machine's address, or make the machine's host name resolvable",
                    e);
        }
    }

    /** Records which peers this gateway cannot reach, so that the list is published to the other gateways. */
    public void report(Reachability latest) {
        reachability = latest;
    }

    /**
     * Returns whether this gateway has lost its connection to etcd, or has given up its namespaces because it cannot
     * reach other gateways.
     */
    public boolean isIsolated() {
        return !store.isConnected() || store.hasSteppedDown();
    }

    /**
     * Returns whether there is another gateway to which requests can be forwarded. That gateway must own at least one
     * namespace and have a peer port (the port for gateway-to-gateway calls).
     */
    public boolean hasOwningPeer() {
        return owningPeers().findAny().isPresent();
    }

    private Stream<PeerAddress> owningPeers() {
        return store.owners().stream().flatMap(owner -> peer(owner).stream());
    }

    @Override
    public Optional<PeerAddress> ownerOf(NamespaceName namespace) {
        return peer(store.owner(namespace));
    }

    @Override
    public Set<PeerAddress> others() {
        return store.gateways().all().stream()
                .flatMap(gateway -> peer(gateway.id()).stream())
                .collect(Collectors.toSet());
    }

    /**
     * Handles a lost connection to a peer. If the peer's port refuses connections, this method assumes that the peer
     * has exited, and revokes the peer's etcd lease so that failover starts immediately. A peer that is only hung or
     * unreachable keeps its namespaces until its lease expires.
     */
    @Override
    public void onDisconnect(PeerAddress peer) {
        requestExecutor.execute(() -> replaceIfGone(peer.address()));
        // Probe the peer's port a second time after a short delay. An exiting process may close its connections before
        // it closes its listening socket, so the first probe may still connect.
        CompletableFuture.delayedExecutor(TICK.toMillis(), TimeUnit.MILLISECONDS, requestExecutor)
                .execute(() -> replaceIfGone(peer.address()));
    }

    private void replaceIfGone(HostPort peer) {
        if (owningPeers().anyMatch(other -> other.address().equals(peer)) && refusesConnections(peer)) {
            log.info("the gateway at {} refuses connections and is presumed dead; revoking its etcd lease", peer);
            try {
                store.revokeLease(peer);
            } catch (IOException e) {
                log.debug("failed to revoke the peer's etcd lease; waiting for the lease to expire", e);
            }
        }
    }

    private static boolean refusesConnections(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), (int) LEAVE_TIMEOUT.toMillis());
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException e) {
            log.debug("the gateway at {} cannot be reached", address, e);
            return false;
        }
    }

    private Optional<PeerAddress> peer(String gateway) {
        return gateway.equals(seenRevision.gateway())
                ? Optional.empty()
                : store.gateways().find(gateway).flatMap(ClusterCoordinator::address);
    }

    private static Optional<PeerAddress> address(Gateway gateway) {
        HostPort address = gateway.peers();
        String id = gateway.peerId();
        return address == null || id == null ? Optional.empty() : Optional.of(new PeerAddress(address, id));
    }

    /**
     * Sets the address at which nodes connect to this gateway, and the URL of this gateway's console. The address and
     * the URL are advertised to the other gateways.
     */
    public void advertiseAddresses(String host, int nodePort, int consolePort, Optional<URI> externalUrl) {
        String name = advertisedHost(host);
        consoleUrl = externalUrl.map(URI::toString).orElse("https://" + HostPort.text(name, consolePort));
        nodeAddress = HostPort.text(name, nodePort);
    }

    /**
     * Hands this gateway's namespaces over to the other gateways, blocking for at most two seconds. Afterwards, this
     * gateway still serves and forwards requests from nodes.
     */
    public void leave() {
        if (store.gateways().all().size() < 2) {
            // No other gateway can take over, so keep the namespaces and let in-flight calls complete.
            return;
        }
        isLeaving = true;
        try {
            // Publish this gateway's status so that the other gateways learn about the shutdown. Stop waiting if etcd
            // is slow.
            CompletableFuture.runAsync(this::updateOwnershipAndStatus, ownershipTimer)
                    .completeOnTimeout(null, LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .get();
            store.leave().get(LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.warn("failed to hand over namespaces; other gateways will take over after this gateway exits", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns the host that other machines should connect to. This is the given host, or this machine's host name if
     * the given host is a wildcard address such as 0.0.0.0.
     */
    private static String advertisedHost(String host) {
        try {
            return InetAddress.getByName(host).isAnyLocalAddress()
                    ? InetAddress.getLocalHost().getHostName()
                    : host;
        } catch (UnknownHostException e) {
            log.debug("cannot resolve the host name to advertise; using the configured host", e);
            return host;
        }
    }

    private void updateOwnershipAndStatus() {
        try {
            store.tick();
            if (!nodeAddress.isEmpty()) {
                store.publish(new Gateway(
                        seenRevision.gateway(),
                        nodeAddress,
                        consoleUrl,
                        peerAddress,
                        peerId,
                        Version.current(),
                        StoredFormat.newest(),
                        startedAt,
                        settings,
                        reachability,
                        store.hasSteppedDown(),
                        isLeaving,
                        0,
                        clock.instant()));
            }
            logEtcdReachability(true, "");
        } catch (IOException e) {
            logEtcdReachability(false, String.valueOf(e.getMessage()));
        }
    }

    private void logEtcdReachability(boolean isReachable, String reason) {
        if (isEtcdReachable != isReachable) {
            isEtcdReachable = isReachable;
            if (isReachable) {
                log.info("etcd is reachable again");
            } else {
                log.warn(
                        "etcd is unreachable: {}; reads continue, and heartbeats are accepted for a limited time",
                        reason);
            }
        }
    }

    /** Returns the status of the gateway cluster for display in the console. */
    public GatewayClusterView status() {
        Registry registry = joinedRegistry;
        Map<String, List<String>> byOwner = registry == null
                ? Map.of()
                : registry.all().stream()
                        .collect(Collectors.groupingBy(
                                namespace -> store.owner(namespace.name()),
                                Collectors.mapping(namespace -> namespace.name().value(), Collectors.toList())));
        List<GatewayMemberView> gateways = store.gateways().all().stream()
                .map(gateway -> new GatewayMemberView(
                        gateway.id(),
                        gateway.nodes(),
                        gateway.console(),
                        gateway.version(),
                        gateway.since(),
                        byOwner.getOrDefault(gateway.id(), List.of()),
                        gateway.id().equals(seenRevision.gateway()),
                        OptionalLong.of(gateway.behind()),
                        gateway.at()))
                .toList();
        return new GatewayClusterView(gateways, byOwner.getOrDefault("", List.of()), maintenance.warning());
    }

    /**
     * Updates the settings that this gateway publishes to the other gateways. Called when the configuration is
     * reloaded.
     */
    @Override
    public void configure(GatewayConfig changed) {
        settings = startupConfig.clusterWideSettings(changed);
    }

    @Override
    public void close() throws IOException {
        ownershipTimer.shutdownNow();
        maintenanceTimer.shutdownNow();
        requestExecutor.shutdownNow();
        seenRevision.update(store.registryId(), store.gateways().reached());
    }
}
