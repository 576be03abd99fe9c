package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static com.microsoft.playwright.assertions.PlaywrightAssertions.setDefaultAssertionTimeout;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.Cookie;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.admin.FakeOidcProvider;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.Nginx;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the documented nginx block in front of two gateways, which have a console certificate, OIDC and PROXY
 * headers enabled. The test starts its own Chromium, because Playwright's defaults keep every tab visible.
 */
@Tag("browser")
@Tag("e2e")
class NginxIT {
    private static final String HOST = "rollcall.example.org";
    private static final String SIGN_IN_PROXY = "The sign-in page of the proxy";
    private static final String RECORD_STATES = """
            window.states = [];
            new MutationObserver(() => states.push(document.body.dataset.live))
                .observe(document, { subtree: true, attributeFilter: ['data-live'] });
            """;

    private static ChildProcess chromium;
    private static Playwright playwright;
    private static BrowserContext window;

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final FakeFreshness freshness = new FakeFreshness();
    private final Semaphore firstGatewayRuns = new Semaphore(1, true);
    private final int port = TestPorts.reserve();
    private final int otherSitePort = TestPorts.reserve();
    private final String url = "https://" + HOST + ":" + port;

    @TempDir
    private Path dir;

    private InProcessGateway first;
    private InProcessGateway second;
    private Relay toFirst;
    private ChildProcess nginx;

    @BeforeAll
    static void startChromium(@TempDir Path profile) throws IOException {
        Tool.NGINX.path();
        int debugPort = TestPorts.reserve();
        chromium = ChildProcess.command(
                List.of(
                        Tool.CHROMIUM.path(),
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--no-proxy-server",
                        "--ignore-certificate-errors",
                        "--window-size=1440,900",
                        "--host-resolver-rules=MAP * 127.0.0.1",
                        "--user-data-dir=" + profile,
                        "--remote-debugging-port=" + debugPort,
                        "about:blank"),
                Map.of());
        chromium.awaitText("DevTools listening");
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        window = playwright
                .chromium()
                .connectOverCDP(
                        "http://127.0.0.1:" + debugPort, new BrowserType.ConnectOverCDPOptions().setNoDefaults(true))
                .contexts()
                .getFirst();
        window.setDefaultTimeout(JvmSetup.TIMEOUT.toMillis());
        setDefaultAssertionTimeout(JvmSetup.TIMEOUT.toMillis());
        window.addInitScript(RECORD_STATES);
    }

    @AfterAll
    static void stopChromium() throws InterruptedException {
        try (ChildProcess process = chromium;
                Playwright _ = playwright) {
            if (window != null) {
                window.browser().newBrowserCDPSession().send("Browser.close");
                process.exitCode();
            }
        }
    }

    @AfterEach
    void stop() throws Exception {
        firstGatewayRuns.release();
        window.clearCookies();
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        started.push(resource);
        return resource;
    }

    private void startGateways() throws Exception {
        CertificateAuthority publicCa =
                CertificateAuthority.selfSigned(CertificateSpec.authority("CN=Public CA"), Clock.systemUTC());
        Files.writeString(dir.resolve("public-ca.pem"), publicCa.credential().certificatePem());
        Credential forNginx =
                publicCa.certificate(CertificateSpec.server("CN=nginx").host(HOST));
        Files.writeString(dir.resolve("fullchain.pem"), forNginx.certificatePem());
        Files.writeString(dir.resolve("privkey.pem"), forNginx.keyPem());
        Credential forBrowsers = publicCa.certificate(
                CertificateSpec.server("CN=console").withoutNames().host(HOST));
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-3"));
        Files.copy(certs.dir().resolve("gateway/ca.pem"), dir.resolve("ca.pem"));
        Credential own = certs.serverIssuer()
                .certificate(CertificateSpec.server("CN=gateway").host(HOST));
        FakeOidcProvider provider = closeLater(new FakeOidcProvider());
        provider.groups = List.of("platform");
        provider.waitsForClick = true;
        List<String> options = new ArrayList<>(List.of(
                AdminCli.TOKEN_OPTION,
                "--console-url=" + url,
                "--tls-certificate=" + Files.writeString(dir.resolve("own.pem"), own.certificatePem()),
                "--tls-key-file=" + Files.writeString(dir.resolve("own-key.pem"), own.keyPem()),
                "--console-certificate=" + Files.writeString(dir.resolve("console.pem"), forBrowsers.certificatePem()),
                "--console-key-file=" + Files.writeString(dir.resolve("console-key.pem"), forBrowsers.keyPem()),
                "--proxy-protocol-from=127.0.0.1",
                "--proxy-protocol-ports=console,enroll"));
        GatewayFixture.oidcOptions(dir, provider, "platform=administrator")
                .forEach((name, value) -> options.add("--" + name + "=" + value));
        Function<String, GatewayBuilder> gateway = name -> GatewayBuilder.in(dir.resolve(name))
                .certs(certs)
                .onEtcd()
                .enrollment()
                .options(options.toArray(String[]::new));
        first = closeLater(gateway.apply("a")
                .wrapStore(store -> new ForwardingStore(store) {
                    @Override
                    public Freshness freshness() {
                        return freshness;
                    }
                })
                .start());
        second = closeLater(gateway.apply("b").start());
        toFirst = closeLater(new Relay(URI.create(first.consoleUrl()).getPort(), () -> {
            firstGatewayRuns.acquire();
            firstGatewayRuns.release();
        }));
    }

    /** Starts nginx with the documented block, in which {@code edit} may change more than the addresses and paths. */
    private void startNginx(UnaryOperator<String> edit) throws IOException {
        String block = Nginx.documentedBlock()
                .replace("gateway-1.example:8443", toFirst.target().replace("localhost", "127.0.0.1"))
                .replace(
                        "gateway-2.example:8443",
                        "127.0.0.1:" + URI.create(second.consoleUrl()).getPort())
                .replace("listen 443", "listen 127.0.0.1:" + port)
                .replace("/etc/nginx/rollcall", dir.toString());
        nginx = closeLater(Nginx.start(dir, edit.apply(block) + """
                server {
                    listen 127.0.0.1:%d;
                    default_type text/html;
                    location /chat { return 200 '<a href="%s/namespaces/alpha">The alert</a>'; }
                    location /login { return 200 '%s'; }
                }
                """.formatted(otherSitePort, url, SIGN_IN_PROXY)));
    }

    private static UnaryOperator<String> adding(String directives) {
        return block -> block.replace("server_name", directives + "\nserver_name");
    }

    private Page newTab(String address) {
        Page page = closeLater(window.newPage());
        page.navigate(address);
        return page;
    }

    private static void signInWithOidc(Page page) {
        page.getByText("Single sign-on").click();
        page.getByText("Continue").click();
        assertThat(page.getByTestId("user")).hasText("anna");
    }

    private Page signedInTab() {
        Page page = newTab(url + "/namespaces");
        signInWithOidc(page);
        return page;
    }

    private static Locator state(Page page) {
        return page.locator("#live-state");
    }

    private void assertShowsANewNamespace(Page page, String name) {
        assertThat(state(page)).hasText("Live");
        AdminCli.at(second).ok("namespace create " + name);
        assertThat(page.locator("#ns-" + name)).isVisible();
    }

    private AdminCli cliTrusting(String ca) throws IOException {
        return AdminCli.create(dir, "https://localhost:" + port, dir.resolve(ca), AdminCli.TOKEN.secret());
    }

    @Test
    void browsers_links_curl_andTheCli_workThroughTheGuidesBlock() throws Exception {
        startGateways();
        startNginx(UnaryOperator.identity());
        Page page = signedInTab();
        assertShowsANewNamespace(page, "orders");

        page.navigate("http://chat.example.com:" + otherSitePort + "/chat");
        page.getByText("The alert").click();
        assertThat(page).hasURL(url + "/namespaces/alpha");
        assertThat(state(page)).hasText("Live");

        // CURL_CA_BUNDLE stands in for the system's trust store. The command fails if it overrides that with --cacert.
        String command = page.locator("#api-commands pre").first().textContent();
        try (ChildProcess curl = ChildProcess.command(
                List.of(
                        "sh",
                        "-c",
                        command.replaceFirst("curl", Tool.CURL.path())
                                + " --fail --no-progress-meter --noproxy '*' --connect-to ::127.0.0.1:"),
                Map.of(
                        "TOKEN",
                        AdminCli.TOKEN.secret(),
                        "CURL_CA_BUNDLE",
                        dir.resolve("public-ca.pem").toString()))) {
            assertThat(curl.exitCode()).as("%s", curl.lines()).isZero();
        }

        cliTrusting("ca.pem").assertFails("namespace list", 4, "a proxy serves the URL", "remove ca");
        cliTrusting("public-ca.pem").ok("namespace create payments");
        // The body is invalid at its end. A JSON error therefore proves that nginx has passed all of it to the gateway.
        HttpResponse<String> large = HttpClient.newBuilder()
                .sslContext(ConsoleHttp.trusting(dir.resolve("public-ca.pem")))
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/api/v1/namespaces/large"))
                                .header("Authorization", "Bearer " + AdminCli.TOKEN.secret())
                                .header("Content-Type", "application/json")
                                .PUT(HttpRequest.BodyPublishers.ofString(" ".repeat(2 << 20) + "{\"surplus\": 1}"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(large.body()).contains("\"error\"");

        page.navigate(url + "/namespaces/orders");
        assertThat(state(page)).hasText("Live");
        toFirst.close();
        page.waitForFunction("() => states.includes('lost')");
        assertThat(state(page)).hasText("Live");
        AdminCli.at(second).ok("namespace delete orders --yes");
        assertThat(page.getByRole(AriaRole.HEADING).first()).containsText("Page not found");
    }

    @Test
    void eightTabs_workOverHttp1_andAHiddenOneCatchesUp() throws Exception {
        startGateways();
        startNginx(block -> block.replace(" http2", ""));
        Page oldest = signedInTab();
        Page newest = oldest;
        for (int tab = 2; tab <= 8; tab++) {
            newest = newTab(url + "/namespaces");
            assertThat(state(newest)).hasText("Live");
        }
        assertShowsANewNamespace(newest, "orders");
        assertThat(state(oldest)).hasText("Paused while hidden");

        oldest.bringToFront();
        assertThat(state(oldest)).hasText("Live");
        assertThat(oldest.locator("#ns-orders").count()).isOne();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(
            strings = {
                "proxy_ignore_headers X-Accel-Buffering;",
                "if ($http_hx_request) { return 502; }",
                "if ($http_hx_request) { return 404; }",
                "if ($http_hx_request) { return 200 'Blocked'; }"
            })
    void aProxyThatBuffersTheStream_orInterceptsRefreshes_isNeverLive(String directives) throws Exception {
        startGateways();
        startNginx(adding(directives));
        Page page = signedInTab();
        assertThat(state(page)).containsText("Disconnected since");
        assertThat(page.evaluate("states.includes('live')")).isEqualTo(false);
        assertThat(page.evaluate("performance.getEntriesByType('navigation')[0].type"))
                .isEqualTo("navigate");
    }

    @Test
    @Tag("long")
    void anIdlePage_staysLive_untilTheProxyStalls_andRecoversWithIt() throws Exception {
        startGateways();
        startNginx(UnaryOperator.identity());
        Page page = signedInTab();
        assertThat(state(page)).hasText("Live");
        // Four pings span at least 45 seconds, which is longer than the page tolerates silence.
        page.evaluate("""
                window.pings = 0;
                new EventSource('/api/v1/events').addEventListener('ping', () => pings++);
                """);
        page.waitForFunction("() => pings >= 2");
        page.waitForFunction("() => pings >= 4");
        assertThat(page.evaluate("states.includes('lost')")).isEqualTo(false);

        nginx.pause();
        try {
            assertThat(state(page)).containsText("Disconnected since");
        } finally {
            nginx.resume();
        }
        assertShowsANewNamespace(page, "orders");
    }

    /** Like oauth2-proxy, this proxy checks its own cookie on each request, and sends its ID token to the gateway. */
    @ParameterizedTest
    @Tag("long")
    @ValueSource(ints = {302, 200, 401, 403})
    void aSignInProxy_letsThePageWork_andShowsItsOwnPageWhenItsSessionEnds(int status) throws Exception {
        startGateways();
        String response = status == 302 ? "http://sso.example.com:" + otherSitePort + "/login" : SIGN_IN_PROXY;
        startNginx(adding("""
                default_type text/html;
                if ($cookie_proxy_session = "") { return %d '%s'; }
                proxy_set_header Authorization "Bearer eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhbm5hIn0.c2ln";
                """.formatted(status, response)));
        window.addCookies(List.of(new Cookie("proxy_session", "x".repeat(4_000)).setUrl(url)));
        Page page = signedInTab();
        assertShowsANewNamespace(page, "orders");

        window.clearCookies(new BrowserContext.ClearCookiesOptions().setName("proxy_session"));
        AdminCli.at(second).ok("namespace create payments"); // The open stream still signals this change.
        assertThat(page.locator("body")).hasText(SIGN_IN_PROXY);
        cliTrusting("public-ca.pem").assertFails("namespace list", 3, "sign-in proxy");
    }

    enum Fault {
        STOPPED,
        FROZEN,
        STALE,
        BEHIND,
        HANGING_DISK,
        FULL_DISK
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource
    void usersSignIn_withAPasswordAndWithOidc_whileTheFirstGatewayIsUnfit(Fault fault) throws Exception {
        SmallDisk disk = fault == Fault.FULL_DISK ? closeLater(new SmallDisk(dir.resolve("a/data"), "8m")) : null;
        startGateways();
        startNginx(UnaryOperator.identity());
        assertThat(new ConsoleHttp(first).signIn("admin", first.consolePassword()))
                .isEqualTo(303);
        Page page = newTab(url + "/namespaces");
        switch (fault) {
            case STOPPED -> {
                toFirst.close();
                first.shutDown();
            }
            case FROZEN -> firstGatewayRuns.acquire();
            case STALE, BEHIND -> {
                freshness.age = Duration.ofSeconds(7);
                freshness.isBehind = fault == Fault.BEHIND;
            }
            case HANGING_DISK -> closeLater(first.hangAuditLog());
            case FULL_DISK -> {
                disk.fill();
                closeLater((AutoCloseable) disk::free);
            }
        }

        page.getByLabel("Account name").fill("admin");
        page.getByLabel("Password").fill(ConsoleHttp.PASSWORD);
        page.getByLabel("Password").press("Enter");
        assertThat(page.getByTestId("user")).hasText("admin");
        assertThat(state(page)).hasText("Live");
        if (fault == Fault.HANGING_DISK || fault == Fault.FULL_DISK) {
            first.awaitReadiness(503);
        }

        window.clearCookies();
        assertThat(state(signedInTab())).hasText("Live");
    }

    @Test
    @Tag("long")
    void aChange_thatTheProxyCouldNotComplete_isReportedAsUncertain() throws Exception {
        startGateways();
        startNginx(adding("if ($request_method = POST) { return 504; }"));
        cliTrusting("public-ca.pem").assertFails("namespace create orders", 3, "504", "may have been applied");
    }
}
