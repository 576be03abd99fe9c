package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests the audit log's lifecycle, and the damage that a startup notices. */
class AuditTest {
    private static final Subject BROKEN = Subject.of(AlarmType.AUDIT_BROKEN);

    @TempDir
    private Path dataDir;

    private final TestClock clock = new TestClock(TestLog.NOON);

    private TestLog start() throws IOException {
        return TestLog.start(dataDir, TestLog.LARGE_LIMITS, clock);
    }

    private TestLog stoppedLog() throws IOException {
        try (TestLog log = start()) {
            log.write("alpha", "a1", "a2", "a3");
            return log;
        }
    }

    @Test
    void startupShutdownAndQueuedEvents_areLogged() throws Exception {
        TestLog log = start();
        try (log) {
            Audit audit = log.audit;
            assertThat(log.events()).containsExactly("gateway-started", "checkpoint");
            audit.reloads()
                    .applied(
                            Subject.of(AlarmType.TRUST_POLICY, new NamespaceName("alpha")), Map.of("ca.pem", "c0ffee"));
            audit.reloads().refused(Subject.of(AlarmType.CERTIFICATE), "expired");
            audit.refusals().onRefused(Attributes.EMPTY, "a/b", Refusal.NOT_PERMITTED.because("no"));
            assertThat(audit.refusals(Refusal.NOT_PERMITTED)).isEqualTo(1);
        }
        assertThat(dataDir.resolve("audit.db-wal")).doesNotExist();
        assertThat(log.events())
                .endsWith("checkpoint", "configuration", "configuration", "refusal", "gateway-stopped", "checkpoint");
        List<JsonNode> all = log.all();
        assertThat(all.getFirst().get("version").asString()).isEqualTo("1.2.3");
        assertThat(all.get(2).get("outcome").asString()).isEqualTo("accepted");
        assertThat(all.get(2).get("namespace").asString()).isEqualTo("alpha");
        assertThat(all.get(2).get("type").asString()).isEqualTo("trust_policy");
        assertThat(all.get(2).at("/files/ca.pem").asString()).isEqualTo("c0ffee");
        assertThat(all.get(3).has("namespace")).isFalse();
        assertThat(all.get(3).get("reason").asString()).isEqualTo("CONFIGURATION_INVALID");
        assertThat(all.get(3).get("message").asString()).isEqualTo("expired");
        assertThat(log.verify(ChainHead.parse(log.audit.head()).orElseThrow())).isEqualTo("ok");
    }

    @Test
    void aRestart_continuesEveryChain() throws Exception {
        ChainHead head = stoppedLog().audit.checkpoints.head();
        try (TestLog log = start()) {
            log.write("alpha", "a4");
            assertThat(log.with("word", "a4").getFirst().get("seq").asInt()).isEqualTo(4);
            assertThat(log.raisedAlarms()).isEmpty();
            assertThat(log.verify(head)).isEqualTo("ok");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE audit_record SET text = replace(text, '\"a2\"', '\"forged\"')",
                "DELETE FROM audit_record WHERE chain = 'alpha' AND seq = 2",
                "DELETE FROM audit_record WHERE chain = 'alpha' AND seq = 3",
                "DELETE FROM audit_record WHERE chain = 'alpha'; DELETE FROM audit_chain WHERE name = 'alpha'",
                "DELETE FROM audit_record WHERE id > 2",
                "DELETE FROM audit_record; DELETE FROM audit_chain"
            })
    void damage_isReportedByTheNextStartupOnly_andLoggingContinues(String tampering) throws Exception {
        TestLog stopped = stoppedLog();
        stopped.sql(tampering);
        try (TestLog log = start()) {
            assertThat(log.raisedAlarms()).containsExactly(BROKEN);
            assertThat(log.events()).contains("chain-broken");
            log.write("alpha", "later");
        }
        try (TestLog log = start()) {
            assertThat(log.raisedAlarms()).isEmpty();
            assertThat(log.words()).endsWith("later");
            assertThat(log.verify(stopped.audit.checkpoints.head())).isNotEqualTo("ok");
        }
    }

    @Test
    void aDeletedDatabase_isReported() throws Exception {
        stoppedLog();
        Files.delete(dataDir.resolve(AuditDatabase.FILE));
        try (TestLog log = start()) {
            assertThat(log.alarms.all()).singleElement().asString().contains("emptied, deleted or restored");
        }
    }

    @Test
    void truncationWhileRunning_isReportedByTheNextCheckpoint() throws Exception {
        try (TestLog log = start()) {
            log.write("alpha", "a1", "a2");
            log.sql("DELETE FROM audit_record WHERE chain = 'alpha' AND seq = 2");
            log.checkpoint();
            assertThat(log.raisedAlarms()).containsExactly(BROKEN);
        }
    }

    @Test
    void anotherStore_startsAnotherLog_thatNamesThePreviousOne() throws Exception {
        TestLog previous = stoppedLog();
        try (SqliteStore store = SqliteStore.open(dataDir, new SecureRandom());
                TestLog log = new TestLog(dataDir, store, TestLog.LARGE_LIMITS, clock, () -> 0)) {
            log.audit.recordStartup("1.2.3");
            assertThat(log.raisedAlarms()).isEmpty();
            assertThat(log.all().getFirst().get("previous_head").asString()).isEqualTo(previous.audit.head());
            List<String> active = new ArrayList<>();
            new AuditSource(dataDir).forEach(active::add);
            assertThat(active).isEqualTo(log.texts());
        }
        assertThat(previous.words()).hasSize(3);
    }

    @Test
    void anUnwritableLog_isReportedAtStartup_andAtRuntime() throws Exception {
        Files.writeString(dataDir.resolve(AuditDatabase.FILE), "not a database");
        assertThatThrownBy(this::start).hasMessageContaining("audit.db is damaged");
        Files.delete(dataDir.resolve(AuditDatabase.FILE));
        try (TestLog log = start()) {
            log.makeUnwritable();
            assertThatThrownBy(() -> log.audit.trail().record(TestLog.event("a")))
                    .isInstanceOf(IOException.class);
            assertThat(log.audit.isWritable()).isFalse();
            assertThat(log.raisedAlarms()).containsExactly(Subject.of(AlarmType.AUDIT_LOG));
            log.makeWritable();
            log.audit.trail().record(TestLog.event("b"));
            assertThat(log.audit.isWritable()).isTrue();
            assertThat(log.raisedAlarms()).isEmpty();
        }
    }

    @Test
    void anExport_hasTheOriginalText_canBeFiltered_andVerifies() throws Exception {
        try (TestLog log = start()) {
            log.write("alpha", "old");
            clock.advance(Duration.ofHours(1));
            log.write("beta", "other");
            log.write("alpha", "new");
            ChainHead head = log.checkpoint();
            assertThat(export(dataDir, "", "")).isEqualTo(log.texts());
            assertThat(export(dataDir, "alpha", "2026-01-31T14:00:00+01:00"))
                    .singleElement()
                    .asString()
                    .contains("\"new\"");
            assertThat(TestLog.verify(export(dataDir, "alpha", ""), null)).isEqualTo("ok");
            Path file = Files.write(dataDir.resolve("export.jsonl"), export(dataDir, "", ""));
            assertThat(TestLog.verify(export(file, "", ""), head)).isEqualTo("ok");
        }
    }

    private static List<String> export(Path source, String chain, String since) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Instant start =
                since.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(since).toInstant();
        new AuditSource(source).export(chain, start, out);
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
