package io.rollcall.systemtests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.SourceFiles;
import io.rollcall.server.testing.SourceFiles.SourceFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/**
 * Parses every command that the manual, the console, a message or a script names, with the parser of its program. The
 * test reads the source files, so it also covers the messages that no other test provokes.
 */
@Tag("lint")
class MentionedCommandsIT {

    /** Stands for a value that the text does not contain, such as that of a variable. */
    private static final String VALUE = "VALUE";

    private static final Pattern PROGRAM = Pattern.compile("(?<![\\w.-])(rollcall(?:-gateway)?) +(?=[a-z]|--)");

    /** The text before the word "rollcall" where it names a user, a directory, a package or a Kubernetes object. */
    private static final Pattern OTHER_MEANING = Pattern.compile(
            "(?s).*( (-[nugo]|--ingroup|--rdzv-backend) |/(etc|lib|node)/|\\b(from|the|as|namespace|install|upgrade|grant-\\w+|add|configmap) )");

    private static final Pattern WORD = Pattern.compile("\\G *((?:'[^'\\n]*'|\"[^\"\\n]*\"|[^\\s'\"|&;<>#()\\[])+)");

    /**
     * The sources of text that the console shows: its pages, and the refusals and issues that they quote. PasswordReset
     * is excluded, because only a command prints its errors.
     */
    private static final Pattern CONSOLE_TEXTS = Pattern.compile(
            "admin-ui/src/main/(java|jte)/(?!.*PasswordReset).*|.*/src/main/.*/(tenant/enroll|registry/health)/.*");

    /** Comments and log statements. */
    private static final Pattern NOT_SHOWN =
            Pattern.compile("(?s)/\\*\\*.*?\\*/|\\s// [^\\n]*|\\b(log|log\\.warn|log\\.info)\\(.*?\\);");

    private static final Pattern LOG_ADVICE =
            Pattern.compile("(?i)\\b(its|gateway|gateway's|node's|client's|provider's) logs?\\b");

    private final Map<String, CommandLine> programs = Map.of(
            "rollcall", io.rollcall.cli.Main.commandLine(),
            "rollcall-gateway", io.rollcall.server.app.command.Main.commandLine());

    @Test
    void everyMentionedCommand_exists_andHasItsOptions() throws IOException {
        List<String> problems = new ArrayList<>();
        Set<String> fileTypes = new HashSet<>();
        for (SourceFile file : SourceFiles.all()) {
            if (!file.name().matches(".*/(src/test|tests)/.*")) {
                for (List<String> command : commandsIn(file)) {
                    fileTypes.add(file.name().replaceFirst(".*[./]", ""));
                    problemOf(command)
                            .ifPresent(problem -> problems.add(file.name() + ": " + command + ": " + problem));
                }
            }
        }

        assertThat(fileTypes).contains("md", "java", "jte", "py", "yaml", "service", "run");
        assertThat(problems).isEmpty();
    }

    /**
     * A user of the console has no manual at hand, so each command in its advice must be complete. The console shows no
     * logs, so its advice must not refer to one without saying where it is.
     */
    @Test
    void theConsole_advisesOnlyCompleteCommands_andPromisesNoLog() throws IOException {
        List<String> problems = new ArrayList<>();
        for (SourceFile source : SourceFiles.all()) {
            boolean raisesAlarms = source.name().matches(".*/core/src/main/.*")
                    && source.text().contains("alarms.raise");
            if (raisesAlarms || CONSOLE_TEXTS.matcher(source.name()).matches()) {
                SourceFile file = new SourceFile(
                        source.name(), NOT_SHOWN.matcher(source.text()).replaceAll(""));
                commandsIn(file).stream()
                        .filter(command -> !isComplete(command))
                        .forEach(command -> problems.add(file.name() + ": " + command));
                LOG_ADVICE
                        .matcher(asShown(file))
                        .results()
                        .forEach(advice -> problems.add(file.name() + ": " + advice.group()));
            }
        }

        assertThat(problems).isEmpty();
    }

    private boolean isComplete(List<String> words) {
        if (words.equals(List.of("rollcall", "run")) || words.contains("--help")) {
            return true; // The former is the name of the supervisor.
        }
        CommandLine command = programs.get(words.getFirst());
        for (String word : words) {
            command = command.getSubcommands().getOrDefault(word, command);
        }
        command.getCommandSpec().parser().collectErrors(true);
        programs.get(words.getFirst()).parseArgs(words.stream().skip(1).toArray(String[]::new));
        // The parser does not require this option, because a variable can replace it.
        boolean needsCredentials = Set.of("doctor", "register").contains(command.getCommandName());
        return command.getParseResult().errors().stream().noneMatch(MissingParameterException.class::isInstance)
                && (!needsCredentials || words.contains("--credentials"));
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of("a.md", "Run `rollcall nodes`.", "nodes"),
                Arguments.of("a.md", "Run `rollcall node\nforget alpha 1`.", "forget"),
                Arguments.of("a.md", "```sh\nrollcall status \\\n  --timeout 10\n```", "expected a duration"),
                Arguments.of("a.md", "Run `rollcall cluster reset alpha --force`.", "--reason"),
                Arguments.of("a.md", "Run `rollcall-gateway bakup FILE`.", "bakup"),
                Arguments.of("A.java", "\"run 'rollcall\"\n + \" token create'\"", "token"),
                Arguments.of("A.java", "\"run 'rollcall namespace delete \" + name() + \" --confirm'\"", "--confirm"),
                Arguments.of("a.py", "\"run 'rollcall node \"\n f\"drop {name}'\"", "drop"),
                Arguments.of("a.jte", "<code>rollcall xds status ${model.name()}</code>", VALUE));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistake_isFound(String file, String text, String expected) {
        assertThat(commandsIn(new SourceFile(file, text)))
                .singleElement()
                .satisfies(
                        command -> assertThat(problemOf(command).orElseThrow()).contains(expected));
    }

    private static List<List<String>> commandsIn(SourceFile file) {
        if (!file.text().matches("(?s).*\\brollcall(-gateway)?[ \"\\n].*")) {
            return List.of();
        }
        String text = asShown(file);
        List<List<String>> commands = new ArrayList<>();
        for (MatchResult program : PROGRAM.matcher(text).results().toList()) {
            String before = text.substring(text.lastIndexOf('\n', program.start()) + 1, program.start());
            if (!OTHER_MEANING.matcher(before).matches()) {
                String command = text.substring(program.start()).split(endOfCommand(file, before), 2)[0];
                commands.add(WORD.matcher(command)
                        .results()
                        .map(word -> word.group(1).replaceAll("['\"]", ""))
                        .toList());
            }
        }
        return commands;
    }

    /** Joins string literals and continued lines, and replaces expressions with a placeholder. */
    private static String asShown(SourceFile file) {
        String text = file.text();
        if (file.name().matches(".*\\.(java|jte)")) {
            String expression = "(?:[\\w.]|\\((?:[^()]|\\([^()]*\\))*+\\))++";
            text = text.replaceAll("\\n\\s*\\* ", " ")
                    .replaceAll("\\\\\\\\\",\\s*\"|\\\\\\\\\\\\n", "")
                    .replaceAll("\"\\s*\\+\\s*" + expression + "\\s*\\+\\s*\"", VALUE)
                    .replaceAll("\"\\s*\\+\\s*\"", "")
                    .replaceAll("\"\\s*\\+", VALUE + "\"")
                    .replace("\\n", "\n");
        } else if (file.name().endsWith(".py")) {
            text = text.replaceAll("\"\\n\\s*f?\"", "");
        } else if (file.name().endsWith(".md")) {
            text = text.replaceAll("(`rollcall[^`\\n]*)\\n([^`\\n]*`)", "$1 $2");
        }
        // The audit commands check that their path exists while they parse it.
        return text.replaceAll(
                        "(gateway audit (?:verify|export)) (?:[\\w/.][\\w/.-]*|\\$\\{[^}]*}|\"\\$\\w+\")", "$1 .")
                .replace("%s--", "--")
                .replaceAll("\\\\+\\n", " ")
                .replaceAll("\\$\\{[^}]*}|\\{\\{[^}]*}}|\\{[\\w.]+}|%[sd]", VALUE);
    }

    private static String endOfCommand(SourceFile file, String before) {
        String closingQuote = before.endsWith("'") ? "'" : "";
        boolean isInString = before.endsWith("\"") || file.name().matches(".*\\.(java|jte|py)");
        return "[\\n`}" + closingQuote + (isInString ? "\"" : "") + "]| 2>";
    }

    /**
     * A command's name alone may omit required arguments, and so may a name with one option that the text discusses.
     */
    private Optional<String> problemOf(List<String> words) {
        CommandLine command = programs.get(words.getFirst());
        int next = 1;
        while (next < words.size() && command.getSubcommands().containsKey(words.get(next))) {
            command = command.getSubcommands().get(words.get(next++));
        }
        List<String> arguments = words.subList(next, words.size());
        boolean isPartial = arguments.isEmpty()
                || (arguments.size() == 1 && arguments.getFirst().startsWith("-"));
        command.getCommandSpec().parser().collectErrors(true);
        programs.get(words.getFirst()).parseArgs(words.stream().skip(1).toArray(String[]::new));
        List<Exception> errors = command.getParseResult().errors();
        return errors.stream()
                .filter(error -> !(isPartial && error instanceof MissingParameterException))
                .filter(error -> !(error instanceof ParameterException invalid && isPlaceholder(invalid.getValue())))
                .map(Exception::getMessage)
                .findFirst();
    }

    private static boolean isPlaceholder(String value) {
        return value != null && value.matches(".*(\\$|\\b[A-Z]+\\b).*");
    }
}
