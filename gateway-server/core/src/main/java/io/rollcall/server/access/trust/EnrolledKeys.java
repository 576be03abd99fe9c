package io.rollcall.server.access.trust;

import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.server.base.identity.Caller;
import java.security.PublicKey;
import java.util.Optional;

/** Decides which key each identity of a managed namespace may use (E4). Called on event loops, so it must not block. */
public interface EnrolledKeys {
    /** The reason why a key is not enrolled. */
    enum Absence {
        REVOKED,
        /** The identity has enrolled a later key. */
        SUPERSEDED,
        REMOVED,
        /**
         * The gateway has no record of the key. For example, the gateway may have been restored from a backup that was
         * taken before the key was enrolled. The key may then be newer than the one that the gateway has stored for the
         * identity.
         */
        UNKNOWN
    }

    /** Returns the fingerprint of the caller's key, or empty if the caller is revoked or is not enrolled. */
    Optional<String> fingerprintOf(Caller caller);

    /**
     * Returns the reason why {@code key} is not the caller's enrolled key. Call this only if {@link #contains} has
     * returned false.
     */
    Absence absenceOf(Caller caller, PublicKey key);

    default boolean contains(Caller caller, PublicKey key) {
        return fingerprintOf(caller).equals(Optional.of(KeyFingerprint.of(key)));
    }
}
