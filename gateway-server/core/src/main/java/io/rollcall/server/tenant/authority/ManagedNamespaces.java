package io.rollcall.server.tenant.authority;

import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.change.RandomIds;
import io.rollcall.server.tenant.namespace.record.Authority;
import io.rollcall.server.tenant.namespace.record.Issuance;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord.Source;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the managed namespaces, and creates and rotates their CAs. Thread-safe.
 *
 * @param authorities empty if the gateway has no master key
 */
public record ManagedNamespaces(
        Namespaces records,
        Optional<Authorities> authorities,
        Supplier<String> trustDomain,
        SecureRandom random,
        Clock clock) {
    private static final int MAX_TRUSTED_CAS = 4;

    public Optional<ManagedNamespace> find(String name) {
        return records.find(name).map(NamespaceRecord::managed);
    }

    /** Like {@link #find}, but reads the store, so it includes a change that another gateway has just made. */
    public Optional<ManagedNamespace> findLatest(String name) throws IOException {
        return records.findLatest(name).map(NamespaceRecord::managed);
    }

    /** Returns all managed namespaces, in no particular order. */
    public Collection<ManagedNamespace> all() {
        return records.all().stream()
                .flatMap(record -> Stream.ofNullable(record.managed()))
                .toList();
    }

    /** Returns whether this gateway's master key lets it issue the namespace's credentials. */
    public boolean canIssue(ManagedNamespace namespace) {
        return authorities
                .filter(keys -> keys.canDecrypt(namespace.signing(clock.instant())))
                .isPresent();
    }

    /** @throws ChangeRefusedException if {@link #canIssue} is false; the message distinguishes the causes */
    public void requireCanIssue(ManagedNamespace namespace) throws ChangeRefusedException {
        requireMasterKey();
        if (!canIssue(namespace)) {
            throw new ChangeRefusedException("this gateway's master key does not decrypt the CA of " + namespace.name()
                    + "; restart the gateway with the right key, or, if that key is lost, ask an administrator of all"
                    + " namespaces to run 'rollcall namespace rotate-ca "
                    + namespace.name() + " --immediately'");
        }
    }

    private Authorities requireMasterKey() throws ChangeRefusedException {
        return authorities.orElseThrow(() -> new ChangeRefusedException("this gateway has no master key, so it cannot"
                + " issue credentials; set master-key-file in its configuration, as 'rollcall-gateway init' does"));
    }

    /**
     * Returns the record of a new namespace with a new CA, and stores nothing.
     *
     * @throws ChangeRefusedException if the master key is missing or wrong
     */
    public NamespaceRecord draft(Administrator by, NamespaceName name, NamespaceSettings settings)
            throws ChangeRefusedException {
        Authorities keys = requireKeyForNewNamespace();
        Instant now = clock.instant();
        Ref ref = new Ref(name.value(), RandomIds.next(random));
        List<Authority> first = List.of(keys.create(ref, 1, trustDomain.get(), now));
        Issuance issued = new Issuance(by.name(), now, first, now, null, null, by.displayName());
        return new NamespaceRecord(ref.name(), ref.id(), 0, null, Source.API, settings, issued, null, null, null);
    }

    /** @throws ChangeRefusedException if the master key is missing or wrong */
    public Authorities requireKeyForNewNamespace() throws ChangeRefusedException {
        Authorities keys = requireMasterKey();
        Collection<NamespaceRecord> existing = records.all();
        // Refuse if this gateway's master key decrypts none of the existing namespaces. The other gateways then have a
        // different master key, and could not decrypt a CA that was created here.
        if (existing.stream().anyMatch(record -> record.issued() != null)
                && existing.stream()
                        .flatMap(record -> Stream.ofNullable(record.managed()))
                        .noneMatch(this::canIssue)) {
            throw new ChangeRefusedException("this gateway's master key does not decrypt the existing namespaces; give"
                    + " it the master key with which they were created");
        }
        return keys;
    }

    /**
     * Restarts the idle time of a throwaway namespace (E7), and does nothing for other namespaces. A deletion succeeds
     * only if the record is unchanged, so the namespace lasts for another idle time once this method has returned.
     *
     * @return false if the namespace has been deleted
     */
    public boolean restartIdleTime(Administrator by, ManagedNamespace namespace)
            throws IOException, ChangeRefusedException {
        return namespace.idleTime().isEmpty()
                || Conflicts.retry(() -> {
                    Optional<ManagedNamespace> latest =
                            findLatest(namespace.name()).filter(it -> it.id().equals(namespace.id()));
                    if (latest.isPresent()) {
                        replace(latest.get(), latest.get().withIdleTimeRestarted(), by.conditions());
                    }
                    return latest.isPresent();
                });
    }

    private void replace(ManagedNamespace previous, ManagedNamespace next, List<Change> conditions) throws IOException {
        NamespaceRecord record = records.find(previous.name())
                .filter(found -> previous.equals(found.managed()))
                .orElseThrow(WriteConflictException::new);
        records.put(record, record.with(next), Map.of(), conditions);
    }

    /**
     * Starts a CA rotation by adding a new CA, and schedules the remaining steps, which {@link ManagedNamespace}
     * describes.
     *
     * @param immediately whether the new CA starts to sign now, instead of after the nodes have received it. An
     *     immediate rotation is possible even if the master key no longer decrypts the old CA
     */
    public ManagedNamespace rotateCa(Administrator by, ManagedNamespace namespace, boolean immediately)
            throws IOException, ChangeRefusedException {
        Instant now = clock.instant();
        List<Authority> trusted = namespace.trusted(now);
        if (!immediately) {
            requireCanIssue(namespace);
        }
        if (trusted.size() >= (immediately ? MAX_TRUSTED_CAS : 2)) {
            throw new ChangeRefusedException(
                    "rotation_in_progress",
                    "a CA rotation is in progress until " + trusted.getFirst().retiresAt()
                            + " at the latest; to take its next step now, use --force");
        }
        Instant allRenewed = namespace.lastExpiry(now).truncatedTo(ChronoUnit.SECONDS);
        Instant signsFrom = immediately ? now : allRenewed;
        Instant retiresAt = immediately ? allRenewed : allRenewed.plus(namespace.credentialLifetime());
        List<Authority> next = new ArrayList<>();
        for (Authority old : trusted) {
            Instant retirement = Objects.requireNonNullElse(old.retiresAt(), retiresAt);
            next.add(immediately ? old.withoutKeysUntil(retirement) : old.retiringAt(retirement));
        }
        next.add(requireMasterKey()
                .create(namespace.ref(), namespace.newest().generation() + 1, trustDomain.get(), signsFrom));
        ManagedNamespace rotated = namespace.withAuthorities(next);
        replace(namespace, rotated, by.conditions());
        return rotated;
    }

    /**
     * Takes the next step of a CA rotation now, without waiting until all identities have renewed their credentials.
     */
    public ManagedNamespace forceRotation(Administrator by, ManagedNamespace namespace)
            throws IOException, ChangeRefusedException {
        Instant now = clock.instant();
        if (!namespace.isRotating(now)) {
            throw new ChangeRefusedException("no CA rotation is in progress; start one without --force");
        }
        ManagedNamespace advanced = namespace.advanced(now);
        replace(namespace, advanced, by.conditions());
        return advanced;
    }

    /** Deletes the keys of retired CAs, and advances each rotation whose current step is complete. */
    public void advanceRotations(BiPredicate<ManagedNamespace, Instant> isStepComplete) throws IOException {
        for (ManagedNamespace namespace : all()) {
            if (namespace.authorities().size() == 1) {
                continue;
            }
            Instant now = clock.instant();
            List<Authority> trusted = namespace.trusted(now);
            if (trusted.size() < namespace.authorities().size()) {
                replace(namespace, namespace.withAuthorities(trusted), List.of());
            } else if (namespace.isRotating(now) && isStepComplete.test(namespace, now)) {
                replace(namespace, namespace.advanced(now), List.of());
            }
        }
    }

    /** @throws ChangeRefusedException if the store has no managed namespace of this name */
    public ManagedNamespace requireLatest(String name) throws IOException, ChangeRefusedException {
        return findLatest(name)
                .orElseThrow(() -> new ChangeRefusedException(name + " is not a managed namespace; if it has"
                        + " an external CA, that CA issues and revokes its credentials"));
    }
}
