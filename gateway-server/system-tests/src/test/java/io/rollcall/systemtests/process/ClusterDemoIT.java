package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.MoreCollectors;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code scripts/run --cluster}, and follows its advice on causing a failover. */
@Tag("long")
@Tag("alone")
class ClusterDemoIT {
    private static final String FAILOVER = "To cause a failover, run: kill -9 ";

    @Test
    void killingTheSuggestedGateway_movesBothNamespacesToTheOpenConsole_evenAfterRebalancing(@TempDir Path dir)
            throws Exception {
        String path = Path.of(Tool.ETCD.path()).getParent() + ":" + System.getenv("PATH");
        Path temporary = Files.createDirectory(dir.resolve("tmp"));
        String command = "cd \"$1\" && exec \"$2\" --cluster --log-level info --port 0 --console-port 0";
        ChildProcess script = ChildProcess.command(
                List.of(
                        "bash",
                        "-c",
                        command,
                        "bash",
                        dir.toString(),
                        Checkout.path("scripts/run").toString()),
                Map.of("ROLLCALL_SKIP_BUILD", "true", "PATH", path, "TMPDIR", temporary.toString()));
        try {
            await().atMost(Duration.ofMinutes(3))
                    .until(() ->
                            !script.isAlive() || script.lines().stream().anyMatch(line -> line.startsWith(FAILOVER)));
            String console = script.awaitLine("  Console   ").substring("  Console   ".length());
            assertThat(script.awaitLine("gateway-2 | Gateway ready")).endsWith(console);
            AuditLines survivor = new AuditLines(onlyFileIn(temporary).resolve("gateway-2"));

            await("the end of rebalancing")
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> script.lines().stream()
                            .anyMatch(line -> line.matches("gateway-2 \\| .* owns 26 of 64 slots")));
            assertThat(survivor.of("namespace-opened")).isEmpty();

            long pid = Long.parseLong(
                    script.awaitLine(FAILOVER).substring(FAILOVER.length()).split(" ", 2)[0]);
            ProcessHandle.of(pid).orElseThrow().destroyForcibly();

            assertThat(script.awaitLine("==> gateway-2 took over"))
                    .matches(".* all namespaces \\d+[.,]\\d\\d s after gateway-1 exited");
            await().untilAsserted(
                            () -> assertThat(survivor.of("namespace-opened")).hasSize(2));
        } finally {
            script.terminateIfAlive(); // SIGKILL would leave etcd and the gateways running.
        }
    }

    private static Path onlyFileIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.collect(MoreCollectors.onlyElement());
        }
    }
}
