package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.args.AxeRunOptions;
import com.deque.html.axecore.playwright.AxeBuilder;
import com.deque.html.axecore.results.AxeResults;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Checks that a page meets accessibility rules and does not overflow the browser window horizontally. */
final class PageChecks {
    private static final int HEIGHT = 900;

    /** A theme and a window width. */
    record Display(ColorScheme scheme, int width) {
        static final List<Display> ALL = List.of(
                new Display(ColorScheme.LIGHT, 1440),
                new Display(ColorScheme.DARK, 375),
                new Display(ColorScheme.DARK, 1440),
                new Display(ColorScheme.LIGHT, 375));

        /** Returns the combination of theme and width for the given index, cycling through all combinations. */
        static Display rotating(int index) {
            return ALL.get(index % ALL.size());
        }

        void applyTo(Page page) {
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
            page.setViewportSize(width, HEIGHT);
        }

        @Override
        public String toString() {
            return scheme.name().toLowerCase(Locale.ROOT) + "-" + width;
        }
    }

    private PageChecks() {}

    static void check(Page page, String name) {
        assertThat(problems(page, name)).isEmpty();
    }

    /**
     * Takes a screenshot and returns the page's problems: horizontal overflow, and violations found by the axe
     * accessibility checker.
     */
    static List<String> problems(Page page, String name) {
        ConsoleBrowser.screenshot(page, name);
        List<String> problems = new ArrayList<>();
        if (!fits(page)) {
            problems.add(name + " is wider than the window");
        }
        AxeRunOptions options = new AxeRunOptions();
        options.setResultTypes(List.of("violations"));
        // By default, axe opens an extra tab to merge results from frames. The console has no frames, so use the legacy
        // mode, which needs no extra tab.
        AxeResults results =
                new AxeBuilder(page).setLegacyMode(true).options(options).analyze();
        assertThat(results.isErrored()).as("axe failed on %s", name).isFalse();
        results.getViolations()
                .forEach(rule -> rule.getNodes()
                        .forEach(node -> problems.add(
                                name + ": " + rule.getHelp() + " " + node.getHtml() + node.getFailureSummary())));
        return problems;
    }

    /** Resizes the window to each width, and returns a message for each width at which the page overflows. */
    static List<String> overflows(Page page, String name, List<Integer> widths) {
        List<String> problems = new ArrayList<>();
        for (int width : widths) {
            page.setViewportSize(width, HEIGHT);
            if (!fits(page)) {
                problems.add(name + " is wider than " + width + " pixels");
            }
        }
        return problems;
    }

    static void assertFits(Page page) {
        assertThat(fits(page)).as("%s fits the window", page.url()).isTrue();
    }

    private static boolean fits(Page page) {
        return (Boolean) page.evaluate("document.documentElement.scrollWidth <= innerWidth");
    }
}
