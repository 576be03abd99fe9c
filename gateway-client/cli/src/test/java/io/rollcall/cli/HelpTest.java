package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class HelpTest {
    @Test
    void everySubcommand_hasTheSectionsOfAManPage() {
        assertThat(subcommandsOf(Main.commandLine())).hasSizeGreaterThan(12).allSatisfy(command -> assertThat(
                        command.getUsageMessage())
                .containsSubsequence(
                        "Exit codes:",
                        "invalid arguments",
                        "Examples:",
                        command.getCommandSpec().qualifiedName()));
    }

    @Test
    void theCommands_areListedInGroups() {
        assertThat(Main.commandLine().getUsageMessage())
                .containsSubsequence(
                        "Run a node:",
                        "  join ",
                        "Inspect",
                        "  watch ",
                        "Administer",
                        "  token ",
                        "Set up",
                        "  completion ");
    }

    private static Stream<CommandLine> subcommandsOf(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command), subcommandsOf(command)));
    }
}
