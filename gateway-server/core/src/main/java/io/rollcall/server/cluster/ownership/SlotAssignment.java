package io.rollcall.server.cluster.ownership;

import io.rollcall.server.cluster.membership.Membership;
import java.time.Duration;
import java.util.List;

/**
 * Computes the preferred owner of each slot (a group of namespaces) from the set of running gateways. All gateways
 * compute the same result.
 *
 * <p>If any gateway lacks a peer port, gateways cannot forward requests to each other, and nodes must connect to the
 * owner directly. In that case, a single gateway is the preferred owner of all slots. Not thread-safe.
 */
final class SlotAssignment {
    /**
     * The unit of delay before this gateway claims a vacant slot. The delay is multiplied by the number of gateways
     * that rank higher for the slot, so that the preferred gateway can claim the slot first.
     */
    private static final Duration DELAY_PER_RANK = Duration.ofMillis(300);

    private final SlotRules rules;
    private final Membership gateways;
    private Rendezvous cached;

    SlotAssignment(SlotRules rules, Membership gateways) {
        this.rules = rules;
        this.gateways = gateways;
        this.cached = new Rendezvous(rules.slots(), List.of());
    }

    /** Returns how long this gateway waits for higher-ranked gateways to claim a vacant slot. */
    Duration waitBeforeClaiming(int slot) {
        List<String> running = gateways.candidates(Duration.ZERO);
        int rank = rendezvousFor(running)
                .order(gateways.allHavePeerPorts() ? slot : 0)
                .indexOf(gateways.self());
        // The rank is negative if this gateway is not yet eligible to own slots. In that case, the gateway waits as if
        // it ranked below all eligible gateways.
        return DELAY_PER_RANK.multipliedBy(rank < 0 ? running.size() : rank);
    }

    /** Returns whether a slot that this gateway owns should be handed over to another gateway. */
    boolean shouldHandOver(int slot) {
        return gateways.allHavePeerPorts()
                && rendezvousFor(gateways.candidates(rules.rebalanceDelay()))
                                .order(slot)
                                .indexOf(gateways.self())
                        > 0;
    }

    private Rendezvous rendezvousFor(List<String> candidates) {
        if (!cached.hasGateways(candidates)) {
            cached = new Rendezvous(rules.slots(), candidates);
        }
        return cached;
    }
}
