package io.rollcall.server.registry;

import com.google.common.collect.Comparators;
import io.rollcall.server.registry.Restored.RefusedNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the refused nodes of one restored namespace have stayed away, and whether a new node is waiting
 * (B11). The times are monotonic nanoseconds and are held only in memory, so a new owner starts over. Each {@code
 * service} argument returns how long the owner has served since such a time. Thread-safe.
 */
public final class RestoreTimers {
    /**
     * A running client retries at least every 30 s, so a node that has stayed away for this long has probably stopped.
     */
    public static final Duration MAX_RETRY_DELAY = Duration.ofMinutes(1);

    /**
     * While a refused node keeps retrying, each attempt moves the end of the wait, which is then stored only this
     * often.
     */
    private static final Duration DRIFT_WHILE_RETRYING = Duration.ofMinutes(5);

    private static final Duration DRIFT_AFTERWARD = Duration.ofSeconds(15);

    private final Map<RefusedNode, Long> refusedAt = new HashMap<>();
    private boolean hasTurnedAwayNode;
    private @Nullable Long turnedAwayAt;

    public static RestoreTimers of(NamespaceRegistry namespace) {
        return namespace.runtime().get(RestoreTimers.class, RestoreTimers::new);
    }

    /** Records that a gateway has refused the nodes, so that their times start over. */
    public synchronized void recordRefusals(Collection<RefusedNode> nodes) {
        nodes.forEach(refusedAt::remove);
    }

    /** Records that a new node could not register, because it would have received the grant. */
    public synchronized void recordWaitingNode() {
        hasTurnedAwayNode = true;
    }

    /** Starts the times of what has been recorded since the last call. The owner must call this periodically. */
    public synchronized void update(Restored restored, long now) {
        refusedAt.keySet().retainAll(restored.refused());
        restored.refused().forEach(node -> refusedAt.putIfAbsent(node, now));
        if (hasTurnedAwayNode) {
            turnedAwayAt = now;
        } else if (turnedAwayAt != null && now - turnedAwayAt > MAX_RETRY_DELAY.toNanos()) {
            turnedAwayAt = null;
        }
        hasTurnedAwayNode = false;
    }

    /** Returns whether a recorded node has stayed away for {@link Restored#FORGET_AFTER}. */
    public synchronized boolean mayForget(RefusedNode node, LongFunction<Duration> service) {
        return untilForgotten(node, service).isZero();
    }

    private Duration untilForgotten(RefusedNode node, LongFunction<Duration> service) {
        Long since = refusedAt.get(node);
        Duration away = since == null ? Duration.ZERO : service.apply(since);
        return Comparators.max(Duration.ZERO, Restored.FORGET_AFTER.minus(away));
    }

    /** Returns the command that brings the stored outlook up to date, unless it is accurate enough. */
    public synchronized Optional<RecordRestoreOutlook> changedOutlook(
            Restored restored, boolean mayForget, LongFunction<Duration> service, Instant now) {
        Optional<Duration> left = restored.refused().stream()
                .filter(_ -> mayForget)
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
        boolean isRetrying = Restored.FORGET_AFTER.minus(left.get()).compareTo(MAX_RETRY_DELAY) < 0;
        Duration drift = Duration.between(stored, now.plus(left.get())).abs();
        return drift.compareTo(isRetrying ? DRIFT_WHILE_RETRYING : DRIFT_AFTERWARD) < 0;
    }
}
