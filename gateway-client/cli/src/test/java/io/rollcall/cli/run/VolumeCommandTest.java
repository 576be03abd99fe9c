package io.rollcall.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.cli.Main;
import io.rollcall.cli.output.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VolumeCommandTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource({
        "recover, missing, No such file or directory",
        "rejoin, missing, No such file or directory",
        "rejoin, LONG, File name too long"
    })
    void anUnusableVolume_isReportedWithoutClassNames(String command, String path, String reason) {
        Path volume = dir.resolve(path.replace("LONG", "v".repeat(300)));

        assertThat(errorOf(command, volume, ExitCode.WRITE_FAILED))
                .isEqualTo("rollcall: cannot use the volume: " + volume + ": " + reason);
    }

    @Test
    void aRecoveryWithoutCredentials_namesTheOption() {
        assertThat(errorOf("recover", dir, ExitCode.USAGE)).contains("missing credentials", "pass --credentials DIR");
    }

    @Test
    void aRecovery_usesTheVolumesCredentialsByDefault() throws IOException {
        Path credentials = Files.createDirectory(dir.resolve("credentials"));

        assertThat(errorOf("recover", dir, ExitCode.CREDENTIALS)).contains(credentials.toString());
    }

    private static String errorOf(String command, Path volume, int exitCode) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output);
        assertThat(Main.run(writer, writer, "volume", command, volume.toString(), "--yes"))
                .as("%s", output)
                .isEqualTo(exitCode);
        return output.toString().strip();
    }
}
