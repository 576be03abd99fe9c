package io.rollcall.server.tenant.state;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The CAs and issuance rules of a namespace whose credentials the gateway issues. They are stored as part of the
 * namespace's {@link NamespaceRecord}.
 *
 * <p>A CA rotation has three steps:
 *
 * <ol>
 * <li>{@code rotate-ca} adds a new CA. The new CA is trusted, but the old CA still signs.
 * <li>The new CA starts to sign. The old CA is still trusted.
 * <li>The old CA is retired, and is no longer trusted.
 * </ol>
 *
 * <p>Each step is scheduled one certificate lifetime after the previous one. If all identities renew their credentials
 * sooner, {@link #advanced} takes the next step early.
 *
 * @param id a random value that distinguishes this namespace from deleted ones of the same name
 * @param authorities the CAs, oldest first; never empty
 * @param longerCredentialsUntil if an administrator has reduced the lifetime of credentials, the time by which all
 *     credentials with the previous, longer lifetime have expired
 * @param throwaway the settings of a throwaway namespace, which the gateway deletes once it is idle, or null for any
 *     other namespace
 */
public record ManagedNamespace(
        String name,
        String id,
        String createdBy,
        Instant createdAt,
        IssuanceRules settings,
        List<Authority> authorities,
        Instant longerCredentialsUntil,
        @Nullable Throwaway throwaway) {

    public ManagedNamespace {
        if (authorities.stream().allMatch(ca -> ca.retiresAt() != null)) {
            throw new IllegalArgumentException("a managed namespace needs a CA that does not retire");
        }
        authorities = List.copyOf(authorities);
    }

    /** Returns the CAs in the namespace's trust bundle, oldest first. There are several only during a rotation. */
    public List<Authority> trusted(Instant now) {
        return authorities.stream().filter(ca -> !ca.isRetired(now)).toList();
    }

    /** Returns the CA that issues credentials. */
    public Authority signing(Instant now) {
        List<Authority> withKeys = trusted(now).stream()
                .filter(ca -> ca.retiresAt() == null || !ca.encryptedKeys().isEmpty())
                .toList();
        return withKeys.stream()
                .filter(ca -> !now.isBefore(ca.signsFrom()))
                .reduce((older, newer) -> newer)
                .orElse(withKeys.get(0));
    }

    /**
     * Returns the most recently created CA. If an identity's certificate comes from any other CA, that identity has not
     * switched to the new CA yet.
     */
    public Authority newest() {
        return authorities.get(authorities.size() - 1);
    }

    public boolean isRotating(Instant now) {
        return trusted(now).size() > 1;
    }

    /**
     * Returns a text that identifies which CAs are trusted and which one signs, and that therefore changes with each
     * step of a rotation. An up-to-date identity's {@link EnrolledIdentity#version} starts with this text.
     */
    public String caVersion(Instant now) {
        return trusted(now).get(0).generation() + "." + signing(now).generation() + "." + newest().generation() + "-";
    }

    /**
     * Returns a copy of this namespace with its CA rotation advanced by one step. If the new CA does not sign yet, it
     * starts to sign. If it already signs, the old CAs are removed.
     */
    ManagedNamespace advanced(Instant now) {
        if (signing(now).equals(newest())) {
            return withAuthorities(List.of(newest()));
        }
        return withAuthorities(List.of(signing(now).withoutKeysUntil(lastExpiry(now)), newest().signingFrom(now)));
    }

    /** Returns the time by which all credentials that were issued until {@code now} have expired. */
    public Instant lastExpiry(Instant now) {
        return Comparators.max(now.plus(settings.credentialLifetime()), longerCredentialsUntil);
    }

    /** Like {@link #lastExpiry(Instant)}, for the credentials of one identity. */
    Instant lastExpiry(EnrolledIdentity identity, Instant now) {
        Instant expiry = Comparators.max(now.plus(settings.lifetimeOf(identity)), longerCredentialsUntil);
        return identity.ephemeral() ? Comparators.min(expiry, now.plus(IssuanceRules.SHORT_LIFETIME)) : expiry;
    }

    public ManagedNamespace withSettings(IssuanceRules changed, Instant now) {
        boolean isShorter = changed.credentialLifetime().compareTo(settings.credentialLifetime()) < 0
                || changed.podLifetime().compareTo(settings.podLifetime()) < 0;
        Instant until = isShorter ? lastExpiry(now) : longerCredentialsUntil;
        return new ManagedNamespace(name, id, createdBy, createdAt, changed, authorities, until, throwaway);
    }

    public ManagedNamespace withAuthorities(List<Authority> changed) {
        return new ManagedNamespace(
                name, id, createdBy, createdAt, settings, changed, longerCredentialsUntil, throwaway);
    }

    /** Returns the idle time after which the gateway deletes the namespace, or empty if it never does. */
    public Optional<Duration> idleTime() {
        return Optional.ofNullable(throwaway).map(Throwaway::idleTime);
    }

    /** See {@link Throwaway#closingSince}. */
    public Optional<Instant> closingSince() {
        return Optional.ofNullable(throwaway).map(Throwaway::closingSince);
    }

    public ManagedNamespace withClosingSince(@Nullable Instant time) {
        Throwaway next = new Throwaway(idleTime().orElseThrow(), time);
        return new ManagedNamespace(
                name, id, createdBy, createdAt, settings, authorities, longerCredentialsUntil, next);
    }

    /**
     * Returns whether the identity's renewals must be written to the store before the client gets its credentials. This
     * applies to ephemeral identities, and to all identities of a throwaway namespace. The gateway may reuse an
     * ephemeral ID (E6) or delete a throwaway namespace (E7) only after the last certificate has expired, so every
     * gateway must know about every renewal.
     */
    public boolean storesRenewalsOf(EnrolledIdentity identity) {
        return identity.ephemeral() || throwaway != null;
    }

    /** Returns the name and ID with which other records, such as join tokens, refer to this namespace. */
    public Ref ref() {
        return new Ref(name, id);
    }

    /** Identifies a namespace by its name and its ID, so that a later namespace of the same name does not match. */
    public record Ref(String name, String id) {
        /** Returns the key under which the store keeps one of the namespace's records. */
        public String key(Object record) {
            return name + "/" + id + "/" + record;
        }
    }
}
