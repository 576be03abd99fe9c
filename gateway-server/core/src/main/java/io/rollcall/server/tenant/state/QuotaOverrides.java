package io.rollcall.server.tenant.state;

import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the quota values that administrators have overridden in the console, keyed by namespace and quota name.
 * Thread-safe.
 */
public final class QuotaOverrides implements NamespaceQuotas.Overrides {
    private static final Logger log = LoggerFactory.getLogger(QuotaOverrides.class);

    private final StoredRecords<QuotaChange> changes;
    private volatile Consumer<NamespaceName> onChange = namespace -> {};

    /** @throws IOException if the store is unreadable or corrupt */
    public QuotaOverrides(RecordStore store) throws IOException {
        changes = new StoredRecords<>(
                store,
                RecordStore.Kind.QUOTA_CHANGE,
                QuotaChange.class,
                (change, before, after) -> onChange.accept(new NamespaceName(change.namespace())));
    }

    /**
     * Sets the listener that is called after an override is set or removed, on this gateway or another. The listener
     * must not block.
     */
    public void onChange(Consumer<NamespaceName> listener) {
        onChange = listener;
    }

    @Override
    public Settings apply(NamespaceName namespace, Settings configured) {
        Settings quotas = configured;
        for (Setting<?> quota : Setting.quotas()) {
            Optional<QuotaChange> change = find(namespace.value(), quota.name());
            if (change.isPresent()) {
                quotas = with(quotas, quota, change.get());
            }
        }
        return quotas;
    }

    /**
     * Applies an override, or logs an error and ignores the override if its value is invalid. A stored value can be
     * invalid if it was saved by a gateway of another version, whose limits differ.
     */
    private static Settings with(Settings quotas, Setting<?> quota, QuotaChange change) {
        try {
            return quotas.withText(quota, change.value());
        } catch (IllegalArgumentException e) {
            log.atError()
                    .addKeyValue("namespace", change.namespace())
                    .log(
                            "{}: the console override of {} to '{}' is no longer valid ({}); using the configured value",
                            change.namespace(),
                            quota,
                            change.value(),
                            e.getMessage());
            return quotas;
        }
    }

    /** Returns the override of a quota, such as {@code quota-nodes}, or empty if there is none. */
    public Optional<QuotaChange> find(String namespace, String quota) {
        return changes.get(key(namespace, quota));
    }

    /** @param previous the override to replace, as returned by {@link #find} */
    public void put(Optional<QuotaChange> previous, QuotaChange change, List<Change> conditions) throws IOException {
        changes.replace(key(change.namespace(), change.quota()), previous.orElse(null), change, conditions);
    }

    /** Deletes an override, provided that all of the {@code conditions} hold. */
    public void remove(QuotaChange override, List<Change> conditions) throws IOException {
        changes.replace(key(override.namespace(), override.quota()), override, null, conditions);
    }

    /** Deletes all overrides of a namespace, provided that all of the {@code conditions} hold. */
    public void removeAll(String namespace, List<Change> conditions) throws IOException {
        changes.removeAll(change -> change.namespace().equals(namespace), conditions);
    }

    /** Returns the namespaces that have an override. */
    public Stream<String> namespaces() {
        return changes.all().stream().map(QuotaChange::namespace);
    }

    private static String key(String namespace, String quota) {
        return namespace + "/" + quota;
    }
}
