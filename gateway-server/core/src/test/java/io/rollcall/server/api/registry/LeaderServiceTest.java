package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.rollcall.server.base.error.DeferredRefusal;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.LeaderClaims;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.LeaderConflict;
import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests GetLeader and UpdateLeader. Node 1 has bootstrapped the cluster, and node 2 has joined it. */
class LeaderServiceTest {
    private ServedNamespace alpha;

    @BeforeEach
    void registerTwoNodes() throws Exception {
        alpha = new ServedNamespace();
        Registrations.register(alpha.namespace(), 1, 1);
        Registrations.register(alpha.namespace(), 2, 2);
    }

    @AfterEach
    void close() {
        alpha.close();
    }

    @Test
    void getLeader_returnsTheLeader_orAMessageIfThereIsNone() {
        GetLeaderResponse withLeader = getLeader();
        assertThat(withLeader.getLeader().getNodeId()).isEqualTo(1);
        assertThat(withLeader.getMessage()).isEmpty();
        assertThat(withLeader.hasConflict()).isFalse();
        Registrations.remove(alpha.namespace(), 1);
        GetLeaderResponse leaderless = getLeader();
        assertThat(leaderless.hasLeader()).isFalse();
        assertThat(leaderless.getMessage()).isEqualTo("no leader is known");
    }

    @Test
    void anAcceptedReport_isReturnedByGetLeader() {
        UpdateLeaderResponse accepted =
                report(2, UpdateLeaderRequest.newBuilder().setLeaderId(2).setTerm(1));
        assertThat(accepted.getStatus()).isEqualTo("updated");
        assertThat(accepted.getLeaderId()).isEqualTo(2);
        assertThat(accepted.getTerm()).isEqualTo(1);
        assertThat(accepted.getMessage()).isEmpty();
        assertThat(getLeader().getLeader().getNodeId()).isEqualTo(2);
    }

    @Test
    void aReportWithoutATerm_isAccepted_whileNoTermIsKnown() {
        UpdateLeaderResponse accepted =
                report(1, UpdateLeaderRequest.newBuilder().setLeaderId(2));
        assertThat(accepted.getStatus()).isEqualTo("updated");
        assertThat(accepted.getLeaderId()).isEqualTo(2);
        assertThat(accepted.getTerm()).isZero();
    }

    @Test
    void aSecondLeaderForATerm_isRefused_andReportedAsAConflict() {
        report(1, UpdateLeaderRequest.newBuilder().setLeaderId(1).setTerm(7));
        UpdateLeaderResponse failed =
                report(2, UpdateLeaderRequest.newBuilder().setLeaderId(2).setTerm(7));
        assertThat(failed.getStatus()).isEqualTo("failed");
        assertThat(failed.getLeaderId()).isEqualTo(1);
        assertThat(failed.getMessage()).startsWith("term: 7 ");
        assertThat(getLeader().getConflict())
                .isEqualTo(LeaderConflict.newBuilder()
                        .setTerm(7)
                        .setLeaderId(1)
                        .setClaimantId(2)
                        .setReportedBy(2)
                        .build());
    }

    /**
     * Verifies that refused leader reports are recorded as well as accepted ones, so that the console can show which
     * nodes disagree with the registry about the leader.
     */
    @Test
    void aNodesLatestReport_isRecorded_evenIfRefused() {
        report(1, UpdateLeaderRequest.newBuilder().setLeaderId(1).setTerm(7));
        report(2, UpdateLeaderRequest.newBuilder().setLeaderId(1).setTerm(7));
        assertThat(claim(2))
                .hasValueSatisfying(
                        claim -> assertThat(claim.agreesWith(leader())).isTrue());
        report(2, UpdateLeaderRequest.newBuilder().setLeaderId(2).setTerm(6));
        assertThat(claim(2)).hasValueSatisfying(claim -> {
            assertThat(claim.leader()).isEqualTo(NodeId.of(2));
            assertThat(claim.term()).isEqualTo(6);
            assertThat(claim.refusal()).startsWith("term: 6 (expected: > 7");
            assertThat(claim.agreesWith(leader())).isFalse();
        });
        assertThat(claim(1))
                .hasValueSatisfying(claim -> assertThat(claim.refusal()).isEmpty());

        // Removing a node deletes the leader report that the node sent. After the leader is removed, other nodes'
        // reports that name the removed leader still count as agreeing with the registry.
        Registrations.remove(alpha.namespace(), 1);
        assertThat(alpha.claims.of(ServedNamespace.ALPHA, session(1, 1))).isEmpty();
        report(2, UpdateLeaderRequest.newBuilder().setLeaderId(2).setTerm(8));
        Registrations.register(alpha.namespace(), 3, 3);
        report(3, UpdateLeaderRequest.newBuilder().setLeaderId(2).setTerm(8));
        Registrations.remove(alpha.namespace(), 2);
        assertThat(claim(3))
                .hasValueSatisfying(
                        claim -> assertThat(claim.agreesWith(leader())).isTrue());
    }

    @Test
    void aReportFromAnEarlierSession_isNotAttributedToTheNewSession() {
        report(2, UpdateLeaderRequest.newBuilder().setLeaderId(2).setTerm(7));
        Registrations.register(alpha.namespace(), 2, 22);
        assertThat(claim(2)).isEmpty();
        report(2, UpdateLeaderRequest.newBuilder().setLeaderId(1).setTerm(8)); // Sent by the replaced session.
        assertThat(claim(2)).isEmpty();
    }

    private Optional<LeaderClaims.Claim> claim(int node) {
        Session session =
                alpha.namespace().state().node(NodeId.of(node)).orElseThrow().session();
        return alpha.claims.of(ServedNamespace.ALPHA, session);
    }

    private static Session session(int node, long incarnation) {
        return new Session(NodeId.of(node), new Incarnation(incarnation, false));
    }

    private LeaderRegister leader() {
        return alpha.namespace().state().leader();
    }

    @Test
    void invalidFields_areRefusedWithTheFieldName() {
        assertRefused(UpdateLeaderRequest.newBuilder().setLeaderId(-1), "leader_id: -1 (expected: 0 to 2147483647)");
        assertRefused(UpdateLeaderRequest.newBuilder().setLeaderId(1).setTerm(0), "term: 0 (expected: 1 or more)");
    }

    private void assertRefused(UpdateLeaderRequest.Builder request, String message) {
        assertThatThrownBy(() -> report(1, request))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.BAD_FIELD))
                .hasMessage(message);
    }

    /**
     * Verifies that a node that has exceeded its write rate may repeat a leader report, but may not report a new term.
     */
    @Test
    void aRateLimitedNode_mayRepeatAReport_butNotChangeTheLeaderState() {
        UpdateLeaderRequest.Builder known =
                UpdateLeaderRequest.newBuilder().setLeaderId(1).setTerm(7);
        report(1, known);
        RefusedException rateRefusal = Refusal.RATE_EXCEEDED.because("write rate exceeded");
        Context.current().withValue(DeferredRefusal.KEY, rateRefusal).run(() -> {
            assertThat(report(1, known).getStatus()).isEqualTo("updated");
            assertThatThrownBy(() -> report(1, known.setTerm(8))).isSameAs(rateRefusal);
        });
        assertThat(getLeader().getTerm()).isEqualTo(7);
    }

    private GetLeaderResponse getLeader() {
        return alpha.invoke(
                ServedNamespace.node(1),
                reply -> alpha.leaders.getLeader(GetLeaderRequest.getDefaultInstance(), reply));
    }

    /** Sends a leader report from the given node, using the node's id as its incarnation number (session id). */
    private UpdateLeaderResponse report(int reporter, UpdateLeaderRequest.Builder request) {
        return alpha.invoke(
                ServedNamespace.node(reporter),
                reply -> alpha.leaders.updateLeader(
                        request.setIncarnation(reporter).build(), reply));
    }
}
