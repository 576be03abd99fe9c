package io.rollcall.pekko;

import io.rollcall.client.ClusterMember;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;

/**
 * Reports this node to the gateway as the leader while Pekko considers it the leader and it can reach at least half of
 * the members (L5). The second condition is needed because Pekko names a leader on each side of a network partition,
 * even on an isolated node.
 */
final class LeaderReporter extends AbstractActorWithTimers {
    /**
     * How often the cluster's state is read. Whether this node reports itself as the leader depends on which members
     * have seen the latest gossip. Pekko publishes no event when that set changes, so this actor must poll.
     */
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
                .matchEquals(POLL, _ -> requestState())
                .match(CurrentClusterState.class, this::report)
                .build();
    }

    /**
     * Makes Pekko send the cluster's state to this actor. Unlike the result of {@link Cluster#state}, that message is a
     * consistent snapshot.
     */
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
            // Report this node as the leader only if at least half of the members have seen its latest gossip. Counting
            // the unreachable members is not enough: an isolated node marks its peers as unreachable one at a time, so
            // for a while it would still seem to have a majority.
            member.reportLeader(member.nodeId(), OptionalLong.empty());
        }
    }
}
