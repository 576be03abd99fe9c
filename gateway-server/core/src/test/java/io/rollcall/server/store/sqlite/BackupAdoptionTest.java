package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.NamespaceChanges;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that changes acknowledged after restoring a backup survive a crash (D1). The restored database must be marked
 * as a live store before the gateway serves requests, regardless of which other files are in the directory. The tests
 * simulate a kill by copying the files of an open store, because a killed process leaves its files exactly as they
 * were.
 *
 * <p>Some tests cover the files that earlier builds left behind. Those builds marked a backup as live only in the
 * write-ahead log (WAL). If such a gateway was killed before its first checkpoint, it wrongly reported on restart that
 * the WAL belonged to another database. An operator who followed the advice in that error lost acknowledged changes.
 */
class BackupAdoptionTest {
    private static final String WAL = SqliteStore.FILE + "-wal";

    @TempDir
    private Path dir;

    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");

    private static RegistryStore open(Path directory) throws IOException {
        return SqliteStore.open(directory, new SecureRandom());
    }

    private Path directory(String name) throws IOException {
        return Files.createDirectories(dir.resolve(name));
    }

    /** Returns a backup of a store that has some history. */
    private Path backup() throws IOException {
        try (RegistryStore store = open(directory("original"))) {
            store.commit(
                    List.of(alpha.register(1, 11).register(2, 21).lead(1, 7).take()));
        }
        return backup("original", "copy.db");
    }

    private Path backup(String source, String name) throws IOException {
        Path copy = dir.resolve(name);
        RegistryCopy.copy(dir.resolve(source), copy);
        return copy;
    }

    private Path restored(Path copy, String name) throws IOException {
        Path directory = directory(name);
        Files.copy(copy, directory.resolve(SqliteStore.FILE));
        return directory;
    }

    /** Copies the files as they would be if the process were killed now. */
    private Path copyAsIfKilled(Path directory, String name) throws IOException {
        Path crashed = directory(name);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.copy(file, crashed.resolve(file.getFileName()));
            }
        }
        return crashed;
    }

    private static Map<String, HashCode> hashFiles(Path directory) throws IOException {
        Map<String, HashCode> contents = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, SqliteStore.FILE + "{,-wal,-journal}")) {
            for (Path file : files) {
                contents.put(file.getFileName().toString(), Hashing.sha256().hashBytes(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private void assertStoreContains(Path directory, String id, NamespaceState state) throws IOException {
        try (RegistryStore store = open(directory)) {
            assertThat(store.registryId()).isEqualTo(id);
            assertThat(store.load().get(alpha.name()).state()).isEqualTo(state);
        }
    }

    @Test
    void d1_aRestoredStore_keepsItsFirstCommitAfterAKill() throws Exception {
        Path directory = restored(backup(), "restored");
        Path crashed;
        String id;
        try (RegistryStore store = open(directory)) {
            id = store.registryId();
            assertStoreContains(copyAsIfKilled(directory, "killed immediately"), id, alpha.state());
            store.commit(List.of(alpha.register(3, 31).lead(3, 8).take()));
            crashed = copyAsIfKilled(directory, "killed");
        }
        assertStoreContains(crashed, id, alpha.state());
        assertStoreContains(crashed, id, alpha.state());
        assertThat(crashed.resolve(SqliteStore.FILE + ".adopting")).doesNotExist();
    }

    /**
     * Recreates the files left by a gateway of an earlier build that was killed after restoring a backup. The database
     * file is still marked as a backup, and the acknowledged changes exist only in the WAL.
     */
    private Path adoptedInItsLog(Path copy, String id, NamespaceChanges changes) throws IOException, SQLException {
        Path directory = restored(copy, "adopted in its log");
        try (Connection connection = Sqlite.connect(DatabaseFile.in(directory))) {
            DatabaseFile.mark(connection, id, DatabaseFile.LIVE);
            Sqlite.inTransaction(connection, open -> new SqliteSession(open).write(List.of(changes)));
            return copyAsIfKilled(directory, "left by an earlier build");
        }
    }

    @Test
    void d1_aCopyThatAnEarlierBuildAdoptedInItsLog_keepsItsIdAndChanges() throws Exception {
        Path copy = backup();
        Path crashed =
                adoptedInItsLog(copy, "00000000000000aa", alpha.register(3, 31).take());
        assertStoreContains(crashed, "00000000000000aa", alpha.state());
        assertThat(DatabaseFile.in(crashed).isBackup())
                .as("the WAL was checkpointed into the database")
                .isFalse();
        assertStoreContains(crashed, "00000000000000aa", alpha.state());
    }

    /**
     * Verifies that a write-ahead log (WAL) from another database is refused even though SQLite's integrity check
     * passes. The check passes because the WAL contains every page of that other database.
     */
    @Test
    void d1_theLogOfAnotherDatabase_isRefusedAndLeftUnchanged() throws Exception {
        Path copy = backup();
        Path original = dir.resolve("original");
        try (RegistryStore store = open(original)) {
            store.commit(List.of(alpha.register(3, 31).take()));
            assertLogIsRefused(copyAsIfKilled(original, "the copy's original"), copy);
        }
        Path other = directory("other");
        try (RegistryStore store = open(other)) {
            ScriptedNamespace another = new ScriptedNamespace("alpha");
            store.commit(List.of(another.changeAtRandom(new Random(2), 40).take()));
            assertLogIsRefused(copyAsIfKilled(other, "another registry"), copy);
        }
    }

    /**
     * Verifies that a backup is refused if its directory also contains the write-ahead log (WAL) of the original
     * database. That WAL continues the backup's history, but carries the original database's registry id.
     */
    @Test
    void d1_theLogOfTheOriginalDatabase_isRefused() throws Exception {
        Path original = directory("never checkpointed");
        try (RegistryStore store = open(original)) {
            store.commit(List.of(alpha.register(1, 11).take()));
            Path copy = backup("never checkpointed", "copy.db");
            store.commit(List.of(alpha.register(2, 21).take()));
            assertLogIsRefused(copyAsIfKilled(original, "killed"), copy);
        }
    }

    private static void assertLogIsRefused(Path directory, Path copy) throws IOException {
        Files.delete(directory.resolve(SqliteStore.FILE));
        Files.copy(copy, directory.resolve(SqliteStore.FILE));
        Map<String, HashCode> before = hashFiles(directory);
        assertThatThrownBy(() -> open(directory))
                .hasMessageContainingAll(
                        "is a backup", WAL, "Move that log", "to another directory", "Do not delete the log");
        assertThat(hashFiles(directory)).as("nothing was changed").isEqualTo(before);
    }

    @Test
    void anIncompleteLogAndARollbackJournal_areSetAside_notDeleted() throws Exception {
        Path directory = restored(backup(), "restored");
        Files.write(directory.resolve(WAL), new byte[40]);
        Files.write(directory.resolve(SqliteStore.FILE + "-journal"), new byte[600]);
        String id;
        try (RegistryStore store = open(directory)) {
            id = store.registryId();
        }
        assertStoreContains(directory, id, alpha.state());
        assertThat(directory.resolve(WAL + ".set-aside")).hasBinaryContent(new byte[40]);
        assertThat(directory.resolve(SqliteStore.FILE + "-journal.set-aside")).hasBinaryContent(new byte[600]);
    }

    @Test
    void leftoversOfAnInterruptedAdoption_areCleanedUp() throws Exception {
        Path directory = restored(backup(), "restored");
        Files.writeString(directory.resolve(SqliteStore.FILE + ".adopting"), "half a copy");
        Files.writeString(directory.resolve(SqliteStore.FILE + ".adopting-journal"), "half a journal");
        try (RegistryStore store = open(directory)) {
            assertThat(store.load().get(alpha.name()).state()).isEqualTo(alpha.state());
        }
        assertThat(directory.resolve(SqliteStore.FILE + ".adopting")).doesNotExist();
        assertThat(directory.resolve(SqliteStore.FILE + ".adopting-journal")).doesNotExist();
    }

    @Test
    void aDamagedBackup_isRefusedAndLeftUnchanged() throws Exception {
        Path directory = restored(backup(), "restored");
        try (Connection connection = Sqlite.connectWithoutWal(DatabaseFile.in(directory));
                Statement statement = connection.createStatement()) {
            statement.execute("DELETE FROM step WHERE revision = 3");
        }
        Map<String, HashCode> before = hashFiles(directory);
        assertThatThrownBy(() -> open(directory)).hasMessageContainingAll("is damaged", "nothing was changed", "keep");
        assertThat(hashFiles(directory)).isEqualTo(before);
    }

    /**
     * Verifies that the store refuses a database that is paired with another database's WAL, and modifies neither file
     * (D3). A writable connection would checkpoint the foreign WAL into the database and then delete the WAL.
     */
    @Test
    void d3_aDatabaseWithAForeignLog_isRefused_andBothAreLeftUnchanged() throws Exception {
        Path first = directory("first");
        Path crashed;
        try (RegistryStore store = open(first)) {
            store.commit(List.of(alpha.changeAtRandom(new Random(1), 60).take()));
            crashed = copyAsIfKilled(first, "left");
        }
        Path other = directory("other");
        try (RegistryStore store = open(other)) {
            store.commit(List.of(new ScriptedNamespace("alpha")
                    .changeAtRandom(new Random(9), 50)
                    .take()));
        }
        try (RegistryStore store = open(other)) {
            store.commit(List.of(new ScriptedNamespace("beta").register(1, 1).take()));
            Files.copy(other.resolve(WAL), crashed.resolve(WAL), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(
                    first.resolve(SqliteStore.FILE),
                    crashed.resolve(SqliteStore.FILE),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Map<String, HashCode> before = hashFiles(crashed);
        assertThatThrownBy(() -> open(crashed))
                .hasMessageContainingAll("is damaged", "together with " + WAL, "keep both");
        assertThat(hashFiles(crashed)).isEqualTo(before);
    }

    /**
     * A switch to WAL mode uses a rollback journal. If the process crashed during the switch, the read-only connection
     * that checks the store at the next start could not roll that journal back.
     */
    @Test
    void anAdoptedStore_isInWalModeBeforeItReplacesTheBackup() throws Exception {
        DatabaseFile file = DatabaseFile.in(restored(backup(), "restored"));
        new BackupAdoption(file, Schema.current()).adopt(new SecureRandom());
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            assertThat(Queries.strings(connection, "PRAGMA journal_mode")).containsExactly("wal");
        }
    }
}
