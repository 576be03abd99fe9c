package io.rollcall.server.tenant;

import com.google.common.collect.Maps;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.tenant.deletion.DeletionService;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.state.CertificateBlocklist;
import io.rollcall.server.tenant.state.QuotaOverrides;
import java.io.IOException;

/** The tenants' stored records, and the trust policies and quotas that follow from them. */
public record TenantPart(
        DamagedRecords records,
        QuotaOverrides quotaOverrides,
        NamespaceQuotas quotas,
        CertificateBlocklist blocklist,
        TrustPolicies policies,
        Enrollment enrollment)
        implements Reloadable {
    /** @throws IOException if the store or the master key cannot be read */
    public static TenantPart load(
            BasePart base, RecordStore store, Audit audit, Freshness freshness, ReloadReports reports)
            throws IOException {
        DamagedRecords records = new DamagedRecords(store);
        QuotaOverrides overrides = new QuotaOverrides(records);
        NamespaceQuotas quotas = new NamespaceQuotas(base.config().namespaceSettings(), overrides);
        overrides.onChange(namespace -> {
            quotas.refresh();
            base.changed(namespace);
        });
        quotas.refresh(); // Another gateway may have changed an override before the listener was added.

        CertificateBlocklist blocklist = new CertificateBlocklist(records);
        TrustPolicies policies = new TrustPolicies(blocklist::contains);
        blocklist.onChange(namespace -> {
            policies.advanceGeneration(namespace);
            base.changed(namespace);
        });

        Enrollment enrollment = new Enrollment(base, records, freshness, policies, quotas, audit, reports);
        base.lifecycle().register(enrollment);
        return new TenantPart(records, overrides, quotas, blocklist, policies, enrollment);
    }

    /**
     * Makes the registry refuse revoked callers, and stop serving the namespaces that are damaged or are being deleted.
     *
     * @throws IOException if the store cannot be read
     */
    public DeletionService attach(BasePart base, Registry registry, Cluster cluster) throws IOException {
        registry.refuseCallers(policies::isRevoked);
        return new DeletionService(base, records, registry, cluster, enrollment, blocklist, quotaOverrides);
    }

    @Override
    public void configure(GatewayConfig changed) {
        quotas.replace(Maps.filterKeys(changed.namespaceSettings(), name -> !enrollment.isManaged(name)));
    }
}
