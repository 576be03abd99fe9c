package io.rollcall.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that only one gateway can use a data directory. The {@code system} tests cover locking across processes. */
class DataDirectoryTest {
    @TempDir
    private Path dir;

    @Test
    void aLockedDirectory_isRefused_andTheErrorNamesTheHolder() throws IOException {
        Path path = dir.resolve("made/here");
        try (DataDirectory held = DataDirectory.lock(path)) {
            assertThat(held.path()).isDirectory();
            assertThatThrownBy(() -> DataDirectory.lock(path))
                    .hasMessageContainingAll(
                            path.toString(),
                            "process " + ProcessHandle.current().pid() + " since ",
                            "stop that gateway, or use a different --data-dir");
        }
        DataDirectory.lock(path).close();
    }

    @Test
    void aFile_isRefused() throws IOException {
        Path file = Files.createFile(dir.resolve("file"));
        assertThatThrownBy(() -> DataDirectory.lock(file)).hasMessageContaining("is a file (expected: a directory");
    }

    @Test
    void aDirectoryThatCannotBeCreated_isRefused() {
        assertThatThrownBy(() -> DataDirectory.lock(Path.of("/proc/rollcall")))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("data-dir: /proc/rollcall", "use a different --data-dir");
    }
}
