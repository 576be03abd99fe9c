package io.rollcall.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.rollcall.net.HostPort;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.advice.ClusterIssues;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterHealthTest extends HealthHistory {
    private static final String NEXT_RUN = "run 3, join 1, request 1, memory 2";

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            wait 1                                                  | empty 0/0    |
            join 1 2                                                | forming 0/2  |
            join 1 2, wait 400                                      | forming 0/2  | creating_the_cluster
            join 1 2, suspect 1                                     | down 0/2     | no_ready_member
            join 1, crash 1                                         | down 0/1     | reported_failure
            join 1, crash 1, join 1                                 | down 0/1     | reported_failure
            etcd 3                                                  | healthy 3/3  |
            etcd 3, join 4                                          | forming 3/4  |
            etcd 3, join 4, stop 4                                  | healthy 3/3  |
            etcd 3, crash 1                                         | degraded 2/3 | reported_failure
            etcd 3, crash 1 2 3, forget 1 2 3                       | down 0/3     | reported_failure
            etcd 3, crash 1 2 3, service 9                          | down 1/4     | reported_failure
            etcd 3, stop 1 2 3, service 1                           | down 0/3     | stopped
            etcd 3, stop 3, service 3, stop 3                       | degraded 2/3 | stopped
            etcd 3, expire 1 2                                      | degraded 1/3 | no_heartbeats
            etcd 3, expire 1 2, unready 3                           | down 0/3     | no_heartbeats
            etcd 3, unready 1 2 3                                   | down 0/3     | cannot_serve
            etcd 3, unready 1                                       | degraded 2/3 | cannot_serve
            etcd 3, crash 2, stop 3                                 | degraded 1/3 | reported_failure stopped
            etcd 3, stop 3, join 3                                  | degraded 2/3 | rejoining
            etcd 3, suspect 3, join 3, stop 3                       | degraded 2/3 | stopped
            etcd 3, crash 3, join 3, ready 3                        | healthy 3/3  |
            etcd 3, evict 3                                         | degraded 2/3 | stopped
            etcd 3, expire 3, evict 3                               | degraded 2/3 | no_heartbeats
            etcd 3, expire 3, forget 3, remove 3                    | healthy 2/2  |
            etcd 3, stop 3, revoke 3                                | healthy 2/2  |
            etcd 3, revoke 3                                        | healthy 2/2  |
            etcd 3, crash 1 2 3, reset 1                            | empty 0/0    |
            etcd 3, stop 1 2 3, force 2                             | down 0/3     | stopped
            etcd 3, stop 1 2 3, force 2, join 2, ready 2            | degraded 1/3 | stopped
            etcd 3, suspect 1 2 3, force 2                          | down 0/3     | stopped
            etcd 3, suspect 1 2 3, force 2, stop 1 2 3              | down 0/3     | stopped
            etcd 3, unready 1 2 3, force 2, stop 1 2 3              | down 0/3     | stopped
            etcd 3, unready 1 2 3, force 2, join 2, ready 2         | degraded 1/3 | stopped
            etcd 3, unready 1 2 3, force 2 1, stop 1 2 3            | down 0/3     | stopped
            etcd 3, unready 1 2 3, force 2, remove 3                | down 0/2     | stopped
            etcd 3, stop 1 2 3, join 3, force 2, stop 3             | down 0/3     | stopped
            etcd 3, stop 1 2 3, service 3, force 2, stop 3          | down 0/3     | stopped
            etcd 3, stop 1 2 3, join 4, force 2, stop 4             | down 0/3     | stopped
            etcd 3, revoke 3, stop 1 2, force 2                     | down 0/2     | stopped
            etcd 3, suspect 1 2, retire 3, force 2                  | down 0/2     | stopped
            etcd 3, stop 1 2 3, reset 1, force 9                    | down 0/3     | stopped
            etcd 3, reset 1, force 9, stop 1 2 3                    | down 0/3     | stopped
            etcd 3, reset 1, expire 1 2 3, force 1                  | down 0/3     | stopped
            etcd 2, stop 1 2, reset 1, etcd 1, stop 1, force 1      | down 0/1     | stopped
            memory 3, expire 1 2, suspect 3, force 1                | down 0/3     | stopped
            etcd 3, legacy 7, stop 7                                | healthy 3/3  |
            ratis 3, stop 1                                         | degraded 2/3 | stopped
            ratis 3, suspect 1 2                                    | down 1/3     | no_heartbeats
            ratis 3, suspect 2 3                                    | degraded 1/3 | no_heartbeats
            ratis 3, withdraw 1                                     | down 3/3     | no_leader
            ratis 3, lead 2                                         | degraded 3/3 | leader_conflict
            ratis 3, lead 2, retire 1 2 3                           | empty 0/0    |
            ratis 3, retire 1 2 3                                   | empty 0/0    |
            ratis 3, expire 3, retire 1 2                           | down 0/1     | no_heartbeats
            memory 3, stop 3                                        | healthy 2/2  |
            memory 3, lead 1, stop 1 2 3                            | empty 0/0    |
            memory 3, lead 1, withdraw 1                            | degraded 3/3 | no_leader
            memory 3, suspect 3, stop 1 2, expire 3                 | empty 0/0    |
            memory 3, expire 3, stop 2, expire 1                    | down 0/2     | no_heartbeats
            memory 3, expire 3, join 1, stop 1, expire 2            | down 0/2     | no_heartbeats
            memory 3, expire 3, forget 3                            | healthy 2/2  |
            memory 3, expire 1 2 3, service 9                       | down 1/4     | no_heartbeats
            memory 3, stop 1 2 3, join 4                            | down 0/1     | no_ready_member
            memory 3, expire 1 2 3, reset 1, join 4, ready 4        | healthy 1/1  |
            etcd 3, crash 1 2 3, reset 1, join 1                    | forming 0/1  |
            etcd 3, crash 1, join 1, crash 1, stop 2 3, reset 1     | empty 0/0    |
            join 1, crash 1, wait 900, join 1                       | forming 0/1  |
            etcd 5, stop 5, unready 1 2 3 4                         | down 0/5     | stopped cannot_serve
            etcd 3, stop 1 2 3, join 1 2                            | down 0/3     | stopped
            etcd 3, expire 2 3, unready 1, join 2                   | down 0/3     | no_heartbeats
            etcd 3, expire 2 3, unready 1, awaitCa 2                | down 0/3     | no_heartbeats
            etcd 3, expire 2 3, unready 1, join 2 3                 | down 0/3     | cannot_serve rejoining
            etcd 3, expire 3, unready 1, restart 2                  | down 0/3     | no_heartbeats cannot_serve
            etcd 5, expire 4 5, unready 1 2 3, join 4               | down 0/5     | no_heartbeats cannot_serve
            ratis 3, stop 3, withdraw 1, wait 90                    | down 2/3     | stopped no_leader
            ratis 3, stop 1, wait 90                                | degraded 2/3 | stopped no_leader
            ratis 3, expire 1, wait 90                              | degraded 2/3 | no_heartbeats
            ratis 3, join 4, expire 4, withdraw 1                   | down 3/4     | no_heartbeats no_leader
            etcd 3, crash 3, legacy 3, stop 3                       | degraded 2/3 | stopped
            memory 3, unready 3, expire 1 2, stop 3                 | down 0/2     | no_heartbeats
            memory 2, expire 2, stop 1, join 1, stop 1              | empty 0/0    |
            etcd 3, reset 1, stop 1 2 3                             | down 0/3     | cluster_reset
            etcd 3, reset 1, stop 1 2 3, join 1                     | forming 0/1  |
            etcd 3, reset 1, stop 1 2 3, force 1                    | down 0/3     | stopped
            etcd 3, reset 1, stop 1 2 3, remove 1 2 3               | empty 0/0    |
            memory 3, crash 3                                       | degraded 2/3 | reported_failure
            memory 3, join 3                                        | degraded 2/3 | rejoining
            memory 3, expire 3, join 3                              | degraded 2/3 | rejoining
            memory 3, expire 3, wait 900, join 3                    | forming 2/3  |
            memory 3, join 3, ready 3                               | healthy 3/3  |
            memory 3, join 3, stop 3                                | healthy 2/2  |
            memory 3, crash 3, stop 1 2                             | down 0/1     | reported_failure
            memory 1, crash 1, join 1                               | down 0/1     | no_ready_member
            memory 1, join 1                                        | down 0/1     | no_ready_member
            etcd 2, awaitCa 3                                       | forming 2/3  |
            etcd 2, awaitCa 3, wait 400                             | forming 2/3  | starting
            etcd 3, expire 3, awaitCa 3                             | degraded 2/3 | cannot_start
            torchrun 2                                              | forming 2/2  |
            torchrun 2, lead 1                                      | healthy 2/2  |
            torchrun 2, lead 1, withdraw 1                          | forming 2/2  |
            run 2, memory 3, crash 3, stop 1 2, NEXT                | degraded 2/3 | reported_failure
            run 2, memory 3, expire 3, stop 1 2, NEXT               | degraded 2/3 | no_heartbeats
            run 2, memory 3, crash 3, stop 1 2, NEXT, evict 3       | healthy 2/2  |
            run 2, memory 3, crash 3, stop 1 2, NEXT, memory 3      | healthy 3/3  |
            run 2, memory 3, expire 3, stop 1 2                     | down 0/1     | no_heartbeats
            memory 3, crash 1 2 3, reset 1, join 4                  | degraded 0/4 | reported_failure
            wrapped 2                                               | healthy 2/2  |
            legacy 1                                                | healthy 1/1  |
            legacy 1 2, expire 1, forget 1                          | healthy 1/1  |
            service 1 2, crash 1                                    | degraded 1/2 | reported_failure
            service 1 2, suspect 1 2                                | down 0/2     | no_heartbeats
            """)
    void h1_theHealth_followsFromTheHistory(String history, String expected, @Nullable String causes) {
        ClusterHealth cluster = play(history.replace("NEXT", NEXT_RUN));

        assertThat(cluster.health().label() + " " + cluster.ready() + "/" + cluster.expected())
                .isEqualTo(expected);
        assertThat(issues())
                .extracting(Issue::cause)
                .containsExactly(causes == null ? new String[0] : causes.split(" "));
        assertThat(cluster.since().isPresent()).isEqualTo(expected.startsWith("d"));
        assertThat(cluster.nodes()).hasSize(cluster.total());
        assertThat(issues())
                .allSatisfy(issue ->
                        assertThat(issue.remedy()).doesNotContain("reset", "evict", "recover", "revoke", "remove"));
        assertThat(new ClusterHealth(alpha.state(), false, alpha.now).health()).isEqualTo(Health.UNKNOWN);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            memory 3, suspect 3, wait 117                                   | degraded 2/3
            memory 3, suspect 3, wait 119                                   | healthy 2/2
            memory 3, suspect 3, wait 60, expire 3, wait 60                 | healthy 2/2
            memory 3, expire 2 3, join 4, ready 4, wait 120                 | healthy 2/2
            memory 3, expire 3, wait 100, expire 2, wait 30                 | degraded 1/2
            service 1 2, expire 2, wait 120                                 | healthy 1/1
            etcd 3, service 8 9, expire 9, wait 120                         | healthy 4/4
            memory 1, service 8 9, expire 9, wait 900, stop 8 1             | empty 0/0
            memory 1, service 8 9, expire 8 9, wait 900, expire 1           | down 0/3
            memory 3, crash 3, wait 900                                     | degraded 2/3
            memory 3, unready 3, wait 900                                   | degraded 2/3
            memory 3, expire 1 2 3, wait 900                                | down 0/3
            memory 2, expire 2, wait 120, unready 1                         | down 0/2
            memory 2, expire 2, wait 120, suspect 1                         | down 0/2
            memory 2, expire 1 2, join 3, wait 900                          | down 0/3
            memory 1, service 9, expire 1, wait 900                         | down 1/2
            memory 1, service 9, expire 9, wait 900                         | degraded 1/2
            role 1, service 1, role 2, service 2, expire 2, wait 900        | degraded 1/2
            ratis 3, expire 3, wait 900                                     | degraded 2/3
            ratis 3, suspect 2 3, wait 900                                  | degraded 1/3
            memory 3, lead 1, expire 2 3, withdraw 1, wait 900              | degraded 1/3
            memory 3, lead 1, expire 3, wait 900, withdraw 1                | degraded 2/2
            torchrun 3, lead 1, expire 2 3, withdraw 1, wait 900            | degraded 1/3
            torchrun 3, lead 1, expire 3, wait 900, withdraw 1              | forming 2/2
            """)
    void h4_aSilentEphemeralNode_isExpected_unlessAnotherHasItsRole(String history, String expected) {
        machine = new Machine(true, true, Optional.empty());

        ClusterHealth cluster = play(history);

        assertThat(cluster.health().label() + " " + cluster.ready() + "/" + cluster.expected())
                .isEqualTo(expected);
        assertThat(new ClusterHealth(alpha.state(), true, alpha.now).expected())
                .as("the nodes that are expected if none is ephemeral")
                .isEqualTo(cluster.total());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            memory 1, unready 1                       | true
            memory 3, unready 1 2, suspect 1          | true
            memory 1, stop 1, join 1                  | true
            memory 1, unready 1, wait 10              | false
            memory 1, stop 1, join 1, wait 10         | false
            memory 2, unready 1, crash 2              | false
            memory 2, suspect 1                       | false
            etcd 3, unready 1                         | false
            memory 1                                  | false
            memory 3, lead 1, stop 1, wait 50         | true
            memory 3, lead 1, stop 1, wait 60         | false
            memory 3, lead 1, crash 1                 | false
            ratis 3, withdraw 1                       | false
            """)
    void h5_onlyTheBriefStepsOfAnOrderlyStopOrStart_areATransition(String history, boolean isInTransition) {
        assertThat(play(history).isInTransition(alpha.now)).isEqualTo(isInTransition);
    }

    @ParameterizedTest(name = "{0} under {1}")
    @CsvSource(delimiter = '|', textBlock = """
            memory 1, crash 1           | ONCE       | true
            memory 1, crash 1, join 1   | ONCE       | true
            memory 1, crash 1           | WHEN_EMPTY | false
            memory 2, crash 1           | ONCE       | false
            etcd 1, crash 1             | ONCE       | false
            service 1, crash 1          | ONCE       | false
            """)
    void theFirstAdvice_namesThePolicy_ifARestartedNodeWouldWait(
            String history, BootstrapPolicy policy, boolean names) {
        play(history);

        Issue issue = issues(policy, alpha.now, alpha.now).getFirst();

        assertThat(issue.remedy().contains("--bootstrap-policy when-empty")).isEqualTo(names);
        assertThat(issue.remedy()).doesNotContain("awaited nodes");
        assertThat(issue.lastResort()).doesNotContain("when-empty");
    }

    @ParameterizedTest(name = "{0} on {1}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd 3, crash 2 3, unready 1        | host     | lost its quorum, journalctl, volume recover, join-token
            etcd 3, crash 2 3, unready 1        | pod      | lost its quorum, kubectl logs, volume recover, StatefulSet
            etcd 3, crash 1 2 3, forget 1 2 3   | external | journalctl, volume recover
            etcd 3, stop 1 2 3, join 1          | external | lost its quorum, journalctl, volume recover
            etcd 3, unready 1 2 3               | external | lost its quorum, journalctl, volume recover
            etcd 3, crash 3                     | host     | journalctl, join-token, node revoke
            etcd 3, crash 3                     | external | journalctl, node remove
            etcd 3, stop 3                      | pod      | kubectl describe, kubectl logs, StatefulSet, node revoke
            etcd 3, expire 3                    | pod      | kubectl describe, StatefulSet, node revoke
            etcd 3, reset 1, stop 1 2 3         | host     | volume recover
            galera 3, crash 2 3, unready 1      | external | lost its quorum, journalctl, most advanced
            galera 3, stop 1 2 3, service 9     | external | journalctl, most advanced
            ratis 3, expire 1 2                 | external | lost its quorum, backup
            ratis 3, withdraw 1                 | external | has a quorum, clear-leader
            ratis 3, stop 1 2 3                 | external | program's output, backup
            ratis 3, reset 1, stop 1 2 3        | external |
            memory 3, crash 2 3, unready 1      | host     | program's output, node evict
            memory 3, crash 3                   | pod      | kubectl logs, node evict
            torchrun 2, lead 1, crash 2         | host     | program's output, node evict
            """)
    void theAdvice_fitsTheKindOfCluster_andWhereItRuns(String history, String place, @Nullable String expected) {
        Optional<Machine.Pod> pod = Optional.of(new Machine.Pod("shop", "db-2")).filter(_ -> place.equals("pod"));
        machine = new Machine(!place.equals("external"), false, pod);
        String phrases = "lost its quorum, has a quorum, journalctl, kubectl describe, kubectl logs, program's output,"
                + " volume recover, most advanced, backup, StatefulSet, join-token, node revoke, node remove,"
                + " node evict, clear-leader, Galera";

        play(history);

        assertThat(Splitter.on(", ").split(phrases))
                .filteredOn(issues().getFirst().toString()::contains)
                .containsExactlyInAnyOrder(expected == null ? new String[0] : expected.split(", "));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd 3, expire 2 3, unready 1                     | true  | true
            etcd 3, expire 2 3, unready 1, join 2             | true  | true
            etcd 3, expire 2 3, unready 1, join 2 3           | true  | true
            etcd 3, expire 2 3, unready 1, join 2, restart 1  | true  | true
            etcd 3, expire 2 3, unready 1, restart 2          | false | false
            etcd 3, stop 1 2 3, restart 1 2                   | false | false
            etcd 3, expire 3                                  | false | false
            etcd 3, expire 3, join 3                          | false | false
            galera 3, expire 2 3, unready 1                   | true  | false
            ratis 3, expire 1 2                               | true  | false
            """)
    void aLostQuorum_isReportedThroughoutTheRepair_withTheOrderOfItsSteps(
            String history, boolean hasLostQuorum, boolean hasOrder) {
        play(history);

        Issue issue = issues().getFirst();

        assertThat(issue.summary().contains("lost its quorum")).isEqualTo(hasLostQuorum);
        assertThat(issue.remedy().contains("whose disks are intact")).isEqualTo(hasOrder);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd 3, crash 2 3, stop 1, force 1, join 1, ready 1               | true
            galera 3, stop 1 2 3, force 1, join 1 2, ready 1 2                | true
            etcd 3, crash 2 3, stop 1, force 1                                | false
            etcd 2, stop 1 2, force 1, join 1 2, ready 1 2, crash 2           | false
            etcd 3, stop 3                                                    | false
            ratis 3, stop 1 2 3, force 1, join 1, ready 1                     | false
            """)
    void theAdviceToRejoin_needsALaterEpoch_andAReadyMember(String history, boolean isAdvised) {
        play(history);

        Issue issue = issues().getFirst();

        assertThat(issue.lastResort().contains("volume rejoin")).isEqualTo(isAdvised);
        assertThat(issue.remedy()).doesNotContain("volume rejoin");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd 2, stop 1 2                              |
            etcd 2, crash 1 2                             |
            etcd 2, suspect 1 2                           |
            etcd 2, unready 1 2                           |
            etcd 2, evict 1 2                             |
            etcd 2, expire 1 2, wait 9000000, forget 1 2  |
            etcd 2, stop 1 2, join 2                      |
            etcd 2, stop 1 2, service 2, stop 2           |
            etcd 2, stop 1, revoke 2, remove 2            |
            etcd 2, stop 1 2, remove 2                    |
            etcd 2, suspect 1 2, force 1                  |
            etcd 2, stop 1 2, reset 1, etcd 1, stop 1     |
            etcd 2, reset 1, etcd 1, stop 1 2             |
            force 2                                       |
            wait 1                                        |
            join 1                                        |
            etcd 1, stop 1, reset 1                       |
            etcd 1                                        | NODES_RUNNING
            etcd 1, suspect 1                             | NEVER_A_MEMBER
            etcd 1, expire 1, forget 1                    | NEVER_A_MEMBER
            etcd 1, stop 1, join 2                        | NEVER_A_MEMBER
            etcd 1, stop 1, join 2, crash 2               | NEVER_A_MEMBER
            etcd 1, stop 1, service 2                     | NEVER_A_MEMBER
            etcd 1, stop 1, service 2, expire 2           | NEVER_A_MEMBER
            etcd 1, stop 1, legacy 2, stop 2              | NEVER_A_MEMBER
            etcd 1, stop 1, force 1                       | NEVER_A_MEMBER
            memory 1, suspect 1                           | NEVER_A_MEMBER
            """)
    void s4_whetherNode2MayRecover_followsFromTheHistory(String history, @Nullable String refusal) {
        long epoch = play(history).state().bootstrap().epoch();

        if (refusal == null) {
            assertThat(play("force 2").state().bootstrap().epoch()).isEqualTo(epoch + 1);
        } else {
            assertThatThrownBy(() -> play("force 2"))
                    .isInstanceOfSatisfying(
                            RefusedException.class, e -> assertThat(e.refusal()).hasToString(refusal));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            ratis 2, retire 1 2                       | cluster reset
            etcd 2, stop 1 2, remove 1 2              | cluster reset
            etcd 2, expire 1, remove 1, revoke 2      | cluster reset
            memory 2, retire 1, stop 2                | cluster reset, when-empty
            memory 2, expire 1, stop 2                | cluster reset, when-empty
            etcd 2, retire 1, stop 2                  | volume recover
            etcd 2, retire 1, stop 2, join 2          | volume recover
            etcd 2, retire 1, expire 2, forget 2      | volume recover
            etcd 2, retire 1, suspect 2               | volume recover
            etcd 2, retire 1, unready 2               | volume recover
            etcd 2, retire 1, evict 2                 | volume recover
            force 1                                   | volume recover
            """)
    void theAdviceForAWaitingNode_namesARecovery_onlyWhileAMemberWithADiskIsExpected(String history, String expected) {
        metadata = SUPERVISED;
        NamespaceState state = play(history + ", join 9").state();
        EpochWait wait = EpochWait.in(state, BootstrapPolicy.ONCE).orElseThrow();
        String forTheNode = Waits.advice(wait, alpha).remedy();

        List<String> phrases = List.of("cluster reset", "when-empty", "volume recover");
        assertThat(phrases).filteredOn(forTheNode::contains).containsExactly(expected.split(", "));
        assertThat(forTheNode.startsWith("if the cluster keeps its state only in memory, run"))
                .isEqualTo(history.startsWith("memory"));
        // An issue mentions the bootstrap policy in its remedy, so its last resort omits it.
        assertThat(phrases)
                .filteredOn(issues().getFirst().lastResort()::contains)
                .containsExactly(expected.replace(", when-empty", ""));
    }

    @Test
    void s4_aMember_staysKnown_afterARestartLoopHasDisplacedItsOldSessions() {
        play("etcd 2, stop 1 2" + ", join 2, crash 2".repeat(EndedSessions.MAX_PER_NODE + 1));

        assertThat(play("force 2").state().bootstrap().epoch()).isEqualTo(2);
    }

    @Test
    void s4_aRecoveryOfOlderData_expectsTheMembersOfThatCluster() {
        play("etcd 3, stop 1 2 3, reset 1, join 4, ready 4, stop 4");

        NamespaceState state = alpha.decide(new RecoverCluster(NodeId.of(2), 99, 1, 2, alpha.now));

        assertThat(new ClusterHealth(state, true, alpha.now).expected()).isEqualTo(4);
    }

    @Test
    void h2_aRestartLoop_keepsItsReasonAndItsTime_whereasARollingRestartAdvancesTheTime() {
        Instant first = play("etcd 3, crash 3").since().orElseThrow();
        for (String step : List.of("join 3", "crash 3", "join 3, ready 3, wait 60, crash 3", "forget 3")) {
            assertThat(play(step).since()).as(step).contains(first);
            assertThat(issues().getFirst().message()).isEqualTo("status 137");
        }
        assertThat(play("join 3, ready 3, wait 900, crash 3").since()).contains(alpha.now);
        assertThat(play("join 3, ready 3, stop 2").since()).contains(alpha.now);
        assertThat(play("join 2, ready 2, wait 900, unready 2").since()).contains(alpha.now);
    }

    @ParameterizedTest(name = "{0}, then {1}")
    @CsvSource(delimiter = '|', textBlock = """
            memory 3    | join 3, ready 3
            memory 3    | suspect 3, join 3, ready 3
            memory 3    | expire 3, join 3, ready 3
            memory 3    | crash 3, join 3, ready 3
            memory 3    | join 3, join 3, ready 3
            ratis 3     | join 3, ready 3
            ratis 3     | suspect 3, join 3, ready 3
            etcd 3      | crash 3, join 3, ready 3
            etcd 3      | unready 3, crash 3, join 3, ready 3
            service 1 3 | service 3
            """)
    void h2_aNodeThatCrashes16TimesIn18Minutes_isOneFault_evenWhileItIsReady(String cluster, String restart) {
        play(cluster + ", wait 900");
        Instant start = alpha.now;
        for (int crashes = 1; crashes <= 16; crashes++) {
            play(restart);
            ClusterHealth health = play("wait 63");

            assertThat(health.health())
                    .as("after %d", crashes)
                    .isEqualTo(crashes < 5 ? Health.HEALTHY : Health.DEGRADED);
            if (crashes >= 5) {
                assertThat(health.since()).contains(start.plusSeconds(1));
                assertThat(issues()).extracting(Issue::summary).containsExactly("node 3 is in a restart loop");
            }
        }
        assertThat(play("wait 80").health()).isEqualTo(Health.HEALTHY);
    }

    @ParameterizedTest(name = "16 times {0}, then {1}")
    @CsvSource(delimiter = '|', textBlock = """
            stop 3, join 3, ready 3, wait 60 | wait 1
            join 3, ready 3, wait 600        | join 3, ready 3
            join 3, wait 60, crash 3         | join 3, ready 3
            join 3, ready 3, wait 60         | stop 3, join 3, ready 3
            join 3, ready 3                  | wait 5
            """)
    void h2_orderlyRestarts_rareCrashes_andARepairedLoop_areNoFault(String repeated, String end) {
        ClusterHealth cluster = play("ratis 3" + (", " + repeated).repeat(16) + ", " + end);

        assertThat(cluster.health()).isEqualTo(Health.HEALTHY);
    }

    @ParameterizedTest(name = "{0}: 16 times {1}, then {2}")
    @CsvSource(delimiter = '|', textBlock = """
            etcd 3      | unready 3, wait 43, ready 3, wait 15           | wait 1            | flapping
            memory 3    | unready 3, ready 3, wait 58                    | wait 1            | flapping
            memory 3    | suspect 3, wait 43, recover 3, wait 15         | wait 1            | flapping
            service 1 3 | unready 3, ready 3, suspect 3, recover 3       | wait 1            | flapping
            etcd 3      | unready 3, wait 43, ready 3, wait 15           | wait 110          |
            etcd 3      | unready 3, wait 43, ready 3, wait 15           | stop 3, etcd 3    |
            etcd 3      | unready 3, ready 3, wait 600                   | unready 3, ready 3 |
            etcd 3      | unready 3, suspect 3, recover 3, unready 3     | ready 3           |
            """)
    void h1_aNodeThatKeepsFailingAndRecovering_degradesItsCluster_evenWhileItIsReady(
            String cluster, String lapse, String end, @Nullable String cause) {
        ClusterHealth health = play(cluster + (", " + lapse).repeat(16) + ", " + end);

        assertThat(health.health()).isEqualTo(cause == null ? Health.HEALTHY : Health.DEGRADED);
        assertThat(issues()).extracting(Issue::cause).isEqualTo(cause == null ? List.of() : List.of(cause));
    }

    @Test
    void h1_newWorkers_excuseNoFlapping() {
        play("memory 2");
        for (int worker = 10; worker < 15; worker++) {
            play("unready 2, wait 45, ready 2, join %d, ready %<d".formatted(worker));
        }

        assertThat(issues()).extracting(Issue::summary).containsExactly("node 2 keeps failing and recovering");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "run 2, memory 2, service 9, crash 9, stop 1 2, run 3, join 1, request 1, wait 200",
                "memory 2, join 3, crash 3, stop 1 2, reset 1, join 1 2"
            })
    void h1_aServiceOrAJoinerThatFailedInAnEarlierEpoch_doesNotMakeTheNextClusterDown(String history) {
        assertThat(play(history).health()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void h2_aMemberThatIsKilledBeforeItIsReady_isOneFault() {
        Instant first = play("memory 3, join 3").since().orElseThrow();

        assertThat(play("wait 60" + ", join 3, wait 60".repeat(16)).since()).contains(first);
    }

    @Test
    void h2_aRestartLoop_survivesTheWaitsForNewEpochs() {
        play("memory 1" + ", wait 60, join 1, reset 1, join 1, ready 1".repeat(5));

        assertThat(issues()).extracting(Issue::cause).containsExactly("restart_loop");
    }

    @Test
    void b4_aCrashedMember_isNotProbed_butARetiredSilentOneStillIs() {
        play("memory 2, crash 1, expire 2, remove 2, remove 2, join 3");

        assertThat(Waits.toProbe(
                        EpochWait.in(alpha.state(), BootstrapPolicy.WHEN_EMPTY).orElseThrow()))
                .extracting(ExpiredMember::host)
                .containsExactly("10.0.0.2");
        assertThat(alpha.state().endedSessions().of(NodeId.of(2))).hasSize(1);
    }

    @Test
    void i4_theRecordsOfMissingMembers_areMeasured_untilTheyAreRetired() {
        play("etcd 3, crash 3");
        long one = alpha.state().endedSessions().departureBytes();
        assertThat(one).isPositive();
        assertThat(play("join 3, crash 3, crash 2").state().endedSessions().departureBytes())
                .isEqualTo(2 * one);
        assertThat(play("remove 2 3").state().endedSessions().departureBytes()).isZero();
    }

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource(delimiter = '|', textBlock = """
            a:1 a:2 b:1         | wait 1    |
            a:1 b:1 a:1         | wait 1    | nodes 1 and 3 advertise the same address a:1
            a:1 A:1             | wait 1    | nodes 1 and 2 advertise the same address a:1
            [::1]:1 [0::1]:1    | wait 1    | nodes 1 and 2 advertise the same address [::1]:1
            a:1 a:1             | unready 2 | nodes 1 and 2 advertise the same address a:1
            a:1 a:1 a:1 a:1     | wait 1    | 4 nodes advertise the same address a:1
            a:1 a:1 b:1 b:1     | wait 1    | nodes 1 and 2 advertise the same address a:1, one of 2 shared addresses
            10.0.0.2:5000       | join 2    | nodes 1 and 2 advertise the same address 10.0.0.2:5000
            10.0.0.2:5000       | service 2 | nodes 1 and 2 advertise the same address 10.0.0.2:5000
            10.0.0.2:5000       | legacy 2  | nodes 1 and 2 advertise the same address 10.0.0.2:5000
            a:1 a:1             | suspect 1 |
            a:1 a:1             | expire 1  |
            a:1 a:1             | stop 1    |
            a:1 a:1             | join 2    |
            """)
    void activeNodesWithOneAddress_areAWarning(String addresses, String history, @Nullable String summary) {
        for (String text : Splitter.on(' ').split(addresses)) {
            HostPort address = HostPort.parse(text, 1);
            NodeDetails details = new NodeDetails(address.host(), address.port(), List.of(), Map.of());
            sessions.put(sessions.size() + 1, ++lastSession);
            alpha.register(sessions.size(), lastSession, 1, NodeRole.MEMBER, details);
        }
        play(history);

        assertThat(issues())
                .filteredOn(issue -> issue.cause().equals("duplicate_address"))
                .map(Issue::summary)
                .isEqualTo(summary == null ? List.of() : List.of(summary));
    }

    @Test
    void theAdviceForSeveralNodes_listsThem_butItsCommandHasAPlaceholder() {
        play("memory 6, expire 2 3 4 5 6");

        assertThat(issues().getFirst().lastResort())
                .contains("'rollcall node evict alpha ID'", "if it is still running");
        assertThat(issues().getFirst().remedy()).endsWith("the affected IDs are 2, 3, 4, 5, 6");
    }

    @Test
    void t5_aMassFailure_isOneIssue() {
        play("memory 12, suspect 1 2 3 4 5 6 7, expire 1");

        assertThat(issues())
                .singleElement()
                .asString()
                .contains("7 nodes stopped sending heartbeats", "only 1%", "network", "only if it has stopped");
    }

    @Test
    void b3_aWaitForASuspectedBootstrapNode_namesTheNode_theTimeLeft_andTheCommand() {
        play("join 1 2, suspect 1");
        assertWait(3, "node 1 to bootstrap", "expires in 3 s", "'rollcall node evict alpha 1'");
    }

    @Test
    void b4_eachWaitForAMember_namesTheNode_theTimeLeft_andTheCommand() {
        play("memory 1, join 2, suspect 1");
        assertWait(3, "node 1", "expires in 3 s", "'rollcall node evict alpha 1'", "data is lost");
        play("expire 1");
        assertWait(
                2,
                "node 1 to reconnect",
                "starts in 2 s",
                "'rollcall cluster reset alpha --force",
                "gives up their data");
        play("forget 1");
        assertWait(-60, "node 1 to reconnect", "starts only if no expired member accepts");
        assertThat(issues()).singleElement().asString().contains("node 1", "no time limit", "policy is once");
    }

    /** No node has sent a heartbeat since node 2 registered, and that node's timeout has the given time left. */
    private void assertWait(int secondsLeft, String... expected) {
        Instant start = alpha.state().node(NodeId.of(2)).orElseThrow().joinedAt();
        Instant now = start.plus(alpha.timing.nodeTimeout()).minusSeconds(secondsLeft);
        assertThat(issues(BootstrapPolicy.WHEN_EMPTY, start, now))
                .singleElement()
                .asString()
                .contains(expected)
                .doesNotContain("when-empty");
    }

    @Test
    void aNodeThatFailsAgain_isSilentSinceItsLatestHeartbeat() {
        alpha.register(1, 11);
        alpha.register(2, 21);
        alpha.expire(2);
        alpha.now = alpha.now.plusSeconds(10);
        alpha.register(2, 22);
        alpha.now = alpha.now.plusSeconds(120);
        Instant lastHeartbeat = alpha.now;
        alpha.now = alpha.now.plusSeconds(30);
        alpha.expire(2);

        assertThat(issues(BootstrapPolicy.ONCE, lastHeartbeat, alpha.now))
                .filteredOn(issue -> issue.cause().equals("no_heartbeats"))
                .singleElement()
                .satisfies(issue -> assertThat(issue.since()).isAfterOrEqualTo(lastHeartbeat));
    }

    @Test
    void aNodeThatFallsSilentAgain_isNotReadySinceThatSilence() {
        alpha.register(2, 21);
        alpha.expire(2);
        alpha.now = alpha.now.plusSeconds(10);
        alpha.register(2, 22);
        alpha.now = alpha.now.plusSeconds(120);
        Instant silence = alpha.now;
        alpha.suspect(2);
        alpha.now = alpha.now.plusSeconds(20);
        alpha.expire(2);

        assertThat(health().node(2).orElseThrow().since()).isEqualTo(silence);
    }

    private List<Issue> issues() {
        return issues(BootstrapPolicy.ONCE, alpha.now, alpha.now);
    }

    private List<Issue> issues(BootstrapPolicy policy, Instant lastSeen, Instant now) {
        return new ClusterIssues(new NamespaceName("alpha"), health(), policy, _ -> lastSeen, now).find(Set.of());
    }
}
