package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.server.admin.ConsoleBackend.Issue;
import io.rollcall.server.admin.ConsoleBackend.NodeState;
import io.rollcall.server.admin.ConsoleBackend.NodeView;
import io.rollcall.server.admin.ConsoleBackend.Severity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the content of the overview page, and that an automatic refresh of the page transfers little data. */
class OverviewTest extends ConsoleTest {
    private static final Pattern HASH = Pattern.compile("data-hash=\"([0-9a-f]+)\"");
    private static final Pattern CELLS = Pattern.compile("<pre id=\"fleet-cells\" hidden>(.*?)</pre>");

    private Browser browser;

    @BeforeEach
    void signIn() throws IOException {
        browser = fixture.signedIn();
    }

    @Test
    void map_hasACellPerNode_andListsUnhealthyNamespacesFirst() throws IOException {
        fixture.backend.putNamespace(
                "calm", 1, List.of(FakeBackend.leader(1), FakeBackend.node(2), FakeBackend.node(3)));
        fixture.backend.putNamespace(
                "sick",
                1,
                List.of(FakeBackend.node(11), failed(12), failed(13), FakeBackend.node(20)),
                issue(Severity.PROBLEM, "no leader since term 1", 5));
        fixture.backend.putNamespace("void", 0, List.of());

        JsonNode map = map();
        assertThat(map.get("cells").asInt()).isEqualTo(7);
        assertThat(map.get("groups").get(0).toString())
                .isEqualTo("{\"name\":\"sick\",\"nodes\":4,\"cells\":\"+11af2+6a\"}");
        assertThat(map.get("groups").get(1).toString())
                .isEqualTo("{\"name\":\"calm\",\"nodes\":3,\"cells\":\"+1Aa2\"}");
        assertThat(map.get("groups")).hasSize(2);
    }

    /**
     * The overview page draws the nodes as a grid. The data for that grid must stay small enough to load on a phone,
     * regardless of the number of nodes.
     */
    @Test
    void map_staysSmall_regardlessOfFleetSize() throws IOException {
        fixture.backend.putNamespace("scattered", 1, nodes(10_000, 104_729));
        assertThat(map().get("hasIds").asBoolean()).isFalse();
        assertThat(map().toString()).hasSizeLessThan(20_000);

        fixture.backend.putNamespace("scattered", 1, nodes(150_000, 1));
        assertThat(map().get("nodesPerCell").asInt()).isEqualTo(13);
        assertThat(map().toString()).hasSizeLessThan(20_000);

        for (int i = 0; i < 100; i++) {
            fixture.backend.putNamespace(String.format("%063d", i), 1, nodes(100, 2));
        }
        assertThat(map().get("more").asInt()).isEqualTo(41);
        assertThat(map().toString()).hasSizeLessThan(20_000);
    }

    @Test
    void refresh_returnsOnlyChangedParts() throws IOException {
        fixture.backend.putNamespace("alpha", 1, nodes(9_000, 1));
        fixture.backend.putNamespace("beta", 1, nodes(1_000, 1));
        String page = browser.get("/").body();
        assertThat(page.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(200_000);
        assertThat(refresh(page)).doesNotContain("overview-map", "overview-cells", "id=\"nav\"");

        fixture.backend.join("beta", FakeBackend.node(1_001));
        // The console keeps serving the cached page until a periodic timer detects the change, so poll until the change
        // appears.
        String change = await().until(() -> refresh(page), parts -> parts.contains("overview-cells"));
        assertThat(change).contains("10\u202f001", "id=\"overview-cells\"", "id=\"live-revision\"", "id=\"nav\"");
        assertThat(change).doesNotContain("id=\"overview-map\"");
        assertThat(change.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(20_000);
    }

    @Test
    void issues_areSortedByImpact_andExplainedOnce() {
        Issue full = issue(Severity.PROBLEM, "changes cannot be stored", 10);
        fixture.backend.putNamespace("small", 1, nodes(2, 1), full, issue(Severity.WARNING, "1 node failed", 700));
        fixture.backend.putNamespace("large", 1, nodes(9, 1), full, issue(Severity.WARNING, "2 nodes failed", 20));
        fixture.backend.setGatewayIssues(issue(Severity.WARNING, "gateway: few file descriptors left", 5));
        String page = browser.get("/").body();

        assertThat(page)
                .containsSubsequence(
                        "2 namespaces</a>: changes cannot be stored",
                        "gateway: few file descriptors left",
                        "large</a>: 2 nodes failed",
                        "small</a>: 1 node failed");
        assertThat(page.split("its consequence", -1))
                .as("two explanations split the page into three pieces")
                .hasSize(3);
        assertThat(page).contains("2 with a problem").doesNotContain("No issues.");
    }

    /** A gossip cluster never has a leader, so the overview must not count it as "without a leader". */
    @Test
    void namespaceThatNeverHadALeader_isNotReportedAsAProblem() {
        fixture.backend.putNamespace("gossip", 0, List.of(FakeBackend.node(1), FakeBackend.node(2)));
        assertThat(browser.get("/").body())
                .contains("All healthy", "No issues.")
                .doesNotContain("without a leader", "Leader history, last");
    }

    @Test
    void timeline_hasABandPerLeader_andAGapWithoutOne() {
        fixture.backend.putNamespace("calm", 3, List.of(FakeBackend.leader(3)));
        fixture.backend.overview().setLeaderHistory("calm", "3@3");
        fixture.backend.putNamespace("torn", 9, List.of(FakeBackend.node(1)));
        fixture.backend.overview().setLeaderHistory("torn", "1@7", "2@8", "0@8");
        fixture.backend.putNamespace("wild", 40, List.of(FakeBackend.leader(1)));
        fixture.backend
                .overview()
                .setLeaderHistory(
                        "wild",
                        IntStream.range(1, 40).mapToObj(i -> i + "@" + i).toArray(String[]::new));
        String page = browser.get("/").body();

        assertThat(page).containsSubsequence("id=\"leaders-torn\"", "id=\"leaders-wild\"", "id=\"leaders-calm\"");
        assertThat(page)
                .containsSubsequence(
                        "node 1, term 7</text>", "node 2, term 8</text>", "data-kind=\"none\"", "no leader</text>");
        assertThat(page).contains("32 earlier changes", "Leader history, last hour");
    }

    /**
     * Verifies that the leader timeline shrinks to the period for which there is data. With a fixed one-hour axis, the
     * timeline of a newly started gateway would be almost empty.
     */
    @Test
    void timeline_coversOnlyTheRecordedPeriod() {
        fixture.backend.putNamespace(
                "alpha", 3, List.of(FakeBackend.leader(3))); // This node has been leader for 200 s.
        assertThat(browser.get("/").body()).contains("Leader history, last 5 min");
    }

    @Test
    void totals_aggregateAllNamespaces() {
        fixture.backend.putNamespace("alpha", 1, nodes(30, 1));
        fixture.backend.putNamespace("beta", 1, nodes(20, 1));
        fixture.backend.overview().certificateExpiresIn = Duration.ofHours(50);
        assertThat(browser.get("/").body())
                .doesNotContain("suspected or failed")
                .contains("data-testid=\"nodes\">50<", "ms</span>", "Renew it soon", "of 64 MiB")
                .containsPattern("<p class=\"big num\">[0-9.]+ <span class=\"unit\">/s");
        fixture.backend.overview().certificateExpiresIn = Duration.ofHours(-1);
        fixture.backend.join("alpha", failed(31));
        assertThat(browser.get("/").body()).contains(">Expired<", "Peak: 1 suspected or failed");
    }

    @Test
    void history_isAvailableAsJson() throws IOException {
        fixture.backend.putNamespace("alpha", 9, nodes(10, 1));
        fixture.backend.overview().setLeaderHistory("alpha", "2@8", "0@8", "1@9");
        JsonNode history = new ObjectMapper()
                .readTree(browser.get("/api/v1/namespaces/alpha/history").body());
        assertThat(history.get("interval").asDouble()).isEqualTo(10);
        assertThat(history.get("active")).hasSize(360);
        assertThat(history.get("active").get(359).asInt()).isEqualTo(10);
        assertThat(history.get("heartbeat_age").get(205).asDouble()).isBetween(11.6, 12.4);
        assertThat(history.get("left").get(210).asInt()).isEqualTo(3);
        assertThat(Instant.parse(history.get("sampled_at").asText())).isBeforeOrEqualTo(Instant.now());
        assertThat(history.get("leaders").get(1).get("node_id").isNull()).isTrue();
        assertThat(history.get("leaders").get(2).get("term").asLong()).isEqualTo(9);
        assertThat(browser.get("/api/v1/namespaces/beta/history").statusCode()).isEqualTo(404);
    }

    @Test
    void namesAndIssues_areHtmlEscaped() {
        String hostile = "</pre><script>alert(1)</script>\"' onmouseover=\"x";
        fixture.backend.putNamespace(hostile, 1, nodes(3, 1), issue(Severity.PROBLEM, hostile, 5));
        fixture.backend.setGatewayIssues(issue(Severity.PROBLEM, hostile, 5));
        assertThat(browser.get("/").body()).contains("&lt;script").doesNotContain("<script>alert");
        assertThat(browser.get("/namespaces").body()).contains("&lt;script").doesNotContain("<script>alert");
    }

    private JsonNode map() throws IOException {
        Matcher cells = CELLS.matcher(browser.get("/").body());
        assertThat(cells.find()).isTrue();
        return new ObjectMapper().readTree(cells.group(1));
    }

    /**
     * Simulates the automatic refresh of a page that is open in a browser. The request includes the hash of each
     * section that {@code page} already contains.
     */
    private String refresh(String page) {
        String shown = HASH.matcher(page).results().map(hash -> hash.group(1)).collect(Collectors.joining(" "));
        return browser.get("/", "HX-Request", "true", "Shown-Parts", shown).body();
    }

    private static NodeView failed(int id) {
        return FakeBackend.node(id, NodeState.FAILED, Duration.ofMinutes(5), Map.of());
    }

    private static List<NodeView> nodes(int count, int idStep) {
        List<NodeView> nodes = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            nodes.add(i == 1 ? FakeBackend.leader(1) : FakeBackend.node(i * idStep));
        }
        return nodes;
    }

    private static Issue issue(Severity severity, String summary, long secondsAgo) {
        return new Issue(severity, summary, Instant.now().minusSeconds(secondsAgo), "its consequence", "its remedy");
    }
}
