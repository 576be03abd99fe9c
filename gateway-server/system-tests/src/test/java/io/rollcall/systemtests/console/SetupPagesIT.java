package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.console.PageChecks.Display;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.testing.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the settings form, the sample for {@code rollcall run} and a phone's header, in a gateway cluster's console.
 */
@Tag("browser")
@Tag("e2e")
class SetupPagesIT {
    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    private static final String CLIPPED = """
            all => all.filter(each => {
              const box = each.getBoundingClientRect();
              return box.left < 0 || box.right > innerWidth || box.height < 24 || each.scrollWidth > each.clientWidth;
            }).map(each => each.textContent).join()""";

    private EnrollingGateway admin;
    private String namespace;
    private Page page;

    @TempDir
    private Path dir;

    @BeforeEach
    void start() throws Exception {
        admin = EnrollingGateway.start(
                GatewayBuilder.in(dir).onEtcd().options("--cluster-lease-ttl=60s", "--peer-port=0"));
        namespace = admin.newNamespace();
        ConsoleHttp console = new ConsoleHttp(admin.gateway());
        console.signIn("admin", admin.gateway().consolePassword());
        page = BROWSER.tab(ColorScheme.LIGHT, 1440);
        ConsoleBrowser.useSession(
                page, admin.gateway().consoleUrl(), console.cookie().split("=", 2)[1]);
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    void theSettings_keepTheChosenPolicy_whileAnInvalidQuotaIsCorrected() throws Exception {
        open("/namespaces/" + namespace + "/settings");
        assertThat(page.getByLabel("quota-metadata")).isHidden();
        check("settings");
        page.getByLabel("Experiment or cache").check();
        page.click("#quota-settings summary");
        page.getByLabel("quota-metadata").fill("much");
        page.getByText("Save settings").click();
        assertThat(page.getByLabel("quota-metadata")).hasAttribute("aria-invalid", "true");
        check("settings-refused");

        page.getByLabel("quota-metadata").fill("1MiB");
        page.getByText("Save settings").click();

        assertThat(page.locator("#saved")).isVisible();
        assertThat(page.getByLabel("quota-metadata")).hasValue("1MiB");
        assertThat(admin.activePolicy(namespace)).isEqualTo("when-empty");
    }

    @Test
    void theCreationForm_keepsItsValues_whileAnIncompleteRuleIsCorrected() {
        open("/create-namespace");
        assertThat(page.getByLabel("node-timeout")).isHidden();
        page.fill("#name", "pods");
        assertThat(page.locator("[name=bootstrap-policy]:checked")).hasCount(0);
        page.getByLabel("Database").check();
        page.click("#more-settings > summary");
        page.getByLabel("discovery-credentials").selectOption("certificate");
        page.click("#quota-settings summary");
        page.getByLabel("quota-nodes").fill("7");
        page.click("#kubernetes summary");
        Map.of(
                        "namespace",
                        "db",
                        "service-account",
                        "raft",
                        "stateful-set",
                        "raft",
                        "issuer",
                        "pods",
                        "jwks",
                        "https://localhost:1")
                .forEach((part, value) -> page.fill("[name='kubernetes." + part + "']", value));
        page.getByText("Create namespace").click();
        assertThat(page.locator(".refusal")).containsText("node-ids is missing");
        assertThat(page.getByLabel("quota-nodes")).isVisible();
        check("creation-refused");

        page.fill("[name='kubernetes.node-ids']", "1-5");
        page.getByText("Create namespace").click();
        page.waitForURL("**/connect?*");

        open("/namespaces/pods/settings");
        assertThat(page.getByLabel("discovery-credentials")).hasValue("certificate");
        assertThat(page.getByLabel("quota-nodes")).hasValue("7");
        assertThat(page.locator("[name='kubernetes.stateful-set']")).hasValue("raft");
        check("settings-with-rule");
    }

    @Test
    void theSampleForRun_listsAServer_thatDoesNotServeTheNodesKey() throws Exception {
        Tool.PYTHON.path();
        Tool.CURL.path();
        open("/connect?namespace=" + namespace);
        page.click("#create");
        String export = page.getByTestId("command").locator("pre").textContent();
        page.click("#in-run-summary");
        String port = Integer.toString(TestPorts.reserve());
        String run = page.locator("#in-run pre").textContent().replaceAll("(?<=[: ])9\\d{3}\\b", port);
        // The script's arguments are the command that starts the packaged program.
        String script = "export HOME=" + dir + "; cd\n" + export + "\n" + run.replace("\nrollcall", "\nexec \"$@\"");

        ChildProcess node = ChildProcess.rollcall(List.of("sh", "-ec", script, "sh"), List.of(), Map.of());
        try {
            node.awaitText("the check passed");
            assertThat(page.locator("#connected")).hasText("Node 1 is connected");
            check("connect-run");
            String key = export.replaceFirst(".*~/", "") + "/key.pem";
            assertThat(dir.resolve(key)).exists();
            assertThat(page.request()
                            .get("http://127.0.0.1:" + port + "/" + key)
                            .status())
                    .isEqualTo(404);
        } finally {
            node.terminate();
        }
    }

    @Test
    void onAPhone_theHeaderIsShort_andShowsEveryEntry() {
        open("/namespaces/" + namespace);
        assertThat(page.locator("#live-state")).hasText("Live");
        assertThat(page.locator("#nav-gateways")).isVisible();
        for (int width : List.of(320, 390, 701)) {
            page.setViewportSize(width, 640);
            PageChecks.check(page, "header-" + width);
            assertThat(page.locator(".nav a, .tabs a, #pause, .menu > summary").evaluateAll(CLIPPED))
                    .as("the clipped entries at %d pixels", width)
                    .isEqualTo("");
            assertThat(page.locator("#content").boundingBox().y)
                    .as("the height at %d pixels", width)
                    .isLessThan(115);
        }
    }

    private void open(String path) {
        page.navigate(admin.gateway().consoleUrl() + path);
    }

    private void check(String name) {
        for (Display display : Display.ALL) {
            display.applyTo(page);
            PageChecks.check(page, name + "-" + display);
        }
    }
}
