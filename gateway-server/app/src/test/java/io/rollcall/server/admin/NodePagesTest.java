package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.access.cert.PresentedCertificate;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Registrations;
import io.rollcall.text.Durations;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests the pages that show nodes, events, security information and connection instructions. Also verifies that the
 * JSON and CSV exports contain the same data as the pages.
 */
@Tag("e2e")
class NodePagesTest extends GatewayConsoleTest {
    private static final Pattern ROW = Pattern.compile("<tr data-node-id=\"(\\d+)\"");
    private Browser browser;

    @BeforeEach
    void signIn() throws IOException {
        browser = fixture.signedIn();
    }

    @Test
    @Tag("long")
    void tenThousandNodes_arePaginatedFilteredAndSorted() throws IOException {
        fixture.register("alpha", 7, nodes(10_000));

        HttpResponse<String> first = browser.get("/namespaces/alpha");
        assertThat(rows(first.body())).hasSize(100).startsWith(10, 20, 30);
        assertThat(first.body()).contains("id=\"fleet-cells\"", "?page=2");

        String failed = browser.get("/namespaces/alpha?state=failed&order=node&descending=true&page=2")
                .body();
        assertThat(rows(failed)).hasSize(100).startsWith(9_000, 8_990);

        // The JSON and CSV exports are not paginated. They contain all matching nodes, in the requested order.
        String filter = "?state=failed&text=zone%3Dnorth&order=node&descending=true";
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
    @Tag("long")
    void aRefreshAmongTenThousandNodes_isSmall() {
        fixture.register("alpha", 7, nodes(10_000));
        HttpResponse<String> refresh =
                browser.get("/namespaces/alpha", "Rollcall-Refresh", "true", "Accept-Encoding", "gzip");
        assertThat(refresh.headers().firstValue("Content-Encoding")).hasValue("gzip");
        assertThat(refresh.headers().firstValueAsLong("Content-Length").orElseThrow())
                .isLessThan(20_000);
    }

    /** Verifies that signed-in users with the same roles share one cached rendering of a page. */
    @Test
    void refresh_isRenderedOnce_forViewersWithTheSameAccess() throws IOException {
        // No node has failed, because the gateway would record that incident a moment later, and so outdate the page.
        fixture.register("alpha", 7, nodes(9));
        Browser other = fixture.signedIn("ben", "viewer", "alpha");
        Browser operator = fixture.signedIn("olga", "operator", "alpha");
        continueAsViewerOfAlpha();
        String first = fragment("/namespaces/alpha");
        fixture.gateway.passSeconds(3); // A new rendering shows older heartbeats.
        assertThat(other.get("/namespaces/alpha", "Rollcall-Refresh", "true").body())
                .isEqualTo(first)
                .doesNotContain("3.0 s ago");
        assertThat(operator.get("/namespaces/alpha", "Rollcall-Refresh", "true").body())
                .as("a viewer with different access gets a separate rendering")
                .contains("3.0 s ago");
    }

    @Test
    void refresh_afterAPageLoad_reusesThatRendering() throws IOException {
        fixture.register("alpha", 7, nodes(3));
        continueAsViewerOfAlpha();
        assertThat(fragment("/namespaces/alpha")).doesNotContain("3.0 s ago");
        fixture.gateway.passSeconds(3);
        assertThat(browser.get("/namespaces/alpha").body()).contains("3.0 s ago");
        fixture.gateway.passSeconds(1);
        assertThat(fragment("/namespaces/alpha")).contains("3.0 s ago");
    }

    /**
     * When a page refreshes, the browser uses the Shown-Parts header to list the page sections that are already on
     * screen. Verifies that the response omits those sections. The test runs with and without gzip, because compressed
     * responses are cached separately.
     */
    @Test
    void refresh_returnsOnlyMissingParts_compressedOrNot() throws IOException {
        fixture.register("alpha", 7, nodes(3));
        continueAsViewerOfAlpha();
        String full = fragment("/namespaces/alpha");
        // Events outside alpha must not affect this test.
        fixture.signedIn();
        fixture.join("beta", TestNode.node(1));
        fixture.awaitAnnounced();
        String shown = Pattern.compile("data-hash=\"([0-9a-f]+)\"")
                .matcher(full.substring(0, full.indexOf("id=\"namespace-nodes\"")))
                .results()
                .map(part -> part.group(1))
                .collect(Collectors.joining(" "));
        String[] partialHeaders = {"Rollcall-Refresh", "true", "Shown-Parts", shown};
        String rest = browser.get("/namespaces/alpha", partialHeaders).body();
        assertThat(rest).startsWith("<div id=\"namespace-nodes\"").isEqualTo(full.substring(full.indexOf(rest)));
        assertThat(browser.getGzipped("/namespaces/alpha", "Rollcall-Refresh", "true"))
                .isEqualTo(full);
        assertThat(browser.getGzipped("/namespaces/alpha", partialHeaders)).isEqualTo(rest);
    }

    /**
     * Switches to a user whose cached pages stay valid until alpha changes. Any event of the gateway invalidates the
     * administrator's pages, and a test cannot rule out such an event.
     */
    private void continueAsViewerOfAlpha() throws IOException {
        Browser viewer = fixture.signedIn("anna", "viewer", "alpha");
        fixture.awaitAnnounced();
        browser = viewer;
    }

    @Test
    void differentFilters_areCachedSeparately() {
        fixture.register("alpha", 7, nodes(20));
        assertThat(rows(fragment("/namespaces/alpha?state=failed"))).containsExactly(10, 20);
        assertThat(rows(fragment("/namespaces/alpha?text=11"))).containsExactly(11);
    }

    @Test
    void invalidParameters_areNamedInTheError() {
        fixture.register("alpha", 7, nodes(3));
        HttpResponse<String> state = browser.get("/api/v1/namespaces/alpha/nodes?state=dead");
        assertThat(state.statusCode()).isEqualTo(400);
        assertThat(state.body())
                .contains("state: dead (expected: ready, joining, unready, suspected, failed, offline,");
        assertThat(browser.get("/namespaces/alpha?page=0").body()).contains("page: 0 (expected: 1..");
        assertThat(browser.get("/events?kind=x").statusCode()).isEqualTo(400);
    }

    @Test
    void theTimeline_appearsWithTheFirstNode_beforeItIsSampled() throws IOException {
        assertThat(browser.get("/namespaces/alpha").body()).doesNotContain("h-timeline");

        fixture.register("alpha", 7, nodes(1));
        fixture.awaitAnnounced();

        assertThat(fragment("/namespaces/alpha"))
                .contains("<title>1 ready, 0 failed")
                .doesNotContain("NaN");
    }

    @Test
    void theTimeline_coversOnlyTheTimeWithNodes_andAtMostAnHour() throws IOException {
        recordMinutes(10);
        fixture.register("alpha", 90, nodes(8));
        fixture.register("alpha", 90, List.of(TestNode.leader(10)));
        recordMinutes(40);
        assertThat(timelineMinutes()).isEqualTo(40);

        fixture.register("alpha", 92, List.of(TestNode.leader(11), TestNode.failed(12)));
        recordMinutes(25);

        assertThat(timelineMinutes()).isEqualTo(60);
        assertThat(browser.get("/namespaces/alpha").body())
                .containsSubsequence(
                        "ready nodes",
                        "failed nodes",
                        "</svg>leader",
                        "9 ready, 0 failed",
                        "10 ready, 1 failed",
                        "node 10, term 90",
                        "node 11, term 92");
    }

    private long timelineMinutes() {
        Matcher axis = Pattern.compile("data-start=\"(\\d+)\" data-end=\"(\\d+)")
                .matcher(browser.get("/namespaces/alpha").body());
        assertThat(axis.find()).isTrue();
        return Duration.ofMillis(Long.parseLong(axis.group(2)) - Long.parseLong(axis.group(1)))
                .toMinutes();
    }

    private void recordMinutes(int minutes) throws IOException {
        fixture.gateway.advanceWallClock(Duration.ofMinutes(minutes));
        fixture.advanceTime(Duration.ofMinutes(minutes));
        fixture.gateway.sample(6 * minutes);
        browser = fixture.signedIn();
    }

    @Test
    void theCountsByState_appearOnlyIfSomeNodeIsNotReady() throws IOException {
        fixture.register("alpha", 1, List.of(TestNode.leader(1), TestNode.node(2), TestNode.node(3)));
        assertThat(browser.get("/namespaces/alpha").body())
                .contains("3 of 3 ready")
                .doesNotContain("data-testid=\"members\"");

        fixture.register("alpha", 1, List.of(TestNode.leader(1), TestNode.node(2), TestNode.failed(3)));
        assertThat(browser.get("/namespaces/alpha").body())
                .containsPattern("data-testid=\"members\">\\s*.*>1</span> failed");
    }

    @Test
    void theAdviceOnANodesPage_namesThatNode_ifSeveralAreSilent() throws IOException {
        fixture.register("alpha", 1, List.of(TestNode.leader(1), TestNode.failed(18), TestNode.failed(44)));

        assertThat(browser.get("/namespaces/alpha/nodes/44").body())
                .contains("evict alpha 44")
                .doesNotContain("evict alpha 18", "evict alpha ID");
    }

    @Test
    void aRefusedNodesPage_showsNoAdviceForOtherNodes() throws IOException {
        fixture.register(
                "alpha",
                1,
                IntStream.rangeClosed(1, 6).mapToObj(TestNode::failed).toList());
        IntStream.rangeClosed(1, 5).forEach(id -> fixture.callWithExpiredToken("alpha", id));

        assertThat(browser.get("/namespaces/alpha/nodes/5").body())
                .contains("TOKEN_EXPIRED")
                .doesNotContain("evict alpha 6");
    }

    @Test
    void conflictingLeaderClaims_appearInDiagramListNodePageAndJson() throws IOException {
        String refusal = "term: 91 (expected: > 92; the current term was won by node 1)";
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        for (int id = 2; id <= 5; id++) {
            fixture.connect("alpha", id);
        }
        fixture.report("alpha", 2, 2, 90);
        fixture.report("alpha", 1, 1, 92);
        fixture.report("alpha", 3, 4, 91);
        fixture.report("alpha", 5, 1, 92);
        String page = browser.get("/namespaces/alpha").body();
        assertThat(Pattern.compile("class=\"differs\" data-node=\"(\\d+)\"")
                        .matcher(page)
                        .results()
                        .map(line -> line.group(1)))
                .containsExactly("2", "3");
        assertThat(page)
                .as("the ring draws the leader once and has one legend")
                .containsOnlyOnce("<title>node 1, ready, leader")
                .containsOnlyOnce("leader report differs")
                .doesNotContain("spoke");
        assertThat(page)
                .as("refused claims are listed first")
                .containsSubsequence(
                        "node 3</a> reported node 4, term 91", "refused: term: 91", "node 2</a> reported node 2");
        assertThat(browser.get("/namespaces/alpha/nodes/3").body())
                .contains(
                        "node 4, term 91",
                        "refused: term: 91 (expected: &gt; 92; the current term was won by node 1)",
                        " s ago");
        JsonNode claim = json("/api/v1/namespaces/alpha/nodes/3").get("leader_claim");
        assertThat(claim.get("leader_id").asInt()).isEqualTo(4);
        assertThat(claim.get("refusal").asString()).isEqualTo(refusal);
        assertThat(claim.get("matches_registry").asBoolean()).isFalse();
        assertThat(json("/api/v1/namespaces/alpha/nodes/4").get("leader_claim").isNull())
                .isTrue();
    }

    @Test
    void eventLists_nameEveryChangeOfAnEvent() throws Exception {
        fixture.connect("alpha", 11);
        for (String path : List.of(
                "/events",
                "/events/" + fixture.eventId("namespace=alpha&kind=change"),
                "/events?text=and+became",
                "/namespaces/alpha",
                "/namespaces/alpha/nodes/11")) {
            assertThat(browser.get(path).body())
                    .as(path)
                    .contains("Node 11 registered, was chosen as the bootstrap node for epoch 1 and became the leader")
                    .doesNotContain("and 1 more");
        }
    }

    @Test
    void everyAge_endsWithAgo() throws Exception {
        fixture.connect("alpha", 11);
        fixture.report("alpha", 11, 11, 6);
        fixture.raiseAlarm("a problem", "alpha");
        fixture.callWithExpiredToken("alpha", 17);
        Pattern age = Pattern.compile("(?:<time [^>]*>|</span> <span class=\"muted\">)([\\d.]+ (?:s|min|h)\\b[^<]*)</");
        for (String path : List.of("/", "/namespaces/alpha", "/namespaces/alpha/nodes/11", "/security")) {
            assertThat(age.matcher(browser.get(path).body()).results().map(found -> found.group(1)))
                    .as(path)
                    .isNotEmpty()
                    .allMatch(text -> text.endsWith(" ago"));
        }
        assertThat(Durations.ago(Instant.EPOCH, Instant.ofEpochMilli(18_900))).isEqualTo("18 s ago");
        assertThat(Durations.ago(Instant.EPOCH, Instant.ofEpochMilli(6_200))).isEqualTo("6 s ago");
        assertThat(Durations.ago(Instant.ofEpochMilli(300), Instant.EPOCH)).isEqualTo("0 s ago");
    }

    /**
     * An incarnation is the ID of one run of a node's process. Clients and the CLI print the incarnation as an unsigned
     * number, so the console must not show a negative number.
     */
    @Test
    void incarnations_areUnsigned() throws IOException {
        Registrations.register(fixture.gateway.registry.of(new NamespaceName("alpha")), 1, -7);
        assertThat(browser.get("/namespaces/alpha/nodes/1").body()).contains("<code>18446744073709551609</code>");
        assertThat(json("/api/v1/namespaces/alpha/nodes/1").get("incarnation").asString())
                .isEqualTo("18446744073709551609");
    }

    @Test
    void thePage_listsTheWorstNodesFirst_andTheApiListsThemById() throws IOException {
        fixture.register("alpha", 7, List.of(TestNode.node(1), TestNode.failed(2), TestNode.node(3)));

        assertThat(rows(browser.get("/namespaces/alpha").body())).containsExactly(2, 1, 3);
        assertThat(rows(browser.get("/namespaces/alpha?order=node").body())).containsExactly(1, 2, 3);
        assertThat(json("/api/v1/namespaces/alpha/nodes").get("nodes").findValuesAsString("identity"))
                .containsExactly("node/1", "node/2", "node/3");
    }

    @Test
    void aColumnWhoseRowsAreAllTheSame_isShownOnceBelowTheTable() throws IOException {
        Map<String, String> north = Map.of("zone", "north");
        fixture.register(
                "alpha",
                7,
                List.of(TestNode.node(1, Map.of("zone", "south")), TestNode.node(2, north), TestNode.node(3, north)));

        assertThat(columns("")).contains("State", "zone", "Address").doesNotContain("Credentials", "Details");
        assertThat(columns("?text=north")).contains("State", "Address").doesNotContain("Credentials", "Details");
        assertThat(browser.get("/namespaces/alpha?text=north").body())
                .containsSubsequence("Same in all rows", "Credentials:", "external", ">voter<", ">storage<");
        assertThat(columns("?order=joined")).contains("Joined");
        assertThat(columns("?text=south"))
                .containsExactly("State", "zone", "Address", "Heartbeat", "Credentials", "Joined", "Details");
        fixture.advanceTime(Duration.ofDays(3).plusHours(1));
        browser = fixture.signedIn();
        assertThat(columns("")).doesNotContain("Joined");
    }

    private List<String> columns(String query) {
        return Pattern.compile("<td data-(?:label|metadata)=\"(\\w+)\"")
                .matcher(browser.get("/namespaces/alpha" + query).body())
                .results()
                .map(cell -> cell.group(1))
                .distinct()
                .toList();
    }

    @Test
    void aFailedNodesPage_startsWithWhatHappened_andAReadyNodesPageWithItsRegistration() throws IOException {
        fixture.register("alpha", 7, List.of(TestNode.node(1), TestNode.failed(2)));
        fixture.awaitAnnounced();

        assertThat(browser.get("/namespaces/alpha/nodes/2").body())
                .containsSubsequence(
                        "What happened", "so its lease expired", "ode 2 failed", "Next step", ">Registration<")
                .containsOnlyOnce("so its lease expired")
                .containsOnlyOnce("View all events");
        assertThat(browser.get("/namespaces/alpha/nodes/1").body())
                .containsSubsequence("Last heartbeat", ">Registration<", "View all events")
                .doesNotContain("What happened");
    }

    @Test
    void aFailedNode_keepsItsPage_withTheLastRefusal() throws IOException {
        fixture.register("alpha", 7, List.of(TestNode.failed(17)));
        fixture.callWithExpiredToken("alpha", 17);
        String page = browser.get("/namespaces/alpha/nodes/17").body();
        assertThat(page).contains("so its lease expired", "10.0.0.17:50051", "TOKEN_EXPIRED", "token: expired");
        assertThat(json("/api/v1/namespaces/alpha/nodes/17").get("state").asString())
                .isEqualTo("failed");
    }

    @Test
    void refusedNode_hasAPageWithTheReason_butUnknownNodeHasNone() {
        fixture.register("alpha", 7, nodes(3));

        fixture.callWithExpiredToken("alpha", 9);
        assertThat(browser.get("/namespaces/alpha/nodes/9").body())
                .contains("This node is not registered", "token: expired");
        assertThat(browser.get("/namespaces/alpha/nodes/10").statusCode()).isEqualTo(404);
        assertThat(browser.get("/namespaces/alpha/nodes/x").statusCode()).isEqualTo(404);
    }

    @Test
    void i1_aRefusedNodeThatIsNotListed_isAnIssue_butACertificateThatOnlyClaimsItsNameIsNot() throws IOException {
        fixture.register("alpha", 7, nodes(3));
        fixture.callWithUntrustedCertificate("alpha", 9);
        assertThat(browser.get("/connect?namespace=alpha&node=9").body()).contains("Unverified");
        assertThat(browser.get("/").body()).contains("No issues");

        fixture.callWithExpiredToken("alpha", 9);
        assertThat(browser.get("/").body())
                .contains("the gateway refuses node 9: TOKEN_EXPIRED", "/namespaces/alpha/nodes/9")
                .doesNotContain("No issues");

        fixture.connect("alpha", 9);
        assertThat(issues()).isEmpty();
    }

    @Test
    void refusedNodes_amongOtherSilentNodes_haveTheirOwnIssueAndRemedy() throws IOException {
        fixture.join("alpha", TestNode.node(2));
        fixture.gateway.passSeconds(12);
        fixture.register("alpha", 7, List.of(TestNode.leader(1), TestNode.failed(3), TestNode.failed(4)));
        fixture.callWithExpiredToken("alpha", 1);
        fixture.callWithUntrustedCertificate("alpha", 4);
        assertThat(issues())
                .singleElement()
                .asString()
                .startsWith("no_heartbeats [2,3,4]")
                .contains("only if it has stopped");

        fixture.callWithExpiredToken("alpha", 2);
        fixture.callWithExpiredToken("alpha", 3);
        assertThat(issues())
                .satisfiesExactly(
                        issue -> assertThat(issue)
                                .startsWith("refused [2,3]")
                                .contains("new token")
                                .doesNotContain("network"),
                        issue -> assertThat(issue)
                                .startsWith("no_heartbeats [4]")
                                .contains("network"));

        fixture.callWithExpiredToken("alpha", 4);
        assertThat(issues()).singleElement().asString().startsWith("refused [2,3,4]");
    }

    @Test
    void theAdviceForSeveralRefusedNodes_hasAPlaceholder_butEachNodesPageNamesThatNode() throws IOException {
        fixture.register("alpha", 7, List.of(TestNode.leader(1), TestNode.failed(18), TestNode.failed(44)));
        for (int id : List.of(18, 44)) {
            Caller node = new Caller.NodeCaller(new NamespaceName("alpha"), NodeId.of(id));
            PresentedCertificate certificate = new PresentedCertificate("", node, "CN=node", "CN=ca", "ab", "");
            fixture.gateway
                    .audit
                    .access()
                    .handshakeFailed(new HandshakeFailure(
                            HandshakeFailure.Reason.KEY_NOT_ENROLLED, "10.0.0.1:4000", "", certificate));
        }

        assertThat(issues()).singleElement().asString().contains("create alpha --node-id NODE", "18", "44");
        assertThat(browser.get("/namespaces/alpha/nodes/44").body())
                .contains("create alpha --node-id 44")
                .doesNotContain("--node-id 18", "--node-id NODE");
    }

    private List<String> issues() throws IOException {
        return json("/api/v1/namespaces/alpha")
                .get("issues")
                .valueStream()
                .map(issue -> issue.get("cause").asString() + " " + issue.get("nodes") + " " + issue.get("remedy"))
                .toList();
    }

    @Test
    void events_canBeFiltered_andEachHasItsOwnUrl() throws IOException {
        fixture.register("alpha", 7, nodes(3));
        fixture.callWithExpiredToken("alpha", 17);
        fixture.callWithUntrustedCertificate("alpha", 99);
        fixture.join("alpha", TestNode.failed(17));
        String refusal = fixture.eventId("namespace=alpha&kind=refusal");
        String untrusted = fixture.eventId("kind=refusal");
        String change = fixture.eventId("kind=change");
        assertThat(browser.get("/events?namespace=alpha&kind=refusal").body())
                .contains("data-event=\"" + refusal + "\"", "TOKEN_EXPIRED")
                .doesNotContain("data-event=\"" + untrusted + "\"", "data-event=\"" + change + "\"");
        assertThat(browser.get("/events/" + untrusted).body()).contains("CERTIFICATE_UNTRUSTED", "127.0.0.1:");
        assertThat(browser.get("/events/gateway-500").statusCode()).isEqualTo(404);
        JsonNode json = json("/api/v1/audit?text=lease&size=1").get("events");
        assertThat(json).hasSize(1);
        assertThat(json.get(0).get("nodes")).map(JsonNode::asInt).containsExactly(17);
        assertThat(browser.get("/events?size=2").body()).contains("before=");

        assertThat(browser.get("/events").body())
                .contains("latest checkpoint", "--head " + fixture.gateway.audit.head());
        assertThat(json("/api/v1/audit").get("audit_head").asString()).isEqualTo(fixture.gateway.audit.head());
        assertThat(fixture.signedIn("anna", "operator", "alpha").get("/events").body())
                .as("the line count would reveal the activity of other tenants")
                .doesNotContain(fixture.gateway.audit.head(), "verified");
    }

    @Test
    void eventLists_showChangesAndActionsInOrder_butTheApiListsEveryEvent() throws IOException {
        fixture.connect("alpha", 11);
        fixture.callWithExpiredToken("alpha", 11);
        for (int i = 0; i < 3; i++) {
            fixture.join("alpha", TestNode.failed(11));
        }
        fixture.submit("/certificates/block", Map.of("member", "alpha/node/11", "serial", "1f", "reason", "stolen"));
        for (String path :
                List.of("/events", "/namespaces/alpha/events", "/namespaces/alpha", "/namespaces/alpha/nodes/11")) {
            assertThat(browser.get(path).body())
                    .as(path)
                    .containsSubsequence(
                            "admin blocked a certificate of alpha/node/11: stolen",
                            "Node 11 failed (lease expired)",
                            "Node 11 registered",
                            "Node 11 failed (lease expired)")
                    .doesNotContain("from node 11 was accepted", "request from node 11 was refused", "admin signed in");
        }
        for (String path : List.of("/events?kind=all", "/api/v1/audit")) {
            assertThat(browser.get(path).body())
                    .contains("from node 11 was accepted", "request from node 11 was refused", "admin signed in");
        }
        assertThat(browser.get("/events?reason=TOKEN_EXPIRED").body()).contains("request from node 11 was refused");
        assertThat(json("/api/v1/audit?kind=activity&text=lease").get("events")).hasSize(3);
    }

    @Test
    void aDateWithoutATime_selectsItsWholeDay() throws IOException {
        fixture.register("alpha", 7, nodes(1));
        JsonNode event = json("/api/v1/audit?kind=change").get("events").get(0);
        LocalDate day = LocalDate.parse(event.get("time").asString().substring(0, 10));

        assertThat(json("/api/v1/audit?kind=change&from=" + day + "&to=" + day).get("events"))
                .contains(event);
        for (String outside : List.of("from=" + day.plusDays(1), "to=" + day.minusDays(1) + "&to-time=9:30")) {
            assertThat(browser.get("/events?kind=change&" + outside).body()).contains("No events match");
        }
    }

    @Test
    void updatesOfMetadata_areHiddenUnlessAskedFor_exceptInTheApi() throws IOException {
        fixture.join("alpha", TestNode.failed(2));
        fixture.join("alpha", TestNode.node(1));
        fixture.update("alpha", 1, 100);

        for (String path : List.of("/events", "/namespaces/alpha/events?kind=all", "/namespaces/alpha")) {
            assertThat(browser.get(path).body()).contains("Node 2 failed").doesNotContain("updated its registration");
        }
        assertThat(browser.get("/events?updates=true").body()).contains("updated its registration", ">100 times since");
        assertThat(browser.get("/events?updates=true&size=2").body()).contains("at least 10 times since");
        assertThat(json("/api/v1/audit?kind=change").findValuesAsString("change_cause"))
                .filteredOn("metadata_update"::equals)
                .hasSize(100);
        assertThat(json("/api/v1/audit?updates=false").findValuesAsString("change_cause"))
                .contains("lease_sweep")
                .doesNotContain("metadata_update");
    }

    @Test
    void aPeriod_selectsEvents_andIsKeptInTheFormAndInTheLinks() throws IOException {
        fixture.register("alpha", 7, nodes(3));
        String period = "from=2001-01-02T04:19:00Z&to=2999-01-02T05:23:10.5%2B01:00";
        assertThat(browser.get("/events?namespace=alpha&size=1&" + period).body())
                .contains(
                        "Time (UTC)",
                        "value=\"2001-01-02\"",
                        "value=\"04:19\"",
                        "value=\"2999-01-02\"",
                        "value=\"04:23:10\"",
                        "from=2001-01-02T04%3A19%3A00Z&amp;to=2999-01-02T04%3A23%3A10Z&amp;before=");
        for (String outside : List.of("to=2001-01-02T04:19", "to=0001-01-01T00:00", "from=9999-12-31T23:59:59Z")) {
            assertThat(browser.get("/events?" + outside).body()).contains("No events match");
            assertThat(json("/api/v1/audit?" + outside).get("events")).isEmpty();
        }
        for (String invalid : List.of(
                "yesterday",
                "2001-02-30",
                "2001-02-30T00:00Z",
                "%2B999999999-01-01T00:00Z",
                "&from-time=04:19",
                "2001-01-02&from-time=25:00")) {
            assertThat(browser.get("/events?from=" + invalid).statusCode()).isEqualTo(400);
        }
        String reversed = "?from=2001-01-02T00:00:01Z&to=2001-01-02T00:00:00Z";
        assertThat(browser.get("/events" + reversed).body()).contains("The period ends before it starts");
        assertThat(browser.get("/api/v1/audit" + reversed).statusCode()).isEqualTo(400);
    }

    @Test
    void securityPage_showsExpiriesReloadsAndRefusals() throws IOException {
        fixture.callWithExpiredToken("alpha", 17);
        fixture.callWithUntrustedCertificate("alpha", 99);
        fixture.gateway
                .audit
                .reloads()
                .refused(Alarm.Subject.of(Alarm.AlarmType.CONFIGURATION), "the key does not belong to the certificate");
        fixture.audit.records();
        assertThat(browser.get("/security").body())
                .containsSubsequence("CN=localhost", "alpha")
                .containsSubsequence("data-reason=\"CERTIFICATE_UNTRUSTED\"", "127.0.0.1")
                .contains("cannot use the new configuration", "does not belong to the certificate");
        assertThat(json("/api/v1/security").get("credentials")).hasSize(3);
    }

    @Test
    void connectPage_showsEachStep_andTheReasonForAFailure() throws IOException {
        fixture.register("alpha", 7, nodes(3));
        fixture.gateway.stopWallClock();
        String path = "/connect?namespace=alpha&node=9";
        assertThat(states(path)).containsExactly("waiting", "waiting", "waiting", "waiting", "waiting");

        fixture.callWithExpiredToken("alpha", 9);
        assertThat(states(path)).containsExactly("done", "done", "failed", "waiting", "waiting");
        JsonNode joining = json("/api/v1/namespaces/alpha/nodes/9/joining");
        assertThat(joining.get("connected").asBoolean()).isFalse();
        assertThat(joining.get("steps").get(2).get("state").asString()).isEqualTo("failed");
        assertThat(joining.get("steps").get(2).get("refusal").get("reason").asString())
                .isEqualTo("TOKEN_EXPIRED");

        fixture.connect("alpha", 9);
        assertThat(states(path)).containsExactly("done", "done", "done", "done", "waiting");
        assertThat(browser.get("/connect?namespace=nobody").statusCode()).isEqualTo(404);
        assertThat(browser.get("/api/v1/namespaces/nobody/nodes/9/joining").statusCode())
                .isEqualTo(404);
    }

    @Test
    void securityPage_showsATenantItsOwnRefusals() throws IOException {
        fixture.callWithExpiredToken("alpha", 17);
        fixture.callWithUntrustedCertificate("alpha", 99);
        assertThat(fixture.signedIn("anna", "viewer", "alpha").get("/security").body())
                .contains("TOKEN_EXPIRED")
                .doesNotContain("No refusals", "CERTIFICATE_UNTRUSTED");
    }

    @Test
    void evictingANode_requiresAReason_andIsAuditedFirst() {
        fixture.register("alpha", 7, nodes(3));
        String path = "/namespaces/alpha/evict-nodes?node=2";
        assertThat(browser.get(path).body()).contains("This stops node/2", "no longer registered");
        assertThat(act(path, " ").statusCode()).isEqualTo(422);
        fixture.audit.setFailing(true);
        assertThat(act(path, "broken disk").statusCode()).isEqualTo(503);
        fixture.audit.setFailing(false);
        assertThat(fixture.state("alpha").node(NodeId.of(2))).isPresent();

        assertThat(act(path, "broken disk").headers().firstValue("Location")).hasValue("/namespaces/alpha");
        assertThat(fixture.state("alpha").node(NodeId.of(2))).isEmpty();
        assertThat(fixture.audit.entries()).last().asString().endsWith("node/2 of alpha: broken disk");
    }

    @Test
    void aReasonWithControlCharacters_isRefused() {
        fixture.register("alpha", 7, nodes(3));
        String path = "/namespaces/alpha/evict-nodes?node=2";
        for (int control : new int[] {0x1B, '\n', 0x7F, 0x9B, 0x2028, 0x202E, 0x2066}) {
            HttpResponse<String> refused = act(path, "a" + Character.toString(control) + "b");
            assertThat(refused.statusCode()).as("U+%04X", control).isEqualTo(422);
            assertThat(refused.body()).contains("Remove the control characters");
        }
        assertThat(act(path, "défaut 故障 \u0645\u06CC\u200C\u0631").statusCode()).isEqualTo(303);
    }

    @Test
    void refusedReset_showsTheReason() {
        fixture.join("alpha", TestNode.leader(1));
        HttpResponse<String> refused = act("/namespaces/alpha/reset", "moved");
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("Nothing was changed: 1 node is still running.", "value=\"moved\"");
        Map<String, String> forced = Map.of("csrf", browser.csrf(), "reason", "moved", "confirmed", "yes");
        assertThat(browser.post("/namespaces/alpha/reset", forced).statusCode()).isEqualTo(303);
        assertThat(fixture.state("alpha").bootstrap().epoch()).isEqualTo(2);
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
    private static List<TestNode> nodes(int count) {
        List<TestNode> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(id % 10 == 0 ? TestNode.failed(id) : TestNode.node(id));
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
        return browser.get(path, "Rollcall-Refresh", "true").body();
    }

    private JsonNode json(String path) throws IOException {
        HttpResponse<String> response = browser.get(path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }

    @Test
    void theSettingsTab_leadsToTheFormThatClearsTheLeader() {
        fixture.register("alpha", 3, List.of(TestNode.leader(1)));
        assertThat(browser.get("/namespaces/alpha/settings").body()).contains("/namespaces/alpha/clear-leader");
        assertThat(act("/namespaces/alpha/clear-leader", "").statusCode()).isEqualTo(422);
        assertThat(act("/namespaces/alpha/clear-leader", "wrong term").statusCode())
                .isEqualTo(303);
        assertThat(fixture.state("alpha").leaderNode()).isEmpty();
    }
}
