package io.rollcall.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.output.ExitCode;
import io.rollcall.process.Build;
import io.rollcall.testing.BashCompletion;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class HelpTest {
    @Test
    @Tag("lint")
    void everySubcommand_hasExamplesThatCanBePasted_andOnlyTheMainHelpHasTheExitCodes() {
        assertThat(Main.commandLine().getUsageMessage()).containsSubsequence("Exit codes:", "invalid arguments");
        assertThat(subcommandsOf(Main.commandLine())).hasSizeGreaterThan(12).allSatisfy(command -> {
            String help =
                    command.setUsageHelpAutoWidth(false).setUsageHelpWidth(60).getUsageMessage();
            assertThat(help)
                    .containsSubsequence("Examples:", command.getCommandSpec().qualifiedName())
                    .doesNotContain("Exit codes:");
            assertThat(help.lines())
                    .containsSequence(command.getCommandSpec().usageMessage().footer());
        });
    }

    @Test
    @Tag("lint")
    void theCommands_areListedInGroups() {
        assertThat(Main.commandLine().getUsageMessage())
                .containsSubsequence(
                        "Run a node:",
                        "  register ",
                        "Inspect",
                        "  cluster ",
                        "Administer",
                        "  join-token ",
                        "Get help",
                        "  completion ");
    }

    @Test
    @Tag("lint")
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
                        "help",
                        "version",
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
        "join-token frobnicate, 'the commands are create, list, revoke'",
        "stauts alpha, 'unknown command ''stauts''; did you mean ''status''?'",
        "help stauts, did you mean 'status'?",
        "help node lst, did you mean 'list'?",
        "watch alpha, did you mean 'node watch'?",
        "--verison, did you mean '--version'?",
        "node revoke 1 --credentials node, needs a NAMESPACE and admin.json",
        "cluster clear-leader --credentials=node, needs a NAMESPACE and admin.json",
        "cluster mute --for 1h --reason work --credentials=node, needs a NAMESPACE and admin.json",
        "xds status --admin admin.json, --reader NAME",
        "cluster report-leader 1 --admin admin.json, needs --credentials",
        "node watch --jsno, did you mean '--json'? (see --help)"
    })
    void aUsageError_saysWhatTheCommandNeeds(String command, String hint) {
        assertThat(usageError(command.split(" "))).contains(hint);
    }

    @Test
    @Tag("lint")
    void everyDuration_needsAUnit() {
        List<OptionSpec> durations = subcommandsOf(Main.commandLine())
                .flatMap(command -> command.getCommandSpec().options().stream())
                .filter(option -> option.longestName().matches(".*(timeout|interval|lifetime|days|seconds)"))
                .toList();

        assertThat(durations).hasSizeGreaterThan(15).allSatisfy(option -> {
            String command = option.command().qualifiedName().replace("rollcall ", "");
            assertThat(option.paramLabel()).isEqualTo("DURATION");
            assertThat(usageError((command + " " + option.longestName() + "=30").split(" ")))
                    .contains("expected a duration", "add a unit");
        });
    }

    @Test
    @Tag("e2e")
    void everyCommand_showsTheSameHelp_howeverItIsRequested() {
        assertThat(List.of(output(""), output("help"))).containsOnly(output("--help"));
        assertThat(subcommandsOf(Main.commandLine())).allSatisfy(command -> {
            String name = nameOf(command);
            String help = output(name + " --help");
            assertThat(help).startsWith("Usage: rollcall " + name);
            assertThat(output("help " + name)).isEqualTo(help);
            if (!command.getSubcommands().isEmpty()) {
                assertThat(List.of(output(name), output(name + " help"))).containsOnly(help);
            }
        });
    }

    @Test
    @Tag("e2e")
    void everyGroup_suggestsItsMistypedCommands() {
        assertThat(subcommandsOf(Main.commandLine()))
                .allSatisfy(command -> assertThat(usageError((nameOf(command) + "x").split(" ")))
                        .contains("did you mean '" + command.getCommandName() + "'?"));
    }

    @Test
    void theVersion_isACommandAndAnOption() {
        assertThat(List.of(output("version"), output("--version"))).containsOnly("rollcall " + Build.current() + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "status, --check --wait --admin --json --credentials --target --cacert --help",
        "node list, --state --format --admin --credentials --server-name --help",
        "run, --address --credentials --token-file --help"
    })
    void help_listsTheCommonOptionsFirst(String command, String options) {
        assertThat(output("help " + command).lines().filter(line -> line.matches("  (-h,|   ) --.*")))
                .map(line -> line.substring(6).split("[ =]", 2)[0])
                .containsSubsequence(options.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "node list --state re, ready revoked",
        "api-token create ci --role o, operator",
        "namespace create alpha --bootstrap-policy w, when-empty",
        "namespace configure alpha --bootstrap-policy o, once",
        "help st, status"
    })
    void bash_completesFixedChoices(String typed, String expected, @TempDir Path dir) throws IOException {
        Path script = Files.writeString(dir.resolve("completion"), output("completion"));

        assertThat(BashCompletion.complete(script, "rollcall " + typed)).containsExactly(expected.split(" "));
    }

    @Test
    void anInternalError_namesItsRootCause() {
        Exception failure =
                new CompletionException("wrapped", new ExceptionInInitializerError(new IOException("no entropy")));
        StringWriter err = new StringWriter();
        CommandLine line = Main.commandLine("version").setErr(new PrintWriter(err));

        assertThat(new ErrorHandler().handleExecutionException(failure, line, line.parseArgs("version")))
                .isEqualTo(ExitCode.INTERNAL_ERROR);
        assertThat(err.toString())
                .hasLineCount(1)
                .containsSubsequence(
                        "internal error: ", "caused by java.io.IOException: no entropy at ", "HelpTest.java");
    }

    private static String nameOf(CommandLine command) {
        return command.getCommandSpec().qualifiedName().replace("rollcall ", "");
    }

    private static String output(String command) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = Main.run(
                new PrintWriter(out), new PrintWriter(err), command.isEmpty() ? new String[0] : command.split(" "));
        assertThat(err.toString()).isEmpty();
        assertThat(exitCode).isZero();
        return out.toString();
    }

    private static String usageError(String... arguments) {
        StringWriter err = new StringWriter();
        assertThat(Main.run(new PrintWriter(new StringWriter()), new PrintWriter(err), arguments))
                .isEqualTo(ExitCode.USAGE);
        return err.toString();
    }

    private static Stream<CommandLine> subcommandsOf(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(Stream.of(command), subcommandsOf(command)));
    }
}
