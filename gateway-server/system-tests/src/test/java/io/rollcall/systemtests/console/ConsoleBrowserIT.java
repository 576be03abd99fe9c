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
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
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

/**
 * The console in Chromium against the real gateway, with real nodes beside 10,000 stored ones. All tests share the
 * gateway and one administrator's session. With {@code --all}, the gateway is a process, which one test kills.
 */
@Tag("browser")
class ConsoleBrowserIT {
    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    private static final int MANY = 10_000;
    private static final Map<String, Integer> STORED = new TreeMap<>(Map.of("one", 1, "some", 200, "many", MANY));
    private static final List<NodeRange> NODES = List.of(
            NodeRange.of("alpha", 1, 9),
            NodeRange.of("many", MANY + 1, MANY + 1),
            NodeRange.of("none", 1, 1),
            NodeRange.of("one", 1, 1),
            NodeRange.of("some", 1, 1));
    private static final String HOSTILE =
            "\"><img src=x onerror=\"window.owned=1\"><script>window.owned=1</script>" + "w".repeat(300);

    @TempDir
    private static Path dir;

    private static RunningGateway gateway;
    private static String session;
    private static final List<MemberNode> members = new ArrayList<>();

    private Page page;

    @BeforeAll
    static void start() throws Exception {
        StoredNodes.write(dir.resolve("data"), STORED);
        gateway = start(0, 0);
        ConsoleHttp admin = new ConsoleHttp(gateway);
        assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        session = admin.cookie().split("=", 2)[1];
        join("alpha", 1, Map.of()).session().reportLeader(1, OptionalLong.of(1));
        join("alpha", 2, Map.of());
    }

    /** Nodes that were stored send no heartbeats, and must not become suspected during the tests. */
    private static RunningGateway start(int port, int consolePort) throws IOException {
        GatewayBuilder builder = GatewayBuilder.in(dir)
                .nodes(NODES)
                .port(port)
                .options("--console-port", Integer.toString(consolePort), "--quota-nodes", "20000")
                .options("--heartbeat-interval", "1h", "--node-timeout", "1d");
        return Boolean.getBoolean("rollcall.all") ? builder.startProcess() : builder.start();
    }

    @BeforeEach
    void openTab() {
        page = BROWSER.tab(ColorScheme.LIGHT, 1440);
        ConsoleBrowser.useSession(page, gateway.console(), session);
    }

    @AfterAll
    static void stop() {
        members.forEach(MemberNode::close);
        members.clear();
        if (gateway != null) {
            gateway.close();
        }
    }

    private static MemberNode join(String namespace, int id, Map<String, String> metadata) {
        MemberNode node = new MemberNode(
                List.of(gateway.target()),
                gateway.certs().namespace(namespace).nodeDirectory(id),
                NodeDescription.of("10.0.0." + id % 256, 5000).metadata(metadata));
        members.add(node);
        return node;
    }

    private static void open(Page in, String path) {
        in.navigate(gateway.console() + path);
        assertThat(in.locator("#live-state")).hasText("Live");
        in.evaluate("window.sameDocument = true");
    }

    private static Locator row(Page in, int id) {
        return in.locator("tr[data-node-id='" + id + "']");
    }

    private static double number(Page in, String script) {
        return ((Number) in.evaluate(script)).doubleValue();
    }

    @Test
    void aNodeThatJoins_isSeenWithoutAReload() {
        open(page, "/namespaces/alpha");
        for (int id = 3; id <= 5; id++) {
            join("alpha", id, Map.of());
            assertThat(row(page, id)).isVisible();
        }
        assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    }

    @Test
    void tenThousandNodes_areFilteredAndPaged_andExportedAsFiltered() throws IOException {
        open(page, "/namespaces/many");
        page.locator("#filter-text").fill(StoredNodes.NORTH);
        assertThat(page.getByTestId("found")).hasText("2 500 of 10 000");
        assertThat(row(page, 4)).isVisible();
        page.locator("#page-next").click();
        assertThat(row(page, 404)).isVisible();
        assertThat(page).hasURL(Pattern.compile("\\?text=zone%3Dnorth&page=2$"));

        Download csv = page.waitForDownload(
                () -> page.locator("a[download][href*='.csv']").click());
        List<String> lines = Files.readAllLines(csv.path());
        assertThat(lines.subList(1, lines.size()))
                .extracting(line -> Integer.valueOf(line.substring(0, line.indexOf(','))))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(1, MANY / 4).mapToObj(i -> 4 * i).toList());
    }

    /** At most 200 kB until the overview is there, scripts and styles included, and 20 kB for a change. */
    @Test
    void amongTenThousandNodes_theOverviewAndAChangeAreSmall() {
        var network = page.context().newCDPSession(page);
        var cache = new JsonObject();
        cache.addProperty("cacheDisabled", true);
        network.send("Network.enable");
        network.send("Network.setCacheDisabled", cache);
        open(page, "/");
        page.waitForFunction("() => performance.getEntriesByName('first-contentful-paint').length > 0");
        double bytes = number(
                page,
                "[...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]"
                        + ".reduce((sum, entry) => sum + entry.transferSize, 0)");
        assertThat(bytes).isBetween(10_000.0, 200_000.0);

        for (String path : List.of("/", "/namespaces/many")) {
            open(page, path);
            String revision = page.locator("#revision").getAttribute("data-revision");
            page.evaluate("performance.clearResourceTimings()");
            join("many", MANY + 1, Map.of("zone", "moved" + path.length())).close();
            page.waitForFunction("seen => document.getElementById('revision').dataset.revision !== seen", revision);
            double largest = number(
                    page, "Math.max(...performance.getEntriesByType('resource').map((entry) => entry.transferSize))");
            assertThat(largest).isBetween(100.0, 20_000.0);
        }
    }

    @Test
    void aNodeIsRemoved_byKeysAlone() throws IOException {
        MemberNode node = join("alpha", 9, Map.of());
        page.context().clearCookies();
        page.navigate(gateway.console());
        press(page, "Tab", "#user");
        page.keyboard().type("admin");
        press(page, "Tab", "#password");
        page.keyboard().type(gateway.consolePassword());
        page.keyboard().press("Enter");
        assertThat(page.locator("#live-state")).hasText("Live");
        page.keyboard().press("g");
        page.keyboard().press("n");
        assertThat(page.locator("#ns-alpha")).isVisible();
        press(page, "j", "#ns-alpha");
        page.keyboard().press("Enter");
        assertThat(page.locator("#node-9")).isVisible();
        press(page, "j", "#node-9");
        page.keyboard().press("Enter");
        assertThat(page).hasURL(Pattern.compile("/nodes/9$"));
        press(page, "Tab", "a[href$='/nodes/9/remove']");
        page.keyboard().press("Enter");
        assertThat(page.locator("#because")).isVisible();
        press(page, "Tab", "#because");
        page.keyboard().type("its machine is taken away");
        page.keyboard().press("Enter");
        assertThat(page).hasURL(Pattern.compile("/namespaces/alpha$"));
        assertThat(row(page, 9)).hasCount(0);
        node.close();
    }

    /** Until this element has the focus, which a person sees move. */
    private static void press(Page in, String key, String until) {
        for (int times = 0; times < 200; times++) {
            if (Boolean.TRUE.equals(in.evaluate("wanted => document.activeElement.matches(wanted)", until))) {
                return;
            }
            in.keyboard().press(key);
        }
        throw new AssertionError(until + " cannot be reached by " + key);
    }

    @Test
    void whatANodeWrites_isTextEverywhere() {
        join("alpha", 6, Map.of("note", HOSTILE));
        page.setViewportSize(375, 900);
        for (String path : List.of("/namespaces/alpha", "/namespaces/alpha/nodes/6")) {
            open(page, path);
            assertThat(page.locator("main")).containsText("<script>window.owned=1</script>");
            assertThat(page.evaluate("typeof window.owned")).isEqualTo("undefined");
            PageChecks.assertFits(page);
        }
    }

    /** PageWalkIT checks the pages with fake data. Here, they show a real gateway's 0, 1, 200 and 10,000 nodes. */
    @Test
    @Tag("long")
    void everyPage_isAccessible_andFitsPhones_withRealData() throws IOException {
        List<String> problems = new ArrayList<>();
        int shown = 0;
        for (String path : pages()) {
            Display.rotating(shown).applyTo(page);
            int status = page.navigate(gateway.console() + path).status();
            assertThat(status).as(path).isLessThan(500);
            if (status >= 400 && !path.equals("/nothing")) {
                continue; // only forms are sent there
            }
            problems.addAll(PageChecks.problems(page, "gateway" + path.replaceAll("\\W+", "-")));
            problems.addAll(PageChecks.overflows(page, path, List.of(375, 320)));
            shown++;
        }
        assertThat(problems).isEmpty();
    }

    private static List<String> pages() throws IOException {
        List<String> pages =
                new ArrayList<>(List.of("/namespaces/none", "/namespaces/one", "/namespaces/some?size=20"));
        for (String route : ConsoleRoutes.all(gateway, dir.resolve("routes"))) {
            if (route.matches("/(?!api/|search)[^*]*") && !ConsoleRoutes.NOBODYS.contains(route)) {
                pages.add(ConsoleRoutes.path(route, "many", 1, "1"));
            }
        }
        pages.addAll(List.of("/namespaces/many/quotas/quota-nodes/change", "/account", "/password", "/nothing"));
        return pages;
    }

    @Test
    void aCutStream_comesBackByItself_withWhatHappenedMeanwhile() throws IOException {
        int port = URI.create(gateway.console()).getPort();
        try (Relay relay = new Relay(port)) {
            page.navigate("https://" + relay.target() + "/namespaces/alpha");
            assertThat(page.locator("#live-state")).hasText("Live");
            noteStates(page);
            relay.hangUp();
            join("alpha", 7, Map.of());
            assertThat(row(page, 7)).isVisible();
            assertThat(page.locator("#live-state")).hasText("Live");
            assertThat((List<?>) page.evaluate("window.states")).asString().contains("lost", "live");
        }
    }

    /** A state may last for less than a look takes. */
    private static void noteStates(Page in) {
        in.evaluate("""
                () => {
                  window.states = [];
                  const pill = document.getElementById('live');
                  new MutationObserver(() => window.states.push(pill.dataset.state)).observe(pill, { attributes: true });
                }""");
    }

    @Test
    void aStoppedGateway_isMissed_andIsBackWithoutAReload() throws Exception {
        open(page, "/namespaces/alpha");
        assertThat(row(page, 1)).isVisible();
        gateway.close();
        assertThat(page.locator("#live-state")).hasText(Pattern.compile("Disconnected since \\d\\d:\\d\\d:\\d\\d"));
        assertThat(row(page, 1)).isVisible();

        gateway = start(gateway.port(), URI.create(gateway.console()).getPort());
        assertThat(page.locator("#live-state")).hasText("Live");
        join("alpha", 8, Map.of());
        assertThat(row(page, 8)).isVisible();
        assertThat(page.evaluate("window.sameDocument")).isEqualTo(true);
    }
}
