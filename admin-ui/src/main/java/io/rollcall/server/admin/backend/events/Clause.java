package io.rollcall.server.admin.backend.events;

import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A statement about some nodes or about the whole cluster.
 *
 * @param nodes the IDs of the nodes that are the subject, or empty if the subject is the cluster
 * @param predicate the rest of the statement in the past tense, such as "became the leader"
 */
record Clause(List<Integer> nodes, String predicate) {
    /** If a statement is about more nodes than this, it gives only their number, such as "40 nodes". */
    private static final int MAX_LISTED_NODES = 5;

    static Clause ofNode(@Nullable Object node, String predicate) {
        return new Clause(List.of(Integer.valueOf(String.valueOf(node))), predicate);
    }

    static Clause ofCluster(String predicate) {
        return new Clause(List.of(), predicate);
    }

    /** @param focus a node that the text names even if there are too many to list */
    String text(OptionalInt focus) {
        if (nodes.size() <= 1) {
            return (nodes.isEmpty() ? "the cluster" : "node " + nodes.getFirst()) + " " + predicate;
        }
        // The subject is plural, so change "was" to "were". All other past-tense verbs are the same in the singular
        // and plural.
        return pluralSubject(focus) + " " + predicate.replace("was ", "were ");
    }

    private String pluralSubject(OptionalInt focus) {
        if (nodes.size() <= MAX_LISTED_NODES) {
            return "nodes " + enumerate(nodes.stream().map(String::valueOf).toList());
        }
        return focus.isPresent() && nodes.contains(focus.getAsInt())
                ? "node " + focus.getAsInt() + " and " + (nodes.size() - 1) + " other nodes"
                : nodes.size() + " nodes";
    }

    /** Joins items as in "a, b and c". */
    static String enumerate(List<String> items) {
        int last = items.size() - 1;
        return last == 0 ? items.getFirst() : String.join(", ", items.subList(0, last)) + " and " + items.get(last);
    }
}
