package io.rollcall.server.admin;

import static io.rollcall.server.admin.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests tenant isolation (guarantee I1). The test sets up two tenants and puts a marker string in all of the second
 * tenant's data. The test then requests every route as the first tenant's administrator, and verifies that no response
 * contains the marker.
 */
class TenantIsolationTest extends GatewayConsoleTest {
    private static final String OTHER = "tenant-canary";
    private static final String FROM_FILE = "file-canary";
    private static final String ADMIN_ADDRESS = "127.0.0.1";
    private static final String MARKER = "canary";
    /** A node ID that is long enough not to appear by chance in a hash or timestamp. */
    private static final int NODE = 777_000_777;

    /** Routes that are skipped because they serve no tenant data. */
    private static final Set<String> SKIPPED_ROUTES = Set.of("/assets/{version}/{name}", "/signin", "/signout");

    /** Matches timestamps, durations, chart coordinates, and the hashes of the page sections that contain them. */
    private static final Pattern TIME_DEPENDENT = Pattern.compile(String.join(
            "|",
            "\"(heartbeat_age|gateway_uptime)\":\"\\w+\"",
            "\\d{4}-\\d\\d-\\d\\d",
            "\\d\\d:\\d\\d(:\\d\\d)?(\\.\\d+)?",
            "( ?[\\d.]+ (ms|s|min|h|days?)\\b)+",
            " (d|x|x1|x2|width|data-hash|data-end)=\"[^\"]*\""));

    private TestEnrollment enrollment;
    private Browser globalAdmin;
    private Browser tenantAdmin;

    @Override
    Map<String, String> options() throws IOException, GeneralSecurityException {
        return TestEnrollment.options(directory);
    }

    @Override
    List<String> namespaces() {
        return List.of("file-canary");
    }

    @BeforeEach
    void createTwoTenants() throws Exception {
        enrollment = new TestEnrollment(fixture);
        enrollment.create("alpha");
        enrollment.enroll(enrollment.addToken("alpha", "1", 2, Duration.ofMinutes(5)), "node/1", Duration.ofMinutes(5));
        fixture.join("alpha", TestNode.leader(1));
        manageWithMarkers(OTHER, NODE);
        fixture.join(OTHER, TestNode.node(NODE, Map.of(MARKER, MARKER)));
        fixture.raiseAlarm("a canary fact", OTHER);
        fixture.raiseAlarm("a canary fact");
        fixture.callWithExpiredToken(FROM_FILE, NODE);
        fixture.callWithUntrustedCertificate(FROM_FILE, NODE);
        fixture.submit(
                "/certificates/block", Map.of("member", FROM_FILE + "/node/777", "serial", "777", "reason", MARKER));
        fixture.submit("/namespaces/" + OTHER + "/settings", Map.of("quota-nodes", "777"));
        // Tenant alpha may see this event, but not the address of the console user who caused it.
        fixture.submit("/namespaces/alpha/settings", Map.of("quota-nodes", "9"));
        globalAdmin = fixture.signedIn();
        tenantAdmin = fixture.signedIn("anna", "administrator", "alpha");
    }

    /** Makes a namespace managed, with a Kubernetes rule, a join token and a node. The last two have the given id. */
    private void manageWithMarkers(String namespace, int id) throws IOException {
        enrollment.create(namespace);
        KubernetesRule rule = new KubernetesRule(MARKER, MARKER, MARKER, new NodeIdRange(2, 3), "", "", "");
        enrollment.configure(
                namespace,
                NamespaceSettings.NONE
                        .with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofHours(1))
                        .with(NamespaceKey.KUBERNETES, rule));
        enrollment.enroll(
                enrollment.addToken(namespace, Integer.toString(id), 2, Duration.ZERO), "node/" + id, Duration.ZERO);
    }

    @Test
    @Tag("e2e")
    @InCluster
    void i1_noRoute_leaksDataOfAnotherTenant() throws Exception {
        assertThat(globalAdmin.get("/namespaces/" + OTHER).body()).contains(MARKER, Integer.toString(NODE));
        assertThat(ConsoleEndpoints.paths(fixture.console)).contains("/gateways");
        Map<String, String> events =
                Map.of(OTHER, fixture.eventId("namespace=" + OTHER), "alpha", fixture.eventId("namespace=alpha"));
        for (String route : ConsoleEndpoints.paths(fixture.console)) {
            if (SKIPPED_ROUTES.contains(route) || route.contains("*")) {
                continue;
            }
            for (String namespace : List.of(OTHER, "alpha")) {
                String path = route.replaceAll("\\{name}", namespace)
                        .replaceAll("\\{event}", events.get(namespace))
                        .replace("-nodes", "-nodes?node={id}")
                        .replaceAll("\\{\\w+}", Integer.toString(NODE));
                for (String[] headers : new String[][] {{"Accept", "text/html"}, {"Rollcall-Refresh", "true"}}) {
                    // Fill the page cache as the global administrator first. The tenant must not be served that cached
                    // page.
                    fetch(globalAdmin, path, headers);
                    // An error may repeat what the tenant has requested.
                    String content = fetch(tenantAdmin, path, headers)
                            .replace(path, "")
                            .replace("node/" + NODE + " is not listed in alpha.", "");
                    assertThat(content).as(path).doesNotContain(MARKER, ADMIN_ADDRESS, Integer.toString(NODE));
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
            fixture.join(OTHER, TestNode.node(2));
            fixture.join("alpha", TestNode.node(2));
            awaitChange(stream);
            return String.join("\n", stream.lines());
        }
    }

    private static void awaitChange(Browser.Stream stream) {
        await().until(() -> stream.lines().stream().anyMatch(line -> line.startsWith("data: {\"namespaces\":")));
    }

    @Test
    void i1_anotherTenantsNamespace_appearsNotToExist() throws Exception {
        fixture.gateway.passSeconds(16); // The memory store lists targets only after the node timeout.
        for (String path : List.of(
                "/namespaces/%s",
                "/namespaces/%s/join-tokens",
                "/namespaces/%s/events",
                "/namespaces/%s/evict-nodes?node=" + NODE,
                "/namespaces/%s/remove-nodes?node=" + NODE,
                "/namespaces/%s/revoke-nodes?node=" + NODE,
                "/namespaces/%s/settings",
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
        List<Map<String, String>> before = enrollment.snapshot();
        String csrf = tenantAdmin.csrf();
        for (String path : List.of(
                "/connect",
                "/create-namespace",
                "/namespaces/%s/settings",
                "/namespaces/%s/rotate-ca",
                "/namespaces/%s/clear-leader",
                "/namespaces/%s/mute",
                "/namespaces/%s/unmute",
                "/namespaces/%s/join-tokens/" + NODE + "/revoke",
                "/namespaces/%s/revoke-nodes?node=" + NODE,
                "/namespaces/%s/evict-nodes?node=" + NODE,
                "/namespaces/%s/remove-nodes?node=" + NODE)) {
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
                                    "bootstrap-policy",
                                    "once",
                                    "lifetime",
                                    "1h"))))
                    .toList();

            assertThat(responses.get(0))
                    .as(path)
                    .startsWith(path.equals("/create-namespace") ? "403" : "404")
                    .isEqualTo(responses.get(1));
        }
        assertThat(enrollment.snapshot()).isEqualTo(before);
    }

    @Test
    void i1_countsAndRevisions_coverOnlyVisibleNamespaces() throws Exception {
        fixture.awaitAnnounced();
        long ownRevision = fixture.state("alpha").revision();
        assertThat(tenantAdmin.get("/").body())
                .contains(
                        "data-revision=\"" + ownRevision + "\"",
                        "data-testid=\"nodes\">1<",
                        "data-testid=\"namespaces\">1<")
                .contains("No issues.");
        try (Browser.Stream stream = tenantAdmin.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("data: {\"revision\":" + ownRevision + "}"));
            fixture.join(OTHER, TestNode.node(2));
            fixture.raiseAlarm("another canary fact");
            fixture.awaitAnnounced(); // Otherwise, one event could cover the changes of both tenants.
            fixture.join("alpha", TestNode.node(2));
            awaitChange(stream);
            assertThat(stream.lines()).filteredOn("event: changed"::equals).hasSize(1);
            assertThat(stream.lines())
                    .contains("data: {\"namespaces\":[\"alpha\"],\"revision\":" + (ownRevision + 1) + "}");
        }
    }

    /** Compares each route's response with and without a third tenant. */
    @Test
    @Tag("e2e")
    @InCluster
    void i1_noResponse_dependsOnOtherTenants() throws Exception {
        List<String> paths = ConsoleEndpoints.paths(fixture.console).stream()
                .filter(route -> !SKIPPED_ROUTES.contains(route) && !route.matches(".*\\*.*|/api/.*/events"))
                .flatMap(route -> Stream.of("alpha", "third")
                        .map(name -> route.replace("{name}", name)
                                .replace("{event}", name + "-1")
                                .replace("-nodes", "-nodes?node={id}")
                                .replaceAll("\\{\\w+}", "1")))
                .distinct()
                .toList();
        List<String> differing = new ArrayList<>(paths);
        // Repeat the paths that differ, because a chart can gain a label or a sample between the two requests.
        for (int attempt = 0; attempt < 5 && !differing.isEmpty(); attempt++) {
            String third = "third" + attempt;
            Function<String, String> response = path -> withoutTimes(tenantAdmin.get(path.replace("third", third)));
            Map<String, String> expected = differing.stream().collect(Collectors.toMap(path -> path, response));
            manageWithMarkers(third, 1);
            fixture.register(third, 5, List.of(TestNode.leader(1), TestNode.node(2)));
            fixture.raiseAlarm("a canary fact", third);
            fixture.callWithExpiredToken(FROM_FILE, attempt);
            if (attempt == 4) {
                differing.forEach(
                        path -> assertThat(response.apply(path)).as(path).isEqualTo(expected.get(path)));
            }
            differing.removeIf(path -> response.apply(path).equals(expected.get(path)));
        }
    }

    private static String withoutTimes(HttpResponse<String> response) {
        String body = response.body().replaceAll("\"form_id\" value=\"[^\"]+", ""); // Each form has a random ID.
        return response.statusCode() + TIME_DEPENDENT.matcher(body).replaceAll("");
    }

    @Test
    void i1_theEventFilter_doesNotSearchHiddenFields() {
        String search = "/api/v1/audit?namespace=alpha&text=" + ADMIN_ADDRESS;
        assertThat(globalAdmin.get(search).body()).contains("configure-namespace");
        assertThat(tenantAdmin.get(search).body()).contains("\"events\":[]");
    }

    @Test
    void i1_theSearchAndTheEventsTab_findNothingOfAnotherTenant() throws IOException {
        String search = "/search?q=host-" + NODE;
        assertThat(globalAdmin.get(search).body()).contains("/namespaces/" + OTHER + "/nodes/" + NODE);
        assertThat(tenantAdmin.get(search).body()).contains("0 machines").doesNotContain(MARKER);
        assertThat(tenantAdmin.get("/search?q=tenant").body()).doesNotContain(MARKER);

        String own = fixture.eventId("namespace=alpha");
        for (Browser user : List.of(tenantAdmin, globalAdmin)) {
            assertThat(user.get("/namespaces/alpha/events?namespace=" + OTHER).body())
                    .contains(own)
                    .doesNotContain(MARKER);
        }
    }

    @Test
    void i1_theLatencyOfAllCalls_requiresAccessToAllNamespaces() throws Exception {
        fixture.gateway.sample(2);

        assertThat(globalAdmin.get("/").body()).contains("Latency");
        assertThat(tenantAdmin.get("/").body()).doesNotContain("Latency");
    }

    @Test
    @Tag("e2e")
    void i1_anotherTenantsChange_doesNotInvalidateCachedPages() throws Exception {
        fixture.awaitAnnounced();
        String cached = fetch(tenantAdmin, "/", "Rollcall-Refresh", "true");
        // A new rendering would show these samples, which are not announced.
        fixture.gateway.sample(5);
        try (Browser.Stream stream = globalAdmin.events("/api/v1/events")) {
            await().until(() -> stream.lines().contains("event: hello"));
            fixture.join(OTHER, TestNode.node(2));
            awaitChange(stream);
        }
        assertThat(fetch(tenantAdmin, "/", "Rollcall-Refresh", "true")).isEqualTo(cached);

        fixture.join("alpha", TestNode.node(2));
        await().until(() -> fetch(tenantAdmin, "/", "Rollcall-Refresh", "true").contains("data-testid=\"nodes\">2<"));
    }
}
