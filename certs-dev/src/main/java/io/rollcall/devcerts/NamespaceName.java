package io.rollcall.devcerts;

import java.util.regex.Pattern;

/**
 * The name of a namespace. This class also derives the namespace's SPIFFE IDs and token issuer URL from the name.
 *
 * @param value the name, which must match {@code [a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?} and must not be {@code gateway}
 */
public record NamespaceName(String value) implements Comparable<NamespaceName> {
    private static final Pattern PATTERN = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
    /**
     * This name cannot be used for a namespace, because the namespace's directory would collide with the directory that
     * holds the gateway's own files.
     */
    static final String RESERVED = "gateway";

    /** @throws IllegalArgumentException if the name is invalid or reserved */
    public NamespaceName {
        if (!PATTERN.matcher(value).matches()) {
            throw new IllegalArgumentException("namespace: \"" + value
                    + "\" (expected: 1 to 63 lowercase letters, digits or hyphens, beginning and ending with a"
                    + " letter or digit)");
        }
        if (value.equals(RESERVED)) {
            throw new IllegalArgumentException("namespace: \"gateway\" is reserved for the gateway itself");
        }
    }

    /** Returns the SPIFFE ID of a node. The node ID is not validated, so that tests can create an invalid SPIFFE ID. */
    public String node(int id) {
        return spiffe("node/" + id);
    }

    /** Returns the SPIFFE ID of an operator of this namespace. */
    public String operator(String name) {
        return spiffe("operator/" + name);
    }

    /** Returns the SPIFFE ID of a reader of this namespace. */
    public String reader(String name) {
        return spiffe("reader/" + name);
    }

    /** Returns the {@code iss} claim of this namespace's tokens. */
    public String issuer() {
        return "https://issuer." + DevDirectory.TRUST_DOMAIN + "/" + value;
    }

    private String spiffe(String path) {
        return "spiffe://" + DevDirectory.TRUST_DOMAIN + "/ns/" + value + "/" + path;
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
