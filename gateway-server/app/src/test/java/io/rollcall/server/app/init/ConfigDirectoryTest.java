package io.rollcall.server.app.init;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.rollcall.server.app.init.ConfigDirectory.NewFile;
import io.rollcall.server.app.init.ConfigDirectory.Readers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigDirectoryTest {
    @Test
    void aFailure_removesTheNewFilesAndDirectories(@TempDir Path root) {
        List<NewFile> files = List.of(
                new NewFile("first", "secret", Readers.OWNER), new NewFile("missing/second", "", Readers.OWNER));

        assertThatIOException()
                .isThrownBy(() -> new ConfigDirectory(root.resolve("a/b")).create(files))
                .withMessageContaining("cannot be written");

        assertThat(root).isEmptyDirectory();
    }
}
