package io.rollcall.server.tenant;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.deletion.DeletionService;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.incident.Incidents;
import io.rollcall.server.tenant.incident.ObservedTime;
import io.rollcall.server.tenant.namespace.NamespaceImport;
import io.rollcall.server.tenant.state.CertificateBlocklist;
import io.rollcall.server.tenant.state.Mutes;
import io.rollcall.server.tenant.state.Namespaces;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The stored records of teams and namespaces, together with the trust policies and quotas that are built from those
 * records.
 */
public record TenantPart(
        DamagedRecords records,

        NamespaceQuotas quotas,
        CertificateBlocklist blocklist,
        TrustPolicies policies,
        Enrollment enrollment,
        Mutes mutes,
        Incidents incidents,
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
        Enrollment enrollment = new Enrollment(base, records, freshness, loader, quotas, audit, reports);
        base.lifecycle().register(enrollment);
        // Import the namespaces that the configuration file defines before serving any namespace. The store may still
        // hold definitions from the gateway's previous run, which have since been changed in the file or removed from
        // it.
        NamespaceImport imports = new NamespaceImport(base.config(), enrollment.editor(), loader, reports);
        enrollment.served().update();
        Namespaces namespaces = enrollment.state().namespaces().records();
        Mutes mutes = new Mutes(records, namespaces, base::changed, base.clock());
        Incidents incidents = new Incidents(records, namespaces, budget);
        return new TenantPart(
                records, quotas, blocklist, policies, enrollment, mutes, incidents, new ObservedTime(records), imports);
    }

    /**
     * Makes the registry refuse revoked callers, and stop serving the namespaces that are damaged or are being deleted.
     *
     * @throws IOException if the store cannot be read
     */
    public DeletionService attach(BasePart base, Registry registry, Cluster cluster) throws IOException {
        registry.refuseCallers(policies::isRevoked);
        registry.describeMachines(enrollment.state()::machine);
        enrollment.collector().attach(registry);
        return new DeletionService(
                base, records, registry, cluster, enrollment, blocklist, List.of(mutes::remove, incidents::remove));
    }
}
