package io.rollcall.server.app;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.collect.Maps;
import io.rollcall.net.HostPort;
import io.rollcall.server.access.auth.Auth;
import io.rollcall.server.access.expiry.FileExpiry;
import io.rollcall.server.access.expiry.NodeCredentialMonitor;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.access.transport.CertificateReloader;
import io.rollcall.server.access.transport.EventLoops;
import io.rollcall.server.access.transport.GrpcEndpoint;
import io.rollcall.server.access.transport.TlsLibrary;
import io.rollcall.server.access.trust.TrustPolicies;
import io.rollcall.server.admin.backend.AdmissionConsole;
import io.rollcall.server.admin.backend.ConsoleChanges;
import io.rollcall.server.admin.backend.ConsoleServer;
import io.rollcall.server.admin.backend.DeletionConsole;
import io.rollcall.server.admin.backend.Diagnoses;
import io.rollcall.server.admin.backend.EnrollmentConsole;
import io.rollcall.server.admin.backend.GatewayReports;
import io.rollcall.server.admin.backend.GatewaySummary;
import io.rollcall.server.admin.backend.HeartbeatRecorder;
import io.rollcall.server.admin.backend.NamespaceAttention;
import io.rollcall.server.admin.backend.NodeViews;
import io.rollcall.server.admin.backend.OverviewConsole;
import io.rollcall.server.admin.backend.QuotaUsage;
import io.rollcall.server.admin.backend.RegistryActions;
import io.rollcall.server.admin.backend.RegistryConsole;
import io.rollcall.server.admin.backend.events.AuditEvents;
import io.rollcall.server.admin.backend.events.ReplicatedEvents;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.api.GatewayService;
import io.rollcall.server.api.NodePort;
import io.rollcall.server.api.enroll.EnrollPort;
import io.rollcall.server.api.health.Readiness;
import io.rollcall.server.api.health.ServingState;
import io.rollcall.server.api.health.StartupRetry;
import io.rollcall.server.api.metrics.GatewayMetrics;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.alarm.OpenFilesAlarm;
import io.rollcall.server.base.config.ConfigSource;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.logging.LogLevel;
import io.rollcall.server.base.logging.OpenFilesLogFilter;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.HangUpSignal;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.Reloader;
import io.rollcall.server.base.reload.RestartCheck;
import io.rollcall.server.base.system.OpenFiles;
import io.rollcall.server.base.threads.Lifecycle;
import io.rollcall.server.base.threads.SharedExecutors;
import io.rollcall.server.base.threads.Watchdog;
import io.rollcall.server.cluster.Cluster;
import io.rollcall.server.cluster.forward.Forwarding;
import io.rollcall.server.cluster.pki.CertificateRenewal;
import io.rollcall.server.cluster.pki.OwnCertificates;
import io.rollcall.server.registry.LeaderClaims;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RegistryListener;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.liveness.DuplicateNodeDetector;
import io.rollcall.server.registry.liveness.LeaseSweeper;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.registry.watch.StateAgeNotifier;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import io.rollcall.server.tenant.deletion.DeletionService;
import io.rollcall.server.tenant.enroll.Enrollment;
import io.rollcall.server.tenant.state.CertificateBlocklist;
import io.rollcall.server.tenant.state.QuotaOverrides;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A running gateway. This class only creates the features and connects them.
 *
 * <p>The constructor and {@link #serve} list the features in the order in which they start. The {@link Lifecycle} stops
 * them in the reverse order, on shutdown or if a later feature fails to start.
 */
public final class Gateway implements AutoCloseable {
    private final GatewayConfig config;
    private final Lifecycle lifecycle;
    private final Clock clock;
    private final Ticker ticker;
    private final ConsoleChanges consoleChanges = new ConsoleChanges();
    private final LeaderClaims claims = new LeaderClaims();

    private final Alarms alarms;
    private final ServingState serving;
    private final Watchdog watchdog;
    private final Audit audit;
    private final SharedExecutors threads;
    private final Cluster cluster;
    private final QuotaOverrides quotaOverrides;
    private final NamespaceQuotas quotas;
    private final CertificateBlocklist blocklist;
    private final Enrollment enrollment;
    private final Auth auth;
    private final NodeCredentialMonitor nodeCredentials;
    private final Leases leases;
    private final Feed feed;
    private final LastHour lastHour;
    private final ReplicatedEvents replicatedEvents;
    private final Registry registry;
    private final DeletionService deletion;
    private final LeaseSweeper sweeper;
    private final Forwarding forwarding;
    private final Readiness readiness;
    private final GatewayService service;
    private final XdsApi xds;
    private final GatewayMetrics metrics;
    private final NodePort nodePort;
    private final RegistryActions actions;
    private final EnrollmentConsole enrollmentConsole;
    private final ConsoleServer console;
    private final EnrollPort enrollPort;
    private final Reloader reloader;

    /**
     * The gateway's external dependencies, which tests can replace.
     *
     * @param clock the wall clock, used for displayed times and the validity periods of credentials
     * @param ticker the monotonic clock, used for durations and deadlines
     * @param storeDecorator a function that wraps the registry store
     * @param extraListeners registry listeners that are notified of each commit after all other listeners, but before
     *     callers receive their replies
     * @param watchdogLimit the number of seconds without progress after which a thread is considered hung
     */
    record Dependencies(
            Clock clock,
            Ticker ticker,
            UnaryOperator<RegistryStore> storeDecorator,
            List<RegistryListener> extraListeners,
            int watchdogLimit) {

        static Dependencies defaults() {
            return new Dependencies(
                    Clock.systemUTC(),
                    Ticker.systemTicker(),
                    UnaryOperator.identity(),
                    List.of(),
                    Watchdog.DEFAULT_LIMIT);
        }

        Dependencies withStoreDecorator(UnaryOperator<RegistryStore> decorator) {
            return new Dependencies(clock, ticker, decorator, extraListeners, watchdogLimit);
        }

        Dependencies withExtraListener(RegistryListener listener) {
            return new Dependencies(clock, ticker, storeDecorator, List.of(listener), watchdogLimit);
        }

        Dependencies withClocks(Clock otherClock, Ticker otherTicker) {
            return new Dependencies(otherClock, otherTicker, storeDecorator, extraListeners, watchdogLimit);
        }

        Dependencies watchdogLimit(int seconds) {
            return new Dependencies(clock, ticker, storeDecorator, extraListeners, seconds);
        }
    }

    /**
     * Creates all features and starts serving. Waits for as long as etcd is unavailable. If this method throws, it
     * leaves no resource open.
     *
     * @throws IOException if a native library, a file, a port or the store cannot be used
     * @throws IllegalArgumentException if a certificate, key or trust bundle is invalid; the message names the file
     */
    public static Gateway start(GatewayConfig config) throws IOException {
        return start(config, Dependencies.defaults());
    }

    static Gateway start(GatewayConfig config, Dependencies dependencies) throws IOException {
        // Load the native libraries before any file is opened, so that their failure is not reported as a file error.
        TlsLibrary.require();
        SqliteLibrary.require();
        return new StartupRetry(config, dependencies.ticker()).run(() -> startOnce(config, dependencies));
    }

    private static Gateway startOnce(GatewayConfig config, Dependencies dependencies) throws IOException {
        Lifecycle lifecycle = new Lifecycle();
        try {
            Gateway gateway = new Gateway(config, dependencies, lifecycle);
            gateway.serve();
            return gateway;
        } catch (IOException | RuntimeException | Error e) {
            lifecycle.closeAfter(e);
            throw e;
        }
    }

    private Gateway(GatewayConfig config, Dependencies dependencies, Lifecycle lifecycle) throws IOException {
        this.config = config;
        this.lifecycle = lifecycle;
        clock = dependencies.clock();
        ticker = dependencies.ticker();

        // The process and its storage
        Path dataDir = lifecycle
                .register(DataDirectory.lock(config.get(Setting.DATA_DIR)))
                .path();
        OwnCertificates ownCertificates = OwnCertificates.issue(config, clock);
        // Start watching the certificate files before they are read, so that a change in between is not missed.
        FileWatch certificateFiles = FileWatch.loaded(CertificateReloader.files(config));
        alarms = new Alarms(clock, consoleChanges::reported);
        lifecycle.register(OpenFilesLogFilter.install(alarms));
        serving = new ServingState(alarms);
        serving.checkExitOnOutOfMemory();
        watchdog = new Watchdog(dependencies.watchdogLimit(), serving);
        threads = lifecycle.register(new SharedExecutors(watchdog));
        cluster = lifecycle.register(Cluster.open(config, dataDir, alarms, clock, ticker));
        RegistryStore store = dependencies.storeDecorator().apply(cluster.registryStore());
        audit = cluster.audit();
        audit.onEvent(consoleChanges::reported);
        ReloadReports reports = new ReloadReports(alarms, audit.reloads());

        // Who may call, and how much
        DamagedRecords records = new DamagedRecords(cluster.recordStore());
        quotaOverrides = new QuotaOverrides(records);
        quotas = new NamespaceQuotas(config.namespaceSettings(), quotaOverrides);
        quotaOverrides.onChange(namespace -> {
            quotas.refresh();
            consoleChanges.reported(Optional.of(namespace));
        });
        quotas.refresh(); // Another gateway may have changed an override before the listener was added.
        blocklist = new CertificateBlocklist(records);
        TrustPolicies policies = new TrustPolicies(blocklist::contains);
        blocklist.onChange(namespace -> {
            policies.advanceGeneration(namespace);
            consoleChanges.reported(Optional.of(namespace));
        });
        // Managed namespaces are loaded first, because they take precedence over those in the configuration file.
        enrollment = lifecycle.register(new Enrollment(
                config,
                records,
                store.freshness(),
                policies,
                quotas,
                audit,
                reports,
                namespace -> consoleChanges.reported(Optional.of(namespace)),
                threads,
                clock,
                ticker));
        auth = Auth.start(
                config.identity(),
                policies,
                quotas::maxConnections,
                audit.access(),
                store.freshness(),
                reports,
                threads,
                clock,
                ticker);

        // The registry, and the listeners that follow its changes
        leases = new Leases(ticker);
        feed = new Feed(namespace -> quotas.of(namespace).watchers(), threads.watchers, ticker);
        lastHour = new LastHour(clock);
        replicatedEvents = new ReplicatedEvents(audit, cluster::status, consoleChanges::reported, clock);
        DuplicateNodeDetector duplicates = new DuplicateNodeDetector(alarms, ticker);
        nodeCredentials = new NodeCredentialMonitor(
                auth.connections(), audit.lastRefusals(), alarms, audit::recordLockout, clock, ticker);
        List<RegistryListener> listeners = new ArrayList<>(List.of(
                leases,
                nodeCredentials,
                audit.lastRefusals(),
                claims,
                feed,
                lastHour,
                replicatedEvents,
                consoleChanges,
                audit.namespaces(),
                duplicates));
        listeners.addAll(dependencies.extraListeners());
        registry = lifecycle.register(
                Registry.open(store, cluster.auditSink(), policies.served(), listeners, clock, ticker));
        deletion = new DeletionService(
                config,
                records,
                registry,
                cluster,
                enrollment,
                blocklist,
                quotaOverrides,
                alarms,
                consoleChanges::reported,
                clock);
        registry.refuseCallers(policies::isRevoked);
        cluster.join(registry, policies);
        sweeper = new LeaseSweeper(registry, leases, config.settings().leases(quotas::leaseTiming), ticker, clock);
        forwarding = lifecycle.register(cluster.forwarding(registry, leases, reports, threads));
        readiness = new Readiness(serving, cluster, forwarding, registry, sweeper);

        // The APIs
        service = GatewayService.create(
                config.settings().leases(quotas::leaseTiming),
                registry,
                leases,
                claims,
                feed,
                duplicates,
                quotas,
                forwarding,
                readiness,
                alarms,
                threads,
                clock,
                ticker);
        xds = XdsApi.find(new XdsContext(
                feed,
                registry::runtime,
                namespace -> registry.of(namespace).barrier().readNow(),
                audit.xds(),
                namespace -> quotas.of(namespace).bufferedBytes(),
                threads.timers,
                clock,
                ticker));
        metrics = lifecycle.register(
                new GatewayMetrics(registry, auth.connections(), policies, auth.tokens(), xds, audit, alarms));
        metrics.addClusterMetrics(cluster, forwarding);
        metrics.addEnrollmentMetrics(enrollment.counts());
        nodePort = lifecycle.register(new NodePort(
                config,
                service,
                xds,
                auth,
                quotas,
                registry,
                forwarding,
                serving,
                metrics,
                audit,
                alarms,
                threads,
                clock,
                ticker));
        FileExpiry fileExpiry = new FileExpiry(
                config, policies, nodePort.endpoint()::certificates, forwarding::expiringFiles, alarms, clock);
        metrics.addExpiryMetrics(fileExpiry, nodeCredentials, clock);
        actions = new RegistryActions(
                registry, forwarding, forwarding.noOwnerRetry(), cluster::dismiss, policies::lacksEnrollment, clock);
        enrollmentConsole = new EnrollmentConsole(enrollment, deletion.deleter()::requireUnused, actions);
        console = lifecycle.register(new ConsoleServer(config, reports, clock));
        console.start(cluster, consoleBackend(), audit, readiness, metrics);
        enrollPort = lifecycle.register(new EnrollPort(config, enrollment, console.threads()::requestFailed));

        reloader = new Reloader(config, reports, reloadables(ownCertificates, certificateFiles, fileExpiry, reports));
    }

    /**
     * Opens the peer and node ports and starts the background tasks. The node port opens last. If it opened earlier,
     * nodes could register with a gateway that later fails to start because another port cannot be opened.
     */
    private void serve() {
        serving.markStarted();
        readiness.updateGrpcHealth();
        forwarding.start(
                nodePort.interceptors().ofPeerPort(),
                service.forwardedWrites(nodePort.interceptors()),
                service.renewer(),
                actions.forwarded(console::mayOperate),
                nodePort.interceptors()::applyToActions);
        lifecycle.register(nodePort.endpoint()).start();
        lifecycle.register(() -> forwarding.drain(nodePort::disconnectNodes));
        // The feed closes before the node port, so that it can notify watchers while their connections are open.
        lifecycle.register(feed);
        // The sweeper starts after the node port, so that startup time does not count against the leases. It stops
        // before the port closes, so that it does not suspect the nodes that the shutdown disconnects.
        List<EventLoops> eventLoops = new ArrayList<>(forwarding.eventLoops());
        eventLoops.add(nodePort.eventLoops());
        lifecycle
                .register(sweeper)
                .start(() -> EventLoops.whenAllCaughtUp(eventLoops), nodePort.eventLoops()::hasHandshakeBacklog);
        enrollment.start(nodePort.endpoint().port(), enrollPort.port(), threads);
        lifecycle.register(reloader).start();
        lifecycle.register(deletion).start(console::removeRoles, threads);
        schedulePeriodicTasks();
        cluster.advertise(nodePort.endpoint().port(), console.port());
        lifecycle.register(cluster::leave);
        lifecycle.register(serving::markShuttingDown);

        // The shared executors have already registered their threads.
        Stream.of(
                        registry.writerHeartbeat(),
                        sweeper.threadHeartbeat(),
                        reloader.heartbeat(),
                        console.threads().threadHeartbeat())
                .forEach(watchdog::watch);
        audit.threadHeartbeats().forEach(watchdog::watch);
        eventLoops.forEach(loops -> loops.registerWith(watchdog));
        lifecycle.register(watchdog).start();
    }

    private void schedulePeriodicTasks() {
        OpenFilesAlarm openFiles = new OpenFilesAlarm(alarms, OpenFiles::count, OpenFiles.limit());
        threads.repeat(openFiles::check, Duration.ofSeconds(1));
        threads.repeat(nodeCredentials::report, Duration.ofSeconds(1));
        threads.repeat(feed::notifyProgress, Duration.ofSeconds(5));
        threads.repeat(new StateAgeNotifier(feed, registry.freshness())::check, StateAgeNotifier.CHECK_INTERVAL);
        threads.repeat(readiness::updateGrpcHealth, Duration.ofMillis(200));
        threads.repeat(this::disconnectNodesIfOutdated, Duration.ofMillis(200));
        threads.repeat(
                () -> lastHour.sample(
                        service::takeHeartbeatCount, leases::heartbeatAgeP99Millis, metrics.handlingTimes()::p99Micros),
                LastHour.INTERVAL);
    }

    /** An outdated gateway cannot read new changes, so the nodes that stayed connected would never receive one. */
    private void disconnectNodesIfOutdated() {
        if (cluster.isOutdated()) {
            nodePort.disconnectNodes();
        }
    }

    /** Connects the console to the features that it shows and controls. */
    private RegistryConsole consoleBackend() {
        HeartbeatRecorder heartbeats = new HeartbeatRecorder(
                leases,
                registry::runtime,
                (namespace, node) -> registry.find(namespace)
                        .flatMap(found -> found.state().node(node))
                        .map(Node::session)
                        .orElse(null),
                ticker,
                clock);
        replicatedEvents.checkOwners();
        threads.repeat(replicatedEvents::checkOwners, ReplicatedEvents.OWNER_CHECK_INTERVAL);
        threads.repeat(heartbeats::poll, HeartbeatRecorder.PERIOD);
        NodeViews views = new NodeViews(
                leases,
                config.settings().leases(quotas::leaseTiming),
                claims,
                heartbeats,
                auth.connections(),
                nodeCredentials,
                quotas::bootstrapPolicy,
                clock);
        Diagnoses diagnoses = new Diagnoses(views, audit.lastRefusals(), enrollmentConsole, blocklist);
        GrpcEndpoint endpoint = nodePort.endpoint();
        GatewayReports reports = new GatewayReports(
                registry,
                views,
                diagnoses,
                new QuotaUsage(
                        quotas, quotaOverrides, auth.connections()::count, feed::watchers, nodePort.admission()::usage),
                auth.policies(),
                endpoint::certificates,
                xds,
                audit,
                new AuditEvents(audit, replicatedEvents, deletion::deletedUntil),
                cluster);
        return new RegistryConsole(
                registry,
                readiness,
                new GatewaySummary(
                        registry,
                        alarms,
                        this::publicAddress,
                        () -> console.externalAddress(enrollment.publicAddress().host()),
                        clock),
                views,
                new NamespaceAttention(sweeper::massFailure, registry.storeHealth(), alarms, diagnoses, views, clock),
                consoleChanges,
                new OverviewConsole(registry, lastHour, endpoint::certificateExpiry),
                reports,
                actions,
                new AdmissionConsole(blocklist, quotaOverrides, quotas, clock),
                enrollmentConsole,
                new DeletionConsole(deletion.deleter()));
    }

    /** Returns the features that apply a changed configuration or credential file, in the order in which they do so. */
    private List<Reloadable> reloadables(
            OwnCertificates ownCertificates, FileWatch certificateFiles, FileExpiry fileExpiry, ReloadReports reports) {
        List<Reloadable> features = new ArrayList<>(List.of(
                // This check comes first, so that a refusal changes nothing.
                new RestartCheck(config, (changed, problems) -> {
                    OwnCertificates.check(changed, clock, problems);
                    Enrollment.checkCredentials(changed, problems);
                    ConsoleServer.checkCredentials(changed, problems);
                    Cluster.checkCredentials(changed, clock, problems);
                    problems.check(() -> cluster.checkAddress(changed));
                }),
                changed -> LogLevel.set(changed.get(Setting.LOG_LEVEL)),
                changed -> quotas.replace(
                        Maps.filterKeys(changed.namespaceSettings(), name -> !enrollment.isManaged(name))),
                new CertificateRenewal(ownCertificates, reports),
                new CertificateReloader(config, certificateFiles, this::installCertificate, reports),
                enrollment,
                deletion,
                auth.reloader(),
                console,
                fileExpiry,
                cluster));
        features.addAll(forwarding.reloadables());
        return features;
    }

    /**
     * The node port has the strictest checks, so it validates the files before any port switches to the certificate.
     */
    private void installCertificate(Path certificate, Path key) throws IOException {
        Runnable applyToNodePort = nodePort.endpoint().prepareCertificate(certificate, key);
        console.reloadCertificate(certificate, key);
        enrollPort.reloadCertificate(certificate, key);
        applyToNodePort.run();
    }

    /**
     * Enables two kinds of reload. A change to the configuration file reloads that file, and SIGHUP reloads all
     * configuration and credential files. If a SIGHUP arrived during startup, this method triggers the reload
     * immediately.
     */
    public void watchConfig(ConfigSource source, HangUpSignal hangUp) {
        reloader.watchConfig(source, hangUp);
    }

    /** Checks for expired node leases immediately. Intended for tests that have advanced the clock. */
    CompletableFuture<Void> sweepLeases() {
        return sweeper.sweepNow();
    }

    private String publicAddress() {
        return enrollment.publicAddress().text(nodePort.endpoint().port());
    }

    /** Returns the address of the node port as {@code host:port}. */
    public String address() {
        return HostPort.text(config.get(Setting.HOST), nodePort.endpoint().port());
    }

    public int managedNamespaceCount() {
        return enrollment.state().namespaces().all().size();
    }

    public String consoleUrl() {
        return console.url();
    }

    /** Returns the address of the enrollment port as {@code host:port}, or empty if the gateway has no master key. */
    public Optional<String> enrollAddress() {
        return enrollPort.address();
    }

    /**
     * Returns the file that holds the one-time password for the console's first administrator. Returns empty once that
     * password has been changed.
     */
    public Optional<Path> consolePasswordFile() {
        return console.passwordFile();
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
        lifecycle.close();
    }
}
