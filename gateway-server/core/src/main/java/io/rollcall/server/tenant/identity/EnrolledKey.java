package io.rollcall.server.tenant.identity;

import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.store.records.AddedField;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records that a key was enrolled with a join token, or that a pod no longer has it. With this record, the gateway
 * recognizes a client that repeats its enrollment request (E2), keeps a revoked or replaced key from enrolling again
 * (E4), and tells the nodes to refuse it (P3). The record is stored as JSON, so renaming a component changes the stored
 * format.
 *
 * @param key the key's fingerprint
 * @param joinToken the ID of the join token, or an empty string for a pod's key
 * @param revoked whether the key's identity was revoked and then removed. The record is then kept as long as the
 *     namespace exists, so that the key stays blocked
 * @param replaced whether another key has taken over the identity with a join token. This also blocks the key for as
 *     long as the namespace exists. A pod gets a new key whenever it is recreated, so its former keys are not blocked
 * @param endedAt when the key was revoked or replaced, or null if it was not. An older storage format lacks the time
 */
public record EnrolledKey(
        Ref namespace,
        String key,
        IdentityName identity,
        String joinToken,
        boolean revoked,
        boolean replaced,
        @AddedField @Nullable Instant endedAt) {
    static EnrolledKey of(EnrolledIdentity holder) {
        String joinToken = Objects.requireNonNullElse(holder.joinToken(), "");
        return new EnrolledKey(holder.namespace(), holder.key(), holder.name(), joinToken, false, false, null);
    }

    public boolean isBlocked() {
        return revoked || replaced;
    }

    boolean isPod() {
        return joinToken.isEmpty();
    }

    EnrolledKey asRevoked(Instant time) {
        return new EnrolledKey(namespace, key, identity, joinToken, true, replaced, time);
    }

    EnrolledKey asReplaced(Instant time) {
        return new EnrolledKey(namespace, key, identity, joinToken, revoked, !isPod(), time);
    }

    EnrolledKey withEnd(Instant time) {
        return new EnrolledKey(namespace, key, identity, joinToken, revoked, replaced, time);
    }
}
