package io.rollcall.server;

import io.rollcall.net.HostPort;
import io.rollcall.server.config.ConfigSource;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.console.DistantRegistry;
import io.rollcall.server.console.RegistryActions;
import io.rollcall.server.console.history.LastHour;
import io.rollcall.server.failure.Patience;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.mesh.MeshFace;
import io.rollcall.server.reload.FileWatch;
import io.rollcall.server.reload.HangUpSignal;
import io.rollcall.server.reload.Reloadable;
import io.rollcall.server.reload.Reloader;
import io.rollcall.server.store.SqliteLibrary;
import io.rollcall.server.transport.CertificateReload;
import io.rollcall.server.transport.TlsLibrary;
import io.rollcall.server.watchdog.CheckIn;
import io.rollcall.server.watchdog.OutOfMemory;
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
 * The gateway as a whole: starts its parts, each of which uses those before it. Closes them in reverse order, at the
 * end or when a start fails.
 *
 * <pre>
 *   {@link Foundation}       data directory, audit log, alarms, threads
 *   {@link Identification}   trust policies and quotas of the namespaces
 *   {@link RegistryParts}    store ▶ registry (decide ▶ commit ▶ apply) ▶ leases, watchers, console
 *   {@link MeshFace}         xDS for service meshes, if its jar is there
 *   {@link NodesPort}        node ──TLS──▶ refusal ▶ identity ▶ access ▶ admission ▶ GatewayService ──▶ registry
 *                                     └─────────┴────────── audit ─────────────┘ (who did what, before it is done)
 *   {@link PeersPort}        another gateway ──TLS──▶ its nodes' changes and heartbeats, if this one decides
 *   {@link ConsolePort}      browser ────▶ AdminConsole ──▶ RegistryConsole ──reads──▶ registry
 *   {@link DiscoveryPort}    Prometheus ─▶ DiscoveryServer ▶ DiscoveryService ─reads──▶ registry
 *   {@link #serve}           the nodes' port opens; sweeps, checks for changed files and the watchdog begin
 * </pre>
 */
public final class Gateway implements AutoCloseable {
    private static final Duration FIFTH_OF_A_SECOND = Duration.ofMillis(200);
    private static final Duration ONE_SECOND = Duration.ofSeconds(1);
    private static final Duration TWO_SECONDS = Duration.ofSeconds(2);
    private static final Duration FIVE_SECONDS = Duration.ofSeconds(5);

    private final String host;
    private final Foundation base;
    private final Reloader reloader;
    private final Identification callers;
    private final RegistryParts parts;
    private final MeshFace mesh;
    private final NodesPort nodes;
    private final Optional<Peers> peers;
    private final Optional<PeersPort> peersPort;
    private final ConsolePort console;
    private final DiscoveryPort discovery;
    private final Closer closer;

    private Gateway(GatewayConfig config, Collaborators given, Closer closer) throws IOException {
        this.closer = closer;
        this.host = config.get(Setting.HOST);
        this.base = new Foundation(config, given, closer);
        FileWatch certificateFiles = FileWatch.taken(CertificateReload.files(config)); // before they are read
        this.callers = new Identification(config, base);
        this.parts = new RegistryParts(config, given, base, callers, closer);
        this.mesh = MeshFace.find(parts.mesh(base, callers));
        this.peers = Peers.of(config, base);
        this.nodes = new NodesPort(config, base, callers, parts, mesh, peers, closer);
        RegistryActions actions = new RegistryActions(
                parts.registry,
                peers.<DistantRegistry>map(it -> it.links::act).orElse(DistantRegistry.NONE),
                peers.map(it -> it.patience).orElse(Patience.NONE),
                base.clock);
        this.peersPort = peers.map(it -> new PeersPort(config, base, parts, nodes, actions, it, closer));
        this.console = new ConsolePort(config, base, callers, parts, actions, mesh, nodes, closer);
        this.discovery = new DiscoveryPort(config, base, callers, parts, nodes, console, closer);
        this.reloader = new Reloader(config, base.reports, reloaded(config, certificateFiles));
    }

    /**
     * Builds everything and starts to serve, or throws and leaves nothing open.
     *
     * @throws IOException if a native library, a file, a port or the store cannot be used
     * @throws IllegalArgumentException if a certificate, key or trust bundle cannot; the message names it
     */
    public static Gateway start(GatewayConfig config) throws IOException {
        return start(config, Collaborators.real());
    }

    /** As {@link #start(GatewayConfig)}, for tests that inject failures. */
    static Gateway start(GatewayConfig config, Collaborators given) throws IOException {
        requireNativeLibraries(config);
        Closer closer = new Closer();
        try {
            Gateway gateway = new Gateway(config, given, closer);
            gateway.serve();
            return gateway;
        } catch (IOException | RuntimeException | Error e) {
            OutOfMemory.endProcessIf(e);
            closer.closeAfter(e);
            throw e;
        }
    }

    /** Called before anything is opened: later, a failure would look like that of a file. */
    private static void requireNativeLibraries(GatewayConfig config) throws IOException {
        TlsLibrary.require();
        if (config.isEmbedded()) {
            SqliteLibrary.require();
        }
    }

    /** Opens the nodes' port last, so that no node registers with a gateway that cannot start. */
    private void serve() {
        base.serving.begin();
        tellWhetherNodesAreServed();
        peersPort.ifPresent(PeersPort::start);
        closer.register(nodes.endpoint).start();
        if (peers.isPresent()) {
            closer.register(this::sendNodesElsewhere);
        }
        closer.register(parts.feed); // watchers are notified of the end before their connections are closed
        // The sweeper starts after the port opens, so that the start counts as a pause and not against leases. It ends
        // before the port closes, so that nodes which lose their connection are not suspected.
        closer.register(parts.sweeper).start();
        closer.register(reloader).start();
        callers.policies.onChange(() -> callers.connections.sweepSoon(base.threads.sweeps));
        var unused = base.threads.sweeps.scheduleWithFixedDelay(callers.connections::sweep, 1, 1, TimeUnit.SECONDS);
        repeated().forEach(base.threads::repeat);
        base.cluster.ifPresent(cluster -> {
            cluster.serves(host, nodes.endpoint.port(), console.console.port());
            closer.register(cluster::leave);
        });
        closer.register(base.serving::end);
        watched().forEach(base.watchdog::watch);
        nodes.sockets.watchedBy(base.watchdog);
        closer.register(base.watchdog).start();
    }

    /**
     * Ends the streams of heartbeats, which would stay until they are cut. GOAWAY comes first, so that none is opened here
     * again.
     */
    private void sendNodesElsewhere() {
        nodes.endpoint.stopAccepting();
        callers.connections.endStreams(
                Refusal.SHUTTING_DOWN.because("the gateway is about to end; connect to another"));
    }

    /** The parts that reload the configuration file, or files of their own. */
    private List<Reloadable> reloaded(GatewayConfig config, FileWatch certificateFiles) {
        List<Reloadable> parts = new ArrayList<>(List.of(
                changed -> LogLevel.set(changed.get(Setting.LOG_LEVEL)),
                changed -> callers.quotas.replace(changed.quotas()),
                new CertificateReload(
                        config,
                        certificateFiles,
                        this::showCertificate,
                        nodes.endpoint::certificateEnd,
                        base.reports,
                        base.clock),
                callers.reload));
        peers.ifPresent(parts::add);
        base.cluster.ifPresent(parts::add);
        return parts;
    }

    /** The nodes' port checks the files first, since the console checks less. */
    private void showCertificate(Path certificate, Path key) throws IOException {
        Runnable endpointTakesIt = nodes.endpoint.prepare(certificate, key);
        console.console.renew(certificate, key);
        discovery.renew(certificate, key);
        endpointTakesIt.run();
    }

    /** The periodic tasks, which return at once. */
    private List<Threads.Repeated> repeated() {
        return List.of(
                new Threads.Repeated(parts.feed::markProgress, FIVE_SECONDS),
                new Threads.Repeated(parts.lost::expire, FIVE_SECONDS),
                new Threads.Repeated(parts.duplicates::look, TWO_SECONDS),
                new Threads.Repeated(this::tellWhetherNodesAreServed, FIFTH_OF_A_SECOND),
                new Threads.Repeated(this::retireIfOutdated, FIFTH_OF_A_SECOND),
                new Threads.Repeated(nodes.memory::look, FIVE_SECONDS),
                new Threads.Repeated(this::sample, LastHour.INTERVAL),
                new Threads.Repeated(base.openFiles::look, ONE_SECOND));
    }

    private void tellWhetherNodesAreServed() {
        boolean canPassOn = peers.isPresent() && base.cluster.orElseThrow().hasDecidingPeer();
        base.serving.ofNodes((parts.registry.decides() || canPassOn) && !base.isCutOff());
    }

    /** A gateway that cannot read what the others write would let its watchers wait for ever. */
    private void retireIfOutdated() {
        if (base.cluster.isPresent() && base.cluster.get().registry.isOutdated()) {
            sendNodesElsewhere();
        }
    }

    private void sample() {
        parts.lastHour.sample(
                nodes.heartbeats::acknowledged, parts.leases::silenceMillis99, nodes.metrics.handlingTimes()::micros99);
    }

    /**
     * The threads that the process depends on; those of the sockets and the pools report to the watchdog themselves.
     */
    private Stream<CheckIn> watched() {
        return Stream.concat(
                Stream.of(
                        parts.registry.checkIn(),
                        parts.sweeper.checkIn(),
                        reloader.checkIn(),
                        console.threads.checkIn()),
                base.audit.checkIns().stream());
    }

    /**
     * Reloads the configuration file when it changes, and all files on SIGHUP, including a signal that is already
     * pending.
     */
    public void follow(ConfigSource source, HangUpSignal hangUp) {
        reloader.follow(source, hangUp);
    }

    /** See {@link io.rollcall.server.liveness.LeaseSweeper#sweepNow}. */
    CompletableFuture<Void> sweepLeases() {
        return parts.sweeper.sweepNow();
    }

    /** Where nodes connect, as {@code host:port}. */
    public String address() {
        return HostPort.text(host, nodes.endpoint.port());
    }

    /** Where browsers connect. */
    public String consoleAddress() {
        return "https://" + HostPort.text(host, console.console.port());
    }

    /** Where Prometheus finds targets; empty: {@code sd-port} is not set. */
    public Optional<String> discoveryAddress() {
        return discovery.address();
    }

    /** The file with the first administrator's password, until the password is changed. */
    public Optional<Path> consolePasswordFile() {
        return console.console.passwordFile();
    }

    /**
     * Stops accepting calls, asks watchers to reconnect, finishes and commits open calls, and stops. Takes at most the
     * drain time and that of the last commits, some 15 s in all. Idempotent.
     *
     * @throws IOException if the audit log's last lines cannot be written, or the directory cannot be unlocked
     */
    @Override
    public void close() throws IOException {
        closer.close();
    }
}
