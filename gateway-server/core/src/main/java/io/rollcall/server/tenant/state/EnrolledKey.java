package io.rollcall.server.tenant.state;

import io.rollcall.server.tenant.state.ManagedNamespace.Ref;

/**
 * Records that a join token has enrolled a key. The record lets the same key repeat its request (E2), and keeps a
 * revoked or replaced key from enrolling again (E4). It is stored as JSON, so renaming a component changes the format.
 *
 * @param key the key's fingerprint
 * @param revoked whether the key's identity was revoked and then forgotten, in which case the record never expires
 * @param replaced whether a join token for the identity has enrolled another key. This record never expires either.
 */
public record EnrolledKey(
        Ref namespace, String key, IdentityName identity, String joinToken, boolean revoked, boolean replaced) {
    EnrolledKey asRevoked() {
        return new EnrolledKey(namespace, key, identity, joinToken, true, replaced);
    }

    EnrolledKey asReplaced() {
        return new EnrolledKey(namespace, key, identity, joinToken, revoked, true);
    }
}
