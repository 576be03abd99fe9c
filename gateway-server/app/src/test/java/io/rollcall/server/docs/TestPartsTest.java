package io.rollcall.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.SourceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the tables that assign test classes to parts, so that a renamed class does not break the nightly run. */
@Tag("lint")
class TestPartsTest {
    private static final Pattern ROW = Pattern.compile("(?m)^[a-z-]+ {2,}([\\w*/,]+)'?$");

    @Test
    void everyPattern_matchesAClass() throws IOException {
        List<String> files = SourceFiles.all().stream().map(file -> file.name()).toList();
        Stream<String> patterns = ROW.matcher(Files.readString(Checkout.path("scripts/test-parts.sh")))
                .results()
                .flatMap(row -> Stream.of(row.group(1).split(",", -1)));

        assertThat(patterns)
                .contains("*IT")
                .filteredOn(pattern -> files.stream().noneMatch(toRegex(pattern).asPredicate()))
                .as("patterns without a class")
                .isEmpty();
    }

    private static Pattern toRegex(String pattern) {
        return Pattern.compile("/" + pattern.replace("**/", "(.+/)?").replace("*", "\\w*") + "\\.java$");
    }
}
