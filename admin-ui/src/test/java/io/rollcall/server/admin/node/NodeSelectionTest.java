package io.rollcall.server.admin.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.base.config.TestSettings;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.health.NodeHealth;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

class NodeSelectionTest {
    private static final NodeTableQuery DEFAULT_QUERY =
            new NodeTableQuery(NodeFilter.ALL, NodeOrder.STATE, "", false, 1, NodeTableQuery.DEFAULT_PAGE_SIZE);
    private static final Instant NOW = Instant.parse("2026-01-31T12:00:00Z");
    private static final List<NodeRow> NODES = List.of(
            node(3, "10.0.0.9", NodeStatus.ACTIVE, 4, List.of("voter"), Map.of("zone", "North")),
            node(7, "10.0.0.8", NodeStatus.FAILED, 90, List.of("voter", "gpu"), Map.of("zone", "south")),
            node(30, "10.0.0.7", NodeStatus.SUSPECTED, 12, List.of("gpu"), Map.of()));

    @Test
    void filter_combinesStateCapabilityAndText() {
        assertThat(ids(filter(NodeFilter.State.FAILED, "", ""))).containsExactly(7);
        assertThat(ids(filter(null, "gpu", ""))).containsExactly(7, 30);
        assertThat(ids(filter(null, "gp", ""))).isEmpty();
        assertThat(ids(filter(null, "", "ZONE=north"))).containsExactly(3);
        assertThat(ids(filter(null, "", "10.0.0.8"))).containsExactly(7);
        assertThat(ids(filter(null, "", "3"))).as("the exact match is first").containsExactly(3, 30);
        assertThat(ids(filter(NodeFilter.State.FAILED, "gpu", "north"))).isEmpty();
    }

    @Test
    void order_isByTheColumn_andThenById() {
        assertThat(ids(by(NodeOrder.HEARTBEAT, false))).containsExactly(3, 30, 7);
        assertThat(ids(by(NodeOrder.HEARTBEAT, true))).containsExactly(7, 30, 3);
        assertThat(ids(by(NodeOrder.ADDRESS, false))).containsExactly(30, 7, 3);
        assertThat(ids(by(NodeOrder.STATE, false))).containsExactly(7, 30, 3);
        assertThat(ids(by(NodeOrder.STATE, true))).containsExactly(3, 30, 7);
        // All nodes registered at the same time, so the ID breaks the tie.
        assertThat(ids(by(NodeOrder.JOINED, true))).containsExactly(3, 7, 30);
    }

    @Test
    void pageBeyondTheEnd_isClampedToTheLastPage() {
        List<NodeRow> many = IntStream.rangeClosed(1, 250)
                .mapToObj(id -> node(id, "10.0.0.1", NodeStatus.ACTIVE, 1, List.of(), Map.of()))
                .toList();
        NodeSelection last = NodeSelection.of(many, DEFAULT_QUERY.onPage(9));
        assertThat(last.query().page()).isEqualTo(3);
        assertThat(last.rows()).hasSize(50);
        assertThat(last.rows().getFirst().identity()).hasToString("node/201");
        assertThat(NodeSelection.of(List.of(), DEFAULT_QUERY.onPage(9)).rows()).isEmpty();
    }

    @Test
    void queryString_containsOnlyNonDefaultValues() {
        assertThat(DEFAULT_QUERY.queryString(NodeOrder.STATE)).isEmpty();
        assertThat(filter(NodeFilter.State.FAILED, "a b", "zone=x").onPage(2).queryString(NodeOrder.STATE))
                .isEqualTo("?state=failed&capability=a+b&text=zone%3Dx&page=2");
        assertThat(DEFAULT_QUERY
                        .sortedBy(NodeOrder.HEARTBEAT)
                        .sortedBy(NodeOrder.HEARTBEAT)
                        .queryString(NodeOrder.STATE))
                .isEqualTo("?order=heartbeat&descending=true");
    }

    @Test
    void csv_neutralizesFormulas_andPreservesNodeData() {
        String csv = NodeCsv.lines(List.of(node(
                        1,
                        "=HYPERLINK(\"x\")",
                        NodeStatus.ACTIVE,
                        1,
                        List.of("a,b"),
                        Map.of("note", "=1+1\n\"quoted\""))))
                .collect(Collectors.joining());
        assertThat(csv)
                .startsWith("node_id,state,leader,")
                .contains("1,ready,false,false,\"'=HYPERLINK(\"\"x\"\")\",5000,\"[\"\"a,b\"\"]\","
                        + "\"{\"\"note\"\":\"\"=1+1\\n\\\"\"quoted\\\"\"\"\"}\",")
                .endsWith("\r\n");
    }

    @Test
    void csv_hasNoFormula_atAnySeparator_andTheJsonKeepsItsValue() throws IOException {
        List<String> values = List.of(";=1+1;", "a, @b", "\t+1", "-1", ";;-2", ";\uFF1D1", "\u2028=1");
        String csv = NodeCsv.lines(List.of(node(1, "10.0.0.1", NodeStatus.ACTIVE, 1, values, Map.of("k;=1", ",=2"))))
                .collect(Collectors.joining());

        assertThat(csv.split("[,;\t\u2028]")).noneMatch(cell -> cell.matches("(?s)[ \"]*[-=+@\uFF1D].*"));
        String capabilities =
                csv.substring(csv.indexOf('['), csv.indexOf(']') + 1).replace("\"\"", "\"");
        assertThat(new ObjectMapper().readValue(capabilities, String[].class)).containsExactlyElementsOf(values);
    }

    private static List<Integer> ids(NodeTableQuery query) {
        return NodeSelection.of(NODES, query).rows().stream()
                .map(row -> row.identity().nodeId().orElseThrow())
                .toList();
    }

    @Test
    void metadata_sortsAsNumbers_beforeOtherValues_andNodesWithoutTheKeyComeLast() {
        List<String> values = List.of("9.5", "10", "None", "1e-3", "nan", "-2", "10d");
        List<NodeRow> rows = new ArrayList<>(List.of(node(0, "h", NodeStatus.ACTIVE, 0, List.of(), Map.of())));
        values.forEach(
                value -> rows.add(node(rows.size(), "h", NodeStatus.ACTIVE, 0, List.of(), Map.of("loss", value))));
        NodeTableQuery highestFirst = DEFAULT_QUERY.sortedByKey("loss", true);

        assertThat(NodeSelection.of(rows, highestFirst).found())
                .map(row -> row.metadata("loss").orElse(""))
                .containsExactly("nan", "10", "9.5", "1e-3", "-2", "None", "10d", "");
        assertThat(NodeSelection.of(rows, highestFirst.sortedByKey("loss", true))
                        .found())
                .map(row -> row.metadata("loss").orElse(""))
                .containsExactly("-2", "1e-3", "9.5", "10", "nan", "10d", "None", "");
    }

    private static NodeTableQuery by(NodeOrder order, boolean descending) {
        return new NodeTableQuery(NodeFilter.ALL, order, "", descending, 1, NodeTableQuery.DEFAULT_PAGE_SIZE);
    }

    private static NodeTableQuery filter(NodeFilter.@Nullable State state, String capability, String text) {
        return new NodeTableQuery(
                new NodeFilter(Optional.ofNullable(state), capability, text),
                NodeOrder.STATE,
                "",
                false,
                1,
                NodeTableQuery.DEFAULT_PAGE_SIZE);
    }

    private static NodeRow node(
            int id,
            String host,
            NodeStatus state,
            int heartbeatAgeSeconds,
            List<String> capabilities,
            Map<String, String> metadata) {
        NodeDetails details = new NodeDetails(host, 5_000, capabilities, metadata);
        Node node = new Node(
                new Session(NodeId.of(id), new Incarnation(1, false)),
                details,
                state,
                NOW,
                1,
                NOW,
                id,
                NodeRole.MEMBER,
                TestSettings.TIMING);
        NodeView view = new NodeView(
                node,
                false,
                false,
                NOW,
                Duration.ofSeconds(heartbeatAgeSeconds),
                Optional.empty(),
                Optional.empty(),
                true);
        var health = new NodeHealth(
                id, NodeState.of(state.wireName(), false, false), NodeHealth.Reason.NONE, NOW, details.address(), "");
        return new NodeRow(
                IdentityName.node(id), Optional.of(health), Optional.of(view), Optional.empty(), Optional.empty());
    }
}
