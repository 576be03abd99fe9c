package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.adminui.ConsoleBackend.NodeState;
import io.rollcall.adminui.FakeBackend;
import io.rollcall.adminui.Happenings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The pages about nodes and events, in Chromium. */
class NodePagesIT extends ChromiumIT {
    @Test
    void aFilter_isAppliedWhileTyped_andStaysWhileThePageLives() throws IOException {
        fixture.backend.found("vision-train", 68, SampleNodes.mixed(1, 300));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");
        page.locator("#filter-text").pressSequentially("10.0.0.28");
        assertThat(page.getByTestId("found")).hasText("11 of 300");
        assertThat(page).hasURL(Pattern.compile("\\?text=10.0.0.28$"));

        fixture.backend.join("vision-train", FakeBackend.node(2_899));
        assertThat(page.getByTestId("found")).hasText("12 of 301");
        assertThat(page.locator("#filter-text")).hasValue("10.0.0.28");
        assertThat(page.locator("#filter-text")).isFocused();

        page.locator("#filter-state").selectOption("failed");
        assertThat(page.locator("tr[data-node-id]")).hasCount(1);
        assertThat(page).hasURL(Pattern.compile("\\?text=10.0.0.28&state=failed$"));
        assertThat(BROWSER.errors()).isEmpty();
    }

    @Test
    void copyButtons_copy() throws IOException {
        fixture.backend.found("vision-train", 68, SampleNodes.mixed(11, 6));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");
        page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        page.locator(".same [data-copy]").click();
        String command =
                "scripts/rollcall nodes --target localhost:8090 --credentials dev-certs/vision-train/operator-admin";
        await().pollInSameThread().until(() -> command.equals(page.evaluate("navigator.clipboard.readText()")));
    }

    @Test
    void aCellOfALargeNamespace_leadsToItsNode() throws IOException {
        fixture.backend.found("vision-train", 68, SampleNodes.mixed(1, 10_000));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");
        // Well inside, since the page may still move by some pixels.
        page.locator("canvas").click(new Locator.ClickOptions().setPosition(40, 60));
        assertThat(page).hasURL(Pattern.compile(".*/namespaces/vision-train/nodes/\\d+"));
    }

    @Test
    void whatNodesWrite_neverRuns() throws IOException {
        String hostile = "\"><img src=x onerror=\"window.owned=1\"><script>window.owned=1</script>" + "w".repeat(300);
        fixture.backend.found(
                "vision-train",
                1,
                List.of(FakeBackend.node(17, NodeState.ACTIVE, Duration.ZERO, Map.of(hostile, hostile))));
        fixture.backend
                .reports()
                .happened
                .add(Happenings.refusal(5, "vision-train", 60, "node/17", "BAD_FIELD", hostile));
        Page page = signedIn(ColorScheme.LIGHT, 320);
        for (String path :
                List.of("/events", "/events/5", "/namespaces/vision-train", "/namespaces/vision-train/nodes/17")) {
            page.navigate(url(path));
            assertThat(page.locator("main")).containsText("<script>window.owned=1</script>");
            assertThat(page.evaluate("typeof window.owned")).isEqualTo("undefined");
            PageChecks.assertFits(page);
        }
    }
}
