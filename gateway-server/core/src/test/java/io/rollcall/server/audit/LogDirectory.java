package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.server.audit.AuditEvent.Kind;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.config.TestSettings;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.AuditEnd;
import io.rollcall.server.testing.CompressedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A test helper that opens, reads and tampers with the files of an audit log. */
final class LogDirectory {
    static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");
    static final Settings LARGE_LIMITS = TestSettings.DEFAULTS
            .with(Setting.AUDIT_FILE_SIZE, 64L << 20)
            .with(Setting.AUDIT_MAX_SIZE, (long) (2L << 30));
    private static final ObjectMapper JSON = new ObjectMapper();

    final Path path;

    LogDirectory(Path path) {
        this.path = path;
    }

    AuditLog open() throws IOException {
        return open(LARGE_LIMITS);
    }

    AuditLog open(Settings config) throws IOException {
        return AuditLog.open(path, config, new TestClock(NOON), Optional.empty());
    }

    /**
     * Opens the audit log. {@code storedEnd} stands in for the copy of the log's last lines that the registry's store
     * saves.
     */
    AuditLog open(AuditEnd storedEnd) throws IOException {
        return AuditLog.open(path, LARGE_LIMITS, new TestClock(NOON), Optional.of(storedEnd));
    }

    /**
     * Opens the log, appends one test event for each of the given strings, and closes the log. Each event is a separate
     * write.
     */
    ChainHead write(Settings config, String... words) throws IOException {
        try (AuditLog log = open(config)) {
            for (String word : words) {
                log.append(List.of(event(word)));
            }
            return log.head();
        }
    }

    static AuditEvent event(String word) {
        return AuditEvent.of(NOON, Kind.CHANGE).with("word", word);
    }

    static AuditEvent event(String namespace, String word) {
        return AuditEvent.of(NOON, Kind.CHANGE).in(new NamespaceName(namespace)).with("word", word);
    }

    Path file(long number) {
        return new AuditFiles(path).path(number);
    }

    List<Path> files() throws IOException {
        return List.copyOf(new AuditFiles(path).list().values());
    }

    List<String> lines(long number) throws IOException {
        return Files.readAllLines(file(number), StandardCharsets.US_ASCII);
    }

    /** Returns all lines of the unarchived files. */
    List<JsonNode> all() throws IOException {
        List<JsonNode> all = new ArrayList<>();
        for (Path file : files()) {
            all.addAll(read(file));
        }
        return all;
    }

    private static List<JsonNode> read(Path file) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : CompressedText.lines(file)) {
            lines.add(JSON.readTree(line));
        }
        return lines;
    }

    ArchiveFiles archiveFiles() {
        return new ArchiveFiles(path);
    }

    /** Returns the lines of one archive, without the file headers. */
    List<JsonNode> archivedLines(String name) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (Path file : archiveFiles().of(name).values()) {
            List<JsonNode> all = read(file);
            lines.addAll(all.subList(1, all.size()));
        }
        return lines;
    }

    /** Returns the sequence numbers of all archived and unarchived lines in ascending order, including duplicates. */
    List<Long> numbers() throws IOException {
        List<JsonNode> lines = new ArrayList<>(all());
        for (String name : archiveFiles().list().keySet()) {
            lines.addAll(archivedLines(name));
        }
        return lines.stream().map(line -> line.get("seq").asLong()).sorted().toList();
    }

    List<String> events() throws IOException {
        return all().stream().map(line -> line.path("event").asText()).toList();
    }

    /** Returns the {@code word} field of each test event in the unarchived log files. Other lines are skipped. */
    List<String> words() throws IOException {
        return all().stream()
                .map(line -> line.path("word").asText())
                .filter(word -> !word.isEmpty())
                .toList();
    }

    void rewrite(long number, List<String> lines) throws IOException {
        Files.writeString(file(number), String.join("\n", lines) + "\n");
    }

    /** Returns the first fault as {@code file:line: problem}, or "ok" if the log is intact. */
    String verify() throws IOException {
        return verify(null);
    }

    String verify(@Nullable ChainHead head) throws IOException {
        return new ChainVerifier(path, head, (seq, text) -> {})
                .verify()
                .map(fault -> path.relativize(Path.of(fault.location())) + ": " + fault.problem())
                .orElse("ok");
    }
}
