package io.rollcall.systemtests.console;

import static io.rollcall.systemtests.console.PageChecks.check;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.systemtests.console.PageChecks.Display;
import io.rollcall.systemtests.harness.AdminCli;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Downloads each kind of admin.json in Chromium, and passes it unchanged to the command line. */
class TokensPageIT extends ChromiumIT {
    private Page page;

    @Override
    GatewayFixture startGateway() throws Exception {
        return GatewayFixture.with(directory, List.of("alpha"), TestEnrollment.options(directory));
    }

    @Test
    void aDownloadedFile_worksWithTheCommandLine_untilItsOwnerOrItsTokenIsRemoved() throws Exception {
        page = open(ColorScheme.LIGHT, 1440, "/api-tokens");
        page.click("#new-token > summary");
        page.fill("#token", "central");
        page.selectOption("#role", "administrator");
        page.check("#scope");
        AdminCli central = download("Create token", "central.json");
        central.ok("team create ml");
        fixture.signedIn("anna", "viewer", "alpha");
        fixture.submit("/accounts/anna/access", Map.of("role", "administrator", "teams", "ml"));

        page.context().clearCookies();
        page.navigate(url("/api-tokens"));
        page.getByLabel("Account name").fill("anna");
        page.getByLabel("Password").fill("the password of anna");
        click("Sign in");
        page.click("#new-personal-token > summary");
        page.fill("#personal-token", "laptop");
        AdminCli personal = download("Create admin.json", "personal.json");
        personal.ok("namespace create ml-train");
        page.click("#new-token > summary");
        page.fill("#token", "ci");
        page.selectOption("#role", "administrator");
        AdminCli ci = download("Create token", "ci.json");
        ci.ok("join-token create ml-train");
        checkLayout("tokens-of-team");

        page = open(ColorScheme.LIGHT, 1440, "/api-tokens");
        checkLayout("tokens-of-gateway");
        page.navigate(url("/accounts/anna"));
        page.getByText("Remove anna…").click();
        click("Remove account");
        assertThat(page.getByTestId("credentials").textContent()).contains("API token team/ml#ci", "Join token");
        checkLayout("account-removed");
        personal.assertFails("namespace list", 4, "under Tokens in the console");
        assertThat(ci.ok("namespace list").out()).contains("ml-train").doesNotContain("alpha");

        assertThat(central.ok("api-token list").out()).containsPattern("ci +team/ml +\\d{4}-");
        assertThat(central.run("api-token revoke ci --yes").err()).contains("give its owner");
        central.ok("api-token revoke ci --owner team/ml --yes");
        ci.assertFails("namespace list", 4, "under Tokens in the console");
        assertThat(BROWSER.errors()).isEmpty();
    }

    private AdminCli download(String button, String name) {
        click(button);
        Download download =
                page.waitForDownload(() -> page.getByText("Download admin.json").click());
        assertThat(download.suggestedFilename()).isEqualTo("admin.json");
        Path file = directory.resolve(name);
        download.saveAs(file);
        return new AdminCli(file);
    }

    /** The accessibility checks take about a second each, so only the nightly run has them. */
    private void checkLayout(String name) {
        for (Display display : ALL ? Display.ALL.subList(0, 2) : List.<Display>of()) {
            display.applyTo(page);
            check(page, name + "-" + display);
        }
    }

    private void click(String button) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button))
                .click();
    }
}
