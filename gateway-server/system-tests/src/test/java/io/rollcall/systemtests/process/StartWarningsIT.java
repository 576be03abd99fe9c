package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.app.SlowStartGateway;
import io.rollcall.server.testing.Checkout;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the gateway warns at startup about problems in its environment, such as an ignored SIGHUP signal, a low
 * open file limit, or a private key that other users can read.
 */
@Tag("e2e")
class StartWarningsIT {

    @TempDir
    private Path dir;

    private static String printed(ChildProcess process) {
        return String.join("\n", process.lines());
    }

    /**
     * Returns a JVM configuration that runs a test gateway. That gateway logs its startup warnings, and then pauses
     * until the test creates {@link #resumeFile}.
     */
    private GatewayJvm pausingJvm() {
        return new GatewayJvm()
                .main(SlowStartGateway.class)
                .environment(Map.of(SlowStartGateway.RELEASE_FILE, resumeFile().toString()));
    }

    private Path resumeFile() {
        return dir.resolve("resume");
    }

    @Test
    @Tag("long")
    void sighupDuringStartup_isDeferred_andReloadsOnceTheGatewayRuns() throws Exception {
        GatewayBuilder builder = GatewayBuilder.in(dir).options("--audit-stdout=true");
        try (ChildProcess gateway = pausingJvm().run(builder.arguments())) {
            gateway.awaitLine(SlowStartGateway.WAITING);
            gateway.sendSighup();
            gateway.sendSighup();
            assertThat(printed(gateway)).doesNotContain("SIGHUP");
            Files.createFile(resumeFile());
            gateway.awaitLine("Gateway ready:");
            await().until(() -> printed(gateway).contains("Reloader SIGHUP: reloading all files"));
            // Only a reload writes this audit event; the first load does not.
            await().until(() -> printed(gateway).contains("\"type\":\"trust_policy\""));
            assertThat(gateway.terminate()).isZero();
        }
    }

    @Test
    void environmentProblems_areLoggedAtStartup_withInstructions() throws Exception {
        List<String> arguments =
                GatewayBuilder.in(dir).options("--max-connections", "1000").arguments();
        Path key = dir.resolve("certs/gateway/key.pem");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        List<String> wrapper = List.of(Tool.PRLIMIT.path(), "--nofile=700:700", "nohup");
        try (ChildProcess gateway = pausingJvm().wrappedIn(wrapper).run(arguments)) {
            gateway.awaitLine(SlowStartGateway.WAITING);
            assertThat(printed(gateway))
                    .contains(
                            "WARN  ServeCommand this process ignores SIGHUP, probably because it was started with nohup")
                    .contains("start the gateway with setsid or a supervisor")
                    .contains(
                            "this process is limited to 700 open files, but needs 1500 because max-connections is 1000")
                    .contains("raise the hard limit to 1500 (ulimit -Hn, LimitNOFILE), or lower max-connections to 200")
                    .contains("WARN  ServeCommand " + key + " is accessible to other users (rw-r--r--); run 'chmod o= "
                            + key);
        }
    }

    /**
     * Starts the gateway with the same JVM options as {@code scripts/run}. A low limit on open files must not cause a
     * warning, because the gateway lowers the default {@code max-connections} setting to fit that limit.
     */
    @Test
    @Tag("long")
    void defaultSettings_causeNoWarning_evenWithFewOpenFiles_butAnExposedKeyDoesOnReload() throws Exception {
        List<String> options = GatewayJvm.shippedOptions();
        options.add("-Xmx2g");
        GatewayJvm jvm = new GatewayJvm()
                .wrappedIn(List.of(Tool.PRLIMIT.path(), "--nofile=1024:1024"))
                .options(options)
                .classPath(GatewayJvm.CLASS_PATH + ":" + Checkout.classPath("gateway-server/xds", "rollcall-xds"));
        try (GatewayProcess gateway = GatewayBuilder.in(dir).startProcess(jvm)) {
            gateway.awaitReadiness(200);
            assertThat(gateway.log())
                    .noneMatch(line -> line.toUpperCase(Locale.ROOT).matches(".*\\bWARN(ING)?\\b.*"));
            Path key = gateway.certs().dir().resolve("gateway/key.pem");
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw----r--"));
            gateway.sendSighup();
            await().until(() -> printed(gateway.process())
                    .contains("WARN  CertificateReloader " + key + " is accessible to other users (rw----r--)"));
        }
    }
}
