package io.rollcall.server.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One etcd for all tests of this JVM, each of which uses its own key prefix. A test that stops, fills or compacts etcd
 * starts its own {@link EtcdProcess} instead.
 */
public final class SharedEtcd {
    private static @Nullable EtcdProcess etcd;

    private SharedEtcd() {}

    /** Returns the etcd, which starts on first use and stops with the JVM. Do not close it. */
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
