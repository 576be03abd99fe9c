package io.rollcall.server.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the store refuses a database that is corrupt, belongs to another program, or has a newer schema (D3). The
 * error must tell the operator what to do, and the file must be left unchanged.
 */
class DamageTest {
    private static final int FLIPS = Boolean.getBoolean("rollcall.all") ? 400 : 50;

    @TempDir
    private Path dir;

    private final ScriptedNamespace alpha = new ScriptedNamespace("alpha");
    private long branch;

    private Path database() {
        return dir.resolve(SqliteStore.FILE);
    }

    private Map<?, StoredNamespace> openAndLoad() throws IOException {
        try (RegistryStore store = SqliteStore.open(dir, new SecureRandom())) {
            return store.load();
        }
    }

    private void fill() throws IOException {
        try (RegistryStore store = SqliteStore.open(dir, new SecureRandom())) {
            branch = store.branch(0);
            store.commit(List.of(
                    alpha.startAs(branch).changeAtRandom(new Random(1), 300).take()));
        }
    }

    private void sql(String statement) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database());
                Statement jdbc = connection.createStatement()) {
            jdbc.executeUpdate(statement);
        }
    }

    /** Returns the problem of the namespace alpha, or null if the store opens and alpha is unchanged. */
    private @Nullable String damageOfAlpha() throws IOException {
        try (RegistryStore store = SqliteStore.open(dir, new SecureRandom())) {
            StoredNamespace loaded = store.load().get(alpha.name());
            String problem = store.damaged().get(alpha.name());
            assertThat(loaded == null ? null : loaded.state().startedAs(branch))
                    .isEqualTo(problem == null ? alpha.state() : null);
            return problem;
        }
    }

    private void assertRefused(String... fragments) {
        assertThatThrownBy(this::openAndLoad)
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(fragments)
                .hasMessageContaining(database().toString());
    }

    @Test
    void d3_aTruncatedFile_isRefused() throws Exception {
        fill();
        byte[] original = Files.readAllBytes(database());
        Random random = new Random(2);
        for (int i = 0; i < 20; i++) {
            int length = 1 + random.nextInt(original.length - 1);
            Files.write(database(), java.util.Arrays.copyOf(original, length));
            assertRefused("damaged", "restore a backup");
            assertThat(Files.size(database())).as("the file is unchanged").isEqualTo(length);
        }
    }

    @Test
    void d3_aFlippedByte_isReported_orChangesNothing() throws Exception {
        fill();
        byte[] original = Files.readAllBytes(database());
        Random random = new Random(3);

        int refused = 0;
        for (int i = 0; i < FLIPS; i++) {
            byte[] flipped = original.clone();
            int offset = random.nextInt(flipped.length);
            flipped[offset] ^= (byte) (1 << random.nextInt(8));
            Files.write(database(), flipped);
            try {
                refused += damageOfAlpha() == null ? 0 : 1;
            } catch (IOException e) {
                assertThat(e).hasMessageContaining(database().toString());
                refused++;
            }
        }

        assertThat(refused)
                .as("most bit flips hit stored data and are detected")
                .isGreaterThan(FLIPS / 2);
    }

    @Test
    void d3_aLostRow_isReported() throws Exception {
        fill();
        byte[] original = Files.readAllBytes(database());
        for (String table : List.of("node", "ended")) {
            sql("DELETE FROM " + table + " WHERE id = (SELECT max(id) FROM " + table + ")");
            assertThat(damageOfAlpha()).contains("alpha has a", "count that does not match its stored rows");
            Files.write(database(), original);
        }
        sql("DELETE FROM branch");
        assertThat(damageOfAlpha()).contains("alpha has a branch count that does not match its stored rows");
        Files.write(database(), original);
        sql("DELETE FROM log_entry WHERE revision = 290");
        assertThat(damageOfAlpha()).contains("alpha has a row out of sequence (table \"log_entry\", key 291)");
    }

    @Test
    void d3_aDamagedNamespace_isReportedAfterACrashToo_andPreventsABackup() throws Exception {
        fill();
        sql("UPDATE namespace SET checksum = 1");
        ScriptedNamespace beta = new ScriptedNamespace("beta");
        Path crashed = Files.createDirectory(dir.resolve("crashed"));
        try (RegistryStore store = SqliteStore.open(dir, new SecureRandom())) {
            store.commit(List.of(beta.startAs(store.branch(0)).register(1, 1).take()));
            for (String file : List.of(SqliteStore.FILE, SqliteStore.FILE + "-wal")) {
                Files.copy(dir.resolve(file), crashed.resolve(file));
            }
        }
        try (RegistryStore store = SqliteStore.open(crashed, new SecureRandom())) {
            assertThat(store.load()).containsOnlyKeys(beta.name());
            assertThat(store.damaged()).containsOnlyKeys(alpha.name());
        }
        assertThatThrownBy(() -> StoreCopy.read(database())).hasMessageContaining("alpha has a checksum mismatch");
    }

    @Test
    void d3_aChangedNamespaceName_isRefused_becauseTheNamespaceWouldAppearEmpty() throws Exception {
        fill();
        sql("UPDATE namespace SET name = 'alpho'");
        assertRefused("damaged", "checksum mismatch");
    }

    @Test
    void d3_anotherProgramsDatabase_isRefused() throws Exception {
        sql("CREATE TABLE mine (a)");
        sql("PRAGMA application_id = 7");
        assertRefused("another program's");
    }

    @Test
    void d3_aFileThatIsNotADatabase_isRefused() throws Exception {
        Files.writeString(
                database(), "not a database, but a text that is longer than the header of one: " + "x".repeat(99));
        assertRefused("damaged", "has no SQLite header");
    }

    @Test
    void d3_aNewerSchema_isRefused() throws Exception {
        fill();
        sql("PRAGMA user_version = 99");
        assertThatThrownBy(this::openAndLoad)
                .hasMessageContainingAll("newer gateway", "schema version 99", "start the newer gateway");
    }

    @Test
    void d3_aLogWithoutItsDatabase_isRefused() throws Exception {
        Files.write(dir.resolve(SqliteStore.FILE + "-wal"), new byte[40]);
        assertRefused("missing or empty", "registry.db-wal");
    }

    @Test
    void aDatabaseReplacedWhileOpen_refusesFurtherCommits() throws Exception {
        fill();
        try (RegistryStore store = SqliteStore.open(dir, new SecureRandom())) {
            Path copy = Files.copy(database(), dir.resolve("copy"));
            Files.move(copy, database(), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
            assertThatThrownBy(() -> store.commit(List.of(alpha.register(1, 1).take())))
                    .hasMessageContaining("was moved, deleted or replaced");
            assertThatThrownBy(store::probe).hasMessageContaining("was moved, deleted or replaced");
        }
    }

    @Test
    void d3_anEmptyFile_isRefused_andCannotBeBackedUpOrImported() throws Exception {
        Files.createFile(database());
        assertRefusedEverywhere("is damaged (it is empty");
        assertThat(database()).isEmptyFile();
    }

    @Test
    void d3_aDatabaseWithoutTables_isRefused_andCannotBeBackedUpOrImported() throws Exception {
        sql("VACUUM");
        assertRefusedEverywhere("is damaged (it has no Rollcall tables");
    }

    @Test
    void d3_aDatabaseWithoutARegistryId_isRefused_andCannotBeBackedUpOrImported() throws Exception {
        fill();
        sql("DELETE FROM registry");
        assertRefusedEverywhere("is damaged (it has no registry id");
        sql("DROP TABLE registry");
        assertRefusedEverywhere("is damaged (", "no such table: registry");
    }

    private void assertRefusedEverywhere(String... fragments) {
        assertRefused(fragments);
        assertThatThrownBy(() -> StoreCopy.read(database())).hasMessageContainingAll(fragments);
    }

    @Test
    void d3_nodesWithoutTheirNamespace_areRefused() throws Exception {
        fill();
        sql("DELETE FROM namespace");
        assertRefused("damaged", "nodes of a namespace whose own row is missing");
    }

    @Test
    void d3_aLinkToAMissingFile_isRefused() throws Exception {
        Files.createSymbolicLink(database(), dir.resolve("unmounted"));
        assertRefused("is a symbolic link to a file that does not exist");
    }
}
