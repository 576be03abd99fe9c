package io.rollcall.server.registry;

import static io.rollcall.server.registry.NodeRole.INELIGIBLE;
import static io.rollcall.server.registry.NodeRole.JOINING;
import static io.rollcall.server.registry.NodeRole.JOINING_INELIGIBLE;
import static io.rollcall.server.registry.NodeRole.MEMBER;
import static io.rollcall.server.registry.ReportAssertions.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the ready step (B3), when-empty (B4), epoch fencing (B7) and nodes that are not leader-eligible (B8). */
class ReadyStepTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @Test
    void b3_aJoiningHolder_isConfirmedOnlyByItsOwnReadyReport() {
        assertThat(alpha.register(1, 11, 0, JOINING).isBootstrapNode()).isTrue();
        alpha.register(2, 22, 0, JOINING);
        alpha.register(3, 33, 0, MEMBER);
        assertRejected(alpha.report(1, 11, 1, 1), "node 1 is not ready, so");
        assertRejected(alpha.report(3, 33, 3, 1), "node 3 is not ready, so");
        assertRefused(Refusal.BOOTSTRAP_PENDING, () -> alpha.ready(2, 22, 1, false));
        assertThat(bootstrap().confirmed()).isFalse();
        assertThat(readyNodes()).isEmpty();

        NamespaceState confirmed = alpha.ready(1, 11, 1, true);
        assertThat(bootstrap().confirmed()).isTrue();
        assertThat(readyNodes()).containsExactly(1, 3);
        assertThat(alpha.ready(1, 11, 1, true)).as("a repeated report").isEqualTo(confirmed);
        assertThat(alpha.register(1, 11, 0, JOINING).state())
                .as("a delayed registration")
                .isEqualTo(confirmed);
    }

    @Test
    void b3_b5_whenAJoiningHolderExpires_aWaitingNodeGetsTheGrant_inTheNextEpoch() {
        alpha.register(1, 11, 0, JOINING);
        alpha.register(2, 22, 0, JOINING);
        alpha.expire(1);
        assertThat(bootstrap()).isEqualTo(Bootstrap.open(2));
        assertThat(alpha.register(2, 22, 0, JOINING).isBootstrapNode()).isTrue();
        assertRefused(Refusal.SESSION_ENDED, () -> alpha.ready(1, 11, 1, true));
        alpha.register(1, 12, 0, JOINING);
        assertRefused(Refusal.EPOCH_ENDED, () -> alpha.ready(1, 12, 1, true));
    }

    @Test
    void b3_aBootstrapNodeWhoseAcknowledgmentWasLost_keepsItsClusterAfterARestart() {
        formCluster();
        assertThat(alpha.register(1, 12, 0, JOINING).isBootstrapNode()).isFalse();
        alpha.ready(1, 12, 1, true);
        assertThat(readyNodes()).containsExactly(1);
    }

    @Test
    void b4_whenTheLastMemberRestarts_itBootstrapsAgain_onlyUnderWhenEmpty() {
        formCluster();
        assertThat(alpha.register(1, 12, 0, JOINING).isBootstrapNode()).isFalse();
        alpha.ready(1, 12, 1, false);
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        assertThat(alpha.register(1, 13, 0, JOINING).isBootstrapNode()).isTrue();
        assertThat(bootstrap().epoch()).isEqualTo(2);
    }

    @Test
    void b7_aMemberOfAnEndedEpoch_isRefused_andNotListed() {
        formCluster();
        alpha.reset(true, 1);
        assertRefused(Refusal.EPOCH_ENDED, () -> alpha.register(2, 22, 1, MEMBER));
        assertThat(alpha.state().node(NodeId.of(2))).isEmpty();
    }

    @Test
    void b7_aMemberOfAnEndedEpoch_isNotReady_althoughItHoldsALease() {
        formCluster();
        alpha.register(2, 22, 0, INELIGIBLE);
        alpha.reset(true, 1);
        assertThat(readyNodes()).containsExactly(2);
        alpha.register(3, 33, 0, JOINING);
        alpha.ready(3, 33, 2, true);
        assertThat(readyNodes()).containsExactly(2, 3);
    }

    @Test
    void b7_aReturningMember_voidsAGrantOfTheSameEpoch() {
        alpha.register(1, 11, 0, JOINING);
        alpha.register(2, 22, 1, MEMBER);
        assertThat(bootstrap()).isEqualTo(Bootstrap.open(1).adopted(1, null));
        assertThat(alpha.state().endedSessions().of(NodeId.of(1), 11)).hasValue(SessionEnd.Reason.RESET);
        alpha.register(1, 12, 0, JOINING);
        assertRefused(Refusal.EPOCH_ENDED, () -> alpha.ready(1, 12, 1, true));
        alpha.ready(1, 12, 1, false);
        assertThat(readyNodes()).containsExactly(1, 2);
    }

    @Test
    void b8_anIneligibleNode_takesNoPartInTheBootstrap_andNeverLeads() {
        assertThat(alpha.register(1, 11, 0, INELIGIBLE).isBootstrapNode()).isFalse();
        alpha.register(2, 22, 0, MEMBER);
        alpha.register(3, 33, 0, INELIGIBLE);
        assertRejected(alpha.report(1, 11, 2, 1), "node 1 is not leader-eligible");
        assertRejected(alpha.report(2, 22, 1, 1), "node 1 is not leader-eligible");
        assertThat(bootstrap().confirmed()).isFalse();
        alpha.register(4, 44, 0, JOINING);
        alpha.expire(2);
        assertThat(alpha.state().isClusterGone()).isTrue();
    }

    @Test
    void b8_anIneligibleNodeThatReturnsToALostRegistry_waitsForAMember() {
        alpha.register(1, 11, 3, JOINING_INELIGIBLE);
        assertRefused(Refusal.BOOTSTRAP_PENDING, () -> alpha.ready(1, 11, 3, false));
        alpha.register(2, 22, 3, MEMBER);
        assertRefused(Refusal.BOOTSTRAP_PENDING, () -> alpha.ready(1, 11, 3, false));
        alpha.register(1, 12, 3, JOINING_INELIGIBLE);
        alpha.ready(1, 12, 3, false);
        assertThat(readyNodes()).containsExactly(1, 2);
    }

    private void formCluster() {
        alpha.register(1, 11, 0, JOINING);
        alpha.ready(1, 11, 1, true);
    }

    private Bootstrap bootstrap() {
        return alpha.state().bootstrap();
    }

    private List<Integer> readyNodes() {
        return alpha.state().readyNodes().map(node -> node.id().value()).toList();
    }

    private static void assertRefused(Refusal expected, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(expected));
    }
}
