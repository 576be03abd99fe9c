package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.config.Setting;
import io.rollcall.server.registry.AuditEnd;
import io.rollcall.server.registry.AuditEnd.Lines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests recovery of the audit log after a machine crash. Lines that have not been forced to disk (fsynced) are saved in
 * the registry's store, and recovery must copy them back to the audit log.
 */
class UnforcedLinesTest {
    @TempDir
    private Path temp;

    private LogDirectory directory;

    @BeforeEach
    void setUp() {
        directory = new LogDirectory(temp.resolve("audit"));
    }

    private static List<AuditEvent> event(String word) {
        return List.of(LogDirectory.event(word));
    }

    /**
     * Writes a log in which the events "a" and "b" are forced to disk, but "c", "d" and "e" are not. Returns the
     * {@link AuditEnd} that the store would save.
     */
    private AuditEnd writeLog() throws IOException {
        try (AuditLog log = directory.open(AuditEnd.NONE)) {
            log.append(event("a"));
            log.append(event("b"));
            log.write(event("c"));
            log.write(List.of(LogDirectory.event("d"), LogDirectory.event("e")));
            return log.end();
        }
    }

    private void open(AuditEnd storedEnd) throws IOException {
        try (AuditLog log = directory.open(storedEnd)) {
            log.append(event("after"));
        }
    }

    @Test
    void theEnd_containsTheUnforcedLinesAndTheirPositions() throws Exception {
        AuditEnd end = writeLog();
        assertThat(end.unforced()).extracting(Lines::file).containsExactly(1L, 1L);
        StringBuilder text = new StringBuilder();
        end.unforced().forEach(lines -> text.append(lines.text()));
        byte[] file = Files.readAllBytes(directory.file(1));
        int from = (int) end.unforced().get(0).position();
        assertThat(new String(file, from, file.length - from, StandardCharsets.US_ASCII))
                .isEqualTo(text.toString())
                .contains("\"c\"", "\"d\"", "\"e\"")
                .doesNotContain("\"b\"");
        Lines last = end.unforced().get(1);
        assertThat(last.position() + last.text().length()).isEqualTo(file.length);
        assertThat(end.head()).startsWith("6:");
    }

    @Test
    void aMachineCrashAtAnyByte_losesNoCommittedLines() throws Exception {
        AuditEnd end = writeLog();
        byte[] original = Files.readAllBytes(directory.file(1));
        for (int length = (int) end.unforced().get(0).position(); length < original.length; length += 7) {
            Files.write(directory.file(1), Arrays.copyOf(original, length));
            open(end);
            assertThat(directory.words())
                    .as("truncated at byte %d", length)
                    .containsExactly("a", "b", "c", "d", "e", "after");
            assertThat(directory.all().get(6).path("restored_lines").asInt()).isEqualTo(3);
            assertThat(directory.verify(ChainHead.parse(end.head()).orElseThrow()))
                    .isEqualTo("ok");
        }
    }

    /** After a crash, some file systems return zeros for pages that were never written. */
    @Test
    void zeroedLines_areRestored() throws Exception {
        AuditEnd end = writeLog();
        byte[] file = Files.readAllBytes(directory.file(1));
        Arrays.fill(file, (int) end.unforced().get(0).position() + 5, file.length, (byte) 0);
        Files.write(directory.file(1), file);
        open(end);
        assertThat(directory.words()).containsExactly("a", "b", "c", "d", "e", "after");
        assertThat(directory.verify()).isEqualTo("ok");
    }

    @Test
    void anIntactFile_isLeftUnchanged() throws Exception {
        AuditEnd end = writeLog();
        open(end);
        assertThat(directory.events()).doesNotContain("recovered");
        // Open the audit log again, with the same saved copy of the log's last lines. The registry's store updates that
        // copy only on a commit, so the log file can contain newer lines than the copy.
        open(end);
        assertThat(directory.words()).containsExactly("a", "b", "c", "d", "e", "after", "after");
        assertThat(directory.verify()).isEqualTo("ok");
    }

    /** A crash can leave zeros in the middle of a file, because later pages may reach the disk before earlier ones. */
    @Test
    void zerosInTheMiddle_areRestored_andLaterLinesArePreserved() throws Exception {
        AuditEnd end = writeLog();
        open(end);
        byte[] file = Files.readAllBytes(directory.file(1));
        int from = (int) end.unforced().get(0).position();
        Arrays.fill(file, from + 3, from + 200, (byte) 0);
        Files.write(directory.file(1), file);
        open(end);
        assertThat(directory.words()).containsExactly("a", "b", "c", "d", "e", "after", "after");
        assertThat(directory.verify()).isEqualTo("ok");
    }

    @ParameterizedTest
    @ValueSource(strings = {"D", "much longer than before", ""})
    void anEditedUnforcedLine_isReported_andNotOverwritten(String word) throws Exception {
        AuditEnd end = writeLog();
        open(end);
        List<String> edited = directory.lines(1).stream()
                .map(line -> line.replace("\"d\"", '"' + word + '"'))
                .toList();
        directory.rewrite(1, edited);
        open(end);
        assertThat(directory.lines(1)).isEqualTo(edited);
        assertThat(directory.events()).contains("chain-broken").doesNotContain("recovered");
    }

    /** Verifies that recovery does not restore audit lines whose copy in the store is corrupt. */
    @Test
    void storedLinesWithABrokenChain_areNotRestored() throws Exception {
        AuditEnd end = writeLog();
        byte[] original = Files.readAllBytes(directory.file(1));
        List<Lines> lines = end.unforced();
        Lines last = lines.get(1);
        int from = (int) lines.get(0).position();
        for (Lines bad : List.of(
                new Lines(1, last.position(), last.text().replace("\"e\"", "\"E\"")),
                new Lines(1, last.position() + 1, last.text()),
                new Lines(2, last.position(), last.text()),
                new Lines(1, last.position(), last.text().strip()),
                new Lines(1, last.position(), "not a line\n"))) {
            Files.write(directory.file(1), Arrays.copyOf(original, from));
            assertThat(CrashRecovery.restore(new AuditFiles(directory.path), 1, List.of(lines.get(0), bad)))
                    .isZero();
            assertThat(Files.size(directory.file(1))).isEqualTo(from);
        }
        assertThat(CrashRecovery.restore(new AuditFiles(directory.path), 1, lines))
                .isEqualTo(3);
        assertThat(Files.readAllBytes(directory.file(1))).isEqualTo(original);
    }

    @Test
    void aFileThatLostForcedLinesOrWasReplaced_isNotRestored() throws Exception {
        AuditEnd end = writeLog();
        List<String> lines = directory.lines(1);
        directory.rewrite(1, lines.subList(0, 2));
        open(end);
        assertThat(directory.words()).containsExactly("a", "after");
        Files.delete(directory.file(1));
        directory.write(LogDirectory.LARGE_LIMITS, "x".repeat(20), "y".repeat(500), "z");
        open(end);
        assertThat(directory.events()).doesNotContain("recovered");
        assertThat(directory.words()).endsWith("z", "after");
    }

    @Test
    void forcedLines_areRemovedFromTheEnd() throws Exception {
        try (AuditLog log = directory.open(AuditEnd.NONE)) {
            log.append(event("a"));
            log.write(event("b"));
            assertThat(log.forcedHead().seq()).isEqualTo(2);
            log.force();
            assertThat(log.end().unforced()).isEmpty();
            assertThat(log.forcedHead()).isEqualTo(log.head());
            log.write(event("c"));
            log.append(event("d"));
            assertThat(log.end().unforced()).isEmpty();
            for (int batch = 0; batch < UnforcedLines.MAX_BATCHES; batch++) {
                log.write(event("e"));
            }
            assertThat(log.end().unforced()).hasSize(UnforcedLines.MAX_BATCHES);
            log.write(event("f"));
            assertThat(log.end().unforced()).isEmpty();
            log.write(event("g"));
            log.write(Collections.nCopies(40, LogDirectory.event("h".repeat(200))));
            assertThat(log.end().unforced()).as("a large batch is forced").isEmpty();
        }
    }

    @Test
    void aNewFile_startsWithNoUnforcedLines() throws Exception {
        TestClock clock = new TestClock(LogDirectory.NOON);
        try (AuditLog log = AuditLog.open(
                directory.path,
                LogDirectory.LARGE_LIMITS.with(Setting.AUDIT_FILE_SIZE, 600L),
                clock,
                Optional.of(AuditEnd.NONE))) {
            while (log.fileNumber() == 1) {
                log.write(event("word"));
            }
            assertThat(log.end().unforced()).isEmpty();
            assertThat(directory.verify(log.head())).isEqualTo("ok");
        }
    }

    @Test
    void withoutADurableStore_everyWriteIsForced() throws Exception {
        try (AuditLog log = directory.open()) {
            log.append(event("a"));
            log.write(event("b"));
            assertThat(log.end().unforced()).isEmpty();
            assertThat(log.forcedHead()).isEqualTo(log.head());
        }
    }

    /**
     * After an I/O error, the kernel may discard pages that it has not written to disk yet. The log must therefore
     * write its unforced lines again.
     */
    @Test
    void afterAWriteFailure_unforcedLinesAreRewritten() throws Exception {
        try (AuditLog log = directory.open(AuditEnd.NONE)) {
            log.append(event("a"));
            log.write(event("b"));
            Path moved = temp.resolve("away");
            Files.move(directory.file(1), moved);
            assertThatThrownBy(() -> log.write(event("lost"))).isInstanceOf(IOException.class);
            byte[] file = Files.readAllBytes(moved);
            Arrays.fill(file, (int) log.end().unforced().get(0).position(), file.length, (byte) 0);
            Files.write(moved, file);
            Files.move(moved, directory.file(1));
            log.write(event("c"));
            assertThat(directory.words()).containsExactly("a", "b", "c");
            assertThat(directory.verify(log.head())).isEqualTo("ok");
        }
    }
}
