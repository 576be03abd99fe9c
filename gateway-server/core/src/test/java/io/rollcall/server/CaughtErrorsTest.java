package io.rollcall.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that every catch block that can catch an {@code Error} checks for an {@code OutOfMemoryError}. A gateway
 * that swallows that error may look healthy while it misbehaves. The test scans the source code, because bytecode does
 * not distinguish a catch clause from try-with-resources.
 */
class CaughtErrorsTest {
    private static final Pattern CATCH = Pattern.compile(
            "catch \\(([^)]*\\b(?:Error|Throwable|OutOfMemoryError)\\b[^)]*)\\) \\{(.*?)\\n\\s*\\}", Pattern.DOTALL);

    /**
     * Matches a catch block that checks for an {@code OutOfMemoryError}, rethrows the caught error, or passes it to a
     * method that performs the check.
     */
    private static final Pattern HANDLES_ERROR = Pattern.compile(
            "OutOfMemory\\.exit|throw e;|\\.refuse(BeforeStart)?\\(e|refusalFor\\(e\\)|failedUnexpectedly\\(e\\)"
                    + "|reply\\.failed\\(e\\)|onError\\(e\\)|halt\\.accept");

    @Test
    void caughtErrors_areCheckedForOutOfMemory() throws IOException {
        List<String> unchecked = new ArrayList<>();
        int found = 0;
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                Matcher matcher = CATCH.matcher(Files.readString(file));
                while (matcher.find()) {
                    found++;
                    if (!HANDLES_ERROR.matcher(matcher.group(2)).find()) {
                        unchecked.add(file + ": " + matcher.group());
                    }
                }
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        assertThat(found).as("number of catch clauses matched").isGreaterThan(15);
        assertThat(unchecked).isEmpty();
    }
}
