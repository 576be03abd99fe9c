package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.ChangeCause;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeDescriberTest {

    @Test
    void changesOfOneNode_shareTheirSubject() {
        assertThat(summary(ChangeCause.REGISTRATION, List.of(node(3, "active"), Map.of("term", 0, "leader", 3))))
                .isEqualTo("node 3 registered and became the leader");
    }

    @Test
    void nodesWithTheSameChange_areNamedTogether() {
        assertThat(summary(
                        ChangeCause.LEASE_SWEEP,
                        List.of(node(1, "failed"), Map.of("term", 4), node(2, "failed"), node(5, "failed"))))
                .isEqualTo("nodes 1, 2 and 5 failed (lease expired); the cluster was left without a leader in term 4");
    }

    @Test
    void manyNodesWithTheSameChange_areCounted() {
        assertThat(summary(
                        ChangeCause.LEASE_SWEEP,
                        IntStream.rangeClosed(1, 40)
                                .mapToObj(id -> node(id, "suspected"))
                                .toList()))
                .isEqualTo("40 nodes were suspected (missed heartbeats)");
    }

    @Test
    void aNewEpochOfAnEmptyCluster_namesItsCause() {
        assertThat(summary(ChangeCause.EPOCH_REQUEST, List.of(Map.of("epoch", 2, "confirmed", false))))
                .isEqualTo("the cluster had no ready member left and began waiting for a bootstrap node in epoch 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEREGISTRATION    | expired  | node 1 exited after the end of an earlier session
            EXIT_REPORT       | replaced | node 1 exited after the end of an earlier session
            PROBE_REPORT      | expired  | node 1 was no longer probed, because a waiting node had its port
            LATER_RUN         | removed  | node 1 stopped counting as missing, because a later run had finished
            """)
    void newsAboutAFailedNode_isNotDescribedAsAnotherFailure(ChangeCause cause, String ended, String expected) {
        List<?> changes = List.of(Map.of("node", 1, "status", "failed", "ended", ended));

        assertThat(summary(cause, changes)).isEqualTo(expected);
        assertThat(new ChangeDescriber(cause, changes).severity()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REGISTRATION | the cluster listed the members 1,2 in epoch 1
            READY_REPORT | the cluster was bootstrapped in epoch 1
            """)
    void aNewListOfMembers_isNotDescribedAsABootstrap(ChangeCause cause, String expected) {
        Map<?, ?> fields = Map.of("epoch", 1, "bootstrap_node", 1, "confirmed", true, "listed_members", "1,2");

        assertThat(summary(cause, List.of(fields))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DEREGISTRATION       | removed | node 1 was deregistered
            RETIREMENT           | removed | node 1 was deregistered permanently
            EVICTION             | removed | node 1 was evicted
            EVICTION             | reset   | node 1 was dropped and had to register again
            REVOCATION           | revoked | node 1 was revoked
            REVOCATION           | expired | node 1 was revoked
            STOPPED_NODE_REMOVAL | reset   | node 1 was removed from the cluster
            EXIT_REPORT          | removed | node 1 exited
            RESTORE              | expired | node 1 was dropped and had to register again
            UNKNOWN              | removed | node 1 was no longer listed
            """)
    void aRemoval_namesItsCause(ChangeCause cause, String ended, String expected) {
        assertThat(summary(cause, List.of(Map.of("node", 1, "status", "removed", "ended", ended))))
                .isEqualTo(expected);
    }

    private static String summary(ChangeCause cause, List<?> changes) {
        return new ChangeDescriber(cause, changes).summary(OptionalInt.empty());
    }

    private static Map<String, Object> node(int id, String status) {
        return Map.of("node", id, "status", status);
    }
}
