package io.rollcall.server.admin.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.backend.AttentionRules.Refused;
import io.rollcall.server.admin.view.Issue;
import io.rollcall.server.admin.view.Severity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.StoreHealth;
import io.rollcall.server.registry.SynchronousNamespace;
import io.rollcall.server.registry.liveness.MassFailure;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AttentionRulesTest {
    private static final Instant NOW = Instant.parse("2026-11-01T12:00:00Z");

    @Test
    void t5_aMassFailure_isShownWithConsequenceAndRemedy() {
        assertThat(AttentionRules.of(
                        NamespaceState.empty(NOW),
                        Optional.empty(),
                        Optional.of(new MassFailure(NOW, 12, 40, 9)),
                        Optional.empty(),
                        List.of(),
                        Map.of()))
                .singleElement()
                .satisfies(attention -> {
                    assertThat(attention.severity()).isEqualTo(Severity.PROBLEM);
                    assertThat(attention.summary())
                            .isEqualTo("12 of 40 nodes stopped sending heartbeats at the same time");
                    assertThat(attention.since()).isEqualTo(NOW);
                    assertThat(attention.toString())
                            .contains("9 of them have exceeded node-timeout")
                            .contains("check the network");
                });
    }

    @Test
    void d3_anUnwritableStore_isShownWithARemedy() {
        StoreHealth.Failure full = new StoreHealth.Failure(NOW, "the disk is full; free up space");
        assertThat(AttentionRules.of(
                        NamespaceState.empty(NOW),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(full),
                        List.of(),
                        Map.of()))
                .singleElement()
                .satisfies(attention -> {
                    assertThat(attention.summary()).isEqualTo("changes cannot be stored");
                    assertThat(attention.since()).isEqualTo(NOW);
                    assertThat(attention.toString()).contains("free up space");
                });
    }

    @Test
    void t5_theAdviceForAMassFailure_followsTheCauseOfMostFailures() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        IntStream.rangeClosed(1, 6).forEach(node -> alpha.register(node, node));
        Optional<MassFailure> failure = Optional.of(new MassFailure(NOW, 6, 6, 0));
        assertThat(remedy(alpha, failure)).startsWith("first check the network");
        assertThat(remedy(alpha, failure, 2)).startsWith("first check the network");
        assertThat(remedy(alpha, failure, 2, 3, 4, 5))
                .contains("credentials of 4 nodes", "node 2 (TOKEN_EXPIRED): renew the token")
                .doesNotContain("network");
    }

    @Test
    void theAdviceForFailedNodes_coversEachCause() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        IntStream.rangeClosed(1, 3).forEach(node -> alpha.register(node, node));
        alpha.report(1, 1, 1, 1);
        alpha.expire(2);
        alpha.expire(3);
        assertThat(remedy(alpha, Optional.empty(), 1)).startsWith("restart the failed nodes only if they have stopped");
        assertThat(remedy(alpha, Optional.empty(), 2)).contains("node 2 (TOKEN_EXPIRED)", "restart the other");
        assertThat(remedy(alpha, Optional.empty(), 2, 3))
                .contains("credentials of 2 nodes")
                .doesNotContain("restart");
    }

    /** Returns the remedy for the namespace's only issue, after the gateway has refused the given nodes' tokens. */
    private static String remedy(SynchronousNamespace namespace, Optional<MassFailure> failure, int... lockedOut) {
        Map<Integer, Refused> lockouts = new TreeMap<>();
        IntStream.of(lockedOut).forEach(node -> lockouts.put(node, expiredToken(node)));
        List<Issue> issues =
                AttentionRules.of(namespace.state(), Optional.empty(), failure, Optional.empty(), List.of(), lockouts);
        assertThat(issues).hasSize(1);
        return issues.get(0).remedy();
    }

    private static Refused expiredToken(int node) {
        return new Refused(node, "TOKEN_EXPIRED", "renew the token", Optional.of("token expired"));
    }

    @Test
    void aClusterWithoutLeaders_needsNoAttention_afterItsBootstrapNodeIsGone() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.expire(1);
        assertThat(shown(alpha)).containsExactly("1 node failed");
        alpha.forget(1);
        assertThat(shown(alpha)).isEmpty();
    }

    @Test
    void suspectedNodes_areShown_unlessAMassFailureCoversThem() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        IntStream.rangeClosed(1, 21).forEach(node -> alpha.register(node, node));
        alpha.suspect(1);
        assertThat(shown(alpha)).containsExactly("1 node is suspected");
        assertThat(remedy(alpha, Optional.empty(), 1)).contains("node 1 (TOKEN_EXPIRED)");

        IntStream.rangeClosed(2, 21).forEach(alpha::suspect);
        assertThat(shown(alpha)).containsExactly("21 of 21 nodes are suspected");
        assertThat(remedy(alpha, Optional.of(new MassFailure(NOW, 21, 21, 0)))).contains("check the network");

        IntStream.rangeClosed(1, 21).forEach(alpha::recover);
        assertThat(shown(alpha)).isEmpty();
    }

    @Test
    void b3_aWaitForASuspectedBootstrapNode_namesTheNode_theTimeLeft_andTheCommand() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.registerAs(NodeRole.JOINING, 1, 0);
        alpha.registerAs(NodeRole.JOINING, 2, 0);
        assertThat(shown(alpha)).isEmpty();

        alpha.suspect(1);

        assertWaitOfNodeTwo(alpha, 3, "node 1 to bootstrap", "expires in 3 s", "'rollcall node evict alpha 1'");
    }

    @Test
    void b4_eachWaitForAMember_namesTheNode_theTimeLeft_andTheCommand() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.register(1, 11);
        alpha.registerAs(NodeRole.JOINING, 2, 0);
        assertThat(shown(alpha, BootstrapPolicy.WHEN_EMPTY)).isEmpty();

        alpha.suspect(1);
        assertWaitOfNodeTwo(alpha, 3, "node 1", "expires in 3 s", "'rollcall node evict alpha 1'");
        alpha.expire(1);
        assertWaitOfNodeTwo(alpha, 2, "node 1 to reconnect", "starts in 2 s", "'rollcall cluster reset alpha --force");
        alpha.forget(1);
        assertWaitOfNodeTwo(alpha, -60, "node 1 to reconnect", "starts only if no expired member accepts");
    }

    private static void assertWaitOfNodeTwo(SynchronousNamespace namespace, int secondsLeft, String... expected) {
        ReadinessRules rules = rules(namespace, BootstrapPolicy.WHEN_EMPTY, secondsLeft);
        String advice = rules.of(namespace.state().node(NodeId.of(2)).orElseThrow())
                .waiting()
                .orElseThrow()
                .advice();
        assertThat(advice).contains(expected).doesNotContain("when-empty");
        assertThat(rules.stalledJoin().toString()).contains(expected);
    }

    /** No node has sent a heartbeat since node 2 registered, and that node's timeout has the given time left. */
    private static ReadinessRules rules(SynchronousNamespace namespace, BootstrapPolicy policy, int secondsLeft) {
        Instant start = namespace.state().node(NodeId.of(2)).orElseThrow().joinedAt();
        return new ReadinessRules(
                new NamespaceName("alpha"),
                namespace.state(),
                policy,
                node -> start,
                start.plus(namespace.timing.nodeTimeout()).minusSeconds(secondsLeft));
    }

    @Test
    void l2_aSecondClaimantOfATerm_isShown() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.report(1, 11, 1, 7);
        alpha.report(2, 22, 2, 7);
        assertThat(shown(alpha)).containsExactly("node 2 was reported as a second leader of term 7");
    }

    @Test
    void l3_aTermWithoutALeader_isShown() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.register(1, 11);
        alpha.register(2, 22);
        alpha.report(1, 11, 1, 7);
        alpha.expire(1);
        assertThat(shown(alpha)).containsExactly("the cluster has had no leader since term 7", "1 node failed");
    }

    @Test
    void b4_aClusterThatIsGone_needsAttention_onlyIfANodeWaits() {
        SynchronousNamespace alpha = new SynchronousNamespace();
        alpha.register(1, 11);
        alpha.report(1, 11, 1, 7);
        alpha.registerAs(NodeRole.INELIGIBLE, 2, 0);
        alpha.expire(1);
        alpha.forget(1);
        assertThat(shown(alpha))
                .as("a node that is not leader-eligible needs no leader")
                .isEmpty();

        alpha.registerAs(NodeRole.JOINING, 3, 0);
        assertThat(shown(alpha)).singleElement().asString().contains("node 1", "no time limit", "policy is once");
    }

    private static List<String> shown(SynchronousNamespace namespace) {
        return shown(namespace, BootstrapPolicy.ONCE);
    }

    private static List<String> shown(SynchronousNamespace namespace, BootstrapPolicy policy) {
        return AttentionRules.of(
                        namespace.state(),
                        rules(namespace, policy, 0).stalledJoin(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        Map.of())
                .stream()
                .map(Issue::summary)
                .toList();
    }

    @Test
    void anEmptyNamespace_needsNoAttention() {
        assertThat(AttentionRules.of(
                        NamespaceState.empty(NOW),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        List.of(),
                        Map.of()))
                .isEmpty();
    }
}
