package io.rollcall.server.registry;

import static io.rollcall.server.registry.NodeRole.JOINING;
import static io.rollcall.server.registry.NodeRole.MEMBER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.advice.ClusterIssues;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each epoch belongs to one run (B10). A null name stands for the unnamed run. */
class RunsTest {
    private final SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void allowRuns() {
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # current run, the node's run, role, member of epoch, disk, result
            a, a, JOINING,            0, false, ready
            a, b, JOINING,            0, false, waits
            a,  , JOINING,            0, false, waits
             , b, JOINING,            0, false, waits
            a, a, MEMBER,             1, false, ready
            a, b, MEMBER,             1, false, EPOCH_ENDED
            a,  , UNREADY,            1, false, EPOCH_ENDED
             ,  , MEMBER,             0, false, ready
            a,  , MEMBER,             0, false, RUN_CONFLICT
             ,  , JOINING,            0, true,  ready
            a,  , JOINING,            0, true,  RUN_CONFLICT
            a,  , INELIGIBLE,         0, false, ready
            a, a, JOINING_INELIGIBLE, 0, false, ready
            a, b, JOINING_INELIGIBLE, 0, false, waits
            """)
    void b10_duringARun_aRegistrationJoins_waits_orIsRefused(
            String current, String run, NodeRole role, long memberOfEpoch, boolean hasDisk, String result) {
        startRun(current);
        alpha.hasDisk = hasDisk;

        if (result.equals("ready")) {
            register(2, 22, memberOfEpoch, role, run);
            assertThat(alpha.ready(2, 22, 1, false).readyNodes()).hasSize(2);
        } else if (result.equals("waits")) {
            assertThat(register(2, 22, memberOfEpoch, role, run).isBootstrapNode())
                    .isFalse();
            assertRefused("EPOCH_ENDED", () -> alpha.ready(2, 22, 1, false));
            assertThat(health().node(2).orElseThrow().reason().code()).isEqualTo("waiting_for_another_run");
        } else {
            assertRefused(result, () -> register(2, 22, memberOfEpoch, role, run));
        }
        assertThat(health().health()).isEqualTo(Health.HEALTHY);
        assertThat(issuesADayLater()).isEmpty();
    }

    @Test
    void underOnce_aNewNameIsRefused_butARunningMemberContinues() {
        startRun("a");
        alpha.policy = BootstrapPolicy.ONCE;
        assertRefused("RUN_CONFLICT", () -> register(2, 22, 0, JOINING, "a"));
        alpha.expire(1);
        assertThat(register(1, 12, 1, MEMBER, "a").state().readyNodes()).hasSize(1);
    }

    @Test
    void besideMembersWithDisks_aNameIsRefused() {
        alpha.hasDisk = true;
        startRun(null);
        alpha.hasDisk = false;
        assertRefused("RUN_CONFLICT", () -> register(2, 22, 0, JOINING, "a"));
    }

    @Test
    void b10_aSession_cannotChangeItsRun() {
        startRun("a");
        assertRefused("BAD_FIELD", () -> register(1, 11, 1, MEMBER, "b"));
    }

    @Test
    void b7_b10_aRegistry_adoptsTheRunWithTheEpoch() {
        register(2, 22, 0, JOINING, "b");
        assertThat(register(1, 11, 4, MEMBER, "a").state().bootstrap())
                .isEqualTo(Bootstrap.open(1).adopted(4, "a"));
    }

    @Test
    void aLateNode_repeatsAFinishedRun() {
        startRun("a");
        alpha.remove(1, 11);
        assertThat(register(2, 22, 0, JOINING, "a").isBootstrapNode()).isTrue();
    }

    @Test
    void aNodeThatWaitsForAnotherRun_isAFault_onlyOnceItHasFailed() {
        startRun("a");
        register(2, 22, 0, JOINING, "b");
        assertThat(health().health()).isEqualTo(Health.HEALTHY);

        alpha.expire(2);
        assertThat(health().health()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void b4_b10_theNextRun_waitsForAnExpiredMember_andTheIssueNamesIt() {
        startRun("a");
        register(2, 21, 1, MEMBER, "a");
        alpha.expire(1);
        alpha.now = alpha.now.plusSeconds(1);
        alpha.remove(2, 21);

        assertThat(register(2, 22, 0, JOINING, "b").isBootstrapNode()).isFalse();
        assertThat(health().health()).isEqualTo(Health.DOWN);
        assertThat(issuesADayLater()).singleElement().asString().contains("last served as node 1");

        Duration timeout = TestSettings.TIMING.nodeTimeout();
        long probeId =
                Waits.probeId(alpha.requestEpoch(2, 22, timeout, 0).remaining().orElseThrow());
        alpha.requestEpoch(2, 22, timeout, probeId);
        assertThat(register(2, 23, 0, JOINING, "b").state().bootstrap().run()).isEqualTo("b");
    }

    private void startRun(String run) {
        register(1, 11, 0, JOINING, run);
        alpha.ready(1, 11, 1, true);
    }

    private RegisterNode.Registration register(
            int node, long incarnation, long memberOfEpoch, NodeRole role, String run) {
        NodeDetails details = new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of()).inRun(run);
        return alpha.register(node, incarnation, memberOfEpoch, role, details);
    }

    private ClusterHealth health() {
        return new ClusterHealth(alpha.state(), true, alpha.now);
    }

    private List<Issue> issuesADayLater() {
        return new ClusterIssues(
                        new NamespaceName("alpha"),
                        health(),
                        alpha.policy,
                        _ -> alpha.now,
                        alpha.now.plus(Duration.ofDays(1)))
                .find(Set.of());
    }

    private static void assertRefused(String reason, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        e -> assertThat(e.refusal().name()).isEqualTo(reason));
    }
}
