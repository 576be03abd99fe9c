package io.rollcall.server.tenant.state;

import com.google.common.collect.Sets;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.server.base.config.Setting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Everything that defines a namespace. This record is stored as JSON, so renaming a component changes the stored
 * format.
 *
 * @param id a random value that distinguishes this namespace from deleted ones of the same name
 * @param team the ID of the {@link Team} that owns the namespace, or null. Once it is set, it never changes.
 * @param issued the CAs and issuance rules of a managed namespace, or null if the namespace has its own CA
 * @param external the CAs, CRL and token signing keys of a namespace with its own CA and token issuer, or null for a
 *     managed namespace
 */
public record NamespaceRecord(
        String name,
        String id,
        @Nullable String team,
        Source source,
        NamespaceSettings settings,
        @Nullable ManagedNamespace issued,
        @Nullable StoredTrust external) {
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
        List<String> known = Setting.ofNamespaces().stream().map(Setting::name).toList();
        if (!known.containsAll(settings.values().keySet())) {
            throw new IllegalArgumentException("the namespace has an unknown setting");
        }
        if ((issued == null) == (external == null)) {
            throw new IllegalArgumentException("a namespace needs either issued or external trust");
        }
    }

    public boolean isServed() {
        return source != Source.RETIRED;
    }

    public boolean isThrowaway() {
        return issued != null && issued.throwaway() != null;
    }

    public NamespaceRecord with(NamespaceSettings changed) {
        return new NamespaceRecord(name, id, team, source, changed, issued, external);
    }

    public NamespaceRecord with(ManagedNamespace changed) {
        return new NamespaceRecord(name, id, team, source, settings, changed, external);
    }

    NamespaceRecord withTeam(@Nullable String owner) {
        return new NamespaceRecord(name, id, owner, source, settings, issued, external);
    }

    /**
     * Estimates how many more bytes of memory this record needs than {@code previous}. The result is negative if this
     * record is smaller.
     */
    public long growthSince(@Nullable NamespaceRecord previous) {
        return estimatedBytes() - (previous == null ? 0 : previous.estimatedBytes());
    }

    /** Estimates the record's memory in bytes, without the settings and the managed CAs, whose size is fixed. */
    long estimatedBytes() {
        KubernetesRule rule = issued == null ? null : issued.settings().kubernetes();
        return (external == null ? 0 : external.estimatedBytes())
                + (rule == null
                        ? 0
                        : NamespaceBudget.PARSED_FACTOR * rule.toString().length());
    }

    Set<String> chunks() {
        return external == null ? Set.of() : external.chunks();
    }

    public NamespaceRecord retired() {
        return new NamespaceRecord(name, id, team, Source.RETIRED, settings, issued, external);
    }

    /**
     * Returns the sorted keys of the namespace's definition whose values differ from the previous record. Returns all
     * keys if there is no previous record.
     */
    public List<String> changesSince(@Nullable NamespaceRecord previous) {
        return changedKeys(previous == null ? Map.of() : previous.section(), section());
    }

    static List<String> changedKeys(Map<String, Object> before, Map<String, Object> after) {
        return Sets.symmetricDifference(before.entrySet(), after.entrySet()).stream()
                .map(Map.Entry::getKey)
                .distinct()
                .sorted()
                .toList();
    }

    private Map<String, Object> section() {
        Map<String, Object> section = new HashMap<>();
        if (external != null) {
            section.putAll(external.options());
            section.putAll(external.files());
        }
        if (issued != null) {
            section.putAll(issued.settings().section());
        }
        Setting.ofNamespaces().stream()
                .filter(settings::has)
                .forEach(setting ->
                        section.put(setting.sectionKey(), settings.values().get(setting.name())));
        return section;
    }
}
