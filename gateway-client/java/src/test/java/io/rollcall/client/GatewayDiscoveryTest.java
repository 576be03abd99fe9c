package io.rollcall.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.rollcall.client.legacy.ClusterInfo;
import io.rollcall.client.legacy.ClusterMembership;
import io.rollcall.client.legacy.GatewayDiscovery;
import io.rollcall.client.testing.FakeGateway;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a node class that implements the {@link GatewayDiscovery} mixin. */
class GatewayDiscoveryTest {
    private final FakeGateway gateway = FakeGateway.start();
    private final GatewayClient client = gateway.client(7);
    private final RaftNode node = new RaftNode(client);

    private static final class RaftNode implements GatewayDiscovery {
        private final ClusterMembership membership;

        RaftNode(GatewayClient client) {
            this.membership = new ClusterMembership(client);
        }

        @Override
        public ClusterMembership membership() {
            return membership;
        }
    }

    @AfterEach
    void close() {
        client.close();
        gateway.close();
    }

    @Test
    void aNode_joins_leads_andLeaves() {
        node.joinCluster(NodeDescription.of("10.0.0.7", 5000));
        assertThat(node.isBootstrapNode()).isTrue();
        assertThat(node.clusterNodes()).extracting(Node::id).containsExactly(7);
        assertThat(node.reportLeader(7, OptionalLong.of(1)).accepted()).isTrue();
        assertThat(node.clusterLeader()).map(Node::id).contains(7);
        assertThatThrownBy(() -> node.joinCluster(NodeDescription.of("10.0.0.7", 5000)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("node 7 has already joined the cluster");
        node.leaveCluster();
        assertThat(gateway.isRegistered(7)).isFalse();
        assertThat(node.isBootstrapNode()).isFalse();
        node.leaveCluster();
        node.joinCluster(NodeDescription.of("10.0.0.7", 5000));
        assertThat(gateway.isRegistered(7)).isTrue();
    }

    @Test
    void discoverCluster_returnsTheGrant_andOnlyTheOtherNodes() {
        ClusterInfo first = node.discoverCluster(NodeDescription.of("10.0.0.7", 5000));
        node.reportLeader(7, OptionalLong.of(1));
        try (GatewayClient other = gateway.client(8)) {
            ClusterInfo second = new RaftNode(other).discoverCluster(NodeDescription.of("10.0.0.8", 5000));

            assertThat(List.of(first.bootstrap(), second.bootstrap())).containsExactly(true, false);
            assertThat(first.nodes()).isEmpty();
            assertThat(second.nodes()).extracting(Node::id).containsExactly(7);
            assertThat(second.leader()).map(Node::id).contains(7);
        }
    }

    @Test
    void b4_underOnce_aNodeOnlyLogsWhyNobodyBootstraps() {
        try (ClientLog log = new ClientLog()) {
            node.joinCluster(NodeDescription.of("10.0.0.7", 5000)).close();
            RaftNode next = new RaftNode(client);
            next.joinCluster(NodeDescription.of("10.0.0.7", 5000));

            assertThat(next.isBootstrapNode()).isFalse();
            assertThat(log.messages)
                    .filteredOn(message -> message.contains("does not bootstrap"))
                    .singleElement()
                    .asString()
                    .contains("policy is once", "cluster reset test", "when-empty");
        }
    }

    @Test
    void aNodeThatHasNotJoined_isNotTheBootstrapNode_andCannotReportALeader() {
        assertThat(node.isBootstrapNode()).isFalse();
        assertThatThrownBy(() -> node.reportLeader(7, OptionalLong.empty()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("has not joined");
        node.leaveCluster();
    }

    @Test
    void anErrorAfterTheGatewayHasRegisteredTheNode_deregistersIt() {
        assertThat(joinWithFailingRetry(() -> {
                    throw new NoSuchMethodError("an interceptor");
                }))
                .hasMessage("an interceptor");

        assertThat(gateway.isRegistered(7)).isFalse();
    }

    @Test
    void anInterruptAfterTheGatewayHasRegisteredTheNode_deregistersIt() {
        Throwable failure = joinWithFailingRetry(() -> {
            Thread.currentThread().interrupt();
            gateway.loseRegistrationReplies(1);
        });

        assertThat(Thread.interrupted()).isTrue();
        assertThat(failure).isInstanceOf(GatewayException.class);
        assertThat(gateway.isRegistered(7)).isFalse();
    }

    /** Loses the reply to the first registration, runs the fault before each retry, and returns the join's failure. */
    private Throwable joinWithFailingRetry(Runnable fault) {
        ClientInterceptor interceptor = new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                if (method.getFullMethodName().endsWith("/RegisterNode") && gateway.isRegistered(7)) {
                    fault.run();
                }
                return next.newCall(method, options);
            }
        };
        gateway.loseRegistrationReplies(1);
        try (GatewayClient failing = GatewayClient.builder()
                .target(gateway.target())
                .plaintextForTests(7)
                .intercept(interceptor)
                .build()) {
            return catchThrowable(() -> new RaftNode(failing).joinCluster(NodeDescription.of("10.0.0.7", 5000)));
        }
    }
}
