package io.rollcall.adminui;

import static io.rollcall.adminui.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.adminui.ConsoleBackend.Attention;
import io.rollcall.adminui.ConsoleBackend.NodeState;
import io.rollcall.adminui.ConsoleBackend.NodeView;
import io.rollcall.adminui.ConsoleBackend.Severity;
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

/** What the overview says, and how little of it travels when something changes. */
class OverviewTest extends ConsoleTest {
    private static final Pattern HASH = Pattern.compile("data-hash=\"([0-9a-f]+)\"");
    private static final Pattern CELLS = Pattern.compile("<pre id=\"fleet-cells\" hidden>(.*?)</pre>");

    private Browser browser;

    @BeforeEach
    void signIn() throws IOException {
        browser = fixture.signedIn();
    }

    @Test
    void theMap_hasACellForEachNode_theNeediestNamespaceFirst() throws IOException {
        fixture.backend.found("calm", 1, List.of(FakeBackend.leader(1), FakeBackend.node(2), FakeBackend.node(3)));
        fixture.backend.found(
                "sick",
                1,
                List.of(FakeBackend.node(11), failed(12), failed(13), FakeBackend.node(20)),
                issue(Severity.PROBLEM, "no leader since term 1", 5));
        fixture.backend.found("void", 0, List.of());

        JsonNode map = map();
        assertThat(map.get("cells").asInt()).isEqualTo(7);
        assertThat(map.get("groups").get(0).toString())
                .isEqualTo("{\"name\":\"sick\",\"nodes\":4,\"cells\":\"+10af2+6a\"}");
        assertThat(map.get("groups").get(1).toString()).isEqualTo("{\"name\":\"calm\",\"nodes\":3,\"cells\":\"Aa2\"}");
        assertThat(map.get("groups")).hasSize(2);
    }

    /** Whatever the fleet, a page on a phone gets few bytes. */
    @Test
    void theMap_isSmall_whateverTheFleet() throws IOException {
        fixture.backend.found("scattered", 1, nodes(10_000, 104_729));
        assertThat(map().get("hasIds").asBoolean()).isFalse();
        assertThat(map().toString()).hasSizeLessThan(20_000);

        fixture.backend.found("scattered", 1, nodes(150_000, 1));
        assertThat(map().get("nodesPerCell").asInt()).isEqualTo(13);
        assertThat(map().toString()).hasSizeLessThan(20_000);

        for (int i = 0; i < 100; i++) {
            fixture.backend.found(String.format("%063d", i), 1, nodes(100, 2));
        }
        assertThat(map().get("more").asInt()).isEqualTo(41);
        assertThat(map().toString()).hasSizeLessThan(20_000);
    }

    @Test
    void aRefresh_bringsOnlyWhatHasChanged() throws IOException {
        fixture.backend.found("alpha", 1, nodes(9_000, 1));
        fixture.backend.found("beta", 1, nodes(1_000, 1));
        String page = browser.get("/").body();
        assertThat(page.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(200_000);
        assertThat(refresh(page)).doesNotContain("overview-map", "overview-cells", "id=\"nav\"");

        fixture.backend.join("beta", FakeBackend.node(1_001));
        // What is rendered is shared until the next tick.
        String change = await().until(() -> refresh(page), parts -> parts.contains("overview-cells"));
        assertThat(change).contains("10\u202f001", "id=\"overview-cells\"", "id=\"live-revision\"", "id=\"nav\"");
        assertThat(change).doesNotContain("id=\"overview-map\"");
        assertThat(change.getBytes(StandardCharsets.UTF_8)).hasSizeLessThan(20_000);
    }

    @Test
    void whatNeedsAttention_standsInTheOrderOfItsHarm_andIsExplainedOnce() {
        Attention full = issue(Severity.PROBLEM, "changes cannot be stored", 10);
        fixture.backend.found("small", 1, nodes(2, 1), full, issue(Severity.WARNING, "1 node failed", 700));
        fixture.backend.found("large", 1, nodes(9, 1), full, issue(Severity.WARNING, "2 nodes failed", 20));
        fixture.backend.needsAttention(issue(Severity.WARNING, "gateway: files run out", 5));
        String page = browser.get("/").body();

        assertThat(page)
                .containsSubsequence(
                        "2 namespaces</a>: changes cannot be stored",
                        "gateway: files run out",
                        "large</a>: 2 nodes failed",
                        "small</a>: 1 node failed");
        assertThat(page.split("its consequence", -1)).as("explanations").hasSize(3);
        assertThat(page).contains("2 with a problem").doesNotContain("No problem is known");
    }

    /** "26 without a leader" stood beside "all is well": a gossip ring has none, and that is no problem. */
    @Test
    void aNamespaceThatNeverHadALeader_isNoProblem_anywhere() {
        fixture.backend.found("gossip", 0, List.of(FakeBackend.node(1), FakeBackend.node(2)));
        assertThat(browser.get("/").body())
                .contains("none with a problem", "No problem is known")
                .doesNotContain("without a leader", "Leaders of the last");
    }

    @Test
    void theTimeline_hasABandForEachLeader_andAGapWhereThereWasNone() {
        fixture.backend.found("calm", 3, List.of(FakeBackend.leader(3)));
        fixture.backend.overview().led("calm", "3@3");
        fixture.backend.found("torn", 9, List.of(FakeBackend.node(1)));
        fixture.backend.overview().led("torn", "1@7", "2@8", "0@8");
        fixture.backend.found("wild", 40, List.of(FakeBackend.leader(1)));
        fixture.backend
                .overview()
                .led("wild", IntStream.range(1, 40).mapToObj(i -> i + "@" + i).toArray(String[]::new));
        String page = browser.get("/").body();

        assertThat(page).containsSubsequence("id=\"leaders-torn\"", "id=\"leaders-wild\"", "id=\"leaders-calm\"");
        assertThat(page)
                .containsSubsequence(
                        "node 1, term 7</text>", "node 2, term 8</text>", "data-kind=\"none\"", "no leader</text>");
        assertThat(page).contains("32 changes before", "Leaders of the last hour");
    }

    /** A gateway that just started showed an hour of nothing, and its leaders as a line at the edge. */
    @Test
    void theTimeline_isAsLongAsSomethingIsKnown() {
        fixture.backend.found("alpha", 3, List.of(FakeBackend.leader(3))); // for 200 s
        assertThat(browser.get("/").body()).contains("Leaders of the last 5 min");
    }

    @Test
    void theTotals_sumUpTheNamespaces() {
        fixture.backend.found("alpha", 1, nodes(30, 1));
        fixture.backend.found("beta", 1, nodes(20, 1));
        fixture.backend.overview().certificateLeft = Duration.ofHours(50);
        assertThat(browser.get("/").body())
                .doesNotContain("not active")
                .contains("data-testid=\"nodes\">50<", "ms</span>", "renew it before it ends", "of at most 64 MiB")
                .containsPattern("<p class=\"big num\">[0-9.]+ <span class=\"unit\">/s");
        fixture.backend.overview().certificateLeft = Duration.ofHours(-1);
        fixture.backend.join("alpha", failed(31));
        assertThat(browser.get("/").body()).contains("has ended", "up to 1 not active");
    }

    @Test
    void theLastHour_isThereAsJson() throws IOException {
        fixture.backend.found("alpha", 9, nodes(10, 1));
        fixture.backend.overview().led("alpha", "2@8", "0@8", "1@9");
        JsonNode history = new ObjectMapper()
                .readTree(browser.get("/api/v1/namespaces/alpha/history").body());
        assertThat(history.get("interval").asDouble()).isEqualTo(10);
        assertThat(history.get("active")).hasSize(360);
        assertThat(history.get("active").get(359).asInt()).isEqualTo(10);
        assertThat(history.get("silence").get(205).asDouble()).isBetween(11.6, 12.4);
        assertThat(history.get("left").get(210).asInt()).isEqualTo(3);
        assertThat(Instant.parse(history.get("sampled_at").asText())).isBeforeOrEqualTo(Instant.now());
        assertThat(history.get("leaders").get(1).get("node_id").isNull()).isTrue();
        assertThat(history.get("leaders").get(2).get("term").asLong()).isEqualTo(9);
        assertThat(browser.get("/api/v1/namespaces/beta/history").statusCode()).isEqualTo(404);
    }

    @Test
    void whatIsShown_isTextAndNeverMarkup() {
        String hostile = "</pre><script>alert(1)</script>\"' onmouseover=\"x";
        fixture.backend.found(hostile, 1, nodes(3, 1), issue(Severity.PROBLEM, hostile, 5));
        fixture.backend.needsAttention(issue(Severity.PROBLEM, hostile, 5));
        assertThat(browser.get("/").body()).contains("&lt;script").doesNotContain("<script>alert");
        assertThat(browser.get("/namespaces").body()).contains("&lt;script").doesNotContain("<script>alert");
    }

    private JsonNode map() throws IOException {
        Matcher cells = CELLS.matcher(browser.get("/").body());
        assertThat(cells.find()).isTrue();
        return new ObjectMapper().readTree(cells.group(1));
    }

    /** As an open page does it. */
    private String refresh(String page) {
        String shown = HASH.matcher(page).results().map(hash -> hash.group(1)).collect(Collectors.joining(" "));
        return browser.get("/", "HX-Request", "true", "Shown-Parts", shown).body();
    }

    private static NodeView failed(int id) {
        return FakeBackend.node(id, NodeState.FAILED, Duration.ofMinutes(5), Map.of());
    }

    private static List<NodeView> nodes(int number, int idStep) {
        List<NodeView> nodes = new ArrayList<>(number);
        for (int i = 1; i <= number; i++) {
            nodes.add(i == 1 ? FakeBackend.leader(1) : FakeBackend.node(i * idStep));
        }
        return nodes;
    }

    private static Attention issue(Severity severity, String what, long secondsAgo) {
        return new Attention(severity, what, Instant.now().minusSeconds(secondsAgo), "its consequence", "its remedy");
    }
}
