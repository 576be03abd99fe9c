package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.rollcall.server.access.admission.ReadCostProbe;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.GetStatsResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeRequest;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RemoveNodeResponse;
import io.rollcall.v1.ResetBootstrapRequest;
import io.rollcall.v1.ResetBootstrapResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the replies to RegisterNode, RemoveNode, ResetBootstrap and GetStats. {@link GetNodesTest} covers GetNodes. */
class RegistryServiceTest {
    private ServedNamespace alpha;

    @BeforeEach
    void open() throws Exception {
        alpha = new ServedNamespace();
    }

    @AfterEach
    void close() {
        alpha.close();
    }

    @Test
    void theFirstNode_bootstrapsAndIsLeader_andTheNextNodeJoins() {
        RegisterNodeResponse first = register(1);
        assertThat(first.getStatus()).isEqualTo("registered");
        assertThat(first.getNodeId()).isEqualTo(1);
        assertThat(first.getIsBootstrap()).isTrue();
        assertThat(first.getMessage()).isEqualTo("bootstrap the cluster");
        assertThat(first.getLeader().getNodeId()).isEqualTo(1);
        assertThat(first.getNodesList()).isEmpty();
        assertThat(first.getHeartbeatIntervalMs()).isEqualTo(10_000);
        assertThat(first.getNodeTimeoutMs()).isEqualTo(60_000);

        RegisterNodeResponse second = register(2);
        assertThat(second.getStatus()).isEqualTo("registered");
        assertThat(second.getIsBootstrap()).isFalse();
        assertThat(second.getMessage()).isEqualTo("join the cluster");
        assertThat(second.getLeader().getNodeId()).isEqualTo(1);
        assertThat(second.getNodesList()).extracting(NodeInfo::getNodeId).containsExactly(1);
    }

    @Test
    void aRepeatedRegistration_isAnUpdate_withTheSameGrant() {
        register(1);
        RegisterNodeResponse again = register(1);
        assertThat(again.getStatus()).isEqualTo("updated");
        assertThat(again.getIsBootstrap()).isTrue();
    }

    @Test
    void aRepeatedRegistration_whoseSessionEndedConcurrently_isRefused() {
        register(1);
        alpha.leases.committed(
                ServedNamespace.ALPHA,
                NamespaceState.empty(Instant.EPOCH),
                List.of(new LogEntry(new Change.NodeRemoved(9, NodeId.of(1), Optional.empty()), 1)));
        assertThatThrownBy(() -> register(1))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.SESSION_ENDED));
    }

    @Test
    void otherNodes_areListedUpToTheLimit_orAllWithoutALimit() {
        register(1);
        register(2);
        register(3);
        assertThat(register(4).getNodesList()).extracting(NodeInfo::getNodeId).containsExactly(1, 2, 3);
        assertThat(register(request(4).setNodesLimit(2)).getNodesList())
                .extracting(NodeInfo::getNodeId)
                .containsExactly(1, 2);
        assertThat(register(request(4).setNodesLimit(0)).getNodesList()).isEmpty();
    }

    @Test
    void otherNodes_includeLowerAndHigherIdsThanTheCaller() {
        register(1);
        register(2);
        register(3);
        register(4);
        assertThat(register(2).getNodesList())
                .extracting(NodeInfo::getNodeId, NodeInfo::getIpAddress)
                .containsExactly(tuple(1, "10.0.0.1"), tuple(3, "10.0.0.3"), tuple(4, "10.0.0.4"));
    }

    /**
     * Verifies that every node examined for a node list counts toward the read rate limit, even if the node is not
     * returned. Each call here examines three nodes: the two returned nodes, and the calling node, which is excluded
     * from the list.
     */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aList_isChargedForEveryNodeExamined(int nodesLeft) {
        register(1);
        register(2);
        register(3);
        ReadCostProbe registering = new ReadCostProbe(nodesLeft);
        registering.context().run(() -> register(3));
        assertThat(registering.wasChargedExtra()).isEqualTo(nodesLeft < 3);
        ReadCostProbe listing = new ReadCostProbe(nodesLeft);
        listing.context().run(() -> {
            GetNodesResponse list = alpha.getNodes(
                    ServedNamespace.node(3),
                    GetNodesRequest.newBuilder().setRequestingNodeId(3).build());
            assertThat(list.getNodesCount()).isEqualTo(2);
        });
        assertThat(listing.wasChargedExtra()).isEqualTo(nodesLeft < 3);
    }

    @Test
    void removingANodeTwice_returnsRemoved_thenNotFound() {
        register(1);
        RemoveNodeResponse removed = remove(ServedNamespace.node(1), 1);
        assertThat(removed.getStatus()).isEqualTo("removed");
        assertThat(removed.getNodeId()).isEqualTo(1);
        assertThat(removed.getMessage()).isEmpty();
        RemoveNodeResponse gone = remove(ServedNamespace.node(1), 1);
        assertThat(gone.getStatus()).isEqualTo("not_found");
        assertThat(gone.getNodeId()).isEqualTo(1);
        assertThat(gone.getMessage())
                .isEqualTo(
                        "node 1 is not registered, or is registered with a different incarnation than the one in the request");
    }

    @Test
    void anOperator_canRemoveAnySession_butANodeOnlyItsOwn() {
        register(1);
        assertThat(remove(ServedNamespace.node(1), 0).getStatus()).isEqualTo("not_found");
        assertThat(remove(ServedNamespace.OPERATOR, 0).getStatus()).isEqualTo("removed");
    }

    @Test
    void aReset_returnsTheNewEpoch() {
        register(1);
        ResetBootstrapResponse reset = alpha.invoke(
                ServedNamespace.OPERATOR,
                reply -> alpha.service.resetBootstrap(
                        ResetBootstrapRequest.newBuilder()
                                .setForce(true)
                                .setReason("a drill")
                                .build(),
                        reply));
        assertThat(reset.getEpoch()).isEqualTo(2);
    }

    @Test
    void statistics_includeNodeCountsByStatus_andUptimeInSeconds() {
        for (int id = 1; id <= 6; id++) {
            register(id);
        }
        alpha.applyVerdict(Kind.SUSPECT, 4);
        alpha.applyVerdict(Kind.EXPIRE, 5);
        alpha.applyVerdict(Kind.EXPIRE, 6);
        alpha.clock.advance(Duration.ofMillis(1_500));
        GetStatsResponse stats = alpha.invoke(
                ServedNamespace.OPERATOR, reply -> alpha.service.getStats(GetStatsRequest.getDefaultInstance(), reply));
        assertThat(stats.getTotalNodes()).isEqualTo(6);
        assertThat(stats.getActiveNodes()).isEqualTo(4);
        assertThat(stats.getSuspectedNodes()).isEqualTo(1);
        assertThat(stats.getFailedNodes()).isEqualTo(2);
        assertThat(stats.getLeaderId()).isEqualTo(1);
        assertThat(stats.getBootstrapInitiated()).isTrue();
        assertThat(stats.getUptime()).isEqualTo(1.5);
    }

    @Test
    void b7_aMemberOfAHigherEpochThanTheConfirmedOne_isRefused_andRaisesAnAlarm() {
        register(request(1).setMemberOfEpoch(2));
        assertThatThrownBy(() -> register(request(2).setMemberOfEpoch(1))).hasMessageContaining("epoch 1 has ended");
        assertThat(alpha.alarms.all()).isEmpty();
        assertThatThrownBy(() -> register(request(2).setMemberOfEpoch(3)))
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(Refusal.EPOCH_UNKNOWN));
        assertThat(alpha.alarms.all()).singleElement().satisfies(alarm -> {
            assertThat(alarm.subject().namespace()).hasValue(ServedNamespace.ALPHA);
            assertThat(alarm.problem()).contains("member of epoch 3");
        });
    }

    @Test
    void invalidRolesAndEpochs_areRefused_withTheFieldsName() {
        register(1);
        assertThatThrownBy(() -> register(request(1).setLeaderIneligible(true)))
                .hasMessageStartingWith("leader_ineligible: ");
        assertThatThrownBy(() -> register(request(2).setUnready(true))).hasMessageStartingWith("unready: ");
        assertThatThrownBy(() -> register(request(2).setJoining(true).clearIncarnation()))
                .hasMessageStartingWith("incarnation: ");
        assertThatThrownBy(() -> register(request(2).setMemberOfEpoch(Long.MAX_VALUE)))
                .hasMessageStartingWith("member_of_epoch: ");
    }

    private static RegisterNodeRequest.Builder request(int node) {
        return RegisterNodeRequest.newBuilder()
                .setNodeId(node)
                .setIpAddress("10.0.0." + node)
                .setPort(5000)
                .setIncarnation(node);
    }

    /** Registers a node, using its id as its incarnation number (session id). */
    private RegisterNodeResponse register(int node) {
        return register(request(node));
    }

    private RegisterNodeResponse register(RegisterNodeRequest.Builder request) {
        return alpha.registerNode(ServedNamespace.node(request.getNodeId()), request.build());
    }

    private RemoveNodeResponse remove(Caller caller, long incarnation) {
        RemoveNodeRequest request = RemoveNodeRequest.newBuilder()
                .setNodeId(1)
                .setIncarnation(incarnation)
                .build();
        return alpha.invoke(caller, reply -> alpha.departures.removeNode(request, reply));
    }
}
