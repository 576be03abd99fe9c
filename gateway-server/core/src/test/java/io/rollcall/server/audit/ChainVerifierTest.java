package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the verifier reports the first invalid line for each kind of tampering. */
class ChainVerifierTest {
    /** Settings with a file size limit so small that each log file holds only a header line and two events. */
    private static final Settings THREE_LINES =
            TestSettings.DEFAULTS.with(Setting.AUDIT_FILE_SIZE, 600L).with(Setting.AUDIT_MAX_SIZE, 24_000L);

    @TempDir
    private Path temp;

    private LogDirectory directory;
    private ChainHead head;

    @BeforeEach
    void setUp() throws Exception {
        directory = new LogDirectory(temp.resolve("audit"));
        head = directory.write(THREE_LINES, "a", "b", "c", "d", "e", "f");
        assertThat(directory.files()).hasSize(3);
        assertThat(directory.verify(head)).isEqualTo("ok");
    }

    @Test
    void anEditedLine_isDetected() throws Exception {
        List<String> lines = new ArrayList<>(directory.lines(2));
        lines.set(1, lines.get(1).replace("\"c\"", "\"C\""));
        directory.rewrite(2, lines);
        assertThat(directory.verify()).isEqualTo("audit-000002.jsonl:2: the hash does not match the line's content");
    }

    @Test
    void anEditedLineWithARecomputedHash_isDetectedAtTheNextLine() throws Exception {
        List<String> lines = new ArrayList<>(directory.lines(2));
        AuditLine first = AuditLine.parse(lines.get(0)).orElseThrow();
        lines.set(
                1,
                AuditLine.format(first.head(), LogDirectory.event("C").fields()).strip());
        directory.rewrite(2, lines);
        assertThat(directory.verify())
                .isEqualTo("audit-000002.jsonl:3: the hash chain is broken: line 6 does not follow line 5");
    }

    @Test
    void aDeletedLine_isDetected() throws Exception {
        List<String> lines = new ArrayList<>(directory.lines(2));
        lines.remove(1);
        directory.rewrite(2, lines);
        assertThat(directory.verify())
                .isEqualTo("audit-000002.jsonl:2: the hash chain is broken: line 6 does not follow line 4");
    }

    @Test
    void reorderedLines_areDetected() throws Exception {
        List<String> lines = new ArrayList<>(directory.lines(2));
        Collections.swap(lines, 1, 2);
        directory.rewrite(2, lines);
        assertThat(directory.verify())
                .isEqualTo("audit-000002.jsonl:2: the hash chain is broken: line 6 does not follow line 4");
    }

    @Test
    void aDuplicatedLine_isDetected() throws Exception {
        List<String> lines = new ArrayList<>(directory.lines(2));
        lines.add(1, lines.get(1));
        directory.rewrite(2, lines);
        assertThat(directory.verify())
                .isEqualTo("audit-000002.jsonl:3: the hash chain is broken: line 5 does not follow line 5");
    }

    @Test
    void anInsertedLine_isDetected() throws Exception {
        List<String> lines = new ArrayList<>(directory.lines(2));
        lines.add(1, "{\"event\":\"change\"}");
        directory.rewrite(2, lines);
        assertThat(directory.verify()).isEqualTo("audit-000002.jsonl:2: not a valid audit log line");
    }

    @Test
    void aMissingFile_isDetected() throws Exception {
        Files.delete(directory.file(2));
        assertThat(directory.verify()).isEqualTo("audit-000002.jsonl: the file is missing");
    }

    @Test
    void aMissingOldestFile_isDetected_becauseTheLogNamesIt() throws Exception {
        Files.delete(directory.file(1));
        assertThat(directory.verify())
                .isEqualTo("audit-000001.jsonl: the file is missing, but its deletion was not logged");
    }

    @Test
    void anEmptyDirectory_failsVerification() throws Exception {
        for (Path file : directory.files()) {
            Files.delete(file);
        }
        assertThat(directory.verify()).endsWith("no audit log files found (audit-000001.jsonl or later)");
    }

    @Test
    void truncation_isDetectedWithAHead() throws Exception {
        List<String> lines = directory.lines(3);
        directory.rewrite(3, lines.subList(0, lines.size() - 1));
        assertThat(directory.verify()).isEqualTo("ok");
        assertThat(directory.verify(head))
                .isEqualTo(
                        "audit-000003.jsonl:end: the log may have been truncated: it ends at line 8, but --head refers to line 9");
        Files.delete(directory.file(3));
        assertThat(directory.verify(head))
                .isEqualTo(
                        "audit-000002.jsonl:end: the log may have been truncated: it ends at line 6, but --head refers to line 9");
    }

    @Test
    void aRewrittenLog_isDetectedWithAHead() throws Exception {
        LogDirectory forged = new LogDirectory(temp.resolve("forged"));
        forged.write(THREE_LINES, "a", "b", "c", "D", "e", "f");
        assertThat(forged.verify()).isEqualTo("ok");
        assertThat(forged.verify(head))
                .isEqualTo("audit-000003.jsonl:3: line 9 does not have the hash given in --head");
    }
}
