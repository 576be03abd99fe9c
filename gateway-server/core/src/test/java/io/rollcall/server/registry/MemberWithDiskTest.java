package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests exclusive sessions (S3) and an operator's recovery (S4). Node 1 has created the cluster of epoch 1. */
class MemberWithDiskTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void formCluster() {
        alpha.hasDisk = true;
        alpha.isExclusive = true;
        alpha.register(1, 11, 0, NodeRole.JOINING);
        alpha.ready(1, 11, 1, true);
    }

    @Test
    void s3_anActiveSession_isNeverReplaced_butASuspectedOrOutdatedOneIs() {
        assertRefused(Refusal.NODE_ID_IN_USE, () -> alpha.register(1, 12, 1));
        assertThat(alpha.register(1, 11, 1).isNew()).as("a retry").isFalse();

        alpha.suspect(1);
        assertThat(alpha.register(1, 12, 1).isNew()).isTrue();
        assertRefused(Refusal.NODE_ID_IN_USE, () -> alpha.register(1, 13, 1));

        alpha.reset(true, 1);
        assertRefused(Refusal.EPOCH_ENDED, () -> alpha.register(1, 13, 1));
        assertThat(alpha.register(1, 13, 0).isNew()).isTrue();
    }

    @Test
    void s4_onlyOneRecoverySucceeds_andNeitherEmptyNorOlderNodesFormACluster() {
        for (int member = 2; member <= 3; member++) {
            alpha.register(member, 10, 1);
            alpha.remove(member, 10);
        }
        alpha.report(1, 11, 1, 7);
        assertRefused(Refusal.NODES_RUNNING, () -> recover(2, 1, 1));
        alpha.unready(1, 11, 1);

        assertThat(recover(2, 1, 1)).isEqualTo(2);
        assertThat(recover(2, 1, 1)).as("a retry").isEqualTo(2);

        assertThat(alpha.state().leader().term()).isZero();
        assertRefused(Refusal.EPOCH_MISMATCH, () -> recover(3, 1, 1));
        assertRefused(Refusal.EPOCH_MISMATCH, () -> recover(3, 0, 0));
        assertRefused(Refusal.EPOCH_ENDED, () -> alpha.register(3, 31, 1));
        assertThat(alpha.register(4, 41, 0, NodeRole.JOINING).isBootstrapNode()).isFalse();
        assertThat(recover(3, 1, 2)).as("an explicit epoch").isEqualTo(3);
    }

    @Test
    void s4_aRecovery_voidsAnUnconfirmedGrant_andExceedsTheEpochsThatARestoreHasLost() {
        alpha.reset(true, 1);
        alpha.register(2, 21, 0, NodeRole.JOINING);

        assertRefused(Refusal.BAD_FIELD, () -> recover(1, Long.MAX_VALUE, 1));
        assertThat(recover(1, 5, 5)).isEqualTo(6);

        assertRefused(Refusal.EPOCH_ENDED, () -> alpha.ready(2, 21, 2, true));
    }

    @Test
    void s4_waitingNodes_getNoAdviceToReset() {
        alpha.expire(1);

        EpochWait wait = EpochWait.in(alpha.state(), BootstrapPolicy.ONCE).orElseThrow();

        assertThat(Waits.advice(wait, alpha).remedy())
                .contains("volume recover")
                .doesNotContain("reset");
    }

    private long recover(int node, long memberOfEpoch, long endedEpoch) {
        return alpha.decide(
                        new RecoverCluster(NodeId.of(node), 99, memberOfEpoch, endedEpoch, SynchronousNamespace.NOW))
                .bootstrap()
                .epoch();
    }

    private static void assertRefused(Refusal expected, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(expected));
    }
}
