package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An administrator's first visit in Chromium, with a real gateway and the nodes of two tenants. */
@Tag("browser")
class ConsoleIT {
    private static final long INCARNATION = 1;

    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @Test
    void anAdministrator_signsIn_readsNodesAndLeader_andSeesAFailoverWithoutAReload(@TempDir Path dir)
            throws Exception {
        try (InProcessGateway gateway =
                        InProcessGateway.start(dir, "--heartbeat-interval", "2s", "--node-timeout", "6s");
                MemberChannel first = NodeCalls.node(gateway, 1);
                MemberChannel second = NodeCalls.node(gateway, 2);
                MemberChannel third = NodeCalls.node(gateway, 3);
                MemberChannel beta = new MemberChannel(
                        gateway, gateway.certs().namespace("beta").node(1))) {
            gateway.clock().freeze();
            NodeCalls.register(first, 1, INCARNATION);
            NodeCalls.register(second, 2, INCARNATION);
            NodeCalls.register(third, 3, INCARNATION);
            NodeCalls.register(beta, 1, INCARNATION);
            NodeCalls.lead(first, 1, INCARNATION, 1);

            Page page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            page.navigate(gateway.console());
            ConsoleBrowser.signInFirstTime(page, gateway.consolePassword());
            assertThat(page.locator("[data-namespace=alpha]").first()).isVisible();
            assertThat(page.locator("[data-namespace=beta]").first()).isVisible();
            ConsoleBrowser.screenshot(page, "overview-light");

            page.navigate(gateway.console() + "/namespaces/alpha");
            for (int id : List.of(1, 2, 3)) {
                assertThat(row(page, id)).hasAttribute("data-state", "active");
            }
            Locator leader = page.locator("tr[data-leader=true]");
            assertThat(leader).hasAttribute("data-node-id", "1");
            assertThat(page.getByTestId("leader").first()).containsText("1");
            assertThat(page.locator(".ring .spoke.agrees")).isAttached(); // the leader has named itself
            assertThat(page.getByTestId("chart-silence")).containsText(Pattern.compile("p99\\s*\\d+.* s"));
            ConsoleBrowser.screenshot(page, "namespace-light");

            // The leader sends no heartbeats.
            for (int round = 0; round < 4; round++) {
                gateway.elapse(Duration.ofSeconds(2));
                NodeCalls.beat(second, 2, INCARNATION);
                NodeCalls.beat(third, 3, INCARNATION);
            }
            assertThat(row(page, 1)).hasAttribute("data-state", "failed");
            NodeCalls.lead(second, 2, INCARNATION, 2);
            assertThat(leader).hasAttribute("data-node-id", "2");

            // The page of a node that still runs, with what the gateway knows of it.
            page.navigate(gateway.console() + "/namespaces/alpha/nodes/2");
            assertThat(page.getByTestId("credentials")).containsText("/ns/alpha/node/2");
            // The gateway records a node's heartbeats from the first visit to its page.
            for (int ticks = 2; ticks <= 3; ticks++) {
                gateway.elapse(Duration.ofSeconds(1));
                NodeCalls.beat(second, 2, INCARNATION);
                assertThat(page.getByTestId("heartbeats").locator(".tick")).hasCount(ticks);
            }
            ConsoleBrowser.screenshot(page, "node-light");
            page.navigate(gateway.console() + "/events?namespace=alpha&kind=change&node=1");
            assertThat(page.locator("main")).containsText("node 1 failed");
            page.navigate(gateway.console() + "/connect?namespace=alpha&node=2");
            assertThat(page.locator("[data-testid=steps] li[data-state=done]")).hasCount(5);
        }
    }

    private static Locator row(Page page, int id) {
        return page.locator("tr[data-node-id='" + id + "']");
    }
}
