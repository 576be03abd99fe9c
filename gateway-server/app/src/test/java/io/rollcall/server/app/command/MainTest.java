package io.rollcall.server.app.command;

import static io.rollcall.server.app.command.CommandResult.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.process.Build;
import io.rollcall.server.base.config.Setting;
import io.rollcall.testing.BashCompletion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MainTest {
    @Test
    void unknownOptions_areReportedWithAHint_butWithoutTheirValues() {
        CommandResult result = run("serve", "--key", "a.pem", "--quota-reads=7", "--prot", "1", "stray");
        assertThat(result.exit()).isEqualTo(2);
        assertThat(result.err())
                .startsWith("The gateway cannot start:")
                .contains("--key: unknown option")
                .contains("--quota-reads: unknown option")
                .contains("--prot: unknown option; did you mean '--port'?")
                .contains("stray: unexpected argument")
                .doesNotContain("a.pem");
    }

    @Test
    void anArgumentThatStartsWithAnAtSign_isNotReadAsAFile(@TempDir Path directory) throws IOException {
        String argument = "@" + Files.writeString(directory.resolve("arguments"), "--port 1");

        assertThat(run("serve", argument).err()).contains(argument + ": unexpected argument");
    }

    @Test
    void dev_refusesAConfiguration_andIsNoOptionOfTheOtherCommands(@TempDir Path dir) {
        CommandResult both = run("serve", "--dev=" + dir.resolve("dev"), "--config=gateway.yaml");

        assertThat(both.exit()).isEqualTo(2);
        assertThat(both.err()).contains("omit either --dev or --config");
        assertThat(dir).isEmptyDirectory();
        assertThat(run("serve", "--dev", "").err()).contains("is empty");
        assertThat(run("check-config", "--dev").err()).contains("--dev: unknown option");
    }

    @Test
    void help_listsEverySettingWithItsDefault_groupedByTopic() {
        String help = run("serve", "--help").out().replaceAll("\\s+", " ");
        assertThat(help)
                .containsSubsequence(
                        " Listeners: --host=HOST", "--port=N", " Failure detection: --heartbeat-interval=DURATION");
        assertThat(Setting.all()).filteredOn(Setting::hasOption).allSatisfy(setting -> {
            String defaultValue = setting.defaultValue();
            boolean hasDefault = defaultValue != null && !defaultValue.isEmpty();

            assertThat(help)
                    .contains("--" + setting.name())
                    .contains(setting.help() + (hasDefault ? " Default: " + defaultValue + "." : ""));
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            --config gateway.yaml           | to start a gateway, run 'rollcall-gateway serve
            --config gateway.yaml serve     | the first argument must be a command
            bakup x                         | bakup: unknown command; did you mean 'backup'?
            start                           | start: unknown command; use 'serve' instead
            audit frobnicate                | The commands are verify, export. See 'rollcall-gateway audit --help'.
            help bakup                      | bakup: unknown command; did you mean 'backup'?
            help audit verfy                | did you mean 'verify'?
            help serve now                  | now: unexpected argument
            audit verfy                     | did you mean 'verify'?
            audit verify                    | rollcall-gateway audit verify: Missing required parameter: 'LOG'
            audit verify nowhere            | LOG: 'nowhere' (the path does not exist
            audit verify . --head 1:a       | 1:a is not a valid value for --head
            audit export . --since tuesday  | --since: tuesday (expected: a time like
            restore x                       | specify the store with --config FILE
            adopt-restore --confg x         | --confg: unknown option; did you mean '--config'?
            adopt-restore --config nowhere  | nowhere
            """)
    void invalidArguments_getAShortError(String arguments, String expected) {
        CommandResult result = run((Object[]) arguments.split(" "));

        assertThat(result.exit()).isEqualTo(2);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains(expected);
        assertThat(result.err().lines()).hasSizeLessThan(4);
    }

    @Test
    void withoutACommand_theHelpIsShown_butTheProgramItselfFails() {
        assertThat(List.of(run("audit"), run("audit", "help"))).containsOnly(run("audit", "--help"));

        CommandResult alone = run();
        assertThat(alone.out()).isEqualTo(run("--help").out());
        assertThat(alone.err()).contains("to start a gateway, run 'rollcall-gateway serve");
        assertThat(alone.exit()).isEqualTo(2);
    }

    @Test
    void theVersion_isACommandAndAnOption() {
        assertThat(run("version"))
                .isEqualTo(run("--version"))
                .isEqualTo(new CommandResult(0, "rollcall-gateway " + Build.current() + "\n", ""));
    }

    @Test
    void everyCommand_hasTheSectionsOfAManPage() {
        assertThat(withSubcommands(Main.commandLine())).hasSizeGreaterThan(10).allSatisfy(command -> {
            List<String> arguments = new ArrayList<>(
                    List.of(command.getCommandSpec().qualifiedName().split(" ")));
            arguments.add("--help");
            CommandResult help = run(arguments.subList(1, arguments.size()).toArray());

            assertThat(help.exit()).isZero();
            arguments.set(0, "help");
            assertThat(run(arguments.subList(0, arguments.size() - 1).toArray()))
                    .isEqualTo(help);
            assertThat(help.out())
                    .contains("Usage: " + command.getCommandSpec().qualifiedName(), "Exit codes:", "Examples:");
            assertThat(command.getCommandSpec().usageMessage().description()).isNotEmpty();
        });
    }

    private static List<CommandLine> withSubcommands(CommandLine command) {
        List<CommandLine> all = new ArrayList<>(List.of(command));
        command.getSubcommands().values().forEach(subcommand -> all.addAll(withSubcommands(subcommand)));
        return all;
    }

    @Test
    void otherCommands_acceptAllSettings_butListOnlyTheDataDirectory() {
        assertThat(run("adopt-restore", "--help").out())
                .contains("--config", "--data-dir=")
                .doesNotContain("--etcd-endpoints");
        assertThat(run("adopt-restore", "--node-timeout", "soon").err()).contains("node-timeout: ", "soon");
    }

    @Test
    void theCompletionScript_completesCommandsAndSettingsInBash(@TempDir Path directory) throws Exception {
        Path script = Files.writeString(
                directory.resolve("completion"), run("completion").out());

        assertThat(complete(script, "res")).containsExactly("restore", "reset-admin-password", "reset-admin-token");
        assertThat(complete(script, "audit v")).containsExactly("verify");
        assertThat(complete(script, "audit verify --hea")).containsExactly("--head");
        assertThat(complete(script, "serve --node-t")).containsExactly("--node-timeout");
        assertThat(complete(script, "serve --log-level w")).containsExactly("warn");
        assertThat(Setting.all())
                .filteredOn(setting -> setting.help().contains("One of:"))
                .hasSizeGreaterThan(5)
                .noneMatch(setting -> setting.choices().isEmpty());
        for (Setting<?> setting : Setting.all()) {
            if (setting.hasOption() && !setting.choices().isEmpty()) {
                assertThat(complete(script, "serve --" + setting.name() + " "))
                        .as(setting.name())
                        .isEqualTo(setting.choices());
            }
        }
    }

    private static List<String> complete(Path script, String typed) throws IOException {
        return BashCompletion.complete(script, "rollcall-gateway " + typed);
    }
}
