package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.TestNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the node and event pages in Chromium. */
class NodePagesIT extends ChromiumIT {
    @Test
    void aFilter_isAppliedWhileTyping_andSurvivesLiveUpdates() throws IOException {
        fixture.register("vision-train", 68, SampleNodes.mixed(1, 300));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");
        page.locator("#filter-text").pressSequentially("10.0.0.23");
        assertThat(page.getByTestId("found")).hasText("12 of 300");
        assertThat(page).hasURL(Pattern.compile("\\?text=10.0.0.23$"));

        fixture.join("vision-train", TestNode.node(486));
        assertThat(page.getByTestId("found")).hasText("13 of 301");
        assertThat(page.locator("#filter-text")).hasValue("10.0.0.23");
        assertThat(page.locator("#filter-text")).isFocused();

        page.locator("#filter-state").selectOption("failed");
        assertThat(page.locator("tr[data-node-id]")).hasCount(1);
        assertThat(page).hasURL(Pattern.compile("\\?text=10.0.0.23&state=failed$"));
        assertThat(BROWSER.errors()).isEmpty();
    }

    @Test
    @Tag("long")
    void theApiMenu_opensWithTheKeyboard_followsTheFilter_andCopiesCommands() throws IOException {
        fixture.register("vision-train", 68, SampleNodes.mixed(11, 6));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");
        page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        page.locator("#filter-state").selectOption("ready");
        Locator link = page.locator("#api a");
        assertThat(link).hasText("/api/v1/namespaces/vision-train/nodes?state=ready&order=state");
        assertThat(link).isHidden();

        page.locator("#api summary").press("Enter");
        fixture.join("vision-train", TestNode.node(18));
        assertThat(page.locator("#node-18")).isVisible();
        assertThat(link).isVisible();
        page.locator("#api [data-copy^=rollcall]").click();
        String command = "rollcall node list vision-train";
        await().pollInSameThread().until(() -> command.equals(page.evaluate("navigator.clipboard.readText()")));
        PageChecks.check(page, "api-menu");

        page.keyboard().press("Escape");
        assertThat(link).isHidden();
        assertThat(page.locator("#api summary")).isFocused();
    }

    /** Uses the accounts page, which has no live updates, to verify that copy buttons also work on static pages. */
    @Test
    void aCopyButton_restoresItsOwnLabel() throws IOException {
        Page page = open(ColorScheme.LIGHT, 1440, "/accounts");
        page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        page.locator("#api summary").click();
        Locator button = page.locator("#api [data-copy]");
        button.evaluate("button => button.textContent = 'Copy command'");
        // Intercept the timer that restores the label, so that the test can fire it manually instead of waiting.
        page.evaluate("() => { window.setTimeout = (callback) => { window.restoreLabel = callback; }; }");
        button.click();
        assertThat(button).hasText("Copied");
        page.evaluate("restoreLabel()");
        assertThat(button).hasText("Copy command");
    }

    @Test
    @Tag("long")
    void theLeader_theCounts_andFifteenNodes_areOnTheFirstScreen() throws IOException {
        fixture.raiseAlarm("The trust bundle is invalid", "vision-train");
        Page page = signedIn(ColorScheme.LIGHT, 1440);
        // The page draws 20 nodes as a circle, and 2,000 nodes as a grid with one cell per node.
        for (int count : List.of(20, 2_000)) {
            fixture.register("vision-train", 68, SampleNodes.mixed(1, count));
            page.navigate(url("/namespaces/vision-train"));
            assertThat(page.getByTestId("timeline")).isInViewport();
            for (String selector :
                    List.of("[data-testid=leader]", "[data-testid=members]", "tr[data-node-id] >> nth=14")) {
                assertThat(page.locator(selector)).isInViewport(new IsInViewportOptions().setRatio(0.99));
            }
        }
    }

    @Test
    void quotas_areCollapsedUnlessNearlyFull_andKeepTheUsersChoiceAcrossUpdates() throws IOException {
        // The namespace has a quota of 10 nodes. The page treats that quota as nearly full at 8 nodes.
        fixture.register("alpha", 1, SampleNodes.nodes(1, 6, 0));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha");
        Locator quotas = page.locator("#quotas dl");
        assertThat(quotas).isHidden();
        page.locator("#quotas summary").press("Enter");
        fixture.join("alpha", TestNode.node(7));
        assertThat(quotas).containsText("7 of 10");
        assertThat(quotas).isVisible();
        assertThat(page.locator("#quotas summary")).isFocused();

        page.reload();
        assertThat(quotas).isHidden();
        fixture.join("alpha", TestNode.node(8));
        assertThat(quotas).isVisible();
        page.locator("#quotas summary").click();
        fixture.join("alpha", TestNode.node(9));
        assertThat(quotas).containsText("9 of 10");
        assertThat(quotas).isHidden();
    }

    @Test
    @Tag("long")
    void clickingACellOfALargeNamespace_opensItsNodePage() throws IOException {
        fixture.register("vision-train", 68, SampleNodes.mixed(1, 10_000));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");
        // The nodes are drawn as a grid on a canvas. Click well away from the canvas's edges, because the page layout
        // may still shift by a few pixels.
        page.locator("canvas").click(new Locator.ClickOptions().setPosition(40, 60));
        assertThat(page).hasURL(Pattern.compile(".*/namespaces/vision-train/nodes/\\d+"));
    }

    @Test
    void theHeaderOfALongTable_staysVisibleBelowTheBar() throws IOException {
        fixture.register("vision-train", 68, SampleNodes.mixed(1, 100));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/vision-train");

        page.evaluate("scrollTo(0, 1500)");

        assertThat(page.locator("#node-17")).not().isInViewport();
        page.waitForFunction("""
                () => Math.abs(document.querySelector('.nodes thead').getBoundingClientRect().top
                    - document.querySelector('.bar').getBoundingClientRect().bottom) <= 1""");
    }

    @Test
    void aSelection_survivesLiveUpdates_omitsHiddenRows_andIsRemovedTogether() throws IOException {
        fixture.register("alpha", 1, SampleNodes.nodes(1, 5, 3));
        Page page = open(ColorScheme.LIGHT, 1440, "/namespaces/alpha");
        assertThat(page.locator("#selection")).isHidden();
        page.check("#select-all");
        page.getByLabel("Select node/3").uncheck();
        fixture.join("alpha", TestNode.node(6));
        assertThat(page.locator("#node-6")).isVisible();
        assertThat(page.locator("#selected")).hasText("4 selected");
        assertThat(page.getByLabel("Select node/3")).isFocused();
        page.locator("#filter-state").selectOption("failed");
        assertThat(page.locator("#selected")).hasText("2 selected");
        if (ALL) {
            PageChecks.check(page, "selection");
        }

        page.click("#remove");
        assertThat(page.locator("h1")).hasText("Remove 2 nodes of alpha?");
        page.fill("#reason", "retired");
        page.click("button.danger");
        assertThat(page.locator("tbody th a")).hasText(new String[] {"3", "1", "2", "6"});
        assertThat(BROWSER.errors()).isEmpty();
    }

    @Test
    void aPeriodOfEvents_canBeEdited_andUnfoldedRepeatsSurviveLiveUpdates() throws IOException {
        fixture.join("alpha", TestNode.node(2));
        fixture.update("alpha", 2, 2);
        String path = "/events?namespace=alpha&updates=true&from=2001-01-02T04:19:00Z";
        Page page = open(ColorScheme.LIGHT, 1440, path);
        Locator repeats = page.locator("tr:has-text('Node 2 updated') .repeats");
        repeats.locator("summary").click();
        fixture.update("alpha", 2, 1);
        assertThat(repeats.locator("a").nth(2)).isVisible();
        assertThat(page).hasURL(url(path));

        page.getByLabel("To: time of day").fill("4:23");
        assertThat(page.locator("#filter-error")).containsText("expected: a date");
        page.getByLabel("To (UTC)").fill("2001-01-02");
        assertThat(page.locator("main")).containsText("No events match this filter");
        page.getByText("Clear times").click();
        assertThat(repeats).containsText("3 times since");
        assertThat(page.locator("#filter-error")).isHidden();
        assertThat(BROWSER.errors()).allMatch(error -> error.contains("400"));
    }

    @Test
    void aSearchAndAnExport_followTheCursorThroughTheWholeLog() throws IOException {
        fixture.join("alpha", TestNode.failed(2));
        fixture.logRefusals("alpha", 12_000);
        fixture.join("alpha", TestNode.failed(3));
        Page page = open(ColorScheme.DARK, 390, "/namespaces/alpha/events?kind=all&text=lease+expired");

        assertThat(page.locator("[data-event] th")).containsText(new String[] {"Node 3 failed", "Node 2 failed"});
        assertThat(page.locator("#event-end")).containsText("The log goes back to");
        assertThat(page.locator("#event-end a, [data-no-match]")).hasCount(0);
        assertThat(page.locator("#live-state")).hasText("Paused for a long search");
        PageChecks.check(page, "events-searched");

        page.locator("#events-text").fill("nothing has this text");
        assertThat(page.locator("#event-end")).containsText("No events match this filter");

        page.locator("#events-text").fill("");
        Download export = page.waitForDownload(() -> page.dblclick("#export"));
        JsonNode saved = JsonMapper.shared().readTree(export.path());
        assertThat(saved.get("events").valueStream().map(event -> event.get("id")))
                .hasSizeGreaterThan(12_003)
                .doesNotHaveDuplicates();
        assertThat(saved.has("next")).isFalse();
        assertThat(page.locator("#export-status")).containsText("Exported 12,0");
        assertThat(BROWSER.errors()).isEmpty();
    }

    @Test
    void scriptsInNodeData_areNeverExecuted() throws IOException {
        String hostile = "\"><img src=x onerror=\"window.owned=1\"><script>window.owned=1</script>" + "w".repeat(300);
        fixture.register("vision-train", 1, List.of(TestNode.node(17, Map.of(hostile, hostile))));
        fixture.submit(
                "/certificates/block",
                Map.of("member", "vision-train/node/17", "serial", "1f", "reason", hostile.substring(0, 190)));
        Page page = signedIn(ColorScheme.LIGHT, 320);
        for (String path : List.of(
                "/events",
                "/events/" + fixture.eventId("namespace=vision-train"),
                "/namespaces/vision-train",
                "/namespaces/vision-train/nodes/17")) {
            page.navigate(url(path));
            assertThat(page.locator("main")).containsText("<script>window.owned=1</script>");
            assertThat(page.evaluate("typeof window.owned")).isEqualTo("undefined");
            PageChecks.assertFits(page);
        }
    }
}
