package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the gateway makes all its files and directories accessible only to the user who owns them, even with a
 * umask of 000.
 */
@Tag("e2e")
class FilePermissionsIT {
    private static final List<String> WITHOUT_UMASK = List.of("bash", "-c", "umask 000; exec \"$0\" \"$@\"");

    @TempDir
    private Path dir;

    /** Returns the permissions of everything in the data directory, by relative path. */
    private Map<String, String> modes() throws Exception {
        while (true) {
            Map<String, String> modes = new TreeMap<>();
            try (Stream<Path> files = Files.walk(dir.resolve("data"))) {
                for (Path file : files.toList()) {
                    modes.put(
                            dir.relativize(file).toString(),
                            PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
                }
                return modes;
            } catch (NoSuchFileException | UncheckedIOException e) {
                // The gateway may have renamed a temporary file while the directory was being listed. If so, retry.
                Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
                assertThat(cause).isInstanceOf(NoSuchFileException.class);
                assertThat(dir.resolve("data")).isDirectory();
            }
        }
    }

    private void assertOwnerOnly(Map<String, String> modes) {
        modes.forEach((name, mode) ->
                assertThat(mode).as(name).isEqualTo(Files.isDirectory(dir.resolve(name)) ? "rwx------" : "rw-------"));
    }

    @Test
    void newFilesBackupsAndExistingFiles_areAccessibleOnlyToTheirOwner() throws Exception {
        try (GatewayProcess gateway = GatewayBuilder.in(dir).startProcess(new GatewayJvm().wrappedIn(WITHOUT_UMASK))) {
            assertThat(modes())
                    .containsKeys(
                            "data/registry.db",
                            "data/registry.db-wal",
                            "data/registry.db-shm",
                            "data/gateway.lock",
                            "data/audit.head",
                            "data/console-admin-password",
                            "data/metrics-token");
            assertOwnerOnly(modes());
            try (ChildProcess backup = new GatewayJvm()
                    .wrappedIn(WITHOUT_UMASK)
                    .command(
                            "backup",
                            "--data-dir",
                            gateway.dataDir().toString(),
                            gateway.dataDir().resolve("copy.db").toString())) {
                assertThat(backup.exitCode()).as(backup.lines().toString()).isZero();
            }
            assertThat(modes()).containsKey("data/copy.db");
            assertOwnerOnly(modes());
            gateway.process().kill();
            gateway.process().exitCode();
        }
        loosenPermissions();
        try (InProcessGateway gateway = InProcessGateway.start(dir)) {
            Map<String, String> modes = modes();
            assertThat(modes.remove("data")).isEqualTo("rwxr-xr-x");
            assertOwnerOnly(modes);
            Path data = gateway.dataDir();
            assertThat(gateway.log())
                    .anyMatch(line -> line.contains("WARN  DataDirectory " + data
                            + " is accessible to other users (rwxr-xr-x); run 'chmod o= " + data + "'"));
        }
    }

    /**
     * Makes the data directory and its files readable by everyone, as copying them may do. At the next
     * startup, the gateway must restrict the permissions of everything inside the directory. The data directory itself
     * could be a user's home directory, so the gateway leaves that directory's permissions unchanged and logs a
     * warning.
     */
    private void loosenPermissions() throws Exception {
        Files.setPosixFilePermissions(dir.resolve("data"), PosixFilePermissions.fromString("rwxr-xr-x"));
        for (String name : List.of("registry.db", "registry.db-wal", "registry.db-shm", "gateway.lock", "audit.head")) {
            Files.setPosixFilePermissions(
                    dir.resolve("data").resolve(name), PosixFilePermissions.fromString("rw-r--r--"));
        }
    }
}
