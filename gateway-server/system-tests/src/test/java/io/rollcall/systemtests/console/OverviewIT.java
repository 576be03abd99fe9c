package io.rollcall.systemtests.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.rollcall.systemtests.console.SampleNodes.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.rollcall.server.admin.GatewayFixture;
import io.rollcall.server.admin.TestNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the overview page and the namespace list in Chromium, including keyboard navigation and the grid that shows one
 * cell per node.
 */
class OverviewIT extends ChromiumIT {
    @Override
    GatewayFixture startGateway() throws Exception {
        return GatewayFixture.with(directory, List.of("alpha", "beta"), Map.of());
    }

    @Test
    @Tag("long")
    void theMap_updatesWithTenThousandNodes_andOpensTheClickedCell() throws IOException {
        fixture.register("alpha", 3, nodes(1, 9_990, 0));
        fixture.register("beta", 3, nodes(11, 10, 0));
        Page page = open(ColorScheme.LIGHT, 1440, "/");
        Locator beta = page.locator("#fleet li[data-namespace=beta]");
        assertThat(beta).containsText("10 ready; has a leader");
        page.evaluate("document.querySelector('#fleet li[data-namespace=alpha]').sameElement = true");

        fixture.join("beta", TestNode.failed(20));
        assertThat(beta).containsText("9 ready, 1 failed");
        assertThat(page.evaluate("document.querySelector('#fleet li[data-namespace=alpha]').sameElement"))
                .isEqualTo(true);

        // At this node count, each node's cell in the grid is 7 pixels wide, so x = 10 is in the second cell (node 12).
        beta.locator("canvas").hover(new Locator.HoverOptions().setPosition(10, 3));
        assertThat(page.getByTestId("fleet-at")).hasText("node 12 of beta: ready");
        beta.locator("canvas").click(new Locator.ClickOptions().setPosition(10, 3));
        assertThat(page).hasURL(Pattern.compile("/namespaces/beta.*"));
        assertThat(BROWSER.errors()).isEmpty();
    }

    @Test
    @Tag("long")
    void keyboardShortcuts_navigateTheConsole() throws IOException {
        fixture.register("alpha", 3, nodes(1, 3, 0));
        fixture.register("beta", 3, nodes(1, 3, 0));
        Page page = open(ColorScheme.DARK, 1440, "/");
        assertThat(page.locator("#live-state")).hasText("Live");
        page.keyboard().press("?");
        assertThat(page.locator("#help")).isVisible();
        ConsoleBrowser.screenshot(page, "help");
        page.keyboard().press("Escape");
        assertThat(page.locator("#help")).isHidden();
        page.keyboard().press("p");
        assertThat(page.locator("#live-state")).hasText("Paused");

        page.keyboard().press("g");
        page.keyboard().press("n");
        assertThat(page).hasURL(url("/namespaces"));
        assertThat(page.locator("#live-state")).hasText("Live");
        page.keyboard().press("j");
        assertThat(page.locator("#ns-alpha")).isFocused();
        page.keyboard().press("j");
        page.keyboard().press("j");
        assertThat(page.locator("#ns-beta")).isFocused();
        page.keyboard().press("k");
        page.keyboard().press("Enter");
        assertThat(page).hasURL(url("/namespaces/alpha"));

        page.keyboard().press("/");
        page.keyboard().type("bet/p?");
        assertThat(page.locator("#search")).hasValue("bet/p?");
        page.locator("#search").fill("beta");
        page.keyboard().press("Enter");
        assertThat(page).hasURL(url("/namespaces/beta"));
        assertThat(BROWSER.errors()).isEmpty();
    }

    @Test
    void theEmptyState_isReplacedByTheFirstNamespace_withoutAReload() throws IOException {
        Page page = open(ColorScheme.LIGHT, 1440, "/");
        assertThat(page.getByTestId("empty").locator("li[data-state=open] a[href='/connect']"))
                .isVisible();
        fixture.register("alpha", 3, nodes(1, 3, 0));
        assertThat(page.locator("#fleet li[data-namespace=alpha] canvas")).isVisible();
        assertThat(page.getByTestId("empty")).hasCount(0);

        fixture.join("beta", TestNode.leader(1));
        fixture.raiseAlarm("<img src=x onerror=window.owned=1>", "beta");
        assertThat(page.locator("#fleet li")).hasCount(2);
        assertThat(page.evaluate("typeof window.owned")).isEqualTo("undefined");
        assertThat(BROWSER.errors()).isEmpty();
    }
}
