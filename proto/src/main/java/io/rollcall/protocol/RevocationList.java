package io.rollcall.protocol;

import io.rollcall.text.InputText;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys that the nodes of a managed namespace must refuse in TLS between nodes; see
 * {@code docs/reference/protocol.md#the-revocation-list}. Immutable.
 */
public final class RevocationList {
    public static final RevocationList EMPTY = parse("");

    private static final String KEY = "key ";
    private static final String NODE = "node ";

    private final String text;
    private final Set<String> lines;
    private final byte[] sha256;

    private RevocationList(String text) {
        this.text = text;
        lines = text.lines().map(InputText::trim).collect(Collectors.toUnmodifiableSet());
        try {
            sha256 = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK supports SHA-256", e);
        }
    }

    /** Never fails, because lines of an unknown kind are ignored. */
    public static RevocationList parse(String text) {
        return new RevocationList(text);
    }

    /**
     * Creates a list whose text does not depend on the order of the entries.
     *
     * @param keys {@linkplain KeyFingerprint fingerprints}
     * @param nodeIds the IDs that no machine may use, for clients that cannot see a server's key
     */
    public static RevocationList of(Collection<String> keys, Collection<Integer> nodeIds) {
        return parse(Stream.concat(
                        keys.stream().map(key -> KEY + key), nodeIds.stream().map(id -> NODE + id))
                .distinct()
                .sorted()
                .map(line -> line + "\n")
                .collect(Collectors.joining()));
    }

    public boolean contains(PublicKey key) {
        return !lines.isEmpty() && lines.contains(KEY + KeyFingerprint.of(key));
    }

    public String text() {
        return text;
    }

    /** Returns the hash by which a client tells the gateway which list it has. */
    public byte[] sha256() {
        return sha256.clone();
    }
}
