package io.rollcall.systemtests.durability;

import io.rollcall.server.CrashingGateway;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Crashes gateways, or leaves their SQLite files as a crash would. */
final class Crashes {
    private static final String STORE_FILES = "registry.db*";

    private Crashes() {}

    /** Starts a {@link CrashingGateway} that does not survive its n-th commit. */
    static GatewayProcess startCrashing(GatewayBuilder gateway, CrashingGateway.Point point, int commit) {
        return gateway.startProcess(new GatewayJvm()
                .main(CrashingGateway.class)
                .environment(Map.of(CrashingGateway.CRASH_AT, point + ":" + commit)));
    }

    /**
     * Stops an idle gateway, and undoes what the shutdown wrote to the store. As after kill -9, the latest commits are
     * only in the write-ahead log.
     */
    static void simulate(InProcessGateway gateway) throws IOException {
        Path image = gateway.dataDir().resolveSibling("crash-image");
        copyStore(gateway.dataDir(), image);
        gateway.shutDown();
        copyStore(image, gateway.dataDir());
    }

    /** Replaces the database and its write-ahead log in one directory with those of another. */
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
