package io.rollcall.server;

import io.rollcall.net.HostPort;
import io.rollcall.server.api.xds.XdsApi;
import io.rollcall.server.auth.ConnectionSweeper;
import io.rollcall.server.config.ConfigSource;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.RegistryActions;
import io.rollcall.server.console.RemoteRegistry;
import io.rollcall.server.console.history.LastHour;
import io.rollcall.server.error.NoOwnerRetry;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.ops.logging.LogLevel;
import io.rollcall.server.ops.reload.FileWatch;
import io.rollcall.server.ops.reload.HangUpSignal;
import io.rollcall.server.ops.reload.Reloadable;
import io.rollcall.server.ops.reload.Reloader;
import io.rollcall.server.ops.watchdog.OutOfMemory;
import io.rollcall.server.ops.watchdog.ThreadHeartbeat;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import io.rollcall.server.transport.CertificateReloader;
import io.rollcall.server.transport.EventLoops;
import io.rollcall.server.transport.TlsLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A running gateway. It starts its components in the order below, and each component depends only on earlier ones. On
 * shutdown, or if startup fails, it closes the components in reverse order.
 *
 * <pre>
 *   {@link CoreComponents}       the data directory, audit log, alarms and shared threads
 *   {@link IdentityComponents}   the trust policies and quotas of the namespaces
 *   {@link RegistryComponents}   the store, the registry, and its listeners (leases, watchers, console)
 *   {@link XdsApi}               xDS for service meshes, if the xDS jar is on the class path
 *   {@link NodePort}             the gRPC endpoint for nodes
 *   {@link PeerPort}             the gRPC endpoint for writes and heartbeats that other gateways forward
 *   {@link ConsolePort}          the web console and the metrics endpoint
 *   {@link HttpSdPort}           Prometheus HTTP service discovery
 *   {@link #serve}               opens the node port, then starts the periodic checks, reloader and watchdog
 * </pre>
 *
 * <p>A change takes effect only after it has been written to the audit log. A call from a node passes through these
 * stages:
 *
 * <pre>
 *   TLS -> error reporting -> authentication -> authorization -> quotas -> GatewayService -> registry
 * </pre>
 */
public final class Gateway implements AutoCloseable {
    private static final Duration FIFTH_OF_A_SECOND = Duration.ofMillis(200);
    private static final Duration ONE_SECOND = Duration.ofSeconds(1);
    private static final Duration TWO_SECONDS = Duration.ofSeconds(2);
    private static final Duration FIVE_SECONDS = Duration.ofSeconds(5);

    private final String host;
    private final CoreComponents core;
    private final Reloader reloader;
    private final IdentityComponents identity;
    private final RegistryComponents parts;
    private final XdsApi xds;
    private final NodePort nodes;
    private final Optional<Peers> peers;
    private final Optional<PeerPort> peerPort;
    private final ConsolePort console;
    private final HttpSdPort discovery;
    private final Closer closer;

    private Gateway(GatewayConfig config, GatewayDependencies dependencies, Closer closer) throws IOException {
        this.closer = closer;
        this.host = config.get(Setting.HOST);
        this.core = new CoreComponents(config, dependencies, closer);
        // Start watching the certificate files before they are read, so that a change in between is not missed.
        FileWatch certificateFiles = FileWatch.loaded(CertificateReloader.files(config));
        this.identity = new IdentityComponents(config, core);
        this.parts = new RegistryComponents(config, dependencies, core, identity, closer);
        this.xds = XdsApi.find(parts.xdsContext(core, identity));
        this.peers = Peers.of(config, core);
        this.nodes = new NodePort(config, core, identity, parts, xds, peers, closer);
        RegistryActions actions = new RegistryActions(
                parts.registry,
                peers.<RemoteRegistry>map(it -> it.links::act).orElse(RemoteRegistry.NONE),
                peers.map(it -> it.noOwnerRetry).orElse(NoOwnerRetry.NONE),
                core.clock);
        this.peerPort = peers.map(it -> new PeerPort(config, core, parts, nodes, actions, it, closer));
        this.console = new ConsolePort(config, core, identity, parts, actions, xds, nodes, closer);
        this.discovery = new HttpSdPort(config, core, identity, parts, nodes, console, closer);
        this.reloader = new Reloader(config, core.reports, reloadables(config, certificateFiles));
    }

    /**
     * Creates all components and starts serving. If this method throws, it leaves no resource open.
     *
     * @throws IOException if a native library, a file, a port or the store cannot be used
     * @throws IllegalArgumentException if a certificate, key or trust bundle is invalid; the message names the file
     */
    public static Gateway start(GatewayConfig config) throws IOException {
        return start(config, GatewayDependencies.defaults());
    }

    /** Like {@link #start(GatewayConfig)}, but lets tests replace dependencies to inject failures. */
    static Gateway start(GatewayConfig config, GatewayDependencies dependencies) throws IOException {
        requireNativeLibraries(config);
        Closer closer = new Closer();
        try {
            Gateway gateway = new Gateway(config, dependencies, closer);
            gateway.serve();
            return gateway;
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            closer.closeAfter(e);
            throw e;
        }
    }

    /**
     * Loads the native libraries before any file is opened, so that a loading failure is not reported as a file error.
     */
    private static void requireNativeLibraries(GatewayConfig config) throws IOException {
        TlsLibrary.require();
        if (config.isEmbedded()) {
            SqliteLibrary.require();
        }
    }

    /**
     * Opens the peer and node ports and starts the background tasks. The node port opens last. If it opened earlier,
     * nodes could register with a gateway that later fails to start because another port cannot be opened.
     */
    private void serve() {
        core.serving.markStarted();
        updateNodeServiceHealth();
        peerPort.ifPresent(PeerPort::start);
        closer.register(nodes.endpoint).start();
        if (peers.isPresent()) {
            closer.register(this::disconnectNodes);
        }
        // The closer closes resources in reverse order, so the change feed closes before the node port. The feed can
        // therefore notify watchers of the shutdown while their connections are still open.
        closer.register(parts.feed);
        // Start the lease sweeper (the task that expires node leases) after the node port opens, so that startup time
        // does not count against the leases. On shutdown, the sweeper stops before the port closes, so that the sweeper
        // does not mark the disconnected nodes as suspected.
        closer.register(parts.sweeper)
                .start(() -> CompletableFuture.allOf(
                        eventLoops().map(EventLoops::whenCaughtUp).toArray(CompletableFuture<?>[]::new)));
        closer.register(reloader).start();
        ConnectionSweeper credentials = new ConnectionSweeper(identity.connections, core.threads.sweeps, core.ticker);
        identity.policies.onChange(credentials::sweepSoon);
        var unused = core.threads.sweeps.scheduleWithFixedDelay(credentials::sweep, 1, 1, TimeUnit.SECONDS);
        periodicTasks().forEach(core.threads::repeat);
        core.cluster.ifPresent(cluster -> {
            cluster.advertiseAddresses(host, nodes.endpoint.port(), console.console.port(), console.externalUrl);
            closer.register(cluster::leave);
        });
        closer.register(core.serving::markShuttingDown);
        criticalThreads().forEach(core.watchdog::watch);
        eventLoops().forEach(loops -> loops.registerWith(core.watchdog));
        closer.register(core.watchdog).start();
    }

    /** Returns the event loops on which heartbeats arrive, from nodes and from other gateways. */
    private Stream<EventLoops> eventLoops() {
        return Stream.concat(Stream.of(nodes.sockets.eventLoops()), peerPort.map(port -> port.eventLoops).stream());
    }

    /**
     * Closes the nodes' heartbeat streams, which never complete on their own. Sends an HTTP/2 GOAWAY first, so that
     * clients do not reopen the streams on this gateway.
     */
    private void disconnectNodes() {
        nodes.endpoint.stopAccepting();
        identity.connections.closeStreams(
                Refusal.SHUTTING_DOWN.because("the gateway is shutting down; connect to another gateway"));
    }

    /**
     * Returns the components that must be reloaded after a change to the configuration file or to a credential file,
     * such as a certificate.
     */
    private List<Reloadable> reloadables(GatewayConfig config, FileWatch certificateFiles) {
        List<Reloadable> parts = new ArrayList<>(List.of(
                new RestartCheck(config, core.clock), // This check comes first, so that a refusal changes nothing.
                changed -> LogLevel.set(changed.get(Setting.LOG_LEVEL)),
                changed -> identity.quotas.replace(changed.quotas()),
                new CertificateReloader(
                        config,
                        certificateFiles,
                        this::installCertificate,
                        nodes.endpoint::certificateExpiry,
                        core.reports,
                        core.clock),
                identity.reload));
        peers.ifPresent(parts::add);
        core.cluster.ifPresent(parts::add);
        return parts;
    }

    /**
     * Installs a new server certificate on three ports: the node port, the console port and the service discovery port.
     * The node port has the strictest checks, so it validates the files before any port switches to the new
     * certificate.
     */
    private void installCertificate(Path certificate, Path key) throws IOException {
        Runnable applyToEndpoint = nodes.endpoint.prepareCertificate(certificate, key);
        console.console.reloadCertificate(certificate, key);
        discovery.reloadCertificate(certificate, key);
        applyToEndpoint.run();
    }

    /** Returns the periodic tasks. They share one timer thread and must not block. */
    private List<SharedExecutors.PeriodicTask> periodicTasks() {
        return List.of(
                new SharedExecutors.PeriodicTask(parts.feed::notifyProgress, FIVE_SECONDS),
                new SharedExecutors.PeriodicTask(parts.lostBranches::expire, FIVE_SECONDS),
                new SharedExecutors.PeriodicTask(parts.duplicates::check, TWO_SECONDS),
                new SharedExecutors.PeriodicTask(this::updateNodeServiceHealth, FIFTH_OF_A_SECOND),
                new SharedExecutors.PeriodicTask(this::disconnectNodesIfOutdated, FIFTH_OF_A_SECOND),
                new SharedExecutors.PeriodicTask(nodes.memory::check, FIVE_SECONDS),
                new SharedExecutors.PeriodicTask(this::sample, LastHour.INTERVAL),
                new SharedExecutors.PeriodicTask(core.openFiles::check, ONE_SECOND));
    }

    private void updateNodeServiceHealth() {
        boolean canForward = peers.isPresent() && core.cluster.orElseThrow().hasOwningPeer();
        core.serving.setNodeServiceStatus((parts.registry.ownsAnySlot() || canForward) && !core.isIsolated());
    }

    /**
     * Disconnects all nodes if other gateways have started to write a storage format that this version cannot read.
     * Nodes that stayed connected would never be notified of another registry change.
     */
    private void disconnectNodesIfOutdated() {
        if (core.cluster.isPresent() && core.cluster.get().store.isOutdated()) {
            disconnectNodes();
        }
    }

    private void sample() {
        parts.lastHour.sample(
                nodes.heartbeats::acknowledgedCount,
                parts.leases::heartbeatAgeP99Millis,
                nodes.metrics.handlingTimes()::p99Micros);
    }

    /**
     * Returns the heartbeats (progress trackers) of the threads that the watchdog must monitor for hangs. Event loops
     * and thread pools are not included, because they register with the watchdog separately.
     */
    private Stream<ThreadHeartbeat> criticalThreads() {
        return Stream.concat(
                Stream.of(
                        parts.registry.writerHeartbeat(),
                        parts.sweeper.threadHeartbeat(),
                        reloader.heartbeat(),
                        console.threads.threadHeartbeat()),
                core.audit.threadHeartbeats().stream());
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
        return parts.sweeper.sweepNow();
    }

    /** Returns the address of the node port as {@code host:port}. */
    public String address() {
        return HostPort.text(host, nodes.endpoint.port());
    }

    public String consoleUrl() {
        return "https://" + HostPort.text(host, console.console.port());
    }

    /** Returns the URL for Prometheus HTTP service discovery, or empty if {@code sd-port} is not set. */
    public Optional<String> discoveryUrl() {
        return discovery.url();
    }

    /**
     * Returns the file that holds the one-time password for the console's first administrator. Returns empty once that
     * password has been changed.
     */
    public Optional<Path> consolePasswordFile() {
        return console.console.passwordFile();
    }

    /**
     * Shuts down gracefully: stops accepting calls, tells watchers to reconnect, lets in-flight calls complete, and
     * commits their changes. Blocks for at most about 15 seconds, including the final commits. Idempotent.
     *
     * @throws IOException if the audit log's last lines cannot be written, or the data directory cannot be unlocked
     */
    @Override
    public void close() throws IOException {
        closer.close();
    }
}
