package io.rollcall.server.cluster.pki;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import java.util.List;

/**
 * Renews the certificates that the gateway issues to itself ({@link OwnCertificates}). They are renewed after half of
 * their lifetime, when the configured host names or the CA's files change, and on SIGHUP. A failed renewal raises an
 * alarm, and is retried at every periodic check.
 */
public final class CertificateRenewal implements Reloadable {
    private static final WatchedFiles.AlarmText FAILED_ALARM = new WatchedFiles.AlarmText(
            "the gateway cannot renew its own certificates",
            "the current certificates remain active until they expire, but a restart would fail");

    private final OwnCertificates certificates;
    private final WatchedFiles caFiles;

    public CertificateRenewal(OwnCertificates certificates, ReloadReports reports) {
        this.certificates = certificates;
        this.caFiles = new WatchedFiles(
                certificates.caFiles(), reports, Subject.of(AlarmType.CERTIFICATE_RENEWAL), () -> FAILED_ALARM, () -> {
                    certificates.renew();
                    return Outcome.APPLIED;
                });
    }

    @Override
    public void configure(GatewayConfig changed) {
        if (certificates.updateNames(changed)) {
            caFiles.requestReload();
        }
        if (!certificates.issuesAny()) {
            caFiles.clearAlarm();
        }
    }

    @Override
    public List<WatchedFiles> files() {
        return certificates.issuesAny() ? List.of(caFiles) : List.of();
    }

    @Override
    public void checkExpiry() {
        if (certificates.isRenewalDue()) {
            caFiles.requestReload();
        }
    }
}
