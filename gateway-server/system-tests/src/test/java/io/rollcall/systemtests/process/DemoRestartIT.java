package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code scripts/run --demo} repeatedly in the same directory, where it must leave no registry. */
@Tag("long")
@Tag("alone")
class DemoRestartIT {
    private final List<ProcessHandle> started = new ArrayList<>();

    @TempDir
    private Path dir;

    @Test
    void bothClustersWorkAgain_afterTheScriptWasStoppedOrKilled() throws Exception {
        ChildProcess first = runUntilBothClustersWork();
        assertThat(first.lines())
                .anyMatch(line -> line.startsWith("  export ROLLCALL_ADMIN="))
                .noneMatch(line -> line.contains("node-1") && line.contains("--credentials"));
        first.terminate();
        assertThat(first.lines()).noneMatch(line -> line.matches(".*( INFO | ERROR |Exception|audit log).*"));
        awaitExitOfAllProcesses();

        runUntilBothClustersWork().kill();
        awaitExitOfAllProcesses();

        runUntilBothClustersWork().terminate();
        assertThat(dir.resolve("dev-certs/gateway/data")).doesNotExist();
    }

    @Test
    void bothClustersKeepCounting_whileTheGatewayIsKilled_andItReturnsOnTheSamePorts() throws Exception {
        ChildProcess demo = runUntilBothClustersWork();
        String ready = demo.awaitLine("Gateway ready:");
        long pid = Long.parseLong(demo.awaitLine("To see that running").replaceFirst(".*kill -9 ", ""));

        ProcessHandle.of(demo.pid())
                .orElseThrow()
                .children()
                .filter(it -> it.pid() == pid)
                .forEach(ProcessHandle::destroyForcibly);

        demo.awaitText("the gateway is back");
        ProcessHandle.of(demo.pid()).orElseThrow().descendants().forEach(started::add);
        assertThat(demo.lines())
                .filteredOn(line -> line.startsWith("Gateway ready:"))
                .containsExactly(ready, ready);
        assertThat(demo.lines().stream()
                        .dropWhile(line -> !line.contains("both clusters keep running"))
                        .takeWhile(line -> !line.equals(ready)))
                .anyMatch(line -> line.contains("the replicated counter is"))
                .anyMatch(line -> line.contains("the view has"));
        assertThat(demo.terminate()).isZero();
        awaitExitOfAllProcesses();
    }

    @Test
    void theDemo_takesFreePorts_ifTheUsualOnesAreBusy() throws Exception {
        try (ServerSocket _ = new ServerSocket(8090, 1, InetAddress.getLoopbackAddress());
                ServerSocket _ = new ServerSocket(8443, 1, InetAddress.getLoopbackAddress())) {
            ChildProcess demo = runUntilBothClustersWork("");

            assertThat(demo.awaitLine("Gateway ready:"))
                    .doesNotContain(":8090,")
                    .doesNotEndWith(":8443");
            assertThat(demo.terminate()).isZero();
        }
    }

    @AfterEach
    void killRemainingProcesses() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    private ChildProcess runUntilBothClustersWork() throws IOException {
        return runUntilBothClustersWork("--port 0 --console-port 0");
    }

    private ChildProcess runUntilBothClustersWork(String options) throws IOException {
        String command = "cd \"$1\" && exec \"$2\" --demo " + options;
        ChildProcess script = ChildProcess.command(
                List.of(
                        "bash",
                        "-c",
                        command,
                        "bash",
                        dir.toString(),
                        Checkout.path("scripts/run").toString()),
                Map.of("ROLLCALL_SKIP_BUILD", "true"));
        ProcessHandle handle = ProcessHandle.of(script.pid()).orElseThrow();
        started.add(handle);
        try {
            await().atMost(Duration.ofMinutes(3))
                    .failFast("the script exited", () -> !script.isAlive())
                    .untilAsserted(() -> assertThat(script.lines())
                            .anyMatch(line -> line.matches("alpha/node-.: the replicated counter is \\d+ .*"))
                            .anyMatch(line -> line.matches("beta/node-.: the view has 3 members.*")));
        } finally {
            handle.descendants().forEach(started::add);
        }
        return script;
    }

    /** A process that has exited, but that no parent has reaped yet, has no command. */
    private void awaitExitOfAllProcesses() {
        await().untilAsserted(() -> assertThat(started)
                .noneMatch(
                        process -> process.isAlive() && process.info().command().isPresent()));
    }
}
