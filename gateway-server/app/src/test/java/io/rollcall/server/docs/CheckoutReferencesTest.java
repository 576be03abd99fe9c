package io.rollcall.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.SourceFiles;
import io.rollcall.server.testing.SourceFiles.SourceFile;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An installed Rollcall does not have the checkout's scripts. */
@Tag("lint")
class CheckoutReferencesTest {
    private static final Pattern CHECKOUT_ONLY = Pattern.compile("\\bscripts/");

    /** The files that are not installed, and the pages that are about the checkout. */
    private static final Pattern FOR_DEVELOPERS = Pattern.compile(String.join(
            "|",
            "(scripts|certs-dev|\\.ci|\\.github|gateway-server/benchmarks|gateway-client/examples/demo)/.*",
            ".*/(src/test|tests)/.*",
            "(.*/)?pom\\.xml",
            "(README|CHANGELOG|CONTRIBUTING|SECURITY)\\.md",
            "docs/integrations/training\\.md",
            "docs/(getting-started|architecture|guarantees|performance|releasing)\\.md"));

    /** The one step that an operator performs in a checkout. */
    private static final String RELEASE_BUILD = "docs/guides/production.md: scripts/package";

    @Test
    void messagesConsolePagesAndGuides_doNotReferToTheCheckout() throws IOException {
        List<SourceFile> forOperators = SourceFiles.all().stream()
                .filter(file -> !FOR_DEVELOPERS.matcher(file.name()).matches())
                .toList();

        assertThat(forOperators)
                .extracting(SourceFile::name)
                .contains("docs/guides/console.md", "admin-ui/src/main/jte/connect/files.jte");
        assertThat(forOperators.stream()
                        .flatMap(file -> file.text()
                                .lines()
                                .filter(CHECKOUT_ONLY.asPredicate())
                                .map(line -> file.name() + ": " + line.strip())))
                .filteredOn(line -> !line.startsWith(RELEASE_BUILD))
                .as("lines that should name an installed program, such as 'rollcall-gateway backup'")
                .isEmpty();
    }
}
