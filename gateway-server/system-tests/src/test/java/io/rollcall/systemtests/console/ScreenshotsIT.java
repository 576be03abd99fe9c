package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.SampleFleet;
import io.rollcall.server.admin.TestEnrollment;
import io.rollcall.systemtests.docs.Transcript;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Takes the screenshots of the documentation, after checking that each page shows what the text says about it. {@code
 * scripts/screenshots} runs this test, and copies the files that begin with {@code docs-} into {@code docs/images}.
 */
@Tag("long")
class ScreenshotsIT extends ChromiumIT {
    private static final int WIDTH = 1280;

    @Override
    GatewayFixture startGateway() throws Exception {
        return GatewayFixture.with(directory, List.of(), TestEnrollment.options(directory));
    }

    @Test
    void theConsolesGuide_showsAFailedMachine_andHowToConnectANode() throws Exception {
        new SampleFleet(fixture).populateSmall();

        Page page = open(ColorScheme.LIGHT, WIDTH, "/");
        assertThat(page.getByTestId("attention")).containsText("Machine " + SampleFleet.DEAD_MACHINE);
        assertThat(page.locator("#fleet li")).hasCount(3);
        assertThat(page.getByTestId("incident-count")).containsText("2 ongoing");
        save(page, "console", 645);

        page.click("a:text-is('View the machine')");
        assertThat(page.locator("main")).containsText("infra-queue");
        save(page, "machine", 420);

        page.click("nav a:text-is('Connect a node')");
        assertThat(page.locator("h1")).containsText("Connect a node");
        save(page, "connect", 420);
    }

    @Test
    void theTutorial_endsWithTwoNodesAndALeader() throws Exception {
        try (Transcript tutorial = new Transcript(Files.createDirectory(directory.resolve("tutorial")))) {
            tutorial.run("docs/getting-started.md");
            Page page = BROWSER.tab(ColorScheme.LIGHT, WIDTH);
            page.navigate(tutorial.printedAfter("Console "));
            ConsoleBrowser.signIn(page, tutorial.printedAfter("first password "));

            page.click("#fleet a:text-is('alpha')");
            assertThat(page.locator("main")).containsText("Term 5");
            save(page, "tutorial", 680);
        }
    }

    private static void save(Page page, String name, int height) {
        page.setViewportSize(WIDTH, height);
        // The charts are redrawn in the frame after a resize.
        page.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
        page.screenshot(
                new Page.ScreenshotOptions().setPath(ConsoleBrowser.SCREENSHOTS.resolve("docs-" + name + ".png")));
    }
}
