package io.rollcall.server.tenant;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.authority.Authorities;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.authority.MasterKey;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.deletion.DeletionService;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.history.HistoryLogs;
import io.rollcall.server.tenant.identity.EnrollmentState;
import io.rollcall.server.tenant.incident.IncidentLog;
import io.rollcall.server.tenant.incident.Mutes;
import io.rollcall.server.tenant.incident.ObservedTime;
import io.rollcall.server.tenant.kubernetes.KubernetesKeys;
import io.rollcall.server.tenant.kubernetes.LocalCluster;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.server.tenant.namespace.NamespaceImport;
import io.rollcall.server.tenant.namespace.NamespaceUpdater;
import io.rollcall.server.tenant.namespace.ServedNamespaces;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.run.RunLog;
import io.rollcall.server.tenant.team.Teams;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The stored records of teams and namespaces, together with the trust policies and quotas that are built from those
 * records.
 */
public record TenantPart(
        DamagedRecords records,

        NamespaceQuotas quotas,
        CertificateBlocklist blocklist,
        TrustPolicies policies,
        EnrollmentState state,
        Teams teams,
        NamespaceUpdater updater,
        NamespaceEditor editor,
        Enrollment enrollment,
        Mutes mutes,
        HistoryLogs<IncidentLog> incidents,
        HistoryLogs<RunLog> runs,
        ObservedTime observedTime,
        NamespaceImport imports) {
    /** @throws IOException if the store or the master key cannot be read */
    public static TenantPart load(
            BasePart base, RecordStore store, Audit audit, Freshness freshness, ReloadReports reports)
            throws IOException {
        DamagedRecords records = new DamagedRecords(store);
        GatewayBudget budget = new GatewayBudget(
                Runtime.getRuntime().maxMemory(), base.config().get(Setting.MAX_CONNECTIONS), base.tenants());
        NamespaceQuotas quotas = new NamespaceQuotas(Map.of(), budget);

        CertificateBlocklist blocklist = new CertificateBlocklist(records, budget);
        TrustPolicies policies = new TrustPolicies(blocklist::contains);
        blocklist.onChange(namespace -> {
            policies.advanceGeneration(namespace);
            base.changed(namespace);
        });

        SharedExecutors threads = base.threads();
        threads.repeat(() -> budget.checkAlarms(base.alarms()), Duration.ofSeconds(1));
        threads.repeat(() -> records.checkAlarm(base.alarms()), Duration.ofSeconds(1));
        TrustPolicyLoader loader = new TrustPolicyLoader(
                policies, budget, base.clock(), base.alarms(), audit.access(), threads.timers, threads.fetchers);
        AtomicReference<GatewayConfig> config = new AtomicReference<>(base.config());
        ManagedNamespaces managed = loadNamespaces(base, records, budget, config::get);
        Namespaces namespaces = managed.records();
        Teams teams = new Teams(records, namespaces, budget, managed.random());
        EnrollmentState state = EnrollmentState.load(base, records, managed, budget, policies);
        NamespaceUpdater updater = base.lifecycle()
                .register(new NamespaceUpdater(
                        managed,
                        new ServedNamespaces(state, loader, quotas, config::get, reports.alarms(), base.clock()),
                        new KubernetesKeys(
                                LocalCluster.ofThisProcess(),
                                budget,
                                reports.alarms(),
                                threads.timers,
                                threads.fetchers,
                                base.ticker()),
                        config));
        // The last events of a deleted namespace are written when its record is already gone. They get an ID that no
        // namespace has, so that a later namespace of the same name does not inherit them.
        audit.trail()
                .identifyNamespaces(name ->
                        updater.served().idOf(name).orElse(base.tenants().isDeleted(name.value()) ? "(deleted)" : ""));
        NamespaceEditor editor = new NamespaceEditor(managed, teams, updater, loader);
        Enrollment enrollment =
                base.lifecycle().register(new Enrollment(base, state, updater, freshness, quotas, audit, reports));

        // Import the namespaces that the configuration file defines before serving any namespace. The store may still
        // hold definitions from the gateway's previous run, which have since been changed in the file or removed from
        // it.
        NamespaceImport imports = new NamespaceImport(base.config(), editor, loader, reports);
        updater.served().update();

        Mutes mutes = new Mutes(records, namespaces, base::changed, base.clock());
        return new TenantPart(
                records,
                quotas,
                blocklist,
                policies,
                state,
                teams,
                updater,
                editor,
                enrollment,
                mutes,
                IncidentLog.loadAll(records, namespaces, budget),
                RunLog.loadAll(records, namespaces, budget),
                new ObservedTime(records),
                imports);
    }

    private static ManagedNamespaces loadNamespaces(
            BasePart base, RecordStore store, GatewayBudget budget, Supplier<GatewayConfig> config) throws IOException {
        Optional<Path> keyFile = base.config().get(Setting.MASTER_KEY_FILE);
        Optional<Authorities> authorities = keyFile.isEmpty()
                ? Optional.empty()
                : Optional.of(new Authorities(MasterKey.load(keyFile.get()), base.clock()));
        StoredRecords.Listener<NamespaceRecord> listener = (record, before, _) -> {
            if (before != null && before.issued() != null) {
                authorities.ifPresent(Authorities::clearCache);
            }
            base.changed(new NamespaceName(record.name()));
        };
        Namespaces namespaces = new Namespaces(store, listener, budget, base.clock());
        return new ManagedNamespaces(
                namespaces,
                authorities,
                () -> config.get().get(Setting.TRUST_DOMAIN),
                new SecureRandom(),
                base.clock());
    }

    public Namespaces namespaces() {
        return state.namespaces().records();
    }

    /**
     * Makes the registry refuse revoked callers, and stop serving the namespaces that are damaged or are being deleted.
     *
     * @throws IOException if the store cannot be read
     */
    public DeletionService attach(BasePart base, Registry registry, Cluster cluster) throws IOException {
        registry.refuseCallers(policies::isRevoked);
        policies.treatAsDamaged(
                name -> registry.isDamaged(name) || updater.served().hasFailed(name));
        registry.startAt(name -> namespaces()
                .find(name.value())
                .map(NamespaceRecord::firstRevision)
                .orElse(0L));
        registry.describeMachines(state::machine);
        enrollment.collector().attach(registry);
        return new DeletionService(
                base,
                state,
                teams,
                quotas.budget(),
                updater.served(),
                registry,
                cluster,
                blocklist,
                List.of(mutes::remove, incidents::remove, runs::remove));
    }
}
