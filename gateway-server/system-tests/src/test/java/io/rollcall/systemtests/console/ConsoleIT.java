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
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests an administrator's first visit in Chromium, with a real gateway and nodes in two namespaces. */
@Tag("browser")
@Tag("e2e")
class ConsoleIT {
    private static final long INCARNATION = 1;

    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @Test
    @Tag("long")
    void b3_aWaitForASuspectedBootstrapNode_isShown_andCountsDownWithoutAReload(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--heartbeat-interval=5s", "--node-timeout=30s");
                MemberChannel first = NodeCalls.node(gateway, 1);
                MemberChannel second = NodeCalls.node(gateway, 2)) {
            gateway.clock().freeze();
            NodeCalls.join(first, 1, UnaryOperator.identity());
            gateway.elapse(Duration.ofSeconds(20));
            NodeCalls.join(second, 2, UnaryOperator.identity());
            Page page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            page.navigate(gateway.consoleUrl());
            ConsoleBrowser.signInFirstTime(page, gateway.consolePassword());

            for (String path : List.of(
                    "/connect?namespace=alpha&language=java",
                    "/namespaces",
                    "/namespaces/alpha/nodes/2",
                    "/namespaces/alpha")) {
                page.navigate(gateway.consoleUrl() + path);
                for (PageChecks.Display display : PageChecks.Display.ALL.subList(0, 2)) {
                    display.applyTo(page);
                    PageChecks.check(page, "waiting" + path.replaceAll("\\W", "-") + "-" + display);
                }
            }

            Locator attention = page.getByTestId("attention");
            assertThat(row(page, 1)).hasAttribute("data-state", "suspected");
            assertThat(attention.locator("summary")).containsText("waiting for node 1 to bootstrap");
            assertThat(attention.locator(".remedy")).isHidden();
            attention.locator("summary").press("Enter");
            assertThat(attention).containsText(Pattern.compile("run rollcall node evict \\S+ 1 with admin"));
            assertThat(attention).containsText("lease expires in 10 s");
            gateway.elapse(Duration.ofSeconds(2));
            assertThat(attention).containsText("lease expires in 8 s");
            assertThat(attention.locator(".remedy")).isVisible();
            assertThat(attention.locator("summary")).isFocused();
        }
    }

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
            NodeCalls.reportLeader(first, 1, INCARNATION, 1);

            Page page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            page.navigate(gateway.consoleUrl());
            ConsoleBrowser.signInFirstTime(page, gateway.consolePassword());
            assertThat(page.locator("[data-namespace=alpha]").first()).isVisible();
            assertThat(page.locator("[data-namespace=beta]").first()).isVisible();
            ConsoleBrowser.screenshot(page, "overview-light");

            page.navigate(gateway.consoleUrl() + "/namespaces/alpha");
            for (int id : List.of(1, 2, 3)) {
                assertThat(row(page, id)).hasAttribute("data-state", "ready");
            }
            Locator leader = page.locator("tr[data-leader=true]");
            assertThat(leader).hasAttribute("data-node-id", "1");
            assertThat(page.getByTestId("leader").first()).containsText("1");
            assertThat(page.locator(".ring a:has(.elected) title"))
                    .hasText("node 1, ready, leader; reported leader: node 1, term 1");
            ConsoleBrowser.screenshot(page, "namespace-light");

            // Advance the clock past the node timeout. Only nodes 2 and 3 send heartbeats meanwhile, so the leader's
            // lease expires.
            for (int round = 0; round < 4; round++) {
                gateway.elapse(Duration.ofSeconds(2));
                NodeCalls.heartbeat(second, 2, INCARNATION);
                NodeCalls.heartbeat(third, 3, INCARNATION);
            }
            assertThat(row(page, 1)).hasAttribute("data-state", "failed");
            NodeCalls.reportLeader(second, 2, INCARNATION, 2);
            assertThat(leader).hasAttribute("data-node-id", "2");

            // Open the detail page of a node that is still running.
            page.navigate(gateway.consoleUrl() + "/namespaces/alpha/nodes/2");
            assertThat(page.getByTestId("credentials")).containsText("/ns/alpha/node/2");
            ConsoleBrowser.screenshot(page, "node-light");
            page.navigate(gateway.consoleUrl() + "/events?namespace=alpha&kind=change&node=1");
            assertThat(page.locator("main"))
                    .containsText("Node 1 failed (lease expired); the cluster was left without a leader in term 1");
            page.navigate(gateway.consoleUrl() + "/connect?namespace=alpha&node=2");
            assertThat(page.locator("[data-testid=steps] li[data-state=done]")).hasCount(5);
        }
    }

    private static Locator row(Page page, int id) {
        return page.locator("tr[data-node-id='" + id + "']");
    }
}
