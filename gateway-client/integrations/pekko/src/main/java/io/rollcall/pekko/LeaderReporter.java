package io.rollcall.pekko;

import io.rollcall.client.ClusterMember;
import java.util.OptionalLong;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.LeaderChanged;

/** Reports this node to the gateway for as long as Pekko regards it as the leader (L5). */
final class LeaderReporter extends AbstractActor {
    private final Cluster cluster;
    private final ClusterMember member;

    private LeaderReporter(Cluster cluster, ClusterMember member) {
        this.cluster = cluster;
        this.member = member;
    }

    static Props props(Cluster cluster, ClusterMember member) {
        return Props.create(LeaderReporter.class, () -> new LeaderReporter(cluster, member));
    }

    @Override
    public void preStart() {
        cluster.subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), LeaderChanged.class);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder().match(LeaderChanged.class, this::report).build();
    }

    private void report(LeaderChanged event) {
        if (cluster.selfAddress().equals(event.getLeader())) {
            member.reportLeader(member.nodeId(), OptionalLong.empty());
        } else {
            member.clearLeaderReport();
        }
    }
}
