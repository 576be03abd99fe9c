package io.rollcall.server.cluster.ownership;

import io.rollcall.server.cluster.membership.Fitness;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A gateway that could own a slot (a group of namespaces), and the part of the slot that the gateway could serve.
 *
 * @param namespaces the namespaces of the slot that the gateway serves
 * @param canWrite false if the gateway would acknowledge heartbeats, but refuse all changes
 */
record Candidate(String id, Set<String> namespaces, boolean canWrite) {
    /** Orders the gateways that can serve more of the slot first. Accepting writes outweighs accepting heartbeats. */
    static final Comparator<Candidate> FITTEST_FIRST = Comparator.comparingInt(
                    (Candidate candidate) -> candidate.canWrite ? candidate.namespaces.size() : 0)
            .thenComparingInt(candidate -> candidate.namespaces.size())
            .thenComparing(Candidate::canWrite)
            .reversed();

    static Candidate of(String id, Fitness fitness, Collection<String> inSlot) {
        return new Candidate(
                id, inSlot.stream().filter(fitness::serves).collect(Collectors.toSet()), fitness.canWrite());
    }

    boolean isFitterThan(Candidate other) {
        return FITTEST_FIRST.compare(this, other) < 0;
    }

    /** Returns whether a takeover would leave every namespace working that works under the given owner (I4). */
    boolean canReplace(Candidate owner) {
        return namespaces.containsAll(owner.namespaces) || (canWrite && !owner.canWrite);
    }
}
