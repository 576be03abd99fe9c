package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.NodeRole;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Tests Prometheus service discovery with the API token of a viewer of the namespace alpha. */
class TargetsApiTest extends GatewayConsoleTest {
    private static final String TARGETS = "/api/v1/namespaces/alpha/targets";

    private Browser prometheus;
    private String token;

    record Group(List<String> targets, Map<String, String> labels) {}

    @BeforeEach
    void createToken() throws IOException {
        // The memory store has a complete list only after the node timeout.
        fixture.gateway.passSeconds(16);
        prometheus = fixture.newBrowser();
        token = fixture.createToken("prometheus", "viewer", "alpha");
    }

    private static TestNode node(int id, String host, List<String> capabilities, Map<String, String> metadata) {
        return new TestNode(id, new NodeDetails(host, 5000, capabilities, metadata), NodeRole.INELIGIBLE, false, false);
    }

    private void register(TestNode... nodes) {
        fixture.register("alpha", 1, List.of(nodes));
    }

    private HttpResponse<String> get(String query) {
        return prometheus.get(TARGETS + query, "Authorization", "Bearer " + token);
    }

    private Group[] groups(String query) throws IOException {
        return new ObjectMapper().readValue(get(query).body(), Group[].class);
    }

    private List<String> targets(String query) throws IOException {
        return Stream.of(groups(query))
                .flatMap(group -> group.targets().stream())
                .toList();
    }

    private Map<String, String> labels(List<String> capabilities, Map<String, String> metadata) throws IOException {
        register(node(7, "10.0.0.7", capabilities, metadata));
        return groups("")[0].labels();
    }

    @Test
    void i1_theList_requiresARoleInTheNamespace_andIsRefusedIfIncomplete() throws Exception {
        assertThat(get("").body()).isEqualTo("[]");
        assertThat(prometheus.get(TARGETS).statusCode()).isEqualTo(401);

        restart();
        prometheus = fixture.newBrowser();
        assertThat(get("").statusCode()).isEqualTo(503);
        assertThat(get("").body()).contains("may be incomplete");

        token = fixture.createToken("other", "administrator", "beta");
        assertThat(get("").statusCode()).isEqualTo(404);
    }

    @Test
    void aTargetGroup_hasOnlyTargetsAndLabels() {
        register(node(7, "10.0.0.7", List.of("raft"), Map.of("zone", "\"a\"\\ü")));
        assertThat(get("").body())
                .isEqualTo("[{\"targets\":[\"10.0.0.7:5000\"],\"labels\":{"
                        + "\"__meta_rollcall_namespace\":\"alpha\",\"__meta_rollcall_node_id\":\"7\","
                        + "\"__meta_rollcall_status\":\"active\",\"__meta_rollcall_leader\":\"false\","
                        + "\"__meta_rollcall_capability_raft\":\"true\","
                        + "\"__meta_rollcall_metadata_zone\":\"\\\"a\\\"\\\\ü\"}}]");
    }

    @Test
    void addresses_supportIpv4_bracketedIpv6_andHostNames() throws IOException {
        register(
                node(1, "10.0.0.1", List.of(), Map.of()),
                node(2, "fd00::2", List.of(), Map.of()),
                node(3, "three.example", List.of(), Map.of()));
        assertThat(targets("")).containsExactly("10.0.0.1:5000", "[fd00::2]:5000", "three.example:5000");
    }

    @Test
    void b3_onlyReadyNodes_areListed_alsoIfSuspected() throws IOException {
        register(
                node(0, "10.0.0.0", List.of(), Map.of()),
                new TestNode(1, TestNode.node(1).details(), NodeRole.JOINING_INELIGIBLE, false, false));
        fixture.gateway.passSeconds(12);
        assertThat(targets("")).containsExactly("10.0.0.0:5000");
        assertThat(groups("")[0].labels()).containsEntry("__meta_rollcall_status", "suspected");
    }

    /** Verifies, among other cases, that a query for a named port omits the nodes that do not define that port. */
    @Test
    void aQuery_selectsThePort_andFiltersByCapability() throws IOException {
        register(
                node(1, "10.0.0.1", List.of("raft"), Map.of("port.metrics", "9101")),
                node(2, "10.0.0.2", List.of("raft", "disk"), Map.of("port.metrics", "65536")),
                node(3, "10.0.0.3", List.of("disk"), Map.of()));
        assertThat(targets("?port=metrics")).containsExactly("10.0.0.1:9101");
        assertThat(targets("?port=9100")).containsExactly("10.0.0.1:9100", "10.0.0.2:9100", "10.0.0.3:9100");
        assertThat(targets("?capability=raft")).containsExactly("10.0.0.1:5000", "10.0.0.2:5000");
        assertThat(targets("?capability=disk&capability=raft")).containsExactly("10.0.0.2:5000");
        assertThat(targets("?capability=raf")).isEmpty();
    }

    @Test
    void anInvalidQuery_isRefused() {
        String most = "capability=raft" + "&capability=raft".repeat(63);
        assertThat(get("?port=65535&" + most).statusCode()).isEqualTo(200);
        for (String query : List.of(
                "port=",
                "port=0",
                "port=65536",
                "port=1&port=2",
                "capability=",
                "namespace=beta",
                most + "&capability=x")) {
            assertThat(get("?" + query).body()).as(query).contains("bad_request", "(expected: ");
        }
    }

    /** Verifies that each character that is invalid in a Prometheus label name is replaced with an underscore. */
    @Test
    void labelNames_areSanitized() throws IOException {
        assertThat(labels(List.of("gossip/2", "größer"), Map.of("rack-id", "r1", "𝒳", "x")))
                .containsEntry("__meta_rollcall_capability_gossip_2", "true")
                .containsEntry("__meta_rollcall_capability_gr__er", "true")
                .containsEntry("__meta_rollcall_metadata_rack_id", "r1")
                .containsEntry("__meta_rollcall_metadata__", "x");
    }

    /** Verifies which value is used when several metadata keys produce the same label name. */
    @Test
    void collidingKeys_preferTheExactMatch_thenAlphabeticalOrder() throws IOException {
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
    void aNode_cannotSetLabelsThatConfigureTheScrape() throws IOException {
        List<String> hostile = List.of("__address__", "job", "instance", "__scheme__", "__param_x", "");
        for (String name : hostile) {
            assertThat(labels(List.of(name), Map.of(name, "x")).keySet())
                    .isNotEmpty()
                    .allMatch(label -> label.startsWith("__meta_rollcall_"));
        }
        assertThat(labels(List.of("leader"), Map.of("node_id", "8", "namespace", "beta")))
                .containsEntry("__meta_rollcall_node_id", "7")
                .containsEntry("__meta_rollcall_namespace", "alpha");
    }
}
