package io.rollcall.server;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.protobuf.services.HealthStatusManager;
import io.rollcall.records.ConsoleStore;
import io.rollcall.server.audit.Audit;
import io.rollcall.server.cluster.ClusterCoordinator;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.ConsoleChanges;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.alarm.OpenFilesAlarm;
import io.rollcall.server.ops.health.ServingState;
import io.rollcall.server.ops.logging.OpenFilesLogFilter;
import io.rollcall.server.ops.reload.ReloadReports;
import io.rollcall.server.ops.system.OpenFiles;
import io.rollcall.server.ops.system.Version;
import io.rollcall.server.ops.watchdog.Watchdog;
import io.rollcall.server.registry.AuditEnd;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.sqlite.LostDatabases;
import io.rollcall.server.store.sqlite.SqliteConsoleStore;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;

/**
 * The components that all features depend on: the data directory, the audit log, the console store, clocks, alarms and
 * shared threads.
 */
final class CoreComponents {
    final Clock clock;
    final Ticker ticker;
    final SecureRandom random = new SecureRandom();
    final DataDirectory directory;
    /** This gateway's membership in a gateway cluster, or empty if the registry is not stored in etcd. */
    final Optional<ClusterCoordinator> cluster;

    final ConsoleStore consoleStore;
    final ConsoleChanges changes = new ConsoleChanges();
    final Alarms alarms;
    final OpenFilesAlarm openFiles;
    final HealthStatusManager health = new HealthStatusManager();
    final ServingState serving;
    final Watchdog watchdog;
    final Audit audit;
    final ReloadReports reports;
    final SharedExecutors threads;

    CoreComponents(GatewayConfig config, GatewayDependencies dependencies, Closer closer) throws IOException {
        clock = dependencies.clock();
        ticker = dependencies.ticker();
        directory = closer.register(DataDirectory.lock(config.get(Setting.DATA_DIR)));
        alarms = new Alarms(clock, changes::reported);
        closer.register(OpenFilesLogFilter.install(alarms));
        openFiles = new OpenFilesAlarm(alarms, OpenFiles::count, OpenFiles.limit());
        serving = new ServingState(health, alarms);
        serving.checkExitOnOutOfMemory();
        watchdog = new Watchdog(dependencies.watchdogLimit(), serving);
        Path path = directory.path();
        LostDatabases.requireNone(config, path);
        // The SQLite store records where the audit log last ended. At startup, that position is compared with the audit
        // files to detect truncation.
        Optional<AuditEnd> storedAuditEnd =
                config.isEmbedded() ? Optional.of(SqliteStore.auditEnd(path)) : Optional.empty();
        audit = closer.register(
                Audit.open(path, config.settings(), clock, ticker::read, Version.current(), alarms, storedAuditEnd));
        audit.onEvent(changes::reported);
        cluster = config.isShared()
                ? Optional.of(closer.register(new ClusterCoordinator(
                        config, path, random, clock, ticker, alarms, audit.roster(), closer::register)))
                : Optional.empty();
        consoleStore = cluster.isPresent() ? cluster.get().console : closer.register(SqliteConsoleStore.open(path));
        reports = new ReloadReports(alarms, audit.reloads());
        threads = closer.register(new SharedExecutors(watchdog));
    }

    /**
     * Returns whether this gateway has lost contact with etcd or with the other gateways, in which case nodes must use
     * another gateway.
     */
    boolean isIsolated() {
        return cluster.isPresent() && cluster.get().isIsolated();
    }
}
