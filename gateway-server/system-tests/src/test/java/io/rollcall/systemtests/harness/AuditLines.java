package io.rollcall.systemtests.harness;

import io.rollcall.server.store.audit.AuditSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Reads the audit log in a gateway's data directory as lines of JSON, one for each record. The gateway may be running
 * or stopped.
 */
public final class AuditLines {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path dataDir;

    public AuditLines(Path dataDir) {
        this.dataDir = dataDir;
    }

    /** Returns the original text of all records, each followed by a line feed. */
    public String text() {
        StringBuilder text = new StringBuilder();
        forEach(record -> text.append(record).append('\n'));
        return text.toString();
    }

    /** Returns the records of all chains, in the order in which they were written. */
    public List<JsonNode> all() {
        List<JsonNode> records = new ArrayList<>();
        forEach(record -> records.add(JSON.readTree(record)));
        return records;
    }

    private void forEach(AuditSource.TextConsumer consumer) {
        try {
            new AuditSource(dataDir).forEach(consumer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public List<JsonNode> of(String event) {
        return of(event, _ -> true);
    }

    public List<JsonNode> of(String event, Predicate<JsonNode> filter) {
        return after(0, event, filter);
    }

    private List<JsonNode> after(int skipped, String event, Predicate<JsonNode> filter) {
        return all().stream()
                .skip(skipped)
                .filter(line -> line.path("event").asString().equals(event))
                .filter(filter)
                .toList();
    }

    /**
     * Waits for a matching record and returns the first match. Waiting is necessary because the gateway writes some
     * records asynchronously, possibly after it has replied.
     */
    public JsonNode await(String event, Predicate<JsonNode> filter) {
        return awaitAfter(0, event, filter);
    }

    /** Like {@link #await}, but ignores the given number of records at the start of the log. */
    public JsonNode awaitAfter(int skipped, String event, Predicate<JsonNode> filter) {
        return Awaitility.await("an audit record for the event " + event)
                .until(() -> after(skipped, event, filter), found -> !found.isEmpty())
                .getFirst();
    }

    /**
     * Waits for the record of a handshake that failed with this certificate, and returns the reason. A gRPC client
     * reports only UNAVAILABLE, as it does for any other connection failure.
     */
    public String awaitRefusalOf(X509Certificate certificate) {
        String serial = certificate.getSerialNumber().toString(16);
        return await(
                        "certificate-refused",
                        line -> line.path("serial").asString().equals(serial))
                .path("reason")
                .asString();
    }

    /** Runs SQL statements on the audit log of a gateway with the embedded store. Each must change a row. */
    public void tamper(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + dataDir.resolve("registry.db"));
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                if (statement.executeUpdate(sql) == 0) {
                    throw new AssertionError("no row was changed by " + sql);
                }
            }
        }
    }

    /** Returns whether the gateway owns a namespace, according to this log. */
    public boolean isOwnerOf(String namespace) {
        boolean isOpen = false;
        for (JsonNode record : all()) {
            String event = record.path("event").asString();
            boolean isAboutIt = record.path("namespace").asString().equals(namespace);
            if (isAboutIt && event.equals("namespace-opened")) {
                isOpen = true;
            } else if ((isAboutIt && event.equals("namespace-closed")) || event.equals("gateway-started")) {
                isOpen = false;
            }
        }
        return isOpen;
    }
}
