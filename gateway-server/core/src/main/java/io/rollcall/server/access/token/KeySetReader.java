package io.rollcall.server.access.token;

import com.nimbusds.jose.JWSAlgorithm;
import io.rollcall.server.access.token.IgnoredKeys.Cause;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.text.InputText;
import java.io.CharConversionException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses a JWKS (RFC 7517 §5) one key at a time. Unusable keys are ignored, and parsing fails only if the document is
 * not a JWKS. Issuers often publish keys of unsupported types or for other purposes. If one such key made the gateway
 * reject the whole document, the gateway would keep using the keys that it had loaded earlier, including any key that
 * the issuer has since revoked. That is why this class does not use {@code JWKSet.parse}, which in Nimbus 10.10 fails
 * if one key is malformed.
 *
 * <p>This class is immutable and thread-safe.
 *
 * @param defaultRsaAlgorithm the algorithm for RSA keys that have no {@code alg} parameter
 */
public record KeySetReader(String defaultRsaAlgorithm) {
    // Limit the size, because one thread parses the files of all tenants, and a huge file would delay the other
    // tenants' updates (I4).
    private static final int MAX_FILE_BYTES = 1 << 20;

    /** @throws IllegalArgumentException if the file cannot be read or is not a JWKS. The message names the file. */
    public TokenKeys load(InputFile file) {
        String source = "signing keys in " + file;
        try {
            return parse(source, InputText.decode(file.read("signing keys", MAX_FILE_BYTES)));
        } catch (CharConversionException e) {
            throw new IllegalArgumentException(source + ": the file " + e.getMessage(), e);
        }
    }

    /**
     * @param source a description of the document's origin, for error messages
     * @throws IllegalArgumentException if the document is not a JWKS
     */
    public TokenKeys parse(String source, String json) {
        Map<String, Set<TokenKey>> byKid = new LinkedHashMap<>();
        List<IgnoredKeys.Key> ignored = new ArrayList<>();
        for (PublishedKey published : entries(source, json)) {
            try {
                TokenKey key = published.toTokenKey(JWSAlgorithm.parse(defaultRsaAlgorithm));
                add(key, byKid.computeIfAbsent(key.kid(), _ -> new LinkedHashSet<>()));
            } catch (UnusableKeyException e) {
                ignored.add(new IgnoredKeys.Key(published.kid(), e.category(), String.valueOf(e.getMessage())));
            }
        }
        List<TokenKey> keys = byKid.values().stream().flatMap(Set::stream).toList();
        return TokenKeys.of(keys, IgnoredKeys.of(ignored));
    }

    /**
     * Returns a JWKS with the usable keys of a document, each with only the parameters that verify a signature. As OpenID
     * Connect permits, a key needs no {@code kid}.
     *
     * @param onUnusable receives the reason for each omitted key, unless that key is meant for another use
     * @throws IllegalArgumentException if the document is not a JWKS
     */
    public static String usableKeys(String source, String json, Consumer<String> onUnusable) {
        ObjectNode result = JsonMapper.shared().createObjectNode();
        ArrayNode keys = result.putArray("keys");
        for (PublishedKey published : entries(source, json)) {
            try {
                keys.add(published.toPublicJwk());
            } catch (UnusableKeyException e) {
                if (e.category() != Cause.OTHER_USE) {
                    onUnusable.accept(Quoted.of(published.kid()) + ": " + e.getMessage());
                }
            }
        }
        return result.toString();
    }

    private static List<PublishedKey> entries(String source, String json) {
        JsonNode root = tree(source, InputText.trim(json));
        if (!root.isObject() || !root.path("keys").isArray()) {
            throw notAKeySet(source, "expected an object with a 'keys' array", null);
        }
        boolean isSpiffeBundle = root.has("spiffe_sequence") || root.has("spiffe_refresh_hint");
        return root.path("keys")
                .valueStream()
                .map(entry -> new PublishedKey(entry, isSpiffeBundle))
                .toList();
    }

    /**
     * Adds {@code key} to {@code sameKid}, which holds the keys that have the same {@code kid}. If that set has reached
     * its size limit, a new key is refused, but a duplicate of a key in the set is still accepted.
     */
    private static void add(TokenKey key, Set<TokenKey> sameKid) throws UnusableKeyException {
        if (sameKid.size() == TokenKeys.MAX_CANDIDATES && !sameKid.contains(key)) {
            throw new UnusableKeyException(
                    Cause.UNUSABLE, "too many keys share this key ID (kid); the limit is " + TokenKeys.MAX_CANDIDATES);
        }
        sameKid.add(key);
    }

    private static JsonNode tree(String source, String json) {
        try {
            return JsonMapper.shared().readTree(json);
        } catch (JacksonException e) {
            throw notAKeySet(source, "expected JSON", e);
        }
    }

    private static IllegalArgumentException notAKeySet(String source, String expected, @Nullable Exception cause) {
        return new IllegalArgumentException(source + ": not a JWK set (RFC 7517 §5); " + expected, cause);
    }
}
