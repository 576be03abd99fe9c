package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.io.Closer;
import io.rollcall.adminui.ConsoleReports.GatewayClusterView;
import io.rollcall.records.ConsoleStore;
import io.rollcall.server.audit.Audit;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.cluster.forward.PeerForwarding;
import io.rollcall.server.cluster.membership.Reachability;
import io.rollcall.server.cluster.peer.PeerAddress;
import io.rollcall.server.cluster.peer.PeerDirectory;
import io.rollcall.server.cluster.peer.PeerNetwork;
import io.rollcall.server.cluster.peer.PeerTls;
import io.rollcall.server.cluster.peer.PeerTrust;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.reload.ReloadReports;
import io.rollcall.server.ops.watchdog.SharedExecutors;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.server.store.etcd.EtcdClient;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;

/** Gateways that share their state through etcd, and divide the namespaces among themselves. */
final class EtcdCluster implements Cluster, PeerDirectory {
    private final GatewayConfig config;
    private final Alarms alarms;
    private final Clock clock;
    private final Ticker ticker;
    private final Closer resources;
    private final ClusterCoordinator coordinator;

    private EtcdCluster(
            GatewayConfig config,
            Path dataDir,
            Audit audit,
            Alarms alarms,
            SecureRandom random,
            Clock clock,
            Ticker ticker,
            Closer resources)
            throws IOException {
        this.config = config;
        this.alarms = alarms;
        this.clock = clock;
        this.ticker = ticker;
        this.resources = resources;
        this.coordinator = new ClusterCoordinator(
                config,
                dataDir,
                random,
                clock,
                ticker,
                alarms,
                audit.roster(),
                opened -> resources.register(() -> {
                    try {
                        opened.close();
                    } catch (Exception e) {
                        throw new IOException(e);
                    }
                }));
        resources.register(coordinator::close);
        resources.register(coordinator.store::close);
    }

    static EtcdCluster open(
            GatewayConfig config,
            Path dataDir,
            Audit audit,
            Alarms alarms,
            SecureRandom random,
            Clock clock,
            Ticker ticker)
            throws IOException {
        Closer resources = Closer.create();
        try {
            return new EtcdCluster(config, dataDir, audit, alarms, random, clock, ticker, resources);
        } catch (IOException | RuntimeException e) {
            try (resources) {
                throw e;
            }
        }
    }

    static void checkCredentials(GatewayConfig config, Clock clock) throws IOException {
        try (EtcdClient etcd = new EtcdClient(EtcdAddress.of(config))) {
            etcd.checkCredentialFiles();
        }
        if (config.get(Setting.PEER_PORT).isPresent()) {
            var unusedId = new PeerTls(config, new PeerTrust(config, clock), clock).id();
        }
    }

    @Override
    public RegistryStore registryStore() {
        return coordinator.store;
    }

    @Override
    public ConsoleStore consoleStore() {
        return coordinator.console;
    }

    @Override
    public void join(Registry registry) {
        coordinator.join(registry);
    }

    @Override
    public Forwarding forwarding(
            Registry registry, Leases leases, Audit audit, ReloadReports reports, SharedExecutors threads) {
        if (config.get(Setting.PEER_PORT).isEmpty()) {
            return Forwarding.NONE;
        }
        PeerNetwork network = new PeerNetwork(config, this, audit.access(), audit.refusals(), reports, clock, ticker);
        return new PeerForwarding(config, network, this, registry, leases, threads, ticker);
    }

    @Override
    public void advertise(int nodePort, int consolePort) {
        coordinator.advertiseAddresses(
                config.get(Setting.HOST), nodePort, consolePort, config.get(Setting.CONSOLE_URL));
    }

    @Override
    public boolean isIsolated() {
        return coordinator.isIsolated();
    }

    @Override
    public boolean isOutdated() {
        return coordinator.store.isOutdated();
    }

    @Override
    public Optional<GatewayClusterView> status() {
        return Optional.of(coordinator.status());
    }

    @Override
    public Optional<PeerAddress> ownerOf(NamespaceName namespace) {
        return coordinator.ownerOf(namespace);
    }

    @Override
    public boolean hasOwningPeer() {
        return coordinator.hasOwningPeer();
    }

    @Override
    public Set<PeerAddress> others() {
        return coordinator.others();
    }

    @Override
    public boolean isRunning(String peerId) {
        return coordinator.membership.isRunning(peerId);
    }

    @Override
    public void advertisePeerPort(int port, String peerId) {
        coordinator.advertisePeerAddress(config.get(Setting.HOST), port, peerId);
    }

    @Override
    public void onDisconnect(PeerAddress peer) {
        coordinator.onDisconnect(peer);
    }

    @Override
    public void reportUnreachable(Set<String> unreachable, Set<String> revoked) {
        coordinator.report(new Reachability(unreachable, revoked));
        alarms.raiseIf(
                coordinator.slots.hasSteppedDown(),
                AlarmType.STEPPED_DOWN,
                "this gateway has stepped down because it cannot communicate with other gateways",
                "this gateway has given up all its namespaces, and its readiness probe fails",
                PeerNetwork.REMEDY);
    }

    @Override
    public void configure(GatewayConfig changed) {
        coordinator.configure(changed);
    }

    @Override
    public void leave() {
        coordinator.leave();
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
