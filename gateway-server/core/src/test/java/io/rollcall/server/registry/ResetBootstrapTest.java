package io.rollcall.server.registry;

import static io.rollcall.server.registry.ReportAssertions.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests resetting a namespace's bootstrap state, which lets an operator have the cluster bootstrapped again (B4, B5).
 */
class ResetBootstrapTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void bootstrapCluster() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.report(1, 11, 1, 50);
    }

    @Test
    void b4_whileNodesAreRunning_aResetRequiresForce() {
        assertThatThrownBy(() -> alpha.reset(false, 0))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.NODES_RUNNING))
                .hasMessage("2 nodes are still running. Stop them, or reset with force.");
        assertThat(alpha.state().bootstrap().epoch()).isEqualTo(1);
        alpha.remove(1, 11);
        alpha.expire(2);
        assertThat(alpha.reset(false, 0).bootstrap().epoch()).isEqualTo(2);
    }

    @Test
    void b5_afterAReset_theFirstRegistrationBootstraps_inTheNextEpoch() {
        alpha.reset(true, 1);
        RegisterNode.Registration first = alpha.register(2, 23);
        assertThat(first.isBootstrapNode()).isTrue();
        assertThat(first.state().bootstrap().epoch()).isEqualTo(2);
        assertThat(alpha.register(1, 12).isBootstrapNode()).isFalse();
    }

    @Test
    void b5_sessionsOfTheOldEpoch_stayLive_butCannotAffectTheNewCluster() {
        alpha.reset(true, 1);
        assertThat(alpha.state().live(SynchronousNamespace.session(1, 11))).isPresent();
        assertRejected(alpha.report(1, 11, 1, 51), "registered in an earlier epoch");
        assertThat(alpha.leader()).isZero();
        assertThat(alpha.register(2, 23).isBootstrapNode()).isTrue();
        assertRejected(alpha.report(2, 23, 1, 1), "registered in an earlier epoch");
        assertRejected(alpha.report(1, 11, 2, 1), "registered in an earlier epoch");
    }

    /** The reply has the new epoch, so the client would never register again. */
    @Test
    void b5_aRegistrationThatIsRepeatedAfterAReset_countsInTheNewEpoch() {
        alpha.reset(true, 1);
        assertThat(alpha.register(1, 11).isBootstrapNode()).isTrue();
        assertThat(alpha.report(1, 11, 1, 1).accepted()).isTrue();
    }

    @Test
    void termsStartOver_afterAReset() {
        alpha.reset(true, 1);
        alpha.register(2, 23);
        assertThat(alpha.report(2, 23, 2, 1).accepted()).isTrue();
        assertThat(alpha.state().leader().term()).isEqualTo(1);
    }

    @Test
    void aMemberOfTheOldEpoch_neitherGetsNorBlocksTheNewGrant() {
        alpha.reset(true, 1);
        assertThatThrownBy(() -> alpha.register(1, 12, 1)).hasMessageContaining("epoch 1 has ended");
        assertThat(alpha.state().bootstrap().isOpen()).isTrue();
        assertThat(alpha.register(2, 23).isBootstrapNode()).isTrue();
    }

    @Test
    void aReset_endsLegacySessions_soThatTheirClientsRegisterAgain() {
        alpha.register(3, 0);
        alpha.reset(true, 0);
        assertThat(alpha.state().node(NodeId.of(3))).isEmpty();
        assertThat(alpha.state().endedSessions().of(NodeId.of(3), 0)).contains(SessionEnd.Reason.RESET);
        assertThat(alpha.register(3, 0).isBootstrapNode()).isTrue();
    }

    @Test
    void aRepeatedCall_doesNotResetTwice() {
        alpha.reset(true, 1);
        assertThatThrownBy(() -> alpha.reset(true, 1))
                .hasMessage("epoch: 1 (expected: 2, the namespace's current epoch)");
    }

    @Test
    void l1_l2_l4_clearingTheLeader_admitsAnyReport_andKeepsTheCluster() {
        alpha.report(2, 22, 2, 50);
        NamespaceState before = alpha.state();
        assertThat(before.leader().conflict()).isNotNull();
        assertThat(alpha.report(2, 22, 2, 0).message()).startsWith("term: none (expected: > 50");

        NamespaceState after = alpha.decide(new ClearLeader("wrong term", Instant.EPOCH));

        assertThat(after.leader()).isEqualTo(LeaderRegister.empty(Instant.EPOCH));
        assertThat(after.bootstrap()).isEqualTo(before.bootstrap());
        assertThat(after.nodes()).isSameAs(before.nodes());
        assertThat(alpha.decide(new ClearLeader("again", Instant.MAX))).isSameAs(after);
        assertThat(alpha.report(2, 22, 2, 0).accepted()).isTrue();
        assertThat(alpha.report(2, 22, 2, 50).accepted()).isTrue();
    }
}
