package io.rollcall.server.tenant.identity;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A node, operator or reader to which the gateway issues credentials. A managed namespace accepts a client certificate
 * only if the certificate's public key is the one in this record, and the identity is not revoked (E4).
 *
 * @param key the fingerprint of the public key: the SHA-256 hash of its SubjectPublicKeyInfo, in base64url
 * @param joinToken the id of the join token that enrolled the key, or null for a pod
 * @param invitedBy who created the join token, or null for a pod. It is copied here because the token's
 *     own record is deleted at the latest a week after the token expires.
 * @param pod the pod that enrolled the key, or null if a join token did
 * @param machineName the unverified name that the machine reported when it enrolled, or null if it reported none
 * @param ephemeral whether the identity is forgotten once its node is gone and its last certificate has expired
 * @param resumedAt the time at which the gateways returned from a {@linkplain Uptime long outage}, or null. A key
 *     normally expires 30 days after its last renewal, but after such an outage, the 30 days count from this time
 * @param renewedAt when credentials were last issued. Not every renewal is stored, so the real time can be up to ten
 *     minutes later.
 * @param authority the {@linkplain Authority#generation generation} of the CA that issued the last certificate
 * @param version identifies the gateway addresses and CA certificates that the client last confirmed having. The client
 *     receives them with its credentials, and is asked to renew early when they change
 * @param revocation null unless the identity was revoked
 */
public record EnrolledIdentity(
        ManagedNamespace.Ref namespace,
        IdentityName name,
        String key,
        @Nullable String joinToken,
        @Nullable Creator invitedBy,
        @Nullable Pod pod,
        @Nullable String machineName,
        boolean ephemeral,
        @Nullable Instant resumedAt,
        Instant enrolledAt,
        Instant renewedAt,
        int authority,
        String version,
        @Nullable Revocation revocation) {

    /**
     * How long a key stays enrolled without a renewal. Users are promised 30 days. The extra day is a margin, because
     * the stored {@code renewedAt} can be earlier than the last renewal.
     */
    private static final Duration KEY_LIFETIME = Duration.ofDays(31);

    /** @param tokenIssuedAt the {@code iat} claim of the service account token with which the pod enrolled its key */
    public record Pod(String name, String uid, Instant tokenIssuedAt) {}

    public enum State {
        ENROLLED,
        /** The key was not used for too long, so the identity needs a new join token. */
        EXPIRED,
        REVOKED;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Returns the start of the 30 days after which the key expires unless its credentials are renewed. This is the time
     * of the last renewal, or the end of a long outage of the gateways if that is later.
     */
    public Instant idleSince() {
        return resumedAt == null ? renewedAt : Comparators.max(renewedAt, resumedAt);
    }

    public State state(Instant now) {
        if (revocation != null) {
            return State.REVOKED;
        }
        return now.isBefore(idleSince().plus(KEY_LIFETIME)) ? State.ENROLLED : State.EXPIRED;
    }

    /** Returns the lifetime of the credentials that this identity gets now. */
    public Duration lifetimeIn(ManagedNamespace managed) {
        if (ephemeral) {
            return Comparators.min(managed.credentialLifetime(), ManagedNamespace.SHORT_LIFETIME);
        }
        return pod == null ? managed.credentialLifetime() : managed.podLifetime();
    }

    /** Returns the time by which all credentials that this identity has received until {@code now} have expired. */
    Instant lastExpiryIn(ManagedNamespace managed, Instant now) {
        Instant expiry = managed.lastExpiry(now, lifetimeIn(managed));
        return ephemeral ? Comparators.min(expiry, now.plus(ManagedNamespace.SHORT_LIFETIME)) : expiry;
    }

    /**
     * Returns whether this identity's renewals must be written to the store before the client gets its credentials.
     * This applies to ephemeral identities, and to all identities of a throwaway namespace. The gateway may reuse an
     * ephemeral ID (E6) or delete a throwaway namespace (E7) only after the last certificate has expired, so every
     * gateway must know about every renewal.
     */
    public boolean storesRenewalsIn(ManagedNamespace managed) {
        return ephemeral || managed.idleTime().isPresent();
    }

    EnrolledIdentity resumed(Instant time) {
        return copy(time, renewedAt, authority, version, revocation);
    }

    public EnrolledIdentity renewed(Instant time, int generation) {
        return copy(resumedAt, time, generation, version, revocation);
    }

    public EnrolledIdentity withVersion(String installed) {
        return copy(resumedAt, renewedAt, authority, installed, revocation);
    }

    public EnrolledIdentity revoked(Revocation by) {
        return copy(resumedAt, renewedAt, authority, version, by);
    }

    /** Returns a copy with new values for the only components that can change after the enrollment. */
    private EnrolledIdentity copy(
            @Nullable Instant resumedAt,
            Instant renewedAt,
            int authority,
            String version,
            @Nullable Revocation revocation) {
        return new EnrolledIdentity(
                namespace,
                name,
                key,
                joinToken,
                invitedBy,
                pod,
                machineName,
                ephemeral,
                resumedAt,
                enrolledAt,
                renewedAt,
                authority,
                version,
                revocation);
    }
}
