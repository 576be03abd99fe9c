package io.rollcall.systemtests.release;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Lists the releases, and locates what they have frozen. CONTRIBUTING.md explains when each file may change. */
final class Released {
    /** Has a directory for each release, whose files never change. */
    static final Path DIRECTORY = Checkout.path("gateway-server/system-tests/src/test/resources/released");

    /** Whether this run is a step of a release, which adds the present names and fixtures to the frozen ones. */
    static final boolean IS_FREEZING = System.getProperty("rollcall.freeze") != null;

    private static final Pattern SECTION = Pattern.compile("(?m)^## (?!Unreleased)(\\S+)");

    private Released() {}

    /** Returns the name of each release that has a section in the changelog, newest first. */
    static List<String> names() throws IOException {
        return SECTION.matcher(changelog())
                .results()
                .map(heading -> heading.group(1))
                .toList();
    }

    static String changelog() throws IOException {
        return Files.readString(Checkout.path("CHANGELOG.md"));
    }
}
