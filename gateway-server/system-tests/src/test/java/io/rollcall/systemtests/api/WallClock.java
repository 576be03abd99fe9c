package io.rollcall.systemtests.api;

import static org.junit.jupiter.api.Assumptions.abort;

import io.rollcall.server.testing.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** The wall clock of a process, stepped by libfaketime; its monotonic clock is left alone. */
final class WallClock {
    private final Path library = findLibrary();
    private final Path offset;

    /** Skips the calling test if libfaketime is missing. The file that sets the clock is kept in {@code dir}. */
    WallClock(Path dir) throws IOException {
        this.offset = dir.resolve("offset");
        step(Duration.ZERO);
    }

    /** Debian keeps libraries in a directory for each architecture, such as {@code /usr/lib/aarch64-linux-gnu}. */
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

    /** What the process needs in its environment. */
    Map<String, String> environment() {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                // Else each timed wait of the JVM ends at once, and its threads spin on all cores.
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0",
                "FAKETIME_TIMESTAMP_FILE",
                offset.toString(),
                "FAKETIME_CACHE_DURATION",
                "1");
    }

    /** Sets the clock to that much after the real time, within about a second; negative: before. */
    void step(Duration by) throws IOException {
        // Renamed into place: half a file would be another time.
        Path fresh = Files.writeString(offset.resolveSibling("offset.new"), "%+d".formatted(by.toSeconds()) + "\n");
        Files.move(fresh, offset, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }
}
