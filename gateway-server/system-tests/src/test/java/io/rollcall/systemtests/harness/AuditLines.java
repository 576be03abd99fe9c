package io.rollcall.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rollcall.server.testing.CompressedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Reads the audit log directly from the files in a gateway's data directory. The gateway may be running or stopped.
 *
 * <p>The gateway archives each rotated log file by splitting its lines into per-namespace files, called archive files.
 */
public final class AuditLines {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;

    public AuditLines(Path dataDir) {
        this.directory = dataDir.resolve("audit");
    }

    public Path directory() {
        return directory;
    }

    /** Returns the audit log files that have not yet been split into per-namespace archive files, oldest first. */
    public List<Path> files() {
        return jsonl(directory);
    }

    /**
     * Returns the files in the given archive, oldest first. An archive is a directory of older audit lines. Each
     * namespace has an archive, and there is another for events that concern the gateway itself.
     *
     * @param archive the name of the archive's directory
     */
    public List<Path> archiveFiles(String archive) {
        return jsonl(directory.resolve("kept").resolve(archive));
    }

    private List<Path> allFiles() {
        List<Path> all = new ArrayList<>(files());
        for (Path archive : entries(directory.resolve("kept"))) {
            all.addAll(jsonl(archive));
        }
        return all;
    }

    private static List<Path> jsonl(Path directory) {
        return entries(directory).stream()
                .filter(file ->
                        file.toString().endsWith(".jsonl") || file.toString().endsWith(".jsonl.gz"))
                .toList();
    }

    private static List<Path> entries(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the concatenated content of all audit files. The result may include a partially written line. Lines may
     * also appear twice while the gateway is splitting a rotated file into archive files.
     */
    public String text() {
        return String.join("", texts());
    }

    /**
     * Returns one string for each audit file. The files are kept separate so that a partially written last line is not
     * joined to the first line of the next file.
     */
    private List<String> texts() {
        while (true) {
            List<String> texts = new ArrayList<>();
            try {
                for (Path file : allFiles()) {
                    texts.add(CompressedText.read(file));
                }
                return texts;
            } catch (NoSuchFileException e) {
                // The file was just archived or deleted, so list the files again.
                assertThat(directory).isDirectory();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns all complete lines in sequence order, without duplicates. */
    public List<JsonNode> all() {
        SortedMap<Long, JsonNode> lines = new TreeMap<>();
        List<String> written = texts().stream()
                .flatMap(text -> Stream.of(text.split("(?<=\n)")))
                .toList();
        for (String line : written) {
            if (line.endsWith("\n")) {
                try {
                    JsonNode parsed = JSON.readTree(line);
                    if (parsed.has("seq")) {
                        lines.put(parsed.get("seq").asLong(), parsed);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException("not JSON: " + line, e);
                }
            }
        }
        return List.copyOf(lines.values());
    }

    public List<JsonNode> of(String event) {
        return of(event, line -> true);
    }

    public List<JsonNode> of(String event, Predicate<JsonNode> filter) {
        return all().stream()
                .filter(line -> line.path("event").asText().equals(event))
                .filter(filter)
                .toList();
    }

    /**
     * Waits for a matching audit line and returns the first match. Waiting is necessary because the gateway writes some
     * lines asynchronously, possibly after it has replied.
     */
    public JsonNode await(String event, Predicate<JsonNode> filter) {
        return Awaitility.await("an audit line for the event " + event)
                .until(() -> of(event, filter), found -> !found.isEmpty())
                .get(0);
    }
}
