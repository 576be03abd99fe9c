package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rates the sandbox of the systemd units. {@link DebianPackageIT} and {@link BackupTimerIT} run the installed units. */
@Tag("lint")
class SystemdUnitIT {
    @ParameterizedTest
    @ValueSource(strings = {"rollcall-gateway", "rollcall-backup"})
    void theExposureLevel_isAtMostOnePointFive(String unit) throws Exception {
        // The command fails if the level, in tenths, exceeds the threshold.
        List<String> report = ShellCommand.lines(
                Distribution.MODULE,
                "\"$1\" security --offline=true --threshold=15 debian/" + unit + ".service",
                Tool.SYSTEMD_ANALYZE.path());

        assertThat(report).anyMatch(line -> line.contains("Overall exposure level"));
    }

    @Test
    void theBackup_hasTheSandboxOfTheGateway() throws IOException {
        assertThat(sandboxOf("rollcall-backup"))
                .contains("ProtectSystem=strict")
                .isEqualTo(sandboxOf("rollcall-gateway"));
    }

    private static List<String> sandboxOf(String unit) throws IOException {
        return Files.readAllLines(Distribution.MODULE.resolve("debian/" + unit + ".service")).stream()
                .dropWhile(line -> !line.startsWith("StateDirectory="))
                .takeWhile(line -> !line.equals("[Install]"))
                .filter(line -> line.matches("\\w+=.*"))
                .toList();
    }
}
