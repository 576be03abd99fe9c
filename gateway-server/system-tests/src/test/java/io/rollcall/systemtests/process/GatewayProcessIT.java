package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.process.Build;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the gateway process's startup, configuration error messages and exit codes. */
@Tag("e2e")
class GatewayProcessIT {

    /**
     * The gateway extracts SQLite's native library (about 1 MB) to the temporary directory at every startup. The
     * gateway must delete the extracted file, or a crash loop would fill the disk.
     */
    @Test
    void theGateway_leavesNoTemporaryFiles_andExitsWithZeroOnSigterm(@TempDir Path dir) throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("tmp"));
        List<String> options = GatewayJvm.shippedOptions();
        options.add("-Djava.io.tmpdir=" + temporary);
        try (GatewayProcess gateway = GatewayBuilder.in(dir).startProcess(new GatewayJvm().options(options))) {
            gateway.awaitReadiness(200);
            assertThat(gateway.log()).anyMatch(line -> line.endsWith("starting version " + Build.current()));
            assertThat(temporary).isEmptyDirectory();
            assertThat(gateway.process().terminate()).isZero();
        }
    }

    @Test
    void allConfigurationErrors_areListedTogether_withSuggestions(@TempDir Path dir) throws Exception {
        Path file = dir.resolve("gateway.yaml");
        Files.writeString(file, """
                prot: 8090
                node-timeout: soon
                namespaces:
                  Alpha:
                    trust-bundel: ca.pem
                """);
        try (ChildProcess process = new GatewayJvm().run(List.of("--config", file.toString()))) {
            assertThat(process.exitCode()).isEqualTo(2);
            assertThat(String.join("\n", process.lines()))
                    .contains("prot: unknown key; did you mean 'port'?")
                    .contains("node-timeout: 'soon' (expected a duration from 100ms to 1d)")
                    .contains("namespaces.Alpha.trust-bundel: unknown key; did you mean 'trust-bundle'?")
                    .contains("namespaces.Alpha.jwks: missing")
                    .contains("trust-domain: missing")
                    .doesNotContain("Exception");
        }
    }

    @Test
    void anUnknownOption_isAnError_withASuggestion() throws Exception {
        try (ChildProcess process = new GatewayJvm().run(List.of("--nod-timeout", "5s"))) {
            assertThat(process.exitCode()).isEqualTo(2);
            assertThat(String.join("\n", process.lines())).contains("did you mean '--node-timeout'?");
        }
    }

    @Test
    void aDevelopmentCa_isRefused_outsideDevelopmentMode(@TempDir Path dir) throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        Path file = certs.configuration();
        Files.writeString(file, Files.readString(file).replace("dev: true", "dev: false"));

        assertThat(FailedStart.message(GatewayBuilder.in(dir).certs(certs))).contains("development", "ca.pem");
    }
}
