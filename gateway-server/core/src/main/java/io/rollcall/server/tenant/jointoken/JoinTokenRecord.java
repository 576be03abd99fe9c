package io.rollcall.server.tenant.jointoken;

import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The stored part of a join token.
 *
 * @param secretHash the SHA-256 hash of the secret, in hex
 * @param uses the number of keys that the token has enrolled (E2)
 * @param lastEnrolled the identity that the token enrolled last, or null if it is unused
 * @param revocation null unless the token was revoked
 */
public record JoinTokenRecord(
        ManagedNamespace.Ref namespace,
        String id,
        String secretHash,
        JoinTokenOptions options,
        Creator createdBy,
        Instant createdAt,
        int uses,
        @Nullable IdentityName lastEnrolled,
        @Nullable Revocation revocation) {

    public enum State {
        USABLE,
        USED,
        EXPIRED,
        REVOKED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Instant expiresAt() {
        return createdAt.plus(options.lifetime());
    }

    public State state(Instant now) {
        if (revocation != null) {
            return State.REVOKED;
        }
        if (uses >= options.maxUses()) {
            return State.USED;
        }
        return now.isBefore(expiresAt()) ? State.USABLE : State.EXPIRED;
    }

    public JoinTokenRecord usedBy(IdentityName identity) {
        return new JoinTokenRecord(
                namespace, id, secretHash, options, createdBy, createdAt, uses + 1, identity, revocation);
    }

    public JoinTokenRecord revoked(Revocation by) {
        return new JoinTokenRecord(namespace, id, secretHash, options, createdBy, createdAt, uses, lastEnrolled, by);
    }

    @Override
    public String toString() {
        return "JoinTokenRecord[" + namespace.name() + ", " + id + "]";
    }
}
