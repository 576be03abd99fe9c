package io.rollcall.server.admin.auth;

import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Authenticates cookie values with HMAC-SHA256. The key is kept in the {@link RecordStore}, so a cookie is valid after
 * a restart and at every gateway of a gateway cluster. Thread-safe.
 */
final class CookieSigner {
    private static final String RECORD = "oidc";

    private final StoredRecords<Key> keys;
    private final SecureRandom random;

    /** This record is stored as JSON, so renaming its component changes the stored format. */
    private record Key(String secret) {
        @Override
        public String toString() {
            return "Key[hidden]";
        }
    }

    /** @throws IOException if the store is unreadable or corrupt */
    CookieSigner(RecordStore store, SecureRandom random) throws IOException {
        this.keys = new StoredRecords<>(store, RecordStore.Kind.COOKIE_KEY, Key.class);
        this.random = random;
        key();
    }

    /**
     * Returns the signing key, after creating it if the store has none. The key can go missing while the gateway runs,
     * if etcd is restored from an old snapshot.
     */
    private Key key() {
        if (keys.get(RECORD).isEmpty()) {
            // This write has no effect if another thread or gateway stores its key first.
            keys.replaceBestEffort(RECORD, null, new Key(Secrets.generate(random)), List.of());
        }
        return keys.get(RECORD).orElseThrow(() -> new IllegalStateException("the stored cookie key is damaged"));
    }

    /** Returns the value that was passed to {@link #sign}, or empty if the signature is missing or wrong. */
    Optional<String> verify(String signed) {
        String value = signed.substring(signed.indexOf('.') + 1);
        return Secrets.isEqual(sign(value), signed) ? Optional.of(value) : Optional.empty();
    }

    /** Returns the value, preceded by its signature and a dot. */
    String sign(String value) {
        byte[] signature = Secrets.hmac(key().secret(), value).asBytes();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(signature) + "." + value;
    }
}
