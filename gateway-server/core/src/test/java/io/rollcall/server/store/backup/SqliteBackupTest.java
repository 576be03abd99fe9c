package io.rollcall.server.store.backup;

import static io.rollcall.server.store.backup.SampleData.NEW;
import static io.rollcall.server.store.backup.SampleData.OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.backup.SampleData.State;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.Queries;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.StoreCopy;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backups of a data directory, and restores into one. */
class SqliteBackupTest {
    private final SecureRandom random = new SecureRandom();

    @TempDir
    private Path dir;

    private Path withOldState(String name) throws IOException {
        Path data = Files.createDirectory(dir.resolve(name));
        restore(data, OLD);
        return data;
    }

    private Backups backups(Path data) throws IOException {
        return Backups.of(data, SampleData.CLOCK, random);
    }

    private void restore(Path data, BackupContent backup) throws IOException {
        backups(data).restore(new ByteArrayInputStream(SampleData.archive(backup)), new EnrollmentRestore(null, true));
    }

    /** Opens the directory in the same order as a gateway. */
    private State start(Path data) throws IOException {
        SqliteStore.requireNotLost(data);
        try (SqliteStore store = SqliteStore.open(data, random)) {
            return State.of(new StoreContent(
                    store.load(), new SqliteBackupStore(data).read().records()));
        }
    }

    private static List<String> auditRecords(Path path) throws IOException {
        List<String> records = new ArrayList<>();
        new AuditSource(path).forEach(records::add);
        return records;
    }

    private static List<String> files(Path data, String part) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.contains(part))
                    .toList();
        }
    }

    @Test
    void aBackup_isOwnerOnly_hasNoSessions_andNeverOverwritesAFile() throws IOException {
        Path data = withOldState("data");
        Path file = dir.resolve("backup.zip");
        assertThat(backups(data).backUp(file).report())
                .contains(": 1 namespace, 1 node, 1 account, 0 API tokens, 1 certificate block\n", "another machine");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        State old = State.of(OLD);
        assertThat(State.of(BackupArchive.read(file).content()))
                .isEqualTo(new State(old.namespaces(), Sets.difference(old.records(), Set.of(SampleData.SESSION))));
        assertThatThrownBy(() -> backups(data).backUp(file)).hasMessageContaining("already exists");
    }

    @Test
    void theStoreThatAGatewayLeftForEtcd_isNotUsedWithoutAConfiguration() throws IOException {
        Path data = withOldState("data");
        SeenRevision seen = SeenRevision.in(data, random); // a start that was refused, because etcd had no registry
        backups(data).backUp(new ByteArrayOutputStream());

        StoreInternals.useRegistry(seen, "in-etcd");
        assertThatThrownBy(() -> backups(data)).hasMessageContainingAll("used with etcd", "--config");
    }

    @Test
    void aRestore_needsADirectory_thatNoOtherProcessHasLocked() throws IOException {
        DataDirectory gateway = DataDirectory.lock(dir);
        try (gateway) {
            assertThatThrownBy(() -> restore(dir, NEW)).hasMessageContaining("stop the gateway");
            assertThatThrownBy(() -> backups(dir).findPrevious(null)).hasMessageContaining("stop the gateway");
        }
        restore(dir, NEW);
        assertThat(files(dir, "")).containsOnly("registry.db", "gateway.lock", "last-backup");
        assertThat(start(dir)).isEqualTo(State.of(NEW));
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry.db", "registry.db-wal", "audit.head", "audit.db"})
    void aRestore_setsTheOldFilesAside_evenIfTheyAreDamaged(String name) throws IOException {
        Files.writeString(dir.resolve(name), "old data");

        restore(dir, NEW);

        assertThat(replaced(dir).resolve(name)).hasContent("old data");
        assertThat(start(dir)).isEqualTo(State.of(NEW));
    }

    private static Path replaced(Path data) throws IOException {
        return data.resolve(Iterables.getOnlyElement(files(data, "replaced-")));
    }

    @Test
    void thePreviousStore_mustBeReadable_unlessItIsDeclined() throws IOException {
        Files.writeString(dir.resolve(SqliteStore.FILE), "old data");

        assertThatThrownBy(() -> backups(dir).findPrevious(null))
                .hasMessageContainingAll("cannot be read (it has no SQLite header)", "--previous none");
        assertThatThrownBy(() -> backups(dir).findPrevious("/rollcall/"))
                .hasMessageContaining("is not a directory that contains registry.db");
        assertThat(backups(dir).findPrevious("none")).isEmpty();
    }

    @Test
    void i6_aRestoreThatIsInterruptedWhileItMovesTheOldStore_stillFindsThatStore() throws IOException {
        Path data = withOldState("data");
        List<RawRecord> old = backups(data).readRecords();
        Files.writeString(data.resolve("audit-stdout.position"), "1");
        assertThatThrownBy(() -> StoreCopy.restore(NEW.store(), data, "new", Instant.EPOCH, _ -> {
                    throw new IOException("the disk failed");
                }))
                .isInstanceOf(UnfinishedException.class);
        Files.move(replaced(data).resolve("audit-stdout.position"), data.resolve("audit-stdout.position"));

        assertThat(backups(data).findPrevious(null).orElseThrow().records()).isEqualTo(old);
        restore(data, NEW);

        assertThat(replaced(data).resolve("audit-stdout.position")).hasContent("1");
        assertThat(auditRecords(replaced(data))).hasSize(1);
        assertThat(start(data)).isEqualTo(State.of(NEW));
    }

    @Test
    void d3_anInterruptedRestore_keepsGatewaysOut_andCanBeRepeatedWithAnyBackup() throws IOException {
        Files.createFile(dir.resolve("registry.db.create")); // left by a first start that crashed
        assertThatThrownBy(() -> StoreCopy.restore(NEW.store(), dir, "new", Instant.EPOCH, _ -> {
                    throw new IOException("the disk failed");
                }))
                .isInstanceOf(UnfinishedException.class);
        assertThatThrownBy(() -> start(dir)).hasMessageContaining("has not finished");
        assertThatThrownBy(() -> backups(dir).backUp(dir.resolve("backup"))).hasMessageContaining("has not finished");

        restore(dir, OLD);
        assertThat(start(dir)).isEqualTo(State.of(OLD));
        assertThat(auditRecords(dir)).singleElement().asString().contains("restored");
        assertThat(files(dir, "registry.db.")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"registry.db, 1", "registry.db, 19", "audit.db, 19"})
    void d3_aDatabaseFromBeforeTheFirstRelease_isRefused_andLeftUntouched(String name, int version) throws Exception {
        Path data = withOldState("data");
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve(name))) {
            Queries.execute(connection, "PRAGMA user_version = " + version);
        }
        byte[] content = Files.readAllBytes(data.resolve(name));
        List<String> files = files(data, "");
        String reason = name + " has schema version " + version + ", but the oldest released version is 20";

        if (name.equals("audit.db")) {
            assertThatThrownBy(() -> AuditDatabase.open(data)).hasMessageContaining(reason);
        } else {
            assertThatThrownBy(() -> start(data)).hasMessageContaining(reason);
            assertThatThrownBy(() -> backups(data).backUp(dir.resolve("backup")))
                    .hasMessageContaining(reason);
            assertThatThrownBy(() -> backups(data).findPrevious(null)).hasMessageContaining(reason);
        }
        assertThat(files(data, "")).hasSameElementsAs(files);
        assertThat(data.resolve(name)).hasBinaryContent(content);
    }

    @Test
    void aRegistryThatWasExtractedFromABackup_isRefused() throws IOException {
        SampleData.registryCopy(dir.resolve(SqliteStore.FILE));
        assertThatThrownBy(() -> start(dir)).hasMessageContaining("is part of a backup");

        Files.delete(dir.resolve(SqliteStore.FILE));
        restore(dir, NEW);
        assertThat(start(dir)).isEqualTo(State.of(NEW));
    }

    @Test
    void theAuditLog_canBeReadFromADatabaseWhoseRegistryIsDamaged() throws Exception {
        Path data = withOldState("data");
        List<String> before = auditRecords(data);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve(SqliteStore.FILE))) {
            Queries.execute(connection, "UPDATE node SET checksum = 0");
        }
        assertThatThrownBy(() -> backups(data).backUp(dir.resolve("backup"))).hasMessageContaining("checksum mismatch");
        assertThat(auditRecords(data)).hasSize(1).isEqualTo(before);
    }
}
