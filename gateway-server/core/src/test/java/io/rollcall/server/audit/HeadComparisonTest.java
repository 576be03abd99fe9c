package io.rollcall.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the startup check of the audit log. The registry's store saves the sequence number and hash of the log's last
 * line, and the check compares the log with those saved values.
 */
class HeadComparisonTest {
    private static final Settings SMALL =
            TestSettings.DEFAULTS.with(Setting.AUDIT_FILE_SIZE, 600L).with(Setting.AUDIT_MAX_SIZE, 24_000L);

    @TempDir
    private Path temp;

    private LogDirectory directory;
    private ChainHead end;

    @BeforeEach
    void setUp() throws Exception {
        directory = new LogDirectory(temp.resolve("audit"));
        end = directory.write(SMALL, "a", "b", "c", "d", "e", "f");
        assertThat(directory.files()).hasSizeGreaterThan(2);
    }

    private Optional<String> compare(String storedHead) throws Exception {
        return new HeadComparison(new AuditFiles(directory.path), end).compareWith(storedHead);
    }

    @Test
    void theLog_mayBeAheadOfTheStore_butNotBehind() throws Exception {
        assertThat(compare(end.toString())).isEmpty();
        for (long file = 1; file <= directory.files().size(); file++) {
            for (String line : directory.lines(file)) {
                assertThat(compare(AuditLine.parse(line).orElseThrow().head().toString()))
                        .isEmpty();
            }
        }
        assertThat(compare(new ChainHead(end.seq() + 1, end.hash()).toString()))
                .hasValue("at startup, the log's last line was line " + end.seq()
                        + ", but according to the store, the log had already reached line " + (end.seq() + 1));
    }

    @Test
    void aHashMismatch_isReportedInAnyFile() throws Exception {
        for (long seq = 1; seq <= end.seq(); seq++) {
            assertThat(compare(new ChainHead(seq, "ab".repeat(32)).toString()))
                    .hasValue("line " + seq + " does not match the hash that the store recorded for it");
        }
    }

    @Test
    void aMissingHead_isAccepted_andAMalformedHeadIsReported() throws Exception {
        assertThat(compare("")).isEmpty();
        assertThat(compare("17:abc")).hasValue("the store's record of the last audit line cannot be parsed: 17:abc");
    }

    @Test
    void aHeadInAnArchivedFile_isAcceptedWithoutComparison() throws Exception {
        AuditLine first = AuditLine.parse(directory.lines(1).get(0)).orElseThrow();
        List<Path> files = directory.files();
        java.nio.file.Files.delete(files.get(0));
        assertThat(compare(first.head().toString())).isEmpty();
    }
}
