package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.app.command.Main;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the documented memory sizes with three namespaces, the default quotas and the shipped JVM options. */
@Tag("e2e")
class MemorySizeIT {
    @TempDir
    private Path dir;

    /** Starts the JVM directly, because the harness would set the heap size and the garbage collector. */
    private ChildProcess run(String jvmOptions, String subcommand) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Checkout.path("gateway-server/app/jvm.options"),
                "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(jvmOptions.split(" ")));
        command.addAll(List.of("-cp", GatewayJvm.CLASS_PATH, Main.class.getName(), subcommand));
        command.addAll(GatewayBuilder.in(dir)
                .nodes(List.of(NodeRange.parse("alpha:1-1"), NodeRange.parse("beta:1-1"), NodeRange.parse("gamma:1-1")))
                .arguments());
        return ChildProcess.command(command, Map.of());
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(
            strings = {
                "-XX:MaxRAM=1g -XX:+UseSerialGC",
                "-XX:MaxRAM=3g -XX:+UseG1GC",
                "-XX:MaxRAM=64g -Xmx2g -XX:+UseSerialGC"
            })
    void theDocumentedSize_causesNoWarning(String jvmOptions) throws Exception {
        try (ChildProcess gateway = run(jvmOptions, "serve")) {
            gateway.awaitLine("Gateway ready:");
            assertThat(gateway.lines())
                    .anyMatch(line -> line.contains("gamma: loaded"))
                    .noneMatch(line -> line.contains("WARN"));
        }
    }

    @Test
    void inAContainer_networkBuffersFitBesideTheHeap() throws Exception {
        try (ChildProcess gateway = run("-XX:MaxRAM=3g", "serve")) {
            gateway.awaitLine("Gateway ready:");
            String jcmd =
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            try (ChildProcess properties = ChildProcess.command(
                    List.of(jcmd, Long.toString(gateway.pid()), "VM.system_properties"), Map.of())) {
                String limit = properties.awaitLine("io.netty.maxDirectMemory=").split("=", 2)[1];
                assertThat(Long.parseLong(limit) >> 20).as("MiB").isBetween(240L, 800L);
            }
        }
    }

    @Test
    void aHeapThatFillsItsContainer_causesAWarning() throws Exception {
        try (ChildProcess check = run("-XX:MaxRAM=2g -Xmx2g", "check-config")) {
            assertThat(check.exitCode()).isZero();
            assertThat(String.join("\n", check.lines()))
                    .contains("the heap of 2048 MiB leaves too little", "lower -Xmx")
                    .endsWith("The configuration is valid, with 1 warning.");
        }
    }
}
