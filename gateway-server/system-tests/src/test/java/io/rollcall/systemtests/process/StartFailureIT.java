package io.rollcall.systemtests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.app.FailingStartGateway;
import io.rollcall.server.testing.Checkout;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that every startup failure makes the gateway exit with a one-sentence message and no stack trace. The gateway
 * must clean up, so that the next startup finds the data directory unlocked, the store intact and the audit log
 * properly closed.
 *
 * <p>Most tests start the gateway in this JVM. A separate process is used only to check an exit code or to set JVM
 * options.
 */
class StartFailureIT {
    @TempDir
    private Path dir;

    private Path data(String name) {
        return dir.resolve("data").resolve(name);
    }

    private GatewayBuilder gateway() {
        return GatewayBuilder.in(dir);
    }

    private void assertRefused(ChildProcess process, String... expectedTexts) throws InterruptedException {
        try (process) {
            assertThat(process.exitCode()).isEqualTo(1);
            String printed = String.join("\n", process.lines());
            assertThat(printed).contains(expectedTexts).doesNotContain("\tat ");
            assertThat(process.lines())
                    .filteredOn("The gateway cannot start:"::equals)
                    .hasSize(1);
        }
    }

    private void assertCleanedUp() {
        assertThat(data("registry.db-wal")).doesNotExist();
        assertThat(data("registry.db-shm")).doesNotExist();
        assertAuditLogIsClosed();
    }

    private void assertAuditLogIsClosed() {
        assertThat(auditEvents()).startsWith("gateway-started").endsWith("gateway-stopped", "checkpoint");
    }

    private List<String> auditEvents() {
        return new AuditLines(dir.resolve("data"))
                .all().stream().map(line -> line.get("event").asString()).toList();
    }

    private void assertStarts() throws IOException {
        gateway().start().shutDown();
    }

    @Test
    void aConsolePortInUse_failsStartup_beforeTheNodePortOpens() throws Exception {
        int nodePort = TestPorts.reserve();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            GatewayBuilder gateway =
                    gateway().port(nodePort).options("--console-port", Integer.toString(taken.getLocalPort()));
            CompletableFuture<String> message = CompletableFuture.supplyAsync(() -> FailedStart.message(gateway));
            boolean hasConnected = connectsBefore(message, nodePort);
            assertThat(message.join())
                    .contains(
                            "the console cannot listen on localhost:" + taken.getLocalPort(),
                            "choose another address with --host and --console-port");
            assertThat(hasConnected).isFalse();
        }
        assertCleanedUp();
        assertStarts();
    }

    private static boolean connectsBefore(Future<?> failure, int port) {
        while (!failure.isDone()) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress("localhost", port));
                return true;
            } catch (IOException refused) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
            }
        }
        return false;
    }

    @Test
    @Tag("e2e")
    void aNodePortInUse_failsStartup() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            assertThat(FailedStart.message(gateway().port(taken.getLocalPort())))
                    .contains("cannot listen on localhost:" + taken.getLocalPort());
        }
        assertCleanedUp();
        assertStarts();
    }

    @Test
    @Tag("e2e")
    void d3_aDamagedStore_failsStartup() throws Exception {
        assertStarts();
        byte[] original = Files.readAllBytes(data("registry.db"));
        Files.write(data("registry.db"), java.util.Arrays.copyOf(original, original.length / 2));
        assertThat(FailedStart.message(gateway())).contains("registry.db is damaged", "restore a backup");
        // Unlike other startup failures, this one may leave behind an empty write-ahead log file. The store's integrity
        // check uses a read-only SQLite connection, which creates that file but cannot delete it.
        assertThat(data("registry.db-wal"))
                .satisfiesAnyOf(
                        none -> assertThat(none).doesNotExist(),
                        empty -> assertThat(empty).isEmptyFile());
        Files.write(data("registry.db"), original);
        assertAuditLogIsClosed();
        assertStarts();
    }

    @Test
    @Tag("e2e")
    void anErrorDuringStartup_exitsTheProcess() throws Exception {
        assertRefused(
                startFailingGateway(FailingStartGateway.FailureMode.LINKAGE),
                "unexpected java.lang.NoClassDefFoundError: in/a/Test at ");
        assertCleanedUp();
    }

    /**
     * After an OutOfMemoryError the gateway attempts no cleanup, even during startup, so its files are left in the same
     * state as after a crash.
     */
    @Tag("e2e")
    @ParameterizedTest
    @ValueSource(strings = {"HEAP", "THREADS"})
    void outOfMemoryDuringStartup_exitsWithCode3(String failure) throws Exception {
        try (ChildProcess process = startFailingGateway(FailingStartGateway.FailureMode.valueOf(failure))) {
            assertThat(process.exitCode()).isEqualTo(3);
            assertThat(process.lines())
                    .anyMatch(line -> line.startsWith("The gateway is out of memory and is exiting with code 3"))
                    .noneMatch(line -> line.startsWith("\tat "));
        }
        assertStarts();
        assertThat(auditEvents()).endsWith("gateway-stopped", "checkpoint");
    }

    private ChildProcess startFailingGateway(FailingStartGateway.FailureMode failure) {
        return new GatewayJvm()
                .main(FailingStartGateway.class)
                .environment(Map.of(FailingStartGateway.MODE, failure.name()))
                .run(gateway().arguments());
    }

    private static GatewayJvm jvmWith(String property, Path value) {
        List<String> options = GatewayJvm.shippedOptions();
        options.add("-D" + property + "=" + value);
        return new GatewayJvm().options(options);
    }

    @Test
    @Tag("e2e")
    void anInvalidTemporaryDirectory_isReported_andNothingIsOpened() throws Exception {
        assertNativeLibraryFailure(Files.createFile(dir.resolve("file")), "java.io.tmpdir", "SQLite");
    }

    @Tag("e2e")
    @Test
    void anInvalidTlsLibraryDirectory_isReported() throws Exception {
        assertNativeLibraryFailure(Files.createFile(dir.resolve("file")), "io.netty.native.workdir", "netty-tcnative");
    }

    @Tag("e2e")
    @Test
    void anInvalidSqliteLibraryDirectory_isReported() throws Exception {
        assertNativeLibraryFailure(Files.createFile(dir.resolve("file")), "org.sqlite.tmpdir", "SQLite");
    }

    @Tag("e2e")
    @ParameterizedTest
    @ValueSource(strings = {"java.io.tmpdir", "io.netty.native.workdir", "org.sqlite.tmpdir"})
    void aDirectoryMountedWithNoexec_isReported(String property) throws Exception {
        try (SmallDisk _ = new SmallDisk(dir.resolve("noexec"), "32m,noexec")) {
            String library = property.startsWith("org") ? "SQLite" : "netty-tcnative";
            assertNativeLibraryFailure(dir.resolve("noexec"), property, library);
        }
    }

    private void assertNativeLibraryFailure(Path directory, String property, String library) throws Exception {
        String[] expectedTexts = {
            "the native library of " + library, directory.toString(), "-D" + property + "=", "-Djava.io.tmpdir=DIR"
        };
        ChildProcess process = jvmWith(property, directory).run(gateway().arguments());
        assertRefused(process, expectedTexts);
        assertThat(process.lines()).noneMatch(line -> line.contains("registry.db"));
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @Test
    @Tag("e2e")
    void aBackupWithoutItsNativeLibrary_fails_withoutBlamingTheStore() throws Exception {
        Files.createDirectories(dir.resolve("data"));
        Files.write(data("registry.db"), new byte[0]);
        Path file = Files.createFile(dir.resolve("file"));
        try (ChildProcess backup = jvmWith("java.io.tmpdir", file)
                .command(
                        "backup",
                        "--data-dir",
                        dir.resolve("data").toString(),
                        dir.resolve("copy").toString())) {
            assertThat(backup.exitCode()).isEqualTo(1);
            assertThat(backup.lines())
                    .filteredOn(line -> !line.startsWith("WARNING: java.io.tmpdir")) // Java 25 prints this itself.
                    .singleElement()
                    .asString()
                    .startsWith("No backup was made: the native library of SQLite")
                    .contains("-Djava.io.tmpdir=DIR")
                    .doesNotContain("registry.db");
        }
    }

    /**
     * Verifies that {@code audit verify} exits with code 3 on an internal error. Exit code 1 would wrongly indicate
     * that the audit log was tampered with.
     */
    @Test
    @Tag("e2e")
    void auditVerifyWithAMissingJar_reportsAnInternalErrorInsteadOfTampering() throws Exception {
        List<String> classPath = new ArrayList<>();
        Path target = Checkout.path("gateway-server/app/target");
        classPath.add(target.resolve("rollcall-gateway-server.jar").toString());
        try (var jars = Files.list(target.resolve("lib"))) {
            jars.map(Path::toString).filter(jar -> !jar.contains("jackson")).forEach(classPath::add);
        }
        assertStarts();
        try (ChildProcess verifier = ChildProcess.java(
                String.join(":", classPath),
                "io.rollcall.server.app.command.Main",
                List.of("audit", "verify", dir.resolve("data").toString()))) {
            assertThat(verifier.exitCode()).isEqualTo(3);
            assertThat(verifier.lines())
                    .singleElement()
                    .asString()
                    .startsWith(
                            "rollcall-gateway audit verify: unexpected java.lang.NoClassDefFoundError: tools/jackson/");
        }
    }
}
