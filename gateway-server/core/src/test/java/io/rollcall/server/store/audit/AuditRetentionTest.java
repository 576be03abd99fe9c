package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.sqlite.AuditDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which records retention deletes, and that the log verifies afterward. */
class AuditRetentionTest {
    private static final long MAX_BYTES = 512 << 10;
    private static final String WORD = "x".repeat(250);

    @TempDir
    private Path dataDir;

    private final TestClock clock = new TestClock(TestLog.NOON);
    private TestLog log;

    @BeforeEach
    void start() throws IOException {
        log = TestLog.start(dataDir, new AuditSettings(Duration.ofDays(30), MAX_BYTES, false), clock);
    }

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    private void flood(String namespace, int records) throws IOException {
        log.write(namespace, Collections.nCopies(records, WORD).toArray(String[]::new));
    }

    private void enforceAfter(Duration elapsed) throws IOException {
        clock.advance(elapsed);
        log.audit.retention.enforce();
    }

    @Test
    void expiredRecords_areDeleted_andTheDeletionIsRecorded() throws Exception {
        flood("alpha", 300);
        enforceAfter(Duration.ofDays(20));
        log.write("alpha", "young");
        ChainHead head = log.checkpoint();
        assertThat(log.words()).hasSize(301);
        enforceAfter(Duration.ofDays(11));
        assertThat(log.words()).containsExactly("young");
        assertThat(log.with("chain", "alpha")).last().satisfies(deletion -> {
            assertThat(deletion.get("event").asString()).isEqualTo("records-deleted");
            assertThat(deletion.get("last_seq").asInt()).isEqualTo(300);
            assertThat(deletion.get("limit").asString()).isEqualTo("age");
        });
        assertThat(log.verify(head)).isEqualTo("ok");
        assertThat(log.verify(new ChainHead(1, head.hash()))).contains("no longer retained");
    }

    @Test
    void theChainOfADeletedNamespace_isRemovedOnceItsEventsHaveExpired_andTheLogStillVerifies() throws Exception {
        log.write("idle", "a");
        log.write("job", "b");
        enforceAfter(Duration.ofDays(20));
        log.write("job", "c");
        enforceAfter(Duration.ofDays(11));
        log.tenants.putDeleted("job", null);
        ChainHead listing = log.checkpoint();
        assertThat(log.words()).containsExactly("c");

        enforceAfter(Duration.ofDays(20));
        log.checkpoint();
        assertThat(log.audit.reader().namespaceChains()).containsExactly("idle");
        assertThat(log.with("chain", "job")).isEmpty();
        assertThat(log.verify(listing)).isEqualTo("ok");
        List<String> texts = log.texts();
        assertThat(TestLog.verify(texts.subList(0, texts.size() - 1), null))
                .as("without the checkpoint that accounts for the removal")
                .contains("chain job lacks");

        log.tenants.put("job", null);
        log.write("job", "d");
        assertThat(log.verify(log.checkpoint())).isEqualTo("ok");
        assertThat(log.with("chain", "job"))
                .map(record -> record.get("seq").asInt())
                .containsExactly(1);
        assertThat(log.raisedAlarms()).isEmpty();
    }

    @Test
    void aCrashRightAfterAChainWasRemoved_isNotReportedAsDamage() throws Exception {
        log.write("job", "a");
        enforceAfter(Duration.ofDays(31));
        ChainHead saved = log.checkpoint();
        log.audit.trail().checkpoint("job"::equals);
        assertThat(log.audit.checkpoints.head()).isEqualTo(saved);

        log.checkpoint();
        assertThat(log.raisedAlarms()).isEmpty();
        assertThat(log.verify(saved)).isEqualTo("ok");
    }

    @Test
    void anIdleLog_keepsItsLatestCheckpoint_andDoesNotGrow() throws Exception {
        log.write("alpha", "a");
        ChainHead head = log.checkpoint();
        enforceAfter(Duration.ofDays(31));
        List<String> after = log.texts();
        enforceAfter(Duration.ofDays(31));
        assertThat(log.texts()).isEqualTo(after);
        assertThat(log.verify(head)).isEqualTo("ok");
    }

    @Test
    void aFloodingNamespace_losesOnlyItsOwnRecords_andTheFileStaysWithinTheLimit() throws Exception {
        ChainHead head = log.checkpoint();
        for (int round = 0; round < 30; round++) {
            log.write("beta", "b" + round);
            flood("alpha", 100);
            enforceAfter(Duration.ofSeconds(10));
            assertThat(log.audit.reader().diskBytes()).isLessThan(MAX_BYTES * 11 / 10);
        }
        assertThat(log.with("chain", "beta")).hasSize(30);
        assertThat(log.with("chain", "alpha"))
                .as("may use more than an equal share")
                .hasSizeGreaterThan(400);
        assertThat(log.raisedAlarms()).containsExactly(Subject.of(AlarmType.AUDIT_SHARE, new NamespaceName("alpha")));
        assertThat(log.verify(head)).isEqualTo("ok");

        enforceAfter(Duration.ofDays(31));
        assertThat(log.raisedAlarms()).isEmpty();
        log.close();
        assertThat(Files.size(dataDir.resolve(AuditDatabase.FILE))).isLessThan(MAX_BYTES * 13 / 10);
    }

    @Test
    void twoFloodingNamespaces_getEqualShares() throws Exception {
        flood("alpha", 1_500);
        flood("beta", 700);
        enforceAfter(Duration.ofSeconds(10));
        Map<String, Chain> chains = log.audit.reader().chains();
        assertThat(chains.get("beta").bytes()).isGreaterThan(MAX_BYTES / 6);
        assertThat(chains.get("alpha").bytes()).isGreaterThan(MAX_BYTES / 6);
        assertThat(log.audit.reader().diskBytes()).isLessThan(MAX_BYTES * 11 / 10);
    }

    @Test
    void accountChangesAndCheckpoints_surviveAFloodFromTenantsAndAnonymousClients() throws Exception {
        log.audit
                .trail()
                .record(AuditEvent.of(clock.instant(), Kind.CONSOLE_ACTION)
                        .with("details", "mallory")
                        .inAccounts());
        ChainHead head = log.checkpoint();
        for (int i = 0; i < 1_500; i++) {
            log.audit
                    .trail()
                    .enqueue(AuditEvent.of(clock.instant(), Kind.REFUSAL).with("message", WORD));
        }
        flood("alpha", 1_500);
        enforceAfter(Duration.ofSeconds(10));
        assertThat(log.events()).as("the gateway's chain has lost records").doesNotContain("gateway-started");
        assertThat(log.with("details", "mallory")).hasSize(1);
        assertThat(log.verify(head)).isEqualTo("ok");
    }

    @Test
    void theRegistrysTables_doNotCountTowardTheLimit() throws Exception {
        log.sql("CREATE TABLE other (data BLOB); INSERT INTO other VALUES (zeroblob(4000000))");
        flood("alpha", 500);
        enforceAfter(Duration.ofSeconds(10));
        assertThat(log.words()).hasSize(500);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM audit_record WHERE chain = 'alpha' AND seq = 1",
                "UPDATE audit_record SET text = replace(text, 'second', 'forged')"
            })
    void damagedRecords_areReportedBeforeTheyAreDeleted(String tampering) throws Exception {
        log.write("alpha", "first", "second", "third");
        log.sql(tampering);
        enforceAfter(Duration.ofDays(31));
        assertThat(log.words()).isEmpty();
        assertThat(log.with("event", "chain-broken")).hasSize(1);
        assertThat(log.raisedAlarms()).containsExactly(Subject.of(AlarmType.AUDIT_BROKEN));
    }

    @Test
    void recordsThatWereDeletedByHand_stopCountingTowardTheLimit() throws Exception {
        flood("alpha", 3_000);
        log.sql("DELETE FROM audit_record WHERE chain = 'alpha'");
        flood("alpha", 10);
        enforceAfter(Duration.ofSeconds(10));
        log.write("alpha", "later");
        enforceAfter(Duration.ofSeconds(10));
        assertThat(log.words()).contains("later");
        assertThat(log.raisedAlarms()).containsExactly(Subject.of(AlarmType.AUDIT_BROKEN));
    }

    @Test
    void aScan_verifies_andHoldsNoSnapshot_whileRetentionDeletesTheRecordsAheadOfIt() throws Exception {
        flood("alpha", 4_000);
        List<String> texts = new ArrayList<>();
        new AuditSource(dataDir).forEach(text -> {
            if (texts.isEmpty()) {
                enforceAfter(Duration.ofSeconds(10));
            }
            texts.add(text);
        });
        assertThat(texts).as("the scan has seen the deletion").hasSizeLessThan(4_000);
        assertThat(TestLog.verify(texts, null)).isEqualTo("ok");
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 50"})
    void i4_aTeamWithManyNamespaces_losesOnlyTheRecordsOfItsBusyOnes(boolean areDeleted, int ofDatabase)
            throws Exception {
        ChainHead head = log.checkpoint();
        log.tenants.put("ci-db", "ci");
        flood("ci-db", ofDatabase);
        flood("beta", 150);
        for (int number = 0; number < 20; number++) {
            flood("ci-" + number, 80);
            log.tenants.put("ci-" + number, "ci");
            if (areDeleted) {
                log.tenants.putDeleted("ci-" + number, "ci");
            }
        }

        enforceAfter(Duration.ofSeconds(10));

        assertThat(log.with("chain", "beta")).hasSize(150);
        assertThat(log.with("chain", "ci-db")).hasSize(ofDatabase);
        assertThat(log.audit.reader().diskBytes()).isLessThan(MAX_BYTES * 12 / 10);
        assertThat(log.raisedAlarms()).hasSize(areDeleted ? 0 : 20);
        assertThat(log.verify(head)).isEqualTo("ok");
    }

    @Test
    void retention_shrinksOneChainAfterAnother_withoutSortingThemAfterEachBatch() throws Exception {
        flood("alpha", 1_010);
        flood("beta", 1_000);
        enforceAfter(Duration.ofSeconds(10));
        assertThat(log.with("event", "records-deleted"))
                .map(record -> record.get("chain").asString())
                .startsWith("alpha", "alpha", "alpha")
                .contains("beta");
    }
}
