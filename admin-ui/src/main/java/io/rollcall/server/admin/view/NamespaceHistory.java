package io.rollcall.server.admin.view;

import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;

/**
 * The history of a namespace over the last hour, sampled every {@link GatewayHistory#interval}.
 *
 * @param sampledAt the time of the latest samples, or the start of recording if there are none yet
 * @param leaders the successive leaders, oldest first; each span lasts until the next one begins
 * @param joined the number of nodes that joined in each interval
 * @param left the number of nodes that left in each interval; a node that registers again counts as both leaving and
 *     joining
 */
public record NamespaceHistory(
        Instant sampledAt, List<LeaderSpan> leaders, Samples joined, Samples left, Counts counts) {
    /**
     * The numbers of ready and failed nodes at the end of each interval.
     *
     * @param ageMillis for each sample, how long the nodes' states had been unchanged
     * @param changedAt when they last changed, which may be after the latest sample
     */
    public record Counts(Samples ready, Samples failed, Samples ageMillis, Instant changedAt) {}

    /**
     * A period during which the leader did not change.
     *
     * @param node the leader's id, or empty if there was no leader
     * @param term the term, or 0 if none was reported
     */
    public record LeaderSpan(Instant since, OptionalInt node, long term) {}
}
