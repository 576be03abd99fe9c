package io.rollcall.server.store.sqlite;

import static io.rollcall.server.store.RecordStoreContract.overwrite;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.server.store.RecordStoreContract;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.testing.ScriptedNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that records survive a clean shutdown or a crash, and that only the file's owner can read them. */
class SqliteRecordStoreTest {
    private static final RecordStore.Listener FAILING_LISTENER = (_, _) -> {
        throw new AssertionError("the listener must not be called, because only one gateway uses the file");
    };

    @TempDir
    private Path dir;

    private Path file() {
        return dir.resolve(SqliteStore.FILE);
    }

    @Test
    void records_areStoredByKindAndKey_andAreDurableImmediately() throws Exception {
        Path killed = Files.createDirectories(dir.resolve("killed"));
        try (SqliteRecordStore store = SqliteRecordStore.open(dir)) {
            overwrite(store, Kind.ACCOUNT, "anna", "{\"role\": \"viewer\"}");
            overwrite(store, Kind.ACCOUNT, "anna", "{\"role\": \"operator\"}");
            overwrite(store, Kind.ACCOUNT, "o'bob", "{}");
            overwrite(store, Kind.SESSION, "anna", "{}");
            overwrite(store, Kind.ACCOUNT, "o'bob", null);
            overwrite(store, Kind.ACCOUNT, "nobody", null);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                    .isEqualTo("rw-------");
            for (String suffix : new String[] {"", "-wal"}) {
                Files.copy(dir.resolve(SqliteStore.FILE + suffix), killed.resolve(SqliteStore.FILE + suffix));
            }
        }
        for (Path directory : new Path[] {dir, killed}) {
            try (SqliteRecordStore store = SqliteRecordStore.open(directory)) {
                assertThat(store.all(Kind.ACCOUNT, FAILING_LISTENER))
                        .isEqualTo(Map.of("anna", "{\"role\": \"operator\"}"));
                assertThat(store.all(Kind.SESSION, FAILING_LISTENER)).containsOnlyKeys("anna");
                assertThat(store.all(Kind.API_TOKEN, FAILING_LISTENER)).isEmpty();
            }
        }
    }

    @Test
    void aDamagedFile_isRefusedAndLeftUnchanged() throws Exception {
        try (SqliteRecordStore store = SqliteRecordStore.open(dir)) {
            overwrite(store, Kind.ACCOUNT, "anna", "x".repeat(50_000));
        }
        byte[] half = java.util.Arrays.copyOf(Files.readAllBytes(file()), 20_000);
        Files.write(file(), half, StandardOpenOption.TRUNCATE_EXISTING);
        assertThatThrownBy(() -> SqliteRecordStore.open(dir))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("registry.db is damaged")
                .hasMessageContaining("no accounts or certificate blocks");
        assertThat(Files.readAllBytes(file())).isEqualTo(half);
    }

    @Test
    void d3_anEmptyFile_orOneWithoutTables_isRefused() throws Exception {
        Files.createFile(file());
        assertThatThrownBy(() -> SqliteRecordStore.open(dir).close())
                .hasMessageContainingAll("registry.db is damaged (it is empty", "registry.db.create");
        Sqlite.connect(new DatabaseFile(file())).close();
        assertThatThrownBy(() -> SqliteRecordStore.open(dir).close())
                .hasMessageContaining("registry.db is damaged (it has no Rollcall tables");
    }

    @Test
    void aFileOfANewerGateway_isRefused() throws Exception {
        SqliteRecordStore.open(dir).close();
        try (Connection connection = Sqlite.connect(new DatabaseFile(file()));
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 99");
        }
        assertThatThrownBy(() -> SqliteRecordStore.open(dir))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("newer gateway");
    }

    @Test
    void writes_areConditional() throws Exception {
        try (SqliteRecordStore store = SqliteRecordStore.open(dir)) {
            RecordStoreContract.verify(store, store);
        }
    }

    @Test
    void theRegistryAndTheRecords_canBeWrittenConcurrently() throws Exception {
        ScriptedNamespace alpha = new ScriptedNamespace("alpha");
        try (SqliteStore registry = SqliteStore.open(dir, new SecureRandom())) {
            SqliteRecordStore records = new SqliteRecordStore(registry.database());
            FutureTask<Void> registrations = new FutureTask<>(() -> {
                for (int id = 1; id <= 30; id++) {
                    registry.commit(List.of(alpha.register(id, id).take()));
                }
                return null;
            });
            new Thread(registrations).start();
            for (int id = 1; id <= 30; id++) {
                overwrite(records, Kind.ACCOUNT, "user" + id, "{}");
            }
            registrations.get();
        }
        StoreContent stored = StoreCopy.read(file());
        assertThat(stored.records()).hasSize(30);
        assertThat(stored.namespaces().get(alpha.name()).state()).isEqualTo(alpha.state());
    }
}
