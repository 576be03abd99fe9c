package io.rollcall.server.cluster.replica;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.store.etcd.EtcdException;
import io.rollcall.server.store.etcd.ReplicaFreshness;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Periodically reads etcd's revision to check that this gateway's copy of the state is current, and raises an alarm
 * while the copy is stale (R2).
 */
final class FreshnessMonitor {
    private static final String EFFECT =
            "this gateway reports its state as stale, and refuses all requests if another" + " gateway has newer state";

    /**
     * The number of consecutive successful probes of etcd during which this gateway's copy of the state may stay stale
     * before an alarm is raised. After an outage or a pause, the etcd watches normally need a moment to catch up.
     */
    private static final int CATCH_UP_PROBES = 8;

    private final ReplicaFreshness freshness;
    private final BooleanSupplier isReplicating;
    private final Alarms alarms;

    /**
     * The first error of the current outage, or null if there is no outage. The alarm keeps showing this error, because
     * every change of the alarm's text would be logged.
     */
    private @Nullable String failure;

    private long laggingProbes;

    FreshnessMonitor(ReplicaFreshness freshness, BooleanSupplier isReplicating, Alarms alarms) {
        this.freshness = freshness;
        this.isReplicating = isReplicating;
        this.alarms = alarms;
    }

    void check() {
        probe();
        boolean isStale = !freshness.age().isZero();
        laggingProbes = isStale && failure == null ? laggingProbes + 1 : 0;
        alarms.raiseIf(
                isStale && failure != null,
                AlarmType.ETCD_UNREACHABLE,
                "etcd is unreachable or has no quorum (" + failure + ")",
                EFFECT,
                "check this gateway's connection to etcd, and that a majority of the etcd members are running, with 'etcdctl endpoint health --cluster'");
        // A gateway stops applying changes permanently if etcd was rolled back or has a newer storage format. Another
        // alarm reports that cause, so do not also report the resulting lag.
        alarms.raiseIf(
                laggingProbes > CATCH_UP_PROBES && isReplicating.getAsBoolean(),
                AlarmType.REPLICA_LAG,
                "etcd responds, but this gateway has not applied the latest changes",
                EFFECT,
                "check the other alarms, and the CPU and disk load of this gateway and of the etcd members");
    }

    private void probe() {
        try {
            freshness.probe();
            failure = null;
        } catch (EtcdException e) {
            failure = Objects.requireNonNullElse(failure, String.valueOf(e.getMessage()));
        }
    }
}
