package io.rollcall.server.registry;

import static io.rollcall.server.registry.ReportAssertions.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules for leader reports (L1 to L4). The commands run synchronously, without a store or a writer thread.
 */
class LeaderReportsTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void registerThreeNodes() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.register(3, 33);
    }

    @Test
    void l1_aReportWithAnOlderTerm_isRefused_withTheExpectedTerm() {
        alpha.report(1, 11, 2, 7);
        ReportLeader.Report stale = alpha.report(3, 33, 3, 4);
        assertThat(stale.accepted()).isFalse();
        assertThat(stale.message()).isEqualTo("term: 4 (expected: > 7; the current term was won by node 2)");
        assertThat(alpha.leader()).isEqualTo(2);
    }

    @Test
    void l2_aSecondClaimantOfATerm_isRefused_andShownAsAConflict() {
        alpha.report(1, 11, 2, 7);
        assertThat(alpha.report(3, 33, 3, 7).accepted()).isFalse();
        assertThat(alpha.leader()).isEqualTo(2);
        assertThat(alpha.state().leader().conflict())
                .satisfies(conflict -> assertThat(conflict.claimant().value()).isEqualTo(3));
        alpha.report(3, 33, 3, 8);
        assertThat(alpha.state().leader().conflict()).isNull();
    }

    /**
     * Verifies that repeating a conflicting leader report creates no new revision. A node that keeps claiming
     * leadership must not cause a write with every report.
     */
    @Test
    void l2_aConflict_isRecordedOnce_forEachClaimantAndTerm() {
        alpha.report(1, 11, 2, 7);
        alpha.report(3, 33, 3, 7);
        long recorded = alpha.state().revision();
        alpha.report(3, 33, 3, 7);
        assertThat(alpha.state().revision()).isEqualTo(recorded);

        alpha.report(1, 11, 1, 7);
        assertThat(alpha.state().leader().conflict().claimant().value()).isEqualTo(1);
        alpha.report(1, 11, 2, 8);
        alpha.report(1, 11, 1, 8);
        assertThat(alpha.state().leader().conflict().term()).isEqualTo(8);
    }

    @Test
    void l2_aSecondClaimant_isRefused_evenAfterTheTermsLeaderExpired() {
        alpha.report(1, 11, 2, 7);
        alpha.expire(2);
        assertRejected(alpha.report(3, 33, 3, 7), "won by node 2");
        assertThat(alpha.leader()).isZero();
    }

    @Test
    void l3_whenTheLeadersLeaseExpires_theLeaderIsCleared_andTheTermIsKept() {
        alpha.report(1, 11, 2, 7);
        alpha.expire(2);
        assertThat(alpha.leader()).isZero();
        assertThat(alpha.state().leader().current()).isEmpty();
        assertThat(alpha.state().leader().term()).isEqualTo(7);
    }

    @Test
    void l3_whenTheLeaderRegistersAgain_thereIsNoLeader_untilItReportsItself() {
        alpha.report(1, 11, 2, 7);
        alpha.register(2, 23);
        assertThat(alpha.leader()).isZero();
        assertThat(alpha.report(1, 11, 2, 7).accepted()).isFalse();
        assertThat(alpha.leader()).isZero();
        assertThat(alpha.report(2, 23, 2, 7).accepted()).isTrue();
        assertThat(alpha.leader()).isEqualTo(2);
    }

    @Test
    void l2_l3_afterAWithdrawal_thereIsNoLeader_andTheTermKeepsItsWinner() {
        alpha.report(2, 22, 2, 7);

        alpha.withdraw(2, 22, 7);

        assertThat(alpha.leader()).isZero();
        assertRejected(alpha.report(3, 33, 3, 7), "won by node 2");
        assertRejected(alpha.report(1, 11, 2, 7), "has stepped down");
        assertThat(alpha.report(2, 22, 2, 7).accepted()).isTrue();
    }

    @Test
    void l3_aWithdrawal_ofAnotherSessionOrAnEarlierTerm_changesNothing() {
        NamespaceState before = alpha.report(2, 22, 2, 7).state();

        assertThat(alpha.withdraw(3, 33, 7)).isEqualTo(before);
        assertThat(alpha.withdraw(2, 21, 7)).isEqualTo(before);
        assertThat(alpha.withdraw(2, 22, 6)).isEqualTo(before);
        assertThat(alpha.withdraw(2, 22, 8).leaderNode()).isEmpty();
    }

    @Test
    void l4_aReportWithoutATerm_isAcceptedOnlyBeforeTheFirstReportWithATerm() {
        assertThat(alpha.report(1, 11, 2, 0).accepted()).isTrue();
        assertThat(alpha.leader()).isEqualTo(2);
        alpha.report(1, 11, 3, 1);
        assertThat(alpha.report(1, 11, 2, 0).accepted()).isFalse();
        assertThat(alpha.leader()).isEqualTo(3);
    }

    @Test
    void aRepeatedReport_isAccepted_withoutANewRevision() {
        alpha.report(1, 11, 2, 7);
        long before = alpha.state().revision();
        assertThat(alpha.report(3, 33, 2, 7).accepted()).isTrue();
        assertThat(alpha.state().revision()).isEqualTo(before);
    }

    @Test
    void aReport_fromOrAboutAnUnregisteredNode_fails() {
        assertRejected(alpha.report(9, 99, 1, 7), "node 9 is not registered");
        assertThat(alpha.report(1, 11, 9, 7).message())
                .isEqualTo("leader_id: node 9 is not registered, so it cannot be the leader");
        assertRejected(alpha.report(1, 10, 1, 7), "a different incarnation");
    }
}
