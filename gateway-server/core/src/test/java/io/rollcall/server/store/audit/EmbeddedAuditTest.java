package io.rollcall.server.store.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registrations;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.StoreCopy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the audit log in the embedded store's database, where a change and its record share one transaction. */
class EmbeddedAuditTest {
    private static final NamespaceName ALPHA = new NamespaceName("alpha");

    @TempDir
    private Path dataDir;

    private final TestClock clock = new TestClock(TestLog.NOON);
    private SqliteStore store;
    private TestLog log;
    private Registry registry;

    @BeforeEach
    void start() throws IOException {
        store = SqliteStore.open(dataDir, new SecureRandom());
        log = new TestLog(dataDir, store, TestLog.LARGE_LIMITS, clock, () -> 0);
        log.audit.recordStartup("1.2.3");
        registry = Registry.open(
                store, log.audit.changes(), List.of(ALPHA), List.of(log.audit.namespaces()), clock, System::nanoTime);
    }

    @AfterEach
    void stop() throws IOException {
        registry.close();
        log.close();
        store.close();
    }

    private void register(int node) {
        Registrations.register(registry.of(ALPHA), AuditTrailFixture.NODE_1, node, node);
    }

    @ParameterizedTest
    @ValueSource(strings = {"audit_record", "audit_chain", "node"})
    void d2_aChangeAndItsRecord_areCommittedTogetherOrNotAtAll(String failingTable) throws Exception {
        register(1);
        log.sql("CREATE TRIGGER failure BEFORE INSERT ON " + failingTable + " BEGIN SELECT raise(ABORT, 'no'); END");
        assertThatThrownBy(() -> register(2)).hasCauseInstanceOf(RefusedException.class);
        assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(1);
        log.sql("DROP TRIGGER failure");
        register(3);
        stop();
        start();
        assertThat(registry.of(ALPHA).state().nodes().values())
                .map(node -> node.id().value())
                .containsExactlyInAnyOrder(1, 3);
        assertThat(log.with("event", "change"))
                .map(record -> record.at("/request/node").asInt())
                .containsExactly(1, 3);
        assertThat(log.events()).doesNotContain("not-committed", "chain-broken");
        assertThat(log.verify()).isEqualTo("ok");
    }

    @Test
    void aBackup_hasNoAuditRecords_andTheLossOfTheLogIsReported(@TempDir Path backups) throws Exception {
        register(1);
        stop();
        Path backup = backups.resolve("backup.db");
        StoreCopy.write(StoreCopy.read(dataDir.resolve(SqliteStore.FILE)), backup, new SecureRandom());
        assertThat(Files.readString(backup, StandardCharsets.ISO_8859_1)).doesNotContain("spiffe://", "checkpoint");
        Files.delete(dataDir.resolve(SqliteStore.FILE));
        StoreCopy.restore(StoreCopy.read(backup), backups, "restored", Instant.EPOCH, _ -> {});
        Files.move(backups.resolve(SqliteStore.FILE), dataDir.resolve(SqliteStore.FILE));
        start();
        assertThat(registry.of(ALPHA).state().liveCount()).isEqualTo(1);
        assertThat(log.raisedAlarms()).containsExactly(Subject.of(AlarmType.AUDIT_BROKEN));
    }

    @Test
    @Tag("e2e")
    void aLargeDatabase_opensWithoutReadingTheAuditRecords_butItsRegistryIsStillChecked() throws Exception {
        register(1);
        stop();
        // A row that violates NOT NULL is damage that only an integrity check of its table finds.
        log.sql("INSERT INTO audit_record VALUES (-1, 'x', 1, 'x', NULL, 1, 'x')");
        requireNotNull("audit_record", "category TEXT");
        assertThatThrownBy(() -> SqliteStore.open(dataDir, new SecureRandom())).hasMessageContaining("is damaged");
        log.sql("CREATE TABLE other (data BLOB); INSERT INTO other VALUES (NULL), (zeroblob(68000000))");
        SqliteStore.open(dataDir, new SecureRandom()).close();
        requireNotNull("other", "data BLOB");
        assertThatThrownBy(() -> SqliteStore.open(dataDir, new SecureRandom())).hasMessageContaining("is damaged");
    }

    private void requireNotNull(String table, String column) throws SQLException {
        log.sql("PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, '" + column + "', '" + column
                + " NOT NULL') WHERE name = '" + table + "'");
    }
}
