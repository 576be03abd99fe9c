package io.rollcall.server.cluster.ownership;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.membership.Fitness;
import io.rollcall.server.cluster.membership.Member;
import io.rollcall.server.cluster.membership.Membership;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Ranks the running gateways as owners of each slot (a group of namespaces). The gateways that can serve the most of a
 * slot rank first ({@link Candidate}), and {@link Rendezvous} hashing orders those that are equally fit. All gateways
 * read the same membership records, and therefore compute the same result. Not thread-safe.
 */
final class SlotAssignment {
    /**
     * The unit of delay before this gateway claims a vacant slot. The delay is multiplied by the number of gateways
     * that rank higher for the slot, so that the preferred gateway can claim the slot first.
     */
    private static final Duration DELAY_PER_RANK = Duration.ofMillis(300);

    private final SlotRules rules;
    private final Membership gateways;
    private final ToIntFunction<NamespaceName> slotOf;

    private Map<String, Fitness> candidates = Map.of();
    /** For each slot, the candidates in order of preference. */
    private List<List<Candidate>> rankings;

    SlotAssignment(SlotRules rules, Membership gateways, ToIntFunction<NamespaceName> slotOf) {
        this.rules = rules;
        this.gateways = gateways;
        this.slotOf = slotOf;
        this.rankings = Collections.nCopies(rules.slots(), List.of());
    }

    /** Ranks the gateways again if their membership records have changed. */
    void update() {
        List<String> ids = gateways.candidates(Duration.ZERO);
        List<Member> members = gateways.all().stream()
                .filter(member -> ids.contains(member.id()))
                .toList();
        Map<String, Fitness> latest = members.stream().collect(Collectors.toMap(Member::id, Member::fitness));
        if (!latest.equals(candidates)) {
            candidates = latest;
            rankings = rank(members);
        }
    }

    private List<List<Candidate>> rank(List<Member> members) {
        Map<Integer, List<String>> namespaces = Fitness.servedByAny(members).stream()
                .filter(name -> mayBeUnservable(name, members))
                .collect(Collectors.groupingBy(name -> slotOf.applyAsInt(new NamespaceName(name))));
        return IntStream.range(0, rules.slots())
                .mapToObj(slot -> members.stream()
                        .map(member ->
                                Candidate.of(member.id(), member.fitness(), namespaces.getOrDefault(slot, List.of())))
                        .sorted(Candidate.FITTEST_FIRST.thenComparing(Candidate::id, Rendezvous.order(slot)))
                        .toList())
                .toList();
    }

    /**
     * Every gateway serves a managed namespace. Gateways report its creation or deletion at slightly
     * different times, which must not move the other tenants of its slot (I4).
     */
    private static boolean mayBeUnservable(String namespace, List<Member> members) {
        return members.stream().map(Member::fitness).anyMatch(fitness -> fitness.hasConfigured(namespace));
    }

    /**
     * Returns how long this gateway waits for higher-ranked gateways to claim a vacant slot. A fitter gateway gets an
     * additional lease TTL, so that a short delay at that gateway does not leave the slot with a worse owner.
     */
    Duration waitBeforeClaiming(int slot) {
        // If this gateway is not yet eligible to own slots, it waits as if it ranked below all eligible gateways.
        Duration wait = DELAY_PER_RANK.multipliedBy(rankedHigher(slot).size());
        return hasFitterCandidate(slot) ? wait.plus(rules.ttl()) : wait;
    }

    /** Returns whether another gateway can serve more of the slot than this one. */
    boolean hasFitterCandidate(int slot) {
        return self(slot).filter(self -> preferred(slot).isFitterThan(self)).isPresent();
    }

    /** Returns whether this gateway should hand a slot over immediately, because another one can serve more of it. */
    boolean shouldYield(int slot) {
        return hasFitterCandidate(slot) && isReplaceable(slot);
    }

    /** Returns whether this gateway should hand a slot over to an equally fit gateway, in order to spread the load. */
    boolean shouldRebalance(int slot) {
        if (hasFitterCandidate(slot) || !isReplaceable(slot) || !preferred(slot).canWrite()) {
            return false;
        }
        List<String> settled = gateways.candidates(rules.rebalanceDelay());
        return rankedHigher(slot).stream().anyMatch(candidate -> settled.contains(candidate.id()));
    }

    private boolean isReplaceable(int slot) {
        return self(slot).filter(self -> preferred(slot).canReplace(self)).isPresent();
    }

    private Candidate preferred(int slot) {
        return rankings.get(slot).get(0);
    }

    private Optional<Candidate> self(int slot) {
        return rankings.get(slot).stream().filter(this::isSelf).findFirst();
    }

    private List<Candidate> rankedHigher(int slot) {
        return rankings.get(slot).stream()
                .takeWhile(candidate -> !isSelf(candidate))
                .toList();
    }

    private boolean isSelf(Candidate candidate) {
        return candidate.id().equals(gateways.self());
    }
}
