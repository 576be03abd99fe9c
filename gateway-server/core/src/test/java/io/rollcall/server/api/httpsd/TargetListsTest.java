package io.rollcall.server.api.httpsd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.server.error.RefusedException;
import io.rollcall.server.namespace.Incarnation;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the selection, addresses, labels and caching of Prometheus targets. */
class TargetListsTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");
    private static final NamespaceName BETA = new NamespaceName("beta");
    private static final TargetQuery ALL = TargetQuery.of(Map.of());

    private final TargetLists lists = new TargetLists();
    private final List<Integer> scannedCounts = new ArrayList<>();

    private static Node node(int id, NodeStatus status, NodeDetails details) {
        Session session = new Session(NodeId.of(id), new Incarnation(id, false));
        return new Node(session, details, status, Instant.EPOCH, 1, Instant.EPOCH, id, NodeRole.MEMBER);
    }

    private static Node node(int id, String host, List<String> capabilities, Map<String, String> metadata) {
        return node(id, NodeStatus.ACTIVE, new NodeDetails(host, 5000, capabilities, metadata));
    }

    private static Node node(int id, NodeRole role) {
        Session session = new Session(NodeId.of(id), new Incarnation(id, false));
        NodeDetails details = new NodeDetails("10.0.0." + id, 5000, List.of(), Map.of());
        return new Node(session, details, NodeStatus.ACTIVE, Instant.EPOCH, 1, Instant.EPOCH, id, role);
    }

    private static NamespaceState state(Node... nodes) {
        NamespaceState state = NamespaceState.empty(Instant.EPOCH);
        for (Node node : nodes) {
            state = new Change.NodeChanged(node, Optional.empty()).applyTo(state);
        }
        return state;
    }

    private String json(NamespaceState state, TargetQuery query) {
        ByteBuffer json = lists.of(ALPHA, state, query, scannedCounts::add);
        return StandardCharsets.UTF_8.decode(json).toString();
    }

    private List<String> targets(NamespaceState state, Map<String, List<String>> parameters) throws IOException {
        List<Map<String, Object>> groups =
                new ObjectMapper().readValue(json(state, TargetQuery.of(parameters)), new TypeReference<>() {});
        List<String> targets = new ArrayList<>();
        for (Map<String, Object> group : groups) {
            assertThat(group).containsOnlyKeys("targets", "labels");
            targets.add(((List<?>) group.get("targets")).get(0).toString());
        }
        return targets;
    }

    private static Map<String, String> labels(List<String> capabilities, Map<String, String> metadata) {
        return TargetLabels.of(ALPHA, node(7, "10.0.0.7", capabilities, metadata), true);
    }

    @Test
    void aTargetGroup_hasOnlyTargetsAndLabels() {
        assertThat(json(state(node(7, "10.0.0.7", List.of("raft"), Map.of("zone", "\"a\"\\ü"))), ALL))
                .isEqualTo("[{\"targets\":[\"10.0.0.7:5000\"],\"labels\":{"
                        + "\"__meta_rollcall_namespace\":\"alpha\",\"__meta_rollcall_node_id\":\"7\","
                        + "\"__meta_rollcall_status\":\"active\",\"__meta_rollcall_leader\":\"false\","
                        + "\"__meta_rollcall_capability_raft\":\"true\","
                        + "\"__meta_rollcall_metadata_zone\":\"\\\"a\\\"\\\\ü\"}}]");
        assertThat(json(NamespaceState.empty(Instant.EPOCH), TargetQuery.of(Map.of("port", List.of("1")))))
                .isEqualTo("[]");
    }

    @Test
    void addresses_supportIpv4_bracketedIpv6_andHostNames() throws IOException {
        NamespaceState state = state(
                node(1, "10.0.0.1", List.of(), Map.of()),
                node(2, "fd00::2", List.of(), Map.of()),
                node(3, "three.example", List.of(), Map.of()));
        assertThat(targets(state, Map.of())).containsExactly("10.0.0.1:5000", "[fd00::2]:5000", "three.example:5000");
    }

    @Test
    void b3_onlyReadyNodes_areListed_alsoIfOnlyTheBootstrapStateHasChanged() throws IOException {
        Node holder = node(1, NodeRole.JOINING);
        NamespaceState granted = new Change.BootstrapChanged(5, new Bootstrap(1, holder.session(), false))
                .applyTo(state(
                        holder,
                        node(2, NodeRole.MEMBER),
                        node(3, NodeRole.INELIGIBLE),
                        node(4, NodeRole.JOINING_INELIGIBLE)));
        assertThat(targets(granted, Map.of())).containsExactly("10.0.0.3:5000");

        NamespaceState adopted = new Change.BootstrapChanged(6, new Bootstrap(1, null, true)).applyTo(granted);
        assertThat(targets(adopted, Map.of())).containsExactly("10.0.0.2:5000", "10.0.0.3:5000");
    }

    @Test
    void failedNodes_areExcluded_andSuspectedNodesAreListed() throws IOException {
        NodeDetails details = new NodeDetails("10.0.0.1", 5000, List.of(), Map.of());
        NamespaceState state = state(node(1, NodeStatus.FAILED, details), node(2, NodeStatus.SUSPECTED, details));
        assertThat(targets(state, Map.of())).hasSize(1);
        assertThat(json(state, ALL)).contains("\"__meta_rollcall_status\":\"suspected\"");
    }

    /** Verifies, among other cases, that a query for a named port omits the nodes that do not define that port. */
    @Test
    void aQuery_selectsThePort_andFiltersByCapability() throws IOException {
        NamespaceState state = state(
                node(1, "10.0.0.1", List.of("raft"), Map.of("port.metrics", "9101")),
                node(2, "10.0.0.2", List.of("raft", "disk"), Map.of("port.metrics", "65536")),
                node(3, "10.0.0.3", List.of("disk"), Map.of()));
        assertThat(targets(state, Map.of("port", List.of("metrics")))).containsExactly("10.0.0.1:9101");
        assertThat(targets(state, Map.of("port", List.of("9100"))))
                .containsExactly("10.0.0.1:9100", "10.0.0.2:9100", "10.0.0.3:9100");
        assertThat(targets(state, Map.of("capability", List.of("raft"))))
                .containsExactly("10.0.0.1:5000", "10.0.0.2:5000");
        assertThat(targets(state, Map.of("capability", List.of("disk", "raft"))))
                .containsExactly("10.0.0.2:5000");
        assertThat(targets(state, Map.of("capability", List.of("raf")))).isEmpty();
    }

    /**
     * Two target lists are built concurrently from different revisions. Verifies that the cache keeps the list for the
     * newer revision, even if the list for the older revision is finished last.
     */
    @Test
    void concurrentBuilds_cacheTheNewerList() {
        NamespaceState oneNode = state(node(1, "10.0.0.1", List.of(), Map.of()));
        NamespaceState twoNodes =
                state(node(1, "10.0.0.1", List.of(), Map.of()), node(2, "10.0.0.2", List.of(), Map.of()));
        lists.of(ALPHA, oneNode, ALL, scanned -> json(twoNodes, ALL));
        assertThat(json(twoNodes, ALL)).contains("10.0.0.2");
        assertThat(scannedCounts).as("the newer list is built only once").containsExactly(2);
    }

    /**
     * Verifies that the queries, which are the cache keys, count toward the cache size. Each query in this test takes
     * about 16 KiB, but each target list takes only 2 bytes, so the lists alone would never cause an eviction.
     */
    @Test
    void queries_countTowardTheCacheSize() {
        int queries = 10;
        int maxCached = 3;
        TargetLists small = new TargetLists(64 << 10);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < queries; i++) {
                String suffix = "x".repeat(100) + i;
                List<String> unknown = IntStream.range(0, 64)
                        .mapToObj(capability -> capability + suffix)
                        .toList();
                small.of(
                        ALPHA,
                        NamespaceState.empty(Instant.EPOCH),
                        TargetQuery.of(Map.of("capability", unknown)),
                        scannedCounts::add);
            }
        }
        assertThat(scannedCounts).as("cache misses").hasSizeGreaterThanOrEqualTo(2 * queries - maxCached);
    }

    @Test
    void moreCapabilitiesThanANodeCanHave_areRefused() {
        assertThatThrownBy(() -> TargetQuery.of(Map.of("capability", Collections.nCopies(65, "raft"))))
                .isInstanceOf(RefusedException.class)
                .hasMessage("capability: 65 values (expected: at most 64)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"port=", "port=0", "port=65536", "port=1&port=2", "capability=", "namespace=beta"})
    void anInvalidQuery_isRefused(String query) {
        Map<String, List<String>> parameters = new java.util.HashMap<>();
        for (String parameter : query.split("&", -1)) {
            String[] parts = parameter.split("=", -1);
            parameters.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(parts[1]);
        }
        assertThatThrownBy(() -> TargetQuery.of(parameters))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("(expected: ");
    }

    /** Verifies that each character that is invalid in a Prometheus label name is replaced with an underscore. */
    @Test
    void labelNames_areSanitized() {
        assertThat(labels(List.of("gossip/2", "größer"), Map.of("rack-id", "r1", "𝒳", "x")))
                .containsEntry("__meta_rollcall_capability_gossip_2", "true")
                .containsEntry("__meta_rollcall_capability_gr__er", "true")
                .containsEntry("__meta_rollcall_metadata_rack_id", "r1")
                .containsEntry("__meta_rollcall_metadata__", "x");
    }

    /** Verifies which value is used when several metadata keys produce the same label name. */
    @Test
    void collidingKeys_preferTheExactMatch_thenAlphabeticalOrder() {
        assertThat(labels(List.of(), Map.of("a-b", "1", "a_b", "2", "a.b", "3")))
                .containsEntry("__meta_rollcall_metadata_a_b", "2");
        assertThat(labels(List.of(), Map.of("a.b", "3", "a-b", "1")))
                .containsEntry("__meta_rollcall_metadata_a_b", "1");
    }

    /**
     * A node that could set labels such as {@code __address__} or {@code job} could redirect the scrape or impersonate
     * another job.
     */
    @Test
    void aNode_cannotSetLabelsThatConfigureTheScrape() {
        List<String> hostile = List.of("__address__", "job", "instance", "__scheme__", "__param_x", "");
        for (String name : hostile) {
            assertThat(labels(List.of(name), Map.of(name, "x")).keySet())
                    .allMatch(label -> label.startsWith("__meta_rollcall_"));
        }
        assertThat(labels(List.of("leader"), Map.of("node_id", "8", "namespace", "beta")))
                .containsEntry("__meta_rollcall_node_id", "7")
                .containsEntry("__meta_rollcall_namespace", "alpha");
    }

    @Test
    void aList_isBuiltOncePerRevisionQueryAndNamespace() {
        NamespaceState oneNode = state(node(1, "10.0.0.1", List.of(), Map.of()));
        NamespaceState twoNodes =
                state(node(1, "10.0.0.1", List.of(), Map.of()), node(2, "10.0.0.2", List.of(), Map.of()));
        String first = json(oneNode, ALL);
        assertThat(json(oneNode, ALL)).isEqualTo(first);
        assertThat(scannedCounts).containsExactly(1);
        assertThat(json(twoNodes, ALL)).contains("10.0.0.2");
        assertThat(json(oneNode, ALL)).as("an older list is never returned").contains("10.0.0.2");
        assertThat(scannedCounts).containsExactly(1, 2);
        assertThat(json(twoNodes, TargetQuery.of(Map.of("port", List.of("1"))))).contains("10.0.0.2:1\"");
        lists.of(BETA, oneNode, ALL, scannedCounts::add);
        assertThat(scannedCounts).containsExactly(1, 2, 2, 1);
    }
}
