package io.rollcall.systemtests.harness;

import static org.junit.jupiter.api.Assumptions.abort;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** Controls the wall clock of a child process through libfaketime, without affecting the process's monotonic clock. */
public final class WallClock {
    private final Path library = findLibrary();
    private final Path offsetFile;

    /**
     * Creates a clock whose offset is stored in a file in {@code dir}. Skips the calling test if libfaketime is
     * missing.
     */
    public WallClock(Path dir) throws IOException {
        this.offsetFile = dir.resolve("offset");
        step(Duration.ZERO);
    }

    /**
     * Finds libfaketime. The search includes the subdirectories of {@code /usr/lib}, because Debian keeps libraries in
     * a directory for each architecture, such as {@code /usr/lib/aarch64-linux-gnu}.
     */
    private static Path findLibrary() throws IOException {
        try (Stream<Path> architectures = Files.list(Path.of("/usr/lib"))) {
            Stream<Path> others =
                    Stream.of("/usr/lib", "/usr/lib64", "/usr/local/lib").map(Path::of);
            return Stream.concat(architectures, others)
                    .map(directory -> directory.resolve("faketime/libfaketime.so.1"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseGet(() -> abort(Tool.missing("libfaketime", "libfaketime")));
        }
    }

    /** Returns the environment variables that the process must be started with. */
    public Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                // Disable libfaketime's monotonic clock workaround. With the workaround, every timed wait in the JVM
                // returns immediately, so the JVM's threads spin on all cores.
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0",
                "FAKETIME_TIMESTAMP_FILE",
                offsetFile.toString(),
                "FAKETIME_CACHE_DURATION",
                "1");
    }

    /**
     * Sets the clock's offset from real time. The offset may be negative. The change takes effect within about a
     * second.
     */
    public void step(Duration newOffset) throws IOException {
        // Replace the file atomically, because a partially written file would specify a different time.
        Path temporary = Files.writeString(
                offsetFile.resolveSibling("offset.new"), "%+d".formatted(newOffset.toSeconds()) + "\n");
        Files.move(temporary, offsetFile, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
