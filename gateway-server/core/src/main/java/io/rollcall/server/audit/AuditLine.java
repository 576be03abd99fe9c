package io.rollcall.server.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of the audit log: a JSON object (RFC 8259) in ASCII, terminated by a line feed.
 *
 * <pre>
 * {"seq":17,"time":"2026-01-31T12:00:00.000Z","event":"refusal", … ,"prev":"9f2c…","hash":"41ab…"}
 *                                                                   └ hash of line 16
 * </pre>
 *
 * <p>The hash is the hex-encoded SHA-256 (FIPS 180-4) of the line without its {@code hash} field. In other words, the
 * hashed text runs from the opening brace to the closing quote of the {@code prev} value, and ends with a closing
 * brace. To compute the hash in a shell, use {@code sed 's/,"hash":"[0-9a-f]*"}$/}/' | tr -d '\n' | sha256sum}. In the
 * log's first line, {@code prev} is all zeros.
 *
 * @param seq the line number, starting at 1
 * @param prev the value of the line's {@code prev} field, which should be the hash of the previous line
 * @param hash the value of the line's {@code hash} field
 * @param isHashValid whether {@code hash} matches the line's content
 */
record AuditLine(long seq, String prev, String hash, boolean isHashValid) {
    static final int HASH_LENGTH = 64;

    private static final Pattern PATTERN = Pattern.compile(
            "\\{\"seq\":(\\d{1,18}),.*,\"prev\":\"([0-9a-f]{64})\",\"hash\":\"([0-9a-f]{64})\"}", Pattern.DOTALL);
    private static final int HASH_MEMBER_LENGTH = ",\"hash\":\"\"}".length() + HASH_LENGTH;

    // Non-ASCII characters are escaped so that an attacker cannot inject terminal control characters or line breaks.
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build()
            .setCodec(JSON);

    /**
     * Formats the fields as the next line in the hash chain. The result ends in a line feed.
     *
     * @param before the number and hash of the previous line
     */
    static String format(ChainHead before, Map<String, Object> fields) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(text)) {
            json.writeStartObject();
            json.writeNumberField("seq", before.seq() + 1);
            for (Map.Entry<String, Object> field : fields.entrySet()) {
                json.writeObjectField(field.getKey(), field.getValue());
            }
            json.writeStringField("prev", before.hash());
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException("unexpected failure writing to a string", e);
        }
        String hashed = text.toString();
        return hashed.substring(0, hashed.length() - 1) + ",\"hash\":\"" + sha256(hashed) + "\"}\n";
    }

    /**
     * Parses a log line whose trailing line feed has been removed. Returns empty if the text is not an audit log line.
     */
    static Optional<AuditLine> parse(String line) {
        Matcher matcher = PATTERN.matcher(line);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String hash = matcher.group(3);
        boolean isHashValid = hash.equals(sha256(line.substring(0, line.length() - HASH_MEMBER_LENGTH) + "}"));
        return Optional.of(new AuditLine(Long.parseLong(matcher.group(1)), matcher.group(2), hash, isHashValid));
    }

    /** Returns the line number and hash of a line that was formatted by {@link #format}. */
    static ChainHead headOf(String written) {
        String hash = written.substring(written.length() - HASH_LENGTH - 3, written.length() - 3);
        return new ChainHead(Long.parseLong(written.substring("{\"seq\":".length(), written.indexOf(','))), hash);
    }

    ChainHead head() {
        return new ChainHead(seq, hash);
    }

    static String sha256(String text) {
        try {
            // ISO 8859-1 maps each character to one byte, so any bytes read from a file are hashed unchanged.
            byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JDK", e);
        }
    }
}
