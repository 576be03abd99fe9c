package io.rollcall.server.cluster.ownership;

import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.cluster.membership.Membership;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Ranks the running gateways as owners of each slot (a group of namespaces). The gateways that can write their audit
 * log rank first, and {@link Rendezvous} hashing decides the rest. All gateways read the same membership records, and
 * therefore compute the same result. Not thread-safe.
 */
final class SlotAssignment {
    /**
     * The unit of delay before this gateway claims a vacant slot. The delay is multiplied by the number of gateways
     * that rank higher for the slot, so that the preferred gateway can claim the slot first.
     */
    private static final Duration DELAY_PER_RANK = Duration.ofMillis(300);

    private final SlotRules rules;
    private final Membership gateways;
    private List<Member> candidates = List.of();

    SlotAssignment(SlotRules rules, Membership gateways) {
        this.rules = rules;
        this.gateways = gateways;
    }

    /** Reads the latest membership records. */
    void update() {
        List<String> ids = gateways.candidates(Duration.ZERO);
        candidates = gateways.all().stream()
                .filter(member -> ids.contains(member.id()))
                .toList();
    }

    /**
     * Returns how long this gateway waits before it claims a vacant slot, so that higher-ranked gateways can claim the
     * slot first.
     *
     * <p>If this gateway cannot write its audit log but another gateway can, this gateway waits for an additional lease
     * TTL. Without that margin, this gateway would win the slot whenever the healthy gateway was slightly late, and
     * would then refuse all changes to the slot's namespaces.
     */
    Duration waitBeforeClaiming(int slot) {
        // If this gateway is not yet eligible to own slots, it waits as if it ranked below all eligible gateways.
        Duration wait = DELAY_PER_RANK.multipliedBy(rankedHigher(slot).count());
        return shouldYield() ? wait.plus(rules.ttl()) : wait;
    }

    /**
     * Returns whether this gateway should immediately hand over all of its namespaces to other gateways. That is the
     * case if it cannot write its audit log, and would therefore refuse all changes, while another gateway can.
     */
    boolean shouldYield() {
        return self().filter(Member::cannotWrite).isPresent()
                && !candidates.stream().allMatch(Member::cannotWrite);
    }

    /** Returns whether this gateway should hand a slot over in order to spread the load. */
    boolean shouldRebalance(int slot) {
        if (self().filter(self -> !self.cannotWrite()).isEmpty()) {
            return false;
        }
        return rankedHigher(slot).anyMatch(gateways.candidates(rules.rebalanceDelay())::contains);
    }

    private Optional<Member> self() {
        return candidates.stream()
                .filter(member -> member.id().equals(gateways.self()))
                .findFirst();
    }

    private Stream<String> rankedHigher(int slot) {
        return candidates.stream()
                .sorted(Comparator.comparing(Member::cannotWrite).thenComparing(Member::id, Rendezvous.order(slot)))
                .map(Member::id)
                .takeWhile(id -> !id.equals(gateways.self()));
    }
}
