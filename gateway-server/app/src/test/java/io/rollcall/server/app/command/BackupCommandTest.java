package io.rollcall.server.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.server.store.backup.BackupDirectory;
import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.server.store.backup.Backups;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.StoreCopy;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a backup leaves its time stamp, and which files it deletes. */
class BackupCommandTest {
    @TempDir
    private Path data;

    @TempDir
    private Path backups;

    private String registry;

    @BeforeEach
    void createStore() throws IOException {
        try (SqliteStore store = SqliteStore.open(data, new SecureRandom())) {
            registry = store.registryId();
        }
    }

    @Test
    void keep_deletesOnlyTheOldestBackupsOfThisRegistry() throws IOException {
        List<String> obsolete = List.of(name("2020-01-01"), name("2020-01-02"), name("2020-01-04") + ".unfinished");
        List<String> kept = List.of(
                name("2020-01-03"),
                name("2999-01-01"),
                name("2019-01-01") + ".damaged",
                name("2019-01-01") + ".gpg",
                name("2019-01-01").replace(registry, "0123456789abcdef"),
                "a-copy-of-" + name("2019-01-01"),
                "backup-2019-01-01.zip");
        for (String name : Stream.concat(obsolete.stream(), kept.stream()).toList()) {
            Files.createFile(backups.resolve(name));
        }
        Files.createDirectory(backups.resolve(name("2018-01-01")));
        Files.createSymbolicLink(backups.resolve(name("2018-01-02")), backups.resolve(name("2020-01-03")));
        List<String> before = files();
        Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);

        String output = backUp(0, "--keep", "2", backups.toString());

        List<String> after = files();
        assertThat(before).filteredOn(name -> !after.contains(name)).hasSameElementsAs(obsolete);
        assertThat(after)
                .filteredOn(name -> !before.contains(name))
                .map(name -> name.substring(name.indexOf(registry)))
                .containsExactlyInAnyOrder(registry + ".zip", registry + ".audit.jsonl.gz");
        assertThat(output).contains(obsolete).contains("another machine", "tenants' databases");
        assertThat(new BackupStamp(data).read().orElseThrow()).isBetween(start, Instant.now());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                INSERT INTO record (kind, key, json) VALUES ('NAMESPACE', 'alpha', '{')          | includes damage    | 1
                INSERT INTO record (kind, key, json) VALUES ('ENROLLED_KEY', 'alpha/1/a', '{}')  | includes damage    | 1
                INSERT INTO record (kind, key, json) VALUES ('ACCOUNT', 'anna', 'null')          | includes damage    | 1
                DROP TABLE node                                                                  | No backup was made | 0
                """)
    void aDamagedStore_leavesNoStamp_andDeletesNothing(String damage, String message, int setAside) throws Exception {
        execute(damage);
        Path earlier = Files.createFile(backups.resolve(name("2020-01-01")));

        assertThat(backUp(1, "--keep", "1", backups.toString())).contains(message);
        assertThat(files()).filteredOn(name -> name.endsWith(".zip.damaged")).hasSize(setAside);
        assertThat(files()).hasSize(1 + setAside);
        assertThat(backUp(1, backups.resolve("manual.zip").toString())).contains(message);

        assertThat(earlier).exists();
        assertThat(new BackupStamp(data).read()).isEmpty();
    }

    @Test
    void keep_alsoWritesTheAuditLog_andDeletesTheOldestCopies() throws IOException {
        Path first = backups.resolve("first.zip");
        backUp(0, first.toString());
        assertThat(CommandResult.run("restore", "--data-dir", data, first).exit())
                .isZero();
        registry = StoreCopy.registryId(data.resolve(SqliteStore.FILE));
        Path oldest = Files.createFile(BackupDirectory.auditLogOf(backups.resolve(name("2020-01-01"))));
        Path kept = Files.createFile(BackupDirectory.auditLogOf(backups.resolve(name("2020-01-02"))));

        String copy =
                backUp(0, "--keep", "2", backups.toString()).replaceFirst("(?s).*Audit log written to (\\S+).*", "$1");

        assertThat(oldest).doesNotExist();
        assertThat(kept).exists();
        assertThat(Files.getPosixFilePermissions(Path.of(copy)))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(CommandResult.run("audit", "verify", copy).out()).contains(": 1 record,", "Audit log OK");
    }

    @Test
    void aRecordOfAnUnknownKind_isNoDamage() throws Exception {
        execute("INSERT INTO record (kind, key, json) VALUES ('FUTURE_KIND', 'alpha', '{')");

        backUp(0, backups.resolve("manual.zip").toString());

        assertThat(new BackupStamp(data).read()).isPresent();
    }

    @Test
    void aRestoreOnANewHost_leavesTheStampOfItsBackup(@TempDir Path newHost) throws IOException {
        Path backup = backups.resolve("manual.zip");
        backUp(0, backup.toString());
        Clock later = Clock.offset(Clock.systemUTC(), Duration.ofDays(3));

        try (Backups restorer = Backups.of(newHost, later, new SecureRandom())) {
            restorer.restore(backup, new EnrollmentRestore(null, true));
        }

        assertThat(new BackupStamp(newHost).read()).isPresent().isEqualTo(new BackupStamp(data).read());
    }

    @Test
    void aStampThatCannotBeWritten_isOnlyAWarning() throws IOException {
        Files.createDirectories(data.resolve("last-backup/in-the-way"));

        assertThat(backUp(0, backups.resolve("manual.zip").toString())).contains("will not report this backup");
        assertThat(new BackupStamp(data).read()).hasValue(BackupStamp.UNREADABLE);
    }

    @ParameterizedTest
    @CsvSource({"0, .", "-1, .", "1, missing", "1, -"})
    void keep_needsAPositiveNumberAndADirectory(String count, String path) throws IOException {
        String target = path.equals("-") ? path : backups.resolve(path).toString();

        assertThat(backUp(2, "--keep=" + count, target)).contains("--keep needs");
        assertThat(files()).isEmpty();
    }

    private String name(String day) {
        return "backup-" + day + "T030000Z-" + registry + ".zip";
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + data.resolve(SqliteStore.FILE));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private String backUp(int exitCode, String... arguments) {
        List<String> command = new ArrayList<>(List.of("backup", "--data-dir", data.toString()));
        command.addAll(List.of(arguments));
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        assertThat(Main.run(writer, writer, command.toArray(String[]::new)))
                .as("%s", output)
                .isEqualTo(exitCode);
        return output.toString();
    }
}
