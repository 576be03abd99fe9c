package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.cli.Main;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.systemtests.console.PageChecks.Display;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Takes a managed namespace from its creation to the revocation of its node, in Chromium against a real gateway. */
@Tag("browser")
@Tag("e2e")
class EnrollmentBrowserIT {

    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @TempDir
    private Path dir;

    private Page page;

    @Test
    void anAdministrator_createsANamespace_connectsANode_rotatesTheCa_andRevokesTheNode() throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options("--host", "127.0.0.1", "--heartbeat-interval", "500ms", "--node-timeout", "1m")
                .start()) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            admin.signIn("admin", gateway.consolePassword());
            page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            ConsoleBrowser.useSession(page, gateway.consoleUrl(), admin.cookie().split("=", 2)[1]);
            page.navigate(gateway.consoleUrl() + "/namespaces");
            page.click("#create-namespace");
            page.fill("#name", "orders");
            page.getByLabel("Database").check();
            page.press("#name", "Enter");

            String command = createToken();
            failRefresh(503, Map.of("Rollcall-Reload", "true"));
            failRefresh(404, Map.of("Rollcall-Refresh", "true"));
            assertThat(command)
                    .startsWith("export ROLLCALL_JOIN_TOKEN=rollcall1.")
                    .containsOnlyOnce("rollcall1.");
            assertThat(run(command, "first")).contains("node/1");
            assertThat(step(1)).containsText("Enrolled as node 1");
            assertThat(step(2)).hasAttribute("data-state", "waiting");
            try (GatewayClient client = GatewayClient.builder()
                            .credentials(NodeCredentials.fromDirectory(dir.resolve("first")))
                            .build();
                    NodeSession _ = client.register(NodeDescription.of("10.0.0.1", 5000))) {
                assertThat(page.locator("#connected")).hasText("Node 1 is connected");
                assertThat(page.getByTestId("command")).containsText(command);
                check("connected");

                assertThat(run(command, "second")).contains("already used");
                assertThat(step(0))
                        .containsText(Pattern.compile("already used by node/1[\\s\\S]*rollcall node revoke orders"));
                page.reload();
                assertThat(step(1)).containsText("Enrolled as node 1");
                assertThat(page.content()).doesNotContain("rollcall1.");
                ConsoleBrowser.screenshot(page, "enrollment-flow-refused");

                page.click("#join-tokens");
                assertThat(page.locator("tr[data-token]")).hasAttribute("data-state", "used");
                page.click(".tabs >> text=Settings");
                confirm("Rotate CA…");
                assertThat(page.locator("#outdated")).hasText("1 identity lacks the current addresses or CAs");
                page.click(".tabs >> text=Nodes");
                page.getByLabel("Select node/1").check();
                confirm("Revoke…");
                assertThat(page.locator("tr[data-identity='node/1']")).containsText("revoked");
                page.click("#node-1");
                assertThat(page.getByTestId("problem")).containsText("admin revoked the node: a test");
                assertThat(run("rollcall enroll --credentials orders-node", "first"))
                        .contains("revoked");
                ConsoleBrowser.screenshot(page, "enrollment-flow-revoked");
            }
            assertThat(BROWSER.errors())
                    .satisfiesExactly(
                            error -> assertThat(error).contains("503"),
                            error -> assertThat(error).contains("404"));
        }
    }

    /** Visits a file-based namespace first, so that the form that creates the token comes from a live refresh. */
    private String createToken() {
        assertThat(page.locator("#live-state")).hasText("Live");
        page.selectOption("#connect-namespace", "alpha");
        assertThat(page.getByTestId("identity")).containsText("/ns/alpha/node/1");
        // The commands use public-addresses instead of the host on which the gateway listens.
        assertThat(page.getByTestId("environment")).containsText("ROLLCALL_TARGET=localhost:");
        assertThat(page.locator("#api-commands")).containsText("'https://localhost:");
        page.selectOption("#connect-namespace", "orders");
        page.click("#create");
        page.waitForURL(Pattern.compile("/connect\\?namespace=orders&token=[a-z0-9]{12}$"));
        assertThat(step(0)).hasAttribute("data-state", "waiting");
        return page.getByTestId("command").locator("pre").textContent();
    }

    /** Answers one refresh like a gateway that is behind, or that does not know the token yet. */
    private void failRefresh(int status, Map<String, String> headers) {
        page.route(
                Pattern.compile("/connect\\?"),
                route -> route.fulfill(
                        new Route.FulfillOptions().setStatus(status).setHeaders(headers)),
                new Page.RouteOptions().setTimes(1));
        page.evaluate("document.dispatchEvent(new Event('filtered'))");
        assertThat(page.locator("#live-state")).containsText("Disconnected");
        assertThat(page.locator("#live-state")).hasText("Live");
        assertThat(page.getByTestId("command")).isVisible();
    }

    /** Enrolls with the token in a command of the page, or runs a command with another credentials directory, and returns its output. */
    private String run(String command, String directory) {
        // This JVM cannot set the variable for the command, so the token becomes an argument.
        String[] arguments = command.replaceFirst(
                        "^export ROLLCALL_JOIN_TOKEN=(\\S+) .*", "rollcall enroll --credentials orders-node $1")
                .substring("rollcall ".length())
                .replace(" orders-node", " " + dir.resolve(directory))
                .split(" ");
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        Main.run(writer, writer, arguments);
        return output.toString();
    }

    private Locator step(int index) {
        return page.getByTestId("steps").locator("li").nth(index);
    }

    private void confirm(String action) {
        page.getByText(action).click();
        page.fill("#reason", "a test");
        page.click("button.danger");
    }

    /** Checks a page that {@link PageWalkIT} cannot visit, because only a form leads to it. */
    private void check(String name) {
        for (Display display : ChromiumIT.ALL ? Display.ALL : List.of(Display.rotating(1))) {
            display.applyTo(page);
            PageChecks.check(page, "enrollment-flow-" + name + "-" + display);
        }
        Display.rotating(0).applyTo(page);
    }
}
