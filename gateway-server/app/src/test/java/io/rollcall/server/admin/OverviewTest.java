package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.alarm.Alarm;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests the content of the overview page, and that an automatic refresh of the page transfers little data. */
@Tag("e2e")
class OverviewTest extends GatewayConsoleTest {
    private static final Pattern HASH = Pattern.compile("data-hash=\"([0-9a-f]+)\"");
    private static final Pattern CELLS = Pattern.compile("<pre id=\"fleet-cells\" hidden>(.*?)</pre>");

    private Browser browser;

    @Override
    List<String> namespaces() {
        return List.of("alpha", "beta", "calm", "sick", "small", "large", "gossip", "torn", "wild");
    }

    @BeforeEach
    void signIn() throws IOException {
        browser = fixture.signedIn();
    }

    @Test
    void map_hasACellPerNode_andListsUnhealthyNamespacesFirst() throws IOException {
        fixture.register("calm", 1, List.of(TestNode.leader(1), TestNode.node(2), TestNode.node(3)));
        fixture.register("sick", 1, List.of(TestNode.node(11), failed(12), failed(13), TestNode.node(20)));

        JsonNode map = map();
        assertThat(map.get("cells").asInt()).isEqualTo(7);
        assertThat(map.get("groups").get(0).toString())
                .isEqualTo(
                        "{\"name\":\"sick\",\"health\":\"degraded\",\"muted\":false,\"ready\":2,\"expected\":4,\"cells\":\"+11rf2+6r\",\"names\":{}}");
        assertThat(map.get("groups").get(1).toString())
                .isEqualTo(
                        "{\"name\":\"calm\",\"health\":\"healthy\",\"muted\":false,\"ready\":3,\"expected\":3,\"cells\":\"+1Rr2\",\"names\":{}}");
        assertThat(map.get("groups")).hasSize(2);
    }

    /**
     * The overview page draws the nodes as a grid. The data for that grid must stay small enough to load on a phone,
     * regardless of the number of nodes.
     */
    @Test
    @Tag("long")
    void map_staysSmall_regardlessOfFleetSize() throws Exception {
        List<String> names = new ArrayList<>(List.of("scattered"));
        IntStream.range(0, 100).mapToObj("%063d"::formatted).forEach(names::add);
        fixture.close();
        fixture = GatewayFixture.with(directory, names, Map.of());
        signIn();
        fixture.register("scattered", 1, nodes(10_000, 104_729));
        assertThat(map().get("hasIds").asBoolean()).isFalse();
        assertThat(map().toString()).hasSizeLessThan(20_000);

        fixture.register("scattered", 1, nodes(140_000, 1));
        assertThat(map().get("nodesPerCell").asInt()).isEqualTo(13);
        assertThat(map().toString()).hasSizeLessThan(20_000);

        for (int i = 0; i < 100; i++) {
            fixture.register(String.format("%063d", i), 1, nodes(100, 2));
        }
        assertThat(map().get("more").asInt()).isEqualTo(41);
        assertThat(map().toString()).hasSizeLessThan(20_000);
    }

    @Test
    @Tag("long")
    void refresh_returnsOnlyChangedParts() throws IOException {
        fixture.register("alpha", 1, nodes(9_000, 1));
        fixture.register("beta", 1, nodes(1_000, 1));
        String page = browser.get("/").body();
        assertThat(page.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(200_000);
        browser.get("/"); // This replaces the cached rendering, so that the refresh compares two renderings.
        assertThat(refresh(page)).doesNotContain("overview-map", "overview-cells", "id=\"nav\"");

        fixture.join("beta", TestNode.node(1_001));
        // The console keeps serving the cached page until a periodic timer detects the change, so poll until the change
        // appears.
        String change = await().until(() -> refresh(page), parts -> parts.contains("overview-cells"));
        assertThat(change).contains("10\u202f001", "id=\"overview-cells\"", "id=\"live-revision\"", "id=\"nav\"");
        assertThat(change).doesNotContain("id=\"overview-map\"");
        assertThat(change.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(20_000);
    }

    @Test
    void issues_areSortedBySeverityAndAge_andASharedCauseIsListedOnce() {
        fixture.register("small", 1, nodes(2, 1));
        fixture.join("small", failed(30));
        fixture.register("large", 1, nodes(9, 1));
        fixture.register("large", 1, List.of(failed(20), failed(21)));
        fixture.gateway.stopWallClock();
        fixture.raiseAlarm("changes cannot be stored", "small", "large");
        fixture.gateway.alarms.raise(
                Alarm.Subject.of(Alarm.AlarmType.NODE_CREDENTIALS),
                "few file descriptors left",
                "its consequence",
                "its remedy");
        String page = browser.get("/").body();

        assertThat(page)
                .containsSubsequence(
                        "2 namespaces</a>",
                        "changes cannot be stored",
                        "gateway: few file descriptors left",
                        "large</a>",
                        "9 of 11 ready",
                        "nodes 20 and 21 stopped sending heartbeats",
                        "small</a>",
                        "2 of 3 ready",
                        "node 30 stopped sending heartbeats");
        assertThat(page.split("its consequence", -1))
                .as("two explanations split the page into three pieces")
                .hasSize(3);
        assertThat(page).contains("2 degraded").doesNotContain("No issues.");
    }

    @Test
    void map_listsALargeCluster_beforeTheOtherHealthyOnes() throws IOException {
        fixture.register("calm", 1, nodes(3, 1));
        fixture.register("large", 1, nodes(65, 1));
        fixture.register("sick", 1, List.of(TestNode.node(1), failed(2)));

        assertThat(map().get("groups"))
                .map(group -> group.get("name").asString())
                .containsExactly("sick", "large", "calm");
    }

    @Test
    void anIncident_isListedOnlyAfterItHasEnded() {
        fixture.register("sick", 1, List.of(TestNode.node(1), failed(2)));
        await().until(() -> browser.get("/api/v1/incidents").body().contains("sick"));
        assertThat(browser.get("/").body()).containsOnlyOnce("node 2 stopped sending heartbeats");

        fixture.join("sick", TestNode.node(2));

        await().until(() -> {
            fixture.gateway.ticker.advance(Duration.ofSeconds(10)); // Incidents are stored at this interval.
            return browser.get("/").body().contains("id=\"incident-sick-degraded");
        });
        assertThat(browser.get("/").body())
                .containsPattern(
                        "<details class=\"card past\"(?![^>]* open)[^>]*>\\s*<summary[^>]*>1 past incident in");
    }

    /** A gossip cluster never has a leader, so the overview must not count it as "without a leader". */
    @Test
    void namespaceThatNeverHadALeader_isNotReportedAsAProblem() {
        fixture.register("gossip", 0, List.of(TestNode.node(1), TestNode.node(2)));
        assertThat(browser.get("/").body())
                .contains("1 healthy", "No issues.")
                .doesNotContain("without a leader", "Leader history, last");
    }

    @Test
    void timeline_hasABandPerLeader_andAGapWithoutOne() throws IOException {
        fixture.register("calm", 3, List.of(TestNode.leader(3)));
        for (int term = 1; term < 40; term++) {
            fixture.register("wild", term, List.of(TestNode.leader(term)));
        }
        fixture.register("torn", 7, List.of(TestNode.leader(1)));
        pass(Duration.ofMinutes(19));
        fixture.register("torn", 8, List.of(TestNode.leader(2)));
        pass(Duration.ofMinutes(19));
        fixture.join("torn", failed(2));
        pass(Duration.ofMinutes(19));
        String page = browser.get("/").body();

        assertThat(page).containsSubsequence("id=\"leaders-torn\"", "id=\"leaders-wild\"", "id=\"leaders-calm\"");
        assertThat(page)
                .containsSubsequence(
                        "node 1, term 7</text>", "node 2, term 8</text>", "data-kind=\"none\"", "no leader</text>");
        assertThat(page).contains("34 earlier changes", "Leader history, last hour");
    }

    /**
     * Verifies that the leader timeline shrinks to the period for which there is data. With a fixed one-hour axis, the
     * timeline of a newly started gateway would be almost empty.
     */
    @Test
    void timeline_coversOnlyTheRecordedPeriod() {
        fixture.register("alpha", 3, List.of(TestNode.leader(3)));
        assertThat(browser.get("/").body()).contains("Leader history, last 5 min");
    }

    @Test
    void totals_aggregateAllNamespaces() throws Exception {
        fixture.register("alpha", 1, nodes(30, 1));
        fixture.register("beta", 1, nodes(20, 1));
        fixture.gateway.sample(2);
        assertThat(browser.get("/").body())
                .contains("data-testid=\"nodes\">50<", " ms.</span>", "Last backup", "of 64 MiB");
    }

    @Test
    void history_isAvailableAsJson() throws IOException {
        fixture.register("alpha", 8, nodes(10, 1));
        fixture.join("alpha", failed(1));
        fixture.register("alpha", 9, List.of(TestNode.leader(1)));
        fixture.gateway.sample(360);
        JsonNode history = new ObjectMapper()
                .readTree(browser.get("/api/v1/namespaces/alpha/history").body());
        assertThat(history.get("interval").asString()).isEqualTo("10s");
        assertThat(history.get("joined").get(0).asInt()).isEqualTo(12);
        assertThat(history.get("left").size()).isEqualTo(360);
        assertThat(Instant.parse(history.get("sampled_at").asString())).isBeforeOrEqualTo(Instant.now());
        assertThat(history.get("leaders"))
                .map(span -> span.get("node_id") + "@" + span.get("term"))
                .containsSubsequence("1@8", "null@8", "1@9");
        assertThat(browser.get("/api/v1/namespaces/nobody/history").statusCode())
                .isEqualTo(404);
    }

    @Test
    void issues_areHtmlEscaped() {
        String hostile = "</pre><script>alert(1)</script>\"' onmouseover=\"x";
        fixture.register("alpha", 1, nodes(3, 1));
        fixture.raiseAlarm(hostile, "alpha");
        fixture.raiseAlarm(hostile);
        assertThat(browser.get("/").body()).contains("&lt;script").doesNotContain("<script>alert");
        assertThat(browser.get("/namespaces").body()).contains("&lt;script").doesNotContain("<script>alert");
    }

    private void pass(Duration time) throws IOException {
        fixture.gateway.advanceWallClock(time);
        fixture.advanceTime(time);
        signIn();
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
        return browser.get("/", "Rollcall-Refresh", "true", "Shown-Parts", shown)
                .body();
    }

    private static TestNode failed(int id) {
        return TestNode.failed(id);
    }

    private static List<TestNode> nodes(int count, int idStep) {
        List<TestNode> nodes = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            nodes.add(i == 1 ? TestNode.leader(1) : TestNode.node(i * idStep));
        }
        return nodes;
    }
}
