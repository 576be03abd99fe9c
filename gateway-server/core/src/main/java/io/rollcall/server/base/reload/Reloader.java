package io.rollcall.server.base.reload;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.base.threads.CatchAll;
import io.rollcall.server.base.threads.SharedTimer;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changed configuration and credential files without a restart.
 *
 * <p>When the configuration file changes, each {@link Reloadable} component applies its new settings.
 *
 * <p>The components also watch groups of credential files. For example, a namespace's CA bundle, CRL and signing keys
 * form one group, which determines how that namespace's callers are authenticated. The server certificate and its key
 * form another, which is used for TLS on the node port and the console. Each group is applied atomically. If a group is
 * invalid, its previous version remains active and an alarm is raised.
 *
 * <p>Files are checked once a second. A change is applied within two checks, or about two seconds. SIGHUP reloads
 * everything immediately.
 *
 * <p>A dedicated thread runs all checks and applies all changes.
 */
public final class Reloader implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Reloader.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final WatchedFiles.AlarmText INVALID_CONFIG_ALARM = new WatchedFiles.AlarmText(
            "the changed configuration file cannot be used", "the previous configuration remains active");

    private final ReloadReports reports;
    private final List<Reloadable> components;
    private final SharedTimer thread = new SharedTimer("gateway-reload");
    private final GatewayConfig startupConfig;
    private GatewayConfig appliedConfig;
    private List<String> pendingRestart = List.of();
    private @Nullable WatchedFiles configuration;

    /**
     * @param config the configuration at startup
     * @param reports receives the outcome of reloading the configuration file
     * @param components the components to reload, which are called in this order
     */
    public Reloader(GatewayConfig config, ReloadReports reports, List<Reloadable> components) {
        this.startupConfig = config;
        this.appliedConfig = config;
        this.reports = reports;
        this.components = List.copyOf(components);
    }

    /** Starts to check the files every second. */
    public Reloader start() {
        thread.repeat(this::check, CHECK_INTERVAL);
        return this;
    }

    /** Returns the heartbeat that the watchdog monitors to detect whether the reloader thread hangs. */
    public ThreadHeartbeat heartbeat() {
        return thread.heartbeat();
    }

    /** Adds the configuration file to the watched files, and starts handling SIGHUP. */
    public void watchConfig(ConfigSource source, HangUpSignal hangUp) {
        thread.execute(() -> watch(source));
        hangUp.setAction(() -> thread.execute(this::reloadAll));
    }

    void watch(ConfigSource source) {
        Path file = source.file();
        if (file != null) {
            configuration = new WatchedFiles(
                    FileWatch.notLoaded(List.of(file)),
                    reports,
                    Subject.of(AlarmType.CONFIGURATION),
                    () -> INVALID_CONFIG_ALARM,
                    () -> configure(source.read()));
        }
    }

    void check() {
        if (configuration != null) {
            runCatchingErrors(configuration::check);
        }
        forEachFileGroup(WatchedFiles::check);
        components.forEach(component -> runCatchingErrors(component::checkExpiry));
    }

    /** Reloads all files, whether or not they have changed. */
    void reloadAll() {
        log.info("SIGHUP: reloading all files and fetching signing keys");
        components.forEach(component -> runCatchingErrors(component::fetch));
        if (configuration != null) {
            runCatchingErrors(configuration::reloadNow);
        }
        forEachFileGroup(WatchedFiles::reloadNow);
    }

    private void forEachFileGroup(Consumer<WatchedFiles> step) {
        for (Reloadable component : components) {
            component.files().forEach(files -> runCatchingErrors(() -> step.accept(files)));
        }
    }

    private void runCatchingErrors(Runnable step) {
        // Send a watchdog heartbeat before each step, so that a long reload is not mistaken for a hang.
        thread.heartbeat().beat();
        // Log and continue, so that an unexpected failure in one step does not prevent the other steps from running.
        CatchAll.failureOf(step::run)
                .ifPresent(e ->
                        log.error("unexpected error while checking for changed files; retrying at the next check", e));
    }

    private Outcome configure(GatewayConfig changed) {
        if (changed.equals(appliedConfig)) {
            return Outcome.UNCHANGED;
        }
        warnIfRestartNeeded(startupConfig.settingsRequiringRestart(changed));
        components.forEach(component -> component.configure(changed));
        // Record the configuration as applied only now. If a component threw above, the next check tries again.
        appliedConfig = changed;
        log.info("reloaded the configuration file");
        return Outcome.APPLIED;
    }

    private void warnIfRestartNeeded(List<String> names) {
        if (!names.isEmpty() && !names.equals(pendingRestart)) {
            log.warn("changes to {} need a restart; the previous values remain active until then", names);
        }
        pendingRestart = names;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
