package io.rollcall.server.cluster.ownership;

import io.rollcall.server.registry.Freshness;
import io.rollcall.server.store.etcd.ReplicaFreshness;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Checks R2 in the {@link ClusterSimulation}: the age that a gateway reports is never less than the true age. */
final class FreshnessChecker {
    /** The gateways' clocks drift by up to 1%. */
    private static final double DRIFT = 1.011;

    private final BiConsumer<Boolean, String> require;
    private final TreeMap<Long, Long> committedAt = new TreeMap<>();
    private final Map<Report, Long> firstReportAt = new HashMap<>();

    /** A peer's report to a gateway that is still at an earlier revision. */
    private record Report(Freshness gateway, long revision) {}

    FreshnessChecker(BiConsumer<Boolean, String> require) {
        this.require = require;
    }

    void committed(long revision, long now) {
        committedAt.put(revision, now);
    }

    /** Checks a gateway that would currently answer a read with the given revision of the namespace. */
    void exposed(long revision, Freshness freshness, long now) {
        Map.Entry<Long, Long> firstMissing = committedAt.higherEntry(revision);
        if (firstMissing != null) {
            long claimed = Math.max(freshness.age().toNanos(), ReplicaFreshness.STALE_AFTER.toNanos());
            if (now - firstMissing.getValue() > claimed * DRIFT) {
                require.accept(
                        false,
                        "R2: a gateway reports the age " + freshness.age() + ", but has lacked revision "
                                + firstMissing.getKey() + " for " + Duration.ofNanos(now - firstMissing.getValue()));
            }
        }
    }

    /**
     * Checks a gateway that has just received a peer's report. The peer's revision does not count if the peer is still
     * waiting for its own watch to deliver it.
     */
    void compared(long revision, Freshness freshness, long peerRevision, Freshness peer, long now) {
        Map.Entry<Long, Long> firstMissing = committedAt.higherEntry(revision);
        boolean isConfirmedAtPeer = firstMissing != null
                && peerRevision > revision
                && peer.age().isZero()
                && now - firstMissing.getValue() > ReplicaFreshness.STALE_AFTER.toNanos() * DRIFT;
        if (isConfirmedAtPeer) {
            long reportedAt = firstReportAt.computeIfAbsent(new Report(freshness, revision), _ -> now);
            require.accept(
                    now - reportedAt <= ReplicaFreshness.CATCH_UP_TIME.toNanos() * DRIFT || freshness.isBehind(),
                    "R2: a gateway serves although a peer is ahead");
        }
    }
}
