package io.rollcall.server.audit;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The range of files and lines in one archive, which holds the older audit log lines of one namespace. The state is
 * written to the audit log whenever it changes, so that the log's hash chain also protects the archive. The most
 * recently logged state is the current one.
 *
 * <pre>
 *   lines up to afterLine        deleted
 *   later lines up to lastLine   stored in the files numbered fromFile to toFile
 *   lines after lastLine         not archived yet
 * </pre>
 *
 * @param name the namespace, or {@link ArchiveFiles#GATEWAY}
 * @param fromFile the number of the oldest file; greater than {@code toFile} if the archive is empty
 * @param afterLine the number of the last deleted line, or 0 if there is none
 * @param afterLink the chaining hash of the last deleted line (see {@link ArchivedLine}); the first retained line is
 *     chained to it
 * @param toFile the number of the newest file
 * @param lastLine the number of the last line in the newest file
 * @param lastLink the chaining hash of the last line, which covers that line and all earlier lines of the archive
 */
record ArchiveState(
        String name, long fromFile, long afterLine, String afterLink, long toFile, long lastLine, String lastLink) {

    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("of", name);
        fields.put("from_file", fromFile);
        fields.put("after_line", afterLine);
        fields.put("after_link", afterLink);
        fields.put("to_file", toFile);
        fields.put("last_line", lastLine);
        fields.put("last_link", lastLink);
        return fields;
    }

    static ArchiveState read(JsonNode fields) {
        return new ArchiveState(
                fields.path("of").asText(),
                fields.path("from_file").asLong(),
                fields.path("after_line").asLong(),
                fields.path("after_link").asText(),
                fields.path("to_file").asLong(),
                fields.path("last_line").asLong(),
                fields.path("last_link").asText());
    }

    boolean isEmpty() {
        return fromFile > toFile;
    }

    /** Returns the state of this archive after all its lines are deleted. */
    ArchiveState emptied() {
        return new ArchiveState(name, toFile + 1, lastLine, lastLink, toFile, lastLine, lastLink);
    }
}
