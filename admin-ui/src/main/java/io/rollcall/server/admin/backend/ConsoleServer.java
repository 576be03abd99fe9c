package io.rollcall.server.admin.backend;

import static java.util.Objects.requireNonNull;

import io.rollcall.net.HostPort;
import io.rollcall.server.admin.AdminConsole;
import io.rollcall.server.admin.accounts.InitialPassword;
import io.rollcall.server.admin.backend.events.ConsoleActionAudit;
import io.rollcall.server.admin.oidc.OidcConfigReader;
import io.rollcall.server.api.health.HealthProbes;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.api.metrics.ConfiguredScrapeToken;
import io.rollcall.server.api.metrics.GatewayMetrics;
import io.rollcall.server.api.metrics.MetricsEndpoint;
import io.rollcall.server.api.metrics.ScrapeToken;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.system.Problems;
import io.rollcall.server.base.system.SmallFile;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Serves the web console, the health probes and the metrics on the console port. */
public final class ConsoleServer implements Reloadable, AutoCloseable {
    private static final long RESET_POLL_MILLIS = 500;

    private final GatewayConfig config;
    private final Clock clock;
    private final ConsoleThreads threads = new ConsoleThreads();
    private final Optional<ConfiguredScrapeToken> metricsToken;

    /** A password reset waits for the store, so it cannot run on the gateway's shared timer. */
    private final SharedTimer resets = new SharedTimer("console-reset");

    private volatile @Nullable AdminConsole console;

    /** @throws IOException if the file of the {@code metrics-token} setting cannot be used */
    public ConsoleServer(GatewayConfig config, ReloadReports reports, Clock clock) throws IOException {
        Optional<Path> tokenFile = config.get(Setting.METRICS_TOKEN);
        this.metricsToken = tokenFile.isPresent()
                ? Optional.of(new ConfiguredScrapeToken(tokenFile.get(), reports))
                : Optional.empty();
        this.clock = clock;
        this.config = config;
    }

    /** Loads the credentials that a start with this configuration would use. Opens no connection. */
    public static void checkCredentials(GatewayConfig config, Problems problems) {
        OidcConfigReader.check(config, problems);
        problems.check(() -> initialPassword(config));
        config.get(Setting.METRICS_TOKEN)
                .ifPresentOrElse(
                        file -> problems.check(() -> ConfiguredScrapeToken.read(file)),
                        () -> problems.check(() -> ScrapeToken.check(config.get(Setting.DATA_DIR))));
    }

    private static Optional<InitialPassword> initialPassword(GatewayConfig config) throws IOException {
        Setting<Optional<Path>> setting = Setting.CONSOLE_ADMIN_PASSWORD;
        Optional<Path> file = config.get(setting);
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new InitialPassword(SmallFile.secret(setting.name(), file.get())));
        } catch (IllegalArgumentException e) {
            throw new IOException(setting + ": in " + file.get() + ", " + e.getMessage(), e);
        }
    }

    /**
     * Opens the port.
     *
     * @throws IOException if the address cannot be bound, or a file or the store cannot be used
     */
    public void start(
            Cluster cluster, RegistryConsole backend, Audit audit, Readiness readiness, GatewayMetrics metrics)
            throws IOException {
        console = AdminConsole.start(
                new AdminConsole.Settings(
                        config.get(Setting.HOST),
                        port(),
                        config.balancersOf("console"),
                        config.get(Setting.TLS_CERTIFICATE),
                        config.get(Setting.TLS_KEY),
                        config.get(Setting.DATA_DIR),
                        initialPassword(config),
                        config.get(Setting.ADMIN_TOKEN_SHA256),
                        config.get(Setting.CONSOLE_URL),
                        OidcConfigReader.of(config),
                        cluster.status().isPresent()),
                cluster.recordStore(),
                backend,
                new ConsoleActionAudit(audit, clock),
                threads,
                apiTokens -> List.of(
                        new HealthProbes(readiness::isLive, readiness::isReady, readiness::servesStaleReads),
                        new MetricsEndpoint(
                                metrics::scrape,
                                scrapeToken(cluster.recordStore(), apiTokens::isValidForAllNamespaces),
                                apiTokens::recordFailure)));
        resets.scheduleWithFixedDelay(
                console::pollPasswordReset, RESET_POLL_MILLIS, RESET_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private ScrapeToken scrapeToken(RecordStore store, Predicate<String> isApiToken) throws IOException {
        return metricsToken.isPresent()
                ? metricsToken.get().scrapeToken(isApiToken)
                : ScrapeToken.open(config.get(Setting.DATA_DIR), store, isApiToken, new SecureRandom());
    }

    /** Does nothing, because the console's settings need a restart. */
    @Override
    public void configure(GatewayConfig changed) {}

    @Override
    public List<WatchedFiles> files() {
        return metricsToken.stream().map(ConfiguredScrapeToken::files).toList();
    }

    public ConsoleThreads threads() {
        return threads;
    }

    /** Returns the bound port. Before {@link #start}, returns the configured port, where 0 means any free port. */
    public int port() {
        AdminConsole started = console;
        return started == null ? config.get(Setting.CONSOLE_PORT) : started.port();
    }

    /** Returns the URL on which the console listens. */
    public String url() {
        return "https://" + HostPort.text(config.get(Setting.HOST), port());
    }

    /**
     * Returns the {@code host:port} at which browsers reach the console, which may be that of a proxy.
     *
     * @param publicHost the host at which clients reach the gateway
     */
    public String externalAddress(String publicHost) {
        return config.get(Setting.CONSOLE_URL).map(URI::getAuthority).orElse(HostPort.text(publicHost, port()));
    }

    /** Returns the file with the first administrator's one-time password, or empty once that has been changed. */
    public Optional<Path> passwordFile() {
        return requireNonNull(console).passwordFile();
    }

    /** See {@link AdminConsole#mayOperate}. */
    public boolean mayOperate(String user, String namespace) {
        return requireNonNull(console).mayOperate(user, namespace);
    }

    /** See {@link AdminConsole#removeRoles}. */
    public void removeRoles(String namespace, List<RecordStore.Change> conditions) throws IOException {
        requireNonNull(console).removeRoles(namespace, conditions);
    }

    /** Replaces the server certificate for new connections. */
    public void reloadCertificate(Path certificate, Path key) throws IOException {
        requireNonNull(console).reloadCertificate(certificate, key);
    }

    @Override
    public void close() {
        resets.shutdown();
        AdminConsole started = console;
        if (started != null) {
            started.close();
        }
    }
}
