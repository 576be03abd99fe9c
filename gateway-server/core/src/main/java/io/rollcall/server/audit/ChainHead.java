package io.rollcall.server.audit;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The head of the audit log's hash chain, which is the number and hash of the last line. It is printed as
 * {@code 17:<64 hex digits>}. A copy of the head that is stored outside the log can later prove that no line up to that
 * point was modified or removed.
 *
 * @param seq the number of the last line, or 0 if the log is empty
 * @param hash the SHA-256 hash of that line, in lower-case hex
 */
record ChainHead(long seq, String hash) {
    static final ChainHead NONE = new ChainHead(0, "0".repeat(AuditLine.HASH_LENGTH));
    private static final Pattern PATTERN = Pattern.compile("(\\d{1,18}):([0-9a-f]{64})");

    static Optional<ChainHead> parse(String text) {
        Matcher matcher = PATTERN.matcher(text);
        return matcher.matches()
                ? Optional.of(new ChainHead(Long.parseLong(matcher.group(1)), matcher.group(2)))
                : Optional.empty();
    }

    /**
     * Returns whether {@code line} directly follows this head in the hash chain. Such a line has the next line number,
     * and its {@code prev} field equals this head's hash.
     */
    boolean isFollowedBy(AuditLine line) {
        return line.seq() == seq + 1 && line.prev().equals(hash);
    }

    @Override
    public String toString() {
        return seq + ":" + hash;
    }
}
