package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Sets up a team in Chromium, and then creates and deletes a namespace as that team's administrator. */
@Tag("e2e")
@Tag("browser")
class TeamBrowserIT {
    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @Test
    void aTeam_createsANamespace_andDeletesItDespiteADisk(@TempDir Path dir) throws Exception {
        try (EnrollingGateway admin = EnrollingGateway.start(GatewayBuilder.in(dir)
                .options(AdminCli.TOKEN_OPTION, "--heartbeat-interval=2m", "--node-timeout=10m"))) {
            InProcessGateway gateway = admin.gateway();
            AdminCli.at(gateway).ok("namespace create ml-old");
            AdminCli.at(gateway).ok("team create shop");
            Page page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            page.navigate(gateway.consoleUrl());
            ConsoleBrowser.signInFirstTime(page, gateway.consolePassword());
            page.click("#nav-teams");
            page.click("#new-team > summary");
            page.fill("#name", "ml");
            page.click("main button.primary");
            check(page, "adoption", "already have the prefix ml-: ml-old");
            page.check("[name=adopt]");
            page.click("main button.primary");
            check(page, "central", "1 of 10 namespaces");

            signInAsTheTeam(page, gateway);
            page.click("#nav-namespaces");
            page.click("#create-namespace");
            check(page, "creation", "starting with ml-");
            page.fill("#name", page.inputValue("#name") + "db");
            page.check("[name=bootstrap-policy][value=once]");
            page.click("main button.primary");
            page.waitForURL(Pattern.compile("/connect"));
            try (MemberChannel member = new EnrollmentClient("ml-db")
                    .enroll(gateway, admin.token("ml-db", "node/7"))
                    .connect(gateway)) {
                NodeCalls.joinWithDisk(member, 7);
            }
            page.navigate(gateway.consoleUrl() + "/namespaces/ml-db/settings");
            check(page, "settings", "team ml");
            page.click("#delete");
            check(page, "deletion", "members with disks: node/7");
            page.fill("#confirm", "ml-db");
            page.fill("#reason", "project ended");
            page.check("[name=confirmed]");
            page.click("main button.primary");
            page.waitForURL("**/namespaces");
            page.click("#nav-teams");
            page.click("[data-team=ml] a");
            check(page, "own", "ml-db anna");
            check(BROWSER.tab(ColorScheme.DARK, 390), "phone", "whole team");
        }
    }

    private static void signInAsTheTeam(Page page, InProcessGateway gateway) throws Exception {
        String password = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), AdminCli.TOKEN.secret())
                .ok("POST /accounts", "{'user': 'anna', 'role': 'administrator', 'teams': ['ml']}")
                .get("secret")
                .asString();
        ConsoleHttp anna = new ConsoleHttp(gateway);
        assertThat(anna.signIn("anna", password)).isEqualTo(303);
        page.context().clearCookies();
        ConsoleBrowser.useSession(page, gateway.consoleUrl(), anna.cookie().replaceFirst(".*=", ""));
        page.navigate(gateway.consoleUrl());
    }

    private static void check(Page page, String name, String text) {
        PlaywrightAssertions.assertThat(page.locator("main")).containsText(text);
        assertThat(PageChecks.problems(page, "team-" + name)).isEmpty();
    }
}
