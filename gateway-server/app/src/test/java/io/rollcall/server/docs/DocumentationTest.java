package io.rollcall.server.docs;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.SourceFiles;
import io.rollcall.server.testing.SourceFiles.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that the links in the documentation resolve. Also verifies that every documentation page, heading and
 * guarantee ID that the code mentions actually exists.
 */
@Tag("lint")
class DocumentationTest {
    private static final int MAX_README_WORDS = 650;
    private static final int MAX_MANUAL_WORDS = 60_000;

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK = Pattern.compile("\\[([^]]*)]\\((?!https?:)([^)#]*)(?:#([^)]*))?\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern METHOD_LABEL = Pattern.compile("`\\w+\\.([a-z]\\w+)`");
    private static final Pattern PAGE_PATH = Pattern.compile("(docs/[a-z/-]+\\.md)(?:#([\\w-]+))?");
    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern CITED_GUARANTEE = Pattern.compile("[( ]([BLTWRDIEPSH]\\d{1,2})[),]");
    private static final Pattern DEFINED_GUARANTEE = Pattern.compile("\\*\\*([A-Z]\\d+)\\*\\*");
    private static final Pattern TESTED_GUARANTEES = Pattern.compile("void ((?:[a-z]\\d+_)+)");
    private static final Pattern TAG_OF_ANOTHER_TIER = Pattern.compile("@Tag\\(\"(?!etcd)");
    private static final Pattern CLASS_OF_ANOTHER_TIER =
            Pattern.compile("(?m)^" + TAG_OF_ANOTHER_TIER.pattern() + "|extends ChromiumIT");
    private static final Pattern UNCHECKED_DIRECTORY = Pattern.compile("\\$\\{?\\w+_DIR}?\"?/");

    private static List<SourceFile> files;

    @BeforeAll
    static void readFiles() throws IOException {
        files = SourceFiles.all();
    }

    @Test
    void links_pointToExistingFilesHeadingsAndMethods() throws IOException {
        List<String> broken = new ArrayList<>();
        int count = 0;
        for (SourceFile page : filesEndingWith(".md").toList()) {
            for (MatchResult link :
                    LINK.matcher(withoutCode(page.text())).results().toList()) {
                count++;
                if (!resolves(page.path(), link)) {
                    broken.add(page.name() + ": " + link.group());
                }
            }
        }
        assertThat(count).isGreaterThan(100);
        assertThat(broken).isEmpty();
    }

    @Test
    void pagesThatTheCodeMentions_exist() throws IOException {
        List<String> broken = new ArrayList<>();
        int count = 0;
        for (SourceFile file : files) {
            for (MatchResult mention : PAGE_PATH.matcher(file.text()).results().toList()) {
                count++;
                Path page = Checkout.path(mention.group(1));
                String anchor = mention.group(2);
                if (!Files.exists(page) || (anchor != null && !hasHeading(page, anchor))) {
                    broken.add(file.name() + ": " + mention.group());
                }
            }
        }
        assertThat(count).isPositive();
        assertThat(broken).isEmpty();
    }

    @Test
    void index_linksToEveryPage() throws IOException {
        String index = Files.readString(Checkout.path("docs/README.md"));
        assertThat(filesEndingWith(".md").map(SourceFile::name))
                .filteredOn(name -> name.startsWith("docs/") && !name.equals("docs/README.md"))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(index).contains("(" + name.substring("docs/".length()) + ")"));
    }

    @Test
    void guaranteesThatTheCodeCites_areDefined() throws IOException {
        Set<String> cited = filesEndingWith(".java")
                .flatMap(file -> CITED_GUARANTEE.matcher(file.text()).results())
                .map(id -> id.group(1))
                .collect(toSet());
        assertThat(cited).contains("B1", "T2").isSubsetOf(definedGuarantees());
    }

    /**
     * Finds the guarantees by the IDs at the start of the tests' names. The source is split into methods at blank
     * lines.
     */
    @Test
    void everyGuarantee_hasATestInTheDefaultRun() throws IOException {
        Set<String> tested = Stream.concat(filesEndingWith("Test.java"), filesEndingWith("IT.java"))
                .map(SourceFile::text)
                .filter(source -> !CLASS_OF_ANOTHER_TIER.matcher(source).find())
                .flatMap(source -> Stream.of(source.split("\n\n", -1)))
                .filter(method -> !TAG_OF_ANOTHER_TIER.matcher(method).find())
                .flatMap(method -> TESTED_GUARANTEES.matcher(method).results())
                .flatMap(ids -> Stream.of(ids.group(1).toUpperCase(Locale.ROOT).split("_", -1)))
                .collect(toSet());

        assertThat(definedGuarantees()).contains("B1", "S5").isSubsetOf(tested);
    }

    private static Set<String> definedGuarantees() throws IOException {
        return DEFINED_GUARANTEE
                .matcher(Files.readString(Checkout.path("docs/guarantees.md")))
                .results()
                .map(id -> id.group(1))
                .collect(toSet());
    }

    /** In a shell that lacks the variable, {@code mv "$DATA_DIR"/*} moves everything in the root directory. */
    @Test
    void commands_failIfTheirDirectoryVariableIsUnset() {
        assertThat(filesEndingWith(".md").flatMap(page -> page.text().lines()))
                .isNotEmpty()
                .filteredOn(UNCHECKED_DIRECTORY.asPredicate())
                .as("paths that must start with ${NAME:?}")
                .isEmpty();
    }

    /** Every user of a machine can see a command's arguments. */
    @Test
    void commands_takeNoSecretAsAnArgument() {
        Pattern secretArgument = Pattern.compile(
                "rollcall enroll( --\\S+ \\S+)* (JOIN-TOKEN|\"?\\$)|-H \\\\?\"Authorization: Bearer|(-p ?|user add \\S+:)PASSWORD");
        assertThat(Stream.of(".md", ".jte")
                        .flatMap(DocumentationTest::filesEndingWith)
                        .flatMap(page -> page.text().lines()))
                .isNotEmpty()
                .filteredOn(secretArgument.asPredicate())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "README.md,                       java,   JoinCluster.java",
        "docs/README.md,                  java,   JoinCluster.java",
        "docs/getting-started.md,         java,   JoinCluster.java",
        "docs/README.md,                  python, join.py",
        "docs/getting-started.md,         python, join.py",
        "gateway-client/python/README.md, python, join.py"
    })
    void theFirstProgram_isTheExample(String page, String language, String example) throws IOException {
        String program = Files.readString(Checkout.path("gateway-client/examples/" + example));

        assertThat(Files.readString(Checkout.path(page))).contains("```" + language + "\n" + program + "```");
    }

    @Test
    void readme_staysShort() throws IOException {
        assertThat(Files.readString(Checkout.path("README.md")).split("\\s+", -1).length)
                .isLessThanOrEqualTo(MAX_README_WORDS);
    }

    /** Counts as {@code wc -w} does, so code blocks and the pipes of tables are included. */
    @Test
    void manual_staysShort() {
        long words = filesEndingWith(".md")
                .filter(page -> page.name().startsWith("docs/"))
                .flatMap(page -> WORD.matcher(page.text()).results())
                .count();

        assertThat(words).as("words in docs/").isPositive().isLessThanOrEqualTo(MAX_MANUAL_WORDS);
    }

    private static Stream<SourceFile> filesEndingWith(String suffix) {
        return files.stream().filter(file -> file.name().endsWith(suffix));
    }

    private static boolean resolves(Path page, MatchResult link) throws IOException {
        Path target = link.group(2).isEmpty() ? page : page.resolveSibling(link.group(2));
        if (!Files.exists(target)) {
            return false;
        }
        String anchor = link.group(3);
        if (anchor != null) {
            return hasHeading(target, anchor);
        }
        var method = METHOD_LABEL.matcher(link.group(1));
        return !(target.toString().endsWith(".java") && method.matches())
                || Files.readString(target).contains(" " + method.group(1) + "(");
    }

    private static boolean hasHeading(Path page, String anchor) throws IOException {
        return HEADING.matcher(withoutCode(Files.readString(page)))
                .results()
                .anyMatch(heading -> anchorOf(heading.group(1)).equals(anchor));
    }

    /** Returns the anchor that GitHub generates for a heading. */
    private static String anchorOf(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }

    private static String withoutCode(String markdown) {
        return CODE_BLOCK.matcher(markdown).replaceAll("");
    }
}
