package io.rollcall.server.store.sqlite;

import static io.rollcall.server.store.ConsoleStoreContract.overwrite;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.records.ConsoleStore;
import io.rollcall.records.ConsoleStore.Kind;
import io.rollcall.server.store.ConsoleStoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.Statement;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that console records survive a clean shutdown or a crash, and that only the file's owner can read them. */
class SqliteConsoleStoreTest {
    private static final ConsoleStore.Listener FAILING_LISTENER = (key, json) -> {
        throw new AssertionError("the listener must not be called, because only one gateway uses the file");
    };

    @TempDir
    private Path dir;

    private Path file() {
        return dir.resolve(SqliteConsoleStore.FILE);
    }

    @Test
    void records_areStoredByKindAndKey_andAreDurableImmediately() throws Exception {
        Path killed = Files.createDirectories(dir.resolve("killed"));
        try (SqliteConsoleStore store = SqliteConsoleStore.open(dir)) {
            overwrite(store, Kind.ACCOUNT, "anna", "{\"role\": \"viewer\"}");
            overwrite(store, Kind.ACCOUNT, "anna", "{\"role\": \"operator\"}");
            overwrite(store, Kind.ACCOUNT, "o'bob", "{}");
            overwrite(store, Kind.SESSION, "anna", "{}");
            overwrite(store, Kind.ACCOUNT, "o'bob", null);
            overwrite(store, Kind.ACCOUNT, "nobody", null);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                    .isEqualTo("rw-------");
            for (String suffix : new String[] {"", "-wal"}) {
                Files.copy(
                        dir.resolve(SqliteConsoleStore.FILE + suffix),
                        killed.resolve(SqliteConsoleStore.FILE + suffix));
            }
        }
        for (Path directory : new Path[] {dir, killed}) {
            try (SqliteConsoleStore store = SqliteConsoleStore.open(directory)) {
                assertThat(store.all(Kind.ACCOUNT, FAILING_LISTENER))
                        .isEqualTo(Map.of("anna", "{\"role\": \"operator\"}"));
                assertThat(store.all(Kind.SESSION, FAILING_LISTENER)).containsOnlyKeys("anna");
                assertThat(store.all(Kind.API_TOKEN, FAILING_LISTENER)).isEmpty();
            }
        }
    }

    @Test
    void aDamagedFile_isRefusedAndLeftUnchanged() throws Exception {
        try (SqliteConsoleStore store = SqliteConsoleStore.open(dir)) {
            overwrite(store, Kind.ACCOUNT, "anna", "x".repeat(50_000));
        }
        byte[] half = java.util.Arrays.copyOf(Files.readAllBytes(file()), 20_000);
        Files.write(file(), half, StandardOpenOption.TRUNCATE_EXISTING);
        assertThatThrownBy(() -> SqliteConsoleStore.open(dir))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("console.db is damaged")
                .hasMessageContaining("a newly created administrator");
        assertThat(Files.readAllBytes(file())).isEqualTo(half);
    }

    @Test
    void d3_anEmptyFile_orOneWithoutTables_isRefused() throws Exception {
        Files.createFile(file());
        assertThatThrownBy(() -> SqliteConsoleStore.open(dir).close())
                .hasMessageContainingAll("console.db is damaged (it is empty", "console.db.create");
        Sqlite.connect(new DatabaseFile(file())).close();
        assertThatThrownBy(() -> SqliteConsoleStore.open(dir).close())
                .hasMessageContaining("console.db is damaged (it has no Rollcall tables");
    }

    @Test
    void aFileOfANewerGateway_isRefused() throws Exception {
        SqliteConsoleStore.open(dir).close();
        try (Connection connection = Sqlite.connect(new DatabaseFile(file()));
                Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA user_version = 99");
        }
        assertThatThrownBy(() -> SqliteConsoleStore.open(dir))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("newer gateway");
    }

    @Test
    void writes_areConditional() throws Exception {
        try (SqliteConsoleStore store = SqliteConsoleStore.open(dir)) {
            ConsoleStoreContract.verify(store, store);
        }
    }
}
