package io.rollcall.server.store.audit;

import com.google.common.hash.Hashing;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.records.StoredJson;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/**
 * One record of the audit log: a JSON object (RFC 8259) on one line of ASCII text.
 *
 * <pre>
 * {"seq":17,"chain":"alpha","time":"2026-01-31T12:00:00.000Z","event":"refusal", … ,"prev":"9f2c…","hash":"41ab…"}
 *                                                                                   └ hash of record 16 of alpha
 * </pre>
 *
 * <p>The hash is the hex-encoded SHA-256 (FIPS 180-4) of the text without its {@code hash} field. In other words, the
 * hashed text runs from the opening brace to the closing quote of the {@code prev} value, and ends with a closing
 * brace. To compute the hash in a shell, use {@code sed 's/,"hash":"[0-9a-f]*"}$/}/' | tr -d '\n' | sha256sum}. In a
 * chain's first record, {@code prev} is all zeros.
 *
 * @param seq the record's number within its chain, starting at 1
 * @param time the event's time in the form of RFC 3339, in UTC and with milliseconds
 */
record AuditRecord(long seq, String chain, String time, String event, String prev, String hash, String text) {
    private static final Pattern START = Pattern.compile(
            "\\{\"seq\":(\\d{1,18}),\"chain\":\"([\\w-]+)\",\"time\":\"([\\dTZ:.-]{24})\",\"event\":\"([a-z-]+)\"");
    private static final Pattern END =
            Pattern.compile(",\"prev\":\"(\\p{XDigit}{64})\",\"hash\":\"(\\p{XDigit}{64})\"}");
    private static final int HASH_MEMBER_LENGTH = ",\"hash\":\"\"}".length() + ChainHead.HASH_LENGTH;
    private static final int END_LENGTH = ",\"prev\":\"\"".length() + ChainHead.HASH_LENGTH + HASH_MEMBER_LENGTH;

    /**
     * Returns the JSON text of a new record with the given fields. The record continues the hash chain {@code chain},
     * whose last record is identified by {@code before}.
     */
    static String format(String chain, ChainHead before, Map<String, Object> fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = StoredJson.ASCII.createGenerator(text)) {
            json.writeStartObject();
            json.writeNumberProperty("seq", before.seq() + 1);
            json.writeStringProperty("chain", chain);
            fields.forEach(json::writePOJOProperty);
            json.writeStringProperty("prev", before.hash());
            json.writeEndObject();
        }
        String hashed = text.toString();
        return hashed.substring(0, hashed.length() - 1) + ",\"hash\":\"" + sha256(hashed) + "\"}";
    }

    /** Extracts the value of the {@code hash} field from a record that {@link #format} has produced. */
    static String hashOf(String formatted) {
        int end = formatted.length() - "\"}".length();
        return formatted.substring(end - ChainHead.HASH_LENGTH, end);
    }

    /** Parses a record without checking its hash. Returns empty if the text is not an audit record. */
    static Optional<AuditRecord> parse(String text) {
        Matcher start = START.matcher(text);
        Matcher end = END.matcher(text).region(Math.max(0, text.length() - END_LENGTH), text.length());
        if (!start.lookingAt() || !end.matches()) {
            return Optional.empty();
        }
        long seq = Long.parseLong(start.group(1));
        return Optional.of(
                new AuditRecord(seq, start.group(2), start.group(3), start.group(4), end.group(1), end.group(2), text));
    }

    /** Returns whether the {@code hash} field matches the record's content. */
    boolean isHashValid() {
        return hash.equals(sha256(text.substring(0, text.length() - HASH_MEMBER_LENGTH) + "}"));
    }

    boolean hasKind(Kind kind) {
        return event.equals(kind.logName());
    }

    boolean isBefore(Instant limit) {
        return time.compareTo(AuditEvent.format(limit)) < 0; // the fixed-width format sorts by time
    }

    ChainHead head() {
        return new ChainHead(seq, hash);
    }

    /** Returns the number and hash of the preceding record in the hash chain, as this record states them. */
    ChainHead previousHead() {
        return new ChainHead(seq - 1, prev);
    }

    /**
     * Returns the chain heads that this record lists, keyed by chain name. This record must be a checkpoint. A head is
     * the number and hash of a hash chain's last record.
     */
    Map<String, ChainHead> checkpointHeads() throws IOException {
        return headsIn("heads");
    }

    /** Like {@link #checkpointHeads}, but returns the last heads of the chains that this checkpoint has removed. */
    Map<String, ChainHead> removedHeads() throws IOException {
        return headsIn("removed");
    }

    private Map<String, ChainHead> headsIn(String field) throws IOException {
        Map<String, ChainHead> heads = new TreeMap<>();
        for (Map.Entry<String, JsonNode> head : json().path(field).properties()) {
            ChainHead.parse(head.getValue().asString("")).ifPresent(parsed -> heads.put(head.getKey(), parsed));
        }
        return heads;
    }

    JsonNode json() throws IOException {
        try {
            return StoredJson.ASCII.readTree(text);
        } catch (JacksonException e) {
            throw new IOException(this + " is not valid JSON", e);
        }
    }

    private static String sha256(String text) {
        return Hashing.sha256().hashString(text, StandardCharsets.UTF_8).toString();
    }

    @Override
    public String toString() {
        return "record " + seq + " of chain " + chain;
    }
}
