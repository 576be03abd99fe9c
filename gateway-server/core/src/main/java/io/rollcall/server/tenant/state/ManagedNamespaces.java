package io.rollcall.server.tenant.state;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.state.ManagedNamespace.Ref;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Creates and configures managed namespaces, and rotates their CAs. Thread-safe. */
public final class ManagedNamespaces {
    static final int MAX_NAMESPACES = 1_000;
    private static final int MAX_TRUSTED_CAS = 4;

    private final StoredRecords<ManagedNamespace> records;
    private final Optional<Authorities> authorities;
    private final Supplier<String> trustDomain;
    private final SecureRandom random;
    private final Clock clock;

    /** Decides whether anything other than a managed namespace uses a name. */
    @FunctionalInterface
    public interface NameCheck {
        /**
         * Returns the conditions under which the name remains unused.
         *
         * @throws ChangeRefusedException if the name is in use
         */
        List<Change> requireUnused(NamespaceName name) throws IOException, ChangeRefusedException;
    }

    /**
     * @param authorities empty if the gateway has no master key
     * @param onChange receives the name of each changed namespace, and must not block
     */
    public ManagedNamespaces(
            RecordStore store,
            Optional<Authorities> authorities,
            Supplier<String> trustDomain,
            Consumer<String> onChange,
            SecureRandom random,
            Clock clock)
            throws IOException {
        this.authorities = authorities;
        this.trustDomain = trustDomain;
        this.random = random;
        this.clock = clock;
        records =
                new StoredRecords<>(store, Kind.MANAGED_NAMESPACE, ManagedNamespace.class, (record, before, after) -> {
                    if (before != null) {
                        authorities.ifPresent(Authorities::clearCache);
                    }
                    onChange.accept(record.name());
                });
    }

    public Optional<ManagedNamespace> find(String name) {
        return records.get(name);
    }

    /** Like {@link #find}, but reads the store, so it includes a change that another gateway has just made. */
    public Optional<ManagedNamespace> findLatest(String name) throws IOException {
        records.refresh(name);
        return find(name);
    }

    /** Returns all managed namespaces, in no particular order. */
    public Collection<ManagedNamespace> all() {
        return records.all();
    }

    /** Returns whether this gateway's master key lets it issue the namespace's credentials. */
    public boolean canIssue(ManagedNamespace namespace) {
        return authorities
                .filter(keys -> keys.canDecrypt(namespace.ref(), namespace.signing(clock.instant())))
                .isPresent();
    }

    /** @throws ChangeRefusedException if {@link #canIssue} is false; the message distinguishes the causes */
    public void requireCanIssue(ManagedNamespace namespace) throws ChangeRefusedException {
        requireMasterKey();
        if (!canIssue(namespace)) {
            throw new ChangeRefusedException("this gateway's master key does not decrypt the CA of " + namespace.name()
                    + "; restart the gateway with the right key, or, if that key is lost, run 'rollcall namespace rotate-ca "
                    + namespace.name() + " --immediately'");
        }
    }

    private Authorities requireMasterKey() throws ChangeRefusedException {
        return authorities.orElseThrow(() -> new ChangeRefusedException("this gateway has no master key, so it cannot"
                + " issue credentials; set master-key in its configuration, as 'rollcall-gateway init' does"));
    }

    public void create(Administrator by, NamespaceName name, NamespaceSettings settings, NameCheck otherUses)
            throws IOException, ChangeRefusedException {
        Authorities keys = requireMasterKey();
        if (findLatest(name.value()).isPresent()) {
            throw new ChangeRefusedException("the namespace " + name + " already exists");
        }
        List<Change> unusedName = otherUses.requireUnused(name);
        Collection<ManagedNamespace> existing = all();
        if (existing.size() >= MAX_NAMESPACES) {
            throw new ChangeRefusedException(
                    "there are already " + MAX_NAMESPACES + " managed namespaces, which is the limit");
        }
        // The other gateways could not decrypt a CA that was encrypted with this gateway's key.
        if (!existing.isEmpty() && existing.stream().noneMatch(this::canIssue)) {
            throw new ChangeRefusedException("this gateway's master key does not decrypt the existing namespaces; give"
                    + " it the master key with which they were created");
        }
        Instant now = clock.instant();
        Ref ref = new Ref(name.value(), RandomIds.next(random));
        List<Authority> first = List.of(keys.create(ref, 1, trustDomain.get(), now));
        ManagedNamespace created = new ManagedNamespace(ref.name(), ref.id(), by.name(), now, settings, first, now);
        records.replace(created.name(), null, created, by.and(unusedName));
    }

    public void configure(Administrator by, ManagedNamespace previous, NamespaceSettings settings) throws IOException {
        records.replace(previous.name(), previous, previous.withSettings(settings, clock.instant()), by.conditions());
    }

    /**
     * Adds a CA, and schedules the steps that {@link ManagedNamespace} describes.
     *
     * @param immediately whether the new CA signs from now on, in which case the old CA need not be decryptable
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
                    "a CA rotation is in progress until " + trusted.get(0).retiresAt());
        }
        Instant allRenewed = namespace.lastExpiry(now).truncatedTo(ChronoUnit.SECONDS);
        Instant signsFrom = immediately ? now : allRenewed;
        Instant retiresAt =
                immediately ? allRenewed : allRenewed.plus(namespace.settings().credentialLifetime());
        List<Authority> next = new ArrayList<>();
        trusted.forEach(old -> next.add(old.retiresAt() == null ? old.retiringAt(retiresAt) : old));
        next.add(requireMasterKey()
                .create(namespace.ref(), namespace.newest().generation() + 1, trustDomain.get(), signsFrom));
        ManagedNamespace rotated = namespace.withAuthorities(next);
        records.replace(namespace.name(), namespace, rotated, by.conditions());
        return rotated;
    }

    /** Deletes a namespace's record, which holds its keys, in one transaction with the other changes. */
    public void remove(ManagedNamespace namespace, List<Change> others) throws IOException {
        records.replace(namespace.name(), namespace, null, others);
    }

    /** Deletes the keys of the CAs that are no longer trusted. */
    void pruneRetiredCas() throws IOException {
        for (ManagedNamespace namespace : all()) {
            List<Authority> trusted = namespace.trusted(clock.instant());
            if (trusted.size() < namespace.authorities().size()) {
                records.replace(namespace.name(), namespace, namespace.withAuthorities(trusted), List.of());
            }
        }
    }
}
