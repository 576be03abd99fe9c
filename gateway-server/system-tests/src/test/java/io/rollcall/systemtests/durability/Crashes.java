package io.rollcall.systemtests.durability;

import io.rollcall.server.app.CrashingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Helpers that crash a gateway, or that put its SQLite files into the state that a crash would leave. */
final class Crashes {
    private static final String STORE_FILES = "registry.db*";

    private Crashes() {}

    /**
     * Starts a {@link CrashingGateway} that crashes when commit number {@code commit} reaches the stage {@code point}.
     */
    static GatewayProcess startCrashing(GatewayBuilder gateway, CrashingGateway.Point point, int commit) {
        return gateway.startProcess(new GatewayJvm()
                .main(CrashingGateway.class)
                .environment(Map.of(CrashingGateway.CRASH_AT, point + ":" + commit)));
    }

    /**
     * Simulates a crash of an idle in-process gateway. Copies the store files, shuts the gateway down, and then
     * restores the copy. This leaves the latest commits only in the write-ahead log, as kill -9 would.
     */
    static void simulate(InProcessGateway gateway) throws IOException {
        Path image = gateway.dataDir().resolveSibling("crash-image");
        Path auditHead = gateway.dataDir().resolve("audit.head");
        byte[] headBeforeShutdown = Files.readAllBytes(auditHead);
        copyStore(gateway.dataDir(), image);
        gateway.shutDown();
        copyStore(image, gateway.dataDir());
        Files.write(auditHead, headBeforeShutdown);
    }

    /**
     * Copies the SQLite database and its write-ahead log to another data directory, replacing any store files in that
     * directory.
     */
    static void copyStore(Path from, Path to) throws IOException {
        try (DirectoryStream<Path> old = Files.newDirectoryStream(Files.createDirectories(to), STORE_FILES)) {
            for (Path file : old) {
                Files.delete(file);
            }
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from, STORE_FILES)) {
            for (Path file : files) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
