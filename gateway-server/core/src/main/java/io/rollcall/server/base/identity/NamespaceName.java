package io.rollcall.server.base.identity;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Optional;
import java.util.regex.Pattern;

/** The name of a namespace, which is a lowercase DNS label. The name {@code gateway} is reserved. */
public record NamespaceName(String value) implements Comparable<NamespaceName> {
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    /** A name that no namespace may have, because it is reserved for the gateway itself. */
    public static final String GATEWAY = "gateway";

    /** @throws IllegalArgumentException if the value is not a valid name; the message describes the expected format */
    public NamespaceName {
        checkArgument(
                LABEL.matcher(value).matches(),
                "expected 1 to 63 characters from a-z, 0-9 and '-', not starting or ending with '-'");
        checkArgument(!value.equals(GATEWAY), "'%s' is reserved for the gateway itself", GATEWAY);
    }

    /**
     * Returns whether a team can have this name. The name cannot contain a hyphen, because the names of a team's
     * namespaces consist of the team's name, a hyphen and a suffix.
     */
    public static boolean isTeamName(String name) {
        return name.matches("[a-z0-9]{1,32}");
    }

    /** Parses a namespace name. Returns empty if the value is not a valid name. */
    public static Optional<NamespaceName> parse(String value) {
        return LABEL.matcher(value).matches() && !value.equals(GATEWAY)
                ? Optional.of(new NamespaceName(value))
                : Optional.empty();
    }

    /**
     * Overridden for performance. Every gRPC call does several map lookups by namespace name, and the JIT compiler does
     * not always inline the {@code hashCode} method that is generated for a record.
     */
    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public int compareTo(NamespaceName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
