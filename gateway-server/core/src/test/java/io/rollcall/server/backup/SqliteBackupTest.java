package io.rollcall.server.backup;

import static io.rollcall.server.backup.SampleData.NEW;
import static io.rollcall.server.backup.SampleData.OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Sets;
import io.rollcall.server.audit.AuditSource;
import io.rollcall.server.backup.SampleData.State;
import io.rollcall.server.console.PasswordReset;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.store.sqlite.DatabaseRestore;
import io.rollcall.server.store.sqlite.Queries;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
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
    private final StringBuilder warnings = new StringBuilder();

    @TempDir
    private Path dir;

    private Path withOldState(String name) throws IOException {
        Path data = Files.createDirectory(dir.resolve(name));
        new PendingRestore(data, random).run(OLD, SampleData.restoreRecord("old", ""));
        return data;
    }

    private Backups backups(Path data) throws IOException {
        return Backups.of(data, SampleData.CLOCK, random);
    }

    private void restore(Path data, boolean replace) throws IOException {
        backups(data).restore(new ByteArrayInputStream(SampleData.archive(NEW)), replace, warnings::append);
    }

    /** Opens the directory in the same order as a gateway. */
    private State start(Path data) throws IOException {
        new PendingRestore(data, random).completeInterrupted();
        try (SqliteStore store = SqliteStore.open(data, random)) {
            return State.of(
                    new StoreContent(
                            store.load(), SqliteRecordStore.readAll(data).orElseThrow()),
                    new MetricsTokenFile(data).read());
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
        assertThat(backups(data).backUp(file))
                .endsWith(": 1 namespace, 1 node, 1 account, 0 API tokens, 1 certificate block, 0 quota overrides,"
                        + " the metrics token");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        State old = State.of(OLD);
        assertThat(State.of(BackupArchive.read(file).content()))
                .isEqualTo(new State(
                        old.namespaces(), Sets.difference(old.records(), Set.of(SampleData.SESSION)), old.token()));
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
    void aMetricsTokenThatTheOperatorManages_isNeitherSavedNorRestored() throws IOException {
        Path data = withOldState("data");
        Backups backups = new Backups(new SqliteBackupStore(data, random), data, false, SampleData.CLOCK, random);
        assertThat(backups.backUp(new ByteArrayOutputStream())).endsWith("no metrics token");
        backups.restore(new ByteArrayInputStream(SampleData.archive(NEW)), true, warnings::append);
        assertThat(start(data).token()).isEqualTo(OLD.metricsToken());
    }

    @Test
    void aRestore_needsAStoppedGatewayAndReplace_andListsTheRevocationsThatItUndoes() throws IOException {
        Path data = withOldState("data");
        String[] undone = {
            "certificate beta/node/1/1f was blocked",
            "account ana got another password",
            "account bob was deleted",
            "API token job was revoked"
        };
        DataDirectory gateway = DataDirectory.lock(data);
        try (gateway) {
            assertThatThrownBy(() -> restore(data, true)).hasMessageContaining("stop the gateway");
        }
        assertThatThrownBy(() -> restore(data, false))
                .hasMessageContaining("add --replace")
                .hasMessageContainingAll(undone);
        assertThat(start(data)).isEqualTo(State.of(OLD));

        restore(data, true);
        assertThat(warnings).contains(undone);
        assertThat(start(data)).isEqualTo(State.of(NEW));
    }

    @Test
    void d3_aRestoreThatStopsAfterAnyStep_leavesAllOfTheOldState_orAllOfTheNewState() throws IOException {
        RestoreRecord record = SampleData.restoreRecord("new", "old");
        for (int completed = 1; completed <= 7; completed++) {
            Path data = withOldState("data" + completed);
            PendingRestore restore = new PendingRestore(data, random);
            List<PendingRestore.Step> steps =
                    new ArrayList<>(List.of(() -> restore.stage(NEW), () -> restore.commit(record)));
            steps.addAll(restore.stepsAfterCommit(NEW, record));
            assertThat(steps).hasSize(7);
            for (PendingRestore.Step step : steps.subList(0, completed)) {
                step.run();
            }
            boolean isCommitted = completed > 1;
            assertThat(start(data)).as("after %d steps", completed).isEqualTo(State.of(isCommitted ? NEW : OLD));
            assertThat(auditRecords(data)).hasSize(isCommitted ? 2 : 1);
            assertThat(files(data, "restore")).isEmpty();
        }
    }

    @Test
    void d3_afterAFailureInTheMiddleOfARestore_theMixedStateIsNeverUsed() throws IOException {
        Path data = withOldState("data");
        Path obstacle = Files.createDirectories(data.resolve("metrics-token.unfinished/obstacle"));
        assertThatThrownBy(() -> restore(data, true)).isInstanceOf(UnfinishedException.class);
        assertThat(warnings).as("the list that a second attempt cannot make").contains("beta/node/1/1f was blocked");
        assertThatThrownBy(() -> start(data)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> backups(data).backUp(dir.resolve("mixed"))).hasMessageContaining("has not finished");

        Files.delete(obstacle);
        assertThat(start(data)).isEqualTo(State.of(NEW));
    }

    @ParameterizedTest
    @CsvSource({"registry.db, 1", "registry.db, 7", "console.db, 1", "audit.db, 1"})
    void d3_aDatabaseOfAnUnreleasedBuild_isRefused_andLeftUntouched(String name, int version) throws Exception {
        Path data = withOldState("data");
        restore(data, true);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve(name))) {
            Queries.execute(connection, "PRAGMA user_version = " + version);
        }
        byte[] content = Files.readAllBytes(data.resolve(name));
        List<String> files = files(data, "");
        String reason = name + " was written by an unreleased build";

        assertThatThrownBy(() -> restore(data, true)).hasMessageContaining(reason);
        assertThatThrownBy(new PasswordReset(data, Duration.ZERO, random)::run).hasMessageContaining(reason);
        assertThat(files(data, "")).hasSameElementsAs(files);
        if (!name.equals("audit.db")) {
            assertThatThrownBy(() -> start(data)).hasMessageContaining(reason);
            assertThatThrownBy(() -> backups(data).backUp(dir.resolve("backup")))
                    .hasMessageContaining(reason);
        }
        assertThat(data.resolve(name)).hasBinaryContent(content);
    }

    @Test
    void aRegistryThatWasExtractedFromABackup_isRefused_untilARestoreReplacesIt() throws IOException {
        SampleData.registryCopy(dir.resolve(SqliteStore.FILE));
        assertThatThrownBy(() -> start(dir)).hasMessageContaining("is part of a backup");

        restore(dir, true);
        assertThat(start(dir)).isEqualTo(State.of(NEW));
    }

    @Test
    void d3_withoutTheConsoleRecords_noBackupIsMade() throws IOException {
        Path data = withOldState("data");
        backups(data).backUp(dir.resolve("complete"));
        Files.delete(data.resolve("console.db"));
        assertThatThrownBy(() -> backups(data).backUp(dir.resolve("partial")))
                .hasMessageContaining("has no console.db");
    }

    @Test
    void damagedDatabases_areMovedAside() throws IOException {
        Path data = withOldState("data");
        List<String> names = List.of("registry.db", "registry.db-wal", "console.db");
        for (String name : names) {
            Files.writeString(data.resolve(name), "damaged " + name);
        }
        assertThatThrownBy(() -> restore(data, false)).hasMessageContaining("add --replace");
        restore(data, true);
        assertThat(start(data)).isEqualTo(State.of(NEW));
        String prefix = "damaged-" + DatabaseRestore.verifyRegistry(data).orElseThrow() + "-";
        names.forEach(name -> assertThat(data.resolve(prefix + name)).hasContent("damaged " + name));
    }

    @Test
    void theAuditLog_isCopiedOutOfADatabaseWhoseRegistryIsDamaged() throws Exception {
        Path data = withOldState("data");
        List<String> before = auditRecords(data);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve(SqliteStore.FILE))) {
            Queries.execute(connection, "UPDATE node SET checksum = 0");
        }
        restore(data, true);
        assertThat(start(data)).isEqualTo(State.of(NEW));
        assertThat(files(data, "damaged-")).isNotEmpty();
        assertThat(auditRecords(data)).hasSize(2).startsWith(before.get(0));
        assertThat(auditRecords(data).get(1)).startsWith("{\"seq\":2,");
    }
}
