package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.admin.ConsoleActions.Actor;
import io.rollcall.server.admin.ConsoleBackend.Issue;
import io.rollcall.server.admin.ConsoleBackend.NodeState;
import io.rollcall.server.admin.ConsoleBackend.Severity;
import io.rollcall.server.admin.ConsoleReports.EventKind;
import io.rollcall.server.admin.ConsoleReports.EventOrigin;
import io.rollcall.server.admin.ConsoleReports.GatewayEvent;
import io.rollcall.server.tenant.state.KubernetesRule;
import io.rollcall.server.tenant.state.MemberCertificate;
import io.rollcall.server.tenant.state.NamespaceSettings;
import io.rollcall.server.tenant.state.NodeIdRange;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests tenant isolation (guarantee I1). The test sets up two tenants and puts a marker string in all of the second
 * tenant's data. The test then requests every route as the first tenant's administrator, and verifies that no response
 * contains the marker.
 */
class TenantIsolationTest extends ConsoleTest {
    private static final String OTHER = "tenant-marked";
    private static final String MARKER = "marked";
    /** A node ID that is long enough not to appear by chance in a hash or timestamp. */
    private static final int NODE = 777_000_777;

    private static final Issue ISSUE =
            new Issue(Severity.PROBLEM, "a marked fact", Instant.now(), "a marked consequence", "a marked remedy");

    /** Routes that are skipped because they serve no tenant data. */
    private static final Set<String> SKIPPED_ROUTES = Set.of("/assets/{version}/{name}", "/signin", "/signout");

    /** Matches timestamps, durations, chart coordinates, and the hashes of the page sections that contain them. */
    private static final Pattern TIME_DEPENDENT = Pattern.compile(String.join(
            "|",
            "\\d{4}-\\d\\d-\\d\\d",
            "\\d\\d:\\d\\d(:\\d\\d)?(\\.\\d+)?",
            "( ?[\\d.]+ (ms|s|min|h|days?)\\b)+",
            " (d|x|x1|x2|width|data-hash)=\"[^\"]*\""));

    private Browser globalAdmin;
    private Browser tenantAdmin;

    @BeforeEach
    void createTwoTenants() throws Exception {
        fixture.backend.withoutNotifying(() -> {
            fixture.backend.putNamespace("alpha", 1, List.of(FakeBackend.leader(1)));
            fixture.backend.putNamespace(
                    OTHER,
                    999,
                    List.of(FakeBackend.node(NODE, NodeState.ACTIVE, Duration.ZERO, Map.of(MARKER, MARKER))),
                    ISSUE);
            fixture.backend.setGatewayIssues(ISSUE);
        });
        SampleEvents.fill(fixture.backend.reports(), OTHER);
        Actor marked = new Actor(MARKER, "", List.of());
        fixture.backend.admission().block(marked, new MemberCertificate(OTHER + "/node/777", "777"), MARKER);
        fixture.backend.admission().changeQuota(marked, OTHER, "quota-nodes", "777", MARKER, Optional.empty());
        FakeEnrollment enrollment = fixture.backend.enrollment();
        enrollment.manage("alpha", NamespaceSettings.DEFAULT);
        enrollment.enroll(enrollment.addToken("alpha", "1", 2, Duration.ofMinutes(5)), "node/1", Duration.ofMinutes(5));
        manageWithMarkers(OTHER, NODE);
        // Tenant alpha may see the event below, which belongs to alpha's namespace. However, alpha must not see the IP
        // address of the console user who caused the event, so the test puts the marker string in that address.
        fixture.backend
                .reports()
                .recordedEvents
                .add(new GatewayEvent(
                        SampleEvents.id("alpha", 70),
                        OptionalLong.of(NODE),
                        Instant.now(),
                        EventKind.CONSOLE,
                        "alpha",
                        "A quota was changed",
                        List.of("a quota was changed"),
                        "console/admin",
                        "10.0.0.1 " + MARKER,
                        "",
                        "change-quota",
                        "",
                        "",
                        "",
                        "",
                        OptionalInt.empty(),
                        EventOrigin.AUDIT_LOG));
        globalAdmin = fixture.signedIn();
        tenantAdmin = fixture.signedIn("anna", "administrator", "alpha");
    }

    /** Makes a namespace managed, with a Kubernetes rule, a join token and a node. The last two have the given id. */
    private void manageWithMarkers(String namespace, int id) {
        FakeEnrollment enrollment = fixture.backend.enrollment();
        KubernetesRule rule = new KubernetesRule(MARKER, MARKER, MARKER, new NodeIdRange(2, 3), "", "", "");
        enrollment.manage(namespace, new NamespaceSettings(Duration.ofHours(1), false, rule, "once"));
        enrollment.enroll(
                enrollment.addToken(namespace, Integer.toString(id), 2, Duration.ZERO), "node/" + id, Duration.ZERO);
    }

    @Test
    void i1_noRoute_leaksDataOfAnotherTenant() throws Exception {
        assertThat(globalAdmin.get("/namespaces/" + OTHER).body()).contains(MARKER, Integer.toString(NODE));
        for (String route : fixture.console.paths()) {
            if (SKIPPED_ROUTES.contains(route) || route.contains("*")) {
                continue;
            }
            for (String namespace : List.of(OTHER, "alpha")) {
                String path = route.replaceAll("\\{name}", namespace)
                        .replaceAll("\\{event}", namespace + "-4")
                        .replace("{kind}", "node")
                        .replaceAll("\\{\\w+}", Integer.toString(NODE));
                for (String[] headers : new String[][] {{"Accept", "text/html"}, {"HX-Request", "true"}}) {
                    // Fill the page cache as the global administrator first. The tenant must not be served that cached
                    // page.
                    fetch(globalAdmin, path, headers);
                    // An error may repeat what the tenant has requested.
                    String content = fetch(tenantAdmin, path, headers)
                            .replace(path, "")
                            .replace("node/" + NODE + " is not enrolled in alpha.", "");
                    assertThat(content).as(path).doesNotContain(MARKER, Integer.toString(NODE));
                }
            }
        }
    }

    /** Returns the whole response body or, for an event stream, the lines up to the first change event. */
    private String fetch(Browser browser, String path, String... headers) throws Exception {
        try (Browser.Stream stream = browser.events(path, headers)) {
            if (!stream.header("Content-Type").startsWith("text/event-stream")) {
                return stream.awaitBody();
            }
            await().until(() -> stream.lines().contains("event: hello"));
            fixture.backend.change(OTHER, nodes -> nodes);
            fixture.backend.change("alpha", nodes -> nodes);
            awaitChange(stream);
            return String.join("\n", stream.lines());
        }
    }

    private static void awaitChange(Browser.Stream stream) {
        await().until(() -> stream.lines().stream().anyMatch(line -> line.startsWith("data: {\"namespaces\":")));
    }

    @Test
    void i1_anotherTenantsNamespace_appearsNotToExist() throws Exception {
        for (String path : List.of(
                "/namespaces/%s",
                "/namespaces/%s/enrollment",
                "/connect?namespace=%s",
                "/connect?namespace=%s&token=" + NODE,
                "/api/v1/namespaces/%s",
                "/api/v1/namespaces/%s/nodes",
                "/api/v1/namespaces/%s/targets",
                "/api/v1/namespaces/%s/events")) {
            try (Browser.Stream visible = globalAdmin.events(path.formatted(OTHER))) {
                assertThat(visible.status()).as(path).isEqualTo(200);
            }
            var hidden = tenantAdmin.get(path.formatted(OTHER));
            var missing = tenantAdmin.get(path.formatted("nobody"));
            assertThat(hidden.statusCode()).as(path).isEqualTo(404);
            assertThat(hidden.body().replace(OTHER, "nobody")).as(path).isEqualTo(missing.body());
        }
    }

    @Test
    void i1_aFormForAnotherTenantsNamespace_isRefusedAsIfItDidNotExist() {
        String csrf = tenantAdmin.csrf();
        for (String path : List.of(
                "/connect",
                "/create-namespace",
                "/namespaces/%s/configure",
                "/namespaces/%s/rotate-ca",
                "/namespaces/%s/clear-leader",
                "/namespaces/%s/join-tokens/" + NODE + "/revoke",
                "/namespaces/%s/identities/node/" + NODE + "/revoke",
                "/namespaces/%s/identities/node/" + NODE + "/forget")) {
            List<String> responses = Stream.of(OTHER, "nobody")
                    .map(name -> withoutTimes(tenantAdmin.post(
                            path.replace("%s", name),
                            Map.of(
                                    "csrf",
                                    csrf,
                                    "name",
                                    name,
                                    "namespace",
                                    name,
                                    "reason",
                                    "test",
                                    "uses",
                                    "1",
                                    "bootstrap_policy",
                                    "once",
                                    "lifetime",
                                    "1h"))))
                    .toList();

            assertThat(responses.get(0))
                    .as(path)
                    .startsWith(path.equals("/create-namespace") ? "403" : "404")
                    .isEqualTo(responses.get(1));
        }
        assertThat(fixture.backend.enrollment().changes).isEmpty();
    }

    @Test
    void i1_countsAndRevisions_coverOnlyVisibleNamespaces() throws Exception {
        long ownRevision =
                fixture.backend.namespace("alpha").orElseThrow().summary().revision();
        assertThat(tenantAdmin.get("/").body())
                .contains(
                        "data-revision=\"" + ownRevision + "\"",
                        "data-testid=\"nodes\">1<",
                        "data-testid=\"namespaces\">1<")
                .contains("No issues.");
        try (Browser.Stream stream = tenantAdmin.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("data: {\"revision\":" + ownRevision + "}"));
            fixture.backend.change(OTHER, nodes -> nodes);
            fixture.backend.setGatewayIssues();
            fixture.backend.change("alpha", nodes -> nodes);
            awaitChange(stream);
            assertThat(stream.lines()).filteredOn("event: changed"::equals).hasSize(1);
            assertThat(stream.lines())
                    .contains("data: {\"namespaces\":[\"alpha\"],\"revision\":" + (ownRevision + 1) + "}");
        }
    }

    /** Compares each route's response with and without a third tenant. */
    @Test
    void i1_noResponse_dependsOnOtherTenants() {
        List<String> paths = fixture.console.paths().stream()
                .filter(route -> !SKIPPED_ROUTES.contains(route) && !route.matches(".*\\*.*|/api/.*/events"))
                .flatMap(route -> Stream.of("alpha", "third").map(name -> route.replace("{name}", name)
                        .replace("{event}", name + "-4")
                        .replace("{kind}", "node")
                        .replaceAll("\\{\\w+}", "1")))
                .distinct()
                .toList();
        for (String path : paths) {
            // Retry, because a time axis can gain a label between the two requests.
            await().pollInSameThread().pollDelay(Duration.ZERO).untilAsserted(() -> {
                removeThirdTenant();
                String expected = withoutTimes(tenantAdmin.get(path));
                addThirdTenant();
                assertThat(withoutTimes(tenantAdmin.get(path))).as(path).isEqualTo(expected);
            });
        }
    }

    private void addThirdTenant() {
        fixture.backend.putNamespace("third", 5, List.of(FakeBackend.leader(1), FakeBackend.node(2)), ISSUE);
        manageWithMarkers("third", 1);
        FakeReports reports = fixture.backend.reports();
        reports.recordedEvents.add(SampleEvents.refusal(4, "third", 9_000, "node/1", "TOKEN_EXPIRED", ""));
        reports.ownedByFirstGateway = List.of("alpha", "third");
        reports.unownedNamespaces = List.of("third");
        reports.lag = 99;
    }

    private void removeThirdTenant() {
        fixture.backend.removeNamespace("third");
        fixture.backend.enrollment().remove("third");
        FakeReports reports = fixture.backend.reports();
        reports.recordedEvents.removeIf(event -> event.namespace().equals("third"));
        reports.ownedByFirstGateway = List.of("alpha");
        reports.unownedNamespaces = List.of();
        reports.lag = 0;
    }

    private static String withoutTimes(HttpResponse<String> response) {
        return response.statusCode() + TIME_DEPENDENT.matcher(response.body()).replaceAll("");
    }

    @Test
    void i1_theEventFilter_doesNotSearchHiddenFields() {
        String search = "/api/v1/audit?namespace=alpha&text=10.0.0.1";
        assertThat(globalAdmin.get(search).body()).contains("change-quota");
        assertThat(tenantAdmin.get(search).body()).contains("\"events\":[]");
    }

    @Test
    void i1_theLatencyOfAllCalls_requiresAccessToAllNamespaces() {
        assertThat(globalAdmin.get("/").body()).contains("Latency");
        assertThat(tenantAdmin.get("/").body()).doesNotContain("Latency");
    }

    @Test
    void i1_anotherTenantsChange_doesNotInvalidateCachedPages() throws Exception {
        String cached = fetch(tenantAdmin, "/", "HX-Request", "true");
        // A new rendering would show the second node.
        fixture.backend.withoutNotifying(() -> fixture.backend.join("alpha", FakeBackend.node(2)));
        try (Browser.Stream stream = globalAdmin.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("event: hello"));
            fixture.backend.change(OTHER, nodes -> nodes);
            awaitChange(stream);
        }
        assertThat(fetch(tenantAdmin, "/", "HX-Request", "true")).isEqualTo(cached);

        fixture.backend.change("alpha", nodes -> nodes);
        await().until(() -> fetch(tenantAdmin, "/", "HX-Request", "true").contains("data-testid=\"nodes\">2<"));
    }
}
