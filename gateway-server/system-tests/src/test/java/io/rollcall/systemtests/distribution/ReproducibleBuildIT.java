package io.rollcall.systemtests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the release a second time, and compares the checksums with those of the build in {@code target/dist}. */
@Tag("long")
@Tag("alone")
class ReproducibleBuildIT {
    /**
     * The copy of the sources has another version throughout. The checksums therefore match only if {@code --version}
     * replaces every occurrence that reaches a release file. The copy has no Git directory, so it names its commit as the
     * output of {@code git archive} does.
     */
    private static final String BUILD = """
            umask 077
            mkdir 'other checkout' && cd 'other checkout'
            (cd "$1" && git ls-files -z --cached --others --exclude-standard | tar -cf - --null -T -) |
              tar -xmf - --no-same-permissions
            git -C "$1" describe --always --dirty --abbrev=40 --exclude='*' >.mvn/commit
            grep -rlZF -- "$2" . | xargs -0 sed -i "s/$2/9.9.9/"
            export TZ=Pacific/Chatham LC_ALL=C JAVA_TOOL_OPTIONS='-Duser.language=de -Duser.country=DE'
            exec scripts/package --version "$2"
            """;

    @Test
    void anotherDirectoryUmaskTimeZoneAndLocale_giveTheSameFiles(@TempDir Path dir) throws Exception {
        Path first = Distribution.released("SHA256SUMS");

        try (ChildProcess build = ShellCommand.start(dir, BUILD, Checkout.path(""), Distribution.VERSION)) {
            Awaitility.await().atMost(Duration.ofMinutes(25)).until(() -> !build.isAlive());
            assertThat(build.exitCode()).as("%s", build.lines()).isZero();
        }

        assertThat(Files.readAllLines(dir.resolve("other checkout/target/dist/SHA256SUMS")))
                .containsExactlyElementsOf(Files.readAllLines(first));
    }
}
