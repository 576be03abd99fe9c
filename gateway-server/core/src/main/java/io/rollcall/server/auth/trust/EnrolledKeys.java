package io.rollcall.server.auth.trust;

import io.rollcall.server.auth.identity.Caller;
import java.security.PublicKey;

/** Decides which key each identity of a managed namespace may use (E4). Called on event loops, so it must not block. */
@FunctionalInterface
public interface EnrolledKeys {
    /** Returns whether the key is the caller's enrolled key, and the caller is not revoked. */
    boolean contains(Caller caller, PublicKey key);
}
