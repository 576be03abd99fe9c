package io.rollcall.pekko;

import io.rollcall.client.ClusterMember;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;

/**
 * Reports this node to the gateway while it leads at least half of the members (L5). Pekko names a leader on each side
 * of a split, even on a single isolated node.
 */
final class LeaderReporter extends AbstractActorWithTimers {
    /** Pekko has no public event for a change of the members that have seen its state. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private static final String POLL = "poll";

    private final Cluster cluster;
    private final ClusterMember member;

    LeaderReporter(Cluster cluster, ClusterMember member) {
        this.cluster = cluster;
        this.member = member;
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(POLL, POLL, POLL_INTERVAL);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .matchEquals(POLL, poll -> requestState())
                .match(CurrentClusterState.class, this::report)
                .build();
    }

    /** Unlike {@link Cluster#state}, the reply is a consistent snapshot. */
    private void requestState() {
        if (!cluster.isTerminated()) {
            cluster.sendCurrentClusterState(getSelf());
        }
    }

    private void report(CurrentClusterState state) {
        int members = state.members().size();
        if (!cluster.selfAddress().equals(state.getLeader())
                || 2 * state.getUnreachable().size() > members) {
            member.clearLeaderReport();
        } else if (2 * state.getSeenBy().size() >= members) {
            // An isolated node detects the loss of its peers one at a time, so reachability alone is not sufficient.
            member.reportLeader(member.nodeId(), OptionalLong.empty());
        }
    }
}
