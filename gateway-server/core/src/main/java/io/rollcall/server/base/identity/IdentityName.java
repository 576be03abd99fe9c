package io.rollcall.server.base.identity;

import java.util.Comparator;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * An identity within its namespace, such as {@code node/3}, {@code operator/ana} or {@code reader/prometheus}. This is
 * the last part of its SPIFFE ID. Nodes sort first, by id.
 *
 * @param name a node id in decimal, or 1 to 63 letters, digits, dots, underscores and hyphens for the other kinds
 */
public record IdentityName(Kind kind, String name) implements Comparable<IdentityName> {
    private static final Pattern NODE_ID = Pattern.compile("0|[1-9][0-9]{0,9}");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Comparator<IdentityName> ORDER = Comparator.comparing(IdentityName::kind)
            .thenComparingInt(identity -> identity.nodeId().orElse(0))
            .thenComparing(IdentityName::name);

    /** The constant names are stored and must not change. */
    public enum Kind {
        NODE,
        OPERATOR,
        READER;

        /** Returns this kind's name as it appears in a SPIFFE ID, such as {@code node} in {@code .../node/3}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @throws IllegalArgumentException if the name is invalid; the message gives the expected format */
    public IdentityName {
        if (kind == Kind.NODE && !(NODE_ID.matcher(name).matches() && Long.parseLong(name) <= Integer.MAX_VALUE)) {
            throw new IllegalArgumentException("invalid node id (expected: 0 to " + Integer.MAX_VALUE + ")");
        }
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("invalid " + kind.label() + " name (expected: 1 to 63 letters, digits,"
                    + " dots, underscores and hyphens, starting with a letter or digit)");
        }
    }

    public static IdentityName node(int id) {
        return new IdentityName(Kind.NODE, Integer.toString(id));
    }

    /** @throws IllegalArgumentException if the text is invalid; the message gives the expected format */
    public static IdentityName parse(String text) {
        for (Kind kind : Kind.values()) {
            if (text.startsWith(kind.label() + "/")) {
                return new IdentityName(kind, text.substring(kind.label().length() + 1));
            }
        }
        throw new IllegalArgumentException("invalid identity (expected: node/ID, operator/NAME or reader/NAME)");
    }

    /** Returns the node id, or empty for an operator or a reader. */
    public OptionalInt nodeId() {
        return kind == Kind.NODE ? OptionalInt.of(Integer.parseInt(name)) : OptionalInt.empty();
    }

    @Override
    public int compareTo(IdentityName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return kind.label() + "/" + name;
    }
}
