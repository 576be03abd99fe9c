package io.rollcall.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the gateway's log statements against the fields that the monitoring guide promises. The check relies on the
 * names of a statement's arguments, so it finds the usual omissions, but not all of them.
 */
class LogFieldsTest {
    private static final Pattern GATEWAY_CODE =
            Pattern.compile("(admin-ui|gateway-server/(?!benchmarks)\\w+)/src/main/.*\\.java");
    private static final Pattern STATEMENT =
            Pattern.compile("(?s)(\\w+\\()?\\blog\\s*\\.(trace|debug|info|warn|error|at[A-Z]\\w+)\\(.*?;\n");
    private static final Pattern STRING = Pattern.compile("\"(\\\\.|[^\"\\\\])*+\"");
    private static final Pattern KEY = Pattern.compile("addKeyValue\\(\\s*\"(\\w+)\"");

    private static List<SourceFiles.SourceFile> files;

    @BeforeAll
    static void readFiles() throws IOException {
        files = SourceFiles.all().stream()
                .filter(file -> GATEWAY_CODE.matcher(file.name()).matches())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "namespace, (?i)namespace(Name)?\\b|\\bcaller\\b",
        "node, \\b(node|nodeId)\\b",
        "reason, \\.(reason|refusal)\\(\\)|Reason\\.|Refusal\\."
    })
    void aStatementThatNamesASubject_alsoHasItsField(String field, Pattern argument) {
        List<String> statements = files.stream()
                .flatMap(file -> STATEMENT.matcher(file.text()).results())
                .map(MatchResult::group)
                .filter(statement -> argument.matcher(STRING.matcher(statement).replaceAll(""))
                        .find())
                .toList();

        assertThat(statements).isNotEmpty();
        assertThat(statements)
                .filteredOn(statement -> !statement.contains("addKeyValue(\"" + field + "\""))
                .filteredOn(statement -> field.equals("reason") || !statement.startsWith("addTo("))
                .as("statements that need log.atInfo().addKeyValue(\"%s\", …).log(…), or LogSubject.addTo", field)
                .isEmpty();
    }

    @Test
    void everyField_isDocumented() throws IOException {
        String guide = Files.readString(Checkout.path("docs/guides/monitoring.md"));

        assertThat(files.stream()
                        .flatMap(file -> KEY.matcher(file.text()).results())
                        .map(key -> key.group(1))
                        .distinct())
                .isNotEmpty()
                .allSatisfy(key -> assertThat(guide).contains("| `" + key + "` |"));
    }
}
