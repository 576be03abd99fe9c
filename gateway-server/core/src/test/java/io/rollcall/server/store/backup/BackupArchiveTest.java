package io.rollcall.server.store.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.StorageFormat;
import io.rollcall.server.store.backup.SampleData.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupArchiveTest {
    private static State read(byte[] bytes) throws IOException {
        return State.of(
                BackupArchive.read(new ByteArrayInputStream(bytes), "the input").content());
    }

    @Test
    void aChangedByte_isReported_orChangesNothing() throws IOException {
        byte[] archive = SampleData.archive(SampleData.OLD);
        int reported = 0;
        for (int position = 0; position < archive.length; position += 13) {
            byte[] changed = archive.clone();
            changed[position] ^= 0x10;
            try {
                assertThat(read(changed)).isEqualTo(State.of(SampleData.OLD));
            } catch (IOException e) {
                assertThat(e).hasMessageStartingWith("the input is not a usable backup (");
                reported++;
            }
        }
        assertThat(reported).isGreaterThan(archive.length / 13 / 2);
    }

    @Test
    void aTruncatedBackup_isReported() throws IOException {
        byte[] backup = SampleData.archive(SampleData.NEW);
        assertThat(read(backup).namespaces()).isEqualTo(State.of(SampleData.NEW).namespaces());
        for (int length : List.of(0, 3, 20, backup.length / 2, backup.length - 1)) {
            assertThatThrownBy(() -> read(Arrays.copyOf(backup, length)), "%d of %d bytes", length, backup.length)
                    .hasMessageStartingWith("the input is not a usable backup (");
        }
    }

    /** Root can read any file, so a link to itself stands in for a file of another user. */
    @Test
    void anInaccessibleFile_isNotReportedAsMissing(@TempDir Path dir) throws IOException {
        Path file = dir.resolve("backup.zip");
        assertThatThrownBy(() -> BackupArchive.read(file)).hasMessageContaining("is not a file");

        Files.createSymbolicLink(file, file);
        assertThatThrownBy(() -> BackupArchive.read(file)).hasMessageContaining("cannot be read by this user");
    }

    /** Existing backups have these names, so this test must not be adapted to a change of the format. */
    @Test
    void theFirstFormat_isReadable_andOlderAndUnknownOnesAreRefused(@TempDir Path dir) throws IOException {
        Path registry = SampleData.registryCopy(dir.resolve("backup.db"));
        int next = StorageFormat.BACKUP.newest() + 1;
        String manifest = "{\"format\":13,\"time\":\"2030-01-02T03:04:05Z\"}";
        assertThat(read(zip(manifest, registry))).isEqualTo(State.of(SampleData.NEW));
        assertThatThrownBy(() -> read(zip("{\"format\":" + next + ",\"other\":1}", registry)))
                .hasMessageContainingAll("it has format " + next, "the newer version that wrote it");
        assertThatThrownBy(() -> read(zip(manifest.replace(":13,", ":12,"), registry)))
                .hasMessageContaining("it has format 12, but the oldest released format is 13");
        assertThatThrownBy(() -> BackupArchive.read(registry)).hasMessageContaining("not a ZIP file");
        assertThatThrownBy(() -> read(zip("{\"format\":13}", registry))).hasMessageContaining("is incomplete");
    }

    static byte[] zip(String manifest, Path registry) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry("backup.json"));
            zip.write(manifest.getBytes(StandardCharsets.UTF_8));
            zip.putNextEntry(new ZipEntry("registry.db"));
            Files.copy(registry, zip);
        }
        return bytes.toByteArray();
    }
}
