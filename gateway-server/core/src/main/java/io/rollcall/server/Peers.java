package io.rollcall.server;

import io.rollcall.server.alarm.Alarm.Matter;
import io.rollcall.server.alarm.Alarm.Subject;
import io.rollcall.server.cluster.PeerLinks;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.failure.Patience;
import io.rollcall.server.identity.PeerTrust;
import io.rollcall.server.reload.FileWatch;
import io.rollcall.server.reload.Reloadable;
import io.rollcall.server.reload.WatchedFiles;
import io.rollcall.server.reload.WatchedFiles.Outcome;
import io.rollcall.server.transport.PeerTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What this gateway needs to ask the others. */
final class Peers implements Reloadable {
    private static final WatchedFiles.Words UNUSABLE = new WatchedFiles.Words(
            "its new certificate for other gateways, their CAs or revocation lists cannot be used",
            "the previous ones all stay in force");

    /** A takeover lasts little longer than the lease of the gateway before. */
    private static final Duration BEYOND_THE_LEASE = Duration.ofSeconds(2);

    final PeerTrust trust;
    final PeerTls tls;
    final PeerLinks links;
    final Patience patience;
    private final WatchedFiles files;

    private Peers(GatewayConfig config, Foundation base, Cluster cluster) {
        FileWatch watch = FileWatch.taken(files(config)); // before they are read
        trust = new PeerTrust(config, base.clock);
        tls = new PeerTls(config, trust, base.clock);
        links = new PeerLinks(cluster, to -> tls.connect(to.address(), to.id()), base.ticker::nanos);
        patience = Patience.of(
                config.get(Setting.CLUSTER_LEASE).plus(BEYOND_THE_LEASE),
                base.ticker::nanos,
                base.threads.timers,
                base.threads.lists);
        files = new WatchedFiles(watch, base.reports, Subject.of(Matter.PEERS), () -> UNUSABLE, () -> {
            tls.renew();
            return Outcome.TAKEN;
        });
    }

    private static List<Path> files(GatewayConfig config) {
        return Stream.of(Setting.PEER_CERTIFICATE, Setting.PEER_KEY, Setting.PEER_CA, Setting.PEER_CRL)
                .flatMap(setting -> config.get(setting).stream())
                .toList();
    }

    /** Where they are takes effect at the next start. */
    @Override
    public void configure(GatewayConfig changed) {}

    @Override
    public List<WatchedFiles> files() {
        return List.of(files);
    }

    /** Returns empty without {@code peer-port}: then this gateway answers for itself alone. */
    static Optional<Peers> of(GatewayConfig config, Foundation base) {
        return config.get(Setting.PEER_PORT).isEmpty()
                ? Optional.empty()
                : base.cluster.map(cluster -> new Peers(config, base, cluster));
    }
}
