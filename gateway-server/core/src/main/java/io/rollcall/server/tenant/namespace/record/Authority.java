package io.rollcall.server.tenant.namespace.record;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One generation of a {@link ManagedNamespace}'s keys: a CA for certificates and a key for tokens. A CA rotation
 * replaces both.
 *
 * @param generation the number of this CA within its namespace, from 1
 * @param certificate the CA's certificate in PEM format
 * @param tokenKey the public key that verifies tokens, as a JWK
 * @param encryptedKeys both private keys, as a JWE that only the master key decrypts (E5), or empty if they were
 *     discarded because the next CA began to sign earlier than scheduled
 * @param signsFrom the time from which the gateways issue credentials with this CA
 * @param retiresAt the time at which the gateways stop trusting this CA, or null if it has no successor
 * @param checksum a checksum of the certificate and the keys. They are parsed only on first use, so the checksum is
 *     what detects damage to them at startup (D3)
 */
public record Authority(
        int generation,
        String certificate,
        String tokenKey,
        String encryptedKeys,
        Instant signsFrom,
        @Nullable Instant retiresAt,
        int checksum) {

    /**
     * Verifies the checksum, so that a damaged CA is detected when its record is loaded. The gateway then stops serving
     * the CA's namespace, but can still start and serve the others.
     */
    public Authority {
        if (checksum != Objects.hash(certificate, tokenKey, encryptedKeys)) {
            throw new IllegalArgumentException("the CA does not match its checksum");
        }
    }

    public static Authority of(
            int generation, String certificate, String tokenKey, String encryptedKeys, Instant signsFrom) {
        int checksum = Objects.hash(certificate, tokenKey, encryptedKeys);
        return new Authority(generation, certificate, tokenKey, encryptedKeys, signsFrom, null, checksum);
    }

    public boolean isRetired(Instant now) {
        return retiresAt != null && !now.isBefore(retiresAt);
    }

    /**
     * Returns a copy of this CA without its private keys. The gateways keep trusting the CA until {@code retirement},
     * but it can never sign again, even if the clock is set back.
     */
    public Authority withoutKeysUntil(Instant retirement) {
        return of(generation, certificate, tokenKey, "", signsFrom).retiringAt(retirement);
    }

    Authority signingFrom(Instant time) {
        return new Authority(generation, certificate, tokenKey, encryptedKeys, time, retiresAt, checksum);
    }

    public Authority retiringAt(Instant time) {
        return new Authority(generation, certificate, tokenKey, encryptedKeys, signsFrom, time, checksum);
    }

    @Override
    public String toString() {
        return "Authority[" + generation + "]";
    }
}
