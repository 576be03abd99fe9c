package io.rollcall.server;

import io.rollcall.server.auth.trust.PeerTrust;
import io.rollcall.server.cluster.ClusterCoordinator;
import io.rollcall.server.cluster.peer.PeerLinks;
import io.rollcall.server.cluster.peer.PeerTls;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.error.NoOwnerRetry;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarm.Subject;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.ops.reload.FileWatch;
import io.rollcall.server.ops.reload.Reloadable;
import io.rollcall.server.ops.reload.WatchedFiles;
import io.rollcall.server.ops.reload.WatchedFiles.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The TLS material, connections and retry policy that this gateway uses to call other gateways. */
final class Peers implements Reloadable {
    private static final WatchedFiles.AlarmText INVALID_FILES_ALARM = new WatchedFiles.AlarmText(
            "the new peer certificate, key, CA bundle or revocation list cannot be used",
            "the previous peer TLS files remain active");

    /**
     * Extra time for a failover to complete after the previous owner's etcd lease has expired. If a namespace has no
     * owner, requests for that namespace are retried for one lease TTL plus this margin.
     */
    private static final Duration FAILOVER_MARGIN = Duration.ofSeconds(2);

    final PeerTrust trust;
    final PeerTls tls;
    final PeerLinks links;
    final NoOwnerRetry noOwnerRetry;
    private final WatchedFiles files;
    private final Alarms alarms;

    private Peers(GatewayConfig config, CoreComponents core, ClusterCoordinator cluster) {
        // Start watching the TLS files before they are read, so that a change in between is not missed.
        FileWatch watch = FileWatch.loaded(files(config));
        alarms = core.alarms;
        trust = new PeerTrust(config, core.clock);
        tls = new PeerTls(config, trust, core.clock);
        links = new PeerLinks(cluster, to -> tls.connect(to.address(), to.id()), core.ticker);
        noOwnerRetry = NoOwnerRetry.of(
                config.get(Setting.CLUSTER_LEASE_TTL).plus(FAILOVER_MARGIN),
                core.ticker,
                core.threads.timers,
                core.threads.lists);
        files = new WatchedFiles(watch, core.reports, Subject.of(AlarmType.PEERS), () -> INVALID_FILES_ALARM, () -> {
            tls.reload();
            return Outcome.APPLIED;
        });
    }

    private static List<Path> files(GatewayConfig config) {
        return Stream.of(Setting.PEER_CERTIFICATE, Setting.PEER_KEY, Setting.PEER_CA, Setting.PEER_CRL)
                .flatMap(setting -> config.get(setting).stream())
                .toList();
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

    /**
     * Creates the components for calling other gateways. Returns empty if {@code peer-port} is not set, in which case
     * this gateway does not forward requests.
     */
    static Optional<Peers> of(GatewayConfig config, CoreComponents core) {
        return config.get(Setting.PEER_PORT).isEmpty()
                ? Optional.empty()
                : core.cluster.map(cluster -> new Peers(config, core, cluster));
    }
}
