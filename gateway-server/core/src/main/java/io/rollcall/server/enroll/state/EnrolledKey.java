package io.rollcall.server.enroll.state;

import io.rollcall.records.IdentityName;
import io.rollcall.records.ManagedNamespace.Ref;
import java.util.Objects;

/**
 * Records that a join token has enrolled a key. The record lets the same key repeat its request (E2), and keeps a
 * revoked or replaced key from enrolling again (E4). It is stored as JSON, so renaming a component changes the format.
 *
 * @param key the key's fingerprint
 */
public record EnrolledKey(Ref namespace, String key, IdentityName identity, String joinToken) {
    public EnrolledKey {
        Objects.requireNonNull(namespace);
    }
}
