package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.SampleFleet;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.systemtests.console.PageChecks.Display;
import io.rollcall.systemtests.harness.AdminCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the console stays clear with the 150 namespaces of {@link SampleFleet}. To explore that fleet yourself,
 * pass {@code -Drollcall.fleetMinutes=10}. The gateway then keeps running for that long, and {@code target/fleet.txt}
 * explains how to sign in.
 */
@Tag("long")
class FleetIT extends ChromiumIT {
    private static final IsInViewportOptions ENTIRELY = new IsInViewportOptions().setRatio(1);

    @Override
    GatewayFixture startGateway() throws Exception {
        return GatewayFixture.with(directory, List.of(), TestEnrollment.options(directory));
    }

    @Test
    void theFirstScreen_showsWhatIsDown_andEachCauseIsWithinThreeClicks() throws Exception {
        new SampleFleet(fixture).populate();
        keepRunning(Duration.ofMinutes(Long.getLong("rollcall.fleetMinutes", 0)));
        Page page = open(ColorScheme.LIGHT, 1440, "/");
        Locator issues = page.getByTestId("attention");

        assertThat(page.viewportSize().height).isEqualTo(900);
        assertThat(page.getByTestId("namespaces")).hasText("150");
        assertThat(page.getByTestId("clusters").textContent()).contains("2 down");
        assertThat(page.locator(".tiles")).isInViewport(ENTIRELY);
        assertThat(issues.locator(".issue").allInnerTexts()).hasSize(2);
        for (String down : List.of("infra-locks", SampleFleet.SWEEP)) {
            assertThat(linkTo(issues, "/namespaces/" + down)).isInViewport(ENTIRELY);
        }
        Locator large = page.locator("#fleet li[data-namespace=" + SampleFleet.LARGE_CLUSTER + "] canvas");
        assertThat(large.boundingBox().width)
                .isGreaterThan(page.locator("#fleet").boundingBox().width - 2);

        // The machine and its clusters need no click.
        Locator machine = issues.locator(
                ".issue", new Locator.LocatorOptions().setHasText("Machine " + SampleFleet.DEAD_MACHINE));
        assertThat(machine).isInViewport(ENTIRELY);
        assertThat(machine.locator(".affected a").allTextContents())
                .containsExactlyInAnyOrderElementsOf(SampleFleet.CLUSTERS_OF_DEAD_MACHINE);

        // The overview quotes the first failure, and not the errors that it caused on the other nodes.
        assertThat(issues).containsText(SampleFleet.CAUSE);

        // The failed run needs one click, and its events a second one.
        linkTo(issues, "/namespaces/" + SampleFleet.SWEEP).click();
        assertThat(page.getByTestId("run")).hasText("Run " + SampleFleet.FAILED_RUN);
        linkTo(page.locator(".tabs"), "/namespaces/" + SampleFleet.SWEEP + "/events")
                .click();
        Locator run = page.locator(".events tbody").first();
        assertThat(run.locator(".epoch")).containsText("Epoch 3, run " + SampleFleet.FAILED_RUN + ", started");
        assertThat(run.locator("[data-severity=problem]").last()).containsText(SampleFleet.CAUSE);
        assertThat(run.locator("[data-severity=problem]").last()).isInViewport(ENTIRELY);

        run.locator(".word").click();
        assertThat(page.locator("#about-epoch")).isVisible();
        PageChecks.check(page, "fleet-glossary");

        page.navigate(url("/"));
        machine.locator(".step").click();
        for (String cluster : SampleFleet.CLUSTERS_OF_DEAD_MACHINE) {
            assertThat(page.locator("#content")).containsText(cluster);
        }

        for (String path :
                List.of("/", "/namespaces/infra-config", "/namespaces/" + SampleFleet.SWEEP + "/events", "/security")) {
            for (Display display : Display.ALL) {
                display.applyTo(page);
                page.navigate(url(path));
                PageChecks.check(page, "fleet" + path.replace('/', '-') + "-" + display);
            }
        }
        assertThat(BROWSER.errors()).isEmpty();
    }

    private static Locator linkTo(Locator within, String path) {
        return within.locator("a[href='" + path + "']");
    }

    private void keepRunning(Duration time) throws IOException, InterruptedException {
        if (time.isZero()) {
            return;
        }
        Path adminFile = AdminCli.create(
                        directory,
                        url(""),
                        fixture.certificates.chain(),
                        fixture.createToken("reader", "administrator"))
                .adminFile();
        String instructions = "Sign in at %s as admin with '%s', or run rollcall with --admin %s%n";
        Files.writeString(Path.of("target/fleet.txt"), instructions.formatted(url(""), fixture.password(), adminFile));
        for (long second = 0; second < time.toSeconds(); second++) {
            Thread.sleep(1_000);
            fixture.advanceTicker(Duration.ofSeconds(1));
        }
    }
}
