package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the pages in docs/guides, whose code blocks the tests run. */
public final class GuideText {
    /** The reference page with the configurations of HAProxy and nginx. */
    public static final String PROXIES = "../reference/proxies.md";

    /** A block may have a name after its language, by which other tests find it. */
    private static final Pattern SHELL_BLOCK = Pattern.compile("(?s)```sh(?: [\\w-]+)?\n(.*?)```");

    private GuideText() {}

    public static String page(String file) {
        try {
            return Files.readString(Checkout.path("docs/guides/" + file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text under a heading, including its subsections. */
    public static String section(String file, String heading) {
        String page = page(file);
        Pattern headingLine = Pattern.compile("(?m)^(##+) " + Pattern.quote(heading) + "$");
        Matcher start = headingLine.matcher(page);
        assertThat(start.find()).as("%s has the heading '%s'", file, heading).isTrue();
        // A single # may start a comment in a code block.
        String nextHeading = "(?m)^#{2," + start.group(1).length() + "} ";
        return page.substring(start.end()).split(nextHeading, 2)[0];
    }

    /** Returns the commands of one of the shell blocks under a heading. The first has the index 0. */
    public static String block(String file, String heading, int index) {
        return blocks(section(file, heading)).get(index);
    }

    /** Returns the commands of each shell block in a text. */
    public static List<String> blocks(String markdown) {
        return SHELL_BLOCK.matcher(markdown).results().map(it -> it.group(1)).toList();
    }
}
