package io.rollcall.server.registry;

import static io.rollcall.server.registry.NodeRole.JOINING;
import static io.rollcall.server.registry.NodeRole.MEMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when an epoch ends under when-empty (B4). Node 1 has created the cluster, and node 2 is waiting. */
class RequestEpochTest {

    private static final Duration TIMEOUT = TestSettings.TIMING.nodeTimeout();

    private SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void formCluster() {
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        alpha.register(1, 11, 0, JOINING);
        alpha.ready(1, 11, 1, true);
        alpha.register(2, 22, 0, JOINING);
    }

    @Test
    void b4_aMemberThatDeregistered_causesNoWait() {
        alpha.suspect(1);
        assertThat(remaining()).isInstanceOf(EpochWait.Lease.class);
        alpha.remove(1, 11);
        assertThat(opens(Duration.ZERO, 0)).isTrue();
        assertThat(opens(TIMEOUT, 0)).as("a repeated request").isFalse();
    }

    @Test
    void b4_afterAnExpiry_theEpochEndsOnlyAfterAWholeTimeout_andAProbeOfTheSameSessions() {
        alpha.expire(1);
        long outdated = probeId();
        alpha.register(1, 12, 1, MEMBER);
        assertThat(opens(TIMEOUT, outdated)).as("the member has returned").isFalse();
        alpha.expire(1);
        alpha.forget(1);

        assertThat(alpha.register(3, 33, 0, JOINING).isBootstrapNode()).isFalse();
        assertThat(toProbe()).containsExactly("10.0.0.1:5000");
        assertThat(opens(TIMEOUT, outdated)).isFalse();
        assertThat(opens(TIMEOUT.minusMillis(1), probeId())).isFalse();
        assertThat(opens(TIMEOUT, probeId())).isTrue();
    }

    @Test
    void b4_aMemberThatHasAcceptedAProbe_endsOnlyWithARefusal() {
        alpha.register(3, 33, 1, MEMBER);
        alpha.expire(1);
        alpha.expire(3);
        alpha.decide(new RecordProbes(NodeId.of(2), Map.of(NodeId.of(1), 11L), Map.of(), alpha.now));
        alpha.forget(1);

        assertThat(Waits.advice(remaining(), alpha).waitingFor()).contains("node 1", "to refuse connections");
        assertThat(opens(TIMEOUT, probeId()))
                .as("a timeout, or a client of the first release")
                .isFalse();
        assertThat(opensAfterRefusalOf(3)).isFalse();
        assertThat(opensAfterRefusalOf(1)).as("node 3 may time out").isTrue();
    }

    @Test
    void b4_aProbe_countsOnlyForItsSession_andOnlyFromAWaitingNode() {
        alpha.expire(1);
        alpha.decide(new RecordProbes(NodeId.of(2), Map.of(NodeId.of(1), 11L), Map.of(), alpha.now));
        alpha.register(1, 12, 1, MEMBER);
        alpha.expire(1);
        alpha.register(4, 44, 0, NodeRole.INELIGIBLE);
        alpha.decide(new RecordProbes(NodeId.of(2), Map.of(NodeId.of(1), 11L), Map.of(), alpha.now));
        alpha.decide(new RecordProbes(NodeId.of(4), Map.of(NodeId.of(1), 12L), Map.of(), alpha.now));

        assertThat(opens(TIMEOUT, probeId())).isTrue();
    }

    private boolean opensAfterRefusalOf(int member) {
        return alpha.decide(new RequestEpoch(
                        NodeId.of(2), 22, TIMEOUT, probeId(), Set.of(NodeId.of(member)), alpha.policy, alpha.now))
                .remaining()
                .isEmpty();
    }

    @Test
    void b4_anExpiredMember_isReplacedByAJoiningSessionOnlyAtItsOwnAddress() {
        alpha.expire(1);
        for (int restart = 0; restart < 2 * EndedSessions.MAX_PER_NODE; restart++) {
            alpha.register(1, 100 + restart, 0, JOINING, at("10.0.1.1", Map.of()));
        }
        assertThat(toProbe()).containsExactly("10.0.0.1:5000");
        assertThat(alpha.state().endedSessions().of(NodeId.of(1)))
                .filteredOn(end -> end.expiredMember() != null)
                .hasSize(1);

        assertThat(alpha.register(1, 12, 0, JOINING).isBootstrapNode()).isTrue();
    }

    @Test
    void b4_anAddressThatAnActiveJoiningNodeHasTakenOver_isNotProbed() {
        alpha.expire(1);
        alpha.register(3, 33, 0, JOINING, at("10.0.0.1", Map.of()));
        alpha.suspect(3);
        assertThat(toProbe()).containsExactly("10.0.0.1:5000");
        alpha.recover(3);
        assertThat(opens(Duration.ZERO, 0)).isFalse();
        assertThat(opens(TIMEOUT, 0)).isTrue();
    }

    @Test
    void b4_aMember_canDeclareAnotherPortToProbe() {
        alpha.register(1, 11, 1, MEMBER, at("fd00::1", Map.of("port.probe", "7900")));
        alpha.expire(1);
        assertThat(toProbe()).containsExactly("[fd00::1]:7900");
    }

    @Test
    void b4_tooManySilentMembersForOneResponse_areProbedInBatches() {
        for (int node = 3; node < 3 + EpochWait.MAX_PROBED; node++) {
            alpha.register(node, node, 1, MEMBER);
            alpha.expire(node);
        }
        alpha.expire(1);
        assertThat(opens(TIMEOUT.minusMillis(1), probeId())).isFalse();
        assertThat(toProbe()).hasSize(EpochWait.MAX_PROBED);

        assertThat(opens(TIMEOUT, probeId())).as("one member remains").isFalse();

        assertThat(toProbe()).hasSize(1);
        assertThat(opens(TIMEOUT.minusMillis(1), probeId())).isFalse();
        assertThat(opens(TIMEOUT, probeId())).isTrue();
    }

    @Test
    void b4_b9_anUnreadyMember_keepsItsEpoch_andIsProbedAfterItExpires() {
        alpha.report(1, 11, 1, 7);

        NamespaceState state = alpha.unready(1, 11, 1);

        assertThat(state.readyNodes()).isEmpty();
        assertThat(state.leaderNode()).isEmpty();
        assertThat(alpha.register(3, 33, 0, JOINING).isBootstrapNode()).isFalse();
        assertThat(remaining()).isInstanceOf(EpochWait.Lease.class);
        alpha.expire(1);
        assertThat(toProbe()).containsExactly("10.0.0.1:5000");
    }

    @Test
    void b4_aRevokedMember_isProbedLikeAnExpiredOne() {
        alpha.decide(new RemoveNode(NodeId.of(1), 0, RemoveNode.Kind.REVOCATION, "", SynchronousNamespace.NOW));

        assertThat(opens(Duration.ZERO, 0)).isFalse();
        assertThat(toProbe()).containsExactly("10.0.0.1:5000");
        assertThat(opens(TIMEOUT, probeId())).isTrue();
    }

    @Test
    void b4_anEpochWithDisks_endsOnlyByAReset() {
        alpha.hasDisk = true;
        alpha.register(3, 33, 0, JOINING);
        assertThat(alpha.state().bootstrap().hasDisks()).as("node 3 only waits").isFalse();
        alpha.ready(3, 33, 1, false);
        alpha.remove(1, 11);
        alpha.remove(3, 33);

        assertThat(alpha.register(4, 44, 0, JOINING).isBootstrapNode()).isFalse();
        assertThat(Waits.advice(remaining(), alpha).waitingFor()).endsWith("the members have disks");
        assertThat(alpha.reset(true, 1).bootstrap()).isEqualTo(Bootstrap.open(2));
    }

    @Test
    void b4_aRegistryThatHasAdoptedTheCluster_waitsForUnknownMembers() {
        alpha = new SynchronousNamespace();
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        alpha.register(2, 21, 1, MEMBER);

        assertThat(alpha.register(2, 22, 0, JOINING).isBootstrapNode()).isFalse();
        assertThat(opens(Duration.ZERO, 0)).isFalse();
        assertThat(opens(TIMEOUT, 0)).isTrue();
    }

    @Test
    void b4_underOnce_aRequestSucceedsOnlyAfterThePolicyHasChanged() {
        alpha.remove(1, 11);
        alpha.policy = BootstrapPolicy.ONCE;
        assertThat(Waits.advice(remaining(), alpha).waitingFor()).contains("the bootstrap policy is once");
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        assertThat(opens(Duration.ZERO, 0)).isTrue();
    }

    private boolean opens(Duration connected, long probeId) {
        long before = alpha.state().bootstrap().epoch();
        return alpha.requestEpoch(2, 22, connected, probeId).state().bootstrap().epoch() > before;
    }

    private EpochWait remaining() {
        return alpha.requestEpoch(2, 22, TIMEOUT, 0).remaining().orElseThrow();
    }

    private long probeId() {
        return Waits.probeId(remaining());
    }

    private List<String> toProbe() {
        return Waits.toProbe(remaining()).stream().map(ExpiredMember::address).toList();
    }

    private static NodeDetails at(String host, Map<String, String> metadata) {
        return new NodeDetails(host, 5000, List.of(), metadata);
    }
}
