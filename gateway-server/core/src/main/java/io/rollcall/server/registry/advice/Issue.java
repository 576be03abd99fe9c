package io.rollcall.server.registry.advice;

import com.google.common.base.Joiner;
import com.google.common.collect.Iterables;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.NodeHealth;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * One problem that needs an administrator's attention, with the advice for it. Each text is a clause without a final
 * period.
 *
 * @param cause a fixed code for the problem, such as a node's {@linkplain NodeHealth.Reason#code reason} or an alarm's
 *     type
 * @param since the time at which the issue began
 * @param consequence how the issue affects the cluster or the gateway
 * @param remedy what the administrator should do first. This step never destroys data
 * @param lastResort what to do if the remedy cannot work, and what that destroys; or empty
 * @param affected the IDs of the affected nodes
 * @param message the explanation that the first affected node has sent, or empty. A node can send any text, so show it
 *     only as a quotation from that node.
 */
public record Issue(
        Severity severity,
        String cause,
        String summary,
        Instant since,
        String consequence,
        String remedy,
        String lastResort,
        List<Integer> affected,
        String message) {

    private static final int MAX_NODES = 3;
    private static final int MAX_LISTED_NODES = 50;

    public Issue {
        affected = List.copyOf(affected);
    }

    /** Returns the IDs of the first few affected nodes. */
    public List<Integer> nodes() {
        return affected.stream().limit(MAX_NODES).toList();
    }

    /** Creates an issue that concerns no particular node. */
    public Issue(Severity severity, String cause, String summary, Instant since, String consequence, String remedy) {
        this(severity, cause, summary, since, consequence, remedy, "", List.of(), "");
    }

    /**
     * Formats node IDs for a message, as in "node 3" or "nodes 1, 2 and 3". For a longer list, returns only the count,
     * as in "40 nodes".
     */
    public static String naming(List<Integer> ids) {
        if (ids.size() > MAX_NODES) {
            return ids.size() + " nodes";
        }
        int last = ids.size() - 1;
        return last == 0
                ? "node " + ids.getFirst()
                : "nodes " + Joiner.on(", ").join(ids.subList(0, last)) + " and " + ids.get(last);
    }

    /**
     * Returns a clause to append to a remedy, with the IDs that {@link #naming} only counts. Returns an empty string if
     * there are so few that it names them.
     */
    public static String listing(List<Integer> ids) {
        if (ids.size() <= MAX_NODES) {
            return "";
        }
        int more = ids.size() - MAX_LISTED_NODES;
        return "; the affected IDs are " + Joiner.on(", ").join(Iterables.limit(ids, MAX_LISTED_NODES))
                + (more > 0 ? " and " + more + " more" : "");
    }

    /** Returns whether the issue is about refused callers that the cluster does not know, and so does not miss. */
    public boolean isRefusalOfUnknownCallers(ClusterHealth cluster) {
        return cause.equals("refused")
                && nodes().stream().allMatch(id -> cluster.node(id).isEmpty());
    }

    /** Returns a copy in which the function has been applied to the summary, the consequence and the remedy. */
    public Issue withText(UnaryOperator<String> rewrite) {
        return new Issue(
                severity,
                cause,
                rewrite.apply(summary),
                since,
                rewrite.apply(consequence),
                rewrite.apply(remedy),
                lastResort,
                affected,
                message);
    }
}
