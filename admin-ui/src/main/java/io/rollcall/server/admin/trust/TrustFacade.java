package io.rollcall.server.admin.trust;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.cert.RevocationList;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.TrustReport;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.StoredTrust;
import java.net.URI;
import java.util.Comparator;
import java.util.Optional;

/** The part of {@link AdminFacade} that reports what a namespace trusts. It never blocks. */
public final class TrustFacade {
    private final Backend backend;
    private final RoleBindings access;

    public TrustFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /** Returns the trust domain that the certificates of every namespace must name. */
    public String trustDomain() {
        return backend.tenants().enrollment().trustDomain();
    }

    /** Returns what a namespace trusts, or empty if it is managed, or the user cannot see it. */
    public Optional<TrustReport> report(String namespace) {
        StoredTrust stored = backend.tenants()
                .namespaces()
                .find(namespace)
                .map(NamespaceRecord::external)
                .orElse(null);
        TrustPolicies policies = backend.tenants().policies();
        TrustPolicy policy = access.visible(namespace).map(policies::find).orElse(null);
        if (stored == null || policy == null) {
            return Optional.empty();
        }
        RevocationList crls = policy.material().revocations();
        return Optional.of(new TrustReport(
                policy.trustDomain(),
                policies.authorities(policy.namespace()).stream()
                        .sorted(Comparator.comparing(CertificateInfo::notAfter))
                        .toList(),
                Optional.of(new TrustReport.Crl(crls.size(), crls.nextUpdate()))
                        .filter(_ -> stored.files().containsKey(ExternalTrust.CRL)),
                policies.usableKeyCount(policy.namespace()),
                Optional.ofNullable(stored.options().get(ExternalTrust.JWKS))
                        .map(url -> URI.create(url).getHost()),
                policy.tokens().rules()));
    }
}
