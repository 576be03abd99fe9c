package io.rollcall.server.store.audit;

import io.rollcall.server.store.sqlite.AuditDatabase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Reads the console's records from the audit log of a running gateway. */
public record ConsoleRecords(Audit audit, Path dataDir) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns one line for each sign-in, sign-out and action, oldest first. */
    public List<String> entries() {
        return records().stream().flatMap(record -> describe(record).stream()).toList();
    }

    /** Writes the queued records, and returns the whole log. */
    public List<JsonNode> records() {
        List<JsonNode> records = new ArrayList<>();
        try {
            flush();
            new AuditSource(dataDir).forEach(text -> records.add(JSON.readTree(text)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return records;
    }

    /** Returns when all events that have been queued so far are in the log. */
    public void flush() throws IOException {
        TestLog.flush(audit);
    }

    private static Optional<String> describe(JsonNode record) {
        String name =
                record.has("display_name") ? " (" + record.get("display_name").asString() + ")" : "";
        String who = record.path("caller").asString().replaceFirst("^console/", "") + name + " from "
                + record.path("from").asString();
        String action = who + ": " + record.path("method").asString();
        String reason = ": " + record.path("reason").asString();
        return switch (record.path("event").asString() + " "
                + record.path("outcome").asString()) {
            case "sign-in accepted" -> Optional.of("signed in: " + who);
            case "sign-in refused" -> Optional.of("sign-in refused: " + who + reason);
            case "sign-out accepted" -> Optional.of("signed out: " + who);
            case "console-action accepted" ->
                Optional.of(("action: " + action + " " + record.path("details").asString()).strip());
            case "console-action refused" -> Optional.of("action refused: " + action + reason);
            case "console-action unknown" -> Optional.of("action unconfirmed: " + action + reason);
            default -> Optional.empty();
        };
    }

    /** Makes the log unwritable by moving its database away, or moves the database back. */
    public void setFailing(boolean isFailing) {
        Path database = dataDir.resolve(AuditDatabase.FILE);
        Path away = dataDir.resolve("away");
        try {
            if (isFailing) {
                flush();
                Files.move(database, away);
            } else {
                Files.move(away, database);
                flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
