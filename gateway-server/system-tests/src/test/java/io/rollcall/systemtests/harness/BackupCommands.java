package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.app.command.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

/** Runs offline commands such as backup and restore in this JVM, checks their exit code, and returns their output. */
public final class BackupCommands {
    private BackupCommands() {}

    public static String run(int exitCode, GatewayBuilder gateway, String... command) {
        if (exitCode == 0 && command[0].equals("restore")) {
            // The namespaces must come from the backup.
            gateway.clusterConfig().ifPresent(config -> config.applyOnce(_ -> {}));
        }
        return run(exitCode, Stream.concat(Stream.of(command), gateway.arguments().stream()));
    }

    public static String run(int exitCode, Stream<String> arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int actual = Main.run(writer, writer, arguments.toArray(String[]::new));
        assertThat(actual).as(output.toString()).isEqualTo(exitCode);
        return output.toString();
    }
}
