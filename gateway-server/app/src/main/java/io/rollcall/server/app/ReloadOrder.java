package io.rollcall.server.app;

import io.rollcall.server.access.transport.CertificateReloader;
import io.rollcall.server.admin.AdminPart;
import io.rollcall.server.api.ApiPart;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.logging.LogLevel;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.Reloader;
import io.rollcall.server.base.reload.RestartCheck;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterPart;
import io.rollcall.server.cluster.pki.CertificateRenewal;
import io.rollcall.server.cluster.pki.OwnCertificates;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.server.tenant.deletion.DeletionService;
import io.rollcall.server.tenant.enroll.Enrollment;
import java.util.ArrayList;
import java.util.List;

/** Lists the features that apply a changed configuration or credential file, in the order in which they do so. */
final class ReloadOrder {
    private final BasePart base;
    private final OwnCertificates ownCertificates;
    private final FileWatch certificateFiles;

    /**
     * Records the current state of the server certificate's files, so that later changes can be detected. This
     * constructor must run before any port reads those files, or a change in between would be missed.
     */
    ReloadOrder(BasePart base, OwnCertificates ownCertificates) {
        this.base = base;
        this.ownCertificates = ownCertificates;
        this.certificateFiles = FileWatch.loaded(CertificateReloader.files(base.config()));
    }

    Reloader reloader(
            ClusterPart gateways, TenantPart tenants, DeletionService deletion, ApiPart api, AdminPart admin) {
        ReloadReports reports = gateways.reports();
        List<Reloadable> features = new ArrayList<>(List.of(
                // The first two entries only validate the changed configuration. They run before the entries that apply
                // it, so that a refused configuration is not partly applied.
                new RestartCheck(
                        base.config(), (changed, problems) -> checkStart(changed, gateways.cluster(), problems)),
                changed -> tenants.enrollment().rollout().ifPresent(rollout -> rollout.requireKeepsAnAddress(changed)),
                changed -> LogLevel.set(changed.get(Setting.LOG_LEVEL)),
                new CertificateRenewal(ownCertificates, reports),
                new CertificateReloader(base.config(), certificateFiles, installer(tenants, api, admin), reports),
                tenants.enrollment(),
                tenants.updater(),
                deletion,
                tenants.imports(),
                admin,
                api.fileExpiry,
                gateways.cluster()));
        features.addAll(gateways.forwarding().reloadables());
        return new Reloader(base.config(), reports, features);
    }

    private void checkStart(GatewayConfig changed, Cluster cluster, Problems problems) {
        OwnCertificates.check(changed, base.clock(), problems);
        Enrollment.checkCredentials(changed, problems);
        AdminPart.checkCredentials(changed, problems);
        Cluster.checkCredentials(changed, base.clock(), problems);
        problems.check(() -> cluster.checkAddress(changed));
    }

    /**
     * Returns the code that installs a new server certificate on all ports. The node port has the strictest checks, so
     * it validates the files first. A certificate that it refuses is installed nowhere.
     */
    private static CertificateReloader.CertificateInstaller installer(
            TenantPart tenants, ApiPart api, AdminPart admin) {
        return (certificate, key) -> {
            Runnable applyToNodePort = api.nodePort.endpoint().prepareCertificate(certificate, key);
            tenants.enrollment().acceptServerCertificate(certificate, key);
            admin.console().reloadCertificate(certificate, key);
            api.enrollPort.reloadCertificate(certificate, key);
            applyToNodePort.run();
        };
    }
}
