package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.server.app.init.Installation;
import io.rollcall.server.app.init.Ports;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the overview's first steps in Chromium, on a gateway that has only the files from {@code init}. */
@Tag("browser")
@Tag("e2e")
class FirstStepsIT {
    @RegisterExtension
    static final ConsoleBrowser BROWSER = new ConsoleBrowser();

    @TempDir
    private Path dir;

    @Test
    void aNewGateway_hasNoProblem_andLeadsToANodeAndABackup() throws Exception {
        try (InProcessGateway gateway = startNewGateway()) {
            Page page = BROWSER.tab(ColorScheme.LIGHT, 1440);
            page.navigate(gateway.consoleUrl());
            ConsoleBrowser.signInFirstTime(page, gateway.consolePassword());
            Locator done = page.getByTestId("empty").locator("li[data-state=done]");
            assertThat(page.getByTestId("attention")).containsText("No issues.");
            assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM);
            assertThat(done).hasCount(0);
            check(page, "new-overview");

            page.click("a:text-is('Create a namespace')");
            page.fill("input[name=name]", "alpha");
            page.getByLabel("Database").check();
            page.click("button.primary");
            page.navigate(gateway.consoleUrl());
            assertThat(done).hasCount(1);
            check(page, "new-overview-with-namespace");

            page.click("a:text-is('Set up backups')");
            String command = page.locator("#backups pre:has-text('--keep')").textContent();
            Path backups = Files.createDirectory(dir.resolve("backups"));
            BackupCommands.run(
                    0,
                    Stream.of(command.replace("/var/backups/rollcall", backups.toString())
                                    .split(" "))
                            .skip(1));

            EnrollingGateway admin = new EnrollingGateway(gateway);
            try (MemberChannel node = new EnrollmentClient("alpha")
                    .enroll(gateway, admin.token("alpha", 1))
                    .connect(gateway)) {
                NodeCalls.register(node, 1, 1);
            }
            page.navigate(gateway.consoleUrl());
            assertThat(page.getByTestId("empty")).hasCount(0);
            assertThat(page.getByTestId("backup")).containsText("s ago");

            gateway.elapse(Duration.ofMinutes(3));
            new BackupStamp(gateway.dataDir()).write(Instant.now().minus(Duration.ofDays(3)));
            page.reload();
            page.locator(".issue summary").click();
            assertThat(page.getByTestId("backup")).containsText("Overdue");
            check(page, "overview-with-old-backup");

            admin.revoke("alpha", IdentityName.node(1));
            page.navigate(gateway.consoleUrl() + "/namespaces/alpha/nodes/1");
            assertThat(page.locator("code.command").first()).hasText("rollcall node remove alpha 1");
            check(page, "revoked-node");
            page.navigate(gateway.consoleUrl() + "/security");
            check(page, "security-with-backup");
            assertThat(BROWSER.errors()).isEmpty();
        }
    }

    private InProcessGateway startNewGateway() throws Exception {
        new Installation(dir, List.of("localhost"), Ports.DEFAULT, "example.org", dir.resolve("data"))
                .write(Clock.systemUTC(), new SecureRandom());
        // The test's clients look for the CA where the development certificates have it.
        Files.copy(
                dir.resolve("ca.pem"),
                Files.createDirectory(dir.resolve("gateway")).resolve("ca.pem"));
        return GatewayBuilder.in(dir)
                .certs(DevCerts.in(dir))
                .options("--host=localhost", "--port=0", "--enroll-port=0")
                .start();
    }

    private static void check(Page page, String name) {
        for (PageChecks.Display display : PageChecks.Display.ALL) {
            display.applyTo(page);
            PageChecks.check(page, name + "-" + display);
        }
    }
}
