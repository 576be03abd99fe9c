package io.rollcall.server;

import io.rollcall.adminui.ConsoleReports.SharedStore;
import io.rollcall.adminui.ConsoleReports.SharingGateway;
import io.rollcall.adminui.ConsoleStore;
import io.rollcall.net.HostPort;
import io.rollcall.server.alarm.Alarms;
import io.rollcall.server.cluster.PeerAddress;
import io.rollcall.server.cluster.PeerLinks;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Version;
import io.rollcall.server.liveness.Ticker;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.reload.Reloadable;
import io.rollcall.server.store.etcd.EtcdAddress;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdConsoleStore;
import io.rollcall.server.store.etcd.EtcdHistory;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.Gateways.Gateway;
import io.rollcall.server.store.etcd.Reachability;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.etcd.SlotRules;
import io.rollcall.server.store.etcd.StoredFormat;
import io.rollcall.server.watchdog.SharedTimer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This gateway's part among those that share an etcd: the registry and the console's records there, its claims to decide,
 * what it tells the others of itself, and the {@link EtcdCare}.
 */
final class Cluster implements PeerLinks.Membership, Reloadable, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Cluster.class);
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration LOOK = Duration.ofSeconds(10);
    private static final Duration LONGEST_START = Duration.ofSeconds(10);
    private static final Duration LONGEST_LEAVE = Duration.ofSeconds(1);

    final EtcdStore registry;
    final ConsoleStore console;

    private final SeenRevision seen;
    private final EtcdCare care;
    private final Clock clock;
    private final GatewayConfig started;
    private final Instant since;
    /** Each waits for etcd, which may take seconds. */
    private final SharedTimer claims = new SharedTimer("gateway-claims");

    private final SharedTimer chores = new SharedTimer("gateway-etcd");
    private final ExecutorService questions = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "gateway-claim-question");
        thread.setDaemon(true);
        return thread;
    });
    private volatile String nodes = "";
    private volatile String browsers = "";
    private volatile @Nullable HostPort peers;
    private volatile @Nullable String peerId;
    /** Those that all gateways must have in common, as they are in force. */
    private volatile Map<String, String> settings;

    private volatile Reachability reachability = Reachability.FULL;
    private volatile boolean isLeaving;
    private volatile @Nullable Registry followed;
    private boolean isAnswering = true;

    /** @param dataDir locked by the caller */
    Cluster(
            GatewayConfig config,
            Path dataDir,
            SecureRandom random,
            Clock clock,
            Ticker ticker,
            Alarms alarms,
            Closer closer)
            throws IOException {
        this.clock = clock;
        this.since = clock.instant();
        this.started = config;
        this.settings = config.common(config);
        EtcdClient etcd = closer.register(new EtcdClient(address(config)));
        this.seen = SeenRevision.in(dataDir, random);
        String prefix = config.get(Setting.ETCD_PREFIX);
        this.registry = EtcdStore.open(
                etcd,
                prefix,
                seen,
                SlotRules.of(
                        config.get(Setting.CLUSTER_LEASE),
                        config.get(Setting.CLUSTER_GRACE).orElse(config.get(Setting.HEARTBEAT_INTERVAL))),
                random,
                EtcdStore.Waiting.real(ticker::nanos),
                questions);
        this.console = closer.register(new EtcdConsoleStore(etcd, prefix));
        this.care = new EtcdCare(config, etcd, registry, seen, alarms);
    }

    static EtcdAddress address(GatewayConfig config) {
        return new EtcdAddress(
                config.get(Setting.ETCD_ENDPOINTS),
                config.get(Setting.ETCD_CA),
                config.get(Setting.ETCD_CERTIFICATE),
                config.get(Setting.ETCD_KEY),
                config.get(Setting.ETCD_LOGIN));
    }

    /** Claims its share of the right to decide, and returns when it is known who decides. */
    void join(Registry followed) {
        repeat(claims, this::claim, TICK);
        repeat(chores, () -> care.look(settings), LOOK);
        repeat(chores, care::compact, EtcdHistory.EVERY);
        long end = System.nanoTime() + LONGEST_START.toNanos();
        while (!followed.decides() && !isDecidedElsewhere() && System.nanoTime() < end) {
            pause();
        }
        this.followed = followed;
    }

    private boolean isDecidedElsewhere() {
        return registry.deciders().stream().anyMatch(decider -> !decider.equals(seen.gateway()));
    }

    private static void pause() {
        try {
            Thread.sleep(5);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void repeat(SharedTimer timer, Runnable task, Duration every) {
        var unused = timer.scheduleWithFixedDelay(task, 0, every.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Tells the other gateways, from now on, where they can ask this one, and by which certificate to know it. */
    void answers(String host, int port, String id) {
        peerId = id;
        peers = new HostPort(reachable(host), port);
    }

    /** Tells the other gateways, from now on, which of them this one does not reach. */
    void report(Reachability found) {
        reachability = found;
    }

    /** Returns whether this gateway has lost touch with etcd, or has stepped down. */
    boolean isCutOff() {
        return !registry.isConnected() || registry.hasSteppedDown();
    }

    /** Returns whether another gateway decides for anything, and has a port for peers. */
    boolean hasDecidingPeer() {
        return decidingPeers().findAny().isPresent();
    }

    private Stream<PeerAddress> decidingPeers() {
        return registry.deciders().stream().flatMap(decider -> peer(decider).stream());
    }

    @Override
    public Optional<PeerAddress> of(NamespaceName namespace) {
        return peer(registry.decider(namespace));
    }

    @Override
    public Set<PeerAddress> others() {
        return registry.gateways().all().stream()
                .flatMap(gateway -> peer(gateway.id()).stream())
                .collect(Collectors.toSet());
    }

    /**
     * Lets others take over at once from a gateway whose process is gone: its port refuses connections then. One that stands
     * still, or cannot be reached, keeps its claims until its lease ends.
     */
    @Override
    public void broke(PeerAddress peer) {
        questions.execute(() -> replaceIfGone(peer.address()));
        // A process that dies may close its connections before its port.
        CompletableFuture.delayedExecutor(TICK.toMillis(), TimeUnit.MILLISECONDS, questions)
                .execute(() -> replaceIfGone(peer.address()));
    }

    private void replaceIfGone(HostPort peer) {
        if (decidingPeers().anyMatch(other -> other.address().equals(peer)) && refusesConnections(peer)) {
            log.info("the gateway at {} is gone", peer);
            try {
                registry.endLease(peer);
            } catch (IOException e) {
                log.debug("its lease ends by itself", e);
            }
        }
    }

    private static boolean refusesConnections(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), (int) LONGEST_LEAVE.toMillis());
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException e) {
            log.debug("the gateway at {} cannot be reached", address, e);
            return false;
        }
    }

    private Optional<PeerAddress> peer(String gateway) {
        return gateway.equals(seen.gateway())
                ? Optional.empty()
                : registry.gateways().find(gateway).flatMap(Cluster::address);
    }

    private static Optional<PeerAddress> address(Gateway gateway) {
        HostPort address = gateway.peers();
        String id = gateway.peerId();
        return address == null || id == null ? Optional.empty() : Optional.of(new PeerAddress(address, id));
    }

    /** Tells the other gateways where this one serves, from now on. */
    void serves(String host, int nodesPort, int browsersPort) {
        String name = reachable(host);
        browsers = "https://" + HostPort.text(name, browsersPort);
        nodes = HostPort.text(name, nodesPort);
    }

    /**
     * Hands over to the other gateways what this one decides for; it still passes on and answers what nodes ask. Waits for that
     * for two seconds at most.
     */
    void leave() {
        if (registry.gateways().all().size() < 2) {
            return; // open calls can still be answered
        }
        isLeaving = true;
        try {
            CompletableFuture.runAsync(this::claim, claims) // tells the others, unless etcd is slow
                    .completeOnTimeout(null, LONGEST_LEAVE.toMillis(), TimeUnit.MILLISECONDS)
                    .get();
            registry.leave().get(LONGEST_LEAVE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.warn("others take over only when this gateway has ended", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A wildcard address says nothing elsewhere; the name of this machine does. */
    private static String reachable(String host) {
        try {
            return InetAddress.getByName(host).isAnyLocalAddress()
                    ? InetAddress.getLocalHost().getHostName()
                    : host;
        } catch (UnknownHostException e) {
            log.debug("this machine's name has no address", e);
            return host;
        }
    }

    private void claim() {
        try {
            registry.tick();
            if (!nodes.isEmpty()) {
                registry.tell(new Gateway(
                        seen.gateway(),
                        nodes,
                        browsers,
                        peers,
                        peerId,
                        Version.current(),
                        StoredFormat.newest(),
                        since,
                        settings,
                        reachability,
                        registry.hasSteppedDown(),
                        isLeaving,
                        0,
                        clock.instant()));
            }
            tellIfAnswering(true, "");
        } catch (IOException e) {
            tellIfAnswering(false, String.valueOf(e.getMessage()));
        }
    }

    private void tellIfAnswering(boolean isSo, String why) {
        if (isAnswering != isSo) {
            isAnswering = isSo;
            if (isSo) {
                log.info("etcd answers again");
            } else {
                log.warn("etcd does not answer: {}; reads go on, and heartbeats for a while", why);
            }
        }
    }

    /** Returns what the console shows of it. */
    SharedStore shown() {
        Registry registries = followed;
        Map<String, Long> decided = registries == null
                ? Map.of()
                : registries.all().stream()
                        .collect(Collectors.groupingBy(
                                namespace -> registry.decider(namespace.name()), Collectors.counting()));
        List<SharingGateway> gateways = registry.gateways().all().stream()
                .map(gateway -> new SharingGateway(
                        gateway.id(),
                        gateway.nodes(),
                        gateway.console(),
                        gateway.version(),
                        gateway.since(),
                        decided.getOrDefault(gateway.id(), 0L),
                        gateway.id().equals(seen.gateway()),
                        gateway.behind(),
                        gateway.at()))
                .toList();
        return new SharedStore(gateways, decided.getOrDefault("", 0L), care.note());
    }

    /** Tells the other gateways of settings that have changed while it runs. */
    @Override
    public void configure(GatewayConfig changed) {
        settings = started.common(changed);
    }

    @Override
    public void close() throws IOException {
        claims.shutdownNow();
        chores.shutdownNow();
        questions.shutdownNow();
        seen.reached(registry.registryId(), registry.gateways().reached());
    }
}
