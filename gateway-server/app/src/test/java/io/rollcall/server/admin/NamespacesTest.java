package io.rollcall.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.identity.NamespaceName;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Tests how the server filters, sorts and paginates the namespace list, and which page a search redirects to. */
@Tag("e2e")
class NamespacesTest extends GatewayConsoleTest {
    private static final Pattern ROW = Pattern.compile("<tr data-namespace=\"([^\"]+)\"");

    private Browser browser;

    @Override
    List<String> namespaces() {
        return List.of("alpha", "beta", "gamma", "omega");
    }

    @BeforeEach
    void createNamespaces() throws IOException {
        browser = fixture.signedIn();
        fixture.register("alpha", 1, List.of(TestNode.leader(1)));
        fixture.register("beta", 0, List.of(TestNode.node(1), TestNode.node(2)));
        fixture.gateway.alarms.raise(
                Alarm.Subject.of(Alarm.AlarmType.NODE_CREDENTIALS, new NamespaceName("gamma")),
                "a warning",
                "its consequence",
                "its remedy");
        fixture.register("omega", 2, List.of(TestNode.leader(1)));
        fixture.raiseAlarm("something is wrong", "omega");
    }

    @Test
    void queryParameters_filterAndSortTheList() {
        assertThat(rows("/namespaces")).containsExactly("omega", "gamma", "alpha", "beta");
        assertThat(rows("/namespaces?order=name")).containsExactly("alpha", "beta", "gamma", "omega");
        assertThat(rows("/namespaces?order=nodes")).containsExactly("beta", "alpha", "omega", "gamma");
        assertThat(rows("/namespaces?text=ME")).containsExactly("omega");
        assertThat(rows("/namespaces?show=attention")).containsExactly("omega", "gamma");
        assertThat(rows("/namespaces?show=leaderless")).containsExactly("beta");
        assertThat(rows("/namespaces?show=empty&order=")).containsExactly("gamma");
        assertThat(browser.get("/namespaces?text=%3Cb%3E").body())
                .contains("No namespaces match this filter", "value=\"&lt;b>\"")
                .doesNotContain("<b>");
    }

    @Test
    void jsonApi_acceptsTheSameQueryParameters() throws IOException {
        List<String> names = new ArrayList<>();
        new ObjectMapper()
                .readTree(browser.get("/api/v1/namespaces?show=attention&order=severity")
                        .body())
                .get("namespaces")
                .forEach(namespace -> names.add(namespace.get("name").asString()));
        assertThat(names).containsExactly("omega", "gamma");
    }

    @Test
    void refresh_isCachedPerQuery() {
        assertThat(browser.get("/namespaces?text=alpha", "Rollcall-Refresh", "true")
                        .body())
                .contains("ns-alpha");
        assertThat(browser.get("/namespaces?text=beta", "Rollcall-Refresh", "true")
                        .body())
                .contains("ns-beta")
                .doesNotContain("ns-alpha");
    }

    @Test
    void longLists_arePaginated() throws Exception {
        fixture.close();
        fixture = GatewayFixture.with(
                directory,
                IntStream.range(0, 120).mapToObj("team-%03d"::formatted).toList(),
                Map.of());
        browser = fixture.signedIn();
        assertThat(rows("/namespaces?text=team&order=name")).hasSize(50).startsWith("team-000");
        assertThat(browser.get("/namespaces?text=team&order=name").body())
                .contains("1 to 50 of 120", "href=\"/namespaces?order=name&amp;text=team&amp;page=2\"")
                .doesNotContain("page-previous");
        assertThat(rows("/namespaces?text=team&order=name&page=3")).hasSize(20).startsWith("team-100");
        // A saved URL may point past the end of the list, in which case the last page is shown.
        assertThat(rows("/namespaces?text=team&order=name&page=9")).hasSize(20);
    }

    @Test
    void invalidParameter_isRefused_withTheExpectedValues() {
        for (String query : List.of("order=age", "show=x", "page=0", "page=-1", "page=99999999999")) {
            HttpResponse<String> response = browser.get("/namespaces?" + query);
            assertThat(response.statusCode()).as(query).isEqualTo(400);
            assertThat(response.body()).contains("expected");
        }
        assertThat(browser.get("/api/v1/namespaces?order=age").body())
                .contains("order: age (expected: severity, name, nodes)");
    }

    @Test
    void search_redirectsToTheMatchingPage() {
        assertThat(searchTarget("Alpha")).isEqualTo("/namespaces/alpha");
        assertThat(searchTarget("alpha/17")).startsWith("/namespaces/alpha");
        for (String text : List.of("delta/17", "a%26b", "//evil.example", "")) {
            assertThat(browser.get("/search?q=" + text).statusCode()).as(text).isEqualTo(200);
        }
        assertThat(browser.get("/search?q=alp").body())
                .contains("href=\"/namespaces/alpha\"")
                .doesNotContain("omega");
    }

    /** Verifies that every link in the navigation menu leads to a page that exists. */
    @Test
    void navigation_linksToExistingPages() {
        List<String> links = Pattern.compile("<a href=\"([^\"]+)\" id=\"nav-")
                .matcher(browser.get("/").body())
                .results()
                .map(link -> link.group(1))
                .toList();
        assertThat(links).startsWith("/", "/namespaces").contains("/search").endsWith("/api-tokens");
        assertThat(links)
                .allSatisfy(link -> assertThat(browser.get(link).statusCode()).isEqualTo(200));
    }

    private List<String> rows(String path) {
        return ROW.matcher(browser.get(path).body())
                .results()
                .map(row -> row.group(1))
                .toList();
    }

    private String searchTarget(String text) {
        HttpResponse<String> response = browser.get("/search?q=" + URLEncoder.encode(text, StandardCharsets.UTF_8));
        assertThat(response.statusCode()).isEqualTo(303);
        return response.headers().firstValue("Location").orElseThrow();
    }
}
