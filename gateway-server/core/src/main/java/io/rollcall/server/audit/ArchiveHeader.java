package io.rollcall.server.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Locale;
import java.util.Optional;

/**
 * The first line of an archive file. An archive holds the older audit log lines of one namespace. The header names the
 * archive, and identifies the last line of the previous archive file. With this information, the archive's hash chain
 * can be verified even after earlier files have been deleted.
 *
 * @param file the number of the log file from which this file's lines were copied
 * @param afterLine the number of the last line in the archive's previous file, or 0 if there is none
 * @param afterLink the chaining hash of that line (see {@link ArchivedLine})
 */
record ArchiveHeader(String archive, long file, long afterLine, String afterLink) {
    private static final ObjectMapper JSON = new ObjectMapper();

    String format() {
        return String.format(
                Locale.ROOT,
                "{\"record\":\"%s\",\"file\":%d,\"after_line\":%d,\"after_link\":\"%s\"}\n",
                archive,
                file,
                afterLine,
                afterLink);
    }

    static Optional<ArchiveHeader> parse(String line) {
        try {
            JsonNode fields = JSON.readTree(line);
            return fields.path("record").isTextual()
                    ? Optional.of(new ArchiveHeader(
                            fields.path("record").asText(),
                            fields.path("file").asLong(),
                            fields.path("after_line").asLong(),
                            fields.path("after_link").asText()))
                    : Optional.empty();
        } catch (JsonProcessingException e) {
            return Optional.empty();
        }
    }
}
