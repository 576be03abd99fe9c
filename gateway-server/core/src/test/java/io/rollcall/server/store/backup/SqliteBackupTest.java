package io.rollcall.server.store.backup;

import static io.rollcall.server.store.backup.SampleData.NEW;
import static io.rollcall.server.store.backup.SampleData.OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Sets;
import io.rollcall.server.store.DataDirectory;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
    void aRestore_needsAnUnusedDirectory_thatNoOtherProcessHasLocked() throws IOException {
        DataDirectory gateway = DataDirectory.lock(dir);
        try (gateway) {
            assertThatThrownBy(() -> restore(dir, NEW)).hasMessageContaining("stop the gateway");
        }
        for (String name : List.of("registry.db", "registry.db-wal", "audit.head", "audit.db")) {
            Path file = Files.writeString(dir.resolve(name), "old data");
            assertThatThrownBy(() -> restore(dir, NEW))
                    .hasMessageContainingAll("already has data", "move its files", "new data-dir");
            assertThat(files(dir, "")).containsOnly(name, "gateway.lock");
            assertThat(file).hasContent("old data");
            Files.delete(file);
        }
        restore(dir, NEW);
        assertThat(files(dir, "")).containsOnly("registry.db", "gateway.lock", "last-backup");
        assertThat(start(dir)).isEqualTo(State.of(NEW));
    }

    @Test
    void d3_anInterruptedRestore_keepsGatewaysOut_andCanBeRepeatedWithAnyBackup() throws IOException {
        Files.createFile(dir.resolve("registry.db.create")); // left by a first start that crashed
        assertThatThrownBy(() -> StoreCopy.restore(NEW.store(), dir, "new", connection -> {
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

        assertThatThrownBy(() -> restore(data, NEW)).hasMessageContaining("already has data");
        assertThat(files(data, "")).hasSameElementsAs(files);
        if (name.equals("audit.db")) {
            assertThatThrownBy(() -> AuditDatabase.open(data)).hasMessageContaining(reason);
        } else {
            assertThatThrownBy(() -> start(data)).hasMessageContaining(reason);
            assertThatThrownBy(() -> backups(data).backUp(dir.resolve("backup")))
                    .hasMessageContaining(reason);
        }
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
