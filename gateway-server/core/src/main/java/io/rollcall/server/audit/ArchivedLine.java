package io.rollcall.server.audit;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An audit log line as stored in the archive of one namespace. It consists of the original line plus a JSON field,
 * {@code link}. That field is a hash that chains the line to the previous line of the same archive. The original
 * {@code prev} hash cannot chain the lines of an archive, because {@code prev} refers to the previous line of the whole
 * log, which may be in another archive.
 *
 * <pre>
 * {"seq":17, … ,"prev":"9f2c…","hash":"41ab…","link":"77d0…"}
 *                                              └ SHA-256 of the previous link and this line's hash, both in hex
 * </pre>
 *
 * @param line the original line
 */
record ArchivedLine(AuditLine line, String link) {
    /** The placeholder that stands in for the previous line's {@code link} hash at the start of an archive. */
    static final String NO_LINK = "0".repeat(AuditLine.HASH_LENGTH);

    private static final Pattern PATTERN = Pattern.compile("(.*),\"link\":\"([0-9a-f]{64})\"}", Pattern.DOTALL);

    /**
     * Computes a line's {@code link} field, which is the SHA-256 hash of the previous line's link and this line's hash.
     */
    static String link(String previousLink, String hash) {
        return AuditLine.sha256(previousLink + hash);
    }

    /**
     * Returns the log line with the {@code link} field added and a line feed appended.
     *
     * @param line the original log line, without its trailing line feed
     */
    static String format(String line, String link) {
        return line.substring(0, line.length() - 1) + ",\"link\":\"" + link + "\"}\n";
    }

    /**
     * Parses an archived line whose trailing line feed has been removed. Returns empty if the text has another format.
     */
    static Optional<ArchivedLine> parse(String text) {
        Matcher matcher = PATTERN.matcher(text);
        return matcher.matches()
                ? AuditLine.parse(matcher.group(1) + "}").map(line -> new ArchivedLine(line, matcher.group(2)))
                : Optional.empty();
    }

    boolean follows(String previousLink) {
        return link.equals(link(previousLink, line.hash()));
    }
}
