package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the gateway refuses to start if it cannot store changes durably (D3), and that its error message explains
 * how to fix the problem.
 */
class StartPreconditionsIT {
    @TempDir
    private Path dir;

    private Path database() {
        return dir.resolve("data/registry.db");
    }

    private void startAndStop() throws IOException {
        InProcessGateway.start(dir).shutDown();
    }

    private String startupError(String... options) {
        return FailedStart.message(GatewayBuilder.in(dir).options(options));
    }

    @Test
    @Tag("e2e")
    void aDirectoryLockedByAnotherGateway_isRefused_withThatGatewaysPid() throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir)) {
            assertThat(startupError())
                    .contains(
                            "is locked by another gateway (process "
                                    + gateway.process().pid() + " since ",
                            "stop that gateway, or use a different --data-dir");
        }
        // Closing the GatewayProcess killed the gateway and released its lock on the data directory, so a new gateway
        // can now start.
        startAndStop();
    }

    @Test
    void anUnwritableAuditLog_isRefused_withInstructions() throws Exception {
        Path inTheWay = Files.createDirectories(dir.resolve("data/audit.db"));
        assertThat(startupError("--store=memory")).contains(inTheWay + " is a directory", "move that directory away");
    }

    @Test
    void aDevelopmentCa_isRefused_outsideDevelopmentMode() throws Exception {
        DevCerts certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-1"));
        Files.writeString(
                certs.configuration(), Files.readString(certs.configuration()).replace("dev: true", ""));

        assertThat(FailedStart.message(GatewayBuilder.in(dir).certs(certs)))
                .contains("trust bundle of alpha: ", "is a development CA; use a production CA");
    }

    @Test
    void d3_aStoreWrittenByANewerGateway_isRefused() throws Exception {
        startAndStop();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database());
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 99");
        }
        assertThat(startupError())
                .contains("written by a newer gateway (it has schema version 99", "start the newer gateway");
    }

    @Test
    void d3_aStoreFromBeforeTheFirstRelease_isRefused_evenIfItHoldsOnlyTheAccounts() throws Exception {
        startAndStop();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database());
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 7");
        }
        for (String store : List.of("sqlite", "memory")) {
            assertThat(startupError("--store=" + store)).contains("has schema version 7", "new data-dir");
        }
        assertThat(dir.resolve("data/audit.db")).doesNotExist();
    }

    @Test
    @Tag("e2e")
    void d3_aDirectoryThatCannotBeWritten_isRefused() throws Exception {
        Tool.requireRoot("starting a gateway as another user");
        List<String> asNobody = List.of(Tool.SETPRIV.path(), "--reuid=65534", "--regid=65534", "--clear-groups");
        startAndStop();
        List<String> arguments = GatewayBuilder.in(dir).arguments();
        Files.setPosixFilePermissions(dir.resolve("data"), PosixFilePermissions.fromString("r-xr-xr-x"));
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        makeWorldReadable(dir.resolve("certs"));
        try (ChildProcess process = new GatewayJvm().wrappedIn(asNobody).run(arguments)) {
            assertThat(process.exitCode()).isEqualTo(1);
            assertThat(String.join("\n", process.lines()))
                    .contains("The gateway cannot start:", "data-dir: ", "give the gateway's user write access")
                    .doesNotContain("\tat ");
        }
    }

    /** Makes the certificates and keys readable by the user "nobody". By default, only their owner can read them. */
    private static void makeWorldReadable(Path tree) throws IOException {
        try (var files = Files.walk(tree)) {
            for (Path file : files.toList()) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
    }
}
