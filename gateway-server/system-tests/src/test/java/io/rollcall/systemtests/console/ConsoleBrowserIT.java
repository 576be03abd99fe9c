package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.client.NodeDescription;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.console.PageChecks.Display;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests the console in Chromium against a real gateway. Besides a few running nodes, the gateway has about 10,000 nodes
 * that are preloaded into its store. All tests share the gateway and one administrator session. Under
 * {@code scripts/test --all}, the gateway runs as a separate process, and the restart test kills that process instead
 * of stopping it gracefully.
 */
@Tag("browser")
@Tag("e2e")
class ConsoleBrowserIT {
    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    private static final int LARGE_NODE_COUNT = 10_000;
    private static final Map<String, Integer> STORED_NODE_COUNTS =
            new TreeMap<>(Map.of("one", 1, "some", 200, "many", LARGE_NODE_COUNT));
    private static final List<NodeRange> NODES = List.of(
            NodeRange.of("alpha", 1, 9),
            NodeRange.of("many", LARGE_NODE_COUNT + 1, LARGE_NODE_COUNT + 1),
            NodeRange.of("none", 1, 1),
            NodeRange.of("one", 1, 1),
            NodeRange.of("some", 1, 1));
    private static final String HOSTILE =
            "\"><img src=x onerror=\"owned=1\"><script>window.owned=1</script>" + "w".repeat(300);

    @TempDir
    private static Path dir;

    private static RunningGateway gateway;
    private static String session;
    private static final List<MemberNode> members = new ArrayList<>();

    private Page page;

    @BeforeAll
    static void start() throws Exception {
        StoredNodes.write(dir.resolve("data"), STORED_NODE_COUNTS);
        gateway = start(TestPorts.reserve(), TestPorts.reserve());
        ConsoleHttp admin = new ConsoleHttp(gateway);
        assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        session = admin.cookie().split("=", 2)[1];
        join("alpha", 1, Map.of()).session().reportLeader(1, OptionalLong.of(1));
        join("alpha", 2, Map.of());
    }

    /** Starts the gateway with long timeouts, because the preloaded nodes send no heartbeats and must stay active. */
    private static RunningGateway start(int port, int consolePort) throws IOException {
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .nodes(NODES)
                .port(port)
                .options("--console-port", Integer.toString(consolePort), "--quota-nodes", "20000")
                .options("--heartbeat-interval", "1h", "--node-timeout", "1d");
        return Boolean.getBoolean("rollcall.all") ? builder.startProcess(new GatewayJvm().heap("1g")) : builder.start();
    }

    @BeforeEach
    void openTab() {
        page = BROWSER.tab(ColorScheme.LIGHT, 1440);
        ConsoleBrowser.useSession(page, gateway.consoleUrl(), session);
    }

    @AfterAll
    static void stop() {
        members.forEach(MemberNode::close);
        members.clear();
        if (gateway != null) {
            gateway.close();
        }
    }

    @Test
    @Tag("long")
    void aFrozenGateway_isNotShownAsLive() throws Exception {
        page.navigate(gateway.consoleUrl() + "/namespaces/one");
        assertThat(page.getByTestId("live")).hasText("Live");
        ChildProcess process = ((GatewayProcess) gateway).process();
        process.pause();
        try {
            assertThat(page.getByTestId("live")).containsText("Disconnected since");
        } finally {
            process.resume();
        }
        assertThat(page.getByTestId("live")).hasText("Live");
    }

    private static MemberNode join(String namespace, int id, Map<String, String> metadata) {
        MemberNode node = new MemberNode(
                List.of(gateway.target()),
                gateway.certs().namespace(namespace).nodeDirectory(id),
                NodeDescription.of("10.0.0." + id % 256, 5000).metadata(metadata));
        members.add(node);
        return node;
    }

    private static void open(Page tab, String path) {
        tab.navigate(gateway.consoleUrl() + path);
        assertThat(tab.locator("#live-state")).hasText("Live");
        tab.evaluate("window.sameDocument = true");
    }

    private static Locator row(Page tab, int id) {
        return tab.locator("tr[data-node-id='" + id + "']");
    }

    private static double evaluateNumber(Page tab, String script) {
        return ((Number) tab.evaluate(script)).doubleValue();
    }

    @Test
    void aJoiningNode_appearsWithoutAReload() {
        open(page, "/namespaces/alpha");
        for (int id = 3; id <= 5; id++) {
            join("alpha", id, Map.of());
            assertThat(row(page, id)).isVisible();
        }
        assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    }

    @Test
    @Tag("long")
    void tenThousandNodes_canBeFilteredAndPaged_andTheExportUsesTheFilter() throws IOException {
        open(page, "/namespaces/many");
        page.locator("#filter-text").fill(StoredNodes.NORTH);
        assertThat(page.getByTestId("found")).hasText("2 500 of 10 000");
        assertThat(row(page, 4)).isVisible();
        page.locator("#page-next").click();
        assertThat(row(page, 404)).isVisible();
        assertThat(page).hasURL(Pattern.compile("\\?text=zone%3Dnorth&page=2&column=rack&column=zone$"));

        Download csv = page.waitForDownload(
                () -> page.locator("a[download][href*='.csv']").click());
        List<String> lines = Files.readAllLines(csv.path());
        assertThat(lines.subList(1, lines.size()))
                .extracting(line -> Integer.valueOf(line.substring(0, line.indexOf(','))))
                .containsExactlyElementsOf(IntStream.rangeClosed(1, LARGE_NODE_COUNT / 4)
                        .mapToObj(i -> 4 * i)
                        .toList());
    }

    /**
     * Verifies that loading the overview transfers at most 200 kB, including scripts and styles, and that a live update
     * transfers at most 20 kB.
     */
    @Test
    @Tag("long")
    void withTenThousandNodes_theOverviewAndUpdatesTransferFewBytes() {
        var network = page.context().newCDPSession(page);
        var cache = new JsonObject();
        cache.addProperty("cacheDisabled", true);
        network.send("Network.enable");
        network.send("Network.setCacheDisabled", cache);
        open(page, "/");
        page.waitForFunction("() => performance.getEntriesByName('first-contentful-paint').length > 0");
        double bytes = evaluateNumber(
                page,
                "[...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]"
                        + ".reduce((sum, entry) => sum + entry.transferSize, 0)");
        assertThat(bytes).isBetween(10_000.0, 200_000.0);

        for (String path : List.of("/", "/namespaces/many")) {
            open(page, path);
            String revision = page.locator("#revision").getAttribute("data-revision");
            page.evaluate("performance.clearResourceTimings()");
            join("many", LARGE_NODE_COUNT + 1, Map.of("zone", "moved" + path.length()))
                    .close();
            page.waitForFunction("seen => document.getElementById('revision').dataset.revision !== seen", revision);
            double largest = evaluateNumber(
                    page, "Math.max(...performance.getEntriesByType('resource').map((entry) => entry.transferSize))");
            assertThat(largest).isBetween(100.0, 20_000.0);
        }
    }

    @Test
    void aNode_canBeRemovedUsingOnlyTheKeyboard() throws IOException {
        MemberNode node = join("alpha", 9, Map.of());
        page.context().clearCookies();
        page.navigate(gateway.consoleUrl());
        pressUntilFocused(page, "Tab", "#user");
        page.keyboard().type("admin");
        pressUntilFocused(page, "Tab", "#password");
        page.keyboard().type(gateway.consolePassword());
        page.keyboard().press("Enter");
        assertThat(page.locator("#live-state")).hasText("Live");
        page.keyboard().press("g");
        page.keyboard().press("n");
        assertThat(page.locator("#ns-alpha")).isVisible();
        pressUntilFocused(page, "j", "#ns-alpha");
        page.keyboard().press("Enter");
        assertThat(page.locator("#node-9")).isVisible();
        pressUntilFocused(page, "j", "#node-9");
        page.keyboard().press("Enter");
        assertThat(page).hasURL(Pattern.compile("/nodes/9$"));
        pressUntilFocused(page, "Tab", "a[href$='/evict-nodes?node=9']");
        page.keyboard().press("Enter");
        assertThat(page.locator("#reason")).isVisible();
        pressUntilFocused(page, "Tab", "#reason");
        page.keyboard().type("the machine is being decommissioned");
        page.keyboard().press("Enter");
        assertThat(page).hasURL(Pattern.compile("/namespaces/alpha$"));
        assertThat(row(page, 9)).hasCount(0);
        node.close();
    }

    /** Presses the key repeatedly until the element that matches the selector has the focus. */
    private static void pressUntilFocused(Page tab, String key, String selector) {
        for (int presses = 0; presses < 200; presses++) {
            if (Boolean.TRUE.equals(tab.evaluate("wanted => document.activeElement.matches(wanted)", selector))) {
                return;
            }
            tab.keyboard().press(key);
        }
        throw new AssertionError(selector + " cannot be reached by pressing " + key);
    }

    @Test
    void nodeMetadata_isEscapedOnEveryPage() {
        join("alpha", 6, Map.of("note", HOSTILE));
        page.setViewportSize(375, 900);
        for (String path : List.of("/namespaces/alpha", "/namespaces/alpha/nodes/6")) {
            open(page, path);
            assertThat(page.locator("main")).containsText("<script>window.owned=1</script>");
            assertThat(page.evaluate("typeof window.owned")).isEqualTo("undefined");
            PageChecks.assertFits(page);
        }
    }

    /**
     * Checks the pages against a real gateway whose namespaces have 0, 1, 200 and 10,000 nodes. PageWalkIT runs the
     * same checks against fake data.
     */
    @Test
    @Tag("long")
    void everyPage_isAccessible_andFitsPhones_withRealData() throws Exception {
        List<String> problems = new ArrayList<>();
        int shown = 0;
        for (String path : pages()) {
            Display.rotating(shown).applyTo(page);
            int status = page.navigate(gateway.consoleUrl() + path).status();
            assertThat(status).as(path).isLessThan(500);
            if (status >= 400 && !path.equals("/nothing")) {
                // Skip routes that reject a GET request, such as those that only accept form submissions.
                continue;
            }
            problems.addAll(PageChecks.problems(page, "gateway" + path.replaceAll("\\W+", "-")));
            problems.addAll(PageChecks.overflows(page, path, List.of(375, 320)));
            shown++;
        }
        assertThat(problems).isEmpty();
    }

    private static List<String> pages() throws Exception {
        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", gateway.consolePassword());
        String event = new ObjectMapper()
                .readTree(admin.page("/api/v1/audit?size=1"))
                .at("/events/0/id")
                .asString();
        List<String> pages =
                new ArrayList<>(List.of("/namespaces/none", "/namespaces/one", "/namespaces/some?size=20"));
        for (String route : ConsoleRoutes.all(dir.resolve("routes"))) {
            if (route.matches("/(?!api/|search)[^*]*") && !ConsoleRoutes.NON_TENANT_ROUTES.contains(route)) {
                pages.add(ConsoleRoutes.path(route, "many", 1, event));
            }
        }
        pages.addAll(List.of("/namespaces/many/settings", "/account", "/password", "/nothing"));
        return pages;
    }

    @Test
    @Tag("long")
    void aBrokenEventStream_reconnectsAndShowsMissedChanges() throws IOException {
        int port = URI.create(gateway.consoleUrl()).getPort();
        try (Relay relay = new Relay(port)) {
            page.navigate("https://" + relay.target() + "/namespaces/alpha");
            assertThat(page.locator("#live-state")).hasText("Live");
            recordConnectionStates(page);
            relay.closeConnections();
            join("alpha", 7, Map.of());
            assertThat(row(page, 7)).isVisible();
            assertThat(page.locator("#live-state")).hasText("Live");
            assertThat((List<?>) page.evaluate("window.states")).asString().contains("lost", "live");
        }
    }

    /**
     * Appends each new state of the page's connection indicator to {@code window.states}. Polling the indicator instead
     * could miss a brief disconnect.
     */
    private static void recordConnectionStates(Page tab) {
        tab.evaluate("""
                () => {
                  window.states = [];
                  const pill = document.getElementById('live');
                  new MutationObserver(() => window.states.push(pill.dataset.state)).observe(pill, { attributes: true });
                }""");
    }

    @Test
    @Tag("long")
    void aGatewayRestart_showsDisconnected_thenRecoversWithoutAReload() throws Exception {
        open(page, "/namespaces/alpha");
        assertThat(row(page, 1)).isVisible();
        gateway.close();
        assertThat(page.locator("#live-state")).hasText(Pattern.compile("Disconnected since \\d\\d:\\d\\d:\\d\\d UTC"));
        assertThat(row(page, 1)).isVisible();

        gateway = start(gateway.port(), URI.create(gateway.consoleUrl()).getPort());
        assertThat(page.locator("#live-state")).hasText("Live");
        join("alpha", 8, Map.of());
        assertThat(row(page, 8)).isVisible();
        assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    }
}
