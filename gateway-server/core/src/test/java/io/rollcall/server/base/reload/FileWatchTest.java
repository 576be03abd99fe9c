package io.rollcall.server.base.reload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatchTest {
    @TempDir
    private Path dir;

    private Path file;
    private FileWatch watch;

    @BeforeEach
    void setUp() throws IOException {
        file = Files.writeString(dir.resolve("ca.pem"), "one");
        watch = FileWatch.loaded(List.of(file, dir.resolve("absent")));
    }

    private void assertDueAtTheSecondCheck() {
        assertThat(watch.isDue()).isFalse();
        assertThat(watch.isChanging()).isTrue();
        assertThat(watch.isDue()).isTrue();
        watch.loaded();
        assertThat(watch.isDue()).isFalse();
    }

    @Test
    void unchangedFiles_areNeverDue() {
        for (int check = 0; check < 20; check++) {
            assertThat(watch.isDue()).isFalse();
        }
    }

    @Test
    void filesNotYetLoaded_areDueImmediately() {
        assertThat(FileWatch.notLoaded(List.of(file)).isDue()).isTrue();
    }

    @Test
    void aFileWrittenInPlace_isDueOnceItStopsChanging() throws IOException {
        Files.writeString(file, "two");
        assertDueAtTheSecondCheck();
    }

    @Test
    void aFileReplacedByRename_isDue() throws IOException {
        Files.move(Files.writeString(dir.resolve("new"), "two"), file, StandardCopyOption.REPLACE_EXISTING);
        assertDueAtTheSecondCheck();
    }

    @Test
    void aRetargetedSymlink_isDue() throws IOException {
        Path first = Files.createDirectory(dir.resolve("first"));
        Path second = Files.createDirectory(dir.resolve("second"));
        Files.writeString(first.resolve("ca.pem"), "one");
        Files.writeString(second.resolve("ca.pem"), "two");
        Path data = Files.createSymbolicLink(dir.resolve("..data"), first);
        watch = FileWatch.loaded(List.of(data.resolve("ca.pem")));

        Files.move(Files.createSymbolicLink(dir.resolve("..next"), second), data, StandardCopyOption.REPLACE_EXISTING);
        assertDueAtTheSecondCheck();
    }

    @Test
    void deletedAndCreatedFiles_areDue() throws IOException {
        Files.delete(file);
        assertDueAtTheSecondCheck();
        Files.writeString(dir.resolve("absent"), "here");
        assertDueAtTheSecondCheck();
    }

    @Test
    void aChangeWithTheSameModificationTime_isDue() throws IOException {
        FileTime time = FileTime.from(Instant.parse("2030-01-01T00:00:00Z"));
        Files.setLastModifiedTime(Files.writeString(file, "two"), time);
        assertDueAtTheSecondCheck();

        Files.setLastModifiedTime(Files.writeString(file, "too"), time);
        assertDueAtTheSecondCheck();
    }

    @Test
    void rewritingTheSameContent_isNotAChange() throws IOException {
        Files.writeString(file, "one");
        Files.setLastModifiedTime(file, FileTime.from(Instant.parse("2030-01-01T00:00:00Z")));

        assertThat(watch.isDue()).isFalse();
        assertThat(watch.isDue()).isFalse();
    }

    @Test
    void aConstantlyChangingFile_isDueAtEverySecondCheck() throws IOException {
        Files.writeString(file, "a");
        assertThat(watch.isDue()).isFalse();
        Files.writeString(file, "ab");
        assertThat(watch.isDue()).isTrue();
    }
}
