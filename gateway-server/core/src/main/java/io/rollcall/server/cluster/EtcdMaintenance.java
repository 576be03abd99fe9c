package io.rollcall.server.cluster;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.cluster.membership.AbsentGateways;
import io.rollcall.server.cluster.membership.GatewayIdLock;
import io.rollcall.server.cluster.membership.GatewayLease;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdCompactor;
import io.rollcall.server.store.etcd.EtcdStore;
import io.rollcall.server.store.etcd.EtcdVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.SortedSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically compacts old etcd revisions, and raises alarms about the health of etcd and of the gateway cluster.
 * Thread-safe.
 */
final class EtcdMaintenance {
    private static final Logger log = LoggerFactory.getLogger(EtcdMaintenance.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    /** Without {@code --physical}, the compaction is still running when the defragmentation copies the database. */
    static final String FREE_SPACE = "as etcd's root user, find the current revision with 'etcdctl endpoint status"
            + " --write-out=fields', run 'etcdctl compact --physical --command-timeout=10m REVISION', 'etcdctl defrag"
            + " --cluster --command-timeout=10m' and 'etcdctl alarm disarm'";

    private static final String AUTO_COMPACTION =
            "enable auto-compaction in etcd (--auto-compaction-retention=10m) and set etcd-compact to 'off'";

    private final EtcdClient etcd;
    private final EtcdStore store;
    private final GatewayLease lease;
    private final EtcdCompactor compactor;
    private final Supplier<SortedSet<String>> differingSettings;
    private final AbsentGateways absent;
    private final Alarms alarms;
    private final boolean isDev;
    private final ScheduledExecutorService timer;
    private volatile String warning = "";

    /** @param differingSettings returns the settings that must be the same on all gateways, but are not */
    EtcdMaintenance(
            EtcdClient etcd,
            EtcdStore store,
            GatewayLease lease,
            EtcdCompactor compactor,
            Supplier<SortedSet<String>> differingSettings,
            AbsentGateways absent,
            Alarms alarms,
            boolean isDev,
            ScheduledExecutorService timer) {
        this.etcd = etcd;
        this.store = store;
        this.lease = lease;
        this.compactor = compactor;
        this.differingSettings = differingSettings;
        this.absent = absent;
        this.alarms = alarms;
        this.isDev = isDev;
        this.timer = timer;
    }

    void start() {
        timer.scheduleWithFixedDelay(this::check, 0, CHECK_INTERVAL.toSeconds(), TimeUnit.SECONDS);
        timer.scheduleWithFixedDelay(this::checkAbsentGateways, 0, 1, TimeUnit.SECONDS);
        timer.scheduleWithFixedDelay(this::checkSpace, 0, 1, TimeUnit.SECONDS);
        timer.scheduleWithFixedDelay(this::compact, 0, EtcdCompactor.INTERVAL.toSeconds(), TimeUnit.SECONDS);
    }

    /** Returns a warning about etcd for administrators, or an empty string if there is none. */
    String warning() {
        return warning;
    }

    private void check() {
        try {
            alarms.raiseIf(
                    store.isRolledBack(),
                    AlarmType.ETCD_ROLLED_BACK,
                    "etcd was rolled back to an earlier state",
                    "this gateway refuses all writes, and acknowledged changes may have been lost",
                    "if etcd was restored intentionally, stop all gateways, run 'rollcall-gateway adopt-restore' at one, and start them again");
            alarms.raiseIf(
                    store.isOutdated(),
                    AlarmType.GATEWAY_OUTDATED,
                    "other gateways write a storage format that this version cannot read",
                    "this gateway does not serve nodes, and its console shows stale data",
                    "upgrade this gateway to the version that the other gateways run");
            // A restore of etcd can bring back an earlier lease of this gateway, which then looks like another process
            // with the same ID. Do not report a duplicate in that case.
            alarms.raiseIf(
                    lease.isIdInUse() && !store.isRolledBack(),
                    AlarmType.DUPLICATE_GATEWAY_ID,
                    "another process uses this gateway's id, so one data directory is a copy of the other",
                    "this gateway is not ready and owns no namespaces until that process exits",
                    "stop the copy, keep its audit log for verification, and " + GatewayIdLock.REMEDY);
            SortedSet<String> differing = differingSettings.get();
            alarms.raiseIf(
                    !differing.isEmpty(),
                    AlarmType.SETTINGS_MISMATCH,
                    "the gateways that share this etcd cluster disagree on these settings: "
                            + String.join(", ", differing),
                    "a namespace's behavior depends on which gateway currently owns it",
                    "give all gateways the same configuration and restart them one at a time");
            String strays = etcd.describeStrays();
            alarms.raiseIf(
                    !strays.isEmpty(),
                    AlarmType.ETCD_CLUSTER_MISMATCH,
                    strays,
                    "this gateway does not use those endpoints",
                    "correct etcd-endpoints or its DNS records before the next restart. If etcd was restored as a new"
                            + " cluster, stop all gateways, run 'rollcall-gateway adopt-restore' at one, and start them again");
            store.rollbackDetector().markRegistry();
            checkVersion(etcd.version().orElse("")); // The releases that hide their version do not have the bug.
            alarms.raiseIf(
                    !isDev && !warning.isEmpty() && etcd.members() > 1,
                    AlarmType.ETCD_VERSION,
                    warning,
                    "this etcd bug can cause an unnecessary failover to another gateway",
                    "upgrade etcd to 3.5.13 or later, or to 3.4.31");
        } catch (IOException e) {
            log.debug("etcd health check failed", e); // FreshnessMonitor raises the alarm if etcd is unreachable
        }
    }

    private void checkSpace() {
        alarms.raiseIf(
                etcd.isFull(),
                AlarmType.ETCD_SPACE,
                "etcd has no space left",
                "writes are refused and no gateway can start, but reads continue, and so do heartbeats unless a gateway loses its etcd lease",
                FREE_SPACE + ", and do not restart the gateways before that");
    }

    private void checkAbsentGateways() {
        try {
            if (store.isReplicating()) {
                absent.check();
            }
        } catch (IOException e) {
            log.debug("could not delete the record of an absent gateway; will retry shortly", e);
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
    private void compact() {
        try {
            EtcdCompactor.Result result = compactor.compact();
            boolean isDenied = result == EtcdCompactor.Result.DENIED;
            alarms.raiseIf(
                    result != EtcdCompactor.Result.OK,
                    AlarmType.ETCD_HISTORY,
                    isDenied
                            ? "the gateways do not compact etcd's history, because etcd permits that only to its root user"
                            : "the gateways do not compact etcd's history, because other applications also store keys"
                                    + " in etcd, or because the gateways' etcd user is not allowed to check for such keys",
                    "etcd will run out of space unless its history is compacted in some other way",
                    isDenied
                            ? AUTO_COMPACTION
                            : AUTO_COMPACTION + ", or set etcd-compact to 'on'. If the keys are left from before a"
                                    + " restore, you can delete the old etcd-prefix instead");
        } catch (IOException e) {
            log.warn("failed to compact the etcd history; retrying in five minutes: {}", e.getMessage());
        }
    }
}
