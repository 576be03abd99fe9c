package io.rollcall.server;

import io.rollcall.etcd.StatusResponse;
import io.rollcall.server.alarm.Alarm.Matter;
import io.rollcall.server.alarm.Alarms;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdHistory;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.EtcdVersion;
import io.rollcall.server.store.etcd.SeenRevision;
import java.io.IOException;
import java.util.Map;
import java.util.SortedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks after the etcd of a {@link Cluster}: deletes its history, and raises alarms. Used by one thread, which waits for etcd. */
final class EtcdCare {
    private static final Logger log = LoggerFactory.getLogger(EtcdCare.class);

    private final EtcdClient etcd;
    private final EtcdStore registry;
    private final SeenRevision seen;
    private final EtcdHistory history;
    private final Alarms alarms;
    private final boolean isDev;
    private volatile String note = "";

    EtcdCare(GatewayConfig config, EtcdClient etcd, EtcdStore registry, SeenRevision seen, Alarms alarms) {
        this.etcd = etcd;
        this.registry = registry;
        this.seen = seen;
        this.history = new EtcdHistory(etcd, config.get(Setting.ETCD_PREFIX), config.get(Setting.ETCD_COMPACT));
        this.alarms = alarms;
        this.isDev = config.get(Setting.DEV);
    }

    /** Returns what an administrator should know of etcd; empty: nothing. Any thread. */
    String note() {
        return note;
    }

    /** Keeps what was seen of etcd, and raises alarms about it and about gateways whose settings differ from these. */
    void look(Map<String, String> settings) {
        try {
            seen.reached(registry.registryId(), registry.gateways().reached());
            alarms.raiseIf(
                    registry.hasGoneBack(),
                    Matter.ETCD_WENT_BACK,
                    "etcd was put back to an earlier state",
                    "this gateway changes nothing any more; acknowledged changes may be lost",
                    "if etcd was restored on purpose, run scripts/adopt-restore, and start all gateways again");
            alarms.raiseIf(
                    registry.isOutdated(),
                    Matter.GATEWAY_OUTDATED,
                    "the other gateways write a format that this version does not read",
                    "this gateway serves no nodes, and its console shows an old state",
                    "start the version that the other gateways have");
            SortedSet<String> differing = registry.gateways().differingSettings(settings);
            alarms.raiseIf(
                    !differing.isEmpty(),
                    Matter.GATEWAYS_DIFFER,
                    "gateways on the same etcd have different settings: " + String.join(", ", differing),
                    "nodes are treated by those of the gateway that decides for them",
                    "give all gateways the same configuration, and start them again one by one");
            StatusResponse status = etcd.status();
            noteVersion(status.getVersion());
            alarms.raiseIf(
                    status.getErrorsList().stream().anyMatch(error -> error.contains("NOSPACE")),
                    Matter.ETCD_SPACE,
                    "etcd has no space left",
                    "changes are refused, and no gateway can join; reads and heartbeats go on",
                    "compact it, defragment every member, then disarm the alarm (gateway-server/docs/cluster.md)");
            alarms.raiseIf(
                    !isDev && !note.isEmpty() && etcd.members() > 1,
                    Matter.ETCD_VERSION,
                    note,
                    "another gateway then takes over without need",
                    "update etcd to 3.4.31, 3.5.13 or later");
        } catch (IOException e) {
            log.debug("etcd cannot be looked after", e); // Cluster logs that it does not answer
        }
    }

    private void noteVersion(String version) {
        String found = EtcdVersion.endsKeptLeases(version)
                ? "etcd " + version + " may end leases that are kept alive, after a member was paused"
                : "";
        if (!found.equals(note)) {
            note = found;
            if (!found.isEmpty()) {
                log.warn("{}; etcd 3.4.31, 3.5.13 and later do not", found);
            }
        }
    }

    /** Deletes the history that is old enough. */
    void compact() {
        try {
            alarms.raiseIf(
                    !history.compact(),
                    Matter.ETCD_HISTORY,
                    "etcd has keys of others, so gateways do not delete its history",
                    "unless somebody else does, etcd runs out of space",
                    "have etcd compact itself (--auto-compaction-retention=10m), or set etcd-compact to on or off");
        } catch (IOException e) {
            log.warn("the history of etcd could not be deleted; it is tried again in five minutes", e);
        }
    }
}
