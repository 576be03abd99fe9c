package io.rollcall.server.api.registry;

import com.google.common.collect.Comparators;
import io.rollcall.server.access.auth.LastRefusal;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.RecordRestoreOutlook;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.Restored.RefusedNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the refused nodes of one restored namespace have stayed away, and whether a new node is waiting (B11).
 * The times are monotonic and held only in memory, so a new owner starts over. Each {@code service} argument returns how
 * long the owner has served since such a time. Not thread-safe.
 */
final class RestoreTimers {
    /** A running client retries at least every 30 s, so a node that has stayed away for this long has probably stopped. */
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);

    /** While a refused node keeps retrying, each attempt moves the end of the wait, which is then stored only this often. */
    private static final Duration DRIFT_WHILE_RETRYING = Duration.ofMinutes(5);

    private static final Duration DRIFT_AFTERWARD = Duration.ofSeconds(15);

    private final Map<RefusedNode, Long> refusedAt = new HashMap<>();
    private Set<Map.Entry<NodeId, LastRefusal>> seen = Set.of();
    private @Nullable Long turnedAwayAt;

    /**
     * Returns the recorded nodes that this gateway has refused since the last call, on any evidence. While the record is
     * full, its nodes also stand for those that did not fit, so any refusal counts for all of them.
     */
    Set<RefusedNode> findRefusedAgain(Restored restored, List<Map.Entry<NodeId, LastRefusal>> lockouts) {
        boolean isFull = restored.refused().size() == Restored.MAX_REFUSED;
        Set<RefusedNode> again = new HashSet<>();
        for (Map.Entry<NodeId, LastRefusal> lockout : lockouts) {
            if (!seen.contains(lockout)) {
                restored.refused().stream()
                        .filter(node -> isFull || node.id().equals(lockout.getKey()))
                        .forEach(again::add);
            }
        }
        seen = Set.copyOf(lockouts);
        return again;
    }

    /** Starts the time of each node that is new in the record or was refused again. Call this before the other methods. */
    void update(Restored restored, Set<RefusedNode> refusedAgain, boolean hasTurnedAwayNode, long now) {
        refusedAt
                .keySet()
                .removeIf(node ->
                        refusedAgain.contains(node) || !restored.refused().contains(node));
        restored.refused().forEach(node -> refusedAt.putIfAbsent(node, now));
        if (hasTurnedAwayNode) {
            turnedAwayAt = now;
        } else if (turnedAwayAt != null && now - turnedAwayAt > LONGEST_RETRY.toNanos()) {
            turnedAwayAt = null;
        }
    }

    /** Returns how much longer a recorded node must stay away, which is zero once it may be forgotten. */
    Duration untilForgotten(RefusedNode node, LongFunction<Duration> service) {
        Long since = refusedAt.get(node);
        Duration away = since == null ? Duration.ZERO : service.apply(since);
        return Comparators.max(Duration.ZERO, Restored.FORGET_AFTER.minus(away));
    }

    /** Returns the command that brings the stored outlook up to date, unless it is accurate enough. */
    Optional<RecordRestoreOutlook> changedOutlook(
            Restored restored, boolean mayForget, LongFunction<Duration> service, Instant now) {
        Optional<Duration> left = restored.refused().stream()
                .filter(node -> mayForget)
                .map(node -> untilForgotten(node, service))
                .max(Comparator.naturalOrder());
        boolean hasWaitingNode = turnedAwayAt != null;
        boolean isAccurate =
                isAccurate(restored.forgetAt(), left, now) && hasWaitingNode == (restored.hasWaitingNode() != null);
        return isAccurate
                ? Optional.empty()
                : Optional.of(new RecordRestoreOutlook(left.map(now::plus).orElse(null), hasWaitingNode, now));
    }

    private static boolean isAccurate(@Nullable Instant stored, Optional<Duration> left, Instant now) {
        if (stored == null || left.isEmpty()) {
            return stored == null && left.isEmpty();
        }
        boolean isRetrying = Restored.FORGET_AFTER.minus(left.get()).compareTo(LONGEST_RETRY) < 0;
        Duration drift = Duration.between(stored, now.plus(left.get())).abs();
        return drift.compareTo(isRetrying ? DRIFT_WHILE_RETRYING : DRIFT_AFTERWARD) < 0;
    }
}
