package io.rollcall.server.cluster;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Comparators;
import com.google.common.io.Closer;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.base.threads.SharedTimer;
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
import io.rollcall.server.cluster.membership.WriteHealth;
import io.rollcall.server.cluster.ownership.OwnershipLoop;
import io.rollcall.server.cluster.ownership.SlotClaimer;
import io.rollcall.server.cluster.ownership.SlotRules;
import io.rollcall.server.cluster.ownership.Takeovers;
import io.rollcall.server.cluster.peer.PeerDirectory;
import io.rollcall.server.cluster.peer.PeerNetwork;
import io.rollcall.server.cluster.peer.PeerPortTls;
import io.rollcall.server.cluster.peer.ReplicaComparison;
import io.rollcall.server.cluster.replica.ReplicaTasks;
import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.audit.RestoreAudit;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdCompactor;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRecordStore;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.FormatKey;
import io.rollcall.server.store.etcd.KeyListener;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gateways that share their state through etcd, and divide the namespaces among themselves. */
final class EtcdCluster implements Cluster {
    /**
     * The maximum default value of {@code cluster-grace}. That setting is the extra time for which a gateway keeps
     * reporting that it is ready after it has lost its connection to etcd. A load balancer does not move the gateway's
     * nodes to another gateway until this time has passed. The time must be short, because the nodes must have moved
     * well within 30 s, the default node timeout of a managed namespace.
     */
    private static final Duration MAX_DEFAULT_GRACE = Duration.ofSeconds(5);

    private final GatewayConfig config;
    private final BasePart base;
    private final Closer resources;
    private final Storage storage;
    private final EtcdClient etcd;
    private final EtcdStore store;
    private final MemberPublisher publisher;
    private final OwnershipLoop loop;
    private final PeerDirectory peers;
    private final AddressConflicts conflicts;
    private final EtcdMaintenance maintenance;
    private final ReplicaTasks replicaTasks;
    private final Membership membership;
    private final AbsentGateways absent;
    private final SlotClaimer slots;
    private final ClusterStatistics statistics;
    private volatile @Nullable Registry registry;

    /** @param resources receives everything that this constructor opens, and is closed by {@link #close} */
    EtcdCluster(BasePart base, Path dataDir, Closer resources) throws IOException {
        this.base = base;
        this.config = base.config();
        this.resources = resources;
        Alarms alarms = base.alarms();
        Clock clock = base.clock();
        Ticker ticker = base.ticker();
        PeerPortTls.requireConfigured(config);
        etcd = EtcdClient.open(config);
        resources.register(etcd::close);
        EtcdKeys keys = new EtcdKeys(config.get(Setting.ETCD_PREFIX));
        // Opening the audit log migrates it. While this gateway waits for older ones, the previous version must still
        // be able to start in this data directory.
        FormatKey.requireNewest(etcd, keys);
        Audit audit = Audit.open(base, dataDir, null);
        resources.register(audit::close);
        AuditSink auditSink = audit.limitWriteTime();
        SecureRandom random = new SecureRandom();
        SeenRevision seen = SeenRevision.in(dataDir, random);
        String self = seen.gateway();
        SlotRules rules = rules(config);
        EtcdStore.TimeSource time = EtcdStore.TimeSource.real(ticker);
        // OwnershipLoop and EtcdMaintenance each get their own thread, because both can block while they call etcd.
        SharedTimer ownershipTimer = new SharedTimer("gateway-claims");
        SharedTimer maintenanceTimer = new SharedTimer("gateway-etcd");
        // These threads keep the slots' ownership alive, so they must not wait for a busy virtual thread.
        ExecutorService background = Executors.newCachedThreadPool(SharedExecutors.daemon("gateway-claim-check"));

        // The stores, and the objects that track the keys that other gateways write to etcd
        GatewayIdLock idLock = new GatewayIdLock(etcd, keys, self, DataDirectory.fingerprint(dataDir), time);
        GatewayLease lease = new GatewayLease(etcd, idLock, rules.ttl(), rules.maxAckWindow(), ticker);
        membership = new Membership(keys, self, ticker);
        absent = new AbsentGateways(etcd, keys, membership, alarms, clock);
        Takeovers takeovers = new Takeovers(keys, membership);
        slots = new SlotClaimer(rules, etcd, keys, lease, membership, ticker, background);
        List<KeyListener> listeners = List.of(membership, absent.listener(), takeovers, slots);
        store = new EtcdStore(etcd, keys, seen, slots, listeners, random, time);
        lease.acquire();
        EtcdRecordStore recordStore = new EtcdRecordStore(etcd, keys, store.freshness(), store.rollbackDetector());
        resources.register(recordStore::close);
        storage = new Storage(audit, auditSink, store, recordStore);
        // If the registry was restored from a backup, the restore must appear in the audit log. The restore command may
        // have run on a machine without an audit log, so each gateway records the restore in its own log when it first
        // starts with the restored registry.
        Optional<RestoreRecord> restore =
                RestoreRecord.find(recordStore).filter(found -> found.registry().equals(store.registryId()));
        if (restore.isPresent() && !seen.registry().equals(store.registryId())) {
            List<RawRecord> tokens = new EtcdRegistry(etcd, keys).records(RecordStore.Kind.JOIN_TOKEN);
            audit.trail().record(RestoreAudit.event(restore.get(), tokens, clock.instant()));
        }

        // This gateway's membership and ownership
        publisher = new MemberPublisher(etcd, keys, self, lease, clock, ticker);
        loop = new OwnershipLoop(store, slots, membership, lease, publisher, ownershipTimer);

        // The addresses that this gateway advertises. They are chosen only after etcd has responded, because the
        // default may be the local address from which this machine reaches etcd.
        LocalNetwork network = new LocalNetwork();
        conflicts = new AddressConflicts(membership, network, ticker);
        PeerFailureDetector failureDetector =
                new PeerFailureDetector(etcd, membership, slots::owners, network, background);
        peers = new PeerDirectory(
                AdvertisedHost.of(config, network), membership, slots, publisher, failureDetector, alarms);

        // The checks that raise alarms
        maintenance = new EtcdMaintenance(
                etcd,
                store,
                lease,
                new EtcdCompactor(etcd, keys.prefix(), config.get(Setting.ETCD_COMPACT)),
                () -> membership.differingSettings(publisher.settings()),
                absent,
                alarms,
                config.get(Setting.DEV),
                maintenanceTimer);
        statistics = new ClusterStatistics(slots, takeovers, etcd);
        configure(config);

        // Resources are closed in reverse order. Register the store last, so that it is closed first at shutdown,
        // because closing it releases this gateway's namespaces to the other gateways.
        replicaTasks = resources.register(new ReplicaTasks(store, alarms));
        List.of(background, maintenanceTimer, ownershipTimer)
                .forEach(threads -> resources.register(threads::shutdownNow));
        resources.register(store::close);
        loop.keepLeaseUntilJoin();
        WriteHealth writes = new WriteHealth(ticker);
        ownershipTimer.scheduleWithFixedDelay(
                () -> publisher.reportWritable(
                        writes.update(audit.isWritable(), audit.trail().failures())),
                0,
                WriteHealth.INTERVAL_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    static SlotRules rules(GatewayConfig config) {
        return SlotRules.of(
                config.get(Setting.CLUSTER_LEASE_TTL),
                config.get(Setting.CLUSTER_GRACE)
                        .orElse(Comparators.min(config.get(Setting.HEARTBEAT_INTERVAL), MAX_DEFAULT_GRACE)));
    }

    static void checkCredentials(GatewayConfig config, Clock clock, Problems problems) {
        try (EtcdClient etcd = new EtcdClient(EtcdAddress.of(config))) {
            etcd.checkCredentialFiles(problems);
        }
        PeerPortTls.check(config, clock, problems);
    }

    @Override
    public void checkAddress(GatewayConfig changed) {
        if (changed.isShared()) {
            conflicts.checkReload(changed);
        }
    }

    @Override
    public Storage storage() {
        return storage;
    }

    @Override
    public void join(Registry registry) {
        conflicts.checkStart(config, peers.host());
        replicaTasks.start(registry);
        maintenance.start();
        loop.join(registry);
        this.registry = registry;
    }

    @Override
    public Forwarding forwarding(Registry registry, Leases leases, ReloadReports reports) {
        PeerNetwork network = new PeerNetwork(base, peers, audit(), reports);
        ReplicaComparison replicas = new ReplicaComparison(store.registryId(), store.freshness());
        return new PeerForwarding(base, network, peers, replicas, registry, leases);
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
    public void acknowledgeDeletions(Set<String> ids) {
        publisher.reportDeletions(ids);
    }

    @Override
    public List<String> servingGateways() {
        return membership.candidates(Duration.ZERO);
    }

    @Override
    public boolean isIsolated() {
        return loop.isIsolated();
    }

    @Override
    public boolean isStoreFull() {
        return etcd.isFull();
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
        publisher.reportSettings(config.clusterWideSettings(changed));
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
