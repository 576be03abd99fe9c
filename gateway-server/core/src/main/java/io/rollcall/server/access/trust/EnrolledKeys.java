package io.rollcall.server.access.trust;

import io.rollcall.join.KeyFingerprint;
import io.rollcall.server.base.identity.Caller;
import java.security.PublicKey;
import java.util.Optional;

/** Decides which key each identity of a managed namespace may use (E4). Called on event loops, so it must not block. */
public interface EnrolledKeys {
    /** Returns the fingerprint of the caller's key, or empty if the caller is revoked or is not enrolled. */
    Optional<String> fingerprintOf(Caller caller);

    /** Returns whether an administrator has revoked this key. A key that is only unknown is not revoked. */
    boolean isRevoked(Caller caller, PublicKey key);

    default boolean contains(Caller caller, PublicKey key) {
        return fingerprintOf(caller).equals(Optional.of(KeyFingerprint.of(key)));
    }
}
