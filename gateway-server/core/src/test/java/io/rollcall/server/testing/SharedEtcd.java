package io.rollcall.server.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A single etcd server that all tests in this JVM share. Each test uses its own key prefix. A test that needs to stop
 * etcd, fill it up or compact it must start its own {@link EtcdProcess} instead.
 */
public final class SharedEtcd {
    private static @Nullable EtcdProcess etcd;

    private SharedEtcd() {}

    /** Returns the shared etcd server, starting it on first use. Do not close it; it stops when the JVM exits. */
    public static synchronized EtcdProcess get() {
        if (etcd == null) {
            etcd = start();
        }
        return etcd;
    }

    private static EtcdProcess start() {
        try {
            Path files = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "etcd");
            EtcdProcess started = EtcdProcess.start(files.toAbsolutePath(), 1);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(started, files)));
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void stop(EtcdProcess started, Path files) {
        started.close();
        try (Stream<Path> all = Files.walk(files)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
