package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.io.Closer;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.rollcall.records.ConsoleStore;
import io.rollcall.server.audit.Audit;
import io.rollcall.server.audit.AuditSettings;
import io.rollcall.server.auth.trust.TrustPolicies;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.cluster.forward.PeerForwarding;
import io.rollcall.server.cluster.membership.AbsentGateways;
import io.rollcall.server.cluster.membership.AddressConflicts;
import io.rollcall.server.cluster.membership.AdvertisedHost;
import io.rollcall.server.cluster.membership.GatewayIdLock;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.cluster.membership.LocalNetwork;
import io.rollcall.server.cluster.membership.MemberPublisher;
import io.rollcall.server.cluster.membership.Membership;
import io.rollcall.server.cluster.membership.PeerFailureDetector;
import io.rollcall.server.cluster.membership.Roster;
import io.rollcall.server.cluster.membership.WriteHealth;
import io.rollcall.server.cluster.ownership.OwnershipLoop;
import io.rollcall.server.cluster.ownership.SlotClaimer;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.Takeovers;
import io.rollcall.server.cluster.peer.PeerDirectory;
import io.rollcall.server.cluster.peer.PeerNetwork;
import io.rollcall.server.cluster.peer.PeerTls;
import io.rollcall.server.cluster.peer.PeerTrust;
import io.rollcall.server.cluster.peer.ReplicaComparison;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.reload.ReloadReports;
import io.rollcall.server.ops.system.Version;
import io.rollcall.server.ops.watchdog.SharedExecutors;
import io.rollcall.server.ops.watchdog.SharedTimer;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.DataDirectory;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gateways that share their state through etcd, and divide the namespaces among themselves. */
final class EtcdCluster implements Cluster {
    private final GatewayConfig config;
    private final Clock clock;
    private final Ticker ticker;
    private final Closer resources;
    private final Audit audit;
    private final AuditSink auditSink;
    private final EtcdStore store;
    private final EtcdConsoleStore consoleStore;
    private final MemberPublisher publisher;
    private final FitnessReporter fitness;
    private final OwnershipLoop loop;
    private final PeerDirectory peers;
    private final AddressConflicts conflicts;
    private final EtcdMaintenance maintenance;
    private final FreshnessMonitor freshnessMonitor;
    private final PositionVerifier positions;
    private final TrustComparison trust;
    private final SeenStateSaver seenStateSaver;
    private final Membership membership;
    private final AbsentGateways absent;
    private final SlotClaimer slots;
    private final ClusterStatistics statistics;
    private volatile @Nullable Registry registry;

    /** @param resources receives everything that this constructor opens, and is closed by {@link #close} */
    EtcdCluster(GatewayConfig config, Path dataDir, Alarms alarms, Clock clock, Ticker ticker, Closer resources)
            throws IOException {
        this.config = config;
        this.clock = clock;
        this.ticker = ticker;
        this.resources = resources;
        EtcdClient etcd = connect(config);
        resources.register(etcd::close);
        audit = Audit.open(
                dataDir, Optional.empty(), AuditSettings.from(config), clock, ticker, Version.current(), alarms);
        resources.register(audit::close);
        auditSink = audit.limitWriteTime();
        SecureRandom random = new SecureRandom();
        SeenRevision seen = SeenRevision.in(dataDir, random);
        String self = seen.gateway();
        String prefix = config.get(Setting.ETCD_PREFIX);
        EtcdKeys keys = new EtcdKeys(prefix);
        SlotRules rules = SlotRules.of(
                config.get(Setting.CLUSTER_LEASE_TTL),
                config.get(Setting.CLUSTER_GRACE).orElse(config.get(Setting.HEARTBEAT_INTERVAL)));
        // Each periodic task has a dedicated thread, because it can block on etcd for seconds.
        SharedTimer ownershipTimer = new SharedTimer("gateway-claims");
        SharedTimer maintenanceTimer = new SharedTimer("gateway-etcd");
        SharedTimer probeTimer = new SharedTimer("gateway-etcd-probe");
        SharedTimer saveTimer = new SharedTimer("gateway-etcd-seen");
        ExecutorService background = Executors.newCachedThreadPool(new ThreadFactoryBuilder()
                .setNameFormat("gateway-claim-check")
                .setDaemon(true)
                .build());

        EtcdStore.TimeSource time = EtcdStore.TimeSource.real(ticker);
        GatewayIdLock idLock = new GatewayIdLock(etcd, keys, self, DataDirectory.fingerprint(dataDir), time);
        GatewayLease lease = new GatewayLease(etcd, idLock, rules.ttl(), rules.maxAckWindow(), ticker);
        membership = new Membership(keys, self, ticker);
        absent = new AbsentGateways(etcd, keys, membership, alarms, clock);
        slots = new SlotClaimer(rules, etcd, keys, lease, membership, ticker, background);
        PublishedDigests digests = new PublishedDigests(
                etcd, keys, self, () -> isParticipating() ? lease.current().id() : 0);
        trust = new TrustComparison(
                config, digests, membership, new TrustMismatchAlarms(alarms, ticker), maintenanceTimer);
        Takeovers takeovers = new Takeovers(keys, membership);
        statistics = new ClusterStatistics(slots, takeovers, etcd);
        store = new EtcdStore(
                etcd, keys, seen, slots, List.of(membership, absent, takeovers, slots, digests), random, time);
        lease.acquire();
        consoleStore = new EtcdConsoleStore(etcd, keys, store.freshness(), store.rollbackDetector());
        resources.register(consoleStore::close);

        publisher = new MemberPublisher(etcd, keys, self, lease, clock, ticker);
        UnfitOwnerAlarm unfitOwners = new UnfitOwnerAlarm(membership, slots, alarms, ticker);
        fitness =
                new FitnessReporter(membership, publisher, audit, new WriteHealth(ticker), unfitOwners, ownershipTimer);
        configure(config);
        audit.roster().joined(self, store.registryId());
        Roster roster = new Roster(etcd, keys, self, config.get(Setting.AUDIT_RETENTION), clock, audit.roster());
        loop = new OwnershipLoop(rules, store, slots, membership, lease, publisher, roster, ownershipTimer);
        // Choose the address only now that etcd has responded, because the choice may depend on the route to etcd.
        LocalNetwork network = new LocalNetwork();
        AdvertisedHost host = AdvertisedHost.of(config, network);
        conflicts = new AddressConflicts(membership, network, ticker);
        PeerFailureDetector failureDetector =
                new PeerFailureDetector(etcd, membership, slots::owners, network, background);
        peers = new PeerDirectory(host, membership, slots, publisher, failureDetector, alarms);
        maintenance = new EtcdMaintenance(
                etcd,
                store,
                lease,
                new EtcdCompactor(etcd, prefix, config.get(Setting.ETCD_COMPACT)),
                () -> membership.differingSettings(publisher.settings()),
                absent,
                alarms,
                config.get(Setting.DEV),
                maintenanceTimer);

        freshnessMonitor = new FreshnessMonitor(store.freshness(), alarms, probeTimer);
        positions = new PositionVerifier(store, new SharedTimer("gateway-positions"));
        seenStateSaver = new SeenStateSaver(store, saveTimer);
        // Resources are closed in reverse order, so the store releases the slots first.
        resources.register(seenStateSaver::save);
        List.of(background, positions.timer(), saveTimer, probeTimer, maintenanceTimer, ownershipTimer)
                .forEach(threads -> resources.register(threads::shutdownNow));
        resources.register(store::close);
    }

    private boolean isParticipating() {
        return loop.isParticipating();
    }

    static EtcdClient connect(GatewayConfig config) throws IOException {
        return EtcdClient.open(EtcdAddress.of(config), new EtcdKeys(config.get(Setting.ETCD_PREFIX)));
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
    public void checkAddress(GatewayConfig changed) {
        conflicts.checkReload(changed);
    }

    @Override
    public Audit audit() {
        return audit;
    }

    @Override
    public AuditSink auditSink() {
        return auditSink;
    }

    @Override
    public RegistryStore registryStore() {
        return store;
    }

    @Override
    public ConsoleStore consoleStore() {
        return consoleStore;
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public void join(Registry registry, TrustPolicies policies) {
        conflicts.checkStart(config, peers.host());
        fitness.start(registry, policies);
        freshnessMonitor.start();
        positions.start(registry);
        seenStateSaver.start();
        maintenance.start();
        loop.join(registry);
        this.registry = registry;
    }

    @Override
    public Forwarding forwarding(Registry registry, Leases leases, ReloadReports reports, SharedExecutors threads) {
        if (config.get(Setting.PEER_PORT).isEmpty()) {
            return Forwarding.NONE;
        }
        PeerNetwork network = new PeerNetwork(config, peers, audit.access(), audit.refusals(), reports, clock, ticker);
        trust.includePeers(network::trustMaterial);
        ReplicaComparison replicas = new ReplicaComparison(store.registryId(), store.freshness());
        return new PeerForwarding(config, network, peers, replicas, registry, leases, threads, ticker);
    }

    @Override
    public void compareTrust(TrustPolicies policies) {
        trust.start(policies);
    }

    @Override
    public void advertise(int nodePort, int consolePort) {
        publisher.advertise(
                peers.host().nodeAddress(nodePort),
                config.get(Setting.CONSOLE_URL)
                        .map(URI::toString)
                        .orElse(peers.host().consoleUrl(consolePort)));
    }

    @Override
    public boolean isIsolated() {
        return loop.isIsolated();
    }

    @Override
    public boolean isOutdated() {
        return store.isOutdated();
    }

    @Override
    public Optional<ClusterStatus> status() {
        Map<String, List<String>> byOwner = Stream.ofNullable(registry)
                .flatMap(joined -> joined.all().stream())
                .map(NamespaceRegistry::name)
                .collect(Collectors.groupingBy(
                        slots::owner, Collectors.mapping(NamespaceName::value, Collectors.toList())));
        return Optional.of(
                new ClusterStatus(membership.self(), membership.all(), absent.all(), byOwner, maintenance.warning()));
    }

    @Override
    public Optional<ClusterStatistics> statistics() {
        return Optional.of(statistics);
    }

    @Override
    public boolean dismiss(String gatewayId) throws IOException {
        return absent.dismiss(gatewayId);
    }

    @Override
    public void configure(GatewayConfig changed) {
        fitness.configure(changed);
        publisher.reportSettings(config.clusterWideSettings(changed));
        trust.configure(changed);
    }

    @Override
    public void leave() {
        loop.leave();
    }

    @Override
    public void close() throws IOException {
        resources.close();
    }
}
