package io.rollcall.server.store.audit;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.Subject;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * An audit log in a data directory, with helpers that read the log and tamper with it. The log has no threads, so a
 * test decides when queued events are written.
 */
public final class TestLog implements AutoCloseable {
    public static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");
    static final AuditSettings LARGE_LIMITS = new AuditSettings(Duration.ofDays(30), 2L << 30, false);
    private static final ObjectMapper JSON = new ObjectMapper();

    public final Audit audit;
    final Alarms alarms;
    final Tenants tenants = new Tenants();
    private final Path dataDir;
    private final Path database;
    private final Clock clock;

    TestLog(Path dataDir, @Nullable SqliteStore store, AuditSettings settings, Clock clock, Ticker ticker)
            throws IOException {
        this.dataDir = Files.createDirectories(dataDir);
        this.database = dataDir.resolve(store == null ? AuditDatabase.FILE : SqliteStore.FILE);
        this.clock = clock;
        this.alarms = new Alarms(clock, _ -> {});
        this.audit = new Audit(dataDir, store, settings, tenants, clock, ticker, alarms);
    }

    /** Opens the log in {@code audit.db}, without recording a startup. */
    public static TestLog open(Path dataDir, Clock clock, Ticker ticker) throws IOException {
        return new TestLog(dataDir, null, LARGE_LIMITS, clock, ticker);
    }

    /** Opens the log in {@code audit.db}, checks it and records the startup. */
    static TestLog start(Path dataDir, AuditSettings settings, Clock clock) throws IOException {
        TestLog log = new TestLog(dataDir, null, settings, clock, () -> 0);
        log.audit.recordStartup("1.2.3");
        return log;
    }

    /** Returns when all events that a running gateway has queued so far are in its log. */
    static void flush(Audit audit) throws IOException {
        audit.trail().flush();
        // The gateway's writer may have emptied the queue without having committed the events yet. An empty
        // transaction waits for that commit.
        audit.trail().commitWith(List.of(), _ -> {});
    }

    /** Makes a running gateway's log delete its expired records and write a checkpoint now. */
    public static void maintain(Audit audit) throws InterruptedException, ExecutionException {
        audit.maintenance
                .submit(() -> {
                    flush(audit);
                    audit.retention.enforce();
                    audit.checkpoints.writeIfChanged();
                    return null;
                })
                .get();
    }

    static AuditEvent event(String word) {
        return AuditEvent.of(NOON, Kind.CHANGE).with("word", word);
    }

    /** Writes one record for each word to a namespace's chain. */
    void write(String namespace, String... words) throws IOException {
        for (String word : words) {
            audit.trail()
                    .enqueue(AuditEvent.of(clock.instant(), Kind.CHANGE)
                            .in(new NamespaceName(namespace))
                            .with("word", word));
        }
        flush();
    }

    public void flush() throws IOException {
        audit.trail().flush();
    }

    ChainHead checkpoint() throws IOException {
        audit.checkpoints.writeIfChanged();
        return audit.checkpoints.head();
    }

    /** Makes writes fail, by moving the database away. */
    public void makeUnwritable() throws IOException {
        Files.move(database, dataDir.resolve("away"));
    }

    public void makeWritable() throws IOException {
        Files.move(dataDir.resolve("away"), database);
    }

    /** Runs statements on a separate connection, as an attacker with access to the disk would. */
    public void sql(String statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database.toUri());
                Statement statement = connection.createStatement()) {
            statement.executeUpdate(statements);
        }
    }

    List<String> texts() throws IOException {
        List<String> texts = new ArrayList<>();
        new AuditSource(database).forEach(texts::add);
        return texts;
    }

    /** Returns all records, in the order in which they were written. */
    public List<JsonNode> all() throws IOException {
        List<JsonNode> all = new ArrayList<>();
        for (String text : texts()) {
            all.add(JSON.readTree(text));
        }
        return all;
    }

    /** Returns the records in which a field has the given value. */
    public List<JsonNode> with(String field, String value) throws IOException {
        return all().stream()
                .filter(record -> record.path(field).asString().equals(value))
                .toList();
    }

    public List<String> events() throws IOException {
        return all().stream().map(record -> record.path("event").asString()).toList();
    }

    /** Returns the {@code word} field of each test event. Other records are skipped. */
    List<String> words() throws IOException {
        return all().stream()
                .map(record -> record.path("word").asString())
                .filter(word -> !word.isEmpty())
                .toList();
    }

    List<Subject> raisedAlarms() {
        return alarms.all().stream().map(Alarm::subject).toList();
    }

    /** Returns the first fault, or "ok" if the log is intact. */
    String verify() throws IOException {
        return verify(null);
    }

    String verify(@Nullable ChainHead head) throws IOException {
        return verify(texts(), head);
    }

    static String verify(List<String> texts, @Nullable ChainHead head) {
        ChainVerifier verifier = new ChainVerifier(head);
        texts.forEach(verifier::accept);
        return verifier.fault().orElse("ok");
    }

    @Override
    public void close() throws IOException {
        audit.close();
    }
}
