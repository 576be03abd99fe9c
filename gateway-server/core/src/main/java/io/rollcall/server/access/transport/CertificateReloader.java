package io.rollcall.server.access.transport;

import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.base.system.OwnerOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the gateway's server certificate so that new connections use it. This class
 * must be used by one thread at a time.
 */
public final class CertificateReloader implements Reloadable {
    private static final Logger log = LoggerFactory.getLogger(CertificateReloader.class);
    private static final WatchedFiles.AlarmText RELOAD_FAILED_ALARM = new WatchedFiles.AlarmText(
            "the new server certificate or key cannot be used", "new connections still use the previous certificate");

    private final GatewayConfig startupConfig;
    private final ReloadReports reports;
    private final CertificateInstaller installer;
    private List<Path> paths;
    private WatchedFiles files;

    /** Activates a server certificate for new connections. */
    @FunctionalInterface
    public interface CertificateInstaller {
        /**
         * Loads and activates the certificate and key in the given PEM files.
         *
         * @throws IOException if the files cannot be used. Implementations may throw IllegalArgumentException instead.
         *     In both cases, the message must explain how to fix the problem.
         */
        void install(Path certificate, Path key) throws IOException;
    }

    /**
     * @param config the configuration at startup
     * @param watch detects changes to the certificate and key files (see {@link #files(GatewayConfig)}). The watch must
     *     have been created before the files were first read, so that no change is missed.
     */
    public CertificateReloader(
            GatewayConfig config, FileWatch watch, CertificateInstaller installer, ReloadReports reports) {
        this.startupConfig = config;
        this.reports = reports;
        this.installer = installer;
        this.paths = files(config);
        this.files = watchFiles(config, watch);
    }

    /**
     * Returns the files to watch: the server certificate, its private key and {@code tls-ca}. {@code tls-ca} is omitted
     * if the gateway issues the server certificate itself.
     */
    public static List<Path> files(GatewayConfig config) {
        Stream<Path> ca = config.issuesServerCertificate() ? Stream.empty() : config.get(Setting.TLS_CA).stream();
        return Stream.concat(Stream.of(config.get(Setting.TLS_CERTIFICATE), config.get(Setting.TLS_KEY_FILE)), ca)
                .toList();
    }

    private WatchedFiles watchFiles(GatewayConfig config, FileWatch watch) {
        Path certificate = config.get(Setting.TLS_CERTIFICATE);
        Path key = config.get(Setting.TLS_KEY_FILE);
        return new WatchedFiles(watch, reports, Subject.of(AlarmType.CERTIFICATE), () -> RELOAD_FAILED_ALARM, () -> {
            OwnerOnly.permissionWarning(key).ifPresent(log::warn);
            if (!config.issuesServerCertificate()) {
                ServerCertificate.requireIssuedByTlsCa(config);
            }
            installer.install(certificate, key);
            log.info("new connections now use the server certificate in {}", certificate);
            return Outcome.APPLIED;
        });
    }

    @Override
    public void configure(GatewayConfig changed) {
        if (changed.issuesServerCertificate() && !isIssuedBeforeRestart(changed)) {
            return;
        }
        if (!files(changed).equals(paths)) {
            paths = files(changed);
            files = watchFiles(changed, FileWatch.notLoaded(paths));
        }
    }

    /**
     * Returns whether this process can issue its own server certificate under the changed configuration, without a
     * restart. Issuing depends on {@code tls-ca-key-file} and {@code data-dir}, and neither setting can be reloaded.
     * The process must therefore have started with {@code tls-ca-key-file} set, and {@code data-dir} must be unchanged.
     */
    private boolean isIssuedBeforeRestart(GatewayConfig changed) {
        return startupConfig.get(Setting.TLS_CA_KEY_FILE).isPresent()
                && startupConfig.get(Setting.DATA_DIR).equals(changed.get(Setting.DATA_DIR));
    }

    @Override
    public List<WatchedFiles> files() {
        return List.of(files);
    }
}
