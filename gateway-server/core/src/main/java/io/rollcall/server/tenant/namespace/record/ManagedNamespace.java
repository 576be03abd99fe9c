package io.rollcall.server.tenant.namespace.record;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.config.KubernetesRule;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.NodeIdRange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A namespace whose credentials the gateway issues, as a view of its {@link NamespaceRecord}.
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
 */
public record ManagedNamespace(String name, String id, NamespaceSettings settings, Issuance issuance) {
    /**
     * The default lifetime of a pod's credentials, and the maximum lifetime of an ephemeral node's credentials. It is
     * short because these nodes' IDs are reused by other machines, and the machine that had an ID before should soon
     * lose its access.
     */
    public static final Duration SHORT_LIFETIME = Duration.ofHours(1);

    /** Returns the lifetime of the credentials of an identity that is neither a pod nor ephemeral. None last longer. */
    public Duration credentialLifetime() {
        return settings.get(NamespaceKey.CREDENTIAL_LIFETIME);
    }

    public Duration podLifetime() {
        return settings.find(NamespaceKey.CREDENTIAL_LIFETIME).orElse(SHORT_LIFETIME);
    }

    /** Returns the rule by which pods enroll, or null if they cannot. */
    public @Nullable KubernetesRule kubernetes() {
        return settings.find(NamespaceKey.KUBERNETES).orElse(null);
    }

    /** Returns the node ids that are reserved for pods, or null if there are none. */
    public @Nullable NodeIdRange podIds() {
        return settings.find(NamespaceKey.KUBERNETES)
                .map(KubernetesRule::nodeIds)
                .orElse(null);
    }

    /** Returns all stored CAs, oldest first, including retired ones whose keys have not been deleted yet. */
    public List<Authority> authorities() {
        return issuance.authorities();
    }

    /** Returns the CAs in the namespace's trust bundle, oldest first. There are several only during a rotation. */
    public List<Authority> trusted(Instant now) {
        return authorities().stream().filter(ca -> !ca.isRetired(now)).toList();
    }

    /** Returns the CA that issues credentials. */
    public Authority signing(Instant now) {
        List<Authority> withKeys = trusted(now).stream()
                .filter(ca -> ca.retiresAt() == null || !ca.encryptedKeys().isEmpty())
                .toList();
        return withKeys.stream()
                .filter(ca -> !now.isBefore(ca.signsFrom()))
                .reduce((_, newer) -> newer)
                .orElse(withKeys.getFirst());
    }

    /**
     * Returns the most recently created CA. If an identity's certificate comes from any other CA, that identity has not
     * switched to the new CA yet.
     */
    public Authority newest() {
        return authorities().getLast();
    }

    public boolean isRotating(Instant now) {
        return trusted(now).size() > 1;
    }

    /**
     * Returns a text that identifies which CAs are trusted and which one signs, and that therefore changes with each
     * step of a rotation. The version of an up-to-date identity starts with this text.
     */
    public String caVersion(Instant now) {
        return trusted(now).getFirst().generation() + "." + signing(now).generation() + "." + newest().generation()
                + "-";
    }

    /**
     * Returns a copy of this namespace with its CA rotation advanced by one step. If the new CA does not sign yet, it
     * starts to sign. If it already signs, the old CAs are removed.
     */
    public ManagedNamespace advanced(Instant now) {
        if (signing(now).equals(newest())) {
            return withAuthorities(List.of(newest()));
        }
        return withAuthorities(List.of(signing(now).withoutKeysUntil(lastExpiry(now)), newest().signingFrom(now)));
    }

    /** Returns the time by which all credentials that were issued until {@code now} have expired. */
    public Instant lastExpiry(Instant now) {
        return lastExpiry(now, credentialLifetime());
    }

    /** Like {@link #lastExpiry(Instant)}, for the credentials of identities that get the given lifetime today. */
    public Instant lastExpiry(Instant now, Duration lifetime) {
        return Comparators.max(now.plus(lifetime), issuance.longerCredentialsUntil());
    }

    /** Returns a copy with other settings. If they shorten a lifetime, it remembers when the longer credentials end. */
    public ManagedNamespace withSettings(NamespaceSettings changed, Instant now) {
        ManagedNamespace next = new ManagedNamespace(name, id, changed, issuance);
        boolean isShorter = next.credentialLifetime().compareTo(credentialLifetime()) < 0
                || next.podLifetime().compareTo(podLifetime()) < 0;
        return isShorter ? next.with(authorities(), lastExpiry(now), issuance.closingSince()) : next;
    }

    /** Returns a copy that also remembers when the credentials end that a later version of it has issued. */
    public ManagedNamespace withCredentialsOf(ManagedNamespace later, Instant now) {
        Instant until = Comparators.max(
                issuance.longerCredentialsUntil(),
                later.withSettings(settings, now).issuance.longerCredentialsUntil());
        return with(authorities(), until, issuance.closingSince());
    }

    public ManagedNamespace withAuthorities(List<Authority> changed) {
        return with(changed, issuance.longerCredentialsUntil(), issuance.closingSince());
    }

    /** Returns the idle time after which the gateway deletes the namespace, or empty if it never does. */
    public Optional<Duration> idleTime() {
        return settings.find(NamespaceKey.DELETE_WHEN_IDLE);
    }

    /** See {@link Issuance#closingSince}. */
    public Optional<Instant> closingSince() {
        return Optional.ofNullable(issuance.closingSince());
    }

    public ManagedNamespace withClosingSince(@Nullable Instant time) {
        return with(authorities(), issuance.longerCredentialsUntil(), time);
    }

    /** See {@link Issuance#idleRestarts}. */
    public long idleRestarts() {
        return Objects.requireNonNullElse(issuance.idleRestarts(), 0L);
    }

    /** Returns a copy whose idle time starts over, and which is no longer about to be deleted. */
    public ManagedNamespace withIdleTimeRestarted() {
        Issuance restarted = new Issuance(
                issuance.createdBy(),
                issuance.createdAt(),
                authorities(),
                issuance.longerCredentialsUntil(),
                null,
                idleRestarts() + 1,
                issuance.creatorDisplayName());
        return new ManagedNamespace(name, id, settings, restarted);
    }

    private ManagedNamespace with(List<Authority> cas, Instant longerCredentialsUntil, @Nullable Instant closingSince) {
        Issuance next = new Issuance(
                issuance.createdBy(),
                issuance.createdAt(),
                cas,
                longerCredentialsUntil,
                closingSince,
                issuance.idleRestarts(),
                issuance.creatorDisplayName());
        return new ManagedNamespace(name, id, settings, next);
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
