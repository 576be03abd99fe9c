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
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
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
    void killingTheSuggestedGateway_movesItsNamespaces_evenAfterRebalancing_andKillingTheDemoLeavesNothing(
            @TempDir Path dir) throws Exception {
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

            // The gateways' IDs are random, so either may own the namespaces once each has its share of the slots.
            await("the end of rebalancing")
                    .atMost(Duration.ofMinutes(2))
                    .during(Duration.ofSeconds(5))
                    .until(stable(() -> script.lines().stream()
                            .filter(line -> line.matches("gateway-2 \\| .* owns \\d+ of 64 slots"))
                            .count()));
            List<String> lines = List.copyOf(script.lines());
            List<String> advice = lines.subList(lastAdviceIn(lines), lastAdviceIn(lines) + 2);
            String killed = advice.get(1).replaceFirst("That stops (.*), and .*", "$1");
            String survivor = killed.equals("gateway-1") ? "gateway-2" : "gateway-1";
            AuditLines log = new AuditLines(onlyFileIn(temporary).resolve(survivor));
            int opened = log.of("namespace-opened").size();

            ProcessHandle.of(Long.parseLong(advice.get(0).substring(FAILOVER.length())))
                    .orElseThrow()
                    .destroyForcibly();

            assertThat(script.awaitLine("==> " + survivor + " took over"))
                    .matches(".* all namespaces \\d+\\.\\d\\d s after " + killed + " exited");
            await().untilAsserted(() -> assertThat(log.of("namespace-opened")).hasSizeGreaterThan(opened));

            List<ProcessHandle> started =
                    ProcessHandle.of(script.pid()).orElseThrow().descendants().toList();
            script.kill();
            await().until(() -> started.stream()
                    .noneMatch(process ->
                            process.isAlive() && process.info().command().isPresent()));
            assertThat(temporary).isEmptyDirectory();
        } finally {
            script.terminateIfAlive();
        }
    }

    private static Path onlyFileIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.collect(MoreCollectors.onlyElement());
        }
    }

    /** Returns a condition that holds whenever the count is positive, and the same as at the previous check. */
    private static Callable<Boolean> stable(LongSupplier count) {
        AtomicLong previous = new AtomicLong();
        return () -> previous.getAndSet(count.getAsLong()) == previous.get() && previous.get() > 0;
    }

    private static int lastAdviceIn(List<String> lines) {
        return lines.lastIndexOf(lines.stream()
                .filter(line -> line.startsWith(FAILOVER))
                .toList()
                .getLast());
    }
}
