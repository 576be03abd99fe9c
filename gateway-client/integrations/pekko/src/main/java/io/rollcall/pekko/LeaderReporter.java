package io.rollcall.pekko;

import io.rollcall.client.ClusterMember;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.jspecify.annotations.Nullable;

/**
 * Reports this node to the gateway as the leader while Pekko considers it the leader and it can reach at least half of
 * the members (L5). The second condition is needed because Pekko names a leader on each side of a network partition,
 * even on an isolated node.
 */
final class LeaderReporter extends UntypedAbstractActor {
    /**
     * How often the cluster's state is read. Whether this node reports itself as the leader depends on which members
     * have seen the latest gossip. Pekko publishes no event when that set changes, so this actor must poll.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final Cluster cluster;
    private final ClusterMember member;
    private @Nullable Cancellable polling;

    LeaderReporter(Cluster cluster, ClusterMember member) {
        this.cluster = cluster;
        this.member = member;
    }

    @Override
    public void preStart() {
        polling = getContext()
                .getSystem()
                .scheduler()
                .scheduleWithFixedDelay(
                        POLL_INTERVAL,
                        POLL_INTERVAL,
                        getSelf(),
                        "poll",
                        getContext().getDispatcher(),
                        getSelf());
    }

    @Override
    public void postStop() {
        if (polling != null) {
            polling.cancel();
        }
    }

    /** This avoids {@code receiveBuilder()}, whose parameters have different types in Pekko 1 and 2. */
    @Override
    public void onReceive(Object message) {
        if (message instanceof CurrentClusterState state) {
            report(state);
        } else {
            requestState();
        }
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
