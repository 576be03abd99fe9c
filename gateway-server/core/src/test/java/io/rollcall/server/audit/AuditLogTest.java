package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the hash chain of the log files across restarts, crashes, rotation and write failures. */
class AuditLogTest {
    private static final Settings SMALL =
            TestSettings.DEFAULTS.with(Setting.AUDIT_FILE_SIZE, 600L).with(Setting.AUDIT_MAX_SIZE, 2_400L);

    @TempDir
    private Path temp;

    private LogDirectory directory;

    @BeforeEach
    void setUp() {
        directory = new LogDirectory(temp.resolve("audit"));
    }

    @Test
    void theChain_continuesAcrossRestarts() throws Exception {
        directory.write(LogDirectory.LARGE_LIMITS, "a", "b");
        ChainHead head = directory.write(LogDirectory.LARGE_LIMITS, "c");
        assertThat(directory.words()).containsExactly("a", "b", "c");
        assertThat(head.seq()).isEqualTo(4); // the file's header line plus three events
        assertThat(directory.verify(head)).isEqualTo("ok");
    }

    @Test
    void files_areAccessibleOnlyToTheirOwner() throws Exception {
        directory.write(LogDirectory.LARGE_LIMITS, "a");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.path)))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.file(1))))
                .isEqualTo("rw-------");
    }

    @Test
    void aFullFile_isRotated() throws Exception {
        ChainHead head = directory.write(SMALL, "abcdefghijklmnopqrstuvwxyz".split(""));
        assertThat(directory.files()).hasSizeGreaterThan(5).contains(directory.file(1));
        assertThat(directory.words()).endsWith("x", "y", "z");
        assertThat(directory.verify(head)).isEqualTo("ok");
        ChainHead later = directory.write(SMALL, "ä");
        assertThat(directory.verify(later)).isEqualTo("ok");
        assertThat(directory.verify(head)).isEqualTo("ok");
    }

    @Test
    void anIncompleteLine_isRemoved_andTheRecoveryIsLogged() throws Exception {
        directory.write(LogDirectory.LARGE_LIMITS, "a", "b");
        Files.writeString(directory.file(1), "{\"seq\":4,\"time\":\"20", StandardOpenOption.APPEND);
        assertThat(directory.verify()).isEqualTo("audit-000001.jsonl:4: the line is incomplete");
        ChainHead head = directory.write(LogDirectory.LARGE_LIMITS, "c");
        assertThat(directory.events()).containsExactly("file-begun", "change", "change", "recovered", "change");
        assertThat(directory.all().get(3).get("dropped_bytes").asInt()).isEqualTo(19);
        assertThat(directory.verify(head)).isEqualTo("ok");
    }

    @Test
    void aCrashAtAnyByte_losesNoCompleteLine_andTheChainContinues() throws Exception {
        directory.write(LogDirectory.LARGE_LIMITS, "a", "b", "c");
        byte[] original = Files.readAllBytes(directory.file(1));
        int completeLines = 0;
        for (int length = 0; length <= original.length; length++) {
            Files.write(directory.file(1), java.util.Arrays.copyOf(original, length));
            completeLines += length > 0 && original[length - 1] == '\n' ? 1 : 0;
            directory.write(LogDirectory.LARGE_LIMITS, "after");
            assertThat(directory.words()).as("truncated at byte %d", length).endsWith("after");
            assertThat(directory.words()).hasSize(1 + Math.max(0, completeLines - 1));
            assertThat(directory.verify()).as("truncated at byte %d", length).isEqualTo("ok");
        }
        assertThat(completeLines).isEqualTo(4);
    }

    @Test
    void aCrashRightAfterRotation_leavesTheChainIntact() throws Exception {
        directory.write(LogDirectory.LARGE_LIMITS, "a");
        Files.createFile(directory.file(2));
        ChainHead head = directory.write(LogDirectory.LARGE_LIMITS, "b");
        assertThat(directory.lines(2)).hasSize(2);
        assertThat(directory.verify(head)).isEqualTo("ok");
    }

    @Test
    void anInvalidTail_isLeftUnchanged_andReportedInANewFile() throws Exception {
        directory.write(LogDirectory.LARGE_LIMITS, "a", "b", "c");
        List<String> edited = new ArrayList<>(directory.lines(1));
        edited.set(2, edited.get(2).replace("\"b\"", "\"B\""));
        directory.rewrite(1, edited);
        directory.write(LogDirectory.LARGE_LIMITS, "d");
        assertThat(directory.lines(1)).isEqualTo(edited);
        assertThat(directory.lines(2)).hasSize(3);
        assertThat(directory.lines(2).get(1)).contains("chain-broken", "audit-000001.jsonl");
        assertThat(directory.verify()).isEqualTo("audit-000001.jsonl:3: the hash does not match the line's content");
    }

    @Test
    void aFileLongerThanTheTailWindow_isContinuedFromItsTail() throws Exception {
        try (AuditLog log = directory.open()) {
            List<AuditEvent> many = new ArrayList<>();
            for (int i = 0; i < 3_000; i++) {
                many.add(LogDirectory.event("x".repeat(100)));
            }
            log.append(many);
        }
        assertThat(Files.size(directory.file(1))).isGreaterThan(2L * ChainTail.WINDOW);
        ChainHead head = directory.write(LogDirectory.LARGE_LIMITS, "after");
        assertThat(head.seq()).isEqualTo(3_002);
        assertThat(directory.verify(head)).isEqualTo("ok");
    }

    @Test
    void aMovedFile_isNotWrittenTo() throws Exception {
        try (AuditLog log = directory.open()) {
            log.append(List.of(LogDirectory.event("a")));
            Path moved = temp.resolve("away");
            Files.move(directory.file(1), moved);
            assertThatThrownBy(() -> log.append(List.of(LogDirectory.event("b"))))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("moved, deleted or replaced");
            assertThatThrownBy(() -> log.append(List.of(LogDirectory.event("c"))))
                    .isInstanceOf(IOException.class);
            Files.move(moved, directory.file(1));
            log.append(List.of(LogDirectory.event("d")));
            assertThat(directory.words()).containsExactly("a", "d");
            assertThat(directory.verify(log.head())).isEqualTo("ok");
        }
    }

    @Test
    void aFailedWrite_leavesNoLines_andTheChainContinuesAfterRecovery() throws Exception {
        try (AuditLog log = directory.open(SMALL)) {
            while (directory.files().size() < 2) {
                log.append(List.of(LogDirectory.event("x".repeat(50))));
            }
            while (Files.size(directory.file(2)) < SMALL.get(Setting.AUDIT_FILE_SIZE)) {
                log.append(List.of(LogDirectory.event("x".repeat(50))));
            }
            // Make the next write fail by creating a directory at the path of the next log file.
            Files.createDirectory(directory.file(3));
            ChainHead before = log.head();
            assertThatThrownBy(() -> log.append(List.of(LogDirectory.event("lost"))))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("free up disk space");
            assertThat(log.head()).isEqualTo(before);
            Files.delete(directory.file(3));
            log.append(List.of(LogDirectory.event("again")));
            assertThat(directory.words()).contains("again").doesNotContain("lost");
            assertThat(directory.verify(log.head())).isEqualTo("ok");
        }
    }

    /**
     * Truncates the open log file, as logrotate's copytruncate option does, or as an operator might do to free up disk
     * space.
     */
    @Test
    void aFileTruncatedWhileInUse_isAbandoned_andReportedInANewFile() throws Exception {
        try (AuditLog log = directory.open()) {
            log.append(List.of(LogDirectory.event("a")));
            log.append(List.of(LogDirectory.event("b")));
            long written = Files.size(directory.file(1));
            assertThat(log.lastCorruption()).isEmpty();
            truncate(directory.file(1), 0);
            log.append(List.of(LogDirectory.event("c")));
            assertThat(log.lastCorruption()).hasValueSatisfying(message -> assertThat(message)
                    .contains("audit-000001.jsonl has 0 bytes, but " + written + " bytes were written"));
            log.append(List.of(LogDirectory.event("d")));
            assertThat(Files.size(directory.file(1))).isZero();
            assertThat(directory.words()).containsExactly("c", "d");
            assertThat(directory.all().get(1).get("event").asText()).isEqualTo("chain-broken");
            assertThat(directory.all().get(1).get("bytes_written").asLong()).isEqualTo(written);
            assertThat(directory.all().get(1).get("bytes_found").asLong()).isZero();
            assertThat(directory.verify())
                    .isEqualTo("audit-000002.jsonl:1: the hash chain is broken: line 4 does not follow line 0");
        }
    }

    @Test
    void aFileTruncatedMidLineOrAppendedToExternally_isAbandoned() throws Exception {
        try (AuditLog log = directory.open()) {
            log.append(List.of(LogDirectory.event("a")));
            truncate(directory.file(1), 300);
            log.append(List.of(LogDirectory.event("b")));
            Files.writeString(directory.file(2), "more\n", StandardOpenOption.APPEND);
            log.append(List.of(LogDirectory.event("c")));
            assertThat(directory.lines(2)).endsWith("more");
            assertThat(directory.lines(3)).hasSize(3);
            assertThat(directory.events()).isNotEmpty();
        } catch (com.fasterxml.jackson.core.JsonProcessingException torn) {
            assertThat(directory.lines(1)).hasSize(2); // the second line is truncated, so it is not valid JSON
        }
        assertThat(directory.lines(3).get(1)).contains("chain-broken", "audit-000002.jsonl");
        assertThat(directory.verify()).isEqualTo("audit-000001.jsonl:2: the line is incomplete");
    }

    @Test
    void aTruncatedFile_isDetectedAfterAFailedWrite() throws Exception {
        try (AuditLog log = directory.open()) {
            log.append(List.of(LogDirectory.event("a")));
            Path moved = temp.resolve("away");
            Files.move(directory.file(1), moved);
            assertThatThrownBy(() -> log.append(List.of(LogDirectory.event("b"))))
                    .isInstanceOf(IOException.class);
            truncate(moved, 100);
            Files.move(moved, directory.file(1));
            log.append(List.of(LogDirectory.event("c")));
            assertThat(log.lastCorruption()).isPresent();
            assertThat(directory.lines(2)).hasSize(3);
        }
    }

    private static void truncate(Path file, long length) throws IOException {
        try (java.nio.channels.FileChannel channel =
                java.nio.channels.FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
        }
    }

    @Test
    void anExistingFileWithTheNextName_isNeverOverwritten() throws Exception {
        try (AuditLog log = directory.open(SMALL)) {
            log.append(List.of(LogDirectory.event("x".repeat(200)), LogDirectory.event("x".repeat(200))));
            Files.writeString(directory.file(2), "unrelated content");
            assertThatThrownBy(() -> log.append(List.of(LogDirectory.event("b"))))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("the file already exists; move it out of the directory");
            assertThat(directory.file(2)).hasContent("unrelated content");
            Files.delete(directory.file(2));
            log.append(List.of(LogDirectory.event("b")));
            assertThat(directory.verify(log.head())).isEqualTo("ok");
        }
    }

    @Test
    void nonAsciiDigitsInFileNames_areDetected() {
        assertThat(AuditFiles.hasNonAsciiDigits("audit-\u0660\u0660\u0660\u0660\u0660\u0661.jsonl"))
                .isTrue(); // digits of the ar-EG locale
        assertThat(AuditFiles.hasNonAsciiDigits("audit-\u06f0\u06f0\u06f0\u06f0\u06f0\u06f1.jsonl"))
                .isTrue(); // digits of the fa-IR locale
        assertThat(AuditFiles.hasNonAsciiDigits("audit-\ufffd\ufffd\ufffd\ufffd\ufffd\ufffd\ufffd\ufffd.jsonl"))
                .as("the name as decoded by a JVM with a non-UTF-8 locale")
                .isTrue();
        assertThat(AuditFiles.hasNonAsciiDigits("audit-000001.jsonl")).isFalse();
        assertThat(AuditFiles.hasNonAsciiDigits("audit-of-mine.jsonl")).isFalse();
    }

    @Test
    void aLogWithOnlyArchivedLines_doesNotRestartAtLineOne() throws Exception {
        directory.write(LogDirectory.LARGE_LIMITS, "a", "b");
        FileSplitter.Result archived =
                new FileSplitter(new AuditFiles(directory.path), directory.archiveFiles(), step -> {}).split(1, null);
        Files.delete(directory.file(1));
        try (AuditLog log = directory.open()) {
            assertThat(log.head()).isEqualTo(archived.end());
            log.append(List.of(LogDirectory.event("c")));
            assertThat(log.lastCorruption()).isPresent();
            assertThat(directory.lines(3).get(1)).contains("chain-broken", "audit-000002.jsonl");
        }
    }
}
