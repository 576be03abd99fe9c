package io.rollcall.server.access.token;

import com.nimbusds.jose.JWSAlgorithm;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The keys that verify the tokens of one namespace. If the JWKS is empty or has no usable keys, all tokens are refused.
 * Immutable.
 *
 * <p>A token with a {@code kid} header is checked against the keys with that {@code kid} and the token's algorithm.
 * Several keys may share a {@code kid} (RFC 7517 §4.5). A token without {@code kid}, if the namespace permits such
 * tokens, is checked against all keys for its algorithm.
 *
 * @param byKid the keys by {@code kid}, with at most {@value #MAX_CANDIDATES} per entry
 * @param byAlgorithm the keys by algorithm
 */
public record TokenKeys(
        Map<String, List<TokenKey>> byKid, Map<JWSAlgorithm, List<TokenKey>> byAlgorithm, IgnoredKeys ignored) {
    /**
     * The maximum number of keys tried for one token. The number is limited because each attempt takes up to about a
     * millisecond (for ES512).
     */
    static final int MAX_CANDIDATES = 4;

    public TokenKeys {
        byKid = Map.copyOf(byKid);
        byAlgorithm = Map.copyOf(byAlgorithm);
    }

    /** @param keys the usable keys, of which at most {@value #MAX_CANDIDATES} may share a {@code kid} */
    static TokenKeys of(Collection<TokenKey> keys, IgnoredKeys ignored) {
        return new TokenKeys(
                keys.stream().collect(Collectors.groupingBy(TokenKey::kid, Collectors.toUnmodifiableList())),
                keys.stream().collect(Collectors.groupingBy(TokenKey::algorithm, Collectors.toUnmodifiableList())),
                ignored);
    }

    /** Returns the number of usable keys. */
    public int count() {
        return byKid.values().stream().mapToInt(List::size).sum();
    }

    /** Returns the keys with this {@code kid}, or an empty list if there are none. */
    List<TokenKey> withKid(String kid) {
        return byKid.getOrDefault(kid, List.of());
    }

    /**
     * Returns the keys that use the given algorithm. A list with more than {@link #MAX_CANDIDATES} entries means that
     * there are too many keys to try on one token.
     */
    List<TokenKey> forAlgorithm(JWSAlgorithm algorithm) {
        return byAlgorithm.getOrDefault(algorithm, List.of());
    }

    /**
     * Returns the reason why the gateway ignores the key with this {@code kid}, or null if no reason is recorded.
     * Reasons are recorded only for the first few ignored keys.
     */
    @Nullable
    String ignoreReason(String kid) {
        return ignored.first().stream()
                .filter(key -> key.kid().equals(kid) && !kid.isEmpty())
                .map(IgnoredKeys.Key::reason)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether this key set and {@code other} have the same usable keys and the same ignored keys, in any order.
     */
    boolean isSameAs(TokenKeys other) {
        return ignored.equals(other.ignored) && sorted().equals(other.sorted());
    }

    private List<String> sorted() {
        return byKid.values().stream()
                .flatMap(List::stream)
                .map(key -> key + " " + key.thumbprint())
                .sorted()
                .collect(Collectors.toList());
    }
}
