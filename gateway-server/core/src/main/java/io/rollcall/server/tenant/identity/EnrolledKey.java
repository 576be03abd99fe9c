package io.rollcall.server.tenant.identity;

import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;

/**
 * Records that a key was enrolled with a join token, or that a pod's key is blocked. With this record, the gateway recognizes a client that repeats its
 * enrollment request (E2), and keeps a revoked or replaced key from enrolling again (E4). The record is stored as JSON,
 * so renaming a component changes the stored format.
 *
 * @param key the key's fingerprint
 * @param joinToken the ID of the join token, or an empty string for a pod's key
 * @param revoked whether the key's identity was revoked and then removed. The record is then kept as long as the
 *     namespace exists, so that the key stays blocked
 * @param replaced whether another key has taken over the identity with a join token. This also blocks the key for as
 *     long as the namespace exists
 */
public record EnrolledKey(
        Ref namespace, String key, IdentityName identity, String joinToken, boolean revoked, boolean replaced) {
    static EnrolledKey withoutToken(EnrolledIdentity pod) {
        return new EnrolledKey(pod.namespace(), pod.key(), pod.name(), "", false, false);
    }

    public boolean isBlocked() {
        return revoked || replaced;
    }

    EnrolledKey asRevoked() {
        return new EnrolledKey(namespace, key, identity, joinToken, true, replaced);
    }

    EnrolledKey asReplaced() {
        return new EnrolledKey(namespace, key, identity, joinToken, revoked, true);
    }
}
