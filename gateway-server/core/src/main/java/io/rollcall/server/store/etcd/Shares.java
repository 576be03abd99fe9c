package io.rollcall.server.store.etcd;

import java.time.Duration;
import java.util.List;

/**
 * Whose turn it is to decide for which slot, by the gateways that run. All gateways come to the same result.
 *
 * <p>Gateways that cannot ask each other do not share: a node that knows one of them alone must find everything there, so it is
 * the same one's turn for all slots. Used by one thread.
 */
final class Shares {
    /** Of a vacant slot, for each gateway whose turn comes before: it may be about to claim it. */
    private static final Duration FOR_EACH_BEFORE = Duration.ofMillis(300);

    private final SlotRules rules;
    private final String self;
    private final Gateways gateways;
    private Rendezvous last;

    Shares(SlotRules rules, String self, Gateways gateways) {
        this.rules = rules;
        this.self = self;
        this.gateways = gateways;
        this.last = new Rendezvous(rules.slots(), List.of());
    }

    /** Returns for how long this gateway leaves a vacant slot to others. */
    Duration waitBeforeClaiming(int slot) {
        List<String> running = gateways.candidates(Duration.ZERO);
        int before = among(running).order(gateways.canAskEachOther() ? slot : 0).indexOf(self);
        return FOR_EACH_BEFORE.multipliedBy(before < 0 ? running.size() : before); // below 0: not on record yet
    }

    /** Returns whether a slot for which this gateway decides is to be handed over to another one. */
    boolean isForAnother(int slot) {
        return gateways.canAskEachOther()
                && among(gateways.candidates(rules.beforeAShare())).order(slot).indexOf(self) > 0;
    }

    private Rendezvous among(List<String> candidates) {
        if (!last.isOf(candidates)) {
            last = new Rendezvous(rules.slots(), candidates);
        }
        return last;
    }
}
