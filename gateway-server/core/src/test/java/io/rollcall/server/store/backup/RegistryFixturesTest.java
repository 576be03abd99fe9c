package io.rollcall.server.store.backup;

import static io.rollcall.server.testing.StoredFixtures.lines;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.backup.SampleData.State;
import io.rollcall.server.store.etcd.ChecksummedValue;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.EtcdRestore;
import io.rollcall.server.store.etcd.Requests;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.store.sqlite.SqliteLibrary;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.StoreCopy;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.server.testing.StoredFixtures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pins the formats of a backup, of the SQLite database and of etcd. CONTRIBUTING.md explains how to change them. */
class RegistryFixturesTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.StoredFixtures#formats")
    void aBackup_isRead_andWrittenBackWithTheSameRows(String format) throws Exception {
        byte[] written = SampleData.archive(readBackup(format));

        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(written))) {
            assertThat(zip.getNextEntry().getName()).isEqualTo("backup.json");
            assertThat(lines("backup.json")).containsExactly(new String(zip.readAllBytes(), UTF_8));
            assertThat(zip.getNextEntry().getName()).isEqualTo("registry.db");
            Files.copy(zip, dir.resolve("written.db"));
            assertThat(zip.getNextEntry()).isNull();
        }
        assertThat(rows("written.db")).containsExactlyElementsOf(rows("registry.db"));
        if (format.equals(StoredFixtures.newest())) {
            assertThat(schema("written.db")).containsExactlyElementsOf(schema("registry.db"));
        }
    }

    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.StoredFixtures#formats")
    void d4_aStore_opensWhole_andGetsTheNewestSchema(String format) throws Exception {
        State expected = State.of(readBackup(format));
        List<String> rows = rows("registry.db");
        try (Connection database = connect("registry.db");
                Statement statement = database.createStatement()) {
            statement.execute("PRAGMA application_id = 0x526F6C6C"); // The fixture is marked as part of a backup.
        }

        try (SqliteStore store = SqliteStore.open(dir, new SecureRandom())) {
            StoreContent copy = StoreCopy.read(dir.resolve("registry.db"));
            assertThat(State.of(new StoreContent(store.load(), copy.records()))).isEqualTo(expected);
        }

        assertThat(rows("registry.db")).containsExactlyElementsOf(rows);
        SqliteStore.open(Files.createDirectory(dir.resolve("new")), new SecureRandom())
                .close();
        assertThat(schema("registry.db")).containsExactlyElementsOf(schema("new/registry.db"));
    }

    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.StoredFixtures#formats")
    void d4_theKeysInEtcd_areReadWhole_andTheNewestAreWrittenBackUnchanged(String format) throws Exception {
        String source = "/" + UUID.randomUUID() + "/";
        String target = "/" + UUID.randomUUID() + "/";
        TxnRequest.Builder fixture = TxnRequest.newBuilder();
        for (String line : lines(format, "etcd.txt")) {
            String[] parts = line.split(" ", 2);
            fixture.addSuccess(
                    Requests.put(ByteString.copyFromUtf8(source + parts[0]), ByteString.copyFromUtf8(parts[1]), 0));
        }
        try (EtcdClient etcd = StoreInternals.client(SharedEtcd.get())) {
            // On a busy machine, the first connection can take longer than a write may. Connect with a read, which has
            // a longer timeout.
            etcd.range(Requests.all(ByteString.copyFromUtf8(source)).build());
            etcd.txn(fixture.build());
            StoreContent content = new EtcdRegistry(etcd, new EtcdKeys(source)).read();
            assertThat(State.of(content)).isEqualTo(State.of(readBackup(format)));
            if (!format.equals(StoredFixtures.newest())) {
                return;
            }

            new EtcdRestore(etcd, new EtcdKeys(target)).run(content, "registry1");

            assertThat(etcd.range(Requests.all(ByteString.copyFromUtf8(target)).build())
                            .getKvsList())
                    .map(value -> value.getKey().substring(target.length()).toStringUtf8() + " "
                            + value.getValue().toStringUtf8())
                    .containsExactlyElementsOf(lines("etcd.txt"));
        }
    }

    @Test
    void theTimeOfTheLastBackup_isRead_andWrittenBackUnchanged() throws Exception {
        String stored = "2020-01-02T03:04:05.678Z\n";
        Path file = Files.writeString(dir.resolve("last-backup"), stored);
        BackupStamp stamp = new BackupStamp(dir);

        Instant time = stamp.read().orElseThrow();
        assertThat(time).isEqualTo(Instant.ofEpochMilli(1_577_934_245_678L));

        Files.delete(file);
        stamp.write(time);
        assertThat(Files.readString(file)).isEqualTo(stored);
    }

    @ParameterizedTest
    @MethodSource("io.rollcall.server.testing.StoredFixtures#formats")
    void eachRow_isWrittenBackUnchanged_andTheNewestHaveEveryFieldAndConstant(String format) throws Exception {
        List<Object> values = new ArrayList<>();
        readBackup(format)
                .store()
                .namespaces()
                .values()
                .forEach(stored -> values.add(Row.NamespaceBody.of(stored.state())));
        values.add(roundTrip(Row.BRANCH, "alpha", 1, "de37c3f1 {\"number\":-5}"));
        for (String line : lines(format, "etcd.txt")) {
            String[] parts = line.split(" ", 2);
            if (parts[0].startsWith("r/alpha/")) {
                int id = Integer.parseInt(parts[0].substring("r/alpha/".length()), 16);
                values.add(roundTrip(codec("store.etcd.StoredNode", "ROW"), "alpha", id, parts[1]));
            }
        }
        Map<String, String> cluster = lines(format, "cluster.txt").stream()
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        values.add(roundTrip(codec("store.etcd.Commit", "ROW"), "alpha", 0, cluster.get("commit")));
        values.add(roundTrip(codec("cluster.membership.Member", "ROW"), "", 0, cluster.get("gateway")));
        values.add(roundTrip(codec("store.etcd.SeenRevision", "ROW"), "", 0, cluster.get("etcd.json")));
        values.add(roundTrip(codec("store.etcd.SeenRevision", "KEYS_ROW"), "", 0, cluster.get("etcd-keys.json")));

        if (format.equals(StoredFixtures.newest())) {
            assertThat(StoredFixtures.uncovered(values)).isEmpty();
        }
    }

    /** Returns a private codec, whose name for the row is part of each checksum. */
    private static Row<?> codec(String owner, String name) throws ReflectiveOperationException {
        Field field = Class.forName("io.rollcall.server." + owner).getDeclaredField(name);
        field.setAccessible(true);
        return (Row<?>) field.get(null);
    }

    private static <T> T roundTrip(Row<T> row, String namespace, long key, String text) throws IOException {
        T value = ChecksummedValue.read(row, namespace, key, ByteString.copyFromUtf8(text));
        assertThat(ChecksummedValue.write(row, namespace, key, value).toStringUtf8())
                .isEqualTo(text);
        return value;
    }

    private BackupContent readBackup(String format) throws IOException, SQLException {
        try (Connection database = connect("registry.db");
                Statement statement = database.createStatement()) {
            statement.execute("PRAGMA synchronous = OFF");
            for (String sql : lines(format, "registry.sql")) {
                statement.execute(sql);
            }
        }
        byte[] zip = BackupArchiveTest.zip(lines(format, "backup.json").getFirst(), dir.resolve("registry.db"));
        return BackupArchive.read(new ByteArrayInputStream(zip), "the fixture").content();
    }

    private Connection connect(String file) throws IOException, SQLException {
        SqliteLibrary.require();
        return DriverManager.getConnection("jdbc:sqlite:" + dir.resolve(file));
    }

    private List<String> schema(String file) throws IOException, SQLException {
        try (Connection database = connect(file)) {
            List<String> schema = query(database, "SELECT * FROM pragma_application_id, pragma_user_version");
            schema.addAll(query(database, "SELECT sql FROM sqlite_schema ORDER BY name"));
            return schema;
        }
    }

    /** Returns all rows, except for the registry id, which is random. */
    private List<String> rows(String file) throws IOException, SQLException {
        try (Connection database = connect(file)) {
            List<String> dump = new ArrayList<>();
            String tables = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name != 'registry' ORDER BY name";
            for (String table : query(database, tables)) {
                dump.addAll(query(database, "SELECT * FROM " + table));
            }
            return dump;
        }
    }

    private static List<String> query(Connection database, String sql) throws SQLException {
        List<String> cells = new ArrayList<>();
        try (Statement statement = database.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                for (int column = 1; column <= row.getMetaData().getColumnCount(); column++) {
                    cells.add(String.valueOf(row.getString(column)).replaceAll("\\s+", " "));
                }
            }
        }
        return cells;
    }
}
