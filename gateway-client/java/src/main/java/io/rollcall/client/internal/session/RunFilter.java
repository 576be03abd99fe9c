package io.rollcall.client.internal.session;

import io.rollcall.client.Node;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Removes the nodes of other runs from a member's views, so that the application cannot take them for peers (B10).
 *
 * @param run the name of the member's run, or empty for the unnamed run
 */
record RunFilter(Optional<String> run) implements Predicate<Node> {

    /**
     * Returns whether the member may see the node. A service that is not leader-eligible and names no run, such as a
     * dashboard, is visible to the members of every run.
     */
    @Override
    public boolean test(Node node) {
        return node.run().equals(run) || (node.run().isEmpty() && !node.leaderEligible());
    }
}
