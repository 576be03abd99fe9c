package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.server.admin.ConsoleBackend.Issue;
import io.rollcall.server.admin.ConsoleBackend.NodeState;
import io.rollcall.server.admin.ConsoleBackend.NodeView;
import io.rollcall.server.admin.ConsoleBackend.Severity;
import io.rollcall.server.admin.ConsoleReports.EventKind;
import io.rollcall.server.admin.ConsoleReports.EventOrigin;
import io.rollcall.server.admin.ConsoleReports.ExcludedNode;
import io.rollcall.server.admin.ConsoleReports.XdsNack;
import io.rollcall.server.admin.ConsoleReports.XdsReport;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.view.Diagnosis;
import io.rollcall.server.admin.view.Diagnosis.Stage;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the pages that show nodes, events, security information and connection instructions. Also verifies that the
 * JSON and CSV exports contain the same data as the pages.
 */
class NodePagesTest extends ConsoleTest {
    private static final Pattern ROW = Pattern.compile("<tr data-node-id=\"(\\d+)\"");
    private Browser browser;

    @BeforeEach
    void signIn() throws IOException {
        browser = fixture.signedIn();
    }

    @Test
    void tenThousandNodes_arePaginatedFilteredAndSorted() throws IOException {
        fixture.backend.putNamespace("alpha", 7, nodes(10_000));

        HttpResponse<String> first = browser.get("/namespaces/alpha");
        assertThat(rows(first.body())).hasSize(100).startsWith(1, 2, 3);
        assertThat(first.body()).contains("id=\"fleet-cells\"", "?page=2");

        String failed = browser.get("/namespaces/alpha?state=failed&order=node&descending=true&page=2")
                .body();
        assertThat(rows(failed)).hasSize(100).startsWith(9_000, 8_990);

        // The JSON and CSV exports are not paginated. They contain all matching nodes, in the requested order.
        String filter = "?state=failed&text=zone%3Dnorth&descending=true";
        JsonNode json = json("/api/v1/namespaces/alpha/nodes" + filter);
        assertThat(json.get("matched").asInt()).isEqualTo(1_000);
        assertThat(json.get("nodes")).hasSize(1_000);
        assertThat(json.get("nodes").get(0).get("node_id").asInt()).isEqualTo(10_000);
        HttpResponse<String> csv = browser.get("/api/v1/namespaces/alpha/nodes.csv" + filter);
        assertThat(csv.headers().firstValue("Content-Disposition"))
                .hasValue("attachment; filename=\"alpha-nodes.csv\"");
        assertThat(csv.body().lines()).hasSize(1_001).element(1).asString().startsWith("10000,failed,");
        assertThat(browser.get("/namespaces/alpha" + filter).body())
                .contains("/api/v1/namespaces/alpha/nodes.csv" + filter.replace("&", "&amp;"));
    }

    @Test
    void aRefreshAmongTenThousandNodes_isSmall() {
        fixture.backend.putNamespace("alpha", 7, nodes(10_000));
        HttpResponse<String> refresh =
                browser.get("/namespaces/alpha", "HX-Request", "true", "Accept-Encoding", "gzip");
        assertThat(refresh.headers().firstValue("Content-Encoding")).hasValue("gzip");
        assertThat(refresh.headers().firstValueAsLong("Content-Length").orElseThrow())
                .isLessThan(20_000);
    }

    /** Verifies that signed-in users with the same roles share one cached rendering of a page. */
    @Test
    void refresh_isRenderedOnce_forViewersWithTheSameAccess() throws IOException {
        fixture.backend.putNamespace("alpha", 7, nodes(200));
        Browser other = fixture.signedIn();
        Browser limited = fixture.signedIn("anna", "viewer", "alpha");
        String first = fragment("/namespaces/alpha");
        int rendered = fixture.backend.detailCalls.get();
        assertThat(other.get("/namespaces/alpha", "HX-Request", "true").body()).isEqualTo(first);
        assertThat(fixture.backend.detailCalls).hasValue(rendered);
        limited.get("/namespaces/alpha", "HX-Request", "true");
        assertThat(fixture.backend.detailCalls.get())
                .as("a viewer with different access gets a separate rendering")
                .isGreaterThan(rendered);
    }

    /**
     * When a page refreshes, the browser uses the Shown-Parts header to list the page sections that are already on
     * screen. Verifies that the response omits those sections. The test runs with and without gzip, because compressed
     * responses are cached separately.
     */
    @Test
    void refresh_returnsOnlyMissingParts_compressedOrNot() throws IOException {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        String full = fragment("/namespaces/alpha");
        String shown = Pattern.compile("data-hash=\"([0-9a-f]+)\"")
                .matcher(full.substring(0, full.indexOf("id=\"namespace-nodes\"")))
                .results()
                .map(part -> part.group(1))
                .collect(Collectors.joining(" "));
        String[] partialHeaders = {"HX-Request", "true", "Shown-Parts", shown};
        String rest = browser.get("/namespaces/alpha", partialHeaders).body();
        assertThat(rest).startsWith("<div id=\"namespace-nodes\"").isEqualTo(full.substring(full.indexOf(rest)));
        assertThat(browser.getGzipped("/namespaces/alpha", "HX-Request", "true"))
                .isEqualTo(full);
        assertThat(browser.getGzipped("/namespaces/alpha", partialHeaders)).isEqualTo(rest);
    }

    @Test
    void differentFilters_areCachedSeparately() {
        fixture.backend.putNamespace("alpha", 7, nodes(20));
        assertThat(rows(fragment("/namespaces/alpha?state=failed"))).containsExactly(10, 20);
        assertThat(rows(fragment("/namespaces/alpha?text=11"))).containsExactly(11);
    }

    @Test
    void namespacePage_showsXdsStreamsNacksAndExcludedNodes() throws IOException {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        List<ExcludedNode> excluded = IntStream.rangeClosed(1, 10)
                .mapToObj(node -> new ExcludedNode(node, "registered by host name"))
                .toList();
        fixture.backend.reports().xdsReport = new XdsReport(
                2,
                excluded,
                5,
                Optional.of(new XdsNack(Instant.EPOCH, "node 1", "endpoints", "<i>sparse</i> priorities")));
        assertThat(browser.get("/namespaces/alpha").body())
                .contains("2 xDS streams open.", "node 1 (registered by host name), node 2 (", " and 2 more.")
                .contains("node 1 rejected the endpoints", "&lt;i&gt;sparse&lt;/i&gt; priorities");
        JsonNode xds = json("/api/v1/namespaces/alpha").get("xds");
        assertThat(xds.get("nacks").asInt()).isEqualTo(5);
        assertThat(xds.get("excluded_nodes")).hasSize(10);
    }

    @Test
    void invalidParameters_areNamedInTheError() {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        HttpResponse<String> state = browser.get("/api/v1/namespaces/alpha/nodes?state=dead");
        assertThat(state.statusCode()).isEqualTo(400);
        assertThat(state.body()).contains("state: dead (expected: active, suspected, failed)");
        assertThat(browser.get("/namespaces/alpha?page=0").body()).contains("page: 0 (expected: 1..");
        assertThat(browser.get("/events?kind=x").statusCode()).isEqualTo(400);
    }

    @Test
    void lastHour_isCharted_andTheTimeBeforeStartupIsGray() {
        fixture.backend.putNamespace("alpha", 92, nodes(9));
        fixture.backend.overview().setLeaderHistory("alpha", "2@90", "0@90", "1@92");
        assertThat(browser.get("/namespaces/alpha").body())
                .contains("Last hour", "Node timeout: 15 s", "joined, 3 left", "1 change; dashed")
                .doesNotContain("class=\"unrecorded\"");

        fixture.backend.startedAt = Instant.now().minusSeconds(600);
        fixture.backend.overview().samples = 60;
        assertThat(browser.get("/namespaces/alpha").body())
                .containsPattern("class=\"unrecorded\" width=\"8[0-9.]+%\"")
                .contains("Last hour", "Gray areas have no data. The gateway started at");
        fixture.backend.putNamespace("empty", 0, List.of());
        assertThat(browser.get("/namespaces/empty").body()).doesNotContain("Joins and leaves");
    }

    @Test
    void conflictingLeaderClaims_appearInDiagramListNodePageAndJson() throws IOException {
        String refusal = "term: 91 (expected: > 92; the current term was won by node 1)";
        fixture.backend.putNamespace(
                "alpha",
                92,
                List.of(
                        FakeBackend.withLeaderClaim(FakeBackend.leader(1), 1, 92, true, ""),
                        FakeBackend.withLeaderClaim(FakeBackend.node(2), 2, 90, false, ""),
                        FakeBackend.withLeaderClaim(FakeBackend.node(3), 7, 91, false, refusal),
                        FakeBackend.node(4),
                        FakeBackend.withLeaderClaim(FakeBackend.node(5), 1, 92, true, "")));
        String page = browser.get("/namespaces/alpha").body();
        assertThat(Pattern.compile("class=\"spoke (\\w+)\" x1")
                        .matcher(page)
                        .results()
                        .map(line -> line.group(1)))
                .containsExactly("differs", "refused", "unreported", "agrees");
        assertThat(page)
                .as("the ring draws the leader once and has one legend")
                .containsOnlyOnce("<title>node 1, leader")
                .containsOnlyOnce("class=\"legend");
        assertThat(page)
                .as("refused claims are listed first")
                .containsSubsequence(
                        "node 3</a> reported node 7, term 91", "refused: term: 91", "node 2</a> reported node 2");
        assertThat(browser.get("/namespaces/alpha/nodes/3").body())
                .contains(
                        "node 7, term 91",
                        "refused: term: 91 (expected: &gt; 92; the current term was won by node 1)",
                        "4 min ago");
        JsonNode claim = json("/api/v1/namespaces/alpha/nodes/3").get("leader_claim");
        assertThat(claim.get("leader_id").asInt()).isEqualTo(7);
        assertThat(claim.get("refusal").asText()).isEqualTo(refusal);
        assertThat(claim.get("matches_registry").asBoolean()).isFalse();
        assertThat(json("/api/v1/namespaces/alpha/nodes/4").get("leader_claim").isNull())
                .isTrue();
    }

    @Test
    void eventLists_nameEveryChangeOfAnEvent() {
        fixture.backend.putNamespace("alpha", 7, nodes(11));
        SampleEvents.fill(fixture.backend.reports(), "alpha");
        for (String path : List.of(
                "/events",
                "/events/alpha-1",
                "/events?text=registered+and+became",
                "/namespaces/alpha",
                "/namespaces/alpha/nodes/11")) {
            assertThat(browser.get(path).body())
                    .as(path)
                    .contains("Node 11 registered and became the leader")
                    .doesNotContain("and 1 more");
        }
    }

    @Test
    void everyAge_endsWithAgo() {
        Issue issue = new Issue(Severity.WARNING, "Node 17 failed", Instant.now(), "It is not listed", "Restart it");
        fixture.backend.putNamespace(
                "alpha", 7, List.of(FakeBackend.withLeaderClaim(FakeBackend.node(11), 2, 6, false, "")), issue);
        SampleEvents.fill(fixture.backend.reports(), "alpha");
        Pattern age = Pattern.compile("<time [^>]*>([\\d.]+ (?:s|min|h)\\b[^<]*)</time>");
        for (String path : List.of("/", "/namespaces/alpha", "/namespaces/alpha/nodes/11", "/security")) {
            assertThat(age.matcher(browser.get(path).body()).results().map(found -> found.group(1)))
                    .as(path)
                    .isNotEmpty()
                    .allMatch(text -> text.endsWith(" ago"));
        }
        assertThat(Formats.ago(Instant.EPOCH, Instant.ofEpochMilli(18_900))).isEqualTo("18 s ago");
        assertThat(Formats.ago(Instant.EPOCH, Instant.ofEpochMilli(6_200))).isEqualTo("6 s ago");
        assertThat(Formats.ago(Instant.ofEpochMilli(300), Instant.EPOCH)).isEqualTo("0 s ago");
    }

    /**
     * An incarnation is the ID of one run of a node's process. Clients and the CLI print the incarnation as an unsigned
     * number, so the console must not show a negative number.
     */
    @Test
    void incarnations_areUnsigned() throws IOException {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        assertThat(browser.get("/namespaces/alpha/nodes/1").body()).contains("<code>18446744073709551609</code>");
        assertThat(json("/api/v1/namespaces/alpha/nodes/1").get("incarnation").asText())
                .isEqualTo("18446744073709551609");
    }

    @Test
    void aFailedNode_keepsItsPage_withTheLastRefusal() throws IOException {
        fixture.backend.putNamespace(
                "alpha", 7, List.of(FakeBackend.node(17, NodeState.FAILED, Duration.ofSeconds(80), Map.of())));
        fixture.backend.reports().refuse("alpha/node/17", Stage.TOKEN, "TOKEN_EXPIRED", "token: expired 12 s ago");
        String page = browser.get("/namespaces/alpha/nodes/17").body();
        assertThat(page)
                .contains("so its lease expired", "10.0.0.17:50051", "TOKEN_EXPIRED", "token: expired 12 s ago");
        assertThat(json("/api/v1/namespaces/alpha/nodes/17").get("status").asText())
                .isEqualTo("failed");
    }

    @Test
    void refusedNode_hasAPageWithTheReason_butUnknownNodeHasNone() {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        fixture.backend
                .reports()
                .recordedEvents
                .add(SampleEvents.refusal(4, "alpha", 60, "node/9", "TOKEN_INVALID", "token: wrong issuer"));
        fixture.backend.reports().refuse("alpha/node/9", Stage.TOKEN, "TOKEN_INVALID", "token: wrong issuer");
        assertThat(browser.get("/namespaces/alpha/nodes/9").body())
                .contains("This node is not registered", "token: wrong issuer");
        assertThat(browser.get("/namespaces/alpha/nodes/10").statusCode()).isEqualTo(404);
        assertThat(browser.get("/namespaces/alpha/nodes/x").statusCode()).isEqualTo(404);
    }

    @Test
    void inAGatewayCluster_localEventsAreLabeled_andOnlyAReplicatedChangeLacksItsCaller() {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        fixture.backend
                .reports()
                .recordedEvents
                .addAll(List.of(
                        SampleEvents.withOrigin(1, EventKind.CHANGE, "own", EventOrigin.AUDIT_LOG),
                        SampleEvents.withOrigin(2, EventKind.CHANGE, "replicated", EventOrigin.REPLICATED),
                        SampleEvents.withOrigin(3, EventKind.GATEWAY, "takeover", EventOrigin.REPLICATED),
                        SampleEvents.withOrigin(4, EventKind.GATEWAY, "reload", EventOrigin.LOCAL)));
        String label = "Other gateways do not list this event";
        String noCaller = "not recorded here";

        assertThat(browser.get("/events?text=own").body()).doesNotContain(label, noCaller);
        assertThat(browser.get("/events?text=replicated").body())
                .contains(noCaller)
                .doesNotContain(label);
        assertThat(browser.get("/events?text=reload").body()).contains(label).doesNotContain(noCaller);
        assertThat(browser.get("/events?text=takeover").body())
                .contains("alpha-3")
                .doesNotContain(label, noCaller);
    }

    @Test
    void events_canBeFiltered_andEachHasItsOwnUrl() throws IOException {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        SampleEvents.fill(fixture.backend.reports(), "alpha");
        assertThat(browser.get("/events?namespace=alpha&kind=refusal").body())
                .contains("data-event=\"alpha-4\"", "TOKEN_EXPIRED")
                .doesNotContain("data-event=\"gateway-5\"", "data-event=\"alpha-3\"");
        assertThat(browser.get("/events/gateway-5").body())
                .contains("CERTIFICATE_UNTRUSTED", "203.0.113.7:51820", "77aa01");
        assertThat(browser.get("/events/gateway-500").statusCode()).isEqualTo(404);
        JsonNode json = json("/api/v1/audit?text=lease&size=1").get("events");
        assertThat(json).hasSize(1);
        assertThat(json.get(0).get("node").asInt()).isEqualTo(17);
        assertThat(browser.get("/events?size=2").body()).contains("before=gateway-7");

        assertThat(browser.get("/events").body()).contains("latest checkpoint", "--head 18204:9f9f");
        assertThat(json("/api/v1/audit").get("audit_head").asText()).startsWith("18204:9f9f");
        assertThat(fixture.signedIn("anna", "operator", "alpha").get("/events").body())
                .as("the line count would reveal the activity of other tenants")
                .doesNotContain("18204", "verified");
    }

    @Test
    void securityPage_showsExpiriesReloadsAndRefusals() throws IOException {
        SampleEvents.fill(fixture.backend.reports(), "alpha");
        assertThat(browser.get("/security").body())
                .containsSubsequence("CN=gateway.example", "9 days", "CN=alpha CA 2025")
                .containsSubsequence("data-reason=\"CERTIFICATE_UNTRUSTED\"", "1\u202f412", "203.0.113.7")
                .contains("new certificate cannot be used", "does not belong to the certificate");
        assertThat(json("/api/v1/security").get("credentials")).hasSize(3);
    }

    @Test
    void connectPage_showsEachStep_andTheReasonForAFailure() throws IOException {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        String path = "/connect?namespace=alpha&node=9";
        assertThat(states(path)).containsExactly("waiting", "waiting", "waiting", "waiting", "waiting");

        fixture.backend.reports().refuse("alpha/node/9", Stage.TOKEN, "TOKEN_EXPIRED", "token: expired 12 s ago");
        assertThat(states(path)).containsExactly("done", "done", "failed", "waiting", "waiting");
        JsonNode joining = json("/api/v1/namespaces/alpha/nodes/9/joining");
        assertThat(joining.get("connected").asBoolean()).isFalse();
        assertThat(joining.get("steps").get(2).get("state").asText()).isEqualTo("failed");
        assertThat(joining.get("steps").get(2).get("refusal").get("reason").asText())
                .isEqualTo("TOKEN_EXPIRED");

        fixture.backend.reports().diagnoses.put("alpha/node/9", new Diagnosis(Stage.HEARTBEAT, Optional.empty()));
        assertThat(states(path)).containsExactly("done", "done", "done", "done", "waiting");
        assertThat(browser.get("/connect?namespace=beta").statusCode()).isEqualTo(404);
        assertThat(browser.get("/api/v1/namespaces/beta/nodes/9/joining").statusCode())
                .isEqualTo(404);
    }

    @Test
    void securityPage_showsATenantItsOwnRefusals() throws IOException {
        SampleEvents.fill(fixture.backend.reports(), "alpha");
        assertThat(fixture.signedIn("anna", "viewer", "alpha").get("/security").body())
                .contains("remedy for TOKEN_EXPIRED")
                .doesNotContain("No refusals", "CERTIFICATE_UNTRUSTED");
    }

    @Test
    void removingANode_requiresAReason_andIsAuditedFirst() {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        String path = "/namespaces/alpha/nodes/2/remove";
        assertThat(browser.get(path).body()).contains("other nodes no longer see it");
        assertThat(act(path, " ").statusCode()).isEqualTo(422);
        fixture.audit.setFailing(true);
        assertThat(act(path, "broken disk").statusCode()).isEqualTo(503);
        fixture.audit.setFailing(false);
        assertThat(fixture.backend.reports().node("alpha", 2)).isPresent();

        assertThat(act(path, "broken disk").headers().firstValue("Location")).hasValue("/namespaces/alpha");
        assertThat(fixture.backend.reports().node("alpha", 2)).isEmpty();
        assertThat(fixture.audit.entries()).last().asString().endsWith("node 2 of alpha: broken disk");
    }

    @Test
    void aReasonWithControlCharacters_isRefused() {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        String path = "/namespaces/alpha/nodes/2/remove";
        for (int control : new int[] {0x1B, '\n', 0x7F, 0x9B, 0x2028, 0x202E, 0x2066}) {
            HttpResponse<String> refused = act(path, "a" + Character.toString(control) + "b");
            assertThat(refused.statusCode()).as("U+%04X", control).isEqualTo(422);
            assertThat(refused.body()).contains("Remove the control characters");
        }
        assertThat(act(path, "défaut 故障 \u0645\u06CC\u200C\u0631").statusCode()).isEqualTo(303);
    }

    @Test
    void refusedReset_showsTheReason() {
        fixture.backend.putNamespace("alpha", 7, nodes(3));
        HttpResponse<String> refused = act("/namespaces/alpha/reset", "moved");
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("Nothing was changed: nodes are still running.", "value=\"moved\"");
        Map<String, String> forced = Map.of("csrf", browser.csrf(), "reason", "moved", "confirmed", "yes");
        assertThat(browser.post("/namespaces/alpha/reset", forced).statusCode()).isEqualTo(303);
        assertThat(fixture.backend.actions().resets).containsExactly("alpha 1: moved");
    }

    private HttpResponse<String> act(String path, String reason) {
        return browser.post(path, Map.of("csrf", browser.csrf(), "reason", reason));
    }

    private List<String> states(String path) {
        return Pattern.compile("<li data-state=\"(\\w+)\"")
                .matcher(browser.get(path).body())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Returns the given number of nodes, of which every tenth has failed. */
    private static List<NodeView> nodes(int count) {
        List<NodeView> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(
                    id % 10 == 0
                            ? FakeBackend.node(id, NodeState.FAILED, Duration.ofMinutes(2), Map.of("zone", "north"))
                            : FakeBackend.node(id));
        }
        return nodes;
    }

    private static List<Integer> rows(String page) {
        return ROW.matcher(page)
                .results()
                .map(MatchResult::group)
                .map(row -> Integer.valueOf(row.replaceAll("\\D", "")))
                .toList();
    }

    private String fragment(String path) {
        return browser.get(path, "HX-Request", "true").body();
    }

    private JsonNode json(String path) throws IOException {
        HttpResponse<String> response = browser.get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    @Test
    void theNamespacePage_leadsToTheFormThatClearsTheLeader() {
        fixture.backend.putNamespace("alpha", 3, List.of());
        assertThat(browser.get("/namespaces/alpha").body()).contains("/namespaces/alpha/clear-leader");
        assertThat(act("/namespaces/alpha/clear-leader", "").statusCode()).isEqualTo(422);
        assertThat(act("/namespaces/alpha/clear-leader", "wrong term").statusCode())
                .isEqualTo(303);
        assertThat(fixture.backend.actions().clearedLeaders).containsExactly("alpha: wrong term");
    }
}
