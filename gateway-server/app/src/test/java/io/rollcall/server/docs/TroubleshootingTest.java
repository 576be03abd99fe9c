package io.rollcall.server.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.SourceFiles;
import io.rollcall.server.testing.SourceFiles.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Operators search the troubleshooting guide for a message, so the guide must follow when a message is reworded. */
@Tag("lint")
class TroubleshootingTest {
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern COMMENT_LINE = Pattern.compile("(?m)^\\s*(/?\\*|//|#).*");
    private static final Pattern LITERAL_CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    @Test
    void everyQuotedMessage_occursInTheShippedCode() throws IOException {
        String code = SourceFiles.all().stream()
                .filter(file -> file.name().matches(".*/(src/main|archive)/.*"))
                .map(SourceFile::text)
                .map(text -> COMMENT_LINE.matcher(text).replaceAll(""))
                .map(text -> LITERAL_CONCATENATION.matcher(text).replaceAll(""))
                .collect(joining("\n"));
        List<String> messages = Files.readAllLines(Checkout.path("docs/guides/troubleshooting.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> CODE.matcher(row.split("\\|")[1]).results())
                .map(quoted -> quoted.group(1))
                .toList();

        assertThat(messages)
                .hasSizeGreaterThan(30)
                .filteredOn(message -> !code.contains(message))
                .isEmpty();
    }
}
