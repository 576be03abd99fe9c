package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.advice.ClusterIssues;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.FlappingNode;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.registry.health.NodeHealth;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a new ephemeral node, or a new cluster, clears the failure of an earlier ephemeral node (H4). */
class SuccessorsTest extends HealthHistory {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            memory 1, exit 1                                                     | empty 0/0
            memory 1, throw 1                                                    | down 0/1
            ratis 3, exit 3                                                      | degraded 2/3
            memory 3, throw 3, join 4                                            | degraded 2/4
            memory 3, throw 3, join 4, ready 4                                   | healthy 3/3
            memory 3, throw 3, join 4, ready 4, exit 1 2 4                       | empty 0/0
            memory 3, throw 2 3, join 4, ready 4 4                               | degraded 2/3
            memory 3, throw 2 3, join 4, ready 4, unready 4, ready 4             | degraded 2/3
            memory 3, throw 2 3, join 2, ready 2                                 | degraded 2/3
            memory 3, join 4, ready 4, throw 3                                   | degraded 3/4
            memory 3, throw 3, service 4                                         | degraded 3/4
            memory 3, throw 3, role 1, join 4, ready 4                           | degraded 3/4
            service 1, suspect 1, service 2                                      | healthy 1/1
            service 1, suspect 1, service 2, expire 1                            | healthy 1/1
            service 1, disconnect 1, service 2                                   | healthy 1/1
            service 1, suspect 1, service 2, recover 1                           | healthy 2/2
            service 1, suspect 1, service 2, recover 1, suspect 1                | degraded 1/2
            service 1 2, crash 1, expire 2, service 2                            | degraded 1/2
            ratis 3, expire 3, join 4, ready 4                                   | degraded 3/4
            memory 3, lead 1, expire 3, withdraw 1, join 4, ready 4              | degraded 3/4
            memory 3, lead 1, throw 3, join 4, ready 4, exit 1 2 4               | empty 0/0
            memory 3, throw 1 2 3, join 4, request 4, join 4                     | degraded 0/4
            memory 3, throw 1 2 3, join 4, request 4, join 4, ready 4            | healthy 1/1
            run 1, memory 2, throw 1 2, join 4, request 4, join 4, ready 4       | degraded 1/2
            run 1, memory 1, throw 1, join 4, request 4, join 4, ready 4         | healthy 1/1
            run 1, memory 1, throw 1, run 2, join 4, request 4, join 4, ready 4  | degraded 1/2
            memory 2, join 3, throw 2, ready 3                                   | degraded 2/3
            memory 1, join 2 3, throw 2, ready 3                                 | degraded 2/3
            memory 2, join 3, suspect 2, ready 3                                 | degraded 2/3
            memory 2, join 3, expire 2, ready 3                                  | degraded 2/3
            memory 2, join 3, disconnect 2, ready 3, suspect 2                   | degraded 2/3
            memory 2, unready 2, join 3, throw 2, ready 3                        | degraded 2/3
            memory 2, disconnect 2, join 3, suspect 2, ready 3                   | healthy 2/2
            memory 2, suspect 2, join 3, expire 2, ready 3                       | healthy 2/2
            join 1 2 3, throw 1, join 2 3, ready 2 3                             | degraded 2/3
            join 1 2 3, throw 1, join 2 3, ready 2 3, join 4, ready 4            | healthy 3/3
            memory 1, join 2, throw 1, request 2, join 2, ready 2                | degraded 1/2
            memory 1, join 2, expire 1, request 2, join 2, ready 2               | degraded 1/2
            memory 1, join 2, expire 1, request 2, join 2, ready 2, wait 120     | healthy 1/1
            """)
    void h4_aSuccessor_countsAsTheReturnOfOneFailedNode(String history, String expected) {
        machine = new Machine(true, true, Optional.empty());
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;

        ClusterHealth cluster = play(history);

        assertThat(cluster.health().label() + " " + cluster.ready() + "/" + cluster.expected())
                .isEqualTo(expected);
    }

    /** In each history, node 1 or the service 9 has failed in epoch 1, before the run of epoch 2 finished. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            run 1, memory 1, throw 1                         | false | empty 0/0
            run 1, memory 1, throw 1                         | true  | empty 0/0
            run 1, memory 1, expire 1                        | false | empty 0/0
            memory 1, throw 1                                | false | empty 0/0
            run 1, memory 1, join 2, suspect 2, throw 1      | false | empty 0/0
            run 1, memory 1, service 9, throw 9, exit 1      | false | empty 0/0
            service 9, throw 9, run 1, memory 1, exit 1      | false | degraded 0/1
            """)
    void h4_aFinishedRun_excusesTheEarlierRuns(String history, boolean isEphemeral, String expected) {
        machine = new Machine(true, isEphemeral, Optional.empty());
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        assertThat(play(history + ", run 2, join 4, request 4, join 4, ready 4, exit 4")
                        .health())
                .isIn(Health.DEGRADED, Health.DOWN);
        int listed = alpha.state().nodes().size();

        ClusterHealth cluster = play("finish 2");

        assertThat(cluster.health().label() + " " + cluster.ready() + "/" + cluster.expected())
                .isEqualTo(expected);
        assertThat(alpha.state().nodes().size()).isEqualTo(listed);
    }

    @ParameterizedTest
    @CsvSource({"'run 1, memory 1', true", "'run 1, memory 1', false", "memory 1, false"})
    void h4_peersThatFinishAfterACrash_doNotExcuseIt(String start, boolean isEphemeral) {
        machine = new Machine(true, isEphemeral, Optional.empty());
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;

        ClusterHealth cluster = play(start + ", join 2, throw 1, request 2, join 2, ready 2, exit 2, finish 2");

        assertThat(cluster.awaited().map(NodeHealth::id)).containsExactly(1);
    }

    /** In each history, OLD is the node that has served last, and NEW is its successor. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            service 1 | crash OLD, service NEW                                 | true
            service 1 | suspect OLD, service NEW                               | true
            service 1 | disconnect OLD, service NEW                            | true
            service 1 | expire OLD, service NEW                                | true
            service 1 | crash OLD, wait 600, service NEW                       | false
            memory 1  | throw OLD, join NEW, request NEW, join NEW, ready NEW  | true
            memory 1  | expire OLD, join NEW, request NEW, join NEW, ready NEW | false
            memory 1  | exit OLD, join NEW, request NEW, join NEW, ready NEW   | false
            """)
    void h4_aSuccessor_continuesARestartLoop(String start, String restart, boolean isLoop) {
        machine = new Machine(true, true, Optional.empty());
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        play(start);

        for (int node = 1; node <= 5; node++) {
            assertThat(health().health()).isEqualTo(Health.HEALTHY);
            play(restart.replace("OLD", "" + node).replace("NEW", "" + (node + 1)));
        }

        assertThat(health().flapping().stream().filter(FlappingNode::isRestartLoop))
                .hasSize(isLoop ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            memory 2, throw 2                                                   | a failure               | run its program again
            run 1, memory 1, throw 1, run 2, join 4, request 4, join 4, ready 4 | a failure in run seed-1 | repeat the run seed-1
            """)
    void theAdvice_saysWhatClearsTheFailureOfAnEphemeralNode(String history, String summary, String remedy) {
        machine = new Machine(true, true, Optional.empty());
        ClusterHealth cluster = play(history);

        List<Issue> issues = new ClusterIssues(
                        new NamespaceName("alpha"), cluster, alpha.policy, _ -> alpha.now, alpha.now)
                .find(Set.of());

        assertThat(issues).singleElement().satisfies(issue -> {
            assertThat(issue.summary()).endsWith(summary);
            assertThat(issue.remedy()).contains(remedy);
        });
    }
}
