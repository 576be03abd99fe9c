package io.rollcall.server.registry;

import static io.rollcall.server.registry.NodeRole.JOINING;
import static io.rollcall.server.registry.NodeRole.MEMBER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how exit reports and the reports of killed processes end an epoch (B4). Node 1 has created the cluster, and node 2
 * is waiting on the same machine. Each node's ID is also its incarnation and its PID.
 */
class EndedProcessesTest {
    private static final Duration TIMEOUT = TestSettings.TIMING.nodeTimeout();
    private static final long HERE = 7;
    private static final long ELSEWHERE = 8;

    private SynchronousNamespace alpha = new SynchronousNamespace();

    @BeforeEach
    void formCluster() {
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        register(1, JOINING, HERE);
        alpha.ready(1, 1, 1, true);
        register(2, JOINING, HERE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit", "exception", "kill", "expiry and exit", "expiry and kill", "expiry and close"})
    void b4_aMemberWhoseProcessHasEnded_isProbedAtOnce(String ending) {
        if (ending.startsWith("expiry")) {
            alpha.expire(1);
        }
        if (ending.endsWith("kill")) {
            alpha.suspect(1);
            kill(2, 1);
        } else if (ending.endsWith("close")) {
            assertThat(alpha.remove(1, 1).found()).isFalse();
        } else {
            exit(1, ending.equals("exception") ? "ValueError" : "");
        }

        RequestEpoch.Result result = request(2, Duration.ZERO, 0);

        assertThat(result.untilProbe()).isZero();
        assertThat(result.toCheck()).isEmpty();
        assertThat(Waits.toProbe(result.remaining().orElseThrow()))
                .extracting(ExpiredMember::address)
                .containsExactly("10.0.0.1:5000");
        assertThat(alpha.state().node(NodeId.of(1)).isPresent())
                .as("listed as failed")
                .isEqualTo(!ending.equals("exit"));
        assertThat(opensAfterProbes(2, Duration.ZERO)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, false, true", "false, false, false", "false, true, true"})
    void b4_afterAChildHasAcceptedAProbe_aRefusalCountsAtOnce_andSilenceAfterATimeout(
            boolean refuses, boolean hasWaited, boolean opens) {
        exit(1, "");
        alpha.decide(new RecordProbes(NodeId.of(2), Map.of(NodeId.of(1), 1L), Map.of(), alpha.now));

        assertThat(opensAfterProbes(2, hasWaited ? TIMEOUT : Duration.ZERO, refuses ? new int[] {1} : new int[0]))
                .isEqualTo(opens);
    }

    @Test
    void b4_oneSilentMemberOnAnotherMachine_keepsTheWholeWait() {
        register(3, MEMBER, ELSEWHERE);
        alpha.expire(3);
        exit(1, "");

        assertThat(request(2, Duration.ZERO, 0).toCheck()).isEmpty();
        assertThat(opensAfterProbes(2, Duration.ZERO)).isFalse();
        assertThat(opensAfterProbes(2, TIMEOUT)).isTrue();
    }

    @Test
    void b4_b7_anAdoptedCluster_keepsTheWholeWait() {
        alpha = new SynchronousNamespace();
        alpha.policy = BootstrapPolicy.WHEN_EMPTY;
        register(1, MEMBER, HERE);
        register(2, JOINING, HERE);
        exit(1, "");

        assertThat(opensAfterProbes(2, Duration.ZERO)).isFalse();
        assertThat(opensAfterProbes(2, TIMEOUT)).isTrue();
    }

    @Test
    void b4_aLivingProcess_blocksEveryWaitingNode_evenIfItsAddressIsTaken() {
        alpha.expire(1);
        alpha.register(3, 3, 0, JOINING, details(1, ELSEWHERE));

        assertThat(request(2, TIMEOUT, 0).toCheck())
                .extracting(it -> it.process().pid())
                .containsExactly(1);
        assertThat(opensAfterProbes(2, TIMEOUT)).isFalse();
        assertThat(opensAfterProbes(3, TIMEOUT)).isFalse();

        alpha.remove(2, 2);
        assertThat(opensAfterProbes(3, TIMEOUT))
                .as("once nobody can look up the process")
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"false, 5000", "false, 5001", "true, 5000", "true, 5001"})
    void b4_aRestartWithTheSameId_looksUpItsPreviousProcess(boolean hasExpired, int port) {
        if (hasExpired) {
            alpha.expire(1);
        }
        exit(2, "");
        NodeDetails restarted = new NodeDetails("10.0.0.1", port, List.of(), Map.of());
        alpha.register(1, 11, 0, JOINING, restarted.inProcess(new NodeProcess(HERE, 11, 0)));
        EpochWait wait = EpochWait.in(alpha.state(), alpha.policy).orElseThrow();
        assertThat(wait).isInstanceOf(EpochWait.ProcessEnd.class);
        assertThat(Waits.advice(wait, alpha).remedy()).startsWith("resume or stop that process");

        alpha.decide(new ReportKilled(NodeId.of(1), 11, Map.of(NodeId.of(1), 1L), alpha.now));

        assertThat(EpochWait.in(alpha.state(), alpha.policy)
                        .map(left -> Waits.advice(left, alpha).remedy())
                        .orElse("none"))
                .endsWith(port == 5000 ? "none" : "still listen at the members' addresses, such as 10.0.0.1:5000");
    }

    @Test
    void b4_aMemberOfTheWaitingNodesOwnProcess_isLeftToTheProbes() {
        alpha.remove(2, 2);
        alpha.register(3, 3, 0, JOINING, details(3, HERE).inProcess(new NodeProcess(HERE, 1, 0)));
        alpha.expire(1);

        assertThat(request(3, TIMEOUT, 0).toCheck()).isEmpty();
        assertThat(opensAfterProbes(3, TIMEOUT)).isTrue();
    }

    @Test
    void b4_aProcessThatHasAnActiveSession_isNotWaitedFor_unlessThatSessionFallsSilentToo() {
        alpha.register(3, 3, 0, JOINING, details(3, HERE).inProcess(new NodeProcess(HERE, 1, 0)));
        alpha.expire(1);
        alpha.suspect(3);
        assertThat(opensAfterProbes(2, TIMEOUT)).isFalse();

        alpha.recover(3);

        assertThat(request(2, TIMEOUT, 0).toCheck()).isEmpty();
        assertThat(opensAfterProbes(2, Duration.ZERO)).isFalse();
        assertThat(opensAfterProbes(2, TIMEOUT)).isTrue();
    }

    @Test
    void b4_aLateClose_countsOnlyForItsOwnSession_andNotFromAnOperator() {
        alpha.expire(1);

        alpha.remove(1, 99);
        alpha.removeAsOperator(1);
        alpha.removeAsOperator(1);

        assertThat(request(2, TIMEOUT, 0).remaining()).containsInstanceOf(EpochWait.ProcessEnd.class);
    }

    @ParameterizedTest
    @CsvSource({"5000, true", "5001, false"})
    void b4_aWaitingNodesOwnServer_isProbedByNobody_whileThatNodeIsActive(int port, boolean counts) {
        exit(1, "");
        alpha.register(3, 3, 0, JOINING, new NodeDetails("alias", port, List.of(), Map.of()));

        alpha.decide(new RecordProbes(NodeId.of(3), Map.of(), Map.of(NodeId.of(1), 1L), alpha.now));

        assertThat(EpochWait.in(alpha.state(), alpha.policy).isEmpty()).isEqualTo(counts);
        alpha.suspect(3);
        assertThat(request(2, TIMEOUT, 0).remaining()).containsInstanceOf(EpochWait.ServerStop.class);
    }

    @Test
    void b4_onlyASuspectedSessionInTheSameScope_canBeReportedAsKilled() {
        register(3, JOINING, ELSEWHERE);
        assertThat(request(2, Duration.ZERO, 0).toCheck()).isEmpty();
        assertThatThrownBy(() -> kill(2, 1)).hasMessageContaining("node 1 has an active session");

        alpha.suspect(1);
        assertThatThrownBy(() -> kill(3, 1)).hasMessageContaining("another process in the caller's scope");
        kill(2, 1);

        assertThat(alpha.state().live(NodeId.of(1))).isEmpty();
    }

    @Test
    void b3_aKilledHolderOfTheGrant_passesItOn() {
        alpha = new SynchronousNamespace();
        register(1, JOINING, HERE);
        register(2, JOINING, HERE);
        alpha.suspect(1);

        assertThat(request(2, Duration.ZERO, 0).toCheck()).hasSize(1);
        kill(2, 1);

        assertThat(alpha.state().bootstrap()).isEqualTo(Bootstrap.open(2));
    }

    @Test
    void b4_membersThatHaveExited_areProbedInBatches_andNeverForceAReset() {
        exit(1, "");
        for (int node = 3; node < 3 + 2 * EpochWait.MAX_PROBED; node++) {
            register(node, MEMBER, HERE);
            exit(node, "");
        }
        List<Integer> batches = new ArrayList<>();

        do {
            batches.add(Waits.toProbe(request(2, Duration.ZERO, 0).remaining().orElseThrow())
                    .size());
        } while (!opensAfterProbes(2, Duration.ZERO) && batches.size() < 5);

        assertThat(batches).containsExactly(1_024, 1_024, 1);
    }

    @Test
    void h2_theLastUpdate_changesOnlyALiveSession_withinTheQuota() {
        NodeDetails update = new NodeDetails("10.0.0.1", 5000, List.of(), Map.of("step", "9"));
        alpha.decide(new RecordLastUpdate(NodeId.of(1), 99, update, Registrations.UNBOUNDED));
        assertThat(alpha.state().live(NodeId.of(1)).orElseThrow().details().metadata())
                .isEmpty();
        assertThatThrownBy(() -> alpha.decide(new RecordLastUpdate(NodeId.of(1), 1, update, new NodeQuotas(9, 9, 1))))
                .hasMessageContaining("quota-metadata");

        alpha.decide(new RecordLastUpdate(NodeId.of(1), 1, update, Registrations.UNBOUNDED));

        assertThat(alpha.state().live(NodeId.of(1)).orElseThrow().details())
                .isEqualTo(update.inProcess(new NodeProcess(HERE, 1, 0)));
    }

    private void register(int node, NodeRole role, long scope) {
        alpha.register(node, node, role == MEMBER ? 1 : 0, role, details(node, scope));
    }

    private static NodeDetails details(int node, long scope) {
        return new NodeDetails("10.0.0." + node, 5000, List.of(), Map.of()).inProcess(new NodeProcess(scope, node, 0));
    }

    private void exit(int node, String failure) {
        alpha.decide(new ReportExit(NodeId.of(node), node, failure, alpha.now));
    }

    private void kill(int reporter, int node) {
        alpha.decide(new ReportKilled(NodeId.of(reporter), reporter, Map.of(NodeId.of(node), (long) node), alpha.now));
    }

    private RequestEpoch.Result request(int node, Duration connected, long probeId, int... refusing) {
        Set<NodeId> ids = Arrays.stream(refusing).mapToObj(NodeId::of).collect(Collectors.toSet());
        return alpha.decide(new RequestEpoch(NodeId.of(node), node, connected, probeId, ids, alpha.policy, alpha.now));
    }

    private boolean opensAfterProbes(int node, Duration connected, int... refusing) {
        long probeId = Waits.probeId(EpochWait.in(alpha.state(), alpha.policy).orElseThrow());
        return request(node, connected, probeId, refusing).remaining().isEmpty();
    }
}
