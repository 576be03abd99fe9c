package io.rollcall.server.store.audit;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The head of a hash chain, which is the number and hash of its last record. It is printed as
 * {@code 17:<64 hex digits>}. A copy of the head that is stored elsewhere can later prove that no record up to that
 * point was modified or removed.
 *
 * @param seq the number of the last record, or 0 if the chain is empty
 * @param hash the SHA-256 hash of that record, in lower-case hex
 */
public record ChainHead(long seq, String hash) {
    static final int HASH_LENGTH = 64;
    static final ChainHead NONE = new ChainHead(0, "0".repeat(HASH_LENGTH));

    private static final Pattern PATTERN = Pattern.compile("(\\d{1,18}):([0-9a-f]{64})");

    public static Optional<ChainHead> parse(String text) {
        Matcher matcher = PATTERN.matcher(text);
        return matcher.matches()
                ? Optional.of(new ChainHead(Long.parseLong(matcher.group(1)), matcher.group(2)))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return seq + ":" + hash;
    }
}
