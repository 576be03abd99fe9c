package io.rollcall.server.cluster.peer;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.rollcall.server.access.expiry.ExpiringFile;
import io.rollcall.server.access.transport.EventLoops;
import io.rollcall.server.access.transport.SocketTracker;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.reload.FileWatch;
import io.rollcall.server.base.reload.ReloadReports;
import io.rollcall.server.base.reload.Reloadable;
import io.rollcall.server.base.reload.WatchedFiles;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.store.audit.Audit;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This gateway's peer port and its links to the other gateways, both with mutual TLS. Reloads the TLS files when they
 * change, and reports the peers that cannot be reached.
 */
public final class PeerNetwork implements Reloadable, AutoCloseable {
    /** What an operator should check if gateways cannot reach each other. */
    static final String REMEDY =
            "make sure that every gateway can reach etcd and the other gateways' peer ports, and check the settings"
                    + " advertise-host, peer-certificate, peer-ca and peer-crl";

    private static final WatchedFiles.AlarmText INVALID_FILES_ALARM = new WatchedFiles.AlarmText(
            "the new peer certificate, key, CA bundle or revocation list cannot be used",
            "the previous peer TLS files remain active");

    private final String host;
    private final int port;
    private final Duration unreachableTimeout;
    private final PeerDirectory directory;
    private final Alarms alarms;
    private final PeerTrust trust;
    private final PeerPortTls tls;
    private final WatchedFiles files;
    private final GatewayIdCheck idCheck;
    private final PeerLinks links;
    private final PeerInterceptor authentication;
    private final SocketTracker sockets;
    private @Nullable PeerEndpoint endpoint;
    private volatile boolean hasJoinedPeers;

    /**
     * Loads the TLS files, but does not listen yet.
     *
     * @param audit records failed handshakes on the peer port, and calls that do not come from a running gateway
     * @throws IllegalArgumentException if a TLS file cannot be used; the message names the file
     */
    public PeerNetwork(BasePart base, PeerDirectory directory, Audit audit, ReloadReports reports) {
        GatewayConfig config = base.config();
        Ticker ticker = base.ticker();
        this.host = config.get(Setting.HOST);
        this.port = config.get(Setting.PEER_PORT);
        // A peer counts as unreachable, and raises an alarm, only after it has been silent for twice the TTL of a
        // gateway's etcd lease. A peer that has simply exited disappears from the gateway cluster after one TTL, so it
        // never raises that alarm.
        this.unreachableTimeout = config.get(Setting.CLUSTER_LEASE_TTL).multipliedBy(2);
        this.directory = directory;
        this.alarms = reports.alarms();
        // Start watching the TLS files before they are read, so that a change in between is not missed.
        FileWatch watch = FileWatch.loaded(
                Stream.of(Setting.PEER_CERTIFICATE, Setting.PEER_KEY_FILE, Setting.PEER_CA, Setting.PEER_CRL)
                        .flatMap(setting -> config.get(setting).stream())
                        .toList());
        this.trust = new PeerTrust(config, base.clock());
        this.tls = new PeerPortTls(config, trust, base.clock());
        this.files = new WatchedFiles(watch, reports, Subject.of(AlarmType.PEERS), () -> INVALID_FILES_ALARM, () -> {
            tls.reload();
            return Outcome.APPLIED;
        });
        this.idCheck = new GatewayIdCheck(directory.membership().self(), () -> hasJoinedPeers = true);
        this.links = new PeerLinks(directory, to -> tls.connect(to.address(), to.id(), idCheck.callsTo(to)), ticker);
        this.authentication = new PeerInterceptor(trust, directory.membership()::isRunning, audit.refusals());
        this.sockets = SocketTracker.forPeers(audit.access(), ticker);
    }

    public PeerLinks links() {
        return links;
    }

    /** Returns whether a peer has reached this gateway since its start, or it has been without a serving peer. */
    public boolean hasJoinedPeers() {
        joinIfAlone();
        return hasJoinedPeers;
    }

    private void joinIfAlone() {
        if (!hasJoinedPeers && !directory.hasServingPeer()) {
            hasJoinedPeers = true;
        }
    }

    /** Returns the interceptor that admits only the running gateways of this gateway cluster. */
    public ServerInterceptor authentication() {
        return authentication;
    }

    /**
     * Returns the certificate, CAs and CRLs that the peer port currently uses, so that their expiry can be monitored.
     */
    public List<ExpiringFile> expiringFiles() {
        return tls.expiringFiles();
    }

    public EventLoops eventLoops() {
        return sockets.eventLoops();
    }

    /**
     * Opens the peer port and advertises it to the other gateways.
     *
     * @param interceptors the interceptors for all services, outermost first
     * @throws IllegalArgumentException if the address cannot be bound
     */
    public void listen(List<ServerInterceptor> interceptors, List<ServerServiceDefinition> services) {
        // Run the gateway ID check after authentication. Its refusal reveals this gateway's ID, which only other
        // gateways of the gateway cluster may learn.
        List<ServerInterceptor> all =
                Stream.concat(interceptors.stream(), Stream.of(idCheck)).toList();
        endpoint = new PeerEndpoint(host, port, tls, sockets, authentication, all, services);
        directory.advertisePeerPort(endpoint.port(), tls.id());
    }

    /**
     * Closes the links to peers that are hung or whose certificates are revoked. Publishes in etcd which peers this
     * gateway cannot reach, and raises an alarm about them. Call this method several times per second.
     */
    public void checkPeers() {
        joinIfAlone();
        tls.sweep();
        links.checkPeers();
        List<String> unreachable = links.unresponsiveFor(unreachableTimeout);
        // Report a peer with a revoked certificate immediately, without waiting for unreachableTimeout. This gateway
        // refuses that peer's connections, so the peer will soon report this gateway as unreachable. The gateways use
        // these reports to choose which of the two must give up its namespaces. If only the peer's report were known,
        // they might choose this gateway instead of the revoked one.
        Set<String> revoked = directory.others().stream()
                .map(peer -> peer.address().toString())
                .filter(tls::isRevoked)
                .collect(Collectors.toSet());
        directory.reportUnreachable(Set.copyOf(unreachable), revoked);
        alarms.raiseIf(
                !unreachable.isEmpty(),
                AlarmType.PEER_UNREACHABLE,
                "these gateways are unreachable or refuse this gateway's connections: "
                        + String.join(", ", unreachable),
                "this gateway refuses heartbeats and writes for the namespaces that those gateways own,"
                        + " until the connection recovers or the namespaces get a new owner",
                REMEDY);
        reportWrongAddresses();
    }

    private void reportWrongAddresses() {
        Set<PeerAddress> peers = directory.others();
        idCheck.retain(peers);
        List<String> wrong = peers.stream()
                .flatMap(peer -> idCheck.reachedInsteadOf(peer).or(() -> tls.reachedInsteadOf(peer)).stream()
                        .map(other -> "gateway " + peer.gateway() + " advertises " + peer.address()
                                + ", but that address leads to " + other))
                .sorted()
                .toList();
        alarms.raiseIf(
                !wrong.isEmpty(),
                AlarmType.PEER_ADDRESS,
                String.join("; ", wrong),
                "this gateway cannot forward heartbeats and writes to a gateway that advertises a wrong address",
                "correct advertise-host and advertise-ports on that gateway, or the DNS record or NAT rule for its address");
    }

    /** Does nothing, because changes to the paths of the peer TLS files require a restart. */
    @Override
    public void configure(GatewayConfig changed) {}

    @Override
    public List<WatchedFiles> files() {
        return List.of(files);
    }

    @Override
    public void checkExpiry() {
        trust.updateAlarms(alarms);
    }

    @Override
    public void close() {
        if (endpoint != null) {
            endpoint.close();
        }
        links.close();
        sockets.close();
    }
}
