package io.rollcall.server.app;

import io.rollcall.net.HostPort;
import io.rollcall.server.access.AccessPart;
import io.rollcall.server.access.cert.SignatureProviders;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.transport.TlsLibrary;
import io.rollcall.server.admin.AdminPart;
import io.rollcall.server.admin.backend.ConsoleChanges;
import io.rollcall.server.api.ApiPart;
import io.rollcall.server.api.health.ServingState;
import io.rollcall.server.api.health.StartupRetry;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.HangUpSignal;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloader;
import io.rollcall.server.base.threads.Lifecycle;
import io.rollcall.server.base.threads.Watchdog;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.ClusterPart;
import io.rollcall.server.cluster.pki.OwnCertificates;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryPart;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import io.rollcall.server.tenant.TenantPart;
import io.rollcall.server.tenant.deletion.DeletionService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A running gateway. This class creates and starts the gateway's parts, such as {@link BasePart} and {@link ApiPart},
 * each of which constructs its own components. The {@link Lifecycle} stops the parts in reverse order, at shutdown or
 * if a later part fails to start.
 */
public final class Gateway implements AutoCloseable {
    final BasePart base;
    final RegistryPart nodes;
    final ClusterPart gateways;
    final TenantPart tenants;
    final DeletionService deletion;
    final ApiPart api;
    final AdminPart.Listeners adminListeners;
    final AdminPart admin;
    private final Reloader reloader;

    /**
     * Creates all parts and starts serving. Waits for as long as etcd is unavailable, or gateways with an older storage
     * format use it. If this method throws, it leaves no resource open.
     *
     * @throws IOException if a native library, a file, a port or the store cannot be used
     * @throws IllegalArgumentException if a certificate, key or trust bundle is invalid; the message names the file
     */
    public static Gateway start(GatewayConfig config) throws IOException {
        return start(config, new Dependencies());
    }

    static Gateway start(GatewayConfig config, Dependencies dependencies) throws IOException {
        // Load the native libraries before any file is opened, so that their failure is not reported as a file error.
        TlsLibrary.require();
        SqliteLibrary.require();
        SignatureProviders.conscrypt();
        return new StartupRetry(config, dependencies.ticker).run(() -> startOnce(config, dependencies));
    }

    private static Gateway startOnce(GatewayConfig config, Dependencies dependencies) throws IOException {
        Lifecycle lifecycle = new Lifecycle();
        try {
            return new Gateway(config, dependencies, lifecycle);
        } catch (IOException | RuntimeException | Error e) {
            lifecycle.closeAfter(e);
            throw e;
        }
    }

    private Gateway(GatewayConfig config, Dependencies dependencies, Lifecycle lifecycle) throws IOException {
        Clock clock = dependencies.clock;
        DataDirectory data = lifecycle.register(DataDirectory.lock(config.get(Setting.DATA_DIR)));
        Cluster.requireExpectedStore(config);
        ConsoleChanges changes = new ConsoleChanges();
        Alarms alarms = new Alarms(clock, changes::reported);
        ServingState serving = new ServingState(alarms);
        serving.checkExitOnOutOfMemory();
        Watchdog watchdog = new Watchdog(dependencies.watchdogLimit, serving);
        base = BasePart.start(config, lifecycle, alarms, changes::reported, watchdog, clock, dependencies.ticker);
        ReloadOrder reloadOrder = new ReloadOrder(base, OwnCertificates.issue(config, clock));

        Cluster cluster = lifecycle.register(Cluster.open(base, data.path()));
        Cluster.expectStore(config);
        RegistryStore store =
                dependencies.storeDecorator.apply(cluster.storage().registry());
        RecordStore records =
                dependencies.recordDecorator.apply(cluster.storage().records());
        Audit audit = cluster.audit();
        audit.trail().onEvent(changes::reported);
        ReloadReports reports = new ReloadReports(alarms, audit.reloads());

        tenants = TenantPart.load(base, records, audit, store.freshness(), reports);
        NamespaceQuotas quotas = tenants.quotas();
        AccessPart access = AccessPart.start(
                base,
                tenants.policies(),
                quotas,
                audit.access(),
                audit.lastRefusals(),
                audit::recordLockout,
                store.freshness());

        adminListeners = new AdminPart.Listeners(base, changes, cluster, tenants);
        List<RegistryListener> listeners = new ArrayList<>(
                List.of(quotas.budget(), access.nodeCredentials(), audit.lastRefusals(), audit.namespaces()));
        listeners.addAll(adminListeners.all());
        listeners.addAll(dependencies.extraListeners);
        nodes = RegistryPart.open(
                base,
                store,
                cluster.storage().auditSink(),
                access.policies().served(),
                config.settings().leases(quotas::leaseTiming),
                namespace -> quotas.of(namespace).watchers(),
                listeners);
        deletion = tenants.attach(base, nodes.registry(), cluster);
        audit.startRetention();
        gateways = ClusterPart.join(base, nodes, access, cluster, tenants.records(), reports);

        api = new ApiPart(base, nodes, access, gateways, tenants, serving);
        admin = lifecycle.register(new AdminPart(
                base,
                nodes,
                access,
                gateways,
                tenants,
                deletion,
                api,
                adminListeners,
                dependencies.consoleTiming,
                dependencies.sampleInterval));
        reloader = reloadOrder.reloader(gateways, tenants, deletion, api, admin);
        serve(serving);
    }

    private void serve(ServingState serving) throws IOException {
        Lifecycle lifecycle = base.lifecycle();
        tenants.imports().finishStart();
        api.start(admin.forwardedActions());
        int nodePort = nodePort();
        tenants.enrollment().start(nodePort, api.enrollPort.port());
        tenants.updater().start(base.watchdog());
        base.watchdog().watch(lifecycle.register(reloader).start().heartbeat());
        lifecycle.register(deletion).start(admin.console()::removeRoles, base.threads());
        gateways.cluster().advertise(nodePort, admin.console().port());
        lifecycle.register(gateways.cluster()::leave);
        lifecycle.register(serving::markShuttingDown);
        lifecycle.register(base.watchdog()).start();
    }

    /**
     * Turns on reloading. From now on, the gateway reloads the configuration file whenever it changes, and reloads all
     * of its files on SIGHUP. If a SIGHUP arrived during startup, the gateway reloads now.
     */
    public void watchConfig(ConfigSource source, HangUpSignal hangUp) {
        reloader.watchConfig(source, hangUp);
    }

    /** Returns the address of the node port as {@code host:port}. */
    public String address() {
        return HostPort.text(base.config().get(Setting.HOST), nodePort());
    }

    /** Returns the number of the node port, which the gateway has picked itself if the setting is 0. */
    public int nodePort() {
        return api.nodePort.endpoint().port();
    }

    /** Returns a warning if the stored namespaces and their nodes need more memory than the gateway has. */
    public Optional<String> findMemoryShortage() {
        return tenants.quotas().budget().findShortage(0);
    }

    public String consoleUrl() {
        return admin.console().url();
    }

    /** Returns the address of the enrollment port as {@code host:port}, or empty if the gateway has no master key. */
    public Optional<String> enrollAddress() {
        return api.enrollPort.address();
    }

    /**
     * Returns the file that contains the first administrator's one-time password, or empty once that password has been
     * changed.
     */
    public Optional<Path> consolePasswordFile() {
        return admin.console().passwordFile();
    }

    /**
     * Shuts down gracefully: stops accepting calls, notifies watchers that they need to reconnect, lets in-flight calls
     * complete, and commits their changes. Blocks for at most about 15 seconds, including the final commits.
     * Idempotent.
     *
     * @throws IOException if the audit log's last records cannot be written, or the data directory cannot be unlocked
     */
    @Override
    public void close() throws IOException {
        base.lifecycle().close();
    }
}
