package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests which node bootstraps the cluster (B1, B3, B4 and B6). The commands run synchronously, without a store or a
 * writer thread.
 */
class BootstrapTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @Test
    void b1_onlyTheFirstNode_bootstraps() {
        assertThat(alpha.register(1, 11).isBootstrapNode()).isTrue();
        assertThat(alpha.register(2, 22).isBootstrapNode()).isFalse();
        assertThat(alpha.register(3, 33).isBootstrapNode()).isFalse();
        assertThat(alpha.state().bootstrap().bootstrapNode()).isEqualTo(SynchronousNamespace.session(1, 11));
    }

    @Test
    void b1_aRetryByTheBootstrapNode_getsTheSameReply_evenAfterConfirmation() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        RegisterNode.Registration retry = alpha.register(1, 11);
        assertThat(retry.isBootstrapNode()).isTrue();
        assertThat(retry.isNew()).isFalse();
    }

    @Test
    void bootstrap_isInitiatedByAGrant_andClearedByAReset() {
        assertThat(alpha.state().bootstrap().isInitiated()).isFalse();
        alpha.register(1, 11);
        assertThat(alpha.state().bootstrap().isInitiated()).isTrue();
        alpha.reset(true, 1);
        assertThat(alpha.state().bootstrap().isInitiated()).isFalse();
    }

    @Test
    void b3_theHolderInANewIncarnation_getsTheGrantAgain_inTheNextEpoch() {
        alpha.register(1, 11);
        assertThat(alpha.register(1, 12).isBootstrapNode()).isTrue();
        assertThat(alpha.state().bootstrap().epoch()).isEqualTo(2);
    }

    @Test
    void b3_afterTheHolderExpires_theNextNodeBootstraps_inTheNextEpoch() {
        alpha.register(1, 11);
        alpha.expire(1);
        assertThat(alpha.register(2, 22).isBootstrapNode()).isTrue();
        assertThat(alpha.state().bootstrap().epoch()).isEqualTo(2);
    }

    @Test
    void b3_afterTheHolderLeaves_theNextNodeBootstraps() {
        alpha.register(1, 11);
        alpha.remove(1, 11);
        assertThat(alpha.register(2, 22).isBootstrapNode()).isTrue();
    }

    @Test
    void b3_anotherNodesRegistration_confirmsTheGrant() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        assertThat(alpha.state().bootstrap().confirmed()).isTrue();
        assertThat(alpha.register(1, 12).isBootstrapNode()).isFalse();
    }

    @Test
    void b3_anAcceptedLeaderReport_confirmsTheGrant() {
        alpha.register(1, 11);
        assertThat(alpha.state().bootstrap().confirmed()).isFalse();
        alpha.report(1, 11, 1, 1);
        assertThat(alpha.state().bootstrap().confirmed()).isTrue();
    }

    @Test
    void b4_afterConfirmation_noNodeBootstrapsAgain_evenIfAllNodesAreGone() {
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.remove(1, 11);
        alpha.expire(2);
        assertThat(alpha.register(3, 33).isBootstrapNode()).isFalse();
        assertThat(alpha.register(1, 12).isBootstrapNode()).isFalse();
        assertThat(alpha.state().bootstrap().epoch()).isEqualTo(1);
    }

    @Test
    void b6_theBootstrapNode_isLeaderImmediately_withoutConfirmingTheGrant() {
        alpha.register(1, 11);
        assertThat(alpha.leader()).isEqualTo(1);
        assertThat(alpha.state().bootstrap().confirmed()).isFalse();
    }

    @Test
    void aMemberOfAnExistingCluster_neverBootstraps_andAnEmptyRegistryAdoptsItsEpoch() {
        assertThat(alpha.register(1, 11, 4).isBootstrapNode()).isFalse();
        assertThat(alpha.register(2, 22).isBootstrapNode()).isFalse();
        assertThat(alpha.state().bootstrap().epoch()).isEqualTo(4);
    }

    @Test
    void aLegacyClientThatRegistersAgain_keepsItsImplicitSession() {
        assertThat(alpha.register(1, 0).isBootstrapNode()).isTrue();
        RegisterNode.Registration again = alpha.register(1, 0);
        assertThat(again.isNew()).isFalse();
        assertThat(again.isBootstrapNode()).isTrue();
        assertThat(alpha.state().bootstrap().epoch()).isEqualTo(1);
    }
}
