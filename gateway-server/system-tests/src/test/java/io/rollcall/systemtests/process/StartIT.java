package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** D3: where the gateway cannot keep what it acknowledges it does not start, and says what to do. */
class StartIT {
    @TempDir
    private Path dir;

    private Path database() {
        return dir.resolve("data/registry.db");
    }

    private void once() throws IOException {
        InProcessGateway.start(dir).shutDown();
    }

    private String refusal(String... options) {
        return FailedStart.message(GatewayBuilder.in(dir).options(options));
    }

    @Test
    void aDirectoryThatAnotherGatewayHolds_isRefused_sayingWhichOne() throws Exception {
        try (GatewayProcess gateway = GatewayProcess.start(dir)) {
            assertThat(refusal())
                    .contains(
                            "is held by another gateway (process "
                                    + gateway.process().pid() + " since ",
                            "give this one another --data-dir");
        }
        once(); // The holder was killed, which released its lock.
    }

    @Test
    void anAuditLogThatCannotBeWritten_isRefused_sayingWhatToDo() throws Exception {
        once();
        Files.move(dir.resolve("data/audit"), dir.resolve("data/elsewhere"));
        Files.writeString(dir.resolve("data/audit"), "a file where the directory should be");
        assertThat(refusal())
                .contains(
                        "the audit log " + dir.resolve("data/audit") + " cannot be written (NotDirectoryException)",
                        "make room on its disk, or let the gateway's user write there");
    }

    @Test
    void aDevelopmentCa_whereNoneIsAccepted_isRefused() throws Exception {
        assertThat(refusal("--dev", "false"))
                .contains(
                        "trust bundle of alpha: ", "is a development CA; use the namespace's own, or start with --dev");
    }

    @Test
    void d3_aStoreOfANewerGateway_isRefused() throws Exception {
        once();
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database());
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 99");
        }
        assertThat(refusal()).contains("written by a newer gateway (schema 99", "start that version");
    }

    @Test
    void d3_aDirectoryThatCannotBeWritten_isRefused() throws Exception {
        Tool.requireRoot("starting a gateway as another user");
        List<String> asNobody = List.of(Tool.SETPRIV.path(), "--reuid=65534", "--regid=65534", "--clear-groups");
        once();
        List<String> arguments = GatewayBuilder.in(dir).arguments();
        Files.setPosixFilePermissions(dir.resolve("data"), PosixFilePermissions.fromString("r-xr-xr-x"));
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        readable(dir.resolve("certs"));
        try (ChildProcess process = new GatewayJvm().wrappedIn(asNobody).run(arguments)) {
            assertThat(process.exitCode()).isEqualTo(1);
            assertThat(String.join("\n", process.lines()))
                    .contains("The gateway cannot start:", "data-dir: ", "let the gateway's user write there")
                    .doesNotContain("\tat ");
        }
    }

    /** Certificates and keys are their owner's; nobody is to read these. */
    private static void readable(Path tree) throws IOException {
        try (var files = Files.walk(tree)) {
            for (Path file : files.toList()) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
    }
}
