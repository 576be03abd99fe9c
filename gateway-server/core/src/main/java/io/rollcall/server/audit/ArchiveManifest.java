package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Collects the information that the audit log records about its own archiving: which log files were archived, the last
 * line of each archived file, and the state of each archive. Pass log lines to {@link #read} in order, because a later
 * line overrides an earlier one. This class is not thread-safe.
 */
final class ArchiveManifest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String FILE_SORTED_EVENT = AuditEvent.Kind.FILE_SORTED.logName();
    private static final String RECORD_CUT_EVENT = AuditEvent.Kind.RECORD_CUT.logName();

    private final Map<Long, ChainHead> ends = new HashMap<>();
    private final Map<String, ArchiveState> archives = new TreeMap<>();

    /**
     * Updates this manifest from one log line. Only two events are used: {@code file-sorted} (a log file was archived)
     * and {@code record-cut} (archived lines were deleted). All other lines are ignored.
     */
    void read(String line) throws IOException {
        if (!line.contains(FILE_SORTED_EVENT) && !line.contains(RECORD_CUT_EVENT)) {
            return;
        }
        JsonNode fields = JSON.readTree(line);
        String event = fields.path("event").asText();
        if (event.equals(FILE_SORTED_EVENT)) {
            ends.put(
                    fields.path("file").asLong(),
                    new ChainHead(
                            fields.path("last_line").asLong(),
                            fields.path("last_hash").asText()));
        }
        if (event.equals(FILE_SORTED_EVENT) || event.equals(RECORD_CUT_EVENT)) {
            for (JsonNode archive : fields.path("records")) {
                ArchiveState state = ArchiveState.read(archive);
                archives.put(state.name(), state);
            }
        }
    }

    /**
     * Merges in a manifest that was collected from later log lines. The entries of {@code later} override the entries
     * of this manifest.
     */
    void addAll(ArchiveManifest later) {
        ends.putAll(later.ends);
        archives.putAll(later.archives);
    }

    /**
     * Returns the number and hash of the last line in the given log file. Returns empty if the audit log does not
     * record that the file was archived.
     */
    Optional<ChainHead> endOf(long file) {
        return Optional.ofNullable(ends.get(file));
    }

    Optional<ArchiveState> of(String archive) {
        return Optional.ofNullable(archives.get(archive));
    }

    Map<String, ArchiveState> archives() {
        return archives;
    }
}
