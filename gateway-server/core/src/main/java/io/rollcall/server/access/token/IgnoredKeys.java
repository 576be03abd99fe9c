package io.rollcall.server.access.token;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The JWKS keys that the gateway ignores, and the reason for ignoring each one. RFC 7517 §5 recommends ignoring keys
 * that are not understood.
 *
 * @param count the total number of ignored keys
 * @param worst the most severe cause among the ignored keys, or {@link Cause#OTHER_USE} if no key is ignored
 * @param first the first {@value #MAX_REPORTED} ignored keys, ordered by {@code kid}
 */
public record IgnoredKeys(int count, Cause worst, List<Key> first) {
    static final int MAX_REPORTED = 32;

    public IgnoredKeys {
        first = List.copyOf(first);
    }

    /** The possible reasons for ignoring a key, declared from least to most severe. */
    public enum Cause {
        /** The key is published for another purpose, such as encryption. */
        OTHER_USE,
        /** The key may be intended for tokens, but the gateway cannot verify tokens with it. */
        UNUSABLE,
        /** The key contains private or symmetric key material, which must not be published. */
        SECRET
    }

    /**
     * An ignored key.
     *
     * @param kid the key id, or empty if the key has none
     * @param reason an explanation that contains no key material
     */
    record Key(String kid, Cause cause, String reason) {
        String describe() {
            return (kid.isEmpty() ? "a key with no key ID" : "key " + Quoted.of(kid)) + ": " + reason;
        }
    }

    static IgnoredKeys of(List<Key> keys) {
        return new IgnoredKeys(
                keys.size(),
                keys.stream().map(Key::cause).max(Comparator.naturalOrder()).orElse(Cause.OTHER_USE),
                keys.stream()
                        .sorted(Comparator.comparing(Key::kid).thenComparing(Key::reason))
                        .limit(MAX_REPORTED)
                        .toList());
    }

    /**
     * Returns one line for each ignored key in {@link #first}. If that list is truncated, a final line gives the number
     * of keys that were omitted.
     */
    public List<String> describe() {
        List<String> lines = new ArrayList<>(first.stream().map(Key::describe).toList());
        if (count > first.size()) {
            lines.add((count - first.size()) + " more");
        }
        return lines;
    }

    @Override
    public String toString() {
        return String.join("; ", describe());
    }
}
