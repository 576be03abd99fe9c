package io.rollcall.server.command;

import static io.rollcall.server.command.CommandResult.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainTest {
    @Test
    void unknownOptions_areReportedWithAHint_butWithoutTheirValues() {
        CommandResult result = run("serve", "--key", "a.pem", "--quota-reads=7", "--prot", "1", "stray");
        assertThat(result.exit()).isEqualTo(2);
        assertThat(result.err())
                .startsWith("The gateway cannot start:")
                .contains("--key: unknown option; it was renamed to '--tls-key'")
                .contains("--quota-reads: unknown option; it was renamed to '--quota-read-rate'")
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
    void help_listsEverySettingWithItsDefault_groupedByTopic() {
        String help = run("serve", "--help").out().replaceAll("\\s+", " ");
        assertThat(help)
                .containsSubsequence(
                        " Listeners: --host=HOST", "--port=N", " Failure detection: --heartbeat-interval=DURATION");
        assertThat(Setting.all()).allSatisfy(setting -> {
            String defaultValue = setting.defaultValue();
            boolean hasDefault = defaultValue != null && !defaultValue.isEmpty();

            assertThat(help)
                    .contains("--" + setting.name())
                    .contains(setting.help() + (hasDefault ? " Default: " + defaultValue + "." : ""));
        });
    }
}
