package io.rollcall.server.tenant.namespace.record;

import com.google.common.collect.Sets;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.RecordSet;
import io.rollcall.server.store.records.AddedField;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Everything that defines a namespace. This record is stored as JSON, so renaming a component changes the stored
 * format.
 *
 * <p>The records of join tokens and enrolled identities contain the namespace's {@code id}, so a record that is left
 * over from a deleted namespace has no effect in a new one of the same name. This isolation depends neither on a clock
 * nor on the record of the deletion, which a gateway that was absent may never see.
 *
 * @param id a random value that distinguishes this namespace from deleted ones of the same name
 * @param firstRevision the {@link RevisionFloor} at the time of the creation. Registry data with a lower revision
 *     belongs to an earlier namespace of the same name.
 * @param team the ID of the team that owns the namespace, or null. Once it is set, it never changes.
 * @param issued the CAs of a managed namespace, or null if the namespace has its own CA
 * @param external the CAs, CRL and token signing keys of a namespace with its own CA and token issuer, or null for a
 *     managed namespace
 * @param applied the settings that the last {@code rollcall namespace apply} named, or null if there are none
 * @param createdAt when a namespace with its own CA was created, or null if it is managed or an earlier release created it
 */
public record NamespaceRecord(
        String name,
        String id,
        long firstRevision,
        @Nullable String team,
        Source source,
        NamespaceSettings settings,
        @Nullable Issuance issued,
        @Nullable StoredTrust external,
        @AddedField @Nullable NamespaceSettings applied,
        @AddedField @Nullable Instant createdAt) {
    /** Where the namespace is defined. A namespace from the configuration file cannot be changed through the API. */
    public enum Source {
        API,
        /** The configuration file of a single gateway. */
        FILE,
        /**
         * The namespace has been removed from the configuration file. The gateway no longer serves it, but keeps its
         * data and its last CRL.
         */
        RETIRED
    }

    public NamespaceRecord {
        if ((issued == null) == (external == null)) {
            throw new IllegalArgumentException("a namespace needs either issued or external trust");
        }
        applied = NamespaceSettings.NONE.equals(applied) ? null : applied;
    }

    public boolean isServed() {
        return source != Source.RETIRED;
    }

    /** Returns when the namespace was created, or empty if that was not recorded. */
    public Optional<Instant> creation() {
        return Optional.ofNullable(issued == null ? createdAt : issued.createdAt());
    }

    public boolean isThrowaway() {
        return settings.find(NamespaceKey.DELETE_WHEN_IDLE).isPresent();
    }

    public NamespaceKind kind() {
        return issued == null ? NamespaceKind.EXTERNAL : NamespaceKind.MANAGED;
    }

    /** Returns null if the namespace has its own CA. */
    public @Nullable ManagedNamespace managed() {
        return issued == null ? null : new ManagedNamespace(name, id, settings, issued);
    }

    /**
     * Returns the trust of a namespace with its own CA.
     *
     * @param records the store's records, which have the further pieces of large files
     */
    public ExternalTrust trustIn(RecordSet records) throws IOException {
        return Objects.requireNonNull(external)
                .load(
                        new NamespaceName(name),
                        key -> records.find(Kind.TRUST_CHUNK, key, Namespaces.Chunk.class)
                                .orElseThrow(() -> new IOException("a part of the trust of " + name + " is missing"))
                                .content());
    }

    public NamespaceRecord with(NamespaceSettings changed) {
        return new NamespaceRecord(
                name, id, firstRevision, team, source, changed, issued, external, applied, createdAt);
    }

    public NamespaceRecord with(ManagedNamespace changed) {
        return new NamespaceRecord(
                name,
                id,
                firstRevision,
                team,
                source,
                changed.settings(),
                changed.issuance(),
                external,
                applied,
                createdAt);
    }

    public NamespaceRecord with(StoredTrust changed) {
        return new NamespaceRecord(
                name, id, firstRevision, team, source, settings, issued, changed, applied, createdAt);
    }

    public NamespaceRecord withApplied(@Nullable NamespaceSettings named) {
        return new NamespaceRecord(name, id, firstRevision, team, source, settings, issued, external, named, createdAt);
    }

    NamespaceRecord startingAt(long revision) {
        return new NamespaceRecord(name, id, revision, team, source, settings, issued, external, applied, createdAt);
    }

    public NamespaceRecord withTeam(@Nullable String owner) {
        return new NamespaceRecord(
                name, id, firstRevision, owner, source, settings, issued, external, applied, createdAt);
    }

    /**
     * Estimates how many more bytes of memory this record needs than {@code previous}. The result is negative if this
     * record is smaller.
     */
    public long growthSince(@Nullable NamespaceRecord previous) {
        return estimatedBytes() - (previous == null ? 0 : previous.estimatedBytes());
    }

    /** Estimates the memory in bytes of the record's parts that can be large: the trust and the Kubernetes rule. */
    long estimatedBytes() {
        int rule = ruleLength(settings) + (applied == null ? 0 : ruleLength(applied));
        return (external == null ? 0 : external.estimatedBytes()) + NamespaceBudget.PARSED_FACTOR * rule;
    }

    private static int ruleLength(NamespaceSettings settings) {
        return settings.toJson().path(NamespaceKey.KUBERNETES.name()).toString().length();
    }

    Set<String> chunks() {
        return external == null ? Set.of() : external.chunks();
    }

    public NamespaceRecord retired() {
        return new NamespaceRecord(
                name, id, firstRevision, team, Source.RETIRED, settings, issued, external, null, createdAt);
    }

    /**
     * Returns the sorted keys of the namespace's document whose values differ from the previous record. Returns all
     * keys if there is no previous record.
     */
    public List<String> changesSince(@Nullable NamespaceRecord previous) {
        Map<String, Object> before = previous == null ? Map.of() : previous.values();
        return Sets.symmetricDifference(before.entrySet(), values().entrySet()).stream()
                .map(Map.Entry::getKey)
                .distinct()
                .sorted()
                .toList();
    }

    private Map<String, Object> values() {
        Map<String, Object> values = new HashMap<>();
        if (external != null) {
            values.putAll(external.options());
            values.putAll(external.files());
        }
        settings.values().forEach((key, value) -> values.put(key.name(), value));
        return values;
    }
}
