package io.rollcall.server.store.etcd;

import io.rollcall.server.store.etcd.Gateways.Gateway;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether this gateway steps down while gateways reach etcd but not each other. Gateways step down one by one until the
 * remaining ones all reach each other, so one always remains. All read the same {@link Reachability} reports, and come to the same
 * result.
 *
 * <p>Threads: {@link #update} on one, the rest on any.
 */
final class PartialPartition {
    /** The reports of one fault come up to three seconds apart, and the first alone may point at the wrong gateway. */
    private static final Duration STABLE_AFTER = Duration.ofSeconds(5);

    private final String self;
    private boolean wasChosen;
    private long chosenSince;
    private volatile boolean hasSteppedDown;

    /** @param self this gateway's id */
    PartialPartition(String self) {
        this.self = self;
    }

    /**
     * Takes the present reports. A gateway that is no longer chosen returns at once: it may be the last one.
     *
     * @param now on the monotonic clock
     */
    void update(List<Gateway> running, long now) {
        boolean isChosen = isChosen(running);
        if (!wasChosen) {
            chosenSince = now;
        }
        wasChosen = isChosen;
        hasSteppedDown = isChosen && now - chosenSince >= STABLE_AFTER.toNanos();
    }

    boolean hasSteppedDown() {
        return hasSteppedDown;
    }

    private boolean isChosen(List<Gateway> running) {
        List<Gateway> remaining = new ArrayList<>(running);
        remaining.removeIf(Gateway::isLeaving);
        for (Optional<Gateway> next = next(remaining); next.isPresent(); next = next(remaining)) {
            if (next.get().id().equals(self)) {
                return true;
            }
            remaining.remove(next.get());
        }
        return false;
    }

    /** Returns the next to step down. Among equals it is one that already has, so that no node moves without need. */
    private static Optional<Gateway> next(List<Gateway> remaining) {
        return remaining.stream()
                .filter(one -> brokenLinks(one, remaining) > 0)
                .max(Comparator.comparing((Gateway one) -> isWithdrawn(one, remaining))
                        .thenComparingLong(one -> brokenLinks(one, remaining))
                        .thenComparing(Gateway::hasSteppedDown)
                        .thenComparing(Gateway::since)
                        .thenComparing(Gateway::id));
    }

    private static long brokenLinks(Gateway one, List<Gateway> among) {
        return among.stream()
                .filter(other -> !other.id().equals(one.id()))
                .filter(other -> cannotReach(one, other) || cannotReach(other, one))
                .count();
    }

    private static boolean cannotReach(Gateway from, Gateway to) {
        return from.reachability().isBroken(String.valueOf(to.peers()));
    }

    private static boolean isWithdrawn(Gateway one, List<Gateway> among) {
        return among.stream().anyMatch(other -> other.reachability().withdrawn().contains(String.valueOf(one.peers())));
    }
}
