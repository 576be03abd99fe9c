package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleAdmission.QuotaChange;
import io.rollcall.adminui.ConsoleStore;
import io.rollcall.adminui.StoredRecords;
import io.rollcall.server.config.Setting;
import io.rollcall.server.config.Settings;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.quota.NamespaceQuotas;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The quotas that administrators have changed, by namespace and name. Thread-safe. */
public final class StoredQuotaOverrides implements NamespaceQuotas.Overrides {
    private static final Logger log = LoggerFactory.getLogger(StoredQuotaOverrides.class);

    private final StoredRecords<QuotaChange> changes;
    private volatile Consumer<NamespaceName> onChange = namespace -> {};

    /** @throws IOException if the store cannot be read, or is damaged */
    public StoredQuotaOverrides(ConsoleStore store) throws IOException {
        changes = new StoredRecords<>(
                store,
                ConsoleStore.Kind.QUOTA_CHANGE,
                QuotaChange.class,
                change -> onChange.accept(new NamespaceName(change.namespace())));
    }

    /** @param listener called after each change, also by another gateway; must return at once */
    public void onChange(Consumer<NamespaceName> listener) {
        onChange = listener;
    }

    @Override
    public Settings over(NamespaceName namespace, Settings configured) {
        Settings quotas = configured;
        for (Setting<?> quota : Setting.quotas()) {
            Optional<QuotaChange> change = find(namespace.value(), quota.name());
            if (change.isPresent()) {
                quotas = with(quotas, quota, change.get());
            }
        }
        return quotas;
    }

    /** A build may accept less than the one that stored the value. */
    private static Settings with(Settings quotas, Setting<?> quota, QuotaChange change) {
        try {
            return quotas.withText(quota, change.value());
        } catch (IllegalArgumentException e) {
            log.error(
                    "{}: {} changed to '{}' in the console is not possible any more ({}); the configured value is in force",
                    change.namespace(),
                    quota,
                    change.value(),
                    e.getMessage());
            return quotas;
        }
    }

    Optional<QuotaChange> find(String namespace, String quota) {
        return changes.get(key(namespace, quota));
    }

    void put(QuotaChange change) throws IOException {
        changes.put(key(change.namespace(), change.quota()), change);
    }

    void remove(String namespace, String quota) throws IOException {
        changes.remove(key(namespace, quota));
    }

    private static String key(String namespace, String quota) {
        return namespace + "/" + quota;
    }
}
