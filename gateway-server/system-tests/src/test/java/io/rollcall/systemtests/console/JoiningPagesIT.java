package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.console.PageChecks.Display;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks the pages of joining and refused nodes and of a conflict without terms, in Chromium against a real gateway. */
@Tag("browser")
@Tag("long")
class JoiningPagesIT {
    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    private Page page;

    @Test
    void thePages_explainWhatNodesWaitFor_inEachThemeAndWidth(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                        .enrollment()
                        .options("--heartbeat-interval=10m", "--node-timeout=1d")
                        .start();
                MemberChannel one = NodeCalls.node(gateway, 1);
                MemberChannel two = NodeCalls.node(gateway, 2);
                MemberChannel three = NodeCalls.node(gateway, 3);
                MemberChannel client = NodeCalls.node(gateway, 4)) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            admin.signIn("admin", gateway.consolePassword());
            page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            ConsoleBrowser.useSession(page, gateway.consoleUrl(), admin.cookie().split("=", 2)[1]);
            NodeCalls.join(one, 1, UnaryOperator.identity());
            NodeCalls.join(two, 2, UnaryOperator.identity());
            NodeCalls.join(three, 3, UnaryOperator.identity());
            NodeCalls.join(client, 4, request -> request.setJoining(false).setLeaderIneligible(true));

            page.navigate(gateway.consoleUrl() + "/namespaces/alpha/nodes/2");
            assertThat(page.getByTestId("not-ready")).containsText("Waiting for the bootstrap");
            check("joining-node");
            page.navigate(gateway.consoleUrl() + "/namespaces/alpha");
            assertThat(page.getByTestId("members")).containsText("3 joining");
            assertThat(page.locator("tr[data-node-id='1']")).containsText("creating the cluster");
            assertThat(page.locator("tr[data-node-id='4']")).containsText("not leader-eligible");
            check("joining-namespace");

            NodeCalls.reportReady(one, 1, 1);
            NodeCalls.reportReady(two, 2, 1);
            NodeCalls.reportItself(one, 1);
            NodeCalls.reportItself(two, 2);
            assertThat(page.getByTestId("leader")).containsText("node 2");
            assertThat(page.getByTestId("claims")).hasCount(0);
            NodeCalls.reportItself(one, 1);
            NodeCalls.reportItself(two, 2);
            assertThat(page.getByTestId("attention")).containsText("both keep reporting themselves");
            assertThat(page.getByTestId("claims")).containsText("node 2 reported node 2");
            check("joining-conflict");

            page.navigate(gateway.consoleUrl() + "/create-namespace");
            page.fill("#name", "cache");
            page.getByLabel("Experiment or cache").check();
            check("joining-form");
            page.press("#name", "Enter");
            page.waitForURL("**/connect?*");
            page.navigate(gateway.consoleUrl() + "/namespaces/cache");
            assertThat(page.getByTestId("epoch")).containsText("when-empty");
        }
    }

    @Test
    void aTenant_seesRefusalsLive_atTheGatewayThatItsNodeUses(@TempDir Path dir) throws Exception {
        String[] options = {"--cluster-lease-ttl=60s", "--quota-nodes=1", "--peer-port=0"};
        try (InProcessGateway owner = GatewayBuilder.in(dir.resolve("a"))
                        .onEtcd()
                        .options(options)
                        .start();
                InProcessGateway standby = GatewayBuilder.in(dir.resolve("b"))
                        .onEtcd()
                        .certs(owner.certs())
                        .options(options)
                        .start();
                MemberChannel one = NodeCalls.node(owner, 1);
                MemberChannel two = NodeCalls.node(owner, 2)) {
            ConsoleHttp admin = new ConsoleHttp(standby);
            admin.signIn("admin", owner.consolePassword());
            ConsoleHttp tenant = new ConsoleHttp(standby);
            tenant.signIn("anna", admin.addAccount("anna", "viewer", "alpha"));
            page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            ConsoleBrowser.useSession(
                    page, standby.consoleUrl(), tenant.cookie().split("=", 2)[1]);
            NodeCalls.register(one, 1, 1);

            page.navigate(standby.consoleUrl() + "/connect?namespace=alpha&node=2");
            assertThat(page.locator("#live-state")).hasText("Live");

            Credential wrongCa = TenantFiles.newAuthority()
                    .certificate(owner.certs().namespace("alpha").nodeSpec(2));
            AdviceIT.refuse(new MemberChannel(standby, wrongCa, null), 2);
            assertThat(page.getByTestId("problem")).containsText("CERTIFICATE_UNTRUSTED");
            assertThat(page.getByTestId("problem")).containsText("Unverified");
            check("refusal-checklist");

            AdviceIT.refuse(NodeCalls.node(standby, 2), 2);
            assertThat(page.getByTestId("problem")).containsText("raise quota-nodes");
            page.navigate(standby.consoleUrl() + "/namespaces/alpha/nodes/2");
            assertThat(page.getByTestId("problem")).containsText("TOO_MANY_NODES");
            assertThat(page.getByTestId("node")).containsText("Each gateway shows only its own refusals");
            check("refusal-node");

            admin.submit("/namespaces/alpha/evict-nodes?node=1", Map.of("reason", "a test"));
            NodeCalls.register(two, 2, 3);
            assertThat(page.getByTestId("problem")).hasCount(0);
        }
    }

    private void check(String name) {
        for (Display display : Display.ALL) {
            display.applyTo(page);
            PageChecks.check(page, name + "-" + display);
        }
    }
}
