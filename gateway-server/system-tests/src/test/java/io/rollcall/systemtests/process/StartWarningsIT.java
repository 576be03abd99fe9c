package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.HeldGateway;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * How the process was started shows at once, not when it is too late. Planted bugs: SIGHUP heard only by {@code
 * follow()} (the process was gone); the answer of the JVM, that SIGHUP is ignored, thrown away; no look at the limit;
 * none at the key's mode, at the start or when it is reloaded.
 */
class StartWarningsIT {

    @TempDir
    private Path dir;

    private static String printed(ChildProcess process) {
        return String.join("\n", process.lines());
    }

    /** Returns a JVM whose gateway logs its warnings, and then waits until {@link #goOn} exists. */
    private GatewayJvm heldJvm() {
        return new GatewayJvm().main(HeldGateway.class).environment(Map.of(HeldGateway.UNTIL, goOn().toString()));
    }

    private Path goOn() {
        return dir.resolve("go-on");
    }

    @Test
    void sighup_whileTheGatewayStarts_waits_andReloadsOnceItRuns() throws Exception {
        try (ChildProcess held = heldJvm().run(GatewayBuilder.in(dir).arguments())) {
            held.awaitLine(HeldGateway.HELD);
            held.hangUp();
            held.hangUp();
            assertThat(printed(held)).doesNotContain("SIGHUP");
            Files.createFile(goOn());
            held.awaitLine("Gateway ready:");
            await().until(() -> printed(held).contains("Reloader SIGHUP: reading all files again"));
            await().until(() -> printed(held)
                    .contains("alpha: the current trust bundle, revocation list and token keys are in force"));
            assertThat(held.terminate()).isZero();
        }
    }

    @Test
    void whatWillDoHarmLater_isSaidAtTheStart_withWhatToDo() throws Exception {
        List<String> arguments =
                GatewayBuilder.in(dir).options("--max-connections", "1000").arguments();
        Path key = dir.resolve("certs/gateway/key.pem");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        List<String> wrapper = List.of(Tool.PRLIMIT.path(), "--nofile=700:700", "nohup");
        try (ChildProcess held = heldJvm().wrappedIn(wrapper).run(arguments)) {
            held.awaitLine(HeldGateway.HELD);
            assertThat(printed(held))
                    .contains("WARN  Main SIGHUP is ignored in this process, as under nohup")
                    .contains("start it by setsid or a supervisor")
                    .contains("this process may open 700 files, and max-connections 1000 needs 1500")
                    .contains("raise the hard limit to 1500 (ulimit -Hn, LimitNOFILE), or lower max-connections to 200")
                    .contains("WARN  Main " + key + " is open to others than its owner (rw-r-----); run 'chmod go= "
                            + key);
        }
    }

    /** The JVM is the one of {@code scripts/run}. The default of max-connections adapts to the limit of open files. */
    @Test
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
            gateway.hangUp();
            await().until(() -> printed(gateway.process())
                    .contains("WARN  CertificateReload " + key + " is open to others than its owner (rw----r--)"));
        }
    }
}
