package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.audit.AuditEvent.Kind;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the verifier detects each kind of tampering with the rows of a real log. */
class ChainVerifierTest extends AuditTrailFixture {
    private static final String ALPHA = " WHERE chain = 'alpha'";

    private ChainHead head;

    @BeforeEach
    void writeLog() throws Exception {
        log.audit.recordStartup("1.2.3");
        log.write("alpha", "a1", "a2?", "a3");
        log.write("beta", "b1");
        log.write("alpha", "a4");
        head = log.checkpoint();
    }

    private AuditRecord alpha(int seq) throws IOException {
        return log.texts().stream()
                .map(text -> AuditRecord.parse(text).orElseThrow())
                .filter(record -> record.chain().equals("alpha") && record.seq() == seq)
                .findFirst()
                .orElseThrow();
    }

    private void removeLastCheckpoint() throws SQLException {
        log.sql("DELETE FROM audit_record WHERE chain = '_checkpoints' AND seq = " + head.seq());
    }

    @Test
    void anIntactLog_verifiesWithAnyOfItsHeads() throws Exception {
        log.write("alpha", "a5");
        ChainHead later = log.checkpoint();
        log.write("beta", "b2");
        assertThat(later).isNotEqualTo(head);
        assertThat(List.of(log.verify(), log.verify(head), log.verify(later))).containsOnly("ok");
    }

    @Test
    void anEditedRecord_isDetected_evenIfOnlyANonAsciiCharacterDiffers() throws Exception {
        log.sql("UPDATE audit_record SET text = replace(text, 'a2?', 'a2€')");
        assertThat(log.verify()).startsWith("record 2 of chain alpha was edited");
    }

    @Test
    void anEditedRecordWithARecomputedHash_isDetectedByTheNextRecordOrCheckpoint() throws Exception {
        for (int seq : new int[] {4, 2}) {
            String forged = AuditRecord.format(
                    "alpha", alpha(seq).previousHead(), TestLog.event("forged").fields());
            log.sql("UPDATE audit_record SET text = '" + forged + "'" + ALPHA + " AND seq = " + seq);
            assertThat(log.verify()).startsWith("record " + seq + " of chain alpha does not have the hash");
        }
    }

    @Test
    void textThatIsNoRecord_isDetected() throws Exception {
        log.sql("UPDATE audit_record SET text = substr(text, 1, 100)" + ALPHA + " AND seq = 2");
        assertThat(log.verify()).isEqualTo("the entry after record 1 of chain alpha is not a valid audit record");
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 3", "4, 4", "1, 4"})
    void removedRecords_areDetected_atTheStartMiddleAndEnd_andForAWholeChain(int from, int to) throws Exception {
        log.sql("DELETE FROM audit_record" + ALPHA + " AND seq BETWEEN " + from + " AND " + to
                + "; DELETE FROM audit_chain WHERE name = 'alpha'");
        assertThat(log.verify()).startsWith("chain alpha lacks the records " + from + " to " + to + ",");
    }

    @Test
    void reorderedRecords_areDetected() throws Exception {
        log.sql("UPDATE audit_record SET id = -1" + ALPHA + " AND seq = 2");
        assertThat(log.verify()).contains("is out of order");
    }

    @Test
    void truncationOrADroppedChain_togetherWithTheCheckpoint_isDetectedOnlyWithASavedHead() throws Exception {
        log.sql("DELETE FROM audit_record WHERE chain = 'beta' OR (chain = 'alpha' AND seq = 4)");
        removeLastCheckpoint();
        assertThat(log.verify()).isEqualTo("ok");
        assertThat(log.verify(head)).startsWith("the log may have been truncated");
    }

    @Test
    void aRewrittenLog_isDetectedOnlyWithASavedHead() throws Exception {
        try (TestLog rewritten = TestLog.start(temp.resolve("rewritten"), TestLog.LARGE_LIMITS, clock)) {
            rewritten.write("alpha", "a1", "forged");
            rewritten.checkpoint();
            assertThat(rewritten.verify()).isEqualTo("ok");
            assertThat(rewritten.verify(head)).startsWith("the log was rewritten");
        }
    }

    @Test
    void anEmptiedLog_isDetected() throws Exception {
        log.sql("DELETE FROM audit_record");
        assertThat(log.verify()).isEqualTo("the log has no records");
    }

    private void recordDeletion(String chain, long first, ChainHead last) throws IOException {
        trail.record(AuditEvent.of(clock.instant(), Kind.RECORDS_DELETED)
                .inChain(chain)
                .with("first_seq", first)
                .with("last_seq", last.seq())
                .with("last_hash", last.hash()));
    }

    @Test
    void aDeletion_excusesOnlyTheRecordsThatItNames_inItsOwnChain() throws Exception {
        ChainHead first = alpha(1).head();
        ChainHead second = alpha(2).head();
        log.sql("DELETE FROM audit_record" + ALPHA + " AND seq <= 2");
        recordDeletion("beta", 1, new ChainHead(1, second.hash()));
        recordDeletion("alpha", 1, first);
        assertThat(log.verify()).startsWith("chain alpha lacks the records 2 to 2,");
        recordDeletion("alpha", 2, second);
        assertThat(log.verify()).isEqualTo("ok");
    }

    @Test
    void aForgedDeletion_withAnotherHash_orThatSkipsRecords_isDetected() throws Exception {
        ChainHead third = alpha(3).head();
        log.sql("DELETE FROM audit_record" + ALPHA + " AND seq = 1");
        recordDeletion("alpha", 1, new ChainHead(1, third.hash()));
        assertThat(log.verify()).endsWith("does not continue from the hash of its last deleted record");
        log.sql("DELETE FROM audit_record" + ALPHA + " AND seq <= 3");
        recordDeletion("alpha", 3, third);
        assertThat(log.verify()).endsWith("does not continue the chain's earlier deletions");
    }

    private List<String> summaries() throws IOException {
        ChainVerifier verifier = new ChainVerifier(head);
        log.texts().forEach(verifier::accept);
        assertThat(verifier.fault()).isEmpty();
        return verifier.summaries();
    }

    @Test
    void aForgedDeletion_cannotHideAGapBehindTheOldRecordsThatItLeaves() throws Exception {
        ChainHead third = alpha(3).head();
        log.sql("DELETE FROM audit_record" + ALPHA + " AND seq = 3");
        recordDeletion("alpha", 1, third);
        assertThat(summaries()).anyMatch(line -> line.matches("Chain alpha starts at record 4 .* has 2 records;.*"));
    }

    @Test
    void damageThatTheGatewayHasRecorded_isReported() throws Exception {
        log.audit.checkpoints.reportDamage("alpha", "records were missing");
        log.flush();
        assertThat(summaries())
                .contains("Warning: record 5 of chain alpha reports earlier damage: records were missing");
    }
}
