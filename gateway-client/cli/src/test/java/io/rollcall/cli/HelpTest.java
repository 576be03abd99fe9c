package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

@Tag("lint")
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
                        "  cluster ",
                        "Administer",
                        "  join-token ",
                        "Set up",
                        "  completion ");
    }

    @Test
    void theCommands_formOneTree_withoutAliases() {
        assertThat(Main.commandLine().getSubcommands().entrySet())
                .map(command -> (command.getKey() + " "
                                + String.join(
                                        "|", command.getValue().getSubcommands().keySet()))
                        .strip())
                .containsExactlyInAnyOrder(
                        "enroll",
                        "run",
                        "register",
                        "status",
                        "doctor",
                        "completion",
                        "volume client-files|recover|rejoin",
                        "node list|watch|evict|revoke|remove",
                        "cluster leader|report-leader|clear-leader|mute|unmute|reset",
                        "namespace create|apply|list|show|configure|rotate-ca|delete",
                        "team create|list|show|configure|delete",
                        "join-token create|list|revoke",
                        "api-token create|list|revoke",
                        "xds status|bootstrap|relay");
    }

    @ParameterizedTest
    @CsvSource({
        "join-token, 'the commands are create, list, revoke'",
        "node revoke 1 --credentials node, needs a NAMESPACE and admin.json",
        "cluster clear-leader --credentials=node, needs a NAMESPACE and admin.json",
        "cluster mute --for 1h --reason work --credentials=node, needs a NAMESPACE and admin.json",
        "node watch alpha, --reader NAME",
        "xds status --admin admin.json, --reader NAME",
        "cluster report-leader 1 --admin admin.json, needs --credentials",
        "node watch --jsno, '''--jsno'' (see --help)'"
    })
    void aUsageError_saysWhatTheCommandNeeds(String command, String hint) {
        assertThat(usageError(command.split(" "))).contains(hint);
    }

    @Test
    void everyDuration_needsAUnit() {
        List<OptionSpec> durations = subcommandsOf(Main.commandLine())
                .flatMap(command -> command.getCommandSpec().options().stream())
                .filter(option -> option.longestName().matches(".*(timeout|interval|lifetime|days|seconds)"))
                .toList();

        assertThat(durations).hasSizeGreaterThan(15).allSatisfy(option -> {
            String command = option.command().qualifiedName().replace("rollcall ", "");
            assertThat(option.paramLabel()).isEqualTo("DURATION");
            assertThat(usageError((command + " " + option.longestName() + "=30").split(" ")))
                    .contains("expected a duration such as");
        });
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
