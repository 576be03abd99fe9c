package io.rollcall.server.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.docs.SourceFiles.SourceFile;
import io.rollcall.server.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Fails if the source code or documentation uses a banned word in place of the standard technical term. CONTRIBUTING.md
 * explains the writing style.
 */
class TerminologyTest {
    private static final String WORD_LIST = "gateway-server/core/src/test/resources/replaced-words.tsv";
    private static final Pattern CONSTANT_PREFIX = Pattern.compile("\\b(MOST|LONGEST|LARGEST|LEAST|SHORTEST)_[A-Z]");

    /**
     * The files in which a banned word is allowed inside double quotes. These files define or test storage formats,
     * whose JSON keys cannot be renamed.
     */
    private static final Set<String> STORAGE_FORMATS = Set.of("Row.java", "Reachability.java", "StoredFormatTest.java");

    private static final Pattern QUOTED_WORD = Pattern.compile("\"[a-z]+\\\\?\"");

    /**
     * The rules for banned phrases, keyed by the first word of the phrase. Each phrase has a leading and a trailing
     * space, so that it matches only whole words in the output of {@link #words}.
     */
    private final Map<String, List<Rule>> rules = new HashMap<>();

    private record Rule(String phrase, String replacement) {}

    TerminologyTest() throws IOException {
        for (String line : Files.readAllLines(Checkout.path(WORD_LIST))) {
            if (!line.startsWith("#")) {
                String[] columns = line.split("\t", 2);
                for (String phrase : columns[0].split(", ", -1)) {
                    rules.computeIfAbsent(phrase.split(" ", 2)[0], word -> new ArrayList<>())
                            .add(new Rule(" " + phrase + " ", columns[1]));
                }
            }
        }
    }

    @Test
    void sourcesAndDocumentation_useStandardTerms() throws IOException {
        List<SourceFile> files = SourceFiles.all();
        assertThat(files).extracting(SourceFile::name).contains("README.md", "scripts/run", "docs/concepts.md");
        List<String> problems = new ArrayList<>();
        for (SourceFile file : files) {
            // The changelog is exempt, because it lists the old names next to the new ones.
            if (!file.name().equals("CHANGELOG.md")) {
                problems.addAll(check(file));
            }
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void replacedPhrase_isFoundInProseAndIdentifiers_butNotAcrossPunctuation() {
        // The banned phrase is split across two string literals, so that the terminology check does not flag this file.
        for (String line : List.of("is in " + "force.", "keysIn" + "Force()", "KEYS_IN_" + "FORCE")) {
            assertThat(check(new SourceFile("A.java", line))).as(line).hasSize(1);
        }
        assertThat(check(new SourceFile("A.java", "logs in, force it"))).isEmpty();
    }

    private List<String> check(SourceFile file) {
        boolean isStorageFormat =
                STORAGE_FORMATS.contains(file.path().getFileName().toString());
        List<String> problems = new ArrayList<>();
        int number = 0;
        for (String line : file.text().lines().toList()) {
            number++;
            String words = words(isStorageFormat ? QUOTED_WORD.matcher(line).replaceAll("") : line);
            for (String word : words.split(" ", -1)) {
                for (Rule rule : rules.getOrDefault(word, List.of())) {
                    if (words.contains(rule.phrase())) {
                        problems.add("%s:%d: replace \"%s\" with: %s"
                                .formatted(file.name(), number, rule.phrase().strip(), rule.replacement()));
                    }
                }
            }
            if (line.contains("ST_") && CONSTANT_PREFIX.matcher(line).find()) {
                problems.add("%s:%d: name a limit MAX_ or MIN_".formatted(file.name(), number));
            }
        }
        return problems;
    }

    /**
     * Converts a line to lowercase words with a space before and after each word. Identifiers are split at underscores
     * and camel-case boundaries. Each punctuation character becomes a separate word, so that a phrase does not match
     * across punctuation.
     */
    private static String words(String line) {
        StringBuilder words = new StringBuilder(" ");
        char previous = ' ';
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i) == '_' ? ' ' : line.charAt(i);
            char next = i + 1 < line.length() ? line.charAt(i + 1) : ' ';
            boolean isHump =
                    Character.isUpperCase(c) && (Character.isLowerCase(previous) || Character.isLowerCase(next));
            boolean continuesWord = Character.isLetter(previous) && Character.isLetter(c) && !isHump;
            if (!continuesWord && previous != ' ') {
                words.append(' ');
            }
            if (c != ' ') {
                words.append(Character.toLowerCase(c));
            }
            previous = c;
        }
        return words.append(' ').toString();
    }
}
