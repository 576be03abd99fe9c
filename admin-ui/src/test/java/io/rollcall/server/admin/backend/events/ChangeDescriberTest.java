package io.rollcall.server.admin.backend.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.store.audit.ChangeFields;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeDescriberTest {

    @Test
    void changesOfOneNode_shareTheirSubject() {
        assertThat(summary("RegisterNode", List.of(node(3, "active"), Map.of("term", 0, "leader", 3))))
                .isEqualTo("node 3 registered and became the leader");
    }

    @Test
    void nodesWithTheSameChange_areNamedTogether() {
        assertThat(summary("", List.of(node(1, "failed"), Map.of("term", 4), node(2, "failed"), node(5, "failed"))))
                .isEqualTo("nodes 1, 2 and 5 failed (lease expired); the cluster was left without a leader in term 4");
    }

    @Test
    void manyNodesWithTheSameChange_areCounted() {
        assertThat(summary(
                        "",
                        IntStream.rangeClosed(1, 40)
                                .mapToObj(id -> node(id, "suspected"))
                                .toList()))
                .isEqualTo("40 nodes were suspected (missed heartbeats)");
    }

    @Test
    void aNewEpochOfAnEmptyCluster_namesItsCause() {
        assertThat(summary("RequestEpoch", List.of(Map.of("epoch", 2, "confirmed", false))))
                .isEqualTo("the cluster had no ready member left and began waiting for a bootstrap node in epoch 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            RemoveNode        | expired  | node 1 exited after the end of an earlier session
            ReportExit        | replaced | node 1 exited after the end of an earlier session
            RecordProbes      | expired  | node 1 was no longer probed, because a waiting node had its port
            ExcuseEarlierRuns | removed  | node 1 stopped counting as missing, because a later run had finished
            """)
    void newsAboutAFailedNode_isNotDescribedAsAnotherFailure(String method, String ended, String expected) {
        List<?> changes = List.of(Map.of("node", 1, "status", "failed", "ended", ended));

        assertThat(summary(method, changes)).isEqualTo(expected);
        assertThat(new ChangeDescriber(method, changes).severity()).isEmpty();
    }

    @Test
    void aNewListOfMembers_isNotDescribedAsABootstrap() {
        MethodInference inference = new MethodInference();
        List<String> summaries = Stream.of(null, "1,2", "1,2")
                .map(listed -> new Change.BootstrapChanged(
                        1,
                        new Bootstrap(
                                1,
                                new Session(NodeId.of(1), new Incarnation(1, false)),
                                true,
                                true,
                                null,
                                listed,
                                null)))
                .map(change -> summary(inference.next(change), List.of(ChangeFields.of(new LogEntry(change, 1)))))
                .toList();

        assertThat(summaries)
                .containsExactly(
                        "the cluster was bootstrapped in epoch 1",
                        "the cluster listed the members 1,2 in epoch 1",
                        "the cluster was bootstrapped in epoch 1");
    }

    private static String summary(String method, List<?> changes) {
        return new ChangeDescriber(method, changes).summary(OptionalInt.empty());
    }

    private static Map<String, Object> node(int id, String status) {
        return Map.of("node", id, "status", status);
    }
}
