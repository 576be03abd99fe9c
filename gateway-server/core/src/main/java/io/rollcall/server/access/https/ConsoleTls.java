package io.rollcall.server.access.https;

import io.rollcall.server.access.cert.ServerCertificate;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.tls.HostNames;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The certificates of the console port. If the file in {@code console-certificate} is unusable, the gateway raises an
 * alarm, but still starts and keeps running, because nodes do not depend on that certificate. Used by one thread at a
 * time.
 */
public final class ConsoleTls implements Reloadable {
    private static final WatchedFiles.AlarmText UNUSABLE = new WatchedFiles.AlarmText(
            "console-certificate or console-key-file cannot be used",
            "browsers receive the previous certificate, or that of the other ports");

    private final SslContextFactory.Server tls;
    private final ReloadReports reports;
    private final Clock clock;
    private WatchedFiles files;
    private boolean wasConfigured;
    private volatile Optional<ServerCertificate> forBrowsers = Optional.empty();

    /** @throws IOException if {@code tls-certificate} or {@code tls-key-file} cannot be used */
    public ConsoleTls(GatewayConfig config, ReloadReports reports, Clock clock) throws IOException {
        this.reports = reports;
        this.clock = clock;
        tls = HttpsConnector.tls(PemIdentity.read(config), () -> forBrowsers.orElse(null));
        files = watch(config);
        files.loadInitially();
    }

    /**
     * Loads the certificate and key that the settings {@code console-certificate} and {@code console-key-file} name.
     * Returns empty if they are not set.
     *
     * @throws IllegalArgumentException if a file cannot be used; the message names the file
     */
    public static Optional<ServerCertificate> load(GatewayConfig config, Instant now) {
        return config.get(Setting.CONSOLE_CERTIFICATE)
                .map(file -> ServerCertificate.load(
                        file, config.get(Setting.CONSOLE_KEY_FILE).orElseThrow(), Setting.CONSOLE_KEY_FILE, now));
    }

    private WatchedFiles watch(GatewayConfig config) {
        wasConfigured |= config.get(Setting.CONSOLE_CERTIFICATE).isPresent();
        FileWatch watch = FileWatch.loaded(Stream.of(Setting.CONSOLE_CERTIFICATE, Setting.CONSOLE_KEY_FILE)
                .flatMap(setting -> config.get(setting).stream())
                .toList());
        return new WatchedFiles(watch, reports, Subject.of(AlarmType.CONSOLE_CERTIFICATE), () -> UNUSABLE, () -> {
            Optional<ServerCertificate> loaded = load(config, clock.instant());
            if (loaded.equals(forBrowsers)) {
                return WatchedFiles.Outcome.UNCHANGED;
            }
            forBrowsers = loaded;
            HttpsConnector.reload(tls, tls.getKeyStore());
            return WatchedFiles.Outcome.APPLIED;
        });
    }

    /**
     * Returns whether a client such as curl receives {@code console-certificate} when it connects to the given host
     * name. Thread-safe.
     */
    public boolean presentsConsoleCertificate(String host) {
        Optional<ServerCertificate> certificate = forBrowsers;
        if (certificate.isEmpty()) {
            return false;
        }
        try {
            HostNames.verify(host, certificate.get().chain().getFirst());
            return true;
        } catch (CertificateException otherName) {
            return false;
        }
    }

    public SslContextFactory.Server factory() {
        return tls;
    }

    @Override
    public void configure(GatewayConfig changed) {
        files = watch(changed);
        files.requestReload();
    }

    @Override
    public List<WatchedFiles> files() {
        return wasConfigured ? List.of(files) : List.of();
    }
}
