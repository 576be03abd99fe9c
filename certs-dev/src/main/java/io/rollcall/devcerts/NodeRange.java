package io.rollcall.devcerts;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A range of node IDs in one namespace. On the command line, a range is written as {@code alpha:1-5}, or as
 * {@code alpha:5} if it starts at 1.
 *
 * @param namespace the namespace of the nodes
 * @param first the lowest node ID, at least 0
 * @param last the highest node ID (inclusive), at least {@code first}
 */
public record NodeRange(NamespaceName namespace, int first, int last) {
    /**
     * The maximum number of nodes per namespace. The limit exists because dev-certs creates a directory
     * for each node.
     */
    public static final int MAX_NODES = 10_000;

    private static final Pattern PATTERN = Pattern.compile("([^:]*):(?:([0-9]{1,10})-)?([0-9]{1,10})");

    /** @throws IllegalArgumentException if a bound is invalid or the range is too large */
    public NodeRange {
        if (first < 0) {
            throw new IllegalArgumentException(
                    "first node ID: " + first + " (expected: 0 to " + Integer.MAX_VALUE + ")");
        }
        if (last < first) {
            throw new IllegalArgumentException(
                    "last node ID: " + last + " (expected: at least the first node ID, " + first + ")");
        }
        if ((long) last - first >= MAX_NODES) {
            throw tooMany(namespace, (long) last - first + 1);
        }
    }

    public static NodeRange of(String namespace, int first, int last) {
        return new NodeRange(new NamespaceName(namespace), first, last);
    }

    /**
     * Parses {@code NAME:COUNT} or {@code NAME:FIRST-LAST}.
     *
     * @throws IllegalArgumentException if the text is not a valid range
     */
    public static NodeRange parse(String text) {
        Matcher parts = PATTERN.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("invalid node range \"" + text
                    + "\" (expected: NAME:COUNT or NAME:FIRST-LAST, such as alpha:5 or alpha:1-5)");
        }
        return of(parts.group(1), parts.group(2) == null ? 1 : id(parts.group(2)), id(parts.group(3)));
    }

    IntStream ids() {
        return IntStream.rangeClosed(first, last);
    }

    static IllegalArgumentException tooMany(NamespaceName namespace, long nodes) {
        return new IllegalArgumentException(
                "namespace " + namespace + " is too large: " + nodes + " nodes (expected: at most " + MAX_NODES + ")");
    }

    private static int id(String digits) {
        long id = Long.parseLong(digits);
        if (id > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("node ID: " + digits + " (expected: 0 to " + Integer.MAX_VALUE + ")");
        }
        return (int) id;
    }
}
