package io.rollcall.server.api.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.Ownership;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.SplitDetector;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.UpdateLeaderRequest;
import io.rollcall.v1.UpdateLeaderResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detection of conflicts without terms (L5). */
class ClusterChecksTest {
    private static final int FIRST_LEGACY_NODE = 7;

    private ServedNamespace alpha;
    private ClusterChecks checks;

    @BeforeEach
    void open() throws Exception {
        alpha = new ServedNamespace();
        checks = new ClusterChecks(alpha.registry, alpha.splits);
    }

    @AfterEach
    void close() {
        alpha.close();
    }

    /**
     * In a script, "2" means that node 2 reports itself, "4>2" that node 4 reports node 2, and "." that the heartbeat
     * interval of 10 s elapses. Nodes 7 and 8 are legacy clients. Claimant 0 means that there is no conflict.
     */
    @ParameterizedTest
    @CsvSource({
        "1 1 2 2 2, 2, 0",
        "1 1 2 1 1, 1, 0",
        "1 1 2 3>1 2, 2, 0",
        "1 2 . . . . 1 2, 2, 0",
        "1 2 1 2, 1, 2",
        "1 2 3 1 2 3, 1, 2",
        "3>1 1 4>2 2 3>1 1 4>2 2, 1, 2",
        "1 2 1 2 . 1 2 . 1 2 . 1 2 . 1 2, 1, 2",
        "1 2 1 2 . 1 . 1 . 1 . 1, 1, 0",
        "1 2 1 2 . 2 . 2 . 2 . 2, 2, 0",
        "1 2 1 2 2>1, 1, 0",
        "1 2 1 2 1>2, 2, 0",
        "7 8 7 8, 8, 7",
        "7 8 7 8 . . . ., 8, 0"
    })
    void l5_onlyNodesThatKeepReportingThemselves_areInConflict(String script, int leader, int claimant) {
        for (int node = 1; node <= 8; node++) {
            Registrations.register(alpha.namespace(), node, incarnation(node));
        }
        for (String step : script.split(" ", -1)) {
            if (step.equals(".")) {
                alpha.ticker.advance(Duration.ofSeconds(10));
            } else {
                report(step.charAt(0) - '0', step.charAt(step.length() - 1) - '0');
            }
            runChecks();
        }
        GetLeaderResponse reply = alpha.invoke(
                ServedNamespace.OPERATOR,
                observer -> alpha.leaders.getLeader(GetLeaderRequest.getDefaultInstance(), observer));
        assertThat(reply.getLeader().getNodeId()).isEqualTo(leader);
        assertThat(reply.getConflict().getClaimantId()).isEqualTo(claimant);
        assertThat(reply.getConflict().getLeaderId()).isEqualTo(claimant == 0 ? 0 : leader);
    }

    @Test
    void l5_aNewOwner_clearsAStoredConflictThatNobodyRepeats() {
        l5_onlyNodesThatKeepReportingThemselves_areInConflict("1 2 1 2", 1, 2);
        SplitDetector restarted = new SplitDetector(alpha.ticker);
        restarted.promoted(alpha.namespace().name(), alpha.namespace().state(), Ownership.PERMANENT);
        checks = new ClusterChecks(alpha.registry, restarted);

        runChecks();

        assertThat(alpha.namespace().state().leader().conflict()).isNull();
    }

    private void runChecks() {
        checks.run();
        // Commands complete in order, so this removal of an unknown node waits for the checks' commands.
        Registrations.remove(alpha.namespace(), 99);
    }

    private void report(int reporter, int leader) {
        alpha.ticker.advance(Duration.ofMillis(1));
        UpdateLeaderRequest request = UpdateLeaderRequest.newBuilder()
                .setLeaderId(leader)
                .setIncarnation(incarnation(reporter))
                .build();
        alpha.<UpdateLeaderResponse>invoke(
                ServedNamespace.node(reporter), reply -> alpha.leaders.updateLeader(request, reply));
    }

    private static long incarnation(int node) {
        return node < FIRST_LEGACY_NODE ? node : 0;
    }
}
