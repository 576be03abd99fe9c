package io.rollcall.systemtests.enrollment;

import io.rollcall.client.ClusterChange;
import io.rollcall.client.ClusterView;
import io.rollcall.client.DiscoverySession;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import io.rollcall.client.WatchListener;
import io.rollcall.systemtests.harness.DiscoveryNode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A Java node with a session and a watch. It records one line for each registration, snapshot, new term, and node that
 * was suspected or has left. Outages are recorded separately.
 */
final class RecordingNode implements AutoCloseable {
    final List<String> events = new CopyOnWriteArrayList<>();
    final List<String> outages = new CopyOnWriteArrayList<>();
    final GatewayClient client;
    final DiscoverySession session;

    RecordingNode(GatewayClient client) {
        this.client = client;
        this.session = new DiscoveryNode(client)
                .joinCluster(NodeDescription.of("10.0.0.1", 5000), new SessionListener() {
                    @Override
                    public void registered(Registration registration) {
                        events.add("registered");
                    }

                    @Override
                    public void outage(GatewayException cause) {
                        outages.add("session: " + cause.getMessage());
                    }
                });
        client.watch(recorder(events, outages));
    }

    static WatchListener recorder(List<String> events, List<String> outages) {
        return new WatchListener() {
            @Override
            public void snapshot(ClusterView view) {
                events.add("snapshot");
            }

            @Override
            public void changed(List<ClusterChange> changes, ClusterView view) {
                for (ClusterChange change : changes) {
                    if (change instanceof ClusterChange.LeaderChanged changed) {
                        events.add("term " + changed.leader().term());
                    }
                }
            }

            @Override
            public void nodeSuspected(Node node) {
                events.add("suspected " + node.id());
            }

            @Override
            public void nodeLeft(Node node) {
                events.add("left " + node.id());
            }

            @Override
            public void outage(GatewayException cause) {
                outages.add("watch: " + cause.getMessage());
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
