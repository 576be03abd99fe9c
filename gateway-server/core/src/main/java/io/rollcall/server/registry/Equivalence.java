package io.rollcall.server.registry;

import java.util.Set;

/** A node's leader eligibility and capabilities. Nodes for which both are equal can take each other's place (H4). */
public record Equivalence(boolean isLeaderEligible, Set<String> capabilities) {

    public static Equivalence of(Node node) {
        return new Equivalence(
                node.role().isLeaderEligible(), Set.copyOf(node.details().capabilities()));
    }
}
