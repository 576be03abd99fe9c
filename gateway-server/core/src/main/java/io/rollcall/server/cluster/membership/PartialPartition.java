package io.rollcall.server.cluster.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Determines whether this gateway must step down, that is, give up the namespaces that it owns, during a partial
 * partition. In a partial partition, gateways can reach etcd but not each other.
 *
 * <p>The algorithm chooses one gateway at a time to step down, until the remaining gateways can all reach each other.
 * At least one gateway therefore always remains. All gateways read the same {@link Reachability} reports and therefore
 * compute the same result. When the network recovers, the gateways that have stepped down return to service.
 *
 * <p>Threading: {@link #update} must be called from one thread. The other methods may be called from any thread.
 */
public final class PartialPartition {
    /**
     * How long this gateway delays stepping down after the algorithm has chosen it. The choice must stay the same
     * throughout the delay. Different gateways report the same network fault up to three seconds apart, and acting on
     * the first report could make the wrong gateway step down.
     */
    private static final Duration STABLE_AFTER = Duration.ofSeconds(5);

    private final String self;
    private boolean wasChosen;
    private long chosenSince;
    private volatile boolean hasSteppedDown;

    /** @param self this gateway's id */
    public PartialPartition(String self) {
        this.self = self;
    }

    /**
     * Recomputes whether this gateway must step down, from the reachability reports of the running gateways. Stepping
     * down is delayed by {@link #STABLE_AFTER}. Becoming eligible as an owner again is not delayed, because this
     * gateway may be the only one left.
     *
     * @param now the monotonic time in nanoseconds
     */
    public void update(List<Member> running, long now) {
        boolean isChosen = isChosen(running);
        if (!wasChosen) {
            chosenSince = now;
        }
        wasChosen = isChosen;
        hasSteppedDown = isChosen && now - chosenSince >= STABLE_AFTER.toNanos();
    }

    public boolean hasSteppedDown() {
        return hasSteppedDown;
    }

    private boolean isChosen(List<Member> running) {
        List<Member> remaining = new ArrayList<>(running);
        remaining.removeIf(Member::isLeaving);
        for (Optional<Member> next = next(remaining); next.isPresent(); next = next(remaining)) {
            if (next.get().id().equals(self)) {
                return true;
            }
            remaining.remove(next.get());
        }
        return false;
    }

    /**
     * Returns the next gateway that must step down, or empty if the remaining gateways can all reach each other. If two
     * gateways are equally good candidates, a gateway that has already stepped down is preferred, so that namespaces do
     * not change owners needlessly.
     */
    private static Optional<Member> next(List<Member> remaining) {
        return remaining.stream()
                .filter(gateway -> brokenLinks(gateway, remaining) > 0)
                .max(Comparator.comparing((Member gateway) -> isRevoked(gateway, remaining))
                        .thenComparingLong(gateway -> brokenLinks(gateway, remaining))
                        .thenComparing(Member::cannotWrite)
                        .thenComparing(Member::hasSteppedDown)
                        .thenComparing(Member::since)
                        .thenComparing(Member::id));
    }

    private static long brokenLinks(Member gateway, List<Member> among) {
        return among.stream()
                .filter(other -> !other.id().equals(gateway.id()))
                .filter(other -> cannotReach(gateway, other) || cannotReach(other, gateway))
                .count();
    }

    private static boolean cannotReach(Member from, Member to) {
        return from.reachability().isBroken(to.peers().toString());
    }

    private static boolean isRevoked(Member gateway, List<Member> among) {
        return among.stream()
                .anyMatch(other ->
                        other.reachability().revoked().contains(gateway.peers().toString()));
    }
}
