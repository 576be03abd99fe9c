package io.rollcall.server.cluster;

import io.rollcall.etcd.StatusResponse;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.ops.alarm.Alarm.AlarmType;
import io.rollcall.server.ops.alarm.Alarms;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdCompactor;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.EtcdVersion;
import io.rollcall.server.store.etcd.SeenRevision;
import java.io.IOException;
import java.util.Map;
import java.util.SortedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodic etcd maintenance for {@link ClusterCoordinator}: compacts old etcd revisions and raises alarms about the
 * health of etcd. Used by a single thread, which may block on etcd.
 */
final class EtcdMaintenance {
    private static final Logger log = LoggerFactory.getLogger(EtcdMaintenance.class);

    private final EtcdClient etcd;
    private final EtcdStore store;
    private final SeenRevision seen;
    private final EtcdCompactor compactor;
    private final Alarms alarms;
    private final boolean isDev;
    private volatile String warning = "";

    EtcdMaintenance(GatewayConfig config, EtcdClient etcd, EtcdStore store, SeenRevision seen, Alarms alarms) {
        this.etcd = etcd;
        this.store = store;
        this.seen = seen;
        this.compactor = new EtcdCompactor(etcd, config.get(Setting.ETCD_PREFIX), config.get(Setting.ETCD_COMPACT));
        this.alarms = alarms;
        this.isDev = config.get(Setting.DEV);
    }

    /** Returns a warning about etcd for administrators, or an empty string if there is none. Thread-safe. */
    String warning() {
        return warning;
    }

    /**
     * Records the latest etcd revision that this gateway has seen, so that a later rollback of etcd can be detected.
     * Then raises or clears the alarms about etcd and the gateway cluster.
     *
     * @param settings this gateway's values of the settings that must be the same on all gateways; an alarm is raised
     *     if another gateway has different values
     */
    void check(Map<String, String> settings) {
        try {
            seen.update(store.registryId(), store.gateways().reached());
            alarms.raiseIf(
                    store.isRolledBack(),
                    AlarmType.ETCD_ROLLED_BACK,
                    "etcd was rolled back to an earlier state",
                    "this gateway refuses all writes, and acknowledged changes may have been lost",
                    "if etcd was restored intentionally, run scripts/adopt-restore and restart all gateways");
            alarms.raiseIf(
                    store.isOutdated(),
                    AlarmType.GATEWAY_OUTDATED,
                    "other gateways write a storage format that this version cannot read",
                    "this gateway does not serve nodes, and its console shows stale data",
                    "upgrade this gateway to the version that the other gateways run");
            SortedSet<String> differing = store.gateways().differingSettings(settings);
            alarms.raiseIf(
                    !differing.isEmpty(),
                    AlarmType.SETTINGS_MISMATCH,
                    "the gateways that share this etcd cluster disagree on these settings: "
                            + String.join(", ", differing),
                    "a namespace's behavior depends on which gateway currently owns it",
                    "give all gateways the same configuration and restart them one at a time");
            StatusResponse status = etcd.status();
            checkVersion(status.getVersion());
            alarms.raiseIf(
                    status.getErrorsList().stream().anyMatch(error -> error.contains("NOSPACE")),
                    AlarmType.ETCD_SPACE,
                    "etcd has no space left",
                    "writes are refused and no gateway can join, but reads and heartbeats continue",
                    "compact etcd, defragment every etcd member, then disarm etcd's NOSPACE alarm"
                            + " (see docs/guides/gateway-clusters.md)");
            alarms.raiseIf(
                    !isDev && !warning.isEmpty() && etcd.members() > 1,
                    AlarmType.ETCD_VERSION,
                    warning,
                    "this etcd bug can cause an unnecessary failover to another gateway",
                    "upgrade etcd to 3.4.31, 3.5.13 or later");
        } catch (IOException e) {
            log.debug("etcd health check failed", e); // ClusterCoordinator already warns that etcd is unreachable
        }
    }

    private void checkVersion(String version) {
        String latest = EtcdVersion.revokesRenewedLeases(version)
                ? "etcd " + version + " may revoke unexpired leases after an etcd member was paused"
                : "";
        if (!latest.equals(warning)) {
            warning = latest;
            if (!latest.isEmpty()) {
                log.warn("{}; this is fixed in etcd 3.4.31, 3.5.13 and later", latest);
            }
        }
    }

    /** Compacts the etcd revisions that are older than the retention period. */
    void compact() {
        try {
            alarms.raiseIf(
                    !compactor.compact(),
                    AlarmType.ETCD_HISTORY,
                    "the gateways do not compact etcd's history, because other applications also store keys in etcd",
                    "etcd will run out of space unless its history is compacted in some other way",
                    "either set etcd-compact to 'on', or enable auto-compaction in etcd"
                            + " (--auto-compaction-retention=10m) and set etcd-compact to 'off'");
        } catch (IOException e) {
            log.warn("failed to compact the etcd history; retrying in five minutes", e);
        }
    }
}
