package io.rollcall.server.access.expiry;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.cert.PemFile;
import io.rollcall.server.access.token.RemoteJwks;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.access.trust.TrustPolicy;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.Reloadable;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks when the active certificates, CAs and CRLs expire, and provides those times for the metrics. Raises an alarm
 * when one of them is about to expire, and another when one of the gateway's own certificates has expired.
 *
 * <p>For the CAs and CRLs that verify a namespace's clients or the other gateways, this class only warns in advance.
 * Once they have expired, {@link io.rollcall.server.access.trust.TrustAlarms} raises the alarm.
 *
 * <p>{@link #current} may be called from any thread.
 */
public final class FileExpiry implements Reloadable {
    private static final Logger log = LoggerFactory.getLogger(FileExpiry.class);

    /**
     * How often the CAs of managed namespaces are checked for expiry. They last ten years, so once an hour is enough.
     * However, while any namespace has an expiry alarm, these CAs are checked every second, as all other certificates
     * are. The alarm then clears soon after the CA has been rotated.
     */
    private static final Duration MANAGED_INTERVAL = Duration.ofHours(1);

    private final GatewayConfig config;
    private final TrustPolicies policies;
    private final Supplier<List<CertificateInfo>> serverChain;
    private final Supplier<List<ExpiringFile>> peerFiles;
    private final Alarms alarms;
    private final Clock clock;
    private final Map<Setting<?>, List<CertificateInfo>> lastRead = new HashMap<>();
    private final Map<Setting<?>, Optional<String>> readVersions = new HashMap<>();
    private final List<CertificateInfo> oidcAuthorities;
    private Optional<Path> consoleCertificate;
    private Instant managedCheckedAt;
    private Set<Optional<NamespaceName>> warned = Set.of();
    private volatile List<ExpiringFile> current = List.of();

    /** Creates the tracker, and immediately checks when the files expire. */
    public FileExpiry(
            GatewayConfig config,
            TrustPolicies policies,
            Supplier<List<CertificateInfo>> serverChain,
            Supplier<List<ExpiringFile>> peerFiles,
            Alarms alarms,
            Clock clock) {
        this.config = config;
        this.policies = policies;
        this.serverChain = serverChain;
        this.peerFiles = peerFiles;
        this.alarms = alarms;
        this.clock = clock;
        this.managedCheckedAt = clock.instant();
        this.consoleCertificate = config.get(Setting.CONSOLE_CERTIFICATE);
        this.oidcAuthorities = read(Setting.OIDC_CA); // The console reads this file only at startup.
        checkExpiry();
    }

    /**
     * Returns the certificate, CA and CRL files that the latest check has found, together with the current CAs of the
     * managed namespaces.
     */
    public List<ExpiringFile> current() {
        return Stream.concat(current.stream(), policies.managed().flatMap(FileExpiry::filesOf))
                .toList();
    }

    /**
     * Switches to the new path if {@code console-certificate} has changed. The other paths that this class reads can
     * change only with a restart.
     */
    @Override
    public void configure(GatewayConfig changed) {
        consoleCertificate = changed.get(Setting.CONSOLE_CERTIFICATE);
    }

    @Override
    public void checkExpiry() {
        current = Stream.of(
                        ExpiringFile.ofChain(Setting.TLS_CERTIFICATE, serverChain.get()),
                        ExpiringFile.ofBundle(Optional.empty(), Setting.TLS_CA.name(), read(Setting.TLS_CA)),
                        ExpiringFile.ofChain(
                                Setting.CONSOLE_CERTIFICATE, read(Setting.CONSOLE_CERTIFICATE, consoleCertificate)),
                        peerFiles.get().stream(),
                        // The gateway reads etcd-certificate and etcd-ca again for each new connection to etcd, so the
                        // files on disk are the ones in use.
                        ExpiringFile.ofChain(Setting.ETCD_CERTIFICATE, read(Setting.ETCD_CERTIFICATE)),
                        ExpiringFile.ofBundle(Optional.empty(), Setting.ETCD_CA.name(), read(Setting.ETCD_CA)),
                        ExpiringFile.ofBundle(Optional.empty(), Setting.OIDC_CA.name(), oidcAuthorities),
                        policies.external().flatMap(FileExpiry::filesOf))
                .flatMap(files -> files)
                .toList();
        Instant now = clock.instant();
        reportExpiredCertificates(now);
        warn(now);
    }

    private static Stream<ExpiringFile> filesOf(TrustPolicy policy) {
        Optional<NamespaceName> namespace = Optional.of(policy.namespace());
        List<CertificateInfo> jwksCas =
                policy.tokens().keys() instanceof RemoteJwks remote ? remote.authorities() : List.of();
        return Stream.concat(
                ExpiringFile.ofTrust(namespace, policy.material()),
                ExpiringFile.ofBundle(namespace, "jwks-ca", jwksCas));
    }

    private List<CertificateInfo> read(Setting<Optional<Path>> setting) {
        return read(setting, config.get(setting));
    }

    /**
     * Returns the certificates in a file. If the file is unusable, returns those that it last contained, and leaves the
     * error to be reported by the feature that uses the file.
     */
    private List<CertificateInfo> read(Setting<?> setting, Optional<Path> path) {
        // Parse a file only if it has changed. Parsing all files every second would be the largest part of an idle
        // gateway's work.
        Optional<String> version = path.map(file -> file + FileWatch.attributes(file));
        if (version.equals(readVersions.get(setting))) {
            return lastRead.getOrDefault(setting, List.of());
        }
        try {
            lastRead.put(
                    setting,
                    path.stream()
                            .flatMap(file -> PemFile.certificates(setting.name(), file).stream())
                            .distinct()
                            .map(CertificateInfo::of)
                            .toList());
            readVersions.put(setting, version);
        } catch (IllegalArgumentException e) {
            log.debug("cannot check when {} expires: {}", setting.name(), e.getMessage());
        }
        return lastRead.getOrDefault(setting, List.of());
    }

    private void reportExpiredCertificates(Instant now) {
        List<ExpiringFile> expired = current.stream()
                .filter(file -> file.kind() == ExpiringFile.Kind.CERTIFICATE
                        && file.lifetime().hasEnded(now))
                .toList();
        alarms.raiseIf(
                !expired.isEmpty(),
                AlarmType.CERTIFICATE_EXPIRED,
                describe(expired, now),
                "new connections that use an expired certificate fail",
                "replace the certificate file and its key; no restart is needed");
    }

    private void warn(Instant now) {
        boolean includesManaged = warned.stream().anyMatch(Optional::isPresent)
                || Duration.between(managedCheckedAt, now).abs().compareTo(MANAGED_INTERVAL) >= 0;
        if (includesManaged) {
            managedCheckedAt = now;
        }
        List<ExpiringFile> checked = includesManaged ? current() : current;
        Map<Optional<NamespaceName>, List<ExpiringFile>> due = checked.stream()
                .filter(file -> file.lifetime().isRenewalOverdue(now))
                .filter(file -> !file.lifetime().hasEnded(now) || !hasAlarmWhenExpired(file))
                .collect(Collectors.groupingBy(ExpiringFile::namespace));
        due.forEach((namespace, files) -> alarms.raise(
                new Subject(AlarmType.EXPIRES_SOON, namespace),
                describe(files, now),
                "connections fail once their certificate or CA has expired, and an expired CRL may lack revocations",
                "renew these files, or repair the job that renews them"));
        alarms.retain(AlarmType.EXPIRES_SOON, subject -> due.containsKey(subject.namespace()));
        warned = due.keySet();
    }

    /**
     * Returns whether a different alarm replaces {@code EXPIRES_SOON} once the file has expired. There is no such alarm
     * for the CA files that are used to verify servers, such as {@code etcd-ca}. For those files, {@code EXPIRES_SOON}
     * stays active after the expiry.
     */
    private static boolean hasAlarmWhenExpired(ExpiringFile file) {
        return !Set.of("jwks-ca", Setting.TLS_CA.name(), Setting.ETCD_CA.name(), Setting.OIDC_CA.name())
                .contains(file.setting());
    }

    private static String describe(List<ExpiringFile> files, Instant now) {
        return files.stream().map(file -> file.describe(now)).collect(Collectors.joining(", and "));
    }
}
