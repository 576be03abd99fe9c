package io.rollcall.server.tenant.namespace;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Sets;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.access.trust.TrustPolicyLoader;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.config.NamespaceDocument;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.reload.WatchedFiles.Outcome;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.change.RandomIds;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord.Source;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.namespace.record.StoredTrust;
import io.rollcall.server.tenant.team.Teams;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Validates the documents of namespaces and stores them. Every request to create or change a namespace ends in
 * {@link #apply}. A write succeeds only if the namespace's record has not changed since the validation, so that a
 * request cannot overwrite a concurrent change, such as the upload of a newer CRL. By the time a method returns, its
 * change is in effect at this gateway. Thread-safe.
 *
 * <p>If the new CAs, CRL, signing keys or settings are invalid, the methods throw an {@link IllegalArgumentException}
 * that explains why. The namespace then keeps its previous record (I3).
 */
public final class NamespaceEditor {
    /**
     * The maximum number of bytes by which a namespace's record may grow when the configuration file is first imported
     * at startup. That import runs before the registry is loaded, so the memory budget does not include the registered
     * nodes yet, and would accept too much. A larger change is postponed until {@link NamespaceImport#finishStart}.
     */
    private static final long MAX_EARLY_GROWTH = 1 << 20;

    private final ManagedNamespaces managed;
    private final Namespaces records;
    private final Teams teams;
    private final NamespaceUpdater updater;
    private final ServedNamespaces served;
    private final TrustPolicyLoader loader;
    private final TrustUpdates trustUpdates;
    private final LeaseTiming timingAtStart;
    private final NamespaceSettings explicitTimeouts;
    private final Set<NamespaceName> importsWithoutRoom = ConcurrentHashMap.newKeySet();

    /** What a request expects of the namespace. */
    public enum Mode {
        /**
         * The namespace is new, and managed unless the document says otherwise. It may also exist and match the
         * document, so that a script can be run again.
         */
        CREATE,
        /** The namespace exists. */
        UPDATE,
        /** The namespace is created or updated as necessary. */
        APPLY,
        /** Like {@code APPLY}, but a document with more than a trust is a {@link Declaration}. */
        DECLARE,
        /** The namespace exists, and only the keys that {@link NamespaceDocument#onlyWatched} keeps are applied. */
        WATCH
    }

    /** The step after which {@link #apply} stops. Only {@code STORE} changes the namespace. */
    public enum Step {
        COMPARE,
        VALIDATE,
        STORE
    }

    /**
     * @param covers tests whether the caller's permission was decided for this record of the namespace. If it was not,
     *     the request fails with a {@link WriteConflictException}.
     * @param maySet tests whether the caller may set a key that the document does not name
     * @param audited the result that has been recorded in the audit log, or null. The request fails in the same way if
     *     it would now make another change.
     */
    public record Request(
            Administrator by,
            NamespaceDocument document,
            Mode mode,
            Predicate<NamespaceRecord> covers,
            Predicate<NamespaceKey<?>> maySet,
            @Nullable Result audited) {}

    /**
     * @param changes the sorted keys whose values differ from the stored ones; empty if nothing differs
     * @param description the changed keys with their new and old values, for the audit log
     * @param resets those of the changed keys that are reset because a {@link Declaration} omits them
     * @param needsWrite whether the namespace's record changes, which it also does if a declaration names other keys
     */
    public record Result(
            boolean isNew, List<String> changes, String description, List<String> resets, boolean needsWrite) {}

    /** Checks that a name is available for a new namespace. */
    @FunctionalInterface
    public interface NameCheck {
        /**
         * Returns the conditions to add to the write that creates the namespace. They make the write fail if the name
         * is no longer available by then.
         *
         * @throws ChangeRefusedException if the name is in use
         */
        List<Change> requireUnused(NamespaceName name, NamespaceKind kind) throws IOException, ChangeRefusedException;
    }

    private record Draft(@Nullable NamespaceRecord previous, NamespaceRecord next, Map<String, String> chunks) {
        Draft withApplied(NamespaceSettings named) {
            return new Draft(previous, next.withApplied(named), chunks);
        }
    }

    public NamespaceEditor(ManagedNamespaces managed, Teams teams, NamespaceUpdater updater, TrustPolicyLoader loader) {
        this.managed = managed;
        this.records = managed.records();
        this.teams = teams;
        this.updater = updater;
        this.served = updater.served();
        this.loader = loader;
        this.trustUpdates = new TrustUpdates(records, managed.clock());
        this.timingAtStart = updater.config().settings().leaseTiming().orElseThrow();
        this.explicitTimeouts = updater.config().explicitTimeouts();
    }

    /** Returns the values that a new namespace of this kind gets for the keys that its document omits. */
    public NamespaceSettings defaults(NamespaceKind kind) {
        return withDefaults(kind, NamespaceSettings.NONE);
    }

    private NamespaceSettings withDefaults(NamespaceKind kind, NamespaceSettings named) {
        return NamespaceSettings.defaults(kind, gatewaySettings())
                .withAll(kind == NamespaceKind.MANAGED ? named.withInitialTimeouts(explicitTimeouts) : named);
    }

    /** Returns the timeouts that a namespace of this kind derives from the other one, if its document omits them. */
    public Set<NamespaceKey<?>> derivedTimeouts(NamespaceKind kind) {
        return kind == NamespaceKind.MANAGED
                ? Sets.difference(
                        Set.of(NamespaceKey.HEARTBEAT_INTERVAL, NamespaceKey.NODE_TIMEOUT), explicitTimeouts.keys())
                : Set.of();
    }

    /** Returns a namespace's own settings together with the defaults that apply to it. */
    public NamespaceSettings effectiveSettings(NamespaceRecord namespace) {
        return NamespaceSettings.defaults(namespace.kind(), gatewaySettings()).withAll(namespace.settings());
    }

    private Settings gatewaySettings() {
        return updater.config().namespaceDefaults().with(timingAtStart);
    }

    /**
     * Creates or updates a namespace. Omitted settings keep their values, except under {@link Mode#DECLARE}, and a
     * managed namespace keeps its CAs. If the document has a trust, it replaces the namespace's CAs, CRL and signing
     * keys as a whole.
     */
    public Result apply(Request request, Step last, NameCheck newName) throws IOException, ChangeRefusedException {
        NamespaceDocument document =
                request.mode() == Mode.WATCH ? request.document().onlyWatched() : request.document();
        NamespaceName name = document.name();
        Optional<Declaration> declaration = Optional.of(new Declaration(document, request.maySet()))
                .filter(_ -> request.mode() == Mode.DECLARE && !document.hasOnlyTrust());
        return Conflicts.retry(() -> {
            NamespaceRecord previous = records.findLatest(name.value()).orElse(null);
            NamespaceRecord existing = previous != null && previous.isServed() ? previous : null;
            if (existing != null && !request.covers().test(existing)) {
                throw new WriteConflictException();
            }
            if (existing == null && (request.mode() == Mode.UPDATE || request.mode() == Mode.WATCH)) {
                throw new ChangeRefusedException(
                        ChangeRefusedException.NOT_FOUND, "the namespace " + name + " does not exist");
            } else if (existing == null && document.trust() == null && last == Step.COMPARE) {
                return describeManagedCreation(request.mode(), document);
            }
            Set<NamespaceKey<?>> omitted = existing == null
                    ? Set.of()
                    : declaration.map(it -> it.omittedKeys(existing)).orElse(Set.of());
            Draft plain = existing == null
                    ? draftCreation(request, document, previous)
                    : draftUpdate(request.mode(), document.resetting(omitted), existing);
            Draft draft = declaration
                    .map(it -> plain.withApplied(it.namedSettings(
                            plain.next(), withDefaults(plain.next().kind(), document.settings()))))
                    .orElse(plain);
            Result result = describe(existing, draft.next(), omitted);
            if (request.audited() != null && !result.changes().isEmpty() && !result.equals(request.audited())) {
                throw new WriteConflictException();
            }
            if (last != Step.COMPARE) {
                List<Change> conditions =
                        request.by().and(existing == null ? requireCanCreate(draft.next(), newName) : List.of());
                if (last == Step.VALIDATE || !result.changes().isEmpty()) {
                    validate(draft, document.trust(), result.changes());
                }
                if (last == Step.STORE) {
                    store(name, draft, conditions);
                }
            }
            served.update(name);
            return result;
        });
    }

    /** @param retired the record of a namespace that has left the configuration file, or null if the name has none */
    private Draft draftCreation(Request request, NamespaceDocument document, @Nullable NamespaceRecord retired)
            throws ChangeRefusedException {
        NamespaceName name = document.name();
        if (document.trust() != null) {
            NamespaceSettings kept = retired == null ? NamespaceSettings.NONE : retired.settings();
            return draftExternal(
                    retired,
                    Source.API,
                    document.trust(),
                    document.appliedTo(kept).completed(kept, gatewaySettings()));
        }
        return new Draft(null, managed.draft(request.by(), name, initialSettings(request.mode(), document)), Map.of());
    }

    /** Needs no draft, because generating a CA is the most expensive step of a creation. */
    private Result describeManagedCreation(Mode mode, NamespaceDocument document) throws ChangeRefusedException {
        NamespaceSettings settings = initialSettings(mode, document);
        managed.requireKeyForNewNamespace();
        List<String> keys =
                settings.keys().stream().map(NamespaceKey::name).sorted().toList();
        return new Result(true, keys, description(null, keys, settings), List.of(), true);
    }

    private NamespaceSettings initialSettings(Mode mode, NamespaceDocument document) {
        checkArgument(
                document.kind() != null || mode == Mode.CREATE,
                "the namespace %s does not exist; to create it, add 'managed: true', or the trust-bundle, jwks and issuer of an external CA",
                document.name());
        return document.settings()
                .withInitialTimeouts(explicitTimeouts)
                .completed(NamespaceSettings.NONE, gatewaySettings());
    }

    private Draft draftUpdate(Mode mode, NamespaceDocument document, NamespaceRecord existing)
            throws ChangeRefusedException {
        requireEditable(existing);
        NamespaceKind kind = Objects.requireNonNullElse(
                document.kind(), mode == Mode.CREATE ? NamespaceKind.MANAGED : existing.kind());
        if (kind != existing.kind()) {
            throw mode == Mode.CREATE ? alreadyExists(existing, "; choose another name") : wrongKind(existing);
        }
        NamespaceSettings settings = updatedSettings(mode, document, existing);
        ManagedNamespace issued = existing.managed();
        Draft draft;
        if (document.trust() != null) {
            draft = draftExternal(existing, Source.API, document.trust(), settings);
        } else if (issued != null) {
            draft = new Draft(
                    existing,
                    existing.with(issued.withSettings(settings, managed.clock().instant())),
                    Map.of());
        } else {
            draft = new Draft(existing, existing.with(settings), Map.of());
        }
        if (mode == Mode.CREATE && !draft.next().changesSince(existing).isEmpty()) {
            throw alreadyExists(existing, "; to change its settings, configure it");
        }
        return draft;
    }

    private NamespaceSettings updatedSettings(Mode mode, NamespaceDocument document, NamespaceRecord existing)
            throws ChangeRefusedException {
        for (NamespaceKey<?> key : document.keys()) {
            checkArgument(key.existsIn(existing.kind()), "%s: only a managed namespace has this key", key);
        }
        NamespaceSettings current = existing.settings();
        // A creation that omits a fixed key asks for its default. For example, it asks for a permanent namespace, which
        // an existing throwaway namespace does not match.
        NamespaceSettings next = document.appliedTo(current.only(key -> mode != Mode.CREATE || !key.isFixed()));
        for (NamespaceKey<?> key : next.changesSince(current)) {
            if (key.isFixed() && mode == Mode.CREATE) {
                throw alreadyExists(
                        existing, " with another value of " + key + ", which cannot be changed; choose another name");
            }
            checkArgument(!key.isFixed(), "%s: can be set only when the namespace is created", key);
        }
        if (existing.kind() == NamespaceKind.MANAGED && NamespaceSettings.includesTimeout(document.keys())) {
            next = next.withInitialTimeouts(explicitTimeouts);
        }
        return next.completed(current, gatewaySettings());
    }

    private static ChangeRefusedException alreadyExists(NamespaceRecord existing, String remedy) {
        return new ChangeRefusedException(
                "already_exists", "the namespace " + existing.name() + " already exists" + remedy);
    }

    private static ChangeRefusedException wrongKind(NamespaceRecord existing) {
        return new ChangeRefusedException(
                "the namespace " + existing.name()
                        + (existing.kind() == NamespaceKind.MANAGED
                                ? " is managed, and cannot get an external CA; define it with 'managed: true', or choose another name"
                                : " has an external CA, and cannot become a managed namespace; define it with its trust-bundle, or choose another name"));
    }

    private static Result describe(
            @Nullable NamespaceRecord existing, NamespaceRecord next, Set<NamespaceKey<?>> omitted) {
        List<String> changes = next.changesSince(existing);
        return new Result(
                existing == null,
                changes,
                description(existing, changes, next.settings()),
                omitted.stream()
                        .map(NamespaceKey::name)
                        .filter(changes::contains)
                        .sorted()
                        .toList(),
                existing == null || !changes.isEmpty() || !Objects.equals(existing.applied(), next.applied()));
    }

    private static String description(
            @Nullable NamespaceRecord existing, List<String> changes, NamespaceSettings next) {
        StringJoiner description = new StringJoiner(", ");
        for (NamespaceKey<?> key : NamespaceKey.all()) {
            if (changes.contains(key.name())) {
                String was =
                        existing == null ? "" : " (was " + existing.settings().text(key) + ")";
                boolean isSetting = NamespaceKey.settings().contains(key);
                description.add(isSetting ? key + " " + next.text(key) + was : key.name());
            }
        }
        return description.toString();
    }

    /** Checks that a new namespace may be created, and returns the conditions to add to the write that stores it. */
    private List<Change> requireCanCreate(NamespaceRecord next, NameCheck newName)
            throws IOException, ChangeRefusedException {
        try {
            records.requireRoom();
            teams.requireRoom(next.name());
            return newName.requireUnused(new NamespaceName(next.name()), next.kind());
        } catch (ChangeRefusedException e) {
            // requireUnused() refuses a name that still has data, and advises the user to delete that data. The advice
            // is wrong if a concurrent request has just created this same namespace. In that case, throw a write
            // conflict instead, so that this request is retried and finds the new namespace.
            if (records.findLatest(next.name())
                    .filter(NamespaceRecord::isServed)
                    .isPresent()) {
                throw new WriteConflictException();
            }
            throw e;
        }
    }

    /** Checks that this gateway can use a new trust or Kubernetes rule. May fetch the URL of a key set. */
    private void validate(Draft draft, @Nullable ExternalTrust trust, List<String> changes) throws IOException {
        if (changes.contains(NamespaceKey.KUBERNETES.name())) {
            draft.next().settings().find(NamespaceKey.KUBERNETES).ifPresent(updater.kubernetesKeys()::check);
        }
        if (trust != null) {
            trustUpdates.check(
                    draft.previous(),
                    draft.next(),
                    trust,
                    loader.validate(updater.config().identity(), trust));
            loader.probeKeys(updater.config().identity(), trust, true);
        }
    }

    private void store(NamespaceName name, Draft draft, List<Change> conditions)
            throws IOException, ChangeRefusedException {
        // Only a refused trust raises an alarm, because the gateway then keeps accepting what the new trust revokes.
        boolean changesTrust = draft.previous() != null
                && !Objects.equals(draft.previous().external(), draft.next().external());
        List<String> changes = draft.next().changesSince(draft.previous());
        try {
            teams.putNamespace(draft.previous(), draft.next(), draft.chunks(), conditions);
        } catch (ChangeRefusedException noRoom) {
            if (changesTrust) {
                served.reportRefusal(name, changes);
            }
            throw noRoom;
        }
        updater.applyChanges();
    }

    /**
     * Imports a namespace's section of the configuration file. Unlike {@link #apply}, this replaces all of the
     * namespace's settings, and does not block on a slow key set URL.
     */
    Outcome importSection(ExternalTrust trust, NamespaceSettings settings, boolean isStarting) throws IOException {
        try {
            NamespaceRecord previous = records.findLatest(trust.name().value()).orElse(null);
            if (importsWithoutRoom.remove(trust.name())) {
                // The previous import of this namespace failed for lack of memory. Check the memory first, so that each
                // retry does not parse a large CRL only to fail again.
                records.reserve(
                                previous,
                                draftExternal(previous, Source.FILE, trust, settings)
                                        .next())
                        .run();
            }
            TrustMaterial material = loader.validate(updater.config().identity(), trust);
            Draft draft = draftExternal(previous, Source.FILE, trust, settings);
            if (draft.next().equals(draft.previous())) {
                return Outcome.UNCHANGED;
            }
            if (isStarting && draft.next().growthSince(previous) > MAX_EARLY_GROWTH) {
                return Outcome.RETRY;
            }
            trustUpdates.check(previous, draft.next(), trust, material);
            // Try to fetch the signing keys from the new key set URL, so that a wrong URL does not replace working
            // keys. Skip this test if the namespace is not served yet, as at startup, because the gateway must be able
            // to start while a token issuer is down.
            if (loader.policies().serves(trust.name())
                    && !loader.probeKeys(updater.config().identity(), trust, false)) {
                return Outcome.RETRY;
            }
            teams.putNamespace(previous, draft.next(), draft.chunks(), List.of());
            return Outcome.APPLIED;
        } catch (ChangeRefusedException noRoom) {
            importsWithoutRoom.add(trust.name());
            throw new IllegalArgumentException(NamespaceBudget.NO_ROOM, noRoom);
        } finally {
            // Update the served namespace even if the import has failed. At startup, the gateway then serves the
            // namespace from the record that was stored earlier.
            served.update(trust.name());
        }
    }

    private Draft draftExternal(
            @Nullable NamespaceRecord previous, Source source, ExternalTrust trust, NamespaceSettings settings) {
        if (previous != null && previous.issued() != null) {
            throw new IllegalArgumentException("namespaces." + trust.name() + " is refused, because a managed"
                    + " namespace has the same name, and Rollcall holds its CA;"
                    + " remove the section, or delete the managed namespace");
        }
        Map<String, String> chunks = new HashMap<>();
        StoredTrust stored = StoredTrust.of(trust, chunks::put);
        String id = previous == null ? RandomIds.next(managed.random()) : previous.id();
        long first = previous == null ? 0 : previous.firstRevision();
        String team = previous == null ? null : previous.team();
        NamespaceSettings applied = previous == null || source != Source.API ? null : previous.applied();
        Instant createdAt = previous == null ? managed.clock().instant() : previous.createdAt();
        return new Draft(
                previous,
                new NamespaceRecord(
                        trust.name().value(), id, first, team, source, settings, null, stored, applied, createdAt),
                chunks);
    }

    /**
     * Stops serving the namespaces that were imported from the configuration file, but have since been removed from it.
     */
    void retireAllExcept(Set<NamespaceName> configured) throws IOException {
        for (NamespaceRecord record : records.all()) {
            NamespaceName name = new NamespaceName(record.name());
            if (record.source() == Source.FILE && !configured.contains(name)) {
                records.put(record, record.retired(), Map.of(), List.of());
                served.update(name);
            }
        }
    }

    /**
     * Returns the namespaces that have been removed from the configuration file, but whose data has not been deleted.
     */
    Set<NamespaceName> retired() {
        return records.all().stream()
                .filter(record -> !record.isServed())
                .map(record -> new NamespaceName(record.name()))
                .collect(Collectors.toSet());
    }

    /** Returns advice on how to change a namespace from the configuration file, as an imperative clause. */
    public String howToChangeImported() {
        // A development configuration is usually generated, and an edit would be overwritten at the next start.
        return updater.config().get(Setting.DEV)
                ? "restart the gateway with an option such as --node-timeout, or use a namespace from"
                        + " 'rollcall namespace create'"
                : "edit that file";
    }

    private void requireEditable(NamespaceRecord record) throws ChangeRefusedException {
        if (record.source() == Source.FILE) {
            throw new ChangeRefusedException("the gateway's configuration file defines the namespace " + record.name()
                    + "; to change it, " + howToChangeImported());
        }
    }
}
