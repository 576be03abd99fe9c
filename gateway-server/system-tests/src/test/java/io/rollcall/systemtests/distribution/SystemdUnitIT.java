package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Tool;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rates the sandbox of the systemd unit. {@link DebianPackageIT} verifies and runs the installed unit. */
@Tag("lint")
class SystemdUnitIT {
    @Test
    void theExposureLevel_isAtMostOnePointFive() throws Exception {
        // The command fails if the level, in tenths, exceeds the threshold.
        List<String> report = ShellCommand.lines(
                Distribution.MODULE,
                "\"$1\" security --offline=true --threshold=15 debian/rollcall-gateway.service",
                Tool.SYSTEMD_ANALYZE.path());

        assertThat(report).anyMatch(line -> line.contains("Overall exposure level"));
    }
}
