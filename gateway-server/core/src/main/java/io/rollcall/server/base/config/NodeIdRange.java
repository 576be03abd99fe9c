package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.IdentityName;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The node ids from {@code first} to {@code last}, inclusive. Its string form is {@code 0-7}. */
public record NodeIdRange(int first, int last) {
    /** Starts at 1, because legacy clients and many Raft libraries read the id 0 as "no node". */
    public static final NodeIdRange DEFAULT = new NodeIdRange(1, Integer.MAX_VALUE);

    private static final Pattern FORMAT = Pattern.compile("([0-9]{1,10})-([0-9]{1,10})");

    /** @throws IllegalArgumentException if the range is empty or includes a negative number */
    public NodeIdRange {
        if (first < 0 || last < first) {
            throw invalid();
        }
    }

    /** @throws IllegalArgumentException if the text is invalid; the message gives the expected format */
    public static NodeIdRange parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()
                || Math.max(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))) > Integer.MAX_VALUE) {
            throw invalid();
        }
        return new NodeIdRange(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
    }

    private static IllegalArgumentException invalid() {
        return new IllegalArgumentException("invalid range of node ids (expected: FIRST-LAST in ascending order, from 0"
                + " to " + Integer.MAX_VALUE + ", such as 0-7)");
    }

    public boolean contains(IdentityName identity) {
        return identity.nodeId().stream().anyMatch(id -> first <= id && id <= last);
    }

    /** Returns whether the identity is in this range, but not among the {@code reserved} ids, which may be null. */
    public boolean contains(IdentityName identity, @Nullable NodeIdRange reserved) {
        return contains(identity) && (reserved == null || !reserved.contains(identity));
    }

    @Override
    public String toString() {
        return first + "-" + last;
    }
}
