package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.registry.liveness.Leases;
import io.rollcall.server.testing.TestTicker;
import io.rollcall.v1.BootstrapState;
import io.rollcall.v1.LeaderConflict;
import io.rollcall.v1.LeaderState;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.WatchChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the conversion of registry state to protobuf messages. Node 1 has bootstrapped the cluster, and node 2 has
 * joined it.
 */
class RegistryMessagesTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    private final TestTicker ticker = new TestTicker();
    private final Leases leases = new Leases(ticker);
    private final TestClock clock = new TestClock(Instant.parse("2026-11-01T12:00:00.250Z"));
    private final RegistryMessages messages = new RegistryMessages(leases, clock);
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void registerTwoNodes() {
        alpha.register(1, 11);
        alpha.register(2, 22);
    }

    @Test
    void theBootstrapNode_isLeader_untilItsLeaseExpires() {
        assertThat(RegistryMessages.leaderId(alpha.state())).contains(1);
        assertThat(messages.leader(ALPHA, alpha.state()).map(NodeInfo::getNodeId))
                .contains(1);
        assertThat(messages.leader(alpha.state().leader()).getLeaderId()).isEqualTo(1);
        alpha.expire(1);
        assertThat(RegistryMessages.leaderId(alpha.state())).isEmpty();
        assertThat(messages.leader(ALPHA, alpha.state())).isEmpty();
        assertThat(messages.leader(alpha.state().leader())).isEqualTo(LeaderState.getDefaultInstance());
    }

    @Test
    void theBootstrapState_includesTheBootstrapNode() {
        assertThat(messages.bootstrap(alpha.state().bootstrap()))
                .isEqualTo(BootstrapState.newBuilder()
                        .setEpoch(1)
                        .setBootstrapNodeId(1)
                        .setConfirmed(true)
                        .build());
    }

    @Test
    void aConflict_includesBothNodesAndTheReporter_alsoForWatchers() {
        alpha.report(1, 11, 1, 7);
        assertThat(RegistryMessages.conflict(alpha.state().leader())).isEmpty();
        alpha.register(3, 33);
        alpha.report(3, 33, 2, 7);
        LeaderConflict conflict = LeaderConflict.newBuilder()
                .setTerm(7)
                .setLeaderId(1)
                .setClaimantId(2)
                .setReportedBy(3)
                .build();
        assertThat(RegistryMessages.conflict(alpha.state().leader())).contains(conflict);
        assertThat(messages.leader(alpha.state().leader()))
                .isEqualTo(LeaderState.newBuilder()
                        .setLeaderId(1)
                        .setTerm(7)
                        .setConflict(conflict)
                        .build());
    }

    @Test
    void eachKindOfChange_isConvertedToItsMessage() {
        Node node = alpha.state().node(NodeId.of(2)).orElseThrow();
        assertThat(messages.change(ALPHA, new Change.NodeChanged(node, Optional.empty())))
                .isEqualTo(WatchChange.newBuilder()
                        .setRevision(node.revision())
                        .setNode(messages.node(ALPHA, node))
                        .build());
        assertThat(messages.change(ALPHA, new Change.NodeRemoved(8, NodeId.of(2), Optional.empty())))
                .isEqualTo(WatchChange.newBuilder()
                        .setRevision(8)
                        .setRemovedNodeId(2)
                        .build());
        LeaderRegister leader = alpha.state().leader();
        assertThat(messages.change(ALPHA, new Change.LeaderChanged(9, leader)))
                .isEqualTo(WatchChange.newBuilder()
                        .setRevision(9)
                        .setLeader(LeaderState.newBuilder().setLeaderId(1))
                        .build());
        assertThat(messages.change(
                        ALPHA, new Change.BootstrapChanged(10, alpha.state().bootstrap())))
                .isEqualTo(WatchChange.newBuilder()
                        .setRevision(10)
                        .setBootstrap(BootstrapState.newBuilder()
                                .setEpoch(1)
                                .setBootstrapNodeId(1)
                                .setConfirmed(true))
                        .build());
    }

    @Test
    void nodeTimestamps_areInFractionalSeconds() {
        Session session = new Session(NodeId.of(1), new Incarnation(11, false));
        Node node = new Node(
                session,
                new NodeDetails("10.0.0.1", 5000, List.of(), Map.of()),
                NodeStatus.ACTIVE,
                Instant.EPOCH,
                1,
                Instant.ofEpochSecond(1_000, 500_000_000),
                3,
                NodeRole.MEMBER,
                TestSettings.TIMING);
        leases.promoted(ALPHA, alpha.state(), Ownership.PERMANENT);
        ticker.advance(Duration.ofSeconds(2));
        NodeInfo info = messages.node(ALPHA, node);
        assertThat(info.getJoinTimestamp()).isEqualTo(1_000.5);
        assertThat(info.getLastSeen())
                .isEqualTo(Instant.parse("2026-11-01T11:59:58Z").getEpochSecond() + 0.25);
    }
}
