package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the scripts that run the two programs from a checkout. */
@Tag("e2e")
class CheckoutLaunchersIT {
    @ParameterizedTest
    @ValueSource(strings = {"rollcall", "rollcall-gateway"})
    void aScript_worksThroughSymbolicLinks_fromAnotherDirectory(String program, @TempDir Path dir) throws Exception {
        Path absolute = Files.createSymbolicLink(dir.resolve("absolute"), Checkout.path("scripts/" + program));
        Files.createSymbolicLink(Files.createDirectory(dir.resolve("my bin")).resolve("link"), Path.of("../absolute"));

        try (ChildProcess script = ChildProcess.command(
                List.of("sh", "-c", "cd \"$0\" && exec 'my bin/link' --version", dir.toString()),
                Map.of("ROLLCALL_SKIP_BUILD", "true"))) {
            assertThat(script.exitCode()).as("%s", script.lines()).isZero();
            assertThat(script.lines()).anyMatch(line -> line.matches(program + " \\d+\\.\\d+\\..*"));
        }
        Files.delete(absolute); // JUnit warns about links that point outside the temporary directory.
        Files.delete(dir.resolve("my bin/link"));
    }
}
