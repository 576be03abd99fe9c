package io.rollcall.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Verifies that the generated sections of the Markdown documentation match the code. A generated section is the text
 * between the lines {@code <!-- generated: NAME -->} and {@code <!-- end -->}. Run the tests with
 * {@code -Drollcall.updateDocs} to rewrite these sections instead of verifying them.
 */
public final class GeneratedDocs {
    private static final String END = "<!-- end -->";

    private GeneratedDocs() {}

    /**
     * Asserts that a generated section has the expected text, or rewrites the section if updating is enabled.
     *
     * @param page the path of the Markdown file, relative to the repository root
     */
    public static void check(String page, String section, String expected) throws IOException {
        Path file = Checkout.path(page);
        String text = Files.readString(file);
        String marker = "<!-- generated: " + section + " -->\n";
        assertThat(text).as(page).containsSubsequence(marker, END);
        int start = text.indexOf(marker) + marker.length();
        int end = text.indexOf(END, start);
        if (Boolean.getBoolean("rollcall.updateDocs")) {
            Files.writeString(file, text.substring(0, start) + expected + text.substring(end));
            return;
        }
        assertThat(text.substring(start, end).lines().toList())
                .as("%s is out of date; run this test with -Drollcall.updateDocs", page)
                .containsExactlyElementsOf(expected.lines().toList());
    }

    /** Returns the header row and the separator row of a Markdown table. */
    public static String header(String... titles) {
        return row(titles) + "|---".repeat(titles.length) + "|\n";
    }

    /** Returns one line of a Markdown table. */
    public static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
