package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Checks the man pages and the completion scripts of a release against the programs' own help. */
@Tag("long")
class CommandDocumentationIT {
    @TempDir
    private static Path dir;

    @BeforeAll
    static void unpackArchive() throws Exception {
        ShellCommand.lines(
                dir, "tar --strip-components 1 -xzf \"$1\"", Distribution.released("rollcall-VERSION.tar.gz"));
    }

    static Stream<String> pages() {
        return commands().map(command -> command.qualifiedName("-"));
    }

    private static Stream<CommandSpec> commands() {
        return Stream.of(io.rollcall.server.app.command.Main.commandLine(), io.rollcall.cli.Main.commandLine())
                .flatMap(CommandDocumentationIT::withSubcommands);
    }

    private static Stream<CommandSpec> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().flatMap(CommandDocumentationIT::withSubcommands));
    }

    /** Removes the differences that typesetting may introduce: white space and the shape of apostrophes. */
    private static String normalize(String text) {
        return text.replace("%n", "").replaceAll("\\s", "").replace('\u2019', '\'');
    }

    @ParameterizedTest
    @MethodSource("pages")
    void aManPage_rendersWithoutWarnings_andPreservesTheHelpText(String name) throws Exception {
        CommandSpec command = commands()
                .filter(candidate -> candidate.qualifiedName("-").equals(name))
                .findFirst()
                .orElseThrow();

        // Without hyphenation and with very long lines, words and option names are never split.
        String man = "LC_ALL=C.UTF-8 MANWIDTH=5000 \"$1\" --warnings --nh --nj -M \"$PWD/share/man\" \"$2\"";
        assertThat(ShellCommand.lines(dir, man + " >page", Tool.MAN.path(), name))
                .isEmpty();
        String page = normalize(Files.readString(dir.resolve("page")));

        assertThat(page).contains(Distribution.VERSION).as("unrendered markup").doesNotContain("*-", "=_");
        for (String line : command.usageMessage().description()) {
            assertThat(page).contains(normalize(line));
        }
        for (String line : command.usageMessage().footer()) {
            assertThat(page).contains(normalize(line));
        }
        for (OptionSpec option : command.options()) {
            if (!option.hidden()) {
                assertThat(page).contains(option.longestName(), normalize(String.join(" ", option.description())));
            }
        }
        for (String subcommand : command.subcommands().keySet()) {
            assertThat(page).contains(name + "-" + subcommand + "(1)");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "rollcall cluster clear-l, clear-leader",
        "rollcall node list --targ, --target",
        "rollcall-gateway audit ver, verify",
        "rollcall-gateway serve --data-d, --data-dir"
    })
    void bash_completesCommandsAndOptions(String typed, String completion) throws Exception {
        List<String> proposed = ShellCommand.lines(dir, """
                set +eu
                compopt() { :; } # The builtin works only in an interactive shell.
                COMP_LINE=$1 COMP_WORDS=($1)
                COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                source "share/bash-completion/completions/${COMP_WORDS[0]}"
                "$(complete -p "${COMP_WORDS[0]}" | sed 's/.* -F \\([^ ]*\\).*/\\1/')"
                printf '%s\\n' "${COMPREPLY[@]}"
                """, typed);

        assertThat(proposed).containsExactly(completion);
    }
}
