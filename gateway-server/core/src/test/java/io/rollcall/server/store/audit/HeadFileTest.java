package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the format of {@code audit.head}. If a later release could not read it, a truncated log would go unnoticed. */
class HeadFileTest {

    @ParameterizedTest
    @ValueSource(strings = {"registry.db", "audit.db"})
    void theStoredFile_isRead_andWrittenBackUnchanged(String database, @TempDir Path dataDir) throws Exception {
        String hash = "ab".repeat(32);
        String stored = database + " 17:" + hash + "\n";
        Path file = Files.writeString(dataDir.resolve("audit.head"), stored);

        HeadFile read = HeadFile.read(dataDir).orElseThrow();
        assertThat(read).isEqualTo(new HeadFile(database, new ChainHead(17, hash)));

        Files.delete(file);
        read.write(dataDir);
        assertThat(Files.readString(file)).isEqualTo(stored);
    }
}
