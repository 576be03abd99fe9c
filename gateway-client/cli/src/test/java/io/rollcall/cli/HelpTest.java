package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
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
                        "  register ",
                        "Inspect",
                        "  watch ",
                        "Administer",
                        "  token ",
                        "Set up",
                        "  completion ");
    }

    @Test
    void aUsageError_pointsToTheIntendedCommand() {
        assertThat(usageError("nodes", "alpha")).contains("run 'rollcall node list NAMESPACE'");
        assertThat(usageError("node", "list", "--credentials", "node")).contains("run 'rollcall nodes'");
        assertThat(usageError("token")).contains("the commands are create, list, revoke");
        assertThat(usageError("nodes", "--jsno")).doesNotContain("node list");
    }

    @Test
    void theCommandThatEndsAWait_hasAllRequiredOptions() {
        for (String policy : List.of("once", "when-empty")) {
            String command = NodeWait.remedy(policy).replaceFirst(".*'rollcall ([^']*)'.*", "$1");

            assertThat(Main.commandLine().parseArgs(command.split(" ")).hasSubcommand())
                    .isTrue();
        }
    }

    @Test
    void anAdministratorWhoRunsAnOperatorsCommand_learnsHowToGetTheCredentials() {
        assertThat(usageError("remove", "1", "--admin", "admin.json")).contains("--operator NAME");
        assertThat(usageError("remove", "1", "--jsno")).doesNotContain("--operator");
    }

    private static String usageError(String... arguments) {
        StringWriter err = new StringWriter();
        CommandLine line = Main.commandLine()
                .setErr(new PrintWriter(err))
                .setParameterExceptionHandler(new ErrorHandler(arguments));
        assertThat(line.execute(arguments)).isEqualTo(ExitCode.USAGE);
        return err.toString();
    }

    private static Stream<CommandLine> subcommandsOf(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command), subcommandsOf(command)));
    }
}
